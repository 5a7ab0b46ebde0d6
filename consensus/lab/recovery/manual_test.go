package recovery

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

func TestManualSchedules(t *testing.T) { testManualSchedules(t, 12) }
func TestExtendedManualSchedules(t *testing.T) {
	tier.Extended.Require(t)
	testManualSchedules(t, 200)
}

// testManualSchedules checks that random moves are safe, that the cluster recovers from them, and that their link replays.
func testManualSchedules(t *testing.T, seeds int) {
	for _, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			responses := 0
			// Calls that were held back may still time out, and the probe restarts nobody.
			hasExited := func(v Verdict) bool {
				return p.Liveness.ExitTimeout != "" && strings.Contains(v.Why, "nodes that can lead")
			}
			for seed := 1; seed <= seeds; seed++ {
				script, err := scenario.ParseFor(fmt.Sprintf("engine %s\nmachine kv\nnodes %d\nclients 2\nseed %d", p.Name, max(3, p.NodesMin())+seed%3, seed), catalog.Known())
				if err != nil {
					t.Fatal(err)
				}
				w, err := catalog.Start(script)
				if err != nil {
					t.Fatal(err)
				}
				m := NewMonitor(w)
				responses += playRandomMoves(t, m)
				for _, when := range []string{"before", "after"} {
					if v := m.Probe(); (p.IsSafe() || m.isAppointed()) && v.Outcome != Works && !hasExited(v) {
						t.Errorf("%s switching back: %v", when, v)
					}
					_ = w.Act(scenario.Action{Kind: scenario.Automatic}) // refused if it is automatic already
					m.playUntil(w.Now())
				}
				script.Actions = w.Actions()
				if digest := replayLink(t, script, w.Now()); digest != w.Digest() {
					t.Errorf("the link's digest is %v, want %v", digest, w.Digest())
				}
				if t.Failed() {
					t.Fatalf("the script:\n%s", script.String())
				}
			}
			if responses < seeds {
				t.Errorf("only %d responses during manual delivery", responses)
			}
		})
	}
}

// playRandomMoves checks the events of random moves, and returns the number of responses during manual delivery.
func playRandomMoves(t *testing.T, m *Monitor) (responses int) {
	w, st, r := m.world, m.cluster.NewState(), consensus.Rand(m.cluster.Setup.Seed)
	var history oracle.History
	var exited consensus.NodeSet
	runFor := func(d consensus.Duration) {
		w.RunUntil(w.Now()+d, 0)
		_, events := w.Drain()
		for i := range events {
			switch e := &events[i]; {
			case e.Kind == trace.Violation && (w.Protocol().IsSafe() || m.isAppointed()) && !w.Protocol().Invariants[e.Invariant()].NotGuaranteed,
				e.Kind == trace.Deliver && st.Flight(e.ID).Held:
				t.Errorf("unexpected event: %s", tracetest.Print(e, w.Protocol(), nil))
			case e.Kind == trace.Crash && e.Exit() == trace.ExitStopped && w.Protocol().Liveness.ExitTimeout != "":
				exited.Add(e.Node)
			case e.Kind == trace.Response && st.Manual:
				responses++
			}
			st.Apply(&events[i])
			m.Observe(&events[i])
			history.Observe(&events[i], w)
		}
	}
	runFor(consensus.Duration(r.Below(int64(consensus.Second))))
	for i := range 300 {
		node, client := consensus.NodeID(1+r.Below(int64(len(st.Nodes)))), consensus.Client(1+int(r.Below(2)))
		held := slices.DeleteFunc(slices.Clone(st.Messages), func(f trace.Flight) bool { return !f.Held })
		a := scenario.Action{Kind: scenario.Timeout, Node: node, Timer: consensus.TimerID(r.Below(int64(len(w.Protocol().Timers))))}
		switch n := r.Below(100); {
		case !st.Manual:
			a = scenario.Action{Kind: scenario.Manual}
		case exited.Len() > 0:
			a = scenario.Action{Kind: scenario.Restart, Node: exited.Members()[0]}
			exited.Remove(a.Node)
		case n < 1:
			a = scenario.Action{Kind: scenario.Automatic}
		case n < 3:
			_ = w.Act(scenario.Action{Kind: scenario.Crash, Node: node}) // every node is up
			a = scenario.Action{Kind: scenario.Restart, Node: node}
		case n < 8:
			a = scenario.Action{Kind: scenario.Request, Node: client, Text: []string{"get x", fmt.Sprint("set x ", i)}[n%2]}
		case n < 14:
			a = scenario.Action{Kind: scenario.Retry, Node: client}
		case n < 24:
			a = scenario.Action{Kind: scenario.DeliverAll}
		case n < 90 && len(held) > 0:
			kinds := []scenario.ActionKind{scenario.Drop, scenario.Copy, scenario.Deliver}
			a = scenario.Action{Kind: kinds[min(r.Below(8), 2)], Message: held[r.Below(int64(len(held)))].ID}
		}
		if err := w.Act(a); err != nil && a.Kind != scenario.Timeout && a.Kind != scenario.Retry { // their timers may not be running
			t.Errorf("%v: %v", a, err)
		}
		runFor(consensus.Duration(r.Below(12)) * consensus.Millisecond)
	}
	runFor(5 * consensus.Second)
	if st.Manual && !w.Idle() {
		t.Error("the cluster does not wait for the next move")
	}
	allowsStaleReads := slices.ContainsFunc(w.Protocol().Relaxations, func(r spec.Relaxation) bool { return r.When == spec.Always })
	isLinearizable := w.Protocol().IsSafe() && !allowsStaleReads && !w.Protocol().AllowsDuplicates()
	if isLinearizable && oracle.Check(history.Ops(), oracle.ModelOf(w.MachineType())).Outcome != oracle.Linearizable {
		t.Error("the responses are not linearizable, or that is undecided")
	}
	return responses
}

// replayLink returns the digest of a script after a round trip through its text and a link.
func replayLink(t *testing.T, script scenario.Script, end consensus.Time) trace.Digest {
	script.Duration = end
	script, err := scenario.ParseFor(script.String(), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	r := replay.Recording{
		Epochs: replay.Epochs{World: 1, Engine: 1}, Script: script, End: end,
		Checks: make([]trace.Digest, len(script.Actions)), KnownDigits: replay.DigestDigits,
	}
	code, err := r.Link()
	if err != nil {
		t.Fatal(err)
	}
	if r, err = replay.ReadLink(code); err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(r.Script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(end, 0)
	return w.Digest()
}

// Suspended timers have had no chance to depose a leader, however long ago the last move was.
func TestManualProbeLetsTimersRunFirst(t *testing.T) {
	m := play(t, "nodes 3; for 60s; at 1s manual")
	if v := m.Probe(); v.Outcome != Works || v.Waited < m.WaitUnit() {
		t.Errorf("%v after %v, want works after at least %v", v, v.Waited, m.WaitUnit())
	}
}
