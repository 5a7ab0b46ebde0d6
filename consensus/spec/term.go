package spec

import (
	"strconv"

	"parley/consensus"
)

// The multipliers of the term formats that have two parts.
const (
	BallotsPerRound = 128     // TermBallot and TermTimestamp
	RoundsPerHeight = 1 << 12 // TermHeightRound
)

// Base returns the multiplier of a term's major part, or 0 if terms have only one part.
func (f TermFormat) Base() uint32 {
	switch f {
	case TermBallot, TermTimestamp:
		return BallotsPerRound
	case TermHeightRound:
		return RoundsPerHeight
	}
	return 0
}

// AppendTerm appends t to b as it is displayed after Protocol.TermWord. Term 0 is "0" in every format.
func AppendTerm(b []byte, t consensus.Term, format TermFormat) []byte {
	if format == TermHeightRound && t != 0 {
		b = append(strconv.AppendUint(b, uint64(t%RoundsPerHeight), 10), " of height "...)
	}
	major, proposer := splitTerm(t, format)
	b = strconv.AppendUint(b, uint64(major), 10)
	if proposer != consensus.None {
		b = append(append(b, '.'), proposer.String()...)
	}
	return b
}

// splitTerm returns the major part of a term: a plain term, a height, or the round of a ballot. It also returns the
// proposer of a ballot, or None.
func splitTerm(t consensus.Term, format TermFormat) (major uint32, proposer consensus.NodeID) {
	switch format {
	case TermBallot, TermTimestamp:
		return uint32(t / BallotsPerRound), consensus.NodeID(t % BallotsPerRound)
	case TermHeightRound:
		return uint32(t / RoundsPerHeight), consensus.None
	}
	return uint32(t), consensus.None
}

// Proposer returns the node that owns a ballot. It returns None if the algorithm's terms have no owner.
func (p *Protocol) Proposer(t consensus.Term) consensus.NodeID {
	_, proposer := splitTerm(t, p.TermFormat)
	return proposer
}

// TermText formats a term for display: "7" or "2.N3"; see AppendTerm.
func (p *Protocol) TermText(t consensus.Term) string { return string(AppendTerm(nil, t, p.TermFormat)) }
