package limit

import (
	"math"
	"slices"
	"sync"
)

// Queue lets a few goroutines work at a time. The waiting goroutine that has used least goes first. So a light user
// waits for one piece of work only, however much others ask for. It is safe for concurrent use.
type Queue struct {
	mu      sync.Mutex
	free    int       // how many more can work now
	waiting []*waiter // empty unless free is 0
}

// waiter is a goroutine that waits in Enter.
type waiter struct {
	used func() int64
	turn chan struct{} // closed when it can work
}

// NewQueue returns a queue that lets n goroutines work at a time.
func NewQueue(n int) *Queue { return &Queue{free: n} }

// Enter waits until the caller can work. It returns false if cancel is closed before that. Otherwise the caller has to
// call Leave. The queue calls used whenever it chooses the next goroutine, so work that was done meanwhile counts. The
// smallest value goes first.
func (q *Queue) Enter(used func() int64, cancel <-chan struct{}) bool {
	q.mu.Lock()
	if q.free > 0 {
		q.free--
		q.mu.Unlock()
		return true
	}
	w := &waiter{used, make(chan struct{})}
	q.waiting = append(q.waiting, w)
	q.mu.Unlock()
	select {
	case <-w.turn:
		return true
	case <-cancel:
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiting, w)
	if i < 0 { // Leave has given it the turn meanwhile
		return true
	}
	q.waiting = slices.Delete(q.waiting, i, i+1)
	return false
}

// Leave lets the next goroutine work.
func (q *Queue) Leave() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) == 0 {
		q.free++
		return
	}
	next, least := 0, int64(math.MaxInt64)
	for i, w := range q.waiting {
		if used := w.used(); used < least {
			next, least = i, used
		}
	}
	close(q.waiting[next].turn)
	q.waiting = slices.Delete(q.waiting, next, next+1)
}
