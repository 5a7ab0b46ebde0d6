package scene

import (
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
)

// currentSlot returns the slot that the ring shows: the lowest slot that no node knows to be
// chosen and in which a node has accepted something, or else the last chosen one. It returns 0
// when there is none, or when the log does not consist of slots or blocks.
func currentSlot(st *trace.State, p *consensus.Protocol) consensus.Index {
	if !p.Slots && !p.IsByzantine() {
		return 0
	}
	var committed, last consensus.Index
	for i := range st.Nodes {
		committed, last = max(committed, st.Nodes[i].Commit), max(last, st.Nodes[i].Last())
	}
	lastChosen := committed
slots:
	for slot := committed + 1; slot <= min(last, committed+slotsAhead); slot++ {
		accepted := false
		for i := range st.Nodes {
			c := st.Nodes[i].At(slot)
			if c.Chosen {
				lastChosen = slot
				continue slots
			}
			accepted = accepted || c.Set
		}
		if accepted {
			return slot
		}
	}
	return lastChosen
}

// slotsAhead bounds how many slots after the chosen ones the ring looks at.
const slotsAhead = 256

// openAcceptances reports whether a leader waits for acceptances in its lowest open slot, and which
// nodes have accepted there. That includes acceptances whose replies have not reached the leader yet.
func (d *ring) openAcceptances(n *trace.Node) (open bool, by consensus.NodeSet) {
	if role := d.run.Role(n.Role); !d.run.Protocol.Slots || d.slot == 0 || !n.Up || !role.Leads || role.Seeks {
		return false, by
	}
	for slot := n.Commit + 1; slot <= min(n.Last(), n.Commit+slotsAhead); slot++ {
		c := n.At(slot)
		if !c.Set || c.Chosen || c.Term != n.Term {
			continue
		}
		for i := range d.state.Nodes {
			o := d.state.Nodes[i].At(slot)
			if o.Set && o.Term == c.Term && o.Client == c.Client && o.Seq == c.Seq && o.Hash == c.Hash {
				by.Add(consensus.NodeID(i + 1))
			}
		}
		return true, by
	}
	return false, by
}

// accepted returns what a node has accepted in the current slot ("" for nothing), and whether the
// node knows that it is chosen.
func (d *ring) accepted(n *trace.Node) (text string, chosen bool) {
	c := n.At(d.slot)
	if d.slot == 0 || !c.Set {
		return "", false
	}
	return entryLabel(d.run, c), c.Chosen || d.slot <= n.Commit
}

// chipRadius is the smallest radius of a node that has room for a chip.
const chipRadius = 18

// drawChip draws a small label on a node with the value that it has accepted in the current slot. The label has a dashed
// border, and is filled once the node knows that the value is chosen.
func (d *ring) drawChip(n *trace.Node, p Point) {
	if d.R < chipRadius {
		return
	}
	text, chosen := d.accepted(n)
	if text == "" {
		return
	}
	fill, ink := d.termColours(n.At(d.slot).Term)
	if d.run.IsForged(n.At(d.slot)) {
		fill, ink = d.Danger, d.Paper
	}
	size := clamp(math.Round(d.R*.34), 9, 11)
	height, slot := size+6, strconv.FormatUint(uint64(d.slot), 10)
	text = shorten(text, 2.4*d.R, size, true)
	width := textWidth(slot+" "+text, size, true) + 10
	x, y := p.X-width/2, p.Y+d.R*1.1-height/2
	d.Rect(Style{Fill: d.Paper}, x-2, y-2, width+4, height+4, height/2+2)
	if chosen {
		d.Rect(Style{Fill: fill}, x, y, width, height, height/2)
	} else {
		ink = d.Text
		d.Rect(Style{Fill: fill.withAlpha(.14), Stroke: fill, Width: 1.25, DashOn: 3, DashOff: 2.5}, x+.5, y+.5, width-1, height-1, height/2)
	}
	base := y + height/2 + size*.35
	if d.isLocked(n) {
		d.drawPadlock(Point{x + 5 + size*.35, y + height/2}, size, ink)
	} else {
		d.Label(Style{Fill: ink.withAlpha(.7), Size: uint8(size), Mono: true}, x+5, base, slot)
	}
	d.Label(Style{Fill: ink, Size: uint8(size), Mono: true, Align: End}, x+width-5, base, text)
}
