package search

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/check/answers"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// Judge judges the answers that the clients of a World get: whether a single machine could have given them.
type Judge struct {
	*answers.Judge
	world          *sim.World
	lastAppliedSeq [consensus.ClientsMax]uint32 // by client index
	answerTimes    map[uint32]consensus.Time    // by the number of the Answer event
}

// NewJudge returns a judge for a World that has just begun.
func NewJudge(w *sim.World) *Judge {
	return &Judge{Judge: answers.New(w.MachineType()), world: w, answerTimes: map[uint32]consensus.Time{}}
}

// BrokenPromise returns the promise that the answers so far break, and the event and time of the first wrong
// answer. It returns nil if the answers break no promise, or if the algorithm promises nothing about answers.
func (j *Judge) BrokenPromise() (promise *consensus.Invariant, event uint32, at consensus.Time) {
	j.Run()
	if i := linearizabilityIndex(j.world.Protocol()); i >= 0 && len(j.Anomalies) > 0 {
		event = j.Anomalies[0].AnswerEvent
		return &j.world.Protocol().Invariants[i], event, j.answerTimes[event]
	}
	return nil, 0, 0
}

// Observe takes the next event, with its number in the trace.
func (j *Judge) Observe(e *trace.Event, number uint32) {
	if e.Peer == consensus.Service {
		return // The service is outside the cluster, so its writes never reach the state machine.
	}
	switch e.Kind {
	case trace.Invoke:
		// The state machine does not know the command "propose", which names a slot.
		if command := j.world.Text(e.D); !j.world.Protocol().Leaderless || !strings.HasPrefix(command, "propose ") {
			j.Invoke(e.Node, e.B, command)
		}
	case trace.Answer:
		result := j.world.Text(e.D)
		if j.world.Protocol().Leaderless && strings.HasPrefix(result, "chosen in slot ") {
			j.Abandon(e.Node, e.B) // This answer comes from a node without a state machine.
			return
		}
		j.answerTimes[number] = e.T
		j.Answer(e.Node, e.B, result, number)
	case trace.GiveUp:
		j.Abandon(e.Node, e.B)
	case trace.Apply:
		j.observeApply(e.Peer, e.B)
	}
}

// observeApply records that a node has applied a request. For a client, only the first node that applies it counts.
func (j *Judge) observeApply(sender consensus.NodeID, seq uint32) {
	if sender == consensus.Clock {
		j.Apply(sender, seq)
		return
	}
	client := int(sender) - int(consensus.ClientFirst)
	isFromClient := client >= 0 && client < consensus.ClientsMax
	if isFromClient && seq > j.lastAppliedSeq[client] {
		j.lastAppliedSeq[client] = seq
		j.Apply(sender, seq)
	}
}

// linearizabilityIndex returns the index of the invariant that the answers of clients can break, -1 if the
// algorithm does not promise it.
func linearizabilityIndex(p *consensus.Protocol) int {
	return slices.IndexFunc(p.Invariants, func(i consensus.Invariant) bool { return isAboutAnswers(i.ID) })
}

func isAboutAnswers(invariant string) bool { return strings.HasSuffix(invariant, ".linearizability") }
