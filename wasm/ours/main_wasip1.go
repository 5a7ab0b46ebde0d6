// Ours is an algorithm of Parley as an own engine: one file of WebAssembly that knows only the interface of
// docs/engines.md. It shows that the interface is enough for real engines, and the tests of own engines use it.
//
//	GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared -o raft.wasm ./wasm/ours
//
// The linker sets the variables below, for example with -ldflags '-X main.algorithm=multipaxos'.
package main

import (
	"strings"
	"time"
	"unsafe"

	"parley/consensus"
	"parley/consensus/guest"
	"parley/consensus/registry"
	"parley/consensus/scenario"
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
	protocol   *consensus.Protocol
	id         consensus.NodeID
	kindOffset uint32 // the number that the interface has for the engine's first kind of message
	effects    consensus.Effects

	role, term, vote, leader, commit uint32
	first                            uint32 = 1 // the index of log[0]
	log                              []cell
)

// cell is an entry as note_log takes it.
type cell struct{ term, client, number uint32 }

// timeless hides the deadlines of a machine, because an own engine can report only the commands of clients.
type timeless struct{ consensus.Saver }

func (m timeless) Clone() consensus.Machine { return timeless{m.Saver.Clone().(consensus.Saver)} }

//go:wasmexport parley_start
func start(self, nodes, seed, size uint32) {
	disk := input(size)
	lines := "engine " + algorithm + "\nmachine " + string(input(machine())) + "\n" + strings.NewReplacer(";", "\n", "_", " ").Replace(setup)
	config := must(registry.Config(must(scenario.Parse(lines)).Setup))
	id, protocol, kindOffset = consensus.NodeID(self), config.Algorithm.Protocol, 1
	if protocol.Slots {
		kindOffset = registry.FirstPaxosKind
	}
	engine = config.Algorithm.New(consensus.Config{
		ID: id, Nodes: consensus.FirstNodes(int(nodes)), Seed: consensus.Mix(uint64(seed)), Settings: must(config.Settings()),
		Machine: timeless{config.Machine.New().(consensus.Saver)}, Info: config.Machine.Info,
	})
	step(consensus.Input{Kind: consensus.InputStart, Disk: disk})
}

//go:wasmexport parley_message
func message(from, kind, term, flags, size uint32) {
	step(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{
		From: consensus.NodeID(from), To: id, Kind: consensus.KindEngine + consensus.MessageKind(kind-kindOffset),
		Term: consensus.Term(term), Flags: consensus.MessageFlags(flags), Data: input(size),
	}})
}

//go:wasmexport parley_timer
func timer(timer uint32) {
	step(consensus.Input{Kind: consensus.InputTimer, Timer: consensus.TimerID(timer)})
}

//go:wasmexport parley_request
func request(client, number, size uint32) {
	step(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: consensus.NodeID(client), Seq: number, Command: input(size)}})
}

// step gives the engine an input, and hands its effects to Parley.
func step(in consensus.Input) {
	in.Now = consensus.Time(time.Now().UnixNano())
	effects.Reset()
	engine.Step(&in, &effects)
	if address, size := pointTo(effects.Write); effects.Replace {
		replaceDisk(address, size)
	} else if size > 0 {
		appendDisk(address, size)
	}
	for _, t := range effects.Timers {
		microseconds := int32(-1)
		if t.After >= 0 {
			microseconds = int32(t.After / consensus.Microsecond)
		}
		setTimer(uint32(t.Timer), microseconds)
	}
	for _, m := range effects.Messages {
		address, size := pointTo(m.Data)
		send(uint32(m.To), uint32(m.Kind-consensus.KindEngine)+kindOffset, uint32(m.Term), uint32(m.Flags), address, size)
	}
	for _, r := range effects.Replies {
		if address, size := pointTo(r.Result); r.Status == consensus.StatusDone {
			answer(uint32(r.Client), r.Seq, address, size)
		} else {
			refuse(uint32(r.Client), r.Seq, uint32(r.Leader))
		}
	}
	show(effects.Notes)
}

// show notes the state that follows from the notes of a step. Paxos shows no log, because its slots are not copies of
// a leader's log.
func show(notes []consensus.Note) {
	logChanged := false
	for _, n := range notes {
		switch n.Kind {
		case consensus.NoteRole:
			role = roleOf(protocol.Roles[n.Sub])
		case consensus.NoteTerm:
			term = uint32(n.Term)
		case consensus.NoteVote:
			vote = uint32(n.Peer)
		case consensus.NoteLeader:
			leader = uint32(n.Peer)
		case consensus.NoteCommit:
			commit = n.A
		case consensus.NoteApply:
			noteApply(n.A, uint32(n.Peer), n.B, uint32(n.Sub))
		case consensus.NoteEntry, consensus.NoteTruncate, consensus.NoteCompact:
			if logChanged = !protocol.Slots; logChanged {
				changeLog(n)
			}
		}
	}
	if logChanged {
		noteLog(first, unsafe.Pointer(unsafe.SliceData(log)), uint32(len(log)))
	}
	note(role, term, vote, leader, commit)
}

func roleOf(r consensus.RoleInfo) uint32 {
	switch {
	case r.Leads:
		return guest.Leader
	case r.Polls:
		return guest.PreCandidate
	case r.Seeks:
		return guest.Candidate
	}
	return guest.Follower
}

// changeLog applies a note to the copy of the log that note_log gets.
func changeLog(n consensus.Note) {
	place := func(index uint32) int { return min(int(max(index, first)-first), len(log)) }
	switch n.Kind {
	case consensus.NoteEntry:
		log = append(log[:place(n.A)], cell{uint32(n.Term), uint32(n.Peer), n.B})
	case consensus.NoteTruncate:
		log = log[:place(n.A)]
	case consensus.NoteCompact:
		log, first = log[place(n.A+1):], n.A+1
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
