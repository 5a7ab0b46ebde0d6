package consensus

import "strconv"

// Timed is a Machine whose state has deadlines: of a key, a lease, a session. It never looks at a
// clock, because the clocks of replicas differ. A deadline ends only when a command says so, and
// that command is in the log like all others. So every replica ends it at the same place.
type Timed interface {
	Machine
	// Deadlines returns the deadlines with a number above after, by ascending numbers. The slice
	// is valid until the next Apply.
	Deadlines(after uint32) []Deadline
}

// Deadline is the end of something in the state of a machine.
type Deadline struct {
	// ID is its number. A machine counts its deadlines from 1 and never uses a number again; what
	// is renewed gets a new one.
	ID      uint32
	After   Duration // how long it lasts
	Subject string   // the name of what ends, one word
}

// String returns the word that names the deadline in a command: "x@17".
func (d Deadline) String() string { return d.Subject + "@" + strconv.FormatUint(uint64(d.ID), 10) }

// Lessor waits for the deadlines of a machine, as the lessor of etcd does. The node that leads
// waits on its own clock, and proposes "expire x@17" when the time is over. Whoever leads next
// waits the whole time again: a deadline can pass late, but not early, unless the clock is fast.
//
// Engines keep one, call Update at the end of each step and HandleTimer when the timer expires.
type Lessor struct {
	Timer TimerID // the engine's timer for it
	Rule  RuleID  // the engine's rule for it, a TimeRule

	leads     bool
	lastKnown uint32 // the last deadline that it knows
	waits     []wait // by ascending numbers
	timerRuns bool   // the timer runs
	expiry    Time   // when it expires
}

// wait is a deadline and when it passes, on the node's clock.
type wait struct {
	id uint32
	at Time
}

// passedMax is the largest number of commands that HandleTimer returns. The others follow at once.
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

// Update takes over new deadlines of the machine and sets the timer. leads says whether this node
// is the one that waits for them. late is added to each wait.
func (l *Lessor) Update(m Machine, leads bool, term Term, now Time, late Duration, out *Effects) {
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
		l.waits = append(l.waits, wait{added[i].ID, now + added[i].After + late})
		l.lastKnown = added[i].ID
	}
	unchecked := l.waits
	if l.timerRuns {
		unchecked = l.waits[len(l.waits)-len(added):]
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
	if len(l.waits) > 2*passedMax && len(added) > 0 && len(l.waits) > 2*len(timed.Deadlines(0)) {
		l.removeWaits(timed, 0, 0) // only those of deadlines that are gone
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
		case len(live) == 0 || live[0].ID > w.id:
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
