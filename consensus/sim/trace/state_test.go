package trace

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

const (
	testNodes   = 3
	testClients = 2
)

// anyEvent draws an event. Most make sense, some refer to nodes, messages and indexes that do not
// exist.
func anyEvent(t *rapid.T, at consensus.Time) Event {
	small := func(name string, n int) uint32 { return uint32(rapid.IntRange(0, n).Draw(t, name)) }
	e := Event{
		T:    at,
		Kind: Kind(rapid.IntRange(1, int(kindCount)-1).Draw(t, "kind")),
		Node: consensus.NodeID(small("node", testNodes+1)),
		Peer: consensus.NodeID(small("peer", testNodes+1)),
		Sub:  uint8(small("sub", 3)),
		Rule: consensus.RuleNumber(small("rule", 5)),
		Term: consensus.Term(small("term", 4)),
		ID:   small("id", 12),
		A:    small("a", 8),
		B:    small("b", 8),
		C:    small("c", 8),
		D:    small("d", 3),
	}
	switch e.Kind {
	case Added: // the oracle has a fixed number of nodes
		e.Node = 0
	case Invoke, Retry, Response, Refuse, GiveUp:
		e.Node = consensus.ClientFirst + consensus.NodeID(small("client", testClients))
	case Send, Delay, TimerSet:
		e.A, e.B = Halves(int64(at) + int64(small("due", 50)))
	case Duplicate, Write:
		e.B, e.C = Halves(int64(at) + int64(small("due", 50)))
	case Entry:
		switch rapid.IntRange(0, 30).Draw(t, "far") {
		case 0:
			e.A = uint32(LogMax) + 1
		case 1:
			e.A = uint32(GapMax) + 20
		}
	}
	return e
}

func anyEvents(t *rapid.T, n int) []Event {
	events := make([]Event, rapid.IntRange(0, n).Draw(t, "n"))
	var at consensus.Time
	for i := range events {
		at += consensus.Time(rapid.IntRange(0, 9).Draw(t, "dt"))
		events[i] = anyEvent(t, at)
	}
	return events
}

// visible removes internal fields, so that states can be compared.
func visible(s *State) State {
	v := *s
	v.Nodes = nil
	for _, n := range s.Nodes {
		n.sharedCells = 0
		n.Log = append([]Cell{}, n.Log...)
		n.Peers = append([]PeerProgress{}, n.Peers...)
		v.Nodes = append(v.Nodes, n)
	}
	v.Messages = append([]Flight{}, s.Messages...)
	v.LostMessages = append([]LostFlight{}, s.LostMessages...)
	v.Groups = append([]consensus.NodeSet{}, s.Groups...)
	v.Parameters = append([]SettingChange{}, s.Parameters...)
	v.ServedWrites = append([]ServedWrite{}, s.ServedWrites...)
	v.Options = append([]SettingChange{}, s.Options...)
	return v
}

func fold(events []Event) *State {
	s := NewState(testNodes, testClients)
	for i := range events {
		s.Apply(&events[i])
	}
	return s
}

// slow is the simplest way to get the state: for each question it searches the whole trace
// backwards for the event with the response.
type slow struct{ events []Event }

func (o slow) messages() map[uint32]Flight {
	m, manual := map[uint32]Flight{}, false
	for _, e := range o.events {
		held := manual && e.Node.IsNode() && e.Peer.IsNode()
		switch e.Kind {
		case Manual, Automatic:
			manual = e.Kind == Manual
			for id, f := range m {
				if manual && f.From.IsNode() && f.To.IsNode() && f.Due > e.T {
					f.StartPosition, f.Start, f.Held = f.Position(e.T), e.T, true
					m[id] = f
				}
			}
		case Send:
			m[e.ID] = Flight{ID: e.ID, From: e.Node, To: e.Peer, Kind: e.MessageKind(), Flags: e.Flags, Lie: spec.Lie(e.Rule), Term: e.Term,
				SentAt: e.T, Start: e.T, Due: consensus.Time(Wide(e.A, e.B)), Size: e.C, Held: held}
		case Duplicate:
			f, ok := m[e.A]
			if ok {
				f.StartPosition = f.Position(e.T)
			} else {
				f = Flight{Kind: e.MessageKind(), Flags: e.Flags, Term: e.Term, SentAt: e.T}
			}
			f.ID, f.From, f.To, f.CopyOf, f.Start, f.Due = e.ID, e.Node, e.Peer, e.A, e.T, consensus.Time(Wide(e.B, e.C))
			f.Held = held
			m[e.ID] = f
		case Delay:
			if f, ok := m[e.ID]; ok {
				f.StartPosition, f.Start, f.Due, f.Held = f.Position(e.T), e.T, consensus.Time(Wide(e.A, e.B)), false
				m[e.ID] = f
			}
		case Lie:
			if f, ok := m[e.ID]; ok {
				f.Kind, f.Flags, f.Term = e.MessageKind(), e.Flags, e.Term
				m[e.ID] = f
			}
		case Deliver, Loss:
			delete(m, e.ID)
		}
	}
	return m
}

// last returns the last event of one of the kinds at the node, after its last event of
// one of the kinds that end it.
func (o slow) last(node consensus.NodeID, ends []Kind, kinds ...Kind) *Event {
	has := func(l []Kind, k Kind) bool {
		for _, x := range l {
			if x == k {
				return true
			}
		}
		return false
	}
	for i := len(o.events) - 1; i >= 0; i-- {
		e := &o.events[i]
		if e.Node != node {
			continue
		}
		if has(kinds, e.Kind) {
			return e
		}
		if has(ends, e.Kind) {
			return nil
		}
	}
	return nil
}

func (o slow) log(node consensus.NodeID) []Cell {
	var log []Cell
	for _, e := range o.events {
		if e.Node == node && e.Kind == Wipe {
			log = nil
		}
		if e.Node != node || consensus.Index(e.A) > LogMax || e.A == 0 {
			continue
		}
		if e.Kind != Truncate && int(e.A) > len(log)+int(GapMax) {
			continue
		}
		i := int(e.A)
		switch e.Kind {
		case Entry, Chosen, Term:
			for len(log) < i {
				log = append(log, Cell{})
			}
			c := &log[i-1]
			switch e.Kind {
			case Chosen:
				c.Chosen = true
			case Term:
				c.PromisedBallot = e.Term
			default:
				*c = Cell{Term: e.Term, Hash: e.C, Seq: e.B, Client: e.Peer, HasEntry: true, Chosen: c.Chosen, PromisedBallot: c.PromisedBallot}
			}
		case Compact:
			log = append(log, make([]Cell, max(0, i-len(log)))...)
		case Truncate:
			log = log[:min(i-1, len(log))]
		}
	}
	return log
}

func TestFoldAgreesWithSlowOracle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		events := anyEvents(t, 120)
		s, o := fold(events), slow{events}

		want := o.messages()
		if len(want) != len(s.Messages) {
			t.Fatalf("%d messages in flight, want %d", len(s.Messages), len(want))
		}
		for i, f := range s.Messages {
			if f != want[f.ID] {
				t.Fatalf("message %d is %+v, want %+v", f.ID, f, want[f.ID])
			}
			if i > 0 && s.Messages[i-1].ID >= f.ID {
				t.Fatalf("messages are out of order: %d before %d", s.Messages[i-1].ID, f.ID)
			}
		}

		crash := []Kind{Crash, Boot}
		for _, n := range s.Nodes {
			up := o.last(n.ID, nil, Crash, Boot)
			if got, want := n.Up, up != nil && up.Kind == Boot; got != want {
				t.Fatalf("%v up: %v, want %v", n.ID, got, want)
			}
			var role uint8
			if e := o.last(n.ID, crash, Role); e != nil {
				role = e.Sub
			}
			var term consensus.Term
			if e := o.last(n.ID, []Kind{Wipe}, Term); e != nil {
				term = e.Term
				if n.PromisedSlot != consensus.Index(e.A) {
					t.Fatalf("%v promised its ballot for slot %d, want %d", n.ID, n.PromisedSlot, e.A)
				}
			}
			var vote, leader consensus.NodeID
			if e := o.last(n.ID, []Kind{Wipe}, Vote); e != nil {
				vote = e.Peer
			}
			if e := o.last(n.ID, crash, Leader); e != nil {
				leader = e.Peer
			}
			var commit, applied consensus.Index
			if e := o.last(n.ID, crash, Commit); e != nil {
				commit = consensus.Index(e.A)
			}
			for i := range o.events { // what is in a snapshot was applied
				switch e := &o.events[i]; {
				case e.Node != n.ID:
				case e.Kind == Crash || e.Kind == Boot:
					applied = 0
				case e.Kind == Apply:
					applied = consensus.Index(e.A)
				case e.Kind == Compact:
					applied = max(applied, consensus.Index(e.A))
				}
			}
			if n.Role != role || n.Term != term || n.Vote != vote || n.Leader != leader || n.Commit != commit || n.Applied != applied {
				t.Fatalf("%v is %+v, want role %d term %d vote %v leader %v commit %d applied %d",
					n.ID, n, role, term, vote, leader, commit, applied)
			}
			if got, want := append([]Cell{}, n.Log...), append([]Cell{}, o.log(n.ID)...); !reflect.DeepEqual(got, want) {
				t.Fatalf("log of %v is\n%v, want\n%v", n.ID, got, want)
			}
		}
		var violated int
		for _, e := range events {
			if e.Kind == Violation {
				violated++
			}
		}
		if s.ViolationCount != violated || (len(events) > 0 && s.T != events[len(events)-1].T) {
			t.Fatalf("%d violations at %d, want %d", s.ViolationCount, s.T, violated)
		}
	})
}

// Clones that get different events are independent: each one equals a state made from its own
// events.
func TestClonesAreIndependent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type branch struct {
			s      *State
			events []Event
		}
		all := []branch{{s: NewState(testNodes, testClients)}}
		spare := fold(anyEvents(t, 40)) // Restore must cope with a used state of another size
		spare.addNode()
		for step := range rapid.IntRange(1, 60).Draw(t, "steps") {
			i := rapid.IntRange(0, len(all)-1).Draw(t, "which")
			b := &all[i]
			if len(all) < 6 && rapid.IntRange(0, 4).Draw(t, "clone") == 0 {
				c := branch{s: b.s.Clone(), events: b.events[:len(b.events):len(b.events)]}
				if spare != nil {
					spare.Restore(b.s)
					c.s, spare = spare, nil
				}
				all = append(all, c)
				continue
			}
			e := anyEvent(t, consensus.Time(step))
			if rapid.Bool().Draw(t, "log") { // logs are what is shared
				e.Kind = []Kind{Entry, Entry, Truncate, Chosen}[rapid.IntRange(0, 3).Draw(t, "kind2")]
				e.Node = 1
			}
			b.s.Apply(&e)
			b.events = append(b.events, e)
		}
		for i, b := range all {
			if got, want := visible(b.s), visible(fold(b.events)); !reflect.DeepEqual(got, want) {
				t.Fatalf("clone %d is\n%+v, want\n%+v", i, got, want)
			}
		}
	})
}

func at(ms int64) consensus.Time { return consensus.Time(ms) * consensus.Millisecond }

func sendEvent(t consensus.Time, id uint32, from, to consensus.NodeID, due consensus.Time) Event {
	e := Event{T: t, Kind: Send, ID: id, Node: from, Peer: to, Sub: 16, Term: 2, C: 30}
	e.A, e.B = Halves(int64(due))
	return e
}

func TestPlaceOfAMessage(t *testing.T) {
	s := NewState(2, 0)
	e := sendEvent(at(10), 1, 1, 2, at(30))
	s.Apply(&e)
	f := s.Flight(1)
	for _, c := range []struct {
		ms   int64
		want uint16
	}{{0, 0}, {10, 0}, {15, Whole/4 + 1}, {20, Whole/2 + 1}, {30, Whole}, {99, Whole}} {
		if got := f.Position(at(c.ms)); got != c.want {
			t.Errorf("at %d ms it is at %v, want %v", c.ms, got, c.want)
		}
	}
}

func TestDelayedMessageContinuesFromItsPlace(t *testing.T) {
	s := NewState(2, 0)
	e := sendEvent(0, 1, 1, 2, at(20))
	s.Apply(&e)
	d := Event{T: at(10), Kind: Delay, ID: 1, Node: 1, Peer: 2}
	d.A, d.B = Halves(int64(at(50)))
	before := s.Flight(1).Position(at(10))
	s.Apply(&d)
	f := s.Flight(1)
	if got := f.Position(at(10)); got != before {
		t.Errorf("it jumps from %v to %v", before, got)
	}
	if got := f.Position(at(30)); got < Whole/4*3 || got > Whole/4*3+3 {
		t.Errorf("half of the rest is %v, want three quarters", got)
	}
	if f.Position(at(50)) != Whole || f.SentAt != 0 {
		t.Errorf("it ends at %v, sent at %v", f.Position(at(50)), f.SentAt)
	}
}

func TestLostMessageStopsWhereItIs(t *testing.T) {
	s := NewState(2, 0)
	for id := uint32(1); id <= LostMax+5; id++ {
		e := sendEvent(0, id, 1, 2, at(20))
		s.Apply(&e)
	}
	for id := uint32(1); id <= LostMax+5; id++ {
		e := Event{T: at(10), Kind: Loss, ID: id, Node: 2, Peer: 1, Rule: consensus.RuleNumber(CauseCut)}
		s.Apply(&e)
	}
	if len(s.Messages) != 0 || len(s.LostMessages) != LostMax {
		t.Fatalf("%d in flight, %d remembered", len(s.Messages), len(s.LostMessages))
	}
	d := s.LostFlight(LostMax + 5)
	if d == nil || d.Cause != CauseCut || d.LostAt != at(10) || d.LostPosition != 32768 {
		t.Errorf("death of the last is %+v", d)
	}
	if s.LostFlight(5) != nil || s.LostFlight(6) == nil {
		t.Error("not the oldest ones were forgotten")
	}
}

func TestCrashKeepsTheDisk(t *testing.T) {
	s := NewState(2, 0)
	for _, e := range []Event{
		{Kind: Boot, Node: 1}, {Kind: Term, Node: 1, Term: 3}, {Kind: Vote, Node: 1, Peer: 2},
		{Kind: Role, Node: 1, Sub: 2}, {Kind: Entry, Node: 1, A: 1, Term: 3}, {Kind: Commit, Node: 1, A: 1},
		{Kind: Apply, Node: 1, A: 1}, {Kind: Leader, Node: 1, Peer: 1}, {Kind: Progress, Node: 1, Peer: 2, A: 2, B: 1},
		{Kind: TimerSet, Node: 1, A: 50, C: 50}, {Kind: Tally, Node: 1, A: 6}, {Kind: Write, Node: 1, A: 9, B: 7},
		{T: 9, Kind: Crash, Node: 1},
	} {
		s.Apply(&e)
	}
	n := visible(s).Nodes[0]
	want := Node{ID: 1, Term: 3, Vote: 2, Log: []Cell{{Term: 3, HasEntry: true}}, Peers: []PeerProgress{}, UpOrDownSince: 9, BootCount: 1, Members: consensus.Membership{Voters: consensus.SetOf(1, 2)}}
	if !reflect.DeepEqual(n, want) {
		t.Errorf("after the crash\n%+v, want\n%+v", n, want)
	}
}

// Each case has some events, and all that they change in the state of two nodes and two clients.
func TestWhatEventsChange(t *testing.T) {
	c1, c2, set := consensus.Client(1), consensus.Client(2), consensus.SetOf
	type events = []Event
	asks := Event{T: 3, Kind: Invoke, Node: c2, B: 4, D: 5}
	asking := ClientState{HasRequest: true, Seq: 4, CommandTextID: 5, InvokedAt: 3}
	timer, write := Event{Kind: TimerSet, Node: 2, Sub: 1, A: 50, C: 40}, Event{Kind: Write, Node: 2, A: 9, B: 7}
	progress, tally := Event{Kind: Progress, Node: 2, Peer: 2, A: 4, B: 3}, Event{Kind: Tally, Node: 2, A: uint32(set(1, 2)[0])}
	members := Event{Kind: Members, Node: 2, Term: 6, Sub: 2, A: uint32(set(1)[0])}
	snapshot, silent := Event{Kind: Compact, Node: 2, A: 2}, Event{Kind: Byzantine, Node: 2, Sub: uint8(spec.Silent)}
	used, changes := NewState(3, 1), events{
		{Kind: Progress, Node: 2, Peer: 2, A: 9}, {Kind: Entry, Node: 2, A: 2, Term: 9}, {Kind: Served, ID: 1, D: 9}, {Kind: Invoke, Node: c2},
		{Kind: Option, Sub: 2}, {Kind: Parameter}, {Kind: Partition, A: 2}, {Kind: Send, ID: 8}, {Kind: Send, ID: 9}, {Kind: Loss, ID: 9},
	}
	for name, c := range map[string]struct {
		events events
		change func(s *State, n2 *Node)
	}{
		"a client asks": {events{asks, {Kind: Send, Node: c2, Peer: 1}, {Kind: Deliver}},
			func(s *State, _ *Node) { s.Clients[1] = asking; s.Clients[1].AskedNode = 1 }},
		"it asks again": {events{asks, {Kind: Retry, Node: c2, Peer: 2, A: 1}},
			func(s *State, _ *Node) {
				s.Clients[1] = asking
				s.Clients[1].AskedNode, s.Clients[1].EarlierAttempts = 2, 1
			}},
		"its next command": {events{{Kind: Retry, Node: c2, Peer: 2, A: 1}, asks, {Kind: Refuse, Node: c2}, {Kind: Response, Node: c1}},
			func(s *State, _ *Node) { s.Clients[1] = asking }},
		"it gives up": {events{asks, {Kind: Retry, Node: c2, Peer: 2}, {Kind: GiveUp, Node: c2}},
			func(s *State, _ *Node) { s.Clients[1] = asking; s.Clients[1].HasRequest = false }},
		"pauses": {events{{T: 2, Kind: Pause, Node: c2, A: 9}, {T: 3, Kind: Pause, Node: 2, A: 8}},
			func(s *State, n *Node) { s.Clients[1].Pause, n.Pause = Timer{Due: 9, Span: 7}, Timer{Due: 8, Span: 5} }},
		"pauses end": {events{{Kind: Pause, Node: c2, A: 9}, {Kind: Pause, Node: 1, A: 9}, {Kind: Pause, Node: 2, A: 9}, {Kind: Wake, Node: c2, A: 1}, {Kind: Wake, Node: 1}, {Kind: Crash, Node: 2}}, nil},

		"a timer":        {events{timer, {Kind: TimerFire, Node: 2}, {Kind: TimerCancel, Node: 1, Sub: 1}}, func(_ *State, n *Node) { n.Timers[1] = Timer{Due: 50, Span: 40} }},
		"it fires":       {events{timer, {Kind: TimerFire, Node: 2, Sub: 1}}, nil},
		"it is canceled": {events{timer, {Kind: TimerCancel, Node: 2, Sub: 1}}, nil},
		"a later write":  {events{write, {T: 6, Kind: Sync, Node: 2}}, func(_ *State, n *Node) { n.Writing, n.WriteBytes, n.DurableAt = true, 9, 7 }},
		"the last write": {events{write, {T: 7, Kind: Sync, Node: 2}}, func(_ *State, n *Node) { n.WriteBytes, n.DurableAt = 9, 7 }},
		"a lost write":   {events{write, {Kind: WriteLost, Node: 2}}, func(_ *State, n *Node) { n.WriteBytes, n.DurableAt = 9, 7 }},
		"a clock":        {events{{Kind: Clock, Node: 2, A: 5, C: 1<<32 - 3}}, func(_ *State, n *Node) { n.ClockOffset, n.ClockDriftPPM = 5, -3 }},

		"a leader": {events{tally, progress, {Kind: Role, Node: 2, Sub: 2}},
			func(_ *State, n *Node) { n.Role, n.Tally, n.Peers = 2, set(1, 2), []PeerProgress{{}, {4, 3}} }},
		"it steps down":   {events{tally, progress, {Kind: Role, Node: 2}}, func(_ *State, n *Node) { n.Tally = set(2) }},
		"a configuration": {events{members}, func(_ *State, n *Node) { n.Members.Learners, n.MembersIndex = set(1), 6 }},
		"chosen slots": {events{{Kind: Chosen, Node: 2, A: 2}, {Kind: Chosen, Node: 2, A: 1}},
			func(_ *State, n *Node) { n.HighestChosen, n.Log = 2, []Cell{{Chosen: true}, {Chosen: true}} }},
		"a snapshot": {events{snapshot}, func(_ *State, n *Node) { n.SnapshotIndex, n.Applied, n.Log = 2, 2, make([]Cell, 2) }},
		"a start": {events{snapshot, members, timer, {T: 4, Kind: Boot, Node: 2}},
			func(_ *State, n *Node) { n.Up, n.UpOrDownSince, n.BootCount, n.Log = true, 4, 1, make([]Cell, 2) }},
		"a wipe": {events{snapshot, members, {Kind: Term, Node: 2, Term: 3, A: 1}, {Kind: Chosen, Node: 2, A: 1}, {Kind: Vote, Node: 2, Peer: 1}, {Kind: Crash, Node: 2}, {Kind: Wipe, Node: 2}},
			func(s *State, _ *Node) { s.Wiped = set(2) }},
		"a flushed log survives": {events{{Kind: Entry, Node: 2, A: 1}, {Kind: Flush, Node: 2, A: 1}, {Kind: Crash, Node: 2}, {Kind: Truncate, Node: 2, Sub: consensus.TruncateRecovery, A: 2}},
			func(_ *State, n *Node) { n.Log, n.Flushed = []Cell{{HasEntry: true}}, 1 }},
		"an unflushed entry is lost": {events{{Kind: Entry, Node: 2, A: 2}, {Kind: Truncate, Node: 2, Sub: consensus.TruncateRecovery, A: 2}},
			func(_ *State, n *Node) { n.Log = make([]Cell, 1) }},
		"a flushed entry is truncated": {events{{Kind: Entry, Node: 2, A: 2}, {Kind: Flush, Node: 2, A: 2}, {Kind: Truncate, Node: 2, A: 2}},
			func(_ *State, n *Node) { n.Log, n.Flushed = make([]Cell, 1), 1 }},
		"a crashed leader awaits nobody": {events{{Kind: Replicas, Node: 2, A: 0b110}, {Kind: Replicas, Node: 2, Sub: uint8(consensus.AwaitedReplicas), A: 0b110}, {Kind: Crash, Node: 2}},
			func(_ *State, n *Node) { n.Replicas[consensus.InSyncReplicas] = set(1, 2) }},
		"a machine goes": {events{{Kind: Removed, Node: 2}}, func(s *State, _ *Node) { s.Removed = set(2) }},
		"a machine comes": {events{{Kind: Added, Node: 3}, {Kind: Added, Node: 3}},
			func(s *State, _ *Node) {
				s.Nodes = append(s.Nodes, Node{ID: 3, Members: consensus.Membership{Voters: set(1, 2)}})
			}},
		"a liar":        {events{silent}, func(_ *State, n *Node) { n.Lies, n.WasByzantine = n.Lies.With(spec.Silent, set()), true }},
		"a former liar": {events{silent, {Kind: Byzantine, Node: 2}, {Kind: Byzantine, Node: 1}}, func(_ *State, n *Node) { n.WasByzantine = true }},

		"cuts": {events{{Kind: Cut, Node: 1, Peer: 2}, {Kind: Cut, Node: 2, Peer: 1}, {Kind: Heal, Node: 1, Peer: 2}},
			func(s *State, _ *Node) { s.Cuts[2] = set(1) }},
		"rules": {events{{Kind: Switch, Rule: 64, Sub: 1}, {Kind: Switch, Rule: 1, Sub: 1}, {Kind: Switch, Rule: 1}},
			func(s *State, _ *Node) { s.RulesOff = s.RulesOff.With(64) }},
		"options": {events{{Kind: Option, Sub: 1, A: 5}, {Kind: Option, Sub: 2, A: 6}, {Kind: Option, Sub: 1, A: 7}},
			func(s *State, _ *Node) { s.Options = []SettingChange{{Setting: 2, Value: 6}, {Setting: 1, Value: 7}} }},
		"the service": {events{
			{Kind: Served, ID: 1, Peer: c1, D: 3}, {Kind: Served, ID: 2, Peer: c1, D: 4},
			{Kind: Served, ID: 1, Peer: c2, D: 5, Sub: ServedStale}, {Kind: Served, ID: 2, Peer: c2, D: 6, Sub: ServedRefused},
		}, func(s *State, _ *Node) { s.ServedWrites = []ServedWrite{{c2, 5, true}, {c1, 4, false}} }},

		"events that make no sense": {events{
			{Kind: Added, Node: 4}, {Kind: Served}, {Kind: Served, ID: 2}, {Kind: Switch, Sub: 1}, {Kind: Switch, Rule: 65, Sub: 1},
			{Kind: Cut, Node: 3, Peer: 1}, {Kind: Cut, Node: c1, Peer: 1}, {Kind: Heal, Node: c1, Peer: 1}, {Kind: Invoke, Node: consensus.Client(3)},
			{Kind: TimerSet, Node: 2, Sub: consensus.TimersMax}, {Kind: TimerFire, Node: 2, Sub: consensus.TimersMax}, {Kind: Members, Node: 2, Sub: 4},
			{Kind: Progress, Node: 2}, {Kind: Progress, Node: 2, Peer: 3}, {Kind: Commit, Node: 2, A: uint32(LogMax) + 1},
			{Kind: Compact, Node: 2, A: uint32(GapMax) + 1}, {Kind: Entry, Node: 2, A: uint32(GapMax) + 1}, {Kind: Chosen, Node: 2, A: uint32(GapMax) + 1},
			{Kind: Term, Node: 1, A: uint32(GapMax) + 1}, {Kind: Term, Node: 1},
		}, nil},
	} {
		got, want := NewState(2, 2), NewState(2, 2)
		for i := range c.events {
			got.Apply(&c.events[i])
		}
		if want.T = got.T; c.change != nil {
			c.change(want, want.Node(2))
		}
		clone := got.Clone()
		used.Restore(got)
		for _, s := range []*State{got, clone, used} {
			if !reflect.DeepEqual(visible(s), visible(want)) {
				t.Errorf("%s:\n%+v, want\n%+v", name, visible(s), visible(want))
			}
			for _, e := range changes { // No other state may notice these.
				s.Apply(&e)
			}
		}
	}
}

// A trace from elsewhere cannot make a state grow beyond its bounds.
func TestAStateIsBounded(t *testing.T) {
	s := NewState(1, 0)
	for i := range uint32(1000) {
		s.Apply(&Event{Kind: Served, ID: i + 1})
		s.Apply(&Event{Kind: Partition, Sub: 1, A: 2})
		s.Apply(&Event{Kind: Parameter, Node: consensus.NodeID(1 + i/100), Peer: consensus.NodeID(1 + i%100)})
		s.Apply(&Event{Kind: Added, Node: consensus.NodeID(2 + i)})
	}
	if len(s.ServedWrites) != ServedMax || len(s.Groups) != consensus.NodesMax || len(s.Parameters) != SettingChangesMax || len(s.Nodes) != consensus.NodesMax {
		t.Errorf("%d resources, %d groups, %d dials, %d nodes", len(s.ServedWrites), len(s.Groups), len(s.Parameters), len(s.Nodes))
	}
	s.Apply(&Event{Kind: Entry, Node: 1, A: uint32(GapMax)})
	s.Apply(&Event{Kind: Compact, Node: 2, A: 2 * uint32(GapMax)})
	if s.Node(1).LastIndex() != GapMax || s.Node(2).SnapshotIndex != 2*GapMax {
		t.Errorf("after the largest gaps, a log ends at %d and a snapshot at %d", s.Node(1).LastIndex(), s.Node(2).SnapshotIndex)
	}
}

// The change of a parameter is for everything, for a node and its links to other nodes, or for one direction of a link.
func TestWhatATurnCovers(t *testing.T) {
	c1 := consensus.Client(1)
	places := [][2]consensus.NodeID{{0, 0}, {1, 0}, {2, 0}, {1, 2}, {2, 1}, {1, 3}, {2, 3}, {1, c1}, {c1, 1}}
	for turn, want := range map[SettingChange]string{{}: "xxxxxxxxx", {From: 1}: ".x.xxx...", {From: 1, To: 2}: "...x.....", {From: c1, To: 1}: "........x"} {
		for i, p := range places {
			if got := turn.Covers(p[0], p[1]); got != (want[i] == 'x') {
				t.Errorf("%+v covers %v: %v", turn, p, got)
			}
		}
	}
}

// A state takes little memory beside an earlier clone, until it changes an entry that they share.
func TestClonesShareTheirLogs(t *testing.T) {
	s := NewState(1, 0)
	noteLog := func(term consensus.Term) {
		for i := range uint32(100) {
			s.Apply(&Event{Kind: Entry, Node: 1, A: i + 1, Term: term})
		}
	}
	noteLog(1)
	earlier, whole := s.Clone(), s.ExtraBytes(NewState(0, 0))
	noteLog(1)
	if whole < 2000 || s.ExtraBytes(earlier) != 0 {
		t.Errorf("the same log again takes %d of %d bytes", s.ExtraBytes(earlier), whole)
	}
	noteLog(2)
	if s.ExtraBytes(earlier) != whole {
		t.Errorf("another log takes %d of %d bytes", s.ExtraBytes(earlier), whole)
	}
}

func TestPartitions(t *testing.T) {
	s := NewState(5, 1)
	p := Event{Kind: Partition}
	p.SetNodeSet(consensus.SetOf(1, 2))
	s.Apply(&p)
	p.Sub = 1
	p.SetNodeSet(consensus.SetOf(3))
	s.Apply(&p)
	for _, c := range []struct {
		a, b consensus.NodeID
		want bool
	}{{1, 2, false}, {1, 3, true}, {4, 5, false}, {4, 1, true}, {1, consensus.ClientFirst, false}} {
		if s.Partitioned(c.a, c.b) != c.want || s.Partitioned(c.b, c.a) != c.want {
			t.Errorf("wall between %v and %v: want %v", c.a, c.b, c.want)
		}
	}
	end := Event{Kind: Partition}
	s.Apply(&end)
	if len(s.Groups) != 0 || s.Partitioned(1, 3) {
		t.Error("the partition does not end")
	}
}

func TestParameterEverywhereReplacesLinks(t *testing.T) {
	s := NewState(2, 0)
	for _, e := range []Event{
		{Kind: Parameter, Sub: 1, A: 5}, {Kind: Parameter, Sub: 1, Node: 1, Peer: 2, A: 7}, {Kind: Parameter, Sub: 2, A: 1},
	} {
		s.Apply(&e)
	}
	if len(s.Parameters) != 3 {
		t.Fatalf("dials %+v", s.Parameters)
	}
	e := Event{Kind: Parameter, Sub: 1, A: 9}
	s.Apply(&e)
	if want := []SettingChange{{Setting: 2, Value: 1}, {Setting: 1, Value: 9}}; !reflect.DeepEqual(s.Parameters, want) {
		t.Errorf("dials %+v, want %+v", s.Parameters, want)
	}
}

func TestTimerLeft(t *testing.T) {
	timer := Timer{Due: 100, Span: 50}
	for _, c := range []struct {
		now  consensus.Time
		want uint16
	}{{50, Whole}, {20, Whole}, {75, Whole/2 + 1}, {100, 0}, {200, 0}} {
		if got := timer.FractionLeft(c.now); got != c.want {
			t.Errorf("at %d: %v, want %v", c.now, got, c.want)
		}
	}
	if (Timer{}).FractionLeft(0) != 0 {
		t.Error("a timer that does not run has something left")
	}
}

// A message always moves forward and never beyond its end.
func TestPlaceGoesForward(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		start := rapid.Int64Range(0, 1<<50).Draw(t, "start")
		long := rapid.Int64Range(1, 1<<62).Draw(t, "long")
		f := Flight{Start: consensus.Time(start), Due: consensus.Time(start + long), StartPosition: uint16(rapid.IntRange(0, Whole).Draw(t, "from"))}
		a := proptest.Near(0, long).Draw(t, "a")
		b := proptest.Near(0, long, a).Draw(t, "b")
		p, q := f.Position(f.Start+consensus.Time(min(a, b))), f.Position(f.Start+consensus.Time(max(a, b)))
		if p > q || p < f.StartPosition {
			t.Fatalf("it goes from %d back to %d", p, q)
		}
		exact := float64(f.StartPosition) + float64(Whole-f.StartPosition)*float64(min(a, b))/float64(long)
		if d := float64(p) - exact; d > 1.5 || d < -1.5 {
			t.Fatalf("it is at %d, want %f", p, exact)
		}
	})
}

func BenchmarkApply(b *testing.B) {
	s := NewState(5, 1)
	for i := range b.N {
		id := uint32(i/2 + 1)
		e := sendEvent(consensus.Time(i), id, 1, 2, consensus.Time(i+1))
		if i&1 == 1 {
			e.Kind = Deliver
		}
		s.Apply(&e)
	}
}
