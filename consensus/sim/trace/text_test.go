package trace_test

import (
	"flag"
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

var update = flag.Bool("update", false, "rewrite the files in testdata")

var told = spec.Protocol{
	TermWord: "ballot", IndexWord: "slot",
	Rules:      []spec.Rule{{ID: "x.first", Sentences: []string{"{node} heard {peer} in {term}", "{a:node} beat {b}"}}},
	Invariants: []spec.Invariant{{ID: "x.safety", Violation: "{node} and {peer} both lead {term}"}},
	Messages:   []spec.MessageInfo{{Kind: consensus.KindEngine, Name: "Prepare"}},
	Roles:      []spec.RoleInfo{{Name: "acceptor"}, {Name: "proposer"}},
	Timers:     []spec.TimerInfo{{Name: "patience timeout"}},
	Options:    []spec.OptionInfo{{Name: "back-off", Unit: "ms"}, {Name: "window"}},
}

// oneOfEach has an event of each kind, and some special cases.
func oneOfEach() []trace.Event {
	var events []trace.Event
	now := consensus.Time(0)
	add := func(e trace.Event) {
		now += 150_234_567
		e.T = now
		events = append(events, e)
	}
	wide := func(e trace.Event, v int64) trace.Event { e.A, e.B = trace.Halves(v); return e }
	set := func(e trace.Event, ids ...consensus.NodeID) trace.Event {
		e.SetNodeSet(consensus.SetOf(ids...))
		return e
	}
	c1 := consensus.Client(1)
	add(trace.Event{Kind: trace.Boot, Node: 1})
	add(trace.Event{Kind: trace.Boot, Node: 100, Sub: 1, A: 77, ID: 3})
	add(wide(trace.Event{Kind: trace.Send, ID: 17, Node: 1, Peer: 2, Sub: 16, Term: 4, C: 25}, 12_000_000_000))
	add(trace.Event{Kind: trace.Deliver, ID: 17, Node: 2, Peer: 1, Sub: 16, Term: 4, Flags: consensus.FlagYes | consensus.FlagReply})
	add(trace.Event{Kind: trace.Loss, ID: 18, Node: 2, Peer: 1, Sub: 17, Rule: 2, Flags: consensus.FlagNo})
	add(trace.Event{Kind: trace.Duplicate, ID: 19, A: 17, Node: 1, Peer: 2, Sub: 1, B: 5})
	add(wide(trace.Event{Kind: trace.Delay, ID: 19, Node: 1, Peer: c1, Sub: 2}, 1))
	add(trace.Event{Kind: trace.TimerSet, Node: 3, A: 1_000_000_000, C: 150_000_000})
	add(trace.Event{Kind: trace.TimerCancel, Node: 3})
	add(trace.Event{Kind: trace.TimerFire, Node: 3, Sub: 7})
	add(trace.Event{Kind: trace.Write, Node: 1, A: 30, B: 9})
	add(trace.Event{Kind: trace.Sync, Node: 1, A: 30})
	add(trace.Event{Kind: trace.WriteLost, Node: 1, A: 30, B: 4})
	add(trace.Event{Kind: trace.Rule, Node: 1, Peer: 2, Term: 9, Rule: 1})
	add(trace.Event{Kind: trace.Rule, Node: 1, Rule: 1, Sub: 1, A: 3, B: 200})
	add(trace.Event{Kind: trace.Rule, Node: 1, Rule: 1, Sub: 2})
	add(trace.Event{Kind: trace.Rule, Node: 1, Rule: 9})
	add(trace.Event{Kind: trace.Role, Node: 1, Sub: 1})
	add(trace.Event{Kind: trace.Role, Node: 1, Sub: 9})
	add(trace.Event{Kind: trace.Term, Node: 1, Term: 5})
	add(trace.Event{Kind: trace.Vote, Node: 1, Peer: 2, Term: 5})
	add(set(trace.Event{Kind: trace.Tally, Node: 1}, 1, 2, 64, 100))
	add(trace.Event{Kind: trace.Leader, Node: 1})
	add(trace.Event{Kind: trace.Entry, Node: 1, A: 3, Term: 5, Peer: c1, B: 8})
	add(trace.Event{Kind: trace.Entry, Node: 1, A: 4, Term: 5})
	add(trace.Event{Kind: trace.Truncate, Node: 1, A: 4})
	add(trace.Event{Kind: trace.Commit, Node: 1, A: 3})
	add(trace.Event{Kind: trace.Chosen, Node: 1, A: 9})
	add(trace.Event{Kind: trace.Apply, Node: 1, A: 3, Term: 5, Peer: c1, B: 8, Sub: consensus.ApplyRepeated})
	add(trace.Event{Kind: trace.Apply, Node: 1, A: 3, Term: 5, Peer: c1, B: 8, Sub: consensus.ApplyRebuilt})
	add(trace.Event{Kind: trace.Progress, Node: 1, Peer: 2, A: 4, B: 3})
	add(trace.Event{Kind: trace.Compact, Node: 1, A: 2})
	add(trace.Event{Kind: trace.Invoke, Node: c1, B: 8, D: 0})
	add(trace.Event{Kind: trace.Retry, Node: c1, B: 8, Peer: 2, A: 1})
	add(trace.Event{Kind: trace.Response, Node: c1, B: 8, Peer: 2, D: 1})
	add(trace.Event{Kind: trace.Response, Node: c1, B: 8, Peer: 2, D: 3})
	add(trace.Event{Kind: trace.Refuse, Node: c1, B: 8, Peer: 2, Sub: 2, A: 3})
	add(trace.Event{Kind: trace.Refuse, Node: c1, B: 8, Peer: 2, Sub: 3})
	add(trace.Event{Kind: trace.GiveUp, Node: c1, B: 8, A: 20})
	add(trace.Event{Kind: trace.Crash, Node: 1, ID: 4})
	add(trace.Event{Kind: trace.Cut, Node: 1, Peer: 2, ID: 5})
	add(trace.Event{Kind: trace.Heal, Node: 1, Peer: 2})
	add(set(trace.Event{Kind: trace.Partition, ID: 6}, 1, 2))
	add(set(trace.Event{Kind: trace.Partition, ID: 7}))
	clock := wide(trace.Event{Kind: trace.Clock, Node: 2}, -5_000_000)
	drift := int32(-200)
	clock.C = uint32(drift)
	add(clock)
	add(wide(trace.Event{Kind: trace.Parameter, Sub: 3}, 200_000))
	add(wide(trace.Event{Kind: trace.Parameter, Sub: 3, Node: 1, Peer: 2, ID: 8}, 5))
	add(wide(trace.Event{Kind: trace.Option}, 20_000_000))
	add(wide(trace.Event{Kind: trace.Option, Sub: 1}, -1))
	add(wide(trace.Event{Kind: trace.Option, Sub: 2}, 3))
	add(trace.Event{Kind: trace.Switch, Rule: 1, Sub: 1})
	add(trace.Event{Kind: trace.Switch, Rule: 1})
	add(trace.Event{Kind: trace.Refused, D: 2, ID: 9})
	add(trace.Event{Kind: trace.Violation, Node: 1, Peer: 2, Term: 5})
	add(trace.Event{Kind: trace.Violation, Node: 1, Sub: 1})
	add(wide(trace.Event{Kind: trace.Pause, Node: c1, ID: 10}, 2_000_000_000))
	add(trace.Event{Kind: trace.Wake, Node: c1})
	add(trace.Event{Kind: trace.Wake, Node: c1, ID: 11})
	add(trace.Event{Kind: trace.Served, Node: consensus.Service, Peer: c1, ID: 1, A: 33, B: 9})
	add(trace.Event{Kind: trace.Served, Node: consensus.Service, Peer: c1, ID: 1, A: 33, B: 9, C: 34, Sub: trace.ServedStale})
	add(trace.Event{Kind: trace.Served, Node: consensus.Service, Peer: c1, ID: 1, A: 33, B: 9, C: 34, Sub: trace.ServedRefused})
	add(trace.Event{Kind: trace.Lie, Node: 1, Peer: 2, ID: 17, Sub: 18, Term: 5, Flags: consensus.FlagYes})
	add(trace.Event{Kind: trace.Members, Node: 1, Sub: 1, Term: 4, A: 0b1110})
	add(trace.Event{Kind: trace.Entry, Node: 1, Term: 5, A: 4, B: consensus.SeqJoint})
	add(trace.Event{Kind: trace.Wipe, Node: 2, ID: 12})
	add(trace.Event{Kind: trace.Manual, ID: 12})
	add(trace.Event{Kind: trace.Automatic, ID: 12})
	add(trace.Event{Kind: trace.Byzantine, Node: 2, ID: 12, Sub: uint8(spec.TwoFaced), A: 1<<1 | 1<<3})
	add(trace.Event{Kind: trace.Added, Node: 4, ID: 13})
	add(trace.Event{Kind: trace.Removed, Node: 2, ID: 14})
	add(trace.Event{Kind: trace.Operate, Node: 1, ID: 15})
	add(trace.Event{Kind: trace.Remark, Node: 1})
	add(trace.Event{Kind: trace.Register, Node: 1, Sub: consensus.RegisterAccepted, Term: 4, Peer: consensus.Client(1), B: 2, C: 3})
	add(trace.Event{Kind: trace.GiveUp, Node: consensus.Client(1), Peer: 1, Sub: uint8(consensus.StatusUnknown), A: 1, B: 2})
	add(trace.Event{Kind: trace.Replicas, Node: 1, Sub: uint8(consensus.EligibleReplicas), A: 0b1100})
	add(trace.Event{Kind: trace.Flush, Node: 2, A: 3})
	add(trace.Event{Kind: trace.Hint, Node: 2, Peer: consensus.Client(1), A: 3, B: 1})
	add(trace.Event{Kind: trace.Truncate, Node: 2, Sub: consensus.TruncateRecovery, A: 4})
	add(trace.Event{Kind: trace.Signal, Node: 2, ID: 14, A: uint32(trace.ExitStopped)})
	add(trace.Event{Kind: trace.Crash, Node: 2, A: uint32(trace.ExitKilled)})
	add(trace.Event{Kind: trace.Account, Node: 2, Peer: consensus.Client(1), Sub: uint8(trace.FateLost), B: 4})
	return events
}

// The lines of all kinds are in testdata/lines.txt, for reviews. Use -update to write them again.
func TestLinesOfEveryKind(t *testing.T) {
	texts := []string{"set x 3", "two\nlines", "message 17 is not in flight"}
	p := trace.Printer{Protocol: &told, Texts: texts, Parameter: func(d uint8, v int64) (string, string) {
		return "loss", consensus.Time(v).String()
	}}
	seen := map[trace.Kind]bool{}
	var b []byte
	for _, e := range oneOfEach() {
		seen[e.Kind] = true
		b = append(p.Append(b, &e), '\n')
	}
	b = append(b, "\nWithout a protocol:\n\n"...)
	for _, e := range oneOfEach() {
		b = append(append(b, tracetest.Print(&e, nil, nil)...), '\n')
	}
	if len(seen) != trace.KindCount-1 {
		t.Errorf("%d kinds of %d have a line here", len(seen), trace.KindCount-1)
	}
	const file = "testdata/lines.txt"
	if *update {
		if err := os.WriteFile(file, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(b) != string(want) {
		t.Errorf("the lines differ from %s; if they are meant to, run the test with -update and read the difference:\n%s", file, b)
	}
}

// Every event is one line of text, with and without names.
func TestAnyEventIsOneLine(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		e := anyEvent().Draw(t, "event")
		texts := rapid.SliceOfN(rapid.OneOf(rapid.String(), rapid.Just("\xff\r\n")), 0, 6).Draw(t, "texts")
		for _, s := range []string{tracetest.Print(&e, nil, texts), tracetest.Print(&e, &told, texts)} {
			if strings.ContainsAny(s, "\n\r\x00") || !utf8.ValidString(s) || strings.TrimRight(s, " ") != s {
				t.Fatalf("%q", s)
			}
		}
	})
}

func TestAWriteThatAwaitsAcksIsNotToldAsKept(t *testing.T) {
	e := trace.Event{Kind: trace.Hint, Node: 2, Peer: consensus.Client(1), B: 1}
	if got := tracetest.Print(&e, nil, nil); !strings.Contains(got, "awaits acks for C1") {
		t.Errorf("got %q", got)
	}
}
