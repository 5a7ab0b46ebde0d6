package scene

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene/scenetest"
)

// writes returns the script of a run whose logs get a no-op and then a write every 100 ms.
func writes(nodeCount, writeCount int) string {
	script := fmt.Sprintf("nodes %d\nclients 1\nat 1ms timeout n1\n", nodeCount)
	for i := 1; i <= writeCount; i++ {
		script += fmt.Sprintf("at %dms request c1 via n1: set x %d\n", 100*i, i)
	}
	return script
}

// drawLogs returns the texts in the logs of a figure at the end of the run, and whether some of the logs are out of view.
func drawLogs(t *testing.T, run *view.Run, f *Figure, width int) (labels []string, isScrolled bool) {
	t.Helper()
	sections := f.sections(width)
	box := sections[slices.IndexFunc(sections, func(sec section) bool { return sec.part == "logs" })]

	var table logs.Logs
	for _, shape := range scenetest.Shapes(t, &table, box.w, box.h, Still(run, run.CursorAfter(run.Len()))) {
		if shape.Text != "" {
			labels = append(labels, shape.Text)
		}
	}
	return labels, table.Scroll(-1, 0)
}

func TestOnAPhoneTheLogsGiveRoomToTheRing(t *testing.T) {
	for _, c := range []struct{ nodeCount, ring, figure int }{{3, 242, 521}, {4, 246, 557}, {5, 250, 593}, {7, 274, 689}} {
		f := Figure{View: "ring,logs", NodeCount: c.nodeCount}
		if _, h := f.RingSize(358); int(h) != c.ring || f.Height(358) != c.figure {
			t.Errorf("%d nodes: the ring has %v of %d pixels, want %d of %d", c.nodeCount, h, f.Height(358), c.ring, c.figure)
		}

		run := scenetest.Simulate(t, writes(c.nodeCount, 1), consensus.Second)
		if labels, _ := drawLogs(t, run, &f, 358); !slices.Contains(labels, "leader") {
			t.Errorf("%d nodes: the rows are too low for a role: %q", c.nodeCount, labels)
		}
	}
}

func TestLogsOfUpToFiveEntriesAreSeenWhole(t *testing.T) {
	for _, nodeCount := range []int{3, 5, 7} {
		for writeCount := range 5 {
			run := scenetest.Simulate(t, writes(nodeCount, writeCount), consensus.Second)
			f := FigureOf(run, nil, "ring,logs", false /* canAct */)
			f.FitLogs(run, nil, consensus.Second)

			for _, width := range []int{358, 640} {
				labels, isScrolled := drawLogs(t, run, &f, width)
				if isScrolled || !slices.Contains(labels, "no-op") {
					t.Errorf("%d nodes, %d writes, %d pixels: the logs read %q", nodeCount, writeCount, width, labels)
				}
			}
		}
	}
}

func TestTheRingGetsTheWidthThatTheLogsDoNotNeed(t *testing.T) {
	const ms = consensus.Millisecond
	const overwrite = "nodes 3\nclients 1\nat 1ms timeout n1\nat 90ms partition n1\nat 100ms request c1 via n1: set x 1\n" +
		"at 110ms timeout n2\nat 200ms heal all\n"
	for _, c := range []struct {
		name, script, view string
		end                consensus.Time
		want               float64
	}{
		{"two entries", writes(3, 1), "ring,logs", 900 * ms, 429},
		{"three entries", writes(3, 2), "ring,logs", 900 * ms, 371},
		{"five entries", writes(3, 4), "ring,logs", 900 * ms, 320},
		{"entries after the end", writes(3, 4), "ring,logs", 190 * ms, 429},
		{"no end", writes(3, 1), "ring,logs", 0, 320},
		{"a third part", writes(3, 1), "ring,logs,feed", 900 * ms, 320},
		{"a long command", writes(3, 0) + "at 100ms request c1: set president washington\n", "ring,logs", 900 * ms, 320},
		{"a remark on an entry", overwrite, "ring,logs", 900 * ms, 320},
	} {
		run := scenetest.Simulate(t, c.script, consensus.Second)
		markers := []scenario.Marker{{At: 300 * ms}}
		f := FigureOf(run, markers, c.view, false /* canAct */)
		f.FitLogs(run, markers, c.end)
		if got, _ := f.RingSize(640); got != c.want {
			t.Errorf("%s: the ring is %v pixels wide, want %v", c.name, got, c.want)
		}
	}
}

func TestALogThatHasScrolledAwayDoesNotLookEmpty(t *testing.T) {
	script := strings.Replace(writes(3, 8), "at 200ms", "at 190ms crash n3\nat 200ms", 1)
	run := scenetest.Simulate(t, script, consensus.Second)
	f := FigureOf(run, nil, "ring,logs", false /* canAct */)
	for _, width := range []int{358, 640} {
		if labels, _ := drawLogs(t, run, &f, width); !slices.Contains(labels, "← 1–2") {
			t.Errorf("%d pixels: nothing stands for the two entries of N3: %q", width, labels)
		}
	}
}
