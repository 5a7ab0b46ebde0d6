package cluster

import (
	"math"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/inspect"
	"parley/web/render/text/shape"
)

// Layers of the picture. Everything that moves is on a canvas. The nodes are SVG elements above it, so
// that they can have the focus, a name for screen readers, and attributes for tests.
const (
	canvasLayer = iota
	nodeLayer
)

// Picture draws the cluster at one moment, in the layout that the run's presenter chooses.
type Picture struct {
	Seats        []SeatStatus     // one for each node, N1 first; nil outside live rooms
	ForProjector bool             // the names of people matter more than the roles
	Focus        consensus.NodeID // the node that has the keyboard focus

	nodeCountMin int // an animation reserves positions for nodes that are added later
	last         *Drawing
	arrangedFor  arrangement
}

// arrangement is everything that the positions depend on.
type arrangement struct {
	plan  Plan
	w, h  float64
	space Space
}

// A Drawing is what a Picture shares with its layout: the positions, and the moment that is being drawn.
type Drawing struct {
	picture.Context
	Geometry
	Layout Layout

	State       *trace.State
	Members     consensus.Membership // the current configuration
	leaving     consensus.NodeSet    // not in it, but still drawn as voters
	Now         consensus.Time
	ShowsPeople bool // see Picture.ForProjector
	IsAnimated  bool // timer arcs are left out: an animation prints them separately
	seats       []SeatStatus
	overrides   inspect.Overrides // nodes and links with settings of their own
	focusedNode consensus.NodeID

	flightBuffer       []flight                     // reused by every frame
	wallStops          map[view.NetworkLink]float64 // a cache: where each lane meets a wall
	wallStopsPartition []consensus.NodeSet          // the partition for which wallStops is valid
}

// Arrange returns a drawing of w by h pixels that has positions, but no moment yet.
func Arrange(plan Plan, w, h float64, space Space) *Drawing {
	d := &Drawing{Geometry: Geometry{W: w, H: h - space.Top, Service: display.Pt(22, 22)}}
	d.Layout = plan.Arrange(d, space)
	return d
}

// Prepare returns the drawing of a scene, which is valid until the picture is used again. l receives its shapes, and may
// be nil if nothing is drawn.
func (c *Picture) Prepare(l *display.List, w, h float64, s *view.Scene) *Drawing {
	st := withNodes(s.Run.State(s.Cursor.Events), c.nodeCountMin)
	plan := s.Run.Presenter.(Presenter).Plan(s, st)
	space := Space{Nodes: len(st.Nodes), Clients: c.shownClientCount(st), HasSeats: c.Seats != nil, IsBesideLogs: s.IsBesideLogs}
	for _, host := range s.Run.Setup.Hosts {
		space.HostEms = max(space.HostEms, display.TextWidth(host, 1, display.Sans))
	}
	if hasService, _ := s.Run.HasService(st); hasService && h >= 260 && c.nodeCountMin == 0 { // an animation cannot move its nodes
		space.Top = 38
	}
	if wanted := (arrangement{plan, w, h, space}); wanted != c.arrangedFor {
		c.last = Arrange(plan, w, h, space)
		c.arrangedFor = wanted
	}

	d := c.last
	d.Context = picture.Context{List: l, Theme: display.PageTheme(s.Dark), Scene: s, Run: s.Run}
	d.State = st
	d.Members = s.Run.Members(st)
	d.leaving = s.Run.LeavingVoters(s.Cursor, st)
	d.Now = s.Cursor.T
	d.seats = c.Seats
	d.focusedNode = c.Focus
	d.ShowsPeople = c.ForProjector
	d.IsAnimated = false

	d.overrides = inspect.FindOverrides(s.Run, st, s.HidesOverrides)
	d.addByzantineNodeNotes()
	d.Layout.Update()
	return d
}

// withNodes returns a state, or a copy to which nodes are added until it has count of them.
func withNodes(st *trace.State, count int) *trace.State {
	for len(st.Nodes) < count {
		st = st.Clone()
		st.Apply(&trace.Event{T: st.T, Kind: trace.Added, Node: consensus.NodeID(len(st.Nodes) + 1)})
	}
	return st
}

// shownClientCount returns how many clients are drawn. A live room has spare clients for a class, which would only take
// space from the nodes until somebody uses them.
func (c *Picture) shownClientCount(st *trace.State) int {
	const crowd, shownMin = 8, 2
	count := len(st.Clients)
	if c.Seats == nil || count < crowd {
		return count
	}
	for count > shownMin && st.Clients[count-1] == (trace.ClientState{}) {
		count--
	}
	return count
}

// Moment returns the moment that is being drawn.
func (d *Drawing) Moment() shape.Moment {
	return shape.Moment{Run: d.Run, Cursor: d.Scene.Cursor, State: d.State}
}

// Draw appends the picture to an open display list.
func (c *Picture) Draw(l *display.List, w, h float64, s *view.Scene) {
	if s.Run.Protocol == nil {
		return
	}
	d := c.Prepare(l, w, h, s)
	d.Layer(canvasLayer)
	d.drawSpotlights()
	d.Layout.DrawBackdrop()
	d.Layout.DrawTimers()
	d.drawSelectedPaths()
	d.drawMessages()
	d.drawLinkNotes() // after the messages, so that no message covers a note
	for i := range d.Nodes {
		n := &d.State.Nodes[i]
		d.DrawReceding(d.nodeRecedes(n.ID), func() { d.drawHaloAndTimer(n, d.Nodes[i]) })
	}
	for i := range d.Clients {
		d.drawPauseArc(d.State.Clients[i].Pause, d.Clients[i], d.ClientHalfSide+8)
	}
	d.Layer(nodeLayer)
	for i := range d.Nodes {
		d.drawNode(&d.State.Nodes[i], d.Nodes[i])
	}
	for i := range d.Clients {
		d.drawClientTimer(i)
		d.drawClient(i)
	}
	d.drawService()
	d.Layout.DrawLabels()
}

// DrawNetwork draws the links and the walls.
func (d *Drawing) DrawNetwork() {
	d.drawLinks()
	d.drawWalls()
}

// Notes returns the notes of a node.
func (d *Drawing) Notes(id consensus.NodeID) []string {
	notes := d.overrides.Labels[view.NetworkLink{id}]
	if d.Run.HasLostWrite(d.Scene.Cursor.Events, id) {
		return append([]string{d.Run.Lang.Get("scene.write-lost")}, notes...)
	}
	return notes
}

// DownDataLabel returns the label above the data of a node that is down.
func (d *Drawing) DownDataLabel(id consensus.NodeID) string {
	if d.Run.MayShowLostData(d.Scene.Cursor.Events, id) {
		return d.Run.Lang.Get("scene.had")
	}
	return d.Run.Lang.Get("scene.on-disk")
}

// NoteHeight is the height of a note, in pixels. A note is a red label, such as a setting that differs for one node.
const NoteHeight = 12

const noteFontSize = 10

// DrawNotes writes the notes of a node or link, and keeps them inside the surface.
func (d *Drawing) DrawNotes(notes []string, at display.Point, align display.Align, lineHeight float64) {
	const margin = 2
	for i, note := range notes {
		width := display.TextWidth(note, noteFontSize, display.Sans)
		leftOfAnchor := width * [...]float64{display.Start: 0, display.Middle: .5, display.End: 1}[align]
		x := display.Clamp(at.X, leftOfAnchor+margin, d.W-margin-width+leftOfAnchor)
		d.Label(display.Style{Fill: d.Danger, Stroke: d.Paper, Width: 4, FontSize: noteFontSize, Align: align}, x, at.Y+float64(i)*lineHeight, note)
	}
}

// IsHighlighted reports whether a node, a client or the service is selected, focused or under the pointer.
func (d *Drawing) IsHighlighted(id consensus.NodeID) bool {
	return d.Scene.Selected.Node == id || d.Scene.Hover.Node == id || d.focusedNode == id
}

// fingerRadius is the radius of an area that a finger can hit, in pixels.
const fingerRadius = 22

// drawHitArea draws a nearly invisible disc, so that an element can be tapped between its strokes too.
func (d *Drawing) drawHitArea(p display.Point, radius float64) {
	d.Circle(display.Style{Fill: d.Paper.WithAlpha(.004)}, p, radius)
}

// DrawCountdown draws an arc that begins at twelve o'clock. fraction is its share of a full circle.
func (d *Drawing) DrawCountdown(s display.Style, p display.Point, radius, fraction float64) {
	const twelveOClock = -math.Pi / 2
	d.Arc(s, p, radius, twelveOClock, twelveOClock+2*math.Pi*fraction)
}

// VisibleArcMin is the smallest share of a circle that is still visible as an arc.
const VisibleArcMin = .002

// SeatStatus describes the person and the tab that run a node in a live room. The trace does not record them.
type SeatStatus struct {
	PersonName string // "" if the relay runs the node
	IsLocal    bool   // this tab runs the node
	AwayLabel  string // shown beside the role while the room stands in for the node's tab; otherwise ""
	GoneLabel  string // shown after the node's tab was closed; otherwise ""
}

func (s *SeatStatus) firstName() string {
	name, _, _ := strings.Cut(strings.ReplaceAll(s.PersonName, "-", " "), " ")
	return name
}
