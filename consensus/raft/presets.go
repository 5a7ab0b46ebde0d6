package raft

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/spec"
)

// ms is a millisecond as the value of an option.
const ms = int64(consensus.Millisecond)

// presets have the defaults of real systems. Each Source names the setting in that system. A value of 1 turns a switch on.
var presets = []spec.Preset{
	{Name: "paper", Title: "Paper", Description: "Raft as described in the paper, with election timeouts of 150 to 300 ms."},
	{
		Name: "etcd", Title: "etcd defaults", IsReal: true, Description: "The defaults of etcd 3.7, capped at Parley's limits.",
		Values: []spec.PresetValue{
			{Option: "election-timeout-min", Value: 1000 * ms, Source: "--election-timeout=1000", Setting: "election-timeout"},
			{Option: "election-timeout-max", Value: 2000 * ms, Source: "2 × --election-timeout"},
			{Option: "heartbeat", Value: 100 * ms, Source: "--heartbeat-interval=100", Setting: "heartbeat-interval"},
			{Option: "pre-vote", Value: 1, Source: "--pre-vote=true"},
			{Option: "check-quorum", Value: 1, Source: "raft.Config.CheckQuorum: true"},
			{Option: "leader-stickiness", Value: 1, Source: "raft.Config.CheckQuorum: true"},
			{Option: "max-entries", Value: 1024, Source: "raft.Config.MaxSizePerMsg: 1 MiB"},
			{Option: "max-bytes", Value: 512 << 10, Source: "raft.Config.MaxSizePerMsg: 1 MiB"},
			{Option: "inflight", Value: inflightMax, Source: "raft.Config.MaxInflightMsgs: 512"},
			{Option: "parallel-write", Value: 1, Source: "etcdserver/raft.go"},
			{Option: "heartbeats-wait", Value: 1, Source: "etcdserver/raft.go"},
			{Option: "snapshot-every", Value: 10_000, Source: "--snapshot-count=10000"},
			{Option: "snapshot-keeps", Value: 5000, Source: "--snapshot-catchup-entries=5000"},
			{Option: "read-index", Value: 1, Source: "raft.ReadOnlySafe"},
			{Option: "follower-reads", Value: 1, Source: "raftpb.MsgReadIndex"},
		},
	},
	{
		Name: "hashicorp", Title: "hashicorp/raft defaults", IsReal: true,
		Description: "The defaults of hashicorp/raft 1.7. The application chooses how to read.",
		Values: []spec.PresetValue{
			{Option: "election-timeout-min", Value: 1000 * ms, Source: "Config.HeartbeatTimeout: 1 s", Setting: "HeartbeatTimeout ElectionTimeout"},
			{Option: "election-timeout-max", Value: 2000 * ms, Source: "2 × Config.HeartbeatTimeout"},
			{Option: "heartbeat", Value: 100 * ms, Source: "Config.HeartbeatTimeout / 10"},
			{Option: "pre-vote", Value: 1, Source: "Config.PreVoteDisabled: false"},
			{Option: "check-quorum", Value: 1, Source: "Raft.checkLeaderLease"},
			{Option: "leader-lease", Value: 1, Source: "Config.LeaderLeaseTimeout: 500 ms"},
			{Option: "leader-stickiness", Value: 1, Source: "Raft.requestVote"},
			{Option: "max-entries", Value: 64, Source: "Config.MaxAppendEntries: 64"},
			{Option: "inflight", Value: 2, Source: "DefaultMaxRPCsInFlight: 2"},
			{Option: "heartbeat-thread", Value: 1, Source: "Raft.heartbeat"},
			{Option: "snapshot-every", Value: 8192, Source: "Config.SnapshotThreshold: 8192"},
			{Option: "snapshot-keeps", Value: 10_240, Source: "Config.TrailingLogs: 10240"},
		},
	},
}

var realSystems = []spec.RealSystem{
	{
		Preset: "etcd", Name: "etcd", Settings: etcdFlags,
		Fixed: []string{"check-quorum", "leader-lease", "leader-stickiness", "parallel-write", "heartbeats-wait", "heartbeat-thread", "max-entries", "max-bytes", "inflight"},
	},
	{
		Preset: "hashicorp", Name: "hashicorp/raft", Settings: hashicorpConfig,
		Fixed: []string{"check-quorum", "leader-lease", "leader-stickiness", "parallel-write", "heartbeats-wait", "heartbeat-thread"},
	},
}

func etcdFlags(value func(string) int64) []string {
	return []string{
		"--election-timeout=" + strconv.FormatInt(value("election-timeout-min")/ms, 10),
		"--heartbeat-interval=" + strconv.FormatInt(value("heartbeat")/ms, 10),
		"--pre-vote=" + strconv.FormatBool(value("pre-vote") != 0),
		"--snapshot-catchup-entries=" + strconv.FormatInt(value("snapshot-keeps"), 10),
	}
}

// hashicorpConfig keeps the proportions of the library's three timeouts. It refuses a lease above HeartbeatTimeout, and an
// ElectionTimeout below it.
func hashicorpConfig(value func(string) int64) []string {
	timeout := value("election-timeout-min") / ms
	return []string{
		"HeartbeatTimeout=" + strconv.FormatInt(timeout, 10) + "ms",
		"ElectionTimeout=" + strconv.FormatInt(timeout, 10) + "ms",
		"LeaderLeaseTimeout=" + strconv.FormatInt(timeout/2, 10) + "ms",
		"PreVoteDisabled=" + strconv.FormatBool(value("pre-vote") == 0),
		"MaxAppendEntries=" + strconv.FormatInt(value("max-entries"), 10),
		"MaxRPCsInFlight=" + strconv.FormatInt(value("inflight"), 10),
		"TrailingLogs=" + strconv.FormatInt(value("snapshot-keeps"), 10),
	}
}
