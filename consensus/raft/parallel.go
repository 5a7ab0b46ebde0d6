package raft

import (
	"slices"

	"parley/consensus"
)

// unsyncedWrite is a leader's write that is not durable yet.
type unsyncedWrite struct {
	position // the end of the log that it holds
	beganAt  consensus.Time
}

// writesInBackground reports whether the server is a leader that keeps working while its disk writes.
func (r *Raft) writesInBackground() bool {
	return (r.opt.parallelWrite || r.opt.heartbeatThread) && r.role == Leader && !r.rulesOff.Has(rulePersist)
}

// isStalled reports whether the leader's disk keeps it from sending. In etcd, one loop sends a batch, writes it, and
// only then ticks or takes the next batch. A wait of less than a heartbeat interval is ignored here.
func (r *Raft) isStalled() bool {
	return r.opt.heartbeatsWait && len(r.unsyncedWrites) > 0 && r.now-r.diskBusySince >= r.opt.heartbeat
}

// lastSendable returns the last index that the leader may send now. In hashicorp/raft, the threads that replicate
// read entries from the disk, while those that send heartbeats never touch it.
func (r *Raft) lastSendable() consensus.Index {
	switch {
	case r.isStalled():
		return 0
	case r.opt.heartbeatThread && r.writesInBackground():
		return r.progress[r.id].match
	}
	return r.log.lastIndex()
}

// queueBehindSlowWrite: the host overlaps writes, but etcd and hashicorp/raft make one at a time. So once a write has taken
// a heartbeat interval, later records wait until the disk is idle, and then go into one write.
func (r *Raft) queueBehindSlowWrite(termChanged bool, out *consensus.Effects) {
	isBusy := len(r.unsyncedWrites) > 0
	isSlow := isBusy && (len(r.queuedWrite) > 0 || r.now-r.unsyncedWrites[0].beganAt >= r.opt.heartbeat)
	mayQueue := (r.opt.heartbeatsWait || r.opt.heartbeatThread) && r.writesInBackground() && !termChanged

	switch {
	case out.Replace: // it includes the queued records
		r.queuedWrite = nil
	case isSlow && (mayQueue || len(out.Write) == 0):
		r.queuedWrite = append(r.queuedWrite, out.Write...)
		out.Write = out.Write[:0]
	default:
		out.Write = slices.Insert(out.Write, 0, r.queuedWrite...)
		r.queuedWrite = nil
	}
}

// startBackgroundWrite: a leader may send an entry before it is on its own disk, but must not count its own copy until
// then. A majority of followers can even commit the entry without the leader (thesis 10.2.1). The result reports whether
// the messages of this step leave at once. If the term changed, they wait until the term and the vote are durable.
func (r *Raft) startBackgroundWrite(termChanged bool, out *consensus.Effects) bool {
	if r.opt.heartbeatsWait && len(r.unsyncedWrites) == 0 {
		r.diskBusySince = r.now
	}
	r.unsyncedWrites = append(r.unsyncedWrites, unsyncedWrite{position{r.log.lastIndex(), r.term}, r.now})
	out.Confirm, out.AsyncWrite = true, !termChanged

	if out.AsyncWrite && r.opt.heartbeatThread {
		r.fire(out, ruleHeartbeatThread, threadWrites, consensus.None, uint32(r.log.lastIndex()))
	} else if out.AsyncWrite {
		r.fire(out, ruleParallelWrite, parallelSent, consensus.None, uint32(r.log.lastIndex()))
	}
	return out.AsyncWrite
}

// finishWrite handles the end of the oldest write, and sends what has waited for it.
func (r *Raft) finishWrite(out *consensus.Effects) {
	wasStalled := r.isStalled()
	if r.opt.heartbeatsWait {
		r.diskBusySince = r.now
	}
	r.countOwnCopy(out)

	if r.role != Leader {
		return
	}
	if wasStalled {
		r.sendHeartbeats(out)
	}
	if wasStalled || r.opt.heartbeatThread {
		r.replicateAll(out)
	}
}

// countOwnCopy: the leader counts itself for the entries of a write when that write is durable.
func (r *Raft) countOwnCopy(out *consensus.Effects) {
	if len(r.unsyncedWrites) == 0 {
		return
	}
	durable := r.unsyncedWrites[0]
	r.unsyncedWrites = slices.Delete(r.unsyncedWrites, 0, 1)
	if r.role == Leader && durable.term == r.term && durable.index > r.progress[r.id].match {
		r.progress[r.id].match = durable.index
		if r.opt.heartbeatThread {
			r.fire(out, ruleHeartbeatThread, threadDurable, consensus.None, uint32(durable.index))
		} else {
			r.fire(out, ruleParallelWrite, parallelDurable, consensus.None, uint32(durable.index))
		}
		r.advanceCommit(out)
	}
}
