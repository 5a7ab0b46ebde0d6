package kafka

import "parley/consensus"

// beginShutdown starts a controlled shutdown. The broker keeps its role until the controller takes it away.
func (b *broker) beginShutdown(out *consensus.Effects) {
	if b.isStopping {
		return
	}
	b.isStopping, b.stopDeadline = true, b.now+shutdownTimeout
	if b.role != Starting {
		b.fire(out, ruleShutdown, shutdownRequested, controllerID)
		b.sendHeartbeat(out)
	}
}

// finishShutdown halts the broker if it need not wait any longer, and reports whether it did.
func (b *broker) finishShutdown(out *consensus.Effects) bool {
	switch own := b.brokers[b.id]; {
	case b.role == Starting: // It has not opened its log, and has no broker epoch to record.
	case own.mayShutDown() || b.now >= b.stopDeadline:
		b.fire(out, ruleShutdown, shutdownClean, consensus.None)
		b.checkpoint(out)
		// Nothing has to erase this record: the next registration makes its epoch stale.
		out.Write = diskMark.AppendPair(out.Write, recordCleanShutdown, own.epoch, 0)
	default:
		return false
	}
	b.exit(out)
	return true
}

// exit ends the process. The operating system keeps the page cache, and closes the connections. Only waiting producers
// act on that: followers keep trying to fetch, and the controller waits for the session to expire.
func (b *broker) exit(out *consensus.Effects) {
	b.keepPageCache(out)
	for _, p := range b.producers {
		out.Respond(consensus.Reply{Client: p.request.Client, Seq: p.request.Seq, Status: consensus.StatusDisconnected}, nil)
	}
	out.Halt()
}
