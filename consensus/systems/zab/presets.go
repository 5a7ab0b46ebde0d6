package zab

import "parley/consensus/spec"

var presets = []spec.Preset{{
	Name: "zookeeper", Title: "ZooKeeper defaults", IsReal: true,
	Description: "The times of ZooKeeper's sample configuration, zoo_sample.cfg.",
	Values: []spec.PresetValue{
		{Option: "heartbeat", Value: 1000 * ms, Source: "tickTime=2000", Setting: "tickTime"},
		{Option: "sync-limit", Value: 10_000 * ms, Source: "syncLimit=5 × tickTime=2000", Setting: "syncLimit", IsShortened: true},
		{Option: "init-limit", Value: 20_000 * ms, Source: "initLimit=10 × tickTime=2000", Setting: "initLimit", IsShortened: true},
		{Option: "finalize-wait", Value: 200 * ms, Source: "FastLeaderElection.finalizeWait = 200"},
	},
}}
