package tendermint

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable, counted from 1. Add new rules at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleSpreadCommand
	ruleStartRound
	rulePropose
	ruleValidValue
	rulePrevote
	rulePrevoteAgain
	ruleValidBlock
	ruleLock
	ruleAwaitPrevotes
	rulePrecommit
	rulePrecommitNil
	ruleAwaitPrecommits
	ruleDecide
	ruleTwoThirds
	ruleSkipRounds
	ruleTimeoutPropose
	ruleTimeoutPrevote
	ruleTimeoutPrecommit
	ruleGrowingTimeouts
	ruleSignatures // a node holds a signed proposal or vote; its entry in ruleTable explains signatures
	ruleGossip
	ruleEvidence
	ruleRespond
	ruleMalformed
	ruleTimeThroughLog
	ruleEnd // one more than the last rule
)

// The outcomes of the rules, as positions in Rule.Sentences. The outcomes of ruleSignatures are the values of
// spec.Statement, and those of ruleEvidence are the values of step.
const ( // of ruleRestart
	restartEmpty uint8 = iota
	restartFromDisk
)
const ( // of ruleValidValue
	validValueNoted uint8 = iota
	validValueProposed
	validValueIgnored
)
const ( // of ruleLock
	lockKept uint8 = iota
	lockIgnored
)
const ( // of ruleGrowingTimeouts
	timeoutsGrown uint8 = iota
	timeoutsFixed
)
const ( // of ruleGossip
	gossipStatusSent uint8 = iota
	gossipStatementsSent
)

// The IDs of the invariants.
const (
	invariantAgreement       = "tendermint.agreement"
	invariantValidity        = "tendermint.validity"
	invariantLinearizability = "tendermint.linearizability"
	invariantOneVote         = "tendermint.one-vote"
	invariantLockRespected   = "tendermint.lock-respected"
)

// The beginnings of Rule.Source.
const (
	paperSource = "The latest gossip on BFT consensus, "
	linesSource = "Tendermint, Algorithm 1, lines "
)

// ruleTable describes each rule. The sets of outcomes have bit i for Sentences[i], so 1 means the first or only sentence.
var ruleTable = [ruleEnd - 1]spec.Rule{
	ruleRestart - 1: {
		ID: "tendermint.restart", Title: "Recover from disk", Source: linesSource + "1 to 10",
		Description: "A node writes its votes, lock and decisions to disk before sending anything. After a crash it resumes from there, so it never contradicts itself.",
		Protects:    invariantAgreement,
		Sentences: []string{
			restartEmpty:    "{node} starts with an empty disk.",
			restartFromDisk: "{node} recovers from disk, in round {term}.",
		},
	},
	ruleSpreadCommand - 1: {
		ID: "tendermint.spread", Title: "Broadcast commands", Source: linesSource + "17 and 18",
		Description: "Any node accepts a command and forwards it to all the others, because any of them may be the next proposer.",
		Sentences:   []string{"{node} forwards {entry} to all nodes."},
	},
	ruleStartRound - 1: {
		ID: "tendermint.start-round", Title: "Proposers take turns", Source: linesSource + "11 to 14, 20 and 21",
		Description:   "Each round has one proposer, and the nodes take turns, so a Byzantine node cannot stay the proposer. The others wait a limited time for the proposal.",
		Sentences:     []string{"{node} waits for {a:node}'s proposal in round {term}."},
		QuietOutcomes: 1,
	},
	rulePropose - 1: {
		ID: "tendermint.propose", Title: "Propose a block", Source: linesSource + "17 to 19",
		Description: "A proposer without a valid value puts the pending commands into a new block, and proposes it to all nodes.",
		Sentences:   []string{"{node} proposes a block with {entry} in round {term}."},
	},
	ruleValidValue - 1: {
		ID: "tendermint.valid-value", Title: "Propose the valid value again", Source: linesSource + "15, 16, 42 and 43",
		Description:       "A node remembers the last block for which a quorum has prevoted: its valid value. As the proposer, it proposes this block again, because nodes may be locked on it.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "Proposers always propose new blocks. Locked nodes reject them, and the height is never decided.",
		Sentences: []string{
			validValueNoted:    "{node} remembers {entry} as its valid value.",
			validValueProposed: "{node} proposes {entry} again in round {term}: a quorum has prevoted for it in round {a:term}.",
			validValueIgnored:  "{node} ignores its valid value from round {a:term}, and proposes a block with {entry}: the rule is off.",
		},
		QuietOutcomes: 1 << validValueNoted, DecisiveOutcomes: 1 << validValueIgnored,
		Labels: []string{validValueProposed: "keeps its valid value"},
	},
	rulePrevote - 1: {
		ID: "tendermint.prevote", Title: "Prevote for the proposal", Source: linesSource + "22 to 27",
		Description: "A node prevotes once per round, for the first proposal it receives. It broadcasts the prevote, so that nodes can compare.",
		Protects:    invariantAgreement,
		Sentences:   []string{"{node} prevotes for {entry}, which {a:node} has proposed in round {term}."},
	},
	rulePrevoteAgain - 1: {
		ID: "tendermint.prevote-again", Title: "Prevote for a proven block", Source: linesSource + "28 to 33",
		Description: "A block from an earlier round needs proof: a quorum of prevotes from that round. They release any lock from that round or earlier.",
		Protects:    invariantAgreement,
		Sentences:   []string{"{node} prevotes for {entry} in round {term}: it has the quorum of prevotes that {a:node} refers to."},
	},
	ruleValidBlock - 1: {
		ID: "tendermint.valid-block", Title: "Vote only for valid blocks", Source: linesSource + "23, 29, 36 and 50",
		Description: "A node never votes for a block that is too large, or that contains a command no client could have sent.",
		Protects:    invariantValidity,
		Sentences:   []string{"{node} prevotes for nil in round {term}: {a:node}'s block is invalid."},
		Labels:      []string{"invalid block"},
	},
	ruleLock - 1: {
		ID: "tendermint.lock", Title: "Keep the lock", Source: linesSource + "23, 29, 38 and 39",
		Description: "A node that has precommitted a block is locked on it. It prevotes for no other block, because some node may have decided this one.",
		Protects:    invariantAgreement, Switchable: true,
		WhenOff: "Nodes change their minds in the next round. One node has decided the first block, and the others decide a second one.",
		Sentences: []string{
			lockKept:    "{node} prevotes for nil instead of {entry}: it has been locked on another block since round {a:term}.",
			lockIgnored: "{node} prevotes for {entry}, although it precommitted another block in round {a:term}: locking is off.",
		},
		DecisiveOutcomes: 1 << lockIgnored,
		Labels:           []string{lockKept: "locked on another block"},
	},
	ruleAwaitPrevotes - 1: {
		ID: "tendermint.await-prevotes", Title: "Wait for remaining prevotes", Source: linesSource + "34 and 35",
		Description:   "When a quorum has prevoted, but not for the same block, a node waits a limited time for more prevotes.",
		Sentences:     []string{"{node} has a quorum of prevotes in round {term}, but cannot precommit yet. It waits a little longer."},
		QuietOutcomes: 1,
	},
	rulePrecommit - 1: {
		ID: "tendermint.precommit", Title: "Lock and precommit", Source: linesSource + "36 to 41",
		Description: "When a quorum has prevoted for the proposed block, a node locks on it and precommits it. No other block can get a quorum in this round.",
		Protects:    invariantAgreement,
		Sentences:   []string{"{node} locks on {entry} and precommits it: {a} nodes have prevoted for it in round {term}."},
		Labels:      []string{"{a} prevotes: locks"},
	},
	rulePrecommitNil - 1: {
		ID: "tendermint.precommit-nil", Title: "Precommit nil", Source: linesSource + "44 to 46",
		Description: "When a quorum has prevoted for nil, a node precommits nil.",
		Sentences:   []string{"{node} precommits nil: a quorum has prevoted for nil in round {term}."},
		Labels:      []string{"quorum for nil"},
	},
	ruleAwaitPrecommits - 1: {
		ID: "tendermint.await-precommits", Title: "Wait for remaining precommits", Source: linesSource + "47 and 48",
		Description:   "When a quorum has precommitted, but not the same block, a node waits a limited time for more precommits.",
		Sentences:     []string{"{node} has a quorum of precommits in round {term}, but cannot decide yet. It waits a little longer."},
		QuietOutcomes: 1,
	},
	ruleDecide - 1: {
		ID: "tendermint.decide", Title: "Decide with a quorum of precommits", Source: linesSource + "49 to 54",
		Description: "When a quorum has precommitted a block in the same round, a node decides it, executes its commands and moves to the next height.",
		Protects:    invariantAgreement,
		Sentences:   []string{"{node} decides the block with {entry}: {d} nodes have precommitted it in round {term}."},
		Labels:      []string{"has {d} precommits"},
	},
	ruleTwoThirds - 1: {
		ID: "tendermint.two-thirds", Title: "More than two thirds", Source: paperSource + "section IV, Lemma 1",
		Description: "A quorum is more than two thirds of the nodes. Any two quorums overlap in more than a third, which includes at least one honest node, and honest nodes do not vote twice.",
		Protects:    invariantAgreement, Switchable: true,
		WhenOff:   "A majority is enough. With three or five nodes, two majorities can overlap in just the Byzantine node, and decide different blocks.",
		Sentences: []string{"{node} settles for {a} votes, which is only a majority: the two-thirds rule is off."},
	},
	ruleSkipRounds - 1: {
		ID: "tendermint.skip-rounds", Title: "Skip to a later round", Source: linesSource + "55 and 56",
		Description: "A node skips to a later round once more nodes are in it than can be Byzantine, so Byzantine nodes alone cannot lure it there.",
		Sentences:   []string{"{node} skips to round {term}, because it has heard from {a} nodes in that round."},
		Labels:      []string{"sees {a} nodes ahead"},
	},
	ruleTimeoutPropose - 1: {
		ID: "tendermint.timeout-propose", Title: "No proposal: prevote for nil", Source: linesSource + "57 to 60",
		Description: "A node that gets no usable proposal in time prevotes for nil, which means no block.",
		Sentences:   []string{"{node} prevotes for nil: it has no usable proposal from {a:node} in round {term}."},
		Labels:      []string{"no usable proposal"},
	},
	ruleTimeoutPrevote - 1: {
		ID: "tendermint.timeout-prevote", Title: "No quorum: precommit nil", Source: linesSource + "61 to 64",
		Description: "A node that sees no quorum of prevotes for a proposed block in time precommits nil.",
		Sentences:   []string{"{node} precommits nil: it has no block with a quorum of prevotes in round {term}."},
		Labels:      []string{"has no block with a quorum"},
	},
	ruleTimeoutPrecommit - 1: {
		ID: "tendermint.timeout-precommit", Title: "No decision: start the next round", Source: linesSource + "65 to 67",
		Description: "A node that cannot decide in time starts the next round, which has a different proposer.",
		Sentences:   []string{"{node} gives up on round {term} and starts round {a:term}."},
		Labels:      []string{"round times out"},
	},
	ruleGrowingTimeouts - 1: {
		ID: "tendermint.growing-timeouts", Title: "Timeouts grow with the round", Source: paperSource + "section III",
		Description:       "Each round of a height waits longer than the one before, so a round is eventually long enough, however slow the network is.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "If messages take longer than the timeouts, every round ends before its proposal arrives.",
		Sentences: []string{
			timeoutsGrown: "{node} waits longer for the proposal in round {term}: {a} ms.",
			timeoutsFixed: "{node} again waits only {a} ms for the proposal in round {term}: timeouts do not grow.",
		},
		QuietOutcomes: 1 << timeoutsGrown, DecisiveOutcomes: 1 << timeoutsFixed,
	},
	ruleSignatures - 1: {
		ID: "tendermint.signatures", Title: "Proposals and votes are signed", Source: paperSource + "section II-A",
		Description: "No node can impersonate another, or alter a vote that it forwards. Real systems use signatures for this. Parley computes none: its simulated network gives the same guarantee.",
		Sentences: []string{
			spec.Proposal:     "{node} has {a:node}'s proposal for {entry} in round {term}.",
			spec.Prevote:      "{node} has {a:node}'s prevote for {entry} in round {term}.",
			spec.Precommit:    "{node} has {a:node}'s precommit for {entry} in round {term}.",
			spec.PrevoteNil:   "{node} has {a:node}'s prevote for nil in round {term}.",
			spec.PrecommitNil: "{node} has {a:node}'s precommit for nil in round {term}.",
		},
		QuietOutcomes: 1<<5 - 1, // all five outcomes
	},
	ruleGossip - 1: {
		ID: "tendermint.gossip", Title: "Gossip proposals and votes", Source: paperSource + "section II-A",
		Description:       "Whatever one honest node receives eventually reaches all honest nodes. Nodes regularly compare what they have, and forward what the other is missing.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "A lost vote stays lost. A Byzantine node that talks to only some nodes can stall the cluster, and nobody can prove it.",
		Sentences: []string{
			gossipStatusSent:     "{node} tells {peer} which proposals and votes it has.",
			gossipStatementsSent: "{node} forwards {a} proposals and votes to {peer}.",
		},
		QuietOutcomes: 1<<gossipStatusSent | 1<<gossipStatementsSent,
	},
	ruleEvidence - 1: {
		ID: "tendermint.evidence", Title: "Keep evidence of equivocation", Source: accountabilitySource,
		Description: "Two conflicting votes or proposals from one node in one round prove that it is Byzantine. A node keeps them as evidence that anyone can verify.",
		Sentences: []string{
			propose:   "{node} has two conflicting proposals for round {term}. {peer} has signed both.",
			prevote:   "{node} has two conflicting prevotes for round {term}. {peer} has signed both.",
			precommit: "{node} has two conflicting precommits for round {term}. {peer} has signed both.",
		},
		Labels: []string{propose: "{peer} signed twice", prevote: "{peer} signed twice", precommit: "{peer} signed twice"},
	},
	ruleRespond - 1: {
		ID: "tendermint.answer", Title: "All nodes respond to the client",
		Source:        "Castro and Liskov, Practical Byzantine Fault Tolerance, 1999",
		Description:   "Each node executes a request once and responds to the client. The client trusts a response once more nodes have sent it than can be Byzantine.",
		Protects:      invariantLinearizability,
		Sentences:     []string{"{node} responds to {peer}'s request {b}."},
		QuietOutcomes: 1,
	},
	ruleMalformed - 1: {
		ID: "tendermint.malformed-ignored", Title: "Ignore invalid messages",
		Source:      "Parley: messages can come from untrusted programs",
		Description: "A node ignores invalid messages, and proposals made out of turn.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog - 1: spec.TimeRule("tendermint.time-through-log"),
}
