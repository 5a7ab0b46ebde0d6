package runner

import (
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"

	"pgregory.net/rapid"
)

// room is the World of a live room, as a relay runs it.
type room struct {
	t *testing.T
	w *sim.World
	m *Mirror
}

// scripted is a script with actions, some of them at the same time.
const scripted = "engine raft\nnodes 3\nseed 5\nat 300ms request c1: set x 1\nat 500ms crash n1\nat 500ms partition n2 | n3\nat 900ms heal all\nat 900ms restart n1\nat 1.8s request c1: set x 2\n"

func newRoom(t *testing.T) *room {
	s, err := scenario.ParseCanonical(scripted)
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	return &room{t, w, NewMirror(s.String())}
}

func (r *room) head() {
	r.m.AddHead(frame.Head{Time: r.w.Now(), EventCount: uint32(r.w.EventCount()), Digest: uint64(r.w.Digest())})
}

// act does an action now, if that is possible.
func (r *room) act(a scenario.Action) {
	if r.w.Act(a) == nil {
		a.At = r.w.Now()
		r.m.AddAction(a.String())
	}
}

// A rule that is switched off is an event before the first step. A room does not send it until its run begins.
func TestTheMirrorKnowsTheMomentBeforeTheSetup(t *testing.T) {
	m := NewMirror("engine raft\noff raft.vote-once\n")
	m.AddHead(frame.Head{})
	if _, ok := m.Answer(frame.GetLink{}).(frame.Link); !ok {
		t.Errorf("instead of a link there is %+v", m.Answer(frame.GetLink{}))
	}
	if answer, ok := m.Answer(frame.Inspect{Node: 1}).(frame.Refused); ok && !strings.Contains(answer.Why, "is down") {
		t.Errorf("the answer about a node is %+v", answer)
	}
}

// The mirror of a room gives the same answers as a Runner with the whole recording.
func TestTheMirrorAnswersAsARunnerDoes(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		r := newRoom(t)
		asked := 0
		ask := func(v *viewer, f frame.Frame) {
			asked++
			if got, want := r.m.Answer(f), v.send(f); !reflect.DeepEqual(got, want) {
				rt.Fatalf("%#v was answered with\n%+v, want\n%+v", f, got, want)
			}
		}
		for range rapid.IntRange(1, 12).Draw(rt, "pieces") {
			for range rapid.IntRange(0, 300).Draw(rt, "steps") {
				if !r.w.StepUntil(2 * consensus.Second) {
					break
				}
				if rapid.IntRange(0, 9).Draw(rt, "head") == 0 {
					r.head()
				}
			}
			node := consensus.NodeID(rapid.IntRange(1, 3).Draw(rt, "node"))
			r.act(scenario.Action{Kind: rapid.SampledFrom([]scenario.ActionKind{scenario.Crash, scenario.Restart, scenario.Heal}).Draw(rt, "act"), Node: node})
			r.head()
			if rapid.IntRange(0, 2).Draw(rt, "ask") > 0 {
				continue
			}
			// The World may stand in the middle of a moment; the Runner has all of it.
			v := newViewer(t)
			s, err := scenario.ParseCanonical(scripted)
			if err != nil {
				rt.Fatal(err)
			}
			s.Actions = r.w.Actions()
			v.open(s.String())
			v.send(frame.Advance{Until: r.w.Now(), EventLimit: AdvanceEventsMax})
			v.advance(r.w.Now())
			events := uint32(r.w.EventCount())
			for range 3 {
				after := uint32(rapid.IntRange(0, int(events)).Draw(rt, "after"))
				ask(v, frame.Inspect{AfterEvents: after, Node: node})
				ask(v, frame.Inspect{AfterEvents: after, MessageID: uint32(rapid.IntRange(1, 200).Draw(rt, "message"))})
			}
			ask(v, frame.GetLink{Until: r.w.Now() - consensus.Time(rapid.IntRange(0, 2).Draw(rt, "before"))*100_000_000, Title: "T"})
		}
	})
}

// A mirror refuses to answer if its run differs from that of the room.
func TestAMirrorThatDiffersSaysSo(t *testing.T) {
	begin := func() *room {
		r := newRoom(t)
		r.w.RunUntil(consensus.Second, 0)
		return r
	}
	refuses := func(m *Mirror, want string) {
		t.Helper()
		for _, f := range []frame.Frame{frame.Inspect{AfterEvents: 10, Node: 1}, frame.GetLink{Until: consensus.Second}} {
			if got, ok := m.Answer(f).(frame.Refused); !ok || !strings.Contains(phrase.English(got.Why), want) {
				t.Errorf("%T was answered with %.300v, want %q", f, got, want)
			}
		}
	}
	r := begin()
	r.m.AddHead(frame.Head{Time: r.w.Now(), EventCount: uint32(r.w.EventCount()), Digest: 1})
	refuses(r.m, "'s replay differs from the room's run at 1s")

	r = begin()
	r.m.AddHead(frame.Head{Time: r.w.Now(), EventCount: uint32(r.w.EventCount()) + 1, Digest: uint64(r.w.Digest())})
	refuses(r.m, "'s replay differs from the room")

	r = begin()
	r.m.AddAction("at 700ms crash n2") // which nobody did
	r.head()
	refuses(r.m, "'s replay differs from the room")

	r = begin()
	r.m.AddAction("at 700ms restart n2")
	r.head()
	refuses(r.m, "is impossible here: N2 is already up")

	r = begin()
	r.m.AddAction("at 700ms fly")
	refuses(r.m, "the room sent an unknown")

	refuses(NewMirror("engine loom\n"), "loom")
}

func TestTheMirrorKnowsAddedNodes(t *testing.T) {
	r := newRoom(t)
	r.act(scenario.Action{Kind: scenario.Add, Node: 4})
	r.act(scenario.Action{Kind: scenario.Pause, Node: 4, Value: 1000})
	r.head()
	if answer, refused := r.m.Answer(frame.Inspect{AfterEvents: uint32(r.w.EventCount()), Node: 4}).(frame.Refused); refused {
		t.Error(answer.Why)
	}
}

// An action that is still to come must not be done early, and one at the last head must not be left out.
func TestTheLinkOfAMirrorHasTheActionsUpToItsLastHead(t *testing.T) {
	r := newRoom(t)
	r.w.RunUntil(consensus.Second, 0)
	r.head()
	r.act(scenario.Action{Kind: scenario.Crash, Node: 2})
	r.w.RunUntil(1200*consensus.Millisecond, 0)
	r.act(scenario.Action{Kind: scenario.Crash, Node: 3})
	for _, hasLatest := range []bool{false, true} {
		link, _ := r.m.Answer(frame.GetLink{Until: r.w.Now()}).(frame.Link)
		if !strings.Contains(link.Text, "crash n2") || strings.Contains(link.Text, "crash n3") != hasLatest {
			t.Errorf("the link has the text\n%s", link.Text)
		}
		r.head()
	}
}

func TestAMirrorKeepsFewHeadsAndRunsOnlyAsFarAsItIsAsked(t *testing.T) {
	r := newRoom(t)
	for r.w.EventCount() < 4*headSpacing && r.w.StepUntil(60*consensus.Second) {
		r.head()
		r.head()
	}
	if n := len(r.m.pendingHeads); n < 4 || n > 10 {
		t.Errorf("%d heads are kept for %d events", n, r.w.EventCount())
	}
	if got, refused := r.m.Answer(frame.Inspect{AfterEvents: 100, Node: 1}).(frame.Refused); refused {
		t.Fatal(got.Why)
	}
	if n := r.m.comparedEvents; n < 100 || n > 100+headSpacing {
		t.Errorf("%d events were compared for a question about event 100", n)
	}
}

func TestAMirrorWithoutARunIgnoresActions(t *testing.T) {
	m := NewMirror("engine loom\n")
	m.AddAction("at 1s crash n1")
	if got, _ := m.Answer(frame.GetLink{}).(frame.Refused); !strings.Contains(phrase.English(got.Why), "loom") {
		t.Errorf("the answer is %+v", got)
	}
}

// A link can end between two heads, and the room may still report an action before that moment.
func TestALinkEndsWhereThePagesClockIs(t *testing.T) {
	r := newRoom(t)
	r.w.RunUntil(10*consensus.Millisecond, 0)
	next, _ := r.w.NextStepTime()
	r.m.AddHead(frame.Head{Time: r.w.Now(), EventCount: uint32(r.w.EventCount()), Digest: uint64(r.w.Digest()), QuietUntil: next - 1})
	if link, _ := r.m.Answer(frame.GetLink{Until: 27 * consensus.Millisecond}).(frame.Link); !strings.Contains(link.Text, "27ms") {
		t.Errorf("the recording is %q", link.Text)
	}
	r.act(scenario.Action{Kind: scenario.Crash, Node: 2})
	r.w.RunUntil(consensus.Second, 0)
	r.head()
	if link, _ := r.m.Answer(frame.GetLink{Until: consensus.Second}).(frame.Link); !strings.Contains(link.Text, "at 10ms crash n2") {
		t.Errorf("after an action, the recording is %q", link.Text)
	}
}
