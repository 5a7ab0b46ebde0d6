package tab_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/raft"
	"parley/live/frame"
)

// start is the first work of a node.
func start(node consensus.NodeID, boot uint32, disk []byte) *frame.Work {
	w := &frame.Work{Place: frame.Place{Node: node, Boot: boot, Seq: 1}, Input: consensus.Input{Kind: consensus.InputStart, Disk: disk}}
	w.Config = frame.Config{Nodes: consensus.SetOf(1, 2, 3), Seed: 7, Settings: consensus.Settings{Options: raft.Algorithm().Protocol.Defaults()}, Machine: "kv"}
	return w
}

// timeout makes a follower ask for votes. It writes its own vote first.
func timeout(node consensus.NodeID, boot, seq uint32) *frame.Work {
	return &frame.Work{Place: frame.Place{Node: node, Boot: boot, Seq: seq}, Input: consensus.Input{Kind: consensus.InputTimer, Timer: 0}}
}

// done is the effects that a tab has sent for its work at a place.
type done struct {
	frame.Place
	Effects *consensus.Effects
}

// done returns the Done that the tab must have sent.
func (b *bench) done() *done {
	b.t.Helper()
	d, ok := b.took().(*frame.Done)
	if !ok {
		b.t.Fatal("no Done was sent")
	}
	fx, err := frame.DecodeEffects(d.Effects)
	if err != nil {
		b.t.Fatal(err)
	}
	return &done{d.Place, fx}
}

func TestWorkIsDone(t *testing.T) {
	b := running(t)
	b.say(start(1, 1, nil))
	first := b.done()
	if first.Place != (frame.Place{Node: 1, Boot: 1, Seq: 1}) || len(first.Effects.Timers) == 0 {
		t.Fatalf("the start had the effects %+v", first)
	}
	b.say(timeout(1, 1, 2))
	second := b.done()
	if len(second.Effects.Messages) != 2 || len(second.Effects.Write) == 0 {
		t.Fatalf("the timeout had the effects %+v", second)
	}
}

// written returns the disk of a node that has written something.
func written(t *testing.T) []byte {
	b := running(t)
	b.say(start(1, 1, nil))
	b.say(timeout(1, 1, 2))
	disk := slices.Concat(b.done().Effects.Write, b.done().Effects.Write)
	if len(disk) < 2 {
		t.Fatal("nothing was written")
	}
	return disk
}

// fired reports whether a rule fired whose ID ends with id.
func fired(d *done, id string) bool {
	for _, n := range d.Effects.Notes {
		if n.Kind == consensus.NoteRule && strings.HasSuffix(raft.Algorithm().Protocol.Rules[n.Rule-1].ID, id) {
			return true
		}
	}
	return false
}

// Work that comes again gets the same answer, and the engine does not take the step twice.
func TestWorkThatComesAgain(t *testing.T) {
	b := running(t)
	b.say(start(1, 1, nil))
	b.bytes()
	w := timeout(1, 1, 2)
	b.say(w)
	first := b.bytes()
	b.cut()
	b.tab.Wake()
	h := b.connect()
	if len(h.LastPlaces) != 1 || h.LastPlaces[0] != w.Place {
		t.Errorf("Hello says that the nodes %+v run here", h.LastPlaces)
	}
	b.say(w)
	if again := b.bytes(); !bytes.Equal(again, first) {
		t.Errorf("answered again with\n%x, before with\n%x", again, first)
	}
	b.say(start(1, 1, nil))
	w.NoReply = true
	b.say(w)
	if len(b.sent) > 0 {
		t.Error("what was done long ago, or is quiet, was answered")
	}
	b.say(timeout(1, 1, 3))
	if d := b.done(); d.Seq != 3 || d.Effects.Messages[0].Term != 2 {
		t.Errorf("the next work had the effects %+v", d)
	}
	if len(b.reports) > 0 {
		t.Errorf("reported was %q", b.reports)
	}
}

// The tab does not answer work with NoReply.
func TestWorkWithoutReply(t *testing.T) {
	b := running(t)
	disk := written(t)
	quiet := func(w *frame.Work) *frame.Work { w.NoReply = true; return w }
	b.say(quiet(start(1, 2, disk)))
	b.say(quiet(timeout(1, 2, 2)))
	b.say(quiet(timeout(1, 2, 2))) // twice
	b.say(quiet(timeout(1, 2, 3)))
	b.say(timeout(1, 2, 4))
	d := b.done()
	if d.Seq != 4 || d.Effects.Messages[0].Term != 4 || len(b.sent) > 0 {
		t.Errorf("answered was %+v, and %d things more were sent", d, len(b.sent))
	}
	// What was quiet can be asked for again, since a relay that crashed may have forgotten.
	b.say(quiet(timeout(1, 2, 5)))
	b.say(timeout(1, 2, 5))
	if d := b.done(); d.Seq != 5 || len(b.sent) > 0 {
		t.Errorf("answered was %+v", d)
	}
}

// After a crash, a node starts with any boot number.
func TestForget(t *testing.T) {
	b := running(t)
	b.say(start(1, 3, nil))
	b.say(start(2, 1, nil))
	b.say(timeout(1, 3, 2))
	disk := written(t)
	b.say(frame.Forget{Node: 1})
	b.sent = nil
	if got := b.tab.LastPlaces(); len(got) != 1 || got[0].Node != 2 {
		t.Errorf("the nodes %+v run here", got)
	}
	b.say(start(1, 2, disk)) // a relay that was restored may count less
	if d := b.done(); d.Boot != 2 || !fired(d, "restart") {
		t.Errorf("the start had the effects %+v", d)
	}
	b.say(start(1, 3, disk)) // nobody said that it has crashed, but it has
	if d := b.done(); d.Boot != 3 || !fired(d, "restart") {
		t.Errorf("the start had the effects %+v", d)
	}
}

// If work does not follow the last work, the tab gives up its engines and connects as another
// instance.
func TestWorkThatDoesNotFollow(t *testing.T) {
	for name, wrong := range map[string]*frame.Work{ // any order: each is a test of its own
		"a gap":                     timeout(1, 1, 4),
		"a boot without a start":    timeout(1, 2, 2),
		"the next of another boot":  timeout(1, 2, 3),
		"a node that was not begun": timeout(3, 1, 2),
		"a start in the middle":     {Place: frame.Place{Node: 1, Boot: 1, Seq: 3}, Input: consensus.Input{Kind: consensus.InputStart}},
		"a boot that is no start":   {Place: frame.Place{Node: 1, Boot: 2, Seq: 1}, Input: consensus.Input{Kind: consensus.InputTimer}},
		"other work than before":    {Place: frame.Place{Node: 1, Boot: 1, Seq: 2}, Input: consensus.Input{Kind: consensus.InputTimer, Now: 1}},
		"a machine that there is not": func() *frame.Work {
			w := start(2, 1, nil)
			w.Config.Machine = "loom"
			return w
		}(),
	} {
		t.Run(name, func(t *testing.T) {
			b := running(t)
			b.say(start(1, 1, nil))
			b.say(timeout(1, 1, 2))
			b.sent = nil
			b.say(wrong)
			if len(b.sent) > 0 || b.open || b.code != 3000 || len(b.reports) != 1 {
				t.Fatalf("%d answers, the socket is open: %v (%d), reports: %q", len(b.sent), b.open, b.code, b.reports)
			}
			b.tab.Wake()
			b.open = true
			b.tab.SocketOpened(b.socket)
			if h := b.took().(*frame.Hello); len(h.LastPlaces) != 0 || h.Token != "secret" || h.Instance == b.first {
				t.Errorf("it comes back with %+v", h)
			}
		})
	}
}

// running returns a bench whose tab knows the run.
func running(t *testing.T) *bench {
	b := newBench(t)
	b.enter()
	b.say(opened())
	return b
}

func TestANodeStartsFromTheDiskThatItIsSent(t *testing.T) {
	b, disk := running(t), written(t)
	b.say(start(1, 2, disk))
	b.done()
	b.say(timeout(1, 2, 2))
	if term := b.done().Effects.Messages[0].Term; term != 2 {
		t.Errorf("a node that has voted in term 1 asks for votes in term %d", term)
	}
}

func TestNodesAndCommandsEndWhenTheTabIsOut(t *testing.T) {
	for name, end := range map[string]func(*bench){
		"it leaves":     func(b *bench) { b.tab.Leave() },
		"it is removed": func(b *bench) { b.shut(frame.CloseRemoved, "") },
	} {
		b := running(t)
		b.say(start(1, 1, nil))
		b.tab.SendCommand(7, frame.Conduct{})
		end(b)
		refused := slices.ContainsFunc(b.said, func(f frame.Frame) bool { _, ok := f.(frame.Refused); return ok })
		if !refused || len(b.tab.LastPlaces()) > 0 {
			t.Errorf("%s: the command is refused: %v; the nodes %v still run", name, refused, b.tab.LastPlaces())
		}
	}
}

func TestWorkIsAnsweredBeforeTheRelayAnswersHello(t *testing.T) {
	b := running(t)
	b.cut()
	b.tab.Wake()
	b.open = true
	b.tab.SocketOpened(b.socket)
	b.took()
	b.say(start(1, 1, nil))
	b.done()
	b.say(timeout(1, 1, 3))
	if b.open {
		t.Error("the tab goes on after a gap")
	}
}

func TestWorkForAnUnknownAlgorithm(t *testing.T) {
	b := newBench(t)
	b.enter()
	run := opened()
	run.Protocol.Name = "loom"
	b.say(run)
	b.say(start(1, 1, nil))
	if b.open || len(b.reports) != 1 || !strings.Contains(b.reports[0], "work for N1, but this tab has no engine") {
		t.Errorf("the socket is open: %v; reports: %q", b.open, b.reports)
	}
}

func TestNodesEndWhenTheRoomWantsAnotherEngine(t *testing.T) {
	b := running(t)
	b.say(start(1, 1, nil))
	b.say(frame.Wanted{Engine: "synod", EngineEpoch: 1, WorldEpoch: 1})
	if len(b.tab.LastPlaces()) > 0 {
		t.Errorf("the nodes %v still run", b.tab.LastPlaces())
	}
}
