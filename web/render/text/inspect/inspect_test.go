package inspect_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/raft"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/live/frame"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

const ms = consensus.Millisecond

// The ring marks the settings that differ from those of the whole run, until they are reset.
func TestOverrides(t *testing.T) {
	r := viewtest.Open(t, `nodes 3
latency n3 200ms disk n1 3s loss n1 > n2 20%
at 1ms latency n3 > n1 10ms
at 1ms clock n1 offset -1s drift 100000ppm
at 2ms latency 200ms
at 2ms loss n2 0%
at 2ms disk n1 200us
at 2ms clock n1 offset 0 drift 0
`)
	uneven := func(at consensus.Time) (notes map[view.NetworkLink]string, links []view.NetworkLink) {
		u := inspect.FindOverrides(r.Until(at).Run, r.Run.State(r.Run.Len()), false)
		notes = map[view.NetworkLink]string{}
		for way, words := range u.Labels {
			notes[way] = viewtest.Plain(strings.Join(words, ", "))
		}
		for _, way := range []view.NetworkLink{{1, 2}, {1, 3}, {2, 1}, {2, 3}, {3, 1}, {3, 2}} {
			if u.DifferingParameters[way] != 0 {
				links = append(links, way)
			}
		}
		return notes, links
	}
	notes, links := uneven(ms)
	if u := inspect.FindOverrides(r.Run, r.Run.State(r.Run.Len()), true); len(u.DifferingParameters) > 0 {
		t.Errorf("a staged run shows the links %v", u.DifferingParameters)
	}
	if want := map[view.NetworkLink]string{{3}: "200 ms", {1}: "disk 3 s, 1 s behind · 10% fast", {1, 2}: "loss 20%"}; !reflect.DeepEqual(notes, want) {
		t.Errorf("the notes are %q, want %q", notes, want)
	}
	if want := []view.NetworkLink{{1, 2}, {1, 3}, {2, 3}, {3, 2}}; !slices.Equal(links, want) {
		t.Errorf("these links differ: %v, want %v", links, want)
	}
	if notes, links := uneven(2 * ms); len(notes)+len(links) > 0 {
		t.Errorf("all is even again, but there are the notes %q and the links %v", notes, links)
	}
}

// The engine's last response stands in until the next one comes, but a node that is down has no memory.
func TestACrashedNodeShowsNoFieldsOfItsEngine(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nat 10ms crash n1\n").Until(20 * ms)
	detail := &frame.Detail{Fields: []consensus.Field{{Name: "answer", Value: "forty-two"}}, AfterEvents: uint32(r.Run.Len())}
	for id, want := range map[consensus.NodeID]bool{1: false, 2: true} {
		detail.Node = id
		if rows := fmt.Sprint(inspect.Pick(r.Run, r.End(), view.Pick{Node: id}, detail).Groups); strings.Contains(rows, "forty-two") != want {
			t.Errorf("%v shows %s", id, rows)
		}
	}
}

// row returns the value of a row.
func row(v inspect.Inspection, name string) string {
	for _, g := range v.Groups {
		for _, r := range g.Rows {
			if r.Name == name {
				return viewtest.Plain(r.Value)
			}
		}
	}
	return "(none)"
}

func groups(v inspect.Inspection) []string {
	var titles []string
	for _, g := range v.Groups {
		titles = append(titles, g.Title)
	}
	return titles
}

// At any moment, the state computed from the trace agrees with the engine, name by name. So the
// inspector looks the same with and without the engine's response.
func TestInspectorAgreesWithTheEngine(t *testing.T) {
	for _, at := range []consensus.Time{0, 187 * ms, 218 * ms, 350 * ms, 600 * ms, 700 * ms, 1050 * ms} {
		r := viewtest.Open(t, viewtest.Eventful).Until(at)
		s := r.Run
		for id := consensus.NodeID(1); id <= 5; id++ {
			own, up := r.World.Inspect(id)
			folded := inspect.Pick(s, r.End(), view.Pick{Node: id}, nil)
			if !up {
				if folded.Title != id.String()+" is down" || row(folded, "commitIndex") != "(none)" {
					t.Errorf("%v is shown as %+v", id, folded)
				}
				continue
			}
			for _, f := range own.Fields {
				if got := row(folded, f.Name); got != phrase.English(f.Value) && f.Name != "pending requests" && !strings.HasPrefix(f.Name, "progress") {
					t.Errorf("at %v, %v: %s is %q by the trace, %q by the engine", at, id, f.Name, got, f.Value)
				}
			}
			detail := &frame.Detail{AfterEvents: uint32(s.Len()), Node: id, Fields: own.Fields}
			asked := inspect.Pick(s, r.End(), view.Pick{Node: id}, detail)
			if a, b := groups(asked), groups(folded); !slices.Equal(a, b) {
				t.Errorf("at %v, %v: groups are %q with the engine's answer, %q without", at, id, a, b)
			}
			for _, f := range own.Fields {
				if got := row(asked, phrase.English(f.Name)); got != phrase.English(f.Value) {
					t.Errorf("at %v, %v: %s is %q with the engine's answer, which says %q", at, id, f.Name, got, f.Value)
				}
			}
			// An old response, from when the node had another role, changes nothing.
			old := *detail
			old.Fields = []consensus.Field{{Group: "Volatile state", Name: "commitIndex", Value: "99"}, {Group: "Volatile state of a candidate", Name: "votes", Value: "N9"}, {Group: "Volatile state of a leader", Name: "nextIndex[N1]", Value: "99"}}
			if v := inspect.Pick(s, r.End(), view.Pick{Node: id}, &old); strings.Contains(row(v, "commitIndex")+row(v, "nextIndex[N1]")+row(v, "votes"), "9") {
				t.Errorf("at %v, %v: an old answer is shown: %+v", at, id, v.Groups)
			}
			// An algorithm with its own terms is shown with them.
			old.Fields = []consensus.Field{{Group: "Acceptor", Name: "promised", Value: "2.N1"}}
			if v := inspect.Pick(s, r.End(), view.Pick{Node: id}, &old); row(v, "promised") != "2.N1" || row(v, "currentTerm") != "(none)" {
				t.Errorf("at %v, %v: other terms are shown as %+v", at, id, v.Groups)
			}
			detail.AfterEvents--
			if row(inspect.Pick(s, r.End(), view.Pick{Node: id}, detail), "pending requests") != "(none)" {
				t.Error("an answer about another moment is used")
			}
		}
	}
}

func TestInspectorOfANode(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	leader := inspect.Pick(s, s.CursorAt(350*ms), view.Pick{Node: 4}, nil)
	if leader.Title != "N4, leader" || leader.Description == "" || leader.Kind != view.PickNode {
		t.Errorf("the leader is %+v", leader)
	}
	if got := row(leader, "2"); got != "C1's “set x 3”, term 1, applied" {
		t.Errorf("its entry 2 is %q", got)
	}
	if got := row(leader, "1"); got != "a no-op, term 1, applied" {
		t.Errorf("its entry 1 is %q", got)
	}
	if got := row(leader, "heartbeat"); !strings.Contains(got, " ms left of 50 ms") {
		t.Errorf("its timers are %+v", leader.Groups)
	}
	follower := inspect.Pick(s, s.CursorAt(350*ms), view.Pick{Node: 2}, nil)
	if got := row(follower, "election timeout"); !strings.Contains(got, " left of ") {
		t.Errorf("the follower's timer is %q", got)
	}
	if got := row(follower, "disk"); got != "idle" {
		t.Errorf("its disk is %q", got)
	}
	write := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Write })
	busy := inspect.Pick(s, s.CursorAfter(write+1), view.Pick{Node: s.Event(write).Node}, nil)
	if got := row(busy, "disk"); got != "writing 13 B, durable in 200 µs" {
		t.Errorf("while it writes its disk is %q", got)
	}
	if got := row(inspect.Pick(s, r.End(), view.Pick{Node: 2}, nil), "clock"); got != "5 ms ahead · 0.02% fast" {
		t.Errorf("its clock is %q", got)
	}
	if got := inspect.Pick(s, r.End(), view.Pick{Node: 99}, nil); got.Kind != view.PickNothing {
		t.Errorf("a node that is not there is %+v", got)
	}
	client := inspect.Pick(s, s.CursorAt(320*ms), view.Pick{Node: consensus.Client(1)}, nil)
	if client.Title != "C1, a client" || row(client, "command") != "“set x 3”" || row(client, "waiting") != "20 ms" {
		t.Errorf("the client is %+v", client)
	}
}

func TestInspectorOfAMessage(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	send := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Send && e.Sub == uint8(raft.KindRequestVote) })
	e := s.Event(send)
	pick := view.Pick{Message: e.ID}
	due := consensus.Time(trace.Wide(e.A, e.B))

	if v := inspect.Pick(s, s.CursorAfter(send), pick, nil); len(v.Groups) != 0 || !strings.Contains(v.Title, "not been sent yet") {
		t.Errorf("before it is sent it is %+v", v)
	}
	half := inspect.Pick(s, s.CursorAt(e.T+(due-e.T)/2), pick, nil)
	if half.Title != "RequestVote from "+e.Node.String()+" to "+e.Peer.String() || half.Description == "" {
		t.Errorf("halfway it is %+v", half)
	}
	if got := row(half, "progress"); got != "50%" && got != "49%" {
		t.Errorf("halfway it is at %q", got)
	}
	if row(half, "from") != e.Node.String() || row(half, "to") != e.Peer.String() || row(half, "term") != "1" || row(half, "size") == "(none)" || row(half, "sent") != viewtest.Plain(wording.FormatTime(r.Run, e.T)) {
		t.Errorf("halfway it is %+v", half)
	}
	if row(inspect.Pick(s, s.CursorAt(due+50*ms), pick, nil), "arrived") == "(none)" {
		t.Errorf("it does not arrive")
	}
	lost := r.Find(0, func(e *trace.Event) bool {
		return e.Kind == trace.Loss && e.Rule == consensus.RuleNumber(trace.CausePartition)
	})
	if got := row(inspect.Pick(s, r.End(), view.Pick{Message: s.Event(lost).ID}, nil), "reason"); got != "a partition separates them" {
		t.Errorf("it was lost because %q", got)
	}
	detail := &frame.Detail{AfterEvents: uint32(s.CountEventsUntil(e.T + 1)), MessageID: e.ID, Fields: []consensus.Field{{Name: "lastLogIndex", Value: "0"}}}
	if got := row(inspect.Pick(s, s.CursorAt(e.T+1), pick, detail), "lastLogIndex"); got != "0" {
		t.Errorf("what the engine answered is %q", got)
	}
	if v := inspect.Pick(s, r.End(), view.Pick{Message: 1 << 31}, nil); !strings.Contains(v.Title, "not been sent yet") {
		t.Errorf("a message that is never sent is %+v", v)
	}
}

func TestInspectorOfLinksEntriesAndEvents(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	cut := inspect.Pick(s, s.CursorAt(470*ms), view.Pick{NetworkLink: [2]consensus.NodeID{2, 3}}, nil)
	if len(cut.Groups) != 2 || row(cut, "state") != "cut" || row(cut, "Latency") != "12 ms" {
		t.Errorf("the cut link is %+v", cut)
	}
	if got := row(inspect.Pick(s, s.CursorAt(900*ms), view.Pick{NetworkLink: [2]consensus.NodeID{1, 2}}, nil), "state"); got != "blocked by a partition" {
		t.Errorf("through the wall it is %q", got)
	}
	if got := row(inspect.Pick(s, s.CursorAt(100*ms), view.Pick{NetworkLink: [2]consensus.NodeID{1, consensus.Client(1)}}, nil), "state"); got != "open" {
		t.Errorf("to the client it is %q", got)
	}
	if got := row(inspect.Pick(s, r.End(), view.Pick{NetworkLink: [2]consensus.NodeID{1, 2}}, nil), "Loss"); got != "20%" {
		t.Errorf("its own loss is %q", got)
	}
	entry := inspect.Pick(s, s.CursorAt(330*ms), view.Pick{Node: 4, Entry: 2}, nil)
	if entry.Kind != view.PickEntry || row(entry, "command") != "C1's “set x 3”" || row(entry, "term") != "1" || row(entry, "same on") != "N1, N2, N3 and N4" {
		t.Errorf("the entry is %+v", entry)
	}
	if v := inspect.Pick(s, s.CursorAt(100*ms), view.Pick{Node: 4, Entry: 2}, nil); len(v.Groups) != 0 || v.Title == "" {
		t.Errorf("before it is there the entry is %+v", v)
	}
	event := inspect.Pick(s, r.End(), view.Pick{Event: 1}, nil)
	if event.Description != narrate.Sentence(s, 0) {
		t.Errorf("the first event is %+v", event)
	}
	if v := inspect.Pick(s, r.End(), view.Pick{}, nil); v.Kind != view.PickNothing || v.Title == "" || v.Description == "" {
		t.Errorf("nothing is %+v", v)
	}
}

func TestTheInspectorShowsTheMomentOfTheCursor(t *testing.T) {
	cluster := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms)
	locks := viewtest.Open(t, "machine lock\nnodes 3\nservice open\nat 1ms timeout n1\nat 100ms request c1: session one\nat 200ms request c1: lock report one\nat 500ms service fenced\n").Until(600 * ms)
	for _, c := range []struct {
		r    *viewtest.Sim
		at   consensus.Time
		pick view.Pick
		want string
	}{
		{cluster, 6 * ms, view.Pick{Message: 3}, "copy of: 1; sent: 5.000 ms; arrives: 15.000 ms, in 9 ms"},
		{cluster, 40 * ms, view.Pick{Message: 2}, "from: N2; to: N3; number: 2; term: 1; sent: 2.000 ms; arrived: 15.000 ms, after 13 ms"},
		{cluster, 125 * ms, view.Pick{NetworkLink: view.NetworkLink{3, 2}}, "state: open; messages in flight: 0;"},
		{cluster, 125 * ms, view.Pick{NetworkLink: view.NetworkLink{3, 2}}, "state: cut; messages in flight: 1;"},
		{cluster, 183 * ms, view.Pick{Node: consensus.Client(1)}, "Paused for another: 3 ms"},
		{cluster, 100 * ms, view.Pick{Node: 2}, "commitIndex: 1; lastApplied: 1; nextIndex[N1]: 3; matchIndex[N1]: 1; nextIndex[N3]: 3; matchIndex[N3]: 1;"},
		{cluster, 100 * ms, view.Pick{Node: 2}, "2: C2's “set x 1”, term 1, not known to be committed; 1: a no-op, term 1, applied"},
		{cluster, 192 * ms, view.Pick{Node: 3}, "votedFor: N2; log: up to index 2, last term 1; disk: keeps its data"},
		{cluster, 193 * ms, view.Pick{Node: 3}, "starts: 2"},
		{locks, 450 * ms, view.Pick{Node: consensus.Service}, "report: one’s data, written by C1 with token 1; Rejects stale tokens: off"},
		{locks, 500 * ms, view.Pick{Node: consensus.Service}, "Rejects stale tokens: on"},
	} {
		if got := viewtest.Rows(inspect.Pick(c.r.Run, c.r.Run.CursorAt(c.at), c.pick, nil).Groups...); !strings.Contains(got, c.want) {
			t.Errorf("%+v at %v: %s\nwant %s", c.pick, c.at, got, c.want)
		}
	}
}

func TestFortyRowsOfAMachineAreShown(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\n")
	for keys, last := range map[int]string{40: "k40: v", 41: "k40: v; …: one more"} {
		detail := frame.Detail{Fields: []consensus.Field{{Group: "of the engine", Name: "term"}}}
		for i := range keys {
			detail.Fields = append(detail.Fields, consensus.Field{Group: r.Run.Machine.Groups[0].Name, Name: fmt.Sprint("k", i+1), Value: "v"})
		}
		if got := viewtest.Rows(inspect.MachineState(r.Run, &detail)...); !strings.HasPrefix(got, "k1: v") || !strings.HasSuffix(got, last) {
			t.Errorf("%d keys are shown as %s", keys, got)
		}
	}
}
