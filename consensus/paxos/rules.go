package paxos

import (
	"slices"

	"parley/consensus"
)

// The rules of both algorithms, as positions in their tables, counted from 1. The rules that
// belong to only one algorithm follow after lastSharedRule. Recordings name rules by their ID string,
// traces by this number: add new rules at the end of a table.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	rulePersist
	ruleQuorumsOverlap
	ruleUniqueBallots
	rulePrepare
	rulePromise
	ruleKeepPromise
	rulePhase1Quorum
	ruleAdopt
	ruleAdoptHighest
	ruleAccept
	ruleAccepted
	ruleAcceptRaises
	ruleOneBallot
	ruleChosen
	ruleNack
	rulePreempted
	ruleLearn
	ruleAsk
	ruleInOrder
	ruleExecuteOnce
	ruleRespond
	ruleRequest
	ruleRedirect
	ruleBusy
	ruleFillGaps
	ruleRetransmit
	ruleStale
	ruleTooFarAhead
	ruleMalformed
	lastSharedRule = ruleMalformed
)

// The outcomes of the shared rules, as positions in Rule.Sentences. An outcome whose name ends in Off occurs only while
// its rule is switched off.
const ( // of ruleRestart
	restartEmpty uint8 = iota
	restartWhole
	restartTorn
	restartDamaged
)
const ( // of rulePersist
	persistDone uint8 = iota
	persistOff
)
const ( // of ruleQuorumsOverlap
	overlapRefused uint8 = iota
	overlapKeepsInitial
	overlapOff
)
const ( // of ruleUniqueBallots
	uniqueOff uint8 = iota
	uniqueExhausted
)
const ( // of rulePromise
	promiseGiven uint8 = iota
	promiseWithVotes
	promiseAgain
)
const ( // of ruleKeepPromise
	keepRefusedPrepare uint8 = iota
	keepRefusedAccept
	keepOff
)
const ( // of rulePhase1Quorum
	quorumCounted uint8 = iota
	quorumReached
	quorumOff
)
const ( // of ruleAdopt
	adoptRequired uint8 = iota
	adoptOff
)
const ( // of ruleAdoptHighest
	highestTaken uint8 = iota
	highestKept
	highestOff
	highestOwn
)
const ( // of ruleAccepted
	acceptedNew uint8 = iota
	acceptedAgain
)
const ( // of ruleAcceptRaises
	raisesDone uint8 = iota
	raisesOff
)
const ( // of ruleChosen
	chosenQuorum uint8 = iota
	chosenCounted
	chosenOff
)
const ( // of ruleNack
	nackSent uint8 = iota
	nackReceived
	nackOff
)
const ( // of ruleAsk
	askSent uint8 = iota
	askAnswered
)
const ( // of ruleInOrder
	orderOne uint8 = iota
	orderMany
	orderOff
)
const ( // of ruleExecuteOnce
	onceSkipped uint8 = iota
	onceRemembered
	onceWaits
	onceLate
	onceOff
)
const ( // of ruleFillGaps
	fillNoop uint8 = iota
	fillOff
)
const ( // of ruleRetransmit
	retransmitPrepare uint8 = iota
	retransmitAccept
)
const (
	learnNew        uint8 = 0 // of ruleLearn
	respondExecuted uint8 = 0 // of ruleRespond
	requestTaken    uint8 = 0 // of ruleRequest
	redirectTo      uint8 = 0 // of ruleRedirect
)

// The papers that Rule.Source cites. Each rule appends its section.
const (
	paperSimple   = "Paxos Made Simple, "
	paperModerate = "Paxos Made Moderately Complex, "
	paperFlexible = "Flexible Paxos, "
)

// The IDs of the invariants.
const (
	agreement         = "paxos.agreement"
	validity          = "paxos.validity"
	monotonicity      = "paxos.promise-monotonicity"
	oneValuePerBallot = "paxos.one-value-a-ballot"
	noGapExecuted     = "paxos.no-gap-executed"
	linearizability   = "paxos.linearizability"
)

// ruleTable returns the rules of an algorithm: first the shared rules, then its own. It puts the algorithm's name in
// front of each ID, and adds moreSentences to the shared rules. livenessRule is a shared rule without which
// this algorithm can get stuck.
func ruleTable(
	name string, livenessRule consensus.RuleNumber, moreSentences map[consensus.RuleNumber][]string, ownRules ...consensus.Rule,
) []consensus.Rule {
	rules := slices.Concat(sharedRules[:], ownRules)
	for i := range rules {
		r := &rules[i]
		r.ID = name + "." + r.ID
		r.Sentences = append(slices.Clip(r.Sentences), moreSentences[consensus.RuleNumber(i+1)]...)
		r.NeededForLiveness = r.NeededForLiveness || consensus.RuleNumber(i+1) == livenessRule
	}
	return rules
}

var sharedRules = [lastSharedRule]consensus.Rule{
	ruleRestart - 1: {
		ID: "restart", Title: "Restart from the disk", Source: paperSimple + "section 2.5",
		Description: "A restarted node continues with the state from its disk: its promises, the values it has accepted, and the values it knows to be chosen.",
		Sentences: []string{
			restartEmpty:   "{node} starts with an empty disk: it knows of no promises and no accepted proposals.",
			restartWhole:   "{node} restarts with the state from its disk: all slots up to {a} are chosen, and its last slot is {b}.",
			restartTorn:    "{node} restarts with the state from its disk, up to slot {b}. It ignores the last {c} bytes, because the crash interrupted that write.",
			restartDamaged: "{node} restarts from a damaged disk: {c} bytes are lost. It cannot keep the promises that they held.",
		},
	},
	rulePersist - 1: {
		ID: "persist-before-reply", Title: "Write to disk before replying", Source: paperSimple + "section 2.5",
		Description: "An acceptor writes its promises and accepted proposals to stable storage before it replies. A proposer does the same with each ballot that it uses.",
		Protects:    monotonicity, Switchable: true,
		WhenOff: "An acceptor that crashes forgets its promises and the proposals that it accepted, and then breaks those promises.",
		Sentences: []string{
			persistDone: "{node} writes {a} bytes to its disk before it sends anything.",
			persistOff:  "{node} sends its messages before its promises and accepted proposals are on disk: a crash now would lose the last {a} bytes.",
		},
		QuietOutcomes:    1 << persistDone,
		DecisiveOutcomes: 1 << persistOff,
	},
	ruleQuorumsOverlap - 1: {
		ID: "quorums-meet", Title: "Quorums overlap", Source: paperFlexible + "sections 3 and 4, simple quorums",
		Description: "Every phase 1 quorum has an acceptor in common with every phase 2 quorum. Two quorums of the same phase need no common acceptor.",
		Protects:    agreement, Switchable: true,
		WhenOff: "The quorum sizes are used as they are set. A proposer may not hear of a chosen value, and a second value is chosen in the same slot.",
		Sentences: []string{
			overlapRefused:      "{node} rejects quorums of {a} for phase 1 and {b} for phase 2: with {c} acceptors they may have no acceptor in common. It uses majorities instead, {d} for both.",
			overlapKeepsInitial: "{node} keeps its quorums of {c} for phase 1 and {d} for phase 2, because values may have been chosen with them. To use {a} and {b}, start a new cluster.",
			overlapOff:          "{node} uses quorums of {a} for phase 1 and {b} for phase 2, although with {c} acceptors they may have no acceptor in common: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << overlapOff,
	},
	ruleUniqueBallots - 1: {
		ID: "unique-ballots", Title: "One proposer per ballot", Source: paperSimple + "sections 2.2 and 2.5; " + paperModerate + "section 2.2",
		Description: "No two proposers ever use the same ballot, because each ballot contains the ID of its proposer.",
		Protects:    oneValuePerBallot, Switchable: true,
		WhenOff: "Ballots do not contain the ID of their proposer. Two proposers use the same ballot for different values, and acceptors cannot tell them apart.",
		Sentences: []string{
			uniqueOff:       "{node} uses a ballot without its own ID in slot {a}: another proposer may use the same ballot.",
			uniqueExhausted: "{node} has no ballot left for slot {a}.",
		},
		DecisiveOutcomes: 1 << uniqueOff,
	},
	rulePrepare - 1: {
		ID: "prepare", Title: "Phase 1: ask for promises", Source: paperSimple + "section 2.2, phase 1 (a)",
		Description: "A proposer chooses a ballot higher than all that it has seen, and asks the acceptors to promise it.",
	},
	rulePromise - 1: {
		ID: "promise", Title: "Phase 1: promise a ballot", Source: paperSimple + "section 2.2, phase 1 (b)",
		Description: "An acceptor promises a ballot that is higher than all its earlier promises, and reports the proposals that it has accepted.",
	},
	ruleKeepPromise - 1: {
		ID: "keep-promise", Title: "Keep promises", Source: paperSimple + "section 2.2, P1a",
		Description: "An acceptor accepts no proposal and promises no ballot below its highest promise.",
		Protects:    monotonicity, Switchable: true,
		WhenOff: "An acceptor accepts a proposal with an old ballot after it has promised a newer one. The newer proposer does not know of this proposal, and another value is chosen.",
		Sentences: []string{
			keepRefusedPrepare: "{node} does not promise ballot {term} to {peer}: it has already promised ballot {b:term}.",
			keepRefusedAccept:  "{node} does not accept {peer}'s proposal with ballot {term} in slot {a}: it has already promised ballot {b:term}.",
			keepOff:            "{node} accepts {peer}'s proposal with ballot {term} in slot {a}, although it has promised ballot {b:term}: the rule to keep promises is off.",
		},
		DecisiveOutcomes: 1 << keepOff,
	},
	rulePhase1Quorum - 1: {
		ID: "phase-1-quorum", Title: "Wait for a quorum of promises", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer sends no proposal before a phase 1 quorum has promised its ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer continues after the first promise. It does not learn what other acceptors have accepted, and gets another value chosen.",
		Sentences: []string{
			quorumCounted: "{node} gets a promise for ballot {term} from {peer}: {b} of {c} promises.",
			quorumReached: "{node} has {b} promises for ballot {term} and needs {c}: phase 2 starts.",
			quorumOff:     "{node} starts phase 2 with only {b} of {c} promises: waiting for a quorum is off.",
		},
		DecisiveOutcomes: 1 << quorumOff,
	},
	ruleAdopt - 1: {
		ID: "adopt", Title: "Adopt a value that may be chosen", Source: paperSimple + "section 2.2, P2c",
		Description: "If the promises report accepted proposals, the proposer proposes one of their values again. Only otherwise may it propose its own value.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer always proposes its own value, even if another value has already been chosen.",
		Sentences: []string{
			adoptRequired: "{node} must propose the value of ballot {b:term} again in slot {a}: it may have been chosen.",
			adoptOff:      "{node} does not propose the value of ballot {b:term} again in slot {a}: adopting values is off.",
		},
		DecisiveOutcomes: 1 << adoptOff,
	},
	ruleAdoptHighest - 1: {
		ID: "adopt-highest", Title: "Adopt the value of the highest ballot", Source: paperSimple + "section 2.2, P2c; " + paperModerate + "Figure 7, pmax",
		Description: "Of all accepted proposals that the promises report, the proposer adopts the one with the highest ballot. The order in which the promises arrive does not matter.",
		Protects:    agreement, Switchable: true,
		WhenOff: "The proposer adopts the last proposal that is reported. An old proposal that was never chosen can replace a chosen one.",
		Sentences: []string{
			highestTaken: "{node} learns that {peer} accepted a proposal with ballot {term} in slot {a}: the highest so far.",
			highestKept:  "{node} learns that {peer} accepted a proposal with ballot {b:term} in slot {a}, but prefers the one with the higher ballot {term}.",
			highestOff:   "{node} learns that {peer} accepted a proposal with ballot {term} in slot {a}, and takes it instead of the one with ballot {b:term}: the rule to take the highest is off.",
			highestOwn:   "{node} itself accepted a proposal with ballot {term} in slot {a}: the highest so far.",
		},
		DecisiveOutcomes: 1 << highestOff,
	},
	ruleAccept - 1: {
		ID: "accept", Title: "Phase 2: propose a value", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer that has a phase 1 quorum asks the acceptors to accept one value with its ballot.",
		Sentences:   []string{"{node} proposes {entry} in slot {a} with ballot {term} and needs {c} acceptors."},
	},
	ruleAccepted - 1: {
		ID: "accepted", Title: "Phase 2: accept a value", Source: paperSimple + "section 2.2, phase 2 (b)",
		Description: "An acceptor accepts a proposal unless it has promised a higher ballot.",
		Sentences: []string{
			acceptedNew:   "{node} accepts {peer}'s proposal with ballot {term} in slot {a}.",
			acceptedAgain: "{node} has already accepted {peer}'s proposal in slot {a} and confirms it again.",
		},
	},
	ruleAcceptRaises - 1: {
		ID: "accept-raises-promise", Title: "Accepting is also promising", Source: paperSimple + "section 2.2, P1a and P2b",
		Description: "When an acceptor accepts a proposal, it also promises its ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "An acceptor that missed a prepare request accepts the proposal, and later accepts one with a lower ballot. This overwrites a value that may have been chosen.",
		Sentences: []string{
			raisesDone: "{node} promises ballot {term} because it accepts a proposal with it. Its earlier promise was {b:term}.",
			raisesOff:  "{node} accepts a proposal with ballot {term} but keeps its lower promise {b:term}: the rule to raise the promise is off.",
		},
		DecisiveOutcomes: 1 << raisesOff,
	},
	ruleOneBallot - 1: {
		ID: "count-one-ballot", Title: "Count one ballot only", Source: paperSimple + "sections 2.2 and 2.3",
		Description: "A value is chosen only when a quorum has accepted it with the same ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer counts acceptors of different ballots together. It takes a value for chosen that a later proposer need not adopt.",
	},
	ruleChosen - 1: {
		ID: "chosen-by-quorum", Title: "A quorum chooses a value", Source: paperSimple + "sections 2.2 and 2.3; " + paperFlexible + "section 3",
		Description: "A value is chosen once a phase 2 quorum has accepted it.",
		Protects:    agreement, Switchable: true,
		WhenOff: "One acceptor is enough. The value counts as chosen, but a proposer that does not hear of it gets another value chosen.",
		Sentences: []string{
			chosenQuorum:  "Slot {a} is chosen: {node} knows that {b} acceptors accepted ballot {term}, and {c} are enough.",
			chosenCounted: "{node} learns that {peer} accepted its ballot {term} in slot {a}: {b} of {c} acceptors.",
			chosenOff:     "{node} takes slot {a} for chosen with only {b} of {c} acceptors: waiting for a quorum is off.",
		},
		DecisiveOutcomes: 1 << chosenOff,
	},
	ruleNack - 1: {
		ID: "nack", Title: "Report rejections", Source: paperSimple + "section 2.5",
		Description: "An acceptor that rejects a request because of a higher promise tells the proposer, so that the proposer can stop.",
		Switchable:  true,
		WhenOff:     "The acceptor does not reply. The proposer finds out only when it gets no quorum.",
		Sentences: []string{
			nackSent:     "{node} rejects ballot {b:term} of {peer}: it has promised the higher ballot {term}.",
			nackReceived: "{node} learns that {peer} rejects its ballot {b:term} and has promised ballot {term}.",
			nackOff:      "{node} does not reply to {peer}, whose ballot {b:term} is too low: nacks are off.",
		},
		QuietOutcomes:    1 << nackSent,
		DecisiveOutcomes: 1 << nackOff,
	},
	rulePreempted - 1: {
		ID: "give-way", Title: "Give way to a higher ballot", Source: paperSimple + "section 2.2, last paragraph; " + paperModerate + "Figures 6 and 7, preempted",
		Description: "A proposer abandons its ballot when it learns of a higher one.",
		Sentences:   []string{"{node} stops phase 1 of its ballot {b:term}: {peer} has started ballot {term}."},
	},
	ruleLearn - 1: {
		ID: "learn", Title: "Learn chosen values", Source: paperSimple + "section 2.3",
		Description: "A node that is told a chosen value stores it. No other value can be chosen in that slot.",
		Sentences:   []string{learnNew: "{node} learns from {peer} which value is chosen in slot {a}, with ballot {term}."},
	},
	ruleAsk - 1: {
		ID: "ask", Title: "Ask for missed decisions", Source: paperSimple + "section 2.3; " + paperModerate + "section 4.2",
		Description: "A node that may have missed a decision asks the others for it.",
		Sentences: []string{
			askSent:     "{node} asks {peer} which values are chosen from slot {a} on.",
			askAnswered: "{node} sends {peer} {b} chosen values that {peer} does not know, from slot {a} on.",
		},
		QuietOutcomes: 1 << askSent,
	},
	ruleInOrder - 1: {
		ID: "execute-in-order", Title: "Execute in slot order", Source: paperSimple + "section 3; " + paperModerate + "section 2.1, R2 and R3",
		Description: "A learner executes the chosen commands in the order of their slots. It waits while an earlier slot is undecided.",
		Protects:    noGapExecuted, Switchable: true,
		WhenOff: "A learner executes each command as soon as it is chosen. The order differs between the learners, and so do their state machines.",
		Sentences: []string{
			orderOne:  "{node} executes slot {a}.",
			orderMany: "{node} executes slots {a} to {b}.",
			orderOff:  "{node} executes slot {a} although slot {b} is not decided: the rule of order is off.",
		},
		QuietOutcomes:    1<<orderOne | 1<<orderMany,
		DecisiveOutcomes: 1 << orderOff,
	},
	ruleExecuteOnce - 1: {
		ID: "execute-once", Title: "Execute each command once", Source: paperModerate + "section 2.1 and Figure 1, perform",
		Description: "A command can be chosen in several slots if its client sent it again. It is executed only once, and the client gets the same answer each time.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A command that a client sends again after a lost answer is executed again.",
		Sentences: []string{
			onceSkipped:    "{node} skips slot {a}: it has already executed request {b} of {peer}.",
			onceRemembered: "{node} has already executed request {a} of {peer} and repeats its answer.",
			onceWaits:      "{node} already has request {a} of {peer} in slot {b} and waits until it is chosen.",
			onceLate:       "{node} ignores request {a} of {peer}: {peer} has already sent a newer one.",
			onceOff:        "{node} executes request {b} of {peer} again, in slot {a}: the rule to execute a command once is off.",
		},
		DecisiveOutcomes: 1 << onceOff,
	},
	ruleRespond - 1: {
		ID: "answer-after-execution", Title: "Answer after execution", Source: paperSimple + "section 3; " + paperModerate + "section 2.1",
		Description: "A node answers a client only after it has executed the client's command.",
		Protects:    linearizability,
		Sentences:   []string{respondExecuted: "{node} answers request {b} of {peer}: slot {a} is executed."},
	},
	ruleRequest - 1: {
		ID: "propose-command", Title: "Propose in a free slot", Source: paperSimple + "section 3; " + paperModerate + "section 2.1",
		Description: "A proposer proposes a client's command in the first slot that it knows to be free.",
		Sentences:   []string{requestTaken: "{node} chooses slot {a} for request {b} of {peer}."},
	},
	ruleRedirect - 1: {
		ID: "redirect", Title: "Redirect clients", Source: paperSimple + "section 3",
		Description: "A node that cannot serve a client sends it to a node that can, if it knows one.",
		Sentences:   []string{redirectTo: "{node} sends {peer} with request {a} to {b:node}."},
	},
	ruleBusy - 1: {
		ID: "bounded-pending", Title: "Limit waiting requests", Source: "Parley: every queue is bounded",
		Description: "A node accepts a limited number of unanswered requests and asks further clients to try again later.",
		Sentences:   []string{"{node} is busy and rejects request {a} of {peer}: {b} requests are waiting."},
	},
	ruleFillGaps - 1: {
		ID: "fill-gaps", Title: "Fill gaps with no-ops", Source: paperSimple + "section 3",
		Description:      "A proposer fills an open slot with a no-op if later slots are chosen or may be. Otherwise those later slots could not be executed.",
		Switchable:       true,
		WhenOff:          "The slot can stay open, and later slots wait for it.",
		DecisiveOutcomes: 1 << fillOff,
	},
	ruleRetransmit - 1: {
		ID: "retransmit", Title: "Repeat unanswered requests", Source: paperSimple + "section 2.1, messages may be lost",
		Description: "A proposer repeats its request to all acceptors that have not replied for a while.",
		Sentences: []string{
			retransmitPrepare: "{node} has no quorum of promises for ballot {term} yet and repeats its request to the {b} others that have not replied.",
			retransmitAccept:  "{node} has no quorum for slot {a} with ballot {term} yet and repeats its request to the {b} others that have not replied.",
		},
	},
	ruleStale - 1: {
		ID: "stale-answer-ignored", Title: "Ignore late messages", Source: paperSimple + "section 2.1, messages may be late or duplicated",
		Description: "A node ignores messages that arrive too late to matter.",
		Sentences:   []string{"{node} ignores a late message from {peer} about ballot {term}."},
	},
	ruleTooFarAhead - 1: {
		ID: "bounded-slots", Title: "Limit how far ahead slots are", Source: "Parley: every log is bounded; " + paperSimple + "section 3, the window α",
		Description: "A node ignores slots too far beyond the first one that it does not know to be chosen. It has to catch up first.",
		Sentences:   []string{"{node} ignores {peer}'s request for slot {a}: it accepts slots up to {b} and has to catch up first."},
	},
	ruleMalformed - 1: {
		ID: "malformed-ignored", Title: "Ignore invalid messages", Source: "Parley: messages can come from untrusted programs",
		Description: "A node ignores invalid messages and requests.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
	},
}
