// Package consensus is the contract between consensus algorithms and the programs that run
// them.
//
// An algorithm is an [Engine]: a state machine that takes one [Input] at a time and returns
// [Effects]. It has no clock, no socket and no goroutine. Its only randomness is a seeded
// generator, so the same inputs give the same effects on every platform.
//
// A host runs engines: the simulated World of package sim, a tab in a live room, a test,
// or a real server such as examples/kv. Every host follows three rules:
//
//  1. It gives an engine one input at a time, and handles all effects before the next input.
//  2. It appends Effects.Write to the node's disk and waits until that is durable. Only then
//     do the other effects leave the node, unless Effects.AsyncWrite is set. The node gets
//     no input while it waits. If Effects.Confirm is set, InputDurable follows the write.
//  3. After a crash it creates a new engine and starts it (InputStart) with the durable bytes
//     of the disk. The last write may be torn; the engine detects and repairs that.
//     The same follows a step with Effects.Halt, but then no write is lost.
//
// The host sets Message.From, and may lose, duplicate or reorder messages. A client's request numbers may have gaps, but
// must increase, even across restarts. A request that times out or gets StatusNotLeader may still take effect, so a retry
// must keep its number.
//
// Engines replicate a state machine, a [Machine], which a [MachineInfo] describes. What describes an algorithm is in
// package spec.
//
// The files:
//
//	engine.go      Engine, and its inputs
//	effects.go     the results of a step
//	meter.go       the limit on a state machine's work per step
//	machine.go     state machines, and their descriptions
//	service.go     writes to a service outside the cluster, with fencing tokens
//	session.go     each request is applied once, even if a client repeats it
//	snapshot.go    when a snapshot is due, and how it is loaded
//	lease.go       a leader's lease
//	lessor.go      deadlines in the state of a machine
//	membership.go  configurations: voters and learners; sets of replicas
//	operation.go   an operator's requests, such as adding a member
//	ids.go         names of nodes, clients and rules, and sets of them
//	time.go        virtual time
//	fields.go      the state of an engine or a machine, as names and values
//	formats.go     templates for formatting and parsing responses
//	rand.go        seeded random numbers
package consensus
