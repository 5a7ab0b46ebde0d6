package kafka

import (
	"strconv"

	"parley/consensus/spec"
)

var presets = []spec.Preset{{
	Name: "kafka", Title: "Kafka defaults", IsReal: true,
	Description: "The defaults of Kafka 4, with its real times. The log is flushed as late as Linux would.",
	Values: []spec.PresetValue{
		{Option: "min.insync.replicas", Value: 1, Source: "min.insync.replicas=1", Setting: "min.insync.replicas"},
		{Option: "replica.lag.time.max.ms", Value: 30_000 * ms, Source: "replica.lag.time.max.ms=30000", Setting: "replica.lag.time.max.ms", IsShortened: true},
		{Option: "replica.fetch.wait.max.ms", Value: 500 * ms, Source: "replica.fetch.wait.max.ms=500", Setting: "replica.fetch.wait.max.ms"},
		{Option: "broker.heartbeat.interval.ms", Value: 2000 * ms, Source: "broker.heartbeat.interval.ms=2000", Setting: "broker.heartbeat.interval.ms"},
		{Option: "broker.session.timeout.ms", Value: 9000 * ms, Source: "broker.session.timeout.ms=9000", Setting: "broker.session.timeout.ms", IsShortened: true},
		{Option: "initial.broker.registration.timeout.ms", Value: 60_000 * ms, Source: "initial.broker.registration.timeout.ms=60000", Setting: "initial.broker.registration.timeout.ms"},
		{Option: "log.flush.interval.ms", Value: 30_000 * ms, Source: "vm.dirty_expire_centisecs=3000"},
	},
}}

var realSystems = []spec.RealSystem{{Preset: "kafka", Name: "Kafka", Settings: flushConfig}}

// flushConfig returns the only settings that differ from Parley's options. A broker looks at the flush interval only when
// its scheduler runs, which by default is never.
func flushConfig(value func(string) int64) []string {
	interval := strconv.FormatInt(value("log.flush.interval.ms")/ms, 10)
	return []string{"log.flush.interval.ms=" + interval, "log.flush.scheduler.interval.ms=" + interval}
}
