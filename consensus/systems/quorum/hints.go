package quorum

import (
	"slices"

	"parley/consensus"
)

// hint is a write that this node has coordinated, with the replicas that have not acknowledged it.
type hint struct {
	write
	replicas consensus.NodeSet
	// isRecent is set in node.awaited if the write began while ackTimer was running, so that it waits for another period.
	isRecent bool
}

// hints is a list of hints, ascending by timestamp.
type hints []hint

// find returns the hint for a write, or nil.
func (list hints) find(w *write) *hint {
	for i := range list {
		if list[i].timestamp == w.timestamp && list[i].key == w.key {
			return &list[i]
		}
	}
	return nil
}

// prune removes the hints that no replica needs.
func (list *hints) prune() {
	*list = slices.DeleteFunc(*list, func(h hint) bool { return h.replicas.Len() == 0 })
}

// awaitAcks follows a new write until every replica has it or has a hint, which can be long after the response.
func (n *node) awaitAcks(w *write, out *consensus.Effects) {
	n.storeHints(w, n.down, hintForDown, out)
	if up := n.peers().Minus(n.down); up.Len() > 0 {
		n.awaited = append(n.awaited, hint{*w, up, n.isRunning[ackTimer]})
		w.noteHint(consensus.None, 0, out)
	}
}

// expireAcks turns the writes that have waited for a whole request timeout into hints, whether or not they reached W.
func (n *node) expireAcks(out *consensus.Effects) {
	for i := range n.awaited {
		h := &n.awaited[i]
		if h.isRecent {
			h.isRecent = false
			continue
		}
		if n.option(optHintedHandoff) == 1 {
			n.storeHints(&h.write, h.replicas, hintForSilent, out)
		}
		h.replicas = consensus.NodeSet{}
		h.noteHint(consensus.None, consensus.HintRemoved, out)
	}
	n.awaited.prune()
}

// storeHints stores a write for some replicas. Of several writes to a key, a replica would keep only the newest, so only that
// one needs a hint. This bounds the hints by the size of the data.
func (n *node) storeHints(w *write, replicas consensus.NodeSet, outcome uint8, out *consensus.Effects) {
	for _, id := range replicas.Members() {
		i := slices.IndexFunc(n.hints, func(h hint) bool { return h.key == w.key && h.replicas.Has(id) })
		if i >= 0 && n.hints[i].timestamp > w.timestamp {
			continue
		}
		if i >= 0 {
			n.hints[i].noteHint(id, consensus.HintRemoved, out)
		}
		n.putHint(w, id)
		n.writeRecord(recordHint, body{client: id, value: *w}, out)
		out.Fire(ruleStoreHint, outcome, w.Client, w.timestamp, uint32(id), w.Seq)
		w.noteHint(id, 0, out)
	}
}

// putHint replaces a replica's hint for the key of w. If w has no timestamp, it only removes that hint.
func (n *node) putHint(w *write, replica consensus.NodeID) {
	olderCount := 0
	for i := range n.hints {
		if n.hints[i].key == w.key {
			n.hints[i].replicas.Remove(replica)
		}
		if n.hints[i].timestamp < w.timestamp {
			olderCount++
		}
	}
	if h := n.hints.find(w); h != nil {
		h.replicas.Add(replica)
	} else if w.timestamp != 0 {
		n.hints = slices.Insert(n.hints, olderCount, hint{write: *w, replicas: consensus.SetOf(replica)})
	}
	n.hints.prune()
}

// hasHintsToSend reports whether a hint waits for a replica that is not known to be down.
func (n *node) hasHintsToSend() bool {
	return slices.ContainsFunc(n.hints, func(h hint) bool { return h.replicas.Minus(n.down).Len() > 0 })
}

// sendHints sends those hints. The messages name no request, so their acks cannot count toward W.
func (n *node) sendHints(out *consensus.Effects) {
	for _, h := range n.hints {
		for _, to := range h.replicas.Minus(n.down).Members() {
			out.Fire(ruleHandOff, hintSent, h.Client, h.timestamp, uint32(to), h.Seq)
			n.send(to, kindHint, consensus.FlagPayload, body{value: h.write}, out)
		}
	}
}

// settleHint records that a replica has acknowledged a write. It reports whether that removed a hint from the disk.
func (n *node) settleHint(w *write, replica consensus.NodeID, out *consensus.Effects) bool {
	if h := n.awaited.find(w); h != nil {
		h.replicas.Remove(replica)
		if h.replicas.Len() == 0 {
			h.noteHint(consensus.None, consensus.HintRemoved, out)
			n.awaited.prune()
		}
	}
	h := n.hints.find(w)
	if h == nil || !h.replicas.Has(replica) {
		return false
	}
	out.Fire(ruleHandOff, hintDeleted, h.Client, h.timestamp, uint32(replica), h.Seq)
	h.noteHint(replica, consensus.HintRemoved, out)
	none := write{key: w.key}
	n.putHint(&none, replica)
	n.writeRecord(recordHint, body{client: replica, value: none}, out)
	return true
}

func (w *write) noteHint(replica consensus.NodeID, sub uint8, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteHint, Sub: sub, Term: w.timestamp, A: uint32(replica), Peer: w.Client, B: w.Seq})
}
