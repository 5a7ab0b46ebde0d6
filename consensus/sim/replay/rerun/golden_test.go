package rerun_test

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/content/scenarios"
	"parley/internal/stray"
)

var update = flag.Bool("update", false, "write the golden recordings of the present epochs that are missing (it never changes one), and the sentences")

const howToBump = `

The same setup and actions now give a different run, but old links of Raft and Paxos must replay exactly.
If you fixed a bug that this recording ran into, do not preserve the bug or raise an epoch: delete the recording and run
this test with -update. Recordings that did not run into the bug must keep their digests.
If you changed the behavior deliberately:
  1. Keep the old behavior. For an engine, copy its folder as it was to consensus/earlier, and add it to
     catalog.Earlier. The World keeps it in a branch on Config.Epochs.
  2. Raise the epoch: Epoch in the engine's protocol.go, or sim.Epoch with a new row of defaults in
     replay/epoch.go.
  3. Run this test with -update, which adds recordings of the new epoch. The old ones go on being run.`

const howToFollow = `

This model may follow its system without an epoch; its old links then say that they differ. If you meant to change it,
delete the recording and run this test with -update. Leave links.txt as it is.`

// scripts returns the runs with golden recordings: every scenario, the runs that exercise each
// feature, and random runs of each algorithm.
func scripts(t *testing.T) map[string]scenario.Script {
	t.Helper()
	all := map[string]scenario.Script{}
	for name, text := range featureScripts() {
		all[name] = parse(t, text)
	}

	// library.All would leave out the unlisted scenarios, which are the only runs in which most rules are off.
	files, _ := fs.Glob(scenarios.Files, "[a-z]*.txt") // the pattern is valid
	for _, file := range files {
		name := strings.TrimSuffix(file, ".txt")
		s, ok := library.Script(name, catalog.Known())
		if !ok {
			t.Fatalf("cannot read the scenario %s", name)
		}
		all[name] = s
	}

	// These runs were picked from many random ones, because they take branches of the engines and the World that no
	// other recording takes. Their first recordings are their only source.
	files, _ = stray.Glob("testdata/golden/*-faults-[0-9].1.1.txt")
	if len(files) < 21 {
		t.Error("a recording named *-faults-N is missing, and -update cannot write it again. Restore it, and replace it " +
			"with the output of: parley run FILE -format link | parley link -")
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".1.1.txt")
		all[name] = readRecording(t, file).Script
	}

	for _, p := range catalog.Known().Protocols {
		for seed := range uint64(4) {
			all[p.Name+"-random-"+strconv.FormatUint(seed+1, 10)] = random(p, seed+1)
		}
	}
	return all
}

func readRecording(t *testing.T, file string) replay.Recording {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	r, _, err := replay.ReadTextFor(string(text), catalog.Known())
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return r
}

// random returns a run with random faults, requests and changes of settings.
func random(p *spec.Protocol, seed uint64) scenario.Script {
	r := consensus.Rand(seed)
	below := func(n int) int { return int(r.Below(int64(n))) }
	s := scenario.Script{Title: "Random run " + strconv.FormatUint(seed, 10), Setup: scenario.Defaults(), Duration: 4 * consensus.Second}
	s.Setup.Engine, s.Setup.Seed = p.Name, seed
	s.Setup.Nodes, s.Setup.Clients = max(3, p.NodesMin()+1)+2*below(2), 2
	s.Setup.Parameters[scenario.LossRate] = int64(below(3)) * 10_000
	s.Setup.Parameters[scenario.Copies] = int64(below(3)) * 10_000
	s.Setup.Parameters[scenario.Reorder] = int64(below(3)) * 10_000
	s.Setup.Parameters[scenario.TornTail] = int64(below(3)) * 300_000
	s.Setup.Parameters[scenario.Pace] = int64(below(3)) * 20_000
	var rules []string
	for _, rule := range p.Rules {
		if rule.Switchable {
			rules = append(rules, rule.ID)
		}
	}
	node := func() consensus.NodeID { return consensus.NodeID(1 + below(s.Setup.Nodes)) }
	message := uint32(1)
	for at := consensus.Time(0); at < s.Duration-500*consensus.Millisecond; at += consensus.Time(below(200)) * consensus.Millisecond {
		message += uint32(below(15))
		a := scenario.Action{At: at}
		switch kind := scenario.ActionKind(1 + below(int(scenario.SwitchOn))); kind {
		case scenario.Crash, scenario.Restart, scenario.Timeout:
			a.Kind, a.Node = kind, node()
		case scenario.Cut:
			a.Kind, a.Node = kind, node()
			a.Peer = a.Node%consensus.NodeID(s.Setup.Nodes) + 1
		case scenario.Heal:
			a.Kind = kind
		case scenario.Partition:
			side := consensus.SetOf(node(), node())
			a.Kind, a.Groups = kind, []consensus.NodeSet{side}
		case scenario.Drop, scenario.Copy:
			a.Kind, a.Message = kind, message
		case scenario.Hold:
			a.Kind, a.Message, a.Value = kind, message, int64(20*consensus.Millisecond)
		case scenario.SetParameter:
			a.Kind, a.Parameter, a.Value = kind, scenario.Latency, int64(5+below(20))*int64(consensus.Millisecond)
		case scenario.SetClock:
			a.Kind, a.Node, a.Value, a.Drift = kind, node(), int64(below(100))*int64(consensus.Millisecond), int32(below(2000)-1000)
		case scenario.SetOption:
			o := p.Options[below(len(p.Options))]
			a.Kind, a.Text, a.Value = kind, o.Name, min(max(o.Default/2, o.Min), o.Max)
			if o.OnlyChoices {
				a.Value = o.Choices[0].Value
			}
		case scenario.SwitchOff, scenario.SwitchOn:
			if len(rules) == 0 {
				continue
			}
			a.Kind, a.Text = kind, rules[below(len(rules))]
		default:
			a.Kind, a.Node, a.Text = scenario.Request, consensus.Client(1+below(2)), "set x "+strconv.Itoa(below(100))
		}
		s.Actions = append(s.Actions, a)
	}
	return s
}

// goldenFile returns the file with the recording of a run.
func goldenFile(name string, e replay.Epochs) string {
	return filepath.Join("testdata", "golden", name+"."+strconv.FormatUint(uint64(e.Engine), 10)+"."+strconv.FormatUint(uint64(e.World), 10)+".txt")
}

// Each of the scripts has a recording of its present epochs.
func TestCurrentEpochsAreRecorded(t *testing.T) {
	for name, s := range scripts(t) {
		c := config(t, &s)
		file := goldenFile(name, c.Epochs())
		switch _, err := os.Stat(file); {
		case err == nil:
		case *update:
			r, err := rerun.Record(s, c, s.Duration, 0)
			if err == nil {
				err = os.WriteFile(file, []byte(r.Text()), 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
		default:
			t.Errorf("%v; run this test with -update to record it", err)
		}
	}
}

// Each feature takes effect in a golden recording of the present epochs: without it, the nodes do something else.
// It comes after the test that writes new recordings.
func TestEveryFeatureIsRecorded(t *testing.T) {
	missing := features()
	for name, text := range featureScripts() {
		s := parse(t, text)
		c := config(t, &s)
		r := readRecording(t, goldenFile(name, c.Epochs()))
		with, err := behavior(r.Script, r.End)
		if err != nil {
			t.Fatal(err)
		}

		missing = slices.DeleteFunc(missing, func(f feature) bool {
			script, wasUsed := f.removeFrom(r.Script)
			if !wasUsed {
				return false
			}
			// A run that cannot start without the feature says nothing about its effect.
			without, err := behavior(script, r.End)
			return err == nil && without != with
		})
	}

	for _, f := range missing {
		t.Errorf("no golden recording depends on %s; add a run with a new name to features_test.go, and record it with -update", f.name)
	}
}

// playsAsRecorded fails unless a recording gives the same run with the engine of its epoch.
func playsAsRecorded(t *testing.T, name string, r replay.Recording) {
	t.Helper()
	advice := howToBump
	if catalog.IsModel(r.Script.Setup.Engine) {
		advice = howToFollow
	}
	if !catalog.PinEpochs(&r.Script.Setup, r.Epochs) {
		t.Errorf("%s: the engine of %s is not kept%s", name, r.Epochs, advice)
	} else if v := verify(t, &r); v.State != rerun.Equal {
		t.Errorf("%s: %s%s", name, v.Sentence(), advice)
	}
}

// Every golden recording of every epoch plays as it did. Its link has the same recording.
func TestGoldenRecordings(t *testing.T) {
	files, err := stray.Glob("testdata/golden/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no golden recordings: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		r, recorded, err := replay.ReadTextFor(string(text), catalog.Known())
		if err != nil || !recorded || r.Text() != string(text) {
			t.Errorf("%s is no longer read as it was: %v", file, err)
			continue
		}
		playsAsRecorded(t, file, r)
		code, _ := r.Link()
		linked, err := replay.ReadLink(code)
		if want := r.TrimChecks(linked.KnownDigits); err != nil || linked.Text() != want.Text() {
			t.Errorf("%s has changed in a link: %v", file, err)
		}
	}
}

// The present epoch of the World has a row of defaults.
func TestCurrentEpochHasDefaults(t *testing.T) {
	if sim.Epoch != replay.WorldEpochs {
		t.Errorf("the World has epoch %d; the last row of frozen defaults is of epoch %d", sim.Epoch, replay.WorldEpochs)
	}
}
