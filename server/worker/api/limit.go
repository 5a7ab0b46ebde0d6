//go:build js

package main

import (
	"net/http"
	"syscall/js"
	"time"

	"github.com/syumai/workers/cloudflare"

	"parley/server/limit"
	"parley/server/visitor"
)

// rateLimit is a visitor.Limiter that uses a binding for rate limits. wrangler.jsonc has the numbers.
// Cloudflare counts near the visitor, so the limit holds for all instances there.
type rateLimit struct{ binding string }

// limitWait is how long a visitor who has reached the limit should wait: the longest period of a
// binding.
const limitWait = time.Minute

// Take counts one use, for the client and for the networks around it. If the binding fails, it allows the use.
func (l rateLimit) Take(client string) (wait time.Duration) {
	for _, key := range limit.VisitorOf(client).Keys() {
		if wait = l.take(key); wait > 0 {
			break
		}
	}
	return wait
}

// work is a links.Config.Work. It counts requests, because a Worker cannot measure its own time.
func (l rateLimit) work(r *http.Request, f func()) (wait time.Duration) {
	if wait = l.Take(visitor.ByConnection(r)); wait == 0 {
		f()
	}
	return wait
}

// take counts one use of the counter with this key.
func (l rateLimit) take(key string) time.Duration {
	b := cloudflare.GetBinding(l.binding)
	if !b.Truthy() {
		return 0
	}
	allowed := make(chan bool, 1)
	done := js.FuncOf(func(_ js.Value, args []js.Value) any {
		allowed <- args[0].Get("success").Bool()
		return nil
	})
	defer done.Release()
	failed := js.FuncOf(func(js.Value, []js.Value) any {
		allowed <- true
		return nil
	})
	defer failed.Release()
	b.Call("limit", map[string]any{"key": key}).Call("then", done, failed)
	if <-allowed {
		return 0
	}
	return limitWait
}
