package fuzz

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

var find = flag.Int("find", 0, "try so many runs for each rule that has no run in the library, and add the shortest")

var seeds = flag.Uint64("seeds", 3, "with -find: search at most so often for each rule")

// known is the folder of the scenario library with a run for each rule.
const known = "../../../content/scenarios/"

// wanted returns the setups that the scenario library has a run for, by name: each algorithm without each rule that a
// guarantee needs.
func wanted() map[string]scenario.Setup {
	list := map[string]scenario.Setup{}
	for _, a := range catalog.Algorithms() {
		for _, r := range a.Protocol.Rules {
			if r.Protects == "" || !r.Switchable {
				continue
			}
			s := catalogtest.Setup(a.Protocol)
			s.RulesOff = []string{r.ID}
			list[strings.Replace(r.ID, ".", "-without-", 1)] = s
		}
	}
	return list
}

// TestKnown plays the runs of the scenario library: each breaks a guarantee without its rule, and none with it.
// With -find it adds those that are missing.
func TestKnown(t *testing.T) {
	for name, setup := range wanted() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := knownRun(t, name, setup, ByzantineNodes{})
			x.Setup.RulesOff = nil
			if with, err := runScript(x, seekViolations); err != nil || with.finding != nil {
				t.Errorf("with the rule: %+v, %v", with.finding, err)
			}
		})
	}
}

// TestKnownLies plays the scenario library's run for each lie of the algorithms that guarantee agreement and believe every
// message. One Byzantine node breaks a guarantee. Nothing breaks without it, or with the same Byzantine node in an
// algorithm that tolerates it. Silence breaks nothing: it is the same as lost messages.
func TestKnownLies(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		p := a.Protocol
		for _, info := range p.Lies {
			if !p.IsBrokenBy(info.Lie) {
				continue
			}
			name := p.Name + "-lie-" + info.Lie.String()
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				setup := catalogtest.Setup(p)
				x := knownRun(t, name, setup, ByzantineNodes{1, []spec.Lie{info.Lie}})
				honest, tolerant := x, x
				honest.Actions = slices.DeleteFunc(slices.Clone(x.Actions), func(a scenario.Action) bool { return a.Kind == scenario.Byzantine })
				tolerant.Setup.Engine, tolerant.Setup.Options, tolerant.Setup.Nodes = "tendermint", nil, max(4, x.Setup.Nodes)
				tolerant.Duration += consensus.Second
				for _, other := range []scenario.Script{honest, tolerant} {
					if r, err := runScript(other, seekViolations); err != nil || r.finding != nil {
						t.Errorf("%+v, %v", r.finding, err)
					}
				}
			})
		}
	}
}

// knownRun returns the scenario library's run with a name, and fails unless that breaks a guarantee. With -find it adds
// the run if it is missing. It never replaces one, because a run that was written by hand is clearer than the shortest.
func knownRun(t *testing.T, name string, setup scenario.Setup, byzantineNodes ByzantineNodes) scenario.Script {
	file := known + name + ".txt"
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) && *find > 0 {
		text = written(searchShortest(t, setup, byzantineNodes), byzantineNodes)
		err = os.WriteFile(file, text, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	r, err := runScript(parse(t, string(text)), seekViolations)
	if err != nil || r.finding == nil {
		t.Fatalf("the run breaks no guarantee (error: %v); repair it, or delete it and use -find", err)
	}
	if n := len(r.finding.Script.Actions); n > actionsMax {
		t.Errorf("the run has %d actions", n)
	}
	return r.finding.Script
}

// searchShortest returns the shortest failing run that it finds within the bounds of -find and -seeds.
func searchShortest(t *testing.T, setup scenario.Setup, byzantineNodes ByzantineNodes) scenario.Script {
	var best *Finding
	for seed, runs := uint64(1), 0; runs < *find && seed <= *seeds; seed++ {
		h, err := NewCampaign(setup, seed)
		if err == nil {
			err = h.SetByzantineNodes(byzantineNodes)
		}
		for err == nil && (!h.Done && runs+h.RunCount < *find || h.IsShortening()) {
			err = h.Next()
		}
		if err != nil {
			t.Fatal(err)
		}
		runs += h.RunCount
		if h.Best != nil && (best == nil || h.Best.Size() < best.Size()) {
			best = h.Best
			t.Logf("%s with %d actions after %d events, in %d runs", best.Failure, len(best.Script.Actions), best.EventCount, runs)
		}
	}
	if best == nil {
		t.Fatal("the search found no run that breaks a guarantee")
	}
	return best.Script
}

// written returns a run as the scenario library has it: it is called like its rule or its lie, and about what happens then.
func written(x scenario.Script, byzantineNodes ByzantineNodes) []byte {
	a, _ := catalog.Algorithm(x.Setup.Engine)
	var about string
	if byzantineNodes.Count > 0 {
		lie := a.Protocol.LieInfo(byzantineNodes.Lies[0])
		x.Title, about = lie.Title, lie.Description
	} else {
		r, _ := a.Protocol.Rule(x.Setup.RulesOff[0])
		x.Title, about = a.Protocol.Rules[r-1].Title, a.Protocol.Rules[r-1].WhenOff
	}
	x.Duration = (x.Duration/1e6 + 1) * 1e6
	return []byte("# " + about + "\n" + x.String())
}
