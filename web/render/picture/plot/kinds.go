package plot

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus/lab/sweep"
	"parley/internal/markup"
	"parley/web/texts"
)

// kind is a kind of plot.
type kind struct {
	draw          func(*picture, panel)
	legendAxis    int     // the axis whose values have colors, or noAxis
	panelWidthMin float64 // the smallest width of a panel that is beside another one
	caption       string  // explains how to read the plot
}

// noAxis is the legendAxis of a plot without a legend.
const noAxis = -1

// kinds has a kind for each of sweep.Plots.
var kinds = map[string]kind{
	"distribution": {
		draw: (*picture).drawDistribution, legendAxis: 0, panelWidthMin: 300,
		caption: "Each curve is the cumulative distribution of {n} runs.",
	},
	"quantiles": {
		draw: (*picture).drawQuantiles, legendAxis: 1, panelWidthMin: 300,
		caption: "Each point is the median of {n} runs. 90% of them lie in the band.",
	},
	"bars": {
		draw: (*picture).drawBars, legendAxis: 1, panelWidthMin: 300,
		caption: "Each bar is the mean of {n} runs, with its 95% confidence interval.",
	},
	"table": {
		draw: (*picture).drawTable, legendAxis: noAxis, panelWidthMin: 420,
		caption: "Each cell summarizes {n} runs: the median for times, and the mean for other measures.",
	},
}

// Attributes of SVG elements.
const (
	centered     = `text-anchor="middle"`
	alignedRight = `text-anchor="end"`
	thickStroke  = `stroke-width="2"`
	smallFont    = ` font-size="12"` // follows another attribute
)

// Sizes in pixels.
const (
	areaPadding    = 14 // above a plot area, and right of it
	areaHeightMin  = 170
	areaHeightMax  = 280
	xTickSpacing   = 60 // the space that a tick of the horizontal axis needs
	yTickSpacing   = 22
	barWidthMax    = 48
	endlessMarkGap = 9 // between the crosses of two series (see drawEndlessMark)
)

// plotArea is the rectangle of a panel in which values are drawn.
type plotArea struct{ left, top, width, height float64 }

// x and y convert a fraction of the area to a coordinate. The origin is the lower left corner.
func (a plotArea) x(fraction float64) float64 { return a.left + fraction*a.width }
func (a plotArea) y(fraction float64) float64 { return a.top + (1-fraction)*a.height }

// drawPlotArea draws the heading of a panel, and its horizontal lines with their values.
func (p *picture) drawPlotArea(pn panel, heading string, vertical scale, unit string) plotArea {
	p.y += p.drawParagraph(pn.left, p.y, pn.width, heading, "")
	area := plotArea{
		left: pn.left + tickLabelWidth, top: p.y + areaPadding,
		width: pn.width - tickLabelWidth - areaPadding, height: min(max(0.45*pn.width, areaHeightMin), areaHeightMax),
	}
	for _, tick := range vertical.ticksFor(area.height / yTickSpacing) {
		y := area.y(vertical.fraction(tick))
		p.drawLine(gridColor.attributes(), area.x(0), y, area.x(1), y)
		p.drawText(area.left-6, y+4, formatValue(p.lang, tick, unit), alignedRight+smallFont+mutedColor.attributes())
	}
	p.y = area.y(0) + 6
	return area
}

// scaleOf returns a scale for a measure. It covers the values that valuesOf returns for each sample, and those of
// the paper.
func (p *picture) scaleOf(measure int, valuesOf func(sample) []float64) scale {
	var values []float64
	for c := range p.Cells {
		if s := sampleOf(p.Results, c, measure); len(s) > 0 {
			values = append(values, valuesOf(s)...)
		}
		for _, v := range paperValues(p.Results, c, measure) {
			values = append(values, inUnits(v.Value))
		}
	}
	unit := p.Measures[measure].Unit
	return newScale(values, p.LogScale && (unit == "ms" || unit == "/s"))
}

// paperValues returns the values that the paper reports for a measure in a cell.
func paperValues(r sweep.Results, cell, measure int) []sweep.PaperValue {
	isOtherMeasure := func(v sweep.PaperValue) bool { return v.Measure != r.Measures[measure] }
	return slices.DeleteFunc(slices.Clone(r.Cells[cell].PaperValues), isOtherMeasure)
}

// describeStatistic returns a text such as "median: 287 ms".
func describeStatistic(lang *texts.Language, statistic string, v float64, unit string) string {
	return lang.Say("{name}: {value}", "name", lang.Say(statistic), "value", formatValue(lang, v, unit))
}

// drawPaperMark draws a diamond for a value that the paper reports.
func (p *picture) drawPaperMark(x, y float64, cell int, v sweep.PaperValue) {
	tooltip := cellName(p.lang, p.Results, cell) + p.lang.Say("In the paper") + " – " + describeStatistic(p.lang,
		v.Statistic, inUnits(v.Value), v.Measure.Unit)
	const radius = 6
	outline := `fill="none" stroke="currentColor" stroke-width="1.8" data-says="` + markup.Escape(tooltip) + `"`
	p.fillPolygon(outline, x-radius, y, x, y-radius, x+radius, y, x, y+radius)
}

// drawDistribution draws a cumulative distribution for each value of the first axis.
func (p *picture) drawDistribution(pn panel) {
	heading := p.lang.Say("Share of runs")
	if secondAxis := p.Axes[1]; secondAxis.Name != "" {
		heading = p.lang.Say("{name}: {value}", "name", p.lang.Say(secondAxis.Label),
			"value", formatSetting(p.lang, secondAxis.Values[pn.secondIndex]))
	}
	area := p.drawPlotArea(pn, heading, linearScale(0, 25, 50, 75, 100), "%")
	horizontal := p.scaleOf(pn.measure, func(s sample) []float64 { return []float64{s[0].value, s.largestFinite()} })
	p.drawHorizontalAxis(area, horizontal, pn.measure)
	for series := range p.Axes[0].Values {
		cell := series*len(p.Axes[1].Values) + pn.secondIndex
		p.withColor(seriesColor(series), func() {
			p.drawCurve(area, horizontal, cell, pn.measure, curveStroke(series))
			p.drawPaperMarksOfCurve(area, horizontal, cell, pn.measure)
		})
	}
}

// drawHorizontalAxis draws the vertical lines of an area, and below it their values and the name of the measure. It
// leaves out values that would overlap.
func (p *picture) drawHorizontalAxis(area plotArea, horizontal scale, measure int) {
	m := p.Measures[measure]
	labelsEnd := 0.0 // the right edge of the last label
	for _, tick := range horizontal.ticksFor(area.width / xTickSpacing) {
		x := area.x(horizontal.fraction(tick))
		label := formatValue(p.lang, tick, m.Unit)
		p.drawLine(gridColor.attributes(), x, area.y(0), x, area.y(1))
		if x-textWidth(label)/2 >= labelsEnd {
			p.drawText(x, p.y+fontSize, label, centered+smallFont+mutedColor.attributes())
			labelsEnd = x + textWidth(label)/2
		}
	}

	p.y += lineHeight
	p.y += p.drawParagraph(area.x(0.5), p.y, area.width, p.lang.Say(m.Label), centered)
}

// drawCurve draws the distribution of a cell. The curve stays below 100% if some values are infinite.
func (p *picture) drawCurve(area plotArea, horizontal scale, cell, measure int, stroke string) {
	s := sampleOf(p.Results, cell, measure)
	unit := p.Measures[measure].Unit
	var curve []float64
	for percent := 0; percent <= 100 && len(s) > 0; percent++ {
		runPoint := s.percentile(percent)
		x := area.x(horizontal.fraction(runPoint.value))
		y := area.y(float64(percent) / 100)
		if math.IsInf(runPoint.value, 0) {
			y = area.y(float64(max(percent-1, 0)) / 100)
			if percent == 0 {
				curve = append(curve, area.x(0), y)
			}
			curve = append(curve, x, y)
			tooltip := cellName(p.lang, p.Results, cell) + p.lang.Say("The remaining runs were still waiting when they ended.")
			p.drawEndlessMark(x, y, pointAttributes(tooltip, runPoint.run, measure))
			break
		}

		curve = append(curve, x, y)
		if percent%5 == 0 || percent == 99 {
			tooltip := describePercentile(p.lang, percent, runPoint.value, unit)
			p.drawDot(x, y, 2, pointAttributes(cellName(p.lang, p.Results, cell)+tooltip, runPoint.run, measure))
		}
	}

	p.drawLine(stroke, curve...)
}

// describePercentile returns a text such as "95% of the runs: at most 287 ms".
func describePercentile(lang *texts.Language, percent int, v float64, unit string) string {
	if percent == 0 {
		return describeStatistic(lang, "min", v, unit)
	}
	return lang.Say("{share}% of the runs: at most {value}", "share", strconv.Itoa(percent), "value", formatValue(lang, v, unit))
}

// drawPaperMarksOfCurve draws the paper's values for a cell, each at the height of its statistic in the distribution.
func (p *picture) drawPaperMarksOfCurve(area plotArea, horizontal scale, cell, measure int) {
	s := sampleOf(p.Results, cell, measure)
	for _, v := range paperValues(p.Results, cell, measure) {
		heightFraction := 0.5
		switch {
		case v.Statistic == "max":
			heightFraction = 1
		case v.Statistic == "mean" && len(s) > 0: // drawn at the height of the measured mean
			heightFraction = float64(slices.Index(s, s.nearest(s.mean()))+1) / float64(len(s))
		}
		p.drawPaperMark(area.x(horizontal.fraction(inUnits(v.Value))), area.y(heightFraction), cell, v)
	}
}

// drawEndlessMark draws a cross for runs that were still waiting for the measured event at their end.
func (p *picture) drawEndlessMark(x, y float64, attributes string) {
	p.hasEndlessMark = true
	p.drawText(x, y+5, "×", centered+` font-size="18" font-weight="700"`+attributes)
}

// drawCategoryArea draws a plot area with a column for each value of the first axis.
func (p *picture) drawCategoryArea(pn panel, vertical scale) (area plotArea, columnWidth float64) {
	m, axis := p.Measures[pn.measure], p.Axes[0]
	area = p.drawPlotArea(pn, p.lang.Say(m.Label), vertical, m.Unit)
	columnWidth = area.width / float64(len(axis.Values))
	columnsPerLabel := max(int(math.Ceil(widestLabelLine(p.lang, axis, columnWidth)/columnWidth)), 1)
	height := 0.0
	for i := 0; i < len(axis.Values); i += columnsPerLabel {
		x := area.left + (float64(i)+0.5)*columnWidth
		label := formatSetting(p.lang, axis.Values[i])
		height = max(height, p.drawParagraph(x, p.y, columnWidth, label, centered+smallFont+mutedColor.attributes()))
	}
	p.y += height
	p.y += p.drawParagraph(area.x(0.5), p.y, area.width, p.lang.Say(axis.Label), centered)
	return area, columnWidth
}

// widestLabelLine returns the width of the widest line when the values of an axis are wrapped to a column.
func widestLabelLine(lang *texts.Language, axis sweep.Axis, columnWidth float64) (widest float64) {
	for _, value := range axis.Values {
		for _, line := range wrap(formatSetting(lang, value), columnWidth) {
			widest = max(widest, 0.85*textWidth(line)) // the font is small, and textWidth overestimates
		}
	}
	return widest
}

// drawQuantiles draws medians along the first axis, in a band from the 5th to the 95th percentile.
func (p *picture) drawQuantiles(pn panel) {
	vertical := p.scaleOf(pn.measure, func(s sample) []float64 {
		return []float64{s.percentile(5).value, s.percentile(50).value, s.percentile(95).value}
	})
	area, columnWidth := p.drawCategoryArea(pn, vertical)
	for series := range p.Axes[1].Values {
		p.withColor(seriesColor(series), func() { p.drawQuantileSeries(area, vertical, columnWidth, series, pn.measure) })
	}
}

// drawQuantileSeries draws the line and the band for one value of the second axis. Both have a gap where the median is
// infinite.
func (p *picture) drawQuantileSeries(area plotArea, vertical scale, columnWidth float64, series, measure int) {
	unit := p.Measures[measure].Unit
	seriesCount := len(p.Axes[1].Values)
	y := func(v float64) float64 { return area.y(vertical.fraction(v)) }

	var medians, band []float64
	flushLine := func() {
		p.fillPolygon(`opacity=".14"`, band...)
		p.drawLine(thickStroke, medians...)
		medians, band = nil, nil
	}

	for column := range p.Axes[0].Values {
		cell := column*seriesCount + series
		x := area.left + (float64(column)+0.5)*columnWidth
		for _, v := range paperValues(p.Results, cell, measure) {
			p.drawPaperMark(x, y(inUnits(v.Value)), cell, v)
		}

		s := sampleOf(p.Results, cell, measure)
		if len(s) == 0 {
			continue
		}
		attributes := func(statistic string, at runValue) string {
			return pointAttributes(cellName(p.lang, p.Results, cell)+describeStatistic(p.lang, statistic, at.value, unit), at.run, measure)
		}
		low := s.percentile(5)
		median := s.percentile(50)
		high := s.percentile(95)
		if math.IsInf(median.value, 0) {
			offset := endlessMarkGap * (float64(series) - float64(seriesCount-1)/2)
			p.drawEndlessMark(x+offset, area.y(1)-6, attributes("median", median))
			flushLine()
			continue
		}

		// The band is one polygon. It grows at both ends, so that it runs back along the low values and out along the high ones.
		medians = append(medians, x, y(median.value))
		band = slices.Concat([]float64{x, y(low.value)}, band, []float64{x, y(high.value)})
		p.drawDot(x, y(median.value), 3.5, attributes("median", median))
		p.drawDot(x, y(low.value), 1.5, attributes("5th percentile", low))
		p.drawDot(x, y(high.value), 1.5, attributes("95th percentile", high))
	}
	flushLine()
}

// drawBars draws means with their confidence intervals. A click on a bar opens the run that is nearest to its mean. For a
// share of runs, it opens a run in which the measured event happened.
func (p *picture) drawBars(pn panel) {
	unit := p.Measures[pn.measure].Unit
	seriesCount := len(p.Axes[1].Values)
	vertical := p.scaleOf(pn.measure, func(s sample) []float64 {
		low, high := s.meanInterval(unit)
		return []float64{low, high}
	})

	area, columnWidth := p.drawCategoryArea(pn, vertical)
	if column := recommendedColumn(findings{p.Results, p.lang}); column >= 0 {
		left := area.left + float64(column)*columnWidth
		accent := seriesColor(0).attributes()
		p.drawRectangle(left, area.top, columnWidth, area.height, `opacity=".14"`+accent)
		label := p.lang.Say("{name}: {value}", "name", p.lang.Say("Recommended"), "value", formatSetting(p.lang, p.Axes[0].Values[column]))
		x := min(left+columnWidth/2, area.x(1)-textWidth(label)/2) // the last columns are near the edge
		p.drawText(x, area.top-3, label, centered+smallFont+` font-weight="600"`+accent)
	}

	barWidth := min(0.8*columnWidth/float64(seriesCount), barWidthMax)
	y := func(v float64) float64 { return area.y(vertical.fraction(v)) }
	for cell := range p.Cells {
		column, series := cell/seriesCount, cell%seriesCount
		x := area.left + (float64(column)+0.5)*columnWidth + (float64(series)-float64(seriesCount-1)/2)*barWidth
		if s := sampleOf(p.Results, cell, pn.measure); len(s) > 0 {
			mean, linkedPoint := s.mean(), s.percentile(100)
			low, high := s.meanInterval(unit)
			if unit != "%" && !math.IsInf(mean, 0) {
				linkedPoint = s.nearest(mean)
			}
			tooltip := cellName(p.lang, p.Results, cell) + describeStatistic(p.lang, "mean", mean,
				unit) + " (" + formatInterval(p.lang, low, high, unit) + ")"
			attributes := seriesColor(series).attributes() + pointAttributes(tooltip, linkedPoint.run, pn.measure)

			if math.IsInf(mean, 0) {
				p.drawEndlessMark(x, area.y(1)-6, attributes)
			} else {
				p.drawRectangle(x-barWidth/2+1, y(mean)-1, max(barWidth-2, 1), area.y(0)-y(mean)+1, `opacity=".75"`+attributes)
				p.drawLine("", x, y(low), x, y(high))
			}
		}

		for _, v := range paperValues(p.Results, cell, pn.measure) {
			p.drawPaperMark(x, y(inUnits(v.Value)), cell, v)
		}
	}
}

// drawTable draws a row for each value of the first axis, and a column for each of the second.
func (p *picture) drawTable(pn panel) {
	p.y += p.drawParagraph(pn.left, p.y, pn.width, p.lang.Say(p.Measures[pn.measure].Label), `font-weight="600"`)
	columns, rowLabelWidth := p.Axes[1].Values, 0.27*pn.width
	columnWidth := (pn.width - rowLabelWidth) / float64(len(columns))
	columnCenter := func(column int) float64 { return pn.left + rowLabelWidth + (float64(column)+0.5)*columnWidth }
	columnsTitleX := pn.left + (pn.width+rowLabelWidth)/2
	p.y += p.drawParagraph(columnsTitleX, p.y, pn.width-rowLabelWidth, p.lang.Say(p.Axes[1].Label), centered+mutedColor.attributes())
	headingHeight := p.drawParagraph(pn.left, p.y, rowLabelWidth, p.lang.Say(p.Axes[0].Label), mutedColor.attributes())
	for i, value := range columns {
		height := p.drawParagraph(columnCenter(i), p.y, columnWidth, formatSetting(p.lang, value), centered+smallFont)
		headingHeight = max(headingHeight, height)
	}
	p.y += headingHeight + 4

	linesPerField := 1.0
	if p.hasPaperValues() {
		linesPerField = 2
	}
	for row, value := range p.Axes[0].Values {
		p.drawLine(gridColor.attributes(), pn.left, p.y, pn.left+pn.width, p.y)
		name := formatSetting(p.lang, value)
		height := max(float64(len(wrap(name, rowLabelWidth))), linesPerField)*lineHeight + 10
		p.drawParagraph(pn.left, p.y+5, rowLabelWidth, name, "")
		for i := range columns {
			box := plotArea{left: columnCenter(i) - columnWidth/2 + 2, top: p.y + 3, width: columnWidth - 4, height: height - 6}
			p.drawField(box, row*len(columns)+i, pn.measure)
		}
		p.y += height
	}
}

// drawField draws one field of a table: the measured value, and below it the value of the paper.
func (p *picture) drawField(area plotArea, cell, measure int) {
	unit := p.Measures[measure].Unit
	if s := sampleOf(p.Results, cell, measure); len(s) > 0 {
		statistic, v := "mean", s.mean()
		if unit == "ms" {
			statistic, v = "median", s.percentile(50).value
		}
		tooltip := cellName(p.lang, p.Results, cell) + describeStatistic(p.lang, statistic, v, unit)
		shade := fieldColor(v, unit)
		text := formatValue(p.lang, v, unit)
		const shareTolerance = 50 // a paper's share says only whether something works
		if slices.ContainsFunc(paperValues(p.Results, cell, measure), func(paper sweep.PaperValue) bool {
			return unit == "%" && math.Abs(v-inUnits(paper.Value)) > shareTolerance
		}) {
			// The value disagrees with the paper, so it gets no color that means good or bad.
			shade = mutedColor
			text += " ≠"
			p.hasDisagreement = true
		}

		attributes := shade.attributes() + pointAttributes(tooltip, s.percentile(50).run, measure)
		p.drawRectangle(area.left, area.top, area.width, area.height, `rx="4" opacity=".16"`+attributes)
		p.drawText(area.x(0.5), area.top+16, text, centered)
	} else if p.Cells[cell].Skipped {
		p.drawText(area.x(0.5), area.top+16, p.lang.Say("not run"), centered+mutedColor.attributes())
	}

	for _, v := range paperValues(p.Results, cell, measure) {
		p.drawText(area.x(0.5), area.top+33, p.lang.Say("paper: {value}", "value", formatPaperValue(p.lang, v)), centered+smallFont)
	}
}

// fieldColor returns green for a share of almost all runs, and orange for a share of almost none or an infinite value.
func fieldColor(v float64, unit string) color {
	const orange, green = 1, 2 // indexes of seriesColors
	switch {
	case unit == "%" && v >= 95:
		return seriesColor(green)
	case unit == "%" && v <= 5, math.IsInf(v, 0):
		return seriesColor(orange)
	}
	return mutedColor
}

// formatPaperValue returns a value of a paper. A share of 100% is a check mark, and 0% is a cross.
func formatPaperValue(lang *texts.Language, v sweep.PaperValue) string {
	switch {
	case v.Measure.Unit == "%" && v.Value == 100*sweep.One:
		return "✓"
	case v.Measure.Unit == "%" && v.Value == 0:
		return "✗"
	}
	return formatValue(lang, inUnits(v.Value), v.Measure.Unit)
}
