package tendermint

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// statement is a proposal, a prevote or a precommit, signed by a node. It never changes.
type statement struct {
	kind   consensus.MessageKind // KindProposal, KindPrevote or KindPrecommit
	signer consensus.NodeID
	term   consensus.Term // height and round
	value  value

	// Only in a proposal:
	block      []consensus.Entry
	validRound int
}

// value identifies a block; it is the paper's id(v). client and seq name the block's first command, so that the page
// can show which block a vote is for.
type value struct {
	hash   uint32 // never 0 for a block, so that it differs from nilValue
	client consensus.NodeID
	seq    uint32
}

// nilValue is the value of a vote for no block.
var nilValue value

// setBlock sets the block of a proposal, which must not be empty, and its value.
func (s *statement) setBlock(block []consensus.Entry) {
	hash := consensus.Hash((&messageBody{commands: block}).encode())
	s.block = block
	s.value = value{max(uint32(hash), 1), block[0].Client, block[0].Seq}
}

// equal reports whether two statements of the same round are identical.
func (s *statement) equal(other *statement) bool {
	return s.kind == other.kind && s.signer == other.signer && s.value == other.value && s.validRound == other.validRound
}

// signatureOutcome returns the outcome of ruleSignatures that describes the statement.
func (s *statement) signatureOutcome() spec.Statement {
	switch {
	case s.kind == KindProposal:
		return spec.Proposal
	case s.kind == KindPrevote && s.value == nilValue:
		return spec.PrevoteNil
	case s.kind == KindPrevote:
		return spec.Prevote
	case s.value == nilValue:
		return spec.PrecommitNil
	}
	return spec.Precommit
}

// round contains the statements of one round that a node holds. A Byzantine node may have signed several of the same
// kind. All of them count, because another honest node may have acted on any of them.
type round struct {
	term       consensus.Term
	statements []statement // in the order of their arrival; only grows
}

// findProposal returns the first proposal that matches, or nil.
func (r round) findProposal(matches func(*statement) bool) *statement {
	for i := range r.statements {
		if s := &r.statements[i]; s.kind == KindProposal && matches(s) {
			return s
		}
	}
	return nil
}

// signersOf returns the signers of the statements that match.
func (r round) signersOf(matches func(*statement) bool) (set consensus.NodeSet) {
	for i := range r.statements {
		if s := &r.statements[i]; matches(s) {
			set.Add(s.signer)
		}
	}
	return set
}

// signers returns the nodes that have signed any statement in the round.
func (r round) signers() consensus.NodeSet {
	return r.signersOf(func(*statement) bool { return true })
}

// voters returns the nodes that have cast a vote of this kind, for any value.
func (r round) voters(kind consensus.MessageKind) consensus.NodeSet {
	return r.signersOf(func(s *statement) bool { return s.kind == kind })
}

// votersFor returns the nodes that have cast a vote of this kind for a value.
func (r round) votersFor(kind consensus.MessageKind, v value) consensus.NodeSet {
	return r.signersOf(func(s *statement) bool { return s.kind == kind && s.value == v })
}

// certificate returns a proposal, followed by the votes of this kind for its block.
func (r round) certificate(p *statement, kind consensus.MessageKind) []statement {
	all := []statement{*p}
	for _, s := range r.statements {
		if s.kind == kind && s.value == p.value {
			all = append(all, s)
		}
	}
	return all
}

// rounds are the rounds for which a node holds statements, ascending by term.
type rounds []round

// find returns the position of a round, or the position at which to insert it.
func (all rounds) find(term consensus.Term) (index int, found bool) {
	return slices.BinarySearchFunc(all, term, func(r round, t consensus.Term) int { return cmp.Compare(r.term, t) })
}

// ofTerm returns the round of a term. It is empty if the node holds no statement of that term.
func (all rounds) ofTerm(term consensus.Term) round {
	if i, ok := all.find(term); ok {
		return all[i]
	}
	return round{term: term}
}

// ofHeights returns the rounds of the heights from first to last.
func (all rounds) ofHeights(first, last int) rounds {
	return all.within(termRange{termOf(max(first, 0), 0), termOf(last+1, 0) - 1})
}

// ofHeight returns the rounds of one height.
func (all rounds) ofHeight(height int) rounds { return all.ofHeights(height, height) }

// termRange is a range of terms, with both ends included.
type termRange struct{ first, last consensus.Term }

// allTerms and noTerms are the largest range and the empty range.
var allTerms, noTerms = termRange{0, math.MaxUint32 - 1}, termRange{math.MaxUint32, 0}

// extendedTo returns the smallest range that includes both r and t.
func (r termRange) extendedTo(t consensus.Term) termRange {
	return termRange{min(r.first, t), max(r.last, t)}
}

// within returns the rounds of a range of terms.
func (all rounds) within(r termRange) rounds {
	from, _ := all.find(r.first)
	to, _ := all.find(r.last + 1)
	return all[from:max(from, to)]
}

// signerStatementsMax is how many statements of one signer a round holds. An honest node signs three, and a Byzantine
// node a few more. But a node that is wiped again and again could sign thousands, and their round would not fit into a
// message.
const signerStatementsMax = 16

// add adds a statement, and reports whether it did. It ignores a duplicate, and statements beyond signerStatementsMax.
func (all *rounds) add(s statement) bool {
	i, ok := all.find(s.term)
	if !ok {
		*all = slices.Insert(*all, i, round{term: s.term})
	}
	r := &(*all)[i]
	bySigner := 0
	for k := range r.statements {
		if other := &r.statements[k]; other.signer == s.signer {
			if bySigner++; s.equal(other) || bySigner == signerStatementsMax {
				return false
			}
		}
	}
	r.statements = append(r.statements, s)
	return true
}

// dropBefore removes the rounds of lower heights, and returns the size of their blocks.
func (all *rounds) dropBefore(height int) (droppedBytes int) {
	dropped := all.ofHeights(0, max(height, 1)-1)
	for _, r := range dropped {
		for i := range r.statements {
			droppedBytes += r.statements[i].blockBytes()
		}
	}
	*all = slices.Delete(*all, 0, len(dropped))
	return droppedBytes
}

// clone returns an independent copy. The statements are shared, because their lists only grow.
func (all rounds) clone() rounds {
	c := slices.Clone(all)
	for i := range c {
		c[i].statements = slices.Clip(c[i].statements)
	}
	return c
}

// entryBytes is the memory of an entry without its command.
const entryBytes = 48

// blockBytes returns the memory that the block of a proposal takes.
func (s *statement) blockBytes() (total int) {
	for i := range s.block {
		total += entryBytes + len(s.block[i].Command)
	}
	return total
}
