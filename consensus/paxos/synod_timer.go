package paxos

import "parley/consensus"

// dueProposal returns the first proposal whose wait is over, or nil.
func (s *synod) dueProposal() *proposal {
	for i := range s.proposals {
		if p := &s.proposals[i]; p.wait <= 0 {
			return p
		}
	}
	return nil
}

// setWait sets the wait of a proposal, from now on.
func (s *synod) setWait(p *proposal, d consensus.Duration) {
	p.wait, p.waitStartsNow = max(d, 1), true
	s.retry.dirty = true
}

// retryTimer is the single timer for the waits of all proposals. When it expires, it subtracts its own duration from
// the waits and does not read the clock. So a change of the clock affects at most one wait.
type retryTimer struct {
	running   bool
	dirty     bool           // a wait has changed since the timer was set
	startedAt consensus.Time // when the timer was set
	duration  consensus.Duration
}

// expire subtracts the duration of the timer from all waits.
func (t *retryTimer) expire(proposals []proposal) {
	for i := range proposals {
		proposals[i].wait = max(proposals[i].wait-t.duration, 0)
	}
	t.running, t.dirty = false, true
}

// update starts the timer with the shortest wait, or stops it if there is no proposal. It does nothing if no wait has
// changed.
func (t *retryTimer) update(now consensus.Time, proposals []proposal, out *consensus.Effects) {
	if !t.dirty {
		return
	}
	t.dirty = false
	elapsed := consensus.Duration(0)
	if t.running {
		elapsed = min(max(now-t.startedAt, 0), t.duration)
	}
	shortest := consensus.Duration(-1)
	for i := range proposals {
		p := &proposals[i]
		if !p.waitStartsNow {
			p.wait = max(p.wait-elapsed, 1)
		}
		p.waitStartsNow = false
		if shortest < 0 || p.wait < shortest {
			shortest = p.wait
		}
	}
	if shortest < 0 {
		if t.running {
			t.running = false
			out.CancelTimer(RetryTimer)
		}
		return
	}
	t.running, t.startedAt, t.duration = true, now, shortest
	out.SetTimer(RetryTimer, shortest)
}
