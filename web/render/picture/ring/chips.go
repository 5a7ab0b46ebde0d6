package ring

import (
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// chipIconWidth returns the space for the tick of a chosen value or the padlock of a locked one.
func (l *layout) chipIconWidth(c *shape.Chip) float64 {
	if c.Kind == shape.Chosen || c.Kind == shape.Locked {
		return l.card.fontSize
	}
	return 0
}

// drawChip draws a chip. As in the logs, it is solid if the node knows that the value is decided, and otherwise dashed and
// tinted. A value that is only wanted has no tint.
func (l *layout) drawChip(c *shape.Chip, b display.Box, isUp bool) {
	color, ink := l.EntryColors(c.Cell)
	size := l.card.fontSize
	iconWidth := l.chipIconWidth(c)
	style := display.Style{Fill: color}
	if c.Kind != shape.Chosen {
		style = display.Style{Fill: l.SurfaceColor(), Stroke: color, Width: 1.25, DashOn: 3, DashOff: 2.5}
		ink = l.TextOfHue(l.Run.EntryHue(c.Cell))
	}
	if !isUp {
		l.Alpha(.7)
	}
	l.Rect(style, b.X, b.Y, b.W, b.H, l.card.cornerRadius())
	if c.Kind == shape.Held || c.Kind == shape.Locked {
		l.Rect(display.Style{Fill: color.WithAlpha(.14)}, b.X, b.Y, b.W, b.H, l.card.cornerRadius())
	}
	icon := display.Pt(b.X+size*.85, b.Center().Y)
	switch c.Kind {
	case shape.Locked:
		l.DrawPadlock(icon, size, ink)
	case shape.Chosen:
		l.Poly(display.Style{Stroke: ink, Width: float32(size / 7), RoundEnds: true}, display.Open,
			icon.Add(display.Pt(-size*.3, 0)), icon.Add(display.Pt(-size*.08, size*.25)), icon.Add(display.Pt(size*.32, -size*.28)))
	}
	style = display.Style{Fill: ink, Bold: true, Align: display.Middle}
	l.drawFitted(style, b.Center().X+iconWidth/2, icon.Y+size*.35, b.W-iconWidth-size*.5, c.Text)
	l.Alpha(1)
}
