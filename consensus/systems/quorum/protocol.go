package quorum

import (
	"errors"

	"parley/consensus"
	"parley/consensus/spec"
)

// Algorithm returns quorum replication, for the catalog.
func Algorithm() spec.Algorithm {
	return spec.Algorithm{
		Margins:  margins,
		Prices:   prices,
		Protocol: &protocol, New: newNode, Describe: describe,
		ApplyLie: func(spec.Lie, consensus.Message) []consensus.Message { return nil },
		EncodeDisk: func(spec.Disk) ([]byte, error) {
			return nil, errors.New("quorum replication has no log, and starts with empty disks: send requests to fill its registers")
		},
	}
}

var protocol = spec.Protocol{
	Name: "quorum", Title: "Quorum replication", Epoch: 1,
	TermWord: "timestamp", IndexWord: "key", LeaderWord: "coordinator", TermFormat: spec.TermTimestamp, ComparesClocks: true,
	Leadership: spec.LeaderNone, Store: spec.StoreRegisters, LacksSessions: true, ColoredByValue: true,
	Quorum: spec.QuorumInfo{ElectionOption: "read-level", DecisionOption: "write-level"},

	DefiningOptions: []spec.DefiningOption{{Option: "write-level", Label: "Write"}, {Option: "read-level", Label: "Read"}},

	Liveness:   spec.LivenessInfo{Retry: "retry"},
	ErrorNames: []spec.ErrorName{{Status: consensus.StatusUnavailable, Name: "Unavailable"}},
	Rules:      ruleTable[:],
	Invariants: invariantTable,
	Messages:   messageTable,
	Roles:      roleTable[:],
	Timers:     timerTable,
	Options:    optionTable[:],
	Presets:    presets,
	Lies:       []spec.LieInfo{spec.SilentInfo, spec.InventInfo},
	Pseudocode: pseudocode,
	Glossary:   conceptWords,
	Headlines:  headlines,

	Relaxations: []spec.Relaxation{
		// In these two cases, a write can get a lower timestamp than one that finished before it.
		{Permits: misordered | spec.LostWrite, When: spec.DisjointQuorums, Lasting: true},
		{Permits: misordered | spec.LostWrite, When: spec.OptionOff, Option: "ask-first", Lasting: true},
		// In these, a read can return a value that a later request does not find.
		{Permits: misordered, When: spec.DisjointReads, Lasting: true},
		{Permits: misordered, When: spec.OptionOff, Option: "read-repair", Lasting: true},
	},
}

const misordered = spec.SessionOrder | spec.StaleRead | spec.NotLinearizable

// The options, as positions in Protocol.Options. Add new ones at the end.
const (
	optReadLevel = iota
	optWriteLevel
	optReadRepair
	optAskFirst
	optRetry
	optRequestTimeout
	optTombstones
	optFailureDetector
	optGossipInterval
	optHintedHandoff
	optHintInterval
)

// ms is a millisecond as the value of an option.
const ms = int64(consensus.Millisecond)

// levels are named as in Cassandra; see spec.LevelSize.
var levels = []spec.Choice{{Name: "ONE", Value: 1}, {Name: "QUORUM", Value: spec.LevelQuorum}, {Name: "ALL", Value: consensus.NodesMax}}

// levelAliases are Cassandra's other levels, as they behave in a single datacenter.
var levelAliases = []spec.Choice{
	{Name: "TWO", Value: 2},
	{Name: "THREE", Value: 3},
	{Name: "LOCAL_ONE", Value: 1},
	{Name: "LOCAL_QUORUM", Value: spec.LevelQuorum},
	{Name: "EACH_QUORUM", Value: spec.LevelQuorum},
}

var optionTable = [...]spec.OptionInfo{
	optReadLevel: {
		Name: "read-level", Label: "Read level (R)", Choices: levels, Aliases: levelAliases,
		Default: spec.LevelQuorum, Max: consensus.NodesMax,
		Description: "How many replicas a read waits for, including the coordinator. QUORUM is a majority.",
	},
	optWriteLevel: {
		Name: "write-level", Label: "Write level (W)", Choices: levels, Aliases: levelAliases,
		Default: spec.LevelQuorum, Max: consensus.NodesMax,
		Description: "How many replicas must acknowledge a write, including the coordinator. It is sent to all of them at every level.",
	},
	optReadRepair: {
		Name: "read-repair", Label: "Blocking read repair", Unit: "on", Default: 1, Max: 1,
		Aliases:     []spec.Choice{{Name: "BLOCKING", Value: 1}, {Name: "NONE"}},
		Description: "If the replies differ, a read writes the newest value back before it responds. Without this, one read can see an unfinished write that a later read misses.",
	},
	optAskFirst: {
		Name: "ask-first", Label: "Ask for timestamps first", Unit: "on", Max: 1,
		Description: "A write first asks R replicas for their timestamps, and picks a higher one. Without this, it uses the coordinator's clock, and a slow clock makes it lose to an earlier write.",
	},
	optRetry: {
		Name: "retry", Label: "Retry after", Unit: "ms", Default: 100 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A coordinator resends its request at this interval to the replicas that have not replied.",
	},
	optRequestTimeout: {
		Name: "request-timeout", Label: "Request timeout", Unit: "ms", Default: 300 * ms, Min: ms, Max: 3_600_000 * ms,
		Description: "A coordinator stops resending after this long. Replicas that have stored a write keep it.",
	},
	optTombstones: {
		Name: "tombstones", Label: "Tombstones", Unit: "on", Max: 1,
		Description: "A delete writes a marker with a timestamp, and succeeds whether or not the key exists. Without this, it is refused.",
	},
	optFailureDetector: {
		Name: "failure-detector", Label: "Detect failures", Unit: "on", Max: 1,
		Description: "Once a coordinator considers too many replicas down, it refuses requests as Unavailable and stores nothing. Without this, they time out.",
	},
	optGossipInterval: {
		Name: "gossip-interval", Label: "Gossip interval", Unit: "ms", Default: 100 * ms, Min: ms, Max: 60_000 * ms,
		Description: "The failure detector considers a node down after 18 intervals without news. Cassandra's interval is 1 second.",
		Needs:       "failure-detector",
	},
	optHintedHandoff: {
		Name: "hinted-handoff", Label: "Hinted handoff", Unit: "on", Max: 1, Purpose: spec.PurposePersistence,
		Aliases:     []spec.Choice{{Name: "true", Value: 1}, {Name: "false"}},
		Description: "A coordinator keeps the writes that a replica has missed, and delivers them later. Without this, only requests update a stale replica.",
	},
	optHintInterval: {
		Name: "hint-interval", Label: "Hint interval", Unit: "ms", Default: 1000 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A node sends its hints at this interval to the replicas that it considers up. Cassandra's interval is 10 seconds.",
		Needs:       "hinted-handoff",
	},
}

var presets = []spec.Preset{
	{
		Name: "cassandra", Title: "Cassandra at QUORUM",
		Description: "Timestamps from clocks, read repair, tombstones, a failure detector and hints, ten times as fast as in Cassandra. There, the client picks a level for each request.",
		Values: []spec.PresetValue{
			{Option: "read-repair", Value: 1, Source: "read_repair = 'BLOCKING'"},
			{Option: "request-timeout", Value: 200 * ms, Source: "write_request_timeout: 2000ms"},
			{Option: "tombstones", Value: 1, Source: tombstoneDocs},
			{Option: "failure-detector", Value: 1, Source: "phi_convict_threshold: 8"},
			{Option: "hinted-handoff", Value: 1, Source: "hinted_handoff_enabled: true"},
		},
	},
	{
		Name: "cassandra-defaults", Title: "Cassandra with real times", IsReal: true,
		Description: "Cassandra at QUORUM, with its real times. Its write timeout applies to reads too.",
		Values: []spec.PresetValue{
			{Option: "read-repair", Value: 1, Source: "read_repair = 'BLOCKING'", Setting: "read_repair"},
			{Option: "request-timeout", Value: 2000 * ms, Source: "write_request_timeout: 2000ms", Setting: "write_request_timeout", IsShortened: true},
			{Option: "tombstones", Value: 1, Source: tombstoneDocs},
			{Option: "failure-detector", Value: 1, Source: "phi_convict_threshold: 8"},
			{Option: "gossip-interval", Value: 1000 * ms, Source: "Gossiper.intervalInMillis = 1000"},
			{Option: "hinted-handoff", Value: 1, Source: "hinted_handoff_enabled: true", Setting: "hinted_handoff_enabled"},
			{Option: "hint-interval", Value: 10_000 * ms, Source: "HintsService.startDispatch: 10 s"},
		},
	},
	{
		Name: "abd", Title: "ABD",
		Description: "Majorities, read repair, and timestamps from a quorum. Reads and writes are linearizable, whatever the clocks show. Unlike in the paper, a read skips the write-back if all its replies agree.",
		Values:      []spec.PresetValue{{Option: "ask-first", Value: 1, Source: manyWriters}},
	},
}

const linearizability = "quorum.linearizability"

var invariantTable = []spec.Invariant{{
	ID: linearizability, Kind: spec.Linearizability,
	Name: "Linearizability", Source: abd,
	Description:   "To its clients, each key behaves like a single register. This holds only if R + W > N, R is at least a majority, reads repair, and writes ask for timestamps first.",
	Violation:     "No ordering of the clients' requests explains their responses. {node} got the first response that does not fit.",
	NotGuaranteed: true,
}}

var messageTable = []spec.MessageInfo{
	{
		Kind: kindRead, Name: "read", ReplyKind: kindValue, Label: "value?",
		Description: "A coordinator asks a replica for a key's value.",
	},
	{
		Kind: kindValue, Name: "read reply", Label: "no value", LabelWithValue: "has {value}", Payload: spec.PayloadProposal,
		Description: "A replica reports its value, with the timestamp.",
	},
	{
		Kind: kindAsk, Name: "ask timestamp", ReplyKind: kindTimestamp, Label: "timestamp?",
		Description: "Before a write, a coordinator asks a replica for the timestamp of its value.",
	},
	{
		Kind: kindTimestamp, Name: "timestamp", Label: "timestamp {ballot}",
		Description: "A replica reports the timestamp of its value. Unlike an acceptor in Paxos, it promises nothing.",
	},
	{
		Kind: kindWrite, Name: "write", ReplyKind: kindAck, Label: "write", LabelWithValue: "write {ballot} · {value}", Payload: spec.PayloadProposal,
		Description: "A coordinator sends a client's write, with a new timestamp.",
	},
	{
		Kind: kindRepair, Name: "repair", ReplyKind: kindAck, Label: "repair", LabelWithValue: "repair {value}", Payload: spec.PayloadProposal,
		Description: "A coordinator sends the newest value that a read has found, with its original timestamp.",
	},
	{
		Kind: kindAck, Name: "write ack", Label: "ack",
		Description: "A replica has this value, or one with a higher timestamp. It does not say which.",
	},
	{
		Kind: kindHint, Name: "hint", ReplyKind: kindAck, Label: "hint", LabelWithValue: "hint {value}", Payload: spec.PayloadProposal,
		Description: "A coordinator delivers a write that the replica has missed, with its original timestamp.",
	},
	{
		Kind: kindGossip, Name: "gossip", IsHeartbeat: true, Label: "heartbeat",
		Description: "A node shows that it is up, and says how recently it has had news of the others.",
	},
}

var roleTable = [...]spec.RoleInfo{
	idle: {Name: "replica", Description: "Not coordinating a request at the moment. It stores writes and answers reads."},
	reading: {
		Name: "reading", CollectsVotes: true, Description: "A coordinator that collects the replicas' values for a read.",
		WaitSentence: "{node} cannot answer the read yet: {have} of {nodes} replicas replied, and it needs {need}.",
	},
	repairing: {
		Name: "repairing", CollectsVotes: true, Description: "A coordinator that writes the newest value back before it answers a read.",
		WaitSentence: "{node} cannot answer the read yet: {have} of {nodes} replicas confirmed the newest value, and it needs {need}.",
	},
	asking: {
		Name: "asking", CollectsVotes: true, Description: "A coordinator that collects the replicas' timestamps before a write.",
		WaitSentence: "{node} cannot pick a timestamp yet: {have} of {nodes} replicas replied, and it needs {need}.",
	},
	writing: {
		Name: "writing", IsLeader: true, CollectsVotes: true, Description: "A coordinator that has sent a write, and waits for acks.",
		WaitSentence: "{node} cannot confirm the write yet: {have} of {nodes} replicas acknowledged it, and it needs {need}.",
	},
}

var timerTable = []spec.TimerInfo{
	retryTimer: {
		Name: "retry", DrawnAsArc: true, Effects: []spec.TimerEffect{{Label: "resend or give up"}},
		Description: "When it expires, a coordinator resends its requests to the replicas that have not replied.",
	},
	queueTimer: {
		Name: "next millisecond", Effects: []spec.TimerEffect{{Label: "start the next write"}},
		Description: "When it expires, the oldest queued write gets its timestamp.",
	},
	gossipTimer: {
		Name: "gossip", Effects: []spec.TimerEffect{{Label: "send heartbeats"}},
		Description: "When it expires, a node sends heartbeats, and checks who has been silent for too long.",
	},
	ackTimer: {
		Name: "missing acks", IsChore: true, Effects: []spec.TimerEffect{{Label: "store hints"}},
		Description: "When it expires, a coordinator stores hints for the replicas that have not acknowledged a write.",
	},
	hintTimer: {
		Name: "hint delivery", IsChore: true, Effects: []spec.TimerEffect{{Label: "send hints"}},
		Description: "When it expires, a node sends its hints to the replicas that it considers up.",
	},
}

var margins = []spec.Margin{
	{Options: []string{"request-timeout", "retry"}, Price: "Time until a request without a quorum fails"},
}

var prices = map[string]string{
	"write-level": "A confirmed write may be on fewer replicas",
	"read-level":  "A read asks fewer replicas",
}
