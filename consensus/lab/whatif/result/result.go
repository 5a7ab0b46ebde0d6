// Package result holds the rows that package whatif computes, and the wording that the page and the command line share.
// All texts are phrases; see package phrase.
package result

import (
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
)

// Verdict sums up a row.
type Verdict uint8

// The verdicts.
const (
	Unknown  Verdict = iota // nothing was seen to go wrong, but the replay or a check is incomplete
	Failed                  // an invariant broke, or something went wrong for clients
	Diverged                // nothing went wrong, but the faults did not strike as in the original run
	Safe                    // nothing went wrong under the same faults
)

// Row is the outcome of one replay.
type Row struct {
	Label   string // the change, such as "acks: all", or "Your run"
	Verdict Verdict

	Broken  []string // the names of the invariants that broke
	Harm    []string // what went wrong for clients: "confirmed writes lost: 2 of 3"
	Price   []string // what was refused or left unanswered: "writes refused: 2 of 3"
	Remarks []string // sentences on how the replay differs from the original run, or what is unknown

	// Script plays the replay. The row describes it at End, which includes the time to settle.
	Script string
	End    consensus.Time
}

// Title returns the question that a table answers.
func Title() string { return phrase.Format("What would have prevented this?") }

// Headings returns the headings of Cells.
func Headings() [3]string {
	return [...]string{phrase.Format("Broken invariants"), phrase.Format("Harm to clients"), phrase.Format("Refused or unanswered")}
}

// Cells returns the lines of Broken, Harm and Price, with a placeholder for an empty list.
func (r *Row) Cells() [3][]string {
	cells := [...][]string{r.Broken, r.Harm, r.Price}
	for i := range cells {
		switch {
		case len(cells[i]) > 0:
		case r.Verdict == Unknown:
			cells[i] = []string{phrase.Format("none seen")}
		default:
			cells[i] = []string{phrase.Format("none")}
		}
	}
	return cells
}

// Conclusion returns the text below a complete table, whose first row is the original run.
func Conclusion(rows []Row) string {
	anyChange := func(v Verdict) bool {
		return slices.ContainsFunc(rows[1:], func(r Row) bool { return r.Verdict == v })
	}
	switch {
	case len(rows) <= 1:
		return phrase.Format("There is no setting to try for this run.")
	case rows[0].Verdict == Safe:
		return phrase.Format("Nothing went wrong in your run. Other faults may give other results.")
	case anyChange(Safe):
		return phrase.Format("This holds for these faults only.")
	case anyChange(Diverged):
		return phrase.Format("Where a change helped, your actions also played out differently. This holds for these replays only.")
	case anyChange(Unknown):
		return phrase.Format("No single change is known to help, but some replays were inconclusive.")
	}
	return phrase.Format("None of these changes would have prevented all of it on its own.")
}
