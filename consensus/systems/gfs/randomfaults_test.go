package gfs_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/threshold"
	"parley/internal/tier"
)

// After the faults, the cluster works, and every chunkserver has every confirmed record at its offset.
func TestRandomFaults(t *testing.T) {
	threshold.Shrink(t)
	runs, confirmed, withGaps := tier.Scaled(t, 200, 10_000), 0, 0
	for seed := range runs {
		s := faultyScript(t, uint64(seed))
		r := playScript(t, s)
		r.expect("reports", r.reports(), "")
		r.expect("recovery", r.probe().Name(), recovery.Works.String())
		if confirmed += r.auditOffsets(); strings.Contains(r.replicas(), "_") {
			withGaps++
		}
		if t.Failed() {
			t.Fatalf("seed %d, with small thresholds:\n%s", seed, s.String())
		}
	}
	t.Logf("%d runs confirmed %d records, and %d ended with a gap", runs, confirmed, withGaps)
	if confirmed < 5*runs || withGaps < runs/20 {
		t.Error("these runs prove little")
	}
}

// faultyScript returns the fuzzer's faults plus outages that outlast a lease, followed by a calm period.
func faultyScript(t *testing.T, seed uint64) scenario.Script {
	s, err := fuzz.RandomFaults(parse(t).Setup, seed)
	if err != nil {
		t.Fatal(err)
	}
	r := consensus.Rand(seed)
	add := func(actions ...scenario.Action) { s.Actions = append(s.Actions, actions...) }
	s.Setup.Clients, s.Setup.Parameters[scenario.Pace] = max(s.Setup.Clients, 3), 20_000
	for at := consensus.Time(0); at < 4*consensus.Second; {
		at += consensus.Time(r.Below(int64(consensus.Second)))
		id, until := consensus.NodeID(1+r.Below(int64(s.Setup.Nodes))), at+1+consensus.Time(r.Below(int64(3*consensus.Second/2)))
		switch r.Below(4) {
		case 0:
			add(scenario.Action{At: at, Kind: scenario.Pause, Node: id, Value: int64(until - at)})
		case 1:
			add(scenario.Action{At: at, Kind: scenario.Timeout, Node: 1})
		default:
			add(scenario.Action{At: at, Kind: scenario.Crash, Node: id}, scenario.Action{At: until, Kind: scenario.Restart, Node: id})
		}
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	calm := s.Actions[len(s.Actions)-1].At
	add(scenario.Action{At: calm, Kind: scenario.Heal})
	for _, p := range []scenario.Parameter{scenario.Latency, scenario.Jitter, scenario.LossRate, scenario.DiskTime, scenario.Patience, scenario.Pace} {
		add(scenario.Action{At: calm, Kind: scenario.SetParameter, Parameter: p, Value: p.Info().Default})
	}
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		add(scenario.Action{At: calm, Kind: scenario.Restart, Node: id})
	}
	s.Duration = calm + 7*consensus.Second
	return s
}

// auditOffsets compares the responses with the engines, independently of the checker, and counts the confirmed records.
func (r run) auditOffsets() (confirmed int) {
	commands, want := map[consensus.NodeID]string{}, map[int]string{}
	for i := range r.events {
		switch e := &r.events[i]; e.Kind {
		case trace.Invoke:
			commands[e.Node] = r.Text(e.TextID())
		case trace.Response:
			var offset int
			if _, err := fmt.Sscanf(r.Text(e.TextID()), "offset %d", &offset); err == nil {
				r.expect("an earlier record with the same offset", want[offset], "")
				want[offset] = commands[e.Node]
			}
		}
	}
	for _, id := range consensus.FirstNodes(r.Setup().Nodes).Members()[1:] {
		state, _ := r.Inspect(id)
		for offset, command := range want {
			if offset >= len(state.Entries) || string(state.Entries[offset].Command) != command {
				r.t.Errorf("%v lacks %q at offset %d", id, command, offset)
			}
		}
	}
	return len(want)
}

func TestTheFuzzerFindsAStaleReplicaWithoutVersions(t *testing.T) {
	c, err := fuzz.NewCampaign(parse(t, "off gfs.raise-version").Setup, 1)
	for err == nil && (c.Best == nil || c.Best.Failure != "gfs.at-offset") {
		if err = c.Next(); c.RunCount > 1000 {
			t.Fatal("nothing was found")
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestInventedResponsesAreViolations(t *testing.T) {
	for request, want := range map[string]string{"read": "gfs.submitted N2", "append y": "gfs.at-offset N2"} {
		r := playScript(t, parse(t, "for 1s", appendX, "at 400ms lie n2 invent; at 500ms request c1: "+request))
		r.expect(request, r.reports(), want)
	}
}

func TestRecoveryVerdicts(t *testing.T) {
	for faults, reason := range map[string]string{
		"at 1s crash n2; at 1s crash n3":              "",
		"at 1s cut n1 > n2":                           "",
		"at 1s crash n1":                              "without N1",
		"at 1s wipe n1":                               "metadata was lost",
		"at 1s cut n2 > n3":                           "only some of its links",
		"at 1s latency 200ms":                         "too slow for timeout",
		"at 1s wipe n2; at 1s wipe n3; at 1s wipe n4": "no eligible replica",
		onlyStaleSurvives:                             "no eligible replica (N2, N3)",
		onlyStaleSurvives + "; at 2s crash n1; at 2s restart n1": "no eligible replica (N2, N3)",
	} {
		want := recovery.Allowed
		if reason == "" {
			want = recovery.Works
		}
		if v := playScript(t, parse(t, "for 3s", faults)).probe(); v.Outcome != want || !strings.Contains(v.String(), reason) {
			t.Errorf("%s: %v; want %v: %s", faults, v, want, reason)
		}
	}
}
