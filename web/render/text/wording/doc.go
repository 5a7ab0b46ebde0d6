// Package wording provides the names, labels and number formats that pictures, narration and the inspector share.
//
// Words for roles, messages and rules come from the algorithm's spec.Protocol, and all others from package texts.
// Results are in the language of the run.
//
//	names.go      roles, messages, timers, rules and symbols
//	algorithm.go  terms, and other wording that depends on the kind of algorithm
//	entry.go      log entries and commands
//	message.go    labels of messages in flight
//	byzantine.go  lies and evidence
//	settings.go   options and parameters
//	format.go     durations, sizes and numbers; clock.go: a run's timestamps
//	units.go      no-break spaces between numbers and their units
package wording
