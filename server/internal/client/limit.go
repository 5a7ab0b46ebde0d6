// Package client identifies who sends a request and limits how much each client may do. A client is
// identified by a string: an IPv4 address or an IPv6 network.
package client

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"parley/internal/limit"
)

// Limiter limits how often each client may do something.
type Limiter interface {
	// Take counts one use by a client, or returns how long the client has to wait.
	Take(client string) (wait time.Duration)
}

// ForRequests returns a function that calls Take for the client of a request. If the limiter is nil, the function always
// returns 0.
func ForRequests(l Limiter, identify func(*http.Request) string) func(*http.Request) time.Duration {
	if l == nil {
		return func(*http.Request) time.Duration { return 0 }
	}
	return func(r *http.Request) time.Duration { return l.Take(identify(r)) }
}

// Limit is a Limiter with a rate for each client. It is safe for concurrent use.
type Limit struct {
	// Burst is how many times a client may do something at once.
	Burst int
	// Every is the time after which the client may do it once more.
	Every time.Duration
	// Now is the clock. If it is nil, time.Now is used.
	Now func() time.Time

	mu      sync.Mutex
	buckets limit.Table
}

// Take counts one use by a client, or returns how long the client has to wait.
func (l *Limit) Take(client string) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.buckets.Take(l.nowNanos(), limit.ClientOf(client), l.rate(), 1))
}

// Reserve is Take for callers that also work with limiters that can fail. The error is always nil.
func (l *Limit) Reserve(client string) (wait time.Duration, err error) { return l.Take(client), nil }

// Refund undoes one successful Take or Reserve.
func (l *Limit) Refund(client string) { l.Spend(client, -1) }

// Spend counts any number of uses, and never refuses. It returns how long it takes to earn those beyond the limit.
func (l *Limit) Spend(client string, uses int) (debt time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.buckets.Spend(l.nowNanos(), limit.ClientOf(client), l.rate(), uses))
}

func (l *Limit) rate() limit.Rate { return limit.Rate{Burst: l.Burst, Every: int64(l.Every)} }

func (l *Limit) nowNanos() int64 {
	if l.Now != nil {
		return l.Now().UnixNano()
	}
	return time.Now().UnixNano()
}

// ByConnection identifies a client by the address of its connection.
func ByConnection(r *http.Request) string { return clientOf(r.RemoteAddr) }

// ByForwardedFor identifies a client by the last address in X-Forwarded-For. The reverse proxy has added
// it. The addresses before it come from the client, who can invent them.
func ByForwardedFor(r *http.Request) string {
	headers := r.Header.Values("X-Forwarded-For")
	if len(headers) == 0 {
		return ByConnection(r)
	}
	lastHeader := headers[len(headers)-1]
	return clientOf(lastHeader[strings.LastIndexAny(lastHeader, ", ")+1:])
}

// clientOf returns the same name for all addresses that one client has. With IPv6, a client has a whole network.
func clientOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	a, err := netip.ParseAddr(address)
	if err != nil {
		return "unknown"
	}
	return limit.AddressOf(a)
}
