// Package feedback puts the solution of a practice problem into words: the whole answer, and the moves that demonstrate
// a finding. It uses the language of the page.
package feedback

import (
	"slices"
	"strconv"

	"parley/consensus/lab/practice/problem"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// Answer states the whole right answer, as a heading.
func Answer(p *problem.Problem, s *problem.Solution) string {
	var nodes, values, titles []string
	for i, o := range p.Options() {
		if s.Right.Has(i) {
			nodes = append(nodes, o.Node.String())
			values = append(values, o.Value)
			titles = append(titles, texts.Sentence(s.Findings[i].Title))
		}
	}

	switch last := len(values) - 1; {
	case p.Kind == problem.Append:
		return describeLog(logAfter(p, s))
	case s.Right == 0:
		return texts.Get("practice.none")
	case p.Kind == problem.Election:
		return texts.Get("feedback.winners", "nodes", list(nodes))
	case p.Kind == problem.Loss:
		return texts.Get("feedback.losable", "entries", describeEntries(p, s.Right))
	case p.Kind == problem.Takeover:
		for i, value := range values {
			values[i] = SlotText(value)
		}
		return texts.Get("feedback.slots", "values", texts.Enumerate(values))
	case p.Kind == problem.Read && last == 0:
		return texts.Get("feedback.value", "value", values[0])
	case p.Kind == problem.Read:
		return texts.Get("feedback.values", "values", texts.Enumerate(values[:last]), "last", values[last])
	}
	return clauses(titles)
}

// SlotText returns the label of an option's value in a Takeover problem.
func SlotText(value string) string {
	switch value {
	case problem.NoOp:
		return texts.Get("board.no-op")
	case problem.Free:
		return texts.Get("board.free")
	}
	return value
}

// describeEntries names the selected entries, grouped by term.
func describeEntries(p *problem.Problem, selected problem.Answer) string {
	var terms, groups []string
	indexes := map[string][]string{}
	for i, o := range p.Options() {
		if term := strconv.Itoa(int(o.Term)); selected.Has(i) {
			if !slices.Contains(terms, term) {
				terms = append(terms, term)
			}
			indexes[term] = append(indexes[term], strconv.Itoa(int(o.Index)))
		}
	}
	for _, term := range terms {
		groups = append(groups, texts.Get("feedback.entries", "indexes", list(indexes[term]), "term", term))
	}
	return clauses(groups)
}

// logAfter returns the follower's log after the request of an Append problem.
func logAfter(p *problem.Problem, s *problem.Solution) (log []problem.Entry) {
	for i, o := range p.Options() {
		if s.Right.Has(i) {
			log = append(log, problem.Entry{Term: o.Term})
		}
	}
	return log
}

func describeLog(log []problem.Entry) string {
	if len(log) == 0 {
		return texts.Get("feedback.no-log")
	}
	var terms []string
	for _, e := range log {
		terms = append(terms, strconv.Itoa(int(e.Term)))
	}
	return texts.Get("feedback.log", "terms", texts.Enumerate(terms))
}

func list(items []string) string { return view.List(texts.Page(), items) }

func clauses(items []string) string { return texts.Clauses(items[0], items[1:]...) }
