package raft

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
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
	staleAcknowledged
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
	currentTermNoMajority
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

var basicRules = [basicRulesEnd - 1]spec.Rule{
	ruleRestart - 1: {
		ID: "raft.restart", Title: "Restart from disk", Source: paper + "Figure 2, State; section 5.5",
		Description: "A restarted node recovers its term, vote and log from disk. All other state is reset.",
		Sentences: []string{
			restartEmpty:    "{node} starts as a follower with an empty disk.",
			restartIntact:   "{node} restarts as a follower and recovers from disk: term {term}, log up to index {a}.",
			restartTorn:     "{node} restarts as a follower and recovers from disk: term {term}, log up to index {a}. It discards the last {b} bytes, because the crash interrupted that write.",
			restartDamaged:  "{node} restarts with a corrupt disk and cannot read {b} bytes. It recovers what comes before them: term {term}, log up to index {a}.",
			restartSnapshot: "{node} restarts as a follower and recovers from disk: term {term}, a snapshot up to index {b}, and the log up to index {a}.",
		},
		Labels: []string{restartDamaged: "corrupt disk"},
	},
	ruleTermNewer - 1: {
		ID: "raft.term-newer-step-down", Title: "Step down for a newer term", Source: paper + "section 5.1; Figure 2, All Servers",
		Description: "A node that receives a message with a newer term adopts that term and becomes a follower.",
		Protects:    electionSafety,
		Sentences: []string{
			Follower:     "{node} sees a newer term from {peer} and moves from term {a} to term {term}.",
			Candidate:    "{node} sees the newer term {term} from {peer} and abandons its election in term {a}.",
			Leader:       "{node} sees the newer term {term} from {peer} and steps down to follower.",
			PreCandidate: "{node} sees the newer term {term} from {peer} and stops asking for pre-votes.",
		},
		Labels: []string{Candidate: "sees term {term}", Leader: "sees term {term}"},
	},
	ruleTermStale - 1: {
		ID: "raft.term-stale-reject", Title: "Reject stale terms", Source: paper + "section 5.1; Figure 2, RequestVote 1 and AppendEntries 1",
		Description: "A node rejects requests from a term older than its own, and replies with its current term.",
		Protects:    stateMachineSafety, Switchable: true,
		WhenOff: "A follower accepts entries from a deposed leader, and they overwrite committed entries.",
		Sentences: []string{
			staleVote:     "{node} does not vote for {peer}: the request is from term {a}, and the current term is {term}.",
			staleAppend:   "{node} rejects {peer}'s message: it is from term {a}, and the current term is {term}.",
			staleAccepted: "{node} accepts {peer}'s message from the stale term {a}, although the current term is {term}: the rule is off.",
			staleSnapshot: "{node} rejects {peer}'s snapshot: it is from term {a}, and the current term is {term}.",
		},
		Labels: []string{
			staleVote:     "term {a} is over",
			staleAppend:   "term {a} is over",
			staleSnapshot: "term {a} is over",
		},
	},
	ruleStaleReply - 1: {
		ID: "raft.stale-answer-ignored", Title: "Ignore late replies", Source: paper + "sections 5.1 and 5.5",
		Description: "A node ignores replies that arrive too late to matter.",
		Sentences: []string{
			staleTerm:         "{node} ignores a reply from {peer}: it is from term {a}, and the current term is {term}.",
			staleElection:     "{node} ignores {peer}'s reply to its vote request: it is no longer a candidate.",
			staleRejection:    "{node} ignores a late rejection from {peer} about index {a}.",
			staleDeposed:      "{node} ignores a reply from {peer}: {node} is no longer the leader.",
			staleNonMember:    "{node} ignores a reply from {peer}, which is no longer a member.",
			stalePreVoteReply: "{node} ignores a late reply from {peer} to its PreVote.",
			staleChunk:        "{node} ignores {peer}'s reply to a snapshot chunk: it reports nothing new.",
			staleAcknowledged: "{node} ignores {peer}'s rejection at index {a}: {peer} has already acknowledged that entry, and matchIndex never decreases.",
		},
		Labels: []string{
			staleTerm:         spec.LabelLate,
			staleElection:     spec.LabelLate,
			staleRejection:    spec.LabelLate,
			staleDeposed:      spec.LabelLate,
			staleNonMember:    "{peer} is not a member",
			stalePreVoteReply: spec.LabelLate,
			staleAcknowledged: "already acknowledged",
		},
	},
	ruleElectionTimeout - 1: {
		ID: "raft.election-timeout", Title: "Start an election after a timeout", Source: paper + "section 5.2; Figure 2, Followers and Candidates",
		Description: "A node that neither hears from a leader nor grants a vote within its election timeout becomes a candidate. It starts a new term, votes for itself and requests votes from all other nodes.",
		Sentences: []string{
			electionFirst:    "{node} timed out waiting for a leader: it starts an election in term {term} and votes for itself.",
			electionAgain:    "{node} timed out without winning its election: it starts another one in term {term}.",
			electionPreVoted: "{node} has pre-votes from a majority: it starts an election in term {term} and votes for itself.",
			electionTransfer: "{node} starts an election in term {term} immediately, because the leader is transferring leadership to it.",
		},
		Labels: []string{electionAgain: "not elected in time"},
	},
	ruleRandomized - 1: {
		ID: "raft.randomized-timeout", Title: "Randomized election timeouts", Source: paper + "sections 5.2 and 9.3",
		Description:       "Each election timeout is chosen at random from a fixed range. Usually one node times out first and wins before the others start.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "All nodes time out together and keep splitting the vote. Safety holds, but the cluster makes no progress.",
		Sentences: []string{
			randomizedDrawn: "{node} chose an election timeout of {a} ms.",
			randomizedOff:   "{node} waits {a} ms like every other node: randomized timeouts are off.",
		},
		QuietOutcomes:    1 << randomizedDrawn,
		DecisiveOutcomes: 1 << randomizedOff,
	},
	ruleVoteOnce - 1: {
		ID: "raft.vote-once", Title: "One vote per term", Source: paper + "section 5.2; Figure 2, RequestVote 2",
		Description: "A node votes for at most one candidate per term, first come, first served.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "A node votes for every candidate that asks, so two candidates can win the same term.",
		Sentences: []string{
			voteGranted:  "{node} votes for {peer} in term {term}.",
			voteRefused:  "{node} does not vote for {peer} in term {term}: it has already voted for {a:node}.",
			voteRepeated: "{node} repeats its vote for {peer} in term {term}.",
			voteOff:      "{node} votes for {peer} in term {term}, although it has already voted for {a:node}: the one-vote rule is off.",
		},
		DecisiveOutcomes: 1 << voteOff,
		Labels:           []string{voteRefused: "voted for {a:node}"},
	},
	ruleUpToDate - 1: {
		ID: "raft.vote-up-to-date", Title: "Vote only for up-to-date logs", Source: paper + "section 5.4.1; Figure 2, RequestVote 2",
		Description: "A node votes only for a candidate whose log is at least as up-to-date as its own. The log whose last entry has the later term is more up-to-date; if the terms are equal, the longer log is.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "A node that is missing committed entries can be elected, and then overwrites them on the other nodes.",
		Sentences: []string{
			upToDateRefused: "{node} does not vote for {peer} in term {term}: its own log ends at index {a} in term {b}, and {peer}'s at index {c} in term {d}.",
			upToDateOff:     "{node} supports {peer} although {peer}'s log is less up-to-date: it ends at index {c} in term {d}, and {node}'s at index {a} in term {b}. The rule is off.",
		},
		DecisiveOutcomes: 1 << upToDateOff,
		Labels:           []string{upToDateRefused: "{peer}'s log is behind"},
	},
	ruleMajorityWins - 1: {
		ID: "raft.majority-wins", Title: "A majority elects the leader", Source: paper + "section 5.2; Figure 2, Candidates",
		Description: "A candidate becomes leader once it has votes from a majority of the cluster, including its own.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "One vote short of a majority is enough, so two candidates can win the same term.",
		Sentences: []string{
			majorityWon:     "{node} becomes the leader of term {term} with {a} of {b} votes.",
			majorityCounted: "{node} counts {peer}'s vote: it has {a} votes and needs {b}.",
			majorityRefused: "{node} does not get {peer}'s vote.",
			majorityOff:     "{node} becomes the leader of term {term} with only {a} of {b} votes: the majority rule is off.",
		},
		DecisiveOutcomes: 1 << majorityOff,
	},
	ruleCandidateStepDown - 1: {
		ID: "raft.candidate-step-down", Title: "Follow an elected leader", Source: paper + "section 5.2; Figure 2, Candidates",
		Description: "A candidate becomes a follower when it hears from a leader of its own term.",
		Sentences:   []string{"{node} becomes a follower again: {peer} already leads term {a}."},
		Labels:      []string{"{peer} has won"},
	},
	ruleHeartbeat - 1: {
		ID: "raft.heartbeat", Title: "Heartbeats", Source: paper + "section 5.2; Figure 2, Leaders",
		Description: "A leader sends AppendEntries to every follower as soon as it is elected, and then at regular intervals, even with no entries to send. This prevents new elections.",
		Sentences: []string{
			heartbeatSent:      "{node} sends heartbeats as the leader of term {term}.",
			heartbeatReceived:  "{node} hears from its leader {peer} and resets its election timer.",
			heartbeatAnswered:  "{node} gets a reply from its follower {peer}: nothing has changed.",
			heartbeatNewLeader: "{node} learns that {peer} leads term {a}.",
		},
		QuietOutcomes: 1<<heartbeatSent | 1<<heartbeatReceived | 1<<heartbeatAnswered,
	},
	ruleNoop - 1: {
		ID: "raft.noop-at-start", Title: "Start each term with a no-op", Source: paper + "section 8",
		Description: "A new leader appends an empty entry at the start of its term. Committing it also commits every entry before it.",
		Switchable:  true,
		WhenOff:     "Entries from earlier terms stay uncommitted until a client sends a new command or retries.",
		Sentences: []string{
			noopAdded: "{node} starts its term {term} with a no-op at index {a}.",
			noopOff:   "{node} starts its term {term} without a no-op.",
		},
		DecisiveOutcomes: 1 << noopOff,
	},
	ruleLeaderAppendOnly - 1: {
		ID: "raft.leader-append-only", Title: "Leaders only append", Source: paper + "section 5.3; Figure 3",
		Description: "A leader appends new commands to the end of its log. It never overwrites or deletes its own entries.",
		Protects:    leaderAppendOnly,
		Sentences: []string{
			appendOnlyAdded: "{node} appends {peer}'s request {b} to its log at index {a}.",
			appendOnlyRival: "{node} ignores {peer}'s message: it is the leader of term {term} itself.",
		},
	},
	ruleReplicate - 1: {
		ID: "raft.replicate", Title: "Send missing entries", Source: paper + "section 5.3; Figure 2, Leaders",
		Description:   "Whenever a leader has entries at or after a follower's nextIndex, it sends them to that follower.",
		Sentences:     []string{replicateMore: "{node} sends {peer} the next entries, starting at index {a}."},
		QuietOutcomes: 1 << replicateMore,
	},
	ruleConsistency - 1: {
		ID: "raft.consistency-check", Title: "Consistency check", Source: paper + "section 5.3; Figure 2, AppendEntries 2",
		Description: "A follower rejects new entries unless its log contains the entry just before them, with the same index and term as in the leader's log.",
		Protects:    logMatching, Switchable: true,
		WhenOff: "A follower that missed a message puts the next entries in the wrong place.",
		Sentences: []string{
			consistencyShortLog:  "{node} rejects {peer}'s AppendEntries: it needs an entry at index {a}, but its own log ends at index {b}.",
			consistencyWrongTerm: "{node} rejects {peer}'s AppendEntries: it needs an entry from term {c} at index {a}, but its own entry there is from term {b}.",
			consistencyOff:       "{node} accepts {peer}'s AppendEntries although it is missing the preceding entry, index {a} from term {b}: the consistency check is off.",
		},
		DecisiveOutcomes: 1 << consistencyOff,
		Labels: []string{
			consistencyShortLog:  "has no entry {a}",
			consistencyWrongTerm: "index {a}: term {b}, expected {c}",
		},
	},
	ruleTruncate - 1: {
		ID: "raft.truncate-conflict", Title: "Delete conflicting entries", Source: paper + "section 5.3; Figure 2, AppendEntries 3",
		Description: "If a follower's entry conflicts with the leader's (same index, different term), the follower deletes it and all entries after it.",
		Protects:    logMatching, Switchable: true,
		WhenOff: "A follower keeps its conflicting entries and appends the leader's new entries after them.",
		Sentences: []string{
			truncateOne:  "{node} deletes entry {a}: it is from term {b}, but the leader {peer} has one from term {c} there.",
			truncateMany: "{node} deletes entries {a} to {d}: entry {a} is from term {b}, but the leader {peer} has one from term {c} there.",
			truncateOff:  "{node} keeps entry {a} from term {b}, although the leader {peer} has one from term {c} there: the rule is off.",
		},
		DecisiveOutcomes: 1 << truncateOff,
		Labels: []string{
			truncateOne:  "index {a}: term {b}, expected {c}",
			truncateMany: "index {a}: term {b}, expected {c}",
		},
	},
	ruleAppendNew - 1: {
		ID: "raft.append-new", Title: "Append only new entries", Source: paper + "Figure 2, AppendEntries 4; section 5.5",
		Description: "A follower appends only entries that it does not already have, so a late or duplicate message is harmless.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "A follower truncates its log after every AppendEntries. A delayed message then deletes entries that it has already acknowledged.",
		Sentences: []string{
			appendNewOne:       "{node} appends entry {a} from {peer} to its log.",
			appendNewMany:      "{node} appends entries {a} to {b} from {peer} to its log.",
			appendNewDuplicate: "{node} appends nothing: it already has an entry at every index that {peer} sent, up to {b}.",
			appendNewOff:       "{node} deletes its entries from index {a} on, only because {peer}'s message ends before them: the rule is off.",
		},
		DecisiveOutcomes: 1 << appendNewOff,
	},
	rulePersist - 1: {
		ID: "raft.persist-before-reply", Title: "Write to disk before replying", Source: paper + "Figure 2, State; section 5.5",
		Description: "A node writes its term, its vote and its log to stable storage before it replies.",
		Protects:    electionSafety, Switchable: true,
		WhenOff: "A node that crashes forgets its vote and its entries. It can vote twice in one term and lose committed entries.",
		Sentences: []string{
			persistDone: "{node} writes {a} bytes to disk before sending anything.",
			persistOff:  "{node} sends its messages before its term, vote and log are on disk: a crash now would lose the last {a} bytes.",
		},
		QuietOutcomes:    1 << persistDone,
		DecisiveOutcomes: 1 << persistOff,
	},
	ruleBacktrack - 1: {
		ID: "raft.backtrack-fast", Title: "Skip a whole term after a rejection", Source: paper + "section 5.3",
		Description: "After a rejection, the leader moves nextIndex back past the whole conflicting term in one step.",
		Switchable:  true,
		WhenOff:     "The leader moves nextIndex back by one for each rejection. This is correct, but slow when a follower is far behind.",
		Sentences: []string{
			backtrackShortLog:   "{node} moves nextIndex for {peer} back to {a}, toward the end of {peer}'s log.",
			backtrackSharedTerm: "{node} moves nextIndex for {peer} back to {a}, just after its own last entry of term {c}.",
			backtrackSkipTerm:   "{node} moves nextIndex for {peer} back to {a}: it has no entry of term {c} and skips that term.",
			backtrackOff:        "{node} moves nextIndex for {peer} back to {a}, the index that {peer} rejected.",
		},
		DecisiveOutcomes: 1 << backtrackOff,
	},
	ruleMatchIndex - 1: {
		ID: "raft.match-index", Title: "Track each follower's progress", Source: paper + "section 5.3; Figure 2, Leaders",
		Description:   "When a follower accepts entries, the leader advances its nextIndex and matchIndex.",
		Sentences:     []string{"{node} learns that {peer}'s log matches its own up to index {a}."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	ruleCommitMajority - 1: {
		ID: "raft.commit-majority", Title: "Commit with a majority", Source: paper + "section 5.3; Figure 2, Leaders",
		Description: "An entry is committed once the leader that created it has replicated it on a majority of nodes. This also commits all earlier entries.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The leader commits an entry as soon as it is in its own log. If the leader fails, the entry is lost.",
		Sentences: []string{
			commitMajority:    "{node} commits everything up to index {a}: it has acks from {b} of {c} nodes, a majority.",
			commitMajorityOff: "{node} commits everything up to index {a} with only {b} of {c} replicas: the majority rule is off.",
		},
		DecisiveOutcomes: 1 << commitMajorityOff,
	},
	ruleCommitCurrent - 1: {
		ID: "raft.commit-only-current-term", Title: "Count replicas only for the current term", Source: paper + "section 5.4.2 and Figure 8",
		Description: "A leader commits by counting replicas only for entries from its own term. Earlier entries are committed along with them.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The leader commits an entry from an earlier term because a majority has it, but a later leader can still overwrite it.",
		Sentences: []string{
			currentTermWaits:      "{node} does not commit index {a} yet: a majority has it, but it is from term {b}, and {node} counts replicas only for entries from term {term}.",
			currentTermOff:        "{node} counts the replicas of index {a}, although it is from term {b} and the current term is {term}: the rule is off.",
			currentTermNoMajority: "{node} does not commit index {a} yet: it is from term {b}, and {node} counts replicas only for entries from term {term}.",
		},
		DecisiveOutcomes: 1 << currentTermOff,
		Labels: []string{
			currentTermWaits:      "can't commit index {a}: from old term {b}",
			currentTermNoMajority: "can't commit index {a}: from old term {b}",
		},
	},
	ruleFollowerCommit - 1: {
		ID: "raft.follower-commit", Title: "Followers learn what is committed", Source: paper + "section 5.3; Figure 2, AppendEntries 5",
		Description: "A follower advances its commitIndex to the leader's, but never past the last entry that it knows matches the leader's log.",
		Sentences:   []string{"{node} learns from {peer} that everything up to index {a} is committed."},
	},
	ruleApplyInOrder - 1: {
		ID: "raft.apply-in-order", Title: "Apply in log order", Source: paper + "section 5.3; Figure 2, All Servers",
		Description: "A node applies only committed entries to its state machine, in log order.",
		Protects:    stateMachineSafety,
		Sentences: []string{
			appliedOne:  "{node} applies index {a} to its state machine.",
			appliedMany: "{node} applies indexes {a} to {b} to its state machine.",
		},
		QuietOutcomes: 1<<appliedOne | 1<<appliedMany,
	},
	ruleApplyOnce - 1: {
		ID: "raft.apply-once", Title: "Apply each request once", Source: paper + "section 8",
		Description: "A retried request is applied only once, and the client gets the same response each time.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "If a response is lost and the client retries, the request is applied twice. A client that has just booked a seat is then told that the seat is taken.",
		Sentences: []string{
			onceSkipped:         "{node} skips index {a}: it has already applied {peer}'s request {b}.",
			onceRepeatsResponse: "{node} has already applied {peer}'s request {a} and resends the response.",
			onceWaits:           "{node} already has {peer}'s request {a} at index {b} and waits for it to commit.",
			onceLate:            "{node} ignores {peer}'s request {a}: {peer} has already sent a newer one.",
			onceOff:             "{node} applies {peer}'s request {b} again, at index {a}: deduplication is off.",
		},
		DecisiveOutcomes: 1 << onceOff,
		Labels: []string{
			onceSkipped:         "duplicate request",
			onceRepeatsResponse: "duplicate request",
			onceWaits:           "already in progress",
		},
	},
	ruleRespondApplied - 1: {
		ID: "raft.answer-after-apply", Title: "Respond after applying", Source: paper + "section 5.3; Figure 2, Leaders",
		Description: "The leader responds to a client only after applying the client's entry.",
		Protects:    linearizability,
		Sentences:   []string{"{node} responds to {peer}'s request {b}: index {a} is applied."},
	},
	ruleRedirect - 1: {
		ID: "raft.redirect", Title: "Redirect clients to the leader", Source: paper + "sections 5.1 and 8",
		Description: "Only the leader serves clients. Other nodes redirect them to the leader, if they know who it is.",
		Sentences: []string{
			redirectLeader:   "{node} redirects {peer}'s request {a} to the last leader it heard from, {b:node}.",
			redirectNoLeader: "{node} rejects {peer}'s request {a}: it is not the leader and does not know who is.",
			redirectDeposed:  "{node} is no longer the leader and rejects {peer}'s request {a}. It cannot know whether the request will be committed.",
			redirectRead:     "{node} rejects {peer}'s read request {a}: it stepped down or entered a new term while the read was waiting.",
		},
		Labels: []string{redirectNoLeader: "knows no leader"},
	},
	ruleBusy - 1: {
		ID: "raft.bounded-pending", Title: "Limit pending requests", Source: "Parley: every queue is bounded",
		Description: "A leader accepts a limited number of pending requests, and tells further clients to retry later.",
		Sentences:   []string{"{node} is busy and rejects {peer}'s request {a}: {b} requests are pending."},
		Labels:      []string{"too many requests"},
	},
	ruleMalformed - 1: {
		ID: "raft.malformed-ignored", Title: "Ignore invalid messages", Source: "Parley: messages can come from untrusted programs",
		Description: "A node ignores invalid messages and requests.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog - 1: spec.TimeRule("raft.time-through-log"),
}
