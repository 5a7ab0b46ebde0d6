package hdfs

import "parley/consensus"

// takeOver begins the transition from standby to active. See continueAfter for its steps.
func (n *nameNode) takeOver(out *consensus.Effects) {
	out.CancelTimer(rollTimer)
	out.CancelTimer(tailTimer)
	out.SetRole(&n.role, Recovering)
	n.promisers, n.segment = consensus.NodeSet{}, segment{}
	n.fire(out, ruleTakeOver, takeOverBegins, consensus.None)
	n.resetChannels(out)
	n.callAll(message{kind: kindGetState}, out)
}

func (n *nameNode) proposeEpoch(states []message, out *consensus.Effects) {
	var promised consensus.Term
	for i := range states {
		promised = max(promised, states[i].epoch)
	}
	n.setEpoch(promised+1, out)
	n.fire(out, ruleTakeOver, takeOverProposes, consensus.None)
	n.callAll(message{kind: kindNewEpoch}, out)
}

// prepareRecovery asks about the newest segment. A majority had finalized all earlier ones before that one was started.
func (n *nameNode) prepareRecovery(promises []message, out *consensus.Effects) {
	var newest txid
	for i := range promises {
		newest = max(newest, promises[i].segment.first)
	}
	if newest == 0 {
		n.startSegment(out)
		return
	}
	n.callAll(message{kind: kindPrepare, segment: segment{first: newest}}, out)
}

func (n *nameNode) chooseCopy(prepare *quorumCall, out *consensus.Effects) {
	best, outcome := &prepare.responses[0], copyChosen
	for i := range prepare.responses {
		switch other := &prepare.responses[i]; {
		case !hasBetterCopy(other, best):
		case n.rulesOff.Has(ruleBestCopy) && best.segment.length() > 0:
			outcome = copyOff
		default:
			best = other
		}
	}
	if n.segment = best.segment; n.segment.length() == 0 {
		n.fire(out, ruleBestCopy, copyAbsent, consensus.None, uint32(prepare.segment.first))
		n.requestEdits(out)
		return
	}
	n.fire(out, ruleBestCopy, outcome, best.from, uint32(n.segment.first), uint32(n.segment.last))
	n.callAll(message{kind: kindAccept, segment: n.segment, source: best.from}, out)
}

// hasBetterCopy compares two responses to prepareRecovery. Length comes last: a longer copy may have edits that an earlier
// recovery has already decided to drop.
func hasBetterCopy(a, b *message) bool {
	epochA := max(a.writerEpoch, a.segment.acceptedIn)
	epochB := max(b.writerEpoch, b.segment.acceptedIn)
	switch {
	case a.segment.length() == 0 || b.segment.isFinalized:
		return false
	case b.segment.length() == 0 || a.segment.isFinalized:
		return true
	case epochA != epochB:
		return epochA > epochB
	}
	return a.segment.last > b.segment.last
}

// requestEdits asks for the finalized edits that the NameNode lacks.
func (n *nameNode) requestEdits(out *consensus.Effects) {
	n.callAll(message{kind: kindManifest, segment: segment{first: n.applied + 1}}, out)
}

// loadEdits applies the longest response. Any journal can have holes, so there may be more to read afterward.
func (n *nameNode) loadEdits(manifests []message, out *consensus.Effects) {
	longest := &manifests[0]
	for i := range manifests {
		if len(manifests[i].edits) > len(longest.edits) {
			longest = &manifests[i]
		}
	}
	if len(longest.edits) > 0 {
		n.fire(out, ruleTail, onlyOutcome, longest.from, uint32(longest.segment.first), uint32(longest.segment.last))
		n.appendEdits(longest.edits, out)
		n.applyLog(out)
	}
	switch {
	case len(longest.edits) > 0 && n.applied != n.segment.last:
		n.requestEdits(out)
	case n.role == Recovering:
		n.startSegment(out)
	}
}
