package consensus

import "strconv"

// TermRounds is the Protocol.TermNodes of an algorithm whose terms are height*TermRounds + round. They are written
// "3.1".
const TermRounds = 1 << 12

// AppendTerm appends a term to b, as people read it. The parameter nodes is Protocol.TermNodes. If it is 0, a term is a
// plain number: "7". If it is TermRounds, a term is a height and a round: "3.1". Otherwise a term is a ballot: "2.N3"
// is N3's ballot of round 2, and "2" is a ballot of round 2 without a proposer. Term 0 is always "0".
func AppendTerm(b []byte, t Term, nodes uint32) []byte {
	round, owner := splitTerm(t, nodes)
	b = strconv.AppendUint(b, uint64(round), 10)
	if nodes == TermRounds && t != 0 {
		return strconv.AppendUint(append(b, '.'), uint64(t%TermRounds), 10)
	}
	if owner != None {
		b = append(append(b, '.'), owner.String()...)
	}
	return b
}

// splitTerm returns the number with which a term is written first, and the proposer of a ballot or None.
func splitTerm(t Term, nodes uint32) (round uint32, owner NodeID) {
	switch nodes {
	case 0:
		return uint32(t), None
	case TermRounds:
		return uint32(t) / nodes, None
	}
	return uint32(t) / nodes, NodeID(uint32(t) % nodes)
}

// Proposer returns the node that owns a ballot. It returns None if the algorithm's terms have no owner.
func (p *Protocol) Proposer(t Term) NodeID {
	_, owner := splitTerm(t, p.TermNodes)
	return owner
}

// TermText returns a term as people read it: "7" or "2.N3"; see AppendTerm.
func (p *Protocol) TermText(t Term) string { return string(AppendTerm(nil, t, p.TermNodes)) }

// TermShort is a shorter TermText for small labels: "7" or "2.3".
func (p *Protocol) TermShort(t Term) string {
	round, owner := splitTerm(t, p.TermNodes)
	if owner == None {
		return p.TermText(t)
	}
	return strconv.Itoa(int(round)) + "." + strconv.Itoa(int(owner))
}
