package sim_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// A message reaches N1 at 10 ms and its timer expires at 15 ms, while N1 is paused until 50 ms.
func TestAPausedNodeCatchesUpInOrder(t *testing.T) {
	paused := func() *hand {
		h := handPlayed(t, quietSetup(2, 0))
		h.play = func(k *sim.Work, out *consensus.Effects) {
			if k.At == 0 && k.Node == 1 {
				out.SetTimer(0, 15*ms)
			} else if k.At == 0 {
				ping(1, "x")(out)
			}
		}
		h.schedule("at 0s pause n1 50ms")
		h.until(20 * ms)
		return h
	}
	then := func(lines ...string) []trace.Event {
		h := paused()
		h.schedule(lines...)
		return h.until(200 * ms)
	}
	want(t, then(), "wake N1 50ms", "deliver N1 50ms", "timer-fire N1 50ms")
	want(t, then("at 30ms wake n1"), "wake N1 30ms", "deliver N1 30ms", "timer-fire N1 30ms")
	want(t, then("at 30ms wake n1", "at 40ms pause n1 50ms")[3:], "pause N1 40ms", "wake N1 90ms")
	want(t, then("at 30ms crash n1", "at 40ms restart n1"), "crash N1 30ms", "loss N1 30ms", "boot N1 40ms")
	want(t, then("at 30ms clock n1 offset 0s drift 1000ppm"), "clock N1 30ms", "wake N1 50ms", "deliver N1 50ms", "timer-fire N1 50ms")

	h := paused()
	if n := h.w.InFlightCount(); n != 0 {
		t.Errorf("%d messages are in flight, although the only one has arrived", n)
	}
	h.refuse(h.parse("at 0s drop 1"), "message 1 has already arrived; N1 reads it when it wakes up")
	h.refuse(scenario.Action{Kind: scenario.Timeout, Node: 1}, "N1 is paused")
	h.refuse(h.parse("at 0s pause n1 1ms"), "N1 is already paused")
	h.refuse(h.parse("at 0s wake n2"), "N2 is not paused")
	h.act(h.parse("at 0s crash n2"))
	h.refuse(h.parse("at 0s pause n2 1ms"), "N2 is down")
}

// A timer that has expired during a pause does not fire if an earlier input cancels it. The inputs behind it still come.
func TestACanceledTimerDoesNotBlockTheInbox(t *testing.T) {
	h := handPlayed(t, quietSetup(2, 0))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		switch {
		case k.Node == 2 && k.At == 0:
			ping(1, "x")(out)
		case k.At == 0:
			out.SetTimer(0, 12*ms)
		default:
			out.CancelTimer(0)
		}
	}
	h.schedule("at 0s pause n1 50ms", "at 5ms copy 1")
	h.until(20 * ms)
	want(t, h.until(100*ms), "wake N1 50ms", "deliver N1 50ms", "timer-cancel N1 50ms", "deliver N1 50ms")
}

// What a step sends leaves the node when its write is durable and its pause is over, whichever comes later.
func TestAPauseDuringAWrite(t *testing.T) {
	after := func(pause string) []trace.Event {
		s := quietSetup(2, 0)
		s.Parameters[scenario.DiskTime] = int64(20 * ms)
		h := handPlayed(t, s)
		h.atStart(1, func(out *consensus.Effects) {
			out.Write = append(out.Write, 1)
			ping(2, "x")(out)
		})
		h.schedule("at 0s pause n1 " + pause)
		return only(h.until(100*ms), trace.Sync, trace.Wake, trace.Send)
	}
	want(t, after("30ms"), "sync N1 20ms", "wake N1 30ms", "send N1 30ms")
	want(t, after("10ms"), "wake N1 10ms", "sync N1 20ms", "send N1 20ms")
}

// A wiped node starts again only if it was up. A removed node never does.
func TestWipedAndRemovedNodes(t *testing.T) {
	s := quietSetup(3, 0)
	s.Disks = map[consensus.NodeID][]byte{1: []byte("one"), 2: []byte("two"), 3: []byte("three")}
	h := handPlayed(t, s)
	seeds := map[uint64]bool{}
	h.play = func(k *sim.Work, _ *consensus.Effects) {
		wiped := k.At > 0 && k.Node != 3
		if k.Config.Wiped != wiped || (len(k.Input.Disk) == 0) != wiped || seeds[k.Config.Seed] {
			t.Errorf("%v starts at %d with the disk %q and %+v", k.Node, k.At, k.Input.Disk, k.Config)
		}
		seeds[k.Config.Seed] = true
	}
	h.until(0)
	h.schedule("at 1ms wipe n1", "at 2ms crash n2", "at 3ms wipe n2", "at 4ms restart n2",
		"at 5ms crash n3", "at 5ms restart n3", "at 6ms remove n3", "at 7ms crash n1", "at 8ms remove n1")
	want(t, h.until(10*ms), "crash N1 1ms", "wipe N1 1ms", "boot N1 1ms", "crash N2 2ms", "wipe N2 3ms", "boot N2 4ms",
		"crash N3 5ms", "boot N3 5ms", "crash N3 6ms", "removed N3 6ms", "crash N1 7ms", "removed N1 8ms")
	for _, line := range []string{"restart n3", "wipe n3", "remove n3"} {
		h.refuse(h.parse("at 0s "+line), "N3 is permanently gone")
	}
	for _, id := range []consensus.NodeID{consensus.None, 4, c1} {
		if _, up := open(t, s).Inspect(id); up || h.w.Up(id) || h.w.Disk(id) != nil {
			t.Errorf("%v is no machine, but is up or has a disk", id)
		}
	}
}

// A new node has the usual links. The other links keep their cuts and parameters, also those of clients.
func TestANewNodeChangesNoOtherLink(t *testing.T) {
	p := echoProtocol
	p.Operations = raft.Algorithm().Protocol.Operations // Only an algorithm with operations gets new nodes.
	h := handPlayedWith(t, sim.Config{Setup: quietSetup(2, 2), Algorithm: spec.Algorithm{Protocol: &p}})
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Node != 2 || k.At != 10*ms {
			return
		}
		ping(1, "x")(out)
		ping(3, "x")(out)
		out.Respond(consensus.Reply{Client: c1}, nil)
		out.Respond(consensus.Reply{Client: consensus.Client(2)}, nil)
	}
	h.schedule("at 0s cut n2 > c1", "at 0s latency n2 > c2 20ms", "at 0s latency n2 > n1 30ms", "at 1ms add n3", "at 2ms crash n2", "at 10ms restart n2")
	h.until(0)
	want(t, h.until(ms), "added N3 1ms", "boot N3 1ms")
	want(t, only(h.until(100*ms), trace.Deliver, trace.Loss), "loss C1 15ms", "deliver N3 20ms", "deliver C2 30ms", "deliver N1 40ms")
	want(t, h.act(h.parse("at 0s crash n3")), "crash N3 100ms")
}

// An operator's request goes to the node that it names, or else to the leader of the highest term.
func TestWhereAnOperatorAsks(t *testing.T) {
	s := scenario.Defaults()
	h := &hand{t: t, w: newWorld(t, raftConfig(s, nil), nil)}
	h.w.RunUntil(0, 0)
	h.refuse(h.parse("at 0s operator: remove n5"), "only a leader can do this, and there is none right now")
	h.schedule("at 1ms timeout n1", "at 100ms partition n1", "at 130ms timeout n3", "at 250ms crash n4")
	h.w.RunUntil(250*ms, 0)
	h.refuse(h.parse("at 0s operator via n4: remove n5"), "N4 is down")
	h.refuse(scenario.Action{Kind: scenario.Operate, Text: "add-voter n6"}, "there is no such node; add it first")
	for line, asked := range map[string]string{"operator: remove n5": "N3", "operator via n1: remove n5": "N1", "operator: force-new-cluster n2": "N2"} {
		clone := &hand{t: t, w: h.w.Clone()}
		want(t, clone.act(h.parse("at 0s "+line)), "operate "+asked+" 250ms")
	}
}
