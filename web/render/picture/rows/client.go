package rows

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/inspect"
)

// DrawClient draws a client beside the rows: its name, and its icon if there is room.
func (l *Base) DrawClient(i int, x inspect.Exchange) {
	id := consensus.Client(i + 1)
	b := l.Plates[i]
	scale := l.Scale
	frame := display.Style{Fill: l.SurfaceColor(), Stroke: l.Text, Width: 1.5}
	if l.IsHighlighted(id) {
		frame.Stroke, frame.Width = l.Accent, 3
	}
	l.Rect(frame, b.X, b.Y, b.W, b.H, 6*scale)

	name := l.Run.Name(id)
	if icon := b.H * .7; display.TextWidth(name, 13*scale, display.Sans)+icon < b.W {
		l.DrawClientIcon(i, x, display.Pt(b.X+icon*.6, b.Center().Y), b.H*.19)
		b.X, b.W = b.X+icon, b.W-icon-2*scale
	}
	l.WriteCentered(name, b, display.Style{Fill: l.Text, Bold: true}, 12*scale)
}

// DrawClientTimer draws a bar, because a plate would cover an arc.
func (l *Base) DrawClientTimer(i int, style display.Style, remaining float64) {
	b := l.Plates[i]
	l.Line(style, b.X, b.Y+b.H+3, b.X+b.W*remaining, b.Y+b.H+3)
}

// IsAppend reports whether a request has a value but no key.
func IsAppend(x inspect.Exchange) bool {
	_, argument, _ := strings.Cut(x.Request, " ")
	return argument != "" && argument == x.Brief
}

// Reword replaces the position that an append returns with a word.
func (l *Base) Reword(x inspect.Exchange) inspect.Exchange {
	if _, err := strconv.Atoi(x.Response); err == nil && (l.Run.IsPipeline() || IsAppend(x)) {
		x.Request = x.Brief
		x.Response = l.Run.Lang.Get("rows.confirmed")
	}
	return x
}

// DrawExchanges writes a client's history, unless it is paused.
func (l *Base) DrawExchanges(i int, last inspect.Exchange) {
	draw := func(x inspect.Exchange, b display.Box) {
		// At large sizes, bold letters outgrow the padding.
		l.DrawExchange(i, x, cluster.ExchangeSpace{Box: b, TextWidthMax: (b.W + 2) / display.BoldWidthFactor, HasNoteBelow: true})
	}
	if l.State.Clients[i].Pause.IsSet() {
		draw(last, l.ClientBoxes[i])
		return
	}
	history, spaces := l.history(i)
	for k, x := range history {
		draw(l.ShownExchange(x), spaces[k])
	}
}

// history returns as many of a client's last operations as fit below its plate, oldest first, and their boxes.
func (l *Base) history(i int) ([]inspect.Exchange, []display.Box) {
	const operationsMax = 3
	for limit := operationsMax; ; limit-- {
		history := inspect.RecentExchanges(l.Scene, consensus.Client(i+1), limit)
		space := l.ClientBoxes[i]
		var spaces [operationsMax]display.Box
		for k, x := range history {
			spaces[k] = space
			space.Y += space.H + 6
			if x.Problem != "" {
				space.Y += space.H * .6
			}
		}
		if limit == 1 || space.Y-spaces[0].Y <= l.HistoryHeight {
			return history, spaces[:len(history)]
		}
	}
}

// drawConnections joins each client to the node that gave it its last response.
func (l *Base) drawConnections() {
	for i := range l.Clients {
		client := consensus.Client(i + 1)
		if n := l.State.Node(inspect.LastExchange(l.Scene, client).Responder); n != nil {
			lane := l.Layout.Route(n.ID, client)
			style := display.Style{Stroke: l.Dim.WithAlpha(.8), Width: 1.5}
			if !n.Up {
				style.DashOn, style.DashOff = 4, 4
			}
			l.Curve(style, lane.From, lane.Control, lane.To)
		}
	}
}
