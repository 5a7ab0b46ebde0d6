package check_test

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/kv"
	"parley/consensus/paxos"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
)

// c1 is a client; ballot is a ballot of a round and a node.
const c1 = consensus.ClientFirst

func ballot(round uint32, node consensus.NodeID) consensus.Term { return paxos.Ballot(round, node) }

func invoke(seq uint32) trace.Event { return trace.Event{Kind: trace.Invoke, Node: c1, B: seq} }

func boot(node consensus.NodeID) []trace.Event {
	r, _ := paxos.MultiPaxos().Protocol.Rule("multipaxos.restart")
	return []trace.Event{{Kind: trace.Boot, Node: node}, {Kind: trace.Rule, Node: node, Rule: r}}
}

// bootWith is a start from a disk that has a promise for all slots.
func bootWith(node consensus.NodeID, b consensus.Term) []trace.Event {
	return slices.Insert(boot(node), 1, promised(node, b, 0))
}

func promised(node consensus.NodeID, b consensus.Term, slot uint32) trace.Event {
	return trace.Event{Kind: trace.Term, Node: node, Term: b, A: slot}
}

// accepted is that a node accepted request seq of C1, or a no-op for 0.
func accepted(node consensus.NodeID, slot uint32, b consensus.Term, seq uint32) trace.Event {
	e := trace.Event{Kind: trace.Entry, Node: node, A: slot, Term: b, B: seq, Peer: c1, C: 100 + seq}
	if seq == 0 {
		e.Peer, e.C = consensus.None, uint32(consensus.Hash(nil))
	}
	return e
}

func learned(node consensus.NodeID, slot uint32, b consensus.Term, seq uint32) trace.Event {
	e := accepted(node, slot, b, seq)
	e.Sub = 1
	return e
}

func is(kind trace.Kind, node consensus.NodeID, a uint32) trace.Event {
	return trace.Event{Kind: kind, Node: node, A: a}
}

func executed(node consensus.NodeID, slot uint32, b consensus.Term, seq uint32) trace.Event {
	e := accepted(node, slot, b, seq)
	e.Kind = trace.Apply
	return e
}

func newSlots(p *spec.Protocol, nodes int) *check.Slots {
	return check.NewSlots(p, nodes, consensus.Settings{Options: p.Defaults()})
}

// observed returns the sentences of what a Slots finds in a trace.
func observed(t *testing.T, name string, events []trace.Event) (found []string) {
	p := paxos.MultiPaxos().Protocol
	for _, v := range reports(t, name, func() trace.Watcher { return newSlots(p, 3) }, story(boot(1), boot(2), boot(3), events)) {
		found = append(found, v.Sentence(p))
	}
	return found
}

func TestSlotsFindsWhatIsBroken(t *testing.T) {
	one, two := ballot(1, 1), ballot(2, 2)
	bothLearned := []string{"N2 has learned the value of ballot 2.N2 for slot 1, but N1 had already learned a different one, from ballot 1.N1."}
	invented := []string{"N1 has learned a value for slot 1 that no client sent."}
	for name, c := range map[string]struct {
		events []trace.Event
		want   []string
	}{
		"nothing": {[]trace.Event{
			invoke(1), promised(1, one, 0), accepted(1, 1, one, 1), accepted(2, 1, one, 1), is(trace.Commit, 1, 1), executed(1, 1, one, 1),
			promised(2, two, 0), accepted(2, 1, two, 1), accepted(2, 3, two, 0), is(trace.Chosen, 2, 3), is(trace.Commit, 2, 1), executed(2, 1, two, 1),
			learned(3, 1, one, 1), is(trace.Commit, 3, 1), executed(3, 1, one, 1),
		}, nil},
		"two values learned": {[]trace.Event{
			invoke(1), invoke(2), accepted(1, 1, one, 1), is(trace.Commit, 1, 1), accepted(2, 1, two, 2), is(trace.Chosen, 2, 1), is(trace.Commit, 2, 1),
		}, bothLearned},
		"two values executed": {[]trace.Event{
			invoke(1), invoke(2), executed(1, 1, one, 1), executed(2, 1, two, 2),
		}, bothLearned},
		"a no-op and a value learned": {[]trace.Event{
			invoke(1), accepted(1, 1, one, 0), is(trace.Commit, 1, 1), accepted(2, 1, two, 1), is(trace.Commit, 2, 1),
		}, bothLearned},
		"learned against a quorum": {
			story(invoke(2), accepted(1, 1, one, 1), is(trace.Commit, 1, 1), accepted(3, 1, one, 1), accepted(2, 1, two, 2), is(trace.Commit, 2, 1)),
			[]string{"N2 has learned the value of ballot 2.N2 for slot 1, but a different value was chosen in ballot 1.N1."}},
		"chosen against a learner": {story(invoke(2), accepted(1, 1, one, 1), is(trace.Commit, 1, 1), accepted(2, 1, two, 2), accepted(3, 1, two, 2)),
			[]string{"A value is chosen for slot 1 in ballot 2.N2, whose quorum N3 has just completed, but N1 had already learned a different one, from ballot 1.N1."}},
		"two values chosen in one ballot": {story(invoke(2), accepted(1, 1, one, 1), accepted(2, 1, one, 1), accepted(1, 1, one, 2), accepted(3, 1, one, 2)), []string{
			"Ballot 1.N1 has two values in slot 1: N1 stored one, and later N1 stored another.",
			"Ballot 1.N1 has two values in slot 1: N1 stored one, and later N3 stored another.",
			"Two different values are chosen in slot 1: one in ballot 1.N1, and another in ballot 1.N1, whose quorum N3 has just completed.",
		}},
		"chosen, and nobody asked for it": {story(accepted(1, 1, one, 1), accepted(2, 1, one, 1)),
			[]string{"A value that no client sent is chosen for slot 1 in ballot 1.N1, whose quorum N2 has just completed."}},
		"executed twice is no gap": {story(executed(1, 1, one, 0), executed(1, 1, one, 0), executed(1, 2, one, 0)), nil},
		"nobody asked for it": {[]trace.Event{
			invoke(1), accepted(1, 1, one, 2), is(trace.Commit, 1, 1),
		}, []string{"N1 has learned a value for slot 1 that no client sent."}},
		"nothing is chosen": {[]trace.Event{
			is(trace.Commit, 1, 1),
		}, []string{"N1 has learned a value for slot 1 that no client sent."}},
		"another command under the same number": {[]trace.Event{
			invoke(1), accepted(1, 1, one, 1), is(trace.Commit, 1, 1),
			{Kind: trace.Entry, Node: 1, A: 2, Term: one, B: 1, Peer: c1, C: 7}, is(trace.Commit, 1, 2),
		}, []string{"N1 has learned a value for slot 2 that no client sent."}},
		"a promise below a promise": {[]trace.Event{
			promised(1, two, 0), promised(1, one, 0),
		}, []string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 0; 0 means all slots)."}},
		"a promise of a slot below a promise of that slot": {[]trace.Event{
			promised(1, two, 4), promised(1, one, 5), promised(1, one, 4),
		}, []string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 4; 0 means all slots)."}},
		"accepted below the promise": {[]trace.Event{
			invoke(1), promised(1, two, 0), accepted(1, 3, one, 1),
		}, []string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 3; 0 means all slots)."}},
		"learned below the promise": {[]trace.Event{
			invoke(1), promised(1, two, 0), learned(1, 3, one, 1),
		}, nil},
		"forgotten in a crash": {append(append([]trace.Event{
			invoke(1), promised(1, two, 0), is(trace.Crash, 1, 0)}, boot(1)...), accepted(1, 3, one, 1),
		), []string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 3; 0 means all slots)."}},
		"two values in a ballot": {[]trace.Event{
			invoke(2), accepted(1, 1, one, 1), accepted(2, 1, two, 1), accepted(2, 1, one, 2), accepted(3, 1, two, 2), accepted(3, 1, two, 2),
		}, []string{
			"Ballot 1.N1 has two values in slot 1: N1 stored one, and later N2 stored another.",
			"Ballot 2.N2 has two values in slot 1: N2 stored one, and later N3 stored another.",
		}},
		"executed before a gap": {[]trace.Event{
			invoke(3), executed(1, 1, one, 1), executed(1, 3, one, 3), executed(1, 2, one, 2), executed(1, 4, one, 0),
		}, []string{"N1 executed slot 3 before slot 2."}},
		"accepted below the promise of its slot, after a restart": {story(promised(1, two, 3), boot(1), accepted(1, 2, one, 0), accepted(1, 3, one, 0)),
			[]string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 3; 0 means all slots)."}},
		"a promise is forgotten": {story(promised(1, two, 0), bootWith(1, 0), promised(1, two, 0)), nil},
		"and then undercut": {story(promised(1, two, 0), bootWith(1, 0), promised(1, one, 0)),
			[]string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 0; 0 means all slots)."}},
		"accepted below a forgotten promise": {story(promised(1, two, 0), bootWith(1, one), accepted(1, 3, one, 0)),
			[]string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 3; 0 means all slots)."}},
		"accepted below a promise that only the disk shows": {story(bootWith(1, two), accepted(1, 3, one, 0)),
			[]string{"N1 used ballot 1.N1 after it had promised the higher ballot 2.N2 (slot 3; 0 means all slots)."}},
		"the same promise again":        {story(promised(1, two, 0), promised(1, two, 0)), nil},
		"the number of another client":  {story(trace.Event{Kind: trace.Invoke, Node: c1 + 1, B: 1}, accepted(1, 1, one, 1), is(trace.Chosen, 1, 1)), invented},
		"a no-op with a command":        {story(trace.Event{Kind: trace.Entry, Node: 1, A: 1, Term: one, C: 7}, is(trace.Chosen, 1, 1)), invented},
		"a request of a node":           {story(trace.Event{Kind: trace.Entry, Node: 1, A: 1, Term: one, Peer: 2, B: 1}, is(trace.Chosen, 1, 1)), invented},
		"a request without a number":    {story(invoke(1), trace.Event{Kind: trace.Entry, Node: 1, A: 1, Term: one, Peer: c1}, is(trace.Chosen, 1, 1)), invented},
		"invented during a later start": {story(boot(1)[0], learned(1, 1, one, 1), is(trace.Chosen, 1, 1)), invented},
		"a disagreement is told once":   {story(invoke(2), executed(1, 1, one, 1), executed(2, 1, two, 2), accepted(2, 1, one, 2), is(trace.Chosen, 2, 1)), bothLearned},
		"executed again after a restart": {append(append([]trace.Event{
			invoke(1), executed(1, 1, one, 1), is(trace.Crash, 1, 0)}, boot(1)...), executed(1, 1, one, 1),
		), nil},
		"accepted, and lost in a crash": {append(append([]trace.Event{
			invoke(2), accepted(1, 1, one, 1), accepted(1, 2, one, 2)}, boot(1)...), learned(1, 1, one, 1), is(trace.Commit, 1, 2),
		), []string{"N1 has learned a value for slot 2 that no client sent."}},
	} {
		if got := observed(t, name, c.events); !slices.Equal(got, c.want) {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
	}
}

// A value is chosen when a phase 2 quorum has accepted it in one ballot. In each case, some of four nodes accept a first
// value. Then all of them accept a second one, which violates Agreement exactly if the first was chosen.
func TestSlotsKnowsWhatIsChosen(t *testing.T) {
	p := paxos.Synod().Protocol
	one, two, last := ballot(1, 1), ballot(2, 2), ballot(3, 3)
	by := func(b consensus.Term, ids ...consensus.NodeID) (events []trace.Event) {
		for _, id := range ids {
			events = append(events, accepted(id, 1, b, 1))
		}
		return events
	}
	restart, _ := p.Rule("synod.restart")
	starts := func(id consensus.NodeID, disk ...trace.Event) []trace.Event {
		return story(is(trace.Boot, id, 0), disk, trace.Event{Kind: trace.Rule, Node: id, Rule: restart})
	}
	overlap, _ := p.Rule(p.Quorum.OverlapRule)
	overlapOff, overlapOn := trace.Event{Kind: trace.Switch, Rule: overlap, Sub: trace.SwitchedOff}, trace.Event{Kind: trace.Switch, Rule: overlap}
	setQuorumOf2 := trace.Event{Kind: trace.Option, Sub: uint8(p.OptionIndex("phase2-quorum")), A: 2}
	type options = []scenario.Option
	quorumOf2, threeAcceptors := options{{Name: "phase2-quorum", Value: 2}}, options{{Name: "acceptors", Value: 0b0111}}
	for name, c := range map[string]struct {
		options  options
		events   []trace.Event
		isChosen bool
	}{
		"a majority":                {nil, by(one, 1, 2, 3), true},
		"half":                      {nil, by(one, 1, 2, 2), false},
		"a majority in two ballots": {nil, story(by(one, 1, 2), by(two, 3)), false},
		"in a later ballot":         {nil, story(by(one, 1), by(two, 2, 3, 4)), true},
		"one has moved on":          {nil, story(by(one, 1), by(two, 1), by(one, 2, 3)), true},
		"one has lost its disk":     {nil, story(by(one, 1), is(trace.Wipe, 1, 0), starts(1), by(one, 2, 3)), true},
		"one has only learned it":   {nil, story(by(one, 1, 2), learned(3, 1, one, 1), starts(3, learned(3, 1, one, 1))), false},
		"one finds it on its disk":  {nil, story(by(one, 1, 2), starts(3, learned(3, 1, one, 1))), true},
		"a small quorum":            {quorumOf2, by(one, 1, 2), true},
		"less than a large quorum":  {options{{Name: "phase1-quorum", Value: 1}}, by(one, 1, 2, 3), false},
		"a refused quorum":          {append(options{{Name: "phase1-quorum", Value: 2}}, quorumOf2...), by(one, 1, 2), false},
		"most acceptors":            {threeAcceptors, by(one, 1, 2), true},
		"one is no acceptor":        {threeAcceptors, by(one, 1, 4), false},
		"sizes stay":                {nil, story(setQuorumOf2, by(one, 1, 2)), false},
		"unless the rule is off":    {nil, story(setQuorumOf2, overlapOff, by(one, 1, 2)), true},
		"and return with the rule":  {nil, story(overlapOff, setQuorumOf2, overlapOn, by(one, 1, 2)), false},
	} {
		setup := scenario.Setup{Options: c.options}
		events := story(invoke(2), c.events, accepted(1, 1, last, 2), accepted(2, 1, last, 2), accepted(3, 1, last, 2), accepted(4, 1, last, 2))
		found := reports(t, name, func() trace.Watcher { return check.NewSlots(p, 4, setup.Settings(p)) }, events)
		if c.isChosen != (len(found) > 0) || c.isChosen && (len(found) > 1 || p.Invariants[found[0].Invariant()].Kind != spec.Agreement) {
			t.Errorf("%s: found %v", name, found)
		}
	}
}

// Values on a disk count as sent by a client when the run starts.
func TestSlotsBelievesDisks(t *testing.T) {
	p := paxos.MultiPaxos().Protocol
	r, _ := p.Rule("multipaxos.restart")
	s := newSlots(p, 1)
	for _, e := range []trace.Event{
		{Kind: trace.Boot, Node: 1, Sub: 1}, learned(1, 1, ballot(1, 1), 5), is(trace.Commit, 1, 1), {Kind: trace.Rule, Node: 1, Rule: r},
	} {
		s.Observe(&e, func(v trace.Event) { t.Errorf("found %+v", v) })
	}
}

// slotFaultyRun is faultyRun for an algorithm of Paxos; some runs have quorums of other sizes.
func slotFaultyRun(alg spec.Algorithm, seed uint64, off ...string) scenario.Script {
	s := faultyRun(seed, off...)
	s.Setup.Engine = alg.Protocol.Name
	for i := range s.Actions {
		if a := &s.Actions[i]; a.Kind == scenario.Timeout {
			a.Timer = 0
		}
	}
	if seed%4 == 1 {
		s.Setup.Options = []scenario.Option{{Name: "phase2-quorum", Value: 2}}
	}
	return s
}

// slotRun runs a script and shows each event to see.
func slotRun(t *testing.T, alg spec.Algorithm, s scenario.Script, w trace.Watcher, see func(*trace.Event)) *sim.World {
	t.Helper()
	run, err := sim.New(sim.Config{
		Setup: s.Setup, Algorithm: alg, Watch: w, Machine: kv.Type(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	for there := false; !there && !run.LimitReached(); {
		there = run.RunUntil(s.Duration, 10_000)
		_, events := run.Drain()
		for i := range events {
			see(&events[i])
		}
	}
	return run
}

var paxi = []spec.Algorithm{paxos.Synod(), paxos.MultiPaxos()}

// A Paxos cluster keeps its invariants under random faults.
func TestPaxosHoldsUnderRandomFaults(t *testing.T) {
	faultyRuns := uint64(150)
	if runtime.GOARCH == "wasm" {
		faultyRuns = 30
	}
	for _, alg := range paxi {
		p, chosen := alg.Protocol, 0
		for seed := range faultyRuns {
			s := slotFaultyRun(alg, seed)
			slotRun(t, alg, s, check.NewSlots(p, s.Setup.Nodes, s.Setup.Settings(p)), func(e *trace.Event) {
				switch e.Kind {
				case trace.Violation:
					t.Errorf("%s, seed %d: %s", p.Name, seed, tracetest.Print(e, p, nil))
				case trace.Apply:
					chosen++
				}
			})
			if t.Failed() {
				t.Fatalf("the script:\n%s", s)
			}
		}
		if chosen < 15*int(faultyRuns) {
			t.Errorf("%s: only %d slots were executed in all storms: they prove little", p.Name, chosen)
		}
	}
}

// shy has rules whose absence a faulty run rarely punishes. Package paxos has a course of events
// for each of them.
var shy = map[string]bool{
	"synod.adopt-highest": true, "synod.accept-raises-promise": true, "synod.count-one-ballot": true, "synod.count-current-promises": true,
	"multipaxos.adopt-highest": true, "multipaxos.accept-raises-promise": true, "multipaxos.count-one-ballot": true,
	"multipaxos.snapshot-keeps-promise": true,
}

// With a rule switched off, a faulty run breaks the invariant that the rule protects.
func TestEachRuleOfPaxosProtectsItsInvariant(t *testing.T) {
	for _, alg := range paxi {
		p := alg.Protocol
		for _, rule := range p.Rules {
			if !rule.Switchable || !strings.HasPrefix(rule.Protects, "paxos.") || rule.Protects == "paxos.linearizability" || shy[rule.ID] {
				continue
			}
			const seeds = 1500
			broken := false
			for seed := uint64(0); seed < seeds && !broken; seed++ {
				s := slotFaultyRun(alg, seed, rule.ID)
				if rule.ID == p.Quorum.OverlapRule {
					s.Setup.Options = []scenario.Option{{Name: "phase1-quorum", Value: 1}, {Name: "phase2-quorum", Value: 1}}
				} else if rule.Option != "" {
					s.Setup.Options = append(s.Setup.Options, scenario.Option{Name: rule.Option, Value: 1})
				}
				slotRun(t, alg, s, check.NewSlots(p, s.Setup.Nodes, s.Setup.Settings(p)), func(e *trace.Event) {
					broken = broken || e.Kind == trace.Violation && p.Invariants[e.Sub].ID == rule.Protects
				})
				if broken {
					t.Logf("%s: %s broke with seed %d", rule.ID, rule.Protects, seed)
				}
			}
			if !broken {
				t.Errorf("without %s, %s held in %d storms", rule.ID, rule.Protects, seeds)
			}
		}
	}
}

// slotOracle finds the same violations in a slow and obvious way.
type slotOracle struct {
	nodes    map[consensus.NodeID]map[uint32]trace.Event
	promises map[consensus.NodeID]map[uint32]consensus.Term
	commit   map[consensus.NodeID]uint32
	chosen   map[uint32]trace.Event
	entries  []trace.Event
	quorums  spec.Quorums
	started  map[consensus.NodeID]bool // it has had an input since its Boot
}

func (o *slotOracle) observe(e *trace.Event) (broken []string) {
	same := func(a, b trace.Event) bool { return a.Peer == b.Peer && a.B == b.B && a.C == b.C }
	learn := func(slot uint32) {
		v := o.nodes[e.Node][slot]
		if first, ok := o.chosen[slot]; ok && !same(first, v) {
			broken = append(broken, fmt.Sprint(spec.Agreement, e.Node, slot))
		} else if !ok {
			o.chosen[slot] = v
		}
	}
	if o.nodes[e.Node] == nil {
		o.nodes[e.Node], o.promises[e.Node] = map[uint32]trace.Event{}, map[uint32]consensus.Term{}
	}
	switch e.Kind {
	case trace.Boot:
		o.commit[e.Node], o.started[e.Node] = 0, false
	case trace.Deliver, trace.TimerFire:
		o.started[e.Node] = true
	case trace.Term:
		if o.started[e.Node] && e.Term < o.promises[e.Node][e.A] {
			broken = append(broken, fmt.Sprint(spec.PromiseMonotonicity, e.Node, e.A))
		}
		if o.started[e.Node] || e.Term > o.promises[e.Node][e.A] {
			o.promises[e.Node][e.A] = e.Term
		}
	case trace.Entry:
		for _, x := range o.entries {
			if x.A == e.A && x.Term == e.Term { // the first of this ballot
				if !same(x, *e) {
					broken = append(broken, fmt.Sprint(spec.OneValuePerBallot, e.Node, e.A))
				}
				break
			}
		}
		if e.Sub == 0 && e.Term < max(o.promises[e.Node][0], o.promises[e.Node][e.A]) {
			broken = append(broken, fmt.Sprint(spec.PromiseMonotonicity, e.Node, e.A))
		}
		o.entries = append(o.entries, *e)
		o.nodes[e.Node][e.A] = *e
		var before, after consensus.NodeSet // the acceptors of this proposal
		for i, x := range o.entries {
			if !x.WasLearned() && x.A == e.A && x.Term == e.Term && same(x, *e) {
				after.Add(x.Node)
				if i < len(o.entries)-1 {
					before.Add(x.Node)
				}
			}
		}
		if o.quorums.CanDecide(after) && !o.quorums.CanDecide(before) {
			learn(e.A)
		}
	case trace.Truncate:
		maps.DeleteFunc(o.nodes[e.Node], func(slot uint32, _ trace.Event) bool { return slot >= e.A })
	case trace.Chosen:
		learn(e.A)
	case trace.Commit:
		for slot := o.commit[e.Node] + 1; slot <= e.A; slot++ {
			learn(slot)
		}
		o.commit[e.Node] = e.A
	}
	return broken
}

// On traces of real runs, with all rules and without some, a Slots finds the same
// violations as the oracle. So does a clone from the middle of the run.
func TestSlotsAgreesWithTheOracle(t *testing.T) {
	total := 0
	for _, alg := range paxi {
		p := alg.Protocol
		offs := []string{"", "unique-ballots", "keep-promise", "phase-1-quorum", "chosen-by-quorum", "adopt", "persist-before-reply"}
		for seed := range uint64(8 * len(offs)) {
			var off []string
			if name := offs[seed%uint64(len(offs))]; name != "" {
				off = []string{p.Name + "." + name}
			}
			s := slotFaultyRun(alg, seed, off...)
			s.Duration = 3 * consensus.Second
			var w, copied trace.Watcher = check.NewSlots(p, s.Setup.Nodes, s.Setup.Settings(p)), nil
			o := &slotOracle{
				map[consensus.NodeID]map[uint32]trace.Event{}, map[consensus.NodeID]map[uint32]consensus.Term{},
				map[consensus.NodeID]uint32{}, map[uint32]trace.Event{}, nil,
				p.Quorums(s.Setup.Nodes, func(i int) int64 { return s.Setup.Settings(p).Options[i] }, 0),
				map[consensus.NodeID]bool{},
			}
			want, got, clone := map[string]bool{}, map[string]bool{}, map[string]bool{}
			into := func(set map[string]bool) func(trace.Event) {
				return func(v trace.Event) {
					switch id := p.Invariants[v.Sub].Kind; id {
					case spec.Agreement, spec.OneValuePerBallot, spec.PromiseMonotonicity:
						set[fmt.Sprint(id, v.Node, v.A)] = true
					}
				}
			}
			events := 0
			slotRun(t, alg, s, nil, func(e *trace.Event) {
				if events++; events == 2000 {
					copied = w.Clone()
					maps.Copy(clone, got)
				}
				w.Observe(e, into(got))
				if copied != nil {
					copied.Observe(e, into(clone))
				}
				for _, b := range o.observe(e) {
					want[b] = true
				}
			})
			// Execution finds disagreement too, which the oracle does not look at; it
			// is always found in learning as well.
			if !maps.Equal(got, want) || copied != nil && !maps.Equal(clone, want) {
				t.Fatalf("%s, seed %d, without %v: found\n%v, the clone\n%v, the oracle\n%v", p.Name, seed, off, got, clone, want)
			}
			total += len(want)
		}
	}
	if total < 50 {
		t.Errorf("only %d violations in all: that proves little", total)
	}
}

func TestQuorumsThatNeedTheOverlapRuleOffEndWithIt(t *testing.T) {
	p := paxos.Synod().Protocol
	setup := scenario.Setup{
		Options:  []scenario.Option{{Name: "phase1-quorum", Value: 1}, {Name: "phase2-quorum", Value: 1}},
		RulesOff: []string{p.Quorum.OverlapRule},
	}
	watch := func() trace.Watcher { return check.NewSlots(p, 3, setup.Settings(p)) }
	rivals := story(invoke(2), accepted(1, 1, ballot(1, 1), 1), accepted(2, 1, ballot(2, 2), 2))
	if found := reports(t, "off", watch, rivals); len(found) != 1 {
		t.Errorf("with the rule off, found %v", found)
	}
	overlap, _ := p.Rule(p.Quorum.OverlapRule)
	if found := reports(t, "on", watch, story(trace.Event{Kind: trace.Switch, Rule: overlap}, rivals)); len(found) != 0 {
		t.Errorf("with the rule back on, found %v", found)
	}
}
