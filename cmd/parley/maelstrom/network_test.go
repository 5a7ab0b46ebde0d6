package maelstrom

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"testing"
	"time"
)

// idleRun returns a run of five nodes that have an inbox but no program. Its tasks wait for doTasks.
func idleRun(t *testing.T, clients int) *run {
	c := Config{Nodes: 5, Clients: clients, Rate: 1, Distribution: "constant", OnProgress: func(string) {}}
	r := &run{Config: c, startTime: time.Now(), trace: json.NewEncoder(io.Discard)}
	r.ctx, r.stop = context.WithCancelCause(t.Context())
	r.network.random, r.workload.random = r.randomStream(networkStream), r.randomStream(workloadStream)
	r.createNodesAndClients()
	for _, n := range r.nodes {
		n.process = &process{inbox: make(chan []byte, inboxLinesMax)}
	}
	return r
}

// doTasks does all tasks, also those that they add.
func (r *run) doTasks() {
	for len(r.tasks) > 0 {
		do := r.tasks[0].do
		r.tasks = r.tasks[1:]
		do()
	}
}

// takeInbox removes the lines from the inbox of a node, and returns them.
func (n *node) takeInbox() (lines string) {
	for len(n.process.inbox) > 0 {
		lines += string(<-n.process.inbox)
	}
	return lines
}

func TestAPartitionStopsOnlyWhatCrossesIt(t *testing.T) {
	r := idleRun(t, 0)
	reaches := func(from, to string) bool {
		r.route(r.nodeNamed(from), parse(t, from, to, `{"type": "ts"}`))
		r.doTasks()
		if to == linTSO { // Its reply shows that it was reached.
			to = from
		}
		return r.nodeNamed(to).takeInbox() != ""
	}
	end := r.partitionNodes(r.nodes[:2])
	links := map[[2]string]bool{
		{"n1", "n2"}: true, {"n3", "n4"}: true, {"n3", linTSO}: true,
		{"n1", "n3"}: false, {"n3", "n2"}: false, {"n1", linTSO}: false,
	}
	for link, want := range links {
		if got := reaches(link[0], link[1]); got != want {
			t.Errorf("%s arrives: %t", link, got)
		}
	}
	end()
	for link := range links {
		if !reaches(link[0], link[1]) {
			t.Errorf("%s is lost after the partition", link)
		}
	}
	if r.network.inFlightBytes != 0 {
		t.Errorf("%d bytes still count as being on their way", r.network.inFlightBytes)
	}
}

func TestConstantDelaysKeepTheOrder(t *testing.T) {
	r := idleRun(t, 0)
	var want string
	for id, body := range []string{`{"a": 1}`, `{"a": 2}`, `{"a": 3}`} {
		m := parse(t, "n1", "n2", body)
		r.route(r.nodes[0], m)
		want += string(withID(m.line, id))
	}
	r.doTasks()
	if r.nodes[1].takeInbox() != want {
		t.Error("the messages arrive in another order")
	}
}

func TestEveryMessageGetsItsOwnID(t *testing.T) {
	r := idleRun(t, 1)
	r.beginRequest(r.workload.clients[0], &operation{number: 1, kind: "read", key: new(key)})
	r.handleLine(r.nodes[1], []byte(`{"id": 0, "src": "c1", "dest": "n1", "body": {"z": 1.0, "a": "<"}}`))
	r.doTasks()
	const want = `{"id":0,"src":"c1","dest":"n1","body":{"key":0,"msg_id":1,"type":"read"}}
{"id":1,"src":"c1","dest":"n1","body":{"z": 1.0, "a": "<"}}
`
	if got := r.nodes[0].takeInbox(); got != want {
		t.Errorf("n1 gets\n%s", got)
	}
}

func TestFaultsHitAMinorityAndOftenTheLeader(t *testing.T) {
	r := idleRun(t, 0)
	r.Faults, r.nodes[3].raft.isLeader = []string{"partition"}, true
	random, sizes, leaderHits := r.randomStream(faultStream), map[int]int{}, 0
	for range 400 {
		r.beginFault(random)
		sizes[len(r.network.isolatedNodes)]++
		if slices.Contains(r.network.isolatedNodes, r.nodes[3]) {
			leaderHits++
		}
	}
	// Half of the faults aim at the leader, and the others hit it three times in ten.
	if len(sizes) != 2 || sizes[1] == 0 || sizes[2] == 0 || leaderHits < 220 || leaderHits > 300 {
		t.Errorf("the numbers of victims are %v, and the leader is hit %d times", sizes, leaderHits)
	}
	r.workload.isDraining = true
	r.doTasks()
	if len(r.network.isolatedNodes) > 0 {
		t.Error("a fault remains after the end")
	}
}
