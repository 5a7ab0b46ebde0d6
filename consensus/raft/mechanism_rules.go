package raft

import "parley/consensus"

// The rules of the mechanisms that production systems add. They follow those of rules.go in ruleTable. Add new
// rules at the end.
const (
	ruleKeepVote = basicRulesEnd + iota
	rulePreVote
	ruleStalePreVote
	ruleStickiness
	ruleCheckQuorum
	ruleTransfer
	ruleReserved
	ruleConfig
	ruleChangeAfterCommit
	ruleJoint
	ruleJointCommitted
	ruleVotersOnly
	ruleLeaderRemoved
	ruleLostLog
	ruleForce
	ruleCompact
	ruleSnapshotConfig
	ruleSnapshotSessions
	ruleInstall
	ruleReadIndex
	ruleReadAfterCommit
	ruleLease
	ruleFollowerRead
	ruleLocalRead
	ruleParallelWrite
	ruleRetain
	ruleEnd
)

// The outcomes of these rules, as positions in Rule.Sentences. ruleStickiness shares the first three of rulePreVote.
const ( // of rulePreVote
	liveLeaderContact uint8 = iota
	liveLeaderSelf
	liveLeaderLease
	preVoteAsks
	preVoteGranted
	preVoteBehind
	preVoteCounted
	preVoteRefused
)
const ( // of ruleStalePreVote
	stalePreVoteAnswered uint8 = iota
	stalePreVoteOff
)
const ( // of ruleCheckQuorum
	quorumActive uint8 = iota
	quorumLost
)
const ( // of ruleTransfer
	transferWaits uint8 = iota
	transferSent
	transferBusy
	transferAborted
	transferLate
)
const ( // of ruleConfig
	configAppended uint8 = iota
	configAdopted
	configReverted
	configRefused
)
const ( // of ruleJoint
	jointEntered uint8 = iota
	jointCounted
	jointWon
	jointCommitted
)
const ( // of ruleJointCommitted
	jointLeft uint8 = iota
	jointLeftEarly
)
const ( // of ruleVotersOnly
	votersOnlyNonMember uint8 = iota
	votersOnlyLearner
)
const ( // of ruleInstall
	installBegins uint8 = iota
	installNextChunk
	installChunk
	installDone
	installAlreadyHave
)
const ( // of ruleReadIndex
	readConfirming uint8 = iota
	readAnswered
)
const ( // of ruleReadAfterCommit
	readHeld uint8 = iota
	readTooEarly
)
const ( // of ruleLease
	leaseGained uint8 = iota
	leaseExtended
	leaseResponds
	leaseOver
	leaseForfeited
)
const ( // of ruleFollowerRead
	followerAsks uint8 = iota
	followerIndexed
	followerWaits
	followerResponds
	followerLate
)
const ( // of ruleParallelWrite
	parallelSent uint8 = iota
	parallelDurable
)
const ( // of ruleRetain
	retainKept uint8 = iota
	retainOff
)

var mechanismRules = [ruleEnd - basicRulesEnd]consensus.Rule{
	ruleKeepVote - basicRulesEnd: {
		ID: "raft.keep-vote", Title: "Keep the vote until the term ends", Source: paper + "section 5.2; Figure 2, State",
		Description: "A server keeps its vote until the term ends, also when it steps down or hears from the leader of that term.",
		Protects:    electionSafety, Switchable: true,
		WhenOff:   "A server forgets its vote whenever it steps down or follows a leader. It can then vote for a second candidate in the same term.",
		Sentences: []string{"{node} forgets its vote for {peer}, although term {term} goes on: the rule to keep it is off."},
	},
	rulePreVote - basicRulesEnd: {
		ID: "raft.pre-vote", Title: "Ask before starting an election", Source: thesis + "section 9.6", Option: "pre-vote",
		Description: "A server starts an election only if a majority says that it would vote for it. A server says no while it hears from a leader, or if its own log is more up-to-date.",
		Sentences: []string{
			liveLeaderContact: "{node} gives {peer} no pre-vote: it heard the leader {a} ms ago.",
			liveLeaderSelf:    "{node} gives {peer} no pre-vote: it is the leader itself.",
			liveLeaderLease:   "{node} gives {peer} no pre-vote: it may have confirmed a leader's lease {a} ms ago.",
			preVoteAsks:       "{node} heard from no leader during its election timeout. It stays in term {term} and asks whether it could win term {a}.",
			preVoteGranted:    "{node} would vote for {peer} in term {a}.",
			preVoteBehind:     "{node} gives {peer} no pre-vote: its own log is more up-to-date.",
			preVoteCounted:    "{node} counts the pre-vote of {peer}.",
			preVoteRefused:    "{node} does not get the pre-vote of {peer}.",
		},
		QuietOutcomes: 1 << preVoteRefused,
	},
	ruleStalePreVote - basicRulesEnd: {
		ID: "raft.answer-old-pre-vote", Title: "Answer a PreVote of an old term", Source: "etcd, issue 8501", Option: "pre-vote",
		Description:       "A server answers a PreVote from an older term, so that the sender learns the newer term.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "A server with the best log but an old term never learns the newer term. If the others need its vote, no leader is elected.",
		Sentences: []string{
			stalePreVoteAnswered: "{node} gives {peer} no pre-vote: {peer} is in term {a}, and the current term is {term}.",
			stalePreVoteOff:      "{node} drops the PreVote of {peer} from the old term {a}, so {peer} does not learn of term {term}: the rule to answer it is off.",
		},
		DecisiveOutcomes: 1 << stalePreVoteOff,
	},
	ruleStickiness - basicRulesEnd: {
		ID: "raft.leader-stickiness", Title: "Stay with a leader that is heard", Source: thesis + "section 4.2.3", Option: "leader-stickiness",
		Description: "A server ignores a RequestVote, and its term, if it has heard from a leader within the shortest election timeout.",
		Sentences: []string{
			liveLeaderContact: "{node} ignores the vote request of {peer}: it heard the leader {a} ms ago.",
			liveLeaderSelf:    "{node} ignores the vote request of {peer}: it is the leader itself.",
			liveLeaderLease:   "{node} ignores the vote request of {peer}: it may have confirmed a leader's lease {a} ms ago.",
		},
	},
	ruleCheckQuorum - basicRulesEnd: {
		ID: "raft.check-quorum", Title: "Step down without a majority", Source: thesis + "section 6.2", Option: "check-quorum",
		Description: "A leader steps down if no majority has answered it during an election timeout.",
		Sentences: []string{
			quorumActive: "{node} has heard from a majority and stays the leader.",
			quorumLost:   "{node} steps down: no majority has answered it for {a} ms.",
		},
		QuietOutcomes: 1 << quorumActive,
	},
	ruleTransfer - basicRulesEnd: {
		ID: "raft.transfer", Title: "Hand over the leadership", Source: thesis + "section 3.10", Operation: "transfer",
		Description: "A leader that hands over appends nothing more, neither commands nor entries of its own. When its successor has the whole log, it tells that server to start an election at once. After an election timeout it gives up.",
		Sentences: []string{
			transferWaits:   "{node} is handing over to {peer}, which must catch up first: it has {a} of {b} entries.",
			transferSent:    "{node} hands over to {peer}, which has the whole log: it sends TimeoutNow.",
			transferBusy:    "{node} rejects request {a} of {peer}: it is handing over to {b:node}.",
			transferAborted: "{node} gives up handing over to {peer} and takes commands again.",
			transferLate:    "{node} ignores a late TimeoutNow of {peer} from term {a}.",
		},
	},
	ruleReserved - basicRulesEnd: {ID: "raft.priority", Removed: prioritiesRemoved},
	ruleConfig - basicRulesEnd: {
		ID: "raft.latest-configuration", Title: "Use the latest configuration", Source: paper + "section 6", Operation: "remove",
		Description: "A configuration is an entry in the log. A server uses it as soon as it has appended it, and does not wait until it is committed. Only one change is under way at a time.",
		Sentences: []string{
			configAppended: "{node} appends a new configuration at index {a} and uses it at once: a majority is now {c} of {b} voters.",
			configAdopted:  "{node} uses the configuration at index {a} from now on.",
			configReverted: "{node} goes back to its earlier configuration: the one at index {a} is no longer in its log.",
			configRefused:  "{node} drops the request of the operator: it is no longer possible.",
		},
	},
	ruleChangeAfterCommit - basicRulesEnd: {
		ID: "raft.change-after-commit", Title: "Commit before changing members", Source: "Ongaro on the mailing list raft-dev, July 2015", Operation: "remove",
		Description: "A new leader changes the configuration only after it has committed an entry of its own term.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff:   "Two leaders in a row begin different changes. The majorities of the two new configurations need not overlap, and a committed entry is lost.",
		Sentences: []string{"{node} changes the configuration before it has committed an entry of term {term}: the rule against this is off."},
	},
	ruleJoint - basicRulesEnd: {
		ID: "raft.joint-consensus", Title: "Two majorities in a joint configuration", Source: paper + "section 6 and Figure 11", Option: "joint-consensus", Operation: "remove",
		Description: "In a joint configuration, each election and each commit needs a majority of the old voters and a majority of the new voters.",
		Protects:    quorumInForce,
		Sentences: []string{
			jointEntered:   "{node} appends a joint configuration at index {a}. From now on it needs a majority of the {b} old voters and a majority of the {c} new voters.",
			jointCounted:   "{node} counts the vote of {peer}: it has {a} of {b} old voters and {c} of {d} new voters, and needs a majority of both.",
			jointWon:       "{node} becomes the leader of term {term} with the votes of {a} of {b} old voters and {c} of {d} new voters.",
			jointCommitted: "{node} commits everything up to index {a}: {b} old voters and {c} new voters have it, a majority of both.",
		},
	},
	ruleJointCommitted - basicRulesEnd: {
		ID: "raft.leave-joint-after-commit", Title: "Commit the joint configuration first", Source: paper + "section 6 and Figure 11",
		Option: "joint-consensus", Operation: "remove",
		Description: "A leader appends the new configuration only after the joint configuration is committed.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The new voters decide alone while most old voters know nothing of the change. So the old voters can elect a second leader.",
		Sentences: []string{
			jointLeft:      "{node} leaves the joint configuration, which is committed. From index {a} on, only the new voters count.",
			jointLeftEarly: "{node} leaves the joint configuration at index {b} before it is committed: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << jointLeftEarly,
	},
	ruleVotersOnly - basicRulesEnd: {
		ID: "raft.only-voters-lead", Title: "Only voters lead", Source: thesis + "section 4.2.1", Operation: "add-learner",
		Description: "Learners and servers outside their own configuration start no election.",
		Sentences: []string{
			votersOnlyNonMember: "{node} starts no election: as far as it knows, it is not a member.",
			votersOnlyLearner:   "{node} starts no election: it is a learner.",
		},
	},
	ruleLeaderRemoved - basicRulesEnd: {
		ID: "raft.removed-leader-steps-down", Title: "A removed leader finishes the change", Source: thesis + "section 4.2.2", Operation: "remove",
		Description: "A leader that removes itself goes on, without counting itself, until the new configuration is committed. Then it steps down.",
		Sentences:   []string{"{node} steps down: the configuration at index {a} is committed, and {node} is no voter in it."},
	},
	ruleLostLog - basicRulesEnd: {
		ID: "raft.lost-log", Title: "Start again with a wiped follower", Source: "openraft: allow_log_reversion; in the paper, disks lose nothing", Operation: "wipe",
		Description: "A follower whose disk was wiped says so. The leader forgets what that follower has confirmed, and sends it again.",
		Sentences:   []string{"{node} learns that {peer} has lost its disk. {peer} had confirmed index {a}, but now it needs everything from index {b} on."},
	},
	ruleForce - basicRulesEnd: {
		ID: "raft.force-new-cluster", Title: "Force a new cluster", Source: "etcd: --force-new-cluster; hashicorp/raft: RecoverCluster", Operation: "force-new-cluster",
		Description: "An operator can make one server the only voter. This is not a rule of Raft, and none of its promises holds afterwards.",
		Sentences:   []string{"{node} makes itself the only voter, because the operator forces it. Anything committed beyond its index {a} is lost."},
	},
	ruleCompact - basicRulesEnd: {
		ID: "raft.compact", Title: "Replace applied entries by a snapshot", Source: paper + "section 7 and Figure 12", Option: "snapshot-every",
		Description: "Each server saves its state by itself, and removes the entries that led to this state from its log.",
		Sentences:   []string{"{node} takes a snapshot of {b} bytes. It replaces the log up to index {a}."},
	},
	ruleSnapshotConfig - basicRulesEnd: {
		ID: "raft.snapshot-configuration", Title: "A snapshot has the configuration", Source: paper + "section 7", Option: "snapshot-every", Operation: "remove",
		Description: "A snapshot contains the configuration, because the entry that held it is gone.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff:   "A server that starts from a snapshot goes back to the first members. With servers that were removed, it can form a second majority.",
		Sentences: []string{"{node} leaves the configuration out of its snapshot: the rule to save it is off."},
	},
	ruleSnapshotSessions - basicRulesEnd: {
		ID: "raft.snapshot-sessions", Title: "A snapshot has the sessions", Source: thesis + "section 6.3", Option: "snapshot-every",
		Description: "A snapshot contains the last request and answer of each client.",
		Protects:    linearizability, Switchable: true,
		WhenOff:   "A server that starts from a snapshot does not know which requests were applied. It applies a repeated request again.",
		Sentences: []string{"{node} leaves the sessions of the clients out of its snapshot: the rule to save them is off."},
	},
	ruleInstall - basicRulesEnd: {
		ID: "raft.install-snapshot", Title: "Send a snapshot when entries are gone", Source: paper + "section 7 and Figure 13", Option: "snapshot-every",
		Description: "If the leader no longer has the next entry that a follower needs, it sends its snapshot in pieces. The follower replaces its log and its state by it.",
		Sentences: []string{
			installBegins:      "{node} no longer has entry {a}, which {peer} needs. It sends its snapshot up to index {b} instead: {c} bytes.",
			installNextChunk:   "{node} sends {peer} the next piece of the snapshot, from byte {a} on.",
			installChunk:       "{node} has {a} of the {b} bytes of the snapshot of {peer}.",
			installDone:        "{node} replaces its log and its state by the snapshot of {peer}, up to index {a}.",
			installAlreadyHave: "{node} does not need the snapshot of {peer}: it has everything up to index {a}.",
		},
		QuietOutcomes: 1<<installNextChunk | 1<<installAlreadyHave,
	},
	ruleReadIndex - basicRulesEnd: {
		ID: "raft.read-index", Title: "Confirm the leadership before a read", Source: thesis + "section 6.4", Option: "read-index",
		Description: "The leader answers a read from its own state, after a majority has answered heartbeats that it sent after the read arrived.",
		Protects:    linearizability,
		Sentences: []string{
			readConfirming: "{node} holds back read {a} of {peer} and sends heartbeats: a majority must confirm that it still leads.",
			readAnswered:   "{node} answers read {a} of {peer} with its state at index {b}: a majority has confirmed its leadership.",
		},
	},
	ruleReadAfterCommit - basicRulesEnd: {
		ID: "raft.read-after-commit", Title: "Commit before answering reads", Source: paper + "section 8", Option: "read-index",
		Description: "A new leader answers no read until it has committed an entry of its own term. Before that, it does not know which entries are committed.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A new leader answers a read before it has applied all that the last leader committed. The answer is stale.",
		Sentences: []string{
			readHeld:     "{node} cannot answer read {a} of {peer} until it has committed an entry of term {term}.",
			readTooEarly: "{node} relies on its commit index {b} for read {a} of {peer}, although it has committed nothing in term {term}: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << readTooEarly,
	},
	ruleLease - basicRulesEnd: {
		ID: "raft.lease", Title: "Answer reads under a lease", Source: thesis + "section 6.4.1", Option: "lease-reads",
		Description: "When a majority has answered its heartbeats, no other leader can be elected for an election timeout. During that time, measured on its own clock, the leader answers reads alone.",
		Sentences: []string{
			leaseGained:    "{node} has a lease for {a} ms on its own clock: a majority has answered its heartbeats.",
			leaseExtended:  "{node} extends its lease: {a} ms are left.",
			leaseResponds:  "{node} answers read {a} of {peer} alone, with its state at index {b}: on its own clock, its lease lasts for another {c} ms.",
			leaseOver:      "{node} has no lease any more: no majority has answered in time.",
			leaseForfeited: "{node} gives up its lease for this term: the others will vote for {peer} without waiting.",
		},
		QuietOutcomes: 1 << leaseExtended,
	},
	ruleFollowerRead - basicRulesEnd: {
		ID: "raft.follower-read", Title: "Read at a follower", Source: thesis + "section 6.4", Option: "follower-reads",
		Description: "A follower asks the leader for a confirmed commit index. It answers the read when it has applied its log up to there.",
		Protects:    linearizability,
		Sentences: []string{
			followerAsks:     "{node} asks the leader {b:node} how far it must apply its log for read {a} of {peer}.",
			followerIndexed:  "{node} tells {peer} to answer its read at index {a} or later.",
			followerWaits:    "{node} holds back read {a} of {peer}: it needs index {b}, and has applied up to {c}.",
			followerResponds: "{node} answers read {a} of {peer} itself, with its state at index {b}.",
			followerLate:     "{node} ignores a late message of {peer} about a read.",
		},
	},
	ruleLocalRead - basicRulesEnd: {
		ID: "raft.local-read", Title: "Read locally (unsafe)", Source: thesis + "section 6.4", Option: "local-reads",
		Description: "A server answers a read from its own state at once. It cannot know whether that state is current.",
		Sentences:   []string{"{node} answers read {a} of {peer} with its own state at index {b}, without asking anybody. This is unsafe: the state can be old."},
	},
	ruleParallelWrite - basicRulesEnd: {
		ID: "raft.parallel-write", Title: "Write while sending", Source: thesis + "section 10.2.1", Option: "parallel-write",
		Description: "A leader sends entries before they are on its own disk. It counts its own copy only when that is durable.",
		Protects:    leaderCompleteness,
		Sentences: []string{
			parallelSent:    "{node} goes on while its disk writes the log up to index {a}. It does not count its own copy yet.",
			parallelDurable: "{node} has the log up to index {a} on its own disk, and counts itself.",
		},
		QuietOutcomes: 1 << parallelDurable,
	},
	ruleRetain - basicRulesEnd: {
		ID: "raft.retain-entries", Title: "Keep the entries after a snapshot", Source: "TiKV, issue 424", Option: "snapshot-every",
		Description: "A leader that sends a snapshot keeps the entries after it until the follower has caught up, or has been silent for ten election timeouts.",
		Switchable:  true,
		WhenOff:     "If sending a snapshot takes longer than the interval between compactions, the follower needs one snapshot after another and never catches up.",
		Sentences: []string{
			retainKept: "{node} keeps its log from index {a} on: {peer} needs these entries to catch up after its snapshot.",
			retainOff:  "{node} discards entries {a} to {b}, which {peer} needs after its snapshot: the rule to keep them is off.",
		},
		DecisiveOutcomes: 1 << retainOff,
	},
}
