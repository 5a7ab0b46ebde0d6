package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"parley/consensus/lab/whatif"
	replayed "parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// printWhatIf replays a script with each single change, and prints the table.
func printWhatIf(ctx context.Context, s scenario.Script, out io.Writer) error {
	table, err := whatif.Advise(s)
	if err != nil {
		return wrongInput(err)
	}
	for !table.Done() {
		if ctx.Err() != nil {
			count, total := table.Progress()
			return fmt.Errorf("stopped after %d%% of the replays", 100*count/total)
		}
		if _, err := table.Advance(); err != nil {
			return wrongInput(err)
		}
	}
	_, err = io.WriteString(out, formatWhatIf(table.Rows))
	return err
}

// formatWhatIf returns a complete table, with the remarks as footnotes.
func formatWhatIf(rows []replayed.Row) string {
	var grid strings.Builder
	columns := tabwriter.NewWriter(&grid, 0, 0, 3, ' ', 0)
	headings := replayed.Headings()
	fmt.Fprintln(columns, "\t"+strings.Join(headings[:], "\t"))

	var notes []string
	shown, folded := replayed.Arrange(rows)
	for _, row := range shown {
		label, cells := row.Label, row.Cells()
		if len(row.Remarks) > 0 {
			mark := fmt.Sprintf("[%d]", len(notes)+1)
			label += " " + mark
			notes = append(notes, mark+" "+strings.Join(row.Remarks, "\n    ")+"\n")
		}

		for i := range max(len(cells[0]), len(cells[1])) {
			line := label
			for _, cell := range cells {
				if line += "\t"; i < len(cell) {
					line += cell[i]
				}
			}
			fmt.Fprintln(columns, phrase.English(line))
			label = ""
		}
	}
	columns.Flush()

	text := replayed.Title() + "\n\n"
	for line := range strings.Lines(grid.String()) {
		text += strings.TrimRight(line, " \n") + "\n"
	}

	if len(folded) > 0 {
		var labels []string
		for _, row := range folded {
			labels = append(labels, row.Label)
		}
		text += "\n" + replayed.FoldedLine(len(folded)) + " (" + strings.Join(labels, "; ") + ")."
	}
	return phrase.English(text + "\n" + strings.Join(notes, "") + replayed.Conclusion(rows) + "\n")
}
