package problem

import "slices"

// Kinds lists the kinds of problem in the order of the course.
var Kinds = []Kind{Read, Election, Append, Loss, Chosen, Proposal, Takeover}

// Levels is the number of cases of each kind.
const Levels = 3

// Case is a part of the rule that a kind of problem tests.
type Case struct {
	Kind  Kind
	Level uint8 // from 0, the easiest, to Levels-1
}

var caseNames = [...][Levels]string{
	Read:     {"no-overlap", "overlapping-write", "other-read"},
	Election: {"last-term", "log-length", "any-majority"},
	Append:   {"matching-prefix", "conflict", "delayed-request"},
	Loss:     {"minority", "old-entry", "two-elections"},
	Chosen:   {"majority", "one-ballot", "shared-round"},
	Proposal: {"free-or-bound", "highest-ballot", "same-round"},
	Takeover: {"adopt-or-free", "gap", "ballot-per-slot"},
}

// Cases returns the cases of a kind, from easy to hard.
func (k Kind) Cases() (cases []Case) {
	for level := range uint8(Levels) {
		cases = append(cases, Case{k, level})
	}
	return cases
}

// RequiredCases returns the cases of a kind that are not optional, from easy to hard.
func (k Kind) RequiredCases() []Case { return slices.DeleteFunc(k.Cases(), Case.IsOptional) }

// IsOptional reports whether the case goes beyond the core of the course. Its skill is earned without it.
func (c Case) IsOptional() bool { return c.Name() == "two-elections" }

// IsValid reports whether the case exists.
func (c Case) IsValid() bool { return int(c.Kind) < len(caseNames) && c.Level < Levels }

// Name returns a slug that no other case of any kind has. Text keys and stored progress depend on it.
func (c Case) Name() string { return caseNames[c.Kind][c.Level] }

// Size returns the number of problems in one try: one for the easiest case, and a contrasting pair for the others.
func (c Case) Size() int { return min(int(c.Level)+1, 2) }
