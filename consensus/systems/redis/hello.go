package redis

import (
	"cmp"

	"parley/consensus"
)

// hello is a Sentinel's configuration on its way through the servers' Pub/Sub, by which it reaches Sentinels that are
// cut off from its author. Messages of its own would double the traffic, so it rides on PING, PONG and the replication
// stream. The zero value means none.
type hello struct {
	primary            consensus.NodeID
	configEpoch, epoch consensus.Term
}

// publish keeps the newest Hello just long enough for every Sentinel to collect it, because Pub/Sub stores nothing.
func (s *server) publish(h hello) {
	held := s.published()
	if h != (hello{}) && cmp.Or(cmp.Compare(h.configEpoch, held.configEpoch), cmp.Compare(h.epoch, held.epoch)) >= 0 {
		s.hello, s.helloUntil = h, s.now+s.period(helloPeriod)
	}
}

func (s *server) published() hello {
	if s.now >= s.helloUntil {
		return hello{}
	}
	return s.hello
}

func (s *sentinel) handleHello(h hello, from consensus.NodeID, out *consensus.Effects) {
	s.raiseEpoch(h.epoch, out)
	if h.configEpoch > s.configEpoch && s.servers.Has(h.primary) {
		s.fire(out, ruleHello, onlyOutcome, from, uint32(h.primary), uint32(h.configEpoch))
		s.switchPrimary(h.primary, h.configEpoch, out)
	}
}
