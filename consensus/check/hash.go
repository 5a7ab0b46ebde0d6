package check

import "parley/consensus"

// Sum returns a hash of all state that affects the future reports of the Checker. It is valid only until the first
// report. It omits which node was the first to commit or apply an entry.
func (c *Checker) Sum() uint64 {
	h := uint64(c.restoringNode)
	if c.restoringNode != consensus.None {
		h = mix(h, uint64(c.nodes[c.restoringNode-1].restoredUpTo))
	}
	for i := range c.nodes {
		h = c.nodes[i].addToHash(h)
	}
	leadersHash := uint64(0)
	for term, id := range c.leaderByTerm { // any order: the hashes are added
		leadersHash += mix(1, uint64(term), uint64(id))
	}
	h = mix(h, leadersHash, uint64(c.committedUpTo))
	for i := consensus.Index(1); i <= c.committedUpTo; i++ {
		h = c.committedEntries.get(i).addToHash(h)
	}
	for _, s := range c.commitSteps {
		h = mix(h, uint64(s.upTo), uint64(s.term))
	}
	return c.appliedEntries.addToHash(h, func(a nodeEntry) uint64 { return a.entry.addToHash(0) })
}

// Sum returns a hash of the state, like Checker.Sum.
func (s *Slots) Sum() uint64 {
	h := uint64(0)
	for i := range s.nodes {
		h = s.nodes[i].addToHash(h)
	}
	h = s.decidedValues.addToHash(h, func(v decidedValue) uint64 { return v.withoutBallot().addToHash(0) })
	proposalsHash := uint64(0) // It does not matter which of the two tables holds a proposal.
	s.firstProposals.each(func(i consensus.Index, p proposal) { proposalsHash += p.addToHash(uint64(i)) })
	for key, p := range s.otherProposals { // any order: the hashes are added
		proposalsHash += p.addToHash(uint64(key.index))
	}
	h = mix(h, proposalsHash)
	for i := range s.commandHashes {
		if s.lastSeqByClient[i] > 0 {
			h = mix(h, uint64(i), uint64(s.lastSeqByClient[i]))
			h = s.commandHashes[i].addToHash(h, func(hash uint32) uint64 { return uint64(hash) })
		}
	}
	return h
}

func (n *node) addToHash(h uint64) uint64 {
	h = mix(h, pack(n.baseIndex, n.lastIndex), uint64(n.term)<<2|packFlags(n.isStarting, n.isLeader))
	for _, set := range n.members.Sets() {
		h = mix(h, set[0], set[1])
	}
	h = mix(h, n.votes[0], n.votes[1])
	for i := n.baseIndex + 1; i <= n.lastIndex; i++ {
		h = n.log.get(i).addToHash(h)
	}
	return h
}

func (n *slotNode) addToHash(h uint64) uint64 {
	h = mix(h, uint64(n.globalPromise), pack(n.commitIndex, n.executedUpTo), packFlags(n.isRestoring, n.startCount > 1))
	h = n.log.addToHash(h, func(e entry) uint64 { return e.addToHash(0) })
	h = n.slotPromises.addToHash(h, func(t consensus.Term) uint64 { return uint64(t) })
	return n.executedEarly.addToHash(h, boolToBit)
}

// addToHash omits learnedBy, which affects only the sentence of a violation.
func (p proposal) addToHash(h uint64) uint64 {
	return mix(p.entry.addToHash(h), p.acceptedBy[0], p.acceptedBy[1])
}

// withoutBallot returns the entry without its ballot. Its term is 1, because 0 would mean that the entry is missing.
func (a nodeEntry) withoutBallot() entry {
	return entry{client: a.client, seq: a.seq, hash: a.hash, term: 1}
}

func (e entry) addToHash(h uint64) uint64 {
	return mix(h, pack(uint32(e.term), e.hash), uint64(e.seq)<<8|uint64(e.client))
}

// addToHash adds all values that are not zero to a hash.
func (v *vector[K, T]) addToHash(h uint64, hashOf func(T) uint64) uint64 {
	v.each(func(i K, cell T) { h = mix(h, uint64(i), hashOf(cell)) })
	return h
}

// mix adds numbers to a hash.
func mix(h uint64, numbers ...uint64) uint64 {
	for _, x := range numbers {
		h = consensus.Mix(h*3 ^ x)
	}
	return h
}

// pack puts two numbers into one, which saves a round of mix.
func pack[N ~uint32](high, low N) uint64 { return uint64(high)<<32 | uint64(low) }

// packFlags puts two flags into the lowest two bits.
func packFlags(high, low bool) uint64 { return boolToBit(high)<<1 | boolToBit(low) }

func boolToBit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
