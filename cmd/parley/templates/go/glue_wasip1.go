package main

import (
	"encoding/hex"
	"math/rand/v2"
	"unsafe"
)

// This file connects the Node to Parley. You need not change it. `parley help engines` explains each function.

var node *Node

//go:wasmexport parley_start
func parleyStart(id, nodes, _, size int32) {
	g := &glue{peers: peersOf(int(id), int(nodes))}
	node = Start(g, int(id), g.peers, g.disk.read(readInput(size)))
	node.AfterStep()
}

//go:wasmexport parley_message
func parleyMessage(from, kind, term, _, size int32) {
	m := decode(int(kind), readInput(size))
	if m == nil {
		println("cannot read a message of kind", kind, "from node", from)
		return
	}
	node.OnMessage(int(from), int(term), m)
	node.AfterStep()
}

//go:wasmexport parley_timer
func parleyTimer(timer int32) {
	node.OnTimer(Timer(timer))
	node.AfterStep()
}

//go:wasmexport parley_request
func parleyRequest(client, number, size int32) {
	node.OnRequest(Entry{Client: int(client), Number: int(number), Command: string(readInput(size))})
	node.AfterStep()
}

// glue implements the interface Parley with the imports below.
type glue struct {
	peers []int
	disk  disk
}

func (*glue) Send(to int, m Message) {
	kind, term, flags := m.header()
	parleySend(int32(to), int32(kind), int32(term), int32(flags), string(encode(m)))
}

func (g *glue) Broadcast(m Message) {
	for _, peer := range g.peers {
		g.Send(peer, m)
	}
}

func (*glue) SetTimer(timer Timer, milliseconds int) {
	parleySetTimer(int32(timer), int32(milliseconds*1000))
}

// Random can use Go's generator, because Parley gives it the seed of the run.
func (*glue) Random(n int) int { return rand.IntN(n) }

func (g *glue) Persist(state Persistent) {
	if line, replace := g.disk.write(state); replace {
		parleyReplace(string(line))
	} else if line != nil {
		parleyAppend(string(line))
	}
}

func (*glue) Show(state Persistent, role Role, leader, commitIndex int) {
	cells := make([][3]int32, len(state.Log))
	for i, e := range state.Log {
		cells[i] = [3]int32{int32(e.Term), int32(e.Client), int32(e.Number)}
	}
	parleyNoteLog(int32(state.LastIncludedIndex+1), unsafe.Pointer(unsafe.SliceData(cells)), int32(len(cells)))
	parleyNote(int32(role), int32(state.CurrentTerm), int32(state.VotedFor), int32(leader), int32(commitIndex))
}

func (*glue) Apply(index int, e Entry) string {
	return string(readInput(parleyApply(int32(index), int32(e.Client), int32(e.Number), e.Command)))
}

func (*glue) Answer(request Entry, result string) {
	parleyAnswer(int32(request.Client), int32(request.Number), result)
}

func (*glue) Refuse(request Entry, leader int) {
	parleyRefuse(int32(request.Client), int32(request.Number), int32(leader))
}

func (*glue) SaveMachine() string { return hex.EncodeToString(readInput(parleySave())) }

func (*glue) LoadMachine(snapshot string) {
	data, err := hex.DecodeString(snapshot)
	if err != nil {
		panic(err)
	}
	parleyLoad(string(data))
}

// readInput copies the bytes that Parley has prepared: the data of the current call, or the result of the last import.
func readInput(size int32) []byte {
	data := make([]byte, size)
	parleyRead(unsafe.Pointer(unsafe.SliceData(data)))
	return data
}

// These are the functions that Parley provides. Go passes a string to them as its address and its size.

//go:wasmimport parley read
func parleyRead(address unsafe.Pointer)

//go:wasmimport parley send
func parleySend(to, kind, term, flags int32, data string)

//go:wasmimport parley set_timer
func parleySetTimer(timer, microseconds int32)

//go:wasmimport parley append
func parleyAppend(data string)

//go:wasmimport parley replace
func parleyReplace(data string)

//go:wasmimport parley answer
func parleyAnswer(client, number int32, result string)

//go:wasmimport parley refuse
func parleyRefuse(client, number, leader int32)

//go:wasmimport parley apply
func parleyApply(index, client, number int32, command string) (size int32)

//go:wasmimport parley save
func parleySave() (size int32)

//go:wasmimport parley load
func parleyLoad(snapshot string)

//go:wasmimport parley note
func parleyNote(role, term, vote, leader, commit int32)

//go:wasmimport parley note_log
func parleyNoteLog(first int32, address unsafe.Pointer, count int32)
