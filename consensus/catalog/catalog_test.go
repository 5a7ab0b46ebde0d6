package catalog_test

import (
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check"
	"parley/consensus/lab/scope"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// A misspelled option or a missing kind would silently disable a check.
func TestProtocolsAreComplete(t *testing.T) {
	known := catalog.Known()
	for _, p := range append(known.Protocols, known.PluginProtocol) {
		t.Run(p.Name, func(t *testing.T) {
			seen := map[spec.InvariantKind]bool{"": true}
			for _, invariant := range p.Invariants {
				if seen[invariant.Kind] {
					t.Errorf("%s has the empty or duplicate kind %q", invariant.ID, invariant.Kind)
				}
				seen[invariant.Kind] = true
			}
			for field, value := range reflect.ValueOf(p.Liveness).Fields() {
				names, isList := value.Interface().([]string)
				if !isList {
					names = strings.Fields(value.String())
				}
				for _, name := range names {
					if p.OptionIndex(name) < 0 {
						t.Errorf("Liveness.%s names the unknown option %q", field.Name, name)
					}
				}
			}
			if err := scope.Model(p); (err == nil) != (p.Search.Requests > 0) {
				t.Errorf("scope.Model() = %v, but Search = %+v", err, p.Search)
			}
			if p.IsByzantine() != (p.Byzantine != spec.ByzantineInfo{}) {
				t.Errorf("IsByzantine() = %t, but Byzantine = %+v", p.IsByzantine(), p.Byzantine)
			}
		})
	}
}

// TestEveryAlgorithmRuns makes a World of each algorithm with each machine.
func TestEveryAlgorithmRuns(t *testing.T) {
	known := catalog.Known()
	if len(known.Protocols) == 0 || len(known.Machines) == 0 {
		t.Fatalf("nothing is known: %v", known)
	}
	for _, p := range known.Protocols {
		a, err := catalog.Algorithm(p.Name)
		if err != nil || a.Protocol.Name != p.Name {
			t.Errorf("Algorithm(%q): %v", p.Name, err)
		}
		for _, m := range known.Machines {
			s := scenario.Defaults()
			s.Engine, s.Machine = p.Name, m.Name
			s.Parameters[scenario.Pace] = 10_000 // a cluster without a leader may be silent while it is idle
			c, err := catalog.Config(s)
			if p.Store == spec.StoreRegisters && m.Name != "kv" {
				if err == nil {
					t.Errorf("%s runs %s, whose keys are not independent", p.Name, m.Name)
				}
				continue
			}
			if err != nil {
				t.Fatal(err)
			}
			if _, slots := c.Watch.(*check.Account).Invariants.(*check.Slots); slots != (p.Store == spec.StoreSlots) {
				t.Errorf("%s is watched by a %T, but its Store is %d", p.Name, c.Watch, p.Store)
			}
			w, err := sim.New(c)
			if err != nil {
				t.Fatal(err)
			}
			w.RunUntil(consensus.Second, 0)
			if w.EventCount() < 100 {
				t.Errorf("%s with %s: %d events in a second", p.Name, m.Name, w.EventCount())
			}
		}
	}
}

// TestEveryRuleHasATitle checks the names that people read. Switches and the feed have room for 40
// characters.
func TestEveryRuleHasATitle(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		titles := map[string]bool{}
		for i := range p.Rules {
			r := &p.Rules[i]
			if r.Title == "" || len([]rune(r.Title)) > 40 || titles[r.Title] || strings.HasSuffix(r.Title, ".") {
				t.Errorf("%s has the title %q: a rule needs a title of its own, of at most 40 characters", r.ID, r.Title)
			}
			titles[r.Title] = true
		}
	}
}

func TestUnknownNames(t *testing.T) {
	s := scenario.Defaults()
	s.Engine = "abacus"
	if _, err := catalog.Config(s); err == nil || !strings.Contains(err.Error(), `unknown engine "abacus"; the engines are raft`) {
		t.Errorf("an engine that there is not: %v", err)
	}
	s = scenario.Defaults()
	s.Machine = "abacus"
	if _, err := catalog.Config(s); err == nil || !strings.Contains(err.Error(), "kv") {
		t.Errorf("a machine that there is not: %v", err)
	}
}
