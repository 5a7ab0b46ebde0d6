package raft

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/internal/tier"
)

// chaos does one random thing to a cluster: it delivers, loses or duplicates a message,
// lets a timer expire, crashes a server during a write, starts one, or sends a request.
func (c *cluster) chaos(random *consensus.Rand, seq *uint32) {
	id := consensus.NodeID(random.Below(int64(len(c.nodes))) + 1)
	n := c.node(id)
	switch p := random.Below(100); {
	case n.engine == nil:
		if p < 40 {
			c.start(id)
		}
	case len(c.net) > 0 && p < 70:
		i := int(random.Below(min(int64(len(c.net)), 8))) // mostly in order
		m := c.net[i]
		if p >= 5 {
			c.net = slices.Delete(c.net, i, i+1)
		}
		if p < 60 && (c.cut == nil || !c.cut(m.From, m.To)) {
			c.message(m)
		}
	case p < 72:
		c.timeout(id)
	case p < 80:
		c.heartbeat(id)
	case p < 92:
		*seq++
		client := int(random.Below(3)) + 1
		c.request(id, client, *seq, fmt.Sprintf("set k%d v%d", client, *seq))
	case p < 94:
		c.crash(id)
	case p < 96:
		c.crashInAWrite(id, random)
	default:
		side := consensus.NodeSet{random.Uint64() & 0b111110, 0}
		c.cut = nil
		if random.Below(2) == 0 {
			c.cut = func(from, to consensus.NodeID) bool { return side.Has(from) != side.Has(to) }
		}
	}
	if len(c.net) > 60 {
		c.net = c.net[30:]
	}
}

// chaosWithMechanisms is like chaos. It also asks for operations and reads, fires the other timers, and finishes writes.
func (c *cluster) chaosWithMechanisms(random *consensus.Rand, seq *uint32) {
	node := func() consensus.NodeID { return consensus.NodeID(random.Below(int64(len(c.nodes))) + 1) }
	switch id, p := node(), random.Below(100); {
	case p < 8:
		operations := make([]consensus.Operation, 1+random.Below(4)/3)
		for i := range operations {
			operations[i] = consensus.Operation{Kind: uint8(random.Below(int64(opForce))), Node: node()}
		}
		c.step(id, consensus.Input{Kind: consensus.InputOperations, Operations: operations})
	case p < 11:
		*seq++
		c.request(id, 1, *seq, "get k1")
	case p < 12:
		c.step(id, consensus.Input{Kind: consensus.InputTimer, Timer: QuorumTimer + consensus.TimerID(random.Below(3))})
	case p < 20:
		c.sync(id)
	default:
		c.chaos(random, seq)
	}
}

// With any options and operations, clones do the same, and notes and disk match the state. With all rules on,
// the properties of Figure 3 hold.
func TestChaosWithMechanisms(t *testing.T) {
	for seed := uint64(1); seed <= 40; seed++ {
		random, seq := consensus.Rand(seed), uint32(0)
		c := newCluster(t, 3+int(seed%3))
		c.seed, c.comparesMemory = seed, seed <= 4
		for i := optPreVote; i < optCount; i++ {
			c.set(i, random.Below(3))
		}
		for i := range ruleTable {
			if ruleTable[i].Switchable && seed%2 == 0 && random.Below(3) == 0 {
				c.settings.Off = c.settings.Off.With(consensus.RuleNumber(i + 1))
			}
		}
		for range 800 {
			c.chaosWithMechanisms(&random, &seq)
		}
		if c.settings.Off == 0 {
			c.sound()
		}
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
}

// A server survives messages and disks that are almost right, whatever they make it do.
func TestAlteredInputsCauseNoPanic(t *testing.T) {
	seeds := tier.Scaled(t, uint64(10), 20)
	for seed := uint64(1); seed <= seeds; seed++ {
		random, seq := consensus.Rand(seed), uint32(0)
		c := newCluster(t, 3)
		for i := optPreVote; i < optCount; i++ {
			c.set(i, random.Below(3))
		}
		alter := func(b []byte) []byte {
			if b = slices.Clone(b); len(b) > 0 {
				b[random.Below(int64(len(b)))] ^= 1 << random.Below(8)
			}
			return b
		}
		// survive goes on alone: the server's timers expire, and it gets all messages that are under way.
		survive := func(e consensus.Engine, in consensus.Input) {
			e.Step(&in, new(consensus.Effects))
			for timer := range consensus.TimerID(len(timerTable)) {
				e.Step(&consensus.Input{Kind: consensus.InputTimer, Timer: timer}, new(consensus.Effects))
			}
			for _, m := range c.net {
				e.Step(&consensus.Input{Kind: consensus.InputMessage, Message: m}, new(consensus.Effects))
			}
			e.Inspect()
		}
		for range 400 {
			c.chaosWithMechanisms(&random, &seq)
			for _, m := range c.net[:min(len(c.net), 3)] {
				if e := c.node(m.To).engine; e != nil {
					m.Data = alter(m.Data)
					Describe(m)
					survive(e.Clone(), consensus.Input{Kind: consensus.InputMessage, Message: m})
				}
			}
			d, _, _ := readDisk(c.node(1).disk)
			d.snapshot = alter(d.snapshot)
			survive(New(consensus.Config{ID: 1, Nodes: c.ids, Settings: c.settings, Machine: new(kv.KV)}), consensus.Input{Kind: consensus.InputStart, Disk: d.append(nil)})
		}
	}
}

// crashInAWrite lets a timer expire and crashes the server during the write of that step.
// Only the beginning of the write remains.
func (c *cluster) crashInAWrite(id consensus.NodeID, random *consensus.Rand) {
	n := c.node(id)
	var out consensus.Effects
	n.engine.Step(&consensus.Input{Kind: consensus.InputTimer, Timer: ElectionTimer}, &out)
	if !out.AsyncWrite && !out.Replace && len(n.unsynced) == 0 {
		n.disk = append(n.disk, out.Write[:random.Below(int64(len(out.Write))+1)]...)
	}
	c.crash(id)
}

// The properties of Figure 3 hold in every run.
func TestChaosKeepsTheProperties(t *testing.T) {
	leaders, commits, torn, seeds := 0, 0, 0, tier.Scaled(t, uint64(80), 200)
	for seed := uint64(1); seed <= seeds; seed++ {
		random, seq := consensus.Rand(seed), uint32(0)
		c := newCluster(t, 3+int(seed%3))
		c.seed = seed
		c.set(optEntriesMax, 1+int64(seed%4))
		c.set(optInflight, 1+int64(seed%5))
		c.onNote = func(n *consensus.Note) {
			if n.Rule == ruleRestart && n.Sub == restartTorn {
				torn++
			}
		}
		for range 300 {
			c.chaos(&random, &seq)
		}
		c.sound()
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
		leaders += len(c.leaders)
		commits += len(c.commits)
	}
	t.Logf("%d leaders, %d entries committed, %d torn writes", leaders, commits, torn)
	if uint64(leaders) < 2*seeds || uint64(commits) < 3*seeds || uint64(torn) < seeds {
		t.Error("too little happened for this to say anything")
	}
}

// With any rules off, a server may do wrong things, but it never stops, and its notes and
// its disk still match its state. The harness checks that.
func TestChaosWithoutRules(t *testing.T) {
	broken := map[string]int{}
	for seed := uint64(1); seed <= 120; seed++ {
		random, seq := consensus.Rand(seed), uint32(0)
		c := newCluster(t, 3+int(seed%3))
		c.seed = seed
		c.set(optEntriesMax, 1+int64(seed%4))
		for i := range ruleTable {
			if ruleTable[i].Switchable && random.Below(3) == 0 {
				c.settings.Off = c.settings.Off.With(consensus.RuleNumber(i + 1))
			}
		}
		for range 300 {
			c.chaos(&random, &seq)
		}
		for invariant := range c.broken {
			broken[invariant]++
		}
	}
	t.Logf("broken: %v", broken)
	for _, invariant := range []string{electionSafety, logMatching, leaderCompleteness, stateMachineSafety} {
		if broken[invariant] == 0 {
			t.Errorf("%s never broke, so the check of it says little", invariant)
		}
	}
}
