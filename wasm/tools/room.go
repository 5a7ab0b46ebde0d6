//go:build js

package main

import (
	"syscall/js"
	"time"

	"parley/internal/phrase"
	"parley/live/frame"
	"parley/live/room"
	"parley/wasm/internal/webworker"
)

// hostRoom creates a local room, for which web/static/host.js takes the place of a relay. Nothing is stored, because the
// room ends with its worker. The arguments are the room's ID, its script and an object with these functions:
//
//	send(peer, message)        sends a Uint8Array or a string
//	close(peer, code, reason)  closes a connection
//	alarm(ms)                  replaces the timer that calls tick; a negative delay clears it
//	end()                      reports that the room is over
//
// It returns {why} if the script is refused. Otherwise it returns the owners' key, and the functions
// connect(peer), receive(peer, message), disconnect(peer, code) and tick().
func hostRoom(args []js.Value) any {
	id := args[0].String()
	script := args[1].String()
	host := args[2]
	start := time.Now()

	now := func() room.RealTime { return room.RealTime(time.Since(start)) }
	config := room.Config{Clock: now, Limits: room.DefaultLimits()}
	key := room.NewToken()
	r, err := room.New(config, id, script, key, now())
	if err != nil {
		return object{"why": phrase.Of(err)}
	}

	flush := func() {
		for outs := r.TakeOuts(); len(outs) > 0; outs = r.TakeOuts() {
			for _, out := range outs {
				if out.Frame != nil {
					host.Call("send", uint32(out.Peer), webworker.ArrayOf(out.Frame))
				}
				if out.ReportDrained { // a channel has no send buffer to wait for
					r.Drained(now(), out.Peer)
				}
				if out.Close != 0 {
					host.Call("close", uint32(out.Peer), out.Close, out.CloseReason)
				}
			}
		}

		delay := room.RealTime(-1)
		if r.IsOver(now()) {
			host.Call("end")
		} else if at, ok := r.NextTickTime(); ok {
			delay = max(at-now()+room.Millisecond-1, 0) / room.Millisecond
		}
		host.Call("alarm", int64(delay))
	}

	handler := func(handle func(args []js.Value)) js.Func {
		return js.FuncOf(func(_ js.Value, args []js.Value) any {
			handle(args)
			flush()
			return nil
		})
	}

	flush()
	return object{
		"key":     key,
		"connect": handler(func(args []js.Value) { r.Connect(now(), room.Peer(args[0].Int()), 0 /* no address */) }),
		"receive": handler(func(args []js.Value) {
			if peer := room.Peer(args[0].Int()); args[1].Type() == js.TypeString {
				host.Call("send", args[0], frame.Pong)
				r.Pinged(now(), peer, now())
			} else {
				r.Receive(now(), peer, webworker.BytesOf(args[1]))
			}
		}),
		"disconnect": handler(func(args []js.Value) { r.Disconnect(now(), room.Peer(args[0].Int()), room.EndingOf(args[1].Int())) }),
		"tick":       handler(func([]js.Value) { r.Tick(now()) }),
	}
}
