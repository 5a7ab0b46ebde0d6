package display

import (
	"bytes"
	"math"
	"strconv"

	"parley/internal/markup"
)

// The font families of the page, for the font-family attribute; display.js has the same two.
const (
	sansFace = "system-ui,-apple-system,'Segoe UI',Roboto,'Noto Sans','Liberation Sans','PingFang SC','Microsoft YaHei','Noto Sans CJK SC',sans-serif"
	monoFace = "ui-monospace,'SF Mono',Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace"
)

// SVGPrinter appends SVG to a buffer. Most of its methods return the printer, so that calls can be chained.
type SVGPrinter struct {
	buf       []byte
	idPrefix  string // makes the ids of elements unique, because a page may contain several pictures
	clipCount int
}

// String returns the markup printed so far.
func (p *SVGPrinter) String() string { return string(p.buf) }

// printHeader prints the opening tag, the title and the description of a picture.
func (p *SVGPrinter) printHeader(w, h float64, title, description string) {
	p.Text(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 `).number(w).Text(" ").number(h)
	p.Text(`" width="`).number(w).Text(`" height="`).number(h).Text(`" font-family="`).Text(sansFace)
	p.Text(`" role="img"><title>`).escaped(title).Text("</title>\n")
	if description != "" {
		p.Text("<desc>").escaped(description).Text("</desc>\n")
	}
}

// Text prints markup without escaping it.
func (p *SVGPrinter) Text(s string) *SVGPrinter {
	p.buf = append(p.buf, s...)
	return p
}

// number prints a number with at most two decimals.
func (p *SVGPrinter) number(v float64) *SVGPrinter {
	v = math.Round(v*100) / 100
	p.buf = strconv.AppendFloat(p.buf, v, 'f', -1, 64)
	return p
}

// escaped prints a text so that it cannot become markup or a template tag.
func (p *SVGPrinter) escaped(s string) *SVGPrinter { return p.Text(markup.Escape(s)) }

// Attribute prints an attribute with a number.
func (p *SVGPrinter) Attribute(name string, v float64) *SVGPrinter {
	return p.Text(" ").Text(name).Text(`="`).number(v).Text(`"`)
}

// PrintShape prints one instruction of a display list.
func (p *SVGPrinter) PrintShape(s *Shape) {
	args := s.Operands // the Op constants document the order of these numbers
	switch s.Op {
	case OpLine:
		p.Text("<line").Attribute("x1", args[0]).Attribute("y1", args[1]).Attribute("x2", args[2]).Attribute("y2", args[3])
	case OpCurve:
		p.Text(`<path d="M`).NumberPair(args[0], args[1])
		p.Text("Q").NumberPair(args[2], args[3]).Text(" ").NumberPair(args[4], args[5]).Text(`"`)
	case OpPoly:
		p.Text(`<path d="`).polyline(args, s.Closed).Text(`"`)
	case OpCircle:
		p.Text("<circle").Attribute("cx", args[0]).Attribute("cy", args[1]).Attribute("r", args[2])
	case OpArc:
		p.Text(`<path d="`).arc(args[0], args[1], args[2], args[3], args[4]).Text(`"`)
	case OpRect:
		p.Text("<rect").Attribute("x", args[0]).Attribute("y", args[1]).Attribute("width", args[2]).Attribute("height", args[3])
		if args[4] > 0 {
			p.Attribute("rx", args[4])
		}
	case OpLabel:
		// The x of a continuing label is only an estimate. Inside the previous text element, it is placed exactly.
		if open, ok := bytes.CutSuffix(p.buf, []byte(textEnd)); ok && s.Style.Continues {
			p.buf = open
			p.printContinuation(s)
			return
		}
		p.Text("<text").Attribute("x", args[0]).Attribute("y", args[1])
	case OpClip:
		p.beginClip(args[0], args[1], args[2], args[3])
		return
	case OpGroup:
		p.beginGroup(s.Attributes)
		return
	case OpUnclip, OpUngroup:
		p.Text("</g>\n")
		return
	default:
		return
	}

	p.printStyle(s)
	if s.Op == OpLabel {
		p.Text(">").escaped(s.Text).Text(textEnd)
		return
	}
	p.Text("/>\n")
}

const textEnd = "</text>\n"

// printContinuation prints a label within the open text element, and closes that element.
func (p *SVGPrinter) printContinuation(s *Shape) {
	p.Text("<tspan").printStyle(s)
	if !s.Style.Bold { // the weight is inherited
		p.Text(` font-weight="400"`)
	}
	p.Text(">").escaped(s.Text).Text("</tspan>").Text(textEnd)
}

// beginClip defines a clipping rectangle, and prints the opening tag of a group that uses it.
func (p *SVGPrinter) beginClip(x, y, w, h float64) {
	p.clipCount++
	p.Text(`<clipPath id="`).Text(p.idPrefix).number(float64(p.clipCount)).Text(`"><rect`)
	p.Attribute("x", x).Attribute("y", y).Attribute("width", w).Attribute("height", h)
	p.Text(`/></clipPath><g clip-path="url(#`).Text(p.idPrefix).number(float64(p.clipCount)).Text(`)">`).Text("\n")
}

// beginGroup prints the opening tag of a group. attributes holds alternating names and values.
func (p *SVGPrinter) beginGroup(attributes []string) {
	p.Text("<g")
	for i := 0; i+1 < len(attributes); i += 2 {
		// A picture is not interactive, so it leaves out the attributes of buttons.
		if name := attributes[i]; name != "tabindex" && name != "role" && name != "style" {
			p.Text(" ").Text(name).Text(`="`).escaped(attributes[i+1]).Text(`"`)
		}
	}
	p.Text(">\n")
}

// NumberPair prints two numbers with a space between them.
func (p *SVGPrinter) NumberPair(x, y float64) *SVGPrinter { return p.number(x).Text(" ").number(y) }

// polyline prints the path of straight lines through points. coordinates holds x and y in turn.
func (p *SVGPrinter) polyline(coordinates []float64, closed bool) *SVGPrinter {
	for i := 0; i+1 < len(coordinates); i += 2 {
		if i == 0 {
			p.Text("M")
		} else {
			p.Text("L")
		}
		p.NumberPair(coordinates[i], coordinates[i+1])
	}
	if closed {
		p.Text("Z")
	}
	return p
}

// arc prints the path of a circular arc, clockwise from one angle to another.
func (p *SVGPrinter) arc(x, y, r, from, to float64) *SVGPrinter {
	if to-from >= 2*math.Pi-1e-6 { // an SVG arc cannot be a whole circle
		to = from + 2*math.Pi - 1e-3
	}
	largeArcFlag := "0"
	if to-from > math.Pi {
		largeArcFlag = "1"
	}
	p.Text("M").NumberPair(x+r*math.Cos(from), y+r*math.Sin(from))
	p.Text("A").NumberPair(r, r).Text(" 0 ").Text(largeArcFlag).Text(" 1 ")
	return p.NumberPair(x+r*math.Cos(to), y+r*math.Sin(to))
}

// PrintColor prints an attribute with a color, and its opacity if it is not opaque.
func (p *SVGPrinter) PrintColor(name string, c RGBA) {
	p.Text(" ").Text(name).Text(`="`)
	if c == 0 {
		p.Text(`none"`)
		return
	}
	hex := strconv.FormatUint(1<<24|uint64(c>>8), 16)[1:] // the extra bit keeps leading zeros
	p.Text("#").Text(hex).Text(`"`)
	if alpha := c & 0xff; alpha != 0xff {
		p.Text(" ").Text(name).Text(`-opacity="`).number(float64(alpha) / 255).Text(`"`)
	}
}

// printStyle prints the style of a shape as attributes.
func (p *SVGPrinter) printStyle(s *Shape) {
	style := &s.Style
	p.PrintColor("fill", style.Fill)
	if style.Stroke != 0 {
		p.PrintColor("stroke", style.Stroke)
		p.Attribute("stroke-width", float64(style.Width))
		if style.DashOn > 0 {
			p.Text(` stroke-dasharray="`).NumberPair(float64(style.DashOn), float64(style.DashOff)).Text(`"`)
		}
		if style.RoundEnds || s.Op == OpLabel {
			p.Text(` stroke-linecap="round" stroke-linejoin="round"`)
		}
	}
	if s.Alpha < 1 {
		p.Attribute("opacity", s.Alpha)
	}
	if s.Op == OpLabel {
		p.printTextStyle(style)
	}
}

func (p *SVGPrinter) printTextStyle(style *Style) {
	p.Attribute("font-size", float64(style.FontSize))
	if style.Mono {
		p.Text(` font-family="`).Text(monoFace).Text(`"`)
	}
	if style.Bold {
		p.Text(` font-weight="600"`)
	}
	if style.Align != Start {
		p.Text(` text-anchor="`).Text([...]string{"start", "middle", "end"}[style.Align]).Text(`"`)
	}
	if style.Stroke != 0 {
		p.Text(` paint-order="stroke"`)
	}
}
