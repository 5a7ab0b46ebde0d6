package view

import (
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// testProtocol is an algorithm without an engine. It has just enough leaders, rules and
// invariants.
var testProtocol = spec.Protocol{
	Name: "test", Title: "Test", TermWord: "term", IndexWord: "index",
	Rules: []spec.Rule{
		{ID: "test.one", Source: "Paper, section 1", Description: "One.", Switchable: true, WhenOff: "None.", Protects: "test.safe", Sentences: []string{"{node} did {a}.", "{node} did not."}},
		{ID: "test.two", Source: "Paper, section 2", Description: "Two.", Sentences: []string{"{node} and {peer}."}, QuietOutcomes: 1},
	},
	Invariants: []spec.Invariant{{ID: "test.safe", Name: "Safety", Description: "All is well.", Violation: "{node} broke it at {a}."}},
	Messages:   []spec.MessageInfo{{Kind: 16, Name: "Ask", ReplyKind: 17}, {Kind: 17, Name: "Ask reply"}},
	Roles:      []spec.RoleInfo{{Name: "follower"}, {Name: "candidate", CollectsVotes: true}, {Name: "leader", IsLeader: true}},
	Timers:     []spec.TimerInfo{{Name: "election timeout", DrawnAsArc: true}, {Name: "heartbeat"}},
	Options:    []spec.OptionInfo{{Name: "beat", Label: "Heartbeat", Unit: "ms", Default: 50_000_000, Min: 0, Max: 1 << 40}},
	Pseudocode: []spec.CodeLine{{Block: "All", Text: "do one", Rules: []string{"test.one"}}, {Block: "All", Text: "then two", Indent: 1, Rules: []string{"test.two"}}, {Block: "Leaders", Text: "rest"}},
}

const testNodes, testClients = 3, 2

func testSetup() scenario.Setup {
	s := scenario.Defaults()
	s.Nodes, s.Clients = testNodes, testClients
	return s
}

func newRun() *Run {
	s := new(Run)
	s.Open(&testProtocol, nil, testSetup(), defaultModel)
	return s
}

// anyTrace draws events that a Run accepts. Messages are numbered from sent+1.
func anyTrace(t *rapid.T, most int, sent uint32) []trace.Event {
	events := make([]trace.Event, rapid.IntRange(0, most).Draw(t, "n"))
	num := func(name string, n int) int { return rapid.IntRange(0, n).Draw(t, name) }
	kinds := []trace.Kind{
		trace.Send, trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay,
		trace.TimerSet, trace.TimerCancel, trace.TimerFire, trace.Write, trace.Sync, trace.WriteLost,
		trace.Rule, trace.Rule, trace.Role, trace.Role, trace.Term, trace.Term, trace.Vote, trace.Tally, trace.Leader,
		trace.Entry, trace.Truncate, trace.Commit, trace.Chosen, trace.Apply, trace.Progress, trace.Compact,
		trace.Invoke, trace.Retry, trace.Response, trace.Refuse, trace.GiveUp,
		trace.Boot, trace.Boot, trace.Crash, trace.Cut, trace.Heal, trace.Partition, trace.Clock,
		trace.Parameter, trace.Option, trace.Switch, trace.Refused, trace.Violation, trace.Pause, trace.Wake, trace.Served,
	}
	var now consensus.Time
	node, steady := consensus.NodeID(1), 0
	for i := range events {
		if steady == 0 { // the events of one step have the same node and time
			now += consensus.Time(num("dt", 3))
			node, steady = consensus.NodeID(1+num("node", testNodes-1)), num("steady", 4)
		} else {
			steady--
		}
		e := trace.Event{
			T: now, Kind: rapid.SampledFrom(kinds).Draw(t, "kind"), Node: node,
			Peer: consensus.NodeID(num("peer", testNodes)), Sub: uint8(num("sub", 2)),
			Term: consensus.Term(num("term", 3)), ID: uint32(num("id", 9)),
			A: uint32(num("a", 6)), B: uint32(num("b", 6)), C: uint32(num("c", 2)), D: uint32(num("d", 2)),
		}
		switch e.Kind {
		case trace.Rule, trace.Loss, trace.Switch:
			e.Rule = consensus.RuleNumber(1 + num("rule", 2))
		case trace.Send, trace.Duplicate:
			sent++
			e.ID = sent
			e.Flags = consensus.MessageFlags(num("flags", 15))
			e.Sub = 15 + e.Sub
		case trace.Deliver, trace.Delay:
			e.ID = 1 + e.ID%(sent+1)
		case trace.Invoke, trace.Retry, trace.Response, trace.Refuse, trace.GiveUp, trace.Pause, trace.Wake:
			e.Node = consensus.Client(1 + num("client", testClients-1))
		}
		events[i] = e
	}
	return events
}

// dump returns everything that the page can show of a state.
func dump(s *trace.State) any {
	var nodes []any
	for i := range s.Nodes {
		n := s.Nodes[i]
		fields := []any{n.ID, n.Up, n.Role, n.Term, n.Vote, n.Leader, n.Tally, n.Commit, n.Applied, n.SnapshotIndex, n.HighestChosen, n.Timers, n.Writing, n.DurableAt, n.WriteBytes, n.UpOrDownSince, n.BootCount, n.ClockOffset, n.ClockDriftPPM}
		nodes = append(nodes, fields, append([]trace.Cell{}, n.Log...), append([]trace.PeerProgress{}, n.Peers...))
	}
	return []any{
		s.T, nodes, append([]trace.ClientState{}, s.Clients...), append([]trace.Flight{}, s.Messages...), append([]trace.LostFlight{}, s.LostMessages...),
		s.Cuts, append([]consensus.NodeSet{}, s.Groups...), s.RulesOff, append([]trace.SettingChange{}, s.Parameters...), append([]trace.SettingChange{}, s.Options...), append([]trace.ServedWrite{}, s.ServedWrites...), s.ViolationCount,
	}
}

func slowState(events []trace.Event, n int) *trace.State {
	s := trace.NewState(testNodes, testClients)
	for i := range n {
		s.Apply(&events[i])
	}
	return s
}

// factsOf returns what a run has derived from its trace.
func factsOf(s *Run) []any {
	end := Cursor{Events: s.Len(), T: s.CursorAfter(s.Len()).T}
	var messages [][2]int
	for id := uint32(1); id < 100; id++ {
		sent, ended := s.MessageEvents(id)
		messages = append(messages, [2]int{sent, ended})
	}
	spans := slices.Clone(s.Index.LeaderSpans)
	return []any{
		append([]SynopsisLine{}, s.Index.Synopsis...), messages, spans, append([]uint32{}, s.Index.EventsByMark[MarkCommit]...),
		append([]RequestRecord{}, s.Index.Requests...), append([]Decision{}, s.Index.Decisions...), s.Scrubber(40, Scale{}, end.T), dump(s.Head()),
	}
}

func TestRunAgreesWithSlowFold(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newRun()
		s.checkpointSpacing = rapid.IntRange(1, 7).Draw(t, "spacing") // so that short traces have checkpoints too
		var events []trace.Event
		for range rapid.IntRange(1, 4).Draw(t, "frames") {
			// A frame continues the trace or forks it.
			first := len(events)
			if rapid.Bool().Draw(t, "fork") {
				first = rapid.IntRange(0, len(events)).Draw(t, "first")
			}
			var last consensus.Time
			var sent uint32
			for _, e := range events[:first] {
				if last = e.T; e.Kind == trace.Send || e.Kind == trace.Duplicate {
					sent = e.ID
				}
			}
			more := anyTrace(t, 60, sent)
			if len(more) > 0 {
				events = events[:first:first]
			} else {
				first = len(events) // an empty frame changes nothing
			}
			for i := range more {
				more[i].T += last
			}
			forks := s.Forks()
			cut := len(more) > 0 && first < s.Len()
			if err := s.AddEvents(uint32(first), more, 0, nil); err != nil {
				t.Fatal(err)
			}
			if got := s.Forks() != forks; got != cut {
				t.Fatalf("fork counted: %v, want %v", got, cut)
			}
			events = append(events, more...)

			if s.Len() != len(events) {
				t.Fatalf("%d events, want %d", s.Len(), len(events))
			}
			for range 6 {
				n := rapid.IntRange(0, len(events)).Draw(t, "at")
				if got, want := dump(s.State(n)), dump(slowState(events, n)); !reflect.DeepEqual(got, want) {
					t.Fatalf("state after %d events is\n%v, want\n%v", n, got, want)
				}
				at := consensus.Time(rapid.IntRange(-1, 200).Draw(t, "t"))
				want := 0
				for want < len(events) && events[want].T <= at {
					want++
				}
				if got := s.CountEventsUntil(at); got != want {
					t.Fatalf("%d events until %d, want %d", got, at, want)
				}
			}
			if !reflect.DeepEqual(dump(s.headState), dump(slowState(events, len(events)))) {
				t.Fatal("the head is not the fold of all events")
			}
		}
		for i := range events {
			if *s.Event(i) != events[i] {
				t.Fatalf("event %d is %+v, want %+v", i, *s.Event(i), events[i])
			}
		}
		// After all these forks, the run is the same as one without forks.
		fresh := newRun()
		if err := fresh.AddEvents(0, events, 0, nil); err != nil {
			t.Fatal(err)
		}
		for i, want := range factsOf(fresh) {
			if got := factsOf(s)[i]; !reflect.DeepEqual(got, want) {
				t.Fatalf("after forks the run tells (%d)\n%+v, want\n%+v", i, got, want)
			}
		}
	})
}

func TestCheckpointsStayBounded(t *testing.T) {
	s := newRun()
	s.checkpointSpacing = 2
	var all []trace.Event
	for i := range uint32(5 * checkpointsMax) {
		all = append(all, trace.Event{T: consensus.Time(i), Kind: trace.Entry, Node: consensus.NodeID(1 + i%3), A: 1 + i/3, Term: 1, B: i})
		if i%50 == 49 {
			all = append(all, trace.Event{T: consensus.Time(i), Kind: trace.Truncate, Node: 1, A: 1 + i/6})
		}
	}
	if err := s.AddEvents(0, all, 0, nil); err != nil {
		t.Fatal(err)
	}
	if len(s.checkpoints) > checkpointsMax || s.checkpointSpacing != 8 {
		t.Errorf("%d checkpoints, one every %d events", len(s.checkpoints), s.checkpointSpacing)
	}
	for i, c := range s.checkpoints {
		if !reflect.DeepEqual(dump(c), dump(slowState(all, i*s.checkpointSpacing))) {
			t.Fatalf("checkpoint %d is not the state after %d events", i, i*s.checkpointSpacing)
		}
	}
}

// Few events can make each checkpoint large. A long log that only grows is shared, and costs no checkpoints.
func TestCheckpointsTakeLittleMemory(t *testing.T) {
	const size, rounds = 16_000, 240 // each checkpoint would take 300 to 900 kB
	var longLog, inFlight []trace.Event
	for i := range uint32(size) {
		longLog = append(longLog, trace.Event{Kind: trace.Entry, Node: 1, A: i + 1, Term: 1})
		inFlight = append(inFlight, trace.Event{Kind: trace.Send, Node: 1, Peer: 2, ID: i + 1})
	}
	for _, c := range []struct {
		name         string
		first, again []trace.Event
		keepsAll     bool
	}{
		{"a long log", longLog, nil, true},
		{"many messages", inFlight, nil, false},
		{"a node is wiped and gets a snapshot", longLog, []trace.Event{{Kind: trace.Wipe, Node: 2}, {Kind: trace.Compact, Node: 2, A: size}}, false},
	} {
		all := slices.Clone(c.first)
		for range rounds {
			all = append(all, c.again...)
			all = append(all, slices.Repeat([]trace.Event{{Kind: trace.TimerCancel, Node: 1}}, checkpointSpacingMin-len(c.again))...)
		}
		s := newRun()
		before := liveBytes()
		if err := s.AddEvents(0, all, 0, nil); err != nil {
			t.Fatal(err)
		}
		if kept := liveBytes() - before - len(all)*trace.EventSize; kept > checkpointsBytesMax*5/4 || (s.checkpointSpacing == checkpointSpacingMin) != c.keepsAll {
			t.Errorf("%s: %d MiB beside the events, and a checkpoint every %d events", c.name, kept>>20, s.checkpointSpacing)
		}
		runtime.KeepAlive(all)
	}
}

// liveBytes returns the size of the heap without garbage.
func liveBytes() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

func TestRunRefusesWhatIsMalformed(t *testing.T) {
	good := trace.Event{T: 5, Kind: trace.Boot, Node: 1}
	with := func(change func(e *trace.Event)) []trace.Event {
		e := good
		e.T++
		change(&e)
		return []trace.Event{good, e}
	}
	for _, c := range []struct {
		name   string
		first  uint32
		events []trace.Event
		ft     uint32
		texts  []string
		reason string
	}{
		{"a gap", 2, []trace.Event{good}, 0, nil, "events 1 to 1 are missing"},
		{"a large gap", 1 << 31, nil, 0, nil, "missing"},
		{"a gap in the texts", 1, nil, 3, []string{"x"}, "texts 1 to 2 are missing"},
		{"time that runs back", 1, with(func(e *trace.Event) { e.T = 4 }), 0, nil, "earlier than the event before"},
		{"time that runs back at the seam", 1, []trace.Event{{T: 4, Kind: trace.Boot, Node: 1}}, 0, nil, "earlier than the event before"},
		{"time beyond all runs", 1, with(func(e *trace.Event) { e.T = scenario.RunMax + 1 }), 0, nil, "is later than any run can last"},
		{"a node that is not there", 1, with(func(e *trace.Event) { e.Node = testNodes + 1 }), 0, nil, "does not have"},
		{"a client that is not there", 1, with(func(e *trace.Event) { e.Node = consensus.Client(testClients + 1) }), 0, nil, "does not have"},
		{"a receiver that is not there", 1, with(func(e *trace.Event) { e.Kind, e.Peer = trace.Send, 90 }), 0, nil, "does not have"},
		{"an index too high", 1, with(func(e *trace.Event) { e.Kind, e.A = trace.Entry, uint32(trace.LogMax)+1 }), 0, nil, "index beyond"},
	} {
		s := newRun()
		if err := s.AddEvents(0, []trace.Event{good}, 0, []string{"zero"}); err != nil {
			t.Fatal(err)
		}
		before := dump(s.State(1))
		err := s.AddEvents(c.first, c.events, c.ft, c.texts)
		if err == nil || !strings.Contains(err.Error(), c.reason) {
			t.Errorf("%s: the answer is %v, want one with %q", c.name, err, c.reason)
		}
		if s.Len() != 1 || s.Text(1) != "" || !reflect.DeepEqual(dump(s.State(1)), before) {
			t.Errorf("%s changed the run", c.name)
		}
	}
	var closed Run
	if closed.AddEvents(0, nil, 0, nil) == nil {
		t.Error("events before the run was opened were taken")
	}
	if closed.Len() != 0 || closed.State(0) == nil || closed.CountEventsUntil(9) != 0 || closed.Text(0) != "" {
		t.Error("a run that was never opened is not empty")
	}
}

func TestTextsForkWithTheTrace(t *testing.T) {
	s := newRun()
	boot := []trace.Event{{Kind: trace.Boot, Node: 1}}
	for _, c := range []struct {
		first, ft uint32
		texts     []string
		want      string
	}{
		{0, 0, []string{"", "a", "b"}, "|a|b|"},
		{1, 3, []string{"c"}, "|a|b|c|"},
		{2, 0, nil, "|a|b|c|"},
		{1, 2, []string{"B"}, "|a|B|"},
	} {
		if err := s.AddEvents(c.first, boot, c.ft, c.texts); err != nil {
			t.Fatal(err)
		}
		got := ""
		for i := range uint32(len(s.log.Texts())) {
			got += s.Text(i) + "|"
		}
		if got != c.want {
			t.Errorf("texts are %q, want %q", got, c.want)
		}
	}
}

func TestSwitchesOfTheSetupHoldFromTheBeginning(t *testing.T) {
	setup := testSetup()
	setup.RulesOff = []string{"test.one", "nonsense"}
	var s Run
	s.Open(&testProtocol, nil, setup, defaultModel)
	if off := s.State(0).RulesOff; off != consensus.RuleSet(0).With(1) {
		t.Errorf("off are %b", off)
	}
}

func TestParametersAndOptionsAtAMoment(t *testing.T) {
	s := newRun()
	turn := func(v int64, d scenario.Parameter, from, to consensus.NodeID) trace.Event {
		e := trace.Event{Kind: trace.Parameter, Sub: uint8(d), Node: from, Peer: to}
		e.A, e.B = trace.Halves(v)
		return e
	}
	option := trace.Event{Kind: trace.Option}
	option.A, option.B = trace.Halves(7)
	if err := s.AddEvents(0, []trace.Event{
		turn(5, scenario.Latency, 1, 2), turn(9, scenario.Latency, 0, 0), turn(6, scenario.Latency, 1, 2), option,
	}, 0, nil); err != nil {
		t.Fatal(err)
	}
	base := testSetup().Parameters[scenario.Latency]
	for n, want := range [][2]int64{{base, base}, {base, 5}, {9, 9}, {9, 6}} {
		st := s.State(n)
		if all, link := s.Parameter(st, scenario.Latency, 0, 0), s.Parameter(st, scenario.Latency, 1, 2); all != want[0] || link != want[1] {
			t.Errorf("after %d events latency is %d, on the link %d, want %v", n, all, link, want)
		}
	}
	if got := s.Option(s.State(0), 0); got != 50_000_000 {
		t.Errorf("the option begins at %d", got)
	}
	if got := s.Option(s.State(4), 0); got != 7 || s.Option(s.State(4), 9) != 0 {
		t.Errorf("the option is set to %d", got)
	}
}

// longTrace returns a calm run: heartbeats, and sometimes an entry.
func longTrace(n int) []trace.Event {
	var b []trace.Event
	var id uint32
	for i := 0; i < n; i += 5 {
		id++
		at := consensus.Time(i) * 1000
		send := trace.Event{T: at, Kind: trace.Send, ID: id, Node: 1, Peer: consensus.NodeID(2 + id%2), Sub: 16}
		send.A, send.B = trace.Halves(int64(at + 3000))
		set := trace.Event{T: at + 3000, Kind: trace.TimerSet, Node: send.Peer}
		set.A, set.B = trace.Halves(int64(at + 900_000))
		b = append(b, []trace.Event{
			send,
			{T: at + 3000, Kind: trace.Deliver, ID: id, Node: send.Peer, Peer: 1, Sub: 16},
			{T: at + 3000, Kind: trace.Rule, Node: send.Peer, Rule: 1},
			{T: at + 3000, Kind: trace.Entry, Node: send.Peer, Term: 1, A: 1 + id/8, B: id / 8},
			set,
		}...)
	}
	return b
}

func BenchmarkAdd(b *testing.B) {
	events := longTrace(100_000)
	b.ReportAllocs()
	for b.Loop() {
		s := newRun()
		if err := s.AddEvents(0, events, 0, nil); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/100_000, "ns/event")
}

// A fork near the end of a long run, as when somebody acts while the run plays.
func BenchmarkFork(b *testing.B) {
	const all, cut = 100_000, 100
	s := newRun()
	events := longTrace(all)
	if err := s.AddEvents(0, events, 0, nil); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if err := s.AddEvents(all-cut, events[all-cut:], 0, nil); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkSeekInAMillionEvents(b *testing.B) {
	s := newRun()
	if err := s.AddEvents(0, longTrace(1_000_000), 0, nil); err != nil {
		b.Fatal(err)
	}
	r := consensus.Rand(1)
	b.ResetTimer()
	for range b.N {
		s.State(int(r.Below(1_000_000)))
	}
}

func defaultModel(*spec.Protocol) Presenter { return DefaultModel{} }
