package main

import (
	"context"
	"net/http"
	"time"

	"parley/server/cputime"
	"parley/server/limit"
	"parley/server/links"
	"parley/server/visitor"
)

// workLimiter limits the requests that need much processor time: how many are worked on at the
// same time, and how much time each visitor gets in a minute. When requests have to wait, the visitor who
// has used the least time comes first, so a visitor with many requests does not slow others down.
type workLimiter struct {
	budget         visitor.Limit // of each visitor, in tokens of timePerToken
	visitorOf      func(*http.Request) string
	startMeasuring func() (stop func() time.Duration) // measures the processor time of the calling goroutine
}

const (
	// timePerToken is the processor time that one token pays for.
	timePerToken = 100 * time.Microsecond
	// workWaitMax is how long a request waits for others.
	workWaitMax = 10 * time.Second
)

// longWorkSlots returns how many pictures and files are made at once. They get half of the processors. Each can hold
// about 50 MiB, so there are at most four, and fewer in a program with little memory.
func longWorkSlots(processors int, memoryBytes int64) int {
	const slotsMax, memoryPerSlot = 4, 256 << 20
	return max(1, min(processors/2, int(min(memoryBytes/memoryPerSlot, slotsMax))))
}

// newWorkLimiter returns a limiter that gives each visitor timePerMinute of processor time. visitorOf identifies the
// sender of a request.
func newWorkLimiter(timePerMinute time.Duration, visitorOf func(*http.Request) string) *workLimiter {
	return &workLimiter{
		budget: visitor.Limit{
			Burst: int(timePerMinute / timePerToken),
			Every: time.Minute * timePerToken / timePerMinute,
		},
		visitorOf:      visitorOf,
		startMeasuring: func() func() time.Duration { return cputime.Start().Stop },
	}
}

// withSlots returns a links.Work with a queue of its own, in which this many requests are worked on at once.
func (w *workLimiter) withSlots(slots int) links.Work {
	queue := limit.NewQueue(slots)
	return func(r *http.Request, f func()) time.Duration { return w.run(queue, r, f) }
}

// run calls f for a request when the queue admits it, or returns how long its visitor has to wait before the next try.
func (w *workLimiter) run(queue *limit.Queue, r *http.Request, f func()) (wait time.Duration) {
	client := w.visitorOf(r)
	if wait := w.budget.Take(client); wait > 0 {
		return wait
	}
	waitCtx, cancel := context.WithTimeout(r.Context(), workWaitMax)
	defer cancel()
	const rank = 0 // only the time that the visitor has used decides the order
	if !queue.Enter(w.budget.RefillTimeFunc(client), rank, waitCtx.Done()) {
		return workWaitMax
	}
	defer queue.Leave()
	if wait := w.budget.Take(client); wait > 0 { // other requests of this visitor have used up the budget meanwhile
		return wait
	}
	stopMeasuring := w.startMeasuring()
	defer func() { w.budget.Spend(client, int(stopMeasuring()/timePerToken)) }() // also if f panics
	f()
	return 0
}
