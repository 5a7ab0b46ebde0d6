package page_test

import (
	"fmt"
	"testing"
	"time"

	"parley/consensus"
	"parley/web/app/components/panels"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scrubber"
	"parley/web/render/picture/timeline"
)

// BenchmarkLongRun compares a frame after ten minutes of a run with one after 3 s. A frame renders the components with one panel
// open, and paints the pictures that go with it. The ratio should stay below 1.2.
func BenchmarkLongRun(b *testing.B) {
	for _, engine := range []string{"raft", "multipaxos"} {
		for _, pace := range []int{0, 10} {
			b.Run(fmt.Sprintf("%s/pace=%d", engine, pace), func(b *testing.B) {
				script := fmt.Sprintf("engine %s\nnodes 5\nclients 2\npace %d/s\n", engine, pace)
				short := pagetest.PausedAt(b, script, 3*consensus.Second)
				long := pagetest.PausedAt(b, script, 600*consensus.Second)
				pagetest.Expect(b, "the length of the run", long.Player.T(), 600*consensus.Second)

				for _, tab := range []workspace.Tab{
					workspace.TabLogs, workspace.TabEvents, workspace.TabTimeline, workspace.TabStore, workspace.TabInspect,
					workspace.TabClients, workspace.TabRules, workspace.TabCode, workspace.TabParameters,
				} {
					b.Run(string(tab), func(b *testing.B) { compareFrames(b, framesOf(short, tab), framesOf(long, tab)) })
				}
			})
		}
	}
}

// framesPerPlay is the number of frames in which framesOf plays half a second.
const framesPerPlay = 100

// compareFrames alternates between the two runs, so that a noisy machine slows both alike.
func compareFrames(b *testing.B, playShort, playLong func() time.Duration) {
	playShort() // the pictures index their run when they first see it
	playLong()

	var short, long time.Duration
	for b.Loop() {
		short += playShort()
		long += playLong()
	}
	b.ReportMetric(float64(long.Microseconds())/float64(b.N*framesPerPlay), "µs/frame")
	b.ReportMetric(float64(long)/float64(short), "ratio")
}

// framesOf returns a function that plays the last half second of a run, and returns how long the main thread has worked.
func framesOf(p *pagetest.Visitor, tab workspace.Tab) func() time.Duration {
	pictures := []picture.Picture{new(cluster.Picture), new(scrubber.Scrubber)}
	switch tab {
	case workspace.TabLogs:
		pictures = append(pictures, new(logs.Logs), new(flow.Lines), new(flow.Picture))
	case workspace.TabTimeline:
		pictures = append(pictures, &timeline.Timeline{EventIndex: new(timeline.EventIndex)})
	}
	p.Selection.ChooseNode(2)
	p.ShowTab(tab)

	var list display.List
	return func() (busy time.Duration) {
		for i := range consensus.Time(framesPerPlay) {
			start := time.Now()
			p.Player.Show(p.Player.End() - (framesPerPlay-i)*5*consensus.Millisecond)
			p.Tick(0)
			p.Screen()
			panels.Milestones(p.Workspace)
			s := p.Scene(p.Side())
			for _, drawn := range pictures {
				list.Begin()
				drawn.Draw(&list, 900, 400, &s)
			}
			busy += time.Since(start)

			p.Pump() // the worker's part
		}
		return busy
	}
}
