package redis

import (
	"slices"

	"parley/consensus"
)

// waiter is a client that is blocked in WAIT.
type waiter struct {
	request consensus.Request // without the command
	result  []byte
	offset  uint32
	until   consensus.Time
}

// handleRequest serves a read on any server, and a write on any server that believes it is the primary.
func (s *server) handleRequest(r consensus.Request, out *consensus.Effects) {
	good := s.countReplicas(func(l *link) bool { return s.now-l.lastHeard <= s.duration(optMaxLag) })
	switch {
	case !r.Valid() || s.offset() >= logMax:
		s.fire(out, ruleIgnore, onlyOutcome, r.Client)
	case s.machineInfo != nil && s.machineInfo.IsRead(string(r.Command)):
		s.fire(out, ruleRead, onlyOutcome, r.Client, r.Seq)
		s.respond(r, out.Metered(s.machine).Apply(r.Command), out)
	case r.Seq <= s.lastSeq[r.Client-consensus.ClientFirst]: // The network has duplicated or delayed it, which TCP would hide.
	case s.role != Primary:
		s.fire(out, ruleReadOnly, readOnlyReplica, r.Client, uint32(s.primary))
		s.refuse(r, consensus.StatusNotLeader, out)
	case good < uint32(s.options[optMinReplicas]) && s.duration(optMaxLag) > 0: // As in Redis, a lag of 0 turns the check off.
		s.fire(out, ruleMinReplicas, onlyOutcome, r.Client, good, uint32(s.options[optMinReplicas]))
		s.refuse(r, consensus.StatusTooFewReplicas, out)
	case s.isStopping(): // The client is blocked until its connection closes.
	case s.options[optWait] == 0:
		s.respond(r, s.write(r, out), out)
	default:
		result := slices.Clone(s.write(r, out))
		r.Command = nil
		s.waiters = slices.DeleteFunc(s.waiters, func(w waiter) bool { return w.request.Client == r.Client })
		s.waiters = append(s.waiters, waiter{r, result, s.offset(), s.now + s.duration(optWaitTimeout)})
	}
}

// write applies a command and passes it on to the replicas. Redis has no terms, so the entry's Term only tells the page
// which server has accepted it.
func (s *server) write(r consensus.Request, out *consensus.Effects) (result []byte) {
	e := consensus.Entry{Term: consensus.Term(s.id - sentinelCount), Client: r.Client, Seq: r.Seq, Command: slices.Clone(r.Command)}
	result = s.apply(e, out)
	s.persist(out)
	s.fire(out, ruleWrite, onlyOutcome, r.Client, s.offset(), r.Seq)
	s.feedAll(s.offset()-1, out)
	return result
}

// releaseWaiters ends each WAIT that has enough acknowledgments or can wait no longer. The write stays in either case.
func (s *server) releaseWaiters(out *consensus.Effects) {
	var next consensus.Time
	s.waiters = slices.DeleteFunc(s.waiters, func(w waiter) bool {
		count := s.countReplicas(func(l *link) bool { return l.ackedOffset >= w.offset })
		wanted := uint32(s.options[optWait])
		switch {
		case count >= wanted:
			s.fire(out, ruleWait, waitConfirmed, w.request.Client, count, w.request.Seq)
			s.respond(w.request, w.result, out)
		case s.now >= w.until || s.role != Primary:
			s.fire(out, ruleWait, waitFailed, w.request.Client, count, w.request.Seq, wanted)
			s.refuse(w.request, consensus.StatusUnknown, out)
		default:
			if next == 0 || w.until < next {
				next = w.until
			}
			return false
		}
		return true
	})
	s.schedule(waitTimer, next, out)
}

func (s *server) countReplicas(matches func(*link) bool) (count uint32) {
	for i := range s.links {
		if l := &s.links[i]; l.isOnline && matches(l) {
			count++
		}
	}
	return count
}

func (s *server) respond(r consensus.Request, result []byte, out *consensus.Effects) {
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone, Leader: s.primary}, result)
}
