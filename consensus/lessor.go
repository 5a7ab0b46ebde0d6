package consensus

import "strconv"

// Timed is a Machine whose state has deadlines, for example of a key, a lease or a session. It never reads a clock,
// because the clocks of replicas differ. Instead, a command in the log makes a deadline expire, so it expires at the
// same index on every replica.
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
	TTL     Duration // the time to live, counted from the creation of the deadline
	Subject string   // the name of the key, lease or session that expires; one word
}

// String returns the word that names the deadline in a command: "x@17".
func (d Deadline) String() string { return d.Subject + "@" + strconv.FormatUint(uint64(d.ID), 10) }

// Lessor waits for the deadlines of a machine, as the lessor of etcd does. The leader waits on its own clock, and
// proposes "expire x@17" when the time is over. A new leader waits the whole time again. So a deadline can pass late,
// but it passes early only if a clock is fast.
//
// An engine calls Update at the end of each step, and HandleTimer when the timer expires.
type Lessor struct {
	Timer TimerID    // the timer that the engine reserves for the lessor
	Rule  RuleNumber // the engine's TimeRule

	isLeader         bool
	newestDeadlineID uint32         // the newest deadline that was added to waits
	waits            []deadlineWait // ascending by ID
	timerRunning     bool
	timerExpiry      Time // on the node's clock
}

// deadlineWait is a deadline that the leader waits for. dueAt is on the node's clock.
type deadlineWait struct {
	deadlineID uint32
	dueAt      Time
}

// expireBatchMax is the largest number of commands that HandleTimer returns. If more deadlines have passed, the
// timer expires again at once.
const expireBatchMax = 32

// The outcomes of Lessor.Rule, which spec.TimeRule describes.
const (
	OutcomeExpired   uint8 = iota // a deadline has passed
	OutcomeTakenOver              // a new leader starts to wait for the existing deadlines
)

// Update starts to wait for the new deadlines of the machine, and sets the timer. It waits only if isLeader is set,
// and forgets all waits otherwise. It adds delay to each wait.
func (l *Lessor) Update(m Machine, isLeader bool, term Term, now Time, delay Duration, out *Effects) {
	if !isLeader {
		l.stop(out)
		return
	}
	timed, ok := m.(Timed)
	if !ok {
		return
	}
	added := timed.Deadlines(l.newestDeadlineID)
	if len(added) > 0 && !l.isLeader {
		out.Fire(l.Rule, OutcomeTakenOver, None, term, uint32(len(added)))
	}
	l.isLeader = true
	for i := range added {
		l.waits = append(l.waits, deadlineWait{added[i].ID, now + added[i].TTL + delay})
		l.newestDeadlineID = added[i].ID
	}
	l.setTimer(len(added), now, out)
	if len(added) > 0 {
		l.pruneWaits(timed)
	}
}

// stop cancels the timer and forgets all waits.
func (l *Lessor) stop(out *Effects) {
	if l.timerRunning {
		out.CancelTimer(l.Timer)
	}
	if l.isLeader {
		*l = Lessor{Timer: l.Timer, Rule: l.Rule}
	}
}

// pruneWaits removes the waits for deadlines that the machine no longer has, once they are the majority of a long list.
func (l *Lessor) pruneWaits(m Timed) {
	const shortListMax = 2 * expireBatchMax
	if len(l.waits) > shortListMax && len(l.waits) > 2*len(m.Deadlines(0)) {
		const now, requestsMax = 0, 0 // Without requests, no deadline expires, so the time does not matter.
		l.removeWaits(m, now, requestsMax)
	}
}

// setTimer sets the timer to the earliest wait. A running timer already covers all but the waits that were just added.
func (l *Lessor) setTimer(addedCount int, now Time, out *Effects) {
	unchecked := l.waits
	if l.timerRunning {
		unchecked = l.waits[len(l.waits)-addedCount:]
	}
	next, found := l.timerExpiry, l.timerRunning
	for _, w := range unchecked {
		if !found || w.dueAt < next {
			next, found = w.dueAt, true
		}
	}
	if found && (!l.timerRunning || next != l.timerExpiry) {
		l.timerRunning, l.timerExpiry = true, next
		out.SetTimer(l.Timer, max(next-now, Millisecond))
	}
}

// HandleTimer returns the commands to propose when the timer expires.
func (l *Lessor) HandleTimer(m Machine, term Term, now Time, out *Effects) []Request {
	timed, ok := m.(Timed)
	if !ok || !l.timerRunning {
		return nil
	}
	l.timerRunning = false
	requests := l.removeWaits(timed, now, expireBatchMax)
	for _, request := range requests {
		out.Fire(l.Rule, OutcomeExpired, None, term, request.Seq)
	}
	out.SelfProposed = append(out.SelfProposed, requests...)
	return requests
}

// HasExpired reports whether HandleTimer would return any commands.
func (l *Lessor) HasExpired(m Machine, now Time) bool {
	timed, ok := m.(Timed)
	trial := l.Clone()
	return ok && len(trial.removeWaits(timed, now, 1)) > 0
}

// removeWaits removes the waits for deadlines that the machine no longer has. It also removes up to requestsMax
// waits that are over, and returns the commands that make their deadlines expire.
func (l *Lessor) removeWaits(m Timed, now Time, requestsMax int) (requests []Request) {
	live := m.Deadlines(0)
	remaining := l.waits[:0]
	for _, w := range l.waits {
		for len(live) > 0 && live[0].ID < w.deadlineID {
			live = live[1:]
		}
		switch {
		case len(live) == 0 || live[0].ID > w.deadlineID: // the deadline is gone
		case w.dueAt <= now && len(requests) < requestsMax:
			requests = append(requests, Request{Client: Clock, Seq: w.deadlineID, Command: []byte("expire " + live[0].String())})
		default:
			remaining = append(remaining, w)
		}
	}
	l.waits = remaining
	return requests
}

// Clone returns an independent copy.
func (l *Lessor) Clone() Lessor {
	c := *l
	c.waits = append([]deadlineWait(nil), l.waits...)
	return c
}
