package harness

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
)

var update = flag.Bool("update", false, "add a run to each recording in testdata")

// IsUpdating reports whether the flag -update is set.
func IsUpdating() bool { return *update }

// A Row holds a step, followed by what was observed after it. It has one cell for each column.
type Row []string

// Varies stands for a value on which the runs of the real system disagree. It matches any value.
const Varies = "?"

// A Recording holds the runs of one sequence on a real system.
type Recording struct {
	Columns Row
	Runs    [][]Row
}

// Sample returns the sequences that TestLive runs: every fourth one, or with -update all.
func Sample[Sequence any](all []Sequence) (sample []Sequence) {
	for i, s := range all {
		if *update || i%4 == 0 {
			sample = append(sample, s)
		}
	}
	return sample
}

// Record runs a sequence on the real system. With -update, it appends the outcome to testdata/name.txt. Otherwise it
// fails the test unless one of three runs has an outcome that is recorded there.
func Record(t *testing.T, name, system string, columns Row, run func() []Row) {
	if !*update {
		for range 3 {
			difference := read(t, name).Difference(run())
			if difference == "" {
				return
			}
			t.Log(difference)
		}
		t.Fatalf("%s does not do what %s says", system, path(name))
	}
	var table strings.Builder
	fmt.Fprintf(&table, "# Recorded by TestLive from %s.\n", system)
	w := tabwriter.NewWriter(&table, 0, 0, 1, ' ', 0)
	for _, r := range append([]Row{columns}, run()...) {
		fmt.Fprintln(w, strings.TrimSpace(strings.Join(r, "\t| ")))
	}
	Must(t, w.Flush())
	file, err := os.OpenFile(path(name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	Must(t, err)
	_, err = file.WriteString(table.String())
	Must(t, err)
	Must(t, file.Close())
}

// Load reads what Record wrote. It fails the test unless every run has the given steps.
func Load[Step any](t *testing.T, name string, steps []Step) Recording {
	recording := read(t, name)
	for _, rows := range recording.Runs {
		if !slices.EqualFunc(rows, steps, func(r Row, s Step) bool { return r[0] == fmt.Sprint(s) }) {
			t.Fatalf("%s has different steps; delete it, and record it again with -update", path(name))
		}
	}
	return recording
}

func read(t *testing.T, name string) (r Recording) {
	text, err := os.ReadFile(path(name))
	Must(t, err)
	for table := range strings.SplitSeq(string(text), "\n#") {
		var rows []Row
		for _, line := range slices.Collect(strings.Lines(table))[1:] {
			var row Row
			for cell := range strings.SplitSeq(line, "|") {
				row = append(row, strings.TrimSpace(cell))
			}
			rows = append(rows, row)
		}
		r.Columns, r.Runs = rows[0], append(r.Runs, rows[1:])
	}
	return r
}

func path(name string) string { return filepath.Join("testdata", name+".txt") }

// Difference returns "" if got equals one of the runs. Otherwise it says where got departs from the run that it
// follows the longest. A test pins a known difference by expecting that text.
func (r Recording) Difference(got []Row) (difference string) {
	longest := -1
	for _, want := range r.Runs {
		step, column, differs := firstDifference(got, want)
		if !differs {
			return ""
		}
		if step > longest {
			longest = step
			difference = fmt.Sprintf("step %d (%s), %s: got %q, want %q",
				step+1, got[step][0], r.Columns[column], got[step][column], want[step][column])
		}
	}
	return difference
}

func firstDifference(got, want []Row) (step, column int, differs bool) {
	for step, row := range want {
		for column, value := range row {
			if value != got[step][column] && value != Varies && got[step][column] != Varies {
				return step, column, true
			}
		}
	}
	return 0, 0, false
}

// Common returns what all runs agree on, with [Varies] in the other cells.
func (r Recording) Common() (rows []Row) {
	for step, row := range r.Runs[0] {
		row = slices.Clone(row)
		for column, value := range row {
			if slices.ContainsFunc(r.Runs, func(run []Row) bool { return run[step][column] != value }) {
				row[column] = Varies
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// Must ends the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
