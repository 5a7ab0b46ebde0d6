package raft

import (
	"slices"

	"parley/consensus"
)

// writesInParallel reports whether the server is a leader that sends entries while it writes them.
func (r *Raft) writesInParallel() bool {
	return r.opt.parallelWrite && r.role == Leader && !r.rulesOff.Has(rulePersist)
}

// startParallelWrite: a leader may send an entry before it is on its own disk, but must not count its own copy until
// then. A majority of followers can even commit the entry without the leader (thesis 10.2.1). The result reports whether
// the messages of this step leave at once. If the term changed, they wait until the term and the vote are durable.
func (r *Raft) startParallelWrite(termChanged bool, out *consensus.Effects) bool {
	r.unsyncedWrites = append(r.unsyncedWrites, position{r.log.lastIndex(), r.term})
	out.Confirm, out.AsyncWrite = true, !termChanged
	if out.AsyncWrite {
		r.fire(out, ruleParallelWrite, parallelSent, consensus.None, uint32(r.log.lastIndex()))
	}
	return out.AsyncWrite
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
		r.fire(out, ruleParallelWrite, parallelDurable, consensus.None, uint32(durable.index))
		r.advanceCommit(out)
	}
}
