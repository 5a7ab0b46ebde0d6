package display

import (
	"testing"

	"parley/web/render/model/view"
)

func TestRecededTextStaysLegible(t *testing.T) {
	for _, dark := range []bool{false, true} {
		for hue := range view.RedHue + 1 {
			theme := PageTheme(dark)
			fill, ink := theme.ColorsOfHue(hue)

			var l List
			l.Begin()
			l.Circle(Style{Fill: fill}, Point{}, 20)
			l.Label(Style{Fill: ink}, 0, 0, "N1")
			l.Recede(0, theme, 1)

			disc, name := l.Shapes()[0].Style.Fill, l.Shapes()[1].Style.Fill
			if contrast(name, disc) < 4.5 || contrast(disc, theme.Paper) > 1.7 {
				t.Errorf("hue %d, dark %v: the name's contrast is %.2f, and the disc's %.2f", hue, dark, contrast(name, disc), contrast(disc, theme.Paper))
			}
		}
	}
}
