package tools

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

// LogExample is a situation from the Raft paper.
type LogExample struct {
	Figure string
	rows   string // for each node "term,vote,entries", with one digit for the term of each entry
}

// LogExamples are the starting points that the editor offers.
var LogExamples = []LogExample{
	{"7", "7,,1114455666 7,,111445566 7,,1114 7,,11144556666 7,,111445566677 7,,1114444 7,,11122233333"},
	{"8(b)", "2,N1,12 2,N1,12 3,N5,1 3,N5,1 3,N5,13"},
	{"8(c)", "4,N1,124 4,N1,12 4,N1,12 4,,1 3,N5,13"},
	{"8(e)", "4,N1,124 4,N1,124 4,N1,124 4,,1 3,N5,13"},
}

// LogEditor is the dialog that sets what each node has stored, and starts a run from there.
type LogEditor struct {
	Open    bool
	Rows    []logtable.Row    // as typed
	Checked frame.LogsChecked // the worker's latest answer
	Problem string            // one that belongs to no cell

	Refusal string // why the rows could not be added to homework

	Selected int    // the row that is being edited
	LogText  string // its entries, as typed

	ws        *workspace.Workspace
	homework  []string // the problems under storageKeyOwnProblems
	editedFor string   // the algorithm for which Rows were typed; "" if they come from a run
	version   int      // counts the requests, so that outdated answers are ignored
	setup     string   // the settings under which Rows are checked, as a script
	played    string   // the script that the editor opened last
}

// IsOffered reports whether the page has a button for the editor. If the algorithm does not support it, the button says so.
func (e *LogEditor) IsOffered() bool {
	s, p := e.ws.Side(), e.ws.Player
	return s.HasRun() && !p.IsComparing() && e.ws.Traits().CanEdit && e.ws.Traits().HasSidePanel
}

func (e *LogEditor) canOpen() bool {
	return e.IsOffered() && slices.Contains(e.ws.Player.DiskAlgorithms, e.ws.Side().Algorithm())
}

// Show opens the dialog. If the editor cannot describe the open run, it first replaces that with a run of Raft.
func (e *LogEditor) Show() {
	if e.Open = false; e.canOpen() {
		e.Toggle()
		return
	}
	e.ws.LeaveRun()
	e.ws.ReplaceRunsThen([]string{playback.FirstRun().String()}, nil, e.Toggle)
}

// Toggle opens or closes the dialog. It opens with what was last typed, or else with the logs on the screen.
func (e *LogEditor) Toggle() {
	if e.Open {
		e.Open = false
		return
	}
	if !e.canOpen() {
		e.ws.Player.Fail(texts.Get("initial.unavailable"))
		return
	}
	e.ws.CloseDialogs()
	e.Open = true
	if e.editedFor == e.ws.Side().Algorithm() {
		e.check(nil)
	} else {
		e.ShowRun()
	}
}

// ShowRun replaces the cells with the logs at the moment on the screen.
func (e *LogEditor) ShowRun() {
	e.Rows, e.Checked = nil, frame.LogsChecked{}
	e.check(nil)
}

// ShowExample replaces the cells with an example.
func (e *LogEditor) ShowExample(example LogExample) {
	e.Rows = nil
	for row := range strings.FieldsSeq(example.rows) {
		parts := strings.Split(row, ",")
		terms := strings.Split(parts[logtable.FirstEntryColumn], "")
		e.Rows = append(e.Rows, logtable.Row{Cells: append(parts[:logtable.FirstEntryColumn], terms...)})
	}
	e.Select(0)
	e.check(nil)
}

// Clear empties all cells.
func (e *LogEditor) Clear() {
	for i := range e.Rows {
		e.Rows[i].Cells = make([]string, logtable.FirstEntryColumn)
	}
	e.Select(0)
	e.check(nil)
}

// Select chooses the row to edit. The first follows the last.
func (e *LogEditor) Select(row int) {
	if len(e.Rows) > 0 {
		e.Selected = row % len(e.Rows)
		e.LogText = logtable.JoinEntries(e.Rows[e.Selected].Cells[logtable.FirstEntryColumn:], e.Checked.HasSlots)
	}
}

// Edit sets the term or the vote of the selected row or, for logtable.FirstEntryColumn, all its entries.
func (e *LogEditor) Edit(column int, text string) {
	if len(e.Rows) == 0 {
		return
	}
	row := &e.Rows[e.Selected]
	if column < logtable.FirstEntryColumn {
		row.Cells[column] = text
	} else if entries := logtable.SplitEntries(text, e.Checked.HasSlots); len(entries) <= logtable.EntriesMax {
		row.Cells = append(row.Cells[:column], entries...)
		e.LogText = text
	} else {
		e.version++ // an answer that is on its way would erase the message
		e.Problem = texts.Get("initial.too-long", "n", strconv.Itoa(logtable.EntriesMax))
		return
	}
	e.check(nil)
}

// CanAddNode reports whether there is room for another row.
func (e *LogEditor) CanAddNode() bool { return len(e.Rows) > 0 && len(e.Rows) < scenario.ShownNodesMax }

// AddNode adds a node with an empty log, and selects it.
func (e *LogEditor) AddNode() {
	if e.CanAddNode() {
		e.Rows = append(e.Rows, logtable.Row{Cells: make([]string, logtable.FirstEntryColumn)})
		e.Select(len(e.Rows) - 1)
		e.check(nil)
	}
}

// RemoveNode removes the last node, so that the others keep their names, and the votes for it. One node always remains.
func (e *LogEditor) RemoveNode() {
	n := len(e.Rows)
	if n <= 1 {
		return
	}
	e.Rows = e.Rows[:n-1]
	for _, row := range e.Rows {
		if strings.EqualFold(row.Cells[logtable.VoteColumn], consensus.NodeID(n).String()) {
			row.Cells[logtable.VoteColumn] = ""
		}
	}
	e.Select(min(e.Selected, n-2))
	e.check(nil)
}

// Start opens a paused run that begins with these logs, unless a cell is unreadable. They may break an invariant.
// Manual delivery stays on.
func (e *LogEditor) Start() {
	e.check(func() {
		script := e.Checked.Script
		if e.ws.Side().State().Manual {
			script += "at 0s manual\n"
		}
		e.open(script, &player.Goal{})
	})
}

// Play closes the dialog, and plays a script of the analysis from its beginning.
func (e *LogEditor) Play(script string) { e.open(script, &player.Goal{Playing: true}) }

// open closes the dialog, and opens a script beside its logs.
func (e *LogEditor) open(script string, goal *player.Goal) {
	e.Open = false
	e.editedFor = e.ws.Side().Algorithm()
	e.played = script
	e.ws.OpenTextAt(script, goal)
	e.ws.ShowTab(workspace.TabLogs)
}

// check asks the worker about the cells. It then calls ifRunnable, unless that is nil, if a run can start from them.
func (e *LogEditor) check(ifRunnable func()) {
	if e.ws.Player.Phase() != player.Running {
		return
	}

	s := e.ws.Side()
	e.editedFor = ""
	if e.Rows != nil {
		e.editedFor = s.Algorithm()
	}
	e.version++

	// The run of a verdict has its own network and timers, which must not replace the visitor's.
	setup := s.Setup()
	setup.Disks = nil
	if isVerdict := strings.Contains(e.played, setup.Text()+"for "); !isVerdict { // its duration follows its settings
		e.setup = setup.Text()
	}

	version, rows := e.version, slices.Clone(e.Rows)
	if s.Run.Protocol.Proposer(1) != consensus.None { // terms name their owner
		for i := range rows {
			rows[i] = rows[i].WithProposers()
		}
	}

	player.Ask(s, frame.CheckLogs{Setup: e.setup, Rows: rows, AfterEvents: uint32(s.Cursor.Events)}, func(checked frame.LogsChecked) {
		if !e.Open || version != e.version {
			return
		}

		e.Checked, e.Problem, e.Refusal = checked, "", ""
		e.loadHomework()
		if e.Rows == nil {
			e.Rows = checked.Rows
			e.Select(0)
		}
		if checked.Why != "" {
			e.Problem = texts.Sentence(checked.Why)
		}
		if ifRunnable != nil && checked.Script != "" {
			ifRunnable()
		}
	}, nil)
}
