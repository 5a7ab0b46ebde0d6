package cluster

import (
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// DrawReceding draws a part of the picture, which recedes if the caption passes over it; see view.Emphasis.
func (d *Drawing) DrawReceding(isPassedOver bool, draw func()) {
	first := len(d.Shapes())
	draw()
	if isPassedOver {
		d.Recede(first, d.Theme, d.Scene.Emphasis.Strength)
	}
}

// nodeRecedes reports whether the caption passes over a node, and the reader does too.
func (d *Drawing) nodeRecedes(id consensus.NodeID) bool {
	return d.Scene.Emphasis.PassesOver(id) && !d.IsHighlighted(id)
}

// drawSpotlights draws a broad band of color around each node that the caption points at. A line would resemble a timer or a lease.
func (d *Drawing) drawSpotlights() {
	width := d.HullRadius() + 3 - d.NodeRadius
	for i, p := range d.Nodes {
		if d.Scene.Emphasis.Nodes.Has(consensus.NodeID(i + 1)) {
			d.Circle(display.Style{Stroke: d.SpotlightColor(), Width: float32(width)}, p, d.NodeRadius+width/2)
		}
	}
}

// explainedRefusal returns the label of a refusal with the reason that the message flow gives. It returns "" for other
// messages, and if the caption does not point at the sender.
func (d *Drawing) explainedRefusal(m *flight) string {
	const refusal = consensus.FlagNo | consensus.FlagReply
	isRefusal := m.To.IsNode() && m.Flags&refusal == refusal && m.Lie == spec.Honest
	if !isRefusal || !d.Scene.Emphasis.Nodes.Has(m.From) || m.loss != nil || d.Scene.HidesAnswers {
		return ""
	}

	text := wording.FlightLabel(d.Run, m.Flight).Text
	if hasReason := strings.ContainsAny(text, ":："); hasReason {
		return text
	}

	// The last rule that fired before the message was sent has the reason.
	sent, _ := d.Run.MessageEvents(m.ID)
	if e := d.Run.Event(sent); e.Kind == trace.Duplicate {
		sent, _ = d.Run.MessageEvents(e.OriginalID())
	}
	first, _ := d.Run.WholeStepEvents(sent)
	for i := sent; i >= first; i-- {
		e := d.Run.Event(i)
		if label, _ := sequence.RuleLabel(d.Run, e, d.State.RulesOff); label != "" && label != spec.LabelLate {
			reason := wording.ProtocolSentence(d.Run, label, e.SentenceValues(d.Run.Protocol))
			return d.Run.Lang.Get("list.value", "name", text, "value", reason)
		}
	}
	return text
}

// planCallouts gives each explained refusal a pill at the free place nearest to it, since it is too long for a lane. A node
// gives each reason once. It returns the space that the pills take.
func (d *Drawing) planCallouts(all []flight) (taken []display.Box) {
	for i := range all {
		m := &all[i]
		text := d.explainedRefusal(m)
		isSame := func(earlier flight) bool {
			return earlier.hasCallout() && earlier.From == m.From && earlier.label.Text == text
		}
		if text == "" || slices.ContainsFunc(all[:i], isSame) {
			continue
		}

		obstacles := append(d.pillObstacles(), taken...)
		for k := range all {
			if other := &all[k]; k != i && !other.isHeartbeat && !d.Scene.Emphasis.PassesOver(other.From, other.To) {
				obstacles = append(obstacles, display.BoxAround(other.lane.PointAt(other.position(d.Now)), d.markSize(other)))
			}
		}

		if b, ok := d.nearestFreePill(m.lane.PointAt(m.position(d.Now)), d.pillSizeOf(m, text), obstacles); ok {
			m.label = wording.FlightLabel(d.Run, m.Flight)
			m.label.Text, m.callout = text, b
			taken = append(taken, b.Grown(2))
		}
	}
	return taken
}

// nearestFreePill searches for the place of a pill in growing circles around a point.
func (d *Drawing) nearestFreePill(p, size display.Point, obstacles []display.Box) (b display.Box, ok bool) {
	const reach, step, directions = 180, 6, 16 // the first two in pixels
	for distance := 0.; distance <= reach; distance += step {
		for k := range directions {
			b = display.BoxAround(display.Polar(p, distance, 2*math.Pi*float64(k)/directions), size)
			if b.Y >= 0 && b.Y+b.H <= d.H && d.isFreeForPill(b, obstacles) {
				return b, true
			}
		}
	}
	return b, false
}

func (m *flight) hasCallout() bool { return m.callout.W > 0 }

// drawCallout draws a message as a mark on its lane, tied to its pill. The pill fades with the emphasis.
func (d *Drawing) drawCallout(m *flight) {
	at, center := m.lane.PointAt(m.position(d.Now)), m.callout.Center()
	fill, _ := d.messageColors(m)
	strength := d.Scene.Emphasis.Strength

	d.Line(display.Style{Stroke: fill.WithAlpha(strength), Width: 1.5}, at.X, at.Y, center.X, center.Y)
	d.drawMark(m, at, d.markSize(m).X/2)

	d.Alpha(strength)
	glow := m.callout.Grown(3)
	d.Rect(display.Style{Fill: d.SpotlightColor()}, glow.X, glow.Y, glow.W, glow.H, glow.H/2)
	d.drawPill(m, m.callout)
}
