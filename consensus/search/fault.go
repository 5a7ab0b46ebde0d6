package search

import (
	"parley/consensus"
	"parley/consensus/scenario"
)

// fault adds the actions of one kind of fault to a script. Each run has only some kinds, because a run with all of them
// never reaches rare states (Groce et al., "Swarm testing", 2012).
type fault func(s *Search, at consensus.Time, x *scenario.Script)

// faults are the faults for all algorithms.
var faults = [...]fault{crashNode, expireTimer, partitionNodes, cutLink, slowLink, pauseNode, setClock}

// faultsWithRightClocks are all faults except setClock.
var faultsWithRightClocks = faults[:len(faults)-1]

// faultSpanMax is the longest time that a fault lasts.
const faultSpanMax = 800 * ms

// crashNode crashes a node, and restarts it soon.
func crashNode(s *Search, at consensus.Time, x *scenario.Script) {
	n := s.drawNode(x)
	x.Actions = append(x.Actions,
		scenario.Action{At: at, Kind: scenario.Crash, Node: n},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Restart, Node: n})
}

// expireTimer lets the first timer of a node expire early.
func expireTimer(s *Search, at consensus.Time, x *scenario.Script) {
	x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: s.drawNode(x)})
}

// partitionNodes cuts off one or two nodes for a while.
func partitionNodes(s *Search, at consensus.Time, x *scenario.Script) {
	group := consensus.SetOf(s.drawNode(x))
	if x.Setup.Nodes > 3 {
		group.Add(s.drawNode(x))
	}
	x.Actions = append(x.Actions,
		scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{group}},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Heal})
}

// cutLink cuts one direction of a link for a while.
func cutLink(s *Search, at consensus.Time, x *scenario.Script) {
	from, to := s.drawLink(x)
	x.Actions = append(x.Actions,
		scenario.Action{At: at, Kind: scenario.Cut, Node: from, Peer: to},
		scenario.Action{At: at + s.drawSpan(faultSpanMax), Kind: scenario.Heal, Node: from, Peer: to})
}

// slowLink delays the messages that one node sends to another during a short time.
func slowLink(s *Search, at consensus.Time, x *scenario.Script) {
	slow := scenario.Action{At: at, Kind: scenario.Turn, Dial: scenario.Latency, Value: int64(50*ms + s.drawTime(faultSpanMax))}
	slow.Node, slow.Peer = s.drawLink(x)
	restore := slow
	restore.At, restore.Value = at+s.drawSpan(80*ms), x.Setup.Dials[scenario.Latency]
	x.Actions = append(x.Actions, slow, restore)
}

// pauseNode pauses the process of a node.
func pauseNode(s *Search, at consensus.Time, x *scenario.Script) {
	x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Pause, Node: s.drawNode(x), Value: int64(ms + s.drawSpan(faultSpanMax))})
}

// setClock sets the clock of a node ahead by up to a second.
func setClock(s *Search, at consensus.Time, x *scenario.Script) {
	x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.SetClock, Node: s.drawNode(x), Value: int64(s.drawTime(consensus.Second))})
}

// wipeDisk erases the disk of a node.
func wipeDisk(s *Search, at consensus.Time, x *scenario.Script) {
	x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Wipe, Node: s.drawNode(x)})
}

// AllowWipes lets the search erase disks. No algorithm keeps its promises then, so the search shows how they break.
// Call it before the first run, and after SetLiars.
func (s *Search) AllowWipes() {
	s.faults = append(s.faults, wipeDisk)
	s.walks = false // A way cannot express wipes.
}
