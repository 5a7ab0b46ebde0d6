package catalog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

func TestOptionLinesOverrideAPreset(t *testing.T) {
	s, err := scenario.ParseFor("option heartbeat 7ms\npreset etcd\noption pre-vote off", catalog.Known())
	if err != nil || s.Validate() != nil || len(s.Setup.Options) != 15 {
		t.Fatalf("%v, %v", s.Setup.Options, err)
	}
	for _, want := range []scenario.Option{{Name: "heartbeat", Value: 7e6}, {Name: "pre-vote"}, {Name: "check-quorum", Value: 1}} {
		if !slices.Contains(s.Setup.Options, want) {
			t.Errorf("%v lacks %v", s.Setup.Options, want)
		}
	}
	if _, err := scenario.ParseCanonical("preset etcd"); err == nil {
		t.Error("without a catalog, the preset is silently ignored")
	}
}

func TestScriptsAreRefusedWithTheReason(t *testing.T) {
	for script, want := range map[string]string{
		"preset kafka":                                   "write engine kafka",
		"option tickTime 2000":                           "with engine zab, that setting has another name",
		"engine zab\nat 1s option tickTime 500":          "write option heartbeat 250ms, as tickTime=2000 is 1s",
		"engine zab\noption syncLimit 10s":               "for syncLimit=5 × tickTime=2000, write option sync-limit 10s",
		"preset etcd\noption election-timeout 5000":      "write option election-timeout-min 5s and option election-timeout-max 10s",
		"at 1s option ElectionTimeout 3 s":               "write option election-timeout-min 3s and option election-timeout-max 6s",
		"option raft_multiplier 5":                       "it has election-timeout-min,",
		"at 1s option raft_multiplier 5":                 "it has election-timeout-min,",
		"engine tendermint\noption timeout_propose 7s":   "write option timeout-propose 7s",
		"option heartbeat-interval 100":                  "write option heartbeat 100ms",
		"preset consul":                                  "it has paper, etcd, hashicorp",
		"engine synod\npreset consul":                    "has no preset",
		"at 1s operator: add-judge n2":                   "add-voter, promote",
		"engine multipaxos\noption lease-reads on":       "the option lease-reads works only while leader-lease is on",
		"engine multipaxos\nat 1s option lease-reads on": "works only while leader-lease is on",
		"option color 1":                                 "check-quorum, joint-consensus",
	} {
		if _, err := scenario.ParseFor(script, catalog.Known()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", script, err, want)
		}
	}
}

func TestARunningClusterKeepsTheOptionsThatOthersRequire(t *testing.T) {
	s, err := scenario.ParseFor("engine multipaxos\noption leader-lease on\noption lease-reads on", catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	switchOff := func(name string) error { return w.Act(scenario.Action{Kind: scenario.SetOption, Text: name}) }
	if switchOff("leader-lease") == nil || switchOff("lease-reads") != nil || switchOff("leader-lease") != nil {
		t.Error("the lease must stay on exactly as long as reads rely on it")
	}
}

func TestChoicesAreReadAndPrintedByName(t *testing.T) {
	known := catalog.Known()
	known.Protocols = append([]*spec.Protocol{{Name: "broker", Options: []spec.OptionInfo{
		{Name: "acks", Min: -1, Max: 1, Choices: []spec.Choice{{Name: "LEADER", Value: 1}, {Name: "ALL", Value: -1}}},
	}}}, known.Protocols...)
	for _, p := range known.Protocols {
		for _, o := range p.Options {
			for _, c := range o.Choices {
				line := "option " + o.Name + " " + c.Name + "\n"
				s, err := scenario.ParseFor(strings.ToLower(line)+"engine "+p.Name+"\nat 1s "+line, known)
				if err != nil {
					t.Fatal(err)
				}
				if text := s.StringFor(known); strings.Count(text, line) != 2 {
					t.Errorf("want %q twice in:\n%s", line, text)
				}
				s, err = scenario.ParseCanonical(s.String())
				if err != nil || s.Setup.Options[0].Value != c.Value || s.Actions[0].Value != c.Value {
					t.Errorf("%q: canonical form = %v, %v; want the value %d", line, s, err, c.Value)
				}
			}
		}
	}
}

func TestRangeErrorListsChoices(t *testing.T) {
	_, err := scenario.ParseFor("engine quorum\noption read-level -1", catalog.Known())
	if want := "must be ONE, QUORUM, ALL or a number from 0 to 100, not -1"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want %q", err, want)
	}
}

// The page edits scripts and parses actions without a catalog.
func TestChoicesNeedNoCatalog(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		for _, o := range p.Options {
			for _, c := range o.Choices {
				text := fmt.Sprintf("engine %s\noption %s %s\nat 1s option %[2]s %[3]s\n", p.Name, o.Name, c.Name)
				s, err := scenario.ParseFor(scenario.Edit(text, func(s *scenario.Script) { s.Setup.Seed = 7 }), catalog.Known())
				if err != nil || s.Setup.Seed != 7 || s.Setup.Options[0].Value != c.Value || s.Actions[0].Value != c.Value {
					t.Errorf("%q is edited to %q: %v", text, s.String(), err)
				}
			}
		}
	}
}

func TestEditKeepsTheAlgorithmsDefaults(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		want, _ := scenario.ParseFor("seed 7\nengine "+p.Name, catalog.Known())
		edited := scenario.Edit("engine "+p.Name, func(s *scenario.Script) { s.Setup.Seed = 7 })
		if got, err := scenario.ParseFor(edited, catalog.Known()); err != nil || got.String() != want.String() {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
}
