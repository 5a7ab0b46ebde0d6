package redis

import (
	"parley/consensus"
	"parley/consensus/spec"
)

var presets = []spec.Preset{{
	Name: "redis", Title: "Redis defaults", IsReal: true,
	Description: "The default timeouts of Redis, and its fixed periods.",
	Values: []spec.PresetValue{
		{Option: "down-after-milliseconds", Value: int64(30 * consensus.Second), Source: "down-after-milliseconds 30000", Setting: "down-after-milliseconds", IsShortened: true},
		{Option: "failover-timeout", Value: int64(180 * consensus.Second), Source: "failover-timeout 180000", Setting: "failover-timeout", IsShortened: true},
		{Option: "min-replicas-max-lag", Value: int64(10 * consensus.Second), Source: "min-replicas-max-lag 10", Setting: "min-replicas-max-lag"},
		{Option: "repl-timeout", Value: int64(60 * consensus.Second), Source: "repl-timeout 60", Setting: "repl-timeout"},
		{Option: "real-periods", Value: 1, Source: "SENTINEL_PING_PERIOD 1000"},
	},
}}
