package practice

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// drawHistory runs three clients against an atomic register, with a limit on the operations in progress. It asks for the
// result of the last read.
func drawHistory(r *consensus.Rand, writes, reads, openMax int) problem.Problem {
	isWrite := shuffle(r, append(slices.Repeat([]bool{true}, writes), make([]bool, reads)...))
	p := problem.Problem{Kind: problem.Read}

	var clients [3]struct {
		op                int // a position in p.Ops
		isOpen, isApplied bool
	}
	value, now, open, written := problem.InitialValue, 0, 0, 0

	// The clock ticks only when an operation starts or ends, so each takes two ticks, and no two times are equal.
	for now < 2*len(isWrite) {
		i := between(r, 0, len(clients)-1)
		switch c := &clients[i]; {
		case c.isApplied:
			now, open = now+1, open-1
			p.Ops[c.op].End, c.isOpen, c.isApplied = now, false, false
		case c.isOpen && isWrite[c.op]:
			value, c.isApplied = p.Ops[c.op].Value, true
		case c.isOpen:
			p.Ops[c.op].Value, c.isApplied = value, true
		case open < openMax && len(p.Ops) < len(isWrite):
			now, open = now+1, open+1
			c.op, c.isOpen = len(p.Ops), true
			op := problem.Op{Client: consensus.Client(i + 1), IsWrite: isWrite[c.op], Start: now}
			if op.IsWrite {
				written++
				op.Value = strconv.Itoa(10 * written) // not to be confused with the steps of an order
			} else {
				p.Asked = c.op
			}
			p.Ops = append(p.Ops, op)
		}
	}

	p.Ops[p.Asked].Value = ""
	return p
}

// drawNoOverlap draws operations that take turns.
func drawNoOverlap(r *consensus.Rand) []problem.Problem {
	if p := drawHistory(r, between(r, 2, 3), between(r, 1, 2), 1); p.Ops[0].IsWrite {
		return []problem.Problem{p}
	}
	return nil
}

// drawOverlappingWrite draws a pair in which a write does, and does not, overlap the only read.
func drawOverlappingWrite(r *consensus.Rand) []problem.Problem {
	p := drawHistory(r, between(r, 2, 4), 1, 2)
	return contrastWithOverlap(p, between(r, 0, len(p.Ops)-1))
}

// drawOtherRead draws a pair in which another read does, and does not, end before the asked one starts.
func drawOtherRead(r *consensus.Rand) []problem.Problem {
	p := drawHistory(r, between(r, 2, 3), pick(r, 2, 2, 3), 3)
	if other := between(r, 0, len(p.Ops)-1); !p.Ops[other].IsWrite {
		return contrastWithOverlap(p, other)
	}
	return nil
}

// contrastWithOverlap pairs a problem with one in which an operation overlaps the asked read. It returns nil unless that
// swaps just two events, and changes the answer.
func contrastWithOverlap(p problem.Problem, other int) []problem.Problem {
	twin := p
	twin.Ops = slices.Clone(p.Ops)
	earlier, later := &twin.Ops[min(other, p.Asked)], &twin.Ops[max(other, p.Asked)]
	if earlier.End+1 != later.Start || earlier.Client == later.Client {
		return nil
	}
	earlier.End, later.Start = later.Start, earlier.End

	allowed := func(p *problem.Problem) problem.Answer {
		h := append(history(slices.Clone(p.Ops)), initialWrite)
		return selectOptions(p, func(o problem.Option) bool {
			h[p.Asked].Value = o.Value
			return h.linearize(nil, "") != nil
		})
	}
	if allowed(&p) == allowed(&twin) {
		return nil
	}
	return []problem.Problem{p, twin}
}
