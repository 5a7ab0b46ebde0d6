package zab

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable. Add new ones at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleVote
	ruleLatestHistory
	ruleElect
	ruleJoin
	ruleNewEpoch
	rulePromiseOnce
	ruleStoreEpoch
	ruleSynchronize
	ruleHistoryBeforeEpoch
	ruleDurableBeforeAck
	ruleEstablish
	ruleForward
	rulePropose
	ruleCommitMajority
	ruleApply
	ruleLocalRead
	ruleSync
	ruleApplyOnce
	ruleNotServing
	rulePing
	ruleConnection
	ruleIgnore
	ruleTimeThroughLog
	ruleSessionOrder
)

// onlyOutcome is the outcome of a rule that has a single sentence.
const onlyOutcome uint8 = 0

// The outcomes of the other rules, as positions in Rule.Sentences.
const (
	voteSelf uint8 = iota
	voteNewRound
	voteOldRound
	voteRepeated
)
const (
	latestByEpoch uint8 = iota
	latestByZxid
	latestByID
	latestFollowerAhead
	latestOff
)
const (
	electWaits uint8 = iota
	electLeads
	electFollows
)
const (
	joinTells uint8 = iota
	joinFollows
)
const (
	epochChosen uint8 = iota
	epochOutdated
)
const (
	promiseGiven uint8 = iota
	promiseRepeated
	promiseRefused
	promiseMajority
)
const (
	synchronizeNothing uint8 = iota
	synchronizeDiff
	synchronizeTrunc
	synchronizeSnap
	synchronizeDiscards
)
const (
	historyStored uint8 = iota
	historyOff
)
const (
	durableAcked uint8 = iota
	durableOff
)
const (
	establishLeader uint8 = iota
	establishFollower
)
const (
	forwardSent uint8 = iota
	forwardResponds
)
const (
	proposeSent uint8 = iota
	proposeLogged
)
const (
	commitMajority uint8 = iota
	commitOff
)
const (
	syncAtFollower uint8 = iota
	syncAtLeader
)
const (
	onceRepeatsResponse uint8 = iota
	onceIgnored
)
const (
	pingSilentLeader uint8 = iota
	pingSilentFollower
	pingNoQuorum
	pingNotEstablished
)
const (
	connectionResends uint8 = iota
	connectionHolds
	connectionUnknown
	connectionClosed
)

// Sources that are cited more than once.
const (
	paperProperties = "Zab (DSN 2011), section III"
	paperAlgorithm  = "Zab (DSN 2011), section IV"
	servicePaper    = "Hunt et al., ZooKeeper, USENIX ATC 2010"
	electionCode    = "ZooKeeper, FastLeaderElection.java"
	peerCode        = "ZooKeeper, QuorumPeer.java"
)

var ruleTable = [...]spec.Rule{
	ruleRestart: {
		ID: "zab.restart", Title: "Restart from disk", Source: peerCode,
		Description: "A node keeps its log, acceptedEpoch and currentEpoch on disk. It forgets its vote and what was committed.",
		Sentences:   []string{"{node} starts with acceptedEpoch {term}, currentEpoch {a} and last zxid ({b}, {c})."},
	},
	ruleVote: {
		ID: "zab.vote", Title: "Vote in rounds", Source: electionCode,
		Description: "A node without a leader starts a new round and votes for itself. A later round clears the tally, and votes from earlier rounds do not count.",
		Sentences: []string{
			voteSelf:     "{node} looks for a leader, and votes for itself in round {a}.",
			voteNewRound: "{node} joins {peer} in round {a}.",
			voteOldRound: "{node} ignores {peer}'s vote from round {a}, and replies with its own.",
			voteRepeated: "{node} has no majority yet, and repeats its vote for {peer}.",
		},
		QuietOutcomes: 1<<voteOldRound | 1<<voteRepeated,
	},
	ruleLatestHistory: {
		ID: "zab.latest-history", Title: "Elect the latest history", Source: electionCode, Protects: primaryIntegrity,
		Description: "A node changes its vote whenever it hears of a better candidate. Candidates are ranked by currentEpoch, then last zxid, then ID. The winner does not count the promise of a follower that is ahead of it.",
		Switchable:  true,
		WhenOff:     "The highest ID wins, even if that node is missing committed entries. Its followers then delete them.",
		Sentences: []string{
			latestByEpoch:       "{node} changes its vote to {peer}, which has a later currentEpoch, {a}.",
			latestByZxid:        "{node} changes its vote to {peer}, which has a later zxid, ({a}, {b}).",
			latestByID:          "{node} changes its vote to {peer}, which wins the tie with a higher ID.",
			latestFollowerAhead: "{node} disconnects {peer}, whose history is ahead of its own.",
			latestOff:           "{node} ignores how recent {peer}'s history is, because the rule is off.",
		},
		DecisiveOutcomes: 1 << latestOff,
		Labels: []string{
			latestByEpoch:       "{peer} is ahead",
			latestByZxid:        "{peer} is ahead",
			latestByID:          "higher ID wins",
			latestFollowerAhead: "{peer} is ahead",
		},
	},
	ruleElect: {
		ID: "zab.elect", Title: "End the election with a majority", Source: electionCode,
		Description: "Once a majority shares its vote, a node waits briefly for a better one. Then it leads or follows.",
		Sentences: []string{
			electWaits:   "{node} sees {a} of {b} nodes vote for {peer}, and waits briefly for a better vote.",
			electLeads:   "{node} wins the election, and waits for followers to connect.",
			electFollows: "{node} ends the election and connects to {peer}.",
		},
		Labels:        []string{electLeads: "no better vote", electFollows: "no better vote"},
		QuietOutcomes: 1 << electWaits,
	},
	ruleJoin: {
		ID: "zab.join", Title: "Join an existing leader", Source: electionCode,
		Description: "A looking node follows a leader if a majority names it, including the leader itself. It does not depose that leader.",
		Sentences: []string{
			joinTells:   "{node} tells {peer} that {a:node} has been elected.",
			joinFollows: "{node} learns that {peer} already has a majority, and connects to it.",
		},
		QuietOutcomes: 1 << joinTells,
	},
	ruleNewEpoch: {
		ID: "zab.new-epoch", Title: "Choose a new epoch", Source: paperAlgorithm,
		Description: "A prospective leader collects acceptedEpoch from a majority, and proposes the highest value plus one.",
		Sentences: []string{
			epochChosen:   "{node} has heard from a majority, and proposes epoch {term}.",
			epochOutdated: "{node} gives up epoch {term}, because {peer} has already accepted epoch {a}.",
		},
		Labels: []string{epochOutdated: "{peer} promised {a}"},
	},
	rulePromiseOnce: {
		ID: "zab.promise-once", Title: "Promise each epoch once", Source: "ZooKeeper, Learner.java", Protects: oneLeader,
		Description: "A follower rejects an epoch below its acceptedEpoch, and only its first promise for an epoch counts. A leader needs promises from a majority, so an epoch has at most one leader.",
		Sentences: []string{
			promiseGiven:    "{node} promises {peer} to ignore all epochs before {term}.",
			promiseRepeated: "{node} has already accepted epoch {term}, so its reply to {peer} does not count as a promise.",
			promiseRefused:  "{node} rejects {peer}'s epoch {a}, because it has accepted epoch {term}.",
			promiseMajority: "{node} has promises for epoch {term} from a majority.",
		},
		Labels: []string{promiseRepeated: "promised {term}", promiseRefused: "promised {term}"},
	},
	ruleStoreEpoch: {
		ID: "zab.store-epoch", Title: "Store the new epoch", Source: "ZOOKEEPER-335", Protects: oneLeader,
		Description: "A node remembers an epoch that it has accepted, even if its log has no entry from that epoch.",
		Switchable:  true,
		WhenOff:     "In each election, a node derives its epoch from its last entry. Two leaders can then use the same epoch, and give the same zxid to different writes.",
		Sentences:   []string{"{node} falls back to epoch {term}, where its log ends, because the rule is off."},
	},
	ruleSynchronize: {
		ID: "zab.synchronize", Title: "Synchronize each follower", Source: "ZooKeeper, LearnerHandler.java", Protects: uniqueZxid,
		Description: "The leader makes a follower's log equal to its own with DIFF, TRUNC or SNAP, and then sends NEWLEADER. From then on, the follower gets every proposal and commit.",
		Sentences: []string{
			synchronizeNothing:  "{node} sends {peer} an empty DIFF, because their logs end with the same zxid.",
			synchronizeDiff:     "{node} sends {peer} a DIFF with the entries from index {a} on.",
			synchronizeTrunc:    "{node} sends {peer} a TRUNC to delete the entries from index {a} on.",
			synchronizeSnap:     "{node} sends {peer} a SNAP with its whole history, because their logs have diverged.",
			synchronizeDiscards: "{node} deletes its entries from index {a} on, because {peer} does not have them.",
		},
		QuietOutcomes: 1 << synchronizeNothing,
		Labels:        []string{synchronizeTrunc: "logs diverge", synchronizeSnap: "logs diverge"},
	},
	ruleHistoryBeforeEpoch: {
		ID: "zab.history-before-epoch", Title: "Store the history before the epoch", Source: "ZOOKEEPER-4643, ZOOKEEPER-4785", Protects: primaryIntegrity,
		Description: "On NEWLEADER, a follower stores the leader's history before it updates currentEpoch. Elections take currentEpoch as proof that a node has that history.",
		Switchable:  true,
		WhenOff:     "A follower that crashes between the two writes has the new epoch and an old log. It can win the next election, and make the others delete committed entries.",
		Sentences: []string{
			historyStored: "{node} stores {peer}'s history up to index {a}.",
			historyOff:    "{node} stores currentEpoch {term} before {peer}'s history, because the rule is off.",
		},
		DecisiveOutcomes: 1 << historyOff,
	},
	ruleDurableBeforeAck: {
		ID: "zab.durable-before-ack", Title: "Store the history before the ACK", Source: "ZOOKEEPER-3911, ZOOKEEPER-4646", Protects: primaryIntegrity,
		Description: "A follower acknowledges NEWLEADER only after the history and currentEpoch are on its disk.",
		Switchable:  true,
		WhenOff:     "The leader commits a history that its followers have only in memory. If they crash, committed entries can be lost.",
		Sentences: []string{
			durableAcked: "{node} has the history and currentEpoch {term} on disk, and acknowledges {peer} as its leader.",
			durableOff:   "{node} acknowledges {peer} before it has both the history and currentEpoch on disk, because the rule is off.",
		},
		DecisiveOutcomes: 1 << durableOff,
	},
	ruleEstablish: {
		ID: "zab.establish", Title: "Commit the inherited history", Source: paperAlgorithm, Protects: primaryIntegrity,
		Description: "Once a majority has acknowledged NEWLEADER, the leader's whole history is committed. Only then does it send UPTODATE and accept writes.",
		Sentences: []string{
			establishLeader:   "{node} becomes the leader of epoch {term}: {a} of {b} nodes have its history.",
			establishFollower: "{node} is up to date with {peer}, and starts serving clients.",
		},
	},
	ruleForward: {
		ID: "zab.forward", Title: "Write through any node", Source: servicePaper,
		Description: "A follower forwards writes to the leader. The node that received a write responds once it has applied it.",
		Sentences: []string{
			forwardSent:     "{node} forwards {entry} to its leader, {a:node}.",
			forwardResponds: "{node} has applied {entry}, and responds to {peer}.",
		},
	},
	rulePropose: {
		ID: "zab.propose", Title: "Propose in zxid order", Source: paperAlgorithm, Protects: uniqueZxid,
		Description: "The leader gives each write the next zxid, which consists of its epoch and a counter. A follower logs a proposal before it acknowledges it.",
		Sentences: []string{
			proposeSent:   "{node} proposes {entry} with zxid ({term}, {c}).",
			proposeLogged: "{node} logs proposal ({term}, {b}) and acknowledges it.",
		},
	},
	ruleCommitMajority: {
		ID: "zab.commit-majority", Title: "Commit with a majority", Source: paperAlgorithm, Protects: primaryIntegrity,
		Description: "The leader commits proposals in order, each once a majority has logged it, and sends COMMIT.",
		Switchable:  true,
		WhenOff:     "The leader commits a write that only it has. The next leader may not have it.",
		Sentences: []string{
			commitMajority: "{node} commits proposal ({term}, {d}): {b} of {c} nodes have acked it.",
			commitOff:      "{node} commits proposal ({term}, {d}) without a majority, because the rule is off.",
		},
		DecisiveOutcomes: 1 << commitOff,
	},
	ruleApply: {
		ID: "zab.apply", Title: "Apply in order", Source: paperAlgorithm, Protects: totalOrder,
		Description:   "Every node applies committed entries in zxid order.",
		Sentences:     []string{"{node} applies its log up to index {a}."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	ruleLocalRead: {
		ID: "zab.local-read", Title: "Read locally", Source: servicePaper, Option: "local-reads",
		Description: "A leader or follower serves reads from its own state, without asking any other node. The result may be stale.",
		Sentences:   []string{"{node} serves {peer}'s read from its own state, as of index {b}."},
		Labels:      []string{"reads its own copy"},
	},
	ruleSync: {
		ID: "zab.sync", Title: "Sync before reading", Source: servicePaper, Option: "sync-before-read",
		Description: "After a sync, a read waits until the node has applied everything that its leader had proposed. No quorum confirms that this leader is still current.",
		Sentences: []string{
			syncAtFollower: "{node} syncs with {a:node} before it serves {peer}'s read.",
			syncAtLeader:   "{node} waits for any open proposals before it serves {peer}'s read.",
		},
		Labels: []string{syncAtFollower: "read waits for sync", syncAtLeader: "read waits for sync"},
	},
	ruleApplyOnce: {
		ID: "zab.apply-once", Title: "Apply each request once", Source: "Parley", Protects: linearizability,
		Description: "The leader does not propose a retried request again. ZooKeeper itself leaves retries to the application.",
		Sentences: []string{
			onceRepeatsResponse: "{node} has already applied {peer}'s request {a}, and repeats the response.",
			onceIgnored:         "{node} ignores {peer}'s request {a}, which is a duplicate or out of date.",
		},
		QuietOutcomes: 1 << onceIgnored,
		Labels:        []string{onceRepeatsResponse: "duplicate request"},
	},
	ruleNotServing: {
		ID: "zab.not-serving", Title: "No service without a leader", Source: peerCode,
		Description: "A node serves neither reads nor writes until it has synchronized with an established leader.",
		Sentences:   []string{"{node} turns {peer} away, because it is neither an established leader nor synchronized with one."},
		Labels:      []string{"not synchronized"},
	},
	rulePing: {
		ID: "zab.ping", Title: "Detect failures", Source: "ZooKeeper, Leader.java",
		Description: "A follower that loses its leader, or a leader that loses its majority, starts a new election.",
		Sentences: []string{
			pingSilentLeader:   "{node} has not heard from {peer} in time, and stops following it.",
			pingSilentFollower: "{node} disconnects {peer}, which has not responded in time.",
			pingNoQuorum:       "{node} has lost its majority, and steps down.",
			pingNotEstablished: "{node} gives up leading, because no majority has joined it in time.",
		},
		Labels: []string{
			pingSilentLeader:   "{peer} is silent",
			pingSilentFollower: "{peer} is silent",
			pingNoQuorum:       "no majority",
			pingNotEstablished: "no majority",
		},
	},
	ruleConnection: {
		ID: "zab.connection", Title: "Deliver in order", Source: "TCP, RFC 9293", Protects: uniqueZxid,
		Description: "A leader and a follower talk over a connection that resends lost messages and delivers them in order, until one side closes it.",
		Sentences: []string{
			connectionResends: "{node} resends a message to {peer}.",
			connectionHolds:   "{node} holds back {peer}'s message until an earlier one arrives.",
			connectionUnknown: "{node} rejects {peer}'s message, which belongs to no open connection.",
			connectionClosed:  "{node} learns that {peer} has closed their connection.",
		},
		QuietOutcomes: 1<<connectionResends | 1<<connectionUnknown,
		Labels:        []string{connectionHolds: "waits for an earlier message", connectionClosed: "{peer} has disconnected"},
	},
	ruleIgnore: {
		ID: "zab.ignore", Title: "Ignore invalid messages", Source: "Parley",
		Description: "A node ignores messages that are malformed or out of place.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog: spec.TimeRule("zab.time-through-log"),
	ruleSessionOrder: {
		ID: "zab.session-order", Title: "Turn away a client that is ahead", Source: "ZooKeeper, ZooKeeperServer.java",
		Description: "A response carries the node's last applied zxid. A node turns away a client that has seen a later one, so the client reads its own writes and never goes back in time.",
		Sentences:   []string{"{node} turns {peer} away: the client has seen zxid ({a}, {b}), which {node} has not applied."},
		Labels:      []string{"behind the client"},
	},
}
