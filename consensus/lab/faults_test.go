package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// play runs a script to its end.
func play(t *testing.T, script string) (*sim.World, []trace.Event) {
	t.Helper()
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}

	w.RunUntil(s.End(), 0)
	_, events := w.Drain()
	return w, events
}

// wantPassed checks that no check finds fault with a script, and that no write seems to be gone.
func wantPassed(t *testing.T, script string) {
	t.Helper()
	v, err := lab.Run(script)
	if err != nil || v.Status() != verdict.Passed || v.Missing+v.Uncertain+v.Lost > 0 {
		t.Errorf("got %+v and %v for\n%s", v.Checks(), err, script)
	}
}

// lastResponse returns the last response that any client has got.
func lastResponse(w *sim.World, events []trace.Event) (response string) {
	for i := range events {
		if e := &events[i]; e.Kind == trace.Response {
			response = w.Text(e.TextID())
		}
	}
	return response
}

// expiryScript has N1 lead a cache with a key that expires. The arguments are the algorithm, the seed and a fault that ends
// with N1 down at 870 ms.
const expiryScript = `engine %s
seed %d
machine cache
nodes 3
clients 1
latency 10ms jitter 0s
disk 10ms
for 3s
at 10ms timeout n1
at 300ms request c1 via n1: SET k 1 PX 500
%s
at 880ms restart n1
at 890ms timeout n1
at 1100ms request c1 via n1: GET k
`

func TestAnExpirySurvivesAPauseAndACrash(t *testing.T) {
	const pauseAndCrash = "at 855ms pause n1 1s\nat 870ms crash n1"
	for _, script := range []string{
		fmt.Sprintf(expiryScript, "raft", 1, pauseAndCrash),
		fmt.Sprintf(expiryScript, "multipaxos", 1, pauseAndCrash),
		`machine cache
nodes 3
jitter 0ms
disk 5ms
for 3s
at 10ms timeout n1
at 200ms request c1 via n1: SET x 1 PX 500
at 742ms pause n1 1s
at 760ms crash n1
at 770ms restart n1
at 780ms timeout n1
at 1500ms request c1 via n1: GET x
`,
	} {
		wantPassed(t, script)
		if got := lastResponse(play(t, script)); got != "(nil)" {
			t.Errorf("the expired key has the value %q in\n%s", got, script)
		}
	}
}

func TestAnExpirySurvivesATornWrite(t *testing.T) {
	for seed := range 6 {
		wantPassed(t, fmt.Sprintf(expiryScript, "multipaxos", seed+1, "at 850ms torn 100%\nat 855ms crash n1"))
	}
}

// N1 executes a command, takes a snapshot and responds in one step. The crash loses only the response.
func TestASnapshotSurvivesAPauseAndACrash(t *testing.T) {
	for _, engine := range []string{"multipaxos", "raft"} {
		script := "engine " + engine + `
nodes 3
clients 1
latency 10ms jitter 0s
disk 10ms
option snapshot-every 1
for 3s
at 10ms timeout n1
at 300ms request c1 via n1: set x 1
at 355ms pause n1 1s
at 370ms crash n1
at 380ms restart n1
at 390ms timeout n1
at 1s request c1: set y 1
at 1500ms request c1: get x
at 2s crash n1
at 2100ms restart n1
`
		wantPassed(t, script)
		w, events := play(t, script)
		if got := lastResponse(w, events); got != "1" {
			t.Errorf("%s: x is %q, want 1", engine, got)
		}

		var atCrash []trace.Kind
		for i := range events {
			e := &events[i]
			if e.T == 370*consensus.Millisecond && e.Node == 1 {
				atCrash = append(atCrash, e.Kind)
			}
			if e.Kind == trace.Account && e.Fate() == trace.FateMissing {
				t.Errorf("%s: a write is missing at %v", engine, e.T)
			}
		}

		claimsResponse := slices.Contains(atCrash, trace.Rule) || slices.Contains(atCrash, trace.Send)
		if !slices.Contains(atCrash, trace.Apply) || claimsResponse {
			t.Errorf("%s: N1 has the events %v when it crashes, want an apply, but no rule and no send", engine, atCrash)
		}
	}
}

// While the leader is paused, a shorter timeout lets the others replace it before its lease ends.
func TestALeaseDoesNotSurviveAnUndoneChange(t *testing.T) {
	for _, blocked := range []string{"pause n1 1500ms", "pause n1 1200ms\nat 4550ms option heartbeat 40ms"} {
		script := `nodes 3
clients 2
seed 6
latency 10ms jitter 0s patience 10s
option lease-reads on
option election-timeout-min 3s
option election-timeout-max 4s
for 8s
at 4200ms request c1: set x 1
at 4500ms partition n1
at 4500ms ` + blocked + `
at 4600ms option election-timeout-min 150ms
at 4600ms option election-timeout-max 300ms
at 5200ms request c1 via n2: set x 2
at 5500ms option election-timeout-max 4s
at 5500ms option election-timeout-min 3s
at 5600ms request c2 via n1: get x
`
		v, err := lab.Run(script)
		if err != nil || v.Confirmed != 2 || v.Responses.Status != verdict.Passed {
			t.Errorf("got %d confirmed writes, %+v and %v for\n%s", v.Confirmed, v.Responses, err, script)
		}
	}
}

func TestADistantAcceptorCatchesUp(t *testing.T) {
	for _, c := range []struct {
		lines  string
		lagMax consensus.Index // what is chosen during a round trip, and a little more
	}{
		{"clients 8\npace 100/s\nfor 25s\nat 0s crash n3\nat 0s latency n3 400ms\nat 6s restart n3", 100},
		{"clients 32\npace 400/s\nfor 8s\nat 0s crash n3\nat 0s latency n3 120ms\nat 2s restart n3", 120},
	} {
		w, _ := play(t, "engine multipaxos\nnodes 3\n"+c.lines)
		near, _ := w.Inspect(1)
		distant, _ := w.Inspect(3)
		if near.Commit < 2000 || distant.Commit+c.lagMax < near.Commit {
			t.Errorf("N3 knows %d of %d slots with\n%s", distant.Commit, near.Commit, c.lines)
		}
	}
}

// The three messages to N2 arrive at the same time, and the World's memory has them in another order.
func TestNextIsTheFirstMessageThatWasSent(t *testing.T) {
	const setup = `nodes 3
clients 3
jitter 0ms
disk 0s
for 400ms
at 10ms timeout n1
at 150ms request c1 via n1: set a 1
at 150ms request c2 via n1: set b 2
at 150ms request c3 via n1: set c 3
`
	for action, kind := range map[string]trace.Kind{
		"drop next AppendEntries n1 > n2":      trace.Loss,
		"hold next AppendEntries n1 > n2 50ms": trace.Delay,
	} {
		_, events := play(t, setup+"at 162ms "+action)
		first := slices.IndexFunc(events, func(e trace.Event) bool {
			return e.Kind == trace.Send && e.Peer == 2 && e.T >= 160*consensus.Millisecond
		})
		taken := slices.IndexFunc(events, func(e trace.Event) bool { return e.Kind == kind })
		if first < 0 || taken < 0 {
			t.Fatalf("%s: no message was sent or taken", action)
		}
		if events[taken].ID != events[first].ID {
			t.Errorf("%s: took message %d, want %d", action, events[taken].ID, events[first].ID)
		}
	}
}
