//go:build js

package main

import (
	"errors"
	"syscall/js"
	"unsafe"

	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
)

// browserRuntime runs own engines (engines that a visitor supplies as a file) with the WebAssembly of the browser,
// through web/static/worker/guests.js.
//
// A call through syscall/js takes several microseconds, and a step of an engine makes dozens of calls. So everything
// that happens during a step is an import or export of this program.
type browserRuntime struct{}

func guestsScript() js.Value { return js.Global().Get("parleyGuests") }

// findFile returns the file of an own engine that the page has given to its workers, or nil.
func findFile(digest uint64) (plugin.Runtime, []byte) {
	file := guestsScript().Call("file", scenario.FormatFileDigest(digest))
	if file.IsNull() {
		return nil, nil
	}
	return browserRuntime{}, bytesOf(file)
}

// lastError returns the last exception that guests.js has caught.
func lastError() error { return errors.New(guestsScript().Get("error").String()) }

func (browserRuntime) Compile(binary []byte, _ []plugin.Import) (plugin.Program, error) {
	module := guestsScript().Call("compile", arrayOf(binary))
	if module.IsNull() {
		return nil, lastError()
	}
	return program{module}, nil
}

type program struct{ module js.Value }

func (p program) Instantiate(host plugin.Host) (plugin.Instance, error) {
	id := int32(guestsScript().Call("instantiate", p.module).Int())
	if id == 0 {
		return nil, lastError()
	}
	return &instance{id, host}, nil
}

type instance struct {
	id   int32 // the number of the instance in guests.js
	host plugin.Host
}

// Calls of engines are never nested, so all instances can share these variables.
var (
	runningInstance *instance
	argumentBuffer  [16]uint32
)

func (x *instance) Call(name string, args ...uint32) error {
	runningInstance = x
	if !guestCall(x.id, name, unsafe.Pointer(&argumentBuffer), int32(copy(argumentBuffer[:], args))) {
		return lastError()
	}
	return nil
}

// handleImport runs when an engine calls one of its imports. guests.js has written the arguments into argumentBuffer.
//
//lint:ignore U1000 The script calls it.
//go:wasmexport answer
func handleImport(importIndex, argCount int32) uint32 {
	return runningInstance.host(int(importIndex), argumentBuffer[:argCount])
}

func (x *instance) Read(address uint32, b []byte) bool {
	return guestRead(x.id, address, unsafe.Pointer(unsafe.SliceData(b)), uint32(len(b)))
}

func (x *instance) Write(address uint32, b []byte) bool {
	return guestWrite(x.id, address, unsafe.Pointer(unsafe.SliceData(b)), uint32(len(b)))
}

func (x *instance) Fuel() int32        { return guestFuel(x.id) }
func (x *instance) SetFuel(fuel int32) { guestSetFuel(x.id, fuel) }
func (x *instance) Close()             { guestClose(x.id) }

//go:wasmimport guests call
func guestCall(id int32, name string, args unsafe.Pointer, count int32) bool

//go:wasmimport guests read
func guestRead(id int32, address uint32, to unsafe.Pointer, size uint32) bool

//go:wasmimport guests write
func guestWrite(id int32, address uint32, from unsafe.Pointer, size uint32) bool

//go:wasmimport guests fuel
func guestFuel(id int32) int32

//go:wasmimport guests setFuel
func guestSetFuel(id, fuel int32)

//go:wasmimport guests close
func guestClose(id int32)
