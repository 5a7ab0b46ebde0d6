package limit

import (
	"fmt"
	"testing"
)

const second = 1_000_000_000

func TestBucket(t *testing.T) {
	r, b, now := PerSecond(2, 3), Bucket(0), int64(100*second)
	for range 3 {
		if wait := b.Take(now, r, 1); wait != 0 {
			t.Fatalf("within the burst one has to wait for %d", wait)
		}
	}
	if wait := b.Take(now, r, 1); wait != second/2 || b.TokensLeft(now, r) != 0 {
		t.Errorf("after the burst one has to wait for %d, and %d are left", wait, b.TokensLeft(now, r))
	}
	if now += second / 2; b.Take(now, r, 1) != 0 || b.Take(now, r, 1) == 0 {
		t.Error("half a second later there is not one")
	}
	if debt := b.Spend(now, r, 4); debt != 2*second || b.TokensLeft(now, r) != -4 {
		t.Errorf("%d are left, and the debt is %d", b.TokensLeft(now, r), debt)
	}
	b.Refund(r, 5)
	if b.TokensLeft(now, r) != 1 {
		t.Errorf("%d are left", b.TokensLeft(now, r))
	}
}

// A household with IPv6 has as much as one with IPv4, however many addresses it uses. Its neighbors notice nothing.
func TestEachClientHasOneRate(t *testing.T) {
	var table Table
	r, allowed := PerSecond(1, 10), 0
	for i := range 256 {
		if table.Take(0, ClientOf(fmt.Sprintf("2001:db8:0:%x::%x", i, i)), r, 1) == 0 {
			allowed++
		}
	}
	if allowed != r.Burst || table.Take(second, ClientOf("2001:db8::1"), r, 1) != 0 {
		t.Errorf("a /56 network was allowed %d uses, or its refusals have cost tokens", allowed)
	}
	for _, neighbor := range []string{"2001:db8:0:100::1", "192.0.2.1", "192.0.2.2"} {
		if table.Take(second, ClientOf(neighbor), r, r.Burst) != 0 {
			t.Errorf("%s has to wait", neighbor)
		}
	}
}

// All forms of an address give the same client.
func TestClientOf(t *testing.T) {
	if ClientOf("") != 0 {
		t.Error("an unknown address is a visitor")
	}
	for a, b := range map[string]string{
		"2001:db8::1": "2001:db8::/56", "::ffff:192.0.2.1": "192.0.2.1", "fe80::1%eth0": "fe80::2", "unknown": "unknown",
	} {
		if ClientOf(a) != ClientOf(b) || ClientOf(a) == 0 {
			t.Errorf("%s and %s are not the same visitor", a, b)
		}
	}
}

// Requests from very many addresses do not fill the memory.
func TestManyClients(t *testing.T) {
	var table Table
	for i := range 2 * bucketsMax {
		table.Take(0, ClientOf(fmt.Sprint(i)), PerSecond(1, 1), 1) // all buckets stay in use
	}
	if len(table.buckets) > bucketsMax {
		t.Errorf("%d buckets are there", len(table.buckets))
	}
}

func TestUsage(t *testing.T) {
	var u Usage
	const clientMax, totalMax = 3, 5
	for i, c := range []struct {
		who  Client
		n    int
		fits bool
	}{{1, 4, false}, {1, 3, true}, {1, 1, false}, {2, 3, false}, {2, 2, true}, {3, 1, false}} {
		if u.TryAdd(c.who, c.n, clientMax, totalMax) != c.fits {
			t.Errorf("step %d: want %+v", i, c)
		}
	}
	u.Add(1, -3)
	if u.Of(1) != 0 || u.Of(2) != 2 || u.Total() != 2 || len(u.byClient) != 1 {
		t.Errorf("%v is left, %d in total", u.byClient, u.Total())
	}
}

func TestAPartOfATokenIsNotLeft(t *testing.T) {
	r, b := PerSecond(1, 3), Bucket(0)
	b.Spend(0, r, 1)
	for now, want := range map[int64]int{0: 2, second - 1: 2, second: 3, 9 * second: 3} {
		if got := b.TokensLeft(now, r); got != want {
			t.Errorf("at %d, %d tokens are left, want %d", now, got, want)
		}
	}
}

// A full table forgets the buckets that have filled up, and keeps those in use.
func TestAFullTableKeepsBusyClients(t *testing.T) {
	table, busy := Table{buckets: map[Client]Bucket{}}, ClientOf("192.0.2.1")
	table.Spend(0, busy, PerSecond(1, 1), 10)
	for i := range uint64(bucketsMax) {
		table.buckets[Client(i)] = second
	}
	table.Spend(second, ClientOf("203.0.113.1"), PerSecond(1, 1), 1)
	if used := int64(table.buckets[busy]) - second; used != 9*second || len(table.buckets) != 2 {
		t.Errorf("the busy visitor has used %d, and there are %d buckets", used, len(table.buckets))
	}
}

// A stranger can come from a new address twice a second all night.
func TestATableForgetsClientsWhoAreGone(t *testing.T) {
	var table Table
	for i := range 10_000 {
		table.Take(int64(i)*500_000_000, ClientOf(fmt.Sprintf("10.%d.%d.1", i/256, i%256)), PerSecond(1, 10), 1)
	}
	if len(table.buckets) > 2*bucketsMin {
		t.Errorf("the table has %d buckets", len(table.buckets))
	}
}
