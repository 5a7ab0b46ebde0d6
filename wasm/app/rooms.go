//go:build js

package main

import (
	"errors"
	"syscall/js"

	"parley/consensus"
	"parley/live/frame"
	"parley/live/tab"
	"parley/wasm/app/live"
	"parley/wasm/internal/webworker"
)

// platform implements tab.Platform with web/static/room.js.
type platform struct{ script js.Value }

// loadRoomScript loads room.js. The script's callbacks go through the queue, so that they run one after another.
func loadRoomScript(w *live.Worker, queue chan<- func()) (tab.Platform, error) {
	// newCallback returns a callback that calls prepare at once, to copy the arguments, and queues the returned function.
	newCallback := func(prepare func(args []js.Value) func()) js.Func {
		return js.FuncOf(func(_ js.Value, args []js.Value) any {
			queue <- prepare(args)
			return nil
		})
	}
	uint32Of := func(v js.Value) uint32 { return uint32(v.Int()) }

	script := js.Global().Call("parleyRoom", map[string]any{
		"opened": newCallback(func(args []js.Value) func() {
			socket := uint32Of(args[0])
			return func() { w.Tab().SocketOpened(socket) }
		}),
		"closed": newCallback(func(args []js.Value) func() {
			socket := uint32Of(args[0])
			code := args[1].Int()
			why := args[2].String()
			return func() { w.Tab().SocketClosed(socket, code, why) }
		}),
		"received": newCallback(func(args []js.Value) func() {
			socket, b := uint32Of(args[0]), webworker.BytesOf(args[1])
			return func() { w.Tab().ReceivedBinary(socket, b) }
		}),
		"said": newCallback(func(args []js.Value) func() {
			socket, text := uint32Of(args[0]), args[1].String()
			return func() { w.Tab().ReceivedText(socket, text) }
		}),
		"wake":    newCallback(func([]js.Value) func() { return w.Tab().Wake }),
		"offline": newCallback(func([]js.Value) func() { return w.Tab().NetworkLost }),
		"online":  newCallback(func([]js.Value) func() { return w.Tab().NetworkRestored }),
	})

	if script.IsNull() {
		return nil, errors.New("the code for live rooms could not be loaded: check your connection and try again")
	}
	return &platform{script}, nil
}

func (p *platform) Connect(socket uint32, address string) { p.script.Call("connect", socket, address) }
func (p *platform) Send(b []byte)                         { p.script.Call("send", webworker.ArrayOf(b)) }
func (p *platform) Ping()                                 { p.script.Call("send", frame.Ping) }
func (p *platform) Close(code int)                        { p.script.Call("close", code) }
func (p *platform) SetAlarm(delay int)                    { p.script.Call("alarm", delay) }
func (p *platform) Report(why string)                     { p.script.Call("report", why) }

// RandomBits returns 64 random bits. The script draws 16 bits at a time.
func (p *platform) RandomBits() (n uint64) {
	for range 4 {
		n = n<<16 | uint64(p.script.Call("draw").Int())
	}
	return consensus.Mix(n)
}
