package display

import (
	"strconv"

	"parley/consensus"
)

// Scheme selects the background for which a picture is made.
type Scheme uint8

// The schemes of a picture.
const (
	Both  Scheme = iota // light or dark, as the reader's system or the surrounding page prefers
	Light               // for a light background
	Dark                // for a dark background
)

// Schemes maps the values of a theme option to color schemes.
var Schemes = map[string]Scheme{"": Both, "auto": Both, "light": Light, "dark": Dark}

// Document holds what a standalone picture needs besides its scene.
type Document struct {
	Title       string // for screen readers and tooltips
	Description string // a longer description; "" for none
	Metadata    string // text for programs; "" for none
	Scheme      Scheme
	Transparent bool // the picture has no background
}

// Drawing is a picture as a list of shapes. It is printed as SVG or painted as PNG.
type Drawing struct {
	Theme  *Theme
	Shapes []Shape

	shapesHash string // gives SVG elements unique ids
}

// NewDrawing returns the shapes that draw adds to an empty list.
func NewDrawing(theme *Theme, draw func(l *List)) Drawing {
	var l List
	l.Begin()
	draw(&l)
	hash := uint32(consensus.Hash(l.Encode()))
	return Drawing{Theme: theme, Shapes: l.Shapes(), shapesHash: "c" + strconv.FormatUint(uint64(hash), 36)}
}

// themeSwitchCSS is the style sheet that shows the light or the dark half of a picture, as the reader prefers.
// The dark half is hidden by an attribute. If a rule hid it, svgo would delete it despite the media query.
const themeSwitchCSS = "<style>@media(prefers-color-scheme:dark){.day{display:none}.night{display:inline}}</style>\n"

// RenderSVG returns an SVG document. It calls printContents once for each theme that the scheme of p needs.
func RenderSVG(w, h float64, p Document, printContents func(out *SVGPrinter, dark bool)) []byte {
	out := new(SVGPrinter)
	out.printHeader(w, h, p.Title, p.Description)
	if p.Metadata != "" {
		out.Text("<metadata>").escaped(p.Metadata).Text("</metadata>\n")
	}
	if p.Scheme != Both {
		printContents(out, p.Scheme == Dark)
		return out.Text("</svg>\n").buf
	}
	const light, dark = false, true
	printContents(out.Text(themeSwitchCSS+"<g class=\"day\">\n"), light)
	printContents(out.Text("</g>\n<g class=\"night\" display=\"none\">\n"), dark)
	return out.Text("</g>\n</svg>\n").buf
}

// PrintDrawing prints a drawing, with its background unless it is transparent.
func (p *SVGPrinter) PrintDrawing(w, h float64, d Drawing, transparent bool) {
	if !transparent {
		p.PrintBackground(-w, -h, 3*w, 3*h, d.Theme.Paper)
	}
	p.idPrefix, p.clipCount = d.shapesHash, 0
	for i := range d.Shapes {
		p.PrintShape(&d.Shapes[i])
	}
}

// PrintBackground fills a rectangle of the background. Callers make it larger than the picture, because the picture may be
// shown in a box with another aspect ratio.
func (p *SVGPrinter) PrintBackground(x, y, w, h float64, c RGBA) {
	p.Text("<rect").Attribute("x", x).Attribute("y", y).Attribute("width", w).Attribute("height", h)
	p.PrintColor("fill", c)
	p.Text("/>\n")
}
