package sim_test

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/lock"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/systems/tendermint"
)

// mischief are actions that reach every part of a World. N and M stand for two nodes, and C for a client.
var mischief = []string{
	"crash N", "restart N", "restart N", "wipe N", "pause N 60ms", "wake N", "add n5", "remove n5", "timeout N",
	"cut N > M", "partition N", "heal all", "heal all", "latency N > M 25ms", "disk N 15ms", "clock N offset 1s drift 9000ppm",
	"pause C 90ms", "pause C 30ms", "wake C", "request C: lock printer C", "request C: unlock printer C", "request C: session C for 100",
	"hold next request C > N 20ms", "drop next reply N > C", "lie N two-faced", "lie N honest", "lie N honest", "pace 60/s",
}

// lockService returns a busy cluster whose clients take locks and write to a service.
func lockService(seed uint64) sim.Config {
	s := scenario.Defaults()
	s.Seed, s.Nodes, s.Clients, s.Machine = seed, 4, 3, "lock"
	s.Parameters[scenario.Pace], s.Parameters[scenario.Patience], s.Parameters[scenario.Service] = 100_000, int64(100*ms), scenario.ServiceFenced
	s.Parameters[scenario.DiskTime], s.Parameters[scenario.TornTail], s.Parameters[scenario.Copies] = int64(4*ms), scenario.Million/2, 50_000
	if seed%3 == 0 {
		a := tendermint.Algorithm()
		s.Engine = a.Protocol.Name
		return sim.Config{Setup: s, Algorithm: a, Machine: lock.Type(), Watch: check.NewBlocks(a.Protocol, s.Nodes)}
	}
	s.Options = []scenario.Option{option("parallel-write", int64(seed%2)), option("snapshot-every", 8)}
	a := raft.Algorithm()
	return sim.Config{Setup: s, Algorithm: a, Machine: lock.Type(), Watch: check.New(a.Protocol, s.Nodes)}
}

// disturb runs a World for a while, and tries some random actions in it.
func disturb(t *testing.T, w *sim.World, r *consensus.Rand) {
	t.Helper()
	for range 3 {
		node := r.Below(4)
		line := strings.NewReplacer("N", fmt.Sprint("n", 1+node), "M", fmt.Sprint("n", 1+(node+1)%4), "C", fmt.Sprint("c", 1+r.Below(3))).
			Replace(mischief[r.Below(int64(len(mischief)))])
		a, err := scenario.ParseActionFor("at 0s "+line, w.CurrentSetup(), w.Protocol())
		if err == nil {
			_ = w.Act(a) // Many actions are impossible at this moment.
		} else if !strings.HasSuffix(line, "n5") {
			t.Fatalf("%s: %v", line, err)
		}
		w.RunUntil(w.Now()+consensus.Duration(r.Below(int64(60*ms))), 0)
	}
}

func newWorld(t *testing.T, c sim.Config, actions []scenario.Action) *sim.World {
	t.Helper()
	w, err := sim.New(c)
	if err == nil {
		err = w.Schedule(actions)
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// A World and its clone take turns with different actions. Each ends like a new World with its own actions.
func TestAClonedWorldSharesNothingThatChanges(t *testing.T) {
	for seed := uint64(1); seed <= 9; seed++ {
		r := consensus.Rand(seed)
		w := newWorld(t, lockService(seed), nil)
		for round := range 12 {
			clone := w.Clone()
			for _, x := range []*sim.World{w, clone, clone, w} {
				disturb(t, x, &r)
			}
			if round%2 == 0 {
				w, clone = clone, w
			}
			alone := newWorld(t, lockService(seed), clone.Actions())
			alone.Mute()
			alone.RunUntil(clone.Now(), 0)
			if what := difference(clone, alone); what != "" {
				t.Fatalf("seed %d, round %d: a new World with the same actions has other %s", seed, round, what)
			}
		}
	}
}

// difference names something in which two Worlds differ, or returns "".
func difference(a, b *sim.World) string {
	if a.Digest() != b.Digest() || a.EventCount() != b.EventCount() {
		return "events"
	}
	if a.HeldBytes() != b.HeldBytes() || !reflect.DeepEqual(a.WaitingActions(), b.WaitingActions()) {
		return "bytes or waiting actions"
	}
	for i := range uint32(a.TextCount()) {
		if a.Text(i) != b.Text(i) {
			return "texts"
		}
	}
	for id := consensus.NodeID(1); int(id) <= a.CurrentSetup().Nodes; id++ {
		if !bytes.Equal(a.Disk(id), b.Disk(id)) {
			return "disks"
		}
	}
	return ""
}

// The page knows only the trace. What follows from it is what the World has, and the World counts all that it holds.
func TestTraceMatchesWorldState(t *testing.T) {
	seen := map[trace.Kind]bool{}
	for seed := uint64(1); seed <= 9; seed++ {
		r := consensus.Rand(seed)
		w := newWorld(t, lockService(seed), nil)
		state := trace.NewState(w.Setup().Nodes, w.Setup().Clients)
		for range 40 {
			disturb(t, w, &r)
			for _, e := range drained(w) {
				state.Apply(&e)
				seen[e.Kind] = true
			}
			if w.HeldBytes() != w.Recount() || w.InFlightCount() > len(state.Messages) {
				t.Fatalf("seed %d at %d: it holds %d bytes and counts %d; %d of %d messages are in flight", seed, w.Now(), w.Recount(), w.HeldBytes(), w.InFlightCount(), len(state.Messages))
			}
			for _, f := range state.Messages {
				if m, ok := w.Message(f.ID); !ok || m.From != f.From || m.To != f.To || m.Term != f.Term || len(m.Data) != int(f.Size) {
					t.Fatalf("seed %d: the trace has %+v, the World %+v", seed, f, m)
				}
			}
			for _, n := range state.Nodes {
				x, up := w.Inspect(n.ID)
				settled := up && !n.Writing && !n.Pause.IsSet() // Otherwise the notes of its last step may still wait.
				if up != n.Up || settled && (x.Term != n.Term || x.Commit != n.Commit || x.Applied != n.Applied) {
					t.Fatalf("seed %d at %d: the trace has %+v, the World %+v", seed, w.Now(), n, x)
				}
			}
		}
	}
	for _, kind := range []trace.Kind{trace.Served, trace.WriteLost, trace.Compact, trace.Added, trace.Wipe, trace.Delay} {
		if !seen[kind] {
			t.Errorf("no run had an event %v", kind)
		}
	}
}
