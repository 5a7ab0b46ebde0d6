// Faulty is a plugin for tests. It has no consensus. Commands such as "panic" or "loop" make a node misbehave in that
// way. "observe" answers with the time, randomness and files that the node can see. Other commands go to the state machine.
package main

import (
	"crypto/rand"
	"os"
	"strconv"
	"time"
	"unsafe"
)

func main() {}

//go:wasmimport parley read
func read(address unsafe.Pointer)

//go:wasmimport parley send
func send(to, kind, term, flags, address, size uint32)

//go:wasmimport parley set_timer
func setTimer(timer uint32, microseconds int32)

//go:wasmimport parley answer
func answer(client, number uint32, address unsafe.Pointer, size uint32)

//go:wasmimport parley apply
func apply(index, client, number uint32, address unsafe.Pointer, size uint32) uint32

//go:wasmimport parley save
func save() uint32

//go:wasmimport parley load
func load(address unsafe.Pointer, size uint32)

//go:wasmexport parley_start
func start(id, nodes, seed, size uint32) {}

//go:wasmexport parley_message
func message(from, kind, term, flags, size uint32) {}

//go:wasmexport parley_timer
func timer(timer uint32) {}

var (
	requestCount uint32
	allocations  [][]byte
	snapshot     []byte
)

func readInput(size uint32) []byte {
	b := make([]byte, size)
	read(unsafe.Pointer(unsafe.SliceData(b)))
	return b
}

//go:wasmexport parley_request
func request(client, number, size uint32) {
	const mib = 1 << 20
	const kind, term, flags = 1, 0, 0 // of the messages that are sent

	requestCount++
	result := []byte("ok")
	switch command := readInput(size); string(command) {
	case "panic":
		result = allocations[requestCount] // out of range
	case "exit":
		os.Exit(7)
	case "loop":
		for {
		}
	case "copy":
		for a, b := make([]byte, 8*mib), make([]byte, 8*mib); ; {
			copy(a, b)
		}
	case "sleep":
		time.Sleep(time.Hour)
	case "grow":
		for {
			allocations = append(allocations, make([]byte, 4*mib))
		}
	case "flood":
		for {
			const timerID, microseconds = 0, 1
			setTimer(timerID, microseconds)
		}
	case "stranger":
		const unknownNode, address, dataSize = 99, 0, 0
		send(unknownNode, kind, term, flags, address, dataSize)
	case "outside":
		const receiver, addressOutsideMemory, dataSize = 2, 1 << 31, 8
		send(receiver, kind, term, flags, addressOutsideMemory, dataSize)
	case "observe":
		_, err := os.Open("/etc/passwd")
		println("observed", requestCount)
		now := time.Now().UTC().Format(time.RFC3339Nano)
		result = []byte(strconv.Itoa(int(requestCount)) + " " + now + " " + rand.Text() + " " + err.Error())
	case "save":
		snapshot = readInput(save())
	case "load":
		load(unsafe.Pointer(unsafe.SliceData(snapshot)), uint32(len(snapshot)))
	default:
		result = readInput(apply(requestCount, client, number, unsafe.Pointer(unsafe.SliceData(command)), size))
	}

	answer(client, number, unsafe.Pointer(unsafe.SliceData(result)), uint32(len(result)))
}
