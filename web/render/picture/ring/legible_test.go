package ring_test

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// This file reads a finished drawing as a reader sees it. It measures texts in a real font, and knows nothing of the
// space that the layout has reserved for them.

// fontUnits is the size of the faces. It is large, so that rounding does not matter.
const fontUnits = 1000

var faces = map[bool]font.Face{false: newFace(goregular.TTF), true: newFace(gobold.TTF)} // by boldness

func newFace(file []byte) font.Face {
	f, err := opentype.Parse(file)
	if err != nil {
		panic(err)
	}
	face, err := opentype.NewFace(f, &opentype.FaceOptions{Size: fontUnits, DPI: 72})
	if err != nil {
		panic(err)
	}
	return face
}

// inkOf returns the box around the letters of a label.
func inkOf(label *display.Shape) display.Box {
	pixels := func(v fixed.Int26_6) float64 { return float64(v) / 64 * float64(label.Style.FontSize) / fontUnits }
	bounds, advance := font.BoundString(faces[label.Style.Bold], label.Text)
	x := label.Operands[0] - pixels(advance)*[...]float64{display.Start: 0, display.Middle: .5, display.End: 1}[label.Style.Align]
	size := bounds.Max.Sub(bounds.Min)
	return display.Box{X: x + pixels(bounds.Min.X), Y: label.Operands[1] + pixels(bounds.Min.Y), W: pixels(size.X), H: pixels(size.Y)}
}

// A reading is what a drawing of the ring shows.
type reading struct {
	nodes   []display.Point
	radius  float64
	texts   []seenText
	walls   [][]display.Point // their outlines
	tallies []seenTally
}

type seenText struct {
	display.Box
	text      string
	disc      consensus.NodeID // the node in whose disc it is written, or None
	isTag     bool             // it has a plate, which is attached to the bottom of a node
	isMessage bool             // it travels, and so passes walls and nodes
}

type seenTally struct {
	shape.Tally
	parts    []display.Box // its words and its boxes
	hasWords bool
}

// read draws the ring of a scene.
func read(s view.Scene, w, h float64) *reading {
	r := new(reading)
	var p cluster.Picture
	var l display.List
	l.Begin()
	p.Draw(&l, w, h, &s)
	d := p.Prepare(nil, w, h, &s)
	r.nodes, r.radius = d.Nodes, d.NodeRadius

	for _, q := range shape.Tallies(&s, d.State, strings.Clone) {
		if !q.IsFaded {
			r.tallies = append(r.tallies, seenTally{Tally: q})
		}
	}

	group, talliesSeen := "", 0
	shapes := l.Shapes()
	for i := range shapes {
		s := &shapes[i]
		switch s.Op {
		case display.OpGroup:
			group = s.Attributes[slices.Index(s.Attributes, "data-testid")+1]
		case display.OpUngroup:
			if group == "quorum" {
				talliesSeen++
			}
			group = ""
		case display.OpPoly:
			if s.Closed && s.Style.Stroke == d.Danger {
				r.walls = append(r.walls, pointsOf(s))
			}
		case display.OpRect:
			if group == "quorum" {
				q := &r.tallies[talliesSeen]
				q.parts = append(q.parts, display.Box{X: s.Operands[0], Y: s.Operands[1], W: s.Operands[2], H: s.Operands[3]})
			}
		case display.OpLabel:
			text := r.readLabel(s, group)
			r.texts = append(r.texts, text)
			if group == "quorum" && s.Style.Stroke != 0 {
				q := &r.tallies[talliesSeen]
				q.parts = append(q.parts, text.Box)
				q.hasWords = true
			}
		}
	}
	return r
}

func pointsOf(s *display.Shape) (points []display.Point) {
	for xy := range slices.Chunk(s.Operands, 2) {
		points = append(points, display.Pt(xy[0], xy[1]))
	}
	return points
}

func (r *reading) readLabel(s *display.Shape, group string) seenText {
	const tagReach = 15 // pixels below a disc

	// Outside the groups, only notes have an outline.
	text := seenText{Box: inkOf(s), text: s.Text, isMessage: group == "" && s.Style.Stroke == 0}
	for i, p := range r.nodes {
		if group == fmt.Sprint("labels-", i+1) && text.Center().DistanceTo(p) < r.radius {
			text.disc = consensus.NodeID(i + 1)
		}
		if below := s.Operands[1] - p.Y - r.radius; s.Operands[0] == p.X && below > 0 && below < tagReach && s.Style.Stroke == 0 {
			text.isTag, text.isMessage = true, false
		}
	}
	return text
}

// says reports whether a text contains some words.
func (r *reading) says(words string) bool {
	return slices.ContainsFunc(r.texts, func(t seenText) bool { return strings.Contains(t.text, words) })
}

// strokeReach is how near to the line of a rim or a wall a letter seems to touch it, in pixels.
const strokeReach = 2

// collisions lists the texts that lie on other text, on a wall, on another node or on their own rim.
func (r *reading) collisions() (all []string) {
	for i, a := range r.texts {
		for _, b := range r.texts[:i] {
			if bothTravel := a.isMessage && b.isMessage; a.Overlaps(b.Box) && !bothTravel {
				all = append(all, fmt.Sprintf("%q is on %q", a.text, b.text))
			}
		}
		if a.isMessage {
			continue
		}

		if slices.ContainsFunc(r.walls, a.touches) {
			all = append(all, fmt.Sprintf("%q is on a wall", a.text))
		}
		for k, p := range r.nodes {
			switch id := consensus.NodeID(k + 1); {
			case a.isTag && math.Abs(a.Center().X-p.X) < strokeReach:
			case id == a.disc && a.reachFrom(p) > r.radius-strokeReach:
				all = append(all, fmt.Sprintf("%q is on the rim of %v", a.text, id))
			case id != a.disc && a.DistanceTo(p) < r.radius+strokeReach:
				all = append(all, fmt.Sprintf("%q is on %v", a.text, id))
			}
		}
	}
	return all
}

// touches reports whether an outline crosses the text. The points of a wall are closer together than a text is high.
func (t *seenText) touches(outline []display.Point) bool {
	return slices.ContainsFunc(outline, func(p display.Point) bool { return t.DistanceTo(p) < strokeReach })
}

// reachFrom returns the distance from p to the farther end of the text's lower edge.
func (t *seenText) reachFrom(p display.Point) float64 {
	return math.Hypot(math.Abs(t.Center().X-p.X)+t.W/2, t.Y+t.H-p.Y)
}

// misplacedTallies lists the tallies that are clearly nearer to an outsider than to their own nodes.
func (r *reading) misplacedTallies() (all []string) {
	const tolerance = 8 // pixels
	for _, q := range r.tallies {
		distances := map[bool]float64{true: math.Inf(1), false: math.Inf(1)} // by whether the node is the tally's own
		for i, p := range r.nodes {
			isOwn := q.Nodes.Has(consensus.NodeID(i + 1))
			for _, part := range q.parts {
				distances[isOwn] = min(distances[isOwn], part.DistanceTo(p))
			}
		}
		if !q.IsRemark && distances[false]+tolerance < distances[true] {
			all = append(all, q.Text)
		}
	}
	return all
}

// missingTallies lists the tallies of which at most the shade is drawn.
func (r *reading) missingTallies() (all []string) {
	for _, q := range r.tallies {
		if len(q.parts) == 0 {
			all = append(all, q.Text)
		}
	}
	return all
}

// bareTallies lists the tallies that have boxes, but no words.
func (r *reading) bareTallies() (all []string) {
	for _, q := range r.tallies {
		if len(q.parts) > 0 && !q.hasWords {
			all = append(all, q.Text)
		}
	}
	return all
}
