package fuzz

import (
	"slices"
	"testing"

	"parley/consensus/sim/scenario"
)

// Some bugs need an unusual ratio of two settings, and the ratio has to last while the cluster recovers.
func TestSettingsRangeOverOrdersOfMagnitude(t *testing.T) {
	for engine, options := range map[string][]string{
		"raft": {"heartbeat", "snapshot-piece", "max-bytes"}, "multipaxos": {"heartbeat", "snapshot-piece", "window"},
		"synod": {"retry", "learn-interval"}, "caspaxos": {"retry"}, "tendermint": {"gossip-interval"}, "primary-backup": {"heartbeat"},
	} {
		setup := scenario.Defaults()
		setup.Engine = engine
		s, err := New(setup, 1)
		if err != nil {
			t.Fatal(err)
		}
		values := map[string][]int64{}
		for range 1000 {
			run := s.withCalm(s.drawScript())
			for _, o := range run.Setup.Options {
				values[o.Name] = append(values[o.Name], o.Value)
			}
			for _, a := range slices.Backward(run.Actions) {
				if a.Kind == scenario.SetParameter && a.Parameter == scenario.Latency {
					values["latency"] = append(values["latency"], a.Value)
					break
				}
			}
		}
		for _, name := range append(options, "latency") {
			if v := slices.Compact(slices.Sorted(slices.Values(values[name]))); len(v) == 0 || v[len(v)-1] < 50*v[0] {
				t.Errorf("%s: %s takes only the values %v", engine, name, v)
			}
		}
	}
}

func TestSomeRunsPauseAfterEachBlock(t *testing.T) {
	setup := scenario.Defaults()
	setup.Engine = "tendermint"
	s, err := New(setup, 1)
	if err != nil {
		t.Fatal(err)
	}

	const runs = 200
	pausing := 0
	for range runs {
		if run := s.drawScript(); run.Setup.OptionValue(s.protocol, "timeout-commit") > 0 {
			pausing++
		}
	}
	if pausing < runs/10 || pausing > runs/2 {
		t.Errorf("%d of %d runs have a pause", pausing, runs)
	}
}
