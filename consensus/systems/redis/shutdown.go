package redis

import (
	"slices"

	"parley/consensus"
)

// beginShutdown pauses writes, and asks the replicas how far they are. It hands nothing over, so the Sentinels still
// wait for down-after-milliseconds.
func (s *server) beginShutdown(out *consensus.Effects) {
	if s.isStopping() {
		return
	}
	s.stopBy = s.now + s.period(shutdownTimeout)
	if s.hasLaggingReplica() {
		s.fire(out, ruleShutdown, shutdownWaits, consensus.None)
		s.feedAll(s.offset(), out)
	}
}

func (s *server) isStopping() bool { return s.stopBy != 0 }

// hasLaggingReplica includes one that waits for a full resync. Heartbeats put even an empty primary ahead of it.
func (s *server) hasLaggingReplica() bool {
	return slices.ContainsFunc(s.links, func(l link) bool { return l.ackedOffset < s.offset() || !l.isOnline && s.beats > 0 })
}

// advanceShutdown saves and exits once the replicas have caught up, or shutdown-timeout has passed.
func (s *server) advanceShutdown(out *consensus.Effects) {
	if s.isStopping() && (s.now >= s.stopBy || !s.hasLaggingReplica()) {
		s.save(out)
		s.exit(out)
	}
}

// exit does what the operating system does for a process that has ended: it writes out the append-only file, and closes
// the connections.
func (s *server) exit(out *consensus.Effects) {
	s.fsync(out)
	s.fire(out, ruleShutdown, shutdownExits, consensus.None, s.flushed, s.offset())
	s.closeUpstream(out)
	s.closeLinks(out)
	for id := consensus.NodeID(1); id <= sentinelCount; id++ {
		s.send(id, message{kind: kindReset}, out)
	}
	out.Halt()
}
