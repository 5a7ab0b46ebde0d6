package view

import (
	"parley/consensus"
	"parley/consensus/trace"
)

// TermText writes a term for people: "7", or the ballot "2.N3".
func (s *Run) TermText(term consensus.Term) string { return s.protocol().TermText(term) }

// ShortTermText is TermText for narrow places: "7" or "2.3".
func (s *Run) ShortTermText(term consensus.Term) string { return s.protocol().ShortTermText(term) }

// TermSlot returns the slot of a term in the cycle of hues: 0 for term 0, 1 to Hues for the others.
//
// Terms that are plain numbers take the hues in turn. Ballot numbers are far apart, so two competing ballots could
// get the same hue that way. Therefore ballots take the hues in the order in which they first appear in the run. A
// ballot keeps its hue until a fork removes its first event.
func (s *Run) TermSlot(term consensus.Term) int {
	if s.protocol().TermBase != 0 && term != 0 {
		if rank, ok := s.index.ranks[term]; ok {
			return int(rank%Hues) + 1
		}
	}
	return TermSlot(term)
}

// rankBallot gives each new ballot the next rank, from which it gets its hue.
func (x *index) rankBallot(s *Run, e *trace.Event) {
	if e.Term == 0 || s.Protocol.TermBase == 0 || e.Term == x.lastBallot {
		return
	}
	switch e.Kind {
	case trace.Send, trace.Term, trace.Entry: // all other events with a ballot come after one of these
	default:
		return
	}
	x.lastBallot = e.Term
	if _, known := x.ranks[e.Term]; known {
		return
	}
	x.ranks[e.Term] = uint32(len(x.ranks))
}
