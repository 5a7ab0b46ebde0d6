// Faulty is an own engine for tests. It has no consensus. A node makes the mistake that a client's command names, and
// gives other commands to the state machine. "observe" answers with the time, randomness and files that it can see.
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
	requests uint32
	kept     [][]byte
	snapshot []byte
)

func input(size uint32) []byte {
	b := make([]byte, size)
	read(unsafe.Pointer(unsafe.SliceData(b)))
	return b
}

//go:wasmexport parley_request
func request(client, number, size uint32) {
	requests++
	result := []byte("ok")
	switch command := input(size); string(command) {
	case "panic":
		result = kept[requests]
	case "exit":
		os.Exit(7)
	case "loop":
		for {
		}
	case "copy":
		for a, b := make([]byte, 8<<20), make([]byte, 8<<20); ; {
			copy(a, b)
		}
	case "sleep":
		time.Sleep(time.Hour)
	case "grow":
		for {
			kept = append(kept, make([]byte, 4<<20))
		}
	case "flood":
		for {
			setTimer(0, 1)
		}
	case "stranger":
		send(99, 1, 0, 0, 0, 0)
	case "outside":
		send(2, 1, 0, 0, 1<<31, 8)
	case "observe":
		_, err := os.Open("/etc/passwd")
		println("observed", requests)
		result = []byte(strconv.Itoa(int(requests)) + " " + time.Now().UTC().Format(time.RFC3339Nano) + " " + rand.Text() + " " + err.Error())
	case "save":
		snapshot = input(save())
	case "load":
		load(unsafe.Pointer(unsafe.SliceData(snapshot)), uint32(len(snapshot)))
	default:
		result = input(apply(requests, client, number, unsafe.Pointer(unsafe.SliceData(command)), size))
	}
	answer(client, number, unsafe.Pointer(unsafe.SliceData(result)), uint32(len(result)))
}
