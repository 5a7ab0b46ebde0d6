package practice

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/practice/problem"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// The mistakes in Read problems.
var (
	lastWriteStarted = phrase.Format("A read returns the last write that started")
	onlyWritesMatter = phrase.Format("What other reads returned doesn’t matter")
)

// solveRead gives the read each value in turn, and asks the checker.
func solveRead(p *problem.Problem) (s problem.Solution, err error) {
	h := append(history(slices.Clone(p.Ops)), initialWrite)

	// The explanations need unique values, so that a read identifies its write, and distinct times.
	times := map[int]bool{}
	for i, op := range h {
		times[op.Start], times[op.End] = true, true
		if op.IsWrite && h.writeOf(op.Value) != i {
			return s, errUnsolvable
		}
	}
	if len(p.Ops) == 0 || len(times) < 2*len(h) {
		return s, errUnsolvable
	}

	read, last := &h[p.Asked], initialWrite
	var byWrites problem.Answer
	for i, o := range p.Options() {
		read.Value = o.Value
		verdict, write := h.check(), h[h.writeOf(o.Value)]
		var f problem.Finding
		if len(verdict.Anomalies) == 0 {
			s.Right |= 1 << i
			f = h.allow(p.Asked)
		} else {
			f = h.ruleOut(p.Asked)
		}
		if verdict.UnknownReason != "" || f.Why == "" {
			return s, errUnsolvable
		}
		s.Findings = append(s.Findings, f)

		if write.Start < read.Start && write.Start > last.Start {
			last = write
		}
		overwrites := func(op problem.Op) bool { return op.IsWrite && write.End < op.Start && op.End < read.Start }
		if write.Start < read.End && !slices.ContainsFunc(h, overwrites) {
			byWrites |= 1 << i
		}
	}

	if s.Right == 0 {
		return s, errUnsolvable
	}
	s.Mistakes = []problem.Mistake{{Name: lastWriteStarted, Answer: valueAnswer(p, last.Value)}, {Name: onlyWritesMatter, Answer: byWrites}}
	return s, nil
}

// history is the operations on the register x. No two writes have the same value, and no two events the same time.
type history []problem.Op

// check asks the linearizability checker.
func (h history) check() linearizability.Verdict {
	var events []linearizability.Event
	for i, op := range h {
		command, result := "get x", op.Value
		if op.IsWrite {
			command = "set x " + op.Value
			result = string(kvMachine.New().Apply([]byte(command)))
		}
		client := consensus.Client(i + 1)
		events = append(events,
			linearizability.Event{Kind: linearizability.Invoke, Client: client, Seq: 1, Index: uint32(op.Start - initialWrite.Start), Text: command},
			linearizability.Event{Kind: linearizability.Response, Client: client, Seq: 1, Index: uint32(op.End - initialWrite.Start), Text: result})
	}
	sorting.Func(events, func(a, b linearizability.Event) int { return int(a.Index) - int(b.Index) })
	checker := linearizability.New(kvMachine)
	checker.Add(events...)
	checker.CheckPending()
	return checker.Verdict
}

// initialWrite stands for the value that x has before the picture begins.
var initialWrite = problem.Op{IsWrite: true, Value: problem.InitialValue, Start: -2, End: -1}

// linearize extends an order of operations, after which x has the given value, to all of them. It returns nil if it cannot.
func (h history) linearize(order []int, value string) []int {
	if len(order) == len(h) {
		return order
	}
	for i, op := range h {
		fits := !slices.Contains(order, i) && (op.IsWrite || op.Value == value)
		for j, other := range h {
			fits = fits && (other.End > op.Start || slices.Contains(order, j))
		}
		if fits {
			if whole := h.linearize(append(order, i), op.Value); whole != nil {
				return whole
			}
		}
	}
	return nil
}

func (h history) writeOf(value string) int {
	return slices.IndexFunc(h, func(op problem.Op) bool { return op.IsWrite && op.Value == value })
}

// precedence finds an operation with the first value that ends before one with the second starts. That proves that the
// first value was written first. It prefers writes, which are easier to follow.
func (h history) precedence(first, second string) (before, after int, ok bool) {
	for i, a := range h {
		for j, b := range h {
			if a.Value == first && b.Value == second && a.End < b.Start && (!ok || a.IsWrite && b.IsWrite) {
				before, after, ok = i, j, true
			}
		}
	}
	return before, after, ok
}

func (h history) name(i int) string {
	if h[i].IsWrite {
		return phrase.Format("{1}’s write of {2}", h[i].Client.String(), h[i].Value)
	}
	return phrase.Format("{1}’s read of {2}", h[i].Client.String(), h[i].Value)
}

// allow shows an order in which the asked read returns its value.
func (h history) allow(asked int) (f problem.Finding) {
	order, value := h.linearize(nil, ""), h[asked].Value
	if order == nil {
		return f
	}
	for _, i := range order[1:] { // without initialWrite
		f.Order = append(f.Order, uint32(i))
	}
	f.Title = phrase.Format("It may return {1}", value)
	step, write := slices.Index(order, asked), h.writeOf(value)
	if value == problem.InitialValue {
		f.Why = phrase.Format("Each operation takes effect at one instant within its bar. In the order shown, this read is step {1}, before any write has taken effect.", step)
	} else {
		f.Why = phrase.Format("Each operation takes effect at one instant within its bar. In the order shown, {1} is step {2} and this read is step {3}, with no other write in between.",
			h.name(write), slices.Index(order, write), step)
	}
	return f
}

// ruleOut explains why the asked read cannot return its value, and marks the operations that prove it. If values are
// unique, either the read precedes its write, or two values must each precede the other (Gibbons and Korach, "Testing
// shared memories", 1997).
func (h history) ruleOut(asked int) (f problem.Finding) {
	value := h[asked].Value
	f.Title = phrase.Format("It can’t return {1}", value)
	if write := h.writeOf(value); h[asked].End < h[write].Start {
		f.Why = phrase.Format("{1} starts only after this read has ended.", h.name(write))
		f.Marks = []problem.Mark{{Row: uint32(asked)}, {Row: uint32(write)}}
		return f
	}

	for _, rival := range h {
		a, b, isOlder := h.precedence(value, rival.Value)
		c, d, isNewer := h.precedence(rival.Value, value)
		if rival.Value == value || !isOlder || !isNewer {
			continue
		}

		var text string
		ops := []int{a, b, c, d}
		switch {
		case h[c] == initialWrite:
			text = phrase.Format("{1} starts after this read ends, and still finds the initial value. So no write has taken effect yet.", h.name(b))
			ops = []int{asked, b}
		case value == problem.InitialValue:
			text = phrase.Format("{1} ends before this read starts. So the initial value is already overwritten, and it can’t come back.", h.name(c))
			ops = []int{c, asked}
		case a == asked && d == asked:
			text = phrase.Format("{1} ends before this read, and {2} starts after it. That value is written only once, so x has it the whole time in between.", h.name(c), h.name(b))
		case d == asked:
			text = phrase.Format("{1} ends before {2} starts, so {3} is the newer value. {4} ends before this read starts, so {5} is already overwritten.",
				h.name(a), h.name(b), rival.Value, h.name(c), value)
		default:
			text = phrase.Format("{1} ends before {2} starts, so {3} is the older value. {4} starts after this read ends, so {5} has not taken effect yet.",
				h.name(c), h.name(d), rival.Value, h.name(b), value)
		}

		var marks []problem.Mark
		for i, op := range h {
			if slices.Contains(ops, i) && op != initialWrite {
				marks = append(marks, problem.Mark{Row: uint32(i)})
			}
		}
		if f.Why == "" || len(marks) < len(f.Marks) {
			f.Why, f.Marks = text, marks
		}
	}
	return f
}
