package main

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/server/limit"
	"parley/server/visitor"
)

func requestFrom(address string) *http.Request { return &http.Request{RemoteAddr: address + ":1234"} }

// A visitor who asks for much gets only their share, a few requests at a time. Another visitor's requests are still
// answered.
func TestWork(t *testing.T) {
	w := newWorkLimiter(time.Second, visitor.ClientByConnection)
	now := time.Now()
	w.budget.Now = func() time.Time { return now }
	w.startMeasuring = alwaysMeasures(300 * time.Millisecond)
	const seats = 2
	queue := limit.NewQueue(seats)
	var done, refused, running, most atomic.Int32
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			wait := w.run(queue, requestFrom("192.0.2.1"), func() {
				if n := running.Add(1); n > most.Load() {
					most.Store(n)
				}
				running.Add(-1)
				done.Add(1)
			})
			if wait > 0 {
				refused.Add(1)
			}
		})
	}
	all.Wait()
	if n := int(done.Load()); n < 3 || n > 4+seats || n+int(refused.Load()) != 50 || most.Load() > seats {
		t.Errorf("%d requests were worked on, %d at a time, and %d were refused", n, most.Load(), refused.Load())
	}
	if wait := w.run(queue, requestFrom("192.0.2.2"), func() {}); wait > 0 {
		t.Errorf("another visitor waits %s", wait)
	}
	now = now.Add(time.Minute)
	if wait := w.run(queue, requestFrom("192.0.2.1"), func() {}); wait > 0 {
		t.Errorf("a minute later the first visitor waits %s", wait)
	}
}

func alwaysMeasures(used time.Duration) func() func() time.Duration {
	return func() func() time.Duration { return func() time.Duration { return used } }
}

func TestWorkThatPanicsIsCharged(t *testing.T) {
	w, queue := newWorkLimiter(time.Second, visitor.ClientByConnection), limit.NewQueue(1)
	w.startMeasuring = alwaysMeasures(time.Minute)
	func() {
		defer func() { _ = recover() }()
		w.run(queue, requestFrom("192.0.2.1"), func() { panic("a bug") })
	}()
	if wait := w.run(queue, requestFrom("192.0.2.1"), func() {}); wait == 0 {
		t.Error("the work was free")
	}
}

// Among waiting requests, the visitor who has used least is served first. A cancelled request is skipped.
func TestWorkWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkLimiter(time.Second, visitor.ClientByConnection)
		queue := limit.NewQueue(0)
		var order []string
		var all sync.WaitGroup
		for i, address := range []string{"1.0.0.1", "2.0.0.1", "3.0.0.1"} {
			w.budget.Spend(address, 3000-1000*i)
			all.Go(func() { w.run(queue, requestFrom(address), func() { order = append(order, address) }) })
			synctest.Wait()
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		if wait := w.run(queue, requestFrom("192.0.2.4").WithContext(ctx), func() { t.Error("a cancelled request was worked on") }); wait == 0 {
			t.Error("a cancelled request counts as done")
		}
		queue.Leave()
		all.Wait()
		if fmt.Sprint(order) != "[3.0.0.1 2.0.0.1 1.0.0.1]" {
			t.Errorf("the order was %v", order)
		}
		if !queue.Enter(nil, 0, ctx.Done()) || queue.Enter(nil, 0, ctx.Done()) {
			t.Error("afterwards, there is not exactly one free place")
		}
	})
}

// A class that has used a little waits for one piece of a stranger's work only. It does not help the stranger to ask for
// everything at once, or to take a new address each time.
func TestStrangersDoNotJumpTheQueue(t *testing.T) {
	for _, addresses := range []int{1, 10} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorkLimiter(5*time.Second, visitor.ClientByConnection)
			queue := limit.NewQueue(0)
			w.startMeasuring = alwaysMeasures(400 * time.Millisecond)
			const class = "192.0.2.1"
			w.budget.Spend(class, int(20*time.Millisecond/timePerToken))
			var order []string
			var all sync.WaitGroup
			ask := func(address string) {
				all.Go(func() { w.run(queue, requestFrom(address), func() { order = append(order, address) }) })
			}
			for i := range 10 {
				ask(fmt.Sprintf("[2001:db8:%d::1]", i%addresses))
			}
			ask(class)
			synctest.Wait()
			queue.Leave()
			all.Wait()
			if slices.Index(order, class) != 1 {
				t.Errorf("the order was %v", order)
			}
		})
	}
}

// More processors do not make more pictures at once than the memory allows.
func TestPicturesFitIntoTheMemory(t *testing.T) {
	for _, c := range []struct {
		processors int
		memory     int64
		want       int
	}{{1, math.MaxInt64, 1}, {6, math.MaxInt64, 3}, {64, math.MaxInt64, 4}, {8, 400 << 20, 1}, {8, 512 << 20, 2}, {8, 100 << 20, 1}} {
		if got := longWorkSlots(c.processors, c.memory); got != c.want {
			t.Errorf("%+v: %d slots", c, got)
		}
	}
}
