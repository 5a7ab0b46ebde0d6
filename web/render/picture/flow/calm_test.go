package flow_test

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/internal/tier"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/scene"
	"parley/web/render/presenter"
	"parley/web/render/text/rounds"
)

// screens has the size of the flow on a phone, a laptop and a desktop.
var screens = []display.Point{{X: 390, Y: 365}, {X: 941, Y: 395}, {X: 993, Y: 640}}

// linesOf returns what stands above the fold on the page.
func linesOf(shapes []display.Shape) (lines []string) {
	for _, s := range shapes {
		if slices.Contains(s.Attributes, "flow-round") {
			lines = append(lines, s.Attributes[slices.Index(s.Attributes, "aria-label")+1])
		}
	}
	return lines
}

// checkAtRest checks that each line is also in the story of the whole run so far, and that no arrow starts at the fold.
func checkAtRest(t *testing.T, shapes []display.Shape, s view.Scene) {
	t.Helper()
	s.IsStill, s.FlowDetail = true, "rounds"
	whole := scene.Describe("flow", &s, 900, 4000)
	for _, line := range linesOf(shapes) {
		// The rest of a run of faults, or of similar rounds, may be below the fold.
		for part := range strings.SplitSeq(line, " · ") {
			if !strings.Contains(whole, part) && !strings.Contains(line, " more ") {
				t.Errorf("at %v, %q is outdated: %s", s.Cursor.T, line, whole)
			}
		}
	}
	foldY := -1.
	for _, shape := range shapes {
		if shape.Op == display.OpClip && linesOf(shapes) != nil {
			foldY = shape.Operands[1]
		}
		if shape.Op == display.OpCircle && shape.Operands[1] == foldY {
			t.Errorf("at %v, an arrow starts at the fold: %s", s.Cursor.T, textOf(shapes))
		}
	}
}

// journey plays what a visitor tries first: send, crash, restart, split, send, heal. It returns the run, and the moment
// before each next action.
func journey(t *testing.T, engine string, seed int) (run *view.Run, rests []consensus.Time) {
	script, at := fmt.Sprintf("engine %s\nnodes 5\nseed %d\n", engine, seed), 1000*ms
	var crashed string
	for _, action := range []string{"request c1: set x 1", "crash A", "restart C", "partition A B", "request c1: set y 2", "heal all"} {
		run = viewtest.Open(t, script).Until(at).Run
		leader := consensus.NodeID(1)
		for _, id := range run.Leaders(run.Head()).Members() {
			leader = id
		}
		names := strings.NewReplacer("A", fmt.Sprintf("n%d", leader), "B", fmt.Sprintf("n%d", leader%5+1), "C", crashed)
		crashed = names.Replace("A")
		script += fmt.Sprintf("at %dms %s\n", at/ms, names.Replace(action))
		at += 1000 * ms
		rests = append(rests, at-ms)
	}
	return viewtest.Open(t, script).Until(at).Run, rests
}

func TestSampledJourneysAreCalm(t *testing.T) {
	journeyCount, returnCounts := 0, make([]int, len(screens))
	for _, engine := range []string{"multipaxos", "raft"} {
		for _, seed := range tier.Sample([]int{1}, []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}) {
			run, rests := journey(t, engine, seed)
			journeyCount++
			for i, size := range screens {
				t.Run(fmt.Sprint(engine, "/", seed, "/", size.Y), func(t *testing.T) {
					returnCounts[i] += checkPlayback(t, run, size, rests)
				})
			}
		}
	}
	// An old line still returns if the newer ones shrink, as when a failure joins a streak.
	t.Logf("in %d journeys, old lines return %v times", journeyCount, returnCounts)
	if slices.Max(returnCounts) > journeyCount/3 {
		t.Error("that is too often")
	}
}

func TestTheDuelIsCalm(t *testing.T) {
	for _, script := range []string{duel, playback.FirstDecision().String()} {
		for _, size := range screens {
			if checkPlayback(t, viewtest.Open(t, script).Until(900*ms).Run, size, []consensus.Time{900 * ms}) > 0 {
				t.Errorf("an old line returns at %v", size)
			}
		}
	}
}

func TestSampledEveryAlgorithmFoldsOnlyDownward(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		script := fmt.Sprintf("engine %s\npace 3/s\nat 700ms crash n2\nat 1200ms restart n2\nat 1600ms partition n1\nat 2200ms heal all", a.Protocol.Name)
		if _, folds := presenter.For(a.Protocol).(rounds.Presenter); folds {
			t.Run(a.Protocol.Name, func(t *testing.T) {
				run := viewtest.Open(t, script).Until(3000 * ms).Run
				for _, size := range tier.Sample(screens[:1], screens) {
					checkPlayback(t, run, size, []consensus.Time{690 * ms, 1190 * ms, 1590 * ms, 2190 * ms, 3000 * ms})
				}
			})
		}
	}
}

// checkPlayback plays a run up to each of its rests. Folded rows must stay folded, and seeking must draw the same.
// It returns how often an old line has returned.
func checkPlayback(t *testing.T, run *view.Run, size display.Point, rests []consensus.Time) (returnCount int) {
	var playing flow.Picture
	var before flow.Progress
	at := consensus.Time(0)
	for _, rest := range rests {
		for ; at < rest; at += 7 * ms {
			s := view.Scene{Run: run, Cursor: run.CursorAt(at), Motionless: true}
			shapes := draw(&playing, size.X, size.Y, s)
			now := playing.Progress()
			if now.Fold < before.Fold {
				t.Errorf("at %v, folded rows return: %s", at, textOf(shapes))
			}
			if now.TopStep < before.TopStep {
				returnCount++
			}
			if now != before && !reflect.DeepEqual(draw(new(flow.Picture), size.X, size.Y, s), shapes) {
				t.Errorf("at %v, seeking draws another picture than playing", at)
			}
			before = now
		}
		s := view.Scene{Run: run, Cursor: run.CursorAt(rest), Motionless: true}
		shapes := draw(&playing, size.X, size.Y, s)
		// A client that still retries can keep the cluster busy.
		if lastStep := run.Event(playing.Progress().LastEvent).T; rest-lastStep > 50*ms {
			checkAtRest(t, shapes, s)
		}
	}
	return returnCount
}

func TestARoundThatContinuesIsOnlyNamed(t *testing.T) {
	for _, script := range []string{duel, "engine multipaxos\n" + failover, failover} {
		run, namedCount := viewtest.Open(t, script).Until(400*ms).Run, 0
		for at := ms; at < 400*ms; at += ms {
			shapes := draw(new(flow.Picture), 390, 300, view.Scene{Run: run, Cursor: run.CursorAt(at), Motionless: true})
			for _, line := range linesOf(shapes) {
				if !strings.Contains(line, "continues below") {
					continue
				}
				namedCount++
				if regexp.MustCompile(`\d of \d|wins|leads|fails|chosen|committed`).MatchString(line) {
					t.Errorf("at %v: %q", at, line)
				}
			}
		}
		if namedCount == 0 {
			t.Errorf("no round continues below the fold in\n%s", script)
		}
	}
}

func TestStillsCutNoRound(t *testing.T) {
	for _, file := range []string{"raft-minority.txt", "multipaxos-new-leader.txt", "synod-duelling.txt"} {
		run, end := viewtest.Play(t, readScenario(t, file))
		for h := 400.; h < 1200; h += 40 {
			s := scene.Still(run, run.CursorAt(end))
			shapes, _ := drawStill(flow.Still{}, 900, h, s)
			foldY := -1.
			for _, shape := range shapes {
				if shape.Op == display.OpClip {
					foldY = shape.Operands[1]
				}
				if shape.Op == display.OpCircle && shape.Operands[1] == foldY || strings.Contains(shape.Text, "continues") {
					t.Fatalf("%s at a height of %v: %s", file, h, textOf(shapes))
				}
			}
		}
	}
}

func TestALongStillKeepsItsFaults(t *testing.T) {
	s := sceneAt(t, "nodes 5\nclients 2\npace 1/s\nat 400ms crash n1\nat 400ms crash n2\nat 400ms crash n3", 20_000*ms)
	shapes, isWhole := drawStill(flow.Still{}, 900, 600, s)
	if got := textOf(shapes); !isWhole || !regexp.MustCompile(`N1 crashes.*more elections fail.*requests are given up`).MatchString(got) {
		t.Errorf("whole: %t, %s", isWhole, got)
	}
	_, h, _ := flow.Still{Detail: flow.Rounds}.Size(&s, 900, 600)
	shapes, _ = drawStill(flow.Still{}, 900, h-10, s)
	if got := textOf(shapes); !regexp.MustCompile(`repeated failures.*wins.*N1 crashes.*fail`).MatchString(got) {
		t.Errorf("a lower picture shows %s", got)
	}
}

func TestAStillIsDescribedAsDrawn(t *testing.T) {
	s := sceneAt(t, failover, 370*ms)
	s.IsStill = true
	for h, want := range map[float64]string{200: `^N1 wins.*N1 crashes.*y=2: on 4 of 5[^|]*$`, 480: `^N1 wins.*N2 wins.*append y=2`} {
		got := viewtest.Plain(scene.Describe("flow", &s, 900, h))
		if !regexp.MustCompile(want).MatchString(got) || strings.Contains(got, "append x=1") || h == 200 && strings.Contains(got, "append") {
			t.Errorf("at a height of %v: %s", h, got)
		}
	}
}

func TestOpeningALineCrownsNoDeadLeader(t *testing.T) {
	s := sceneAt(t, "at 1ms timeout n1\nat 200ms crash n1\nat 700ms request c1: set x 1\nat 800ms request c1: set y 2", 1000*ms)
	var p flow.Picture
	shapes := draw(&p, 941, 500, s)
	i := slices.IndexFunc(linesOf(shapes), func(line string) bool { return strings.Contains(line, "wins term 2") })
	if i < 0 || !p.Tap(pointsOf(t, shapes, "flow-round")[i]) {
		t.Fatalf("no line opens the election: %s", textOf(shapes))
	}
	if got := textOf(draw(&p, 941, 500, s)); !strings.Contains(got, "|N1|down|") {
		t.Errorf("the heads show %s", got)
	}
}
