package room

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// The World waits for the start of N1. Other tabs get their starts meanwhile, if these are certain to come.
func TestWhichStartsAreSentAhead(t *testing.T) {
	for name, c := range map[string]struct {
		before func(tabs []*tab)
		verb   frame.Verb
		want   string // the tabs that have made an engine
	}{
		"the run plays":   {func([]*tab) {}, frame.Play, "BenCleoDanEve"},
		"a tab is away":   {func(tabs []*tab) { tabs[2].lose() }, frame.Play, "BenDanEve"},
		"a seat is free":  {func(tabs []*tab) { tabs[1].conduct(frame.Release, 2, 0) }, frame.Play, "CleoDanEve"},
		"the owner steps": {func([]*tab) {}, frame.Step, ""},
	} {
		l, tabs := class(t, "nodes 5\n", 90)
		c.before(tabs)
		l.pump()
		tabs[0].mute = true
		tabs[0].conduct(c.verb, 0, 0)
		l.pump()
		got := ""
		for _, x := range tabs {
			if len(x.engines) > 0 {
				got += x.name
			}
		}
		if ahead := l.room.Stats().SentAhead; got != c.want || (ahead > 0) != (got != "") || len(tabs[0].missed) != 1 {
			t.Errorf("%s: %q have started after %d pieces of work were sent ahead; N1 got %d", name, got, ahead, len(tabs[0].missed))
		}
	}
}

func TestTheTabOfAPausedNodeGetsEachChangeOfSettings(t *testing.T) {
	l, tabs := class(t, "nodes 5\nat 1ms pause n2 5ms\nat 2ms option pre-vote on\nat 3ms option pre-vote off\n", 90)
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(10 * Second)
	l.rest(tabs[0])
	l.same()

	preVote := l.room.protocol.OptionIndex("pre-vote")
	for _, x := range tabs {
		var got []int64
		for _, options := range x.options {
			got = append(got, options[preVote])
		}
		if !slices.Equal(got, []int64{1, 0}) {
			t.Errorf("%s has got the values %v, want on and then off", x.name, got)
		}
	}
}

// loneNode returns a room that plays at the default pace, and the tab of its only node. The node has started, and its next
// input is the timer of its election.
func loneNode(t *testing.T) (l *lab, ada *tab, timer consensus.Time) {
	t.Helper()
	l, ada = quiet(t, "nodes 1\n")
	ada.conduct(frame.Claim, 1, 0)
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	timer, _ = l.room.world.NextStepTime()
	return l, ada, timer
}

// runToLead lets time pass until the World is at most a span of real time before a moment.
func (l *lab) runToLead(lead RealTime, at consensus.Time) {
	for l.room.world.Now()+l.room.virtualSpan(lead) < at {
		l.until(tickInterval)
	}
}

// A tab gets its work shortly before the World needs it. So the World does not wait for a distant tab.
func TestWorkIsSentShortlyBeforeItsTime(t *testing.T) {
	l, ada, timer := loneNode(t)
	ada.lag = sendAheadTime / 2
	works := ada.works
	l.runToLead(sendAheadTime+tickInterval, timer)
	if ada.works != works {
		t.Fatalf("at %v the tab has got the work of %v", l.room.world.Now(), timer)
	}
	l.until(tickInterval)
	if ada.works != works+1 {
		t.Fatalf("at %v the tab has not got the work of %v", l.room.world.Now(), timer)
	}
	l.until(sendAheadTime)
	if l.room.world.Now() < timer || l.room.currentWork != nil {
		t.Errorf("the World is at %v, and has not taken the answer for %v", l.room.world.Now(), timer)
	}
}

// A tab cannot undo a step. So neither an action nor a restart of the relay goes back before work that was sent ahead.
func TestWorkThatWasSentAheadHappens(t *testing.T) {
	for name, interrupt := range map[string]func(l *lab, ada *tab){
		"an action":         func(_ *lab, ada *tab) { ada.act("latency 20ms") },
		"the relay stops":   func(l *lab, ada *tab) { l.stop(); ada.connect() },
		"the relay is gone": func(l *lab, ada *tab) { l.kill(); ada.connect() },
	} {
		l, ada, timer := loneNode(t)
		l.runToLead(sendAheadTime, timer)
		l.rest(ada)
		if l.room.world.Now() >= timer {
			t.Fatalf("the World has reached %v already", timer)
		}
		interrupt(l, ada)
		l.until(Second)
		if ada.head.Time < timer || ada.engines[1].boot != 1 {
			t.Errorf("%s: the run is at %v, before %v, or the node has restarted: %q", name, ada.head.Time, timer, ada.dids)
		}
		l.same()
	}
}

// No work is sent ahead that the World may never reach.
func TestNothingIsSentAheadInARunThatStands(t *testing.T) {
	for name, stop := range map[string]func(l *lab, ada *tab){
		"paused": func(_ *lab, ada *tab) { ada.conduct(frame.Pause, 0, 0) },
		"over":   func(l *lab, _ *tab) { l.room.EndRun(l.now) },
	} {
		l, ada, timer := loneNode(t)
		l.runToLead(sendAheadTime+tickInterval, timer)
		works := ada.works
		stop(l, ada)
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
		l.until(Second)
		if ada.works != works {
			t.Errorf("%s: the tab has got work", name)
		}
	}
}

// The relay ends a run while the World waits for a tab. Another tab, which is idle, gets no work that would never be used.
func TestNothingIsSentAheadInARunThatIsAboutToEnd(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 92)
	ada, ben := tabs[0], tabs[1]
	ada.mute = true
	ben.lose()
	ada.conduct(frame.Play, 0, 0)
	l.pump()
	l.room.EndRun(l.now)
	ben.connect()
	l.pump()
	if l.room.currentWork == nil || ben.works > 0 {
		t.Errorf("the World waits for %+v, and Ben has done %d steps", l.room.currentWork, ben.works)
	}
}

// While an action waits for the work that was sent ahead, no more is sent. So busy tabs do not put it off.
func TestAnActionIsNotPutOffByWorkThatIsSentAhead(t *testing.T) {
	l, tabs := class(t, "nodes 5\nclients 4\npace 200/s\n", 91)
	ada := tabs[0]
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second/2))
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	for i, x := range tabs[1:] {
		x.lag = RealTime(7+3*i) * Millisecond
	}
	waited := 0
	for range 10 {
		l.until(Second / 10)
		ahead, acted := l.room.Stats().SentAhead, len(l.room.actions)
		ada.act("latency 10ms")
		for l.pump(); len(l.room.actions) == acted; l.until(Millisecond) {
			if waited++; l.room.Stats().SentAhead != ahead {
				t.Fatal("work was sent ahead while an action waited")
			}
		}
	}
	if waited == 0 {
		t.Error("no action had to wait")
	}
	l.rest(ada)
	l.same()
}

// Actions happen at round times, so that links are short.
func TestActionsHappenAtRoundTimes(t *testing.T) {
	l, ada := quiet(t, "nodes 1\n")
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.SetPace, 0, 1_234_567)
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	l.rest(ada)
	ada.act("latency 20ms")
	ada.act("latency 30ms")
	l.until(Second)
	if len(ada.acted) != 2 || ada.acted[0] != "at 1.3ms latency 20ms" || ada.acted[1] != "at 1.3ms latency 30ms" {
		t.Errorf("the actions are %q", ada.acted)
	}
}
