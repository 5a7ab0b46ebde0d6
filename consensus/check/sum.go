package check

import "parley/consensus"

// Sum returns a hash of everything that decides what the Checker will report, as long as it has reported
// nothing. It leaves out which node was the first to commit or apply an entry.
func (c *Checker) Sum() uint64 {
	h := uint64(c.restoring)
	if c.restoring != consensus.None {
		h = mix(h, uint64(c.nodes[c.restoring-1].restoredUpTo))
	}
	for i := range c.nodes {
		n := &c.nodes[i]
		h = mix(h, uint64(n.base)<<32|uint64(n.last), uint64(n.term)<<2|bit(n.starting)<<1|bit(n.leads))
		for _, set := range n.members.Sets() {
			h = mix(h, set[0], set[1])
		}
		h = mix(h, n.votes[0], n.votes[1])
		for k := n.base + 1; k <= n.last; k++ {
			h = n.log.get(k).sum(h)
		}
	}
	leaders := uint64(0)
	for term, id := range c.elected { // in any order: the sum is the same
		leaders += mix(1, uint64(term), uint64(id))
	}
	h = mix(h, leaders, uint64(c.committedUpTo))
	for i := uint32(1); i <= c.committedUpTo; i++ {
		h = c.committed.get(i).sum(h)
	}
	for _, s := range c.commitSteps {
		h = mix(h, uint64(s.upTo), uint64(s.term))
	}
	return c.applied.sum(h, func(a applied) uint64 { return a.entry.sum(0) })
}

// Sum returns a hash of the state, like Checker.Sum.
func (s *Slots) Sum() uint64 {
	h := uint64(0)
	value := func(a applied) uint64 { return a.value().sum(0) }
	for i := range s.nodes {
		n := &s.nodes[i]
		h = mix(h, uint64(n.promised), uint64(n.commit)<<32|uint64(n.executed), bit(n.restoring)<<1|bit(n.starts > 1))
		h = n.log.sum(h, func(e entry) uint64 { return e.sum(0) })
		h = n.promises.sum(h, func(t consensus.Term) uint64 { return uint64(t) })
		h = n.ahead.sum(h, bit)
	}
	h = s.chosen.sum(h, value)
	ballots := uint64(0) // which one came first does not matter
	s.ballots.each(func(i uint32, a applied) { ballots += mix(a.entry.sum(0), uint64(i)) })
	for at, a := range s.otherBallots { // in any order: the sum is the same
		ballots += mix(a.entry.sum(0), uint64(at.index))
	}
	h = mix(h, ballots)
	for i := range s.commands {
		if s.lastRequest[i] > 0 {
			h = s.commands[i].sum(mix(h, uint64(i), uint64(s.lastRequest[i])), func(hash uint32) uint64 { return uint64(hash) })
		}
	}
	return h
}

// value returns the entry without its ballot. Its term is 1, because 0 would mean that the entry is missing.
func (a applied) value() entry { return entry{client: a.client, seq: a.seq, hash: a.hash, term: 1} }

// sum adds the entry to a hash.
func (e entry) sum(h uint64) uint64 {
	return mix(h, uint64(e.term)<<32|uint64(e.hash), uint64(e.seq)<<8|uint64(e.client))
}

// sum adds all values that are not zero to a hash.
func (v *vector[T]) sum(h uint64, hashOf func(T) uint64) uint64 {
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

// bit returns 1 for true and 0 for false.
func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
