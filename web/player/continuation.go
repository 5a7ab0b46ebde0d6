package player

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// A continuation script keeps only the latest entries and terms, because the "log" lines of a script cannot hold more.
const (
	scriptEntriesMax = 40
	scriptTermsMax   = 90_000
)

// CanContinue reports whether ContinuationScript can describe the state of the side's algorithm.
func (s *Side) CanContinue() bool {
	protocol := s.Run.Protocol
	isRaftLike := !protocol.HasSlots && protocol.TermBase == 0 && !protocol.IsByzantine()
	return isRaftLike && !s.Run.LacksRoles()
}

// ContinuationScript returns a script that begins with the terms, votes, logs and faults of the moment that is shown.
// All nodes start from their disks, and the leader is the first to time out. Only the end of long logs is kept, without
// commands.
func (s *Side) ContinuationScript() string {
	st := s.State()
	setup := scenario.Defaults()
	setup.Engine = s.Run.Protocol.Name
	setup.Nodes = len(st.Nodes)
	script := setup.Text() + logLines(st) + faultLines(st)
	if leader := s.Leader(); leader != consensus.None {
		script += "at 20ms timeout " + scriptName(leader) + "\n"
	}
	return script
}

// logLines returns the lines of a script for the disks of all nodes, within scriptEntriesMax and scriptTermsMax.
func logLines(st *trace.State) (lines string) {
	var lastIndex consensus.Index
	var lastTerm consensus.Term
	for i := range st.Nodes {
		lastIndex = max(lastIndex, st.Nodes[i].LastIndex())
		lastTerm = max(lastTerm, st.Nodes[i].Term)
	}
	droppedEntries := lastIndex - min(lastIndex, scriptEntriesMax)
	termOffset := lastTerm - min(lastTerm, scriptTermsMax)
	for i := range st.Nodes {
		lines += logLine(st, &st.Nodes[i], droppedEntries+1, termOffset)
	}
	return lines
}

// faultLines returns the actions of a script that repeat the crashes and the partition of a state.
func faultLines(st *trace.State) (lines string) {
	for i := range st.Nodes {
		if n := &st.Nodes[i]; !n.Up && n.BootCount > 0 {
			lines += "at 0s crash " + scriptName(n.ID) + "\n"
		}
	}
	if len(st.Groups) > 0 {
		split := scenario.Action{Kind: scenario.Partition, Groups: st.Groups}
		lines += split.String() + "\n"
	}
	return lines
}

// scriptName returns the name of a node in a script: "n3".
func scriptName(id consensus.NodeID) string { return "n" + strconv.Itoa(int(id)) }

// logLine returns the line of a script for a node's disk, with the entries from an index on. It subtracts termOffset
// from all terms.
func logLine(st *trace.State, n *trace.Node, from consensus.Index, termOffset consensus.Term) string {
	formatTerm := func(t consensus.Term) string { return strconv.FormatUint(uint64(max(t, termOffset+1)-termOffset), 10) }
	if n.Term == 0 {
		return ""
	}
	line := "log " + scriptName(n.ID) + " term " + formatTerm(n.Term)
	if st.Node(n.Vote) != nil {
		line += " vote " + scriptName(n.Vote)
	}
	var entries []string
	var term consensus.Term
	for i := from; i <= n.LastIndex(); i++ {
		term = min(max(term, termAt(st, n, i)), n.Term) // terms never decrease in a log
		entries = append(entries, formatTerm(term))
	}
	if entries != nil {
		line += ": " + strings.Join(entries, " | ")
	}
	return line + "\n"
}

// termAt returns the term of a node's entry. If that is unknown, it takes the term from a node that has committed an entry
// there, or returns 0.
func termAt(st *trace.State, n *trace.Node, i consensus.Index) consensus.Term {
	term := n.At(i).Term
	for k := range st.Nodes {
		if other := &st.Nodes[k]; term == 0 && other.Commit >= i {
			term = other.At(i).Term
		}
	}
	return term
}
