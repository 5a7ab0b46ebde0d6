package logs

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// drawEmptySlot draws a slot in which a node has accepted nothing, although it has accepted something in a
// later slot or has promised something for this one.
func (d *drawing) drawEmptySlot(i consensus.Index, c trace.Cell, top, height float64) {
	x, w := d.x(i)+1, d.cellWidth-4
	d.Rect(display.Style{Stroke: d.Dim.WithAlpha(.5), Width: 1.25, DashOn: 1, DashOff: 4, RoundEnds: true}, x+.5, top+.5, w-1, height-1, d.cellRadius())
	if c.PromisedBallot > 0 {
		text := d.Run.Lang.Get("logs.promised", "term", d.Run.TermText(c.PromisedBallot))
		if display.TextWidth(text, 11, display.Sans) > w-4 {
			d.drawPromise(display.Box{X: x, Y: top, W: w - 2, H: height}, d.Run.TermText(c.PromisedBallot))
			return
		}
		d.Label(display.Style{Fill: d.Dim, FontSize: 11, Align: display.Middle}, x+w/2, top+height/2+4, text)
	}
}

// acceptorDotsMax is the largest number of acceptors for which the row of quorums shows a dot each.
const acceptorDotsMax = 9

// drawQuorums draws the row that shows for each slot how many nodes have accepted a value in one
// ballot: on a solid background once the value is chosen.
func (d *drawing) drawQuorums() {
	quorums := d.Run.Quorums(d.state)
	y := d.headerBottom + quorumRowHeight/2 - 1
	d.Label(display.Style{Fill: d.Dim, FontSize: 11}, picture.RowNameX, y+3.5, d.Run.Lang.Get("logs.accepted"))
	first, last := d.visibleIndexes()
	d.Clip(d.gutter-2, d.headerBottom, d.w-d.gutter+2, quorumRowHeight)
	for i := first; i <= min(last, d.lastIndex); i++ {
		if c := d.Shape().Choice(d.moment(), i, quorums); c.Ballot > 0 {
			d.drawAcceptorDots(display.Pt(d.x(i)+d.cellWidth/2-1, y), c, quorums.Acceptors)
		}
	}
	d.Unclip()
}

// drawAcceptorDots draws the progress of one slot: a dot for each acceptor, filled if that acceptor has accepted.
func (d *drawing) drawAcceptorDots(center display.Point, choice shape.Choice, acceptors consensus.NodeSet) {
	const height = 13.
	const dotPitch = 10
	const padding = 10 // at both ends together
	w := min(d.cellWidth-4, dotPitch*float64(acceptors.Len())+padding)
	x, y := center.X-w/2, center.Y

	fill, ink := d.Dim, d.Paper
	var border display.Style
	acceptedStyle := display.Style{Fill: fill}
	missingStyle := display.Style{Stroke: fill.WithAlpha(.5), Width: 1}
	if choice.Chosen {
		border = display.Style{Fill: fill}
		acceptedStyle = display.Style{Fill: ink}
		missingStyle = display.Style{Stroke: ink.WithAlpha(.5), Width: 1}
	}
	if choice.ChosenTwice {
		border.Stroke, border.Width = d.Danger, 2.5
	}
	d.Rect(border, x+.5, y-height/2+.5, w-1, height-1, height/2)

	acceptorCount := acceptors.Len()
	if acceptorCount > acceptorDotsMax {
		text := strconv.Itoa(choice.Acceptors.Len()) + "/" + strconv.Itoa(acceptorCount)
		d.Label(display.Style{Fill: acceptedStyle.Fill, FontSize: 10, Mono: true, Align: display.Middle}, x+w/2, y+3.5, text)
		return
	}

	spacing := min(dotPitch, (w-padding)/float64(acceptorCount))
	dotX := x + w/2 - spacing*float64(acceptorCount-1)/2
	for _, id := range acceptors.Members() {
		if choice.Acceptors.Has(id) {
			d.Circle(acceptedStyle, display.Pt(dotX, y), 2.8)
		} else {
			d.Circle(missingStyle, display.Pt(dotX, y), 2.2)
		}
		dotX += spacing
	}
}

// drawPromise draws a promise at the right end of a cell, and returns the width that is left.
func (d *drawing) drawPromise(cell display.Box, ballot string) (widthLeft float64) {
	size := 10.
	lines := []string{d.Run.Lang.Get("register.promise"), ballot}
	if cell.H < 2*size+4 || cell.W < 12*size {
		size = 8
	}
	if cell.H < 2*size { // two lines would run into the next row
		lines = []string{"≥ " + ballot}
	}
	width := max(display.TextWidth(lines[0], size, display.Sans), display.TextWidth(ballot, size, display.Sans)) + 4
	for k, line := range lines {
		y := cell.Center().Y + size*.35 + (float64(k)-float64(len(lines)-1)/2)*(size+2)
		d.Label(display.Style{Fill: d.Dim, FontSize: uint8(size), Align: display.Middle}, cell.X+cell.W-width/2, y, line)
	}
	return cell.W - width - 2
}
