package feedback

import (
	"cmp"
	"strconv"

	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

// Selection lists what an answer selects, whether or not it is right.
func Selection(p *problem.Problem, a problem.Answer) string {
	if a == 0 {
		return texts.Get("feedback.nothing")
	}
	if p.Kind == problem.Loss || p.Kind == problem.Append {
		return describeEntries(p, a)
	}
	var parts []string
	for i, o := range p.Options() {
		switch {
		case !a.Has(i):
		case p.Kind == problem.Election:
			parts = append(parts, o.Node.String())
		case p.Kind == problem.Takeover:
			parts = append(parts, texts.Get("feedback.in-slot", "slot", strconv.Itoa(int(o.Index)), "value", SlotText(o.Value)))
		case p.Kind == problem.Chosen:
			parts = append(parts, cmp.Or(o.Value, texts.Get("board.no-value")))
		default:
			parts = append(parts, cmp.Or(o.Value, texts.Get("board.any-value")))
		}
	}
	return texts.Enumerate(parts)
}
