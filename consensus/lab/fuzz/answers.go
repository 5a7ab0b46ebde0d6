package fuzz

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
)

// AnswerChecker checks that the answers which the clients of a World get are linearizable.
type AnswerChecker struct {
	*linearizability.Checker
	world          *sim.World
	lastAppliedSeq [consensus.ClientsMax]uint32 // by client index
	answerTimes    map[uint32]consensus.Time    // by the number of the Answer event
}

// NewAnswerChecker returns a checker for a World that has just begun.
func NewAnswerChecker(w *sim.World) *AnswerChecker {
	return &AnswerChecker{Checker: linearizability.New(w.MachineType()), world: w, answerTimes: map[uint32]consensus.Time{}}
}

// BrokenPromise returns the promise that the answers so far break, and the event and time of the first wrong
// answer. It returns nil if the answers break no promise, or if the algorithm promises nothing about answers.
func (c *AnswerChecker) BrokenPromise() (promise *consensus.Invariant, event uint32, at consensus.Time) {
	c.CheckPending()
	if i := linearizabilityIndex(c.world.Protocol()); i >= 0 && len(c.Anomalies) > 0 {
		event = c.Anomalies[0].AnswerEvent
		return &c.world.Protocol().Invariants[i], event, c.answerTimes[event]
	}
	return nil, 0, 0
}

// Observe passes the next event to the checker. number is its position in the trace.
func (c *AnswerChecker) Observe(e *trace.Event, number uint32) {
	if e.Peer == consensus.Service {
		return // The service is outside the cluster, so its writes never reach the state machine.
	}
	switch e.Kind {
	case trace.Invoke:
		command := c.world.Text(e.TextID())
		if _, asksForSlot := c.world.Protocol().CutSlotCommand(command); !asksForSlot {
			c.Invoke(e.Node, e.Seq(), command)
		}
	case trace.Answer:
		result := c.world.Text(e.TextID())
		if c.world.Protocol().LacksResult(result) {
			c.Abandon(e.Node, e.Seq())
			return
		}
		c.answerTimes[number] = e.T
		c.Answer(e.Node, e.Seq(), result, number)
	case trace.GiveUp:
		c.Abandon(e.Node, e.Seq())
	case trace.Apply:
		c.observeApply(e.Peer, e.Seq())
	}
}

// observeApply records that a node has applied a request. A client's request is recorded only the first time.
func (c *AnswerChecker) observeApply(sender consensus.NodeID, seq uint32) {
	if sender == consensus.Clock { // A leader has proposed this command, because a deadline has passed.
		c.Apply(sender, seq)
		return
	}
	client := int(sender) - int(consensus.ClientFirst)
	isFromClient := client >= 0 && client < consensus.ClientsMax
	if isFromClient && seq > c.lastAppliedSeq[client] {
		c.lastAppliedSeq[client] = seq
		c.Apply(sender, seq)
	}
}

// linearizabilityIndex returns the index of the invariant that the answers of clients can break, or -1 if the
// algorithm has no such invariant.
func linearizabilityIndex(p *consensus.Protocol) int {
	return slices.IndexFunc(p.Invariants, func(i consensus.Invariant) bool { return isAboutAnswers(i.ID) })
}

func isAboutAnswers(invariant string) bool { return strings.HasSuffix(invariant, ".linearizability") }
