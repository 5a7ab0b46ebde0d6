package room

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/live/frame"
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
			r.Tick(now)
			if r.world.EventCount() > events+4*SliceEffort || r.world.ActionsDone() > actions+SliceEffort/actionEffort+1 {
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
	l.pump()
	if l.room.Effort()-before < SliceEffort/2 {
		t.Errorf("loading a long script counts %d", l.room.Effort()-before)
	}
	before = l.room.Effort()
	ada.ask(frame.Load{Script: long.String() + "wrong"})
	l.pump()
	if l.room.Effort()-before < SliceEffort/2 {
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
	var clock RealTime
	r.config.Clock = func() RealTime { clock += SliceTime / 4; return clock }
	for now := Second; now < 10*Second; now += Second {
		before := r.Effort()
		r.Tick(now)
		if next, _ := r.NextTickTime(); r.Effort()-before > SliceEffort/4 || now > Second && next > now {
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

// costlyScript fills a folder, renames it again and again, and then restarts the node, which has to apply all that at once.
func costlyScript(engine string, renames int) string {
	script := "engine " + engine + "\nmachine files\nnodes 1\nclients 1\nlatency 0s jitter 0s disk 0s\nat 1s request c1: mkdir /a\n"
	at := 1000
	add := func(line string) {
		at += 2
		script += fmt.Sprintf("at %dms %s\n", at, line)
	}
	for i := range 700 {
		add(fmt.Sprint("request c1: create /a/", i))
	}
	for i := range renames {
		add("request c1: rename " + []string{"/a /b", "/b /a"}[i%2])
	}
	return script + "at 5s crash n1\nat 5s restart n1\n"
}

// No engine lets one step take seconds. The run ends before that step, also for a tab and after a restart of the relay.
func TestACostlyStepEndsTheRun(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		if p.Store == spec.StoreRegisters { // a restart has no log to replay
			continue
		}
		size := strconv.Itoa(p.NodesMin())
		restarted := " n" + size + "\n" // the last node stores the log
		setup := "nodes " + size + "\n"
		switch p.Name {
		case "redis": // by default, it restarts empty
			setup += "option appendonly on\noption appendfsync always\n"
		case "hdfs": // only NameNodes apply the log
			restarted = " n2\n"
		}
		l := newLab(t, strings.NewReplacer("nodes 1\n", setup, " n1\n", restarted).Replace(costlyScript(p.Name, 400)), 1)
		l.room.world.RunUntil(6*consensus.Second, 0)
		if l.room.world.HaltReason() != consensus.TooMuchWorkText {
			t.Errorf("%s: the run is at %v, and was halted with %q", p.Name, l.room.world.Now(), l.room.world.HaltReason())
		}
	}
	transactions := strings.Repeat("at 2s request c1: txn"+strings.Repeat(" a?", 85)+"\n", 60)
	l := newLab(t, "machine bank\nnodes 1\nclients 1\nlatency 12ms patience 1ms\noff raft.apply-once\nat 1s request c1: open a\n"+
		transactions+"at 9s crash n1\nat 9s restart n1\n", 1)
	l.room.world.RunUntil(10*consensus.Second, 0)
	if l.room.world.HaltReason() == "" {
		t.Error("long transactions do not end the run")
	}
	for renames, want := range map[int]frame.RoomState{200: frame.Playing, 400: frame.Over} {
		l := newLab(t, costlyScript("raft", renames), 1)
		owner := l.enter("Ada", l.owner, "")
		owner.conduct(frame.Claim, 1, 0)
		owner.conduct(frame.SetPace, 0, uint64(consensus.Second))
		owner.conduct(frame.Play, 0, 0)
		l.until(8 * Second)
		l.forget()
		if !owner.open || owner.room.State != want || l.room.state != want {
			t.Errorf("after %d renames the room is in state %d, and its tab was closed with %q", renames, owner.room.State, owner.why)
		}
	}
}

// Blanks and comments make a text long, but not its meaning. The room keeps none of them without counting them.
func TestPaddingIsNotKept(t *testing.T) {
	blanks := strings.Repeat(" ", 15<<10)
	for name, frames := range map[string][]frame.Frame{
		"actions":      {frame.ActLine{Text: "request c1: get a" + blanks}},
		"earlier runs": {frame.Load{Script: "title x\nnodes 1\n#" + blanks + blanks}, frame.Conduct{Verb: frame.Step}},
		"many actions": {frame.Load{Script: "nodes 1\n" + strings.Repeat("at 9s crash n1\n", 2000)}},
	} {
		l := newLab(t, "nodes 1\nclients 1\n", 1)
		owner := l.enter("Ada", l.owner, "")
		owner.conduct(frame.Step, 0, 0)
		l.until(Second)
		for range 100 {
			for _, f := range frames {
				l.now += 3 * Second
				l.room.Receive(l.now, owner.peer, frame.Append(nil, 1, f))
				l.room.TakeOuts()
			}
		}
		estimate, isConnected, withRoom := l.room.Stats().MemoryBytes, len(l.room.conns) == 1, heapInUse()
		l.room = nil
		if used := withRoom - heapInUse(); used > estimate*5/4 || !isConnected {
			t.Errorf("%s: the room takes %d KiB, and its estimate is %d KiB; connected: %t", name, used>>10, estimate>>10, isConnected)
		}
		runtime.KeepAlive(l)
	}
}

// A step sends megabytes of answers. The room does not keep them until its next step, which may never come.
func TestALargeStepIsNotKept(t *testing.T) {
	var script strings.Builder
	script.WriteString("machine files\nnodes 2\nclients 32\nlatency 1ms jitter 0s\n")
	script.WriteString("option max-pending 4096\noption max-entries 1024\nat 1ms timeout n1\n")
	for i := range 200 {
		fmt.Fprintf(&script, "at %dms request c%d via n1: create /%0126d\n", 100+i, 1+i%32, i)
	}
	script.WriteString("at 2s crash n2\nat 2s patience 1ms\n")
	for i := range 200 {
		fmt.Fprintf(&script, "at %dms request c%d via n1: list /\n", 2001+i, 1+i%32)
	}
	l := newLab(t, script.String()+"at 3s restart n2\n", 1)
	for answered := 0; answered < 1<<20; {
		work, ok := l.room.world.NextWork(4 * consensus.Second)
		if !ok {
			t.Fatal("no step has sent a megabyte")
		}
		l.room.currentWork = work
		before := l.room.world.HeldBytes()
		l.room.completeWorkAtRelay()
		answered = l.room.world.HeldBytes() - before
	}
	if kept := cap(l.room.effectsBuffer.Replies); kept > 0 {
		t.Errorf("the room keeps %d answers", kept)
	}
}

// Inputs that a seat no longer keeps for its tab are freed, although their array has capacity left.
func TestDroppedInputsAreFreed(t *testing.T) {
	l := newLab(t, "nodes 3\n", 1)
	s := l.room.seat(1)
	s.catchUpInputs = make([]catchUpInput, 0, 200)
	work := &sim.Work{Node: 1, Input: consensus.Input{Kind: consensus.InputMessage}}
	work.Input.Message = consensus.Message{From: 2, To: 1, Kind: consensus.KindEngine, Data: make([]byte, 100<<10)}
	before := heapInUse()
	for range 150 {
		l.room.keepInput(s, work)
	}
	if kept := heapInUse() - before; kept > 4*catchUpBytesMax {
		t.Errorf("%d inputs take %d KiB", len(s.catchUpInputs), kept>>10)
	}
}
