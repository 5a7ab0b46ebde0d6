package view_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/text/inspect"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
)

// said is an event, and the sentence about it. A sentence that is not in the feed stands in brackets.
type said struct {
	event    trace.Event
	sentence string
}

// tell returns a run of Raft with these events, and checks their sentences. A millisecond passes in each unit of their times.
func tell(t *testing.T, setup scenario.Setup, texts []string, all []said) *view.Run {
	t.Helper()
	s, protocol := new(view.Run), *viewtest.Open(t, "").Run.Protocol
	s.Open(&protocol, nil, setup, presenter.For)
	for i, c := range all {
		c.event.T *= ms
		if err := s.AddEvents(uint32(i), []trace.Event{c.event}, 0, texts); err != nil {
			t.Fatal(err)
		}
	}
	for i, c := range all {
		got := viewtest.Plain(narrate.Sentence(s, i))
		if !s.InSynopsis(i) {
			got = "(" + got + ")"
		}
		if got != c.sentence {
			t.Errorf("event %d: %q, want %q", i, got, c.sentence)
		}
	}
	return s
}

// check compares the transcripts of a run with those that are expected, by question.
func check(t *testing.T, s *view.Run, responses map[string]string) {
	t.Helper()
	for question, want := range responses {
		if got := transcript(t, s, s.CursorAfter(s.Len()).T, question); got != want {
			t.Errorf("> %s\n%s\nwant\n%s", question, got, want)
		}
	}
}

func TestTheFeedOfAPluginHasItsImportantChanges(t *testing.T) {
	c1 := consensus.Client(1)
	s := tell(t, scenario.Setup{Nodes: 2, Clients: 1, File: 7}, []string{"put k", "busy"}, []said{
		{trace.Event{Kind: trace.Boot, Node: 1}, "2 nodes start. There is no leader yet."},
		{trace.Event{Kind: trace.Boot, Node: 2}, "(N2 starts with an empty disk.)"},
		{trace.Event{T: 1, Kind: trace.Term, Node: 1, Term: 4}, "(N1 is now in term 4.)"},
		{trace.Event{T: 1, Kind: trace.Term, Node: 2, Term: 4}, "(N2 is now in term 4.)"},
		{trace.Event{T: 2, Kind: trace.Role, Node: 1, Sub: raft.Candidate, Term: 4}, "N1 is now a candidate in term 4."},
		{trace.Event{T: 2, Kind: trace.Vote, Node: 1, Peer: 1, Term: 4}, "(N1 votes for N1 in term 4.)"},
		{trace.Event{T: 2, Kind: trace.Vote, Node: 2, Peer: 1, Term: 4}, "N2 votes for N1 in term 4."},
		{trace.Event{T: 3, Kind: trace.Role, Node: 1, Sub: raft.Leader, Term: 4}, "N1 is now a leader in term 4."},
		{trace.Event{T: 4, Kind: trace.Entry, Node: 1, A: 1, Term: 4}, "N1's log has a no-op at index 1, from term 4."},
		{trace.Event{T: 5, Kind: trace.Entry, Node: 2, A: 1, Term: 4}, "(N2's log has a no-op at index 1, from term 4.)"},
		{trace.Event{T: 6, Kind: trace.Commit, Node: 1, A: 1}, "N1 knows that everything up to index 1 is committed."},
		{trace.Event{T: 6, Kind: trace.Commit, Node: 2, A: 1}, "(N2 knows that everything up to index 1 is committed.)"},
		{trace.Event{T: 7, Kind: trace.Invoke, Node: c1, B: 1}, "C1 requests “put k”."},
		{trace.Event{T: 8, Kind: trace.GiveUp, Node: c1, Peer: 2, B: 1, Sub: uint8(consensus.StatusNotLeader)}, "N2 rejects C1's “put k”. The command has not taken effect, and never will."},
		{trace.Event{T: 8, Kind: trace.Invoke, Node: c1, B: 2}, "C1 requests “put k”."},
		{trace.Event{T: 9, Kind: trace.GiveUp, Node: c1, B: 2, A: 3}, "C1 gives up on “put k” after 3 attempts. The command may or may not have taken effect."},
		{trace.Event{T: 12, Kind: trace.Remark, Node: 2, D: 1}, "N2: busy"},
	})
	requests := list(inspect.Operations(s, s.CursorAt(9*ms), 9), ", ", func(o inspect.Operation) string { return o.Outcome })
	if unanswered := metrics.At(s, s.CursorAt(9*ms)).GivenUp; requests != "rejected, unknown" || unanswered != 1 {
		t.Errorf("the requests are %q, and %d of them are unanswered", requests, unanswered)
	}
	command, _, _ := s.NextResponseCheck()
	command.ClientEvents = command.ClientEvents[2:] // after two nodes have stored an entry
	if len(command.ClientEvents) != 4 || command.ClientEvents[1].Kind != linearizability.Refuse || command.ClientEvents[3].Kind != linearizability.Abandon {
		t.Errorf("the judge gets %+v", command.ClientEvents)
	}
}

func TestATrapStaysInTheHeadlineAfterARestart(t *testing.T) {
	const report, trapped = "panicked at raft.rs:7:\nno leader", "N2's implementation crashed at raft.rs:7."
	s := tell(t, scenario.Setup{Nodes: 2, File: 7}, []string{"", report}, []said{
		{trace.Event{Kind: trace.Boot, Node: 1}, "2 nodes start. There is no leader yet."},
		{trace.Event{Kind: trace.Boot, Node: 2}, "(N2 starts with an empty disk.)"},
		{trace.Event{T: 1, Kind: trace.Term, Node: 1, Term: 3}, "(N1 is now in term 3.)"},
		{trace.Event{T: 1, Kind: trace.Term, Node: 2, Term: 2}, "(N2 is now in term 2.)"},
		{trace.Event{T: 2, Kind: trace.Role, Node: 1, Sub: raft.Leader}, "N1 is now a leader in term 3."},
		{trace.Event{T: 3, Kind: trace.Crash, Node: 2, Sub: trace.CrashTrapped, D: 1}, trapped + " The error is “no leader”."},
		{trace.Event{T: 3, Kind: trace.Violation, Node: 2, Sub: 200}, "“invariant 200” is violated. invariant 200"},
		{trace.Event{T: 4, Kind: trace.Boot, Node: 2}, "N2 restarts. It had saved nothing on its disk."},
		{trace.Event{T: 5, Kind: trace.Crash, Node: 2}, "N2 crashes. It loses its memory but keeps its disk."},
	})
	check(t, s, map[string]string{"headline at 3ms 4ms": "3ms: " + trapped + "\n4ms: " + trapped})
	var reports []string
	for _, pick := range []struct {
		at consensus.Time
		view.Pick
	}{{3, view.Pick{Node: 2}}, {3, view.Pick{Event: 6}}, {5, view.Pick{Node: 2}}, {5, view.Pick{Event: 9}}} {
		reports = append(reports, inspect.Pick(s, s.CursorAt(pick.at*ms), pick.Pick, nil).TrapReport)
	}
	_, before := narrate.LastTrap(s, 5, consensus.None)
	_, other := narrate.LastTrap(s, s.Len(), 1)
	if got := fmt.Sprintf("%q", reports); strings.Count(got, "no leader") != 2 || reports[2]+reports[3] != "" || before || other {
		t.Errorf("the reports are %s; there is a trap too early: %t, or at another node: %t", got, before, other)
	}
}

// list describes each element, and joins the descriptions.
func list[T any](all []T, separator string, describe func(T) string) string {
	var texts []string
	for _, x := range all {
		texts = append(texts, describe(x))
	}
	return strings.Join(texts, separator)
}
