package paxos

import "parley/consensus"

// dueProposerState returns the first proposerState whose wait is over, or nil.
func (s *synod) dueProposerState() *proposerState {
	for i := range s.proposerStates {
		if p := &s.proposerStates[i]; p.remainingWait <= 0 {
			return p
		}
	}
	return nil
}

// setWait makes the proposal p retry after the duration d.
func (s *synod) setWait(p *proposerState, d consensus.Duration) {
	p.remainingWait, p.waitStartsNow = max(d, 1), true
	s.retry.waitsChanged = true
}

// retryTimer is the single timer for the waits of all proposals. When it expires, it subtracts its own duration from
// the waits and does not read the clock. So a change of the clock affects at most one wait.
type retryTimer struct {
	running      bool
	waitsChanged bool           // since the timer was set
	startedAt    consensus.Time // when the timer was set
	duration     consensus.Duration
}

// expire subtracts the duration of the timer from all waits.
func (t *retryTimer) expire(states []proposerState) {
	for i := range states {
		states[i].remainingWait = max(states[i].remainingWait-t.duration, 0)
	}
	t.running, t.waitsChanged = false, true
}

// update starts the timer with the shortest wait, or stops it if there is no wait. It does nothing if no wait has
// changed.
func (t *retryTimer) update(now consensus.Time, states []proposerState, out *consensus.Effects) {
	if !t.waitsChanged {
		return
	}
	t.waitsChanged = false
	elapsed := consensus.Duration(0)
	if t.running {
		elapsed = min(max(now-t.startedAt, 0), t.duration)
	}
	if len(states) == 0 {
		if t.running {
			t.running = false
			out.CancelTimer(RetryTimer)
		}
		return
	}
	t.running = true
	t.startedAt = now
	t.duration = shortenWaits(states, elapsed)
	out.SetTimer(RetryTimer, t.duration)
}

// shortenWaits subtracts the elapsed time from the waits that began before this step, and returns the shortest wait.
func shortenWaits(states []proposerState, elapsed consensus.Duration) (shortest consensus.Duration) {
	for i := range states {
		p := &states[i]
		if !p.waitStartsNow {
			p.remainingWait = max(p.remainingWait-elapsed, 1)
		}
		p.waitStartsNow = false
		if i == 0 || p.remainingWait < shortest {
			shortest = p.remainingWait
		}
	}
	return shortest
}
