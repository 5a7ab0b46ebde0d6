package quorum_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// parse reads a script whose lines are separated by semicolons.
func parse(t *testing.T, lines string) scenario.Script {
	t.Helper()
	script, err := scenario.ParseFor(strings.ReplaceAll("engine quorum; "+lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return script
}

// play runs a script on three nodes, unless it says otherwise. A message takes 10 ms, and a write to disk 1 ms.
func play(t *testing.T, lines string) (*sim.World, []trace.Event) {
	t.Helper()
	if !strings.HasPrefix(lines, "nodes") {
		lines = "nodes 3; " + lines
	}
	script := parse(t, "clients 4; latency 10ms jitter 0s disk 1ms; "+lines)
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(max(script.Duration, 10*consensus.Second), 0)
	_, events := w.Drain()
	return w, events
}

const (
	// In missed, N3 lacks the second write, and is then asked.
	missed = "at 0s request c1 via n1: set x 1; at 100ms cut n1 > n3; at 100ms request c1 via n1: set x 2; at 200ms request c2 via n3: get x"
	// In unfinished, only N1 has the second write.
	unfinished = "at 0s request c1 via n1: set x 1; at 100ms partition n1; at 100ms request c1 via n1: set x 2; at 2s heal all; "
	// In slowClock, the second write comes from a clock that is behind.
	slowClock = "at 0s clock n1 offset 5s drift 0ppm; at 0s request c1 via n1: set x 1; at 100ms request c2 via n2: set x 2; at 200ms request c2 via n2: get x"
)

// outcomesOf returns how the requests of a script end, and whether their responses are wrong.
func outcomesOf(t *testing.T, lines string) string {
	t.Helper()
	w, events := play(t, lines)
	var outcomes []string
	for _, e := range events {
		switch {
		case e.Kind == trace.Response:
			outcomes = append(outcomes, w.Text(e.TextID()))
		case e.IsRefusal():
			outcomes = append(outcomes, e.Status().String())
		case e.Kind == trace.GiveUp:
			outcomes = append(outcomes, "timeout")
		}
	}
	if verdict := tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()); len(verdict.Anomalies) > 0 {
		outcomes = append(outcomes, "not linearizable")
	}
	return strings.Join(outcomes, ", ")
}

func TestOutcomes(t *testing.T) {
	const twoReads = unfinished + "at 2s request c2 via n1: get x; at 3s crash n1; at 3s request c2 via n3: get x"
	for _, c := range []struct{ claim, script, want string }{
		{"with R + W > N, a read sees every finished write", missed, "ok, ok, 2"},
		{"with R + W ≤ N, it need not", "option read-level one; " + missed, "ok, ok, 1, not linearizable"},
		{"a write at ALL needs every replica", "option write-level ALL; " + missed, "ok, 2, timeout"},
		{"a write at ONE still goes to every replica",
			"option write-level one; option read-level one; at 0s request c1 via n1: set x 1; at 100ms request c2 via n3: get x", "ok, 1"},
		{"at ONE, a minority keeps working",
			"option write-level one; option read-level one; at 0s partition n1; at 0s request c1 via n1: set x 1; at 0s request c1 via n1: get x", "ok, 1"},
		{"a lower level applies to pending requests",
			"at 0s partition n1; at 0s request c1 via n1: set x 1; at 50ms option write-level one", "ok"},
		{"a write that timed out can appear much later",
			unfinished + "at 2s partition n1; at 2s request c2 via n2: get x; at 3s heal all; at 3s request c2 via n1: get x", "ok, timeout, 1, 2"},
		{"read repair makes quorum reads monotonic", twoReads, "ok, timeout, 2, 2"},
		{"without it, a read can go back in time", "option read-repair off; " + twoReads, "ok, timeout, 2, 1, not linearizable"},
		{"so can a read at ONE, even with writes at ALL",
			"option read-level one; option write-level all; " + twoReads, "ok, timeout, 2, 1, not linearizable"},
		{"read repair includes the coordinator",
			unfinished + "at 2s partition n3; at 2s request c2 via n2: get x; at 3s crash n1; at 3s heal all; at 3s request c2 via n3: get x", "ok, timeout, 2, 2"},
		{"read repair blocks the response",
			unfinished + "at 2s request c2 via n1: get x; at 2025ms partition n1; at 2100ms crash n1", "ok, timeout, 1"},
		{"a write from a slow clock is acknowledged and ignored", slowClock, "ok, ok, 1, not linearizable"},
		{"asking first makes clocks irrelevant", "preset abd; " + slowClock, "ok, ok, 2"},
		{"a coordinator that missed a write learns its timestamp",
			"preset abd; at 0s cut n3 > n1; at 0s request c1 via n3: set x 1; at 100ms request c1 via n1: set x 2; at 200ms request c2 via n2: get x", "ok, ok, 2"},
		{"the higher node breaks a tie",
			"at 0s request c1 via n2: set x 1; at 0s request c2 via n1: set x 2; at 100ms request c3 via n1: get x", "ok, ok, 1"},
		{"a clock may be negative", "at 0s clock n1 offset -5s drift 0ppm; at 0s request c1 via n1: set x 1; at 0s request c1 via n2: get x", "ok, 1"},
		{"without a failure detector, a write is stored although the other replicas have long been down",
			"at 0s request c1 via n1: set x 1; at 100ms crash n2; at 100ms crash n3; at 8s request c1 via n1: set x 2; " +
				"at 9s restart n2; at 9s restart n3; at 9500ms request c1 via n1: get x", "ok, timeout, 2"},
		{"a lost write is resent", "at 0s partition n1; at 0s request c1 via n1: set x 1; at 150ms heal all", "ok"},
		{"replies still count after the request timeout",
			"option retry 1ms; option request-timeout 1ms; option ask-first on; at 0s request c1: set x 1; at 0s request c1: get x", "ok, 1"},
		{"values survive a crash of all nodes",
			"at 0s request c1 via n1: set x 1; at 100ms crash n1; at 100ms crash n2; at 100ms crash n3; at 110ms restart n2; " +
				"at 110ms restart n3; at 120ms request c2 via n3: get x", "ok, 1"},
		{"commands that need consensus are refused, and have no effect",
			"at 0s request c1: set x 1; at 0s request c1: cas x 1 2; at 0s request c1: delete x; at 0s request c1: get x", "ok, unsupported, unsupported, 1"},
		{"keys with the same hash are separate",
			"at 0s request c1: set k7036 1; at 0s request c1: get k17010; at 0s request c1: set k17010 2; at 0s request c1: get k7036", "ok, no such key, ok, 1"},
		{"a single node is its own quorum", "nodes 1; preset abd; at 0s request c1: set x 1; at 0s request c1: get x", "ok, 1"},
	} {
		t.Run(c.claim, func(t *testing.T) {
			if got := outcomesOf(t, c.script); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestABurstDoesNotOutrunTheClock(t *testing.T) {
	for _, c := range []struct {
		start int
		keys  string
	}{{100, "abcdefg"}, {100, "xxxxxxx"}, {0, "abcdefg"}} {
		script := "preset cassandra; nodes 3; clients 8; latency 500us jitter 0s disk 10us; "
		for i, key := range c.keys {
			script += fmt.Sprintf("at %dms request c%d via n1: set %c 1; ", c.start, i+2, key)
		}
		script += fmt.Sprintf("at %d.1ms request c1 via n1: set x first; at %dms request c1 via n2: set x second; ", c.start, c.start+5)
		w, err := catalog.Start(parse(t, script+"at 200ms request c1 via n3: get x"))
		if err != nil {
			t.Fatal(err)
		}
		w.RunUntil(consensus.Second, 0)
		_, events := w.Drain()
		var responses []string
		for _, e := range events {
			if e.Kind == trace.Response {
				responses = append(responses, w.Text(e.TextID()))
			}
			if e.Kind == trace.Send && consensus.Time(e.Term/spec.BallotsPerRound)*consensus.Millisecond > e.T {
				t.Errorf("%v: a timestamp from the future: %s", c, tracetest.Print(&e, w.Protocol(), nil))
			}
		}
		if got, want := strings.Join(responses, " "), strings.Repeat("ok ", 9)+"second"; got != want {
			t.Errorf("%v: got %q, want %q", c, got, want)
		}
	}
}

// search returns the first finding of the fuzzer, or nil.
func search(t *testing.T, setup string, runs int) *fuzz.Finding {
	t.Helper()
	fuzzer, err := fuzz.New(parse(t, setup).Setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	for range runs {
		if finding, _, err := fuzzer.Next(); err != nil {
			t.Fatal(err)
		} else if finding != nil {
			t.Logf("%s: %s in run %d", setup, finding.Failure, fuzzer.RunCount)
			return finding
		}
	}
	t.Logf("%s: %d runs, %d events, %d recovered, %d unknown", setup, fuzzer.RunCount, fuzzer.EventCount, fuzzer.WorkingRuns, fuzzer.UnknownRuns)
	if fuzzer.WorkingRuns < runs || fuzzer.UnknownRuns > 0 {
		t.Errorf("%s: some runs did not recover, or have no verdict: %s %s", setup, fuzzer.AllowedReason, fuzzer.UnknownReason)
	}
	return nil
}

func TestABDIsLinearizableAndRecovers(t *testing.T) {
	runs := tier.Scaled(t, 60, 5000)
	for _, setup := range []string{"preset abd", "preset abd; option read-level all; option write-level one"} {
		if finding := search(t, setup, runs); finding != nil {
			t.Errorf("%s:\n%s", finding.Failure, finding.Script.String())
		}
	}
}

func TestExtendedFuzzerFindsEachMissingCondition(t *testing.T) {
	tier.Extended.Require(t)
	for _, change := range []string{"ask-first off", "read-repair off", "write-level one", "read-level one; option write-level all"} {
		finding := search(t, "preset abd; option "+change, 2000)
		if finding == nil || finding.Failure != "quorum.linearizability" {
			t.Fatalf("%s: found %+v, want a violation of linearizability", change, finding)
		}
	}
}

// In this run, reads at ONE are the cause. Without ask-first, the slow clock would break linearizability sooner.
func TestShrinkingKeepsTheCause(t *testing.T) {
	script := parse(t, "nodes 3; clients 2; preset abd; option read-level one; latency 10ms jitter 0s; for 2s; "+slowClock+
		"; at 1s partition n3; at 1s request c1 via n1: set x 3; at 1500ms request c2 via n3: get x")
	shrinker := fuzz.NewShrinker(fuzz.Finding{Script: script, Failure: "quorum.linearizability", InvariantNumber: 1, At: script.Duration, EventCount: 1000})
	for shrinker.Next() {
	}
	if best := &shrinker.Best.Script; len(best.Actions) >= len(script.Actions) || !strings.Contains(best.String(), "option ask-first 1") {
		t.Errorf("got:\n%s", best.String())
	}
}
