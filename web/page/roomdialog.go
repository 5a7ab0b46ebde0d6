package page

import (
	"strconv"
	"strings"

	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// RoomDialog is the state of the dialog in which a visitor creates or joins a live room, and sees its members.
type RoomDialog struct {
	Open           bool
	Name           view.Field
	IsCreating     bool   // a request for a new room is waiting for the server
	Problem        string // why no room was created, or why nothing was copied
	ConfirmKey     string // the key of the button that waits for a second press
	AddressCopied  bool
	OwnEngines     bool // the members of the new room bring their own engines
	ShowsLargeCode bool // the short code and the QR code fill the window

	ShowsResults bool // the members' answers to the room's questions
}

func (p *Page) openRoomDialog() {
	dialog := &p.RoomDialog
	*dialog = RoomDialog{Open: true, Name: view.Field{Text: p.storage.Load(storageKeyName)}, OwnEngines: p.Side().HasOwnEngine()}
	if r := p.Room(); r != nil && r.Synced {
		dialog.Name.Text = r.NameOf(r.MyNumber)
	}
	if p.Room() != nil {
		p.fetchLessonTitles()
	}
	p.Share.FindSites(func() {})
}

// ToggleRoomDialog opens the dialog of live rooms, or closes it. A visitor who closes it before joining
// returns to the playground.
func (p *Page) ToggleRoomDialog() {
	switch r := p.Room(); {
	case !p.RoomDialog.Open:
		p.Share.IsOpen = false
		p.Popover = Popover{}
		p.closeEngineDialog()
		p.openRoomDialog()
	case r != nil && !r.Synced:
		p.leaveRoomAndOpen("")
	default:
		p.RoomDialog.Open = false
	}
}

// RenameMember renames this tab's member to the name that was typed.
func (p *Page) RenameMember(text string) {
	p.RoomDialog.Name.Edit(text)
	r := p.Room()
	if r == nil || !r.Synced {
		return
	}
	if isValid := p.checkName(); isValid && p.RoomDialog.Name.Text != r.NameOf(r.MyNumber) {
		r.SendRequest(frame.Conduct{Verb: frame.Rename, Text: p.RoomDialog.Name.Text})
	}
}

// checkName checks the name that was typed, and stores it for other rooms.
func (p *Page) checkName() bool {
	field := &p.RoomDialog.Name
	field.Text = strings.TrimSpace(field.Text)
	field.Problem = live.CheckName(field.Text)
	if field.Problem != "" {
		return false
	}
	p.storage.Store(storageKeyName, field.Text)
	return true
}

// roomClientsMin is the minimum number of clients in a new room, unless the room is made from a scenario or a recording.
// The members without a node share the clients, and each client waits for one answer at a time.
const roomClientsMin = 8

// CreateRoom asks the server for a room with the setup of the run that is shown, from its
// beginning, and enters it.
func (p *Page) CreateRoom() {
	dialog := &p.RoomDialog
	canCreate := p.outside != nil && p.Player.Phase == player.Running && p.Room() == nil
	if !canCreate || dialog.IsCreating || !p.checkName() {
		return
	}
	if p.Side().IsTrace {
		dialog.Problem = texts.Get("room.no-trace")
		return
	}
	setup := p.newRoomSetup()
	dialog.IsCreating, dialog.Problem = true, ""
	p.outside.CreateRoom(setup.Text(), func(id, key, why string) {
		dialog.IsCreating, dialog.Problem = false, why
		if id == "" || p.Room() != nil || !dialog.Open {
			return
		}
		p.outside.ShowAddress(roomAddress(id), newHistoryEntry)
		live.StoreOwnerKey(p.storage, id, key)
		p.EnterRoom(id)
		p.Room().WantsNode = p.CreatorRunsNode()
		p.Room().JustCreated = true
	})
}

// newRoomSetup returns the setup of the run that a new room begins with.
func (p *Page) newRoomSetup() scenario.Setup {
	setup := p.Side().Setup()
	if p.RoomDialog.OwnEngines {
		setup = p.roomEnginesSetup()
	}
	if p.Share.Origin == nil && setup.Clients > 0 && setup.Dials[scenario.Pace] == 0 {
		setup.Clients = max(setup.Clients, roomClientsMin)
	}
	return setup
}

// SetRights sets what the other members may do. value is a frame.Rights as a decimal number.
func (p *Page) SetRights(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		p.Room().SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(n)})
	}
}

// CreatorRunsNode reports whether the visitor runs a node in the rooms that they create. If not, all nodes are free for
// others.
func (p *Page) CreatorRunsNode() bool { return p.storage.Load(storageKeyRunsNode) != "" }

// SetCreatorRunsNode stores whether the visitor runs a node in the rooms that they create.
func (p *Page) SetCreatorRunsNode(on bool) {
	value := ""
	if on {
		value = "yes"
	}
	p.storage.Store(storageKeyRunsNode, value)
}

// SubmitRoomDialog creates or joins the room, as the main button of the dialog does.
func (p *Page) SubmitRoomDialog() {
	switch r := p.Room(); {
	case r == nil:
		p.CreateRoom()
	case r.JoinStage() == "join":
		p.JoinRoom(true /* wantsNode */)
	}
}

// JoinRoom enters the room under the name that was typed, to run a node or to watch.
func (p *Page) JoinRoom(wantsNode bool) {
	if r := p.Room(); !r.Joining && p.checkName() {
		r.WantsNode, r.VisitorName = wantsNode, p.RoomDialog.Name.Text
		r.Join(p.Site())
	}
}

// JoinAsNewMember enters the room as a new member, after this tab has lost its membership.
func (p *Page) JoinAsNewMember() {
	r := p.Room()
	live.StoreToken(p.storage, r.ID, "")
	p.switchToRoom(live.New(p.Player, p.storage, r.ID))
}

// CreateAnotherRoom leaves the room, and opens the dialog that creates a new one.
func (p *Page) CreateAnotherRoom() {
	p.leaveRoomAndOpen("")
	p.openRoomDialog()
}

// Reload loads the page again.
func (p *Page) Reload() { p.outside.Reload() }

// InspectOwnNode shows this tab's node in the inspector.
func (p *Page) InspectOwnNode() {
	p.ChooseNode(p.Room().MyNode())
	p.Inspect()
}

// RoomAddress returns the address of the room that the page is in, for others.
func (p *Page) RoomAddress() string { return p.Share.Site() + "/" + roomAddress(p.Room().ID) }

// OwnersAddress returns the address that makes the visitor an owner of the room on another device, or "" if they have
// no key. The key follows the #, so the browser does not send it with the request for the page.
func (p *Page) OwnersAddress() string {
	if r := p.Room(); r.OwnerKey != "" {
		return p.RoomAddress() + ownerKeySeparator + r.OwnerKey
	}
	return ""
}

// ToggleLargeCode switches the short code and the QR code between their normal size and the whole window.
func (p *Page) ToggleLargeCode() { p.RoomDialog.ShowsLargeCode = !p.RoomDialog.ShowsLargeCode }

// CopyRoomAddress copies an address of the room to the clipboard.
func (p *Page) CopyRoomAddress(address string) {
	p.outside.Copy(address, func(ok bool) {
		p.RoomDialog.AddressCopied = ok
		p.Player.Announcement = texts.Get("share.copied")
		if !ok {
			p.Player.Announcement = texts.Get("share.not-copied")
			p.RoomDialog.Problem = p.Player.Announcement
		}
	})
}
