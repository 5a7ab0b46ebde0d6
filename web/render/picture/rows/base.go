package rows

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// WideWidth is the width in pixels from which tiers are named in the margin.
const WideWidth = 600

// Base is the part of a cluster.Layout that all rows share: clients are plates with their histories, links are curves,
// and a card belongs to its node.
type Base struct {
	*cluster.Drawing
	Scale         float64       // 1 on a phone
	Columns       int           // of a card
	Plates        []display.Box // by number-1: each client's icon and name
	HistoryHeight float64       // the space for a client's operations
}

// LabelSize returns the font size of the lines above and below a card.
func (l *Base) LabelSize() float64 { return math.Round(5 + 6*l.Scale) }

// MoveDown adds a free strip above a new layout.
func (l *Base) MoveDown(height float64) {
	l.Drawing.MoveDown(height)
	for i := range l.Plates {
		l.Plates[i].Y += height
	}
}

// DrawBackdrop draws the network and the clients' connections.
func (l *Base) DrawBackdrop() {
	l.DrawNetwork()
	l.drawConnections()
}

// DrawTimers draws nothing: all timers are arcs.
func (*Base) DrawTimers() {}

// DrawCountdown draws a text in a box, and below it a bar of the time that a timer has left.
func (l *Base) DrawCountdown(text string, timer trace.Timer, b display.Box) {
	color := l.TextOfHue(view.NamedHue("orange"))
	style := display.Style{Fill: color, Stroke: l.Paper, Width: 3, Bold: true}
	l.WriteCentered(text, display.Box{X: b.X - 4, Y: b.Y, W: b.W + 8, H: b.H * .55}, style, 11*l.Scale)

	y := b.Y + b.H*.62
	height := min(7*l.Scale, b.H*.3)
	l.DrawTimerBar(timer, color, display.Box{X: b.X, Y: y, W: b.W, H: height})
}

// DrawTimerBar fills a box in proportion to the time that a timer has left.
func (l *Base) DrawTimerBar(timer trace.Timer, color display.RGBA, b display.Box) {
	l.Rect(display.Style{Fill: l.SurfaceColor(), Stroke: color, Width: 1.25}, b.X, b.Y, b.W, b.H, b.H/3)
	l.Rect(display.Style{Fill: color}, b.X, b.Y, b.W*cluster.RemainingFraction(timer, l.Now), b.H, b.H/3)
}

// HasTimerArc is true for all nodes.
func (*Base) HasTimerArc(consensus.NodeID) bool { return true }

// MayAffect is true for all events, because rows compare the nodes.
func (*Base) MayAffect(*trace.Event, consensus.NodeID) bool { return true }

// Symbols returns the symbols of the nodes.
func (l *Base) Symbols() (all []picture.Symbol) {
	for i := range l.State.Nodes {
		all = append(all, l.NodeSymbols(&l.State.Nodes[i], display.Box{}, nil)...)
	}
	return all
}

// Covers reports whether p is on a node's card or a client's plate.
func (l *Base) Covers(id consensus.NodeID, p display.Point) bool {
	if id.IsClient() {
		return l.Plates[id-consensus.ClientFirst].DistanceTo(p) == 0
	}
	return l.Cards[id-1].DistanceTo(p) == 0
}

// DrawLink draws the lane from a to b.
func (l *Base) DrawLink(style display.Style, a, b consensus.NodeID) {
	lane := l.Layout.Route(a, b)
	l.Curve(style, lane.From, lane.Control, lane.To)
}

// HighlightLane draws a lane.
func (l *Base) HighlightLane(style display.Style, lane cluster.Lane) {
	l.Curve(style, lane.From, lane.Control, lane.To)
}

// LinkAt returns the link whose lane is nearest to p.
func (l *Base) LinkAt(p display.Point, reach float64) view.NetworkLink {
	return l.NearestLink(p, reach, l.DistanceToLane)
}

// Obstacles returns the clients' plates and histories.
func (l *Base) Obstacles() []display.Box {
	obstacles := append(l.ExchangeAreas(18, 2), l.Plates...)
	for i := range l.Clients {
		_, spaces := l.history(i)
		obstacles = append(obstacles, spaces...)
	}
	return obstacles
}

// Traffic returns cluster.UsualTraffic.
func (*Base) Traffic() cluster.Traffic { return cluster.UsualTraffic }

// ParkedTexts shortens votes on a phone, where a whole one would cover all lanes.
func (l *Base) ParkedTexts(_ *trace.Flight, label *wording.MessageLabel, messageCount int) []string {
	if l.W < picture.NarrowWidth && messageCount > 2 && label.Candidate != consensus.None {
		return []string{label.Tag}
	}
	return []string{label.Text, label.Brief, label.Tag}
}

// WriteCentered writes one line in a box. It shrinks the font before it shortens the text.
func (l *Base) WriteCentered(text string, b display.Box, style display.Style, size float64) {
	room := b.W * .9
	if style.Bold {
		room /= display.BoldWidthFactor
	}
	size = max(9, math.Floor(min(size, room/display.TextWidth(text, 1, display.Sans))))
	if display.TextWidth(text, size, display.Sans)*display.BoldWidthFactor > b.W {
		style.Bold = false // Shorten measures regular text
	}
	style.FontSize, style.Align = uint8(size), display.Middle
	text = display.Shorten(text, b.W, size, display.Sans)
	l.Label(style.Within(text, b.W), b.Center().X, b.Center().Y+size*.35, text)
}
