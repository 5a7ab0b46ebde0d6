package tendermint_test

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/lab"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// chain is what a run of four validators with CometBFT's defaults has shown.
type chain struct {
	findings  availability.Findings
	slowdowns []availability.Slowdown
	decisions [5][]consensus.Time // by node; a restart repeats the earlier ones
	timeouts  int                 // how often a node has waited in vain for a proposal
}

func runChain(t *testing.T, lines string) (c chain) {
	t.Helper()
	s, err := scenario.ParseFor("engine tendermint\npreset cometbft\nnodes 4\n"+lines, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}

	meter, window := verdict.NewMeter(w), availability.Window{To: s.End()}
	for done := false; !done; {
		done = w.RunUntil(s.End(), 4096)
		_, events := w.Drain()
		for _, e := range events {
			meter.Observe(&e)
			switch {
			case e.Kind == trace.Violation:
				t.Fatal(e.Sentence(w.Protocol()))
			case e.Kind == trace.Commit:
				c.decisions[e.Node] = append(c.decisions[e.Node], e.T)
			case e.Kind == trace.TimerFire && w.Protocol().Timers[e.Timer()].Name == "propose timeout":
				c.timeouts++
			}
		}
		window.Events += len(events)
	}

	c.findings, c.slowdowns = meter.Findings(window), meter.Slowdowns(window)
	return c
}

// CometBFT 0.38 had 25 long gaps between blocks in these five minutes, 150 s in all, and the longest took 6.6 s.
func TestADeadValidatorCostsAboutAsMuchAsInCometBFT(t *testing.T) {
	for _, pace := range []int{1, 5, 20} {
		outages := runChain(t, fmt.Sprintf("pace %d/s\nfor 5m\nat 30s crash n4", pace)).findings.Of(availability.FoundOutage)
		for name, figure := range map[string][2]int64{
			"number":  {int64(len(outages)), 25},
			"sum":     {int64(outages.Total() / ms), 150_000},
			"longest": {int64(outages.Longest().Duration() / ms), 6600},
		} {
			if got, want := figure[0], figure[1]; 3*got < 2*want || 3*got > 4*want {
				t.Errorf("%d/s: the %s is %d, want %d within a third", pace, name, got, want)
			}
		}
	}
}

func TestAHealthyChainPausesAndReportsNothing(t *testing.T) {
	for _, pace := range []int{1, 5, 20} {
		for _, lines := range []string{"", "clients 3", "clients 8\nlatency 40ms jitter 20ms", "clients 2\nat 9s option timeout-commit 5s"} {
			c := runChain(t, fmt.Sprintf("pace %d/s\nfor 40s\n%s", pace, lines))
			if len(c.findings) > 0 || len(c.slowdowns) > 0 || c.timeouts > 0 {
				t.Errorf("%d/s, %q: got %+v, %+v and %d timeouts", pace, lines, c.findings, c.slowdowns, c.timeouts)
			}
			if blocks := len(c.decisions[1]); blocks < 10 || blocks > 40 {
				t.Errorf("%d/s, %q: %d blocks in 40 s", pace, lines, blocks)
			}
		}
	}
}

func TestANodeThatReturnsKeepsThePaceOfTheOthers(t *testing.T) {
	for _, lines := range []string{
		"at 2s crash n4\nat 20s restart n4",
		"at 2s partition n4\nat 20s heal all",
		"at 2s pause n4 18s",
		"at 20s crash n1\nat 20s crash n2\nat 20s crash n3\nat 20s crash n4\nat 20s restart n1\nat 20s restart n2\nat 20s restart n3\nat 20s restart n4",
	} {
		c := runChain(t, "clients 3\npace 5/s\nfor 40s\n"+lines)
		if last := c.findings[max(0, len(c.findings)-1):]; len(last) > 0 && last[0].To > 25*consensus.Second {
			t.Errorf("%q: got %+v", lines, c.findings)
		}

		// N4 decides the last blocks when N1 does, and they are a pause apart.
		first, fourth := c.decisions[1], c.decisions[4]
		for back := 1; back <= 10; back++ {
			at, before := fourth[len(fourth)-back], fourth[len(fourth)-back-1]
			if skew := at - first[len(first)-back]; max(skew, -skew) > 100*ms || at-before < consensus.Second || at-before > 1200*ms {
				t.Fatalf("%q: N1 decides at %v, and N4 at %v", lines, first, fourth)
			}
		}
	}
}

// The pause is much longer than the twenty timeouts that make a stall.
func TestAPauseIsNoStall(t *testing.T) {
	for _, lines := range []string{"preset cometbft", "option timeout-commit 1m", "option timeout-commit 1m\nat 5s crash n2\nat 6s restart n2"} {
		v, err := lab.Run("engine tendermint\nnodes 4\npace 5/s\nfor 10s\n" + lines)
		if err != nil || v.Recovery.Status != verdict.Passed {
			t.Errorf("%q: got %+v, %v", lines, v.Recovery, err)
		}
	}
}
