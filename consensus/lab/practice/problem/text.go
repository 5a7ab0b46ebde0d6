package problem

import (
	"encoding/base64"
	"errors"
	"slices"

	"parley/consensus"
	"parley/internal/wire"
)

// The limits of a problem.
const (
	RowsMax    = 7
	EntriesMax = 12 // in a row or a request, as in Figure 7 of the Raft paper
	OptionsMax = 64 // the bits of an Answer
	OpsMax     = 8
	valueMax   = 8 // bytes
	termMax    = 9999
)

// String returns the problem in unpadded base64url. Links depend on this format.
func (p Problem) String() string {
	var c wire.Coder
	p.code(&c)
	return base64.RawURLEncoding.EncodeToString(c.Out)
}

// Parse is the inverse of [Problem.String]. It checks the limits and the shape, but not whether a run can reach the state.
func Parse(text string) (p Problem, err error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	c := wire.Coder{In: data, Reading: true}
	p.code(&c)
	c.End()
	if err != nil || c.Problem != "" || !p.isWellFormed() || len(p.Options()) > OptionsMax {
		return Problem{}, errors.New("this problem is damaged; ask for the link again")
	}
	return p, nil
}

func (p *Problem) isWellFormed() bool {
	switch p.Kind {
	case Read:
		return p.Asked < len(p.Ops) && !p.Ops[p.Asked].IsWrite &&
			!slices.ContainsFunc(p.Ops, func(op Op) bool { return !op.Client.IsClient() || op.Start >= op.End })
	case Append:
		return len(p.Rows) == 1
	case Takeover:
		return len(p.Rows) == Promises && p.Slots() > 0 &&
			!slices.ContainsFunc(p.Rows, func(row Row) bool { return len(row.Entries) != p.Slots() })
	default:
		return len(p.Rows) > 0
	}
}

func (p *Problem) code(c *wire.Coder) {
	codeNumber(c, &p.Kind, 0, Takeover)
	if p.Kind == Read {
		wire.List(c, &p.Ops, OpsMax, func(c *wire.Coder, op *Op) {
			c.Byte((*byte)(&op.Client))
			c.Flag(&op.IsWrite)
			c.Text(&op.Value, valueMax)
			codeNumber(c, &op.Start, 1, 2*OpsMax)
			codeNumber(c, &op.End, 1, 2*OpsMax)
		})
		codeNumber(c, &p.Asked, 0, OpsMax)
		return
	}

	if p.Kind == Takeover {
		p.codePromises(c)
		return
	}

	isPaxos, entriesMax := p.Kind.IsPaxos(), EntriesMax
	if isPaxos {
		entriesMax = 1
	}
	codeEntry := func(c *wire.Coder, e *Entry) {
		codeNumber(c, &e.Term, 1, termMax)
		if isPaxos {
			c.Text(&e.Value, valueMax)
		}
	}

	wire.List(c, &p.Rows, RowsMax, func(c *wire.Coder, row *Row) {
		codeNumber(c, &row.Term, 0, termMax)
		wire.List(c, &row.Entries, entriesMax, codeEntry)
	})

	if p.Kind == Append {
		codeNumber(c, &p.Request.Term, 1, termMax)
		codeNumber(c, &p.Request.PrevIndex, 0, EntriesMax)
		codeNumber(c, &p.Request.PrevTerm, 0, termMax)
		wire.List(c, &p.Request.Entries, EntriesMax, codeEntry)
	}
	if p.Kind == Proposal {
		codeNumber(c, &p.Ballot, 1, termMax)
		codeNumber(c, &p.Promised[0], 0, consensus.FirstNodes(len(p.Rows))[0])
	}
}

func codeNumber[T ~uint8 | ~uint32 | ~uint64 | ~int](c *wire.Coder, v *T, least, most T) {
	n := uint64(*v)
	c.Uint64(&n)
	if n < uint64(least) || n > uint64(most) {
		c.Fail("a number is out of range")
	}
	*v = T(n)
}
