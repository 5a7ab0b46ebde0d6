package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
)

// drawPromise writes a ballot below which a node accepts nothing. Its border ends at x, and its middle
// is at y.
func (d *logsLayout) drawPromise(x, y float64, ballot consensus.Term, up bool) {
	fill, _ := d.termColours(ballot)
	if !up {
		fill = d.Dim
	}
	text := "\u2265" + d.ballotText(ballot)
	width := textWidth(text, 9, true) + 6
	d.Rect(Style{Fill: d.Paper, Stroke: fill.withAlpha(.6), Width: 1}, x-width, y-6.5, width, 13, 6.5)
	d.Label(Style{Fill: fill, Size: 9, Mono: true, Align: Middle}, x-width/2, y+3, text)
}

// ballotText returns a ballot as text, in the short form when cells are narrow.
func (d *logsLayout) ballotText(b consensus.Term) string {
	if d.cellWidth < cellMax {
		return d.run.ShortTermText(b)
	}
	return d.run.TermText(b)
}

// drawGap draws a slot in which a node has accepted nothing, although it has accepted something in a
// later slot or has promised something for this one.
func (d *logsLayout) drawGap(i consensus.Index, c trace.Cell, top, height float64) {
	x, w := d.x(i)+1, d.cellWidth-4
	d.Rect(Style{Stroke: d.Faint, Width: 1.25, DashOn: 1, DashOff: 4, Round: true}, x+.5, top+.5, w-1, height-1, 3)
	if c.Promised > 0 {
		width := textWidth("\u2265"+d.ballotText(c.Promised), 9, true) + 6
		d.drawPromise(x+(w+width)/2, top+height/2, c.Promised, true)
	}
}

// pipsMax is the largest number of acceptors for which the row of quorums shows a dot each.
const pipsMax = 9

// drawQuorums draws the row that shows for each slot how many nodes have accepted a value in one
// ballot: in a dashed border while they are too few, and solid once the value is chosen.
func (d *logsLayout) drawQuorums(slots *Slots) {
	q := d.run.Quorums(d.state)
	y := headerHeight + tallyHeight/2 - 1
	n := q.Among.Len()
	need := strconv.Itoa(q.Decide) + "/" + strconv.Itoa(n)
	d.Label(Style{Fill: d.Dim, Size: 10, Mono: true, Align: End}, d.gutter-6, y+3.5, need)
	first, last := d.visible()
	d.Clip(d.gutter-2, headerHeight, d.w-d.gutter+2, tallyHeight)
	for i := first; i <= min(last, d.lastIndex); i++ {
		if c := slots.Choice(i, d.scene.Cursor.Events, q); c.Ballot > 0 {
			d.drawPips(d.x(i)+1, y, d.cellWidth-4, c, q.Among)
		}
	}
	d.Unclip()
}

// drawPips draws the progress of one slot: a dot for each acceptor, filled if that acceptor has accepted.
func (d *logsLayout) drawPips(x, y, w float64, c Choice, among consensus.NodeSet) {
	const height = 13.
	fill, ink := d.termColours(c.Ballot)
	border := Style{Fill: fill.withAlpha(.1), Stroke: fill, Width: 1, DashOn: 3, DashOff: 2.5}
	on, off := Style{Fill: fill}, Style{Stroke: fill.withAlpha(.5), Width: 1}
	if c.Chosen {
		border = Style{Fill: fill}
		on, off = Style{Fill: ink}, Style{Stroke: ink.withAlpha(.5), Width: 1}
	}
	if c.Twice {
		border.Stroke, border.Width, border.DashOn = d.Danger, 2.5, 0
	}
	d.Rect(border, x+.5, y-height/2+.5, w-1, height-1, height/2)
	n := among.Len()
	if n > pipsMax {
		text := strconv.Itoa(c.By.Len()) + "/" + strconv.Itoa(n)
		d.Label(Style{Fill: on.Fill, Size: 10, Mono: true, Align: Middle}, x+w/2, y+3.5, text)
		return
	}
	each := min(10, (w-10)/float64(n))
	at := x + w/2 - each*float64(n-1)/2
	for _, id := range among.Members() {
		if c.By.Has(id) {
			d.Circle(on, Point{at, y}, 2.8)
		} else {
			d.Circle(off, Point{at, y}, 2.2)
		}
		at += each
	}
}
