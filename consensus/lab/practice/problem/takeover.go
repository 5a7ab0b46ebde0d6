package problem

import (
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/wire"
)

// The size of a Takeover problem, which fits on a phone.
const (
	Promises = 3 // exactly a majority: with more, the leader could choose which ones to use
	SlotsMax = 4
)

// The values of the options that every slot of a Takeover problem has.
const (
	NoOp = "no-op"
	Free = "" // the leader proposes nothing until a client sends a command
)

// Slots returns the number of slots that a Takeover problem asks about, or 0 for another kind.
func (p *Problem) Slots() int {
	if p.Kind != Takeover {
		return 0
	}
	return len(p.Rows[0].Entries)
}

// Proposer returns the owner of Ballot: for Takeover, the new leader.
func (p *Problem) Proposer() consensus.NodeID {
	return consensus.NodeID(p.Ballot % spec.BallotsPerRound)
}

// codePromises codes the fields of a Takeover problem. Every row has promised its ballot.
func (p *Problem) codePromises(c *wire.Coder) {
	codeNumber(c, &p.Ballot, 1, termMax)
	wire.List(c, &p.Rows, Promises, func(c *wire.Coder, row *Row) {
		row.Term = p.Ballot
		wire.List(c, &row.Entries, SlotsMax, func(c *wire.Coder, e *Entry) {
			codeNumber(c, &e.Term, 0, termMax)
			if e.Term > 0 {
				c.Text(&e.Value, valueMax)
			}
		})
	})
}

// slotOptions returns, for each slot, the reported values in alphabetical order, NoOp and Free.
func (p *Problem) slotOptions() (options []Option) {
	for i := range p.Slots() {
		var values []string
		for _, row := range p.Rows {
			if e := row.Entries[i]; e.Term > 0 {
				values = append(values, e.Value)
			}
		}
		slices.Sort(values)
		for _, value := range append(slices.Compact(values), NoOp, Free) {
			options = append(options, Option{Index: consensus.Index(i + 1), Value: value})
		}
	}
	return options
}

// Select returns an answer after a tap on an option. In Paxos, a slot has one value, so the option replaces the others of
// its slot. Otherwise it is toggled.
func (p *Problem) Select(a Answer, option int) Answer {
	if !p.Kind.IsPaxos() {
		return a ^ 1<<option
	}
	options := p.Options()
	for i, o := range options {
		if o.Index == options[option].Index {
			a &^= 1 << i
		}
	}
	return a | 1<<option
}

// IsAnswered reports whether an answer built with Select has something selected, and leaves out no slot.
func (p *Problem) IsAnswered(a Answer) bool { return bits.OnesCount64(uint64(a)) >= max(1, p.Slots()) }
