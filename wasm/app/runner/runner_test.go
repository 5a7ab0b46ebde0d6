package runner

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/tracestream"
	"parley/internal/phrase"
	"parley/live/frame"
)

// viewer is the page of a Runner: it keeps the events and texts.
type viewer struct {
	t      *testing.T
	r      *Runner
	n      uint32
	log    trace.Log
	head   frame.Head
	last   frame.Frame // the last answer that is neither Events nor Head
	opened frame.Opened
	linked *frame.Linked // since the last command
}

func newViewer(t *testing.T) *viewer {
	v := &viewer{t: t}
	v.r = New(v.take)
	return v
}

func (v *viewer) take(b []byte) {
	v.t.Helper()
	request, f, err := frame.Decode(b)
	request &^= frame.Partial
	if err != nil {
		v.t.Fatalf("the runner said what is no frame: %v", err)
	}
	if len(b) > frame.SizeMax {
		v.t.Fatalf("a frame of %d bytes", len(b))
	}
	if request != v.n {
		v.t.Errorf("answer to request %d, asked was %d", request, v.n)
	}
	switch f := f.(type) {
	case frame.Events:
		if int(f.First) > v.log.Len() || int(f.FirstText) > len(v.log.Texts()) {
			v.t.Fatalf("a gap: events from %d at %d, texts from %d at %d", f.First, v.log.Len(), f.FirstText, len(v.log.Texts()))
		}
		texts := len(v.log.Texts())
		if len(f.Texts) > 0 {
			texts = int(f.FirstText)
		}
		v.log.Truncate(int(f.First), texts)
		for _, s := range f.Texts {
			v.log.AddText(s)
		}
		v.log.Append(f.Events...)
	case frame.Head:
		v.head = f
	case frame.Linked:
		v.linked = &f
	case frame.Opened:
		v.opened, v.log, v.last = f, trace.Log{}, f
	default:
		v.last = f
	}
}

func (v *viewer) send(f frame.Frame) frame.Frame {
	v.n++
	v.last, v.linked = nil, nil
	v.r.Do(v.n, f)
	return v.last
}

func (v *viewer) refused(f frame.Frame, want string) {
	v.t.Helper()
	before, events := v.head, v.log.Len()
	got, ok := v.send(f).(frame.Refused)
	if !ok || !strings.Contains(phrase.English(got.Why), want) {
		v.t.Errorf("%T was answered with %#v, want a refusal that says %q", f, v.last, want)
	}
	if v.head != before || v.log.Len() != events {
		v.t.Errorf("a refused %T changed the run", f)
	}
}

func (v *viewer) digest() trace.Digest {
	var d trace.Digest
	for i := range v.log.Len() {
		d = d.Add(v.log.At(i))
	}
	return d
}

func (v *viewer) open(script string) {
	v.t.Helper()
	if _, ok := v.send(frame.Open{Script: script}).(frame.Opened); !ok {
		v.t.Fatalf("Open was answered with %#v", v.last)
	}
}

const opening = "engine raft\nnodes 5\nseed 3\nat 400ms request c1: set x 3\n"

// TestRunArrivesWhole runs in small and large steps, and compares the digest of the received events
// with that of the worker.
func TestRunArrivesWhole(t *testing.T) {
	for _, piece := range []uint32{1, 100, AdvanceEventsMax} {
		v := newViewer(t)
		v.open(opening)
		for v.head.Time < 2*consensus.Second {
			v.send(frame.Advance{Until: 2 * consensus.Second, EventLimit: piece})
		}
		if v.log.Len() != int(v.head.EventCount) || uint64(v.digest()) != v.head.Digest {
			t.Errorf("pieces of %d: %d events with digest %v arrived, the head has %d with %016x",
				piece, v.log.Len(), v.digest(), v.head.EventCount, v.head.Digest)
		}
		leads, texts := false, strings.Join(v.log.Texts(), "\n")
		for i := range v.log.Len() {
			e := v.log.At(i)
			leads = leads || e.Kind == trace.Role && v.opened.Protocol.Roles[e.Sub].IsLeader
		}
		if !leads || !strings.Contains(texts, "set x 3") {
			t.Errorf("pieces of %d: no leader in two seconds, or no command among the texts %q", piece, texts)
		}
	}
}

// TestActingInThePastForks acts before the head. The result is the run that has this action from
// the beginning.
func TestActingInThePastForks(t *testing.T) {
	v := newViewer(t)
	v.open(opening)
	v.send(frame.Advance{Until: 3 * consensus.Second, EventLimit: AdvanceEventsMax})
	act := scenario.Action{At: consensus.Second, Kind: scenario.Crash, Node: 2}
	acted, ok := v.send(frame.NewActLine(act)).(frame.Acted)
	if !ok || !acted.Forked || acted.Line != act.String() {
		t.Fatalf("acting in the past was answered with %#v", v.last)
	}
	if e := v.log.At(v.log.Len() - 1); e.Kind != trace.Crash || e.T != consensus.Second || e.Node != 2 {
		t.Errorf("behind what stays comes %v, want the crash", e)
	}
	v.send(frame.Advance{Until: 3 * consensus.Second, EventLimit: AdvanceEventsMax})

	again := newViewer(t)
	again.open(v.script())
	again.send(frame.Advance{Until: 3 * consensus.Second, EventLimit: AdvanceEventsMax})
	if again.head != v.head || again.digest() != v.digest() || uint64(v.digest()) != v.head.Digest {
		t.Errorf("the recording gives %v and %v, the fork had %v and %v", again.head, again.digest(), v.head, v.digest())
	}
}

func TestInspect(t *testing.T) {
	v := newViewer(t)
	v.open(opening)
	v.send(frame.Advance{Until: consensus.Second, EventLimit: AdvanceEventsMax})
	seen := map[consensus.MessageKind]bool{}
	for i := range v.log.Len() {
		e := v.log.At(i)
		kind := consensus.MessageKind(e.Sub)
		if e.Kind != trace.Send || seen[kind] {
			continue
		}
		seen[kind] = true
		// The step of the Send may have later events; two further on it is over or
		// the message is still on its way.
		after := i + 1
		for v.log.At(after).T == e.T {
			after++
		}
		d, ok := v.send(frame.Inspect{AfterEvents: uint32(after), MessageID: e.ID}).(frame.Detail)
		if !ok || len(d.Fields) == 0 || d.MessageID != e.ID {
			t.Errorf("message %d of kind %d: %#v", e.ID, kind, v.last)
		}
	}
	if len(seen) < 6 {
		t.Errorf("only %d kinds of messages in a second", len(seen))
	}
	d, ok := v.send(frame.Inspect{AfterEvents: v.head.EventCount, Node: 3}).(frame.Detail)
	names := ""
	for _, f := range d.Fields {
		names += f.Name + " "
	}
	if !ok || !strings.Contains(names, "currentTerm") {
		t.Errorf("node 3 has the fields %q", names)
	}
	v.refused(frame.Inspect{AfterEvents: 1, MessageID: 999999}, "not in flight")
	v.send(frame.NewActLine(scenario.Action{At: consensus.Second, Kind: scenario.Crash, Node: 3}))
	v.refused(frame.Inspect{AfterEvents: v.head.EventCount, Node: 3}, "has only its disk")
}

func TestWhatIsRefused(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.Advance{Until: 1, EventLimit: 1}, "no run is open")
	v.refused(frame.Open{Script: "engine abacus"}, "abacus")
	v.open(opening)
	v.send(frame.Advance{Until: consensus.Second, EventLimit: AdvanceEventsMax})
	v.refused(frame.Open{Script: "nodes 11"}, "at most 10")
	v.refused(frame.Open{Script: "nodes 0"}, "nodes")
	v.refused(frame.NewActLine(scenario.Action{At: consensus.Second, Kind: scenario.Crash, Node: 7}), "n")
	v.refused(frame.NewActLine(scenario.Action{At: -1, Kind: scenario.Crash, Node: 1}), "must be 0s to 3600s")
	v.refused(frame.NewActLine(scenario.Action{At: consensus.Second, Kind: scenario.Restart, Node: 1}), "N1")
	v.refused(frame.NewActLine(scenario.Action{At: consensus.Second, Kind: scenario.Drop, Message: 1}), "flight")
	v.refused(frame.ActLine{At: consensus.Second, Text: "crash n7"}, "n1 to n5")
	v.refused(frame.ActLine{At: -1, Text: "crash n1"}, "must be 0s to 3600s")
	v.refused(frame.ActLine{At: consensus.Second, Text: "crash n1\nat 2s crash n2"}, "one line")
	v.refused(frame.ActLine{At: consensus.Second}, "expected an action")
	v.refused(frame.Ready{}, "not a command")
}

// Opened repeats what the script says, except for its actions.
func TestOpenedRepeatsTheScript(t *testing.T) {
	v := newViewer(t)
	v.open("title How\nengine raft\nnodes 3\nseed 9\noption heartbeat 40ms\noff raft.vote-once\nfor 10s\nat 0s mark it begins\nat 1s crash n1\n")
	o := v.opened
	want, err := scenario.ParseCanonical(o.Script)
	if err != nil {
		t.Fatal(err)
	}
	got := scenario.Script{Title: o.Title, Setup: o.Setup, Duration: o.Duration, Markers: o.Markers, Actions: want.Actions}
	if got.String() != o.Script || len(want.Markers) != 1 || want.Setup.Seed != 9 {
		t.Errorf("the parts say\n%s\nthe script\n%s", got, o.Script)
	}
}

// The answer to an action has its line in the script.
func TestActedHasTheLine(t *testing.T) {
	v := newViewer(t)
	v.open(opening)
	v.send(frame.Advance{Until: consensus.Second, EventLimit: AdvanceEventsMax})
	acted, ok := v.send(frame.ActLine{At: 300 * consensus.Millisecond, Text: "partition n1 n2 | n3 n4 n5"}).(frame.Acted)
	if !ok || !acted.Forked || acted.Line != "at 300ms partition n1 n2 | n3 n4 n5" {
		t.Errorf("ActLine was answered with %#v", v.last)
	}
}

// An action is refused if the script would become too long. One that fills it to the last byte is not refused for its size.
func TestARecordingStaysWritable(t *testing.T) {
	s, err := scenario.ParseCanonical(opening)
	if err != nil {
		t.Fatal(err)
	}
	line := func(size int) scenario.Action {
		a := scenario.Action{Kind: scenario.Request, Node: consensus.Client(1), Text: "x"}
		a.Text += strings.Repeat("x", size-len(a.String()+"\n"))
		return a
	}
	s.Actions, s.Markers = nil, nil
	left := scenario.TextMax - len(s.String())
	for ; left > 1000; left -= 500 {
		s.Actions = append(s.Actions, line(500))
	}
	v := newViewer(t)
	v.open(s.String())
	v.refused(frame.NewActLine(line(left+1)), "; the limit is 1048576")
	v.refused(frame.NewActLine(line(left)), "commands are already queued") // The World gets it.
}

// FuzzReceive checks that a Runner answers any bytes with frames and does not panic.
func FuzzReceive(f *testing.F) {
	act := scenario.Action{At: 300 * consensus.Millisecond, Kind: scenario.Partition, Groups: []consensus.NodeSet{{2}}}
	for _, c := range []frame.Frame{
		frame.Open{Script: opening}, frame.Advance{Until: consensus.Second, EventLimit: 50}, frame.NewActLine(act),
		frame.ActLine{At: consensus.Second / 5, Text: "crash n1"},
		frame.Inspect{AfterEvents: 20, Node: 1}, frame.GetLink{},
	} {
		f.Add(frame.Append(nil, 1, c))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r := New(func(b []byte) {
			if _, _, err := frame.Decode(b); err != nil {
				t.Errorf("said what is no frame: %v", err)
			}
		})
		r.Do(1, frame.Open{Script: opening})
		r.Do(2, frame.Advance{Until: consensus.Second / 4, EventLimit: 500})
		if request, command, err := frame.Decode(b); err == nil {
			r.Do(request, command)
		}
		r.Do(3, frame.GetLink{})
	})
}

// The worker begins with Ready, which lists its algorithms and machines.
func TestReadyListsAlgorithmsAndMachines(t *testing.T) {
	var said []frame.Frame
	New(func(b []byte) {
		_, f, err := frame.Decode(b)
		if err != nil {
			t.Fatal(err)
		}
		said = append(said, f)
	}).Ready()
	ready, ok := said[0].(frame.Ready)
	if !ok || len(said) != 1 {
		t.Fatalf("said %v", said)
	}
	known := catalog.Known()
	if want := "parley raft/1 multipaxos/1 synod/1 caspaxos/1 zab/1 tendermint/1 kafka/1 hdfs/1 redis/1 gfs/1 primary-backup/1 quorum/1"; ready.Build != want || len(ready.Machines) != len(known.Machines) {
		t.Errorf("the build is %q with %d machines, want %q with %d", ready.Build, len(ready.Machines), want, len(known.Machines))
	}
}

// script returns the script of the run so far, from its link.
func (v *viewer) script() string {
	v.t.Helper()
	link, ok := v.send(frame.GetLink{Until: scenario.RunMax}).(frame.Link)
	r, err := replay.ReadLink(link.Code)
	if !ok || err != nil {
		v.t.Fatalf("GetLink was answered with %.300v: %v", v.last, err)
	}
	return r.Script.String()
}

func TestManyTextsArriveInSeveralFramesBeforeTheirEvents(t *testing.T) {
	v := newViewer(t)
	v.open("nodes 1\nclients 4\npace 1000/s\nlatency 100us\n")
	history := v.r.run.history
	for at := consensus.Second; history.Head().TextCount() <= 2*tracestream.EventsMax; at += consensus.Second {
		history.RunUntil(at, 0)
		if at > 100*consensus.Second {
			t.Fatalf("the run has only %d texts", history.Head().TextCount())
		}
	}
	w, before := history.Head(), v.log.Len()
	v.r.post = func(b []byte) {
		v.take(b)
		if v.log.Len() > before && len(v.log.Texts()) < w.TextCount() {
			t.Fatalf("events have arrived after only %d of %d texts", len(v.log.Texts()), w.TextCount())
		}
	}
	v.r.sendEvents(v.n)
	if last := w.TextCount() - 1; v.digest() != w.Digest() || v.log.Texts()[last] != w.Text(uint32(last)) {
		t.Error("the page has other events or texts than the worker")
	}
}
