package catalog_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
)

func TestOnlyAlgorithmsThatHandleSignalsGetThem(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		drawn := map[scenario.ActionKind]bool{}
		forRandomRuns(t, p, 30, func(_ *testing.T, _ sim.Config, s scenario.Script) {
			for _, a := range s.Actions {
				drawn[a.Kind] = true
			}
		})
		for _, kind := range []scenario.ActionKind{scenario.Stop, scenario.Kill} {
			line := scenario.Action{Kind: kind, Node: 1}.String()
			_, err := scenario.ParseFor("engine "+p.Name+"\n"+line, catalog.Known())
			if (err == nil) != p.HandlesSignals() || drawn[kind] != p.HandlesSignals() {
				t.Errorf("%s, %s: error %v, drawn by the fuzzer: %v", p.Name, line, err, drawn[kind])
			}
		}
	}
}

func TestEveryNodeCanBeStoppedAndKilled(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		if !p.HandlesSignals() {
			continue
		}
		for actions, exit := range map[string]trace.Exit{
			"stop N": trace.ExitStopped, "pause N 10ms; stop N": trace.ExitStopped,
			"kill N": trace.ExitKilled, "pause N 60s; kill N": trace.ExitKilled, "pause N 60s; stop N": trace.ExitKilled,
		} {
			for id := range max(p.UsualNodes(), 1) {
				lines := strings.NewReplacer("N", fmt.Sprint("n", id+1), ";", "\nat 1s").Replace("; " + actions + "; restart N")
				checkShutdown(t, "engine "+p.Name+"\npace 20/s\ndisk 5ms"+lines, exit)
			}
		}
	}
}

// checkShutdown runs a script that takes one node down at 1 s, and restarts it.
func checkShutdown(t *testing.T, script string, want trace.Exit) {
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(consensus.Second, 0)
	clone, end := w.Clone(), 2*consensus.Second+w.Protocol().StopLimit
	w.RunUntil(end, 0)
	clone.RunUntil(end, 0)
	if clone.Digest() != w.Digest() {
		t.Errorf("%q: a clone from the middle of the shutdown continues differently", script)
	}
	var exits []trace.Exit
	_, events := w.Drain()
	for _, e := range events {
		switch {
		case e.Kind == trace.Crash:
			exits = append(exits, e.Exit())
		case e.Kind == trace.WriteLost, e.Kind == trace.Refused, e.Kind == trace.Violation && !w.Protocol().Invariants[e.Sub].NotGuaranteed:
			t.Errorf("%q: %s", script, tracetest.Print(&e, w.Protocol(), nil))
		}
	}
	if len(exits) != 1 || exits[0] != want || !w.Up(s.Actions[0].Node) {
		t.Errorf("%q: exits %v, want %v and a restart", script, exits, want)
	}
}
