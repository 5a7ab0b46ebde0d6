package wasmhost_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"parley/cmd/parley/wasmhost/enginetest"
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/judge"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/tier"
)

func script(t testing.TB, file uint64, lines string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor("engine own "+scenario.FormatFileDigest(file)+"\n"+lines, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func start(t testing.TB, file uint64, lines string) *sim.World {
	t.Helper()
	w, err := catalog.Start(script(t, file, lines))
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// run runs a World until a time, and returns its new events of one kind.
func run(w *sim.World, until consensus.Time, kind trace.Kind) []trace.Event {
	w.RunUntil(until, 0)
	_, events := w.Drain()
	return slices.DeleteFunc(slices.Clone(events), func(e trace.Event) bool { return e.Kind != kind })
}

const faultyRun = `clients 2
pace 100/s
loss 5%
disk 1ms
at 400ms partition n1 n2 | n3 n4 n5
at 900ms partition n1 n2 n3 | n4 n5
at 1200ms crash n3
at 1500ms restart n3
at 1600ms heal all
at 1800ms crash n1
at 1900ms restart n1
`

// TestExampleEngine uses the committed Raft in Rust, which needs no compiler.
func TestExampleEngine(t *testing.T) {
	file := enginetest.Load(t, "../../../examples/raft-rust/raft.wasm")
	survivesFaultyRun(t, file)
	clonesGoOnAlike(t, file)
	linksNeedTheFile(t, file)
}

// TestExtendedOurAlgorithmsAsPlugins builds them for wasip1.
func TestExtendedOurAlgorithmsAsPlugins(t *testing.T) {
	tier.Extended.Require(t)
	for _, c := range [][]string{{"raft", "option snapshot-every 8"}, {"multipaxos"}} {
		t.Run(c[0], func(t *testing.T) {
			file := enginetest.Load(t, enginetest.BuildAlgorithm(t, c[0], c[1:]...))
			count := survivesFaultyRun(t, file)
			if c[0] == "raft" && (count[trace.Compact] == 0 || count[trace.Tally] == 0) {
				t.Errorf("%d snapshots and %d counts of votes were noted", count[trace.Compact], count[trace.Tally])
			}
			passesEachTest(t, script(t, file, faultyRun).Setup)
		})
	}
}

// survivesFaultyRun checks that an engine stays correct under faults and that the trace agrees with its notes. It returns
// the number of events of each kind.
func survivesFaultyRun(t *testing.T, file uint64) map[trace.Kind]int {
	w := start(t, file, faultyRun)
	w.RunUntil(3*consensus.Second, 0)
	_, events := w.Drain()
	checker, state, count := linearizability.NewMonitor(w), trace.NewState(5, 2), map[trace.Kind]int{}
	for i := range events {
		checker.Observe(&events[i], uint32(i))
		state.Apply(&events[i])
		count[events[i].Kind]++
	}
	checker.CheckPending()
	if broken := checker.Violations(); broken != nil || count[trace.Violation] > 0 || count[trace.Response] < 20 || w.LimitReached() {
		t.Fatalf("broken: %v; %d violations; %d answers; %s", broken, count[trace.Violation], count[trace.Response], w.HaltReason())
	}
	for id := consensus.NodeID(1); id <= 5; id++ {
		noted, _ := w.Inspect(id)
		n := state.Node(id)
		if n.Term != noted.Term || n.Role != noted.Role || n.Commit != noted.Commit || n.LastIndex() != noted.FirstIndex+consensus.Index(len(noted.Entries))-1 {
			t.Errorf("%s has noted %+v, but the trace says %+v", id, noted, n)
		}
	}
	return count
}

// passesEachTest does the first run of each test of the judge. TestExtendedJudgePasses in package main does all.
func passesEachTest(t *testing.T, setup scenario.Setup) {
	j, err := judge.New(setup)
	if err != nil {
		t.Fatal(err)
	}
	list, _ := j.Do(suite.Examine{})
	for i, test := range list.Tests {
		if test.RunCount == 0 && test.ID == "snapshots" {
			continue
		}
		if result, err := j.Do(suite.Examine{Task: suite.TryRun, TestIndex: uint32(i)}); err != nil || result.Bug.Key != "" || test.RunCount == 0 {
			t.Errorf("%+v: %+v, %v", test, result, err)
		}
	}
}

// clonesGoOnAlike compares clones that follow the tape, lead it and leave it with runs that were never cloned.
func clonesGoOnAlike(t *testing.T, file uint64) {
	const middle, end = consensus.Second, 2 * consensus.Second
	finish := func(w *sim.World, crash bool) trace.Digest {
		w.RunUntil(middle, 0)
		if crash {
			if err := w.Act(scenario.Action{Kind: scenario.Crash, Node: 2}); err != nil {
				t.Fatal(err)
			}
		}
		w.RunUntil(end, 0)
		return w.Digest()
	}
	want := map[bool]trace.Digest{false: finish(start(t, file, faultyRun), false), true: finish(start(t, file, faultyRun), true)}
	w := start(t, file, faultyRun)
	w.RunUntil(middle/2, 0)
	for i, crash := range []bool{false, false, true, true, false} {
		if got := finish(w.Clone(), crash); got != want[crash] || want[true] == want[false] {
			t.Errorf("clone %d ends with %s, want %s", i, got, want[crash])
		}
	}
}

func linksNeedTheFile(t *testing.T, file uint64) {
	s := script(t, file, "")
	config, _ := catalog.Config(s.Setup)
	rec, err := rerun.Record(s, config, consensus.Second, 0)
	if err != nil {
		t.Fatal(err)
	}
	code, _ := rec.Link()
	read, err := replay.ReadLink(code)
	if err != nil || read.Script.Setup.File != file || !strings.Contains(read.Script.String(), "engine own "+scenario.FormatFileDigest(file)) {
		t.Fatalf("%v: the link has\n%s", err, read.Script.String())
	}
	read.Script.Setup.File++
	_, err = catalog.Config(read.Script.Setup)
	if missing, ok := errors.AsType[*catalog.MissingFileError](err); !ok || missing.Digest != file+1 {
		t.Errorf("a run with another file: %v", err)
	}
}

func TestExtendedFaultyEngine(t *testing.T) {
	tier.Extended.Require(t)
	file := enginetest.Load(t, enginetest.BuildFaulty(t))
	asking := func(seed string, commands ...string) *sim.World {
		lines := "nodes 2\nclients 1\nseed " + seed + "\n"
		for _, c := range commands {
			lines += "at 10ms request c1 via n1: " + c + "\n"
		}
		return start(t, file, lines)
	}
	responses := func(w *sim.World) (texts []string) {
		for _, e := range run(w, consensus.Second, trace.Response) {
			texts = append(texts, w.Text(e.D))
		}
		return texts
	}

	for command, want := range map[string]string{
		"panic": "faulty/main_wasip1.go:", "exit": "exited with status 7", "grow": "out of memory",
		"stranger": "invalid call to send: there is no node 99", "outside": "outside its memory",
	} {
		t.Run(command+" crashes the node", func(t *testing.T) {
			w := asking("1", command)
			clone := w.Clone()
			crashes := run(w, 100*consensus.Millisecond, trace.Crash)
			if len(crashes) != 1 || crashes[0].Sub != trace.CrashTrapped || !strings.Contains(phrase.English(w.Text(crashes[0].D)), want) || w.Up(1) {
				t.Fatalf("crashes %+v, halted %q, last text %q", crashes, w.HaltReason(), w.Text(uint32(w.TextCount()-1)))
			}
			if broken := run(clone, 100*consensus.Millisecond, trace.Violation); len(broken) != 1 || clone.Digest() != w.Digest() {
				t.Errorf("a clone has the violations %+v, and the digest %s instead of %s", broken, clone.Digest(), w.Digest())
			}
		})
	}
	for _, command := range []string{"loop", "copy", "sleep", "flood"} {
		t.Run(command+" ends the run", func(t *testing.T) {
			w := asking("1", command)
			if crashes := run(w, consensus.Second, trace.Crash); len(crashes) > 0 || !w.LimitReached() || !strings.Contains(w.HaltReason(), "an infinite loop") {
				t.Errorf("crashes %+v, halted %q", crashes, w.HaltReason())
			}
		})
	}
	t.Run("time and randomness come from the run", func(t *testing.T) {
		w := asking("1", "observe")
		first, again, other := responses(w), responses(asking("1", "observe")), responses(asking("2", "observe"))
		if len(first) != 1 || !slices.Equal(first, again) || !strings.HasPrefix(first[0], "1 2001-09-09T01:46:40.0") || strings.Fields(first[0])[2] == strings.Fields(other[0])[2] {
			t.Errorf("%q, again %q, with another seed %q", first, again, other)
		}
		if state, _ := w.Inspect(1); state.Fields[len(state.Fields)-1].Value != "observed 1" {
			t.Errorf("the inspector shows %v", state.Fields)
		}
	})
	t.Run("the machine of the run", func(t *testing.T) {
		got := responses(asking("1", "set x 1", "save", "set x 2", "get x", "load", "get x"))
		if want := []string{"ok", "ok", "ok", "2", "ok", "1"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
	t.Run("a closed instance is started again", func(t *testing.T) {
		w := asking("1", "observe", "observe")
		for len(run(w, w.Now()+consensus.Millisecond, trace.Response)) == 0 {
		}
		for range 100 { // Their instances push out those of w.
			asking("1").RunUntil(0, 0)
		}
		if got, want := responses(w), responses(asking("1", "observe", "observe"))[1:]; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func BenchmarkRun(b *testing.B) {
	file := enginetest.Load(b, enginetest.BuildAlgorithm(b, "raft"))
	events := 0
	for b.Loop() {
		w := start(b, file, faultyRun)
		w.RunUntil(3*consensus.Second, 0)
		events += w.EventCount()
	}
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}
