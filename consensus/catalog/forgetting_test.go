package catalog_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
)

// In each run, a follower lacks an entry that it has acknowledged, and rejects whatever follows it.
func TestRaftSendsAtASteadyRate(t *testing.T) {
	const (
		unsynced = "nodes 3; clients 1; off raft.persist-before-reply; disk n3 200ms; for 10s; at 0s timeout n1; " +
			"at 300ms request c1 via n1: set x 1; at 400ms crash n3; at 450ms restart n3; at 500ms request c1 via n1: set y 2"
		duplicates = "clients 2; off raft.append-new; pace 5/s; copies 10%; for 10s"
		wipes      = "nodes 3; clients 2; seed 290; pace 5/s; copies 50%; reorder 30%; for 7s; option snapshot-every 4; " +
			"at 911ms crash n1; at 961ms restart n1; at 1051ms partition n1; at 1101ms heal all; at 1385ms wipe n3; at 1470ms wipe n2; " +
			"at 1858ms wipe n3; at 1923ms wipe n1; at 2142ms pause n2 800ms; at 3200ms pace 0/s"
		keptConflict = "off raft.truncate-conflict; option max-entries 1; for 5s; at 10ms timeout n1; at 100ms partition n1; " +
			"at 110ms request c1 via n1: set x 1; at 130ms timeout n2; at 300ms partition n1 n3; at 300ms wipe n3; at 500ms heal all; " +
			"at 2s request c1 via n2: set y 1"
	)
	for name, c := range map[string]struct {
		script       string
		perSecondMax int
	}{
		"no fsync":                  {unsynced, 100},
		"no fsync, with duplicates": {"copies 30%; " + unsynced, 150},
		"duplicates truncate a log": {duplicates, 300},
		"more duplicates":           {strings.Replace(duplicates, "10%", "30%", 1), 300},
		"every disk is wiped":       {wipes, 200},
		"a conflict that stays":     {keptConflict, 400},
		"and the load continues":    {strings.TrimSuffix(wipes, "; at 3200ms pace 0/s"), 200},
	} {
		s := parseLines(t, c.script)
		w, err := catalog.Start(s)
		if err != nil {
			t.Fatal(err)
		}
		var sent [11]int // by second
		// The steps are short, so that a storm fails the test before it has grown.
		for w.Now() < s.Duration && slices.Max(sent[:]) <= c.perSecondMax {
			w.RunUntil(w.Now()+50*consensus.Millisecond, 0)
			_, events := w.Drain()
			for _, e := range events {
				if e.Kind == trace.Send {
					sent[e.T/consensus.Second]++
				}
			}
		}
		if slices.Max(sent[:]) > c.perSecondMax {
			t.Errorf("%s: the messages per second are %v, want at most %d", name, sent, c.perSecondMax)
		}
	}
}

func TestOnlyActingAgainstAForgottenPromiseIsAViolation(t *testing.T) {
	const (
		start = "engine multipaxos; nodes 3; at 0s timeout n1; at 300ms request c1 via n1: set x 1; "
		// N3 has promised N2's ballot, which N1 has never heard of.
		deposed = start + "at 1s partition n1; at 1s timeout n2; at 1100ms crash n2; "
		returns = "at 1110ms heal all; at 1110ms request c1 via n1: set y 2"
	)
	for name, c := range map[string]struct{ script, want string }{
		"each node is wiped in turn": {start + "at 1s wipe n2; at 2500ms wipe n3; at 4s wipe n1", ""},
		"a follower is wiped twice":  {start + "at 1s wipe n2; at 2s request c1 via n1: set y 2; at 3s wipe n2", ""},
		"N3 refuses the old leader":  {deposed + returns + "; at 2s restart n2", ""},
		"N3 follows the old leader":  {deposed + "at 1105ms wipe n3; " + returns, "paxos.promise-monotonicity"},
	} {
		if got := reportsOf(t, c.script); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
