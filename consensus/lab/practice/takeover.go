package practice

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// The mistakes in Takeover problems, besides mostCommonValue.
var (
	needsTwoReports = phrase.Format("A value that only one promise reports can be dropped")
	keepsOwnLog     = phrase.Format("The new leader’s own log wins, as in Raft")
	onlyLastBallot  = phrase.Format("Only the latest leader’s proposals count")
	gapStaysOpen    = phrase.Format("A gap can wait for the next command")
	noOpEverywhere  = phrase.Format("Every empty slot gets a no-op")
)

// solveTakeover finds what the new leader proposes in each slot.
func solveTakeover(p *problem.Problem) (s problem.Solution, err error) {
	if !isValidTakeover(p) {
		return s, errUnsolvable
	}
	ballot, values := runTakeover(p)
	if ballot != p.Ballot {
		return s, errUnsolvable
	}

	s.Right = slotsAnswer(p, values)
	s.Mistakes = takeoverMistakes(p, values)

	script := takeoverScript(p)
	for _, o := range p.Options() {
		f := explainSlot(p, values, o)
		f.Script = script
		s.Findings = append(s.Findings, f)
	}
	return s, nil
}

// isValidTakeover reports whether the leader's own promise is among the rows, and each earlier ballot has at most one
// value in a slot.
func isValidTakeover(p *problem.Problem) bool {
	for i := range p.Slots() {
		a := reports(p, consensus.Index(i+1))
		values := map[consensus.Term]string{}
		for _, id := range a.all().Members() {
			e := a.accepted(id)
			if value, ok := values[e.Term]; ok && value != e.Value {
				return false
			}
			values[e.Term] = e.Value
		}
		if !a.isValid() || a.highest().Term >= p.Ballot {
			return false
		}
	}
	hasEarlierRound := p.Ballot > 2*spec.BallotsPerRound
	return hasEarlierRound && consensus.FirstNodes(len(p.Rows)).Has(p.Proposer())
}

// slotsAnswer returns the answer that selects a value in each slot.
func slotsAnswer(p *problem.Problem, values []string) (a problem.Answer) {
	for i, o := range p.Options() {
		if o.Value == values[o.Index-1] {
			a |= 1 << i
		}
	}
	return a
}

// explainSlot explains the leader's choice in a slot to someone who has selected o.
func explainSlot(p *problem.Problem, values []string, o problem.Option) (f problem.Finding) {
	slot, a := int(o.Index), reports(p, o.Index)
	mark := func(nodes consensus.NodeSet, slot int) {
		for _, id := range nodes.Members() {
			f.Marks = append(f.Marks, problem.Mark{Row: uint32(id - 1), Index: consensus.Index(slot)})
		}
	}
	switch value := values[slot-1]; value {
	case problem.Free:
		f.Title = phrase.Format("Slot {1} stays free", slot)
		f.Why = phrase.Format("No promise reports anything in slot {1} or after it. It isn’t a gap, so it can wait for a new command.", slot)
		mark(consensus.FirstNodes(len(p.Rows)), slot)
	case problem.NoOp:
		next := slot + 1 + slices.IndexFunc(values[slot:], func(v string) bool { return v != problem.NoOp })
		f.Title = phrase.Format("Slot {1} gets a no-op", slot)
		f.Why = phrase.Format("No promise reports a value in slot {1}, so any would be safe. But slot {2} can’t be applied until this gap is filled, so the leader doesn’t wait for a command.", slot, next)
		holders, _ := reports(p, consensus.Index(next)).holders(values[next-1], a.all())
		mark(holders, next)
	default:
		adopted := a.highest()
		f.Title = phrase.Format("Slot {1} keeps {2}", slot, value)
		f.Why = phrase.Format("The highest ballot reported in slot {1} is {2}, with {3}. One report is enough: if the silent nodes accepted it too, it is already chosen.", slot, ballotText(adopted.Term), value)
		if _, lower := a.holders(o.Value, a.all()); lower > 0 && o.Value != value {
			f.Why = explainOutranked(problem.Entry{Term: lower, Value: o.Value}, adopted)
		}
		f.Why = a.withTieBreak(f.Why, adopted, a.all())
		mark(a.voters(adopted.Term), slot)
	}
	return f
}

// takeoverMistakes returns the answer to which each mistake leads, given the right values.
func takeoverMistakes(p *problem.Problem, right []string) []problem.Mistake {
	// adopting fills the gaps correctly, but adopts what choose returns.
	adopting := func(choose func(acceptors) string) problem.Answer {
		values, filler := make([]string, len(right)), problem.Free

		// An empty slot is a gap only if a later slot has a value, so the slots are visited from the end.
		for i := range slices.Backward(values) {
			values[i] = cmp.Or(choose(reports(p, consensus.Index(i+1))), filler)
			if values[i] != problem.Free {
				filler = problem.NoOp
			}
		}
		return slotsAnswer(p, values)
	}

	replacing := func(from, to string) problem.Answer {
		values := slices.Clone(right)
		for i, value := range values {
			if value == from {
				values[i] = to
			}
		}
		return slotsAnswer(p, values)
	}

	repeated := func(a acceptors) string {
		for _, value := range colors {
			if holders, _ := a.holders(value, a.all()); holders.Len() > 1 {
				return value
			}
		}
		return ""
	}

	var latest consensus.Term
	for i := range right {
		latest = max(latest, reports(p, consensus.Index(i+1)).highest().Term)
	}

	return []problem.Mistake{
		{Name: mostCommonValue, Answer: adopting(func(a acceptors) string { return cmp.Or(repeated(a), a.highest().Value) })},
		{Name: onlyLastBallot, Answer: adopting(func(a acceptors) string {
			if e := a.highest(); e.Term == latest {
				return e.Value
			}
			return ""
		})},
		{Name: gapStaysOpen, Answer: replacing(problem.NoOp, problem.Free)},
		{Name: needsTwoReports, Answer: adopting(repeated)},
		{Name: noOpEverywhere, Answer: replacing(problem.Free, problem.NoOp)},
		{Name: keepsOwnLog, Answer: adopting(func(a acceptors) string { return a.accepted(p.Proposer()).Value })},
	}
}
