package ring_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"codeberg.org/go-fonts/dejavu/dejavusans"
	"codeberg.org/go-fonts/dejavu/dejavusansbold"
	"golang.org/x/image/font"

	"parley/consensus/catalog/library"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

// widestFaces is DejaVu Sans, by boldness. It is the system's font on many Linux desktops, and wider than those elsewhere.
var widestFaces = map[bool]font.Face{false: newFace(dejavusans.TTF), true: newFace(dejavusansbold.TTF)}

// spanOf returns the left and right end of a label in the widest font. Chinese fonts are square.
func spanOf(label *display.Shape) (left, right float64) {
	ems := 0.
	for _, c := range label.Text {
		advance, isInFont := widestFaces[label.Style.Bold].GlyphAdvance(c)
		if isInFont {
			ems += float64(advance) / 64 / fontUnits
		} else {
			ems++
		}
	}
	width := ems * float64(label.Style.FontSize)
	left = label.Operands[0] - width*float64(label.Style.Align)/2
	return left, left + width
}

func middleOf(label *display.Shape) display.Point {
	left, right := spanOf(label)
	return display.Pt((left+right)/2, label.Operands[1]-.35*float64(label.Style.FontSize))
}

func boxOf(rect *display.Shape) display.Box {
	return display.Box{X: rect.Operands[0], Y: rect.Operands[1], W: rect.Operands[2], H: rect.Operands[3]}
}

// overflows lists the labels that leave the box on which they are written. A label with an outline stands free, and so does one
// on a plate in the color of the background.
func overflows(d display.Drawing) (found []string) {
	const tolerance = .5 // pixels; letters don't fill their advance
	var box display.Box
	for i := range d.Shapes {
		switch s := &d.Shapes[i]; {
		case s.Op == display.OpRect && (s.Style.Stroke != 0 || s.Style.Fill.WithAlpha(1) != d.Theme.Paper):
			box = boxOf(s)
		case s.Op == display.OpGroup || s.Op == display.OpUngroup || s.Op == display.OpCircle || s.Op == display.OpRect:
			box = display.Box{}
		case s.Op == display.OpLabel && s.Style.Stroke == 0 && !s.Style.Mono && box.DistanceTo(middleOf(s)) == 0:
			if left, right := spanOf(s); left < box.X-tolerance || right > box.X+box.W+tolerance {
				found = append(found, fmt.Sprintf("%q takes %.0f to %.0f of a box of %.0f", s.Text, left-box.X, right-box.X, box.W))
			}
		}
	}
	return found
}

// strays lists the labels of a ring's nodes that are not plainly nearest to their own node.
func strays(s view.Scene, w, h float64) (found []string) {
	const plainly = 1.05
	const badgeReach = 10 // pixels beyond the box to which it is attached
	var p cluster.Picture
	var l display.List
	l.Begin()
	p.Draw(&l, w, h, &s)
	nodes := p.Prepare(nil, w, h, &s).Nodes

	own := -1
	var boxes []display.Box // of that node
	for _, shape := range l.Shapes() {
		switch shape.Op {
		case display.OpGroup, display.OpUngroup:
			own, boxes = -1, nil
			if i := slices.IndexFunc(shape.Attributes, func(a string) bool { return strings.HasPrefix(a, "labels-") }); i >= 0 {
				number, _ := strconv.Atoi(strings.TrimPrefix(shape.Attributes[i], "labels-"))
				own = number - 1
			}
		case display.OpRect:
			boxes = append(boxes, boxOf(&shape))
		case display.OpLabel:
			at := middleOf(&shape)
			if i := slices.IndexFunc(boxes, func(b display.Box) bool { return b.DistanceTo(at) < badgeReach }); i >= 0 && shape.Style.Stroke == 0 {
				at = boxes[i].Center() // a reader sees the box as a whole
			}
			for other, node := range nodes {
				if own >= 0 && other != own && at.DistanceTo(node) < plainly*at.DistanceTo(nodes[own]) {
					found = append(found, fmt.Sprintf("%q of N%d is as near to N%d", shape.Text, own+1, other+1))
				}
			}
		}
	}
	return found
}

// wordyScript returns a run with words such as authors use.
func wordyScript(random *rand.Rand) string {
	words := []string{
		"primary", "db1", "MAINTENANCE", "WWW-Admin", "warehouse", "user:42", "1000000", "eu-west-2", "OK", "Mumbai", "bob@home",
		"balance", "80%", "主库", "北京机房", "库存=100", "Zoë", "commodore", "HOUND_DOG",
	}
	word := func() string { return words[random.IntN(len(words))] }
	names := []string{"Deployer", "Router", "MOM", "Warehouse", "客户端", "Bob", "WWW"}
	random.Shuffle(len(names), func(i, k int) { names[i], names[k] = names[k], names[i] })
	key, count := word(), 3+random.IntN(7)

	return fmt.Sprintf(`engine %s
nodes %d
clients 2
names %s %s
seed %d
for 1s
at 10ms timeout n1
at 100ms request c1 via n1: set %s %s
at 112ms mark On its way.
at 250ms request c2 via n1: set %s %s
at 350ms mark Written.
at 360ms partition n1
at 370ms crash n%d
at 380ms request c1 via n1: set %s %s
at 400ms mark Cut off.
at 900ms request c2 via n2: get %s
at 1s mark Read.
`, []string{"raft", "multipaxos"}[random.IntN(2)], count, names[0], names[1], random.IntN(1000), key, word(), word(), word(), count, key, word(), key)
}

// expectLegible draws stills at random sizes, down to the lowest ring of a phone.
func expectLegible(t *testing.T, random *rand.Rand, stills []captioned, sizesPerStill int) {
	t.Helper()
	firstPlaces := map[string]string{} // by fault
	for _, still := range stills {
		for range sizesPerStill {
			w, h := float64(280+random.IntN(620)), still.h
			if random.IntN(2) == 0 {
				h = float64(140 + random.IntN(400))
			}

			s := still.scene
			var found []string
			for _, part := range []string{"ring", "logs", "flow"} {
				for _, fault := range overflows(scene.Draw(part, s, w, h)) {
					found = append(found, part+": "+fault)
				}
			}
			if view.ResolveStage(s.Run, s.Stage) == "ring" {
				found = append(found, strays(s, w, h)...)
			}
			for _, fault := range found {
				firstPlaces[fault] = fmt.Sprintf("%s, drawn at %.0f × %.0f", still.name, w, h)
			}
		}
	}
	for _, fault := range slices.Sorted(maps.Keys(firstPlaces)) {
		t.Errorf("%s (%s)", fault, firstPlaces[fault])
	}
}

func TestAnAuthorsWordsAreLegibleAtAnyWidth(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	var stills []captioned
	for i := range 30 {
		stills = append(stills, stillsOf(t, fmt.Sprint("script ", i), wordyScript(random))...)
	}
	expectLegible(t, random, append(stills, tutorialStills(t)...), 2)
}

func TestBuiltInWordsAreLegibleAtAnyWidth(t *testing.T) {
	var stills []captioned
	for _, e := range library.All() {
		stills = append(stills, builtInStills(t, e.Name)...)
	}
	expectLegible(t, rand.New(rand.NewPCG(2, 0)), stills, 1)
}
