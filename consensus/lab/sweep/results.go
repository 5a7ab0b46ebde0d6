package sweep

import (
	"encoding/csv"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/internal/spreadsheet"
)

// Missing is the value of a run that has not been done.
const Missing = -1

// Results holds the values of a sweep's runs.
type Results struct {
	*Sweep
	Values []int64 // by run, then by measure; in the unit of Point.Value, or Missing
}

// NewResults returns results in which all values are missing.
func NewResults(s *Sweep) Results {
	return Results{s, slices.Repeat([]int64{Missing}, s.RunCount()*len(s.Measures))}
}

// MeasureRun executes one run and stores its values. Goroutines may measure different runs at the same time.
func (r Results) MeasureRun(run int) error {
	points, err := r.Run(run)
	for i, p := range points {
		r.Values[run*len(r.Measures)+i] = p.Value
	}
	return err
}

// Value returns the value of a measure in a run.
func (r Results) Value(run, measure int) int64 { return r.Values[run*len(r.Measures)+measure] }

// CSV returns a line with the names of the columns, and a line for each run that is done. The value Never is written as
// an empty field.
func (r Results) CSV() string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	writeLine := func(settings [2]string, seed string, value func(measure int) string) {
		var fields []string
		for i, a := range r.Axes {
			if a.Name != "" { // a setting can come from a stranger's link, so a spreadsheet must not take it for a formula
				fields = append(fields, spreadsheet.EscapeFormulas(settings[i]))
			}
		}
		fields = append(fields, seed)
		for m := range r.Measures {
			fields = append(fields, value(m))
		}
		_ = w.Write(fields) // writing to a string cannot fail
	}

	writeLine([2]string{r.Axes[0].Name, r.Axes[1].Name}, "seed", func(m int) string {
		return strings.TrimSuffix(r.Measures[m].Name+" ("+r.Measures[m].Unit+")", " ()")
	})
	for c, cell := range r.Cells {
		for seed := 1; seed <= r.Seeds; seed++ {
			if run := r.RunNumber(c, seed); r.Value(run, 0) != Missing {
				writeLine(cell.Values, strconv.Itoa(seed), func(m int) string { return formatValue(r.Value(run, m), "") })
			}
		}
	}
	w.Flush()
	return b.String()
}

// formatValue returns a value as a decimal number, or neverText if it is Never.
func formatValue(v int64, neverText string) string {
	if v == Never {
		return neverText
	}
	return consensus.FormatDecimal(v, One)
}

// String returns the results in the short form that ReadResults parses, with a line for each seed.
func (r Results) String() string {
	var b strings.Builder
	for seedValues := range slices.Chunk(r.Values, len(r.Cells)*len(r.Measures)) {
		var words []string
		for _, v := range seedValues {
			if v == Missing {
				words = append(words, "-")
			} else {
				words = append(words, formatValue(v, "never"))
			}
		}
		b.WriteString(strings.Join(words, " ") + "\n")
	}
	return b.String()
}

// ReadResults parses the output of Results.String for this sweep.
func ReadResults(s *Sweep, text string) (Results, error) {
	r, words := NewResults(s), strings.Fields(text)
	if len(words) != len(r.Values) {
		return r, errors.New("the results belong to a different sweep")
	}
	for i, word := range words {
		if word == "never" {
			r.Values[i] = Never
		} else if word != "-" {
			n, err := ParseNumber(word)
			if err != nil {
				return r, err
			}
			r.Values[i] = n.Value
		}
	}
	return r, nil
}
