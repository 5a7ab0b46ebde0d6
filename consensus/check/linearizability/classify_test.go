package linearizability_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/machine/kv"
	"parley/consensus/spec"
)

// counter plays a random history in which write number i sets x to i. Writes overlap reads but not each other, so a higher
// value is newer. Nodes apply a write before or after its acknowledgment, or never, and drop entries at any time.
type counter struct {
	rand         *rand.Rand
	readResponse linearizability.Kind
	history      []event
	open         [3]*access // by client
	finished     []*access
	writes       []*access
	applied      int
	logs         [2][]int // the values that each node stores
}

// access is a read or a write of a counter. Its times are positions in the history.
type access struct {
	client              consensus.NodeID
	isWrite             bool
	value, began, ended int
}

func (c *counter) add(kind linearizability.Kind, a *access, text string) *event {
	c.history = append(c.history, event{Kind: kind, Client: a.client, Seq: uint32(a.began + 1), Index: uint32(len(c.history)), Text: text})
	return &c.history[len(c.history)-1]
}

// step extends the history. If that ends a read, it returns the read.
func (c *counter) step() *access {
	client, node := c.rand.IntN(len(c.open)), c.rand.IntN(len(c.logs))
	a, isWriting := c.open[client], len(c.writes) > 0 && c.writes[len(c.writes)-1].ended == 0
	switch draw := c.rand.IntN(10); {
	case draw == 0:
		from := c.rand.IntN(len(c.writes) + 1)
		c.logs[node] = slices.DeleteFunc(c.logs[node], func(value int) bool { return value >= from })
		c.history = append(c.history, event{Kind: linearizability.Truncate, Node: consensus.NodeID(node + 1), LogIndex: consensus.Index(from)})
	case draw < 5 && c.applied < len(c.writes):
		c.add(linearizability.Apply, c.writes[c.applied], "")
		c.applied++
	case a == nil:
		a = &access{client: consensus.Client(client + 1), began: len(c.history), isWrite: !isWriting && draw%2 == 0}
		if c.open[client] = a; !a.isWrite {
			c.add(linearizability.Invoke, a, "get x")
			break
		}
		c.writes, a.value = append(c.writes, a), len(c.writes)+1
		c.add(linearizability.Invoke, a, "set x "+strconv.Itoa(a.value))
		for i := range node + 1 {
			e := c.add(linearizability.StoreEntry, a, "")
			e.Node, e.LogIndex, c.logs[i] = consensus.NodeID(i+1), consensus.Index(a.value), append(c.logs[i], a.value)
		}
	default:
		a.ended, c.open[client], c.finished = len(c.history), nil, append(c.finished, a)
		if a.isWrite {
			c.add(linearizability.Response, a, "ok")
			break
		}
		if a.value = max(c.applied-c.rand.IntN(3)*c.rand.IntN(2), 0); c.rand.IntN(50) == 0 {
			a.value = len(c.writes) + 1
		}
		if e := c.add(c.readResponse, a, strconv.Itoa(a.value)); a.value == 0 {
			e.Text = "no such key"
		}
		return a
	}
	return nil
}

// classify applies the definitions of spec.AnomalyKind to a read that has just ended. It returns 0 for a right one.
func (c *counter) classify(read *access) spec.AnomalyKind {
	missesAny, missesOwn, lastMissedWrite := false, false, 0
	for _, a := range c.finished {
		if a.ended < read.began && a.value > read.value {
			missesAny, missesOwn = true, missesOwn || a.client == read.client
			if a.isWrite {
				lastMissedWrite = a.value
			}
		}
	}
	switch {
	case read.value > len(c.writes):
		return spec.InventedValue
	case lastMissedWrite > 0 && !slices.Contains(slices.Concat(c.logs[:]...), lastMissedWrite):
		return spec.LostWrite
	case missesOwn:
		return spec.SessionOrder
	case missesAny:
		return spec.StaleRead
	}
	return 0
}

// A history ends at its first anomaly, because later ones depend on how that one is explained.
func TestKindsMatchTheirDefinitions(t *testing.T) {
	for name, response := range map[string]linearizability.Kind{"ordinary": linearizability.Response, "local": linearizability.LocalResponse} {
		counts := map[spec.AnomalyKind]int{}
		for seed := range uint64(3000) {
			c := counter{rand: rand.New(rand.NewPCG(seed, 0)), readResponse: response}
			var want spec.AnomalyKind
			for want == 0 {
				if read := c.step(); read != nil {
					want = c.classify(read)
				}
			}
			counts[want]++
			checker := linearizability.New(kv.Type())
			for batch := range slices.Chunk(c.history, 1+int(seed%3)*20) {
				checker.Add(batch...)
				checker.CheckPending()
			}
			if got := checker.Anomalies; len(got) != 1 || got[0].Kind != want || int(got[0].ResponseEvent) != len(c.history)-1 {
				t.Fatalf("%s reads, seed %d: got %+v, want %s at the end of %v", name, seed, got, want, c.history)
			}
		}
		if min(counts[spec.InventedValue], counts[spec.LostWrite], counts[spec.SessionOrder], counts[spec.StaleRead]) < 100 {
			t.Errorf("%s reads: some kind is too rare: %v", name, counts)
		}
	}
}
