package cluster

import (
	"parley/consensus/sim/trace"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

const NodeLayer = nodeLayer

var (
	FlightProgress = flightProgress
	LossDuration   = lossDuration
	MessageScale   = messageScale
	NewLane        = newLane
)

func (c *Picture) Last() *Drawing { return c.last }

func (c *Picture) ShownClientCount(st *trace.State) int { return c.shownClientCount(st) }

func (l Lane) Between(from, to float64) Lane { return l.between(from, to) }

func (d *Drawing) DrawNode(n *trace.Node, p display.Point) { d.drawNode(n, p) }

func (d *Drawing) LaneFraction(st *trace.State, f *trace.Flight, traveled float64) float64 {
	return d.laneFraction(st, f, traveled)
}

// Message is a message as it is drawn.
type Message struct {
	*trace.Flight
	Label  wording.MessageLabel
	Box    display.Box
	IsPill bool
}

func (d *Drawing) Messages() (all []Message) {
	for _, m := range d.flights() {
		b, _, isPill := d.messageBox(&m)
		all = append(all, Message{m.Flight, m.label, b, isPill})
	}
	return all
}
