package classroom

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/text/forms"
	"parley/web/texts"
)

// Keys in the browser's storage.
const (
	storageKeyName      = "name"       // the visitor's name in rooms
	storageKeyRunsNode  = "runs"       // the visitor runs a node in the rooms that they create
	storageKeyCreateKey = "create-key" // the key with which the server last let the visitor create a room
)

// Dialog is the dialog in which a visitor creates or joins a live room, and sees its members.
type Dialog struct {
	dialogState
	ws    *workspace.Workspace
	class *Classroom

	name     string // the name that the visitor gave last on this page
	runsNode *bool  // what they chose on this page; nil: nothing
}

// dialogState is what the dialog forgets each time it opens.
type dialogState struct {
	Open           bool
	IsInviting     bool // the visitor has chosen to invite other devices
	Name           forms.Field
	IsCreating     bool   // a request for a new room is waiting for the server
	Problem        string // why no room was created, or why nothing was copied
	ConfirmKey     string // the key of the button that waits for a second press
	CopiedAddress  string // the address of the room that is in the clipboard
	ShowsLargeCode bool   // the short code and the QR code fill the window

	AsksKey   bool        // the server wants a key to create a room, and has not accepted the stored one
	CreateKey forms.Field // the stored key, or what is typed if AsksKey is set

	OffersRestart bool             // the visitor has been told that the run cannot continue in tabs
	node          consensus.NodeID // the node whose menu has opened the dialog, or None

	ShowsOwnerLink bool // the browser has refused to copy it

	Classes          []*live.Class // those whose results this browser keeps, the latest first
	ShownClass       *live.Class   // the one whose results fill the dialog, or nil
	ShowsOnlyClasses bool          // the visitor has come for them, not to create a room
}

// show opens the dialog with a fresh state.
func (d *Dialog) show() {
	w := d.ws
	d.dialogState = dialogState{Open: true}
	d.Name.Text = cmp.Or(d.name, w.Storage.Load(storageKeyName))
	d.CreateKey.Text = w.Storage.Load(storageKeyCreateKey)
	if r := d.class.Room(); r != nil && r.HasStatus() {
		d.Name.Text = r.NameOf(r.MyNumber)
	}
	d.listClasses()
	d.askServer()
}

// askServer fetches what the dialog shows of the server, if it is open.
func (d *Dialog) askServer() {
	if !d.Open {
		return
	}
	if d.class.Room() != nil {
		d.class.fetchLessonTitles()
	}
	d.ws.Share.FindSites(func() {})
}

// Toggle opens the dialog, or closes it. A visitor who closes it before joining
// returns to the playground.
func (d *Dialog) Toggle() {
	w := d.ws
	switch r := d.class.Room(); {
	case !d.Open:
		w.CloseDialogs()
		d.show()
	case r != nil && !r.HasStatus():
		d.class.leaveRoomAndOpen("")
	default:
		d.Open = false
	}
}

// RenameMember renames this tab's member to the name that was typed.
func (d *Dialog) RenameMember(text string) {
	d.Name.Edit(text)
	r := d.class.Room()
	if r == nil || !r.HasStatus() {
		return
	}
	if isValid := d.checkName(); isValid && d.Name.Text != r.NameOf(r.MyNumber) {
		r.SendRequest(frame.Conduct{Verb: frame.Rename, Text: d.Name.Text})
	}
}

// checkName checks the name that was typed, and stores it for other rooms.
func (d *Dialog) checkName() bool {
	d.Name.Text = strings.TrimSpace(d.Name.Text)
	d.Name.Problem = live.CheckName(d.Name.Text)
	if d.Name.Problem != "" {
		return false
	}
	d.name = d.Name.Text
	d.ws.Storage.Store(storageKeyName, d.Name.Text)
	return true
}

// CreatedRoom is the server's answer to a request for a room.
type CreatedRoom struct {
	ID, OwnerKey string // "" if no room was created
	Problem      string // why not
	NeedsKey     bool   // the key for creating rooms was missing or wrong
}

// CreateRoom creates a room for a class, and enters it.
func (d *Dialog) CreateRoom() {
	if !d.checkCanCreate() || !d.checkName() {
		return
	}
	setup := d.ws.Side().Setup()
	if d.ws.Share.Origin() == nil && setup.Clients > 0 && setup.Parameters[scenario.Pace] == 0 {
		setup.Clients = max(setup.Clients, workspace.ClassClientsMin)
	}
	d.requestRoom(setup, func(id string) {
		if id != "" {
			d.class.goToRoom(id)
			r := d.class.Room()
			r.WantsNode, r.JustCreated = d.CreatorRunsNode(), true
		}
	})
}

// checkCanCreate reports whether a room can be made of the run that is shown.
func (d *Dialog) checkCanCreate() bool {
	w := d.ws
	if w.Side().Run.HasPlugin() {
		d.Problem = texts.Sentence("a live room cannot run your implementation: choose a built-in algorithm")
		return false
	}
	return d.class.Platform != nil && w.Player.Phase() == player.Running && d.class.Room() == nil && !d.IsCreating
}

// requestRoom creates a room with a setup. done gets its ID, or "" if there is none or the visitor no longer wants it.
func (d *Dialog) requestRoom(setup scenario.Setup, done func(id string)) {
	w := d.ws
	d.IsCreating, d.Problem = true, ""
	createKey := strings.TrimSpace(d.CreateKey.Text)
	d.createAnywhere(setup.Text(), createKey, func(created CreatedRoom) {
		d.IsCreating = false
		if created.NeedsKey {
			d.AsksKey, d.CreateKey = true, forms.Field{}
			if createKey != "" { // the first request for the key is no error
				d.CreateKey.Problem = created.Problem
			}
		} else {
			d.Problem = created.Problem
		}
		if created.ID == "" || d.class.Room() != nil || !d.Open {
			done("")
			return
		}
		if !live.StoreOwnerKey(w.Storage, created.ID, created.OwnerKey) {
			d.class.unsavedKey = roomKey{created.ID, created.OwnerKey}
			if !d.IsInviting { // the dialog of a class has its own warning
				w.Player.Unsaved.Report(texts.Get("unsaved.tabs"))
			}
		}
		done(created.ID)
	})
}

// createAnywhere asks the server for a room. If there is no server or it refuses, the browser hosts the room, unless it is for a class.
func (d *Dialog) createAnywhere(script, createKey string, done func(CreatedRoom)) {
	platform, needsRelay := d.class.Platform, d.IsInviting
	if platform.Server() == "" {
		platform.HostRoom(script, done)
		return
	}
	platform.CreateRoom(script, createKey, func(remote CreatedRoom) {
		if remote.ID != "" {
			d.ws.Storage.Store(storageKeyCreateKey, createKey)
		} else if remote.NeedsKey {
			d.ws.Storage.Store(storageKeyCreateKey, "")
		}
		if remote.ID != "" || needsRelay {
			done(remote)
			return
		}
		platform.HostRoom(script, func(local CreatedRoom) {
			if local.ID != "" {
				done(local)
				return
			}
			d.Problem = local.Problem // shown next to the field for the key; any other refusal replaces it
			done(remote)
		})
	})
}

// SetRights sets what the other members may do. value is a frame.Rights as a decimal number.
func (c *Classroom) SetRights(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		c.Room().SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(n)})
	}
}

// CreatorRunsNode reports whether the visitor runs a node in the rooms that they create. If not, all nodes are free for
// others.
func (d *Dialog) CreatorRunsNode() bool {
	if d.runsNode != nil {
		return *d.runsNode
	}
	return d.ws.Storage.Load(storageKeyRunsNode) != ""
}

// SetCreatorRunsNode stores whether the visitor runs a node in the rooms that they create.
func (d *Dialog) SetCreatorRunsNode(on bool) {
	d.runsNode = &on

	value := ""
	if on {
		value = "yes"
	}
	d.ws.Storage.Store(storageKeyRunsNode, value)
}

// Submit creates or joins the room, as the main button of the dialog does.
func (d *Dialog) Submit() {
	switch r := d.class.Room(); {
	case r == nil && d.IsInviting:
		d.CreateRoom()
	case r == nil:
		d.OpenNodeTab()
	case r.JoinStage() == "join":
		d.JoinRoom(true /* wantsNode */)
	}
}

// JoinRoom enters the room under the name that was typed, to run a node or to watch.
func (d *Dialog) JoinRoom(wantsNode bool) {
	if r := d.class.Room(); r.Membership() != live.Joining && d.checkName() {
		r.WantsNode, r.VisitorName = wantsNode, d.Name.Text
		if r.OwnerKey == "" && !r.IsNewMember {
			r.BorrowToken() // another tab may have joined while this one showed the invitation
		}
		r.Join(d.class.Server())
	}
}

// JoinAsNewMember enters the room as a new member, after this tab has lost its membership.
func (c *Classroom) JoinAsNewMember() {
	r := c.Room()
	live.StoreToken(c.ws.Storage, r.ID, "")
	c.holdUnsavedKey(r)
	c.switchToRoom(c.newRoom(r.ID))
	c.Room().IsNewMember = true
}

// JoinAsSomebodyElse is like JoinAsNewMember, for a visitor who is in the room in another tab. It asks for another name.
func (c *Classroom) JoinAsSomebodyElse() {
	c.JoinAsNewMember()
	c.Dialog.Name = forms.Field{}
}

// CreateAnotherRoom leaves the room, and opens the dialog that creates a new one.
func (d *Dialog) CreateAnotherRoom() {
	if r := d.class.Room(); r.Status.Lesson != "" {
		r.Side().Script = "" // the lesson chose that cluster, so the playground returns to the visitor's own
	}
	d.class.leaveRoomAndOpen("")
	d.show()
}

// InspectOwnNode shows this tab's node in the inspector.
func (c *Classroom) InspectOwnNode() {
	c.ws.Selection.ChooseNode(c.Room().MyNode())
	c.ws.Selection.Inspect()
}

// RoomAddress returns the address of the room that the page is in, for others.
func (c *Classroom) RoomAddress() string { return c.ws.Share.Site() + "/" + c.roomAddress(c.Room().ID) }

// OwnersAddress returns the address that makes the visitor an owner of the room on another device, or "" if they have
// no key or the room is local. The key follows the #, so the browser does not send it with the request for the page.
func (c *Classroom) OwnersAddress() string {
	if r := c.Room(); r.OwnerKey != "" && !r.IsLocal() {
		return c.RoomAddress() + ownerKeySeparator + r.OwnerKey
	}
	return ""
}

// ToggleLargeCode switches the short code and the QR code between their normal size and the whole window.
func (d *Dialog) ToggleLargeCode() { d.ShowsLargeCode = !d.ShowsLargeCode }

// CopyAddress copies an address of the room to the clipboard.
func (d *Dialog) CopyAddress(address string) {
	w := d.ws
	d.class.Platform.Copy(address, func(ok bool) {
		d.CopiedAddress = address
		w.Player.Announcement = texts.Get("share.copied")
		if !ok {
			w.Player.Announcement = texts.Get("share.not-copied")
			d.CopiedAddress = ""
			d.ShowsOwnerLink = strings.Contains(address, ownerKeySeparator)
			if !d.ShowsOwnerLink { // that link has its own explanation
				d.Problem = w.Player.Announcement
			}
		}
	})
}
