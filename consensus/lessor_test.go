package consensus_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/cache"
)

// A node that leads for the second time waits the whole time again, also for a deadline that it knew before.
func TestALeaderTakesOverTheDeadlinesEachTime(t *testing.T) {
	const second = consensus.Second
	m := cache.Type().New()
	m.Apply([]byte("SET x 1 EX 3"))
	var l consensus.Lessor
	var out consensus.Effects
	l.Update(m, true, 1, 0, 0, &out)
	l.Update(m, false, 2, 1*second, 0, &out)
	l.Update(m, true, 3, 2*second, 0, &out)

	var want consensus.Effects
	want.SetTimer(l.Timer, 3*second)
	want.CancelTimer(l.Timer)
	want.SetTimer(l.Timer, 3*second)
	if !slices.Equal(out.Timers, want.Timers) {
		t.Errorf("the changes of the timer are %v, want %v", out.Timers, want.Timers)
	}
	if passed := l.HandleTimer(m, 3, 5*second, &out); len(passed) != 1 || string(passed[0].Command) != "expire x@1" {
		t.Errorf("when the time is over, the leader proposes %v", passed)
	}
}

// With any commands, the timer is set for the earliest deadline, and each deadline passes once, at its own time.
func TestEachDeadlinePassesAtItsTime(t *testing.T) {
	const late = 7 * consensus.Millisecond
	random, m := consensus.Rand(1), cache.Type().New().(consensus.Timed)
	var l consensus.Lessor
	var now, timer consensus.Time // the timer does not run if it is 0
	due, passed := map[uint32]consensus.Time{}, 0
	for range 3000 {
		var out consensus.Effects
		if now += consensus.Millisecond; timer != 0 && timer <= now {
			timer = 0
			clone := l.Clone()
			clone.HandleTimer(m, 1, now, new(consensus.Effects)) // this must not change the original
			for _, q := range l.HandleTimer(m, 1, now, &out) {
				m.Apply(q.Command)
				if due[q.Seq] != now || !slices.ContainsFunc(out.SelfProposed, func(own consensus.Request) bool { return own.Seq == q.Seq }) {
					t.Fatalf("at %v, %q passes; it is due at %v", now, q.Command, due[q.Seq])
				}
				passed++
			}
		}
		m.Apply(fmt.Appendf(nil, "SET k%d 1 PX %d", random.Below(30), 1+random.Below(300)))
		l.Update(m, true, 1, now, late, &out)
		for _, change := range out.Timers {
			timer = now + change.After
		}
		for _, d := range m.Deadlines(0) {
			if due[d.ID] = cmp.Or(due[d.ID], now+d.TTL+late); timer == 0 || due[d.ID] < timer {
				t.Fatalf("at %v, the timer is set for %v, but %v is due at %v", now, timer, d, due[d.ID])
			}
		}
	}
	if passed < 100 {
		t.Errorf("only %d deadlines have passed", passed)
	}
}

// fixedDeadlines is a machine with the deadlines 1 to n, which never change.
type fixedDeadlines struct {
	consensus.Machine
	all []consensus.Deadline
}

func (m fixedDeadlines) Deadlines(after uint32) []consensus.Deadline { return m.all[after:] }

func TestManyDeadlinesPassInSeveralSteps(t *testing.T) {
	var m fixedDeadlines
	for i := range uint32(33) {
		m.all = append(m.all, consensus.Deadline{ID: i + 1, TTL: consensus.Second})
	}
	var l consensus.Lessor
	for i, want := range []int{0, 32, 1, 0} {
		var out consensus.Effects
		now := min(consensus.Time(i), 1) * consensus.Second
		got := len(l.HandleTimer(m, 1, now, &out))
		l.Update(m, true, 1, now, 0, &out)
		if got != want || len(out.Notes) != max(want, 1-i) || (len(out.Timers) > 0) != (i < 2) {
			t.Errorf("step %d: %d deadlines pass with %d notes and the timers %v, want %d", i, got, len(out.Notes), out.Timers, want)
		}
	}
}

// Deadlines pass in any order, so their numbers are no numbers of a session.
func TestSessionsApplyEveryCommandOfTheClock(t *testing.T) {
	var s consensus.Sessions
	for _, deadline := range []uint32{2, 1} {
		if _, repeated := s.Apply(&counter{}, consensus.Request{Client: consensus.Clock, Seq: deadline}); repeated {
			t.Errorf("the end of deadline %d is skipped", deadline)
		}
	}
}
