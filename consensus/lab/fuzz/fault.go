package fuzz

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// fault adds the actions of one kind of fault to a script. Each run has only some kinds, because a run with all of them
// never reaches rare states (Groce et al., "Swarm testing", 2012).
type fault func(s *Fuzzer, at consensus.Time, run *scenario.Script)

// commonFaults are the faults for all algorithms.
var commonFaults = [...]fault{crashNode, expireTimer, partitionNodes, cutLink, slowLink, pauseNode, setClock}

// faultsWithoutClockSkew are commonFaults without setClock, which must be the last of them.
var faultsWithoutClockSkew = commonFaults[:len(commonFaults)-1]

// faultSpanMax is the longest time that a fault lasts.
const faultSpanMax = 800 * ms

// crashNode takes a node down, and restarts it soon.
func crashNode(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	n := s.drawNode(run)
	run.Actions = append(run.Actions,
		scenario.Action{At: at, Kind: s.drawWayDown(), Node: n},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Restart, Node: n})
}

// drawWayDown returns Crash half of the time, and otherwise Stop or Kill, if the algorithm tells them apart.
func (s *Fuzzer) drawWayDown() scenario.ActionKind {
	if !s.protocol.HandlesSignals() || s.oneIn(2) {
		return scenario.Crash
	}
	return drawElement(s, []scenario.ActionKind{scenario.Stop, scenario.Kill})
}

// expireTimer lets the first timer of a node expire early.
func expireTimer(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: s.drawNode(run)})
}

// partitionNodes cuts off one or two nodes for a while.
func partitionNodes(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	group := consensus.SetOf(s.drawNode(run))
	if run.Setup.Nodes > 3 { // Among three nodes, cutting off two is the same as cutting off the third.
		group.Add(s.drawNode(run))
	}
	run.Actions = append(run.Actions,
		scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{group}},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Heal})
}

// cutLink cuts one direction of a link for a while.
func cutLink(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	from, to := s.drawLink(run)
	run.Actions = append(run.Actions,
		scenario.Action{At: at, Kind: scenario.Cut, Node: from, Peer: to},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Heal, Node: from, Peer: to})
}

// slowLink delays the messages that one node sends to another during a short time.
func slowLink(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	latency := 50*ms + s.drawTime(faultSpanMax)
	slow := scenario.Action{At: at, Kind: scenario.SetParameter, Parameter: scenario.Latency, Value: int64(latency)}
	slow.Node, slow.Peer = s.drawLink(run)
	restore := slow
	restore.At = at + s.drawSpan(80*ms)
	restore.Value = run.Setup.Parameters[scenario.Latency]
	run.Actions = append(run.Actions, slow, restore)
}

// pauseNode pauses the process of a node.
func pauseNode(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	run.Actions = append(run.Actions,
		scenario.Action{At: at, Kind: scenario.Pause, Node: s.drawNode(run), Value: int64(ms + s.drawSpan(faultSpanMax))})
}

// setClock sets the clock of a node ahead by up to a second.
func setClock(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	run.Actions = append(run.Actions,
		scenario.Action{At: at, Kind: scenario.SetClock, Node: s.drawNode(run), Value: int64(s.drawTime(consensus.Second))})
}

// wipeDisk erases the disk of a node.
func wipeDisk(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Wipe, Node: s.drawNode(run)})
}

// AllowWipes lets the fuzzer erase disks, and remove nodes that a quorum needs. Few algorithms keep their guarantees then,
// so the fuzzer shows how they break. Call it before the first run, and after SetByzantineNodes.
func (s *Fuzzer) AllowWipes() {
	s.faults, s.wipesDisks = append(s.faults, wipeDisk), true
	s.usesWalker = false // A modelcheck.Walker cannot erase disks.
}
