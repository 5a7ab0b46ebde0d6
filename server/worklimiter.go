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

// workLimiter limits the requests that need much processor time: how many are worked on at the
// same time, and how much time each visitor gets in a minute. When requests have to wait, the visitor who
// has used the least time comes first, so a visitor with many requests does not slow others down.
type workLimiter struct {
	budget         visitor.Limit // of each visitor, in tokens of timePerToken
	visitorOf      func(*http.Request) string
	measureCPUTime func(f func()) time.Duration // calls f, and returns the processor time that it took
	queue          *limit.Queue
}

const (
	// timePerToken is the processor time that one token pays for.
	timePerToken = 100 * time.Microsecond
	// workWaitMax is how long a request waits for others.
	workWaitMax = 10 * time.Second
	// parallelWorkMax is the largest number of requests that are worked on at once. It bounds the memory that they use.
	parallelWorkMax = 4
)

// newWorkLimiter returns a limiter that gives each visitor timePerMinute of processor time, and all visitors together
// at most half of the processors. visitorOf identifies the sender of a request.
func newWorkLimiter(timePerMinute time.Duration, visitorOf func(*http.Request) string) *workLimiter {
	halfOfProcessors := max(runtime.GOMAXPROCS(0)/2, 1)
	return &workLimiter{
		budget: visitor.Limit{
			Burst: int(timePerMinute / timePerToken),
			Every: time.Minute * timePerToken / timePerMinute,
		},
		visitorOf:      visitorOf,
		measureCPUTime: cputime.Measure,
		queue:          limit.NewQueue(min(halfOfProcessors, parallelWorkMax)),
	}
}

// run calls f for a request, or returns how long its visitor has to wait before the next try.
func (w *workLimiter) run(r *http.Request, f func()) (wait time.Duration) {
	client := w.visitorOf(r)
	if wait := w.budget.Take(client); wait > 0 {
		return wait
	}
	waitCtx, cancel := context.WithTimeout(r.Context(), workWaitMax)
	defer cancel()
	if !w.queue.Enter(w.budget.RefillTimeFunc(client), 0, waitCtx.Done()) {
		return workWaitMax
	}
	defer w.queue.Leave()
	if wait := w.budget.Take(client); wait > 0 { // other requests of this visitor came first
		return wait
	}
	w.budget.Spend(client, int(w.measureCPUTime(f)/timePerToken))
	return 0
}

// runIfAffordable calls f for a request without waiting for a turn, unless its visitor has no time left. f must be short.
func (w *workLimiter) runIfAffordable(r *http.Request, f func()) {
	client := w.visitorOf(r)
	if wait := w.budget.Take(client); wait == 0 {
		w.budget.Spend(client, int(w.measureCPUTime(f)/timePerToken))
	}
}
