package ring_test

import (
	"flag"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"

	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
)

var update = flag.Bool("update", false, "write the figures of web/app/shell/ring.html anew")

// still returns a static picture of web/app/shell/ring.html. The page shows it until the
// painters draw: a ring of five nodes before anything has happened, with the same layout as the
// ring, so that nothing jumps. The style sheet has its colors.
func still(name string, w, h float64) string {
	l := newLayout(w, h, 5, 1)
	var b strings.Builder
	n := func(v float64) string { return strconv.FormatFloat(v, 'f', 1, 64) }
	line := func(parts ...string) {
		b.WriteString(strings.Join(parts, "") + "\n")
	}
	left, top, right, bottom := l.Nodes[4].X, l.Nodes[0].Y, l.Nodes[1].X, l.Nodes[2].Y // the style sheet places this box
	// Positions are percentages of that box, so that the ring can change its proportions while its discs stay round.
	at := func(x, y string, p display.Point) string {
		return " " + x + `="` + n(100*(p.X-left)/(right-left)) + `%" ` + y + `="` + n(100*(p.Y-top)/(bottom-top)) + `%"`
	}
	line(`<svg class="static `, name, `" aria-hidden="true">`)
	for i, p := range l.Nodes {
		for _, q := range l.Nodes[i+1:] {
			line(`<line`, at("x1", "y1", p), at("x2", "y2", q), `/>`)
		}
	}
	size := display.Clamp(math.Round(l.NodeRadius*.56), 12, 24)
	for i, p := range l.Nodes {
		center, remaining := at("cx", "cy", p), []float64{86, 63, 74, 93, 70}[i]
		line(`<circle class="gap"`, center, ` r="`, n(l.NodeRadius+cluster.ArcGap), `"/><circle class="disc"`, center, ` r="`, n(l.NodeRadius), `"/>`)
		line(`<circle class="arc"`, center, ` r="`, n(l.NodeRadius+cluster.ArcGap), `" pathLength="100" stroke-dasharray="`, n(remaining), " ", n(100-remaining), `" stroke-dashoffset="25"/>`)
		line(`<text class="name"`, at("x", "y", p), ` dy=".36em" font-size="`, strconv.Itoa(int(size)), `">N`, strconv.Itoa(i+1), `</text>`)
	}
	corner := l.Clients[0].Sub(display.Pt(l.ClientHalfSide, 1.5*l.ClientHalfSide))
	line(`<rect`, at("x", "y", corner), ` width="`, n(2*l.ClientHalfSide), `" height="`, n(3*l.ClientHalfSide), `" rx="4"/>`)
	return b.String() + "</svg>\n"
}

func TestFirstPaintIsWhereTheRingWillBe(t *testing.T) {
	const file = "../../../app/shell/ring.html"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Skip(err) // tests in a browser cannot read files outside their package
	}
	s := ""
	for _, size := range ring.FirstPictures {
		s += still(size.Name, size.W, size.H)
	}
	if s == string(page) {
		return
	}
	if !*update {
		t.Fatal("the figures in web/app/shell/ring.html are not where the ring draws its nodes; go test ./web/render/picture/ring -run FirstPaint -update mends them")
	}
	if err := os.WriteFile(file, []byte(s), 0o644); err != nil {
		t.Fatal(err)
	}
}
