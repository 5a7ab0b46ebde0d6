package paxos

import "parley/consensus"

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
		promiseAgain:     "{node} confirms its promise of ballot {term} to {peer} in slot {a} again.",
	},
	ruleAdopt:    {"The promises report no value in slot {a}, so {node} proposes request {c} of {peer} with ballot {term}."},
	ruleAccepted: {"{node} accepts its own proposal with ballot {term} in slot {a}."},
	ruleOneBallot: {
		oneBallotStale:   "{node} does not count that {peer} accepted ballot {term} in slot {a}: it counts only ballot {b:term}.",
		oneBallotOff:     "{node} counts that {peer} accepted ballot {term} in slot {a} together with ballot {b:term}: the rule to count one ballot only is off.",
		oneBallotCarried: "{node} still counts the {b} acceptors of its earlier ballots for slot {a}: the rule to count one ballot only is off.",
	},
	rulePreempted: {"{node} stops phase 2 of its ballot {b:term}: {peer} has started ballot {term}."},
	ruleRespond:   {"{node} answers request {b} of {peer}: it is chosen in slot {a}. {node} is not a learner and does not execute it."},
	ruleRequest:   {"{node} chooses slot {a} for request {b} of {peer}, which has lost {c} slots to other values: this time it skips some slots."},
	ruleFillGaps: {
		"The promises report no value in slot {a}, so {node} proposes a no-op there.",
		"{node} leaves slot {a} open, although a later command waits for it: filling gaps is off.",
		"{node} proposes in the open slot {a}, because a later command waits for it.",
	},
},
	consensus.Rule{
		ID: "back-off", Title: "Wait at random before a new ballot", Source: paperSimple + "section 2.4; " + paperModerate + "section 3",
		Description:       "A proposer that was interrupted by a higher ballot waits for a random time before it tries again. The wait gets longer each time.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "Proposers try again immediately and can interrupt one another forever. Nothing is chosen, although no node has failed.",
		Sentences: []string{
			backOffWaits: "{node} was interrupted by a higher ballot in slot {a}, {c} times so far, and waits {b} ms before it tries again.",
			backOffOff:   "{node} tries slot {a} again immediately: back-off is off.",
		},
		DecisiveOutcomes: 1 << backOffOff,
	},
	consensus.Rule{
		ID: "pass-on", Title: "Pass on decisions", Source: paperSimple + "section 2.3",
		Description: "A proposer that learns a decision tells the nodes that may not know it.",
		Switchable:  true,
		WhenOff:     "Only the proposer knows the decision. All others learn it when they ask.",
		Sentences: []string{
			passOnDecided: "{node} tells all others which value is chosen in slot {a}.",
			passOnLearned: "{node} was proposing in slot {a}, learns which value is chosen there, and tells the others.",
			passOnOff:     "{node} does not tell the others which value is chosen in slot {a}: passing on is off.",
		},
		DecisiveOutcomes: 1 << passOnOff,
	},
	consensus.Rule{
		ID: "answer-with-decision", Title: "Answer with the chosen value", Source: paperSimple + "section 2.3",
		Description: "A node answers each request about a decided slot with the chosen value.",
		Sentences:   []string{"{node} tells {peer} which value is chosen in slot {a}."},
	},
	consensus.Rule{
		ID: "find-out", Title: "Find out what is chosen", Source: paperSimple + "section 2.3, last paragraph",
		Description: "If a value may be chosen but no node knows, a proposer finds out with a proposal of its own: it must adopt that value.",
		Switchable:  true,
		WhenOff:     "If its proposer is lost, a slot stays open until a client asks for it.",
		Sentences: []string{
			findOutStarts:  "{node} starts a ballot to find out whether a value is chosen in slot {a}.",
			findOutNothing: "{node} finds no accepted value in slot {a}: nothing is chosen there so far.",
			findOutOff:     "{node} does not find out whether a value is chosen in slot {a}: the rule is off.",
		},
		DecisiveOutcomes: 1 << findOutOff,
	},
	consensus.Rule{
		ID: "forget", Title: "Delete what is no longer needed", Source: paperModerate + "section 4.2",
		Description:   "A node deletes its promise and its accepted proposal in a slot when that slot and all earlier ones are decided.",
		Sentences:     []string{"{node} deletes its promises for slots {a} to {b}: these slots are decided."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	consensus.Rule{
		ID: "one-decision-a-slot", Title: "One decision per slot", Source: paperSimple + "sections 2.1 and 3",
		Description: "Each slot is an independent decision. A client that asks for a slot gets the value that is chosen there.",
		Sentences: []string{
			slotRequestTaken:   "{node} accepts request {b} of {peer} for slot {a}.",
			slotRequestDecided: "{node} answers request {b} of {peer} with the value that is chosen in slot {a}.",
			slotRequestRefused: "{node} rejects request {a} of {peer}: it names no valid slot.",
		},
	},
	consensus.TimeRule("time-through-log"),
	consensus.Rule{
		ID: "count-current-promises", Title: "Count promises of one ballot only", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer counts only the promises for its current ballot. A late promise for an earlier ballot says nothing about what was accepted since.",
		Protects:    agreement, Switchable: true,
		WhenOff:   "A proposer counts a late promise for its earlier ballot. It misses a value that was chosen meanwhile, and gets another one chosen.",
		Sentences: []string{"{node} counts the late promise of {peer} for ballot {term} in slot {a} as one for ballot {b:term}: the rule against this is off."},
	},
)
