package server

import (
	"context"
	"net/http"
	"time"

	"golang.org/x/sync/semaphore"

	"parley/server/internal/client"
	"parley/server/links"
)

// workLimiter limits the requests that need much processor time: how many run at once, and for how long those of one
// client may run in a minute.
type workLimiter struct {
	budget   client.Limit // of each client, in tokens of timePerToken
	clientOf func(*http.Request) string
}

const (
	// workTimePerMinute is the budget of a client.
	workTimePerMinute = 10 * time.Second
	// timePerToken is the time that one token pays for.
	timePerToken = 100 * time.Microsecond
	// workWaitMax is how long a request waits for a slot. It outlasts the whole budget of another client.
	workWaitMax = 2 * workTimePerMinute
)

// longWorkSlots returns how many pictures and files are made at once. They get half of the processors. Each can hold
// about 50 MiB, so there are at most four, and fewer in a program with little memory.
func longWorkSlots(processors int, memoryBytes int64) int {
	const slotsMax, memoryPerSlot = 4, 256 << 20
	return max(1, min(processors/2, int(min(memoryBytes/memoryPerSlot, slotsMax))))
}

// newWorkLimiter returns a limiter that identifies the sender of a request with clientOf.
func newWorkLimiter(clientOf func(*http.Request) string) *workLimiter {
	return &workLimiter{
		budget:   client.Limit{Burst: int(workTimePerMinute / timePerToken), Every: time.Minute / workTimePerMinute * timePerToken},
		clientOf: clientOf,
	}
}

// withSlots returns a links.Work with a semaphore of its own, which lets n requests run at once.
func (w *workLimiter) withSlots(n int) links.Work {
	slots := semaphore.NewWeighted(int64(n))
	return func(r *http.Request, f func()) (wait time.Duration) {
		client := w.clientOf(r)
		if wait := w.budget.Take(client); wait > 0 {
			return wait
		}
		ctx, cancel := context.WithTimeout(r.Context(), workWaitMax)
		defer cancel()
		if slots.Acquire(ctx, 1) != nil {
			return workWaitMax
		}
		defer slots.Release(1)
		if wait := w.budget.Take(client); wait > 0 { // other requests of this client have used up the budget meanwhile
			return wait
		}
		start := time.Now()
		defer func() { w.budget.Spend(client, int(time.Since(start)/timePerToken)) }() // also if f panics
		f()
		return 0
	}
}
