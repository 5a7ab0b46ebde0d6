package export

import (
	"fmt"
	"image"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/server/picture/raster"
	web "parley/web/render/export"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// glyphCheck warns of the characters that a PNG or a GIF leaves out, because no font has them.
type glyphCheck struct {
	warn    func(sentence string) // may be nil
	checked map[string]bool       // texts
	named   string                // the characters of all warnings so far
}

// checkCaptions checks the title and the captions of a time range. Call it first: a drawing has them only in pieces.
func (g *glyphCheck) checkCaptions(run *view.Run, title string, markers []scenario.Marker, r web.Range) {
	g.check(run.Lang.Say(title), "")
	for _, caption := range playback.Subtitles(run.Lang, markers, r.From, r.Until) {
		g.check(caption.Text, "")
	}
}

// checkLabels checks all texts of a drawing. A name or a command is in many of them, so each character gets one warning.
func (g *glyphCheck) checkLabels(d display.Drawing) {
	for i := range d.Shapes {
		if shape := &d.Shapes[i]; shape.Op == display.OpLabel {
			g.check(shape.Text, g.named)
		}
	}
}

// rasterize is raster.Image after checkLabels.
func (g *glyphCheck) rasterize(d display.Drawing, w, h int, scale float64) *image.RGBA {
	g.checkLabels(d)
	return raster.Image(d, w, h, scale)
}

// check warns once of a text, unless all the characters that it loses are among the excused ones.
func (g *glyphCheck) check(text, excused string) {
	if g.warn == nil || g.checked[text] {
		return
	}
	if g.checked == nil {
		g.checked = map[string]bool{}
	}
	g.checked[text] = true

	missing := raster.MissingGlyphs(text)
	if strings.Trim(missing, excused) == "" {
		return
	}
	g.named += missing

	advice := "an SVG keeps it"
	if len(raster.SystemFontFiles()) == 0 {
		advice += ", and Chinese, Japanese or Korean needs the font Noto Sans CJK"
	}
	g.warn(fmt.Sprintf("no font has %q, so the picture leaves it out of %q; %s", missing, text, advice))
}
