package redis_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/systems/redis"
	"parley/internal/tier"
)

// No guaranteed invariant breaks, the checker reports every lost write, and all nodes converge once the faults end. Each
// setup loses writes in some runs.
func TestRandomFaults(t *testing.T) {
	runs := tier.Scaled(t, uint64(50), 2500)
	for i, options := range []string{"option quorum 2", "option quorum 1; option save off; " + preferN5, "option quorum 3; option appendonly on", everySafeguard} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			var lossy, failovers, stuck, checked, undecided uint64
			for seed := range runs {
				r := play(t, faultyScript(t, options, seed<<8|uint64(i)))
				if !r.hasConverged() { // The vote can split several times in a row.
					r.script.Duration += 30 * consensus.Second
					r = play(t, r.script)
				}
				failovers += uint64(min(len(r.times("announces")), 1))
				if !r.hasConverged() {
					// Like Redis, the engine is stuck if every server is a replica, and all lost their links long ago.
					if stuck++; len(r.primaries()) > 0 || r.last("no replica qualifies") < r.script.Duration-3*consensus.Second {
						t.Fatalf("the nodes have not converged:\n%s", r.script.String())
					}
				} else if len(r.times("last copy")) > 0 {
					if lossy++; !r.lacksAcknowledgedWrite() {
						t.Fatalf("the primary has a write that was called lost:\n%s", r.script.String())
					}
				}
				if seed%25 == 0 { // Explaining anomalies is slow.
					v := tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup())
					if slices.ContainsFunc(v.Anomalies, func(a linearizability.Anomaly) bool { return !a.IsAllowed }) {
						t.Fatalf("undeclared anomalies: %+v\n%s", v.Anomalies, r.script.String())
					}
					if v.UnknownReason == "" {
						checked++
					} else {
						undecided++
					}
				}
			}
			t.Logf("%d runs: %d with a failover, %d with lost writes, %d without an eligible replica, %d checked for anomalies", runs, failovers, lossy, stuck, checked)
			// With quorum 3, one Sentinel that is down or in TILT mode prevents a failover.
			if failovers < runs/5 || lossy == 0 || stuck > runs/50 || undecided > checked/4 {
				t.Error("these runs prove little")
			}
		})
	}
}

// faultyScript returns the fuzzer's faults plus outages that outlast a failover, followed by a calm period.
func faultyScript(t *testing.T, options string, seed uint64) scenario.Script {
	setup := parse(t, options).Setup
	s, err := fuzz.RandomFaults(setup, seed)
	if err != nil {
		t.Fatal(err)
	}
	s.Setup.Nodes, s.Setup.Options = setup.Nodes, setup.Options
	const calm = 6 * consensus.Second
	s.Actions = slices.DeleteFunc(s.Actions, func(a scenario.Action) bool { return a.At >= calm })
	r := consensus.Rand(seed)
	add := func(format string, values ...any) {
		s.Actions = append(s.Actions, parse(t, fmt.Sprintf(format, values...)).Actions...)
	}
	for at := r.Below(500); at < 4500; at += r.Below(900) {
		node, server, length := 1+r.Below(6), 4+r.Below(3), 1+r.Below(1500)
		switch r.Below(8) {
		case 0, 1:
			add("at %dms pause n%d %dms", at, node, length)
		case 2, 3:
			add("at %dms %s n%d; at %dms restart n%[3]d", at, []string{"stop", "kill", "crash"}[r.Below(3)], node, at+length)
		case 4:
			add("at %dms crash n%d; at %[1]dms wipe n%d; at %dms restart n%[2]d", at, server, at+length)
		case 5:
			add("at %dms partition n%d n%d; at %dms heal all", at, server, 4+server%3, at+length)
		default:
			add("at %dms partition n%d n%d; at %dms heal all", at, server, 1+node%3, at+length)
		}
	}
	add("at 1s pace 20/s; at 6s heal all")
	for _, p := range []scenario.Parameter{scenario.Latency, scenario.Jitter, scenario.LossRate, scenario.Reorder, scenario.DiskTime, scenario.Patience, scenario.Pace} {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.SetParameter, Parameter: p, Value: p.Info().Default})
	}
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Restart, Node: id})
	}
	s.Duration = calm + 10*consensus.Second
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// hasConverged reports whether all running nodes name the only primary, and the servers among them have its data.
func (r run) hasConverged() bool {
	primaries := r.primaries()
	if len(primaries) != 1 {
		return false
	}
	want, _ := r.Inspect(primaries[0])
	for id, n := range r.states() {
		hasData := len(n.Entries)+len(want.Entries) == 0 || reflect.DeepEqual(n.Entries, want.Entries)
		if n.Leader != primaries[0] || id > 3 && (!hasData || !slices.Equal(n.Machine, want.Machine)) {
			return false
		}
	}
	return true
}

func (r run) primaries() (ids []consensus.NodeID) {
	for id, n := range r.states() {
		if n.Role == redis.Primary {
			ids = append(ids, id)
		}
	}
	return ids
}

// lacksAcknowledgedWrite compares what clients were told with the primary's data, independently of the checker.
func (r run) lacksAcknowledgedWrite() bool {
	final, _ := r.Inspect(r.primaries()[0])
	isRead := map[consensus.NodeID]bool{}
	return slices.ContainsFunc(r.events, func(e trace.Event) bool {
		if e.Kind == trace.Invoke {
			isRead[e.Node] = r.Machine().IsRead(r.Text(e.TextID()))
		}
		return e.Kind == trace.Response && !isRead[e.Node] &&
			!slices.ContainsFunc(final.Entries, func(w consensus.Entry) bool { return w.Client == e.Node && w.Seq == e.Seq() })
	})
}

// The fuzzer finds one of the failures that the design allows, even with every safeguard on.
func TestFuzzerFindsAnAllowedFailure(t *testing.T) {
	c, err := fuzz.NewCampaign(parse(t, everySafeguard).Setup, 1)
	for err == nil && c.Best == nil && c.RunCount < 1000 {
		err = c.Next()
	}
	if err != nil || c.Best == nil {
		t.Fatalf("nothing was found: %v", err)
	}
	if len(play(t, c.Best.Script).times("The design allows this")) == 0 {
		t.Errorf("found %s", c.Best.Failure)
	}
}
