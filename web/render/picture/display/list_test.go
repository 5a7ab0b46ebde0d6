package display

import (
	"encoding/binary"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
)

// everything draws each instruction once.
func everything(l *List) {
	l.Layer(0)
	red := Style{Fill: 0xff0000ff, Stroke: 0x00ff0080, Width: 1.5, DashOn: 2, DashOff: 3, RoundEnds: true}
	text := Style{Fill: 0x000000ff, FontSize: 12, Mono: true, Bold: true, Align: End}
	l.Line(red, 1, 2, 3, 4)
	l.Curve(red, Point{1, 2}, Point{3, 4}, Point{5, 6})
	l.Poly(red, true, Point{1, 2}, Point{3, 4}, Point{5, 6})
	l.Poly(red, false, Point{1, 2}, Point{3, 4})
	l.Alpha(.5)
	l.Circle(red, Point{1, 2}, 3)
	l.Alpha(1)
	l.Arc(red, Point{1, 2}, 3, 0, math.Pi/2)
	l.Rect(red, 1, 2, 3, 4, 5)
	l.Clip(1, 2, 3, 4)
	l.Label(text, 1, 2, "x=3 <é&\">")
	l.Unclip()
	l.Group("data-testid", "node-1", "role", "button")
	l.Label(text, 1, 2, "x=3 <é&\">")
	l.Ungroup()
}

func TestListKeepsWhatWasDrawn(t *testing.T) {
	var l List
	l.Begin()
	everything(&l)
	var ops []Op
	for _, s := range l.Shapes() {
		ops = append(ops, s.Op)
	}
	want := []Op{OpLayer, OpLine, OpCurve, OpPoly, OpPoly, OpCircle, OpArc, OpRect, OpClip, OpLabel, OpUnclip, OpGroup, OpLabel, OpUngroup}
	if !slices.Equal(ops, want) {
		t.Fatalf("instructions %v, want %v", ops, want)
	}
	curve, circle, label, group := l.Shapes()[2], l.Shapes()[5], l.Shapes()[9], l.Shapes()[11]
	if !slices.Equal(curve.Operands, []float64{1, 2, 3, 4, 5, 6}) || curve.Style.Width != 1.5 {
		t.Errorf("curve %+v", curve)
	}
	if math.Abs(circle.Alpha-.5) > .01 || curve.Alpha != 1 {
		t.Errorf("opacities %v and %v, want 0.5 and 1", circle.Alpha, curve.Alpha)
	}
	if label.Text != "x=3 <é&\">" || !label.Style.Mono {
		t.Errorf("label %+v", label)
	}
	if !slices.Equal(group.Attributes, []string{"data-testid", "node-1", "role", "button"}) {
		t.Errorf("attributes %q", group.Attributes)
	}
}

// display.js reads these words.
func TestEncoding(t *testing.T) {
	f := math.Float32bits
	red, ink := Style{Fill: 0xff0000ff, Width: 1.5, DashOn: 2, DashOff: 3, RoundEnds: true}, Style{Fill: 0xff, FontSize: 12, Mono: true, Align: End}
	var l List
	draw := func() []byte {
		l.Begin()
		l.Layer(1)
		l.Line(red, 1, 2, 3, 4)
		l.Alpha(.5)
		l.Poly(red, true, Point{1, 2}, Point{3, 4})
		l.Alpha(1)
		l.Group("role", "node")
		l.Label(ink, 5, 6, "node")
		l.Ungroup()
		return l.Encode()
	}
	const full, half = 255 << 24, 128 << 24
	letters := binary.LittleEndian.Uint32([]byte("role"))
	first := []uint32{
		uint32(OpReset), uint32(OpLayer) | full, 1,
		uint32(OpStyle), 0xff0000ff, 0, f(1.5), f(2), f(3), 1 << 18, uint32(OpLine) | full, f(1), f(2), f(3), f(4),
		uint32(OpPoly) | half, 1<<31 | 2, f(1), f(2), f(3), f(4),
		uint32(OpText), 0, 4, letters, uint32(OpText), 1, 4, binary.LittleEndian.Uint32([]byte("node")), uint32(OpGroup) | full, 1, 0, 1,
		uint32(OpStyle) | 1<<8, 0xff, 0, 0, 0, 0, 12 | 2<<8 | 1<<16, uint32(OpLabel) | 1<<8 | full, f(5), f(6), 1, uint32(OpUngroup) | full,
	}
	if got := words(draw()); !slices.Equal(got, first) {
		t.Errorf("the first drawing is\n%x, want\n%x", got, first)
	}
	// Later drawings only refer to styles and texts. An unchanged drawing has the same bytes, so that it need not be sent.
	again := []uint32{
		uint32(OpLayer) | full, 1, uint32(OpLine) | full, f(1), f(2), f(3), f(4), uint32(OpPoly) | half, 1<<31 | 2, f(1), f(2), f(3), f(4),
		uint32(OpGroup) | full, 1, 0, 1, uint32(OpLabel) | 1<<8 | full, f(5), f(6), 1, uint32(OpUngroup) | full,
	}
	for range 2 {
		if got := words(draw()); !slices.Equal(got, again) {
			t.Errorf("the next drawing is\n%x, want\n%x", got, again)
		}
	}
}

func words(b []byte) (all []uint32) {
	for ; len(b) > 0; b = b[4:] {
		all = append(all, binary.LittleEndian.Uint32(b))
	}
	return all
}

// The page forgets all styles and texts when there are too many, at the same time as the list.
func TestDictionaryIsBounded(t *testing.T) {
	var l List
	for i := range dictionaryMax + 10 {
		l.Begin()
		l.Label(Style{Fill: RGBA(i)<<8 | 0xff, FontSize: 10}, 0, 0, "x")
		reset := Op(l.Encode()[0]) == OpReset
		if want := i == 0 || i == dictionaryMax+1; reset != want {
			t.Fatalf("drawing %d forgets all: %t", i, reset)
		}
	}
	if n := len(l.encoder.styleNumbers); n != 9 {
		t.Errorf("%d styles are known, and 9 were drawn since", n)
	}
}

func TestSVGIsWellFormed(t *testing.T) {
	var l List
	l.Begin()
	everything(&l)
	s := string(listSVG(&l, 100, 50, `a < b & "c"`))
	elements(t, s)
	for _, want := range []string{
		`viewBox="0 0 100 50"`, `<title>a &lt; b &amp; &#34;c&#34;</title>`,
		`<line x1="1" y1="2" x2="3" y2="4" fill="#ff0000" stroke="#00ff00" stroke-opacity="0.5"`,
		`d="M1 2Q3 4 5 6"`, `d="M1 2L3 4L5 6Z"`, `opacity="0.5"`, `text-anchor="end"`, `x=3 &lt;é&amp;&#34;&gt;`,
		`clip-path="url(#`, `data-testid="node-1"`, `stroke-dasharray="2 3"`, `A3 3 0 0 1 1 5`,
	} {
		if !strings.Contains(s, want) {
			t.Errorf("no %s in\n%s", want, s)
		}
	}
}

// listSVG prints a list as a picture.
func listSVG(l *List, w, h float64, title string) []byte {
	p := SVGPrinter{idPrefix: "c"}
	p.printHeader(w, h, title, "")
	for i := range l.Shapes() {
		p.PrintShape(&l.shapes[i])
	}
	p.Text("</svg>\n")
	return p.buf
}

// elements parses XML and returns how often each element occurs.
func elements(t *testing.T, s string) map[string]int {
	t.Helper()
	count := map[string]int{}
	d := xml.NewDecoder(strings.NewReader(s))
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return count
		}
		if err != nil {
			t.Fatalf("not well-formed: %v\n%s", err, s)
		}
		if e, ok := token.(xml.StartElement); ok {
			count[e.Name.Local]++
		}
	}
}
