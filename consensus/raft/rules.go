package raft

import (
	"slices"

	"parley/consensus"
)

// The rules of the basic algorithm, as positions in ruleTable, counted from 1. Traces refer to a rule by this number, so
// the numbers must not change: add new rules at the end of mechanism_rules.go. Recordings use the ID string instead.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleTermNewer
	ruleTermStale
	ruleStaleReply
	ruleElectionTimeout
	ruleRandomized
	ruleVoteOnce
	ruleUpToDate
	ruleMajorityWins
	ruleCandidateStepDown
	ruleHeartbeat
	ruleNoop
	ruleLeaderAppendOnly
	ruleReplicate
	ruleConsistency
	ruleTruncate
	ruleAppendNew
	rulePersist
	ruleBacktrack
	ruleMatchIndex
	ruleCommitMajority
	ruleCommitCurrent
	ruleFollowerCommit
	ruleApplyInOrder
	ruleApplyOnce
	ruleRespondApplied
	ruleRedirect
	ruleBusy
	ruleMalformed
	ruleTimeThroughLog
	basicRulesEnd
)

// onlyOutcome is the outcome of a rule that has only one sentence.
const onlyOutcome uint8 = 0

// The outcomes of the rules, as positions in Rule.Sentences. The outcome of ruleTermNewer is the
// earlier role of the server.
const ( // of ruleRestart
	restartEmpty uint8 = iota
	restartIntact
	restartTorn
	restartDamaged
	restartSnapshot
)
const ( // of ruleTermStale
	staleVote uint8 = iota
	staleAppend
	staleAccepted
	staleSnapshot
)
const ( // of ruleStaleReply
	staleTerm uint8 = iota
	staleElection
	staleRejection
	staleDeposed
	staleNonMember
	stalePreVoteReply
	staleChunk
)
const ( // of ruleElectionTimeout
	electionFirst uint8 = iota
	electionAgain
	electionPreVoted
	electionTransfer
)
const ( // of ruleRandomized
	randomizedDrawn uint8 = iota
	randomizedOff
)
const ( // of ruleVoteOnce
	voteGranted uint8 = iota
	voteRefused
	voteRepeated
	voteOff
)
const ( // of ruleUpToDate
	upToDateRefused uint8 = iota
	upToDateOff
)
const ( // of ruleMajorityWins
	majorityWon uint8 = iota
	majorityCounted
	majorityRefused
	majorityOff
)
const ( // of ruleHeartbeat
	heartbeatSent uint8 = iota
	heartbeatReceived
	heartbeatAnswered
	heartbeatNewLeader
)
const ( // of ruleNoop
	noopAdded uint8 = iota
	noopOff
)
const ( // of ruleLeaderAppendOnly
	appendOnlyAdded uint8 = iota
	appendOnlyRival
)
const ( // of ruleReplicate
	replicateMore uint8 = iota
)
const ( // of ruleConsistency
	consistencyShortLog uint8 = iota
	consistencyWrongTerm
	consistencyOff
)
const ( // of ruleTruncate
	truncateOne uint8 = iota
	truncateMany
	truncateOff
)
const ( // of ruleAppendNew
	appendNewOne uint8 = iota
	appendNewMany
	appendNewDuplicate
	appendNewOff
)
const ( // of rulePersist
	persistDone uint8 = iota
	persistOff
)
const ( // of ruleBacktrack
	backtrackShortLog uint8 = iota
	backtrackSharedTerm
	backtrackSkipTerm
	backtrackOff
)
const ( // of ruleCommitMajority
	commitMajority uint8 = iota
	commitMajorityOff
)
const ( // of ruleCommitCurrent
	currentTermWaits uint8 = iota
	currentTermOff
)
const ( // of ruleApplyInOrder
	appliedOne uint8 = iota
	appliedMany
)
const ( // of ruleApplyOnce
	onceSkipped uint8 = iota
	onceRepeatsResponse
	onceWaits
	onceLate
	onceOff
)
const ( // of ruleRedirect
	redirectLeader uint8 = iota
	redirectNoLeader
	redirectDeposed
	redirectRead
)

// IDs of the invariants.
const (
	electionSafety     = "raft.election-safety"
	leaderAppendOnly   = "raft.leader-append-only"
	logMatching        = "raft.log-matching"
	leaderCompleteness = "raft.leader-completeness"
	stateMachineSafety = "raft.state-machine-safety"
	linearizability    = "raft.linearizability"
	quorumInForce      = "raft.quorum-in-force"
)

// The documents that Rule.Source cites. Each rule appends its section.
const (
	paper  = "Raft (extended version), "
	thesis = "Ongaro's thesis, "
)

// ruleTable has all rules of Raft.
var ruleTable = slices.Concat(basicRules[:], mechanismRules[:])

var basicRules = [basicRulesEnd - 1]consensus.Rule{
	ruleRestart - 1: {
		ID: "raft.restart", Title: "Restart from the disk", Source: paper + "Figure 2, State; section 5.5",
		Description: "A restarted server continues with the term, the vote and the log from its disk. All other state starts again from nothing.",
		Sentences: []string{
			restartEmpty:    "{node} starts as a follower, with an empty disk.",
			restartIntact:   "{node} restarts as a follower with the state from its disk: term {term}, log up to index {a}.",
			restartTorn:     "{node} restarts as a follower with the state from its disk: term {term}, log up to index {a}. It ignores the last {b} bytes, because the crash interrupted that write.",
			restartDamaged:  "{node} restarts from a damaged disk and cannot read {b} bytes. It continues with the state before them: term {term}, log up to index {a}.",
			restartSnapshot: "{node} restarts as a follower with the state from its disk: term {term}, a snapshot up to index {b}, and the log up to index {a}.",
		},
	},
	ruleTermNewer - 1: {
		ID: "raft.term-newer-step-down", Title: "Step down for a newer term", Source: paper + "section 5.1; Figure 2, All Servers",
		Description: "A server that receives a message with a newer term adopts that term and becomes a follower.",
		Protects:    electionSafety,
		Sentences: []string{
			Follower:     "{node} receives a newer term from {peer} and moves from term {a} to term {term}.",
			Candidate:    "{node} receives the newer term {term} from {peer} and ends its own election in term {a}.",
			Leader:       "{node} receives the newer term {term} from {peer}, steps down and becomes a follower.",
			PreCandidate: "{node} receives the newer term {term} from {peer} and stops asking for pre-votes.",
		},
	},
	ruleTermStale - 1: {
		ID: "raft.term-stale-reject", Title: "Reject old terms", Source: paper + "section 5.1; Figure 2, RequestVote 1 and AppendEntries 1",
		Description: "A server rejects requests with an older term than its own and returns the newer term.",
		Protects:    stateMachineSafety, Switchable: true,
		WhenOff: "A follower accepts entries from a deposed leader, and they replace committed entries.",
		Sentences: []string{
			staleVote:     "{node} does not vote for {peer}: the request is from term {a}, and the current term is {term}.",
			staleAppend:   "{node} rejects the entries of {peer}: they are from term {a}, and the current term is {term}.",
			staleAccepted: "{node} accepts entries of {peer} from the old term {a}, although the current term is {term}: the rule against this is off.",
			staleSnapshot: "{node} rejects the snapshot of {peer}: it is from term {a}, and the current term is {term}.",
		},
	},
	ruleStaleReply - 1: {
		ID: "raft.stale-answer-ignored", Title: "Ignore late replies", Source: paper + "sections 5.1 and 5.5",
		Description: "A server ignores replies that arrive too late to matter.",
		Sentences: []string{
			staleTerm:         "{node} ignores a reply from {peer}: it is from term {a}, and the current term is {term}.",
			staleElection:     "{node} ignores {peer}'s reply to its vote request: its election in term {term} is over.",
			staleRejection:    "{node} ignores a late rejection from {peer} about index {a}: a newer reply has arrived since.",
			staleDeposed:      "{node} ignores a reply from {peer}: {node} is no longer the leader.",
			staleNonMember:    "{node} ignores a reply from {peer}, which is no longer a member.",
			stalePreVoteReply: "{node} ignores a late reply from {peer} to its PreVote.",
			staleChunk:        "{node} ignores a reply from {peer} about a piece of a snapshot: it says nothing new.",
		},
	},
	ruleElectionTimeout - 1: {
		ID: "raft.election-timeout", Title: "Start an election after a timeout", Source: paper + "section 5.2; Figure 2, Followers and Candidates",
		Description: "A server that neither hears from a leader nor grants a vote during its election timeout becomes a candidate. It starts a new term, votes for itself and asks all others for their votes.",
		Sentences: []string{
			electionFirst:    "{node} heard from no leader during its election timeout: it starts an election in term {term} and votes for itself.",
			electionAgain:    "{node} neither won nor lost its election in time: it starts another one in term {term}.",
			electionPreVoted: "{node} has the pre-votes of a majority: it starts an election in term {term} and votes for itself.",
			electionTransfer: "{node} starts an election in term {term} at once, because the leader is handing over to it.",
		},
	},
	ruleRandomized - 1: {
		ID: "raft.randomized-timeout", Title: "Random election timeouts", Source: paper + "sections 5.2 and 9.3",
		Description:       "Each election timeout is chosen at random from a fixed range. Usually one server times out first and wins before the others start.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "All servers time out together and split the vote again and again. Nothing wrong is decided, but nothing is decided at all.",
		Sentences: []string{
			randomizedDrawn: "{node} chose an election timeout of {a} ms.",
			randomizedOff:   "{node} waits {a} ms like all other servers: random timeouts are off.",
		},
		QuietOutcomes:    1 << randomizedDrawn,
		DecisiveOutcomes: 1 << randomizedOff,
	},
	ruleVoteOnce - 1: {
		ID: "raft.vote-once", Title: "One vote per term", Source: paper + "section 5.2; Figure 2, RequestVote 2",
		Description: "A server votes for at most one candidate in each term: the first one that asks.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "A server votes for every candidate that asks, so two candidates can win the same term.",
		Sentences: []string{
			voteGranted:  "{node} votes for {peer} in term {term}.",
			voteRefused:  "{node} does not vote for {peer} in term {term}: it has already voted for {a:node}.",
			voteRepeated: "{node} confirms its vote for {peer} in term {term} again.",
			voteOff:      "{node} votes for {peer} in term {term}, although it has already voted for {a:node}: the rule of one vote is off.",
		},
		DecisiveOutcomes: 1 << voteOff,
	},
	ruleUpToDate - 1: {
		ID: "raft.vote-up-to-date", Title: "Vote only for up-to-date logs", Source: paper + "section 5.4.1; Figure 2, RequestVote 2",
		Description: "A server votes only for a candidate whose log is at least as up-to-date as its own. The log with the later last term is more up-to-date; with equal last terms, the longer log is.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "A server that lacks committed entries can be elected, and its log then replaces the logs of the others.",
		Sentences: []string{
			upToDateRefused: "{node} does not vote for {peer} in term {term}: its own log ends with index {a} of term {b}, the log of {peer} with index {c} of term {d}.",
			upToDateOff:     "{node} accepts the candidate {peer}, whose log is less up-to-date: it ends with index {c} of term {d}, and {node}'s log with index {a} of term {b}. The rule is off.",
		},
		DecisiveOutcomes: 1 << upToDateOff,
	},
	ruleMajorityWins - 1: {
		ID: "raft.majority-wins", Title: "A majority elects the leader", Source: paper + "section 5.2; Figure 2, Candidates",
		Description: "A candidate becomes leader when it has the votes of a majority of all servers, its own vote included.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "One vote less than a majority is enough, so two candidates can win the same term.",
		Sentences: []string{
			majorityWon:     "{node} becomes the leader of term {term} with {a} of {b} votes.",
			majorityCounted: "{node} counts the vote of {peer}: it has {a} votes and needs {b}.",
			majorityRefused: "{node} does not get the vote of {peer}.",
			majorityOff:     "{node} becomes the leader of term {term} with only {a} of {b} votes: the majority rule is off.",
		},
		DecisiveOutcomes: 1 << majorityOff,
	},
	ruleCandidateStepDown - 1: {
		ID: "raft.candidate-step-down", Title: "Follow an elected leader", Source: paper + "section 5.2; Figure 2, Candidates",
		Description: "A candidate becomes a follower when it hears from a leader of its own term.",
		Sentences:   []string{"{node} ends its election and becomes a follower: {peer} already leads term {term}."},
	},
	ruleHeartbeat - 1: {
		ID: "raft.heartbeat", Title: "Heartbeats", Source: paper + "section 5.2; Figure 2, Leaders",
		Description: "A leader sends AppendEntries to all others right after its election and then at regular intervals, even without entries. This prevents new elections.",
		Sentences: []string{
			heartbeatSent:      "{node} sends heartbeats as the leader of term {term}.",
			heartbeatReceived:  "{node} hears from its leader {peer} and restarts its election timeout.",
			heartbeatAnswered:  "{node} gets a reply from its follower {peer}: nothing has changed.",
			heartbeatNewLeader: "{node} learns that {peer} leads term {term}.",
		},
		QuietOutcomes: 1<<heartbeatSent | 1<<heartbeatReceived | 1<<heartbeatAnswered,
	},
	ruleNoop - 1: {
		ID: "raft.noop-at-start", Title: "Start each term with a no-op", Source: paper + "section 8",
		Description: "A new leader appends an entry without a command at the start of its term. When this entry is committed, all entries before it are committed too.",
		Switchable:  true,
		WhenOff:     "Entries of earlier terms stay uncommitted until a client sends a new command, or repeats its request.",
		Sentences: []string{
			noopAdded: "{node} starts its term {term} with a no-op at index {a}.",
			noopOff:   "{node} starts its term {term} without a no-op.",
		},
		DecisiveOutcomes: 1 << noopOff,
	},
	ruleLeaderAppendOnly - 1: {
		ID: "raft.leader-append-only", Title: "Leaders only append", Source: paper + "section 5.3; Figure 3",
		Description: "A leader appends new commands to the end of its own log. It never changes or removes its entries.",
		Protects:    leaderAppendOnly,
		Sentences: []string{
			appendOnlyAdded: "{node} appends request {b} of {peer} to its log at index {a}.",
			appendOnlyRival: "{node} leads term {term} itself and ignores the entries of {peer}.",
		},
	},
	ruleReplicate - 1: {
		ID: "raft.replicate", Title: "Send missing entries", Source: paper + "section 5.3; Figure 2, Leaders",
		Description:   "While a leader has entries at a follower's nextIndex or after it, the leader sends them to that follower.",
		Sentences:     []string{replicateMore: "{node} sends {peer} the next entries, from index {a} on."},
		QuietOutcomes: 1 << replicateMore,
	},
	ruleConsistency - 1: {
		ID: "raft.consistency-check", Title: "Consistency check", Source: paper + "section 5.3; Figure 2, AppendEntries 2",
		Description: "A follower rejects new entries unless its log contains the entry just before them, with the same index and term as in the leader's log.",
		Protects:    logMatching, Switchable: true,
		WhenOff: "A follower that missed a message puts the next entries in the wrong place.",
		Sentences: []string{
			consistencyShortLog:  "{node} rejects the entries of {peer}: they follow index {a}, but its own log ends at index {b}.",
			consistencyWrongTerm: "{node} rejects the entries of {peer}: they follow index {a} of term {c}, but its own entry there is of term {b}.",
			consistencyOff:       "{node} accepts the entries of {peer} although it lacks the entry before them, index {a} of term {b}: the consistency check is off.",
		},
		DecisiveOutcomes: 1 << consistencyOff,
	},
	ruleTruncate - 1: {
		ID: "raft.truncate-conflict", Title: "Remove conflicting entries", Source: paper + "section 5.3; Figure 2, AppendEntries 3",
		Description: "If an entry of a follower has another term than the leader's entry at the same index, the follower removes it and all entries after it.",
		Protects:    logMatching, Switchable: true,
		WhenOff: "A follower keeps its conflicting entries and appends the leader's new entries after them.",
		Sentences: []string{
			truncateOne:  "{node} removes its entry {a}: it is of term {b}, but the entry of the leader {peer} is of term {c}.",
			truncateMany: "{node} removes its entries {a} to {d}: entry {a} is of term {b}, but the entry of the leader {peer} is of term {c}.",
			truncateOff:  "{node} keeps its entry {a} of term {b}, although the entry of the leader {peer} is of term {c}: removing conflicts is off.",
		},
		DecisiveOutcomes: 1 << truncateOff,
	},
	ruleAppendNew - 1: {
		ID: "raft.append-new", Title: "Append only new entries", Source: paper + "Figure 2, AppendEntries 4; section 5.5",
		Description: "A follower appends only the entries that it does not have yet, so a repeated message does no harm.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "A follower cuts its log after every AppendEntries. A late message then removes entries that it has already confirmed.",
		Sentences: []string{
			appendNewOne:       "{node} appends entry {a} from {peer} to its log.",
			appendNewMany:      "{node} appends entries {a} to {b} from {peer} to its log.",
			appendNewDuplicate: "{node} already has all entries that {peer} sent, up to index {b}.",
			appendNewOff:       "{node} cuts its log after the message of {peer} and loses entries {a} to {b}, although nothing conflicts: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << appendNewOff,
	},
	rulePersist - 1: {
		ID: "raft.persist-before-reply", Title: "Write to disk before replying", Source: paper + "Figure 2, State; section 5.5",
		Description: "A server writes its term, its vote and its log to stable storage before it replies.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "A server that crashes forgets its vote and its entries. It can vote twice in one term and lose committed entries.",
		Sentences: []string{
			persistDone: "{node} writes {a} bytes to its disk before it sends anything.",
			persistOff:  "{node} sends its messages before its term, vote and log are on disk: a crash now would lose the last {a} bytes.",
		},
		QuietOutcomes:    1 << persistDone,
		DecisiveOutcomes: 1 << persistOff,
	},
	ruleBacktrack - 1: {
		ID: "raft.backtrack-fast", Title: "Skip a whole term after a rejection", Source: paper + "section 5.3",
		Description: "After a rejection the leader moves nextIndex back past all entries of the conflicting term at once.",
		Switchable:  true,
		WhenOff:     "The leader moves nextIndex back by one for each rejection. This is correct, but slow when a follower is far behind.",
		Sentences: []string{
			backtrackShortLog:   "{node} moves nextIndex for {peer} back to {a}, where {peer}'s log ends.",
			backtrackSharedTerm: "{node} moves nextIndex for {peer} back to {a}, just after its own last entry of term {c}.",
			backtrackSkipTerm:   "{node} moves nextIndex for {peer} back to {a}: it has no entry of term {c} and skips that term.",
			backtrackOff:        "{node} moves nextIndex for {peer} back by one, to {a}.",
		},
		DecisiveOutcomes: 1 << backtrackOff,
	},
	ruleMatchIndex - 1: {
		ID: "raft.match-index", Title: "Track the log of each follower", Source: paper + "section 5.3; Figure 2, Leaders",
		Description:   "When a follower has accepted entries, the leader advances nextIndex and matchIndex for it.",
		Sentences:     []string{"{node} learns that {peer}'s log matches its own up to index {a}."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	ruleCommitMajority - 1: {
		ID: "raft.commit-majority", Title: "Commit with a majority", Source: paper + "section 5.3; Figure 2, Leaders",
		Description: "An entry is committed once the leader that created it has replicated it on a majority of the servers. All entries before it are then committed too.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The leader commits an entry as soon as its own log contains it. If the leader is lost, the entry is lost.",
		Sentences: []string{
			commitMajority:    "{node} commits everything up to index {a}: {b} of {c} servers have it.",
			commitMajorityOff: "{node} commits everything up to index {a} with only {b} of {c} copies: the majority rule is off.",
		},
		DecisiveOutcomes: 1 << commitMajorityOff,
	},
	ruleCommitCurrent - 1: {
		ID: "raft.commit-only-current-term", Title: "Count copies of the current term only", Source: paper + "section 5.4.2 and Figure 8",
		Description: "A leader counts copies only for entries of its own term. Earlier entries are committed together with them.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The leader commits an entry of an earlier term because a majority has it, but a later leader can still overwrite it.",
		Sentences: []string{
			currentTermWaits: "{node} does not commit index {a} yet: a majority has it, but it is of term {b}, and {node} counts copies only for entries of term {term}.",
			currentTermOff:   "{node} counts the copies of index {a}, which is of term {b} and not of its own term {term}: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << currentTermOff,
	},
	ruleFollowerCommit - 1: {
		ID: "raft.follower-commit", Title: "Followers learn what is committed", Source: paper + "section 5.3; Figure 2, AppendEntries 5",
		Description: "A follower advances its commitIndex to the leader's, but never past the last entry that it shares with the leader.",
		Sentences:   []string{"{node} learns from {peer} that everything up to index {a} is committed."},
	},
	ruleApplyInOrder - 1: {
		ID: "raft.apply-in-order", Title: "Apply in log order", Source: paper + "section 5.3; Figure 2, All Servers",
		Description: "A server applies only committed entries to its state machine, in the order of the log.",
		Protects:    stateMachineSafety,
		Sentences: []string{
			appliedOne:  "{node} applies index {a} to its state machine.",
			appliedMany: "{node} applies indexes {a} to {b} to its state machine.",
		},
		QuietOutcomes: 1<<appliedOne | 1<<appliedMany,
	},
	ruleApplyOnce - 1: {
		ID: "raft.apply-once", Title: "Apply each request once", Source: paper + "section 8",
		Description: "A request that a client sends again is applied only once. The client gets the same answer each time.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A request that a client sends again after a lost answer is applied again.",
		Sentences: []string{
			onceSkipped:         "{node} skips index {a}: it has already applied request {b} of {peer}.",
			onceRepeatsResponse: "{node} has already applied request {a} of {peer} and repeats its answer.",
			onceWaits:           "{node} already has request {a} of {peer} at index {b} and waits until it is committed.",
			onceLate:            "{node} ignores request {a} of {peer}: {peer} has already sent a newer one.",
			onceOff:             "{node} applies request {b} of {peer} again, at index {a}: the rule to apply a request once is off.",
		},
		DecisiveOutcomes: 1 << onceOff,
	},
	ruleRespondApplied - 1: {
		ID: "raft.answer-after-apply", Title: "Answer after applying", Source: paper + "section 5.3; Figure 2, Leaders",
		Description: "The leader answers a client only after it has applied the client's entry.",
		Protects:    linearizability,
		Sentences:   []string{"{node} answers request {b} of {peer}: index {a} is applied."},
	},
	ruleRedirect - 1: {
		ID: "raft.redirect", Title: "Send clients to the leader", Source: paper + "sections 5.1 and 8",
		Description: "Only the leader serves clients. Other servers send a client to the leader, if they know it.",
		Sentences: []string{
			redirectLeader:   "{node} sends {peer} with request {a} to the leader {b:node}.",
			redirectNoLeader: "{node} rejects request {a} of {peer}: it is not the leader and knows none.",
			redirectDeposed:  "{node} is no longer the leader and rejects request {a} of {peer}. It cannot know whether the request will be committed.",
			redirectRead:     "{node} rejects read {a} of {peer}: the leader that was to confirm it is gone.",
		},
	},
	ruleBusy - 1: {
		ID: "raft.bounded-pending", Title: "Limit waiting requests", Source: "Parley: every queue is bounded",
		Description: "A leader accepts a limited number of unanswered requests and asks further clients to try again later.",
		Sentences:   []string{"{node} is busy and rejects request {a} of {peer}: {b} requests are waiting."},
	},
	ruleMalformed - 1: {
		ID: "raft.malformed-ignored", Title: "Ignore invalid messages", Source: "Parley: messages can come from untrusted programs",
		Description: "A server ignores invalid messages and requests.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
	},
	ruleTimeThroughLog - 1: consensus.TimeRule("raft.time-through-log"),
}
