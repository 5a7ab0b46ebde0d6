package plot

import (
	"strconv"
	"strings"

	"parley/consensus/lab/sweep"
	"parley/internal/markup"
	"parley/web/texts"
)

// Field is the content of one row and column of a table. It is not called a cell, because a sweep has cells of its own.
type Field struct {
	Text string
	Run  int // the run that has this value; -1: none
}

// textField returns a field that belongs to no single run.
func textField(text string) Field { return Field{Text: text, Run: -1} }

// Table returns the numbers of a measure: a row of headings, and a row for each cell.
func Table(lang *texts.Language, r sweep.Results, measure int) [][]Field {
	rows := make([][]Field, len(r.Cells)+1)
	unit := r.Measures[measure].Unit
	addColumn := func(heading string, field func(cell int) Field) {
		rows[0] = append(rows[0], textField(lang.Say(heading)))
		for c := range r.Cells {
			rows[c+1] = append(rows[c+1], field(c))
		}
	}

	samples := make([]sample, len(r.Cells))
	hasPaperValues := false
	for c := range r.Cells {
		samples[c] = sampleOf(r, c, measure)
		hasPaperValues = hasPaperValues || len(paperValues(r, c, measure)) > 0
	}

	addStatistic := func(heading string, field func(sample) Field) {
		addColumn(heading, func(c int) Field {
			if len(samples[c]) == 0 {
				return textField("–")
			}
			return field(samples[c])
		})
	}
	addPercentile := func(heading string, percent int) {
		addStatistic(heading, func(s sample) Field {
			return Field{formatValue(lang, s.percentile(percent).value, unit), s.percentile(percent).run}
		})
	}

	for i, axis := range r.Axes {
		if axis.Name != "" {
			addColumn(axis.Label, func(c int) Field { return textField(formatSetting(lang, r.Cells[c].Values[i])) })
		}
	}

	addStatistic("runs", func(s sample) Field { return textField(strconv.Itoa(len(s))) })
	addPercentile("min", 0)
	addPercentile("median", 50)
	addPercentile("95th percentile", 95)
	addPercentile("max", 100)
	addStatistic("mean", func(s sample) Field { return textField(formatValue(lang, s.mean(), unit)) })
	addStatistic("95% interval of the mean", func(s sample) Field {
		low, high := s.meanInterval(unit)
		return textField(formatInterval(lang, low, high, unit))
	})

	if hasPaperValues {
		addColumn("In the paper", func(c int) Field {
			var values []string
			for _, v := range paperValues(r, c, measure) {
				values = append(values, lang.Say("{name}: {value}", "name", lang.Say(v.Statistic), "value", formatPaperValue(lang, v)))
			}
			return textField(strings.Join(values, " · "))
		})
	}
	return rows
}

// HTML returns the tables of all measures. A value of a run is a button with the attribute data-run, as in the
// result of [SVG].
func HTML(lang *texts.Language, r sweep.Results) string {
	var b strings.Builder
	for m, measure := range r.Measures {
		b.WriteString("<table><caption>" + markup.Escape(lang.Say(measure.Label)) + "</caption>")
		for rowIndex, row := range Table(lang, r, m) {
			b.WriteString("<tr>")
			for column, f := range row {
				switch text := markup.Escape(f.Text); {
				case rowIndex == 0:
					b.WriteString(`<th scope="col">` + text + "</th>")
				case column < len(r.Axes) && r.Axes[column].Name != "":
					b.WriteString(`<th scope="row">` + text + "</th>")
				case f.Run >= 0:
					b.WriteString(`<td><button type="button" data-run="` + runID(f.Run, m) + `">` + text + "</button></td>")
				default:
					b.WriteString("<td>" + text + "</td>")
				}
			}
			b.WriteString("</tr>")
		}
		b.WriteString("</table>")
	}
	return b.String()
}

// runID returns the value of the attribute data-run: "17.0" for run 17 and measure 0.
func runID(run, measure int) string { return strconv.Itoa(run) + "." + strconv.Itoa(measure) }
