package limit

import (
	"cmp"
	"slices"
	"sync"
)

// Queue lets a few goroutines work at a time. The waiter with the lowest usage goes first. So a light user
// waits for at most one job, no matter how many jobs others submit. It is safe for concurrent use.
type Queue struct {
	mu        sync.Mutex
	freeSlots int
	waiters   []*waiter // empty unless freeSlots is 0
}

// waiter is a goroutine that waits in Enter.
type waiter struct {
	usage    func() int64
	rank     int64         // breaks ties between equal usages; the lowest goes first
	admitted chan struct{} // closed when it can work
}

// NewQueue returns a queue that lets this many goroutines work at a time.
func NewQueue(slots int) *Queue { return &Queue{freeSlots: slots} }

// Enter waits until the caller can work. It returns false if cancel is closed before that. Otherwise the caller has to
// call Leave. The queue calls usage whenever it chooses the next goroutine, so work that was done meanwhile counts.
// Among waiters with the same usage, the lowest rank goes first, and then the one that came first.
func (q *Queue) Enter(usage func() int64, rank int64, cancel <-chan struct{}) bool {
	q.mu.Lock()
	if q.freeSlots > 0 {
		q.freeSlots--
		q.mu.Unlock()
		return true
	}
	w := &waiter{usage, rank, make(chan struct{})}
	q.waiters = append(q.waiters, w)
	q.mu.Unlock()
	select {
	case <-w.admitted:
		return true
	case <-cancel:
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiters, w)
	if i < 0 { // Leave has admitted this waiter meanwhile
		return true
	}
	q.waiters = slices.Delete(q.waiters, i, i+1)
	return false
}

// Leave lets the next goroutine work.
func (q *Queue) Leave() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiters) == 0 {
		q.freeSlots++
		return
	}
	next, leastUsage := 0, int64(0)
	for i, w := range q.waiters {
		usage := w.usage()
		if i == 0 || cmp.Or(cmp.Compare(usage, leastUsage), cmp.Compare(w.rank, q.waiters[next].rank)) < 0 {
			next, leastUsage = i, usage
		}
	}
	close(q.waiters[next].admitted)
	q.waiters = slices.Delete(q.waiters, next, next+1)
}
