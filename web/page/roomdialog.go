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

// Rooms is the state of the dialog in which a visitor creates or joins a live room, and sees its members.
type Rooms struct {
	Open       bool
	Name       view.Field
	Asking     bool   // a request for a new room is waiting for the server
	Problem    string // why no room was created, or why nothing was copied
	Confirming string // the key of the button that waits for a second press
	Copied     bool
	OwnEngines bool // the members of the new room bring their own engines
	Large      bool // code and QR code fill the window

	Results bool // the dialog shows the results of the class
}

// openRooms opens the dialog.
func (p *Page) openRooms() {
	dialog := &p.Rooms
	*dialog = Rooms{Open: true, Name: view.Field{Text: p.storage.Kept(keptName)}, OwnEngines: p.Side().HasOwnEngine()}
	if r := p.Room(); r != nil && r.Synced {
		dialog.Name.Text = r.NameOf(r.Me)
	}
	if p.Room() != nil {
		p.listLessons()
	}
	p.Share.FindSites(func() {})
}

// ToggleRooms opens the dialog of live rooms, or closes it. A visitor who closes it before joining
// returns to the playground.
func (p *Page) ToggleRooms() {
	switch r := p.Room(); {
	case !p.Rooms.Open:
		p.Share.Open, p.Popover = false, Popover{}
		p.closeOwn()
		p.openRooms()
	case r != nil && !r.Synced:
		p.quitRoom("")
	default:
		p.Rooms.Open = false
	}
}

// RenameMember renames this tab's member to the name that was typed.
func (p *Page) RenameMember(text string) {
	p.Rooms.Name.Edit(text)
	if r := p.Room(); r != nil && r.Synced && p.checkName() && p.Rooms.Name.Text != r.NameOf(r.Me) {
		r.SendRequest(frame.Conduct{Verb: frame.Rename, Text: p.Rooms.Name.Text})
	}
}

// checkName checks the name that was typed, and keeps it for other rooms.
func (p *Page) checkName() bool {
	f := &p.Rooms.Name
	f.Text = strings.TrimSpace(f.Text)
	if f.Problem = live.CheckName(f.Text); f.Problem != "" {
		return false
	}
	p.storage.Keep(keptName, f.Text)
	return true
}

// classClients is the minimum number of clients in a new room, unless the room is made from a scenario or a recording.
// The members without a node share the clients, and each client waits for one answer at a time.
const classClients = 8

// CreateRoom asks the server for a room with the setup of the run that is shown, from its
// beginning, and enters it.
func (p *Page) CreateRoom() {
	dialog := &p.Rooms
	if p.outside == nil || p.Player.Phase != player.Running || p.Room() != nil || dialog.Asking || !p.checkName() {
		return
	}
	if p.Side().Traced {
		dialog.Problem = texts.Get("room.no-trace")
		return
	}
	setup := p.Side().Setup()
	if dialog.OwnEngines {
		setup = p.roomEnginesSetup()
	}
	if p.Share.Origin == nil && setup.Clients > 0 && setup.Dials[scenario.Pace] == 0 {
		setup.Clients = max(setup.Clients, classClients)
	}
	dialog.Asking, dialog.Problem = true, ""
	p.outside.CreateRoom(setup.Text(), func(id, key, why string) {
		dialog.Asking, dialog.Problem = false, why
		if id == "" || p.Room() != nil || !dialog.Open {
			return
		}
		p.outside.Show(roomAddress(id), false)
		live.KeepKey(p.storage, id, key)
		p.EnterRoom(id)
		p.Room().WantsNode, p.Room().JustCreated = p.RunsNode(), true
	})
}

// SetRights sets what the other members may do. value is a frame.Rights as a decimal number.
func (p *Page) SetRights(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		p.Room().SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(n)})
	}
}

// RunsNode reports whether the visitor runs a node in the rooms that they create. If not, all nodes are free for
// others.
func (p *Page) RunsNode() bool { return p.storage.Kept(keptRunsNode) != "" }

// SetRunsNode stores whether the visitor runs a node in the rooms that they create.
func (p *Page) SetRunsNode(on bool) {
	value := ""
	if on {
		value = "yes"
	}
	p.storage.Keep(keptRunsNode, value)
}

// SubmitRoom creates or joins the room, as the main button of the dialog does.
func (p *Page) SubmitRoom() {
	switch r := p.Room(); {
	case r == nil:
		p.CreateRoom()
	case r.Stage() == "join":
		p.JoinRoom(true)
	}
}

// JoinRoom enters the room under the name that was typed, to run a node or to watch.
func (p *Page) JoinRoom(node bool) {
	if r := p.Room(); !r.Joining && p.checkName() {
		r.WantsNode, r.Name = node, p.Rooms.Name.Text
		r.Join(p.Site())
	}
}

// JoinAnew enters the room as a new member, after this tab has lost its place.
func (p *Page) JoinAnew() {
	r := p.Room()
	live.KeepToken(p.storage, r.ID, "")
	p.enterRoom(live.New(p.Player, p.storage, r.ID))
}

// CreateAnother leaves the room, and opens the dialog that creates a new one.
func (p *Page) CreateAnother() {
	p.quitRoom("")
	p.openRooms()
}

// Reload loads the page again.
func (p *Page) Reload() {
	if p.outside != nil {
		p.outside.Reload()
	}
}

// InspectOwnNode shows this tab's node in the inspector.
func (p *Page) InspectOwnNode() {
	p.ChooseNode(p.Room().Seat())
	p.Inspect()
}

// RoomAddress returns the address of the room that the page is in, for others.
func (p *Page) RoomAddress() string { return p.Share.Site() + "/" + roomAddress(p.Room().ID) }

// OwnersAddress returns the address that makes the visitor an owner of the room on another device, or "" if they have
// no key. The key follows the #, so the browser does not send it with the request for the page.
func (p *Page) OwnersAddress() string {
	if r := p.Room(); r.Key != "" {
		return p.RoomAddress() + ownerKeyMark + r.Key
	}
	return ""
}

// ToggleLargeCode switches the short code and the QR code between their normal size and the whole window.
func (p *Page) ToggleLargeCode() { p.Rooms.Large = !p.Rooms.Large }

// CopyRoom copies an address of the room to the clipboard.
func (p *Page) CopyRoom(text string) {
	p.outside.Copy(text, func(ok bool) {
		p.Rooms.Copied, p.Player.Spoken = ok, texts.Get("share.copied")
		if !ok {
			p.Player.Spoken = texts.Get("share.not-copied")
			p.Rooms.Problem = p.Player.Spoken
		}
	})
}
