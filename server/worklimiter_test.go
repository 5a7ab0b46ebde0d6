package server

import (
	"math"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/server/internal/client"
)

func requestFrom(address string) *http.Request { return &http.Request{RemoteAddr: address + ":1234"} }

// A client that asks for much gets only its budget, a few requests at a time. Another client waits for that, and is
// served.
func TestWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slots = 2
		work := newWorkLimiter(client.ByConnection).withSlots(slots)
		var done, running atomic.Int32
		var all sync.WaitGroup
		for range 200 {
			all.Go(func() {
				work(requestFrom("192.0.2.1"), func() {
					if running.Add(1) > slots {
						t.Error("too many requests run at once")
					}
					time.Sleep(time.Second)
					running.Add(-1)
					done.Add(1)
				})
			})
		}
		synctest.Wait()
		if wait := work(requestFrom("192.0.2.2"), func() {}); wait > 0 {
			t.Errorf("another visitor is refused for %s", wait)
		}
		all.Wait()
		if done.Load() < 10 || done.Load() > 10+2*slots {
			t.Errorf("%d requests of a second each were served", done.Load())
		}
		time.Sleep(time.Minute)
		if wait := work(requestFrom("192.0.2.1"), func() {}); wait > 0 {
			t.Errorf("a minute later the first visitor is refused for %s", wait)
		}
	})
}

func TestWorkThatPanicsIsCharged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		work := newWorkLimiter(client.ByConnection).withSlots(1)
		func() {
			defer func() { _ = recover() }()
			work(requestFrom("192.0.2.1"), func() { time.Sleep(time.Minute); panic("a bug") })
		}()
		if work(requestFrom("192.0.2.1"), func() {}) == 0 || work(requestFrom("192.0.2.2"), func() {}) > 0 {
			t.Error("the work was free, or its slot is still taken")
		}
	})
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
