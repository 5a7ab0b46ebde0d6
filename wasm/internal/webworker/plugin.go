//go:build js

package webworker

import (
	"errors"
	"syscall/js"
	"unsafe"

	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
)

// browserRuntime runs plugins (engines that a visitor supplies as a file) with the WebAssembly of the browser,
// through web/static/worker/plugins.js.
//
// A call through syscall/js takes several microseconds, and a step of an engine makes dozens of calls. So everything
// that happens during a step is an import or export of this program.
type browserRuntime struct{}

func pluginsScript() js.Value { return js.Global().Get("parleyPlugins") }

// findFile returns the file of a plugin that the page has given to its workers, or nil.
func findFile(digest uint64) (plugin.Runtime, []byte) {
	file := pluginsScript().Call("file", scenario.FormatFileDigest(digest))
	if file.IsNull() {
		return nil, nil
	}
	return browserRuntime{}, BytesOf(file)
}

// lastError returns the last exception that plugins.js has caught.
func lastError() error { return errors.New(pluginsScript().Get("error").String()) }

func (browserRuntime) Compile(binary []byte, _ []plugin.Import) (plugin.Program, error) {
	module := pluginsScript().Call("compile", ArrayOf(binary))
	if module.IsNull() {
		return nil, lastError()
	}
	return program{module}, nil
}

type program struct{ module js.Value }

func (p program) Instantiate(host plugin.Host) (plugin.Instance, error) {
	id := int32(pluginsScript().Call("instantiate", p.module).Int())
	if id == 0 {
		return nil, lastError()
	}
	return &instance{id, host}, nil
}

type instance struct {
	id   int32 // the number of the instance in plugins.js
	host plugin.Host
}

// Calls of engines are never nested, so all instances can share these variables.
var (
	runningInstance *instance
	argumentBuffer  [16]uint32
)

func (x *instance) Call(name string, args ...uint32) error {
	runningInstance = x
	if !pluginCall(x.id, name, unsafe.Pointer(&argumentBuffer), int32(copy(argumentBuffer[:], args))) {
		return lastError()
	}
	return nil
}

// handleImport runs when an engine calls one of its imports. plugins.js has written the arguments into argumentBuffer.
//
//lint:ignore U1000 The script calls it.
//go:wasmexport answer
func handleImport(importIndex, argCount int32) uint32 {
	return runningInstance.host(int(importIndex), argumentBuffer[:argCount])
}

func (x *instance) Read(address uint32, b []byte) bool {
	return pluginRead(x.id, address, unsafe.Pointer(unsafe.SliceData(b)), uint32(len(b)))
}

func (x *instance) Write(address uint32, b []byte) bool {
	return pluginWrite(x.id, address, unsafe.Pointer(unsafe.SliceData(b)), uint32(len(b)))
}

func (x *instance) Fuel() int32        { return pluginFuel(x.id) }
func (x *instance) SetFuel(fuel int32) { pluginSetFuel(x.id, fuel) }
func (x *instance) Close()             { pluginClose(x.id) }

//go:wasmimport plugins call
func pluginCall(id int32, name string, args unsafe.Pointer, count int32) bool

//go:wasmimport plugins read
func pluginRead(id int32, address uint32, to unsafe.Pointer, size uint32) bool

//go:wasmimport plugins write
func pluginWrite(id int32, address uint32, from unsafe.Pointer, size uint32) bool

//go:wasmimport plugins fuel
func pluginFuel(id int32) int32

//go:wasmimport plugins setFuel
func pluginSetFuel(id, fuel int32)

//go:wasmimport plugins close
func pluginClose(id int32)
