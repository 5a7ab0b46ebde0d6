package raft

import (
	"parley/consensus"
	"parley/internal/threshold"
)

// The leader's side of InstallSnapshot (§7; Figure 13).

// retentionTimeouts is the number of election timeouts after which a leader stops keeping entries for a silent follower.
// Without a limit, one dead follower would prevent compaction forever. It is generous because a follower is also silent
// while it writes the snapshot to its disk.
const retentionTimeouts = 10

// retainedMax bounds the entries that are kept for a follower. One that is slower than the clients never catches up.
const retainedMax = 10_000

// retainEntries: a leader keeps the entries that a follower needs after its snapshot, until that follower has caught
// up. Otherwise a follower whose snapshot takes longer than the interval between compactions needs one snapshot after
// another. The result is the index up to which the log may be compacted, at most wanted.
func (r *Raft) retainEntries(wanted consensus.Index, out *consensus.Effects) consensus.Index {
	base := wanted
	for id := range r.progress {
		p := &r.progress[id]
		firstNeeded := p.next
		if p.snapshot != nil {
			firstNeeded = p.snapshot.index + 1
		}
		isAtRisk := r.log.base < firstNeeded && firstNeeded <= wanted && int(wanted-firstNeeded) < threshold.Of(retainedMax, 4)
		if !p.isCatchingUp || !isAtRisk || r.now-p.repliedAt > retentionTimeouts*r.opt.electionMax {
			continue
		}
		outcome := retainOff
		if !r.rulesOff.Has(ruleRetain) {
			outcome, base = retainKept, min(base, firstNeeded-1)
		}
		r.fire(out, ruleRetain, outcome, consensus.NodeID(id), uint32(firstNeeded), uint32(wanted))
	}
	return base
}

// probeAfterCompaction: a leader puts the followers that may need the removed entries into the probe
// state. So only a follower that answers a probe gets a snapshot.
func (r *Raft) probeAfterCompaction(out *consensus.Effects) {
	if r.role != Leader {
		return
	}
	for _, peer := range r.config().peers {
		if p := &r.progress[peer]; p.next <= r.log.base && p.snapshot == nil {
			p.becomeProbe(r.log.base + 1)
			r.noteProgress(out, peer)
		}
	}
}

// beginSnapshot: a leader that no longer has the next entry of a follower sends its snapshot. It returns how many
// messages it has sent: none if the follower is getting a snapshot already.
func (r *Raft) beginSnapshot(peer consensus.NodeID, lastEncoded *batch, out *consensus.Effects) (messages int) {
	p := &r.progress[peer]
	if p.snapshot != nil {
		return 0
	}
	s := r.snapshot
	p.becomeProbe(p.next)
	p.snapshot, p.isCatchingUp, p.repliedAt = &s, true, r.now
	r.fire(out, ruleInstall, installBegins, peer, uint32(p.next), uint32(s.index), uint32(len(s.data)))
	r.sendChunk(peer, lastEncoded, out)
	return 1
}

// sendChunk sends the next chunk of a snapshot. Each heartbeat repeats it until the follower has answered.
// lastEncoded identifies the AppendEntries whose encoding sendAppend can reuse for the next follower. Only the latest
// message can be reused, so sending a chunk clears it.
func (r *Raft) sendChunk(peer consensus.NodeID, lastEncoded *batch, out *consensus.Effects) {
	p := &r.progress[peer]
	rest := p.snapshot.data[p.snapshotOffset:]
	request := installRequest{
		lastIncluded: p.snapshot.position, offset: p.snapshotOffset, totalSize: uint32(len(p.snapshot.data)), round: r.round,
		data: rest[:min(len(rest), r.opt.chunkSize)],
	}
	r.send(out, peer, KindInstallSnapshot, consensus.FlagPayload, request.append(out.Buffer()))
	*lastEncoded = batch{}
}

// handleInstallReply handles the reply to an InstallSnapshot.
func (r *Raft) handleInstallReply(peer consensus.NodeID, reply *installReply, out *consensus.Effects) {
	var lastEncoded batch // empty: this step has encoded no AppendEntries
	p := &r.progress[peer]
	isCurrentSnapshot := p.snapshot != nil && reply.index == p.snapshot.index
	switch {
	case reply.index > r.log.lastIndex():
		r.fire(out, ruleMalformed, onlyOutcome, peer)
	case reply.receivedBytes == receivedAll:
		r.advanceMatch(peer, reply.index, out)
	case !isCurrentSnapshot || reply.receivedBytes == p.snapshotOffset || reply.receivedBytes >= uint32(len(p.snapshot.data)):
		r.fire(out, ruleStaleReply, staleChunk, peer)
	case reply.receivedBytes == 0: // the follower has restarted, and there may be a newer snapshot
		p.snapshot = nil
		r.beginSnapshot(peer, &lastEncoded, out)
	default:
		p.snapshotOffset = reply.receivedBytes
		r.fire(out, ruleInstall, installNextChunk, peer, p.snapshotOffset)
		r.sendChunk(peer, &lastEncoded, out)
	}
}

// The follower's side.

// incomingSnapshot holds the chunks of a snapshot that a follower has received so far.
type incomingSnapshot struct {
	term  consensus.Term  // the term of the leader that sends the chunks
	index consensus.Index // lastIncludedIndex
	data  []byte
}

// handleInstallSnapshot replies to an InstallSnapshot (Figure 13, receiver implementation).
func (r *Raft) handleInstallSnapshot(m *consensus.Message, request *installRequest, out *consensus.Effects) {
	if m.Term < r.term {
		r.fire(out, ruleTermStale, staleSnapshot, m.From, uint32(m.Term))
		r.sendInstallReply(m.From, installReply{}, out) // the sender needs only the newer term
		return
	}
	if !r.acceptLeader(m, out) {
		return
	}
	last := request.lastIncluded
	reply := installReply{index: last.index, receivedBytes: receivedAll, round: request.round}
	if last.index <= r.commit || r.log.term(last.index) == last.term { // Figure 13, receiver step 6
		r.fire(out, ruleInstall, installAlreadyHave, m.From, uint32(last.index))
		r.followCommit(m.From, last.index, last.index, out)
	} else if isComplete := r.storeChunk(m.From, request, out); !isComplete {
		reply.receivedBytes = uint32(len(r.incomingSnapshot.data))
	} else if isValid := r.installSnapshot(m.From, out); !isValid {
		r.fire(out, ruleMalformed, onlyOutcome, m.From)
		return
	}
	r.sendInstallReply(m.From, reply, out)
}

// sendInstallReply sends a reply. A reply without an index is a rejection.
func (r *Raft) sendInstallReply(leader consensus.NodeID, reply installReply, out *consensus.Effects) {
	r.send(out, leader, KindInstallSnapshotReply, replyFlags(reply.index != 0), reply.append(out.Buffer()))
}

// storeChunk keeps a chunk if it is the next one, and reports whether the snapshot is complete
// (Figure 13, receiver steps 2 to 4).
func (r *Raft) storeChunk(leader consensus.NodeID, request *installRequest, out *consensus.Effects) bool {
	incoming := &r.incomingSnapshot
	if incoming.term != r.term || incoming.index != request.lastIncluded.index {
		*incoming = incomingSnapshot{term: r.term, index: request.lastIncluded.index}
	}
	if int(request.offset) == len(incoming.data) {
		incoming.data = append(incoming.data, request.data...)
	}
	if len(incoming.data) >= int(request.totalSize) {
		return true
	}
	r.fire(out, ruleInstall, installChunk, leader, uint32(len(incoming.data)), request.totalSize)
	return false
}

// installSnapshot: the follower discards its log, and takes state and configuration from the snapshot
// (Figure 13, receiver steps 7 and 8). It returns false if the snapshot is invalid.
func (r *Raft) installSnapshot(leader consensus.NodeID, out *consensus.Effects) bool {
	s := snapshotOf(r.incomingSnapshot.data)
	index := r.incomingSnapshot.index
	r.incomingSnapshot = incomingSnapshot{}

	firstUncommitted := r.commit + 1
	oldConfig := r.config()
	if s.index != index || s.term > r.term || !r.restoreSnapshot(s) {
		return false
	}

	// The snapshot has replaced the log, so the records on the disk are out of date.
	r.rewriteDisk(out)
	r.fire(out, ruleInstall, installDone, leader, uint32(s.index))
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(firstUncommitted)})
	r.noteCompacted(out)
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	if c := r.config(); c.index > 0 || oldConfig.index > 0 {
		out.NoteMembers(&c.Membership, c.index)
	}
	return true
}
