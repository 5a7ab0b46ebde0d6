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
	case b.role == Starting: // It has no broker epoch to record.
		b.checkpoint(out)
	case own.mayShutDown() || b.now >= b.stopDeadline:
		b.fire(out, ruleShutdown, shutdownClean, consensus.None)
		b.checkpoint(out)
		// Nothing has to erase this record: the next registration makes its epoch stale.
		out.Write = diskMark.AppendPair(out.Write, recordCleanShutdown, own.epoch, 0)
	default:
		return false
	}
	out.Halt()
	return true
}

// die ends the process. The operating system still writes out its page cache, but nothing on disk says so.
func (b *broker) die(out *consensus.Effects) {
	b.fire(out, ruleRestart, restartKilled, consensus.None)
	b.checkpoint(out)
}
