package board

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/internal/sorting"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// History shows the operations of a Read problem as bars, with a time line for each client.
type History struct {
	initial string
	clients []clientLine
}

type clientLine struct {
	name string
	bars []bar
}

type bar struct {
	label, description  string
	kind                string // "write", "read" or "asked"
	state               string // in a lesson: "waiting", "wrong" or ""
	hue                 int
	isMarked, isChanged bool
	step                int // its place in the finding's order, from 1; 0 if there is no order
	style, pointStyle   string
}

// Distances on the time axis, in arbitrary units. Only the order of events matters, so a bar can stretch to fit its label.
const (
	eventGap = 20
	barMin   = 4 * eventGap
	axisMin  = 3 * barMin // so that a single bar does not fill the line
)

// newHistory draws the operations. states has the bar.state of each; the first lanes clients get a line even if idle.
func newHistory(q *Question, states map[int]string, lanes int) *History {
	ops := q.Problem.Ops
	f := cmp.Or(q.Finding, &problem.Finding{})
	x := timeAxis(ops)
	points := linearizationPoints(ops, f.Order, x)
	percent := func(units int) string {
		return strconv.FormatFloat(100*float64(units)/float64(max(axisMin, x[len(x)-1]+eventGap/2)), 'f', 1, 64) + "%"
	}

	bars := map[consensus.NodeID][]bar{}
	for i, op := range ops {
		b := bar{
			label: T("board.read", "value", cmp.Or(op.Value, "?")), kind: "read", hue: valueHue(op.Value),
			isMarked: slices.Contains(f.Marks, problem.Mark{Row: uint32(i)}), step: 1 + slices.Index(f.Order, uint32(i)),
			style: "left:" + percent(x[op.Start]) + ";width:" + percent(x[op.End]-x[op.Start]),
		}
		b.isChanged = q.Twin != nil && q.Move == nil && !slices.Contains(q.Twin.Ops, op)
		if op.IsWrite {
			b.label = T("board.write", "value", op.Value)
			b.kind = "write"
		} else if i == q.Problem.Asked {
			b.kind = "asked"
		}

		details := []string{T("board.span", "start", itoa(op.Start), "end", itoa(op.End))}
		if b.state = states[i]; b.state != "" {
			details = append(details, T("board.op."+b.state))
		}
		if b.step > 0 {
			b.pointStyle = "left:" + percent(points[b.step-1]) + ";--step:" + itoa(b.step)
			details = append(details, T("board.step", "step", itoa(b.step)))
		}

		spoken := strings.Replace(b.label, "?", T("board.question-mark"), 1) // screen readers skip punctuation
		b.description = texts.Clauses(spoken, details...)
		bars[op.Client] = append(bars[op.Client], b)
	}

	c := &History{initial: T("board.initially", "value", problem.InitialValue)}
	for id := consensus.Client(1); id.IsClient(); id++ {
		if bars[id] != nil || int(id-consensus.Client(1)) < lanes {
			c.clients = append(c.clients, clientLine{id.String(), bars[id]})
		}
	}
	return c
}

// valueHue returns the hue of a number, or of the name of a color.
func valueHue(value string) int {
	if n, err := strconv.Atoi(value); err == nil && n > 0 {
		return view.TermHue(consensus.Term(n))
	}
	return view.NamedHue(value)
}

// timeAxis returns the position of each time, up to the last response.
func timeAxis(ops []problem.Op) []int {
	x := []int{-eventGap / 2}
	byEnd := slices.Clone(ops)
	sorting.Func(byEnd, func(a, b problem.Op) int { return a.End - b.End })
	for _, op := range byEnd {
		for len(x) <= op.End {
			x = append(x, x[len(x)-1]+eventGap)
		}
		x[op.End] = max(x[op.End], x[op.Start]+barMin)
	}
	return x
}

// linearizationPoints returns ascending positions for the steps of an order, each inside its bar. It spreads them as far as
// they fit, and puts each halfway between its earliest and its latest position.
func linearizationPoints(ops []problem.Op, order []uint32, x []int) []int {
	points := make([]int, len(order))
	fits := false
	for gap := 2 * eventGap; gap > 0 && !fits; gap-- {
		earliest, latest := -gap, x[len(x)-1]+gap
		for step, i := range order {
			earliest = max(earliest+gap, x[ops[i].Start]+gap/2)
			points[step] = earliest
		}

		fits = true
		for step, i := range slices.Backward(order) {
			latest = min(latest-gap, x[ops[i].End]-gap/2)
			fits = fits && points[step] <= latest
			points[step] = (points[step] + latest) / 2
		}
	}
	return points
}
