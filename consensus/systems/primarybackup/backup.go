package primarybackup

import "parley/consensus"

// handleReplicate handles entries or a heartbeat from a node that claims to be the primary.
func (n *Node) handleReplicate(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if m.Term < n.term && n.role != Candidate {
		n.fireRule(out, ruleLaterWins, laterIgnored, m.From, uint32(m.Term))
		return
	}
	if n.role == Primary {
		n.fireRule(out, ruleLaterWins, laterYields, m.From, uint32(m.Term))
	}
	n.stepDown(m.From, out)
	n.setTerm(out, m.Term)
	n.lastContact = n.now
	n.resetViewChangeTimer(out)
	reply := consensus.Message{From: n.id, To: m.From, Kind: KindReplicateReply, Term: m.Term}
	if body.index > n.matchIndex+1 {
		n.fireRule(out, ruleReplicate, replicateGap, m.From, uint32(n.matchIndex)+1)
		reply.Flags = consensus.FlagReply | consensus.FlagNo
	} else {
		n.acceptEntries(m.From, body, out)
		reply.Flags = consensus.FlagReply | consensus.FlagYes
	}
	out.Send(reply, (&messageBody{index: n.matchIndex, sentAt: body.sentAt}).appendTo(out.Buffer()))
}

// acceptEntries makes the log equal to the primary's. It removes the node's entries from the first difference on, and
// appends those of the message. A backup applies entries at once.
func (n *Node) acceptEntries(primary consensus.NodeID, body *messageBody, out *consensus.Effects) {
	firstAppended := consensus.Index(0)
	for offset := range body.entries {
		index := body.index + consensus.Index(offset)
		e := &body.entries[offset]
		if index <= n.matchIndex {
			continue
		}

		if index <= n.lastIndex() && !isSameEntry(&n.log[index-1], e) {
			n.discardFrom(primary, index, out)
		}
		if index > n.lastIndex() {
			n.addEntry(out, *e)
			if firstAppended == 0 {
				firstAppended = index
			}
		}
		n.matchIndex = index
	}

	// An entry of this view beyond the primary's last index is newer than the message. A restart resets matchIndex, so
	// that alone does not reveal a delayed message.
	if n.matchIndex == body.primaryLastIndex && n.lastIndex() > n.matchIndex && n.log[n.matchIndex].Term != n.term {
		n.discardFrom(primary, body.primaryLastIndex+1, out)
	}

	switch {
	case firstAppended > 0 && firstAppended == n.matchIndex:
		n.fireRule(out, ruleReplicate, replicateOne, primary, uint32(firstAppended))
	case firstAppended > 0:
		n.fireRule(out, ruleReplicate, replicateMany, primary, uint32(firstAppended), uint32(n.matchIndex))
	}
	n.applyUpTo(n.lastIndex(), out)
}

func isSameEntry(a, b *consensus.Entry) bool {
	return a.Term == b.Term && a.Client == b.Client && a.Seq == b.Seq
}

// discardFrom removes the entries from index i on, because the primary does not have them.
func (n *Node) discardFrom(primary consensus.NodeID, i consensus.Index, out *consensus.Effects) {
	outcome := discardOne
	if i < n.lastIndex() {
		outcome = discardMany
	}
	n.fireRule(out, ruleDiscard, outcome, primary, uint32(i), uint32(n.lastIndex()))
	n.truncateLogFrom(out, i)
}
