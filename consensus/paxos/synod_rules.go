package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules of Synod only.
const (
	ruleBackOff consensus.RuleNumber = lastSharedRule + 1 + iota
	rulePassOn
	ruleReplyWithDecision
	ruleFindOut
	ruleForget
	ruleSlotRequest
	ruleSynodDeadline
	ruleCurrentPromises
)

// The outcomes of Synod's rules, and its additional outcomes of shared rules, as positions in Rule.Sentences.
const (
	adoptOwnValue     = adoptOff + 1
	acceptedOwn       = acceptedAgain + 1
	respondChosen     = respondExecuted + 1
	requestSkipsSlots = requestTaken + 1
	fillStarts        = fillOff + 1
)
const ( // of ruleOneBallot
	oneBallotStale uint8 = iota
	oneBallotOff
	oneBallotCarried
)
const ( // of rulePreempted
	preemptedInPhase1 uint8 = iota
	preemptedInPhase2
)
const ( // of ruleBackOff
	backOffWaits uint8 = iota
	backOffOff
)
const ( // of rulePassOn
	passOnDecided uint8 = iota
	passOnLearned
	passOnOff
)
const ( // of ruleFindOut
	findOutStarts uint8 = iota
	findOutNothing
	findOutOff
)
const ( // of ruleSlotRequest
	slotRequestTaken uint8 = iota
	slotRequestDecided
	slotRequestRefused
)

// synodRules has the shared rules, with additional sentences for Synod, followed by its own rules.
// Synod needs ruleNack for liveness.
var synodRules = ruleTable("synod", ruleNack, map[consensus.RuleNumber][]string{
	rulePrepare: {"{node} starts phase 1 with ballot {term} in slot {a}. It needs {b} promises."},
	rulePromise: {
		promiseGiven:     "{node} promises ballot {term} to {peer} in slot {a}. It has accepted nothing there.",
		promiseWithVotes: "{node} promises ballot {term} to {peer} in slot {a}, and reports the value that it accepted there with ballot {b:term}.",
		promiseAgain:     "{node} repeats its promise of ballot {term} to {peer} in slot {a}.",
	},
	ruleAdopt:    {"The promises report no value in slot {a}, so {node} proposes {peer}'s request {c} with ballot {term}."},
	ruleAccepted: {"{node} accepts its own proposal with ballot {term} in slot {a}."},
	ruleStale:    {"{node} ignores a late message from {peer} about ballot {term}."},
	ruleOneBallot: {
		oneBallotStale:   "{node} does not count {peer}'s acceptance of ballot {term} in slot {a}: it counts only ballot {b:term}.",
		oneBallotOff:     "{node} counts {peer}'s acceptance of ballot {term} in slot {a} toward ballot {b:term}: the one-ballot rule is off.",
		oneBallotCarried: "{node} still counts the {b} acceptances of its earlier ballots for slot {a}: the one-ballot rule is off.",
	},
	rulePreempted: {"{node} abandons phase 2 of ballot {b:term}: {peer} has started ballot {term}."},
	ruleRespond:   {"{node} responds to {peer}'s request {b}: it is chosen in slot {a}. {node} is not a learner and does not execute it."},
	ruleRequest:   {"{node} picks slot {a} for {peer}'s request {b}, which has lost at least {c} slots to other values: this time it skips ahead."},
	ruleFillGaps: {
		"The promises report no value in slot {a}, so {node} proposes a no-op there.",
		"{node} leaves slot {a} open, although a later command is waiting for it: filling gaps is off.",
		"{node} proposes in the open slot {a}, because a later command is waiting for it.",
	},
}, map[consensus.RuleNumber][]string{
	rulePromise:   {promiseWithVotes: "has a value from {b:term}"},
	ruleFillGaps:  {"fills the gap in slot {a}"},
	ruleOneBallot: {oneBallotStale: spec.LabelLate},
},
	spec.Rule{
		ID: "back-off", Title: "Back off before a new ballot", Source: paperSimple + "section 2.4; " + paperModerate + "section 3",
		Description:       "A proposer that is preempted by a higher ballot waits a random time before retrying. The wait gets longer each time.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "Proposers retry immediately and can preempt one another forever. Nothing is chosen, although no node has failed.",
		Sentences: []string{
			backOffWaits: "{node} was preempted in slot {a}, and waits {b} ms before retrying.",
			backOffOff:   "{node} retries slot {a} immediately: backoff is off.",
		},
		DecisiveOutcomes: 1 << backOffOff,
		Labels:           []string{backOffWaits: "backs off {b} ms"},
	},
	spec.Rule{
		ID: "pass-on", Title: "Broadcast decisions", Source: paperSimple + "section 2.3",
		Description: "A proposer that learns a decision tells the nodes that may not know it.",
		Switchable:  true,
		WhenOff:     "Only the proposer knows the decision. The others learn it only when they ask.",
		Sentences: []string{
			passOnDecided: "{node} announces which value is chosen in slot {a}, so that others don't have to ask.",
			passOnLearned: "{node} was proposing in slot {a}, learns which value is chosen there, and tells the others.",
			passOnOff:     "{node} does not tell the others which value is chosen in slot {a}: the rule is off.",
		},
		DecisiveOutcomes: 1 << passOnOff,
	},
	spec.Rule{
		ID: "answer-with-decision", Title: "Reply with the chosen value", Source: paperSimple + "section 2.3",
		Description: "A node replies to any request about a decided slot with the chosen value.",
		Sentences:   []string{"{node} tells {peer} which value is chosen in slot {a}."},
	},
	spec.Rule{
		ID: "find-out", Title: "Find out what is chosen", Source: paperSimple + "section 2.3, last paragraph",
		Description: "If a value may be chosen but no node knows, a proposer finds out by running a ballot of its own, in which it must adopt that value.",
		Switchable:  true,
		WhenOff:     "If its proposer fails, a slot stays open until a client asks for it.",
		Sentences: []string{
			findOutStarts:  "{node} starts a ballot to find out whether a value is chosen in slot {a}.",
			findOutNothing: "{node} finds no accepted value in slot {a}, so it proposes nothing.",
			findOutOff:     "{node} does not find out whether a value is chosen in slot {a}: the rule is off.",
		},
		DecisiveOutcomes: 1 << findOutOff,
		Labels:           []string{findOutNothing: "nothing is chosen"},
	},
	spec.Rule{
		ID: "forget", Title: "Delete what is no longer needed", Source: paperModerate + "section 4.2",
		Description:   "A node deletes its promise and its accepted proposal in a slot when that slot and all earlier ones are decided.",
		Sentences:     []string{"{node} deletes its promises for slots {range}: everything up to there is decided."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	spec.Rule{
		ID: "one-decision-a-slot", Title: "One decision per slot", Source: paperSimple + "sections 2.1 and 3",
		Description: "Each slot is an independent decision. A client that asks for a slot gets the value that is chosen there.",
		Sentences: []string{
			slotRequestTaken:   "{node} receives {peer}'s request {b} for slot {a}.",
			slotRequestDecided: "{node} responds to {peer}'s request {b} with the value chosen in slot {a}.",
			slotRequestRefused: "{node} rejects {peer}'s request {a}: its slot is invalid.",
		},
	},
	spec.TimeRule("time-through-log"),
	spec.Rule{
		ID: "count-current-promises", Title: "Count only promises for this ballot", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer counts only the promises for its current ballot. A late promise for an earlier ballot says nothing about what was accepted since.",
		Protects:    agreement, Switchable: true,
		WhenOff:   "A proposer counts a late promise for its earlier ballot. It misses a value that was chosen in the meantime, and gets a different one chosen.",
		Sentences: []string{"{node} counts {peer}'s late promise for ballot {term} in slot {a} toward ballot {b:term}: the rule is off."},
	},
)
