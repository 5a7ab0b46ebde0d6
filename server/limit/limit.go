// Package limit has rate limits, and finds the visitor who uses the largest share of a scarce resource. The HTTP
// handlers, the relay and the rooms all use it. It reads no clock: callers pass times as nanoseconds since a moment that
// they choose, and these times must never decrease.
//
//	limit.go    rates: a Bucket for one user of a resource, and a Table with buckets for many visitors
//	network.go  visitors, and the networks around them
//	share.go    how much of a resource each visitor uses
//	queue.go    which goroutine works next when processors are scarce
package limit

import "maps"

// Rate allows Burst tokens at once, and then one token in each interval.
type Rate struct {
	Burst int
	Every int64 // the interval in nanoseconds
}

// PerSecond returns a rate of n tokens a second. n must be positive.
func PerSecond(n, burst int) Rate { return Rate{Burst: burst, Every: 1_000_000_000 / int64(n)} }

// Bucket is a token bucket for a Rate, stored as the time at which it is full again. The zero value is full.
type Bucket int64

// Take takes n tokens. If fewer are left, it takes nothing and returns how many nanoseconds to wait.
func (b *Bucket) Take(now int64, r Rate, n int) (wait int64) {
	after := b.afterTaking(now, r, n)
	if wait = after.debt(now, r); wait > 0 {
		return wait
	}
	*b = after
	return 0
}

// Spend takes n tokens, even if fewer are left. It returns how many nanoseconds it takes to earn those that were missing.
func (b *Bucket) Spend(now int64, r Rate, n int) (debt int64) {
	*b = b.afterTaking(now, r, n)
	return b.debt(now, r)
}

// debt returns how many nanoseconds it takes until the number of tokens is no longer negative.
func (b Bucket) debt(now int64, r Rate) int64 { return max(int64(b)-now-int64(r.Burst)*r.Every, 0) }

// Refund puts n tokens back.
func (b *Bucket) Refund(r Rate, n int) { *b -= Bucket(int64(n) * r.Every) }

// TokensLeft returns how many tokens are left; it is negative after too much was spent.
func (b *Bucket) TokensLeft(now int64, r Rate) int {
	timeUntilFull := max(int64(*b)-now, 0)
	return r.Burst - int((timeUntilFull+r.Every-1)/r.Every)
}

// afterTaking returns the bucket after n tokens were taken.
func (b *Bucket) afterTaking(now int64, r Rate, n int) Bucket {
	return max(*b, Bucket(now)) + Bucket(int64(n)*r.Every)
}

// Table has a bucket for each visitor, and for each network around them. The zero value is ready to use.
type Table struct {
	buckets         map[Network]Bucket
	sizeAfterShrink int
}

// A Table shrinks whenever its size has doubled and is at least bucketsMin. So it is not much larger than the number of
// visitors who have recently taken tokens, and stays within about bucketsMax.
const (
	bucketsMin = 64
	bucketsMax = 300_000
)

// Take takes n tokens for a visitor. If the visitor or a network has fewer, it takes nothing and returns how long to
// wait.
func (t *Table) Take(now int64, v Visitor, r Rate, n int) (wait int64) {
	for _, network := range v.Networks() {
		b := t.buckets[network]
		wait = max(wait, b.Take(now, network.rate(r), n))
	}
	if wait == 0 {
		t.Spend(now, v, r, n)
	}
	return wait
}

// Spend takes n tokens for a visitor, even if fewer are left. It returns the largest debt of the visitor and their
// networks, in nanoseconds.
func (t *Table) Spend(now int64, v Visitor, r Rate, n int) (debt int64) {
	if len(t.buckets) >= max(2*t.sizeAfterShrink, bucketsMin) {
		t.shrink(now)
	}
	if t.buckets == nil {
		t.buckets = map[Network]Bucket{}
	}
	for _, network := range v.Networks() {
		b := t.buckets[network]
		debt = max(debt, b.Spend(now, network.rate(r), n))
		t.buckets[network] = b
	}
	return debt
}

// shrink drops the full buckets. If more than half of bucketsMax remain, it drops all. Some visitors then get
// tokens too early, but the table stays bounded.
func (t *Table) shrink(now int64) {
	maps.DeleteFunc(t.buckets, func(_ Network, b Bucket) bool { return int64(b) <= now })
	if len(t.buckets) > bucketsMax/2 {
		clear(t.buckets)
	}
	t.sizeAfterShrink = len(t.buckets)
}

// TimeUntilFull returns how many nanoseconds it takes until the buckets of a visitor and of their networks are full again.
func (t *Table) TimeUntilFull(now int64, v Visitor) (longest int64) {
	for _, network := range v.Networks() {
		longest = max(longest, int64(t.buckets[network])-now)
	}
	return longest
}
