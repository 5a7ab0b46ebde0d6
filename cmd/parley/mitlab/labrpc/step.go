//go:build wasip1 && go1.24

// Package labrpc runs a Raft for MIT 6.5840 as an engine. It takes the place of the course's package of the same name,
// and plays the roles of its network and its test service. It is compiled in the student's module, so it
// can import only the standard library.
//
//	step.go     the exports, and running goroutines until all are blocked
//	rpc.go      ClientEnd.Call, over Parley's messages
//	service.go  Start, the apply channel, snapshots and the persister
//	state.go    finds the log and the vote in the student's data
//	imports.go  the functions that Parley provides
package labrpc

import (
	"fmt"
	"log"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"time"
	"unsafe"
)

// The runtime has no API that tells whether all goroutines are blocked, or when the next one wakes.

//go:linkname processors runtime.allp
var processors []unsafe.Pointer

//go:linkname isRunQueueEmpty runtime.runqempty
func isRunQueueEmpty(processor unsafe.Pointer) bool

//go:linkname nextTimer runtime.timeSleepUntil
func nextTimer() time.Duration

//go:linkname clock runtime.nanotime
func clock() time.Duration

// usleep advances the clock by a millisecond, whatever its argument; see poll_oneoff in docs/plugins.md.
//
//go:linkname usleep runtime.usleep
func usleep(uint32)

const (
	// electionTimer stands for the student's election timeout, whose length is unknown. It has an effect only if a
	// script or the judge fires it early.
	electionTimer, electionTimeout = 0, 600 * time.Millisecond
	// wakeTimer expires when the next sleeping goroutine is due.
	wakeTimer = 2

	skipMax       = 5 * time.Second // the lab's limit for an election
	deadlockAfter = 5 * time.Second // more than two calls take to time out
	iterationsMax = 8000            // of one loop in one step
)

var (
	skipped                     time.Duration // how far the student's clock is ahead of the node's
	electionAt, wakeAt, askedAt time.Duration // on the node's clock; 0 if not set
	submittedAt                 time.Duration // when a request last got the lock; requests can starve GetState without a deadlock
	iterations                  = map[int]int{}
)

func init() { log.SetFlags(0) } // Events have their own times.

// now returns the time on the node's clock.
func now() time.Duration { return clock() - skipped }

//go:wasmexport parley_start
func onStart(id, nodes, _, size int32) {
	disk := readInput(size)
	parleyTraceOutput()
	skip(time.Duration(id+16*rand.Int32N(16)) * time.Millisecond) // Some solutions derive their timeouts from the time.
	go startService(id, nodes, disk)
	finishStep()
}

//go:wasmexport parley_message
func onMessage(from, kind, term, flags, size int32) {
	receive(from, kind, term, flags, readInput(size))
	finishStep()
}

//go:wasmexport parley_request
func onRequest(client, number, size int32) {
	go submit(command{client: client, number: number, text: string(readInput(size))})
	finishStep()
}

//go:wasmexport parley_timer
func onTimer(timer int32) {
	if timer == wakeTimer {
		wakeAt = 0
	} else {
		// To start an election, let time pass for this node alone until it sends something.
		isEarly := now() < electionAt-time.Millisecond
		lastCall := lastCallID
		end := clock() + skipMax
		for settle(); isEarly && lastCallID == lastCall && nextTimer() < end; settle() {
			clear(iterations)
			skip(nextTimer() - clock() + 1)
		}
		electionAt = 0
	}
	finishStep()
}

// skip advances the student's clock by at least d.
func skip(d time.Duration) {
	for ; d > 0; d -= time.Millisecond {
		usleep(1000)
		skipped += time.Millisecond
	}
}

// settle runs the other goroutines until all of them are blocked.
func settle() {
	for runtime.Gosched(); !isRunQueueEmpty(processors[0]); {
		runtime.Gosched()
	}
}

// finishStep lets the student's code react to an input, and reports the result to Parley.
func finishStep() {
	expireCalls()
	settle()
	if askedAt == 0 && peer != nil {
		askedAt = now()
		go func() { // GetState blocks if a sleeping goroutine holds the lock.
			state.observe(peer.GetState())
			askedAt = 0
		}()
		settle()
	}
	// Some solutions hold the lock while they wait for replies. Then their requests show their role.
	isNewCandidate := askedAt != 0 && state.campaignTerm > state.term
	if isNewCandidate {
		state.observe(int(state.campaignTerm), false)
	}
	if askedAt == 0 || isNewCandidate || state.actsAsLeader {
		state.report()
	}
	state.actsAsLeader = false
	if askedAt != 0 && now()-max(askedAt, submittedAt) >= deadlockAfter {
		fail("deadlock: GetState has not returned for %v. The goroutines are blocked here:\n%s", deadlockAfter, locations(true))
	}
	persister.flush()
	clear(iterations)
	setTimers()
}

func setTimers() {
	t := now()
	if state.isLeader && electionAt != 0 {
		electionAt = 0
		parleySetTimer(electionTimer, -1)
	} else if !state.isLeader && electionAt == 0 {
		electionAt = t + electionTimeout
		parleySetTimer(electionTimer, int32(electionTimeout.Microseconds()))
	}
	next := min(nextTimer()-skipped, t+deadlockAfter)
	if len(calls) > 0 {
		next = min(next, calls[0].deadline)
	}
	if wakeAt == 0 || next < wakeAt {
		// A real sleep ends a little late, and code like time.Since(start) > timeout relies on that.
		wakeAt = next
		parleySetTimer(wakeTimer, int32(max(next-t, 0).Microseconds())+1+rand.Int32N(200))
	}
}

// CountIteration is called in each iteration of the student's loops.
func CountIteration(loop int) {
	if iterations[loop]++; iterations[loop] > iterationsMax {
		fail("endless loop: %d iterations without waiting. A loop that polls must call time.Sleep.\n%s", iterationsMax, locations(false))
	}
}

// locations returns where this goroutine or all goroutines are in the student's code, one line for each place.
func locations(all bool) string {
	stacks := make([]byte, 1<<20)
	var lines []string
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, all)]), "\n\n") {
		_, status, _ := strings.Cut(stack, "[")
		status = status[:max(0, strings.IndexAny(status, ",]"))]
		stack, _, _ = strings.Cut(stack, "\ncreated by ")
		var places []string
		for line := range strings.Lines(stack) { // A frame's second line has a tab, the file and line, and an offset.
			place, _, _ := strings.Cut(strings.TrimSpace(line), " +")
			if line[0] == '\t' && strings.Contains(place, "/raft") && !strings.Contains(place, "parley_glue.go") {
				places = append(places, place)
			}
		}
		if line := status + " at " + strings.Join(places, ", from "); len(places) > 0 && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// fail crashes the node like a panic, but without a stack trace, which would show only this package.
func fail(format string, args ...any) { log.Fatal("fatal error: " + fmt.Sprintf(format, args...)) }
