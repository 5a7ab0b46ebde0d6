package check_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// lies are what the node of a hostile tab can note: each is well-formed and goes on for as
// long as the tab likes. N1 has told an honest log of told entries before; i counts the
// notes.
var lies = map[string]func(i int) trace.Event{
	"the commit index jumps up and down": func(i int) trace.Event { return note(trace.Commit, 1, uint32(i%2*told)) },
	"the commit index is beyond the log": func(i int) trace.Event { return note(trace.Commit, 1, uint32(i%2-1)) },
	"the first entry changes and changes back": func(i int) trace.Event {
		return entry(1, 1, 1, uint32(1+i%2))
	},
	"entries come and go at the end of the index range": func(i int) trace.Event {
		if i%2 == 0 {
			return entry(1, check.IndexMax, 1, 1)
		}
		return note(trace.Truncate, 1, 1)
	},
	"entries lie far apart": func(i int) trace.Event { return entry(1, uint32(i*64)%check.IndexMax, 1, 1) },
	"promises lie far apart": func(i int) trace.Event {
		return trace.Event{Kind: trace.Term, Node: 1, Term: 1, A: uint32(i*64) % check.IndexMax}
	},
	"executed slots lie far apart":  func(i int) trace.Event { return nodeEntry(1, uint32(i*64)%check.IndexMax, 1, 1) },
	"forgotten slots lie far apart": func(i int) trace.Event { return note(trace.Compact, 1, uint32(i*64)%check.IndexMax) },
	"a forgotten slot and an entry behind it": func(i int) trace.Event {
		if i%2 == 0 {
			return note(trace.Compact, 1, uint32(i*64)%check.IndexMax)
		}
		return entry(1, uint32(i*64-63)%check.IndexMax, 1, 1)
	},
	"a leader of ever older terms": func(i int) trace.Event {
		return [...]trace.Event{term(1, consensus.Term(1<<30-i)), role(1, leader), role(1, follower)}[i%3]
	},
	"commits in ever newer terms": func(i int) trace.Event {
		return [...]trace.Event{term(1, consensus.Term(i)), note(trace.Commit, 1, uint32(1+i%told))}[i%2]
	},
}

const told = 10_000

// Whatever a node notes, a check looks at no more entries than there are notes, and its
// memory grows no faster than an honest log makes it grow. Live rooms check what strangers'
// tabs note.
func TestALyingNodeCostsNoMoreThanItsNotes(t *testing.T) {
	const notes = 30_000
	for _, alg := range []spec.Algorithm{raft.Algorithm(), paxos.MultiPaxos(), paxos.Synod()} {
		for name, lie := range lies {
			var w trace.Watcher = check.New(alg.Protocol, 5)
			if alg.Protocol.Store == spec.StoreSlots {
				w = newSlots(alg.Protocol, 5)
			}
			reports := 0
			see := func(e trace.Event) { w.Observe(&e, func(trace.Event) { reports++ }) }
			see(note(trace.Boot, 1, 0))
			for i := range uint32(told) {
				see(entry(1, i+1, 1, 1))
			}
			for i := range notes {
				see(lie(i))
			}
			if looked, leaves := check.Looked(w); looked > 2*(told+notes) || leaves > (told+notes)/10 {
				t.Errorf("%s: %s: %d notes made it look at %d entries and hold %d leaves of 64", alg.Protocol.Name, name, told+notes, looked, leaves)
			}
			if reports > check.ReportsMax {
				t.Errorf("%s: %s: %d reports", alg.Protocol.Name, name, reports)
			}
		}
	}
}

// A log is checked at any length, but an index far beyond all entries so far is ignored.
func TestHowFarTheChecksReach(t *testing.T) {
	p := guaranteeing(spec.StateMachineSafety, spec.Agreement)
	for _, w := range []trace.Watcher{check.New(p, 2), newSlots(p, 2)} {
		var found []uint32
		disagree := func(i uint32) []trace.Event { return story(nodeEntry(1, i, 1, 7), nodeEntry(2, i, 1, 8)) }
		events := story(disagree(check.AheadMax), disagree(check.AheadMax+1), entry(1, 1, 1, 7), entry(1, 2, 1, 7), disagree(check.AheadMax+2),
			nodeEntry(0, 1, 1, 7), nodeEntry(3, 1, 1, 8), nodeEntry(1, 1, 1, 9))
		for i := range events {
			w.Observe(&events[i], func(v trace.Event) { found = append(found, v.A) })
		}
		if !slices.Equal(found, []uint32{check.AheadMax, check.AheadMax + 2}) {
			t.Errorf("%T reports the indexes %v", w, found)
		}
	}
}
