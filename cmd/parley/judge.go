package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"parley/cmd/parley/mitlab"
	"parley/cmd/parley/templates"
	"parley/consensus/catalog"
	"parley/consensus/lab/judge"
	"parley/consensus/lab/judge/report"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

const judgeUsage = `Runs a test suite against your implementation: elections, replication, persistence, partitions, Figures 7 and 8
of the Raft paper, snapshots, linearizability and random faults. It prints which tests pass. For each bug it
prints a short failing run, step by step and as a link, and the usual cause.

  parley judge .
  parley judge -effort 10 raft.wasm
  parley judge -off raft.keep-vote
  parley judge -part B -open ~/6.5840/src/raft1

DIR is a skeleton from "parley new engine", or a Raft for MIT 6.5840. Parley builds it with your toolchain.
It changes no file in a 6.5840 directory.

To watch the shortest failing run, add -open. Ctrl-C prints the results so far. The result depends only on
the file and the flags. The exit status is 3 if there is a bug, 5 if the verdict of a test is unknown, and
0 otherwise. See also "parley help engines".
`

// judgeOptions are the flags of parley judge.
type judgeOptions struct {
	clusterOptions
	effort int
}

func newJudgeFlags(o *judgeOptions) *pflag.FlagSet {
	f := newFlags("judge")
	defaultSetup := scenario.Defaults()
	o.machine, o.nodes = defaultSetup.Machine, defaultSetup.Nodes
	o.effort = 1
	o.addEngineFlags(f)
	partFlag(f, &o.part)
	o.addReportFlags(f)
	const effortUnit, effortMax = 1, 1000
	numberFlag(f, &o.effort, "effort", effortUnit, 1, effortMax,
		"try `N` times as many runs, and spend N times as long shrinking them")
	return f
}

// judgement is the output of parley judge.
type judgement struct {
	Tests []judgedTest `json:"Trials"`
	Bugs  []judgedBug  `json:"Faults"`

	Interrupted bool   `json:",omitempty"`
	Hint        string `json:",omitempty"` // suggests -part for an unfinished lab

	isUnknown  bool   // see report.Report.HasUnknown
	linkAdvice string // see judgeOptions.linkAdvice
}

// judgedTest is the result of one test.
type judgedTest struct {
	ID, Name, Description string
	Verdict               report.Verdict
	Why                   string `json:",omitempty"` // see report.Test.Verdict
	Runs, Reached         int    // Reached counts the runs that got into the situation of the test
	Bug                   int    `json:"Fault,omitempty"` // position in judgement.Bugs, from 1; 0: no bug
	Script, Link          string `json:",omitempty"`      // a run that has no verdict
}

// judgedBug is a bug of the engine, with a short run that shows it.
type judgedBug struct {
	Title        string
	Broke        string        // the kind of bug, such as the ID of the broken invariant
	Summary      []summaryLine `json:"Story"`
	Output       string        `json:",omitempty"` // the output of the engine's panic
	Advice       string
	Script, Link string

	size uint32 // see suite.Bug
}

func (o *judgeOptions) run(ctx context.Context, c *invocation) error {
	if err := o.setEngineFromArgs(c.flags); err != nil {
		return wrongUsage(err)
	}

	showProgress := newProgressBar(c.stderr)
	showProgress(0, "loading the implementation")
	setup, err := o.setup()
	showProgress(0, "")
	if err != nil {
		return wrongUsage(err)
	}

	j, err := judge.New(setup)
	if err != nil {
		return err
	}

	// Before the part on persistence, a Raft stores nothing, so it cannot be expected to survive a crash.
	j.PausesOnly = o.part != 0 && o.part < mitlab.Persistence

	r := report.New(uint32(o.effort))
	testLines := io.Discard
	if o.format == "text" {
		testLines = terminalWriter{c.stdout}
	}
	if err := o.completeReport(ctx, r, j, testLines, showProgress); err != nil {
		return err
	}

	result, err := o.judgementOf(r)
	if err != nil {
		return err
	}

	if info, err := os.Stat(o.engine); err == nil && info.IsDir() && templates.Language(o.engine) == "" && j.Unimplemented != "" {
		if missing := partOfTest(j.Unimplemented); missing <= cmp.Or(o.part, mitlab.Snapshots) {
			result.Hint = fmt.Sprintf("Part %c (%s) seems to be missing. If you haven't written it yet, run the judge with -part %c.",
				missing, j.Unimplemented, missing-1)
		}
	}

	verdict := o.printJudgement(c.stdout, result)
	switch {
	case result.Interrupted && verdict == nil:
		return errInterrupted
	case len(result.Bugs) > 0:
		shortest := slices.MinFunc(result.Bugs, func(a, b judgedBug) int { return cmp.Compare(a.size, b.size) })
		return cmp.Or(o.openRun(ctx, c, shortest.Link), verdict)
	}
	return verdict
}

// partOfTest returns the part of the 6.5840 lab that a test needs.
func partOfTest(id string) mitlab.Part {
	parts := map[string]mitlab.Part{
		"elections": mitlab.Elections, "persistence": mitlab.Persistence, "figure-8": mitlab.Persistence, "snapshots": mitlab.Snapshots,
	}
	return cmp.Or(parts[id], mitlab.Replication)
}

// skipLaterParts skips the tests that need a part of the 6.5840 lab after o.part.
func (o *judgeOptions) skipLaterParts(tests []suite.Test) {
	for i, t := range tests {
		if needed := partOfTest(t.ID); o.part != 0 && needed > o.part {
			tests[i].RunCount = 0
			tests[i].SkipReason = fmt.Sprintf("it needs part %c", needed)
		}
	}
}

// setEngineFromArgs makes the argument FILE the engine. Without a FILE, the flags must select an engine.
func (o *judgeOptions) setEngineFromArgs(flags *pflag.FlagSet) error {
	file := flags.Arg(0)
	hasEngineFlags := o.engine != "" || o.disabledRules != "" || o.engineOptions != ""
	hasSeveralEngines := flags.NArg() > 1 || file != "" && o.engine != ""
	hasNoEngine := file == "" && !hasEngineFlags
	switch {
	case hasSeveralEngines, hasNoEngine:
		return errors.New("expected one FILE, or -engine")
	case file != "" && !isEngineFile(file):
		o.engine = "./" + file // otherwise it would be the name of an algorithm
	case file != "":
		o.engine = file
	}
	return nil
}

// printJudgement prints a judgement as text or json. If it has a bug, the error has statusViolated.
func (o *judgeOptions) printJudgement(out io.Writer, result judgement) error {
	brokenInvariant := ""
	if len(result.Bugs) > 0 {
		brokenInvariant = result.Bugs[0].Broke
	}
	return o.printResult(out, result, result.text(), brokenInvariant, result.isUnknown)
}

// completeReport runs the tasks of a report in parallel, one for each processor, and records their results in r.
// It prints a line for each test as soon as that test and all earlier ones are over. If ctx ends, r is left incomplete.
func (o *judgeOptions) completeReport(ctx context.Context, r *report.Report, j *judge.Judge, out io.Writer, showProgress progressFunc) error {
	type outcome struct {
		task   suite.Examine
		result suite.Examined
		err    error
	}

	defer showProgress(0, "")

	// The channel has room for every running task, so that none blocks forever after an early return.
	outcomes := make(chan outcome, runtime.GOMAXPROCS(0))
	runningTasks, printedTests := 0, 0

	printTests := func(evenUnfinished bool) {
		for _, t := range r.Tests[printedTests:] {
			if verdict, _ := t.Verdict(); verdict == report.Open && !evenUnfinished {
				break
			}
			showProgress(0, "")
			printTest(out, &t)
			printedTests++
		}
	}

	for !r.Done() {
		for runningTasks < cap(outcomes) {
			task, ok := r.Next()
			if !ok {
				break
			}
			runningTasks++
			go func() {
				result, err := j.Do(task)
				outcomes <- outcome{task, result, err}
			}()
		}

		select {
		case <-ctx.Done():
			r.Stop()
			printTests(true)
			return nil
		case finished := <-outcomes:
			runningTasks--
			if finished.err != nil {
				return finished.err
			}
			o.skipLaterParts(finished.result.Tests)
			r.Record(finished.task, finished.result)
			printTests(false)
		}

		if done, total := r.Progress(); done < total {
			showProgress(float64(done)/float64(total), "%d of %d runs", done, total)
		} else {
			showProgress(1, "shrinking the failed runs")
		}
	}
	return nil
}

// judgementOf returns a report in English, with a link for each bug.
func (o *judgeOptions) judgementOf(r *report.Report) (judgement, error) {
	result := judgement{Bugs: []judgedBug{}, Interrupted: !r.Done(), isUnknown: r.HasUnknown(), linkAdvice: o.linkAdvice()}
	for _, t := range r.Tests {
		verdict, why := t.Verdict()
		runs, reached, _ := t.Tally()
		test := judgedTest{
			ID: t.ID, Name: t.Name, Description: t.Description, Verdict: verdict, Why: phrase.English(why),
			Runs: runs, Reached: reached, Bug: t.BugNumber,
		}
		if verdict == report.Unknown {
			test.Script = t.UnknownRun().UnknownScript
			script, err := scenario.ParseFor(test.Script, catalog.Known())
			if err == nil {
				test.Link, err = o.urlOf(script)
			}
			if err != nil {
				return result, err
			}
		}
		result.Tests = append(result.Tests, test)
	}

	for _, f := range r.Bugs {
		bug, err := o.describeBug(f)
		if err != nil {
			return result, err
		}
		result.Bugs = append(result.Bugs, bug)
	}
	return result, nil
}

// linkAdvice says how to watch the runs behind the links, which name a user's engine only by its digest.
func (o *judgeOptions) linkAdvice() string {
	const serve = `start "parley serve" and open their links.`
	switch {
	case !isEngineFile(o.engine):
		return serve
	case o.engineFile.path != "":
		return serve + "\nWhen the page asks for the .wasm file, choose " + o.engineFile.path
	}
	return fmt.Sprintf(`use: parley run -open -engine "%s" -part %c "LINK"`, o.engine, cmp.Or(o.part, mitlab.Snapshots))
}

// describeBug returns a bug in English, with the link of its run.
func (o *judgeOptions) describeBug(f suite.Bug) (judgedBug, error) {
	script, err := f.MarkedScript(phrase.English)
	if err != nil {
		return judgedBug{}, err
	}
	link, err := o.urlOf(script)
	if err != nil {
		return judgedBug{}, err
	}
	bug := judgedBug{
		Title: script.Title, Broke: f.Kind, Output: phrase.English(f.Output), Advice: phrase.English(f.Advice),
		Script: script.String(), Link: link, size: f.Size,
	}
	if strings.HasPrefix(bug.Output, "fatal error: ") { // such as a deadlock; the usual advice is about indexes
		bug.Advice = "The message above says what went wrong."
	}
	for _, line := range f.Summary {
		bug.Summary = append(bug.Summary, newSummaryLine(&script.Setup, line.At, line.Sentence(phrase.English), line.Important))
	}
	return bug, nil
}

// text returns the judgement for a terminal, without the lines that completeReport has printed.
func (j *judgement) text() string {
	var b strings.Builder
	for i, f := range j.Bugs {
		var foundBy []string
		for _, t := range j.Tests {
			if t.Bug == i+1 {
				foundBy = append(foundBy, t.Name)
			}
		}
		fmt.Fprintf(&b, "\nBug %d: %s\nFound by: %s\n\n", i+1, f.Title, strings.Join(foundBy, ", "))
		f.print(&b)
	}

	for _, t := range j.Tests {
		if t.Link != "" {
			fmt.Fprintf(&b, "\n%s: this run has no verdict.\n%s\n", t.Name, t.Link)
		}
	}
	if j.Hint != "" {
		fmt.Fprintf(&b, "\n%s\n", j.Hint)
	}

	if j.Interrupted {
		return b.String() + "\nInterrupted: these are the results so far, and failing runs may not be shortened yet."
	}
	if len(j.Bugs) == 0 && j.isUnknown {
		return b.String() + "\nThe verdict is unknown: some runs could not be checked to the end."
	}
	if len(j.Bugs) == 0 {
		return b.String() + "\nNo bugs found. That is not a proof: a larger -effort tries more runs."
	}
	return b.String() + "\nTo watch the shortest run, add -open. For the others, " + j.linkAdvice
}

// printTest prints the result of a test. Bugs have no numbers yet, because shrinking can still merge them.
func printTest(w io.Writer, t *report.Test) {
	verdict, why := t.Verdict()
	runs, reached, last := t.Tally()
	label := strings.ReplaceAll(string(verdict), "-", " ")
	remark := cmp.Or(phrase.English(why), fmt.Sprintf("in %d runs", runs))

	switch verdict {
	case report.Holds:
		label = "passed"
		if reached < runs {
			remark += fmt.Sprintf(", of which %d reached the situation under test", reached)
		}
	case report.Fails:
		label, remark = "FAILED", phrase.English(last.Bug.Title)
	case report.Skipped:
		label = "skipped"
	case report.Open:
		label = "unfinished"
	}
	fmt.Fprintf(w, "%-21s %-12s %s\n", t.Name, label, remark)
}

func (f judgedBug) print(w io.Writer) {
	printSummaryLines(w, f.Summary)
	if f.Output != "" {
		fmt.Fprintf(w, "\n    %s\n", strings.ReplaceAll(f.Output, "\n", "\n    "))
	}
	fmt.Fprintf(w, "\n%s\n\n%s\n", f.Advice, f.Link)
}
