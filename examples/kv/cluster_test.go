package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// patience bounds every wait. Only a failing test uses it up.
const patience = 2 * time.Minute

// TestMain lets startNode run the test binary as a node.
func TestMain(m *testing.M) {
	if slices.Contains(os.Args, "-child") {
		main()
		return
	}
	m.Run()
}

func forEachEngine(t *testing.T, test func(t *testing.T, engine string)) {
	for engine := range algorithms {
		t.Run(engine, func(t *testing.T) {
			t.Parallel()
			test(t, engine)
		})
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for poll := time.Tick(5 * time.Millisecond); !done(); <-poll {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for", what)
		}
	}
}

type cluster struct {
	t     *testing.T
	dir   string
	addrs []string
	flags []string
	nodes map[int]*exec.Cmd // the running ones
}

// The ports are below the ephemeral range, so that no connection takes one while its node is down.
var (
	firstPort = 20000 + rand.Int32N(10000)
	portsUsed atomic.Int32
)

func newCluster(t *testing.T, engine string) *cluster {
	c := &cluster{t: t, dir: t.TempDir(), nodes: map[int]*exec.Cmd{}}
	await(t, "free ports", func() bool {
		addr := fmt.Sprint("127.0.0.1:", firstPort+portsUsed.Add(1))
		// Probe by dialing. A listener could linger in a process that another test is forking.
		if conn, err := net.Dial("tcp", addr); err == nil {
			conn.Close()
		} else {
			c.addrs = append(c.addrs, addr)
		}
		return len(c.addrs) == 3
	})
	c.flags = []string{
		"-engine", engine, "-peers", strings.Join(c.addrs, ","), "-data", c.dir,
		"-timeout", patience.String(), "-snapshot-every", "50",
	}
	t.Cleanup(func() { c.kill(slices.Collect(maps.Keys(c.nodes))...) })
	return c
}

func (c *cluster) init() {
	for id := 1; id <= len(c.addrs); id++ {
		if output, status := c.run("-init", "-id", fmt.Sprint(id)); status != 0 {
			c.t.Fatal(output)
		}
	}
}

// run runs the program until it exits.
func (c *cluster) run(flags ...string) (output string, status int) {
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], slices.Concat(c.flags, flags, []string{"-child"})...)
	_, err := cmd.StdinPipe()
	check(c.t, err)
	text, _ := cmd.CombinedOutput()
	return string(text), cmd.ProcessState.ExitCode()
}

func (c *cluster) start(ids ...int) {
	for _, id := range ids {
		cmd, err := startNode(id, c.flags)
		if err != nil {
			c.t.Fatal(err)
		}
		c.nodes[id] = cmd
	}
	c.awaitListening(ids...)
}

func (c *cluster) awaitListening(ids ...int) {
	for _, id := range ids {
		await(c.t, "a node to listen", func() bool { return c.call(id, "GET", "/status", "").status == http.StatusOK })
	}
}

// kill sends SIGKILL to all the nodes before it waits for any.
func (c *cluster) kill(ids ...int) {
	for _, id := range ids {
		c.nodes[id].Process.Kill()
	}
	for _, id := range ids {
		c.nodes[id].Wait()
		delete(c.nodes, id)
	}
}

type response struct {
	status int
	body   string
}

// Without keep-alives, net/http never retries, so a failed dial proves that nothing was sent.
var user = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}

// call reports a failed dial as 503 (no effect), and a broken connection as 504 (outcome unknown).
func (c *cluster) call(id int, method, path, body string) response {
	req, err := http.NewRequestWithContext(c.t.Context(), method, "http://"+c.addrs[id-1]+path, strings.NewReader(body))
	if err != nil {
		panic(err)
	}
	resp, err := user.Do(req)
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return response{status: http.StatusServiceUnavailable}
	} else if err != nil {
		return response{status: http.StatusGatewayTimeout}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return response{status: http.StatusGatewayTimeout}
	}
	return response{resp.StatusCode, strings.TrimSpace(string(text))}
}

// An access writes a value, or reads if the value is empty.
type access struct{ key, value string }

// registers specifies the store, independently of its state machine.
var registers = porcupine.Model{
	Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range ops {
			key := op.Input.(access).key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return "no such key" },
	Step: func(state, input, output any) (bool, any) {
		if value := input.(access).value; value != "" {
			return true, value
		}
		return output == state, state
	},
}

type history struct {
	clock     atomic.Int64
	completed atomic.Int64
	mu        sync.Mutex
	ops       []porcupine.Operation
}

// record performs an access through a random node, and reports whether it completed.
func (h *history) record(c *cluster, a access) bool {
	method := "GET"
	if a.value != "" {
		method = "PUT"
	}
	op := porcupine.Operation{Input: a, Call: h.clock.Add(1)}
	r := c.call(1+rand.N(3), method, "/kv/"+a.key, a.value)
	op.Output, op.Return = r.body, h.clock.Add(1)
	switch {
	case r.status == http.StatusOK, r.status == http.StatusNotFound && method == "GET":
		h.completed.Add(1)
	case r.status == http.StatusGatewayTimeout && method == "PUT":
		op.Return = math.MaxInt64 // It may take effect at any later time.
	case r.status == http.StatusGatewayTimeout, r.status == http.StatusServiceUnavailable:
		return false
	default:
		c.t.Errorf("%s %v: %v", method, a, r)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops = append(h.ops, op)
	return op.Return != math.MaxInt64
}

func TestLinearizableAcrossKills(t *testing.T) {
	forEachEngine(t, func(t *testing.T, engine string) {
		c := newCluster(t, engine)
		c.init()
		c.start(1, 2, 3)
		var h history
		var clients sync.WaitGroup
		t.Cleanup(clients.Wait)
		load, stop := context.WithCancel(t.Context())
		defer stop()
		for client := range 5 {
			clients.Go(func() {
				pace := time.Tick(10 * time.Millisecond)
				var acknowledged []string
				for i := 0; load.Err() == nil; i++ {
					unique := fmt.Sprintf("%d-%d", client, i)
					h.record(c, access{fmt.Sprint("shared", rand.N(3)), unique})
					h.record(c, access{key: fmt.Sprint("shared", rand.N(3))})
					// Overwriting can hide a lost write, so these keys are written only once.
					// The limit keeps the store from filling up.
					if len(acknowledged) < 500 && h.record(c, access{unique, unique}) {
						acknowledged = append(acknowledged, unique)
					}
					<-pace
				}
				for _, key := range acknowledged {
					if r := c.call(1+rand.N(3), "GET", "/kv/"+key, ""); r.body != key && t.Context().Err() == nil {
						t.Errorf("the acknowledged write of %s is lost: %v", key, r)
					}
				}
			})
		}
		progress := func(when string) {
			goal := h.completed.Load() + 80
			await(t, "progress "+when, func() bool { return h.completed.Load() >= goal })
		}

		progress("at the start")
		leader := 0
		await(t, "a leader", func() bool {
			leader = leader%3 + 1
			return strings.Contains(c.call(leader, "GET", "/status", "").body, "role=leader")
		})
		c.kill(leader)
		progress("without the leader")
		c.start(leader)
		progress("after the leader's restart")
		c.kill(1, 2, 3)
		c.start(1, 2, 3)
		progress("after a full restart")
		stop()
		clients.Wait()

		if result := porcupine.CheckOperationsTimeout(registers, h.ops, patience); result != porcupine.Ok {
			t.Errorf("Porcupine's verdict is %s for the history %v", result, h.ops)
		}
		t.Logf("%d operations, %d completed", len(h.ops), h.completed.Load())
	})
}

func TestTimeoutIsAnUnknownOutcome(t *testing.T) {
	c := newCluster(t, "raft")
	c.flags = append(c.flags, "-timeout", "50ms")
	c.init()
	c.start(1)
	var r response
	await(t, "the command to be sent", func() bool {
		r = c.call(1, "PUT", "/kv/x", "1")
		return r.status != http.StatusServiceUnavailable
	})
	if r.status != http.StatusGatewayTimeout || !strings.HasPrefix(r.body, "outcome unknown") {
		t.Errorf("a write without a majority: %v", r)
	}
}

func TestRefusalToStart(t *testing.T) {
	for _, test := range []struct{ remove, damage, flags, want string }{
		{remove: "raft-1.wal", flags: "-id 1", want: "raft-1.wal is missing"},
		{remove: "raft-1.seq", flags: "-id 1", want: "raft-1.seq is missing"},
		{remove: "raft-1.wal raft-1.seq", want: "raft-1.wal is missing"},
		{damage: "raft-1.wal", flags: "-id 1", want: "raft-1.wal is damaged"},
		{damage: "raft-1.seq", flags: "-id 1", want: "raft-1.seq is damaged"},
		{remove: "raft-1.wal", flags: "-id 1 -init", want: "already has files"},
		{remove: "raft-1.seq", flags: "-id 1 -init", want: "already has files"},
		{flags: "-init", want: "-id must be"},
	} {
		c := newCluster(t, "raft")
		c.init()
		for name := range strings.FieldsSeq(test.remove) {
			check(t, os.Remove(filepath.Join(c.dir, name)))
		}
		if test.damage != "" {
			check(t, os.WriteFile(filepath.Join(c.dir, test.damage), make([]byte, 64), 0o600))
		}
		if output, status := c.run(strings.Fields(test.flags)...); status != 1 || !strings.Contains(output, test.want) {
			t.Errorf("%+v: status %d, output %s", test, status, output)
		}
	}
}

// TestAPI starts the cluster with one command, as a user does.
func TestAPI(t *testing.T) {
	c := newCluster(t, "raft")
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(c.flags, "-child")...)
	_, errIn := cmd.StdinPipe()
	stdout, errOut := cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	const launcher = 0
	c.nodes[launcher] = cmd
	c.awaitListening(1, 2, 3)
	if line, _ := bufio.NewReader(stdout).ReadString('\n'); !strings.HasPrefix(line, "Starting Raft on 3 nodes") {
		t.Errorf("the first line is %q", line)
	}
	key, value := strings.Repeat("k", 64), strings.Repeat("v", 256)
	for i, test := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"GET", "/kv/x", "", 404, "no such key"},
		{"PUT", "/kv/x", "1", 200, "ok"},
		{"PUT", "/kv/x?if=1", "蓝", 200, "ok"},
		{"PUT", "/kv/x?if=1", "3", 409, "not swapped: the value is 蓝"},
		{"PUT", "/kv/x?if=", "3", 400, "the old value must be"},
		{"PUT", "/kv/x?iff=1", "3", 400, "the only supported query"},
		{"DELETE", "/kv/x?if=1", "", 400, "the only supported query"},
		{"PUT", "/kv/x", "", 400, "the value must be"},
		{"PUT", "/kv/x", "two words", 400, "the value must be"},
		{"PUT", "/kv/x", "\xff", 400, "the value must be"},
		{"PUT", "/kv/x", value + "v", 400, "the value must be 1 to 256 bytes"},
		{"GET", "/kv/x", "", 200, "蓝"},
		{"DELETE", "/kv/x", "", 200, "ok"},
		{"DELETE", "/kv/x", "", 404, "no such key"},
		{"PUT", "/kv/" + key, value, 200, "ok"},
		{"GET", "/kv/" + key, "", 200, value},
		{"GET", "/kv/" + key + "k", "", 400, "the key must be 1 to 64 bytes"},
		{"GET", "/kv/a%0Ab", "", 400, "the key must be"},
		{"GET", "/kv/", "", 400, "the key must be"},
		{"POST", "/kv/x", "1", 400, "expected GET, PUT or DELETE"},
		{"POST", "/peer", "{}", 400, "expected a packet"},
	} {
		if r := c.call(i%3+1, test.method, test.path, test.body); r.status != test.status || !strings.HasPrefix(r.body, test.want) {
			t.Errorf("%s %s %q = %v, want %d %s", test.method, test.path, test.body, r, test.status, test.want)
		}
	}

	c.kill(launcher)
	for id := 1; id <= 3; id++ {
		await(t, "the nodes to exit with their parent", func() bool {
			return c.call(id, "GET", "/status", "").status == http.StatusServiceUnavailable
		})
	}
}
