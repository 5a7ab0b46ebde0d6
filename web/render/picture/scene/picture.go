package scene

import (
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
)

// SVG returns one of [Pictures] as a standalone document of w by h pixels. If p has no description, the picture
// supplies its own, if it has one.
func SVG(part string, s view.Scene, w, h float64, p display.Document) []byte {
	if p.Description == "" {
		p.Description = Describe(part, &s, w, h)
	}
	return display.RenderSVG(w, h, p, func(out *display.SVGPrinter, dark bool) {
		s.Dark = dark
		out.PrintDrawing(w, h, Draw(part, s, w, h), p.Transparent)
	})
}

// Describe returns one of [Pictures] in words, or "" if it has no description. What the flow shows depends on its size.
func Describe(part string, s *view.Scene, w, h float64) (text string) {
	if part == "ring" {
		part = string(view.ResolveStage(s.Run, s.Stage))
	}
	var sentences []string
	if describe := partNamed(part).describe; describe != nil {
		sentences = describe(s)
	} else if part == string(scenario.StageFlow) {
		var p flow.Picture
		p.SetStill(flowStill(s))
		sentences = p.Describe(w, h, s)
	}
	for _, sentence := range sentences {
		text = s.Run.Lang.Join(text, sentence+s.Run.Lang.Get("list.stop"))
	}
	return text
}

// TitleSVG returns a picture that contains only a title, for a run that is too large to draw.
func TitleSVG(title string, w, h float64, scheme display.Scheme) []byte {
	const fontSize = 28
	const transparent = false
	lines := display.Wrap(title, w-2*fontSize, fontSize, display.Sans)
	return display.RenderSVG(w, h, display.Document{Title: title, Scheme: scheme}, func(out *display.SVGPrinter, dark bool) {
		theme := display.PageTheme(dark)
		style := display.Style{Fill: theme.Text, FontSize: fontSize, Bold: true, Align: display.Middle}
		out.PrintDrawing(w, h, display.NewDrawing(theme, func(l *display.List) {
			for i, line := range lines {
				y := h/2 + 1.4*fontSize*(float64(i)-float64(len(lines)-1)/2)
				l.Label(style, w/2, y, display.Shorten(line, w, fontSize, display.Sans))
			}
		}), transparent)
	})
}
