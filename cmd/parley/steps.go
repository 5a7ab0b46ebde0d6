package main

import (
	"fmt"
	"io"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/lesson/walkthrough"
	"parley/web/render/model/view"
)

// summaryLinesMax keeps a summary, with its heading and verdict, to about a screenful.
const summaryLinesMax = 22

// summaryLine is a sentence about one moment of a run.
type summaryLine struct {
	At, Text string
	Matters  bool `json:",omitempty"` // the line is marked as a bug or its cause
}

func newSummaryLine(at consensus.Time, text string, matters bool) summaryLine {
	return summaryLine{fmt.Sprintf("%.3f s", float64(at)/float64(consensus.Second)), text, matters}
}

func printSummaryLines(w io.Writer, summary []summaryLine) {
	for _, line := range summary {
		mark := " "
		if line.Matters {
			mark = ">"
		}
		fmt.Fprintf(w, "%s %9s  %s\n", mark, line.At, line.Text)
	}
}

// tell returns the summary of a run up to end in the page's sentences, and markers for the lines that matter.
func tell(run *view.Run, end view.Cursor, _ []scenario.Marker) (summary []summaryLine, markers []scenario.Marker) {
	lines, omitted := walkthrough.Summary(run, end, summaryLinesMax)
	for _, l := range lines {
		if marker := (scenario.Marker{At: l.T, Caption: l.Text}); l.Matters && marker.Validate() == nil {
			markers = append(markers, marker)
		}
		if l.MergedLines > 1 {
			l.Text += fmt.Sprintf(" (%d times)", l.MergedLines)
		}
		summary = append(summary, newSummaryLine(l.T, l.Text, l.Matters))
	}
	if omitted > 0 {
		summary = slices.Insert(summary, 0, summaryLine{Text: fmt.Sprintf("(%d of %d steps)", len(lines), len(lines)+omitted)})
	}
	return summary, markers
}
