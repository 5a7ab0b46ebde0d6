package consensus

import "strconv"

// Timed is a Machine whose state has deadlines, for example of a key, a lease or a session. It never reads a clock,
// because the clocks of replicas differ. A command in the log ends a deadline. So every replica ends it at the same
// index.
type Timed interface {
	Machine
	// Deadlines returns the deadlines whose ID is greater than after, in ascending order. The slice is valid until the
	// next Apply.
	Deadlines(after uint32) []Deadline
}

// Deadline is a time limit in the state of a machine.
type Deadline struct {
	// ID counts the deadlines of a machine from 1. An ID is never used again, so a renewal gets a new one.
	ID      uint32
	After   Duration // the time from its start to its end
	Subject string   // the name of the key, lease or session that ends; one word
}

// String returns the word that names the deadline in a command: "x@17".
func (d Deadline) String() string { return d.Subject + "@" + strconv.FormatUint(uint64(d.ID), 10) }

// Lessor waits for the deadlines of a machine, as the lessor of etcd does. The leader waits on its own clock, and
// proposes "expire x@17" when the time is over. A new leader waits the whole time again. So a deadline can pass late,
// but it passes early only if a clock is fast.
//
// An engine calls Update at the end of each step, and HandleTimer when the timer expires.
type Lessor struct {
	Timer TimerID // the timer that the engine reserves for the lessor
	Rule  RuleID  // the engine's TimeRule

	leads     bool
	lastKnown uint32 // the ID of the newest deadline that was added to waits
	waits     []wait // ascending by ID
	timerRuns bool
	expiry    Time // when the timer expires
}

// wait is a deadline and when it passes, on the node's clock.
type wait struct {
	id uint32
	at Time
}

// passedMax is the largest number of commands that HandleTimer returns. If more deadlines have passed, the timer
// expires again at once.
const passedMax = 32

// The outcomes of a TimeRule.
const (
	timePassed uint8 = iota
	timeTaken
)

// TimeRule returns the rule of an engine that has a Lessor.
func TimeRule(id string) Rule {
	return Rule{
		ID: id, Title: "Time goes through the log", Source: "Gray and Cheriton, Leases, SOSP 1989; the lessor of etcd",
		Description: "Time enters the state machine only through the log. The node that leads waits for a deadline on its own clock and then proposes a command that ends it. A new leader waits the whole time again.",
		Sentences: []string{
			timePassed: "{node} proposes to end deadline {a}: its time is over on the clock of {node}.",
			timeTaken:  "{node} takes over the deadlines of the state machine, {a} in all, and waits the whole time for each again.",
		},
	}
}

// DeadlineTimer describes the timer of a Lessor.
var DeadlineTimer = TimerInfo{Name: "deadline", Description: "When it expires, the node proposes to end what the state machine keeps only for a time."}

// Update starts to wait for the new deadlines of the machine, and sets the timer. It waits only if leads is set, and
// forgets all waits otherwise. It adds delay to each wait.
func (l *Lessor) Update(m Machine, leads bool, term Term, now Time, delay Duration, out *Effects) {
	if !leads {
		if l.timerRuns {
			out.Cancel(l.Timer)
		}
		if l.leads {
			*l = Lessor{Timer: l.Timer, Rule: l.Rule}
		}
		return
	}
	timed, ok := m.(Timed)
	if !ok {
		return
	}
	added := timed.Deadlines(l.lastKnown)
	if len(added) > 0 && !l.leads {
		out.Fire(l.Rule, timeTaken, None, term, uint32(len(added)))
	}
	l.leads = true
	for i := range added {
		l.waits = append(l.waits, wait{added[i].ID, now + added[i].After + delay})
		l.lastKnown = added[i].ID
	}
	l.setTimer(len(added), now, out)
	if len(l.waits) > 2*passedMax && len(added) > 0 && len(l.waits) > 2*len(timed.Deadlines(0)) {
		l.removeWaits(timed, 0, 0) // Most waits belong to deadlines that are gone.
	}
}

// setTimer sets the timer to the earliest wait. A running timer already covers all but the waits that were just added.
func (l *Lessor) setTimer(added int, now Time, out *Effects) {
	unchecked := l.waits
	if l.timerRuns {
		unchecked = l.waits[len(l.waits)-added:]
	}
	next, found := l.expiry, l.timerRuns
	for _, w := range unchecked {
		if !found || w.at < next {
			next, found = w.at, true
		}
	}
	if found && (!l.timerRuns || next != l.expiry) {
		l.timerRuns, l.expiry = true, next
		out.Set(l.Timer, max(next-now, Millisecond))
	}
}

// HandleTimer returns the commands to propose when the timer expires.
func (l *Lessor) HandleTimer(m Machine, term Term, now Time, out *Effects) []Request {
	timed, ok := m.(Timed)
	if !ok || !l.timerRuns {
		return nil
	}
	l.timerRuns = false
	passed := l.removeWaits(timed, now, passedMax)
	for _, q := range passed {
		out.Fire(l.Rule, timePassed, None, term, q.Seq)
	}
	out.Own = append(out.Own, passed...)
	return passed
}

// removeWaits removes the waits for deadlines that the machine no longer has. It also removes up to limit
// waits that are over, and returns the commands that end their deadlines.
func (l *Lessor) removeWaits(m Timed, now Time, limit int) (passed []Request) {
	live := m.Deadlines(0)
	kept := l.waits[:0]
	for _, w := range l.waits {
		for len(live) > 0 && live[0].ID < w.id {
			live = live[1:]
		}
		switch {
		case len(live) == 0 || live[0].ID > w.id: // the deadline is gone
		case w.at <= now && len(passed) < limit:
			passed = append(passed, Request{Client: Clock, Seq: w.id, Command: []byte("expire " + live[0].String())})
		default:
			kept = append(kept, w)
		}
	}
	l.waits = kept
	return passed
}

// Clone returns an independent copy.
func (l *Lessor) Clone() Lessor {
	c := *l
	c.waits = append([]wait(nil), l.waits...)
	return c
}
