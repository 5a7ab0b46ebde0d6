package raft

import "parley/consensus/spec"

// code is the pseudocode of a server, in the boxes of the paper's Figure 2. The page
// highlights a line when one of its rules fires.
var pseudocode = []spec.CodeLine{
	{Block: "State", Text: "on disk before any reply: currentTerm, votedFor, log[]", Rules: []string{"raft.persist-before-reply", "raft.restart"}},
	{Block: "State", Text: "in memory: commitIndex, lastApplied"},
	{Block: "State", Text: "leader, for each follower: nextIndex ← last index + 1, matchIndex ← 0"},

	{Block: "RequestVote, receiver", Text: "term < currentTerm: reject", Rules: []string{"raft.term-stale-reject"}},
	{Block: "RequestVote, receiver", Text: "already voted for another candidate: reject, else", Rules: []string{"raft.vote-once"}},
	{Block: "RequestVote, receiver", Text: "my log is more up-to-date: reject, else", Rules: []string{"raft.vote-up-to-date"}},
	{Block: "RequestVote, receiver", Text: "votedFor ← candidate, grant the vote", Rules: []string{"raft.vote-once"}},

	{Block: "AppendEntries, receiver", Text: "term < currentTerm: reject", Rules: []string{"raft.term-stale-reject"}},
	{Block: "AppendEntries, receiver", Text: "log[prevLogIndex].term ≠ prevLogTerm: reject", Rules: []string{"raft.consistency-check"}},
	{Block: "AppendEntries, receiver", Text: "my entry conflicts with a new one: delete it and all that follow", Rules: []string{"raft.truncate-conflict"}},
	{Block: "AppendEntries, receiver", Text: "append any entries not already in my log", Rules: []string{"raft.append-new"}},
	{Block: "AppendEntries, receiver", Text: "commitIndex ← min(leaderCommit, last new index), if that is higher", Rules: []string{"raft.follower-commit"}},

	{Block: "All nodes", Text: "while commitIndex > lastApplied: apply log[++lastApplied]", Rules: []string{"raft.apply-in-order"}},
	{Block: "All nodes", Text: "request already applied: just resend the response", Indent: 1, Rules: []string{"raft.apply-once"}},
	{Block: "All nodes", Text: "a message with term T > currentTerm: currentTerm ← T, become follower", Rules: []string{"raft.term-newer-step-down"}},
	{Block: "All nodes", Text: "a late reply or an invalid message: ignore", Rules: []string{"raft.stale-answer-ignored", "raft.malformed-ignored"}},

	{Block: "Followers", Text: "message from the leader, or vote granted: reset the election timer", Rules: []string{"raft.heartbeat"}},
	{Block: "Followers", Text: "the election timeout expires: become candidate", Rules: []string{"raft.election-timeout"}},
	{Block: "Followers", Text: "client request: redirect to the leader", Rules: []string{"raft.redirect"}},

	{Block: "Candidates", Text: "on conversion: currentTerm++, vote for myself, send RequestVote to all", Rules: []string{"raft.election-timeout"}},
	{Block: "Candidates", Text: "reset the election timer to a random timeout", Indent: 1, Rules: []string{"raft.randomized-timeout"}},
	{Block: "Candidates", Text: "votes from a majority: become leader", Rules: []string{"raft.majority-wins"}},
	{Block: "Candidates", Text: "AppendEntries with this term: become follower", Rules: []string{"raft.candidate-step-down"}},
	{Block: "Candidates", Text: "and keep votedFor", Indent: 1, Rules: []string{"raft.keep-vote"}},
	{Block: "Candidates", Text: "the election timeout expires: start a new election", Rules: []string{"raft.election-timeout"}},

	{Block: "Leaders", Text: "on election: append a no-op, send AppendEntries to all", Rules: []string{"raft.noop-at-start"}},
	{Block: "Leaders", Text: "at each heartbeat: send AppendEntries to all", Rules: []string{"raft.heartbeat"}},
	{Block: "Leaders", Text: "client request: append the command to my log", Rules: []string{"raft.leader-append-only", "raft.bounded-pending"}},
	{Block: "Leaders", Text: "respond after the entry is applied", Indent: 1, Rules: []string{"raft.answer-after-apply"}},
	{Block: "Leaders", Text: "deadline passed on my clock: append a command to expire it", Rules: []string{"raft.time-through-log"}},
	{Block: "Leaders", Text: "last log index ≥ nextIndex: send the entries from nextIndex on", Rules: []string{"raft.replicate"}},
	{Block: "Leaders", Text: "success: advance nextIndex and matchIndex", Indent: 1, Rules: []string{"raft.match-index"}},
	{Block: "Leaders", Text: "rejection: move nextIndex back past the conflicting term, retry", Indent: 1, Rules: []string{"raft.backtrack-fast"}},
	{Block: "Leaders", Text: "index N > commitIndex is on a majority of nodes:", Rules: []string{"raft.commit-majority", "raft.commit-only-current-term"}},
	{Block: "Leaders", Text: "log[N] is from an earlier term: do not commit it yet", Indent: 1, Rules: []string{"raft.commit-only-current-term"}},
	{Block: "Leaders", Text: "otherwise: commitIndex ← N", Indent: 1, Rules: []string{"raft.commit-majority"}},

	{Block: "Stable leaders", Text: "the election timeout expires: send PreVote; with a majority, become candidate", Rules: []string{"raft.pre-vote"}},
	{Block: "Stable leaders", Text: "PreVote from an older term: reject with my term", Rules: []string{"raft.answer-old-pre-vote"}},
	{Block: "Stable leaders", Text: "RequestVote while I hear from a leader: ignore", Rules: []string{"raft.leader-stickiness"}},
	{Block: "Stable leaders", Text: "leader, no replies from a majority for an election timeout: become follower", Rules: []string{"raft.check-quorum"}},
	{Block: "Stable leaders", Text: "with a leader lease: already after half that time", Indent: 1, Rules: []string{"raft.leader-lease"}},
	{Block: "Stable leaders", Text: "leadership transfer: stop appending, send missing entries, then TimeoutNow", Rules: []string{"raft.transfer"}},

	{Block: "Membership", Text: "use the latest configuration in my log, committed or not", Rules: []string{"raft.latest-configuration"}},
	{Block: "Membership", Text: "I am not a voter: start no election, unless my removal as a voter may be uncommitted", Rules: []string{"raft.only-voters-lead"}},
	{Block: "Membership", Text: "leader, before a change: commit an entry from my term", Rules: []string{"raft.change-after-commit"}},
	{Block: "Membership", Text: "joint configuration: decide with an old and a new majority", Rules: []string{"raft.joint-consensus"}},
	{Block: "Membership", Text: "when it is committed: append the new configuration", Indent: 1, Rules: []string{"raft.leave-joint-after-commit"}},
	{Block: "Membership", Text: "leader, a configuration without me is committed: become follower", Rules: []string{"raft.removed-leader-steps-down"}},
	{Block: "Membership", Text: "leader, a follower's disk was wiped: matchIndex ← 0", Rules: []string{"raft.lost-log"}},
	{Block: "Membership", Text: "forced by the operator: become the only voter", Rules: []string{"raft.force-new-cluster"}},

	{Block: "Snapshots", Text: "enough entries applied: snapshot the state, discard those entries", Rules: []string{"raft.compact"}},
	{Block: "Snapshots", Text: "include the configuration and the sessions", Indent: 1, Rules: []string{"raft.snapshot-configuration", "raft.snapshot-sessions"}},
	{Block: "Snapshots", Text: "leader, log[nextIndex] is compacted: send the snapshot in chunks", Rules: []string{"raft.install-snapshot"}},
	{Block: "Snapshots", Text: "keep the entries after it until the follower has caught up", Indent: 1, Rules: []string{"raft.retain-entries"}},

	{Block: "Reads and writes", Text: "leader, read: wait until I have committed an entry from my term,", Rules: []string{"raft.read-after-commit"}},
	{Block: "Reads and writes", Text: "and a majority has acknowledged new heartbeats: respond", Indent: 1, Rules: []string{"raft.read-index"}},
	{Block: "Reads and writes", Text: "with a lease, skip the heartbeats", Indent: 1, Rules: []string{"raft.lease"}},
	{Block: "Reads and writes", Text: "follower, read: get readIndex from the leader, apply that far, respond", Rules: []string{"raft.follower-read"}},
	{Block: "Reads and writes", Text: "local read: respond immediately (unsafe)", Rules: []string{"raft.local-read"}},
	{Block: "Reads and writes", Text: "leader: send entries immediately, count myself once they are on my disk", Rules: []string{"raft.parallel-write"}},
	{Block: "Reads and writes", Text: "my disk stalls: send no heartbeats or entries", Indent: 1, Rules: []string{"raft.heartbeats-wait"}},
	{Block: "Reads and writes", Text: "leader with a heartbeat thread: only entries wait for my disk", Rules: []string{"raft.heartbeat-thread"}},
}
