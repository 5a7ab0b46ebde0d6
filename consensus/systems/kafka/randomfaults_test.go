package kafka_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// Each setup loses records for the causes that it allows, and for no others. Afterward the cluster recovers completely.
func TestRandomFaults(t *testing.T) {
	seeds := tier.Scaled(t, uint64(50), 1250)
	for i, c := range []struct {
		name, option string
		crashing     int // how many different brokers may be killed, or lose power or their disks; all may stop
		cause        check.LossCause
		share        uint64
	}{
		{"only stops and kills", "min.insync.replicas 2", 0, 0, 1},
		{"one broker crashes", "min.insync.replicas 2", 1, 0, 2},
		{"two crash, minimum 3", "min.insync.replicas 3", 2, 0, 1},
		{"all crash", "min.insync.replicas 2", 3, check.PowerFailures, 1},
		{"minimum 1", "min.insync.replicas 1", 1, check.PowerFailures, 1},
		{"acks=1", "acks 1", 1, check.LeaderOnlyAck, 1},
		{"unclean", "unclean.leader.election.enable on", 1, check.UncleanElection, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			runs, lossy, checked, records := seeds*c.share, uint64(0), uint64(0), 0
			for seed := range runs {
				s := faultyScript(t, c.option, c.crashing, seed<<8|uint64(i))
				a, err := auditRun(t, s)
				wipes := slices.ContainsFunc(s.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Wipe })
				isUnexpected := func(cause check.LossCause) bool {
					if cause == check.DestroyedDisk && wipes { // the same settings allow both
						cause = check.PowerFailures
					}
					return c.cause == 0 || cause != 0 && cause != c.cause
				}
				if err != nil || slices.ContainsFunc(a.causes, isUnexpected) {
					t.Fatalf("seed %d: %v, losses %v:\n%s", seed, err, a.causes, s.String())
				}
				if records += a.confirmed; a.missing > 0 {
					lossy++
				}
				if a.isChecked {
					checked++
				}
			}
			t.Logf("%d runs confirmed %d records; %d lost some, and %d were checked for anomalies", runs, records, lossy, checked)
			if records < 5*int(runs) || c.cause == 0 && checked < runs*9/10 || c.cause != 0 && lossy == 0 {
				t.Error("these runs prove little")
			}
		})
	}
}

func topicScript(t *testing.T, lines string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor("engine kafka\nmachine topic\n"+strings.ReplaceAll(lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func playScript(t *testing.T, s scenario.Script) (*sim.World, []trace.Event) {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(s.Duration, 0)
	_, events := w.Drain()
	return w, events
}

// faultyScript returns the fuzzer's faults plus outages that outlast a session, followed by a calm period with one write.
func faultyScript(t *testing.T, option string, crashing int, seed uint64) scenario.Script {
	setup := topicScript(t, "option "+option).Setup
	s, err := fuzz.RandomFaults(setup, seed)
	if err != nil {
		t.Fatal(err)
	}
	s.Setup.Nodes = setup.Nodes
	r, calm := consensus.Rand(seed), s.Duration
	for at := consensus.Time(0); at < s.Duration; {
		at += consensus.Time(r.Below(int64(consensus.Second / 2)))
		id, until := consensus.NodeID(2+r.Below(3)), at+consensus.Time(r.Below(int64(2*consensus.Second)))
		if kind := r.Below(12); kind < 4 {
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Pause, Node: id, Value: int64(until-at) + 1})
		} else if kind < 11 {
			down := [...]scenario.ActionKind{scenario.Crash, scenario.Crash, scenario.Stop, scenario.Kill}[r.Below(4)]
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: down, Node: id}, scenario.Action{At: until, Kind: scenario.Restart, Node: id})
		} else {
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Wipe, Node: id})
		}
		calm = max(calm, until)
	}
	shift := int(r.Below(3))
	s.Actions = slices.DeleteFunc(s.Actions, func(a scenario.Action) bool {
		calm = max(calm, a.At)
		// Without a power failure, any number of kills is harmless.
		counts := a.Kind == scenario.Crash || a.Kind == scenario.Wipe || a.Kind == scenario.Kill && crashing > 0
		return counts && a.Node > 1 && (int(a.Node)+shift)%3 >= crashing
	})
	s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Heal})
	for _, p := range []scenario.Parameter{scenario.Latency, scenario.Jitter, scenario.LossRate, scenario.DiskTime, scenario.Patience, scenario.Pace} {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.SetParameter, Parameter: p, Value: p.Info().Default})
	}
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Restart, Node: id})
		// A broker may have been just about to give up registering.
		s.Actions = append(s.Actions, scenario.Action{At: calm + 2*consensus.Second, Kind: scenario.Restart, Node: id})
	}
	s.Setup.Clients++
	s.Actions = append(s.Actions, scenario.Action{At: calm + 3*consensus.Second, Kind: scenario.Request, Node: consensus.Client(s.Setup.Clients), Text: lastWrite})
	s.Duration = calm + 4*consensus.Second
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

const lastWrite = "produce last"

type audit struct {
	causes             []check.LossCause // of the allowed losses that the checker reported
	confirmed, missing int               // the records that clients had acknowledged or read, and those not in the final log
	isChecked          bool              // the linearizability checker has reached a verdict
}

// auditRun plays a script that ends with lastWrite. Independently of the checker, it compares what clients were told with
// the brokers' final logs.
func auditRun(t *testing.T, s scenario.Script) (a audit, err error) {
	w, events := playScript(t, s)
	final, _ := w.Inspect(2)
	p, commands, hasRecovered := w.Protocol(), map[consensus.NodeID]string{}, false
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == trace.Violation && p.Invariants[e.Invariant()].NotGuaranteed:
			a.causes = append(a.causes, check.LossCause(e.Variant()))
		case e.Kind == trace.Violation, e.Kind == trace.Crash && e.IsTrap():
			return a, fmt.Errorf("unexpected event: %s", tracetest.Print(e, p, nil))
		case e.Kind == trace.Invoke:
			commands[e.Node] = w.Text(e.TextID())
		case e.Kind == trace.Response:
			number, record, isFetch := strings.Cut(w.Text(e.TextID()), ": ")
			want := commands[e.Node]
			if hasRecovered = hasRecovered || want == lastWrite; isFetch {
				want = "produce " + record
			}
			if offset, err := strconv.Atoi(number); err == nil {
				at := slices.IndexFunc(final.Entries, func(e consensus.Entry) bool { return string(e.Command) == want })
				mayMove := !isFetch && s.Setup.OptionValue(p, "acks") == 1 // Two leaders may each have appended an attempt.
				if a.confirmed++; at < 0 || at != offset && !mayMove {
					a.missing++
				}
			}
		}
	}
	if a.missing > 0 && len(a.causes) == 0 {
		return a, fmt.Errorf("the checker overlooked %d lost records", a.missing)
	}
	for id := consensus.NodeID(2); int(id) <= s.Setup.Nodes; id++ {
		if n, _ := w.Inspect(id); !hasRecovered || int(n.Commit) != len(n.Entries) || !reflect.DeepEqual(n.Entries, final.Entries) || !slices.Equal(n.Machine, final.Machine) {
			return a, fmt.Errorf("%v has not recovered: %v", id, n.Fields)
		}
	}
	if len(a.causes) > 0 || s.Setup.OptionValue(p, "acks") == 1 { // Explaining the responses can then take seconds.
		return a, nil
	}
	verdict := tracetest.CheckLinearizability(events, p, w.MachineType(), w.Text, w.Setup())
	for _, anomaly := range verdict.Anomalies {
		if !anomaly.IsAllowed {
			return a, fmt.Errorf("undeclared anomaly: %+v", anomaly)
		}
	}
	a.isChecked = verdict.UnknownReason == ""
	return a, nil
}

// The controller cannot tell that N3 had flushed the record, so it falls back on the last leader, which had not. The
// guarantee therefore counts the brokers that shut down uncleanly, not those that lose data.
func TestAHarmlessUncleanShutdownStillCounts(t *testing.T) {
	const before = "for 5s; at 200ms request c1 via n2: produce m; at 400ms timeout n3 5; at 450ms stop n4; "
	const after = "; at 1s crash n2; at 1500ms restart n3; at 1600ms restart n2; at 2500ms restart n4; at 4s request c1: " + lastWrite
	for outage, want := range map[string][]check.LossCause{
		"at 700ms pause n3 200ms": nil,
		"at 700ms stop n3":        nil,
		"at 700ms kill n3":        {check.PowerFailures},
		"at 700ms crash n3":       {check.PowerFailures},
	} {
		if a, err := auditRun(t, topicScript(t, before+outage+after)); err != nil || !slices.Equal(a.causes, want) || a.missing != len(want) {
			t.Errorf("%s: %+v, %v", outage, a, err)
		}
	}
}

// After a loss, offsets are reused. The responses that show this are allowed, however long the log is.
func TestAnAllowedLossExplainsLaterResponses(t *testing.T) {
	for _, fault := range []string{"at 1s wipe n2", "at 1s crash n2; at 1s restart n2"} {
		w, events := playScript(t, topicScript(t, "nodes 2; clients 1; pace 30/s; for 3s; "+fault))
		anomalies := tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()).Anomalies
		if !slices.ContainsFunc(anomalies, func(a linearizability.Anomaly) bool { return a.Kind == spec.LostWrite }) ||
			slices.ContainsFunc(anomalies, func(a linearizability.Anomaly) bool { return !a.IsAllowed }) {
			t.Errorf("%s: %+v", fault, anomalies)
		}
	}
}

// The fuzzer finds the loss that each unsafe setting allows.
func TestFuzzerFindsLosses(t *testing.T) {
	for option, want := range map[string]check.LossCause{"acks 1": check.LeaderOnlyAck, "unclean.leader.election.enable on": check.UncleanElection} {
		t.Run(option, func(t *testing.T) {
			// A campaign may end with the loss of a record that was committed but not yet acknowledged, which names no cause.
			for seed := uint64(1); seed <= 3; seed++ {
				c, err := fuzz.NewCampaign(topicScript(t, "option "+option).Setup, seed)
				for err == nil && c.Best == nil && c.RunCount < 1000 {
					err = c.Next()
				}
				if err != nil || c.Best == nil {
					t.Fatalf("seed %d: nothing was found: %v", seed, err)
				}
				if c.Best.Failure != "kafka.no-loss" {
					t.Fatalf("seed %d: found %s:\n%s", seed, c.Best.Failure, c.Best.Script.String())
				}
				t.Logf("seed %d: found after %d runs", seed, c.RunCount)
				_, events := playScript(t, c.Best.Script)
				if slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Violation && check.LossCause(e.Variant()) == want }) {
					return
				}
			}
			t.Error("no campaign lost an acknowledged record because of this setting")
		})
	}
}
