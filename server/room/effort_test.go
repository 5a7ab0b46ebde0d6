package room

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"parley/consensus/frame"
	"parley/consensus/trace"
)

// heapInUse returns the bytes of all objects that are alive.
func heapInUse() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// Whatever its script, a room works in small slices, stops at its limits, and knows how much memory it takes.
func TestHeavyRuns(t *testing.T) {
	const load = "clients 32\npace 100000/s\nlatency 1ms jitter 0ms patience 1ms\n"
	longRequests := func(n int) (lines string) {
		for i := range n {
			lines += fmt.Sprintf("at %dms request c%d: %s\n", 500+i, 1+i%32, strings.Repeat("x", 1000))
		}
		return lines
	}
	for name, script := range map[string]string{
		"proposals that fail": "engine tendermint\nnodes 9\nclients 32\noption timeout-propose 1ms\noption timeout-vote 1ms\n" +
			"off tendermint.growing-timeouts\n" + longRequests(32),
		"entries beside a snapshot": "nodes 9\nclients 32\nlatency 1ms jitter 0ms\noption snapshot-every 1\noption snapshot-keeps 10000\n" +
			longRequests(900),
		"all nodes are down":  "nodes 1\n" + load + "at 0s crash n1\n",
		"all disks are stuck": "nodes 9\n" + load + "at 300ms disk 60s\n",
		"nothing arrives":     "nodes 9\n" + load + "at 300ms latency 60s\n",
		"many actions":        "nodes 9\n" + load + strings.Repeat("at 1ms cut n1 > n2\nat 1ms heal all\n", 1500),
		"one node":            "nodes 1\n" + load,
		"Multi-Paxos":         "engine multipaxos\nnodes 9\n" + load,
	} {
		before := heapInUse()
		c := Config{Limits: DefaultLimits()}
		c.Limits.Events = 150_000
		r, err := New(c, roomID, script, "key", 0)
		if err != nil {
			t.Fatal(err)
		}
		r.unattended, r.pace, r.state = false, PaceMax, frame.Playing
		for now := Second; !r.runIsOver(); now += Second {
			events, actions := r.world.EventCount(), r.world.ActionsDone()
			if r.Tick(now); r.world.EventCount() > events+4*SliceEffort || r.world.ActionsDone() > actions+SliceEffort/actionEffort+1 {
				t.Fatalf("%s: one call makes %d events and %d actions", name, r.world.EventCount()-events, r.world.ActionsDone()-actions)
			}
		}
		if taken := heapInUse() - before; taken > r.Stats().MemoryBytes/4*5 {
			t.Errorf("%s: the room takes %d KiB, and says %d KiB", name, taken>>10, r.Stats().MemoryBytes>>10)
		}
	}
}

// What makes few events, but is expensive, counts as effort.
func TestEffortCountsBytes(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 96)
	ada := tabs[0]
	var long strings.Builder
	for i := range 15 {
		fmt.Fprintf(&long, "at %dms request c1: set x%d %s\n", 1000+i, i, strings.Repeat("y", 1000))
	}
	before := l.room.Effort()
	ada.ask(frame.Load{Script: "nodes 5\n" + long.String()})
	if l.pump(); l.room.Effort()-before < SliceEffort/2 {
		t.Errorf("loading a long script counts %d", l.room.Effort()-before)
	}
	before = l.room.Effort()
	ada.ask(frame.Load{Script: long.String() + "wrong"})
	if l.pump(); l.room.Effort()-before < SliceEffort/2 {
		t.Errorf("refusing a long script counts %d", l.room.Effort()-before)
	}
	ada.conduct(frame.SetPace, 0, PaceMax)
	ada.conduct(frame.Play, 0, 0)
	l.until(Second / 2)
	if written := 5 * long.Len(); l.room.host.ioBytes < written || l.room.sentBytes < written {
		t.Errorf("the engines count %d bytes, and the tabs %d", l.room.host.ioBytes, l.room.sentBytes)
	}
}

// playing returns a room that plays a script as fast as it can.
func playing(t *testing.T, script string) *Room {
	r, err := New(Config{Limits: DefaultLimits()}, roomID, script, "key", 0)
	if err != nil {
		t.Fatal(err)
	}
	r.unattended, r.pace, r.state = false, PaceMax, frame.Playing
	return r
}

// A slice ends on time, however little effort it has counted.
func TestASliceEndsOnTime(t *testing.T) {
	r := playing(t, "nodes 5\nclients 8\npace 1000/s\n")
	var clock Moment
	r.config.Clock = func() Moment { clock += SliceTime / 4; return clock }
	for now := Second; now < 10*Second; now += Second {
		before := r.Effort()
		r.Tick(now)
		if next, _ := r.Next(); r.Effort()-before > SliceEffort/4 || now > Second && next > now {
			t.Fatalf("a slow room has spent %d effort in one call, and wants the next call after %d ns", r.Effort()-before, next-now)
		}
	}
}

// A slice has few commands if each of them may look at a large state.
func TestCommandsCountAsEffort(t *testing.T) {
	script := "nodes 1\nmachine files\nclients 32\nlatency 1ms jitter 0ms\n"
	for i := range 1500 {
		script += fmt.Sprintf("at %dms request c%d: mkdir /%d\n", 1000+i, 1+i%32, i)
	}
	r, most := playing(t, script+"at 3s pace 10000/s\n"), 0
	for now := Second; r.log.Len() < 50_000 && !r.runIsOver(); now += Second {
		first, applied := r.log.Len(), 0
		r.Tick(now)
		for _, e := range r.log.Events(first, r.log.Len()) {
			if e.Kind == trace.Apply {
				applied++
			}
		}
		most = max(most, applied)
	}
	if most == 0 || most > 64 {
		t.Errorf("a slice applies up to %d commands", most)
	}
}
