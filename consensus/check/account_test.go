package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/kv"
	"parley/consensus/sim/trace"
)

// A retried write can be in a log twice, and a log can have holes.
func TestAWriteIsLostWithItsLastDuplicate(t *testing.T) {
	const command = "delete a"
	p := guaranteeing()
	a := check.NewAccount(p, kv.Type(), 1, check.NewCopies(p, 1))
	a.ObserveCommand(invoke(1), command)
	entry := func(i uint32) trace.Event {
		return trace.Event{Kind: trace.Entry, Node: 1, Peer: c1, A: i, B: 1, C: uint32(consensus.Hash([]byte(command)))}
	}
	events := story(invoke(1), role(1, leader), entry(5), entry(2), trace.Event{Kind: trace.Response, Node: c1, B: 1},
		trace.Event{Kind: trace.Entry, Node: 1, A: 2}, entry(7), note(trace.Truncate, 1, 6), note(trace.Truncate, 1, 5))
	for i := range events {
		isLost := false
		report := func(e trace.Event) { isLost = e.Fate() == trace.FateLost }
		a.Observe(&events[i], report)
		a.EndStep(1, report)
		if isLost != (i == len(events)-1) {
			t.Errorf("after event %d, lost is %v", i, isLost)
		}
	}
}
