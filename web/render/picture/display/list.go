package display

import "math"

// Op is an instruction of a display list.
type Op uint8

// The instructions, with their operands. Coordinates are in CSS pixels; angles are in
// radians, clockwise from three o'clock.
const (
	OpReset   Op = iota + 1 // forget all styles and texts
	OpStyle                 // define the next style: fill, stroke (0xRRGGBBAA), width, dash on, dash off, Style.packTextAndEnds
	OpText                  // define the next text: its number, its length, then the bytes padded to a word
	OpLayer                 // the following shapes are drawn on this layer: number
	OpLine                  // x1 y1 x2 y2
	OpCurve                 // quadratic: x1 y1, control x y, x2 y2
	OpPoly                  // x y of each point
	OpCircle                // x y radius
	OpArc                   // x y radius, from, to
	OpRect                  // x y width height, corner radius
	OpLabel                 // x y of the baseline
	OpClip                  // x y width height: until OpUnclip nothing is drawn outside
	OpUnclip                // ends OpClip
	OpGroup                 // the following shapes belong to an element with attributes
	OpUngroup               // ends OpGroup
)

// RGBA is a color, 0xRRGGBBAA; 0 paints nothing.
type RGBA uint32

// Opaque makes an RGBA from 0xRRGGBB.
func Opaque(rgb uint32) RGBA { return RGBA(rgb<<8 | 0xff) }

// WithAlpha returns the color with an opacity from 0 to 1.
func (c RGBA) WithAlpha(a float64) RGBA { return c&^0xff | RGBA(a*255+.5) }

// Align selects which point of a text is at its x coordinate.
type Align uint8

// Alignments.
const (
	Start Align = iota
	Middle
	End
)

// Style is how a shape is painted. The zero value paints nothing.
type Style struct {
	Fill, Stroke    RGBA
	Width           float32 // of the stroke, in pixels
	DashOn, DashOff float32 // 0: a solid line
	FontSize        uint8   // in pixels
	Mono, Bold      bool
	Align           Align
	RoundEnds       bool

	// Continues starts a label exactly where the previous shape ends, which must be a label that is aligned at its
	// Start. The label's own x is an estimate of that place, which only the page's SVG layers use.
	Continues bool
}

// packTextAndEnds packs the settings for text and line ends into one word.
func (s Style) packTextAndEnds() uint32 {
	v := uint32(s.FontSize) | uint32(s.Align)<<8
	for i, on := range [...]bool{s.Mono, s.Bold, s.RoundEnds, s.Continues} {
		if on {
			v |= 1 << (16 + i)
		}
	}
	return v
}

// Shape is an instruction of a display list, with everything that it needs.
type Shape struct {
	Op         Op
	Closed     bool    // OpPoly: the last point is joined to the first
	Alpha      float64 // the opacity, from 0 to 1
	Style      Style
	Operands   []float64 // in the order that is listed at the Op
	Text       string    // the text of OpLabel
	Attributes []string  // the attributes of OpGroup: alternating names and values
}

// List is a display list: the shapes of a drawing. The same List is used for every drawing of a surface.
// The zero value is ready; Begin starts a drawing.
type List struct {
	shapes     []Shape
	operands   []float64 // the memory for Shape.Operands of all shapes
	attributes []string  // the memory for Shape.Attributes of all groups
	alpha      float64
	encoder    encoder
}

// Begin starts a new drawing.
func (l *List) Begin() {
	l.shapes, l.operands, l.attributes = l.shapes[:0], l.operands[:0], l.attributes[:0]
	l.alpha = 1
}

// Shapes returns what was drawn; it is valid until the next Begin.
func (l *List) Shapes() []Shape { return l.shapes }

// add appends a shape with the current opacity. The result is valid until the next shape is added.
func (l *List) add(op Op, s Style, operands ...float64) *Shape {
	first := len(l.operands)
	l.operands = append(l.operands, operands...)
	end := len(l.operands)
	l.shapes = append(l.shapes, Shape{Op: op, Alpha: l.alpha, Style: s, Operands: l.operands[first:end:end]})
	return &l.shapes[len(l.shapes)-1]
}

// Alpha sets the opacity, from 0 to 1, of the following shapes.
func (l *List) Alpha(a float64) { l.alpha = math.Round(Clamp(a, 0, 1)*255) / 255 }

// Layer chooses the layer for the following shapes; 0 is the lowest.
func (l *List) Layer(n int) { l.add(OpLayer, Style{}, float64(n)) }

// Line draws a straight line.
func (l *List) Line(s Style, x1, y1, x2, y2 float64) { l.add(OpLine, s, x1, y1, x2, y2) }

// Cross draws two diagonal lines through p that reach r to each side.
func (l *List) Cross(s Style, p Point, r float64) {
	l.Line(s, p.X-r, p.Y-r, p.X+r, p.Y+r)
	l.Line(s, p.X-r, p.Y+r, p.X+r, p.Y-r)
}

// Diamond draws a square on its corner, with the center p. Its corners are r away from the center.
func (l *List) Diamond(s Style, p Point, r float64) {
	l.Poly(s, Closed, Point{p.X, p.Y - r}, Point{p.X + r, p.Y}, Point{p.X, p.Y + r}, Point{p.X - r, p.Y})
}

// Arrowhead draws a small arrowhead that points in a direction.
func (l *List) Arrowhead(c RGBA, tip, direction Point) {
	back := tip.Sub(direction.Times(6))
	side := direction.TurnRight().Times(2.6)
	l.Poly(Style{Fill: c}, Closed, tip, back.Add(side), back.Sub(side))
}

// Curve draws a quadratic curve from a to b with the control point c.
func (l *List) Curve(s Style, a, c, b Point) { l.add(OpCurve, s, a.X, a.Y, c.X, c.Y, b.X, b.Y) }

// Values for the parameter closed of Poly.
const Closed, Open = true, false

// Poly draws lines through points, closed or open.
func (l *List) Poly(s Style, closed bool, points ...Point) {
	first := len(l.operands)
	for _, p := range points {
		l.operands = append(l.operands, p.X, p.Y)
	}
	shape := l.add(OpPoly, s)
	shape.Closed = closed
	shape.Operands = l.operands[first:len(l.operands):len(l.operands)]
}

// Circle draws a circle or a disc.
func (l *List) Circle(s Style, p Point, r float64) { l.add(OpCircle, s, p.X, p.Y, r) }

// Arc draws a part of a circle, clockwise from one angle to another.
func (l *List) Arc(s Style, p Point, r, from, to float64) { l.add(OpArc, s, p.X, p.Y, r, from, to) }

// Rect draws a rectangle with corners of radius r.
func (l *List) Rect(s Style, x, y, w, h, r float64) { l.add(OpRect, s, x, y, w, h, r) }

// Label draws a text with its baseline at y.
func (l *List) Label(s Style, x, y float64, text string) { l.add(OpLabel, s, x, y).Text = text }

// Clip restricts the following shapes to a rectangle, until Unclip.
func (l *List) Clip(x, y, w, h float64) { l.add(OpClip, Style{}, x, y, w, h) }

// Unclip ends Clip.
func (l *List) Unclip() { l.add(OpUnclip, Style{}) }

// Group begins a group of elements with attributes, alternating names and values. A canvas ignores
// groups.
func (l *List) Group(attributes ...string) {
	first := len(l.attributes)
	l.attributes = append(l.attributes, attributes...)
	l.add(OpGroup, Style{}).Attributes = l.attributes[first:len(l.attributes):len(l.attributes)]
}

// Ungroup ends Group.
func (l *List) Ungroup() { l.add(OpUngroup, Style{}) }

// Place adds a drawing with its background, moved and clipped to a box. It drops the drawing's layers and groups.
func (l *List) Place(d Drawing, b Box) {
	l.Rect(Style{Fill: d.Theme.Paper}, b.X, b.Y, b.W, b.H, 0)
	l.Clip(b.X, b.Y, b.W, b.H)
	for _, s := range d.Shapes {
		coordinates := 2
		switch s.Op {
		case OpLayer, OpGroup, OpUngroup:
			continue
		case OpUnclip: // clips do not nest
			l.Unclip()
			s.Op, s.Operands = OpClip, []float64{0, 0, b.W, b.H}
		case OpClip:
			l.Unclip()
		case OpLine, OpCurve, OpPoly:
			coordinates = len(s.Operands)
		default:
		}
		moved := l.add(s.Op, s.Style, s.Operands...)
		moved.Alpha, moved.Closed, moved.Text = s.Alpha, s.Closed, s.Text
		for i := 0; i < coordinates; i += 2 {
			moved.Operands[i] += b.X
			moved.Operands[i+1] += b.Y
		}
	}
	l.Unclip()
}
