package pagetest

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/components"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/view"
)

// What the worker measures of a failover is what the page shows of the same run.
func TestTheWorkerMeasuresWhatThePageShows(t *testing.T) {
	served := 0
	for _, name := range []string{"raft", "multipaxos", "synod", "copying"} {
		p := open(t, nil)
		p.Player.OfferedAlgorithms = append(p.Player.OfferedAlgorithms, "copying")
		p.acted(func() { p.ChooseAlgorithm(name) })
		s := p.Side().Setup()
		s.Parameters[scenario.Pace] = 50_000
		for seed := range 12 {
			s.Seed = uint64(seed)
			var tried frame.Failover
			player.Ask(p.Side(), frame.MeasureFailover{Script: s.Text()}, func(f frame.Failover) { tried = f }, func(why string) { t.Fatal(why) })
			p.pump()
			p.acted(func() { p.OpenText(tried.Script) })
			p.Player.Goal = nil
			p.until("the end", func() bool {
				return p.Side().Head.Time > tried.CrashAt+max(0, tried.UntilResponse)+10*consensus.Millisecond
			})
			at := p.Side().Run.CursorAt(tried.CrashAt + max(0, tried.UntilResponse))
			m := p.Side().Run.Metrics(at)
			want := view.OutageOf(tried.UntilElection, tried.UntilLeader, tried.UntilRequest, tried.UntilResponse)
			if got := m.LastOutage(); got != want || m.FaultAt != tried.CrashAt {
				t.Errorf("%s, seed %d: the page shows %+v after %v, the trial %+v after %v", name, seed, got, m.FaultAt, want, tried.CrashAt)
			}
			if want.Served {
				served++
			}
		}
	}
	if served < 40 {
		t.Errorf("clients were served again in %d of 48 runs", served)
	}
}

func TestAHundredSeedsAreTriedInPieces(t *testing.T) {
	p := open(t, nil)
	p.until("a leader", p.leads)
	p.acted(p.ToggleCompare)
	p.ShowTab(page.TabCompare)
	view := func() components.Outages { return p.Screen().Comparison.Outages }
	if v := view(); v.StartLabel == "" || len(v.Plots) > 0 {
		t.Fatalf("at first: %+v", v)
	}
	p.Failovers.Start()
	for range 3 { // a seed each, and the page goes on
		for _, e := range p.engines {
			e.turn()
		}
	}
	if v := view(); !v.Running || v.FinishedSeeds == 0 || v.FinishedSeeds == v.TotalSeeds || v.ProgressText == "" || len(v.Plots) != 2 {
		t.Fatalf("in between: %+v", v)
	}
	p.Failovers.Stop()
	p.pump()
	some := view().FinishedSeeds
	if v := view(); v.Running || some == v.TotalSeeds || !strings.Contains(v.StartLabel, strconv.Itoa(some)) {
		t.Fatalf("stopped: %+v", v)
	}
	p.acted(p.Failovers.Start)
	v := view()
	if v.Running || v.FinishedSeeds != v.TotalSeeds || v.StartLabel != "" || v.Plots[0].MedianTime <= 0 || v.Plots[1].MedianTime <= 0 || strings.Count(v.Plots[0].DotsPath, "M") != v.TotalSeeds-v.Plots[0].UnservedRuns {
		t.Fatalf("at the end: %+v", v)
	}

	// A dot opens its run, shortly before the crash, and the others stay.
	dot := v.Plots[1].Plot.Dots[41]
	i := v.Plots[1].Nearest(float64(dot.X), float64(dot.Y))
	p.acted(func() { p.OpenFailover(i) })
	tried := p.Failovers.Results().Runs[1][i]
	if s := p.Player.Sides[1]; i != 41 || s.Run.Setup.Seed != 42 || p.Player.T() >= tried.CrashAt || p.Player.T() < tried.CrashAt-consensus.Second/10 {
		t.Errorf("dot %d opens seed %d at %v", i, p.Player.Sides[1].Run.Setup.Seed, p.Player.T())
	}
	if v := view(); v.FinishedSeeds != v.TotalSeeds || v.PickedIndex != 41 {
		t.Errorf("%d runs are left, and %d is chosen", v.FinishedSeeds, v.PickedIndex)
	}
	p.until("an answer", func() bool { return p.Player.T() > tried.CrashAt+tried.UntilResponse })
	if got, want := view().Bars[1].Total, strings.Split(v.Plots[1].Description, ":")[0]; p.Player.Sides[1].Run.Metrics(p.Player.Sides[1].Run.CursorAt(tried.CrashAt+tried.UntilResponse)).ServedAfter != tried.UntilResponse {
		t.Errorf("%s waits %s, want %v", want, got, tried.UntilResponse)
	}

	// The runs of other settings say nothing about these.
	p.acted(func() { p.ChangeParameter(scenario.Latency, "50") })
	if v := view(); v.FinishedSeeds != 0 || v.StartLabel == "" {
		t.Errorf("with another latency there are still %d runs", v.FinishedSeeds)
	}
}
