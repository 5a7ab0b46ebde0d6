package raster

import (
	"bytes"
	"context"
	"image"
	"image/color"
	"image/png"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/server/picture/poster"
	"parley/web/render/picture/display"
)

func moment(t testing.TB, name string, l poster.Options) *poster.Moment {
	t.Helper()
	script, ok := library.Script(name, catalog.Known())
	if !ok {
		t.Fatal(name)
	}
	m, err := poster.FindMoment(context.Background(), &script, l, poster.ServerBudget)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func decoded(t *testing.T, b []byte, err error) image.Image {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	i, err := png.Decode(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	return i
}

// TestEveryShapeIsWhereItBelongs compares pixels with the shapes of each view.
func TestEveryShapeIsWhereItBelongs(t *testing.T) {
	for _, part := range []string{"ring", "logs", "timeline"} {
		m := moment(t, "raft-leader-crash", poster.Options{Moment: "m3", View: part})
		d := m.Draw(640, 480)
		b, err := PNG(d, 640, 480, 2)
		picture := decoded(t, b, err)
		if picture.Bounds().Dx() != 1280 || picture.Bounds().Dy() != 960 {
			t.Errorf("%s: it is %v", part, picture.Bounds())
		}
		probed, inked, texts := 0, 0, 0
		for _, s := range d.Shapes {
			var x, y float64
			var ink display.RGBA
			switch o := s.Operands; {
			case s.Op == display.OpCircle && o[2] > 3:
				x, y, ink = o[0], o[1]+o[2]-2, s.Style.Fill // near the edge, clear of the text
			case s.Op == display.OpRect:
				x, y, ink = o[0]+o[2]/2, o[1]+o[3]-2, s.Style.Fill
			case s.Op == display.OpLine && s.Style.Width >= 1.5:
				x, y, ink = (o[0]+o[2])/2, (o[1]+o[3])/2, s.Style.Stroke
			case s.Op == display.OpLabel:
				texts++
			}
			if ink&0xFF != 0xFF || s.Alpha != 1 { // The color of a translucent shape depends on what is behind it.
				continue
			}
			probed++
			if color.NRGBAModel.Convert(picture.At(int(2*x), int(2*y))) == withAlpha(ink, 1) {
				inked++
			}
		}
		if probed < 4 || inked < probed/2 || texts < 5 { // Some shapes are covered by later ones.
			t.Errorf("%s: %d of %d shapes have their color; %d texts", part, inked, probed, texts)
		}
	}
}

// TestCard checks the preview picture of a run, with any title.
func TestCard(t *testing.T) {
	m := moment(t, "raft-leader-crash", poster.Options{Moment: "m3"})
	card := func(title string) string {
		t.Helper()
		m.Title = title
		b, err := Card(m, "Raft")
		if size := decoded(t, b, err).Bounds(); size.Dx() != CardWidth || size.Dy() != CardHeight {
			t.Errorf("the card is %v", size)
		}
		return string(b)
	}
	plain := card("Raft")
	if plain == card("The leader crashes") {
		t.Error("the title is not on the card")
	}
	for _, title := range []string{"", "\U0010fffd\U0010fffd"} { // no font has this character
		if card(title) != plain {
			t.Errorf("%q does not give way to a title that can be read", title)
		}
	}
	card(strings.Repeat("W", 120))
	card(strings.Repeat("很长的标题，", 20))
}

func TestWrap(t *testing.T) {
	var w textDrawer
	most := w.measureText("one two t", 20, typeface{})
	for text, want := range map[string]string{"one two three": "one two|three", "": "", "one": "one"} {
		if got := strings.Join(w.wrap(text, 20, typeface{}, most), "|"); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	long := strings.Repeat("mi", 40)
	lines := w.wrap(long, 20, typeface{}, most)
	for _, line := range lines {
		if w.measureText(line, 20, typeface{}) > most {
			t.Errorf("%q is too wide", line)
		}
	}
	if strings.Join(lines, "") != long {
		t.Errorf("of %q there is %q", long, lines)
	}
}

func BenchmarkCard(b *testing.B) {
	m := moment(b, "raft-leader-crash", poster.Options{Moment: "m3"})
	for b.Loop() {
		if _, err := Card(m, "Raft"); err != nil {
			b.Fatal(err)
		}
	}
}

func TestContinuedLabelIgnoresItsEstimatedPlace(t *testing.T) {
	pixels := func(x float64, continues bool) []byte {
		var l display.List
		l.Begin()
		style := display.Style{Fill: display.Opaque(0), FontSize: 12}
		l.Label(style, 5, 15, "head")
		style.Continues = continues
		l.Label(style, x, 15, "tail")
		c := newCanvas(120, 20, display.Opaque(0xffffff))
		c.drawShapes(l.Shapes(), 0, 0, 1)
		return c.image.Pix
	}
	if got := pixels(80, true); !bytes.Equal(got, pixels(60, true)) || bytes.Equal(got, pixels(5, false)) {
		t.Error("the tail does not follow the head")
	}
}
