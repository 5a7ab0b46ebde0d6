package scene

import (
	"math"
	"strconv"
)

// The fonts of the page, as an SVG names them; display.js has the same two.
const (
	sansFace = "system-ui,-apple-system,'Segoe UI',Roboto,'Noto Sans','Liberation Sans','PingFang SC','Microsoft YaHei','Noto Sans CJK SC',sans-serif"
	monoFace = "ui-monospace,'SF Mono',Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace"
)

// svgPrinter appends SVG to a buffer. Most of its methods return the printer, so that calls can be chained.
type svgPrinter struct {
	b     []byte
	id    string // prefix of the names of this picture's elements, because a page may contain several pictures
	clips int    // the number of clip paths so far
}

// head begins a picture.
func (p *svgPrinter) head(w, h float64, title, description string) {
	p.text(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 `).number(w).text(" ").number(h)
	p.text(`" width="`).number(w).text(`" height="`).number(h).text(`" font-family="`).text(sansFace)
	p.text(`" role="img"><title>`).escaped(title).text("</title>\n")
	if description != "" {
		p.text("<desc>").escaped(description).text("</desc>\n")
	}
}

// text prints markup as it is.
func (p *svgPrinter) text(s string) *svgPrinter {
	p.b = append(p.b, s...)
	return p
}

// number prints a number with at most two decimals.
func (p *svgPrinter) number(v float64) *svgPrinter {
	v = math.Round(v*100) / 100
	p.b = strconv.AppendFloat(p.b, v, 'f', -1, 64)
	return p
}

// escaped prints a text so that it cannot become markup.
func (p *svgPrinter) escaped(s string) *svgPrinter {
	for _, c := range s {
		switch {
		case c == '&':
			p.text("&amp;")
		case c == '<':
			p.text("&lt;")
		case c == '>':
			p.text("&gt;")
		case c == '"':
			p.text("&quot;")
		case c < ' ' || c == 0xfffe || c == 0xffff:
			p.text(" ") // not allowed in XML
		default:
			p.b = append(p.b, string(c)...)
		}
	}
	return p
}

// attribute prints an attribute with a number.
func (p *svgPrinter) attribute(name string, v float64) *svgPrinter {
	return p.text(" ").text(name).text(`="`).number(v).text(`"`)
}

// shape prints one instruction of a display list.
func (p *svgPrinter) shape(s *Shape) {
	n := s.N
	switch s.Op {
	case OpLine:
		p.text("<line").attribute("x1", n[0]).attribute("y1", n[1]).attribute("x2", n[2]).attribute("y2", n[3])
	case OpCurve:
		p.text(`<path d="M`).pair(n[0], n[1]).text("Q").pair(n[2], n[3]).text(" ").pair(n[4], n[5]).text(`"`)
	case OpPoly:
		p.text(`<path d="`)
		for i := 0; i+1 < len(n); i += 2 {
			if i == 0 {
				p.text("M")
			} else {
				p.text("L")
			}
			p.pair(n[i], n[i+1])
		}
		if s.Closed {
			p.text("Z")
		}
		p.text(`"`)
	case OpCircle:
		p.text("<circle").attribute("cx", n[0]).attribute("cy", n[1]).attribute("r", n[2])
	case OpArc:
		p.text(`<path d="`).arc(n[0], n[1], n[2], n[3], n[4]).text(`"`)
	case OpRect:
		p.text("<rect").attribute("x", n[0]).attribute("y", n[1]).attribute("width", n[2]).attribute("height", n[3])
		if n[4] > 0 {
			p.attribute("rx", n[4])
		}
	case OpLabel:
		p.text("<text").attribute("x", n[0]).attribute("y", n[1])
	case OpClip:
		p.clips++
		p.text(`<clipPath id="`).text(p.id).number(float64(p.clips)).text(`"><rect`).attribute("x", n[0]).attribute("y", n[1])
		p.attribute("width", n[2]).attribute("height", n[3]).text(`/></clipPath><g clip-path="url(#`).text(p.id)
		p.number(float64(p.clips)).text(`)">`).text("\n")
		return
	case OpGroup:
		p.text("<g")
		for i := 0; i+1 < len(s.Attributes); i += 2 {
			// A picture is not interactive, so it leaves out the attributes of buttons.
			if name := s.Attributes[i]; name != "tabindex" && name != "role" && name != "style" {
				p.text(" ").text(name).text(`="`).escaped(s.Attributes[i+1]).text(`"`)
			}
		}
		p.text(">\n")
		return
	case OpUnclip, OpUngroup:
		p.text("</g>\n")
		return
	default:
		return
	}
	p.paint(s)
	if s.Op == OpLabel {
		p.text(">").escaped(s.Text).text("</text>\n")
		return
	}
	p.text("/>\n")
}

// pair prints the coordinates of a point.
func (p *svgPrinter) pair(x, y float64) *svgPrinter { return p.number(x).text(" ").number(y) }

// arc prints the path of a circular arc, clockwise from one angle to another.
func (p *svgPrinter) arc(x, y, r, from, to float64) *svgPrinter {
	if to-from >= 2*math.Pi-1e-6 { // an SVG arc cannot be a whole circle
		to = from + 2*math.Pi - 1e-3
	}
	large := "0"
	if to-from > math.Pi {
		large = "1"
	}
	p.text("M").pair(x+r*math.Cos(from), y+r*math.Sin(from)).text("A").pair(r, r).text(" 0 ").text(large).text(" 1 ")
	return p.pair(x+r*math.Cos(to), y+r*math.Sin(to))
}

// colour prints an attribute with a colour, and its opacity if it is not opaque.
func (p *svgPrinter) colour(name string, c RGBA) {
	p.text(" ").text(name).text(`="`)
	if c == 0 {
		p.text(`none"`)
		return
	}
	p.text("#").text(strconv.FormatUint(1<<24|uint64(c>>8), 16)[1:]).text(`"`)
	if a := c & 0xff; a != 0xff {
		p.text(" ").text(name).text(`-opacity="`).number(float64(a) / 255).text(`"`)
	}
}

// paint prints the style of a shape as attributes.
func (p *svgPrinter) paint(s *Shape) {
	style := &s.Style
	p.colour("fill", style.Fill)
	if style.Stroke != 0 {
		p.colour("stroke", style.Stroke)
		p.attribute("stroke-width", float64(style.Width))
		if style.DashOn > 0 {
			p.text(` stroke-dasharray="`).pair(float64(style.DashOn), float64(style.DashOff)).text(`"`)
		}
		if style.Round || s.Op == OpLabel {
			p.text(` stroke-linecap="round" stroke-linejoin="round"`)
		}
	}
	if s.Alpha < 1 {
		p.attribute("opacity", s.Alpha)
	}
	if s.Op == OpLabel {
		p.attribute("font-size", float64(style.Size))
		if style.Mono {
			p.text(` font-family="`).text(monoFace).text(`"`)
		}
		if style.Bold {
			p.text(` font-weight="600"`)
		}
		if style.Align != Start {
			p.text(` text-anchor="`).text([...]string{"start", "middle", "end"}[style.Align]).text(`"`)
		}
		if style.Stroke != 0 {
			p.text(` paint-order="stroke"`)
		}
	}
}
