package zab

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "State", Text: "on disk: log[], acceptedEpoch, currentEpoch", Rules: []string{"zab.restart", "zab.store-epoch"}},
	{Block: "State", Text: "one ordered connection between the leader and each follower", Rules: []string{"zab.connection", "zab.ignore"}},
	{Block: "Election", Text: "leader or majority lost: round ← round + 1, vote for myself", Rules: []string{"zab.ping", "zab.vote"}},
	{Block: "Election", Text: "a vote with a higher (currentEpoch, zxid, ID): adopt it, tell everyone", Rules: []string{"zab.latest-history"}},
	{Block: "Election", Text: "a majority shares my vote: wait briefly, then lead or follow", Rules: []string{"zab.elect"}},
	{Block: "Election", Text: "a majority already has a leader: follow it", Rules: []string{"zab.join"}},
	{Block: "Discovery", Text: "FOLLOWERINFO from a majority: e ← highest acceptedEpoch + 1, send LEADERINFO", Rules: []string{"zab.new-epoch"}},
	{Block: "Discovery", Text: "LEADERINFO with e > acceptedEpoch: acceptedEpoch ← e, send ACKEPOCH", Rules: []string{"zab.promise-once"}},
	{Block: "Synchronization", Text: "ACKEPOCH from a majority: send DIFF, TRUNC or SNAP, then NEWLEADER", Rules: []string{"zab.synchronize"}},
	{Block: "Synchronization", Text: "NEWLEADER: store the history, then currentEpoch ← e", Rules: []string{"zab.history-before-epoch"}},
	{Block: "Synchronization", Text: "once both are on disk, send ACK", Indent: 1, Rules: []string{"zab.durable-before-ack"}},
	{Block: "Synchronization", Text: "ACK from a majority: commit the history, send UPTODATE", Rules: []string{"zab.establish"}},
	{Block: "Broadcast", Text: "new write: assign the next zxid, send PROPOSAL; followers log it and send ACK", Rules: []string{"zab.propose", "zab.apply-once"}},
	{Block: "Broadcast", Text: "ACK from a majority: send COMMIT", Rules: []string{"zab.commit-majority"}},
	{Block: "Broadcast", Text: "COMMIT: apply the entry", Rules: []string{"zab.apply"}},
	{Block: "Broadcast", Text: "deadline passed on my clock: write a command to expire it", Rules: []string{"zab.time-through-log"}},
	{Block: "Clients", Text: "not up to date with a leader: turn the client away", Rules: []string{"zab.not-serving"}},
	{Block: "Clients", Text: "the client has seen a later zxid than I have applied: turn it away", Rules: []string{"zab.session-order"}},
	{Block: "Clients", Text: "write: forward it to the leader, respond once I have applied it", Rules: []string{"zab.forward"}},
	{Block: "Clients", Text: "read: respond from my state", Rules: []string{"zab.local-read"}},
	{Block: "Clients", Text: "with sync: first apply all that the leader has proposed", Indent: 1, Rules: []string{"zab.sync"}},
}

var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "epoch", Description: "Chosen after the election. It is the first half of every zxid."},
	{Concept: spec.ConceptOwner, Name: "acceptedEpoch", Description: "A node promises each epoch once, and a leader needs a majority of promises."},
	{Concept: spec.ConceptLeader, Name: "leader", Description: "Established once a majority has stored its history."},
	{Concept: spec.ConceptCandidate, Name: "looking node", Description: "Votes for itself, until it hears of a better candidate."},
	{Concept: spec.ConceptFollower, Name: "follower", Description: "Logs the leader's proposals, forwards writes and serves reads."},
	{Concept: spec.ConceptDetector, Name: "sync limit", Description: "Both the leader and its followers give up on a silent connection."},
	{Concept: spec.ConceptDuel, Description: "Votes do not stay split, because nodes change them and IDs break ties."},
	{Concept: spec.ConceptAsk, Name: "LEADERINFO", Description: "A leader asks a follower to accept its epoch."},
	{Concept: spec.ConceptGrant, Name: "ACKEPOCH", Description: "A follower accepts the epoch, and reports its currentEpoch and last zxid."},
	{Concept: spec.ConceptRefusal, Description: "A node that disagrees closes the connection."},
	{Concept: spec.ConceptPropose, Name: "PROPOSAL", Description: "A leader sends a write with its zxid."},
	{Concept: spec.ConceptAccept, Name: "ACK", Description: "A follower has logged a proposal."},
	{Concept: spec.ConceptHeartbeat, Name: "PING", Description: "A leader shows that it is alive."},
	{Concept: spec.ConceptAnnounce, Name: "COMMIT", Description: "A leader announces that a majority has logged a proposal."},
	{Concept: spec.ConceptLog, Name: "history", Description: "The proposals that a node has logged, in zxid order."},
	{Concept: spec.ConceptIndex, Name: "zxid", Description: "An epoch, and a counter that restarts in each epoch."},
	{Concept: spec.ConceptValue, Name: "transaction", Description: "A client's write."},
	{Concept: spec.ConceptDecided, Name: "committed", Description: "Logged by a majority in its own epoch, or part of an established leader's history."},
	{Concept: spec.ConceptDecidedUpTo, Name: "committed zxid", Description: "Proposals are committed in order, without gaps."},
	{Concept: spec.ConceptBound, Name: "latest history", Description: "No follower whose promise counts is ahead of the leader."},
	{Concept: spec.ConceptRepair, Name: "synchronization", Description: "DIFF, TRUNC or SNAP repairs a follower's log once, when it connects."},
	{Concept: spec.ConceptNoOp, Description: "NEWLEADER commits the inherited entries, and currentEpoch records that a node has them."},
	{Concept: spec.ConceptExecute, Name: "deliver", Description: "Every node applies committed entries in zxid order."},
	{Concept: spec.ConceptQuorum, Name: "majority", Description: "Needed in each of the four phases."},
	{Concept: spec.ConceptPersist, Name: "log, acceptedEpoch, currentEpoch", Description: "Written to disk before the node replies."},
	{Concept: spec.ConceptRoundTrips, Name: "one round trip", Description: "A write through a follower takes one more. A read takes none."},
}

var headlines = spec.Headlines{
	Beginning:      "No leader yet: every node starts by voting for itself.",
	Leader:         "{node} leads epoch {term}.",
	OneCandidate:   "No leader: {names} is waiting for a majority.",
	ManyCandidates: "No leader: {names} are electing one.",
	Idle:           "No leader: the followers start an election when they time out.",
}
