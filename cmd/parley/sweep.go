package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"text/tabwriter"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"parley/consensus/lab/sweep"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/plot"
	"parley/web/texts"
)

const sweepUsage = `Runs an experiment on all cores and prints a table for each metric:

  parley sweep -svg plot.svg -csv runs.csv content/experiments/raft-spread.txt

`

// sweepOptions are the flags of parley sweep.
type sweepOptions struct {
	csvFile, svgFile, resultsFile string
	plotWidth, seedCount          int
}

func newSweepFlags(o *sweepOptions) *pflag.FlagSet {
	f := newFlags("sweep")
	f.StringVar(&o.csvFile, "csv", "", "write one line per run to this `file`")
	f.StringVar(&o.svgFile, "svg", "", "write the plot to this `file`")
	f.StringVar(&o.resultsFile, "results", "",
		"write all values to this `file`, in the format that the site uses for precomputed plots")
	f.IntVar(&o.plotWidth, "width", 720, "width of the plot in pixels")
	f.IntVar(&o.seedCount, "seeds", 0, "number of seeds, overriding the sweep's own")
	return f
}

func (o *sweepOptions) run(ctx context.Context, inv *invocation) error {
	if inv.flags.NArg() != 1 {
		return wrongUsage(errors.New("expected one LINK or FILE"))
	}
	if o.seedCount > sweep.RunsMax {
		return wrongUsage(fmt.Errorf("-seeds must be 1 to %d, not %d", sweep.RunsMax, o.seedCount))
	}
	name, text, err := inv.readSweep(ctx, inv.flags.Arg(0))
	if errors.Is(err, errInterrupted) {
		return err
	}
	if err != nil {
		return wrongInput(err)
	}
	if o.seedCount > 0 {
		text += fmt.Sprintln("\nseeds", o.seedCount)
	}
	s, err := sweep.Parse(text)
	if err != nil {
		return wrongInput(&scriptError{name, err})
	}
	results, err := runSweep(ctx, s, newProgressBar(inv.stderr))
	if ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return wrongInput(&scriptError{name, err})
	}
	printTables(terminalWriter{inv.stdout}, results)
	return o.writeFiles(results)
}

// writeFiles writes the files that the flags name.
func (o *sweepOptions) writeFiles(results sweep.Results) (err error) {
	outputs := []struct{ name, content string }{
		{o.csvFile, results.CSV()},
		{o.svgFile, plot.SVG(texts.For(texts.English), results, o.plotWidth)},
		{o.resultsFile, results.String()},
	}
	for _, f := range outputs {
		if f.name != "" {
			err = errors.Join(err, os.WriteFile(f.name, []byte(f.content), 0o644))
		}
	}
	return err
}

// readSweep returns the text of a sweep, and its name for messages.
func (inv *invocation) readSweep(ctx context.Context, arg string) (name, text string, err error) {
	if _, fragment, isLink := strings.Cut(arg, "#"); isLink {
		code, _, _ := strings.Cut(fragment, "&")
		text, err = replay.ReadTextCode(code)
		return "the link", text, err
	}

	if name, text, err = inv.readFile(ctx, arg, nil); err != nil {
		return name, "", err
	}
	for i, line := range scenario.Lines(text) { // a link keeps the names that it was made with
		word, list := scenario.CutWord(scenario.PlainSpaces(line))
		if err := scenario.CheckTypedNames(list); err != nil && word == "names" {
			return name, "", wrongInput(&scriptError{name, &scenario.Error{Line: i + 1, Text: line, Why: err.Error()}})
		}
	}
	return name, text, nil
}

// runSweep does all runs of a sweep, on all cores.
func runSweep(ctx context.Context, s *sweep.Sweep, showProgress progressFunc) (sweep.Results, error) {
	defer showProgress(0, "")
	results := sweep.NewResults(s)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for run := 0; run < s.RunCount() && ctx.Err() == nil; run++ {
		group.Go(func() error { return results.MeasureRun(run) }) // waits for a free core
		showProgress(float64(run+1)/float64(s.RunCount()), "run %d of %d", run+1, s.RunCount())
	}
	return results, group.Wait()
}

// printTables prints a table for each measure, and then the advice.
func printTables(w io.Writer, r sweep.Results) {
	for m, measure := range r.Measures {
		fmt.Fprintln(w, measure.Label)
		const padding = 2
		columns := tabwriter.NewWriter(w, 0, 0, padding, ' ', tabwriter.AlignRight)
		for _, row := range plot.Table(texts.For(texts.English), r, m) {
			for _, field := range row {
				fmt.Fprint(columns, strings.ReplaceAll(field.Text, "\u00a0", " "), "\t")
			}
			fmt.Fprintln(columns)
		}
		_ = columns.Flush() // as with Fprintln, a closed output is no failure
		fmt.Fprintln(w)
	}
	for _, paragraph := range plot.Advice(texts.For(texts.English), r) {
		fmt.Fprintln(w, paragraph)
	}
}
