package practice

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

const noOpRule = "raft.noop-at-start"

var (
	raft, _         = catalog.Algorithm("raft")                   // built in
	electionTimeout = consensus.Input{Kind: consensus.InputTimer} // the first timer of Raft and of Multi-Paxos
)

func isAppendEntries(m consensus.Message) bool {
	return slices.ContainsFunc(raft.Protocol.Messages, func(info spec.MessageInfo) bool { return info.Kind == m.Kind && info.IsHeartbeat })
}

// servers is a cluster whose timers fire only on demand.
type servers []consensus.Engine

func raftDisk(row problem.Row) spec.Disk {
	disk := spec.Disk{Term: row.Term}
	for _, e := range row.Entries {
		disk.Log = append(disk.Log, consensus.Entry{Term: e.Term})
	}
	return disk
}

// startServers starts a Raft cluster whose leaders append no no-op.
func startServers(rows []problem.Row, entriesPerMessage int64) (s servers) {
	setup := scenario.Setup{RulesOff: []string{noOpRule}, Options: []scenario.Option{{Name: "max-entries", Value: entriesPerMessage}}}
	settings := setup.Settings(raft.Protocol)
	all := consensus.FirstNodes(len(rows))

	var out consensus.Effects
	for i, id := range all.Members() {
		disk, _ := raft.EncodeDisk(raftDisk(rows[i])) // Raft can store any disk
		s = append(s, raft.New(consensus.Config{ID: id, Nodes: all, Settings: settings, Machine: kvMachine.New(), Info: kvMachine.Info}))
		s[i].Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, &out)
	}
	return s
}

// step gives a server an input, and delivers those of the resulting messages that pass.
func (s servers) step(row int, in consensus.Input, passes func(consensus.Message) bool) {
	var out consensus.Effects
	s[row].Step(&in, &out)
	for i := 0; i < len(out.Messages); i++ {
		if m := out.Messages[i]; passes(m) {
			in = consensus.Input{Kind: consensus.InputMessage, Message: m}
			s[m.To-1].Step(&in, &out)
			out.Notes = out.Notes[:0]
		}
	}
}

func (s servers) row(i int) problem.Row {
	state := s[i].Inspect()
	row := problem.Row{Term: state.Term}
	for _, e := range state.Entries {
		row.Entries = append(row.Entries, problem.Entry{Term: e.Term})
	}
	return row
}

// termAt returns the term of the entry at an index, or 0 if there is none.
func termAt(row problem.Row, index int) consensus.Term {
	if index < 1 || index > len(row.Entries) {
		return 0
	}
	return row.Entries[index-1].Term
}

func lastTerm(row problem.Row) consensus.Term { return termAt(row, len(row.Entries)) }

func compareLogs(a, b problem.Row) int {
	return cmp.Or(cmp.Compare(lastTerm(a), lastTerm(b)), len(a.Entries)-len(b.Entries))
}
