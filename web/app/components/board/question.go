package board

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/feedback"
	"parley/web/texts"
)

// Question is a problem, and how far the student has come with it.
type Question struct {
	Problem  *problem.Problem
	Selected problem.Answer
	Solution *problem.Solution // nil until the answer is graded
	Finding  *problem.Finding  // the one being explained, or nil
	Twin     *problem.Problem  // the other problem of a graded pair, or nil
	Tap      func(option int)  // also called after grading

	Move *feedback.Move // shown instead of the answer and its grades; may be nil
	Run  *view.Run      // the run of the move
}

// New returns the picture of a question.
func New(q Question) *Board {
	p := q.Problem
	if q.Move != nil {
		q.Finding = &q.Move.Finding
	}

	c := &Board{ID: "board", HasValues: p.Kind.IsPaxos()}
	options, drawn := p.Options(), map[int]bool{}
	target := func(o problem.Option, label string) *Target {
		i := slices.Index(options, o)
		if i < 0 || q.Move != nil {
			return nil
		}
		t := &Target{Option: i, Label: label, IsPressed: q.Selected.Has(i), IsCopy: drawn[i], Grade: q.grade(i), Tap: q.Tap}
		if drawn[i] = true; t.Grade != "" {
			t.Label = texts.Clauses(label, T("board.mark."+t.Grade))
		}
		return t
	}

	addRow := func(row Row, entries []problem.Entry) {
		for _, e := range entries {
			cell, index := q.cell(e), len(row.Cells)+1
			if !p.Kind.IsPaxos() {
				cell.Target = target(problem.Option{Index: consensus.Index(index), Term: e.Term}, T("board.entry", "index", itoa(index), "term", cell.Term))
			}
			row.Cells = append(row.Cells, cell)
		}
		row.Target = target(problem.Option{Node: consensus.NodeID(len(c.Rows) + 1)}, c.Describe(row))
		c.Rows = append(c.Rows, row)
		c.Number(len(row.Cells))
	}

	if p.Kind.IsPaxos() {
		c.TermHeading = T("initial.promised")
		c.Headings = []string{T("logs.accepted")}
	} else if p.Kind != problem.Election { // a candidate can always move on to a higher term
		c.TermHeading = texts.Say("term")
	}

	for i, stored := range p.Rows {
		addRow(q.nodeRow(consensus.NodeID(i+1)), stored.Entries)
	}
	if p.Kind == problem.Append {
		addRow(q.requestRow(), p.Request.Entries)
	}
	if p.Kind == problem.Takeover {
		c.addSlots(p, target)
	}
	if p.Kind == problem.Read {
		c.History = newHistory(&q, nil, 0)
	}

	for _, o := range options {
		if o.Node == consensus.None && o.Index == 0 {
			text := q.valueText(o.Value)
			c.Chips = append(c.Chips, Cell{Value: text, Hue: valueHue(o.Value), Target: target(o, text)})
		}
	}

	if q.Move != nil {
		c.showMove(&q)
	} else if q.Twin != nil {
		c.showChanges(p, q.Twin)
	}
	if q.Solution != nil {
		c.showDecided(&q)
	}
	if q.Finding != nil {
		c.showEvidence(q.Finding)
		if p.Kind == problem.Election && q.Finding.Notes != nil {
			c.NoteHeading = T("board.votes", "node", feedback.Candidate(q.Finding).String())
		}
	}
	return c
}

// grade returns the Target.Grade of an option.
func (q *Question) grade(option int) string {
	switch isSelected := q.Selected.Has(option); {
	case q.Solution == nil, !isSelected && !q.Solution.Right.Has(option):
		return ""
	case !isSelected:
		return "missed"
	case q.Solution.Right.Has(option):
		return "right"
	}
	return "wrong"
}

func (q *Question) termText(term consensus.Term) string {
	switch {
	case !q.Problem.Kind.IsPaxos():
		return itoa(int(term))
	case term == 0:
		return noBallot
	}
	return string(spec.AppendTerm(nil, term, spec.TermBallot))
}

func (q *Question) valueText(value string) string {
	switch {
	case value != "":
		return value
	case q.Problem.Kind == problem.Proposal:
		return T("board.any-value")
	}
	return T("board.no-value")
}

func (q *Question) cell(e problem.Entry) Cell {
	if q.Problem.Kind.IsPaxos() {
		return Cell{Term: q.termText(e.Term), Value: e.Value, Hue: view.NamedHue(e.Value)}
	}
	return Cell{Term: q.termText(e.Term), Hue: view.TermHue(e.Term)}
}

// nodeRow returns the row of a node, without its entries.
func (q *Question) nodeRow(id consensus.NodeID) Row {
	p := q.Problem
	row := Row{Name: id.String(), Term: q.termText(p.Rows[id-1].Term)}
	if q.Problem.Kind.IsPaxos() && len(p.Rows[id-1].Entries) == 0 {
		row.Cells = []Cell{{State: "empty", Value: T("board.nothing")}}
	}
	if p.Promised.Has(id) {
		row.Note, row.NoteKind = T("board.promise"), "yes"
	} else if p.Kind == problem.Proposal {
		row.Note, row.State = T("board.silent"), "silent"
	}
	return row
}

// requestRow returns the row of an AppendEntries request, up to the entry that precedes its own.
func (q *Question) requestRow() Row {
	r := &q.Problem.Request
	row := Row{
		Name: "AppendEntries", Term: q.termText(r.Term), State: "request", Cells: slices.Repeat([]Cell{{State: "gap"}}, int(r.PrevIndex)),
		Caption: "AppendEntries\nprevLogIndex " + itoa(int(r.PrevIndex)) + ", prevLogTerm " + q.termText(r.PrevTerm),
	}
	if r.PrevIndex > 0 {
		row.Cells[r.PrevIndex-1] = Cell{Term: q.termText(r.PrevTerm), Hue: view.TermHue(r.PrevTerm), State: "previous"}
	}
	return row
}

// showDecided fills the cells that the solution proves to be safe or chosen.
func (c *Board) showDecided(q *Question) {
	p := q.Problem
	options := p.Options()
	for i, row := range p.Rows {
		for k, e := range row.Entries {
			switch cell := c.Cell(i, k+1); {
			case cell == nil: // a move has deleted it
			case p.Kind == problem.Loss:
				if !q.Solution.Right.Has(slices.Index(options, problem.Option{Index: consensus.Index(k + 1), Term: e.Term})) {
					cell.State = "safe"
				}
			case p.Kind == problem.Chosen:
				alike := slices.DeleteFunc(slices.Clone(p.Rows), func(other problem.Row) bool { return !slices.Equal(other.Entries, row.Entries) })
				if len(alike) > len(p.Rows)/2 {
					cell.State = "chosen"
				}
			}
		}
	}
}

// showChanges marks the terms and entries that differ in the twin, including those that only the twin has.
func (c *Board) showChanges(p, twin *problem.Problem) {
	c.hasChanges = true
	for i, row := range p.Rows {
		own, other := row.Entries, twin.Rows[i].Entries
		c.Rows[i].IsTermChanged = row.Term != twin.Rows[i].Term
		for k := range max(len(own), len(other)) {
			cell := c.extend(i, k+1)
			cell.IsChanged = k >= min(len(own), len(other)) || own[k] != other[k]
			if k >= len(own) {
				cell.State = "empty"
			}
		}
	}
}

// showEvidence adds the marks and notes of a finding. A mark beyond the end of a log points at an entry that is missing.
func (c *Board) showEvidence(f *problem.Finding) {
	for _, m := range f.Marks {
		switch {
		case int(m.Row) >= len(c.Rows): // an operation
		case m.Index == 0:
			c.Rows[m.Row].IsMarked = true
		default:
			cell := c.extend(int(m.Row), int(m.Index))
			if cell.IsMarked = true; cell.State == "gap" {
				cell.State = "empty"
			}
		}
	}

	for i, note := range f.Notes[:min(len(f.Notes), len(c.Rows))] {
		if note.Text != "" {
			text := texts.Sentence(note.Text)
			for _, sign := range []string{"<", ">"} { // keep a comparison on one line
				text = strings.ReplaceAll(text, " "+sign+" ", "\u00a0"+sign+"\u00a0")
			}
			c.Rows[i].Note = text
			c.Rows[i].NoteKind = replyKind(note.IsYes, note.IsNo)
		}
	}
}

// extend returns the cell of a row at an index, after adding gaps up to there.
func (c *Board) extend(row, index int) *Cell {
	for len(c.Rows[row].Cells) < index {
		c.Rows[row].Cells = append(c.Rows[row].Cells, Cell{State: "gap"})
	}
	c.Number(index)
	return c.Cell(row, index)
}

func replyKind(isYes, isNo bool) string {
	switch {
	case isYes:
		return "yes"
	case isNo:
		return "no"
	}
	return ""
}
