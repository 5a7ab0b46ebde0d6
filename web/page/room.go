package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/player"
	"parley/web/share"
	"parley/web/texts"
	"parley/web/view"
)

// roomMode is the page in a live room, or about to enter one. The relay controls its time.
type roomMode struct {
	live         *live.Room
	page         *Page
	seatSelected bool // this tab's node has already been selected automatically
	awake        bool // the screen is kept on
	leaving      bool // the member is leaving, and waits for a link with which to continue alone

	lesson roomLesson
	engine roomEngine
}

// Room returns the live room that the page is in, or about to enter; nil: none.
func (p *Page) Room() *live.Room {
	if mode, ok := p.Mode.(*roomMode); ok {
		return mode.live
	}
	return nil
}

// Traits says that the run can be shared, but is not the visitor's own.
func (mode *roomMode) Traits() Traits { return Traits{Room: true, Share: true} }

// Begin joins the room, if the visitor wants to be in it.
func (mode *roomMode) Begin(*player.Side, string) {
	r := mode.live
	if r.Joining || r.Synced {
		r.Synced = false
		r.Join(mode.page.Site())
	}
}

// Take handles a frame from the worker, and updates the dialog, the lesson and the results.
func (mode *roomMode) Take(s *player.Side, f frame.Frame, number uint32) {
	r := mode.live
	if !r.Accepts(number) {
		return
	}
	p, wasSynced := mode.page, r.Synced
	phase, state, wasClosed := r.Phase, r.Now.State, r.Connection.State == frame.Closed
	request, _ := s.MatchRequest(f, number)
	if !r.Receive(f) {
		p.handleFrame(s, f, request)
		if _, ok := f.(frame.Opened); ok {
			r.Phase, mode.seatSelected = player.Opening, false // until the first frame.Head arrives
		}
	}
	switch {
	case !wasClosed && r.Connection.State == frame.Closed:
		p.openRooms()
	case !wasSynced && r.Synced:
		p.Rooms.Open = !r.Wall && r.Now.State == frame.Lobby && r.IsOwner()
		p.Rooms.Name = view.Field{Text: r.NameOf(r.Me)}
	case state == frame.Lobby && r.Now.State != frame.Lobby:
		p.Rooms.Open = false
	}
	if phase != player.Running && r.Phase == player.Running {
		p.placeWindow()
	}
	mode.followLesson(f)
	mode.recordResults()
	mode.selectOwnNode()
	mode.followEngine()
	stillInRoom := p.Room() == r // the frame may have made the page leave the room
	mode.keepAwake(stillInRoom && r.IsConnected() && r.Now.State == frame.Playing)
}

// keepAwake keeps the screen on while the room plays: a phone that sleeps loses its connection.
func (mode *roomMode) keepAwake(on bool) {
	if mode.awake != on && mode.page.outside != nil {
		mode.awake = on
		mode.page.outside.Awake(on)
	}
}

// selectOwnNode selects this tab's node once, when the run has started.
func (mode *roomMode) selectOwnNode() {
	r := mode.live
	id := r.Seat()
	if mode.seatSelected || id == consensus.None || r.Phase != player.Running || r.Now.State == frame.Lobby || r.Now.Game.Secret() {
		return
	}
	mode.seatSelected = true
	if s := r.Sides[0]; s.Selected == player.Nothing {
		s.Selected = view.Pick{Node: id, T: -1}
		mode.page.Tab = TabInspect
		if r.Now.OwnEngines {
			mode.page.showEngine()
		}
	}
}

// Do applies an act to the room's run. A viewer who looks at the past is offered a fork instead.
func (mode *roomMode) Do(a Act) {
	r := mode.live
	switch why := r.WhyCannotAct(); {
	case r.Phase != player.Running:
		return
	case why != "":
		a.fail(mode.page, why)
	case !r.LooksBack && mode.whyForbidden(a) != "":
		a.fail(mode.page, mode.whyForbidden(a))
	case r.LooksBack && r.Now.OwnEngines:
		a.fail(mode.page, texts.Get("room.no-fork"))
	case r.LooksBack:
		r.Notify(player.Notice{
			Kind: player.NoticeFork, Text: texts.Get("room.fork", "time", view.FormatTime(r.T())),
			Label: texts.Get("room.fork-do"), Do: mode.fork,
		})
	default:
		r.RoundCursor()
		mode.page.send(a)
	}
	mode.page.Popover = Popover{}
}

// whyForbidden says why this member may not do an act, or "" if they may. An act that is given as a line of a script is
// checked by the relay only.
func (mode *roomMode) whyForbidden(a Act) string {
	if a.actionFor == nil {
		return ""
	}
	if action, ok := a.actionFor(mode.live.Sides[0]); ok {
		return mode.live.WhyForbidden(action)
	}
	return ""
}

// fork opens a private copy of the run in another tab, at the moment that is shown.
func (mode *roomMode) fork() {
	if at := mode.live.T(); mode.live.Phase == player.Running && mode.page.outside != nil {
		mode.page.Share.AskLink(at, func(f frame.Link) { mode.page.openFork("#" + f.Code + "&t=" + scenario.FormatSpan(at)) }, nil)
	}
}

// openFork opens an address in another tab. If the browser blocks that, a notice offers to try again.
func (p *Page) openFork(address string) {
	p.Player.Drop(player.NoticeFork)
	if !p.outside.Open(address) {
		p.Player.Notify(player.Notice{
			Kind: player.NoticeFork, Text: texts.Get("room.fork-blocked"), Label: texts.Get("room.again"),
			Do: func() { p.openFork(address) },
		})
	}
}

// mayReplace reports whether another run can be opened in place of the one that is shown. In a
// room that is not possible, so a notice offers to leave the room.
func (p *Page) mayReplace() bool {
	if p.Traits().Own {
		return true
	}
	p.Player.Notify(player.Notice{Kind: player.NoticeWrong, Text: texts.Get("room.leave-first"), Label: texts.Get("room.leave"), Do: p.LeaveRoom})
	return false
}

// loadInRoom loads a script or an address for all members if the page is in a room. It reports whether the page is in one.
func (p *Page) loadInRoom(script string) bool {
	r := p.Room()
	if r != nil {
		r.Load(script)
		p.Popover = Popover{}
	}
	return r != nil
}

// SetRoomSize notes how many nodes a room has, before the page enters it.
func (p *Page) SetRoomSize(id string, nodes int) { p.roomSizes = map[string]int{id: nodes} }

// EnterRoom enters a live room. If this tab has no place there yet, it asks for a name first.
func (p *Page) EnterRoom(id string) {
	if p.opensAsWall && p.storage.Kept(keptWall) != id { // a new tab inherits the storage of the tab that opened it
		p.storage.Keep(keptWall, id)
		live.KeepToken(p.storage, id, "")
	}
	r := live.New(p.Player, p.storage, id)
	if r.Wall = p.opensAsWall; !r.Wall { // the wall joins as a member of its own
		r.BorrowToken()
	}
	p.enterRoom(r)
}

// enterRoom switches the page to a room. It joins at once if it needs no name from the visitor.
func (p *Page) enterRoom(r *live.Room) {
	p.leaveRun()
	p.Player.Reset(p.Player.Sides[0])
	p.Player.Phase, p.Player.Goal = player.Waiting, nil
	p.pendingOrigin, p.Share.Origin, p.history, p.pausedLesson = nil, nil, history{}, nil
	p.enter(&roomMode{live: r, page: p}, r)
	p.openRooms()
	r.Name, r.Nodes = p.Rooms.Name.Text, p.roomSizes[r.ID]
	if r.Wall {
		r.Name = live.WallName
	}
	if r.Token != "" || r.Key != "" && r.Name != "" || r.Wall {
		r.Join(p.Site())
	}
}

// LeaveRoom leaves the room. The visitor keeps the run so far as their own.
func (p *Page) LeaveRoom() {
	mode, ok := p.Mode.(*roomMode)
	switch {
	case !ok || mode.leaving:
	case mode.live.Phase != player.Running || mode.live.Sides[0].Head.Events == 0:
		p.quitRoom("")
	default:
		mode.leaving = true
		p.Share.AskLink(mode.live.End(), func(f frame.Link) {
			if f.Code == "" {
				f.Code = f.Text
			}
			p.quitRoom(f.Code)
		}, func(string) { p.quitRoom("") })
	}
}

// releaseRoom gives up the tab's place in the room.
func (p *Page) releaseRoom() {
	p.Mode.(*roomMode).keepAwake(false)
	p.Room().Leave()
	p.closeOwn()
	p.enter(playground{p}, p.Player)
	p.Rooms, p.history, p.Player.List = Rooms{}, history{}, nil
}

// addressMax is the longest link that is put into the address bar, in bytes.
const addressMax = 100_000

// quitRoom leaves the room and opens the run of a link. If link is "", it opens the script of the room.
func (p *Page) quitRoom(link string) {
	s := p.Player.Sides[0]
	at, end := p.Player.T(), s.Head.Time
	p.releaseRoom()
	if scenario.FileOf(s.Script) == scenario.FilesInTabs { // it cannot run without the others
		s.Script = ""
	}
	file := strings.Contains(link, "\n")
	if p.outside != nil {
		address := ""
		if link != "" && !file && len(link) <= addressMax {
			address = "#" + link
		}
		p.outside.Show(address, true)
	}
	if link != "" {
		p.openOrigin(&share.Origin{Address: link, File: file})
		p.Player.Goal = &player.Goal{Cursor: at, Frontier: end}
		p.history = history{}
		return
	}
	p.Player.Phase, p.Player.Goal = player.Waiting, nil
	if s.Ready {
		p.Begin(s, "")
	}
}
