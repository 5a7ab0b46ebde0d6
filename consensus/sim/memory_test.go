package sim_test

import (
	"runtime"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/consensus/systems/primarybackup"
	"parley/internal/tier"
)

// glutton makes a run grow. Each of its ways is one that a stranger could use.
type glutton struct {
	r      consensus.Rand
	config func() sim.Config
	h      *sim.History
	keys   int
	big    trace.Event // the largest message in flight
}

func gluttonous(t *testing.T, seed uint64) *glutton {
	g := &glutton{r: consensus.Rand(seed)}
	algorithms := []spec.Algorithm{raft.Algorithm(), paxos.MultiPaxos(), paxos.Synod(), primarybackup.Algorithm()}
	alg := algorithms[seed%uint64(len(algorithms))]
	s := scenario.Defaults()
	s.Engine, s.Seed = alg.Protocol.Name, seed
	s.Nodes = []int{1, 2, 3, 5, 9, 40}[g.r.Below(6)]
	s.Clients = int(1 + g.r.Below(consensus.ClientsMax))
	s.Parameters[scenario.Pace] = g.r.Below(scenario.PaceMax / 10)
	for _, d := range []scenario.Parameter{scenario.Latency, scenario.Jitter, scenario.DiskTime} {
		s.Parameters[d] = []int64{0, 1, int64(10 * ms), int64(100 * ms), int64(scenario.LatencyMax)}[g.r.Below(5)]
	}
	for _, d := range []scenario.Parameter{scenario.Copies, scenario.Reorder, scenario.TornTail} {
		s.Parameters[d] = scenario.Million / 2 * g.r.Below(3)
	}
	for _, o := range alg.Protocol.Options {
		if g.r.Below(4) == 0 {
			if value := o.Min + g.r.Below(min(o.Max-o.Min, 1<<20)+1); o.Accepts(value) {
				s.Options = append(s.Options, option(o.Name, value))
			}
		}
	}
	for _, r := range alg.Protocol.Rules {
		if r.Switchable && g.r.Below(8) == 0 {
			s.RulesOff = append(s.RulesOff, r.ID)
		}
	}
	g.config = func() sim.Config {
		if alg.Protocol.Name == "raft" {
			return configOf(alg, s, check.New(alg.Protocol, s.Nodes))
		}
		return configOf(alg, s, nil)
	}
	h, err := sim.NewHistory(g.config(), nil)
	if err != nil {
		t.Fatal(err)
	}
	g.h = h
	return g
}

// run lets the run go on for some events, and looks at what was sent.
func (g *glutton) run(events int) {
	w := g.h.Head()
	g.h.RunUntil(min(w.Now()+consensus.Second, scenario.RunMax), events)
	_, out := w.Drain()
	if _, there := w.Message(g.big.ID); !there {
		g.big = trace.Event{}
	}
	for _, e := range out {
		if e.Kind == trace.Send && e.C >= g.big.C {
			if _, there := w.Message(e.ID); there {
				g.big = e
			}
		}
	}
}

// eat does the same action again and again. Impossible ones change nothing.
func (g *glutton) eat() {
	setup := g.h.Head().Setup()
	node := consensus.NodeID(1 + g.r.Below(int64(setup.Nodes)))
	client := consensus.Client(int(1 + g.r.Below(int64(setup.Clients))))
	kinds := []scenario.ActionKind{
		scenario.Copy, scenario.Copy, scenario.Hold, scenario.Request, scenario.Request, scenario.Request, scenario.Request, scenario.Request, scenario.Pause, scenario.Wake,
		scenario.Crash, scenario.Restart, scenario.Lie, scenario.SetParameter, scenario.Timeout,
	}
	a := scenario.Action{Kind: kinds[g.r.Below(int64(len(kinds)))], Node: node}
	times := 1
	switch a.Kind {
	case scenario.Copy, scenario.Hold, scenario.Lie:
		a.Node, a.Message, times = consensus.None, g.big.ID, int(1+g.big.C/2)
		if a.Kind == scenario.Hold {
			a.Value = int64(consensus.Second)
		}
	case scenario.Request:
		times = 400
	case scenario.Pause:
		a.Node, a.Value = client, int64(60*consensus.Second)
	case scenario.Wake:
		a.Node = client
	case scenario.SetParameter:
		a.Node, a.Parameter, a.Value = consensus.None, scenario.DiskTime, g.r.Below(2)*int64(consensus.Second)
	}
	for range times {
		if a.Kind == scenario.Request {
			g.keys++
			a.Node = consensus.Client(1 + g.keys%setup.Clients)
			a.Text = "set k" + strconv.Itoa(g.keys) + " " + strings.Repeat("x", int(g.r.Below(900)))
		}
		a.At = g.h.Head().Now()
		if g.h.Insert(a) != nil {
			return
		}
	}
}

// heap returns the memory of the process, without garbage.
func heap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// Whatever strangers do to a run, the memory that it takes follows from what the World counts, and a
// recording of it holds the same and ends at the same event.
func TestMemoryFollowsTheCount(t *testing.T) {
	if runtime.GOOS == "js" {
		return // the memory of a browser is better spent
	}
	seeds := tier.Scaled(t, uint64(4), 8)
	for seed := uint64(1); seed <= seeds; seed++ {
		before := heap()
		g := gluttonous(t, seed)
		w, top := g.h.Head(), 0
		for round := 0; w.EventCount() < 60_000 && !w.LimitReached() && round < 150; round++ {
			g.run(int(1 + g.r.Below(2000)))
			g.eat()
			top = max(top, w.HeldBytes())
		}
		g.h.RunUntil(w.Now(), 0) // to the end of the moment, where a recording ends
		name := "seed " + strconv.FormatUint(seed, 10) + " of " + w.Protocol().Name
		if all := heap() - before; all > 6*sim.HeldMax {
			t.Errorf("%s: the history takes %d MB", name, all/1e6)
		}
		g.h, top = nil, max(top, w.HeldBytes())
		if alone := heap() - before; alone > top+top/2+5e6 {
			t.Errorf("%s: the World takes %d kB, and counted at most %d kB", name, alone/1e3, top/1e3)
		}
		if w.HeldBytes() > sim.HeldMax+sim.HeldMax/4 || w.HoldsTooMuch() && !w.LimitReached() {
			t.Errorf("%s: it holds %d MB, and the run is full: %v", name, w.HeldBytes()/1e6, w.LimitReached())
		}
		again, err := sim.New(g.config())
		if err != nil {
			t.Fatal(err)
		}
		again.Mute()
		if err := again.Schedule(w.Actions()); err != nil {
			t.Fatal(err)
		}
		again.RunUntil(w.Now(), 0)
		if again.Digest() != w.Digest() || again.EventCount() != w.EventCount() || again.HeldBytes() != w.HeldBytes() || again.HoldsTooMuch() != w.HoldsTooMuch() {
			t.Errorf("%s: its recording has %d events and holds %d bytes, not %d and %d", name, again.EventCount(), again.HeldBytes(), w.EventCount(), w.HeldBytes())
		}
	}
}

// A message that is copied again and again ends the run. The copies share its bytes, also in clones.
func TestCopiesEndTheRun(t *testing.T) {
	if runtime.GOOS == "js" {
		return
	}
	before := heap()
	s := quietSetup(2, 0)
	s.Parameters[scenario.Latency] = int64(scenario.LatencyMax)
	h := handPlayed(t, s)
	h.atStart(1, ping(2, strings.Repeat("x", consensus.MessageMax)))
	h.until(ms)
	var clones []*sim.World
	for err := error(nil); err == nil; {
		err = h.w.Act(scenario.Action{Kind: scenario.Copy, Message: 1})
		clones = append(clones, h.w.Clone())
	}
	if n := h.w.InFlightCount(); !h.w.LimitReached() || !h.w.HoldsTooMuch() || n != sim.HeldMax/consensus.MessageMax {
		t.Errorf("%d messages of a MiB are in flight, and the run is full: %v", n, h.w.LimitReached())
	}
	if used := heap() - before; used > 8e6 {
		t.Errorf("%d MB for copies of one message of a MiB", used/1e6)
	}
	if at := h.w.Now(); h.w.RunUntil(2*scenario.LatencyMax, 0) || h.w.Now() != at {
		t.Error("a full run goes on")
	}
	runtime.KeepAlive(clones)
}

// What waits for slow disks ends the run too: the messages of nodes that wait, and writes in the background.
func TestSlowDisksEndTheRun(t *testing.T) {
	if runtime.GOOS == "js" {
		return
	}
	large := make([]byte, consensus.MessageMax)
	for name, play := range map[string]func(k *sim.Work, out *consensus.Effects){
		"messages": func(k *sim.Work, out *consensus.Effects) {
			out.Write = append(out.Write, 1)
			ping(k.Node%consensus.NodesMax+1, string(large))(out)
		},
		"writes": func(_ *sim.Work, out *consensus.Effects) {
			out.Write, out.AsyncWrite = append(out.Write, large...), true
			out.SetTimer(0, ms)
		},
	} {
		s := quietSetup(consensus.NodesMax, 0)
		s.Parameters[scenario.DiskTime] = int64(scenario.LatencyMax)
		h := handPlayed(t, s)
		h.play = play
		h.w.RunUntil(consensus.Second, 0)
		if !h.w.HoldsTooMuch() || h.w.HeldBytes() > sim.HeldMax+4*consensus.MessageMax {
			t.Errorf("%s: it holds %d MB, and the run is full: %v", name, h.w.HeldBytes()/1e6, h.w.LimitReached())
		}
	}
}

// When many messages have arrived, the run gives their memory back.
func TestArrivedMessagesTakeNoMemory(t *testing.T) {
	if runtime.GOOS == "js" {
		return
	}
	before := heap()
	s := quietSetup(2, 0)
	s.Parameters[scenario.Latency] = int64(scenario.LatencyMax)
	h := handPlayed(t, s)
	h.w.Mute()
	h.atStart(1, func(out *consensus.Effects) {
		for range 50_000 { // more than Send lets a step send
			out.Messages = append(out.Messages, consensus.Message{To: 2, Kind: consensus.KindEngine, Data: make([]byte, 1000)})
		}
	})
	h.w.RunUntil(consensus.Second, 0)
	if n := h.w.InFlightCount(); n != 50_000 || h.w.LimitReached() {
		t.Fatalf("%d messages are in flight, and the run is full: %v", n, h.w.LimitReached())
	}
	h.w.RunUntil(2*scenario.LatencyMax, 0)
	if used := heap() - before; h.w.InFlightCount() > 0 || used > 20e6 {
		t.Errorf("%d messages are in flight, and the run takes %d MB", h.w.InFlightCount(), used/1e6)
	}
	runtime.KeepAlive(h)
}

// A plugin chooses its effects freely. Their lists take memory while they wait for a slow disk, and the estimates say so.
func TestWaitingEffectsCountAsSpare(t *testing.T) {
	s := quietSetup(1, 0)
	s.Parameters[scenario.DiskTime] = int64(consensus.Second)
	w := open(t, s)
	work, _ := w.NextWork(0)
	const changes, changeBytes = 30_000, 16
	if err := w.Complete(work, &consensus.Effects{Write: []byte{1}, Timers: make([]consensus.TimerChange, changes)}); err != nil {
		t.Fatal(err)
	}
	if estimate := w.HeldBytes() + w.SpareBytes(); estimate < changes*changeBytes {
		t.Errorf("%d changes of timers count as %d bytes", changes, estimate)
	}
}

// Plugins choose the shapes of their effects freely, and change them in phases. Whatever remains of an earlier phase, the
// World takes little more memory than it estimates.
func TestMemoryFollowsTheEstimateWithAnyEffects(t *testing.T) {
	if runtime.GOOS == "js" {
		return
	}
	data := make([]byte, 20<<10)
	seeds := tier.Scaled(t, uint64(5), 12)
	for seed := uint64(1); seed <= seeds; seed++ {
		random, before := consensus.Rand(seed), heap()
		pick := func(values ...int) int { return values[random.Below(int64(len(values)))] }
		s := quietSetup(8, 0)
		s.Parameters[scenario.Latency] = int64(pick(1, 1, 500)) * int64(ms)
		w := open(t, s)
		w.Mute()
		for phase := range 4 {
			messages, size, lastSize := pick(0, 50), pick(0, 0, 1023), pick(0, len(data))
			timers, writeBytes, isShrinking := pick(0, 0, 0, 5000), pick(0, 1), pick(0, 1) == 1
			for step := 0; step < 400; {
				work, ok := w.NextWork(scenario.RunMax)
				if !ok { // the run is full
					break
				}
				fx := consensus.Effects{}
				if work.Input.Kind != consensus.InputMessage {
					step++
					count := messages
					if isShrinking {
						count = max(messages-step/8, 0)
					}
					to := consensus.Message{To: work.Node%8 + 1, Kind: consensus.KindEngine}
					for range count {
						fx.Send(to, data[:size])
					}
					fx.Send(to, data[:lastSize])
					fx.Write, fx.Timers = data[:writeBytes], make([]consensus.TimerChange, timers)
					fx.SetTimer(0, 5*ms)
				}
				if err := w.Complete(work, &fx); err != nil {
					t.Fatal(err)
				}
			}
			if used, estimate := heap()-before, w.HeldBytes()+w.SpareBytes(); used > estimate*3/2+1<<20 {
				t.Errorf("seed %d, phase %d: the World takes %d KiB, and estimates %d KiB", seed, phase, used>>10, estimate>>10)
			}
		}
		runtime.KeepAlive(w)
	}
}
