package classroom

import (
	"cmp"
	"strconv"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// CanOpenNode reports whether a node's menu offers to open it in a new tab.
func (c *Classroom) CanOpenNode(id consensus.NodeID) bool {
	if r := c.Room(); r != nil {
		return r.IsConnected() && r.NodeForNewTab(id) == id
	}
	return c.Platform != nil && c.ws.Traits().HasRoomButton && !c.ws.Side().Run.HasPlugin()
}

// OpenNode opens a node in a new tab. The dialog shows the progress, and any problem.
func (c *Classroom) OpenNode(id consensus.NodeID) {
	c.ws.CloseDialogs()
	c.Dialog.show()
	c.Dialog.node = id
	c.Dialog.OpenNodeTab()
}

// OpenNodeTab opens a tab that runs one node, by default the leader. If the page is in no room, it creates one that
// continues the run from the moment that is shown.
func (d *Dialog) OpenNodeTab() {
	if r := d.class.Room(); r != nil {
		d.class.openInNewTab(d.class.nodeTabAddress(r.NodeForNewTab(d.node)))
		d.Open, d.node = false, consensus.None
		return
	}

	if !d.checkCanCreate() {
		return
	}
	side := d.ws.Side()
	why := whyCannotContinue(side.Script, side.Cursor.Events)
	if why != "" && !d.OffersRestart {
		d.Problem, d.OffersRestart = why, true
		return
	}

	node := cmp.Or(d.node, side.Leader(), side.ShownNode(), 1)
	if d.ws.Requests.IsSingleDecision() { // nobody leads for long, and N1 and N2 have the colors of a duel
		node = cmp.Or(d.node, 1)
	}

	// Browsers allow a new tab only during the click, so it is reserved before the room exists.
	navigate := d.class.Platform.ReserveTab(texts.Get("boot.node", "node", node.String()))
	if navigate == nil {
		d.Problem = texts.Get("room.fork-blocked")
		return
	}

	ready := func(ok bool) {
		if ok {
			navigate(d.class.nodeTabAddress(node))
		} else {
			navigate("")
		}
	}
	d.requestRoom(side.Setup(), func(id string) {
		if id == "" {
			ready(false)
			return
		}
		d.ws.WhenSettled(func() { d.class.beginHandover(id, why != "", ready) })
	})
}

// beginHandover moves the run into a new room as it is now, with all that the visitor has done while waiting for the
// server. If restarts is set, the room gets only its setup. ready is as in [live.Handover].
func (c *Classroom) beginHandover(roomID string, restarts bool, ready func(ok bool)) {
	w := c.ws
	if !w.CanExperiment() || c.Room() != nil { // the visitor has moved on
		ready(false)
		return
	}
	shown := w.ShownVersion()
	h := &live.Handover{Script: shown.Scripts[0], At: shown.Goal.Cursor, Speed: w.Player.Speed, Ready: ready}
	h.OnDelay = c.Platform.ExplainInReservedTab
	h.OnRefusal = func(why string) {
		c.returnToPlayground(shown, nil)
		w.Player.Fail(why)
	}
	if restarts {
		setup := w.Side().Setup()
		h.Script, h.At = setup.Text(), 0
		w.History.RememberRun()
		w.Requests.Clear()
	}
	w.HandOver(func() { c.goToRoom(roomID) })
	r := c.Room()
	r.Handover = h
	if r.Membership() != live.Joining { // the visitor has never given a name
		r.VisitorName = texts.Get("room.first-tab.name")
		r.Join(c.Server())
	}
}

// SayGoodbye tells the room that a node's tab is closing, so that the node crashes without waiting for a timeout. The tab
// stays a member, and restarts its node if it is restored.
func (c *Classroom) SayGoodbye() {
	if r := c.Room(); r != nil && r.Purpose == live.ForNode {
		r.Side().Post(frame.Leave{})
	}
}

// TabLabel is what the browser's tab strip shows.
type TabLabel struct {
	Title string
	Icon  string // a URL
}

// The shapes of a tab's icon, as SVG in a square of 32 units. Roles differ in shape, because the color is that of the term.
const (
	iconFollower  = `<circle cx='16' cy='16' r='13' fill='white'/>`
	iconCandidate = iconFollower + `<path d='M16 3a13 13 0 0 0 0 26z' stroke='none'/>`
	iconLeader    = `<circle cx='16' cy='16' r='13.5'/><path d='M8 22 6 10l6 5 4-8 4 8 6-5-2 12z' fill='white' stroke='none'/>`
	iconDown      = `<path d='M6 6 26 26M26 6 6 26' stroke='gray'/>`
)

// NodeLabel returns the label of a tab that runs a node, and the zero value for other tabs. It describes the room's latest
// state, because the cursor of a hidden tab stands still.
func (c *Classroom) NodeLabel() TabLabel {
	r := c.Room()
	if r == nil || !r.Side().HasRun() {
		return TabLabel{}
	}
	if id := r.MissingNode(); id != consensus.None {
		return TabLabel{Title: texts.Get("room.tabs.no-node.title", "node", id.String())}
	}

	id, run := r.MyNode(), &r.Side().Run
	if id == consensus.None || int(id) > len(run.Head().Nodes) {
		return TabLabel{}
	}

	node := run.Head().Nodes[id-1]
	node.Role = run.ShownRole(run.Len(), &node)
	title := id.String() + " " + wording.NodeRole(run, run.Head(), &node)
	shape := iconFollower
	if term, _ := wording.TermLabel(run, node.Term); term != "" {
		title += " · " + term
	}

	switch role := run.Role(node.Role); {
	case !r.IsConnected():
		title = id.String() + " " + texts.Get("room.is-away")
		shape = iconDown
	case node.BootCount == 0:
		title = id.String() + " · " + texts.Get("page.name")
	case !node.Up:
		title = texts.Get("pop.node-down", "node", id.String())
		shape = iconDown
	case role.CollectsVotes:
		shape = iconCandidate
	case role.IsLeader:
		shape = iconLeader
	}

	// A # would end the data URL, so it is escaped. Bit 32 keeps the leading zeros of the color, and is cut off again.
	fill, _ := display.PageTheme(false /* dark */).ColorsOfHue(run.HueIndex(node.Term))
	color := "%23" + strconv.FormatUint(uint64(fill)|1<<32, 16)[1:]
	return TabLabel{title, "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32' stroke-width='5' " +
		"fill='" + color + "' stroke='" + color + "'>" + shape + "</svg>"}
}
