package zab

import (
	"strconv"

	"parley/consensus/spec"
)

var presets = []spec.Preset{{
	Name: "zookeeper", Title: "ZooKeeper defaults", IsReal: true,
	Description: "The times of ZooKeeper's sample configuration, zoo_sample.cfg.",
	Values: []spec.PresetValue{
		{Option: "heartbeat", Value: 1000 * ms, Source: "tickTime=2000", Setting: "tickTime", Scale: ms / 2},
		{Option: "sync-limit", Value: 10_000 * ms, Source: "syncLimit=5 × tickTime=2000", Setting: "syncLimit", Scale: 2000 * ms, IsShortened: true},
		{Option: "init-limit", Value: 20_000 * ms, Source: "initLimit=10 × tickTime=2000", Setting: "initLimit", Scale: 2000 * ms, IsShortened: true},
		{Option: "finalize-wait", Value: 200 * ms, Source: "FastLeaderElection.finalizeWait = 200"},
	},
}}

var realSystems = []spec.RealSystem{{Preset: "zookeeper", Name: "ZooKeeper", Settings: zooConfig}}

// zooConfig counts the limits in ticks, rounded up. A leader pings twice in a tick.
func zooConfig(value func(string) int64) []string {
	tick := 2 * value("heartbeat")
	ticks := func(option string) string { return strconv.FormatInt((value(option)+tick-1)/tick, 10) }
	return []string{"tickTime=" + strconv.FormatInt(tick/ms, 10), "syncLimit=" + ticks("sync-limit"), "initLimit=" + ticks("init-limit")}
}
