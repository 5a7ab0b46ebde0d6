package dialogs

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/components/board"
	"parley/web/app/tools"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// Logs is the dialog that sets up the logs.
type Logs struct {
	*tools.LogEditor
	Board    board.Board
	Fields   []LogField // of the selected node
	Hint     string
	Mistakes []string
	Verdicts []Verdict
	Slots    []SlotAnswer
	Examples []tools.LogExample
}

// LogField is a text field for a part of what a node has stored.
type LogField struct {
	Column          int
	ID, Label, Text string
	IsInvalid       bool
}

// Verdict says whether a node can win, or whether an entry can be lost.
type Verdict struct {
	Title, Why     string
	Votes          []string
	Button, Script string // the run that shows it, if there is one
}

// SlotAnswer says what is chosen in a slot, and what could be proposed there.
type SlotAnswer struct {
	Chosen    string
	Proposals []string
}

// NewLogs returns the dialog that sets up the logs of a run.
func NewLogs(e *tools.LogEditor, run *view.Run) Logs {
	c := Logs{LogEditor: e}
	if !e.Open || len(e.Rows) == 0 {
		return c
	}

	checked := &e.Checked
	name := consensus.NodeID(e.Selected + 1).String()
	c.Board = board.Board{ID: "setup-board", TermHeading: run.TermWord(), HasValues: checked.HasSlots}

	example := run.ExampleWrite(0, 1, consensus.Client(1))
	logLabel := T("initial.log", "node", name)
	voteLabel := run.Protocol.SyncedTermWord
	c.Hint = T("initial.says", "term", run.TermWord(), "command", example)
	if run.Protocol.SlotCommand != "" {
		example = view.ExampleValue(1)
	}
	if checked.HasSlots {
		c.Hint = T("initial.says.slots", "value", example)
		c.Board.TermHeading = T("initial.promised")
		logLabel = T("initial.accepted", "node", name)
	}
	if checked.HasVotes {
		c.Examples, voteLabel = tools.LogExamples, T("initial.vote")
	}

	typed := e.Rows[e.Selected].Cells
	c.Fields = []LogField{
		{Column: logtable.FirstEntryColumn, ID: "setup-log", Label: logLabel, Text: e.LogText},
		{Column: logtable.TermColumn, ID: "setup-term", Label: c.Board.TermHeading, Text: typed[logtable.TermColumn]},
	}
	if voteLabel != "" {
		c.Fields = append(c.Fields, LogField{Column: logtable.VoteColumn, ID: "setup-vote", Label: voteLabel, Text: typed[logtable.VoteColumn]})
	}

	c.drawRows()
	c.markMistakes(run)
	c.addVerdicts(run)
	for i, slot := range checked.Slots {
		c.Slots = append(c.Slots, newSlotAnswer(run, strconv.Itoa(i+1), slot))
	}
	return c
}

func questionOf(kind problem.Kind) string { return T("practice.ask." + lesson.ProblemKinds[kind].Name) }

func (c *Logs) homeworkLabel() string {
	return T("initial.homework.open", "n", strconv.Itoa(c.HomeworkCount()))
}

// drawRows draws the logs as they are typed.
func (c *Logs) drawRows() {
	for i, typed := range c.Rows {
		row := board.Row{Name: consensus.NodeID(i + 1).String(), Term: strings.ToUpper(typed.Cells[logtable.TermColumn])}
		for _, text := range typed.Cells[logtable.FirstEntryColumn:] {
			term, value, _ := strings.Cut(text, " ")
			round, _, hasOwner := strings.Cut(term, ".")
			number, _ := strconv.ParseUint(round, 10, 32) // the worker reports mistakes
			cell := board.Cell{Term: strings.ToUpper(term), Hue: view.TermHue(consensus.Term(number))}
			if number == 0 {
				cell = board.Cell{State: "empty"}
			} else if c.Checked.HasSlots {
				cell.Value, cell.Hue = value, view.NamedHue(value)
			}
			row.Cells = append(row.Cells, cell)
			c.Board.HasValues = c.Board.HasValues || hasOwner
		}

		row.Target = &board.Target{Option: i, Label: c.Board.Describe(row), IsPressed: i == c.Selected, Tap: c.Select}
		c.Board.Rows = append(c.Board.Rows, row)
		c.Board.Number(max(1, len(row.Cells)))
	}
}

// markMistakes marks and lists the cells that are unreadable or break an invariant.
func (c *Logs) markMistakes(run *view.Run) {
	for _, p := range c.Checked.Problems {
		row := int(p.Row)
		index := int(p.Column) - logtable.FirstEntryColumn + 1
		where := consensus.NodeID(row + 1).String()
		if cell := c.Board.Cell(row, index); cell != nil {
			cell.State, cell.Term = "invalid", cmp.Or(cell.Term, "?")
			where = texts.Clauses(where, run.IndexWord()+" "+strconv.Itoa(index))
		}
		c.Mistakes = append(c.Mistakes, T("initial.mistake", "where", where, "why", texts.Sentence(p.Why)))
		for i, field := range c.Fields {
			if row == c.Selected && field.Column == min(int(p.Column), logtable.FirstEntryColumn) {
				c.Fields[i].IsInvalid = true
			}
		}
	}
}

// addVerdicts marks who can win and what can be lost, and explains both for the selected node.
func (c *Logs) addVerdicts(run *view.Run) {
	if len(c.Checked.Elections) != len(c.Rows) {
		return
	}

	c.Board.NoteHeading = T("initial.election")
	for i, election := range c.Checked.Elections {
		row := &c.Board.Rows[i]
		v := Verdict{
			Title: T("initial.loses", "node", row.Name), Why: T("initial.voters", "names", run.Names(election.Voters)),
			Button: T("initial.let-try", "node", row.Name), Script: c.Checked.Complete(election.Finding).Script,
		}
		row.NoteKind = "no"
		if election.Wins {
			row.NoteKind = "yes"
			v.Title = T("initial.wins", "node", row.Name)
		}
		row.Note = T("initial.election." + row.NoteKind)

		if i != c.Selected {
			continue
		}
		for voter, note := range election.Finding.Notes {
			if voter != i && note.Text != "" {
				v.Votes = append(v.Votes, c.Board.Rows[voter].Name+" · "+texts.Sentence(note.Text))
			}
		}
		v.Why = texts.Join(v.Why, texts.Sentence(election.Finding.Why))
		c.Verdicts = append(c.Verdicts, v)
	}

	lastState := ""
	for _, entry := range c.Checked.Entries {
		f, state := c.Checked.Complete(entry.Finding), "undecided"
		if entry.IsSafe {
			state = "safe"
		} else if f.Script != "" {
			state = "losable"
		}

		for row := range c.Rows {
			cell := c.Board.Cell(row, int(entry.Index))
			if cell == nil || cell.Term != run.TermText(entry.Term) {
				continue
			}
			cell.State = cmp.Or(cell.State, state)
			if row != c.Selected {
				continue
			}

			// A safe entry vouches for those before it, so its verdict replaces theirs.
			if entry.IsSafe && lastState == state {
				c.Verdicts = c.Verdicts[:len(c.Verdicts)-1]
			}
			lastState = state
			c.Verdicts = append(c.Verdicts, Verdict{Title: texts.Sentence(f.Title), Why: texts.Sentence(f.Why), Button: T("initial.show-loss"), Script: f.Script})
		}
	}
}

func newSlotAnswer(run *view.Run, number string, slot logtable.SlotOutlook) SlotAnswer {
	var a SlotAnswer
	for _, v := range slot.Chosen {
		a.Chosen = texts.Join(a.Chosen, T("initial.chosen", "slot", number, "value", cmp.Or(v.Value, "no-op"), "names", run.Names(v.Quorum)))
	}
	a.Chosen = cmp.Or(a.Chosen, T("initial.unchosen", "slot", number))
	for _, v := range slot.Proposals {
		text := T("initial.bound", "value", cmp.Or(v.Value, "no-op"), "names", run.Names(v.Quorum))
		if v.IsFree {
			text = T("initial.free", "names", run.Names(v.Quorum))
		}
		a.Proposals = append(a.Proposals, text)
	}
	return a
}
