package check_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
)

// The words of these stories: what a node notes.

func role(id consensus.NodeID, role uint8) trace.Event {
	return trace.Event{Kind: trace.Role, Node: id, Sub: role}
}
func term(id consensus.NodeID, term consensus.Term) trace.Event {
	return trace.Event{Kind: trace.Term, Node: id, Term: term}
}
func entry(id consensus.NodeID, i uint32, term consensus.Term, hash uint32) trace.Event {
	return trace.Event{Kind: trace.Entry, Node: id, A: i, Term: term, Peer: consensus.Client(1), B: 1, C: hash}
}
func nodeEntry(id consensus.NodeID, i uint32, term consensus.Term, hash uint32) trace.Event {
	e := entry(id, i, term, hash)
	e.Kind = trace.Apply
	return e
}
func note(kind trace.Kind, id consensus.NodeID, i uint32) trace.Event {
	return trace.Event{Kind: kind, Node: id, A: i}
}

const (
	follower uint8 = iota
	candidate
	leader
)

// elected is what a node notes when it wins a term.
func elected(id consensus.NodeID, t consensus.Term) []trace.Event {
	return []trace.Event{role(id, candidate), term(id, t), role(id, leader)}
}

func story(parts ...any) []trace.Event {
	var s []trace.Event
	for _, p := range parts {
		switch p := p.(type) {
		case trace.Event:
			s = append(s, p)
		case []trace.Event:
			s = append(s, p...)
		}
	}
	for i := range s {
		s[i].T = consensus.Time(i)
	}
	return s
}

// withSet is a note with a set of nodes.
func withSet(kind trace.Kind, id consensus.NodeID, sub uint8, set ...consensus.NodeID) trace.Event {
	e := trace.Event{Kind: kind, Node: id, Sub: sub}
	e.SetNodeSet(consensus.SetOf(set...))
	return e
}

// Each invariant is reported when it breaks, with the nodes, the term and the index.
// Similar correct stories are not reported.
func TestEachInvariantBreaks(t *testing.T) {
	violation := func(id spec.InvariantKind, v trace.Event) trace.Event {
		v.Kind = trace.Violation
		v.Sub = uint8(slices.IndexFunc(protocol.Invariants, func(i spec.Invariant) bool { return i.Kind == id }))
		return v
	}
	committed := story(elected(1, 2), entry(1, 1, 2, 7), entry(2, 1, 2, 7), note(trace.Commit, 1, 1))
	for _, c := range []struct {
		name  string
		story []trace.Event
		want  []trace.Event // T is the last event's
	}{
		{"two leaders of a term", story(elected(1, 2), elected(2, 2)),
			[]trace.Event{violation(spec.ElectionSafety, trace.Event{Node: 2, Peer: 1, Term: 2})}},
		{"two leaders of a term, long after", story(elected(1, 2), elected(3, 5), elected(2, 2)),
			[]trace.Event{violation(spec.ElectionSafety, trace.Event{Node: 2, Peer: 1, Term: 2})}},
		{"a leader that takes another's term without stepping down", story(elected(1, 2), elected(2, 3), term(1, 3)),
			[]trace.Event{violation(spec.ElectionSafety, trace.Event{Node: 1, Peer: 2, Term: 3})}},
		{"leaders of two terms", story(elected(1, 2), elected(2, 3)), nil},
		{"a leader of an older term elected late", story(elected(1, 3), elected(2, 2)), nil},
		{"a leader elected again", story(elected(1, 2), note(trace.Crash, 1, 0), note(trace.Boot, 1, 0), term(1, 2), role(1, leader)), nil},
		{"a leader that steps down and takes another's term", story(elected(1, 2), elected(2, 3), role(1, follower), term(1, 3)), nil},

		{"a leader removes its entry", story(elected(1, 2), entry(1, 1, 2, 7), entry(1, 2, 2, 8), note(trace.Truncate, 1, 2)),
			[]trace.Event{violation(spec.LeaderAppendOnly, trace.Event{Node: 1, Term: 2, A: 2})}},
		{"a leader overwrites its entry", story(elected(1, 2), entry(1, 1, 2, 7), entry(1, 2, 2, 8), entry(1, 1, 2, 9)),
			[]trace.Event{violation(spec.LeaderAppendOnly, trace.Event{Node: 1, Term: 2, A: 1})}},
		{"a leader notes an entry again", story(elected(1, 2), entry(1, 1, 2, 7), entry(1, 1, 2, 7), note(trace.Truncate, 1, 2)), nil},
		{"a follower removes its entry", story(elected(1, 2), entry(1, 1, 2, 7), role(1, follower), note(trace.Truncate, 1, 1)), nil},

		{"one place, two commands", story(entry(1, 1, 2, 7), entry(2, 1, 2, 8)),
			[]trace.Event{violation(spec.LogMatching, trace.Event{Node: 2, Peer: 1, Term: 2, A: 1})}},
		{"equal entries after different ones", story(entry(1, 1, 1, 7), entry(2, 1, 2, 7), entry(1, 2, 3, 7), entry(2, 2, 3, 7)),
			[]trace.Event{violation(spec.LogMatching, trace.Event{Node: 2, Peer: 1, Term: 3, A: 2})}},
		{"an earlier entry changes, and what followed it is gone", story(entry(1, 1, 1, 7), entry(2, 1, 1, 7), entry(1, 2, 3, 7), entry(2, 2, 3, 7), entry(2, 1, 2, 7)), nil},
		{"different terms at one place", story(entry(1, 1, 1, 7), entry(2, 1, 2, 8), entry(3, 1, 1, 7), entry(4, 1, 2, 8)), nil},
		{"another command after the first is gone", story(entry(1, 1, 2, 7), note(trace.Truncate, 1, 1), entry(2, 1, 2, 8)), nil},
		{"another command after a restart without it", story(entry(1, 1, 2, 7), note(trace.Boot, 1, 0), entry(2, 1, 2, 8)), nil},
		{"one place, two commands, after a restart with it", story(entry(1, 1, 2, 7), note(trace.Boot, 1, 0), entry(1, 1, 2, 7), entry(2, 1, 2, 8)),
			[]trace.Event{violation(spec.LogMatching, trace.Event{Node: 2, Peer: 1, Term: 2, A: 1})}},

		{"a leader without what was committed", story(committed, elected(3, 4)),
			[]trace.Event{violation(spec.LeaderCompleteness, trace.Event{Node: 3, Peer: 1, Term: 4, A: 1, B: 2})}},
		{"a leader with something else there", story(committed, entry(3, 1, 3, 9), elected(3, 4)),
			[]trace.Event{violation(spec.LeaderCompleteness, trace.Event{Node: 3, Peer: 1, Term: 4, A: 1, B: 2})}},
		{"committed late, under a later leader without it", story(entry(1, 1, 2, 7), elected(1, 2), elected(3, 4), note(trace.Commit, 1, 1)),
			[]trace.Event{violation(spec.LeaderCompleteness, trace.Event{Node: 3, Peer: 1, Term: 4, A: 1, B: 2})}},
		{"a leader with what was committed", story(committed, elected(2, 4)), nil},
		{"a leader of an older term without it", story(committed, elected(3, 1)), nil},
		{"known in a later term, committed in an earlier one", story(entry(1, 1, 2, 7), entry(2, 1, 2, 7), term(1, 2), term(2, 9), note(trace.Commit, 2, 1), elected(3, 8)), nil},
		{"and then known to have been", story(entry(1, 1, 2, 7), entry(2, 1, 2, 7), term(1, 2), term(2, 9), note(trace.Commit, 2, 1), elected(3, 8), note(trace.Commit, 1, 1)),
			[]trace.Event{violation(spec.LeaderCompleteness, trace.Event{Node: 3, Peer: 1, Term: 8, A: 1, B: 2})}},

		{"two entries applied at one place", story(nodeEntry(1, 1, 2, 7), nodeEntry(2, 1, 3, 8)),
			[]trace.Event{violation(spec.StateMachineSafety, trace.Event{Node: 2, Peer: 1, Term: 3, A: 1, B: 2})}},
		{"one command of two terms applied at one place", story(nodeEntry(1, 1, 2, 7), nodeEntry(2, 1, 3, 7)),
			[]trace.Event{violation(spec.StateMachineSafety, trace.Event{Node: 2, Peer: 1, Term: 3, A: 1, B: 2})}},
		{"another entry applied after a restart", story(nodeEntry(1, 1, 2, 7), note(trace.Boot, 1, 0), nodeEntry(1, 1, 3, 8)),
			[]trace.Event{violation(spec.StateMachineSafety, trace.Event{Node: 1, Peer: 1, Term: 3, A: 1, B: 2})}},
		{"one entry applied everywhere, and again", story(nodeEntry(1, 1, 2, 7), nodeEntry(2, 1, 2, 7), note(trace.Boot, 1, 0), nodeEntry(1, 1, 2, 7)), nil},
	} {
		for i := range c.want {
			c.want[i].T = consensus.Time(len(c.story) - 1)
		}
		watch := func(events []trace.Event) []trace.Event {
			return reports(t, c.name, func() trace.Watcher { return check.New(&protocol, nodes) }, events)
		}
		if got := watch(c.story); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
		// Nothing of it hangs on being the first of its kind.
		if got := watch(c.story[:len(c.story)-1]); len(got) > 0 {
			t.Errorf("%s: reported before the last event: %v", c.name, got)
		}
	}
}

// A node that has noted a configuration needs a quorum of it to be elected and to commit.
func TestQuorumsOfAConfiguration(t *testing.T) {
	p := guaranteeing(spec.QuorumInForce)
	voters, joint := withSet(trace.Members, 1, 0, 1, 2, 3), withSet(trace.Members, 1, 1, 4)
	votes := func(set ...consensus.NodeID) trace.Event { return withSet(trace.Tally, 1, 0, set...) }
	leads, commits := story(voters, votes(1, 2), elected(1, 2), entry(1, 1, 2, 7)), note(trace.Commit, 1, 1)
	const broken = "quorum-in-force N1 term=2"
	playCourses(t, p, func() trace.Watcher { return check.New(p, nodes) }, map[string]course{
		"elected by a learner":         {story(voters, votes(1, 4), elected(1, 2)), broken},
		"elected by the new half only": {story(voters, joint, votes(1, 2), elected(1, 2)), broken},
		"elected by both halves":       {story(voters, joint, votes(1, 2, 4), elected(1, 2)), ""},
		"votes from before a restart":  {story(voters, votes(1, 2), note(trace.Boot, 1, 0), voters, elected(1, 2)), broken},
		"no configuration since then":  {story(voters, note(trace.Boot, 1, 0), elected(1, 2), entry(1, 1, 2, 7), commits), ""},
		"committed with a voter":       {story(leads, entry(2, 1, 2, 7), commits), ""},
		"committed with a learner":     {story(leads, entry(4, 1, 2, 7), commits, commits), broken},
		"the voter has another entry":  {story(leads, entry(2, 1, 1, 7), commits), broken},
		"the voter has dropped it":     {story(leads, entry(2, 1, 2, 7), note(trace.Truncate, 2, 1), commits), broken},
		"the voter has a snapshot":     {story(leads, note(trace.Compact, 2, 1), commits), ""},
		"the voter is starting":        {story(leads, note(trace.Boot, 2, 0), commits), ""},
		"it has started without it":    {story(leads, note(trace.Boot, 2, 0), role(2, follower), commits), broken},
		"a follower commits":           {story(leads, role(1, follower), commits), ""},
		"the index is not in its log":  {story(leads, note(trace.Commit, 1, 0), note(trace.Commit, 1, 2), note(trace.Compact, 1, 3), note(trace.Commit, 1, 3)), ""},
	})
}

// The checks also cover new nodes and plugins. Equal faults of different nodes, terms or indexes are each told.
func TestWhoIsReported(t *testing.T) {
	p := guaranteeing(spec.NoTrap, spec.ElectionSafety, spec.StateMachineSafety, spec.LeaderCompleteness)
	trap := func(id consensus.NodeID) trace.Event {
		return trace.Event{Kind: trace.Crash, Node: id, Sub: trace.CrashTrapped}
	}
	playCourses(t, p, func() trace.Watcher { return check.New(p, nodes) }, map[string]course{
		"traps":                {story(note(trace.Crash, 3, 0), trap(1), trap(2), trap(1)), "no-panic N1; no-panic N2"},
		"a new machine":        {story(note(trace.Added, 5, 0), elected(1, 2), elected(5, 2)), "election-safety N5 N1 term=2"},
		"not the next machine": {story(note(trace.Added, 6, 0), elected(1, 2), elected(5, 2), elected(6, 2)), ""},
		"three leaders":        {story(elected(1, 2), elected(2, 2), elected(3, 2)), "election-safety N2 N1 term=2; election-safety N3 N1 term=2"},
		"two leaders, twice":   {story(elected(1, 2), elected(2, 2), elected(1, 3), elected(2, 3)), "election-safety N2 N1 term=2; election-safety N2 N1 term=3"},
		"a term is told later": {story(nodeEntry(1, 1, 0, 7), nodeEntry(2, 1, 2, 7), nodeEntry(3, 1, 0, 7), nodeEntry(4, 1, 3, 7)), "state-machine-safety N4 N2 term=3 A=1 B=2"},
		"another client or number": {
			story(executed(1, 1, 2, 1), trace.Event{Kind: trace.Apply, Node: 2, A: 1, Peer: c1 + 1, B: 1, C: 101},
				executed(1, 2, 2, 1), trace.Event{Kind: trace.Apply, Node: 2, A: 2, Peer: c1, B: 2, C: 101}, nodeEntry(1, 3, 0, 7), nodeEntry(2, 3, 0, 8)),
			"state-machine-safety N2 N1 A=1 B=2; state-machine-safety N2 N1 A=2 B=2; state-machine-safety N2 N1 A=3",
		},
		"the node that committed": {
			story(term(1, 1), entry(1, 1, 1, 7), note(trace.Commit, 1, 1), term(2, 2), entry(2, 1, 1, 7), entry(2, 2, 2, 7), note(trace.Commit, 2, 2),
				entry(3, 1, 1, 7), elected(3, 3), elected(4, 4)),
			"leader-completeness N3 N2 term=3 A=2 B=2; leader-completeness N4 N1 term=4 A=1 B=1",
		},
		"committed in its own term": {story(elected(3, 2), term(1, 2), entry(1, 1, 2, 7), note(trace.Commit, 1, 1)), ""},
		"its snapshot covers it": {
			story(term(1, 1), entry(1, 1, 1, 7), note(trace.Commit, 1, 1), entry(2, 1, 2, 8), note(trace.Compact, 2, 2), note(trace.Truncate, 2, 2), elected(2, 3)), "",
		},
		"a leader drops what is committed": {
			story(term(1, 1), entry(1, 1, 1, 7), note(trace.Commit, 1, 1), elected(1, 2), note(trace.Truncate, 1, 1)),
			"leader-completeness N1 N1 term=2 A=1 B=1",
		},
	})
}

// A violation is reported once, also by a copy.
func TestViolationsAreReportedOnce(t *testing.T) {
	again := story(
		elected(1, 2), elected(2, 2), role(2, follower), role(2, leader), // one election
		entry(1, 1, 2, 7), entry(1, 1, 2, 8), note(trace.Truncate, 1, 1), // one leader
		entry(3, 5, 2, 7), entry(4, 5, 2, 8), note(trace.Truncate, 4, 5), entry(4, 5, 2, 9), // one place
		nodeEntry(1, 1, 2, 7), nodeEntry(2, 1, 3, 8), nodeEntry(3, 1, 4, 9),
	)
	c := check.New(&protocol, nodes)
	count := map[spec.InvariantKind]int{}
	for i := range again {
		c.Observe(&again[i], func(v trace.Event) { count[invariantOf(&v)]++ })
	}
	d := c.Clone()
	for i := range again[6:] {
		d.Observe(&again[6+i], func(v trace.Event) { t.Errorf("again: %s", tracetest.Print(&v, &protocol, nil)) })
	}
	for _, id := range []spec.InvariantKind{spec.ElectionSafety, spec.LeaderAppendOnly, spec.LogMatching, spec.StateMachineSafety} {
		if count[id] != 1 {
			t.Errorf("%s was reported %d times", id, count[id])
		}
	}
}

// The number of reports is limited.
func TestReportsAreBounded(t *testing.T) {
	c := check.New(&protocol, nodes)
	n := 0
	for i := range uint32(5000) {
		for _, e := range []trace.Event{nodeEntry(1, i+1, 1, 1), nodeEntry(2, i+1, 1, 2)} {
			c.Observe(&e, func(trace.Event) { n++ })
		}
	}
	if n != check.ReportsMax {
		t.Errorf("%d reports, want %d", n, check.ReportsMax)
	}
}

// Only the invariants that a protocol lists are checked.
func TestOnlyWhatAProtocolGuaranteesIsChecked(t *testing.T) {
	broken := story(elected(1, 2), elected(2, 2), nodeEntry(1, 1, 2, 7), nodeEntry(2, 1, 3, 8))
	for _, kinds := range [][]spec.InvariantKind{
		nil, {spec.ElectionSafety}, {spec.StateMachineSafety}, {spec.ElectionSafety, spec.StateMachineSafety},
	} {
		p := *guaranteeing(kinds...)
		var found []spec.InvariantKind
		w := check.New(&p, nodes)
		for i := range broken {
			w.Observe(&broken[i], func(v trace.Event) { found = append(found, p.Invariants[v.Sub].Kind) })
		}
		if !slices.Equal(found, kinds) {
			t.Errorf("violations = %q, want %q", found, kinds)
		}
	}
}

// A long run allocates memory only for its logs, and a checkpoint is cheap.
func TestObserveAllocatesLittle(t *testing.T) {
	c := check.New(&protocol, nodes)
	out := func(v trace.Event) { t.Fatal(tracetest.Print(&v, &protocol, nil)) }
	i := uint32(0)
	see := func(e trace.Event) { c.Observe(&e, out) }
	for _, e := range elected(1, 2) {
		see(e)
	}
	step := func() {
		i++
		for id := consensus.NodeID(1); id <= nodes; id++ {
			see(entry(id, i, 2, i))
		}
		for id := consensus.NodeID(1); id <= nodes; id++ {
			see(note(trace.Commit, id, i))
			see(nodeEntry(id, i, 2, i))
		}
		see(note(trace.Deliver, 1, 0))
	}
	for range 100 {
		step()
	}
	// A leaf for each of 4 logs and 3 tables every 64 entries; now and then a branch.
	if n := testing.AllocsPerRun(6400, step); n > 0.2 {
		t.Errorf("%v allocations for each entry of %d nodes, want at most 0.2", n, nodes)
	}
	if n := testing.AllocsPerRun(100, func() { _ = c.Clone() }); n > 4 {
		t.Errorf("%v allocations for a checkpoint, want at most 4", n)
	}
}

// run is a busy cluster as a Checker sees it: for each entry some 12 messages and as many
// timers, of which it needs nothing.
func run(events int) []trace.Event {
	s := elected(1, 2)
	for i := uint32(1); len(s) < events; i++ {
		for id := consensus.NodeID(1); id <= 5; id++ {
			s = append(s, entry(id, i, 2, i), note(trace.Sync, id, 1), note(trace.Rule, id, 0), note(trace.Send, id, 0),
				note(trace.Deliver, id, 0), note(trace.TimerSet, id, 0), note(trace.Commit, id, i), note(trace.Rule, id, 0),
				nodeEntry(id, i, 2, i), note(trace.Progress, id, i), note(trace.Send, id, 0), note(trace.Deliver, id, 0))
		}
	}
	return s
}

func BenchmarkObserve(b *testing.B) {
	p := protocol
	s := run(1 << 20)
	c := check.New(&p, 5)
	out := func(trace.Event) { b.Fatal("a violation") }
	b.ResetTimer()
	b.ReportAllocs()
	for i := range b.N {
		if i%len(s) == 0 {
			c = check.New(&p, 5)
		}
		if i%4096 == 0 {
			c.Clone()
		}
		c.Observe(&s[i%len(s)], out)
	}
}
