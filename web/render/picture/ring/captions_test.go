package ring_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/internal/tier"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/picture/scene/scenetest"
)

var phoneAndLaptop = []figureKind{{"ring", 360}, {"ring", 720}}

// A drawnTally is what a tally paints.
type drawnTally struct {
	name     string
	parts    []display.Box
	hasBoxes bool
}

// talliesAndSigns reads the tallies from a drawing, and the marks and pills of its messages and the bars of its cuts.
func talliesAndSigns(t *testing.T, p *cluster.Picture, c captioned) (tallies []drawnTally, signs []display.Box) {
	t.Helper()
	const markRadiusMax = 8
	danger := display.PageTheme(false).Danger

	depth, isTally := 0, false
	for _, s := range scenetest.Shapes(t, p, c.w, c.h, c.scene) {
		o := s.Operands
		switch {
		case s.Op == display.OpGroup:
			depth++
			if isTally = slices.Contains(s.Attributes, "quorum"); isTally {
				tallies = append(tallies, drawnTally{name: s.Attributes[slices.Index(s.Attributes, "aria-label")+1]})
			}
		case s.Op == display.OpUngroup:
			depth--
			isTally = false
		case isTally && s.Op == display.OpRect:
			q := &tallies[len(tallies)-1]
			q.parts, q.hasBoxes = append(q.parts, display.Box{X: o[0], Y: o[1], W: o[2], H: o[3]}), true
		case isTally && s.Op == display.OpLabel:
			q := &tallies[len(tallies)-1]
			q.parts = append(q.parts, inkOf(&s))
		case depth > 0: // messages and links are in no group
		case s.Op == display.OpRect:
			signs = append(signs, display.Box{X: o[0], Y: o[1], W: o[2], H: o[3]})
		case s.Op == display.OpCircle && o[2] <= markRadiusMax:
			signs = append(signs, display.BoxAround(display.Pt(o[0], o[1]), display.Pt(2*o[2], 2*o[2])))
		case s.Op == display.OpLine && s.Style.Stroke == danger && s.Style.Width == 2:
			signs = append(signs, display.Box{X: min(o[0], o[2]), Y: min(o[1], o[3]), W: max(o[0]-o[2], o[2]-o[0]), H: max(o[1]-o[3], o[3]-o[1])})
		}
	}
	return tallies, signs
}

// expectFreeView checks that no tally covers a sign, and that none has given up its boxes for that. It returns how many
// tallies would cover one if they knew nothing of the captions.
func expectFreeView(t *testing.T, stills []captioned) (moved int) {
	t.Helper()
	covers := func(q drawnTally, signs []display.Box) bool {
		return slices.ContainsFunc(q.parts, func(part display.Box) bool { return slices.ContainsFunc(signs, part.Overlaps) })
	}
	for _, c := range stills {
		tallies, signs := talliesAndSigns(t, new(cluster.Picture), c)
		c.scene.Captions = nil
		usual, usualSigns := talliesAndSigns(t, new(cluster.Picture), c)
		for i, q := range tallies {
			if covers(q, signs) {
				t.Errorf("%s: %q covers a message or a cut", c.name, q.name)
			}
			if usual[i].hasBoxes && !q.hasBoxes {
				t.Errorf("%s: %q has lost its boxes", c.name, q.name)
			}
			if covers(usual[i], usualSigns) {
				moved++
			}
		}
	}
	return moved
}

func TestExtendedNoTallyCoversAMessageOrACutInTheBuiltInScenarios(t *testing.T) {
	tier.Extended.Require(t)
	var stills []captioned
	for _, e := range library.All() {
		_, text, _ := library.Find(e.Name)
		for _, c := range stillsIn(t, phoneAndLaptop, e.Name, text) {
			stills = append(stills, c)
			if pointed := scene.Emphasized(c.scene, *c.scene.Captions); pointed != c.scene {
				stills = append(stills, captioned{c.name + " with its bold names", c.w, c.h, pointed})
			}
		}
	}

	moved := expectFreeView(t, stills)
	t.Logf("%d tallies have made way in %d pictures", moved, len(stills))
	if moved == 0 {
		t.Error("no tally was in the way, so the test sees no signs")
	}
}

const leaderLetsGo = `nodes 5
clients 1
latency 10ms jitter 0ms
option pre-vote on
option check-quorum on
at 0s timeout n1
at 200ms crash n5
at 200ms cut n1 <> n3 n4
at 260ms request c1 via n1: set x 1
at 345ms mark N1 steps down.
at 550ms mark Now N2 times out too, and asks for pre-votes.
at 590ms mark N2 leads term 2.
`

func TestThreeTalliesLeaveTheCutsAndMessagesFree(t *testing.T) {
	if expectFreeView(t, stillsIn(t, phoneAndLaptop, "the leader lets go", leaderLetsGo)) == 0 {
		t.Error("no tally was in the way")
	}
}

func TestTalliesStayWhenTheRunReachesACaption(t *testing.T) {
	for _, c := range stillsIn(t, phoneAndLaptop, "the leader lets go", leaderLetsGo) {
		var p cluster.Picture
		atRest, _ := talliesAndSigns(t, &p, c)

		// Only the time differs, so the tallies are the same.
		c.scene.Frontier = consensus.Second
		c.scene.Cursor.T -= consensus.Millisecond
		before, _ := talliesAndSigns(t, &p, c)
		scenetest.Expect(t, c.name, fmt.Sprint(before), fmt.Sprint(atRest))
	}
}

func TestALeaderThatHasSteppedDownIsAFollower(t *testing.T) {
	c := stillsIn(t, phoneAndLaptop, "the leader lets go", leaderLetsGo)[0]
	d := new(cluster.Picture).Prepare(nil, c.w, c.h, &c.scene)
	n := d.State.Node(1)
	scenetest.Expect(t, "the label of N1", d.ActivityText(n, d.Run.Role(n.Role)), "follower")
}
