// Package sweep runs one script many times: with each value of one or two settings, and with many seeds. It measures
// each run. docs/experiments.md describes the text of a sweep, which is a script with a few more kinds of lines.
//
// All numbers are integers, so the same text gives the same points on every machine.
//
// Where to look:
//
//	sweep.go    Sweep, and the lines that apply to all its runs
//	expand.go   the lines that can differ between runs, and the script of one run
//	number.go   numbers with units, and arithmetic
//	run.go      one run, and its link
//	measure.go  the quantities that can be measured
//	results.go  the values of all runs
package sweep

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Bounds of a sweep.
const (
	textBytesMax  = 16 << 10
	axisValuesMax = 16
	measuresMax   = 4
)

// RunsMax is the largest number of runs of a sweep.
const RunsMax = 2_000_000

// defaultSeeds is the number of seeds of a sweep without a line "seeds".
const defaultSeeds = 100

// Plots are the kinds of plots. The first is the default.
var Plots = []string{"distribution", "quantiles", "bars", "table"}

// Sweep is an experiment. Make one with Parse. It does not change, so many goroutines can run it.
type Sweep struct {
	Title    string
	Seeds    int     // each cell runs with the seeds from 1 to this
	Axes     [2]Axis // an unused axis has no name and one empty value
	Cells    []Cell  // all combinations of values, ordered by the first axis and then by the second
	Measures []*Measure
	Inputs   []Input
	Plot     string // one of Plots
	LogScale bool   // the axes of times and rates are logarithmic
	Advice   string // names the calculation that turns the results into a recommendation; may be empty

	lines      []string
	knownNames scenario.Catalog // the algorithms and machines that a script can name
}

// Axis is a setting that varies.
type Axis struct {
	Name, Label string
	Values      []string
}

// Input is a number that the reader can type or drag.
type Input struct {
	Name, Label     string
	Value, Min, Max Number
}

// Cell is one combination of values.
type Cell struct {
	Values      [2]string
	Skipped     bool // the cell has no runs, only values from a paper
	PaperValues []PaperValue
}

// PaperValue is a published value of a measure, for comparison with the runs.
type PaperValue struct {
	Measure   *Measure
	Statistic string // one of statistics
	Value     int64  // in millionths of the measure's unit
}

// Parse reads a sweep. An error is a *scenario.Error.
func Parse(text string) (*Sweep, error) {
	if len(text) > textBytesMax {
		why := phrase.Format("the script is {1} bytes; the limit is {2}", len(text), textBytesMax)
		return nil, &scenario.Error{Why: why}
	}

	s := &Sweep{Seeds: defaultSeeds, Plot: Plots[0], knownNames: catalog.Known()}
	s.Axes[0].Values, s.Axes[1].Values = []string{""}, []string{""}
	for _, line := range scenario.Lines(text) {
		s.lines = append(s.lines, strings.Join(strings.Fields(line), " "))
		if err := s.parseSharedLine(s.lines[len(s.lines)-1]); err != nil {
			return nil, s.errorAt(len(s.lines), err)
		}
	}
	if len(s.Measures) == 0 {
		why := phrase.Format("a sweep needs a line such as measure leaderless; the metrics are {1}", measureNames())
		return nil, &scenario.Error{Why: why}
	}

	for _, first := range s.Axes[0].Values {
		for _, second := range s.Axes[1].Values {
			cell, err := s.newCell([2]string{first, second})
			if err != nil {
				return nil, err
			}
			s.Cells = append(s.Cells, cell)
		}
	}
	if s.RunCount() > RunsMax {
		return nil, &scenario.Error{Why: phrase.Format("a sweep can have at most {1} runs, not {2}", RunsMax, s.RunCount())}
	}
	return s, nil
}

// newCell returns the cell with these values of the axes, or an error if its script is invalid.
func (s *Sweep) newCell(values [2]string) (Cell, error) {
	const seed, leader = 1, 1 // One run is enough to check the lines of a cell.
	p, err := s.expand(values, seed)
	if err != nil {
		return Cell{}, err
	}
	if !p.skipped {
		if _, err := p.parseScript(len(p.lines), leader); err != nil {
			return Cell{}, err
		}
	}
	return Cell{Values: values, Skipped: p.skipped, PaperValues: p.paperValues}, nil
}

// errorAt adds a line's number and text to err. Lines count from 1.
func (s *Sweep) errorAt(line int, err error) error {
	text := s.lines[line-1]
	return &scenario.Error{Line: line, Text: text, Why: phrase.Of(scenario.ExplainTyping(text, err))}
}

// sharedKeywords begin the lines that apply to all runs.
var sharedKeywords = []string{"title", "seeds", "seed", "vary", "input", "measure", "plot", "advice"}

// parseSharedLine reads a line if it begins with one of sharedKeywords, and ignores other lines.
func (s *Sweep) parseSharedLine(line string) (err error) {
	keyword, rest, _ := strings.Cut(line, " ")
	switch keyword {
	case "title":
		s.Title = rest
	case "advice":
		s.Advice = rest
	case "seed", "seeds":
		s.Seeds, err = strconv.Atoi(rest)
		// "seed" is refused, because the sweep chooses the seed of each run.
		if keyword == "seed" || err != nil {
			return errors.New("expected the number of seeds per combination: seeds 1000")
		}
		if s.Seeds < 1 || s.Seeds > RunsMax {
			return phrase.Errorf("{1} must be {2} to {3}, not {4}", keyword, 1, RunsMax, rest)
		}
	case "vary":
		return s.parseAxis(rest)
	case "input":
		return s.parseInput(rest)
	case "measure":
		name, _, _ := strings.Cut(rest, " ")
		m, err := findMeasure(name)
		s.Measures = append(s.Measures, m)
		if len(s.Measures) > measuresMax {
			return phrase.Errorf("a sweep can have at most {1} metrics", measuresMax)
		}
		return err
	case "plot":
		s.Plot, s.LogScale = strings.CutSuffix(rest, " log")
		if !slices.Contains(Plots, s.Plot) {
			return phrase.Errorf("the plots are {1}, optionally followed by log", strings.Join(Plots, ", "))
		}
	}
	return nil
}

// parseAxis reads "nodes (Size of the cluster): 3, 5, 7".
func (s *Sweep) parseAxis(text string) error {
	name, label, list, err := parseNamed(text)
	if scenario.CommaInNumber(list) >= 0 {
		return errors.New("put a space after each comma that separates two values")
	}

	values := splitList(list)
	unusedAxis := slices.IndexFunc(s.Axes[:], func(a Axis) bool { return a.Name == "" })
	if unusedAxis < 0 || len(values) > axisValuesMax || slices.Contains(values, "") {
		return cmp.Or(err, phrase.Errorf("a sweep varies one or two settings, each with 1 to {1} values", axisValuesMax))
	}
	s.Axes[unusedAxis] = Axis{name, label, values}
	return err
}

// parseInput reads "rtt (Round trip): 2ms from 100us to 300ms".
func (s *Sweep) parseInput(text string) error {
	name, label, rest, err := parseNamed(text)
	words := strings.Fields(rest)
	if len(words) != 5 || words[1] != "from" || words[3] != "to" {
		return errors.New("expected a line like input rtt (Round trip): 2ms from 1ms to 300ms")
	}
	value, valueErr := ParseNumber(words[0])
	lowest, lowestErr := ParseNumber(words[2])
	highest, highestErr := ParseNumber(words[4])
	err = cmp.Or(err, valueErr, lowestErr, highestErr)
	s.Inputs = append(s.Inputs, Input{Name: name, Label: label, Value: value, Min: lowest, Max: highest})
	inRange := value.Unit == highest.Unit && lowest.Value <= value.Value && value.Value <= highest.Value
	if err == nil && !inRange {
		return phrase.Errorf("{1} must be {2} to {3}, not {4}", label, words[2], words[4], words[0])
	}
	return err
}

// parseNamed reads "name (Label): rest". Without a label, the name is the label.
func parseNamed(text string) (name, label, rest string, err error) {
	head, rest, found := strings.Cut(text, ":")
	name, label, _ = strings.Cut(strings.TrimSuffix(head, ")"), " (")
	if !found || name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz-") != "" {
		err = errors.New("expected a lowercase name, an optional label in parentheses, and a colon: vary size (Nodes): 3, 5, 7")
	}
	return name, cmp.Or(label, name), strings.TrimSpace(rest), err
}

// splitList returns the values between commas.
func splitList(list string) []string {
	values := strings.Split(list, ",")
	for i := range values {
		values[i] = strings.TrimSpace(values[i])
	}
	return values
}
