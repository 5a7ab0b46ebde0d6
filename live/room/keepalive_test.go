package room

import (
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

var silence = DefaultLimits().SilenceTimeout // 45 s

// A silent tab is noticed after a while, and treated like a broken connection. A tab that sends pings or frames is not.
// It makes no difference whether the host reports each ping at once.
func TestSilentTabsAreNoticed(t *testing.T) {
	for _, hibernates := range []bool{false, true} {
		l, tabs := class(t, classScript, 21)
		l.hibernates = hibernates
		ada := tabs[0]
		viewer, noPings, talks := l.newTab("Vic", ""), l.newTab("Dora", ""), l.newTab("Tom", "")
		noPings.noPings, talks.noPings = true, true
		for _, x := range []*tab{viewer, noPings, talks} {
			x.connect()
		}
		ada.conduct(frame.Play, 0, 0)
		l.until(30 * Second)
		talks.conduct(frame.Rename, 0, 0)
		l.until(silence - 31*Second)
		if !noPings.open {
			t.Fatalf("who was silent for 44 s is closed with %d", noPings.code)
		}
		l.until(3 * Second)
		if noPings.open || noPings.code != frame.CloseIdle || noPings.why == "" {
			t.Errorf("who was silent for 47 s is closed with %d %q", noPings.code, noPings.why)
		}
		for _, x := range append([]*tab{viewer, talks}, tabs...) {
			if !x.open {
				t.Errorf("%s was closed with %d %s", x.name, x.code, x.why)
			}
		}
		l.until(30 * Second)
		if talks.open || !viewer.open {
			t.Errorf("after 77 s who spoke at 30 is still here: %t, and who sends pings: %t", talks.open, viewer.open)
		}
		if len(ada.dids) > 0 {
			t.Errorf("%q was done", ada.dids)
		}
		noPings.connect() // it is not sent away for good
		l.until(Second)
		if !noPings.open {
			t.Errorf("who comes back is closed with %d %s", noPings.code, noPings.why)
		}
		l.rest(ada)
		l.same()
	}
}

// A silent tab is noticed even if its node is down and has no work. The room waits for it as after a broken connection,
// and then removes it.
func TestASilentTabIsWaitedFor(t *testing.T) {
	l, tabs := class(t, classScript, 22)
	ada, eve := tabs[0], tabs[4]
	ada.conduct(frame.Play, 0, 0)
	l.until(2 * Second)
	ada.act("crash n5")
	l.until(Second)
	eve.noPings = true
	for _, c := range []struct {
		after RealTime
		state frame.SeatState
	}{{silence - 3*Second, frame.SeatInTab}, {5 * Second, frame.SeatAway}} {
		l.until(c.after)
		if ada.room.Seats[4].State != c.state {
			t.Errorf("the seat's state is %d, want %d", ada.room.Seats[4].State, c.state)
		}
	}
	eve.connect()
	l.until(Second)
	if ada.room.Seats[4].State != frame.SeatInTab {
		t.Errorf("she is back, and her seat's state is %d", ada.room.Seats[4].State)
	}
	l.rest(ada)
	l.same()
}

// An idle room is not woken to look for silent tabs. All tabs are checked when the next frame arrives, so an owner who
// is gone can be replaced.
func TestARoomAtRestIsLeftAlone(t *testing.T) {
	for _, forgotten := range []bool{false, true} {
		l, tabs := class(t, classScript, 23)
		l.hibernates = true
		ada, ben := tabs[0], tabs[1]
		ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
		ada.conduct(frame.Play, 0, 0)
		l.until(5 * Second)
		l.rest(ada)
		ada.noPings = true
		l.until(5 * Second)
		l.ticks = 0
		l.until(Hour)
		if l.ticks > 0 || !ada.open {
			t.Errorf("in an hour the room was woken %d times; the silent one was closed with %d", l.ticks, ada.code)
		}
		if forgotten {
			l.saveFinal()
			l.forget()
			l.pump()
		}
		ben.conduct(frame.Rename, 0, 0)
		l.until(3 * Second)
		if ada.open || ada.code != frame.CloseIdle {
			t.Errorf("when somebody speaks, who was silent for an hour is closed with %d", ada.code)
		}
		for _, x := range tabs[1:] {
			if !x.open {
				t.Errorf("%s was closed with %d %s", x.name, x.code, x.why)
			}
		}
		l.same()
	}
}

// A relay wakes a room only when Next says so. Each of these things still happens in time.
func TestARoomAsksToBeWoken(t *testing.T) {
	limits := DefaultLimits()
	for name, c := range map[string]struct {
		begin func(l *lab, tabs []*tab) (happened func() bool)
		after RealTime
	}{
		"a stranger says nothing": {after: limits.HelloTimeout, begin: func(l *lab, _ []*tab) func() bool {
			x := l.stranger()
			return func() bool { return !x.open }
		}},
		"a second tab takes over": {after: limits.ProbeTimeout, begin: func(l *lab, tabs []*tab) func() bool {
			x := l.newTab("Ben", tabs[1].token)
			x.connect()
			return func() bool { return x.joined.Member != 0 }
		}},
		"the World stops waiting for a tab": {after: limits.EffectsTimeout, begin: func(l *lab, tabs []*tab) func() bool {
			tabs[4].mute = true
			tabs[0].conduct(frame.Play, 0, 0)
			tabs[0].conduct(frame.Pause, 0, 0)
			return func() bool { return l.room.currentWork == nil }
		}},
		"a tab is shown as away": {after: limits.ShowAwayAfter, begin: func(_ *lab, tabs []*tab) func() bool {
			tabs[4].mute = true
			tabs[0].conduct(frame.Play, 0, 0)
			tabs[0].conduct(frame.Pause, 0, 0)
			return func() bool { return tabs[0].room.Seats[4].State == frame.SeatAway }
		}},
		"the others see somebody leave": {after: tickInterval, begin: func(_ *lab, tabs []*tab) func() bool {
			tabs[4].lose()
			return func() bool { return !tabs[0].room.Members[4].Connected }
		}},
		"the others see a latency": {after: latencyInterval, begin: func(_ *lab, tabs []*tab) func() bool {
			tabs[4].lag = 30 * Millisecond
			tabs[0].conduct(frame.Play, 0, 0)
			tabs[0].conduct(frame.Pause, 0, 0) // a playing room sends latencies with its next head
			return func() bool {
				return tabs[0].room.Seats[4].LatencyMicros == 30_000 && tabs[0].room.Seats[3].LatencyMicros == 0
			}
		}},
	} {
		l, tabs := class(t, "nodes 5\n", 24)
		l.hibernates = true
		happened := c.begin(l, tabs)
		l.until(c.after - 1)
		if happened() {
			t.Errorf("%s: too early", name)
		}
		l.until(1)
		if !happened() {
			t.Errorf("%s: too late", name)
		}
	}
}
