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
		n := &c.nodes[i]
		h = mix(h, uint64(n.baseIndex)<<32|uint64(n.lastIndex), uint64(n.term)<<2|boolToBit(n.starting)<<1|boolToBit(n.isLeader))
		for _, set := range n.members.Sets() {
			h = mix(h, set[0], set[1])
		}
		h = mix(h, n.votes[0], n.votes[1])
		for k := n.baseIndex + 1; k <= n.lastIndex; k++ {
			h = n.log.get(k).addToHash(h)
		}
	}
	leadersHash := uint64(0)
	for term, id := range c.leaderByTerm { // Addition makes the order of the map irrelevant.
		leadersHash += mix(1, uint64(term), uint64(id))
	}
	h = mix(h, leadersHash, uint64(c.committedUpTo))
	for i := uint32(1); i <= c.committedUpTo; i++ {
		h = c.committed.get(i).addToHash(h)
	}
	for _, s := range c.commitSteps {
		h = mix(h, uint64(s.upTo), uint64(s.term))
	}
	return c.applied.addToHash(h, func(a nodeEntry) uint64 { return a.entry.addToHash(0) })
}

// Sum returns a hash of the state, like Checker.Sum.
func (s *Slots) Sum() uint64 {
	h := uint64(0)
	hashValue := func(a nodeEntry) uint64 { return a.withoutBallot().addToHash(0) }
	for i := range s.nodes {
		n := &s.nodes[i]
		h = mix(h, uint64(n.globalPromise), uint64(n.commitIndex)<<32|uint64(n.executedUpTo), boolToBit(n.restoring)<<1|boolToBit(n.startCount > 1))
		h = n.log.addToHash(h, func(e entry) uint64 { return e.addToHash(0) })
		h = n.slotPromises.addToHash(h, func(t consensus.Term) uint64 { return uint64(t) })
		h = n.executedEarly.addToHash(h, boolToBit)
	}
	h = s.chosen.addToHash(h, hashValue)
	ballotsHash := uint64(0) // It does not matter which of the two tables holds a ballot.
	s.firstBallots.each(func(i uint32, a nodeEntry) { ballotsHash += mix(a.entry.addToHash(0), uint64(i)) })
	for pos, a := range s.otherBallots { // Addition makes the order of the map irrelevant.
		ballotsHash += mix(a.entry.addToHash(0), uint64(pos.index))
	}
	h = mix(h, ballotsHash)
	for i := range s.commandHashes {
		if s.lastRequest[i] > 0 {
			h = mix(h, uint64(i), uint64(s.lastRequest[i]))
			h = s.commandHashes[i].addToHash(h, func(hash uint32) uint64 { return uint64(hash) })
		}
	}
	return h
}

// withoutBallot returns the entry without its ballot. Its term is 1, because 0 would mean that the entry is missing.
func (a nodeEntry) withoutBallot() entry {
	return entry{client: a.client, seq: a.seq, hash: a.hash, term: 1}
}

func (e entry) addToHash(h uint64) uint64 {
	return mix(h, uint64(e.term)<<32|uint64(e.hash), uint64(e.seq)<<8|uint64(e.client))
}

// addToHash adds all values that are not zero to a hash.
func (v *vector[T]) addToHash(h uint64, hashOf func(T) uint64) uint64 {
	v.each(func(i uint32, cell T) { h = mix(h, uint64(i), hashOf(cell)) })
	return h
}

// mix adds numbers to a hash.
func mix(h uint64, numbers ...uint64) uint64 {
	for _, x := range numbers {
		h = consensus.Mix(h*3 ^ x)
	}
	return h
}

func boolToBit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
