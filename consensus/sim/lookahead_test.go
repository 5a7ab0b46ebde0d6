package sim_test

import (
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
)

// input is a copy of the part of an input that its kind uses.
func input(in *consensus.Input) consensus.Input {
	c := consensus.Input{Kind: in.Kind, Now: in.Now}
	switch in.Kind {
	case consensus.InputStart:
		c.Disk = append([]byte{}, in.Disk...)
	case consensus.InputMessage:
		c.Message = in.Message
		c.Message.Data = append([]byte{}, in.Message.Data...)
	case consensus.InputTimer:
		c.Timer, c.WasSuspended = in.Timer, in.WasSuspended
	case consensus.InputRequest:
		c.Request = in.Request
		c.Request.Command = append([]byte{}, in.Request.Command...)
	case consensus.InputConfigure:
		c.Settings = in.Settings
		c.Settings.Options = slices.Clone(in.Settings.Options)
	case consensus.InputOperations:
		c.Operations = slices.Clone(in.Operations)
	}
	return c
}

// copied is a copy of work that does not change with the World.
func copied(k *sim.Work) sim.Work {
	c := sim.Work{Node: k.Node, At: k.At, Input: input(&k.Input)}
	if k.Input.Kind == consensus.InputStart {
		c.Config = k.Config
		c.Config.Settings.Options = slices.Clone(k.Config.Settings.Options)
	}
	return c
}

// seer runs a World and compares the results of Lookahead with the work of Next.
type seer struct {
	out   consensus.Effects
	known map[consensus.NodeID]sim.Work // foreseen, and not handed out yet
	list  []sim.Work
	all   int // how much was foreseen
	kinds map[consensus.InputKind]int
}

func newSeer() *seer {
	return &seer{
		known: map[consensus.NodeID]sim.Work{}, kinds: map[consensus.InputKind]int{},
	}
}

// foresee calls Lookahead. It must not return other work than before for the same node.
func (f *seer) foresee(t *testing.T, w *sim.World, out consensus.NodeID, until consensus.Time) {
	t.Helper()
	events, digest := w.EventCount(), w.Digest()
	f.list = w.Lookahead(f.list[:0], until)
	if w.EventCount() != events || w.Digest() != digest {
		t.Fatal("foreseeing left a trace")
	}
	seen := map[consensus.NodeID]bool{}
	for i := range f.list {
		k := copied(&f.list[i])
		if k.Node == out || seen[k.Node] || k.At > until || k.At < w.Now() {
			t.Fatalf("at %d, with %v out, %v is foreseen at %d", w.Now(), out, k.Node, k.At)
		}
		seen[k.Node] = true
		if old, ok := f.known[k.Node]; !ok {
			f.all++
			f.kinds[k.Input.Kind]++
		} else if !reflect.DeepEqual(old, k) {
			t.Fatalf("at %d another input is foreseen than before:\n%+v\n%+v", w.Now(), k, old)
		}
		f.known[k.Node] = k
	}
}

func (f *seer) carry(t *testing.T, w *sim.World, c sim.Config, ask func() bool, until, ahead consensus.Time) {
	t.Helper()
	for {
		if ask() {
			f.foresee(t, w, consensus.None, until+ahead)
		}
		k, more := w.NextWork(until)
		if !more {
			return
		}
		if old, ok := f.known[k.Node]; ok {
			if got := copied(k); !reflect.DeepEqual(got, old) {
				t.Fatalf("foreseen was\n%+v\nand handed out is\n%+v", old, got)
			}
			delete(f.known, k.Node)
		}
		if ask() {
			f.foresee(t, w, k.Node, until+ahead)
		}
		f.out.Reset()
		c.Host.Step(k, &f.out)
		if err := w.Complete(k, &f.out); err != nil {
			t.Fatal(err)
		}
	}
}

// With many faults, the work of Lookahead equals the work of Next, bit by bit. Lookahead does not
// change the run.
func TestLookaheadAgreesWithNext(t *testing.T) {
	seeds := tier.Scaled(t, uint64(5), 40)
	kinds := map[consensus.InputKind]int{}
	all := 0
	for seed := uint64(1); seed <= seeds; seed++ {
		s := scenario.Defaults()
		s.Seed, s.Clients = seed, 3
		s.Parameters[scenario.Pace] = 50_000
		s.Parameters[scenario.TornTail] = scenario.Million / 2
		if seed%3 == 0 { // ties: everything takes whole milliseconds
			s.Parameters[scenario.Jitter], s.Parameters[scenario.DiskTime] = 0, 0
		}
		if seed%5 == 0 {
			s.Parameters[scenario.Processor], s.Parameters[scenario.Bandwidth] = int64(ms/4), 1000
		}
		acts := append(faultyRun(seed, s.Nodes, 5*consensus.Second),
			scenario.Action{At: 5500 * ms, Kind: scenario.SwitchOff, Text: "raft.term-stale-reject"},
			scenario.Action{At: 5500 * ms, Kind: scenario.SwitchOn, Text: "raft.term-stale-reject"})
		if seed%2 == 0 { // writes that are confirmed, pauses, new nodes and operators
			s.Options = []scenario.Option{{Name: "parallel-write", Value: 1}, {Name: "snapshot-every", Value: 5}}
			s.Parameters[scenario.DiskTime] = int64(seed%4) * int64(4*ms)
			acts = append(acts, scenario.Action{At: 700 * ms, Kind: scenario.Add, Node: 6})
			for at := 800 * ms; at < 5*consensus.Second; at += 330 * ms {
				acts = append(acts,
					scenario.Action{At: at, Kind: scenario.Pause, Node: consensus.NodeID(1 + at/ms%6), Value: int64(at / 20)},
					scenario.Action{At: at + 100*ms, Kind: scenario.Operate, Text: "add-voter n6"},
					scenario.Action{At: at + 200*ms, Kind: scenario.Operate, Text: "remove n6"})
			}
			slices.SortStableFunc(acts, func(a, b scenario.Action) int { return int(a.At - b.At) })
		}
		c := raftConfig(s, nil)
		var both [2]*sim.World
		for i := range both {
			c.Host = sim.NewHost(&c)
			w, err := sim.New(c)
			if err == nil {
				err = w.Schedule(acts)
			}
			if err != nil {
				t.Fatal(err)
			}
			both[i] = w
		}
		alone, w := both[0], both[1]
		f, r := newSeer(), consensus.Rand(seed)
		ask := func() bool { return r.Below(3) > 0 }
		for at := consensus.Time(0); at <= 6*consensus.Second; at += consensus.Time(r.Below(int64(30 * ms))) {
			f.carry(t, w, c, ask, at, consensus.Time(r.Below(int64(20*ms))))
			alone.RunUntil(at, 0)
			if r.Below(20) == 0 {
				alone = alone.Clone()
			}
			if w.Digest() != alone.Digest() || w.EventCount() != alone.EventCount() {
				t.Fatalf("seed %d: at %d it is another run", seed, at)
			}
		}
		all += f.all
		for k, n := range f.kinds {
			kinds[k] += n
		}
	}
	if all < int(seeds)*500 {
		t.Errorf("only %d inputs were foreseen", all)
	}
	for k := consensus.InputStart; k <= consensus.InputDurable; k++ {
		if kinds[k] == 0 {
			t.Errorf("no input of kind %d was foreseen", k)
		}
	}
}

// With live actions in between, Lookahead is still right if its work is taken with Next before each
// action.
func TestLookaheadWithLiveActions(t *testing.T) {
	for seed := uint64(1); seed <= 10; seed++ {
		s := scenario.Defaults()
		s.Seed, s.Clients = seed, 2
		s.Parameters[scenario.Pace] = 50_000
		c := raftConfig(s, nil)
		c.Host = sim.NewHost(&c)
		w, err := sim.New(c)
		if err != nil {
			t.Fatal(err)
		}
		f, r := newSeer(), consensus.Rand(seed)
		always, never := func() bool { return true }, func() bool { return false }
		for _, a := range faultyRun(seed, s.Nodes, 3*consensus.Second) {
			f.carry(t, w, c, always, w.Now()+consensus.Time(r.Below(int64(100*ms))), 20*ms)
			for len(f.known) > 0 {
				last := w.Now()
				for _, k := range f.known {
					last = max(last, k.At)
				}
				f.carry(t, w, c, never, last, 0)
			}
			f.carry(t, w, c, never, w.Now(), 0)
			_ = w.Act(a)
		}
		again, _ := sim.New(raftConfig(s, nil))
		if err := again.Schedule(w.Actions()); err != nil {
			t.Fatal(err)
		}
		again.RunUntil(w.Now(), 0)
		if again.Digest() != w.Digest() || w.ActionsDone() < 5 {
			t.Fatalf("seed %d: %d actions, and run again it is another run", seed, w.ActionsDone())
		}
	}
}

// In an idle cluster of five, several nodes can work at once: the heartbeats of the leader arrive
// at the four others within the latency. Their responses reach the leader one after the other, and
// each can change what it does next.
func TestSeveralNodesWorkAtOnce(t *testing.T) {
	s := scenario.Defaults()
	w, err := sim.New(raftConfig(s, nil))
	if err != nil {
		t.Fatal(err)
	}
	if at, more := w.NextStepTime(); at != 0 || !more || len(w.Lookahead(nil, 0)) != s.Nodes {
		t.Errorf("%d starts are foreseen", len(w.Lookahead(nil, 0)))
	}
	w.RunUntil(3*consensus.Second, 0)
	rounds := [6]int{} // by how many were out
	for w.Now() < 4*consensus.Second {
		at, _ := w.NextStepTime()
		known := w.Lookahead(nil, at+consensus.Second)
		if len(known) == 0 {
			w.Step()
			continue
		}
		rounds[len(known)]++
		last := consensus.Time(0)
		for _, k := range known {
			last = max(last, k.At)
		}
		w.RunUntil(last, 0)
	}
	t.Logf("%d rounds with one node at work, %d with two, %d with three, %d with four", rounds[1], rounds[2], rounds[3], rounds[4])
	if rounds[4] < 12 { // of about 20 heartbeats
		t.Errorf("all four followers were at work at once in %d rounds only", rounds[4])
	}
}

// A timer that was reset to a later time is in the queue under its old time. Another event at
// exactly the new time comes first, although it was added later. Lookahead returns neither of them
// before their order is decided.
func TestLookaheadWithATie(t *testing.T) {
	s := quietSetup(2, 0)
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		switch {
		case k.Input.Kind == consensus.InputStart && k.Node == 1:
			out.SetTimer(0, 15*ms)
			out.SetTimer(1, 12*ms)
		case k.Input.Kind == consensus.InputTimer && k.Node == 1 && k.At == 12*ms:
			out.SetTimer(0, 8*ms) // expires at 20 ms, and stands at 15 ms
		case k.Input.Kind == consensus.InputStart:
			out.SetTimer(0, 10*ms)
			out.SetTimer(1, 13*ms)
		case k.At == 10*ms:
			ping(1, "x")(out) // arrives at 20 ms
		}
	}
	h.until(12 * ms)
	k, _ := h.w.NextWork(13 * ms)
	if k == nil || k.Node != 2 || k.At != 13*ms {
		t.Fatalf("out is %+v", k)
	}
	if list := h.w.Lookahead(nil, consensus.Second); len(list) != 0 {
		t.Errorf("foreseen is %+v", list)
	}
	if err := h.w.Complete(k, &consensus.Effects{}); err != nil {
		t.Fatal(err)
	}
	h.until(19 * ms) // the timer has come to its place meanwhile
	list := h.w.Lookahead(nil, consensus.Second)
	if len(list) != 1 || list[0].Input.Kind != consensus.InputMessage {
		t.Fatalf("foreseen is %+v", list)
	}
	want := copied(&list[0])
	if k, _ := h.w.NextWork(20 * ms); !reflect.DeepEqual(copied(k), want) {
		t.Errorf("%+v came, foreseen was %+v", k, want)
	}
}

// disturbed returns the actions of a World with pauses, lies, new nodes and a service, and when they are over.
func disturbed(t *testing.T, seed uint64) ([]scenario.Action, consensus.Time) {
	r := consensus.Rand(seed)
	w := newWorld(t, lockService(seed), nil)
	for range 20 {
		disturb(t, w, &r)
	}
	return w.Actions(), w.Now()
}

// Pauses, lies, held messages and new nodes do not make Lookahead foresee work that does not come.
func TestLookaheadWithAllKindsOfActions(t *testing.T) {
	for seed := uint64(1); seed <= 6; seed++ {
		actions, end := disturbed(t, seed)
		c := lockService(seed)
		c.Host = sim.NewHost(&c)
		w, f := newWorld(t, c, actions), newSeer()
		f.carry(t, w, c, func() bool { return true }, end, 0)
		if len(f.known) > 0 || f.all < 100 {
			t.Errorf("seed %d: of %d inputs that were foreseen, these did not come: %+v", seed, f.all, f.known)
		}
	}
}

// A page sleeps until the time of NextStepTime, and stops if the World is idle. So nothing may happen before that time.
func TestNothingHappensBeforeTheUpcomingStep(t *testing.T) {
	for seed := uint64(1); seed <= 6; seed++ {
		actions, end := disturbed(t, seed)
		w := newWorld(t, lockService(seed), actions)
		for w.Now() < end {
			at, more := w.NextStepTime()
			if !more || w.Idle() || at < w.Now() {
				t.Fatalf("seed %d: at %d a busy World has its next step at %d (%v)", seed, w.Now(), at, more)
			}
			if events := w.EventCount(); at > w.Now() {
				w.RunUntil(at-1, 0)
				if w.EventCount() != events {
					t.Fatalf("seed %d: something happens before %d", seed, at)
				}
			}
			if !w.Step() || w.Now() != at {
				t.Fatalf("seed %d: the step of %d comes at %d", seed, at, w.Now())
			}
		}
	}
}
