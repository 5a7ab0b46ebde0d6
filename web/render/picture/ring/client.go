package ring

import (
	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/inspect"
)

// clientNameHalfSideMin is the half width from which a client has its name below it, in pixels.
const clientNameHalfSideMin = 7

func (l *layout) DrawClient(i int, exchange inspect.Exchange) {
	id := consensus.Client(i + 1)
	p := l.Clients[i]
	half := l.ClientHalfSide
	body := l.DrawClientIcon(i, exchange, p, half)
	const haloGap = 4
	if halo := body.Grown(haloGap); l.IsHighlighted(id) {
		l.Rect(display.Style{Stroke: l.Accent, Width: 1.5}, halo.X, halo.Y, halo.W, halo.H, half*.42+haloGap)
	}
	if half >= clientNameHalfSideMin {
		size := display.Clamp(half*1.25, 11, 16)
		width := max(clientNameWidth, 4.5*half)
		if l.clientRowHeight == 0 {
			width = clientBoxWidth
		}
		name, fittedSize := display.Fit(l.Run.Name(id), width, size)
		label := display.Style{Fill: l.Text, Stroke: l.Paper, Width: 3, FontSize: uint8(fittedSize), Bold: true, Align: display.Middle}
		l.Label(label, p.X, body.Y+body.H+size+1, name)
	}
}

func (l *layout) DrawClientTimer(i int, style display.Style, remaining float64) {
	l.DrawCountdown(style, l.Clients[i], 1.65*l.ClientHalfSide+3, min(remaining, 1-cluster.VisibleArcMin))
}

func (*layout) Reword(x inspect.Exchange) inspect.Exchange { return x }

func (l *layout) DrawExchanges(i int, last inspect.Exchange) {
	box := l.ClientBoxes[i]
	l.DrawExchange(i, last, cluster.ExchangeSpace{Box: box, TextWidthMax: box.W, HasNoteBelow: l.clientRowHeight > 0})
}

// exchangeBoxes returns what DrawExchanges may cover.
func (l *layout) exchangeBoxes() []display.Box {
	if l.clientRowHeight > 0 {
		return l.ExchangeAreas(3, l.clientRowHeight/3)
	}
	return l.ExchangeAreas(18, 2)
}
