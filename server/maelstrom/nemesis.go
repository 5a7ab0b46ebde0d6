package maelstrom

import (
	"math/rand/v2"
	"slices"
	"strings"

	"parley/consensus/foreign"
)

// Faults are the kinds of faults. Each function begins a fault for some nodes, and returns the function that ends it.
var Faults = map[string]func(r *run, victims []*node) (end func()){
	"partition": (*run).partitionNodes,
	"kill":      (*run).killNodes,
	"pause":     (*run).pauseNodes,
}

// beginFault begins a fault, and schedules its end and the next fault. Half of the faults aim at a node that
// seems to lead, because most mistakes show when the leader changes.
func (r *run) beginFault(random *rand.Rand) {
	if r.workload.isDraining {
		return
	}
	nodes := slices.Clone(r.nodes)
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	if leader := slices.IndexFunc(nodes, func(n *node) bool { return n.raft.isLeader }); random.IntN(2) == 0 && leader >= 0 {
		nodes[0], nodes[leader] = nodes[leader], nodes[0]
	}
	victimsMax := max(1, (len(nodes)-1)/2)
	chosen := nodes[:1+random.IntN(victimsMax)]
	victims := slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return !slices.Contains(chosen, n) })
	kind := r.Faults[random.IntN(len(r.Faults))]
	end := Faults[kind](r, victims)
	r.schedule(r.FaultInterval, func() {
		end()
		r.schedule(r.FaultInterval, func() { r.beginFault(random) })
	})
}

func (r *run) partitionNodes(victims []*node) (end func()) {
	others := slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return slices.Contains(victims, n) })
	r.network.isolated = victims
	r.record(foreign.Record{Partition: &[][]string{nodeNames(victims)}}) // unlisted nodes and the services form the other side
	r.announce("partition: %s | %s", joinNames(victims), joinNames(others))
	return func() {
		r.network.isolated = nil
		r.record(foreign.Record{Partition: &[][]string{}})
		r.announce("the partition ends")
	}
}

func (r *run) killNodes(victims []*node) (end func()) {
	for _, n := range victims {
		n.kill()
		n.raft = raftGuess{}
		r.record(foreign.Record{Node: n.name, Crash: true})
	}
	r.announce("kill: %s", joinNames(victims))
	return func() {
		for _, n := range victims {
			r.startNode(n)
		}
		r.announce("start again: %s", joinNames(victims))
	}
}

func (r *run) pauseNodes(victims []*node) (end func()) {
	setPaused := func(paused bool, record foreign.Record) {
		for _, n := range victims {
			n.isPaused, record.Node = paused, n.name
			_ = pauseGroup(n.process.pid, paused) // It fails only if the process has ended, which handleOutput reports.
			r.record(record)
		}
	}
	setPaused(true, foreign.Record{Pause: r.FaultInterval.Seconds()})
	r.announce("pause: %s", joinNames(victims))
	return func() {
		setPaused(false, foreign.Record{Wake: true})
		r.announce("resume: %s", joinNames(victims))
	}
}

func joinNames(nodes []*node) string { return strings.Join(nodeNames(nodes), " ") }
