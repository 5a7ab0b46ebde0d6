package hdfs_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/systems/hdfs"
	"parley/internal/tier"
)

// parse reads a script whose lines are separated by semicolons.
func parse(t *testing.T, lines string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor(strings.ReplaceAll("engine hdfs; clients 3; "+lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// outcome is what has happened in a run.
type outcome struct {
	*sim.World
	monitor *recovery.Monitor
	events  []trace.Event
	reports []string // violations, and the fates of confirmed writes
}

func play(t *testing.T, s scenario.Script) outcome {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{World: w, monitor: recovery.NewMonitor(w)}
	w.RunUntil(s.Duration, 0)
	_, o.events = w.Drain()
	for i := range o.events {
		e := &o.events[i]
		o.monitor.Observe(e)
		if e.Kind == trace.Violation {
			o.reports = append(o.reports, w.Protocol().Invariants[e.Invariant()].ID)
		} else if e.Kind == trace.Account {
			o.reports = append(o.reports, e.Fate().String())
		}
	}
	return o
}

func runCount(t *testing.T) int { return tier.Scaled(t, 100, 5000) }

// stormyRun has far more takeovers and rolls than the fuzzer's runs, and interrupts them. It ends with a calm period.
func stormyRun(seed int) string {
	r := consensus.Rand(seed)
	nodes, isManual := 6+r.Below(3), r.Below(3) > 0
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d; nodes %d; for 7s; latency 2ms jitter 3ms; loss %d%%; copies 5%%; reorder 10%%; patience 50ms", seed+1, nodes, r.Below(6))
	fmt.Fprintf(&b, "; option dfs.qjournal.write-txns.timeout.ms %dms; option dfs.ha.tail-edits.period 400ms", 70+r.Below(200))
	fmt.Fprintf(&b, "; option dfs.qjournal.prepare-recovery.timeout.ms %dms; option ipc.client.rpc-timeout.ms %dms", 70+r.Below(400), 70+r.Below(400))
	b.WriteString("; option dfs.ha.log-roll.period 700ms")
	if isManual {
		b.WriteString("; option dfs.ha.automatic-failover.enabled off")
	}
	for at := int64(1); at < 2500; at += 1 + r.Below(30) {
		nameNode, other := 2+r.Below(2), 1+r.Below(nodes)
		add := func(format string, args ...any) { fmt.Fprintf(&b, "; at %dms %s", at, fmt.Sprintf(format, args...)) }
		add("restart n%d", nameNode)
		switch r.Below(10) {
		case 0, 1:
			if isManual {
				add("operator: activate n%d", nameNode)
			} else if nameNode == 2 {
				add("timeout n1")
			}
		case 2:
			add("operator: roll")
		case 3:
			add("crash n%d", other)
			add("restart n%d", other)
		case 4:
			add("partition n%d", other)
		case 5:
			add("heal all")
		case 6:
			add("request c%d via n%d: list /", 1+r.Below(3), nameNode)
		default:
			add("request c%d via n%d: mkdir /%d", 1+r.Below(2), nameNode, at)
		}
	}
	b.WriteString("; at 2500ms heal all; at 2500ms loss 0%; at 2500ms option dfs.ha.automatic-failover.enabled on")
	for at := 3000; at < 6000; at += 500 {
		fmt.Fprintf(&b, "; at %dms restart n2; at %[1]dms restart n3; at %[1]dms request c3: mkdir /%[1]d", at)
	}
	return b.String() + "; at 6500ms request c3: mkdir /last"
}

// Independently of the checkers, each folder that a client has created must exist in the end, and the cluster must work.
func TestStormyRuns(t *testing.T) {
	fired, p := map[string]int{}, hdfs.Algorithm().Protocol
	for seed := range runCount(t) {
		s := parse(t, stormyRun(seed))
		s.Setup.Parameters[scenario.TornTail] = scenario.Million / 2
		o, commands := play(t, s), map[consensus.NodeID]string{}
		var final consensus.State
		created := []string{"mkdir /last"}
		for _, e := range o.events {
			switch e.Kind {
			case trace.Rule:
				fired[p.Rules[e.Rule-1].Sentences[e.Outcome()]]++
			case trace.Invoke:
				commands[e.Node] = o.Text(e.TextID())
			case trace.Response:
				if commands[e.Node] != "list /" {
					created = append(created, commands[e.Node])
				}
				if commands[e.Node] == created[0] {
					final, _ = o.Inspect(e.Peer)
				}
			}
		}
		for _, a := range tracetest.CheckLinearizability(o.events, p, o.MachineType(), o.Text, o.Setup()).Anomalies {
			if !a.IsAllowed {
				o.reports = append(o.reports, a.Kind.String())
			}
		}
		missing := slices.DeleteFunc(created, func(command string) bool {
			return slices.ContainsFunc(final.Machine, func(f consensus.Field) bool { return "mkdir "+f.Name == command+"/" })
		})
		if len(missing)+len(o.reports) > 0 {
			t.Fatalf("seed %d: reports %q, missing %q:\n%s", seed, o.reports, missing, s.String())
		}
	}
	for _, r := range p.Rules {
		if isUnused := slices.Contains([]string{"hdfs.ignore", "hdfs.time-through-log"}, r.ID); isUnused != (fired[r.Sentences[0]] == 0) {
			t.Errorf("%s has fired %d times", r.ID, fired[r.Sentences[0]])
		}
	}
}

func TestTheFuzzerFindsNothing(t *testing.T) {
	f, err := fuzz.New(parse(t, "").Setup, 1)
	for runs := runCount(t); err == nil && f.RunCount < runs; {
		var found *fuzz.Finding
		if found, _, err = f.Next(); found != nil {
			t.Fatalf("%s:\n%s", found.Failure, found.Script.String())
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d work, %d stall as allowed (%s), %d unknown (%s)", f.WorkingRuns, f.AllowedStalls, f.AllowedReason, f.UnknownRuns, f.UnknownReason)
	if f.WorkingRuns < f.RunCount*3/4 {
		t.Error("too few runs have recovered")
	}
	if f.UnknownRuns > f.RunCount/20 {
		t.Error("too many runs are undecided")
	}
}

func TestEachSwitchableRuleIsNeeded(t *testing.T) {
	for rule, c := range map[string]struct{ script, want string }{
		"hdfs.fencing": {"at 300ms cut n2 > n1; at 1500ms request c1 via n2: mkdir /a", "hdfs.same-edits"},
		"hdfs.best-copy": {
			"at 300ms crash n4; at 400ms request c1 via n2: mkdir /a; at 500ms crash n2; at 600ms restart n4", "lost",
		},
	} {
		s := parse(t, "for 2s; jitter 0s; "+c.script)
		if o := play(t, s); o.reports != nil {
			t.Errorf("with %s: %q", rule, o.reports)
		}
		s.Setup.RulesOff = []string{rule}
		if o := play(t, s); !slices.Contains(o.reports, c.want) || !slices.Contains(o.reports, "hdfs.completeness") {
			t.Errorf("without %s: %q", rule, o.reports)
		}
		setup := parse(t, "").Setup
		setup.RulesOff = s.Setup.RulesOff
		campaign, err := fuzz.NewCampaign(setup, 1)
		for err == nil && campaign.Best == nil && campaign.RunCount < 2000 {
			err = campaign.Next()
		}
		if err != nil || campaign.Best == nil {
			t.Fatalf("without %s, the fuzzer finds nothing: %v", rule, err)
		}
		t.Logf("%s: found after %d runs", rule, campaign.RunCount)
		for seed := range runCount(t) / 5 { // A broken log must not make a node panic.
			s = parse(t, stormyRun(seed))
			s.Setup.RulesOff = setup.RulesOff
			play(t, s)
		}
	}
}

func TestVerdicts(t *testing.T) {
	for script, want := range map[string]string{
		"at 1s crash n1; at 1s crash n3; at 1s crash n4": "works",
		"at 1s crash n2; at 1s wipe n4":                  "works",
		"at 1s wipe n1; at 1s wipe n2; at 1s wipe n3":    "works",
		"at 1s crash n1; at 1s crash n2":                 "needs the lock on N1",
		"at 1s crash n2; at 1s crash n3":                 "can lead (N2, N3)",
		"at 1s crash n4; at 1s crash n5":                 "no quorum",
		"at 1s crash n4; at 1s wipe n5":                  "lost its disk",
		"option dfs.ha.automatic-failover.enabled off":   "needs an operator",
	} {
		if v := play(t, parse(t, "for 2s; "+script)).monitor.Probe(); v.Outcome == recovery.Stalled || !strings.Contains(v.String(), want) {
			t.Errorf("%s: %v, want %q", script, v, want)
		}
	}
}

func TestOnlyAnUnfencedNameNodeStepsDown(t *testing.T) {
	for fault, survives := range map[string]bool{"at 300ms cut n3 > n4; at 300ms cut n3 > n5; ": true, "": false} {
		o := play(t, parse(t, "for 2s; "+fault+"at 300ms cut n2 > n1; at 1s heal n2 > n1; at 1500ms heal all"))
		old, isUp := o.Inspect(2)
		if next, _ := o.Inspect(3); isUp != survives || old.Role != hdfs.Standby || next.Role != hdfs.Active {
			t.Errorf("%q: N2 has %v, and N3 %v", fault, old.Fields, next.Fields)
		}
	}
}
