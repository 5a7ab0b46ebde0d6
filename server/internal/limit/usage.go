package limit

import "sync"

// Usage counts how much of a resource each visitor holds. The zero value is ready to use. It is safe for concurrent use.
type Usage struct {
	mu        sync.Mutex
	byVisitor map[Visitor]int
	total     int
}

// Of returns how much a visitor holds.
func (u *Usage) Of(v Visitor) int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.byVisitor[v]
}

// Total returns how much all visitors hold together.
func (u *Usage) Total() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.total
}

// Add adds n, which may be negative, to what a visitor holds.
func (u *Usage) Add(v Visitor, n int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.add(v, n)
}

// TryAdd adds n unless that would exceed the cap for one visitor or the cap for all. It reports whether it did.
func (u *Usage) TryAdd(v Visitor, n, visitorMax, totalMax int) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byVisitor[v]+n > visitorMax || u.total+n > totalMax {
		return false
	}
	u.add(v, n)
	return true
}

func (u *Usage) add(v Visitor, n int) {
	if u.byVisitor == nil {
		u.byVisitor = map[Visitor]int{}
	}
	u.total += n
	if u.byVisitor[v] += n; u.byVisitor[v] == 0 {
		delete(u.byVisitor, v)
	}
}
