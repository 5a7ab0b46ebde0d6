//go:build js

package main

import (
	"fmt"
	"net/http"
	"strconv"
	"syscall/js"
	"time"

	"github.com/syumai/workers/cloudflare"

	"parley/server/internal/client"
	"parley/server/roomhttp"
)

// rateLimit is a client.Limiter that uses a rate-limit binding of Cloudflare. wrangler.jsonc has the numbers.
// Cloudflare counts in the data center near the client, so all instances in that data center share the limit.
type rateLimit struct{ binding string }

// retryAfter is how long a client that has reached the limit should wait: the longest period of a binding.
const retryAfter = time.Minute

// runLimited calls f if the limit allows it; see links.Work. It counts requests, because a Worker cannot measure its
// processor time.
func (l rateLimit) runLimited(r *http.Request, f func()) (wait time.Duration) {
	if wait = l.Take(client.ByConnection(r)); wait == 0 {
		f()
	}
	return wait
}

// Take counts one use by a client. If the binding fails, the use is allowed.
func (l rateLimit) Take(client string) (wait time.Duration) {
	limiter := cloudflare.GetBinding(l.binding)
	if !limiter.Truthy() {
		return 0
	}
	allowed := make(chan bool, 1)
	onResult := js.FuncOf(func(_ js.Value, args []js.Value) any {
		allowed <- args[0].Get("success").Bool()
		return nil
	})
	defer onResult.Release()
	onError := js.FuncOf(func(js.Value, []js.Value) any {
		allowed <- true
		return nil
	})
	defer onError.Release()
	limiter.Call("limit", map[string]any{"key": client}).Call("then", onResult, onError)
	if <-allowed {
		return 0
	}
	return retryAfter
}

// guessLimit is a roomhttp.GuessLimiter with a Durable Object for each client, because a rate-limit binding has no refunds.
type guessLimit struct{ objects durableRooms }

// Reserve counts one guess by a client; see roomhttp.GuessLimiter.
func (l guessLimit) Reserve(client string) (wait time.Duration, err error) { return l.add(client, 1) }

// Refund undoes one successful Reserve.
func (l guessLimit) Refund(client string) {
	if _, err := l.add(client, -1); err != nil {
		logError(fmt.Errorf("refund a guess: %w", err))
	}
}

func (l guessLimit) add(client string, count int) (wait time.Duration, err error) {
	body := fmt.Appendf(nil, `{"count":%d,"burst":%d,"intervalMs":%d}`, count, roomhttp.GuessBurst, roomhttp.GuessInterval.Milliseconds())
	_, text, err := l.objects.callObject("guesses "+client, http.MethodPost, "guesses", body)
	if err != nil {
		return 0, err
	}
	waitMs, err := strconv.Atoi(text)
	return time.Duration(waitMs) * time.Millisecond, err
}
