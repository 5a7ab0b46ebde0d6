package redis

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable. Add new ones at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleRead
	ruleReplicaOf
	ruleLink
	ruleMinReplicas
	ruleWrite
	ruleWait
	ruleReadOnly
	rulePartialResync
	ruleFullResync
	ruleReplicate
	ruleSDown
	ruleODown
	ruleMajority
	ruleVote
	ruleHello
	ruleReconfigure
	ruleSelect
	rulePromote
	ruleIgnore
	ruleTimeThroughLog
	ruleShutdown
	ruleTilt
	ruleSyncDelay
)

// The outcomes, as positions in Rule.Sentences. Those of ruleRestart and ruleReplicaOf are the server's role.
const (
	onlyOutcome uint8 = 0

	linkSilent, linkReset                     uint8 = 0, 1
	waitConfirmed, waitFailed                 uint8 = 0, 1
	readOnlyReplica, readOnlySentinel         uint8 = 0, 1
	fullLoads, fullDiscards                   uint8 = 0, 1
	downSilent, downWrongRole, downCleared    uint8 = 0, 1, 2
	majorityAsks, majorityWins, majorityFails uint8 = 0, 1, 2
	voteGranted, voteTaken, voteMismatch      uint8 = 0, 1, 2
	reconfigureDemotes, reconfigureRepoints   uint8 = 0, 1
	selectBest, selectNobody                  uint8 = 0, 1
	promoteDone, promoteTimesOut              uint8 = 0, 1
	shutdownWaits, shutdownExits              uint8 = 0, 1
	tiltEnters, tiltLeaves                    uint8 = 0, 1
	delayBegins, delayShared                  uint8 = 0, 1
)

const (
	replicationCode = "Redis 7.0, replication.c"
	sentinelCode    = "Redis 7.0, sentinel.c"
)

var ruleTable = [...]spec.Rule{
	ruleRestart: {
		ID: "redis.restart", Title: "Restart in the same role", Source: replicationCode,
		Description: "A primary restarts as a primary, with a new replication ID. Without persistence, it is empty.",
		Sentences: []string{
			Replica: "{node} starts as a replica of {peer}. Writes loaded from disk: {a}.",
			Primary: "{node} starts as a primary. Writes loaded from disk: {a}.",
		},
	},
	ruleRead: {
		ID: "redis.read", Title: "Read locally", Source: replicationCode,
		Description: "Any server answers a read from its own data, however old.",
		Sentences:   []string{"{node} answers {peer}'s read from its own data."},
		Labels:      []string{"reads its own copy"},
	},
	ruleReplicaOf: {
		ID: "redis.replicaof", Title: "Obey any REPLICAOF", Source: replicationCode,
		Description: "A server obeys and stores every REPLICAOF. The command carries no epoch. A promotion starts a new replication ID.",
		Sentences: []string{
			Replica: "{node} obeys {peer} and becomes a replica of {a:node}.",
			Primary: "{node} obeys {peer} and becomes a primary.",
		},
		Labels: []string{Replica: "follows {a:node}"},
	},
	ruleLink: {
		ID: "redis.link", Title: "Close a dead link", Source: replicationCode,
		Description: "A replication link counts as up until it is reset, or has been silent for repl-timeout.",
		Sentences: []string{
			linkSilent: "{node} closes its silent link to {peer}.",
			linkReset:  "{node} finds that {peer} has dropped their link.",
		},
		Labels: []string{linkSilent: "{peer} is silent", linkReset: "{peer} has disconnected"},
	},
	ruleMinReplicas: {
		ID: "redis.min-replicas", Title: "Refuse writes without replicas", Source: replicationCode, Option: "min-replicas-to-write",
		Description: "A primary answers NOREPLICAS if fewer than min-replicas-to-write replicas have reported recently.",
		Sentences:   []string{"{node} refuses {peer}'s write with NOREPLICAS: it hears from {a} of its replicas and needs {b}."},
		Labels:      []string{"too few replicas"},
	},
	ruleWrite: {
		ID: "redis.write", Title: "Apply first, replicate later", Source: replicationCode,
		Description: "A primary applies a write and responds without asking anyone.",
		Sentences:   []string{"{node} applies {entry} at offset {a}, before any replica has it."},
		Labels:      []string{"applies before copying"},
	},
	ruleWait: {
		ID: "redis.wait", Title: "WAIT counts copies", Source: replicationCode, Option: "wait",
		Description: "WAIT returns how many replicas have acknowledged a write. A timeout undoes nothing.",
		Sentences: []string{
			waitConfirmed: "{node} confirms {peer}'s write: WAIT returns {a}.",
			waitFailed:    "{node} cannot confirm {peer}'s write: WAIT returns {a} instead of {c}. The write is not undone.",
		},
		Labels: []string{waitConfirmed: "WAIT returns {a}", waitFailed: "WAIT returns {a}, needs {c}"},
	},
	ruleReadOnly: {
		ID: "redis.readonly", Title: "Only a primary accepts writes", Source: replicationCode,
		Description: "A replica refuses writes with READONLY, and the client looks up the primary.",
		Sentences: []string{
			readOnlyReplica:  "{node} refuses {peer}'s write with READONLY. Its primary is {a:node}.",
			readOnlySentinel: "{node} stores no data, and refers {peer} to {a:node}.",
		},
		Labels: []string{readOnlyReplica: "only a replica"},
	},
	rulePartialResync: {
		ID: "redis.partial-resync", Title: "Partial resync", Source: replicationCode, Protects: "redis.same-history",
		Description: "A replica keeps its data if it has the primary's replication ID, or the previous ID and no writes beyond its end.",
		Sentences:   []string{"{node} keeps its data, and continues from offset {a} with {peer}."},
	},
	ruleFullResync: {
		ID: "redis.full-resync", Title: "Full resync", Source: replicationCode, Protects: "redis.same-history",
		Description: aboutFull,
		Sentences: []string{
			fullLoads:    "{node} loads all of {peer}'s data, up to offset {a}.",
			fullDiscards: "{node} replaces its data with {peer}'s, which erases {b} of its writes.",
		},
		Labels: []string{fullDiscards: "takes {peer}'s data"},
	},
	ruleReplicate: {
		ID: "redis.replicate", Title: "Follow the stream", Source: replicationCode,
		Description: "A replica applies its primary's writes in order, as soon as they arrive.",
		Sentences:   []string{"{node} applies {peer}'s writes up to offset {a}."},
	},
	ruleSDown: {
		ID: "redis.sdown", Title: "Suspect a silent server", Source: sentinelCode,
		Description: "A Sentinel suspects a server that has not answered for down-after-milliseconds, and a primary that keeps calling itself a replica.",
		Sentences: []string{
			downSilent:    "{node} suspects {peer} (SDOWN), which does not answer its PING.",
			downWrongRole: "{node} suspects {peer} (SDOWN), which should be the primary but calls itself a replica.",
			downCleared:   "{node} no longer suspects {peer}.",
		},
		Labels: []string{downSilent: "suspects {peer}", downWrongRole: "suspects {peer}", downCleared: "{peer} is back"},
	},
	ruleODown: {
		ID: "redis.odown", Title: "Agree that the primary is down", Source: sentinelCode,
		Description: aboutODown,
		Sentences:   []string{"{node} declares {peer} down (ODOWN): {a} of the Sentinels suspected it, and the quorum is {b}."},
		Labels:      []string{"declares {peer} down"},
	},
	ruleMajority: {
		ID: "redis.majority", Title: "A quorum is not enough", Source: sentinelCode, Protects: "redis.election-safety",
		Description: aboutWinning,
		Sentences: []string{
			majorityAsks:  "{node} asks for votes in epoch {term} to replace {peer}. It needs {a}.",
			majorityWins:  "{node} wins epoch {term} with {a} votes, and runs the failover.",
			majorityFails: "{node} abandons the failover of epoch {term}: it has {a} of the {b} votes that it needs.",
		},
		Labels: []string{majorityFails: "too few votes"},
	},
	ruleVote: {
		ID: "redis.vote", Title: "One vote per epoch", Source: sentinelCode, Protects: "redis.election-safety",
		Description: aboutVote,
		Sentences: []string{
			voteGranted:  "{node} votes for {peer} to run the failover of epoch {term}.",
			voteTaken:    "{node} refuses {peer}: it has voted for {a:node} in epoch {term}.",
			voteMismatch: "{node} refuses {peer}, which names another primary or an old epoch.",
		},
		Labels: []string{voteTaken: "voted for {a:node}", voteMismatch: "wrong primary or epoch"},
	},
	ruleHello: {
		ID: "redis.hello", Title: "The newest configuration wins", Source: sentinelCode, Protects: "redis.epochs",
		Description: aboutHello,
		Sentences:   []string{"{node} learns from {peer} that {a:node} is the primary of config epoch {b}."},
	},
	ruleReconfigure: {
		ID: "redis.reconfigure", Title: "Correct stray servers", Source: sentinelCode,
		Description: "While its primary looks healthy, a Sentinel makes all other servers follow it. It waits first, in case its own configuration is outdated.",
		Sentences: []string{
			reconfigureDemotes:  "{node} tells {peer}, which acts as a primary, to become a replica of {a:node}.",
			reconfigureRepoints: "{node} tells {peer}, which follows another server, to follow {a:node}.",
		},
	},
	ruleSelect: {
		ID: "redis.select", Title: "Priority first, then offset", Source: sentinelCode,
		Description: "The winner skips replicas that are unreachable, were disconnected for long, or have priority 0. It prefers the lowest replica-priority number, then the highest offset, then the lowest run ID.",
		Sentences: []string{
			selectBest:   "{node} chooses {peer}, which has priority {a} and offset {b}.",
			selectNobody: "{node} abandons the failover: no replica qualifies.",
		},
		Labels: []string{selectBest: "appoints {peer}", selectNobody: "no replica qualifies"},
	},
	rulePromote: {
		ID: "redis.promote", Title: "Announce a confirmed promotion", Source: sentinelCode, Protects: "redis.one-configuration",
		Description: "Once the replica calls itself a primary, the winner stores the election's epoch as the config epoch, announces it, and repoints the other replicas.",
		Sentences: []string{
			promoteDone:     "{node} announces {peer} as the primary of config epoch {a}.",
			promoteTimesOut: "{node} abandons the failover: {peer} has not confirmed its promotion.",
		},
		Labels: []string{promoteTimesOut: "{peer} is silent"},
	},
	ruleIgnore: {
		ID: "redis.ignore", Title: "Ignore invalid messages", Source: "Parley",
		Description: "A node ignores messages that are malformed or out of place.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog: spec.TimeRule("redis.time-through-log"),
	ruleShutdown: {
		ID: "redis.shutdown", Title: "Exit without a handover", Source: "Redis 7.0, server.c",
		Description: "A stopped server waits a while for its replicas, and saves if persistence is on. A killed one does neither. The Sentinels wait for their timeout in both cases.",
		Sentences: []string{
			shutdownWaits: "{node} pauses writes, and waits for its replicas to catch up.",
			shutdownExits: "{node} exits. Writes on disk: {a} of {b}.",
		},
		Labels: []string{shutdownWaits: "waits for its replicas"},
	},
	ruleTilt: {
		ID: "redis.tilt", Title: "Distrust the clock after a pause", Source: sentinelCode,
		Description: "After a pause or a clock jump of 2 seconds, a Sentinel only watches and votes for 30 seconds. Without real-periods, those are 200 ms and 3 seconds.",
		Sentences: []string{
			tiltEnters: "{node} notices a jump in time, and enters TILT mode.",
			tiltLeaves: "{node} leaves TILT mode.",
		},
		Labels: []string{tiltEnters: "enters TILT mode", tiltLeaves: "leaves TILT mode"},
	},
	ruleSyncDelay: {
		ID: "redis.sync-delay", Title: "Wait before a full resync", Source: replicationCode, Operation: "restart",
		Description: "A primary waits for repl-diskless-sync-delay, so that one snapshot can serve several replicas. Meanwhile they keep their old data, and get no writes. Redis's default of 5 seconds is 500 ms without real-periods.",
		Sentences: []string{
			delayBegins: "{node} delays {peer}'s full resync, in case other replicas need one too. Until then, {peer}'s data stays as it is.",
			delayShared: "{node} makes {peer} wait for the same full resync as {a:node}.",
		},
		Labels: []string{delayBegins: "delays {peer}'s resync", delayShared: "{peer} waits too"},
	},
}
