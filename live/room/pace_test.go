package room

import (
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// quiet returns a room whose nodes the relay runs, with one viewer.
func quiet(t *testing.T, script string) (*lab, *tab) {
	t.Helper()
	l := newLab(t, script, 20)
	ada := l.newTab("Ada", l.owner)
	ada.connect()
	l.pump()
	return l, ada
}

// Virtual time passes at the pace that the owner sets, whatever else happens, and not
// while the room is paused or nobody is there.
func TestPace(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.Play, 0, 0)
	l.until(100 * Millisecond)
	for _, pace := range []consensus.Duration{consensus.Millisecond, 10 * consensus.Millisecond, 700 * consensus.Millisecond} {
		ada.conduct(frame.SetPace, 0, uint64(pace))
		l.pump()
		from := l.room.world.Now()
		l.until(2 * Second)
		if got := l.room.world.Now() - from; got < 19*pace/10 || got > 2*pace {
			t.Errorf("at %v a second, %v passed in two", pace, got)
		}
	}
	ada.conduct(frame.Pause, 0, 0)
	l.pump()
	stood := l.room.world.Now()
	l.until(10 * Second)
	if at, ok := l.room.NextTickTime(); l.room.world.Now() != stood || ok {
		t.Errorf("while paused the World went from %v to %v, and ticks on (%v) at %v", stood, l.room.world.Now(), ok, at)
	}
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.shut()
	l.pump()
	stood = l.room.world.Now()
	l.until(10 * Minute)
	if l.room.world.Now() != stood {
		t.Error("time went on where nobody was")
	}
	ada.connect()
	l.until(Second)
	if got := l.room.world.Now() - stood; got <= 0 || got > consensus.Second {
		t.Errorf("in the second after the break %v passed", got)
	}
	l.same()
}

// Quiet stretches pass quickly, and activity passes at the pace that was set.
func TestHurry(t *testing.T) {
	l, ada := quiet(t, "engine raft\nseed 3\n")
	ada.conduct(frame.Play, 0, 0)
	l.until(2 * Second) // 20 ms at this pace; the first election is after 150 ms and more
	if at := l.room.world.Now(); at < 100*consensus.Millisecond {
		t.Errorf("it was not hurried: %v", at)
	}
	from, flights := l.room.world.Now(), 0
	for range 400 {
		before := l.room.world.Now()
		flying := l.room.world.InFlightCount() > 0
		l.until(50 * Millisecond)
		if flying && l.room.world.InFlightCount() > 0 {
			flights++
			if passed := l.room.world.Now() - before; passed > 10*consensus.Millisecond {
				t.Fatalf("while messages flew %v passed in 50 ms", passed)
			}
		}
	}
	if flights == 0 || l.room.world.Now() == from {
		t.Error("no message flew")
	}
}

// A step advances to the next visible event, and pauses.
func TestStep(t *testing.T) {
	l, tabs := class(t, "engine raft\nseed 3\n", 21)
	ada := tabs[0]
	for i := range 30 {
		n := ada.log.Len()
		ada.conduct(frame.Step, 0, 0)
		l.until(Second)
		seen := 0
		for ; n < ada.log.Len(); n++ {
			if isNotable(ada.log.At(n).Kind) {
				seen++
			}
		}
		if seen == 0 || ada.room.State != frame.Paused || l.room.stepping || l.room.currentWork != nil {
			t.Fatalf("step %d showed %d events that are worth looking at; %+v", i, seen, ada.room)
		}
		at := l.room.world.Now()
		l.until(2 * Second)
		if l.room.world.Now() != at {
			t.Fatal("it went on")
		}
	}
	l.same()
}

// When no event is left, the room waits for an action and does not tick.
func TestQuiet(t *testing.T) {
	l, ada := quiet(t, "engine raft\nnodes 1\nat 10ms crash n1\n")
	ada.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	if ada.head.State != frame.Idle || ada.room.State != frame.Playing {
		t.Fatalf("%+v, %+v", ada.head, ada.room)
	}
	if at, ok := l.room.NextTickTime(); ok {
		t.Errorf("it ticks on at %v", at-l.now)
	}
	ada.act("restart n1")
	l.until(5 * Second)
	if ada.head.State != frame.Running || len(ada.acted) != 1 {
		t.Errorf("%+v, %q", ada.head, ada.refused)
	}
	l.rest(ada)
	l.same()
}

// A slow tab does not slow down the others: the relay's engine goes on without it, members are told after two
// seconds that its connection is lost, and then the tab catches up. Nothing of that is in the recording.
func TestASlowTab(t *testing.T) {
	l, tabs := class(t, classScript, 22)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	passed := func(real RealTime) consensus.Duration {
		at := l.room.world.Now()
		l.until(real)
		return l.room.world.Now() - at
	}
	ben.lag = 6 * Second
	if got := passed(5 * Second); got < 450*consensus.Millisecond || ada.room.Seats[1].State != frame.SeatAway {
		t.Errorf("with a slow tab %v passed in five seconds; its seat is %+v", got, ada.room.Seats[1])
	}
	ben.lag = 0
	l.until(8 * Second)
	if ada.room.Seats[1].State != frame.SeatInTab {
		t.Errorf("it has answered, and its seat is %+v", ada.room.Seats[1])
	}
	ben.lose()
	if got := passed(10 * Second); got < 950*consensus.Millisecond || got > 1100*consensus.Millisecond {
		t.Errorf("while a tab was away %v passed in ten seconds", got)
	}
	ben.connect()
	works := ben.works
	l.until(3 * Second)
	if ben.works == works || ben.engines[2] == nil {
		t.Error("a tab that is back does not catch up")
	}
	if len(ada.dids) != 0 {
		t.Errorf("%q", ada.dids)
	}
	slow := uint32(0)
	for _, s := range ada.room.Seats {
		slow = max(slow, s.LatencyMicros)
	}
	if slow == 0 {
		t.Errorf("the latencies are %+v", ada.room.Seats)
	}
	l.rest(ada)
	l.same()
}

// The room sends updates at most twenty times a second, and is stored about once a second.
func TestUpdatesAndWritesAreRateLimited(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	told, stored, last := 0, 0, l.now
	for end := l.now + 10*Second; l.now < end; l.now += 5 * Millisecond {
		l.room.Tick(l.now)
		if b := l.room.TakeUnsavedRecord(); b != nil {
			l.store = b
			stored++
		}
		if outs := l.room.TakeOuts(); len(outs) > 0 {
			for _, o := range outs {
				l.carry(o)
			}
			if l.now-last < tickInterval {
				t.Fatalf("told again after %v", l.now-last)
			}
			last = l.now
			told++
		}
	}
	if told < 150 || told > 200 || stored < 5 || stored > 12 {
		t.Errorf("in ten seconds it was told %d times and stored %d times", told, stored)
	}
}

// In a run in which nothing is left to happen, a step ends at once.
func TestAStepWithoutAnEvent(t *testing.T) {
	l, ada := quiet(t, "nodes 1\nat 10ms crash n1\n")
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	ada.conduct(frame.Step, 0, 0)
	l.until(Second)
	at := ada.head.Time
	ada.act("restart n1")
	l.until(Second)
	if l.room.stepping || ada.head.Time > at+actionTimeUnit {
		t.Errorf("the run has gone on from %v to %v", at, ada.head.Time)
	}
}

// A playing room sleeps between events. The clocks of its tabs still agree with it, and never pass an event or the
// stored horizon.
func TestTabsKeepTimeWhileTheRoomSleeps(t *testing.T) {
	for _, onePerson := range []bool{false, true} {
		l, tabs := class(t, "nodes 5\nat 0s timeout n1\nat 200ms partition n1 | n2 n3 n4 n5\n", 26)
		for _, x := range tabs[1:] {
			if onePerson {
				tabs[0].ask(frame.Conduct{Verb: frame.MakeOwner, Member: x.joined.Member})
			}
		}
		l.hibernates = true
		tabs[0].conduct(frame.Play, 0, 0)
		l.until(Second)
		const seconds, step = 60, 10 * Millisecond
		x := tabs[1]
		var head frame.Head
		var clock consensus.Time
		var stalled RealTime
		heads, horizons := 0, map[consensus.Time]bool{}
		for range seconds * Second / step {
			l.until(step)
			if x.head == head {
				if clock += virtualAtPace(step, head.Pace); clock > head.QuietUntil {
					clock, stalled = max(head.Time, head.QuietUntil), stalled+step
				}
				if stalled > 2*tickInterval {
					t.Fatalf("the tab's clock is stuck after %+v", head)
				}
				continue
			}
			rec, _ := decodeRecord(l.store)
			isEarly := x.head.EventCount > head.EventCount && x.log.At(int(head.EventCount)).T < head.QuietUntil
			if x.head.Time < clock || isEarly || rec.Horizon < x.head.QuietUntil {
				t.Fatalf("%+v follows %+v; the tab is at %v, the horizon at %v", x.head, head, clock, rec.Horizon)
			}
			head, clock, stalled = x.head, x.head.Time, 0
			heads, horizons[rec.Horizon] = heads+1, true
		}
		if heads > 5*seconds || l.ticks > 7*seconds || len(horizons) > seconds/4 {
			t.Errorf("in a minute: %d heads, %d wakeups, %d horizons", heads, l.ticks, len(horizons))
		}
	}
}

// Whatever interrupts a room's sleep happens at the moment that the tabs show.
func TestASleepingRoomActsInThePresent(t *testing.T) {
	for name, interrupt := range map[string]func(*lab, *tab){
		"a pause":             func(_ *lab, ada *tab) { ada.conduct(frame.Pause, 0, 0) },
		"a pause, then kill":  func(l *lab, ada *tab) { ada.conduct(frame.Pause, 0, 0); l.pump(); l.kill() },
		"another pace":        func(_ *lab, ada *tab) { ada.conduct(frame.SetPace, 0, PaceMax) },
		"an action":           func(_ *lab, ada *tab) { ada.act("crash n1") },
		"the last tab leaves": func(_ *lab, ada *tab) { ada.lose() },
		"the relay stops":     func(l *lab, _ *tab) { l.stop() },
	} {
		l, ada := quiet(t, "nodes 3\n")
		l.hibernates = true
		ada.conduct(frame.SetSkipIdle, 0, 0)
		ada.conduct(frame.Play, 0, 0)
		l.until(3 * Second)
		interrupt(l, ada)
		l.pump()
		at := l.room.world.Now()
		if actions := l.room.world.Actions(); len(actions) > 0 {
			at = actions[0].At
		}
		if at != 30*consensus.Millisecond {
			t.Errorf("%s after three seconds happens at %v", name, at)
		}
	}
}

// After the relay was busy for long, the run does not rush to make up for that time.
func TestARunDoesNotRushAfterADelay(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	before := ada.head.QuietUntil
	l.now += 10 * Second
	l.room.Tick(l.now)
	l.pump()
	if ada.head.Time-before != l.room.virtualSpan(lagMax) {
		t.Errorf("the run has jumped from %v to %v", before, ada.head.Time)
	}
}

// The latency of a seat is a moving average, in which one answer counts an eighth. It begins anew with another holder.
func TestTheLatencyOfASeat(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 25)
	s := l.room.seat(2)
	answerAfter := func(took RealTime, want uint32) {
		t.Helper()
		l.room.updateLatency(l.now, s, &task{sentAt: l.now - took})
		if s.latencyMicros != want {
			t.Errorf("after an answer in %d ms the latency is %d µs, want %d", took/Millisecond, s.latencyMicros, want)
		}
	}
	answerAfter(40*Millisecond, 40_000)
	answerAfter(120*Millisecond, 50_000)
	answerAfter(l.now, 50_000) // The work was never sent, so it says nothing about the tab.
	tabs[0].ask(give(2, tabs[0]))
	l.pump()
	answerAfter(8*Millisecond, 8000)
}

// A page resumes a run that it has paused by itself, but not one that the owner has paused.
func TestWhichPausesEndByThemselves(t *testing.T) {
	l, ada, _ := lockedRoom(t)
	for i, step := range []struct {
		verb  frame.Verb
		plays bool
	}{
		{frame.Play, true},
		{frame.PauseUntilAction, false},
		{frame.ResumeUnlessHeld, true},
		{frame.Pause, false},
		{frame.PauseUntilAction, false},
		{frame.ResumeUnlessHeld, false},
	} {
		ada.conduct(step.verb, 0, 0)
		l.until(Second)
		if plays := ada.room.State == frame.Playing; plays != step.plays {
			t.Errorf("after step %d, the run plays: %v", i+1, plays)
		}
	}
}
