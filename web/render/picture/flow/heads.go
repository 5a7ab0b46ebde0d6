package flow

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// headFontSize is the size of a node's name.
const headFontSize = 12

// A head is a node at the top of its column, as it is at some moment.
type head struct {
	id           consensus.NodeID
	hue          int
	role, status string // the role's name, and what the visitor reads
	isUp, leads  bool
	accepted     shape.Chip // zero unless the node holds a value that replaces its status; see showsValues
}

// showsValues reports whether the heads say what each node has accepted. Without a leader, a role says little, and no
// message shows that a proposer accepts its own proposal. The heads of a still are from before its rows.
func (d *drawing) showsValues() bool {
	traits := d.Shape().Traits()
	return traits.HasChoices && traits.HasPromises && !sequence.HasLeader(d.Run) && !d.Scene.IsStill
}

// tierBelow returns the name of a node's tier if that stands below its head, because a value may take the place above.
func (d *drawing) tierBelow(id consensus.NodeID) string {
	if !d.showsValues() {
		return ""
	}
	return wording.NodeTier(d.Run, d.Run.State(d.Scene.Cursor.Events), id)
}

// headsBottom returns where the heads end, with the lines below them.
func (d *drawing) headsBottom() float64 {
	bottom := headerHeight
	if d.seats != nil {
		bottom += headLineHeight
	}
	if d.tierBelow(1) != "" {
		bottom += headLineHeight
	}
	return bottom
}

// headsAt returns a head for each column. That of a node that has not been added yet has only a name.
func (d *drawing) headsAt(at view.Cursor) []head {
	heads := make([]head, d.grid.nodeCount)
	for i := range heads {
		h := &heads[i]
		st := d.Run.State(at.Events)
		h.id = consensus.NodeID(i + 1)
		n := st.Node(h.id)
		if n == nil {
			continue
		}
		h.role, h.status = "down", d.Run.Lang.Get("scene.down")
		if n.Up {
			role := d.Run.Role(n.Role)
			h.isUp = true
			h.leads = sequence.IsLeading(role)
			h.role = role.Name
			h.status = wording.NodeRole(d.Run, st, n)
			h.hue = d.Run.NodeHue(at, n)
		}

		if d.showsValues() {
			chips := d.Shape().Chips(shape.Moment{Run: d.Run, Cursor: at, State: st}, n)
			if len(chips) > 0 && chips[0].Kind != shape.Wanted {
				h.accepted = chips[0]
			}
		}
	}
	return heads
}

// headsAtTop returns the nodes as they are before the first visible row, or nil if the picture follows playback.
func (d *drawing) headsAtTop() []head {
	if !d.Scene.IsStill && !d.isScrolledBack() {
		return nil
	}
	if d.summaryHeight > 0 { // no role lasts through a whole story, but a duty does
		heads := make([]head, d.grid.nodeCount)
		st := d.Run.State(d.Scene.Cursor.Events)
		for i := range heads {
			id := consensus.NodeID(i + 1)
			tier := display.Shorten(wording.NodeTier(d.Run, st, id), d.grid.pitch-1, fontSizeMin, display.Sans)
			heads[i] = head{id: id, status: tier, isUp: true}
		}
		return heads
	}
	top := slices.IndexFunc(d.placed, func(r placedRow) bool { return r.y+r.height/3 > d.window.Y }) // a sliver cannot be read
	if top < 0 {
		return d.headsAt(d.Scene.Cursor)
	}
	r := d.placed[top]
	if r.heads == nil {
		eventCount := d.diagram.Steps[r.firstStep].Event
		for eventCount < d.Run.Len() && isStartup(d.Run.Event(eventCount)) {
			eventCount++
		}
		r.heads = d.headsAt(d.Run.CursorAfter(eventCount))
	}
	return r.heads
}

// isStartup reports whether an event can be part of the nodes' start at time 0, before which they have no roles.
func isStartup(e *trace.Event) bool {
	needsRunningNode := e.Kind == trace.Deliver || e.Kind == trace.TimerFire || e.Kind == trace.Crash
	return e.T == 0 && !needsRunningNode
}

// drawPresent sets the heads apart from the rows, which are in their past. The heads end at bottom.
func (d *drawing) drawPresent(bottom float64) {
	d.Rect(display.Style{Fill: d.Dim.WithAlpha(.08)}, 0, 0, d.window.W, bottom, 0)
	d.Rect(display.Style{Fill: d.Dim.WithAlpha(.5)}, 0, bottom, d.window.W, 1, 0)
	text := d.Run.Lang.Get("flow.now")
	if room := d.x(1) - d.headWidth(1)/2 - textWidth(text, fontSizeMin, false); room > 0 {
		d.Label(display.Style{Fill: d.Dim, FontSize: fontSizeMin}, min(10, room/2), headerHeight-3, text)
	}
}

func (d *drawing) headWidth(id consensus.NodeID) float64 {
	return max(2*nodeRadius, textWidth(d.Run.Name(id), headFontSize, true)+8)
}

func (d *drawing) drawHead(h *head) {
	at := display.Pt(d.x(h.id), headerHeight-nodeRadius-2)
	if at.X < 0 || at.X > d.window.W {
		return
	}

	b := display.BoxAround(at, display.Pt(d.headWidth(h.id), 2*nodeRadius))
	color, inkOnColor := d.ColorsOfHue(h.hue)
	style := display.Style{Fill: d.Paper, Stroke: color, Width: 2}
	ink := d.Text
	if h.leads {
		style.Fill, ink = color, inkOnColor
	} else if !h.isUp {
		style.Stroke = d.Dim
		style.DashOn, style.DashOff = 4, 3
		ink = d.Dim
	}

	var seat cluster.SeatStatus
	if int(h.id) <= len(d.seats) {
		seat = d.seats[h.id-1]
	}
	status := cmp.Or(seat.GoneLabel, seat.AwayLabel, h.status)
	tier := d.tierBelow(h.id)
	var values []string
	if h.accepted.Index != 0 && status == h.status {
		values = d.valueTexts(h)
		status = values[0]
	}

	d.BeginTarget(h.id, d.Run.Lang.Clauses(status, seat.PersonName), "data-role", h.role)
	showsAllNodes := d.Scene.IsStill && d.isAllFolded() // lines ignore the focus
	isFocus := d.focus == h.id && !showsAllNodes
	if d.IsMarked(h.id) || isFocus {
		halo := b.Grown(3)
		d.Rect(display.Style{Stroke: d.Accent, Width: 2}, halo.X, halo.Y, halo.W, halo.H, halo.H/2)
	}

	d.Rect(style, b.X, b.Y, b.W, b.H, nodeRadius)
	d.Label(display.Style{Fill: ink, FontSize: headFontSize, Bold: true, Align: display.Middle}, at.X, at.Y+4, d.Run.Name(h.id))

	plain := display.Style{Fill: d.Dim, FontSize: fontSizeMin, Align: display.Middle}
	switch {
	case h.leads:
		d.DrawCrown(display.Box{X: at.X - 8, Y: b.Y - 13, W: 16, H: 10}, color)
	case values != nil:
		d.drawValue(h, values, display.Pt(at.X, b.Y/2))
	case status != tier && textWidth(status, fontSizeMin, false) < d.grid.pitch:
		d.Label(plain, at.X, b.Y-6, status)
	}

	if tier != "" {
		d.Label(plain, at.X, d.headsBottom()-headLineHeight+fontSizeMin, display.Shorten(tier, d.grid.pitch-1, fontSizeMin, display.Sans))
	}
	if person := display.Shorten(seat.PersonName, d.grid.pitch/display.BoldWidthFactor, fontSizeMin, display.Sans); person != "" {
		d.Label(display.Style{Fill: d.Text, FontSize: fontSizeMin, Bold: seat.IsLocal, Align: display.Middle}, at.X, headerHeight+fontSizeMin, person)
	}

	d.Ungroup()
	d.targets = append(d.targets, target{Box: b, pick: view.Pick{Node: h.id}})
}

// valueTexts returns the ways to say what a node has accepted, longest first.
func (d *drawing) valueTexts(h *head) []string {
	value := h.accepted.Text
	proposal := d.Run.TermText(h.accepted.Cell.Term) + " · " + value
	switch {
	case !h.isUp:
		return []string{d.Run.Lang.Clauses(h.status, proposal), d.Run.Lang.Clauses(h.status, value), value}
	case h.accepted.Kind == shape.Chosen:
		return []string{d.Run.Lang.Get("flow.decided", "value", value), value}
	}
	return []string{d.Run.Lang.Get("scene.accepted") + " " + proposal, proposal, value}
}

// drawValue draws the first of the texts that fits above a head. As in the rows, only a decision is solid.
func (d *drawing) drawValue(h *head, texts []string, center display.Point) {
	const padding, height = 6, 14
	room := d.grid.pitch - padding - 1
	text := display.Shorten(texts[len(texts)-1], room, fontSizeMin, display.Sans)
	if i := slices.IndexFunc(texts, func(t string) bool { return textWidth(t, fontSizeMin, false) <= room }); i >= 0 {
		text = texts[i]
	}

	hue := d.Run.EntryHue(h.accepted.Cell)
	fill, ink := d.Paper, d.TextOfHue(hue)
	if h.isUp && h.accepted.Kind == shape.Chosen {
		fill, ink = d.ColorsOfHue(hue)
	}
	size := display.Pt(textWidth(text, fontSizeMin, false)+padding, height)
	d.drawBox(display.Style{Fill: fill}, display.BoxAround(center, size))
	style := display.Style{Fill: ink, FontSize: fontSizeMin, Align: display.Middle}
	d.Label(style.Within(text, size.X), center.X, center.Y+fontSizeMin*baselineShift, text)
}
