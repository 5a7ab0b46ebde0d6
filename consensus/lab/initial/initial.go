// Package initial examines the logs from which a cluster is to start: which invariants they break, who could win an
// election, which entries could be lost, and what a proposer could propose. It does not decide whether any run leads to
// these logs.
//
// initial.go reads and checks the cells of the log editor, and probe.go puts the questions to real engines. For Raft,
// election.go and loss.go explain the answers, and rehearsal.go makes the runs that show them.
package initial

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// table is the cells of the editor, and what follows from them.
type table struct {
	logtable.Analysis
	config   sim.Config
	setup    scenario.Setup // with the disks
	protocol *spec.Protocol
	settings consensus.Settings
	quorums  spec.Quorums
	disks    []spec.Disk    // by row
	lastTerm consensus.Term // the highest on any disk
}

func newTable(config sim.Config, rows []logtable.Row) *table {
	p := config.Algorithm.Protocol
	config.Setup.Nodes, config.Setup.Disks = len(rows), nil
	t := table{config: config, protocol: p, settings: config.Setup.Settings(p)}
	t.quorums = p.Quorums(len(rows), func(i int) int64 { return t.settings.Options[i] }, t.settings.Off)
	t.Rows, t.HasSlots = rows, p.Store == spec.StoreSlots
	_, err := config.Algorithm.EncodeDisk(spec.Disk{Term: 1, Vote: 1})
	t.HasVotes = err == nil

	if t.HasSlots {
		slots := 1
		for _, row := range rows {
			slots = max(slots, len(row.Cells)-logtable.FirstEntryColumn)
		}
		t.Slots = make([]logtable.SlotOutlook, slots)
	}
	return &t
}

// Rows returns the logs of a World's initial nodes, up to logtable.EntriesMax entries each. A compacted log is left
// empty, and configuration entries become no-ops. If the rows lose these or anything else that a node has stored, caveat
// is a phrase that says so.
func Rows(w *sim.World) (rows []logtable.Row, caveat string) {
	p := w.Protocol()
	nodes := consensus.FirstNodes(w.Setup().Nodes)
	for _, id := range nodes.Members() {
		stored := w.Disk(id)
		disk := catalog.Known().DecodeDisk(w.Setup().Engine, stored)
		state, _ := w.Inspect(id)

		// A node that is down has no state to inspect, but a disk with a snapshot decodes as empty.
		compacted := state.FirstIndex > 1 || !w.Up(id) && len(stored) > 0 && disk.Term == 0 && len(disk.Log) == 0
		if compacted || len(disk.Log) > logtable.EntriesMax || slices.ContainsFunc(disk.Log, func(e consensus.Entry) bool {
			return e.Client == consensus.None && e.Seq != consensus.SeqNoOp
		}) {
			caveat = phrase.Format("these are not the run's exact logs: the editor leaves out snapshots, membership changes and entries beyond index {1}",
				logtable.EntriesMax)
		}

		cells := make([]string, logtable.FirstEntryColumn)
		for i, e := range disk.Log[:min(len(disk.Log), logtable.EntriesMax)] {
			e.Command = []byte(shortValue(p, e, i))
			cells = append(cells, scenario.FormatEntry(p, e))
			disk.Term = max(disk.Term, e.Term)
		}

		if disk.Term > 0 {
			cells[logtable.TermColumn] = scenario.FormatEntry(p, consensus.Entry{Term: disk.Term})
		}
		if nodes.Has(disk.Vote) && p.Store != spec.StoreSlots {
			cells[logtable.VoteColumn] = disk.Vote.String()
		}
		if p.SyncedTermWord != "" && disk.Term > 0 {
			cells[logtable.VoteColumn] = strconv.Itoa(int(disk.Term - disk.SyncLag))
		}
		rows = append(rows, logtable.Row{Cells: cells})
	}

	// Check would infer an empty term from the entries of the other nodes.
	if p.Store != spec.StoreSlots && slices.ContainsFunc(rows, func(r logtable.Row) bool { return len(r.Cells) > logtable.FirstEntryColumn }) {
		for _, row := range rows {
			row.Cells[logtable.TermColumn] = cmp.Or(row.Cells[logtable.TermColumn], "0")
		}
	}

	if caveat != "" {
		return rows, caveat
	}

	config, err := catalog.Config(*w.Setup())
	if err != nil {
		return rows, phrase.Of(err)
	}
	t := newTable(config, rows)
	for _, id := range nodes.Members() {
		if !t.preserves(id, w.Disk(id)) {
			return rows, phrase.Format("this is not the run's exact state: the editor leaves out some of what {1} has stored, such as which entries are decided or are retries",
				id.String())
		}
	}
	return rows, ""
}

// slotPrefix returns the start of a command that proposes a value for position i of the log, from 0.
func slotPrefix(p *spec.Protocol, i int) string {
	return p.SlotCommand + " " + strconv.Itoa(i+1) + " "
}

// shortValue returns an entry's command as a cell has it: the single word "red" stands for "propose 1 red".
func shortValue(p *spec.Protocol, e consensus.Entry, i int) string {
	if value, ok := strings.CutPrefix(string(e.Command), slotPrefix(p, i)); ok && !strings.Contains(value, " ") {
		return value
	}
	return string(e.Command)
}

// Check examines a cluster with the given settings and one node for each row. Mistakes in cells are part of the result.
// The error is for a table of the wrong shape, or a setup that cannot have these disks.
func Check(config sim.Config, rows []logtable.Row) (logtable.Analysis, error) {
	if len(rows) > scenario.ShownNodesMax || slices.ContainsFunc(rows, func(r logtable.Row) bool {
		return len(r.Cells) < logtable.FirstEntryColumn || len(r.Cells) > logtable.FirstEntryColumn+logtable.EntriesMax
	}) {
		return logtable.Analysis{}, errors.New("the table of logs has the wrong size")
	}

	t := newTable(config, rows)
	p, text := t.protocol, t.config.Setup.Text()
	var lastLed consensus.Term // the highest term that has had a leader
	for row := range rows {
		disk := t.readRow(row)
		t.disks = append(t.disks, disk)
		t.lastTerm = max(t.lastTerm, disk.Term)
		lastLed = max(lastLed, consensus.Term(end(disk.Log).term))
	}

	for row := range rows {
		disk := &t.disks[row]
		// Textbooks omit current terms. Nodes that knew only the terms of their own entries could elect a second leader
		// for a term that has had one.
		if t.HasVotes && strings.TrimSpace(rows[row].Cells[logtable.TermColumn]) == "" {
			disk.Term = max(disk.Term, lastLed)
		}
		if disk.Term > 0 {
			t.LogLines += "log " + scenario.FormatLog(p, consensus.NodeID(row+1), disk) + "\n"
		}
	}

	if len(t.Problems) > 0 {
		t.Slots = nil
		return t.Analysis, nil
	}

	script, err := scenario.ParseFor(text+t.LogLines, catalog.Known())
	if err != nil {
		t.Slots = nil
		return t.Analysis, err
	}

	t.Script, t.setup = script.String(), script.Setup
	t.Stored = t.problemRows()
	t.compareLogs()

	if t.HasSlots {
		t.findChosen()
		t.findProposals(consensus.FirstNodes(len(rows)))
	} else if t.HasVotes {
		// Without Log Matching, an index and a term do not identify an entry.
		if err = t.holdElections(); err == nil && len(t.Problems) == 0 {
			err = t.judgeEntries()
		}
	}
	return t.Analysis, err
}

// problemRows returns the disks without votes, trailing empty slots, or the commands of a log.
func (t *table) problemRows() (rows []problem.Row) {
	for _, disk := range t.disks {
		row, length := problem.Row{Term: disk.Term}, 0
		for i, e := range disk.Log {
			entry := problem.Entry{Term: e.Term}
			if t.HasSlots {
				entry.Value = shortValue(t.protocol, e, i)
			}
			if row.Entries = append(row.Entries, entry); e.Term > 0 {
				length = i + 1
			}
		}
		row.Entries = row.Entries[:length]
		rows = append(rows, row)
	}
	return rows
}

// CheckSlot is Check for the first slot of Paxos acceptors, given as well-formed disks from N1 on. Proposers hear only
// from the reachable nodes. It reports false if a ballot has two values, or contradicts a chosen value.
func CheckSlot(config sim.Config, disks []spec.Disk, reachable consensus.NodeSet) (logtable.SlotOutlook, bool) {
	t := newTable(config, make([]logtable.Row, len(disks)))
	t.disks = disks
	for _, disk := range disks {
		t.lastTerm = max(t.lastTerm, disk.Term)
	}
	t.compareLogs()
	t.findChosen()
	t.findProposals(reachable)
	return t.Slots[0], len(t.Problems) == 0
}

// report records the first problem of a cell. A nil error is ignored.
func (t *table) report(row, column int, err error) {
	r, c := uint32(row), uint32(column)
	if err != nil && !slices.ContainsFunc(t.Problems, func(p logtable.CellProblem) bool { return p.Row == r && p.Column == c }) {
		t.Problems = append(t.Problems, logtable.CellProblem{Row: r, Column: c, Why: phrase.Of(err)})
	}
}

// readRow parses the cells of a node. An empty term stands for the highest term of its entries.
func (t *table) readRow(row int) (disk spec.Disk) {
	p, cells := t.protocol, t.Rows[row].Cells
	for i, text := range cells[logtable.FirstEntryColumn:] {
		if words := strings.Fields(text); len(words) == 2 && p.SlotCommand != "" {
			text = words[0] + " " + slotPrefix(p, i) + words[1]
		} else if len(words) == 0 && t.HasSlots {
			text = scenario.EmptySlot
		}

		e, err := scenario.ParseEntry(p, disk.Log, text)
		if err == nil {
			_, err = t.config.Algorithm.EncodeDisk(spec.Disk{Term: e.Term, Log: []consensus.Entry{e}})
		}
		t.report(row, logtable.FirstEntryColumn+i, err)
		disk.Log = append(disk.Log, e)
		disk.Term = max(disk.Term, e.Term)
	}

	// Where each slot has its own promise, the empty slots need it too.
	for len(disk.Log) < len(t.Slots) {
		disk.Log = append(disk.Log, consensus.Entry{})
	}

	keywords := []string{logtable.TermColumn: p.TermWord, logtable.VoteColumn: "vote"}
	if p.SyncedTermWord != "" {
		keywords[logtable.VoteColumn] = "current"
	}
	for column, keyword := range keywords {
		if text := strings.ToLower(strings.TrimSpace(cells[column])); text != "" && (text != "0" || keyword == "current") {
			t.report(row, column, t.config.Setup.ParseLogHead(p, keyword+" "+text, &disk))
		}
	}
	return disk
}

// entry returns position i of a row's log, from 0. Its term is 0 if there is no entry.
func (t *table) entry(row, i int) consensus.Entry {
	if log := t.disks[row].Log; i >= 0 && i < len(log) {
		return log[i]
	}
	return consensus.Entry{}
}

// compareLogs reports entries that break Log Matching (Raft, section 5.3), or give one ballot two values.
func (t *table) compareLogs() {
	p := t.protocol
	for row, disk := range t.disks {
		for i, e := range disk.Log {
			for other := range row {
				node := consensus.NodeID(other + 1)
				column := logtable.FirstEntryColumn + i
				twin := t.entry(other, i)
				switch err := scenario.CheckSameCommand(p, e, twin, node); {
				case err != nil:
					t.report(row, column, err)
				case twin.Term == e.Term && t.HasVotes && t.entry(other, i-1).Term != t.entry(row, i-1).Term:
					t.report(row, column, phrase.Errorf("same index and term as on {1}, but the entries before it differ", node.String()))
				}
			}
		}
	}
}

// findChosen finds the values that a quorum has accepted in one ballot, and reports higher ballots that contradict them
// (Paxos Made Simple, P2a).
func (t *table) findChosen() {
	for i := range t.Slots {
		for row := range t.disks {
			e := t.entry(row, i)
			var acceptors consensus.NodeSet
			var dissenters []int
			for other := range t.disks {
				o := t.entry(other, i)
				if same := bytes.Equal(o.Command, e.Command); same && o.Term == e.Term {
					acceptors.Add(consensus.NodeID(other + 1))
				} else if !same && o.Term > e.Term {
					dissenters = append(dissenters, other)
				}
			}
			if e.Term == 0 || !t.quorums.CanDecide(acceptors) {
				continue
			}
			addValue(&t.Slots[i].Chosen, logtable.QuorumValue{Value: shortValue(t.protocol, e, i), Quorum: acceptors})
			for _, other := range dissenters {
				t.report(other, logtable.FirstEntryColumn+i,
					phrase.Errorf("ballot {1} chose another value, which every higher ballot must keep", t.protocol.TermText(e.Term)))
			}
		}
	}
}

// addValue adds a value to a list, unless another quorum has led to it already.
func addValue(list *[]logtable.QuorumValue, v logtable.QuorumValue) {
	if !slices.ContainsFunc(*list, func(o logtable.QuorumValue) bool { return o.Value == v.Value && o.IsFree == v.IsFree }) {
		*list = append(*list, v)
	}
}
