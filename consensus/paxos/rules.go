package paxos

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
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
	paperModerate = "Paxos Made Moderately Complex (2015), "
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
// front of each ID, and adds moreSentences and moreLabels to the shared rules. livenessRule is a shared rule without which
// this algorithm can get stuck.
func ruleTable(
	name string, livenessRule consensus.RuleNumber, moreSentences, moreLabels map[consensus.RuleNumber][]string,
	ownRules ...spec.Rule,
) []spec.Rule {
	rules := slices.Concat(sharedRules[:], ownRules)
	for i := range rules {
		r := &rules[i]
		r.ID = name + "." + r.ID
		r.Sentences = append(slices.Clip(r.Sentences), moreSentences[consensus.RuleNumber(i+1)]...)
		r.Labels = append(slices.Clip(r.Labels), moreLabels[consensus.RuleNumber(i+1)]...)
		r.NeededForLiveness = r.NeededForLiveness || consensus.RuleNumber(i+1) == livenessRule
	}
	return rules
}

var sharedRules = [lastSharedRule]spec.Rule{
	ruleRestart - 1: {
		ID: "restart", Title: "Restart from disk", Source: paperSimple + "section 2.5",
		Description: "A restarted node recovers its state from disk: its promises, the values it has accepted, and the values it knows to be chosen.",
		Sentences: []string{
			restartEmpty:   "{node} starts with an empty disk: it has no promises and no accepted proposals.",
			restartWhole:   "{node} restarts and recovers from disk. The first slot that it does not know to be chosen is {a:next}.",
			restartTorn:    "{node} restarts and recovers from disk. It discards the last {c} bytes, because the crash interrupted that write.",
			restartDamaged: "{node} restarts with a corrupt disk: {c} bytes are lost, and it cannot keep the promises they held.",
		},
	},
	rulePersist - 1: {
		ID: "persist-before-reply", Title: "Write to disk before replying", Source: paperSimple + "section 2.5",
		Description: "An acceptor writes its promises and accepted proposals to stable storage before it replies. A proposer does the same with each ballot that it uses.",
		Protects:    monotonicity, Switchable: true,
		WhenOff: "An acceptor that crashes forgets its promises and the proposals that it accepted, and then breaks those promises.",
		Sentences: []string{
			persistDone: "{node} writes {a} bytes to disk before sending anything.",
			persistOff:  "{node} sends its messages before its promises and accepted proposals are on disk: a crash now would lose the last {a} bytes.",
		},
		QuietOutcomes:    1 << persistDone,
		DecisiveOutcomes: 1 << persistOff,
	},
	ruleQuorumsOverlap - 1: {
		ID: "quorums-meet", Title: "Quorums overlap", Source: paperFlexible + "sections 3 and 4, simple quorums",
		Description: "Every phase-1 quorum shares an acceptor with every phase-2 quorum. Two quorums of the same phase don't have to overlap.",
		Protects:    agreement, Switchable: true,
		WhenOff: "The quorum sizes are used as configured, if there are enough acceptors. A proposer can miss a chosen value and get a second value chosen.",
		Sentences: []string{
			overlapRefused:      "{node} rejects quorums of {a} for phase 1 and {b} for phase 2: with {c} acceptors, neither quorum can exceed {c}, and only a sum above {c} guarantees an overlap. It uses majorities instead, {d} for both.",
			overlapKeepsInitial: "{node} ignores the changed quorum options and uses quorums of {c} for phase 1 and {d} for phase 2. Quorums are fixed when the cluster starts, because new ones could miss a chosen value.",
			overlapOff:          "{node} uses quorums of {a} for phase 1 and {b} for phase 2, although with {c} acceptors they may not overlap: the rule is off.",
		},
		DecisiveOutcomes: 1 << overlapOff,
	},
	ruleUniqueBallots - 1: {
		ID: "unique-ballots", Title: "One proposer per ballot", Source: paperSimple + "sections 2.2 and 2.5; " + paperModerate + "section 2.2",
		Description: "No two proposers ever use the same ballot, because each ballot contains its proposer's ID.",
		Protects:    oneValuePerBallot, Switchable: true,
		WhenOff: "Ballots do not contain the proposer's ID. Two proposers use the same ballot for different values, and acceptors cannot tell them apart.",
		Sentences: []string{
			uniqueOff:       "{node} uses a ballot without its own ID in slot {a}: another proposer may use the same ballot, and an acceptor would promise it to both.",
			uniqueExhausted: "{node} has run out of ballots for slot {a}.",
		},
		DecisiveOutcomes: 1 << uniqueOff,
	},
	rulePrepare - 1: {
		ID: "prepare", Title: "Phase 1: ask for promises", Source: paperSimple + "section 2.2, phase 1 (a)",
		Description: "A proposer picks a ballot higher than any it has seen, and asks the acceptors to promise it.",
	},
	rulePromise - 1: {
		ID: "promise", Title: "Phase 1: promise a ballot", Source: paperSimple + "section 2.2, phase 1 (b)",
		Description: "An acceptor promises a ballot that is higher than all its earlier promises, and reports the proposals that it has accepted.",
	},
	ruleKeepPromise - 1: {
		ID: "keep-promise", Title: "Keep promises", Source: paperSimple + "section 2.2, P1a",
		Description: "An acceptor never accepts or promises a ballot lower than the highest one it has promised.",
		Protects:    monotonicity, Switchable: true,
		WhenOff: "An acceptor accepts a proposal with an old ballot after promising a newer one. The newer proposer does not know about that proposal, and gets a different value chosen.",
		Sentences: []string{
			keepRefusedPrepare: "{node} does not promise ballot {term} to {peer}: it has already promised ballot {b:term}.",
			keepRefusedAccept:  "{node} does not accept {peer}'s proposal with ballot {term} in slot {a}: it has already promised ballot {b:term}.",
			keepOff:            "{node} accepts {peer}'s proposal with ballot {term} in slot {a}, although it has promised ballot {b:term}: the rule is off.",
		},
		DecisiveOutcomes: 1 << keepOff,
	},
	rulePhase1Quorum - 1: {
		ID: "phase-1-quorum", Title: "Wait for a quorum of promises", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer does not propose until a phase-1 quorum has promised its ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer proceeds after the first promise. It does not learn what other acceptors have accepted, and gets a different value chosen.",
		Sentences: []string{
			quorumCounted: "{node} gets a promise for ballot {term} from {peer}: {b} promises, {c} needed.",
			quorumReached: "{node} has {b} promises for ballot {term} and needs {c}: phase 2 starts.",
			quorumOff:     "{node} starts phase 2 with {b} promises instead of {c}: waiting for a quorum is off.",
		},
		DecisiveOutcomes: 1 << quorumOff,
	},
	ruleAdopt - 1: {
		ID: "adopt", Title: "Adopt a value that may be chosen", Source: paperSimple + "section 2.2, P2c",
		Description: "If any promise reports an accepted proposal, the proposer must propose one of the reported values. Only if none does may it propose its own.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer always proposes its own value, even if another value has already been chosen.",
		Sentences: []string{
			adoptRequired: "{node} must re-propose the value from ballot {b:term} in slot {a}: it may have been chosen.",
			adoptOff:      "{node} does not re-propose the value from ballot {b:term} in slot {a}: the rule is off.",
		},
		DecisiveOutcomes: 1 << adoptOff,
		Labels:           []string{adoptRequired: "adopts the value of {b:term} in slot {a}"},
	},
	ruleAdoptHighest - 1: {
		ID: "adopt-highest", Title: "Adopt the value with the highest ballot", Source: paperSimple + "section 2.2, P2c; " + paperModerate + "Figure 7, pmax",
		Description: "Of all accepted proposals that the promises report, the proposer adopts the one with the highest ballot. The order in which the promises arrive does not matter.",
		Protects:    agreement, Switchable: true,
		WhenOff: "The proposer adopts whichever proposal is reported last. An old proposal that was never chosen can replace a chosen one.",
		Sentences: []string{
			highestTaken: "{node} learns that {peer} accepted a proposal with ballot {term} in slot {a}: the highest so far.",
			highestKept:  "{node} learns that {peer} accepted a proposal with ballot {b:term} in slot {a}. The highest so far is still {term}.",
			highestOff:   "{node} learns that {peer} accepted a proposal with ballot {term} in slot {a}, and prefers it to the one with ballot {b:term}: the highest-ballot rule is off.",
			highestOwn:   "{node} itself accepted a proposal with ballot {term} in slot {a}: the highest so far.",
		},
		DecisiveOutcomes: 1 << highestOff,
	},
	ruleAccept - 1: {
		ID: "accept", Title: "Phase 2: propose a value", Source: paperSimple + "section 2.2, phase 2 (a)",
		Description: "A proposer that has a phase-1 quorum asks the acceptors to accept one value with its ballot.",
		Sentences:   []string{"{node} proposes {entry} in slot {a} with ballot {term} and needs {c} acceptors."},
	},
	ruleAccepted - 1: {
		ID: "accepted", Title: "Phase 2: accept a value", Source: paperSimple + "section 2.2, phase 2 (b)",
		Description: "An acceptor accepts a proposal unless it has promised a higher ballot.",
		Sentences: []string{
			acceptedNew:   "{node} accepts {peer}'s proposal with ballot {term} in slot {a}.",
			acceptedAgain: "{node} already has the value that {peer} proposes in slot {a}, and acknowledges it.",
		},
	},
	ruleAcceptRaises - 1: {
		ID: "accept-raises-promise", Title: "Accepting implies a promise", Source: "Lamport's Paxos.tla, action Phase2b",
		Description: "When an acceptor accepts a proposal, it also promises its ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "An acceptor that missed a prepare request accepts the proposal, and later accepts one with a lower ballot. This overwrites a value that may have been chosen.",
		Sentences: []string{
			raisesDone: "{node} promises ballot {term} because it accepts a proposal with it. Its earlier promise was {b:term}.",
			raisesOff:  "{node} accepts a proposal with ballot {term} but keeps its lower promise, {b:term}: the rule is off.",
		},
		DecisiveOutcomes: 1 << raisesOff,
	},
	ruleOneBallot - 1: {
		ID: "count-one-ballot", Title: "Count only one ballot", Source: paperSimple + "sections 2.2 and 2.3",
		Description: "A value is chosen only when a quorum has accepted it with the same ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A proposer adds up acceptances from different ballots. It treats a value as chosen that a later proposer does not have to adopt.",
	},
	ruleChosen - 1: {
		ID: "chosen-by-quorum", Title: "A quorum chooses a value", Source: paperSimple + "sections 2.2 and 2.3; " + paperFlexible + "section 3",
		Description: "A value is chosen once a phase-2 quorum has accepted it in the same ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "One acceptor is enough. The value counts as chosen, but a proposer that misses it gets a different value chosen.",
		Sentences: []string{
			chosenQuorum:  "{node} counts {b} acceptances for ballot {term} and needs {c}: it considers slot {a} chosen.",
			chosenCounted: "{node} counts {peer}'s reply toward ballot {term} in slot {a}: {b} acceptances, {c} needed.",
			chosenOff:     "{node} treats slot {a} as chosen with {b} acceptances instead of {c}: waiting for a quorum is off.",
		},
		DecisiveOutcomes: 1 << chosenOff,
	},
	ruleNack - 1: {
		ID: "nack", Title: "Report rejections", Source: paperSimple + "section 2.2, last paragraph",
		Description: "An acceptor that rejects a request because of a higher promise tells the proposer, so that the proposer can stop.",
		Switchable:  true,
		WhenOff:     "The acceptor does not reply. The proposer finds out only when it fails to get a quorum.",
		Sentences: []string{
			nackSent:     "{node} rejects {peer}'s ballot {b:term}: it has promised the higher ballot {term}.",
			nackReceived: "{node} learns that {peer} rejects its ballot {b:term} and has promised ballot {term}.",
			nackOff:      "{node} does not reply to {peer}, whose ballot {b:term} is too low: nacks are off.",
		},
		QuietOutcomes:    1 << nackSent,
		DecisiveOutcomes: 1 << nackOff,
	},
	rulePreempted - 1: {
		ID: "give-way", Title: "Yield to a higher ballot", Source: paperSimple + "section 2.2, last paragraph; " + paperModerate + "Figures 6 and 7, preempted",
		Description: "A proposer abandons its ballot when it learns of a higher one.",
		Sentences:   []string{"{node} abandons phase 1 of ballot {b:term}: {peer} has started ballot {term}."},
		Labels:      []string{"gives up: {b:term} < {term}", "gives up: {b:term} < {term}"},
	},
	ruleLearn - 1: {
		ID: "learn", Title: "Learn chosen values", Source: paperSimple + "section 2.3",
		Description: "A node that learns a chosen value stores it. No other value can be chosen in that slot.",
		Sentences:   []string{learnNew: "{node} learns from {peer} which value is chosen in slot {a}."},
	},
	ruleAsk - 1: {
		ID: "ask", Title: "Ask for missed decisions", Source: paperSimple + "section 2.3; " + paperModerate + "section 4.2",
		Description: "A node that may have missed a decision asks the others for it.",
		Sentences: []string{
			askSent:     "{node} asks {peer} which values are chosen from slot {a} on.",
			askAnswered: "{node} sends {peer} {b} chosen values, starting at slot {a}.",
		},
		QuietOutcomes: 1 << askSent,
	},
	ruleInOrder - 1: {
		ID: "execute-in-order", Title: "Execute in slot order", Source: paperSimple + "section 3; " + paperModerate + "section 2.1, R2 and R3",
		Description: "A learner executes chosen commands in slot order. It waits as long as an earlier slot is undecided.",
		Protects:    noGapExecuted, Switchable: true,
		WhenOff: "A learner executes each command as soon as it is chosen. Learners execute in different orders, and their state machines diverge.",
		Sentences: []string{
			orderOne:  "{node} executes slot {a}.",
			orderMany: "{node} executes slots {a} to {b}.",
			orderOff:  "{node} executes slot {a} without waiting for slot {b}: in-order execution is off.",
		},
		QuietOutcomes:    1<<orderOne | 1<<orderMany,
		DecisiveOutcomes: 1 << orderOff,
	},
	ruleExecuteOnce - 1: {
		ID: "execute-once", Title: "Execute each command once", Source: paperModerate + "section 2.1 and Figure 1, perform",
		Description: "A retried command can be chosen in several slots. It is executed only once, and the client gets the same response each time.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "If a response is lost and the client retries, the command is executed twice.",
		Sentences: []string{
			onceSkipped:    "{node} skips slot {a}: it has already executed {peer}'s request {b}.",
			onceRemembered: "{node} has already executed {peer}'s request {a} and resends the response.",
			onceWaits:      "{node} already has {peer}'s request {a}, which is still waiting for its result.",
			onceLate:       "{node} ignores {peer}'s request {a}: {peer} has already sent a newer one.",
			onceOff:        "{node} executes {peer}'s request {b} again, in slot {a}: deduplication is off.",
		},
		DecisiveOutcomes: 1 << onceOff,
		Labels: []string{
			onceSkipped:    "duplicate request",
			onceRemembered: "duplicate request",
			onceWaits:      "already in progress",
		},
	},
	ruleRespond - 1: {
		ID: "answer-after-execution", Title: "Respond after executing", Source: paperSimple + "section 3; " + paperModerate + "section 2.1",
		Description: "A node responds to a client only after executing the client's command.",
		Protects:    linearizability,
		Sentences:   []string{respondExecuted: "{node} responds to {peer}'s request {b}: slot {a} is executed."},
	},
	ruleRequest - 1: {
		ID: "propose-command", Title: "Propose in a free slot", Source: paperSimple + "section 3; " + paperModerate + "section 2.1",
		Description: "A proposer proposes a client's command in the first slot that it knows to be free.",
		Sentences:   []string{requestTaken: "{node} picks slot {a} for {peer}'s request {b}."},
		Labels:      []string{requestTaken: "picks slot {a}"},
	},
	ruleRedirect - 1: {
		ID: "redirect", Title: "Redirect clients", Source: paperSimple + "section 3",
		Description: "A node that cannot serve a client redirects it to a node that can, if it knows of one.",
		Sentences:   []string{redirectTo: "{node} redirects {peer}'s request {a} to {b:node}."},
	},
	ruleBusy - 1: {
		ID: "bounded-pending", Title: "Limit pending requests", Source: "Parley: every queue is bounded",
		Description: "A node accepts a limited number of pending requests, and tells further clients to retry later.",
		Sentences:   []string{"{node} is busy and rejects {peer}'s request {a}: {b} requests are pending."},
		Labels:      []string{"too many requests"},
	},
	ruleFillGaps - 1: {
		ID: "fill-gaps", Title: "Fill gaps with no-ops", Source: paperSimple + "section 3",
		Description:      "A proposer fills an open slot with a no-op if later slots are, or may be, chosen. Otherwise those later slots could not be executed.",
		Switchable:       true,
		WhenOff:          "The slot can stay open, and block all later slots.",
		DecisiveOutcomes: 1 << fillOff,
	},
	ruleRetransmit - 1: {
		ID: "retransmit", Title: "Resend unanswered requests", Source: paperSimple + "section 2.1, messages may be lost",
		Description: "After a while, a proposer resends its request to every acceptor that has not replied.",
		Sentences: []string{
			retransmitPrepare: "{node} has no quorum of promises for ballot {term} yet, and resends its request to the {b} that have not replied.",
			retransmitAccept:  "{node} has no quorum for slot {a} with ballot {term} yet, and resends its request to the {b} that have not replied.",
		},
		Labels: []string{retransmitPrepare: "no quorum yet", retransmitAccept: "no quorum yet"},
	},
	ruleStale - 1: {
		ID: "stale-answer-ignored", Title: "Ignore late messages", Source: paperSimple + "section 2.1, messages may be late or duplicated",
		Description: "A node ignores messages that arrive too late to matter. It can still accept a late proposal, unless it has promised a higher ballot.",
		Labels:      []string{spec.LabelLate},
	},
	ruleTooFarAhead - 1: {
		ID: "bounded-slots", Title: "Ignore slots too far ahead", Source: "Parley: every log is bounded; " + paperSimple + "section 3, the window α",
		Description: "A node ignores slots too far beyond the first one that it does not know to be chosen. It has to catch up first.",
		Sentences:   []string{"{node} ignores {peer}'s request for slot {a}: it handles slots up to {b} and has to catch up first."},
		Labels:      []string{"slot {a} is too far ahead"},
	},
	ruleMalformed - 1: {
		ID: "malformed-ignored", Title: "Ignore invalid messages", Source: "Parley: messages can come from untrusted programs",
		Description: "A node ignores invalid messages and requests.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
}
