package rows

import "parley/web/render/picture/display"

// A ColumnSet is a labeled group of adjacent columns, such as a segment of a log.
type ColumnSet struct {
	First, Last int    // columns, from 0
	Label       string // loses what follows its comma where space is short
	Hue         int
	IsOpen      bool // it can still change, and has a dashed outline
}

// DrawColumnSet outlines a set in an area that holds all the columns. The label takes the area's first line.
func (l *Base) DrawColumnSet(set ColumnSet, area display.Box) {
	step := area.W / float64(l.Columns)
	gap := min(l.Scale*1.5, step/4)
	b := display.Box{X: area.X + float64(set.First)*step + gap, Y: area.Y, W: float64(set.Last-set.First+1)*step - 2*gap, H: area.H}
	color, _ := l.ColorsOfHue(set.Hue)
	style := display.Style{Fill: color.WithAlpha(.1), Stroke: color, Width: 1.5}
	if set.IsOpen {
		style.DashOn, style.DashOff = 5, 4
	}
	l.Rect(style, b.X, b.Y, b.W, b.H, 7*l.Scale)
	text, size := display.Fit(set.Label, b.W/display.BoldWidthFactor, l.LabelSize())
	style = display.Style{Fill: l.TextOfHue(set.Hue), FontSize: uint8(size), Bold: true, Align: display.Middle}
	l.Label(style, b.Center().X, b.Y+l.LabelSize()+2*l.Scale, text)
}
