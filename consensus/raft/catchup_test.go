package raft_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

// wantN3CaughtUp runs a script, and checks that within half a second after each time, N3 has applied what N2 had then.
func wantN3CaughtUp(t *testing.T, text string, times ...consensus.Time) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range times {
		w.RunUntil(at, 0)
		n2, _ := w.Inspect(2)
		w.RunUntil(at+consensus.Second/2, 0)
		if n3, _ := w.Inspect(3); n3.Applied < max(n2.Applied, 1) {
			t.Errorf("at %v, N3 has applied %d entries, want %d:%s", w.Now(), n3.Applied, n2.Applied, text)
		}
	}
}

func TestAFollowerGetsItsSnapshotWhileTheLeaderCompactsQuickly(t *testing.T) {
	const script = `
		nodes 3
		clients 4
		pace 50/s
		option snapshot-every 4
		for 10s
		at 0s crash n3
		at 0s latency n3 60ms
		at 10ms timeout n1
		at 2s restart n3`
	faster := strings.NewReplacer("snapshot-every 4", "snapshot-every 1", "50/s", "100/s", "60ms", "30ms")
	for _, script := range []string{script, faster.Replace(script)} {
		wantN3CaughtUp(t, script, 2*consensus.Second, 9*consensus.Second)
	}
}

func TestAWipedFollowerThatTookADeposedLeadersEntryCatchesUp(t *testing.T) {
	const script = `
		nodes 5
		clients 2
		latency 10ms jitter 0s
		for 5s
		at 10ms timeout n1
		at 100ms partition n1
		at 110ms request c1 via n1: set x 1
		at 130ms timeout n2
		at 300ms partition n1 n3
		at 300ms wipe n3
		at 500ms heal all
		at 2s request c2 via n2: set y 1`
	wantN3CaughtUp(t, script, 3*consensus.Second)
	wantN3CaughtUp(t, "option snapshot-every 3"+script, 3*consensus.Second)
}
