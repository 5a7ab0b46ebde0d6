package board

import (
	"slices"
	"strings"

	"parley/web/texts"
)

// Board is the picture. board.css scales it to the space that it gets.
type Board struct {
	ID          string
	TermHeading string   // "" hides the nodes' terms
	Headings    []string // one for each column of cells
	NoteHeading string
	HasValues   bool // cells are wide enough for a value
	HasSlots    bool // each column is a slot, and any of them may be empty
	Rows        []Row
	History     *History // instead of Rows
	Chips       []Cell   // the values to choose from
	Choices     [][]Cell // the same, under each column

	hasChanges bool // it marks what differs in the other problem of the pair
}

// Row is a node, or a request that carries entries.
type Row struct {
	Name, Term    string
	Hue           int    // of a leader or a candidate
	State         string // "leader", "candidate", "down", "silent" (it has not replied), "request" or ""
	Caption       string // a line above the cells
	IsMarked      bool   // it is evidence
	IsTermChanged bool   // it differs in the other problem of the pair
	Cells         []Cell
	Note          string
	NoteKind      string // "yes", "no" or ""
	Target        *Target
}

// Cell is an entry, an accepted proposal or a value.
type Cell struct {
	Term, Value string
	Hue         int
	// State is "gap" (invisible), "empty", "previous" (named by a request, but not in it), "invalid",
	// "safe", "chosen", "losable", "undecided" or "". Only safe and chosen cells are solid.
	State     string
	IsMarked  bool // it is evidence
	IsChanged bool // it differs in the other problem of the pair
	Target    *Target
}

// Target is a button that covers a row or a cell.
type Target struct {
	Option    int
	Label     string
	IsPressed bool
	IsCopy    bool   // an earlier button has the same option, so the Tab key skips this one
	Grade     string // "right", "missed", "wrong" or ""
	Tap       func(option int)
}

// Number adds numbered columns until there are at least n.
func (c *Board) Number(n int) {
	for len(c.Headings) < n {
		c.Headings = append(c.Headings, itoa(len(c.Headings)+1))
	}
}

// Cell returns the cell of a row (from 0) at an index (from 1), or nil if there is none.
func (c *Board) Cell(row, index int) *Cell {
	if row < 0 || row >= len(c.Rows) || index < 1 || index > len(c.Rows[row].Cells) {
		return nil
	}
	return &c.Rows[row].Cells[index-1]
}

// noBallot is the term of an acceptor that has promised nothing. Screen readers would skip it.
const noBallot = "–"

// Describe returns a row in words, for screen readers. It is the label of the row's button, or else text in the row:
// Orca skips the label of a group that has nothing else to read.
func (c *Board) Describe(row Row) string {
	var parts, cells []string
	if c.TermHeading != "" && row.Term != "" {
		parts = append(parts, c.TermHeading+" "+strings.ReplaceAll(row.Term, noBallot, T("board.nothing")))
	}
	for i, cell := range row.Cells {
		if cell.Term != "" && cell.State != "previous" {
			text := strings.TrimSpace(cell.Term + " " + cell.Value)
			if c.HasSlots {
				text += " (" + c.Headings[i] + ")"
			}
			cells = append(cells, text)
		}
	}
	entries := T("board.no-entries")
	if cells != nil {
		entries = T("board.entries", "entries", texts.Enumerate(cells))
	}
	return texts.Clauses(row.Name, append(parts, entries)...)
}

// indexHeading names the numbers above a log, which could be mistaken for terms.
func (c *Board) indexHeading() string {
	if c.HasValues {
		return ""
	}
	return T("board.index")
}

func (c *Board) style() string {
	return "--rows:" + itoa(max(1, len(c.Rows))) + ";--columns:" + itoa(max(1, len(c.Headings)))
}

// grades returns the grades that the picture shows, for its legend.
func (c *Board) grades() (shown []string) {
	seen := map[string]bool{"changed": c.hasChanges}
	for _, row := range append([]Row{{Cells: c.Chips}, {Cells: slices.Concat(c.Choices...)}}, c.Rows...) {
		for _, cell := range append([]Cell{{Target: row.Target}}, row.Cells...) {
			if seen[cell.State] = true; cell.Target != nil {
				seen[cell.Target.Grade] = true
			}
		}
	}
	for _, grade := range []string{"right", "missed", "wrong", "safe", "chosen", "losable", "undecided", "changed"} {
		if seen[grade] {
			shown = append(shown, grade)
		}
	}
	return shown
}

func (c *Target) tabIndex() int {
	if c.IsCopy {
		return -1
	}
	return 0
}
