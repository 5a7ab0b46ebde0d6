package plot

import (
	"strconv"
	"strings"

	"parley/consensus/sweep"
)

// Field is a field of a table.
type Field struct {
	Text string
	Run  int // the run that has this value; -1: none
}

// Table returns the numbers of a measure: a row of headings, and a row for each cell.
func Table(r sweep.Results, measure int) [][]Field {
	rows, unit := make([][]Field, len(r.Cells)+1), r.Measures[measure].Unit
	addColumn := func(heading string, field func(cell int) Field) {
		rows[0] = append(rows[0], Field{say(heading), -1})
		for c := range r.Cells {
			rows[c+1] = append(rows[c+1], field(c))
		}
	}
	samples, hasPaper := make([]sample, len(r.Cells)), false
	for c := range r.Cells {
		samples[c], hasPaper = sampleOf(r, c, measure), hasPaper || len(paperValues(r, c, measure)) > 0
	}
	addStatistic := func(heading string, field func(sample) Field) {
		addColumn(heading, func(c int) Field {
			if len(samples[c]) == 0 {
				return Field{"–", -1}
			}
			return field(samples[c])
		})
	}
	addPercentile := func(heading string, percent int) {
		addStatistic(heading, func(s sample) Field {
			return Field{format(s.percentile(percent).value, unit), s.percentile(percent).run}
		})
	}
	for i, axis := range r.Axes {
		if axis.Name != "" {
			addColumn(axis.Label, func(c int) Field { return Field{formatSetting(r.Cells[c].Values[i]), -1} })
		}
	}
	addStatistic("runs", func(s sample) Field { return Field{strconv.Itoa(len(s)), -1} })
	addPercentile("min", 0)
	addPercentile("median", 50)
	addPercentile("95th percentile", 95)
	addPercentile("max", 100)
	addStatistic("mean", func(s sample) Field { return Field{format(s.mean(), unit), -1} })
	addStatistic("95% interval of the mean", func(s sample) Field {
		low, high := s.meanInterval(unit)
		return Field{formatInterval(low, high, unit), -1}
	})
	if hasPaper {
		addColumn("In the paper", func(c int) Field {
			var values []string
			for _, v := range paperValues(r, c, measure) {
				values = append(values, say("{name}: {value}", "name", say(v.Statistic), "value", formatPaperValue(v)))
			}
			return Field{strings.Join(values, " · "), -1}
		})
	}
	return rows
}

// HTML returns the tables of all measures. A value of a run is a button with the attribute data-run, as in SVG.
func HTML(r sweep.Results) string {
	var b strings.Builder
	for m, measure := range r.Measures {
		b.WriteString("<table><caption>" + escape(say(measure.Label)) + "</caption>")
		for i, row := range Table(r, m) {
			b.WriteString("<tr>")
			for k, f := range row {
				switch text := escape(f.Text); {
				case i == 0:
					b.WriteString(`<th scope="col">` + text + "</th>")
				case k < len(r.Axes) && r.Axes[k].Name != "":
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
