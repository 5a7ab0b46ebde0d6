package main

import (
	"context"
	"net/http"
	"runtime"
	"time"

	"parley/server/cputime"
	"parley/server/limit"
	"parley/server/visitor"
)

// workLimiter limits the requests that need much of processor time: how many are worked on at the
// same time, and how much time each visitor gets in a minute. When requests have to wait, the visitor
// who has used least comes first, so a visitor with many requests does not slow others down.
type workLimiter struct {
	limit   visitor.Limit // its tokens are units of time
	client  func(*http.Request) string
	cpuTime func(f func()) time.Duration // calls f, and returns processor time that it took
	queue   *limit.Queue
}

const (
	// workUnit is the processor time of one token.
	workUnit = 100 * time.Microsecond
	// workWaitMax is how long a request waits for others.
	workWaitMax = 10 * time.Second
	// workMax is the largest number of requests that are worked on at once. It bounds the memory that they use.
	workMax = 4
)

// newWorkLimiter returns a limiter that gives each visitor share of processor time per minute, and all
// visitors together at most half of the processors. The function client names the sender of a request.
func newWorkLimiter(share time.Duration, client func(*http.Request) string) *workLimiter {
	return &workLimiter{
		limit:  visitor.Limit{Burst: int(share / workUnit), Every: time.Minute * workUnit / share},
		client: client, cpuTime: cputime.Measure, queue: limit.NewQueue(min(max(runtime.GOMAXPROCS(0)/2, 1), workMax)),
	}
}

// do calls f for a request, or returns how long its visitor has to wait before the next try.
func (w *workLimiter) do(r *http.Request, f func()) (wait time.Duration) {
	client := w.client(r)
	if wait := w.limit.Take(client); wait > 0 {
		return wait
	}
	waiting, cancel := context.WithTimeout(r.Context(), workWaitMax)
	defer cancel()
	if !w.queue.Enter(w.limit.Used(client), waiting.Done()) {
		return workWaitMax
	}
	defer w.queue.Leave()
	if wait := w.limit.Take(client); wait > 0 { // other requests of this visitor came first
		return wait
	}
	w.limit.Spend(client, int(w.cpuTime(f)/workUnit))
	return 0
}

// doIfAffordable calls f for a request without waiting for a turn, unless its visitor has no time left. f must be short.
func (w *workLimiter) doIfAffordable(r *http.Request, f func()) {
	if client := w.client(r); w.limit.Take(client) == 0 {
		w.limit.Spend(client, int(w.cpuTime(f)/workUnit))
	}
}
