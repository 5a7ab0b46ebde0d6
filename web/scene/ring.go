package scene

import (
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Layers of the ring. Everything that moves is on a canvas. The nodes are elements above it, so
// that they can have the focus, a name for screen readers, and attributes for tests.
const (
	ringCanvas = iota
	ringNodes
)

// Ring draws the cluster at one moment: nodes on a circle, messages on their lanes, cuts and
// partitions.
type Ring struct {
	Title string           // in the corner; "" for none
	Marks []Mark           // who runs each node, N1 first; nil outside live rooms
	Far   bool             // for a projector: the labels name the people instead of the roles
	Focus consensus.NodeID // the node that has the keyboard focus

	places    int // the least number of places on the ring: a moving picture keeps some for machines that are added later
	layout    Layout
	layoutKey [4]float64 // the width, height, nodes and clients for which layout was made
}

// Layout returns the positions for a surface of that size.
func (r *Ring) Layout(w, h float64, st *trace.State) *Layout {
	key := [4]float64{w, h, float64(len(st.Nodes)), float64(len(st.Clients))}
	if key != r.layoutKey || r.Far != (r.layout.labels == people) {
		r.layout, r.layoutKey = arrange(w, h, len(st.Nodes), len(st.Clients), r.Far), key
	}
	return &r.layout
}

// ring is one drawing of a Ring.
type ring struct {
	drawing
	*Layout
	marks       []Mark
	state       *trace.State
	uneven      view.Uneven
	members     consensus.Membership // the configuration in force
	slot        consensus.Index      // the slot that the chips show; 0: none
	t           consensus.Time       // the moment that is shown
	focus       consensus.NodeID
	withoutArcs bool // leave out timer arcs and chips, because a moving picture prints them separately
}

// prepare returns a drawing of a scene, ready to add shapes to l.
func (r *Ring) prepare(l *List, w, h float64, s *view.Scene) *ring {
	st := s.Run.State(s.Cursor.Events)
	for len(st.Nodes) < r.places {
		st = st.Clone()
		st.Apply(&trace.Event{T: st.T, Kind: trace.Added, Node: consensus.NodeID(len(st.Nodes) + 1)})
	}
	d := &ring{
		drawing: drawing{l, pageTheme(s.Dark), s, s.Run}, Layout: r.Layout(w, h, st), marks: r.Marks,
		state: st, t: s.Cursor.T, focus: r.Focus,
	}
	d.uneven = s.Run.Uneven(st, s.Staged)
	d.noteLiars()
	d.members, d.slot = s.Run.Members(st), currentSlot(st, d.run.Protocol)
	return d
}

// Draw adds the ring to a list that was begun.
func (r *Ring) Draw(l *List, w, h float64, s *view.Scene) {
	d := r.prepare(l, w, h, s)
	d.Layer(ringCanvas)
	d.drawTitle(r.Title)
	d.drawLinks()
	d.drawWalls()
	d.drawSelectedPaths()
	d.drawMessages()
	d.drawLosses()
	d.drawLinkNotes() // no message may cover a digit
	for i := range d.Nodes {
		d.drawHaloAndTimer(&d.state.Nodes[i], d.Nodes[i])
	}
	for i := range d.Clients {
		d.drawPause(d.state.Clients[i].Pause, d.Clients[i], d.C+8)
	}
	d.drawJointQuorums()
	d.Layer(ringNodes)
	for i := range d.Nodes {
		d.drawNode(&d.state.Nodes[i], d.Nodes[i])
	}
	for i := range d.Clients {
		d.drawClient(i)
	}
	d.drawService()
}

// noteHeight is the height of a line of notes.
const noteHeight = 12

// drawNotes writes the special settings of a node or link, and keeps them inside the surface. step is the distance
// between lines.
func (d *ring) drawNotes(notes []string, at Point, align Align, step float64) {
	for i, note := range notes {
		width := textWidth(note, 10, false)
		before := width * [...]float64{Start: 0, Middle: .5, End: 1}[align]
		x := clamp(at.X, before+2, d.W-2-width+before)
		d.Label(Style{Fill: d.Danger, Stroke: d.Paper, Width: 4, Size: 10, Align: align}, x, at.Y+float64(i)*step, note)
	}
}

// nameGap is how far apart clients must be to have names between them.
const nameGap = 36

// drawClient draws a client and its current request.
func (d *ring) drawClient(i int) {
	p := d.Clients[i]
	id := consensus.Client(i + 1)
	c := &d.state.Clients[i]
	activity := ""
	if c.Busy {
		activity = d.run.Machine.Short(d.run.Text(c.Command))
	}
	pause := ""
	if c.Pause.Running() {
		pause = view.FormatSpan(c.Pause.Span)
		activity = texts.Get("scene.paused") + " " + pause
	}
	spoken := texts.Clauses(texts.Get("scene.client")+" "+d.run.Name(id), activity)
	d.Group("data-testid", "client-"+strconv.Itoa(i+1), "data-node", strconv.Itoa(int(id)),
		"role", "button", "tabindex", "0", "aria-label", spoken, "style", "cursor:pointer;outline:none")
	d.drawHitArea(p, 14)
	style := Style{Stroke: d.Dim, Width: 1.5, Fill: d.Paper}
	if c.Busy {
		style.Fill, style.Stroke = d.Dim, d.Dim
	}
	if c.Pause.Running() {
		style = Style{Stroke: d.Danger, Width: 1.5, Fill: d.Paper}
	}
	d.Rect(style, p.X-d.C, p.Y-d.C, 2*d.C, 2*d.C, 2)
	if c.Pause.Running() {
		d.drawPauseBars(p, d.C)
	}
	if d.isHighlighted(id) {
		ring := Style{Stroke: d.Accent, Width: 1.5}
		d.Rect(ring, p.X-d.C-4, p.Y-d.C-4, 2*d.C+8, 2*d.C+8, 4)
	}
	if pause != "" && d.C >= 7 { // outside the arc that shows the rest of the pause
		label := Style{Fill: d.Danger, Size: 10, Stroke: d.Paper, Width: 3}
		d.Label(label, p.X+d.C+11, p.Y-1, d.run.Name(id))
		label.Size = 9
		d.Label(label, p.X+d.C+11, p.Y+9, shorten(pause, 36, 9, false))
	} else if d.C >= 7 && (len(d.Clients) == 1 || d.Clients[1].X-d.Clients[0].X >= nameGap) {
		text, room := d.run.Name(id), 44.
		if len(d.Clients) == 1 {
			room = d.W/2 - 24
		}
		if activity != "" && room > 60 && (d.labels == aside || d.labels == stacked) {
			text += "  " + activity
		}
		label := Style{Fill: d.Dim, Size: 11, Stroke: d.Paper, Width: 3}
		d.Label(label, p.X+d.C+7, p.Y+4, shorten(text, room, 11, false))
	}
	d.Ungroup()
}

// isHighlighted reports whether a client or the service is selected, focused or under the pointer.
func (d *ring) isHighlighted(id consensus.NodeID) bool {
	return d.scene.Selected.Node == id || d.scene.Hover.Node == id || d.focus == id
}

// fingerRadius is the radius of an area that a finger can hit, in pixels.
const fingerRadius = 22

// drawHitArea draws a nearly invisible disc, so that an element can be tapped between its strokes too.
func (d *ring) drawHitArea(p Point, radius float64) {
	d.Circle(Style{Fill: d.Paper.withAlpha(.004)}, p, radius)
}

// drawCountdown draws an arc that begins at twelve o'clock. left is its share of a full circle.
func (d *ring) drawCountdown(s Style, p Point, radius, left float64) {
	const twelveOClock = -math.Pi / 2
	d.Arc(s, p, radius, twelveOClock, twelveOClock+2*math.Pi*left)
}

// countdownMin is the smallest share of a circle that is still visible as an arc.
const countdownMin = .002

// Mark says who runs a node in a live room. The trace does not record that.
type Mark struct {
	Who  string // the name of the person; "": the relay runs the node
	Own  bool   // this tab runs it
	Away string // the label to show while its tab is disconnected; otherwise ""
	Gone string // the label to show after its tab was closed, or while a game hides it; otherwise ""
}

// drawTitle writes the title in the corner.
func (d *ring) drawTitle(text string) {
	if text != "" {
		d.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 3, Size: 13, Bold: true}, 10, 18, shorten(text, d.W/2-20, 13, false))
	}
}
