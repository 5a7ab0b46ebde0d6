package scene

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/scrubber"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

// StillTimelineSpan is the length of time that the timeline of a still picture shows.
const StillTimelineSpan = 160 * consensus.Millisecond

// Still returns the scene for a still picture of a moment. In a timeline, the moment is at three quarters of the width.
func Still(run *view.Run, at view.Cursor) view.Scene {
	nothing := view.Pick{T: -1} // -1 means no time
	return view.Scene{
		Run: run, Cursor: at, Frontier: at.T, Motionless: true, IsStill: true,
		Selected: nothing, Hover: nothing,
		TimelineSpan: StillTimelineSpan, TimelineStart: max(0, at.T-StillTimelineSpan*3/4),
	}
}

// Emphasized returns a scene that points at the nodes that are bold in the caption of its moment.
func Emphasized(s view.Scene, markers []scenario.Marker) view.Scene {
	s.Emphasis = view.EmphasisOf(s.Run, s.Cursor, playback.WrittenCaptionAt(markers, s.Cursor.T))
	return s
}

// FigureSVG returns a figure at one moment as a picture, as it looks in an article before it runs. The
// picture has the height of the figure. markers are those of the run, and p.Title is that of the figure.
func FigureSVG(s view.Scene, f Figure, width int, markers []scenario.Marker, p display.Document) []byte {
	s.Captions = &markers
	s = f.Frame(s)
	if HasFlow(f.View) && s.FlowDetail == "" {
		s = f.flowPoster(s, width, markers)
	}
	return sectionsSVG(Emphasized(s, markers), f.sections(width), float64(width), float64(f.Height(width)), markers, p)
}

// flowPoster turns the still of an Excerpt into an unfolded frame of the running figure, because a folded story would
// leave most of the box blank. The frame is that of the last caption, unless the excerpt's end fills the box much better.
func (f *Figure) flowPoster(s view.Scene, width int, markers []scenario.Marker) view.Scene {
	const filledShareMin = .75
	w, h := f.RingSize(width)
	filledHeight := func(s view.Scene) float64 {
		_, filled, _ := flow.Still{Detail: flow.Messages}.Size(&s, w, h)
		return filled
	}

	captioned := s
	for _, m := range markers {
		if m.At >= s.FlowStart && m.At <= s.Cursor.T {
			captioned.Cursor = s.Run.CursorAt(m.At)
		}
	}
	if filledHeight(captioned) >= filledShareMin*filledHeight(s) {
		s = captioned
	}

	s.IsStill, s.IsBesideStory = false, true
	return s
}

// RingSize returns the size of the ring in [FigureSVG], in pixels. f must have a ring.
func (f *Figure) RingSize(width int) (w, h float64) {
	sections := f.sections(width)
	ring := sections[slices.IndexFunc(sections, func(sec section) bool { return sec.part == "ring" })]
	return ring.w, ring.h
}

// PanelsSVG returns what lies beside or below the ring in [FigureSVG], or nil if the ring is alone. f must have a ring.
func PanelsSVG(s view.Scene, f Figure, width int, p display.Document) []byte {
	sections := f.sections(width)
	sections = sections[1+slices.IndexFunc(sections, func(sec section) bool { return sec.part == "ring" }):]
	if len(sections) == 0 {
		return nil
	}
	first, last := sections[0], sections[len(sections)-1]
	for i := range sections {
		sections[i].x -= first.x
		sections[i].y -= first.y
	}
	return sectionsSVG(s, sections, first.w, last.y+last.h-first.y, nil, p)
}

func sectionsSVG(s view.Scene, sections []section, w, h float64, markers []scenario.Marker, p display.Document) []byte {
	caption := StillCaption(s.Run, s.Cursor, markers)
	return display.RenderSVG(w, h, p, func(out *display.SVGPrinter, dark bool) {
		s.Dark = dark
		for _, sec := range sections {
			d := sec.draw(&s, markers, p.Title, caption)
			if sec.w == w && !p.Transparent {
				out.PrintBackground(-sec.w, sec.y, 3*sec.w, sec.h, d.Theme.Paper)
			}
			out.Text("<svg").Attribute("x", sec.x).Attribute("y", sec.y)
			out.Attribute("width", sec.w).Attribute("height", sec.h).Text(">\n")
			out.PrintDrawing(sec.w, sec.h, d, p.Transparent)
			out.Text("</svg>\n")
		}
	})
}

// DrawSlide draws a wide figure without its scrubber. Enlarged by scale, the drawing fills w by h pixels.
func DrawSlide(s view.Scene, f Figure, title, caption string, markers []scenario.Marker, w, h float64) (d display.Drawing, scale float64) {
	const wide = true
	s.Captions = &markers
	s = f.Frame(s)
	if s.Motionless {
		s = Emphasized(s, markers)
	}
	if HasFlow(f.View) && s.IsBesideStory && s.FlowDetail == "" { // a still would fold what its caption describes
		s.IsStill = false
	}

	f.HasLowFlow = true
	scale = min(w/FigureWide, h/float64(f.Height(FigureWide)-wideScrubberHeight))
	w, h = w/scale, h/scale
	captionTop := h - float64(f.captionHeight(wide))
	sections := append(f.partSections(w, captionTop, wide),
		section{part: "head", w: w, h: titleBarHeight}, section{part: "caption", y: captionTop, w: w, h: h - captionTop})
	theme := display.PageTheme(s.Dark)
	return display.NewDrawing(theme, func(l *display.List) {
		for _, sec := range sections {
			l.Place(sec.draw(&s, markers, title, caption), display.Box{X: sec.x, Y: sec.y, W: sec.w, H: sec.h})
		}
	}), scale
}

// section is the rectangle of one part of a figure. The part is one of Figure.View, or "head", "name", "caption",
// "time" (the background of the scrubber) or "bar" (the scrubber itself).
type section struct {
	part       string
	namedPart  string // in a "name" section: the part that it names
	x, y, w, h float64
}

// startButtonWidth is the width that the start button needs in the lower left corner of a picture.
const startButtonWidth = 56

// sections returns the rectangles of all parts, as embed.css arranges them. A picture has no buttons, so the
// scrubber takes their place. It leaves space for the start button that the article adds.
func (f *Figure) sections(width int) []section {
	wide := width >= FigureWide
	w, bottom := float64(width), float64(f.Height(width))
	scrubberHeight := float64(narrowScrubberHeight)
	if wide {
		scrubberHeight = wideScrubberHeight
	}
	captionTop := bottom - scrubberHeight - float64(f.captionHeight(wide))
	fixedSections := []section{
		{part: "head", w: w, h: titleBarHeight},
		{part: "caption", y: captionTop, w: w, h: float64(f.captionHeight(wide))},
		{part: "time", y: bottom - scrubberHeight, w: w, h: scrubberHeight},
		{part: "bar", x: startButtonWidth, y: bottom - wideScrubberHeight/2 - 20, w: w - startButtonWidth, h: 40},
	}
	return append(fixedSections, f.partSections(w, captionTop, wide)...)
}

// partSections divides the space between the title bar and the caption among the parts of Figure.View.
func (f *Figure) partSections(w, captionTop float64, wide bool) (sections []section) {
	rows := f.rows(wide)
	left, top := 0., float64(titleBarHeight)
	if wide && rows[0].part == "ring" {
		left = w
		if len(rows) > 1 {
			left = math.Round(w * float64(f.ringPercent()) / 100)
		}
		sections = append(sections, section{part: "ring", y: top, w: left, h: captionTop - top})
		rows = rows[1:]
	}
	totalHeight := 0
	for _, r := range rows {
		totalHeight += r.height
	}
	for _, r := range rows {
		h := (captionTop - float64(titleBarHeight)) * float64(r.height) / float64(totalHeight)
		sec := section{part: r.part, x: left, y: top, w: w - left, h: h}
		if r.showsName {
			sections = append(sections, section{part: "name", namedPart: r.part, x: left, y: top, w: sec.w, h: partNameHeight})
			sec.y, sec.h = top+partNameHeight, h-partNameHeight
		}
		sections = append(sections, sec)
		top += h
	}
	return sections
}

// draw returns the shapes of the section. title and caption are those of the figure.
func (sec *section) draw(s *view.Scene, markers []scenario.Marker, title, caption string) display.Drawing {
	part := partNamed(sec.part)
	if part.picture != nil {
		return Draw(sec.part, *s, sec.w, sec.h)
	}
	theme := display.PanelTheme(s.Dark)
	if sec.part == "caption" {
		theme = display.PageTheme(s.Dark)
	}
	return display.NewDrawing(theme, func(l *display.List) {
		w := textWriter{list: l, theme: theme, w: sec.w, h: sec.h}
		switch sec.part {
		case "head":
			l.Label(display.Style{Fill: theme.Dim, FontSize: 12}, 12, 18, display.Shorten(title, sec.w-24, 12, display.Sans))
		case "name":
			name := partNamed(sec.namedPart).title(s.Run)
			l.Label(display.Style{Fill: theme.Text, FontSize: captionFontSize, Bold: true}, 12, 18, name)
		case "caption":
			w.writeCaption(caption)
		case "time":
			l.Line(display.Style{Stroke: theme.Faint, Width: 1}, 0, .5, sec.w, .5)
		case "bar": // the run so far
			(&scrubber.Scrubber{Markers: markers}).Draw(l, sec.w, sec.h, s)
		default:
			part.write(&w, s)
		}
	})
}

// textWriter writes texts below one another, as long as there is space.
type textWriter struct {
	list  *display.List
	theme *display.Theme
	w, h  float64
	y     float64 // the bottom of the last line
}

// writeWrapped writes a text from x on, on as many lines as it needs.
func (w *textWriter) writeWrapped(text string, x float64, style display.Style) {
	for _, line := range display.Wrap(text, w.w-x-12, float64(style.FontSize), style.Mono) {
		w.y += captionLineHeight
		if w.y < w.h {
			w.list.Label(style, x, w.y-2, line)
		}
	}
	w.y += 4
}

// StillCaption returns the caption of the marker at a moment, or else the last line of the feed.
func StillCaption(run *view.Run, at view.Cursor, markers []scenario.Marker) string {
	return cmp.Or(playback.CaptionAt(run.Lang, markers, at.T), narrate.LastSentence(run, at))
}

// writeCaption writes a text in the center.
func (w *textWriter) writeCaption(text string) {
	lines := display.Wrap(text, w.w-captionPaddingX, captionFontSize, display.Sans)
	style := display.Style{Fill: w.theme.Text, FontSize: captionFontSize, Align: display.Middle}
	for i, line := range lines {
		w.list.Label(style, w.w/2, w.h/2+captionLineHeight*(float64(i)-float64(len(lines))/2)+captionLineHeight-5, line)
	}
}

// writeNodes describes the nodes, in place of the inspector.
func (w *textWriter) writeNodes(s *view.Scene) {
	for _, line := range cluster.Describe(s) {
		w.writeWrapped(line, 12, display.Style{Fill: w.theme.Text, FontSize: captionFontSize})
	}
}

// writeFeed writes the last lines of the feed, the latest first.
func (w *textWriter) writeFeed(s *view.Scene) {
	const timeFontSize = 11
	lines := narrate.Feed(s.Run, s.Cursor, narrate.FeedQuery{LinesBefore: 12})
	timesRight := 64.
	for _, line := range lines {
		timesRight = max(timesRight, display.TextWidth(line.TimeText, timeFontSize, display.Mono))
	}

	for _, line := range slices.Backward(lines) {
		w.list.Label(display.Style{Fill: w.theme.Dim, FontSize: timeFontSize, Mono: true, Align: display.End}, timesRight, w.y+18, line.TimeText)
		w.writeWrapped(line.Text, timesRight+10, display.Style{Fill: w.theme.Text, FontSize: captionFontSize})
	}
}

// writeCode writes the pseudocode, beginning with the first block in which a rule has just fired.
func (w *textWriter) writeCode(s *view.Scene) {
	const withUnusedRules = false
	blocks := inspect.Pseudocode(s.Run, s.Cursor, inspect.LastFiredRules(s.Run, s.Cursor, consensus.None), withUnusedRules)
	blocks = blocks[max(0, slices.IndexFunc(blocks, func(b inspect.CodeBlock) bool { return b.Highlighted })):]
	for _, b := range blocks {
		w.writeWrapped(b.Title, 12, display.Style{Fill: w.theme.Dim, FontSize: 12, Bold: true})
		for _, line := range b.Lines {
			fill := w.theme.Text
			if line.Highlighted {
				fill = w.theme.Accent
			}
			w.writeWrapped(line.Text, 12+12*float64(line.Indent), display.Style{Fill: fill, FontSize: 12, Mono: true})
		}
	}
}
