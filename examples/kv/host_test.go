package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"

	"parley/consensus"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// unplugged returns a network whose packets all stay in one queue.
func unplugged(nodes int) *network {
	n := &network{queues: map[consensus.NodeID]chan packet{}}
	queue := make(chan packet, queueLength)
	for _, id := range consensus.FirstNodes(nodes).Members() {
		n.queues[id] = queue
	}
	return n
}

// newFile returns the path of one of a new node's files.
func newFile(t *testing.T, extension string) string {
	c := config{dir: t.TempDir()}
	check(t, initNode(c))
	return c.path(extension)
}

// boot starts N1 from a file. The test takes the place of host.run.
func boot(t *testing.T, engine, path string, nodes int) *host {
	d, saved, err := openLog(path, engine)
	check(t, err)
	h := newHost(config{id: 1, engine: engine, peers: make([]string, nodes)}, d, unplugged(nodes))
	check(t, h.step(consensus.Input{Kind: consensus.InputStart, Disk: saved}))
	return h
}

func fireTimer(h *host) error {
	timer, _ := h.nextTimer()
	return h.step(consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

// SIGKILL almost never lands between a send and a write, so the order needs its own test.
func TestNothingIsSentBeforeTheWrite(t *testing.T) {
	forEachEngine(t, func(t *testing.T, engine string) {
		h := boot(t, engine, newFile(t, ".wal"), 3)
		check(t, os.Remove(h.disk.path))
		if err := fireTimer(h); err == nil || len(h.network.queues[2]) > 0 {
			t.Errorf("an election without a disk sent %d packets and returned %v", len(h.network.queues[2]), err)
		}
	})
}

// A power failure can cut the last write at any byte. Earlier writes must survive, and so must later
// ones, which would be unreadable if they were appended to the fragment.
func TestTornTail(t *testing.T) {
	forEachEngine(t, func(t *testing.T, engine string) {
		path := newFile(t, ".wal")
		var h *host
		var seq uint32
		restart := func() {
			h = boot(t, engine, path, 1)
			check(t, fireTimer(h))
		}
		do := func(command string) string {
			seq++
			request := consensus.Request{Client: consensus.Client(1), Seq: seq, Command: []byte(command)}
			check(t, h.step(consensus.Input{Kind: consensus.InputRequest, Request: request}))
			if len(h.network.queues[1]) != 1 {
				t.Fatalf("%s: expected one reply", command)
			}
			return string((<-h.network.queues[1]).Reply.Result)
		}
		restart()
		do("set before 1")
		intact, err := os.ReadFile(path)
		check(t, err)
		do("set torn 2")
		whole, err := os.ReadFile(path)
		check(t, err)

		for size := len(intact); size <= len(whole); size++ {
			check(t, os.WriteFile(path, whole[:size], 0o600))
			restart()
			do("set after 3")
			restart()
			if before, after := do("get before"), do("get after"); before != "1" || after != "3" {
				t.Fatalf("cut at byte %d of %d: before = %q, after = %q", size, len(whole), before, after)
			}
		}
	})
}

func TestDamagedLog(t *testing.T) {
	var logged strings.Builder
	log.SetOutput(&logged)
	defer log.SetOutput(os.Stderr)
	for engine := range algorithms {
		path := newFile(t, ".wal")
		read := func() []byte {
			data, err := os.ReadFile(path)
			check(t, err)
			return data
		}
		var beforeLast int
		for range 3 { // each election appends a record
			beforeLast = len(read())
			check(t, fireTimer(boot(t, engine, path, 3)))
		}
		whole := read()

		for cut := range 4 {
			logged.Reset()
			check(t, os.WriteFile(path, whole[:len(whole)-cut], 0o600))
			boot(t, engine, path, 3)
			if strings.Contains(logged.String(), "torn") != (cut > 0) {
				t.Errorf("%s: after cutting %d bytes, it logs %q", engine, cut, &logged)
			}
		}
		for bit := range 8 * beforeLast {
			damaged := bytes.Clone(whole)
			damaged[bit/8] ^= 1 << (bit % 8)
			check(t, os.WriteFile(path, damaged, 0o600))
			if _, _, err := openLog(path, engine); err == nil || !bytes.Equal(read(), damaged) {
				t.Fatalf("%s: a file with bit %d flipped was accepted or changed: %v", engine, bit, err)
			}
		}
	}
}

func TestRequestNumbersIncreaseAcrossRestarts(t *testing.T) {
	path := newFile(t, ".seq")
	var last uint32
	for _, count := range []int{1, 0, counterBlock - 1, counterBlock, counterBlock + 1, 1} {
		c, err := openCounter(path)
		check(t, err)
		for range count {
			n, err := c.next()
			if err != nil || n <= last {
				t.Fatalf("after %d: got %d, %v", last, n, err)
			}
			last = n
		}
	}
	check(t, os.WriteFile(path, fmt.Append(nil, uint64(1<<32-counterBlock)), 0o600))
	c, err := openCounter(path)
	check(t, err)
	if _, err := c.next(); err == nil {
		t.Error("reserved a block that wraps around")
	}
}

func TestLateReplyIsIgnored(t *testing.T) {
	numbers, err := openCounter(newFile(t, ".seq"))
	check(t, err)
	c := newClient(1, unplugged(3), numbers)
	go func() {
		q := (<-c.network.queues[1]).Request
		c.deliver(consensus.Reply{Client: q.Client, Seq: q.Seq - 1, Status: consensus.StatusDone, Result: []byte("stale")})
		c.deliver(consensus.Reply{Client: q.Client, Seq: q.Seq, Status: consensus.StatusDone, Result: []byte("fresh")})
	}()
	if got, err := c.do(t.Context(), []byte("get x")); got != "fresh" {
		t.Errorf("got %q, %v", got, err)
	}
}
