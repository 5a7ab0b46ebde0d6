package zab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/systems/zab"
)

// run is a finished run.
type run struct {
	*sim.World
	events []trace.Event
}

func runScript(t *testing.T, s scenario.Script) run {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(s.Duration, 0)
	_, events := w.Drain()
	return run{w, events}
}

// play runs a script whose lines are separated by semicolons. Without faults, N3 leads from about 130 ms on.
func play(t *testing.T, lines string) run {
	t.Helper()
	const setup = "engine zab; nodes 3; clients 3; latency 10ms jitter 0s disk 1ms; for 3s; "
	s, err := scenario.ParseFor(strings.ReplaceAll(setup+lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return runScript(t, s)
}

// story lists the leaders with their epochs, the responses and the violations, in order.
func (r run) story() string {
	var list []string
	epochs := map[consensus.NodeID]consensus.Term{}
	for _, e := range r.events {
		switch {
		case e.Kind == trace.Term:
			epochs[e.Node] = e.Term
		case e.Kind == trace.Role && e.Role() == zab.Leader:
			list = append(list, fmt.Sprint(e.Node, " leads ", epochs[e.Node]))
		case e.Kind == trace.Response:
			list = append(list, r.Text(e.TextID()))
		case e.Kind == trace.Violation:
			list = append(list, r.Protocol().Invariants[e.Sub].ID)
		}
	}
	return strings.Join(list, ", ")
}

// says reports whether the sentence of some rule that fired contains the text.
func (r run) says(text string) bool {
	return slices.ContainsFunc(r.events, func(e trace.Event) bool {
		return e.Kind == trace.Rule && strings.Contains(tracetest.Print(&e, r.Protocol(), nil), text)
	})
}

// In these runs, N3 logs x=2 alone, and N2 leads epoch 2 without it.
const orphan = "at 200ms request c1 via n3: set x 1; at 300ms partition n3; at 300ms request c2 via n3: set x 2; at 305ms pause c2 10s; "

// In these runs, N1 is 100 ms behind when it is asked for x.
const lagging = "at 200ms request c1 via n3: set x 1; at 300ms latency n3 > n1 100ms; at 300ms request c1 via n3: set x 2; " +
	"at 350ms request c2 via n1: get x"

func TestClaims(t *testing.T) {
	for _, c := range []struct{ claim, script, story, says string }{
		{"the highest ID breaks a tie", "at 1s crash n3", "N3 leads 1, N2 leads 2", "N1 changes its vote to N2"},
		{"a later zxid beats a higher ID",
			"log n1 epoch 1: 1 set x 1 | 1 set x 2; log n3 epoch 1: 1 set x 1", "N1 leads 2", "a later zxid, (1, 2)"},
		{"a later currentEpoch beats a later zxid",
			"log n1 epoch 2: 1 set x 1; log n3 epoch 1: 1 set x 1 | 1 set x 2; at 1s request c1 via n3: get x", "N1 leads 3, 1", "a later currentEpoch, 2"},
		{"a majority waits for a better vote", "at 0s latency n3 35ms", "N3 leads 1", "N1 sees 2 of 3 nodes vote for N2"},
		{"a better latecomer joins the existing leader",
			"at 0s partition n3; at 1s heal all", "N2 leads 1", "N3 learns that N2 already has a majority"},
		{"a follower's timeout does not depose the leader", "at 1s timeout n1", "N3 leads 1", "N1 learns that N3 already has a majority"},
		{"a leader without a majority serves no reads",
			"at 300ms crash n1; at 300ms crash n2; at 700ms request c1 via n3: get x", "N3 leads 1", "N3 has lost its majority"},
		{"a new leader commits its whole history without a new entry",
			"log n1 epoch 1: 1 set x 1; at 1s request c1 via n2: get x", "N1 leads 2, 1", "sends N2 a DIFF with the entries from index 1"},
		{"a latecomer's ACK of NEWLEADER covers the open proposals",
			"at 200ms crash n1; at 500ms restart n1; at 510ms request c1 via n3: set x 1; at 515ms crash n2", "N3 leads 1, ok", "sends N1 a DIFF"},
		{"TRUNC removes an abandoned proposal",
			orphan + "at 1s heal all; at 2s request c1 via n3: get x", "N3 leads 1, ok, N2 leads 2, 1", "a TRUNC to delete the entries from index 2"},
		{"SNAP replaces a log that has diverged",
			orphan + "at 900ms request c1 via n2: set y 1; at 1s heal all; at 2s request c1 via n3: get x",
			"N3 leads 1, ok, N2 leads 2, ok, 1", "N3 deletes its entries from index 2"},
		{"the counter restarts in each epoch",
			"log n1 epoch 1: 1 set x 1; at 1s request c1: set x 2", "N1 leads 2, ok", "with zxid (2, 1)"},
		{"a client reads its own write at a follower",
			"at 200ms request c1 via n1: set x 1; at 200ms request c1 via n1: get x", "N3 leads 1, ok, 1", "N1 forwards"},
		{"a local read can be stale", lagging, "N3 leads 1, ok, ok, 1", "N1 serves C2's read"},
		{"a client that switches nodes reads its own write",
			"at 500ms cut n3 > n1; at 500ms request c1 via n2: set x 1; at 600ms request c1 via n1: get x", "N3 leads 1, ok, 1", "N1 turns C1 away: the client has seen zxid (1, 1)"},
		{"a client that only reads does not go back in time",
			"at 500ms cut n3 > n1; at 500ms request c1 via n3: set x 1; at 560ms request c2 via n2: get x; at 600ms request c2 via n1: get x",
			"N3 leads 1, ok, 1, 1", "N1 turns C2 away"},
		{"a node must have applied the client's write, not just logged it",
			"at 500ms request c1 via n3: set x 1; at 525ms cut n3 > n1; at 600ms request c1 via n1: get x", "N3 leads 1, ok, 1", "N1 turns C1 away"},
		{"a duplicate of the request is turned away too",
			"at 500ms cut n3 > n1; at 500ms request c1 via n2: set x 1; at 590ms copies c1 > n1 100%; at 600ms request c1 via n1: get x",
			"N3 leads 1, ok, 1", "N1 turns C1 away"},
		{"a deposed leader turns away a client of its successor",
			"option sync-limit 1s; at 200ms request c1 via n3: set x 1; at 300ms partition n3; at 320ms timeout n1; " +
				"at 320ms timeout n2; at 600ms request c1 via n2: set x 2; at 700ms request c1 via n3: get x",
			"N3 leads 1, ok, N2 leads 2, ok, 2", "N3 turns C1 away: the client has seen zxid (2, 1)"},
		{"unlike in ZooKeeper, joining an idle leader with an empty log is no advantage",
			"at 0s crash n1; at 300ms request c1 via n2: set a 1; at 500ms crash n3; at 1s restart n3; at 1500ms restart n1; at 2s crash n3",
			"N3 leads 1, ok, N3 leads 2, N2 leads 3", "sends N1 a DIFF"},
		{"sync makes a follower catch up first", "option sync-before-read on; " + lagging, "N3 leads 1, ok, ok, 2", "N1 syncs with N3"},
		{"sync waits for open proposals",
			"option sync-before-read on; at 300ms request c1 via n3: set x 1; at 300ms request c2 via n1: get x", "N3 leads 1, ok, 1", "N1 syncs with N3"},
		{"a read through the log is not stale", "option local-reads off; " + lagging, "N3 leads 1, ok, ok, 2", "N1 forwards"},
		{"sync does not help at a deposed leader",
			"option sync-before-read on; option sync-limit 1s; at 200ms request c1 via n3: set x 1; at 300ms partition n3; at 320ms timeout n1; " +
				"at 320ms timeout n2; at 600ms request c1 via n2: set x 2; at 700ms request c2 via n3: get x",
			"N3 leads 1, ok, N2 leads 2, ok, 1", "N3 serves C2's read"},
		{"a lost proposal delays later ones, and costs no election",
			"at 200ms crash n2; at 300ms drop next PROPOSAL n3 > n1; at 300ms request c1 via n3: set x 1; at 301ms request c2 via n3: cas x 1 2",
			"N3 leads 1, ok, ok", "N1 holds back N3's message"},
		{"a node that has promised a later epoch can still join",
			"log n1 epoch 5: 1 set x 1; at 0s partition n1; at 1s heal all", "N3 leads 1, N1 leads 6", "N3 gives up epoch 1"},
	} {
		t.Run(c.claim, func(t *testing.T) {
			r := play(t, c.script)
			if got := r.story(); got != c.story {
				t.Errorf("got %q, want %q", got, c.story)
			}
			if !r.says(c.says) {
				t.Errorf("no rule says %q", c.says)
			}
		})
	}
}

func TestTimingChangesApplyAtOnce(t *testing.T) {
	for _, c := range []struct{ claim, script string }{
		{"a leader does not wait out the old heartbeat interval",
			"option heartbeat 1s; option sync-limit 10s; at 1100ms option heartbeat 50ms; at 1200ms option sync-limit 250ms"},
		{"missed pings are not measured in the new heartbeat interval",
			"option heartbeat 10ms; at 1s partition n3; at 1040ms heal all; at 1040ms option heartbeat 100ms"},
		{"a looking node does not wait out the old sync limit",
			"option sync-limit 60s; at 0s partition n1; at 500ms option sync-limit 250ms; at 1s heal all"},
		{"a follower waits for the new sync limit", "at 500ms partition n3; at 520ms option sync-limit 10s; at 1s heal all"},
		{"a leader-elect and its followers wait for the new init limit",
			"at 75ms partition n3; at 100ms option init-limit 10s; at 1s heal all"},
	} {
		t.Run(c.claim, func(t *testing.T) {
			r := play(t, c.script+"; at 1300ms request c1 via n3: set x 1")
			if got, want := r.story(), "N3 leads 1, ok"; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
			if err := r.check("set x 1"); err != nil {
				t.Error(err)
			}
		})
	}
}

// Each script has a power failure. No moment for it does harm while the rule is on, and some moment does without it.
func TestHistoricalBugs(t *testing.T) {
	for _, c := range []struct{ rule, script, breaks string }{
		{"zab.history-before-epoch",
			"at 0s partition n1; at 0s disk n1 50ms; at 200ms request c1 via n3: set x 1; at 300ms crash n2; at 300ms crash n3; " +
				"at 300ms heal all; at 300ms restart n3; at T crash n1; at T crash n3; at T restart n1; at T restart n2",
			"zab.primary-integrity"},
		{"zab.durable-before-ack",
			"at 200ms partition n3; at 200ms request c1 via n3: set x 1; at 205ms pause c1 10s; at 300ms disk n1 50ms; at 300ms crash n2; " +
				"at 300ms crash n3; at 300ms heal all; at 300ms restart n3; at 300ms timeout n1; " +
				"at T crash n1; at T crash n3; at T restart n1; at T restart n2",
			"zab.primary-integrity"},
		{"zab.store-epoch",
			"at 200ms partition n3; at 200ms request c1 via n3: set x 1; at 205ms pause c1 10s; at T crash n3; at 1s request c2 via n2: set x 2",
			"zab.unique-zxid"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			broke := false
			for ms := 310; ms < 700; ms += 10 {
				script := strings.ReplaceAll(c.script, " T ", fmt.Sprintf(" %dms ", ms))
				if story := play(t, script).story(); strings.Contains(story, "zab.") {
					t.Errorf("with the rule, and a power failure at %d ms: %s", ms, story)
				}
				broke = broke || strings.Contains(play(t, "off "+c.rule+"; "+script).story(), c.breaks)
			}
			if !broke {
				t.Errorf("%s holds without the rule", c.breaks)
			}
		})
	}
}
