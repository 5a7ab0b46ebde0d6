package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// index holds what is computed once for each event, so that no part of the page has to search the whole trace. It is
// built again after a fork.
type index struct {
	story          []storyLine
	block          block             // the step whose events are being added
	hasRoles       bool              // a node has changed its role or term
	restartRule    consensus.RuleID  // the rule with which a node starts
	storyRules     consensus.RuleSet // the rules that hold back a decision or prove a lie; they always belong to the story
	mechanismRules consensus.RuleSet // the rules of options and operations; they belong to the story unless they are routine

	sendEvents, endEvents []uint32 // by send number-1: event+1 of its Send or Duplicate, and of its Deliver or Loss
	isRoutineSend         []bool   // by send number-1: nothing changed in the step that sent it

	requests         []requestRecord                // the requests of all clients, in the order of their Invoke events
	requestsByClient [consensus.ClientsMax][]uint32 // indexes into requests
	giveUpEvents     []uint32
	refusalEvents    []uint32                       // the GiveUp events that are refusals
	serviceWrites    [consensus.ClientsMax][]uint32 // by client: the Invoke events of writes to the outside service
	clockRequests    []uint32                       // the Invoke events of consensus.Clock

	addedNodeEvents []uint32 // the Added events that make the cluster larger
	riskEvents      []uint32 // events that may void a promise of the algorithm; see LostPromises
	firedRules      consensus.RuleSet

	attemptsInStory map[attempt]bool // since the last fault or changed setting

	liars         liarIndex
	quiet         quietIndex
	spans         []leaderSpan // the periods of leaders and terms, in the order of time
	eventsByMark  [markKindCount][]uint32
	highestCommit consensus.Index // the highest index that any node has committed

	metrics metricsIndex

	ballotRanks map[consensus.Term]uint32 // the order in which ballots first appear; empty if terms are plain numbers
	lastBallot  consensus.Term            // the last ballot that rankBallot saw
}

// newIndex returns the index of a run without events.
func newIndex(s *Run) index {
	x := index{spans: []leaderSpan{{}}, attemptsInStory: map[attempt]bool{}, ballotRanks: map[consensus.Term]uint32{}}
	x.restartRule, _ = s.Protocol.Rule(s.Protocol.Name + ".restart")
	x.liars.evidenceRule, _ = s.Protocol.Rule(s.Protocol.Byzantine.EvidenceRule)
	if x.liars.evidenceRule != 0 {
		x.storyRules = x.storyRules.With(x.liars.evidenceRule)
	}
	for i := range s.Protocol.Rules {
		if r := &s.Protocol.Rules[i]; r.Option != "" || r.Operation != "" {
			x.mechanismRules = x.mechanismRules.With(consensus.RuleID(i + 1))
		}
	}
	for i := range s.Protocol.Roles {
		if r, ok := s.Protocol.Rule(s.Protocol.Roles[i].CommitDelayRule); ok {
			x.storyRules = x.storyRules.With(r)
		}
	}
	return x
}

// add indexes event i. The head state already includes it.
func (x *index) add(s *Run, i int, e *trace.Event) {
	x.hasRoles = x.hasRoles || e.Kind == trace.Role || e.Kind == trace.Term
	x.addToStory(s, i, e)
	x.trackMessage(i, e)
	x.trackRequest(i, e)
	x.recordMark(s, i, e)
	x.trackLeader(s, e)
	x.trackMechanisms(s, i, e)
	x.quiet.add(e, s.head)
	x.liars.add(i, e, s.head)
	x.rankBallot(s, e)
	x.metrics.add(s, i, e)
}

// wasSentBefore reports whether a message was sent before event i.
func (x *index) wasSentBefore(id uint32, i int) bool {
	return id > 0 && int64(id) <= int64(len(x.sendEvents)) && x.sendEvents[id-1] > 0 && int(x.sendEvents[id-1]) <= i
}

// isSendNumber reports whether event i can send a message with that number. Every message has an event, so a number
// far above the number of events is malformed. Such a number must not make the index grow.
func isSendNumber(id uint32, i int) bool {
	const slack = 1024
	return id > 0 && int64(id) <= int64(i)+slack
}

// trackMessage records the events at which a message is sent, and at which it arrives or is lost.
func (x *index) trackMessage(i int, e *trace.Event) {
	switch e.Kind {
	case trace.Send, trace.Duplicate:
		if !isSendNumber(e.ID, i) {
			return
		}
		for len(x.sendEvents) < int(e.ID) {
			x.sendEvents = append(x.sendEvents, 0)
			x.endEvents = append(x.endEvents, 0)
			x.isRoutineSend = append(x.isRoutineSend, false)
		}
		x.sendEvents[e.ID-1] = uint32(i) + 1
		x.endEvents[e.ID-1] = 0
		x.isRoutineSend[e.ID-1] = false
		if original := e.A; e.Kind == trace.Duplicate && original > 0 && original < e.ID {
			x.isRoutineSend[e.ID-1] = x.isRoutineSend[original-1]
		}
	case trace.Deliver, trace.Loss:
		wasSent := e.ID > 0 && int(e.ID) <= len(x.sendEvents) && x.sendEvents[e.ID-1] > 0
		if wasSent && x.endEvents[e.ID-1] == 0 {
			x.endEvents[e.ID-1] = uint32(i) + 1
		}
	}
}

// MessageEvents returns the events at which a message was sent (or copied), and at which it arrived or
// was lost; -1 for an event that is not in the trace.
func (run *Run) MessageEvents(id uint32) (sent, ended int) {
	if id == 0 || int64(id) > int64(len(run.index.sendEvents)) {
		return -1, -1
	}
	return int(run.index.sendEvents[id-1]) - 1, int(run.index.endEvents[id-1]) - 1
}

// IsRoutine reports whether nothing changed in the step that sent a message: it is a heartbeat, or the
// answer to one.
func (run *Run) IsRoutine(message uint32) bool {
	return message > 0 && int64(message) <= int64(len(run.index.isRoutineSend)) && run.index.isRoutineSend[message-1]
}

// countBefore returns how many of the ascending event numbers are below n.
func countBefore(events []uint32, n int) int {
	count, _ := slices.BinarySearch(events, uint32(n))
	return count
}
