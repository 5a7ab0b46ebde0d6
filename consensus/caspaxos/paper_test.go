package caspaxos_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/internal/threshold"
)

// run is a finished run of three nodes. A message takes 10 ms, and a write to disk 1 ms.
type run struct {
	*sim.World
	events []trace.Event
}

// play runs a script whose lines are separated by semicolons.
func play(t *testing.T, lines string) run {
	t.Helper()
	const setup = "engine caspaxos; nodes 3; clients 8; latency 10ms jitter 0s disk 1ms; "
	script, err := scenario.ParseFor(strings.ReplaceAll(setup+lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(max(script.Duration, 3*consensus.Second), 0)
	_, events := w.Drain()
	return run{w, events}
}

// outcomes lists how the requests ended, in that order.
func (r run) outcomes() string {
	var list []string
	for _, e := range r.events {
		switch {
		case e.Kind == trace.Response:
			list = append(list, r.Text(e.TextID()))
		case e.IsReportedUnknown():
			list = append(list, "unknown")
		case e.IsRefusal():
			list = append(list, "rejected")
		case e.Kind == trace.GiveUp:
			list = append(list, "timeout")
		}
	}
	return strings.Join(list, ", ")
}

func (r run) isSafe() bool {
	verdict := tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup())
	violated := slices.ContainsFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Violation })
	return len(verdict.Anomalies) == 0 && verdict.UnknownReason == "" && !violated
}

// In these runs, x is 1 everywhere, and N1 has begun to set it to 2. It is preempted by C2's request, which follows.
const preempted = "at 0s request c1 via n1: set x 1; at 100ms request c1 via n1: cas x 1 2; at 116ms request c2 via n2: "

// In these runs, N3 is cut off when C1 asks it for a lock. The request expires at 520 ms.
const stranded = "for 62s; at 10ms request c1 via n1: set lock free; at 200ms partition n3; at 210ms request c1 via n3: cas lock free mine; "

func TestOutcomes(t *testing.T) {
	for _, c := range []struct{ claim, script, want string }{
		{"a register can be rewritten, through any node",
			"at 0s request c1 via n1: set x 1; at 100ms request c2 via n2: cas x 1 2; at 200ms request c3 via n3: cas x 1 3; " +
				"at 300ms request c1 via n1: delete x; at 400ms request c2 via n2: get x",
			"ok, ok, not swapped: the value is 2, ok, no such key"},
		{"the value with the highest ballot counts, not the proposer's own",
			"at 0s request c1 via n3: set x 1; at 100ms partition n3; at 100ms request c1 via n1: set x 2; at 200ms heal all; " +
				"at 200ms crash n1; at 200ms request c2 via n3: get x",
			"ok, ok, 2"},
		{"2F+1 acceptors tolerate F failures, and no more",
			"at 0s crash n3; at 0s request c1 via n1: set x 1; at 100ms crash n2; at 100ms request c1 via n1: set x 2", "ok, timeout"},
		{"values survive a crash of all nodes",
			"at 0s request c1 via n1: set x 1; at 100ms crash n1; at 100ms crash n2; at 100ms crash n3; at 110ms restart n2; " +
				"at 110ms restart n3; at 120ms request c2 via n3: get x",
			"ok, 1"},
		{"of two concurrent changes only one succeeds, and a rival may complete the other",
			preempted + "cas x 1 3", "ok, unknown, not swapped: the value is 2"},
		{"a rival that does not hear of a partly accepted change overwrites it",
			"latency n1 > n2 15ms; " + strings.Replace(preempted, "116ms", "118ms", 1) + "cas x 1 3; at 300ms request c3 via n1: get x", "ok, unknown, ok, 3"},
		{"a refused accept does not end a ballot that can still get a majority",
			"latency n1 > n2 15ms; at 0s cut n3 > n2; at 0s request c1 via n1: set x 1; at 25ms request c2 via n3: get x", "ok, 1"},
		{"different keys do not conflict", preempted + "set y 3", "ok, ok, ok"},
		{"keys with the same hash have separate histories, even before they are written",
			"at 10ms request c1: set k7036 1; at 200ms request c1: get k17010; at 300ms request c1: set k17010 2; at 400ms request c1: get k7036",
			"ok, no such key, ok, 1"},
		{"a preempted read is retried", "at 0s request c1 via n1: get x; at 16ms request c2 via n2: set x 1", "ok, 1"},
		{"one node serves the requests for a key in turn",
			"at 0s request c1 via n1: set x 1; at 0s request c2 via n1: cas x 1 2; at 0s request c3 via n1: get x", "ok, ok, 2"},
		{"a request that waits too long is rejected, and has no effect",
			"option contention-timeout 10ms; at 0s request c1 via n1: set x 1; at 0s request c2 via n1: set x 2; at 200ms request c3: get x",
			"ok, rejected, 1"},
		{"a request that expires in a partition is not proposed afterward",
			stranded + "at 2s request c1 via n1: get lock; at 60s heal all; at 61s request c2 via n1: get lock", "ok, timeout, free, free"},
		{"nor does a later request for its key revive it",
			stranded + "at 60s heal all; at 61s request c2 via n3: cas lock free yours", "ok, timeout, ok"},
		{"nor one that is already queued when it expires",
			stranded + "at 500ms request c2 via n3: cas lock free yours; at 600ms heal all", "ok, rejected, ok"},
		{"a node that is cut off stays silent, so that its clients move on",
			"at 0s partition n1; at 0s request c1 via n1: get x; at 200ms request c2 via n1: get x", "no such key, no such key"},
		{"a prepare is resent until the deadline", stranded + "at 400ms heal all", "ok, ok"},
		{"an accept is resent even after the deadline",
			"patience 2s; at 0s request c1 via n1: set x 1; at 35ms partition n1; at 1s heal all", "ok"},
		{"a first attempt completes even if it takes longer than the contention timeout",
			"patience 9s; for 9s; at 0s latency 1s; at 0s request c1 via n1: set x 1", "ok"},
		{"unless a request that has not expired takes over its ballot",
			"patience 9s; for 9s; at 0s latency 1s; at 0s request c1 via n1: set x 1; at 200ms request c2 via n1: get x", "rejected, no such key"},
		{"a read that has expired on every node is served when its client asks again",
			"at 0s partition n1 | n2 | n3; at 0s request c1 via n1: get x; at 1490ms heal all", "no such key"},
		{"a client sends a write once, and a read again",
			"at 0s crash n1; at 0s request c1 via n1: set x 1; at 0s request c2 via n1: get x", "timeout, no such key"},
		{"a late copy of a write is ignored, even after a restart",
			"at 0s request c1 via n1: set x 1; at 1ms copy 1; at 1ms hold 2 500ms; at 100ms request c2 via n2: set x 2; " +
				"at 200ms crash n1; at 210ms restart n1; at 700ms request c2 via n2: get x",
			"ok, ok, 2"},
		{"an invalid command gets the machine's response", "at 0s request c1: get", "get takes a key: get KEY"},
	} {
		if r := play(t, c.script); r.outcomes() != c.want || !r.isSafe() {
			t.Errorf("%s: got %q, want %q; safe: %t", c.claim, r.outcomes(), c.want, r.isSafe())
		}
	}
}

func TestEachMistakeChangesAnOutcome(t *testing.T) {
	// Only N1 has accepted x=2, and it has forgotten the request. Then C2 asks N1, and C3 asks a majority without N1.
	const lonely = "at 0s request c1 via n1: set x 1; at 100ms request c1 via n1: set x 2; at 125ms cut n1 > n2; at 125ms cut n1 > n3; " +
		"at 150ms crash n1; at 150ms heal all; at 160ms restart n1; at 200ms request c2 via n1: "
	const withoutN1 = "; at 300ms crash n1; at 300ms request c3 via n2: get x"
	for _, c := range []struct{ rule, script, with, without string }{
		{"read-writes-back", lonely + "get x" + withoutN1, "ok, 2, 2, timeout", "ok, 2, 1, timeout"},
		{"failed-compare-writes-back", lonely + "cas x 1 3" + withoutN1,
			"ok, not swapped: the value is 2, 2, timeout", "ok, not swapped: the value is 2, 1, timeout"},
		{"no-blind-retry", preempted + "get x", "ok, unknown, 2", "ok, 2, not swapped: the value is 2"},
		{"separate-ballots", // N3 misses x=2, and then promises a ballot that gets nowhere.
			"at 0s request c1 via n1: set x 1; at 100ms partition n3; at 100ms request c1 via n1: set x 2; at 200ms request c2 via n3: set x 3; " +
				"at 250ms crash n3; at 260ms restart n3; at 260ms heal all; at 300ms request c3 via n3: get x",
			"ok, ok, 2, timeout", "ok, ok, 1, timeout"},
	} {
		if r := play(t, c.script); r.outcomes() != c.with || !r.isSafe() {
			t.Errorf("with %s: got %q, want %q; safe: %t", c.rule, r.outcomes(), c.with, r.isSafe())
		}
		if r := play(t, "off caspaxos."+c.rule+"; "+c.script); r.outcomes() != c.without || r.isSafe() {
			t.Errorf("without %s: got %q, want %q; safe: %t", c.rule, r.outcomes(), c.without, r.isSafe())
		}
	}
}

// Two wipes lose a chosen value, whichever of two keys with the same hash it belongs to.
func TestAHashCollisionHidesNoFork(t *testing.T) {
	if consensus.KeyHash("k7036") != consensus.KeyHash("k17010") {
		t.Fatal("the keys do not collide")
	}
	for _, command := range []string{"get k7036", "get k17010", "set k7036 3", "set k17010 3"} {
		r := play(t, "at 0s request c1 via n1: set k7036 1; at 100ms request c1 via n1: set k17010 2; "+
			"at 200ms crash n1; at 200ms wipe n2; at 200ms wipe n3; at 300ms request c1 via n2: "+command)
		i := slices.IndexFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Violation })
		if i < 0 || r.events[i].T < 300*consensus.Millisecond {
			t.Errorf("%s: the first violation is event %d, want one after the wipes", command, i)
		}
	}
}

// There is no log, so the disk does not grow with the number of requests.
func TestTheDiskStaysSmall(t *testing.T) {
	r := play(t, "pace 30/s; for 61s; at 60s pace 0/s; at 60s crash n1; at 60s crash n2; at 60s restart n1; at 60s restart n2; at 60s request c1: get a")
	written := uint32(0)
	for _, e := range r.events {
		switch {
		case e.Kind == trace.Write && e.Node == 1:
			written += e.DiskBytes()
		case e.Kind == trace.Boot && e.T > 0 && e.DiskBytes() > written/8:
			t.Errorf("%s restarts with %d bytes, after about %d were written", e.Node, e.DiskBytes(), written)
		}
	}
	if !r.isSafe() {
		t.Error("the run is not safe")
	}
}

func TestOtherMachinesAreRefused(t *testing.T) {
	_, err := scenario.ParseFor("engine caspaxos\nmachine queue\n", catalog.Known())
	if err == nil || !strings.Contains(err.Error(), "line 2") || !strings.Contains(err.Error(), "not limited to one key") {
		t.Errorf("got %v", err)
	}
}

func TestBackoffHelpsUnderContention(t *testing.T) {
	const load = "pace 1000/s contention 100%; for 10s"
	with, without := strings.Count(play(t, load).outcomes(), "ok"), strings.Count(play(t, "off caspaxos.back-off; "+load).outcomes(), "ok")
	if with <= without {
		t.Errorf("%d writes succeed with backoff, and %d without", with, without)
	}
}

func TestALateCopyOfAWriteIsIgnoredAfterCompaction(t *testing.T) {
	threshold.Shrink(t)
	const writes = 6 // enough for N1 to rewrite its disk
	r := play(t, "at 0s request c1 via n1: set x 1; at 1ms copy 1; at 1ms hold 2 1s; "+
		strings.Repeat("at 100ms request c2 via n2: set x 2; ", writes)+"at 800ms crash n1; at 810ms restart n1; at 2s request c2 via n2: get x")
	if got, want := r.outcomes(), strings.Repeat("ok, ", 1+writes)+"2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
