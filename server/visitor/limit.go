// Package visitor identifies who sends a request and limits how much each visitor may do.
package visitor

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"parley/server/limit"
)

// Limiter limits how often each client may do something.
type Limiter interface {
	// Take counts one use by a client, or returns how long the client has to wait.
	Take(client string) (wait time.Duration)
}

// Wait returns a function that calls Take for the client of a request. If the limiter is nil, the function always
// returns 0.
func Wait(l Limiter, client func(*http.Request) string) func(*http.Request) time.Duration {
	if l == nil {
		return func(*http.Request) time.Duration { return 0 }
	}
	return func(r *http.Request) time.Duration { return l.Take(client(r)) }
}

// Limit is a Limiter with a rate for each client, and for the networks around it. It is safe for concurrent use.
type Limit struct {
	// Burst is how many times a client may do something at once.
	Burst int
	// Every is the time after which the client may do it once more.
	Every time.Duration
	// Now is the clock; nil: the system's.
	Now func() time.Time

	mu    sync.Mutex
	table limit.Table
}

// Take counts one use by a client, or returns how long the client has to wait.
func (l *Limit) Take(client string) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.table.Take(l.now(), limit.VisitorOf(client), l.rate(), 1))
}

// Spend counts any number of uses. If the client has fewer left, the wait for the next one is longer.
func (l *Limit) Spend(client string, uses int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.table.Spend(l.now(), limit.VisitorOf(client), l.rate(), uses)
}

// Used returns a function that says how many nanoseconds it takes until a client has their whole burst again.
func (l *Limit) Used(client string) func() int64 {
	from := limit.VisitorOf(client)
	return func() int64 {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.table.Used(l.now(), from)
	}
}

func (l *Limit) rate() limit.Rate { return limit.Rate{Burst: l.Burst, Every: int64(l.Every)} }

func (l *Limit) now() int64 {
	if l.Now != nil {
		return l.Now().UnixNano()
	}
	return time.Now().UnixNano()
}

// ByConnection names a client by the address of its connection.
func ByConnection(r *http.Request) string { return clientOf(r.RemoteAddr) }

// ByForwarded names a client by the last address in X-Forwarded-For. The reverse proxy has added
// it. The addresses before it come from the client, who can invent them.
func ByForwarded(r *http.Request) string {
	all := r.Header.Values("X-Forwarded-For")
	if len(all) == 0 {
		return ByConnection(r)
	}
	last := all[len(all)-1]
	return clientOf(last[strings.LastIndexAny(last, ", ")+1:])
}

// clientOf returns the same name for all addresses that one client has. With IPv6 that is a whole
// network: providers give a household 56 bits or fewer, which contain at least 256 networks of 64.
func clientOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	a, err := netip.ParseAddr(address)
	if err != nil {
		return "unknown"
	}
	if a = a.Unmap(); a.Is4() {
		return a.String()
	}
	return netip.PrefixFrom(a, 56).Masked().String()
}
