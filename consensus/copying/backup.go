package copying

import "parley/consensus"

// handleCopy handles a copy from a node that claims to be the primary.
func (n *Node) handleCopy(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if m.Term < n.takeover && n.role != Candidate {
		n.fire(out, ruleLater, laterIgnored, m.From, uint32(m.Term))
		return
	}
	if n.role == Primary {
		n.fire(out, ruleLater, laterYields, m.From, uint32(m.Term))
	}
	n.stepDown(m.From, out)
	n.setTakeover(out, m.Term)
	n.lastContact = n.now
	n.resetTakeoverTimer(out)
	reply := consensus.Message{From: n.id, To: m.From, Kind: KindCopyReply, Term: m.Term}
	if body.index > n.matched+1 {
		n.fire(out, ruleCopy, copyGap, m.From, uint32(n.matched)+1)
		reply.Flags = consensus.FlagReply | consensus.FlagNo
	} else {
		n.acceptEntries(m.From, body, out)
		n.raiseWatermark(min(body.watermark, n.matched), out)
		reply.Flags = consensus.FlagReply | consensus.FlagYes
	}
	out.Send(reply, (&messageBody{index: n.matched, sent: body.sent}).append(out.Buffer()))
}

// acceptEntries makes the log the same as the primary's: it compares the entries from the beginning,
// removes its own from the first difference on, and appends the primary's.
func (n *Node) acceptEntries(primary consensus.NodeID, body *messageBody, out *consensus.Effects) {
	first := consensus.Index(0) // the index of the first entry that is appended
	for k := range body.entries {
		i, e := body.index+consensus.Index(k), &body.entries[k]
		if i <= n.matched {
			continue
		}
		if i <= n.lastIndex() {
			if own := &n.log[i-1]; own.Term != e.Term || own.Client != e.Client || own.Seq != e.Seq {
				n.discard(primary, i, out)
			}
		}
		if i > n.lastIndex() {
			n.addEntry(out, *e)
			if first == 0 {
				first = i
			}
		}
		n.matched = i
	}
	if n.matched == body.last && n.lastIndex() > body.last {
		n.discard(primary, body.last+1, out)
	}
	switch {
	case first > 0 && first == n.matched:
		n.fire(out, ruleCopy, copyOne, primary, uint32(first))
	case first > 0:
		n.fire(out, ruleCopy, copyMany, primary, uint32(first), uint32(n.matched))
	}
	n.applyTo(n.lastIndex(), out)
}

// discard removes the entries from index i on, because the primary does not have them.
func (n *Node) discard(primary consensus.NodeID, i consensus.Index, out *consensus.Effects) {
	outcome := discardOne
	if i < n.lastIndex() {
		outcome = discardMany
	}
	n.fire(out, ruleDiscard, outcome, primary, uint32(i), uint32(n.lastIndex()))
	n.removeFrom(out, i)
}
