// Package logtable has the rows of the log editor, and what package initial finds out about them.
package logtable

import (
	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// Row is what one node stores, as the cells of the log editor. Each cell is a part of a script's log line.
type Row struct{ Cells []string }

// The columns of a Row.
const (
	TermColumn = iota // the term, or the promised ballot
	VoteColumn        // the vote, or the term that Protocol.SyncedTermWord names
	FirstEntryColumn
)

// EntriesMax is the maximum number of entries in a Row.
const EntriesMax = 20

type (
	// Analysis says what could happen in a cluster that starts from Rows.
	// If a cell is unreadable, it has no Script, Elections or Slots.
	Analysis struct {
		Rows               []Row
		Stored             []problem.Row // the Rows as a practice problem has them; nil if there is no Script
		HasVotes, HasSlots bool          // properties of the algorithm
		Script             string        // a run that starts from the logs
		LogLines           string        // what the scripts of all findings leave out; see Complete
		Why                string        // a phrase for a problem that belongs to no cell
		Problems           []CellProblem
		Elections          []Election // by candidate
		Entries            []EntryOutlook
		Slots              []SlotOutlook
	}
	// CellProblem is a phrase that says why a cell is unreadable, or how it breaks an invariant.
	CellProblem struct {
		Row, Column uint32
		Why         string
	}
	// Election is the outcome of a candidacy in a new term, with no rival and no lost message.
	Election struct {
		Wins    bool
		Voters  consensus.NodeSet
		Finding problem.Finding // its Notes explain the votes, and its Script lets the candidate try
	}
	// EntryOutlook says whether an entry can be lost. It is undecided if it is not safe and its Finding has no Script.
	EntryOutlook struct {
		Index   consensus.Index
		Term    consensus.Term
		IsSafe  bool
		Finding problem.Finding
	}
	// SlotOutlook lists the values that the acceptances in a slot choose, and those that a new proposer could propose.
	SlotOutlook struct{ Chosen, Proposals []QuorumValue }
	// QuorumValue is a value with one set of acceptors that leads to it.
	QuorumValue struct {
		Value  string // "" for a no-op
		IsFree bool   // the proposer may propose any value
		Quorum consensus.NodeSet
	}
)

// Complete returns a finding of the analysis with the logs added to its script. With a copy of them for every entry,
// a large analysis would not fit in a frame.
func (a *Analysis) Complete(f problem.Finding) problem.Finding {
	if f.Script != "" {
		f.Script = a.LogLines + f.Script
	}
	return f
}
