package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// TermText formats a term for display: "7", or the ballot "2.N3".
func (run *Run) TermText(term consensus.Term) string { return run.protocol().TermText(term) }

// ShortTermText is TermText for narrow places: "7" or "2.3".
func (run *Run) ShortTermText(term consensus.Term) string { return run.protocol().ShortTermText(term) }

// HueCount is the number of hues through which the terms cycle. The page uses these hues only for terms and ballots.
const HueCount = 9

// HueIndex returns the position of a term in the cycle of hues: 0 for term 0, 1 to HueCount for the others.
//
// Terms that are plain numbers take the hues in turn. Ballot numbers are far apart, so two competing ballots could
// get the same hue that way. Therefore ballots take the hues in the order in which they first appear in the run. A
// ballot keeps its hue until a fork removes its first event.
func (run *Run) HueIndex(term consensus.Term) int {
	if term == 0 {
		return 0
	}
	if rank, ok := run.index.ballotRanks[term]; ok {
		return int(rank%HueCount) + 1
	}
	return int((term-1)%HueCount) + 1
}

// rankBallot numbers the ballots in the order in which they first appear. That rank selects the hue.
func (x *index) rankBallot(run *Run, e *trace.Event) {
	usesBallots := run.Protocol.TermBase != 0
	if e.Term == 0 || !usesBallots || e.Term == x.lastBallot {
		return
	}
	switch e.Kind {
	case trace.Send, trace.Term, trace.Entry: // all other events with a ballot come after one of these
	default:
		return
	}
	x.lastBallot = e.Term
	if _, known := x.ballotRanks[e.Term]; known {
		return
	}
	x.ballotRanks[e.Term] = uint32(len(x.ballotRanks))
}

// trackProposal records the ballots of proposers that are not acceptors. The trace has them only in their messages.
func (x *index) trackProposal(run *Run, i int, e *trace.Event) {
	if e.Kind != trace.Send || !run.Protocol.Leaderless {
		return
	}
	if n := run.headState.Node(e.Node); n == nil || n.Term != 0 || !run.Role(n.Role).CollectsVotes {
		return
	}
	if events := x.proposalEvents[e.Node]; e.Term != 0 && (len(events) == 0 || run.Event(int(events[len(events)-1])).Term != e.Term) {
		x.proposalEvents[e.Node] = append(events, uint32(i))
	}
}

// ShownTerm returns the term of a node at the cursor. A proposer that is not an acceptor has promised no ballot, so it
// shows the last one that it has used.
func (run *Run) ShownTerm(at Cursor, n *trace.Node) consensus.Term {
	events := run.index.proposalEvents[n.ID]
	if count := countBefore(events, at.Events); n.Term == 0 && count > 0 {
		return run.Event(int(events[count-1])).Term
	}
	return n.Term
}
