package plot

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/lab/sweep"
	"parley/internal/markup"
	"parley/web/texts"
)

// color is a color on a light background and on a dark one.
type color struct{ light, dark string }

var (
	backgroundColor = color{"#ffffff", "#13171d"}
	textColor       = color{"#17191d", "#e6e9ee"}
	mutedColor      = color{"#565c66", "#a7aeba"}
	gridColor       = color{"#e4e4e1", "#2a313b"}
	// seriesColors follow those of Okabe and Ito, which color-blind readers can tell apart.
	seriesColors = []color{
		{"#0072b2", "#56b4e9"}, {"#d55e00", "#ff8c42"}, {"#008a64", "#2fcf9f"}, {"#b8578f", "#e394c3"},
		{"#a87b00", "#f0d442"}, {"#5b4bc4", "#a79bff"}, {"#565c66", "#a7aeba"}, {"#8a4b20", "#c9a07c"},
	}
)

// seriesDashes tell curves apart where they run close together, and in print.
var seriesDashes = []string{"none", "7 3", "2 3", "10 3 2 3", "none", "4 4"}

// curveStroke returns the attributes of the curve of a series.
func curveStroke(series int) string {
	return thickStroke + ` stroke-dasharray="` + seriesDashes[series%len(seriesDashes)] + `"`
}

func seriesColor(series int) color { return seriesColors[series%len(seriesColors)] }

// attributes returns the attributes that set currentColor. Programs that do not support light-dark use the light color.
func (c color) attributes() string {
	return ` color="` + c.light + `" style="color:light-dark(` + c.light + "," + c.dark + `)"`
}

// Sizes in pixels.
const (
	margin         = 12
	fontSize       = 13
	lineHeight     = 18
	tickLabelWidth = 54 // the space for the values left of a plot; in an article, the start button is there too

	pictureWidthMin = 280
)

// picture is an SVG that is being drawn from the top down.
type picture struct {
	strings.Builder
	sweep.Results
	lang            *texts.Language
	width           float64
	y               float64 // the top of the space that is still free
	hasEndlessMark  bool    // a cross for an infinite value was drawn, so the caption must explain it
	hasDisagreement bool    // the same for a field of a table that contradicts the paper
}

// panel is one of the small plots of a picture.
type panel struct {
	measure     int
	secondIndex int // for a distribution: the index on the second axis
	left, width float64
}

// SVG returns the plot of the results so far, for a width in pixels. It follows the color scheme of its reader.
//
// Each point has the attribute data-says with its value in words. If it shows one run, it also has data-run with the
// numbers of the run and the measure, as "RUN.MEASURE".
func SVG(lang *texts.Language, r sweep.Results, width int) string {
	p := &picture{Results: r, lang: lang, width: float64(max(width, pictureWidthMin)), y: margin}
	kind := kinds[r.Plot]
	p.y += p.drawParagraph(margin, p.y, 0.88*(p.width-2*margin), lang.Say(r.Title), `font-weight="600"`) + 4 // bold letters are wider
	if kind.legendAxis != noAxis {
		p.drawLegend(r.Axes[kind.legendAxis])
	}
	p.drawPanels(kind)
	caption := p.captionText(kind)
	p.y += p.drawParagraph(margin+tickLabelWidth, p.y, p.width-2*margin-tickLabelWidth, caption, mutedColor.attributes()) + margin
	return p.svgDocument(lang.Say(r.Title) + " – " + caption)
}

// captionText explains how to read the plot, and the marks in the panels that were drawn.
func (p *picture) captionText(k kind) string {
	caption := ""
	if n := p.finishedRunsPerCell(); n > 0 {
		caption = p.lang.Say(k.caption, "n", strconv.Itoa(n))
	}
	if p.hasDisagreement {
		caption = p.lang.Join(caption, p.lang.Say("≠ marks a result that differs from the paper's."))
	}
	if k.legendAxis != noAxis && p.hasPaperValues() {
		caption = p.lang.Join(caption, p.lang.Say("◇ is the paper's value."))
	}
	if p.hasEndlessMark {
		caption = p.lang.Join(caption, p.lang.Say("× marks runs that were still waiting when they ended."))
	}
	return caption
}

// svgDocument returns an svg element with everything that was drawn. description is for screen readers.
func (p *picture) svgDocument(description string) string {
	w, h := pixels(p.width), pixels(float64(int(p.y)))
	return `<svg xmlns="http://www.w3.org/2000/svg" class="plot" width="` + w + `" height="` + h +
		`" viewBox="0 0 ` + w + " " + h + `" role="img" aria-label="` + markup.Escape(description) +
		`" font-family="system-ui, 'Noto Sans CJK SC', sans-serif" font-size="` + pixels(fontSize) +
		`" fill="currentColor" style="color-scheme:light dark"><rect width="100%" height="100%" fill="currentColor"` +
		backgroundColor.attributes() + `/><g` + textColor.attributes() + ">" + p.Builder.String() + "</g></svg>\n"
}

// hasPaperValues reports whether the paper has a value for any cell.
func (p *picture) hasPaperValues() bool {
	return slices.ContainsFunc(p.Cells, func(c sweep.Cell) bool { return len(c.PaperValues) > 0 })
}

// finishedRunsPerCell returns the highest number of finished runs in any cell that is not skipped.
func (p *picture) finishedRunsPerCell() (n int) {
	for c, cell := range p.Cells {
		if !cell.Skipped {
			n = max(n, len(sampleOf(p.Results, c, 0)))
		}
	}
	return n
}

// drawLegend names the colors of the values of an axis.
func (p *picture) drawLegend(axis sweep.Axis) {
	if axis.Name == "" {
		return
	}
	label := p.lang.Say(axis.Label)
	p.drawText(margin, p.y+fontSize, label, mutedColor.attributes())
	const swatchSpace, gap = 28, 12
	x := margin + textWidth(label) + gap
	for i, value := range axis.Values {
		value = formatSetting(p.lang, value)
		width := swatchSpace + textWidth(value)
		if x+width > p.width-margin {
			x, p.y = margin, p.y+lineHeight+2
		}
		if p.Plot == "distribution" {
			p.drawLine(curveStroke(i)+seriesColor(i).attributes(), x, p.y+9, x+23, p.y+9)
		} else {
			p.drawRectangle(x, p.y+6, 23, 5, seriesColor(i).attributes())
		}
		p.drawText(x+swatchSpace, p.y+fontSize, value, "")
		x += width + gap
	}
	p.y += lineHeight + 6
}

// drawPanels draws a panel for each measure, side by side where there is space.
func (p *picture) drawPanels(k kind) {
	var panels []panel
	for m := range p.Measures {
		for secondIndex := range p.Axes[1].Values {
			if secondIndex == 0 || k.legendAxis == 0 { // if colors show the first axis, panels show the second
				panels = append(panels, panel{measure: m, secondIndex: secondIndex})
			}
		}
	}

	columns := min(len(panels), max(int(p.width/k.panelWidthMin), 1))
	if len(panels) == 4 && columns == 3 { // two full rows look better
		columns = 2
	}

	for row := range slices.Chunk(panels, columns) {
		top, bottom := p.y+4, p.y
		columnWidth := (p.width - margin) / float64(columns)
		for i, pn := range row {
			pn.left = margin + float64(i)*columnWidth
			pn.width = columnWidth - margin
			p.y = top
			k.draw(p, pn)
			bottom = max(bottom, p.y)
		}
		p.y = bottom + 10
	}
}

// pointAttributes returns the attributes that give a shape its tooltip and link it to a run.
func pointAttributes(tooltip string, run, measure int) string {
	return ` data-says="` + markup.Escape(tooltip) + `" data-run="` + runID(run, measure) + `"`
}

// cellName returns the values of a cell's settings in words, followed by a line end if there are any.
func cellName(lang *texts.Language, r sweep.Results, cell int) (name string) {
	for i, axis := range r.Axes {
		if axis.Name != "" {
			name += lang.Say("{name}: {value}", "name", lang.Say(axis.Label), "value", formatSetting(lang, r.Cells[cell].Values[i])) + "\n"
		}
	}
	return name
}

// drawText draws a text with its baseline at y.
func (p *picture) drawText(x, y float64, text, attributes string) {
	p.WriteString(`<text x="` + pixels(x) + `" y="` + pixels(y) + `" ` + attributes + ">" + markup.Escape(text) + "</text>")
}

// drawParagraph draws a text that is wrapped to a width, and returns its height.
func (p *picture) drawParagraph(x, top, width float64, text, attributes string) float64 {
	lines := wrap(text, width)
	for i, line := range lines {
		p.drawText(x, top+fontSize+float64(i)*lineHeight, line, attributes)
	}
	return float64(len(lines)) * lineHeight
}

func (p *picture) drawRectangle(x, y, width, height float64, attributes string) {
	p.WriteString(`<rect x="` + pixels(x) + `" y="` + pixels(y) +
		`" width="` + pixels(width) + `" height="` + pixels(height) + `" ` + attributes + "/>")
}

func (p *picture) drawDot(x, y, radius float64, attributes string) {
	p.WriteString(`<circle cx="` + pixels(x) + `" cy="` + pixels(y) + `" r="` + pixels(radius) + `" ` + attributes + "/>")
}

// drawLine draws a line through points, which are given as x and y in turn.
func (p *picture) drawLine(attributes string, points ...float64) {
	p.WriteString(`<polyline fill="none" stroke="currentColor" stroke-linejoin="round" points="` + coordinates(points) +
		`" ` + attributes + "/>")
}

// fillPolygon fills the shape with these corners.
func (p *picture) fillPolygon(attributes string, points ...float64) {
	p.WriteString(`<polygon points="` + coordinates(points) + `" ` + attributes + "/>")
}

// withColor calls draw inside a group that has a color.
func (p *picture) withColor(c color, draw func()) {
	p.WriteString("<g" + c.attributes() + ">")
	draw()
	p.WriteString("</g>")
}

// coordinates formats the attribute "points" of a line or a polygon.
func coordinates(points []float64) string {
	words := make([]string, len(points))
	for i, v := range points {
		words[i] = pixels(v)
	}
	return strings.Join(words, " ")
}

// pixels formats a length with at most one decimal.
func pixels(v float64) string { return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0") }

// firstWideRune is the first of the characters that are as wide as they are high, such as the Chinese ones.
const firstWideRune = 0x2e80

// textWidth estimates the width of a text. The reader's font is not known, so the estimate is deliberately too large.
func textWidth(text string) (width float64) {
	const narrowWidth = 0.56 * fontSize
	for _, r := range text {
		width += narrowWidth
		if r >= firstWideRune {
			width += fontSize - narrowWidth
		}
	}
	return width
}

// wrap breaks a text into lines, at spaces and before Chinese characters.
func wrap(text string, width float64) (lines []string) {
	if text == "" {
		return nil
	}
	begin, lastBreak := 0, 0
	for i, r := range text {
		isIdeograph := r >= 0x4e00 && r < 0xa000 // this excludes Chinese punctuation
		if r == ' ' || isIdeograph {
			lastBreak = i
		}
		if lastBreak > begin && textWidth(strings.TrimSpace(text[begin:i]+string(r))) > width {
			lines = append(lines, strings.TrimSpace(text[begin:lastBreak]))
			begin = lastBreak
		}
	}
	return append(lines, strings.TrimSpace(text[begin:]))
}
