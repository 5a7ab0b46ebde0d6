// Command builtin builds one of Parley's algorithms as a plugin, that is, as a visitor would supply it: one file of
// WebAssembly that uses only the interface of docs/plugins.md. It shows that the interface is enough for real engines,
// and the tests of plugins use it.
//
//	GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared -o raft.wasm ./cmd/parley/wasmhost/enginetest/builtin
//
// The linker sets the variables below, for example with -ldflags '-X main.algorithm=multipaxos'.
package main

import (
	"strings"
	"time"
	"unsafe"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

var (
	algorithm = "raft" // or multipaxos
	// setup has more lines of a script, with semicolons between them and underscores for blanks: off_raft.vote-once.
	setup string
)

func main() {}

// The state of the node.
var (
	engine     consensus.Engine
	protocol   *spec.Protocol
	nodeID     consensus.NodeID
	kindOffset uint32 // the number of the engine's first message kind in docs/plugins.md
	effects    consensus.Effects

	role, term, votedFor, leader, commitIndex uint32
	firstIndex                                uint32 = 1 // the index of log[0]
	log                                       []logEntry
)

// logEntry has the memory layout that note_log expects.
type logEntry struct{ term, client, number uint32 }

// machineWithoutDeadlines hides the deadlines of a machine, because a plugin can report only client commands.
type machineWithoutDeadlines struct{ consensus.Saver }

func (m machineWithoutDeadlines) Clone() consensus.Machine {
	return machineWithoutDeadlines{m.Saver.Clone().(consensus.Saver)}
}

//go:wasmexport parley_start
func onStart(self, nodeCount, seed, diskSize uint32) {
	disk := readInput(diskSize)
	machineName := string(readInput(prepareMachineName()))
	lines := "engine " + algorithm + "\nmachine " + machineName + "\n" + strings.NewReplacer(";", "\n", "_", " ").Replace(setup)
	config := must(catalog.Config(must(scenario.ParseFor(lines, catalog.Known())).Setup))
	nodeID = consensus.NodeID(self)
	protocol = config.Algorithm.Protocol
	const firstRaftKind = 1
	kindOffset = firstRaftKind
	if protocol.Store == spec.StoreSlots {
		kindOffset = catalog.FirstPaxosKind
	}
	engine = config.Algorithm.New(consensus.Config{
		ID: nodeID, Nodes: consensus.FirstNodes(int(nodeCount)), Seed: consensus.Mix(uint64(seed)),
		Settings: must(config.Settings()),
		Machine:  machineWithoutDeadlines{config.Machine.New().(consensus.Saver)}, Info: config.Machine.Info,
	})
	step(consensus.Input{Kind: consensus.InputStart, Disk: disk})
}

//go:wasmexport parley_message
func onMessage(from, kind, term, flags, size uint32) {
	step(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{
		From: consensus.NodeID(from), To: nodeID, Kind: consensus.KindEngine + consensus.MessageKind(kind-kindOffset),
		Term: consensus.Term(term), Flags: consensus.MessageFlags(flags), Data: readInput(size),
	}})
}

//go:wasmexport parley_timer
func onTimer(timer uint32) {
	step(consensus.Input{Kind: consensus.InputTimer, Timer: consensus.TimerID(timer)})
}

//go:wasmexport parley_request
func onRequest(client, number, size uint32) {
	step(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{
		Client: consensus.NodeID(client), Seq: number, Command: readInput(size),
	}})
}

// step gives the engine an input, and hands its effects to Parley.
func step(in consensus.Input) {
	in.Now = consensus.Time(time.Now().UnixNano())
	effects.Reset()
	engine.Step(&in, &effects)
	writeDisk()
	setTimers()
	sendMessages()
	sendReplies()
	reportState(effects.Notes)
}

func writeDisk() {
	if address, size := addressAndSize(effects.Write); effects.Replace {
		replaceDisk(address, size)
	} else if size > 0 {
		appendDisk(address, size)
	}
}

func setTimers() {
	for _, t := range effects.Timers {
		microseconds := int32(-1) // stops the timer
		if t.After >= 0 {
			microseconds = int32(t.After / consensus.Microsecond)
		}
		setTimer(uint32(t.Timer), microseconds)
	}
}

func sendMessages() {
	for _, m := range effects.Messages {
		address, size := addressAndSize(m.Data)
		send(uint32(m.To), uint32(m.Kind-consensus.KindEngine)+kindOffset, uint32(m.Term), uint32(m.Flags), address, size)
	}
}

func sendReplies() {
	for _, r := range effects.Replies {
		if address, size := addressAndSize(r.Result); r.Status == consensus.StatusDone {
			answer(uint32(r.Client), r.Seq, address, size)
		} else {
			refuse(uint32(r.Client), r.Seq, uint32(r.Leader))
		}
	}
}

// reportState updates the node's state from the notes of a step, and reports it to Parley. Paxos reports no log,
// because its slots are not copies of a leader's log.
func reportState(notes []consensus.Note) {
	logChanged := false
	for _, n := range notes {
		switch n.Kind {
		case consensus.NoteRole:
			role = roleOf(protocol.Roles[n.Sub])
		case consensus.NoteTerm:
			term = uint32(n.Term)
		case consensus.NoteVote:
			votedFor = uint32(n.Peer)
		case consensus.NoteLeader:
			leader = uint32(n.Peer)
		case consensus.NoteCommit:
			commitIndex = n.A
		case consensus.NoteApply:
			index := n.A
			client := uint32(n.Peer)
			number := n.B
			repeated := uint32(n.Sub)
			noteApply(index, client, number, repeated)
		case consensus.NoteEntry, consensus.NoteTruncate, consensus.NoteCompact:
			if protocol.Store != spec.StoreSlots {
				changeLog(n)
				logChanged = true
			}
		}
	}

	if logChanged {
		noteLog(firstIndex, unsafe.Pointer(unsafe.SliceData(log)), uint32(len(log)))
	}
	noteState(role, term, votedFor, leader, commitIndex)
}

func roleOf(r spec.RoleInfo) uint32 {
	switch {
	case r.IsLeader:
		return plugin.Leader
	case r.IsPreVote:
		return plugin.PreCandidate
	case r.CollectsVotes:
		return plugin.Candidate
	}
	return plugin.Follower
}

// changeLog applies a note to the copy of the log that note_log gets.
func changeLog(n consensus.Note) {
	offsetOf := func(index uint32) int { return min(int(max(index, firstIndex)-firstIndex), len(log)) }
	switch index := n.A; n.Kind {
	case consensus.NoteEntry:
		log = append(log[:offsetOf(index)], logEntry{term: uint32(n.Term), client: uint32(n.Peer), number: n.B})
	case consensus.NoteTruncate:
		log = log[:offsetOf(index)]
	case consensus.NoteCompact:
		log = log[offsetOf(index+1):]
		firstIndex = index + 1
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
