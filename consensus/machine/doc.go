// Package machine holds what the replicated state machines share. Each machine is a folder of
// its own below this one. It is deterministic, takes commands as plain text, and answers each
// with a word or a sentence. A cluster agrees on the commands, and every node applies them in
// the same order. So the machines of all nodes are equal.
//
// To add a machine:
//
//  1. Make a folder. Package bank is a good model.
//  2. Describe the machine in a consensus.MachineInfo: its commands, a sample load (Load), what a
//     student writes in a live room (MemberWrites), and the groups of fields that show its state
//     (Groups). Forms, scripts and Command.Parse read this description. Declare each sentence that
//     it can answer with, and write it with ResponseBuffer.Reply:
//     noAccount = info.Responses.Declare("there is no account {1}"). With Changes, say which responses
//     confirm a change, and what replaces or expires it.
//  3. Implement consensus.Saver, which is a consensus.Machine that can save its state. Save and
//     Load of this package do that for a state in exported fields; a method "Check() error" can
//     refuse a loaded state that is impossible. If a part of the state can expire,
//     also implement consensus.Timed; see Leases. If clients get locks or leases,
//     MachineInfo.Service describes the outside service at which they use them. A command that visits
//     many rows counts them with ResponseBuffer.AddWork. Implement consensus.Summarizer too: the
//     line or two that the page draws beside each node.
//  4. Add its Type to the end of the list in package builtin. The tests of package catalog then run
//     it under faults. Package machinetest helps to test its responses.
//  5. Translate its sentences in web/texts/zh.txt; see "Chinese" in CONTRIBUTING.md.
//
// The files:
//
//	command.go  parsing of commands
//	response.go writing responses, and those that all machines have
//	change.go   describing what a command changes
//	table.go    sorted rows that are cheap to copy
//	summary.go  choosing the rows of a summary
//	picture.go  optional interfaces that tell pictures more
//	save.go     saving a state, and loading it
//	leases.go   deadlines
package machine
