package ring

import (
	"math"

	"parley/consensus"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// drawQuorumShades shades the nodes of each quorum. The outline is dashed until the quorum is complete.
func (l *layout) drawQuorumShades() {
	for i := range l.quorums {
		q := &l.quorums[i]
		if q.IsRemark || q.Nodes.Len() == 0 {
			continue
		}
		fill, _ := l.ColorsOfHue(q.Hue)
		style := display.Style{Fill: fill.WithAlpha(.07), Stroke: fill.WithAlpha(.55), Width: 1.25, DashOn: 5, DashOff: 4}
		if q.IsFaded {
			style = display.Style{Fill: fill.WithAlpha(.035)}
		} else if q.IsComplete {
			style = display.Style{Fill: fill.WithAlpha(.14), Stroke: fill.WithAlpha(.35), Width: 1}
		}
		// Each outline is a little tighter than the one before, so that none hides another.
		l.drawTallyPart(q, func() { l.Poly(style, display.Closed, l.hull(q.Nodes, l.HullRadius()-2*float64(i))...) })
	}
}

// hull returns a rounded outline at a distance r around some nodes. They are on the ring, so they are the corners of a
// convex polygon already. A side bends inwards where it would otherwise touch a node that it passes.
func (l *layout) hull(nodes consensus.NodeSet, r float64) (outline []display.Point) {
	const arcStep, sideSteps = .25, 14 // radians between two points of a corner; points on a side that is bent
	members := nodes.Members()
	corner := func(i int) display.Point { return l.Nodes[members[i%len(members)]-1] }

	for i := range members {
		before := corner(i + len(members) - 1)
		a := corner(i)
		b := corner(i + 1)
		from, along := a.Sub(before).Unit(), b.Sub(a).Unit()
		start := math.Atan2(-from.X, from.Y)
		turn := math.Mod(math.Atan2(-along.X, along.Y)-start+4*math.Pi, 2*math.Pi)

		// A single node has no sides to take directions from, so its one corner is the whole circle.
		if len(members) == 1 {
			turn = 2 * math.Pi
		}
		steps := math.Ceil(turn/arcStep + .01)
		for k := 0.; k <= steps; k++ {
			outline = append(outline, display.Polar(a, r, start+turn*k/steps))
		}

		outward := along.TurnRight().Times(-1)
		depth := 0.
		bend := func(f float64) float64 { return (1 - math.Cos(2*math.Pi*f)) / 2 }
		for k, p := range l.Nodes {
			f := p.Sub(a).Dot(along) / b.DistanceTo(a)
			height := p.Sub(a).Dot(outward)
			facesSide := height > 0 && f > 0 && f < 1
			if facesSide && !nodes.Has(consensus.NodeID(k+1)) {
				depth = max(depth, min((r+l.HullRadius()-height)/bend(f), 1.7*r))
			}
		}

		for k := 1.; depth > 0 && k < sideSteps; k++ {
			outline = append(outline, display.Lerp(a, b, k/sideSteps).Add(outward.Times(r-depth*bend(k/sideSteps))))
		}
	}
	return outline
}

// quorumLabel is the text of a quorum in its place. It is empty if there is no free place.
type quorumLabel struct {
	display.Box
	lines  []string
	boxEms float64 // the width of each of the tally's boxes below the lines, in font sizes; 0 if it has none
}

// quorumFontSize returns the size of the texts of quorums.
func (l *layout) quorumFontSize() float64 { return display.Clamp(math.Round(l.NodeRadius*.42), 12, 18) }

// drawQuorumLabels writes the texts of the quorums.
func (l *layout) drawQuorumLabels() {
	for i, label := range l.quorumLabels() {
		if q := &l.quorums[i]; !q.IsFaded {
			l.drawTallyPart(q, func() { l.drawQuorumLabel(q, &label) })
		}
	}
}

func (l *layout) drawQuorumLabel(q *shape.Tally, label *quorumLabel) {
	size := l.quorumFontSize()
	style := display.Style{Fill: l.TextOfHue(q.Hue), Stroke: l.Paper.WithAlpha(.85), Width: 3, FontSize: uint8(size), Bold: true, Align: display.Middle}
	if q.IsRemark {
		style.Fill, style.Bold = l.Text, false
	}
	l.Group("data-testid", "quorum", "role", "img", "aria-label", l.describeQuorum(q), "style", "pointer-events:none")
	for k, line := range label.lines {
		p := display.Pt(label.X+label.W/2, label.Y+size+float64(k)*quorumLineHeight(q, size))
		if s := k - len(label.lines) + len(q.Statements); s >= 0 && isEvidence(q) {
			l.DrawQuote(&q.Statements[s], display.Pt(p.X, p.Y-size*.34))
		} else {
			l.Label(style, p.X, p.Y, line)
		}
	}
	if label.boxEms > 0 {
		l.drawTallyBoxes(q, *label)
	}
	l.Ungroup()
}

// thresholdGap is the space for the line that marks the threshold of a tally, in pixels.
const thresholdGap = 6

// tallyPadding is the space above and below the boxes of a tally together, in pixels.
const tallyPadding = 8

// slimBoxEms is the width of the boxes of a tally that must squeeze in between messages, in font sizes.
const slimBoxEms = .8

// usualBoxEms returns the width of a tally's boxes, in font sizes.
func (l *layout) usualBoxEms() float64 {
	if l.W < picture.NarrowWidth {
		return 1.2
	}
	return 1.75
}

// tallySize returns the size of the row of boxes of a tally. The boxes of a large cluster are narrower.
func (l *layout) tallySize(q *shape.Tally, ems float64) display.Point {
	size := l.quorumFontSize()
	return display.Pt(size*min(ems*float64(q.Voters), 10)+thresholdGap, size*1.2+tallyPadding)
}

// drawTallyBoxes draws a box for each voter at the bottom of a label, fills one for each reply, and marks the threshold.
func (l *layout) drawTallyBoxes(q *shape.Tally, label quorumLabel) {
	row := l.tallySize(q, label.boxEms)
	replies := q.Replies.Members()
	x := label.Center().X - row.X/2
	y := label.Y + label.H - row.Y + 5
	step := (row.X - thresholdGap) / float64(q.Voters)
	height := row.Y - tallyPadding
	size := max(9, math.Round(l.quorumFontSize()*.68))
	fill, ink := l.ColorsOfHue(q.Hue)
	for k := range q.Voters {
		if k < len(replies) && q.IsVoid {
			l.Rect(display.Style{Fill: fill.WithAlpha(.14), Stroke: fill, Width: 1}, x+1.5, y+.5, max(step-3, 1), height-1, 3)
			l.Cross(display.Style{Stroke: l.Danger, Width: 1.5}, display.Pt(x+step/2, y+height/2), min(step, height)/4)
		} else if k < len(replies) {
			l.Rect(display.Style{Fill: fill}, x+1, y, step-2, height, 3)
			if name := replies[k].String(); display.TextWidth(name, size, display.Sans) <= step-4 {
				l.Label(display.Style{Fill: ink, FontSize: uint8(size), Bold: true, Align: display.Middle}, x+step/2, y+height/2+size*.36, name)
			}
		} else {
			l.Rect(display.Style{Fill: l.SurfaceColor(), Stroke: l.Dim.WithAlpha(.6), Width: 1}, x+1.5, y+.5, max(step-3, 1), height-1, 3)
		}
		x += step
		if k+1 == q.Needed {
			l.Line(display.Style{Stroke: l.Text, Width: 2}, x+thresholdGap/2, y-3, x+thresholdGap/2, y+height+3)
			x += thresholdGap
		}
	}
}

func isEvidence(q *shape.Tally) bool { return q.Statements[0].Text != "" }

// quorumLineHeight returns the distance between the lines of a quorum's text. Those of evidence are pills.
func quorumLineHeight(q *shape.Tally, fontSize float64) float64 {
	if isEvidence(q) {
		return math.Round(fontSize * 1.75)
	}
	return fontSize + 3
}

// describeQuorum returns the text of a quorum for screen readers, which cannot see its nodes.
func (l *layout) describeQuorum(q *shape.Tally) string {
	if q.IsRemark {
		return l.Run.Lang.Clauses(q.Text, q.Statements[0].Text, q.Statements[1].Text)
	}
	counted := ""
	if q.HasBoxes() && q.Replies != q.Nodes {
		counted = l.Run.Lang.Get("scene.quorum.heard", "names", l.Run.Names(q.Replies))
	}
	return l.Run.Lang.Clauses(q.Text, l.Run.Names(q.Nodes), counted)
}
