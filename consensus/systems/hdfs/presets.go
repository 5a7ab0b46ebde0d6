package hdfs

import "parley/consensus/spec"

var presets = []spec.Preset{{
	Name: "hadoop", Title: "Hadoop defaults", IsReal: true,
	Description: "The default times of Hadoop 3, with automatic failover.",
	Values: []spec.PresetValue{
		{Option: "ha.zookeeper.session-timeout.ms", Value: 10_000 * ms, Source: "ha.zookeeper.session-timeout.ms=10000", Setting: "ha.zookeeper.session-timeout.ms", IsShortened: true},
		{Option: "dfs.qjournal.write-txns.timeout.ms", Value: 20_000 * ms, Source: "dfs.qjournal.write-txns.timeout.ms=20000", Setting: "dfs.qjournal.write-txns.timeout.ms", IsShortened: true},
		{Option: "dfs.ha.log-roll.period", Value: 120_000 * ms, Source: "dfs.ha.log-roll.period=120", Setting: "dfs.ha.log-roll.period"},
		{Option: "dfs.ha.tail-edits.period", Value: 60_000 * ms, Source: "dfs.ha.tail-edits.period=60", Setting: "dfs.ha.tail-edits.period"},
		{Option: "dfs.qjournal.prepare-recovery.timeout.ms", Value: 120_000 * ms, Source: "dfs.qjournal.prepare-recovery.timeout.ms=120000", Setting: "dfs.qjournal.prepare-recovery.timeout.ms"},
		{Option: "ipc.client.rpc-timeout.ms", Value: 120_000 * ms, Source: "ipc.client.rpc-timeout.ms=120000", Setting: "ipc.client.rpc-timeout.ms"},
	},
}}
