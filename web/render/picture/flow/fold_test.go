package flow_test

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
)

const failover = `nodes 5
at 1ms timeout n1
at 100ms request c1 via n1: set x 1
at 200ms crash n1
at 210ms timeout n2
at 300ms request c1 via n2: set y 2
`

func TestLinesAndBandsAreInOrder(t *testing.T) {
	want := regexp.MustCompile(`^N1 wins.*x=1.*N1 crashes.*N2 wins.*append y=2.*commits y=2`)
	for _, width := range []float64{390, 1000} {
		got := textOf(draw(new(flow.Picture), width, 480, sceneAt(t, failover, 370*ms)))
		if !want.MatchString(got) || strings.Contains(got, "append x=1") {
			t.Errorf("at a width of %v: %s", width, got)
		}
	}
}

func TestOpeningTheFold(t *testing.T) {
	s := sceneAt(t, failover, 370*ms)
	var p flow.Picture
	folded := draw(&p, 1000, 480, s)
	for want, open := range map[string]func() bool{
		"append x=1": func() bool { return p.Tap(pointsOf(t, folded, "flow-round")[1]) },
		"append y=2": func() bool { return !p.Scroll(0, 1) && p.Scroll(0, -1) },
	} {
		if !open() {
			t.Fatalf("nothing opens %q", want)
		}
		got := draw(&p, 1000, 480, s)
		if !strings.Contains(textOf(got), want) || pointsOf(t, got, "flow-round") != nil {
			t.Errorf("want %q and no lines in %s", want, textOf(got))
		}
		if !p.Tap(pointsOf(t, got, "flow-latest")[0]) || !reflect.DeepEqual(draw(&p, 1000, 480, s), folded) {
			t.Fatal("the button does not fold the rounds again")
		}
	}
}

func TestSelectionFreezesTheFold(t *testing.T) {
	var p flow.Picture
	late := sceneAt(t, failover, 370*ms)
	early := late
	early.Cursor = late.Run.CursorAt(160 * ms)
	at := pointsOf(t, draw(&p, 1000, 380, early), "flow-steps")[0]
	late.Selected = p.Pick(at, 0)
	if got := draw(&p, 1000, 380, late); p.Pick(at, 0) != late.Selected || pointsOf(t, got, "flow-latest") == nil {
		t.Errorf("the selected step has moved: %s", textOf(got))
	}
	late.Selected = view.Pick{}
	if !reflect.DeepEqual(draw(&p, 1000, 380, late), draw(new(flow.Picture), 1000, 380, late)) {
		t.Error("the picture stays frozen without a selection")
	}
}

func TestLessonsKeepTheirEvidence(t *testing.T) {
	s := sceneAt(t, failover, 290*ms)
	s.HidesAnswers = true
	if got := draw(new(flow.Picture), 1000, 300, s); pointsOf(t, got, "flow-round") != nil {
		t.Errorf("lines may give an answer away: %s", textOf(got))
	}
	for h := 300.; h < 700; h += 10 {
		s.Pointer.Nodes = consensus.SetOf()
		fits := strings.Contains(textOf(draw(new(flow.Picture), 1000, h-90, s)), "crashes")
		s.Pointer.Nodes = consensus.SetOf(1)
		got := textOf(draw(new(flow.Picture), 1000, h, s))
		if !strings.Contains(got, "crashes") || fits && strings.Contains(got, "N1 crashes") {
			t.Errorf("at a height of %v: %s", h, got)
		}
	}
}

func TestStillsFoldAsAsked(t *testing.T) {
	s := sceneAt(t, failover, 370*ms)
	for _, c := range []struct {
		still      flow.Still
		heightMax  float64
		has, lacks string
		isWhole    bool
	}{
		{flow.Still{}, 4000, "append x=1", "wins", true},
		{flow.Still{}, 480, "N1 wins.*append y=2", "append x=1", true},
		{flow.Still{}, 200, "N1 wins.*y=2", "append", true},
		{flow.Still{}, 150, "y=2", "N1 wins", false},
		{flow.Still{Detail: flow.Messages}, 480, "append y=2", "wins", false},
		{flow.Still{Detail: flow.Rounds}, 4000, "N1 wins.*y=2", "append", true},
		{flow.Still{Detail: flow.Rounds, From: 205 * ms}, 4000, "^N2 wins", "crashes", true},
	} {
		shapes, isWhole := drawStill(c.still, 900, c.heightMax, s)
		got := textOf(shapes)
		if !regexp.MustCompile(c.has).MatchString(got) || strings.Contains(got, c.lacks) ||
			isWhole != c.isWhole || isWhole == strings.Contains(got, "Too long") {
			t.Errorf("%+v: whole: %t, %s", c, isWhole, got)
		}
	}
}

func TestOnlyCommittedEntriesAreSolid(t *testing.T) {
	const script = "at 1ms timeout n1\nat 100ms request c1 via n1: set x 1\nat 200ms partition n1 n2 | n3 n4 n5\nat 201ms request c1 via n1: set y 2"
	shapes, _ := drawStill(flow.Still{Detail: flow.Rounds}, 900, 600, sceneAt(t, script, 260*ms))
	bySolidity := map[bool]int{}
	for _, s := range shapes {
		if s.Op == display.OpRect && s.Operands[2] == s.Operands[3] && s.Operands[2] < 20 {
			bySolidity[s.Style.Fill == s.Style.Stroke]++
		}
	}
	if bySolidity[true] != 5 || bySolidity[false] != 2 {
		t.Errorf("got %v, want 5 solid squares and 2 hollow ones", bySolidity)
	}
}

func TestASentenceIsOneRunOfText(t *testing.T) {
	for _, width := range []float64{390, 900} {
		shapes, _ := drawStill(flow.Still{Detail: flow.Rounds}, width, 600, sceneAt(t, failover, 90*ms))
		var p display.SVGPrinter
		for i := range shapes {
			p.PrintShape(&shapes[i])
		}
		if !regexp.MustCompile(`N1 wins[^<]*<tspan[^>]*"400"> 3[^<]*</tspan></text>`).MatchString(p.String()) {
			t.Errorf("at a width of %v: %s", width, p.String())
		}
	}
}

func TestOnlyStillsWithMessagesHaveAFocus(t *testing.T) {
	s := sceneAt(t, "nodes 9\nat 1ms timeout n2", 90*ms)
	for detail, want := range map[flow.Detail]bool{flow.Messages: true, flow.Rounds: false} {
		shapes, _ := drawStill(flow.Still{Detail: detail}, 900, 600, s)
		if got := textOf(shapes); strings.Contains(got, "Too many") != want || strings.Contains(got, "Too long") {
			t.Errorf("detail %d: %s", detail, got)
		}
	}
}

func TestStillShowsWhatFollowsItsLastBand(t *testing.T) {
	const script = `engine raft
nodes 3
clients 2
seed 1
latency 10ms jitter 0s disk 1ms patience 10s
option election-timeout-min 10s
option election-timeout-max 20s
option heartbeat 100ms
option read-index on
at 10ms timeout n1
at 60ms request c1 via n1: set x old
at 140ms request c2 via n1: get x
at 200ms partition n1
at 210ms timeout n2
at 260ms request c1 via n2: set x new
at 340ms request c2 via n1: get x
at 400ms heal all
`
	shapes, _ := drawStill(flow.Still{}, 900, 600, sceneAt(t, script, 560*ms))
	if got := textOf(shapes); !regexp.MustCompile(`N1 wins.*heals.*steps down`).MatchString(got) {
		t.Errorf("the old leader does not step down: %s", got)
	}
}

func TestAnOutlinedStillCutsNoArrow(t *testing.T) {
	s := sceneAt(t, "engine tendermint\nnodes 4\nclients 1\nat 100ms request c1 via n1: set t 1\nat 600ms partition n1 n2\n"+
		"at 700ms request c1 via n1: set t 2\nat 1600ms heal all", 2500*ms)
	s.IsStill = true
	for h := 400.; h < 1200; h += 80 {
		shapes, _ := drawStill(flow.Still{}, 900, h, s)
		foldY := -1.
		for _, shape := range shapes {
			if shape.Op == display.OpClip {
				foldY = shape.Operands[1]
			}
			if shape.Op == display.OpCircle && shape.Operands[1] == foldY {
				t.Fatalf("at a height of %v, an arrow starts at the fold: %s", h, textOf(shapes))
			}
		}
	}
}

func TestRewindingAndSelectingInOneFrame(t *testing.T) {
	late := sceneAt(t, failover, 370*ms)
	early := late
	early.Cursor = late.Run.CursorAt(30 * ms)
	want := textOf(draw(new(flow.Picture), 1000, 380, early))

	var p flow.Picture
	draw(&p, 1000, 380, late)
	early.Selected = view.Pick{Message: 1}
	if got := textOf(draw(&p, 1000, 380, early)); got != want {
		t.Errorf("the picture shows %s, want %s", got, want)
	}
}
