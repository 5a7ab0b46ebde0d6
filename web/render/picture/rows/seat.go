package rows

import (
	"cmp"

	"parley/consensus"
	"parley/web/render/picture/display"
)

// DrawSeat writes who runs a node in a live room, and whether their tab is asleep or closed. That takes a second line if
// the box is high enough. Otherwise the name yields as much of its line as is needed.
func (l *Base) DrawSeat(id consensus.NodeID, b display.Box) {
	const sizeMin = 9
	seat, size := l.SeatStatus(id), l.LabelSize()
	name := seat.PersonName
	status := cmp.Or(seat.GoneLabel, seat.AwayLabel)
	if name == "" && status == "" {
		return
	}

	style := display.Style{Fill: l.Text, Bold: seat.IsLocal || l.ShowsPeople}
	if l.IsHighlighted(id) { // the halo would strike it through
		style.Stroke, style.Width = l.Paper, 4
	}
	if l.ShowsPeople {
		size *= 1.2
	}
	if status != "" {
		style.Fill = l.Dim
	}

	if status != "" || display.TextWidth(name, size, display.Sans) > b.W {
		name = l.ShortName(id)
	}
	line := cmp.Or(status, name)
	if name != "" && status != "" {
		if b.H >= 1.7*l.LabelSize() {
			b.H /= 2
			l.WriteCentered(name, b, style, min(size, b.H))
			b.Y += b.H
			style.Bold = false
		} else if room := b.W - display.TextWidth(" · "+status, sizeMin, display.Sans); room >= 2*sizeMin {
			line = display.Shorten(name, room, sizeMin, display.Sans) + " · " + status
		}
	}
	l.WriteCentered(line, b, style, min(size, b.H))
}
