package page_test

import (
	"runtime"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/cputime"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/scrubber"
	"parley/web/render/picture/timeline"
)

// longRuns are incidents of real length, with about a million events each.
var longRuns = []struct{ name, script string }{
	{"etcd", `preset etcd
		nodes 5
		clients 4
		pace 5/s
		for 1800s
		at 10ms timeout n1
		at 1700s crash n1
		at 1700s crash n2
		at 1700s crash n3
		at 1730s restart n1`},
	{"kafka", `engine kafka
		machine topic
		nodes 4
		clients 3
		pace 5/s
		for 1800s
		at 600s crash n2
		at 660s restart n2`},
	{"redis", `engine redis
		nodes 6
		clients 3
		pace 5/s
		for 1500s
		at 400s crash n4
		at 460s restart n4`},
	{"quorum", `engine quorum
		nodes 5
		clients 4
		pace 20/s
		for 1200s
		at 600s crash n2
		at 660s restart n2`},
}

// A run can have sim.EventsMax events, and must fit the memory of a phone.
func TestAnEventTakesAtMost150Bytes(t *testing.T) {
	for _, long := range longRuns {
		// A part of the run is enough. It costs more per event than all of it, because its checkpoints are closer together.
		cost := showWholeRun(t, long.script, parseLongRun(t, long.script).Duration/2)
		if cost.events < 100_000 || cost.liveBytes > 150*cost.events {
			t.Errorf("%s: %d events take %d bytes each", long.name, cost.events, cost.liveBytes/cost.events)
		}
	}
}

// BenchmarkWholeRun measures what a long run costs the page and its worker together: live bytes per event, and CPU time as
// a multiple of that of the World alone, with its invariants. The aims are 150 bytes, and a ratio of 2 in WebAssembly.
func BenchmarkWholeRun(b *testing.B) {
	for _, long := range longRuns {
		b.Run(long.name, func(b *testing.B) {
			script := parseLongRun(b, long.script)
			var worldTime, pageTime float64
			var cost runCost
			for b.Loop() {
				worldTime += timeWorld(b, script)
				cost = showWholeRun(b, long.script, script.Duration)
				pageTime += cost.seconds
			}

			eventCount := float64(b.N * cost.events)
			b.ReportMetric(float64(cost.events), "events")
			b.ReportMetric(float64(cost.liveBytes/cost.events), "live-B/event")
			b.ReportMetric(1e6*worldTime/eventCount, "world-µs/event")
			b.ReportMetric(1e6*pageTime/eventCount, "page-µs/event")
			b.ReportMetric(pageTime/worldTime, "ratio")
		})
	}
}

func parseLongRun(t testing.TB, text string) scenario.Script {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return script
}

// timeWorld returns the CPU seconds that a script takes in a World that keeps no events.
func timeWorld(t testing.TB, script scenario.Script) float64 {
	t.Helper()
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(config)
	if err == nil {
		err = w.Schedule(script.Actions)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.Mute()

	runtime.GC()
	start := cputime.Seconds()
	w.RunUntil(script.Duration, 0)
	return cputime.Seconds() - start
}

// runCost is what a page and its worker have spent on a run.
type runCost struct {
	events, liveBytes int
	seconds           float64 // of CPU time
}

// showWholeRun lets a page compute a script up to a time, and check all responses. After each batch of events, it renders
// the components, and draws the scrubber, the overview and the story of all that has arrived.
func showWholeRun(t testing.TB, script string, until consensus.Time) runCost {
	t.Helper()
	p := pagetest.PausedAt(t, script, 0)
	p.ShowTab(workspace.TabTimeline)
	side := p.Side()
	overview, bar, list := &timeline.Timeline{EventIndex: new(timeline.EventIndex)}, new(scrubber.Scrubber), new(display.List)
	story := new(flow.Lines)
	bytesBefore := liveBytes()

	start := cputime.Seconds()
	for side.Head.Time < until && side.Head.State == frame.Running {
		side.Advance(until)
		p.Pump()
		for !side.Run.AllResponsesChecked() {
			side.RequestVerdict()
			p.Pump()
		}

		p.Player.ShowAsLatest(side.Head.Time)
		p.Screen()
		scene := p.Scene(side)
		scene.TimelineStart, scene.TimelineSpan, scene.TimelineScale = 0, until, nil
		list.Begin()
		overview.Draw(list, 900, 400, &scene)
		bar.Draw(list, 900, 40, &scene)
		story.Draw(list, 400, 300, &scene)
	}
	cost := runCost{events: side.Run.Len(), seconds: cputime.Seconds() - start}

	cost.liveBytes = liveBytes() - bytesBefore
	runtime.KeepAlive(p)
	runtime.KeepAlive(overview)
	runtime.KeepAlive(story)
	return cost
}

func liveBytes() int {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}
