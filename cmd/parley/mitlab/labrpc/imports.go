//go:build wasip1 && go1.24

package labrpc

import "unsafe"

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

//go:wasmimport parley trace_output
func parleyTraceOutput()
