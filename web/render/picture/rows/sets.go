package rows

import (
	"math"

	"parley/consensus"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// placedSet is a set with the place of its label.
type placedSet struct {
	shape.Set
	labelBox     display.Box
	isLabelRight bool
}

// SetLabelBox returns the label of set k. It is empty if the set is.
func (l *stack) SetLabelBox(k int) display.Box { return l.sets[k].labelBox }

func (l *stack) setLabelWidth(set shape.Set, outline display.Box) float64 {
	return min(display.TextWidth(set.Label, l.LabelSize(), display.Sans)*display.BoldWidthFactor, outline.W-8*l.Scale)
}

// drawSets outlines the labeled sets of nodes. A bracket joins the parts of a set whose rows are not adjacent.
func (l *stack) drawSets(outline func(k int, first, last consensus.NodeID) display.Box) {
	for k, set := range l.sets {
		color, _ := l.ColorsOfHue(set.Hue)
		style := display.Style{Fill: color.WithAlpha(.12), Stroke: color, Width: 1.5, DashOn: float32(5 * k), DashOff: float32(4 * k)}
		var above display.Box
		for _, first := range set.Nodes.Members() {
			if first > 1 && set.Nodes.Has(first-1) {
				continue
			}
			last := first
			for set.Nodes.Has(last + 1) {
				last++
			}

			b := outline(k, first, last)
			radius := min(10*l.Scale, l.step/3)
			l.Rect(style, b.X, b.Y, b.W, b.H, radius)
			if x := b.X + float64(k)*b.W; above.W > 0 {
				l.Line(style, x, above.Y+above.H-radius, x, b.Y+radius)
			}
			above = b
		}
	}
}

// DrawLabels writes the labels of the sets.
func (l *stack) DrawLabels() {
	for _, set := range l.sets {
		if b := set.labelBox; b.W > 0 {
			x, align := b.X+2, display.Start
			if set.isLabelRight {
				x, align = b.X+b.W-2, display.End
			}
			size := display.FittedSize(set.Label, math.Ceil(b.W/display.BoldWidthFactor), l.LabelSize())
			style := display.Style{Fill: l.TextOfHue(set.Hue), FontSize: uint8(size), Bold: true, Align: align}
			l.Group("data-testid", "node-set", "role", "img", "aria-label", l.Run.Lang.Clauses(set.Label, l.Run.Names(set.Nodes)), "style", "pointer-events:none")
			l.Label(style, x, b.Center().Y+size*.35, display.Shorten(set.Label, b.W, size, display.Sans))
			l.Ungroup()
		}
	}
}

// Describe names the members of each set.
func (l *stack) Describe() (descriptions []string) {
	for _, set := range l.sets {
		if set.Nodes.Len() > 0 {
			descriptions = append(descriptions, l.Run.Lang.Clauses(set.Label, l.Run.Names(set.Nodes)))
		}
	}
	return descriptions
}
