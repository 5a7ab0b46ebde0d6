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
	if b.Refund(r, 5); b.TokensLeft(now, r) != 1 {
		t.Errorf("%d are left", b.TokensLeft(now, r))
	}
}

// One person with a wide network may do a few times as much as one with an address, and not a thousand times. Others
// notice nothing.
func TestNetworks(t *testing.T) {
	for name, c := range map[string]struct {
		address func(i int) string
		times   int
	}{
		"one address":   {func(int) string { return "192.0.2.1" }, 1},
		"a household":   {func(i int) string { return fmt.Sprintf("2001:db8:0:%x::%x", i%256, i) }, 1},
		"48 bits":       {func(i int) string { return fmt.Sprintf("2001:db8:0:%x::1", i%65536) }, 2},
		"32 bits":       {func(i int) string { return fmt.Sprintf("2001:db8:%x:%x::/56", i%65536, i%7<<8) }, 8},
		"256 addresses": {func(i int) string { return fmt.Sprintf("192.0.2.%d", i%256) }, 2},
		"a whole /16":   {func(i int) string { return fmt.Sprintf("198.51.%d.%d", i%256, i/256%256) }, 8},
	} {
		var table Table
		done := 0
		for i := range 10_000 {
			if table.Take(0, VisitorOf(c.address(i)), PerSecond(1, 10), 1) == 0 {
				done++
			}
		}
		if done != 10*c.times {
			t.Errorf("%s: done %d times", name, done)
		}
		if table.Take(0, VisitorOf("203.0.113.7"), PerSecond(1, 10), 10) != 0 {
			t.Errorf("%s: somebody else has to wait", name)
		}
	}
}

// Counters that know only keys bound a network in the same way. One visitor does not use up a counter of their neighbours.
func TestKeys(t *testing.T) {
	const most = 200
	counts := map[string]int{}
	take := func(address string) bool {
		for _, key := range VisitorOf(address).CounterKeys() {
			if counts[key]++; counts[key] > most {
				return false
			}
		}
		return true
	}
	allowed := 0
	for i := range 100 * most {
		take("192.0.2.1")
		if take(fmt.Sprintf("2001:db8:%x::1", i)) {
			allowed++
		}
	}
	if allowed != 8*most {
		t.Errorf("a network of 32 bits was allowed %d uses", allowed)
	}
	for i := range 20 {
		if neighbour := fmt.Sprint("192.0.2.", 2+i); !take(neighbour) {
			t.Errorf("%s is refused because of a neighbour", neighbour)
		}
	}
}

// All forms of an address give the same visitor.
func TestVisitorOf(t *testing.T) {
	if VisitorOf("") != 0 {
		t.Error("an unknown address is a visitor")
	}
	for a, b := range map[string]string{
		"2001:db8::1": "2001:db8::/56", "::ffff:192.0.2.1": "192.0.2.1", "fe80::1%eth0": "fe80::2", "unknown": "unknown",
	} {
		if VisitorOf(a) != VisitorOf(b) || VisitorOf(a) == 0 {
			t.Errorf("%s and %s are not the same visitor", a, b)
		}
	}
}

// Requests from very many addresses do not fill the memory.
func TestManyVisitors(t *testing.T) {
	var table Table
	for i := range bucketsMax {
		table.Take(0, VisitorOf(fmt.Sprint(i)), PerSecond(1, 1), 1) // all buckets stay in use
	}
	if len(table.buckets) > bucketsMax+len(levels) {
		t.Errorf("%d buckets are there", len(table.buckets))
	}
}

func TestShares(t *testing.T) {
	var s Shares
	teacher := VisitorOf("192.0.2.1")
	s.Add(teacher, 3)
	for i := range 200 { // each of these has less than the teacher
		s.Add(VisitorOf(fmt.Sprintf("2001:db8:0:%x00::1", i)), 1)
	}
	stranger := VisitorOf("2001:db8:0:700::1")
	if !s.HasMore(stranger, teacher) || s.HasMore(teacher, stranger) || s.HasMore(teacher, teacher) {
		t.Error("a person with many addresses has not more than one with an address")
	}
	if s.AmountOf(stranger) != 100 || s.AmountOf(teacher) != 3 || s.AmountOf(VisitorOf("203.0.113.1")) != 0 {
		t.Errorf("the stranger has %d, and the teacher %d", s.AmountOf(stranger), s.AmountOf(teacher))
	}
	s.Add(teacher, -3)
	for i := range 200 {
		s.Add(VisitorOf(fmt.Sprintf("2001:db8:0:%x00::1", i)), -1)
	}
	if len(s.amounts) != 0 {
		t.Errorf("%d networks are left", len(s.amounts))
	}
}

// A refusal costs nothing, neither for the visitor nor for their networks.
func TestARefusalTakesNothing(t *testing.T) {
	var table Table
	r, ada, ben, cleo := PerSecond(1, 2), VisitorOf("192.0.2.1"), VisitorOf("192.0.2.2"), VisitorOf("192.0.2.3")
	for i, c := range []struct {
		now        int64
		who        Visitor
		wait, used int64
	}{
		{0, ada, 0, 2 * second},
		{0, ada, 2 * second, 2 * second},
		{0, ben, 0, 2 * second},
		{0, cleo, second, 2 * second}, // the network is used up, and fills twice as fast
		{second - 1, cleo, 1, second + 1},
		{second, cleo, 0, 2 * second},
		{9 * second, ada, 0, 2 * second}, // tokens do not pile up
	} {
		if wait, used := table.Take(c.now, c.who, r, 2), table.TimeUntilFull(c.now, c.who); wait != c.wait || used != c.used {
			t.Errorf("request %d waits for %d and has used %d, want %+v", i, wait, used, c)
		}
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
func TestAFullTableKeepsBusyVisitors(t *testing.T) {
	table, busy := Table{buckets: map[Network]Bucket{}}, VisitorOf("192.0.2.1")
	table.Spend(0, busy, PerSecond(1, 1), 10)
	for i := range uint64(bucketsMax) {
		table.buckets[Network{hash: i}] = second
	}
	table.Spend(second, VisitorOf("203.0.113.1"), PerSecond(1, 1), 1)
	if used := table.TimeUntilFull(second, busy); used != 9*second || len(table.buckets) != 2*len(levels) {
		t.Errorf("the busy visitor has used %d, and there are %d buckets", used, len(table.buckets))
	}
}

func TestNeighboursAreAnonymous(t *testing.T) {
	for pair, same := range map[[2]string]bool{
		{"192.0.2.1", "192.0.2.200"}: true, {"192.0.2.1", "192.0.3.1"}: false, {"2001:db8:1:100::1", "2001:db8:1:200::1"}: true, {"2001:db8:1::1", "2001:db8:2::1"}: false,
	} {
		if a, b := VisitorOf(pair[0]), VisitorOf(pair[1]); a == b || (a.Anonymized() == b.Anonymized()) != same {
			t.Errorf("%v are %x and %x", pair, a, b)
		}
	}
}

// Each room has tables, and a stranger can come from a new address twice a second all night.
func TestATableForgetsVisitorsWhoAreGone(t *testing.T) {
	var table Table
	for i := range 10_000 {
		table.Take(int64(i)*500_000_000, VisitorOf(fmt.Sprintf("10.%d.%d.1", i/256, i%256)), PerSecond(1, 10), 1)
	}
	if len(table.buckets) > 2*bucketsMin {
		t.Errorf("the table has %d buckets", len(table.buckets))
	}
}
