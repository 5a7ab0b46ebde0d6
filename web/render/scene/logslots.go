package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// drawPromise draws a label with a promised ballot: the node accepts no lower one. right is the x coordinate of the
// label's right edge, and y is its vertical centre.
func (d *logsDrawing) drawPromise(right, y float64, ballot consensus.Term, fill RGBA) {
	text := "\u2265" + d.ballotText(ballot)
	width := textWidth(text, 9, monoFont) + 6
	d.Rect(Style{Fill: d.Paper, Stroke: fill.withAlpha(.6), Width: 1}, right-width, y-6.5, width, 13, 6.5)
	d.Label(Style{Fill: fill, FontSize: 9, Mono: true, Align: Middle}, right-width/2, y+3, text)
}

// promiseColour returns the colour of a ballot that a node has promised. It is grey while the node is down.
func (d *logsDrawing) promiseColour(n *trace.Node, ballot consensus.Term) RGBA {
	if !n.Up {
		return d.Dim
	}
	fill, _ := d.termColours(ballot)
	return fill
}

// ballotText returns a ballot as text, in the short form when cells are narrow.
func (d *logsDrawing) ballotText(b consensus.Term) string {
	if d.cellWidth < cellWidthMax {
		return d.run.ShortTermText(b)
	}
	return d.run.TermText(b)
}

// drawEmptySlot draws a slot in which a node has accepted nothing, although it has accepted something in a
// later slot or has promised something for this one.
func (d *logsDrawing) drawEmptySlot(i consensus.Index, c trace.Cell, top, height float64) {
	x, w := d.x(i)+1, d.cellWidth-4
	d.Rect(Style{Stroke: d.Faint, Width: 1.25, DashOn: 1, DashOff: 4, RoundEnds: true}, x+.5, top+.5, w-1, height-1, 3)
	if c.PromisedBallot > 0 {
		width := textWidth("\u2265"+d.ballotText(c.PromisedBallot), 9, monoFont) + 6
		fill, _ := d.termColours(c.PromisedBallot) // unlike promiseColour, it is not grey while the node is down
		d.drawPromise(x+(w+width)/2, top+height/2, c.PromisedBallot, fill)
	}
}

// acceptorDotsMax is the largest number of acceptors for which the row of quorums shows a dot each.
const acceptorDotsMax = 9

// drawQuorums draws the row that shows for each slot how many nodes have accepted a value in one
// ballot: in a dashed border while they are too few, and solid once the value is chosen.
func (d *logsDrawing) drawQuorums(acceptances *AcceptanceIndex) {
	quorums := d.run.Quorums(d.state)
	y := logsHeaderHeight + quorumRowHeight/2 - 1
	acceptorCount := quorums.Acceptors.Len()
	quorumText := strconv.Itoa(quorums.DecisionSize) + "/" + strconv.Itoa(acceptorCount)
	d.Label(Style{Fill: d.Dim, FontSize: 10, Mono: true, Align: End}, d.gutter-6, y+3.5, quorumText)
	first, last := d.visibleIndexes()
	d.Clip(d.gutter-2, logsHeaderHeight, d.w-d.gutter+2, quorumRowHeight)
	for i := first; i <= min(last, d.lastIndex); i++ {
		if c := acceptances.Choice(i, d.scene.Cursor.Events, quorums); c.Ballot > 0 {
			d.drawAcceptorDots(d.x(i)+1, y, d.cellWidth-4, c, quorums.Acceptors)
		}
	}
	d.Unclip()
}

// drawAcceptorDots draws the progress of one slot: a dot for each acceptor, filled if that acceptor has accepted.
func (d *logsDrawing) drawAcceptorDots(x, y, w float64, choice Choice, acceptors consensus.NodeSet) {
	const height = 13.
	fill, ink := d.termColours(choice.Ballot)
	border := Style{Fill: fill.withAlpha(.1), Stroke: fill, Width: 1, DashOn: 3, DashOff: 2.5}
	acceptedStyle, missingStyle := Style{Fill: fill}, Style{Stroke: fill.withAlpha(.5), Width: 1}
	if choice.Chosen {
		border = Style{Fill: fill}
		acceptedStyle, missingStyle = Style{Fill: ink}, Style{Stroke: ink.withAlpha(.5), Width: 1}
	}
	if choice.ChosenTwice {
		border.Stroke, border.Width, border.DashOn = d.Danger, 2.5, 0
	}
	d.Rect(border, x+.5, y-height/2+.5, w-1, height-1, height/2)
	acceptorCount := acceptors.Len()
	if acceptorCount > acceptorDotsMax {
		text := strconv.Itoa(choice.Acceptors.Len()) + "/" + strconv.Itoa(acceptorCount)
		d.Label(Style{Fill: acceptedStyle.Fill, FontSize: 10, Mono: true, Align: Middle}, x+w/2, y+3.5, text)
		return
	}
	spacing := min(10, (w-10)/float64(acceptorCount))
	dotX := x + w/2 - spacing*float64(acceptorCount-1)/2
	for _, id := range acceptors.Members() {
		if choice.Acceptors.Has(id) {
			d.Circle(acceptedStyle, Point{dotX, y}, 2.8)
		} else {
			d.Circle(missingStyle, Point{dotX, y}, 2.2)
		}
		dotX += spacing
	}
}
