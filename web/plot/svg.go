package plot

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sweep"
	"parley/web/texts"
)

// colour is a colour on a light background and on a dark one.
type colour struct{ light, dark string }

var (
	ground = colour{"#ffffff", "#13171d"}
	ink    = colour{"#17191d", "#e6e9ee"}
	soft   = colour{"#565c66", "#a7aeba"}
	grid   = colour{"#e4e4e1", "#2a313b"}
	// hues follow those of Okabe and Ito, which colour-blind readers can tell apart.
	hues = []colour{
		{"#0072b2", "#56b4e9"}, {"#d55e00", "#ff8c42"}, {"#008a64", "#2fcf9f"}, {"#b8578f", "#e394c3"},
		{"#a87b00", "#f0d442"}, {"#5b4bc4", "#a79bff"}, {"#565c66", "#a7aeba"}, {"#8a4b20", "#c9a07c"},
	}
)

// hue returns the colour of a series.
func hue(series int) colour { return hues[series%len(hues)] }

// attributes returns the attributes that set currentColor. Programs that do not support light-dark use the light colour.
func (c colour) attributes() string {
	return ` color="` + c.light + `" style="color:light-dark(` + c.light + "," + c.dark + `)"`
}

// Sizes in pixels.
const (
	margin     = 12
	fontSize   = 13
	lineHeight = 18
	tickWidth  = 54 // the space for the values left of a plot; in an article, the start button is there too
)

// picture is an SVG that is being drawn from the top down.
type picture struct {
	strings.Builder
	sweep.Results
	width    float64
	y        float64 // the top of the space that is still free
	hasNever bool    // a mark for runs that never ended was drawn, so the key must explain it
}

// panel is one of the small plots of a picture.
type panel struct {
	measure     int
	second      int // for a distribution: the value of the second axis
	left, width float64
}

// SVG returns the plot of the results so far, for a width in pixels. It follows the colour scheme of its reader.
//
// Each point has the attribute data-says with its value in words. If it is a run, it also has data-run with the numbers
// of the run and the measure: "17.0".
func SVG(r sweep.Results, width int) string {
	p := &picture{Results: r, width: float64(max(width, 280)), y: margin}
	kind := kinds[r.Plot]
	p.y += p.paragraph(margin, p.y, 0.88*(p.width-2*margin), say(r.Title), `font-weight="600"`) + 4 // bold letters are wider
	if kind.legend >= 0 {
		p.drawLegend(r.Axes[kind.legend])
	}
	p.drawPanels(kind)
	key := say(kind.key, "n", strconv.Itoa(p.seedsDone()))
	if kind.legend >= 0 && p.hasPaper() {
		key = texts.Join(key, say("◇ is the paper's value."))
	}
	if p.hasNever {
		key = texts.Join(key, say("× stands for runs that were still waiting at their end."))
	}
	p.y += p.paragraph(margin+tickWidth, p.y, p.width-2*margin-tickWidth, key, soft.attributes()) + margin
	w, h := pixels(p.width), pixels(float64(int(p.y)))
	return `<svg xmlns="http://www.w3.org/2000/svg" class="plot" width="` + w + `" height="` + h + `" viewBox="0 0 ` + w + " " + h +
		`" role="img" aria-label="` + escape(say(r.Title)+" – "+key) + `" font-family="system-ui, 'Noto Sans CJK SC', sans-serif" font-size="` + pixels(fontSize) +
		`" fill="currentColor" style="color-scheme:light dark"><rect width="100%" height="100%" fill="currentColor"` + ground.attributes() +
		`/><g` + ink.attributes() + ">" + p.Builder.String() + "</g></svg>\n"
}

// hasPaper reports whether the paper has a value for any cell.
func (p *picture) hasPaper() bool {
	return slices.ContainsFunc(p.Cells, func(c sweep.Cell) bool { return len(c.Paper) > 0 })
}

// seedsDone returns how many seeds the last cell with runs has finished.
func (p *picture) seedsDone() (n int) {
	for c, cell := range p.Cells {
		if !cell.Skipped {
			n = len(sampleOf(p.Results, c, 0))
		}
	}
	return n
}

// drawLegend names the colours of the values of an axis.
func (p *picture) drawLegend(axis sweep.Axis) {
	if axis.Name == "" {
		return
	}
	label := say(axis.Label)
	p.text(margin, p.y+fontSize, label, soft.attributes())
	x := margin + textWidth(label) + 12
	for i, value := range axis.Values {
		value = formatSetting(value)
		width := 20 + textWidth(value)
		if x+width > p.width-margin {
			x, p.y = margin, p.y+lineHeight+2
		}
		p.rectangle(x, p.y+6, 15, 5, hue(i).attributes())
		p.text(x+20, p.y+fontSize, value, "")
		x += width + 12
	}
	p.y += lineHeight + 6
}

// drawPanels draws a panel for each measure, side by side where there is room.
func (p *picture) drawPanels(k kind) {
	var all []panel
	for m := range p.Measures {
		for second := range p.Axes[1].Values {
			if second == 0 || k.legend == 0 { // if colours show the first axis, panels show the second
				all = append(all, panel{measure: m, second: second})
			}
		}
	}
	columns := min(len(all), max(int(p.width/k.widthMin), 1))
	if len(all) == 4 && columns == 3 { // two full rows look better
		columns = 2
	}
	for row := range slices.Chunk(all, columns) {
		top, bottom := p.y+4, p.y
		step := (p.width - margin) / float64(columns)
		for i, pn := range row {
			pn.left, pn.width = margin+float64(i)*step, step-margin
			p.y = top
			k.draw(p, pn)
			bottom = max(bottom, p.y)
		}
		p.y = bottom + 10
	}
}

// pointAttributes returns the attributes that give a shape its tooltip and link it to a run.
func pointAttributes(tooltip string, run, measure int) string {
	return ` data-says="` + escape(tooltip) + `" data-run="` + runID(run, measure) + `"`
}

// cellName returns the values of a cell's settings in words, followed by a line end if there are any.
func cellName(r sweep.Results, cell int) (name string) {
	for i, axis := range r.Axes {
		if axis.Name != "" {
			name += say("{name}: {value}", "name", say(axis.Label), "value", formatSetting(r.Cells[cell].Values[i])) + "\n"
		}
	}
	return name
}

// text draws a text with its baseline at y.
func (p *picture) text(x, y float64, text, attributes string) {
	p.WriteString(`<text x="` + pixels(x) + `" y="` + pixels(y) + `" ` + attributes + ">" + escape(text) + "</text>")
}

// paragraph draws a text in lines of a width, from its top, and returns its height.
func (p *picture) paragraph(x, top, width float64, text, attributes string) float64 {
	lines := wrap(text, width)
	for i, line := range lines {
		p.text(x, top+fontSize+float64(i)*lineHeight, line, attributes)
	}
	return float64(len(lines)) * lineHeight
}

func (p *picture) rectangle(x, y, width, height float64, attributes string) {
	p.WriteString(`<rect x="` + pixels(x) + `" y="` + pixels(y) + `" width="` + pixels(width) + `" height="` + pixels(height) + `" ` + attributes + "/>")
}

func (p *picture) dot(x, y, radius float64, attributes string) {
	p.WriteString(`<circle cx="` + pixels(x) + `" cy="` + pixels(y) + `" r="` + pixels(radius) + `" ` + attributes + "/>")
}

// line draws a line through points, which are given as x and y in turn.
func (p *picture) line(attributes string, points ...float64) {
	p.WriteString(`<polyline fill="none" stroke="currentColor" stroke-linejoin="round" points="` + coordinates(points) + `" ` + attributes + "/>")
}

// area fills the shape with these corners.
func (p *picture) area(attributes string, points ...float64) {
	p.WriteString(`<polygon points="` + coordinates(points) + `" ` + attributes + "/>")
}

// group draws shapes in a colour.
func (p *picture) group(c colour, draw func()) {
	p.WriteString("<g" + c.attributes() + ">")
	draw()
	p.WriteString("</g>")
}

// coordinates formats the attribute points of a line or an area.
func coordinates(points []float64) string {
	words := make([]string, len(points))
	for i, v := range points {
		words[i] = pixels(v)
	}
	return strings.Join(words, " ")
}

// pixels formats a length with at most one decimal.
func pixels(v float64) string { return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0") }

// escape makes a text safe in HTML and SVG, also inside an attribute.
var escape = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\n", "&#10;").Replace

// firstWideRune is the first of the characters that are as wide as they are high, such as the Chinese ones.
const firstWideRune = 0x2e80

// textWidth estimates the width of a text. The reader's font is not known, so it is generous.
func textWidth(text string) (width float64) {
	for _, r := range text {
		width += 0.56 * fontSize
		if r >= firstWideRune {
			width += 0.44 * fontSize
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
		if r == ' ' || r >= 0x4e00 && r < 0xa000 { // not before Chinese punctuation
			lastBreak = i
		}
		if lastBreak > begin && textWidth(strings.TrimSpace(text[begin:i]+string(r))) > width {
			lines, begin = append(lines, strings.TrimSpace(text[begin:lastBreak])), lastBreak
		}
	}
	return append(lines, strings.TrimSpace(text[begin:]))
}
