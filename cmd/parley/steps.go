package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/lesson/walkthrough"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// summaryLinesMax keeps a summary, with its heading and verdict, to about a screenful.
const summaryLinesMax = 22

// summaryLine is a sentence about one moment of a run.
type summaryLine struct {
	At, Text string
	Matters  bool `json:",omitempty"` // the line is marked as a bug or its cause
}

func newSummaryLine(setup *scenario.Setup, at consensus.Time, text string, matters bool) summaryLine {
	return summaryLine{setup.FormatInstant(at+consensus.Millisecond/2, 3), text, matters}
}

func printSummaryLines(w io.Writer, summary []summaryLine) {
	width := len("100.000 s")
	for _, line := range summary {
		width = max(width, len(line.At))
	}
	for _, line := range summary {
		mark := " "
		if line.Matters {
			mark = ">"
		}
		fmt.Fprintf(w, "%s %*s  %s\n", mark, width, line.At, line.Text)
	}
}

// printStory prints the steps and the findings. Under load, it begins as a post-mortem does, with the impact and the cause.
func printStory(w io.Writer, steps []summaryLine, findings []string, isUnderLoad bool) {
	if isUnderLoad && len(findings) > 0 {
		fmt.Fprintf(w, "%s\n\n", strings.Join(findings, "\n"))
		findings = nil
	}
	printSummaryLines(w, steps)
	fmt.Fprintln(w)
	for _, sentence := range findings {
		fmt.Fprintln(w, sentence)
	}
}

// tell returns the summary of a run up to end in the page's sentences, and markers for the lines that matter. In a run under
// load, the summary includes the script's marks.
func tell(run *view.Run, end view.Cursor, marks []scenario.Marker) (summary []summaryLine, markers []scenario.Marker) {
	if !walkthrough.IsUnderLoad(run) {
		marks = nil
	}
	markLines, omittedMarks := tellMarks(marks, end.T, summaryLinesMax/2)
	lines, omitted := walkthrough.Summary(run, end, summaryLinesMax-len(markLines))

	// A mark introduces what happens at its moment.
	lines = append(markLines, lines...)
	slices.SortStableFunc(lines, func(a, b walkthrough.SummaryLine) int { return cmp.Compare(a.T, b.T) })
	for _, l := range lines {
		if marker := (scenario.Marker{At: l.T, Caption: l.Text}); l.Matters && marker.Validate() == nil {
			markers = append(markers, marker)
		}
		summary = append(summary, newSummaryLine(&run.Setup, l.T, l.Text+describeRepetitions(&run.Setup, &l), l.Matters))
	}
	if omitted += omittedMarks; omitted > 0 {
		summary = slices.Insert(summary, 0, summaryLine{Text: fmt.Sprintf("(%d of %d steps)", len(lines), len(lines)+omitted)})
	}
	return summary, markers
}

// tellMarks returns a line for each caption up to a moment. Of more than limit, it takes some from the first to the last.
func tellMarks(marks []scenario.Marker, until consensus.Time, limit int) (lines []walkthrough.SummaryLine, omitted int) {
	for _, m := range slices.SortedStableFunc(slices.Values(marks), func(a, b scenario.Marker) int { return cmp.Compare(a.At, b.At) }) {
		if m.Caption == "" || m.At > until {
			continue
		}
		text := "“" + strings.ReplaceAll(m.Caption, "**", "") + "”"
		if i := slices.IndexFunc(lines, func(l walkthrough.SummaryLine) bool { return l.Text == text }); i >= 0 {
			lines[i].MergedLines++
			lines[i].Until = m.At
		} else {
			lines = append(lines, walkthrough.SummaryLine{Line: narrate.Line{T: m.At, Text: text, MergedLines: 1}})
		}
	}

	if len(lines) <= limit {
		return lines, 0
	}
	for i := range limit {
		lines[i] = lines[i*(len(lines)-1)/(limit-1)]
	}
	return lines[:limit], len(lines) - limit
}

// describeRepetitions returns what follows the sentence of a line that stands for several.
func describeRepetitions(setup *scenario.Setup, l *walkthrough.SummaryLine) string {
	if l.MergedLines <= 1 {
		return ""
	}
	text := fmt.Sprintf("%d times", l.MergedLines)
	if l.Varies {
		text = fmt.Sprintf("and %d more like it", l.MergedLines-1)
	}
	if l.Until > 0 {
		text += ", until " + setup.FormatMoment(l.Until)
	}
	return " (" + text + ")"
}
