package dialogs

import (
	"strconv"
	"strings"

	"parley/web/app/tools"
)

// Script is the dialog that edits the run as a script. Its text area is as large as the text, so that it scrolls
// together with the line numbers.
type Script struct {
	*tools.ScriptEditor
	Rows, Columns              int
	NumbersAbove, NumbersBelow string // the line numbers on either side of ProblemLine, one per line
	IsRunning                  bool
	RunKey                     string // of the main button's text
}

// NewScript returns the dialog that edits the run as a script.
func NewScript(e *tools.ScriptEditor) Script {
	c := Script{ScriptEditor: e}
	if !e.Open {
		return c
	}

	c.IsRunning, c.RunKey = e.IsBusy(), "script.run"
	if c.IsRunning {
		c.RunKey = "script.running"
	}

	var above, below strings.Builder
	for line := range strings.SplitSeq(e.Text, "\n") {
		c.Rows++
		c.Columns = max(c.Columns, len(line)+1) // no character is wider in columns than in bytes
		if c.Rows < e.ProblemLine {
			above.WriteString(strconv.Itoa(c.Rows) + "\n")
		} else if c.Rows > e.ProblemLine {
			below.WriteString(strconv.Itoa(c.Rows) + "\n")
		}
	}
	c.NumbersAbove, c.NumbersBelow = above.String(), below.String()
	return c
}
