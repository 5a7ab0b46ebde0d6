package fuzz

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// A faulty run follows from its seed. It keeps the options and the members of its setup, and sets no clock.
func TestRandomFaultsKeepTheirSetup(t *testing.T) {
	setup := parse(t, "option pre-vote on\n").Setup
	kinds := map[scenario.ActionKind]bool{}
	for seed := range uint64(40) {
		x, err := RandomFaults(setup, seed)
		if again, _ := RandomFaults(setup, seed); err != nil || x.Validate() != nil || x.String() != again.String() || !reflect.DeepEqual(x.Setup.Options, setup.Options) {
			t.Fatalf("seed %d: %v, %v\n%s", seed, err, x.Validate(), x.String())
		}
		for _, a := range x.Actions {
			kinds[a.Kind] = true
		}
	}
	if !kinds[scenario.Crash] || !kinds[scenario.Partition] || kinds[scenario.SetClock] || kinds[scenario.Operate] || kinds[scenario.Add] {
		t.Errorf("the kinds of actions are %v", kinds)
	}
}

// A search for stalls needs runs whose faults end in time, and leave a majority.
func TestFaultsEndBeforeTheCalm(t *testing.T) {
	h, err := newStallCampaign(scenario.Defaults(), 1)
	if err != nil {
		t.Fatal(err)
	}
	type parameterKey struct {
		parameter scenario.Parameter
		from, to  consensus.NodeID
	}
	for range 200 {
		x := h.drawScript()
		var down, removed consensus.NodeSet
		calm, blocked, parameters := x.Duration-recoveryTimeMax, false, map[parameterKey]int64{}
		for _, a := range x.Actions {
			switch a.Kind {
			case scenario.Crash:
				down.Add(a.Node)
			case scenario.Restart:
				down.Remove(a.Node)
			case scenario.Remove:
				removed.Add(a.Node)
			case scenario.Cut, scenario.Partition, scenario.Heal:
				blocked = a.Kind != scenario.Heal || blocked && !a.AppliesEverywhere()
			case scenario.SetParameter:
				parameters[parameterKey{a.Parameter, a.Node, a.Peer}] = a.Value
			case scenario.Pause:
				a.At += consensus.Time(a.Value)
			}
			if a.At > calm {
				t.Fatalf("%v lasts beyond %d:\n%s", a, calm, x.String())
			}
		}
		for place, value := range parameters {
			blocked = blocked || value != place.parameter.Info().Default
		}
		if down.Len() > 0 || blocked || 2*removed.Len() >= x.Setup.Nodes {
			t.Fatalf("a fault stays:\n%s", x.String())
		}
	}
}
