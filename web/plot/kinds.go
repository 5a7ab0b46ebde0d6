package plot

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus/sweep"
)

// kind is a kind of plot.
type kind struct {
	draw     func(*picture, panel)
	legend   int     // the axis whose values have colours; -1: none
	widthMin float64 // the smallest width of a panel that is beside another one
	key      string  // the text that says how to read the plot
}

// kinds has a kind for each of sweep.Plots.
var kinds = map[string]kind{
	"distribution": {(*picture).drawDistribution, 0, 300, "Each curve has {n} runs. It shows the share of them with at most that value."},
	"quantiles":    {(*picture).drawQuantiles, 1, 300, "Each point is the median of {n} runs. 90% of them lie in the band."},
	"bars":         {(*picture).drawBars, 1, 300, "Each bar is the mean of {n} runs, with its 95% confidence interval."},
	"table":        {(*picture).drawTable, -1, 420, "Each field has {n} runs. It shows the median of times, and the mean of other measures."},
}

// Attributes of SVG elements.
const (
	centred      = `text-anchor="middle"`
	alignedRight = `text-anchor="end"`
	thick        = `stroke-width="2"`
)

// frame is the rectangle of a panel in which values are drawn.
type frame struct{ left, top, width, height float64 }

// x and y convert a fraction of the frame to a coordinate. The origin is the lower left corner.
func (f frame) x(part float64) float64 { return f.left + part*f.width }
func (f frame) y(part float64) float64 { return f.top + (1-part)*f.height }

// beginFrame draws the heading of a panel, and its horizontal lines with their values.
func (p *picture) beginFrame(pn panel, heading string, vertical scale, unit string) frame {
	p.y += p.paragraph(pn.left, p.y, pn.width, heading, "")
	f := frame{pn.left + tickWidth, p.y + 14, pn.width - tickWidth - 14, min(max(0.45*pn.width, 170), 280)}
	for _, tick := range vertical.ticksFor(f.height / 22) {
		y := f.y(vertical.place(tick))
		p.line(grid.attributes(), f.x(0), y, f.x(1), y)
		p.text(f.left-6, y+4, format(tick, unit), alignedRight+` font-size="12"`+soft.attributes())
	}
	p.y = f.y(0) + 6
	return f
}

// scaleOf returns a scale for a measure. It covers the values that drawn returns for each sample, and those of the paper.
func (p *picture) scaleOf(measure int, drawn func(sample) []float64) scale {
	var values []float64
	for c := range p.Cells {
		if s := sampleOf(p.Results, c, measure); len(s) > 0 {
			values = append(values, drawn(s)...)
		}
		for _, v := range paperValues(p.Results, c, measure) {
			values = append(values, inUnits(v.Value))
		}
	}
	unit := p.Measures[measure].Unit
	return newScale(values, p.Log && (unit == "ms" || unit == "/s"))
}

// paperValues returns the values that the paper reports for a measure in a cell.
func paperValues(r sweep.Results, cell, measure int) []sweep.PaperValue {
	return slices.DeleteFunc(slices.Clone(r.Cells[cell].Paper), func(v sweep.PaperValue) bool { return v.Measure != r.Measures[measure] })
}

// describe returns "median: 287 ms".
func describe(statistic string, v float64, unit string) string {
	return say("{name}: {value}", "name", say(statistic), "value", format(v, unit))
}

// drawPaperMark draws a value of the paper.
func (p *picture) drawPaperMark(x, y float64, cell int, v sweep.PaperValue) {
	tooltip := cellName(p.Results, cell) + say("In the paper") + " – " + describe(v.Statistic, inUnits(v.Value), v.Measure.Unit)
	p.area(`fill="none" stroke="currentColor" stroke-width="1.8" data-says="`+escape(tooltip)+`"`, x-6, y, x, y-6, x+6, y, x, y+6)
}

// drawDistribution draws a cumulative distribution for each value of the first axis.
func (p *picture) drawDistribution(pn panel) {
	m := p.Measures[pn.measure]
	heading := say("Share of runs")
	if second := p.Axes[1]; second.Name != "" {
		heading = say("{name}: {value}", "name", say(second.Label), "value", formatSetting(second.Values[pn.second]))
	}
	f := p.beginFrame(pn, heading, linearScale(0, 25, 50, 75, 100), "%")
	horizontal := p.scaleOf(pn.measure, func(s sample) []float64 { return []float64{s[0].value, s.lastFinite()} })
	labelsEnd := 0.0 // where the last label has ended
	for _, tick := range horizontal.ticksFor(f.width / 60) {
		x, label := f.x(horizontal.place(tick)), format(tick, m.Unit)
		p.line(grid.attributes(), x, f.y(0), x, f.y(1))
		if x-textWidth(label)/2 >= labelsEnd {
			p.text(x, p.y+fontSize, label, centred+` font-size="12"`+soft.attributes())
			labelsEnd = x + textWidth(label)/2
		}
	}
	p.y += lineHeight
	p.y += p.paragraph(f.x(0.5), p.y, f.width, say(m.Label), centred)
	for first := range p.Axes[0].Values {
		cell := first*len(p.Axes[1].Values) + pn.second
		p.group(hue(first), func() { p.drawCurve(f, horizontal, cell, pn.measure) })
	}
}

// drawCurve draws the distribution of a cell. The curve stays below 100% if some runs never ended.
func (p *picture) drawCurve(f frame, horizontal scale, cell, measure int) {
	s, unit := sampleOf(p.Results, cell, measure), p.Measures[measure].Unit
	var steps []float64
	for percent := 0; percent <= 100 && len(s) > 0; percent++ {
		at := s.percentile(percent)
		x, y := f.x(horizontal.place(at.value)), f.y(float64(percent)/100)
		if math.IsInf(at.value, 0) {
			y = f.y(float64(max(percent-1, 0)) / 100)
			if percent == 0 {
				steps = append(steps, f.x(0), y)
			}
			steps = append(steps, x, y)
			p.drawNeverMark(x, y, pointAttributes(cellName(p.Results, cell)+say("The other runs were still waiting at their end."), at.run, measure))
			break
		}
		steps = append(steps, x, y)
		if percent%5 == 0 || percent == 99 {
			tooltip := say("{share}% of the runs: at most {value}", "share", strconv.Itoa(percent), "value", format(at.value, unit))
			if percent == 0 {
				tooltip = describe("min", at.value, unit)
			}
			p.dot(x, y, 2, pointAttributes(cellName(p.Results, cell)+tooltip, at.run, measure))
		}
	}
	p.line(thick, steps...)
	for _, v := range paperValues(p.Results, cell, measure) {
		height := 0.5
		switch {
		case v.Statistic == "max":
			height = 1
		case v.Statistic == "mean" && len(s) > 0: // drawn at the height of our own mean
			height = float64(slices.Index(s, s.nearest(s.mean()))+1) / float64(len(s))
		}
		p.drawPaperMark(f.x(horizontal.place(inUnits(v.Value))), f.y(height), cell, v)
	}
}

// drawNeverMark draws the mark of runs in which the measured thing did not happen.
func (p *picture) drawNeverMark(x, y float64, attributes string) {
	p.hasNever = true
	p.text(x, y+5, "×", centred+` font-size="18" font-weight="700"`+attributes)
}

// beginCategories begins a panel that has the values of the first axis side by side. It also returns the width of one value.
func (p *picture) beginCategories(pn panel, vertical scale) (frame, float64) {
	m, axis := p.Measures[pn.measure], p.Axes[0]
	f := p.beginFrame(pn, say(m.Label), vertical, m.Unit)
	columnWidth, widest, height := f.width/float64(len(axis.Values)), 0.0, 0.0
	for _, value := range axis.Values {
		for _, line := range wrap(formatSetting(value), columnWidth) {
			widest = max(widest, 0.85*textWidth(line))
		}
	}
	for i := 0; i < len(axis.Values); i += max(int(math.Ceil(widest/columnWidth)), 1) {
		x := f.left + (float64(i)+0.5)*columnWidth
		height = max(height, p.paragraph(x, p.y, columnWidth, formatSetting(axis.Values[i]), centred+` font-size="12"`+soft.attributes()))
	}
	p.y += height
	p.y += p.paragraph(f.x(0.5), p.y, f.width, say(axis.Label), centred)
	return f, columnWidth
}

// drawQuantiles draws medians along the first axis, in a band from the 5th to the 95th percentile.
func (p *picture) drawQuantiles(pn panel) {
	vertical := p.scaleOf(pn.measure, func(s sample) []float64 {
		return []float64{s.percentile(5).value, s.percentile(50).value, s.percentile(95).value}
	})
	f, columnWidth := p.beginCategories(pn, vertical)
	unit, series := p.Measures[pn.measure].Unit, len(p.Axes[1].Values)
	for second := range series {
		p.group(hue(second), func() {
			var medians, band []float64
			endLine := func() {
				p.area(`opacity=".14"`, band...)
				p.line(thick, medians...)
				medians, band = nil, nil
			}
			for first := range p.Axes[0].Values {
				cell, x := first*series+second, f.left+(float64(first)+0.5)*columnWidth
				y := func(v float64) float64 { return f.y(vertical.place(v)) }
				for _, v := range paperValues(p.Results, cell, pn.measure) {
					p.drawPaperMark(x, y(inUnits(v.Value)), cell, v)
				}
				s := sampleOf(p.Results, cell, pn.measure)
				if len(s) == 0 {
					continue
				}
				attributes := func(statistic string, at point) string {
					return pointAttributes(cellName(p.Results, cell)+describe(statistic, at.value, unit), at.run, pn.measure)
				}
				low, median, high := s.percentile(5), s.percentile(50), s.percentile(95)
				if math.IsInf(median.value, 0) {
					p.drawNeverMark(x+9*(float64(second)-float64(series-1)/2), f.y(1)-6, attributes("median", median))
					endLine()
					continue
				}
				medians = append(medians, x, y(median.value))
				band = slices.Concat([]float64{x, y(low.value)}, band, []float64{x, y(high.value)})
				p.dot(x, y(median.value), 3.5, attributes("median", median))
				p.dot(x, y(low.value), 1.5, attributes("5th percentile", low))
				p.dot(x, y(high.value), 1.5, attributes("95th percentile", high))
			}
			endLine()
		})
	}
}

// drawBars draws means with their confidence intervals. A click on a bar opens the run that is nearest to its mean. For a
// share of runs, it opens a run in which the measured event happened.
func (p *picture) drawBars(pn panel) {
	unit, series := p.Measures[pn.measure].Unit, len(p.Axes[1].Values)
	vertical := p.scaleOf(pn.measure, func(s sample) []float64 {
		low, high := s.meanInterval(unit)
		return []float64{low, high}
	})
	f, columnWidth := p.beginCategories(pn, vertical)
	width := min(0.8*columnWidth/float64(series), 48)
	y := func(v float64) float64 { return f.y(vertical.place(v)) }
	for cell := range p.Cells {
		x := f.left + (float64(cell/series)+0.5)*columnWidth + (float64(cell%series)-float64(series-1)/2)*width
		if s := sampleOf(p.Results, cell, pn.measure); len(s) > 0 {
			mean, shown := s.mean(), s.percentile(100)
			low, high := s.meanInterval(unit)
			if unit != "%" && !math.IsInf(mean, 0) {
				shown = s.nearest(mean)
			}
			tooltip := cellName(p.Results, cell) + describe("mean", mean, unit) + " (" + formatInterval(low, high, unit) + ")"
			attributes := hue(cell%series).attributes() + pointAttributes(tooltip, shown.run, pn.measure)
			if math.IsInf(mean, 0) {
				p.drawNeverMark(x, f.y(1)-6, attributes)
			} else {
				p.rectangle(x-width/2+1, y(mean)-1, max(width-2, 1), f.y(0)-y(mean)+1, `opacity=".75"`+attributes)
				p.line("", x, y(low), x, y(high))
			}
		}
		for _, v := range paperValues(p.Results, cell, pn.measure) {
			p.drawPaperMark(x, y(inUnits(v.Value)), cell, v)
		}
	}
}

// drawTable draws a row for each value of the first axis, and a column for each of the second.
func (p *picture) drawTable(pn panel) {
	p.y += p.paragraph(pn.left, p.y, pn.width, say(p.Measures[pn.measure].Label), `font-weight="600"`)
	columns, headWidth := p.Axes[1].Values, 0.27*pn.width
	columnWidth := (pn.width - headWidth) / float64(len(columns))
	middle := func(column int) float64 { return pn.left + headWidth + (float64(column)+0.5)*columnWidth }
	p.y += p.paragraph(pn.left+(pn.width+headWidth)/2, p.y, pn.width-headWidth, say(p.Axes[1].Label), centred+soft.attributes())
	height := p.paragraph(pn.left, p.y, headWidth, say(p.Axes[0].Label), soft.attributes())
	for i, value := range columns {
		height = max(height, p.paragraph(middle(i), p.y, columnWidth, formatSetting(value), centred+` font-size="12"`))
	}
	p.y += height + 4
	lines := 1.0
	if p.hasPaper() {
		lines = 2
	}
	for row, value := range p.Axes[0].Values {
		p.line(grid.attributes(), pn.left, p.y, pn.left+pn.width, p.y)
		name := formatSetting(value)
		height = max(float64(len(wrap(name, headWidth))), lines)*lineHeight + 10
		p.paragraph(pn.left, p.y+5, headWidth, name, "")
		for i := range columns {
			p.drawField(frame{middle(i) - columnWidth/2 + 2, p.y + 3, columnWidth - 4, height - 6}, row*len(columns)+i, pn.measure)
		}
		p.y += height
	}
}

// drawField draws one field of a table: the measured value, and below it the value of the paper.
func (p *picture) drawField(f frame, cell, measure int) {
	unit := p.Measures[measure].Unit
	if s := sampleOf(p.Results, cell, measure); len(s) > 0 {
		statistic, v, tint := "mean", s.mean(), soft
		if unit == "ms" {
			statistic, v = "median", s.percentile(50).value
		}
		switch {
		case unit == "%" && v >= 95:
			tint = hue(2)
		case unit == "%" && v <= 5 || math.IsInf(v, 0):
			tint = hue(1)
		}
		tooltip := cellName(p.Results, cell) + describe(statistic, v, unit)
		p.rectangle(f.left, f.top, f.width, f.height, `rx="4" opacity=".16"`+tint.attributes()+pointAttributes(tooltip, s.percentile(50).run, measure))
		p.text(f.x(0.5), f.top+16, format(v, unit), centred)
	} else if p.Cells[cell].Skipped {
		p.text(f.x(0.5), f.top+16, say("not run"), centred+soft.attributes())
	}
	for _, v := range paperValues(p.Results, cell, measure) {
		p.text(f.x(0.5), f.top+33, say("paper: {value}", "value", formatPaperValue(v)), centred+` font-size="12"`)
	}
}

// formatPaperValue returns a value of a paper. A share of 100% is a tick, and 0% is a cross.
func formatPaperValue(v sweep.PaperValue) string {
	switch {
	case v.Measure.Unit == "%" && v.Value == 100*sweep.One:
		return "✓"
	case v.Measure.Unit == "%" && v.Value == 0:
		return "✗"
	}
	return format(inUnits(v.Value), v.Measure.Unit)
}
