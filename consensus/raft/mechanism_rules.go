package raft

import "parley/consensus/spec"

// The rules of the mechanisms that production systems add. They follow those of rules.go in ruleTable. Add new
// rules at the end.
const (
	ruleKeepVote = basicRulesEnd + iota
	rulePreVote
	ruleStalePreVote
	ruleStickiness
	ruleCheckQuorum
	ruleTransfer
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
	ruleHeartbeatsWait
	ruleHeartbeatThread
	ruleLeaderLease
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
const ( // of ruleCheckQuorum and ruleLeaderLease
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
const ( // of ruleHeartbeatThread
	threadWrites uint8 = iota
	threadDurable
)

var mechanismRules = [ruleEnd - basicRulesEnd]spec.Rule{
	ruleKeepVote - basicRulesEnd: {
		ID: "raft.keep-vote", Title: "Keep the vote until the term ends", Source: paper + "section 5.2; Figure 2, State",
		Description: "A node keeps its vote until the term ends, even if it steps down or hears from that term's leader.",
		Protects:    electionSafety, Switchable: true,
		WhenOff:   "A node forgets its vote whenever it steps down or follows a leader. It can then vote for a second candidate in the same term.",
		Sentences: []string{"{node} forgets its vote for {peer}, although it is still term {term}: the rule is off."},
	},
	rulePreVote - basicRulesEnd: {
		ID: "raft.pre-vote", Title: "Ask before starting an election", Source: thesis + "section 9.6", Option: "pre-vote",
		Description: "A node starts an election only if a majority says it would vote for it. A node says no if it is still hearing from a leader, or if its own log is more up-to-date.",
		Sentences: []string{
			liveLeaderContact: "{node} denies {peer} a pre-vote: it heard from the leader {a} ms ago.",
			liveLeaderSelf:    "{node} denies {peer} a pre-vote: it is the leader itself.",
			liveLeaderLease:   "{node} denies {peer} a pre-vote: it may have confirmed a leader's lease {a} ms ago.",
			preVoteAsks:       "{node} timed out waiting for a leader. It stays in term {term} and asks whether it could win term {a}.",
			preVoteGranted:    "{node} would vote for {peer} in term {a}.",
			preVoteBehind:     "{node} denies {peer} a pre-vote: its own log is more up-to-date.",
			preVoteCounted:    "{node} counts {peer}'s pre-vote.",
			preVoteRefused:    "{node} does not get {peer}'s pre-vote.",
		},
		QuietOutcomes: 1 << preVoteRefused,
		Labels: []string{
			liveLeaderContact: "still has a leader",
			liveLeaderSelf:    "still leads",
			liveLeaderLease:   "a lease may hold",
			preVoteBehind:     "{peer}'s log is behind",
		},
	},
	ruleStalePreVote - basicRulesEnd: {
		ID: "raft.answer-old-pre-vote", Title: "Reply to a stale PreVote", Source: "etcd, issue 8501", Option: "pre-vote",
		Description:       "A node replies to a PreVote from an older term, so that the sender learns the current term.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "A node with the most up-to-date log but an old term never learns the current term. If the others need its vote, no leader is elected.",
		Sentences: []string{
			stalePreVoteAnswered: "{node} denies {peer} a pre-vote: the request is from term {a}, and the current term is {term}.",
			stalePreVoteOff:      "{node} drops {peer}'s PreVote from the stale term {a}, so {peer} does not learn about term {term}: the rule is off.",
		},
		DecisiveOutcomes: 1 << stalePreVoteOff,
		Labels:           []string{stalePreVoteAnswered: "term {a} is over"},
	},
	ruleStickiness - basicRulesEnd: {
		ID: "raft.leader-stickiness", Title: "Ignore candidates if the leader is up", Source: thesis + "section 4.2.3", Option: "leader-stickiness",
		Description: "A node ignores a RequestVote, including its term, if it has heard from a leader within the minimum election timeout.",
		Sentences: []string{
			liveLeaderContact: "{node} ignores {peer}'s vote request: it heard from the leader {a} ms ago.",
			liveLeaderSelf:    "{node} ignores {peer}'s vote request: it is the leader itself.",
			liveLeaderLease:   "{node} ignores {peer}'s vote request: it may have confirmed a leader's lease {a} ms ago.",
		},
		Labels: []string{
			liveLeaderContact: "still has a leader",
			liveLeaderSelf:    "still leads",
			liveLeaderLease:   "a lease may hold",
		},
	},
	ruleCheckQuorum - basicRulesEnd: {
		ID: "raft.check-quorum", Title: "Step down without a majority", Source: thesis + "section 6.2", Option: "check-quorum",
		Description: "A leader steps down if it has not heard from a majority within an election timeout.",
		Sentences: []string{
			quorumActive: "{node} has heard from a majority and remains the leader.",
			quorumLost:   "{node} steps down: it has not heard from a majority for {a} ms.",
		},
		QuietOutcomes: 1 << quorumActive,
		Labels:        []string{quorumLost: "no majority"},
	},
	ruleTransfer - basicRulesEnd: {
		ID: "raft.transfer", Title: "Transfer leadership", Source: thesis + "section 3.10", Operation: "transfer",
		Description: "During a leadership transfer, the leader stops appending entries. Once the target has the whole log, the leader tells it to start an election immediately. The transfer is aborted after an election timeout.",
		Sentences: []string{
			transferWaits:   "{node} waits to transfer leadership to {peer}, which has acknowledged {a} of {b} entries.",
			transferSent:    "{node} sends TimeoutNow to transfer leadership to {peer}, which has the whole log.",
			transferBusy:    "{node} rejects {peer}'s request {a}: it is transferring leadership to {b:node}.",
			transferAborted: "{node} aborts the transfer to {peer} and accepts commands again.",
			transferLate:    "{node} ignores {peer}'s late TimeoutNow from term {a}.",
		},
		Labels: []string{
			transferWaits:   "waits for {peer}'s ack",
			transferBusy:    "handing over to {b:node}",
			transferAborted: "aborts the transfer",
		},
	},
	ruleConfig - basicRulesEnd: {
		ID: "raft.latest-configuration", Title: "Use the latest configuration", Source: paper + "section 6", Operation: "remove",
		Description: "A configuration is a log entry. A node uses it as soon as it is appended, without waiting for it to commit. Only one change can be in progress at a time.",
		Sentences: []string{
			configAppended: "{node} appends a new configuration at index {a} and uses it immediately: a majority is now {c} of {b} voters.",
			configAdopted:  "{node} switches to the configuration at index {a}.",
			configReverted: "{node} reverts to its previous configuration: the one at index {a} is no longer in its log.",
			configRefused:  "{node} drops the operator's request: it is no longer possible.",
		},
		Labels: []string{configAppended: "majority is now {c} of {b}", configReverted: "reverts its configuration"},
	},
	ruleChangeAfterCommit - basicRulesEnd: {
		ID: "raft.change-after-commit", Title: "Commit before changing membership", Source: "Ongaro on the raft-dev mailing list, July 2015", Operation: "remove",
		Description: "A new leader changes the configuration only after committing an entry from its own term.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff:   "Two successive leaders start different changes. The majorities of the two new configurations may not overlap, so a committed entry can be lost.",
		Sentences: []string{"{node} changes the configuration before committing an entry from term {term}: the rule is off."},
	},
	ruleJoint - basicRulesEnd: {
		ID: "raft.joint-consensus", Title: "Two majorities in a joint configuration", Source: paper + "section 6 and Figure 11", Option: "joint-consensus", Operation: "remove",
		Description: "In a joint configuration, each election and each commit needs a majority of the old voters and a majority of the new voters.",
		Protects:    quorumInForce,
		Sentences: []string{
			jointEntered:   "{node} appends a joint configuration at index {a}. From now on it needs a majority of the {b} old voters and a majority of the {c} new voters.",
			jointCounted:   "{node} counts {peer}'s vote: it has {a} of {b} old voters and {c} of {d} new voters, and needs a majority of both.",
			jointWon:       "{node} becomes the leader of term {term} with votes from {a} of {b} old voters and {c} of {d} new voters.",
			jointCommitted: "{node} commits everything up to index {a}: {b} old voters and {c} new voters have it, a majority of both.",
		},
		Labels: []string{jointEntered: "needs old and new majorities"},
	},
	ruleJointCommitted - basicRulesEnd: {
		ID: "raft.leave-joint-after-commit", Title: "Commit the joint configuration first", Source: paper + "section 6 and Figure 11",
		Option: "joint-consensus", Operation: "remove",
		Description: "A leader appends the new configuration only after the joint configuration is committed.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff: "The new voters decide on their own while most old voters have not heard of the change, so the old voters can elect a second leader.",
		Sentences: []string{
			jointLeft:      "{node} leaves the joint configuration, which is now committed. From index {a} on, only the new voters count.",
			jointLeftEarly: "{node} leaves the joint configuration at index {b} before it is committed: the rule is off.",
		},
		DecisiveOutcomes: 1 << jointLeftEarly,
	},
	ruleVotersOnly - basicRulesEnd: {
		ID: "raft.only-voters-lead", Title: "Only voters lead", Source: thesis + "section 4.2.1", Operation: "add-learner",
		Description: "Learners, and nodes that are not in their own configuration, do not start elections. A former voter still may until it knows that the change is committed, because it could be the only node with the latest entries.",
		Sentences: []string{
			votersOnlyNonMember: "{node} does not start an election: as far as it knows, it is not a member.",
			votersOnlyLearner:   "{node} does not start an election: it is a learner.",
		},
		Labels: []string{votersOnlyNonMember: "not a voter", votersOnlyLearner: "not a voter"},
	},
	ruleLeaderRemoved - basicRulesEnd: {
		ID: "raft.removed-leader-steps-down", Title: "A removed leader finishes the change", Source: thesis + "section 4.2.2", Operation: "remove",
		Description: "A leader that removes itself keeps leading, without counting itself, until the new configuration is committed. Then it steps down.",
		Sentences:   []string{"{node} steps down: the configuration at index {a} is committed, and {node} is not a voter in it."},
		Labels:      []string{"not a voter"},
	},
	ruleLostLog - basicRulesEnd: {
		ID: "raft.lost-log", Title: "Resend the log to a wiped follower", Source: "openraft: allow_log_reversion; in the paper, disks lose nothing", Operation: "wipe",
		Description: "A follower reports that its disk was wiped. The leader forgets what that follower had acknowledged, and sends it all again.",
		Sentences:   []string{"{node} learns that {peer} has lost its disk. {peer} had acknowledged index {a}, but now needs everything from index {b} on."},
		Labels:      []string{"{peer} lost its disk"},
	},
	ruleForce - basicRulesEnd: {
		ID: "raft.force-new-cluster", Title: "Force a new cluster", Source: "etcd: --force-new-cluster; hashicorp/raft: RecoverCluster", Operation: "force-new-cluster",
		Description: "An operator can make one node the only voter. This is not part of Raft, and none of Raft's guarantees hold afterward.",
		Sentences:   []string{"The operator forces {node} to become the only voter. Anything committed beyond its index {a} is lost."},
		Labels:      []string{"forced to be the only voter"},
	},
	ruleCompact - basicRulesEnd: {
		ID: "raft.compact", Title: "Compact the log with snapshots", Source: paper + "section 7 and Figure 12", Option: "snapshot-every",
		Description: "Each node snapshots its state independently, and discards the log entries that the snapshot covers.",
		Sentences:   []string{"{node} takes a snapshot of {b} bytes, which replaces its log up to index {a}."},
	},
	ruleSnapshotConfig - basicRulesEnd: {
		ID: "raft.snapshot-configuration", Title: "Snapshots include the configuration", Source: paper + "section 7", Option: "snapshot-every", Operation: "remove",
		Description: "A snapshot includes the configuration, because the entry that held it is discarded.",
		Protects:    leaderCompleteness, Switchable: true,
		WhenOff:   "A node that starts from a snapshot reverts to the initial membership. Together with removed nodes, it can form a second majority.",
		Sentences: []string{"{node} leaves the configuration out of its snapshot: the rule is off."},
	},
	ruleSnapshotSessions - basicRulesEnd: {
		ID: "raft.snapshot-sessions", Title: "Snapshots include client sessions", Source: thesis + "section 6.3", Option: "snapshot-every",
		Description: "A snapshot includes each client's last request and response.",
		Protects:    linearizability, Switchable: true,
		WhenOff:   "A node that starts from a snapshot does not know which requests were applied, so it applies a retried request again.",
		Sentences: []string{"{node} leaves the client sessions out of its snapshot: the rule is off."},
	},
	ruleInstall - basicRulesEnd: {
		ID: "raft.install-snapshot", Title: "Send a snapshot for compacted entries", Source: paper + "section 7 and Figure 13", Option: "snapshot-every",
		Description: "If the leader has already discarded the next entry that a follower needs, it sends its snapshot in chunks. The snapshot replaces the follower's log and state.",
		Sentences: []string{
			installBegins:      "{node} no longer has entry {a}, the next one for {peer}. It sends its snapshot up to index {b} instead: {c} bytes.",
			installNextChunk:   "{node} sends {peer} the next snapshot chunk, starting at byte {a}.",
			installChunk:       "{node} has received {a} of the {b} bytes of {peer}'s snapshot.",
			installDone:        "{node} replaces its log and state with {peer}'s snapshot, up to index {a}.",
			installAlreadyHave: "{node} does not need {peer}'s snapshot: it has everything up to index {a}.",
		},
		QuietOutcomes: 1<<installNextChunk | 1<<installAlreadyHave,
		Labels:        []string{installBegins: "entry {a} is compacted", installDone: "installs the snapshot"},
	},
	ruleReadIndex - basicRulesEnd: {
		ID: "raft.read-index", Title: "Confirm leadership before a read", Source: thesis + "section 6.4", Option: "read-index",
		Description: "The leader serves a read from its own state, once a majority has acknowledged heartbeats sent after the read arrived.",
		Protects:    linearizability,
		Sentences: []string{
			readConfirming: "{node} holds {peer}'s read request {a} and sends heartbeats: a majority must confirm that it is still the leader.",
			readAnswered:   "{node} serves {peer}'s read request {a} from its state at index {b}: a majority has confirmed its leadership.",
		},
		Labels: []string{readConfirming: "read waits for a quorum", readAnswered: "a quorum confirms it leads"},
	},
	ruleReadAfterCommit - basicRulesEnd: {
		ID: "raft.read-after-commit", Title: "Commit before serving reads", Source: paper + "section 8", Option: "read-index",
		Description: "A new leader serves no reads until it has committed an entry from its own term. Until then, it does not know which entries are committed.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A new leader serves a read before applying everything that the previous leader committed, so the result is stale.",
		Sentences: []string{
			readHeld:     "{node} cannot serve {peer}'s read request {a} until it has committed an entry from term {term}.",
			readTooEarly: "{node} relies on its commit index {b} for {peer}'s read request {a}, although it has committed nothing in term {term}: the rule is off.",
		},
		DecisiveOutcomes: 1 << readTooEarly,
		Labels:           []string{readHeld: "read waits for a commit"},
	},
	ruleLease - basicRulesEnd: {
		ID: "raft.lease", Title: "Serve reads under a lease", Source: thesis + "section 6.4.1", Option: "lease-reads",
		Description: "Once a majority has acknowledged a leader's heartbeats, no other leader can be elected for an election timeout. During that time, measured on its own clock, the leader serves reads locally.",
		Sentences: []string{
			leaseGained:    "{node} holds a lease for {a} ms by its own clock: a majority has acknowledged its heartbeats.",
			leaseExtended:  "{node} extends its lease: {a} ms remain.",
			leaseResponds:  "{node} serves {peer}'s read request {a} locally, from its state at index {b}: by its own clock, its lease has {c} ms left.",
			leaseOver:      "{node}'s lease has expired: it did not hear from a majority in time.",
			leaseForfeited: "{node} gives up its lease for this term: the others may vote for {peer} without waiting.",
		},
		QuietOutcomes: 1 << leaseExtended,
		Labels:        []string{leaseGained: "holds the lease", leaseResponds: "holds the lease", leaseOver: "lease expired"},
	},
	ruleFollowerRead - basicRulesEnd: {
		ID: "raft.follower-read", Title: "Read from a follower", Source: thesis + "section 6.4", Option: "follower-reads",
		Description: "A follower asks the leader for a confirmed commit index, and serves the read once it has applied its log that far.",
		Protects:    linearizability,
		Sentences: []string{
			followerAsks:     "{node} asks its leader {b:node} how far it must apply its log before serving {peer}'s read request {a}.",
			followerIndexed:  "{node} tells {peer} to serve its read at index {a} or later.",
			followerWaits:    "{node} holds {peer}'s read request {a}: it needs index {b}, but has applied only up to {c}.",
			followerResponds: "{node} serves {peer}'s read request {a} itself, from its state at index {b}.",
			followerLate:     "{node} ignores a late message from {peer} about a read.",
		},
		Labels: []string{followerWaits: "read waits for index {b}"},
	},
	ruleLocalRead - basicRulesEnd: {
		ID: "raft.local-read", Title: "Read locally (unsafe)", Source: thesis + "section 6.4", Option: "local-reads",
		Description: "A node serves a read from its own state immediately. It cannot know whether that state is current.",
		Sentences:   []string{"{node} serves {peer}'s read request {a} from its own state at index {b}, without checking with anyone. This is unsafe: the state may be stale."},
		Labels:      []string{"reads its own copy"},
	},
	ruleParallelWrite - basicRulesEnd: {
		ID: "raft.parallel-write", Title: "Write while sending", Source: thesis + "section 10.2.1", Option: "parallel-write",
		Description: "A leader sends entries before they are on its own disk. It counts its own copy only once the write is durable.",
		Protects:    leaderCompleteness,
		Sentences: []string{
			parallelSent:    "{node} keeps working while it writes its state up to index {a} to disk. It counts its own copy of an entry only once that copy is durable.",
			parallelDurable: "{node} now has its log on disk up to index {a}, and counts its own copy.",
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
			retainOff:  "{node} discards entries {range}, which {peer} needs after its snapshot: the rule is off.",
		},
		DecisiveOutcomes: 1 << retainOff,
	},
	ruleHeartbeatsWait - basicRulesEnd: {
		ID: "raft.heartbeats-wait", Title: "Fall silent while the disk stalls", Source: "etcd, etcdserver/raft.go", Option: "heartbeats-wait",
		Description: "One loop sends the leader's messages and writes its log. If a write outlasts the election timeout, the followers elect another leader.",
		Sentences:   []string{"{node} sends no heartbeat: it has been waiting for its disk for {a} ms."},
		Labels:      []string{"disk stalls: no heartbeat"},
	},
	ruleHeartbeatThread - basicRulesEnd: {
		ID: "raft.heartbeat-thread", Title: "Send heartbeats while writing", Source: "hashicorp/raft, replication.go", Option: "heartbeat-thread",
		Description: "A leader sends entries only once they are on its own disk, but its heartbeats do not wait. If its disk stalls, nobody replaces it.",
		Sentences: []string{
			threadWrites:  "{node} writes its state up to index {a} to disk. New entries wait for that write, but heartbeats go on.",
			threadDurable: "{node} now has its log on disk up to index {a}, and may send those entries.",
		},
	},
	ruleLeaderLease - basicRulesEnd: {
		ID: "raft.leader-lease", Title: "Step down when the leader lease expires", Source: "hashicorp/raft, raft.go", Option: "leader-lease",
		Description: "A leader steps down half an election timeout after it last heard from a majority.",
		Sentences: []string{
			quorumActive: "{node} has heard from a majority and remains the leader.",
			quorumLost:   "{node} steps down: it has not heard from a majority for {a} ms.",
		},
		QuietOutcomes: 1 << quorumActive,
		Labels:        []string{quorumLost: "no majority"},
	},
}
