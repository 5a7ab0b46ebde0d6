package scene

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/texts"
	"parley/web/view"
)

// FigureSVG returns a figure at one moment as a picture, as it looks in an article before it runs. The
// picture has the height of the figure. markers are those of the run, and p.Title is that of the figure.
func FigureSVG(s view.Scene, f Figure, width int, markers []scenario.Marker, p Picture) []byte {
	return renderThemes(float64(width), float64(f.Height(width)), p, func(out *svgPrinter, dark bool) {
		s.Dark = dark
		for _, part := range f.sections(width) {
			d := part.draw(&s, markers, p.Title)
			if part.w == float64(width) && !p.Transparent {
				out.background(-part.w, part.y, 3*part.w, part.h, d.Theme.Paper)
			}
			out.text("<svg").attribute("x", part.x).attribute("y", part.y).attribute("width", part.w).attribute("height", part.h).text(">\n")
			out.drawing(part.w, part.h, d, p.Transparent)
			out.text("</svg>\n")
		}
	})
}

// section is the rectangle of one part of a figure. The part is one of Figure.View, or "head", "name", "caption",
// "time" or "bar" (the timeline).
type section struct {
	part       string
	nameOf     string // in a "name" section: the part that it names
	x, y, w, h float64
}

// startRoom is the width that the start button needs in the lower left corner of a picture.
const startRoom = 56

// sections returns the rectangles of all parts, as embed.css arranges them. A picture has no buttons, so the
// timeline takes their place. It leaves room for the start button that the article adds.
func (f *Figure) sections(width int) []section {
	rows, wide := f.rows(), width >= FigureWide
	w, top, bottom, timeHeight := float64(width), float64(headBar), float64(f.Height(width)), float64(timeNarrow)
	if wide {
		timeHeight = timeWide
	}
	captionTop := bottom - timeHeight - float64(f.captionHeight(wide))
	all := []section{
		{part: "head", w: w, h: top},
		{part: "caption", y: captionTop, w: w, h: float64(f.captionHeight(wide))},
		{part: "time", y: bottom - timeHeight, w: w, h: timeHeight},
		{part: "bar", x: startRoom, y: bottom - timeWide/2 - 20, w: w - startRoom, h: 40},
	}
	left, sum := 0., 0
	if wide && rows[0].part == "ring" {
		if len(rows) > 1 {
			left = w / 2
		}
		all = append(all, section{part: "ring", y: top, w: w - left, h: captionTop - top})
		rows = rows[1:]
	}
	for _, r := range rows {
		sum += r.height
	}
	for _, r := range rows {
		h := (captionTop - float64(headBar)) * float64(r.height) / float64(sum)
		sec := section{part: r.part, x: left, y: top, w: w - left, h: h}
		if r.named {
			all = append(all, section{part: "name", nameOf: r.part, x: left, y: top, w: sec.w, h: partBar})
			sec.y, sec.h = top+partBar, h-partBar
		}
		all = append(all, sec)
		top += h
	}
	return all
}

// partNameKeys are the keys of the names of parts.
var partNameKeys = map[string]string{"logs": "logs.title", "diagram": "diagram.title", "feed": "why.title"}

// draw returns the shapes of the section. title is that of the figure.
func (sec *section) draw(s *view.Scene, markers []scenario.Marker, title string) Drawing {
	theme := panelTheme(s.Dark)
	switch sec.part {
	case "ring", "logs", "diagram":
		return Draw(sec.part, *s, sec.w, sec.h)
	case "caption":
		theme = pageTheme(s.Dark)
	}
	return newDrawing(theme, func(l *List) {
		w := writer{l: l, theme: theme, w: sec.w, h: sec.h}
		switch sec.part {
		case "head":
			l.Label(Style{Fill: theme.Dim, Size: 12}, 12, 18, shorten(title, sec.w-24, 12, false))
		case "name":
			l.Label(Style{Fill: theme.Text, Size: captionSize, Bold: true}, 12, 18, texts.Get(partNameKeys[sec.nameOf]))
		case "caption":
			w.writeCaption(s, markers)
		case "time":
			l.Line(Style{Stroke: theme.Faint, Width: 1}, 0, .5, sec.w, .5)
		case "bar": // the run so far
			(&Timeline{Markers: markers}).Draw(l, sec.w, sec.h, s)
		case "feed":
			for _, line := range slices.Backward(s.Run.Feed(s.Cursor, view.FeedQuery{Before: 12})) { // the latest first
				l.Label(Style{Fill: theme.Dim, Size: 11, Mono: true, Align: End}, 64, w.y+18, line.Time)
				w.write(line.Text, 74, Style{Fill: theme.Text, Size: captionSize})
			}
		case "inspector":
			for _, line := range describeNodes(s) {
				w.write(line, 12, Style{Fill: theme.Text, Size: captionSize})
			}
		case "pseudocode":
			w.writeCode(s)
		}
	})
}

// writer writes texts below one another, as long as there is room.
type writer struct {
	l     *List
	theme *Theme
	w, h  float64
	y     float64 // the bottom of the last line
}

// write writes a text from x on, on as many lines as it needs.
func (w *writer) write(text string, x float64, style Style) {
	for _, line := range wrap(text, w.w-x-12, float64(style.Size), style.Mono) {
		if w.y += captionLine; w.y < w.h {
			w.l.Label(style, x, w.y-2, line)
		}
	}
	w.y += 4
}

// writeCaption writes the caption of the marker at this moment, or else the last line of the feed.
func (w *writer) writeCaption(s *view.Scene, markers []scenario.Marker) {
	text := ""
	if last := s.Run.Feed(s.Cursor, view.FeedQuery{Before: 1}); len(last) > 0 {
		text = last[0].Text
	}
	for _, marker := range markers {
		if marker.At == s.Cursor.T && marker.Caption != "" {
			text = texts.Say(marker.Caption)
		}
	}
	lines := wrap(text, w.w-captionSides, captionSize, false)
	ink := Style{Fill: w.theme.Text, Size: captionSize, Align: Middle}
	for i, line := range lines {
		w.l.Label(ink, w.w/2, w.h/2+captionLine*(float64(i)-float64(len(lines))/2)+captionLine-5, line)
	}
}

// writeCode writes the pseudocode, beginning with the first block in which a rule has just fired.
func (w *writer) writeCode(s *view.Scene) {
	blocks := s.Run.Code(s.Cursor, s.Run.AppliedRules(s.Cursor, consensus.None), false)
	blocks = blocks[max(0, slices.IndexFunc(blocks, func(b view.CodeBlock) bool { return b.Lit })):]
	for _, b := range blocks {
		w.write(b.Title, 12, Style{Fill: w.theme.Dim, Size: 12, Bold: true})
		for _, line := range b.Lines {
			fill := w.theme.Text
			if line.Lit {
				fill = w.theme.Accent
			}
			w.write(line.Text, 12+12*float64(line.Indent), Style{Fill: fill, Size: 12, Mono: true})
		}
	}
}
