package zab

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// The phases from an election to normal operation.
const (
	election = iota
	discovery
	synchronization
	broadcast
)

// phaseNames are headings of the protocol's pseudocode, and share their translations.
var phaseNames = []string{election: "Election", discovery: "Discovery", synchronization: "Synchronization", broadcast: "Broadcast"}

// The phase in which each role begins, and the phase that the sender of a message has reached.
var (
	phaseByRole    = map[string]int{"looking": election, "joining": discovery, "leader-elect": discovery, "follower": broadcast, "leader": broadcast}
	phaseByMessage = map[string]int{"NEWLEADER": synchronization, "NEWLEADER ACK": synchronization}
)

// A standing is a node's phase and latest vote.
type standing struct {
	Phase               int
	Candidate, Previous consensus.NodeID // Previous is None unless the vote has changed in this election
	VotedIn             consensus.Term   // the node's term when it voted
	LastZxid            string           // of the candidate, as far as the voter knows
}

func standingOf(m shape.Moment, id consensus.NodeID) standing {
	return m.Run.Presenter.(*Presenter).standings[id].After(m.Cursor.Events)
}

func (p *Presenter) Reset(*view.Run) { *p = Presenter{} }

func (p *Presenter) Observe(run *view.Run, i int, e *trace.Event) {
	n := run.Head().Node(e.Node)
	if n == nil {
		return
	}

	before := p.standings[n.ID].After(i)
	s := before
	switch e.Kind {
	case trace.Role:
		if s.Phase = phaseByRole[run.Role(e.Role()).Name]; s.Phase == election {
			s.Candidate, s.Previous = consensus.None, consensus.None
		}
	case trace.Send:
		if info := run.MessageInfo(e.MessageKind()); info != nil {
			s.Phase = max(s.Phase, phaseByMessage[info.Name])
		}
	case trace.Vote:
		if e.Peer != s.Candidate {
			s.Candidate, s.Previous = e.Peer, s.Candidate
		}
		s.VotedIn, s.LastZxid = n.Term, zxidAt(n, n.LastIndex())
		// An adopted vote repeats what its message said, even if the candidate's log has changed since.
		if cause := run.Index.CauseOfStep(n.ID); cause != 0 && e.Peer != n.ID {
			_, s.LastZxid = p.Vote(run, cause)
		}
	}

	if s != before {
		p.standings[n.ID].Add(i, s)
	}
}

// Vote returns the sender's vote at the time when it sent the message, or the original of a duplicate.
func (p *Presenter) Vote(run *view.Run, message uint32) (consensus.NodeID, string) {
	sent, _ := run.MessageEvents(message)
	for sent >= 0 && run.Event(sent).Kind == trace.Duplicate && run.Event(sent).OriginalID() < message {
		message = run.Event(sent).OriginalID()
		sent, _ = run.MessageEvents(message)
	}
	if sent < 0 || !run.Event(sent).Node.IsNode() {
		return consensus.None, ""
	}
	s := p.standings[run.Event(sent).Node].After(sent)
	return s.Candidate, s.LastZxid
}

// NodeHue returns the hue of the node's candidate while its vote can change.
func (p *Presenter) NodeHue(run *view.Run, at view.Cursor, n *trace.Node) int {
	if n.Up && n.Vote != consensus.None && run.Role(n.Role).ChangesVote {
		return view.CandidateHue(n.Vote)
	}
	return p.Presenter.NodeHue(run, at, n)
}
