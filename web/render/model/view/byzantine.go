package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// byzantineNodeIndex is the part of Index that holds the events about Byzantine nodes.
type byzantineNodeIndex struct {
	ByzantineNodeEvents []uint32             // a node starts or stops lying
	EvidenceEvents      []uint32             // an honest node gets proof of a lie
	evidenceRule        consensus.RuleNumber // fires when a node gets such a proof; 0: the algorithm has none
}

// add indexes event i. after is the state that includes the event.
func (x *byzantineNodeIndex) add(i int, e *trace.Event, after *trace.State) {
	switch n := after.Node(e.Node); {
	case n == nil:
	case e.Kind == trace.Byzantine:
		x.ByzantineNodeEvents = append(x.ByzantineNodeEvents, uint32(i))
	case e.Kind == trace.Rule && e.RuleNumber() == x.evidenceRule && x.evidenceRule != 0 && !n.WasByzantine:
		x.EvidenceEvents = append(x.EvidenceEvents, uint32(i))
	}
}

// ByzantineNodes returns the nodes that lie in a state.
func ByzantineNodes(st *trace.State) consensus.NodeSet {
	return st.NodesWhere(func(n *trace.Node) bool { return n.Lies != nil })
}

// LieAudience returns the other nodes to which a node tells a lie.
func LieAudience(st *trace.State, byzantineNode *trace.Node, lie spec.Lie) consensus.NodeSet {
	return st.NodesWhere(func(n *trace.Node) bool { return n.ID != byzantineNode.ID && byzantineNode.Lies.To(n.ID) == lie })
}

// CaughtByzantineNodes returns the nodes against which an honest node holds evidence at the cursor.
func (run *Run) CaughtByzantineNodes(at Cursor) (set consensus.NodeSet) {
	evidence := run.Index.EvidenceEvents
	for _, i := range evidence[:CountBefore(evidence, at.Events)] {
		set.Add(run.Event(int(i)).Peer)
	}
	return set
}

// ProvenByzantineNodes returns the nodes that are caught, and those whose lies only the messages of all nodes together prove.
func (run *Run) ProvenByzantineNodes(at Cursor) consensus.NodeSet {
	set := run.CaughtByzantineNodes(at)
	if run.Index.StatementRule != 0 { // only signed statements prove anything
		violations := run.Index.EventsByMark[MarkViolation]
		for _, i := range violations[:CountBefore(violations, at.Events)] {
			if e := run.Event(int(i)); BlamesByzantineNode(run, e) {
				set.Add(e.Node)
			}
		}
	}
	return set
}

// BlamesByzantineNode reports whether a violation names a Byzantine node.
func BlamesByzantineNode(run *Run, e *trace.Event) bool {
	all := run.protocol().Invariants
	return e.Invariant() < len(all) && all[e.Invariant()].IdentifiesByzantineNode
}

// IsForged reports whether a Byzantine node has made up an entry, or has changed its command.
func (run *Run) IsForged(c trace.Cell) bool {
	if c.Client == consensus.None {
		return c.Seq == consensus.SeqRed
	}
	if len(run.Index.ByzantineNodeEvents) == 0 {
		return false
	}
	forged := spec.Forge([]byte(run.Command(c.Client, c.Seq)))
	return c.Hash == uint32(consensus.Hash(forged))
}

// CellCommand returns the command of an entry, including a Byzantine node's changes. It returns "" if the command is
// not known.
func (run *Run) CellCommand(c trace.Cell) string {
	command := run.Command(c.Client, c.Seq)
	if run.IsForged(c) {
		return string(spec.Forge([]byte(command)))
	}
	return command
}

// IsLyingSend reports whether e sends a message that a Byzantine node forged or altered.
func IsLyingSend(e *trace.Event) bool { return e.Kind == trace.Send && e.Lie() != spec.Honest }
