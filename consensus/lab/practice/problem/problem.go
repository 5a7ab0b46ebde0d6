// Package problem defines practice problems, answers and solutions. It runs no engine, so the page can import it.
package problem

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/internal/sorting"
)

// Kind is the question that a problem asks. Links depend on the values.
type Kind uint8

// The kinds of problem.
const (
	Election Kind = iota // Which nodes could win the next election?
	Loss                 // Which entries can still be lost?
	Append               // Which entries does the follower hold after the request?
	Proposal             // Which value may the proposer send?
	Chosen               // Which value is chosen?
	Read                 // Which values may the read return?
	Takeover             // What does a new Multi-Paxos leader propose in each slot?
)

// IsPaxos reports whether the kind's entries are proposals, with a ballot and a value.
func (k Kind) IsPaxos() bool { return k == Proposal || k == Chosen || k == Takeover }

// InitialValue is the value of the register before the operations of a Read problem.
const InitialValue = "0"

type (
	// Problem holds exactly what its picture shows.
	Problem struct {
		Kind     Kind
		Rows     []Row             // by node, from N1; for Append, only the follower; for Takeover, only those that have promised
		Request  Request           // for Append
		Ballot   consensus.Term    // for Proposal and Takeover: the proposer's ballot
		Promised consensus.NodeSet // for Proposal: the acceptors whose promises it has received
		Ops      []Op              // for Read
		Asked    int               // for Read: the position in Ops of the read in question, whose Value is empty
	}
	// Row is what a node has on disk.
	Row struct {
		Term    consensus.Term // its current term, or the ballot that it has promised
		Entries []Entry        // its log, or the last proposal that it has accepted; for Takeover, one per slot, zero if none
	}
	// Entry is a log entry, which has no Value, or a proposal, whose Term is a spec.TermBallot.
	Entry struct {
		Term  consensus.Term
		Value string
	}
	// Request is an AppendEntries request from N2 to N1.
	Request struct {
		Term      consensus.Term
		PrevIndex consensus.Index
		PrevTerm  consensus.Term
		Entries   []Entry
	}
	// Op is a completed operation on a register. Start and End only order the events, and count from 1.
	Op struct {
		Client     consensus.NodeID
		IsWrite    bool
		Value      string
		Start, End int
	}
	// Option is something to select: a Node, all copies of the entry with Index and Term, or a Value.
	// The zero Option means "any value" for Proposal, and "none" for Chosen. For Takeover, it is a Value in the slot Index.
	Option struct {
		Node  consensus.NodeID
		Index consensus.Index
		Term  consensus.Term
		Value string
	}
)

// Options returns what can be selected: sorted, and with the zero Option last. Links depend on this order.
func (p *Problem) Options() (options []Option) {
	if p.Kind == Takeover {
		return p.slotOptions()
	}

	isPaxos := p.Kind.IsPaxos()
	for i, row := range p.Rows {
		if p.Kind == Election {
			options = append(options, Option{Node: consensus.NodeID(i + 1)})
			continue
		}
		for k, e := range row.Entries {
			if isPaxos {
				options = append(options, Option{Value: e.Value})
			} else {
				options = append(options, Option{Index: consensus.Index(k + 1), Term: e.Term})
			}
		}
	}

	for k, e := range p.Request.Entries {
		options = append(options, Option{Index: p.Request.PrevIndex + consensus.Index(k+1), Term: e.Term})
	}

	if p.Kind == Read {
		options = append(options, Option{Value: InitialValue})
	}
	for _, op := range p.Ops {
		if op.IsWrite {
			options = append(options, Option{Value: op.Value})
		}
	}

	sorting.Func(options, func(a, b Option) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Index, b.Index), cmp.Compare(a.Term, b.Term), cmp.Compare(a.Value, b.Value))
	})
	if isPaxos {
		options = append(options, Option{})
	}
	return slices.Compact(options)
}

// Answer is a set of options: bit i stands for Options()[i].
type Answer uint64

// Has reports whether an option is in the set.
func (a Answer) Has(option int) bool { return a>>option&1 == 1 }

type (
	// Solution is the right answer, with its reasons.
	Solution struct {
		Right    Answer
		Findings []Finding // by option
		Mistakes []Mistake
	}
	// Mistake is a common misconception, and the answer to which it leads.
	Mistake struct {
		Name   string // a phrase
		Answer Answer
	}
	// Finding explains why an option is, or is not, part of the right answer.
	Finding struct {
		Title, Why string   // phrases
		Script     string   // a run from the problem's rows that shows it; "" if there is none
		Marks      []Mark   // the evidence
		Notes      []Note   // by row; may be shorter
		Order      []uint32 // for Read: positions in Ops, in an order that allows the value
	}
	// Mark points at a cell or, with Index 0, at a whole row. Rows count from 0, and the Request follows the last.
	// For Read, Row is a position in Ops.
	Mark struct {
		Row   uint32
		Index consensus.Index
	}
	// Note is a phrase of a few words beside a row, such as "no: 4 > 3".
	Note struct {
		Text        string
		IsYes, IsNo bool
	}
)

// Refute returns the finding for an option that an answer gets wrong, or nil if the answer is right. It prefers one that
// can be shown, by a run or an order, and then one that the answer selects.
func (s *Solution) Refute(a Answer) (best *Finding) {
	for _, wrong := range []Answer{a &^ s.Right, s.Right &^ a} {
		for i := range s.Findings {
			if f := &s.Findings[i]; wrong.Has(i) {
				if f.Script != "" || len(f.Order) > 0 {
					return f
				}
				best = cmp.Or(best, f)
			}
		}
	}
	return best
}
