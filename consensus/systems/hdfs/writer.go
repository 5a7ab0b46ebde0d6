package hdfs

import (
	"slices"

	"parley/consensus"
)

func (n *nameNode) handleRequest(r consensus.Request, out *consensus.Effects) {
	reply := consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone, Leader: n.id}
	supersedes := func(e consensus.Entry) bool { return e.Client == r.Client && e.Seq >= r.Seq }
	switch lastSeq := n.retryCache.LastSeq(r.Client); {
	case !r.Valid():
		n.fire(out, ruleIgnore, onlyOutcome, r.Client)
	case n.role != Active:
		n.turnAway(r, out)
	case n.machineInfo != nil && n.machineInfo.IsRead(string(r.Command)):
		n.fire(out, ruleRead, onlyOutcome, r.Client, r.Seq, uint32(n.applied))
		out.Respond(reply, out.Metered(n.machine).Apply(r.Command))
	case r.Seq == lastSeq:
		n.fire(out, ruleRetryCache, onlyOutcome, r.Client, r.Seq)
		result, _ := n.retryCache.Apply(n.machine, r) // only looks up the stored response
		out.Respond(reply, result)
	case r.Seq < lastSeq, slices.ContainsFunc(n.log[n.applied:], supersedes), slices.ContainsFunc(n.waiting, supersedes):
		// The response is still to come, or the client has moved on.
	case len(n.waiting) >= segmentMax:
		reply.Status = consensus.StatusBusy
		out.Respond(reply, nil)
	default:
		n.enqueue(r)
	}
}

func (n *nameNode) enqueue(r consensus.Request) {
	n.waiting = append(n.waiting, consensus.Entry{Term: n.epoch, Client: r.Client, Seq: r.Seq, Command: slices.Clone(r.Command)})
}

// writeNext ends the segment, or writes the edits that have arrived during the last call.
func (n *nameNode) writeNext(out *consensus.Effects) {
	switch room := segmentMax - 1 - n.segment.length(); {
	case n.shouldRoll || n.hasLostLock || room == 0:
		n.fire(out, ruleRoll, rollBegins, consensus.None, uint32(n.segment.first))
		n.writeMarker(consensus.SeqSegmentEnd, out)
	case len(n.waiting) > 0:
		count := min(len(n.waiting), room)
		n.write(n.waiting[:count], out)
		n.waiting = n.waiting[count:]
	}
}

func (n *nameNode) startSegment(out *consensus.Effects) {
	n.segment = segment{first: n.applied + 1, last: n.applied, author: n.epoch}
	n.callAll(message{kind: kindStart, segment: n.segment}, out)
}

func (n *nameNode) finalizeSegment(out *consensus.Effects) {
	n.callAll(message{kind: kindFinalize, segment: n.segment}, out)
}

func (n *nameNode) writeMarker(seq uint32, out *consensus.Effects) {
	n.write([]consensus.Entry{{Term: n.epoch, Seq: seq}}, out)
}

func (n *nameNode) write(edits []consensus.Entry, out *consensus.Effects) {
	n.appendEdits(edits, out)
	n.segment.last = txid(len(n.log))
	n.fire(out, ruleJournal, journalSends, consensus.None, uint32(n.applied+1), uint32(n.segment.last))
	n.callAll(message{kind: kindJournal, segment: n.segment, edits: edits}, out)
}

// commit applies the edits that a majority has just stored.
func (n *nameNode) commit(out *consensus.Effects) {
	n.fire(out, ruleJournal, journalCommits, consensus.None, uint32(n.applied+1), uint32(n.segment.last))
	n.applyLog(out)
	switch last := n.log[n.applied-1]; {
	case n.role == Recovering:
		out.SetRole(&n.role, Active)
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: n.id})
		n.fire(out, ruleTakeOver, takeOverEnds, consensus.None)
	case last.Client != consensus.None:
	case last.Seq == consensus.SeqSegmentEnd:
		n.finalizeSegment(out)
	default: // One roll serves all requests that arrived during it, so that they cannot starve the clients.
		n.shouldRoll = false
	}
}

func (n *nameNode) appendEdits(edits []consensus.Entry, out *consensus.Effects) {
	const overheadBytes = 40
	for i := range edits {
		n.log = append(n.log, edits[i])
		n.logBytes += overheadBytes + len(edits[i].Command)
		out.NoteEntry(consensus.NoteEntry, txid(len(n.log)), &edits[i])
	}
}

// applyLog applies the rest of the log. An active NameNode also responds to the clients.
func (n *nameNode) applyLog(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(len(n.log))})
	for int(n.applied) < len(n.log) {
		e := &n.log[n.applied]
		n.applied++
		out.NoteEntry(consensus.NoteApply, n.applied, e)
		if e.Client == consensus.None {
			continue
		}
		result, _ := n.retryCache.Apply(out.Metered(n.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
		if n.role == Active && e.Client.IsClient() {
			out.Respond(consensus.Reply{Client: e.Client, Seq: e.Seq, Status: consensus.StatusDone, Leader: n.id}, result)
		}
	}
}
