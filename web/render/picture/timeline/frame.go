package timeline

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// An overview spans at least overviewSpanMin, and overviewLatenciesMin times the latency of the setup.
const (
	overviewSpanMin      = 3 * consensus.Second
	overviewLatenciesMin = 100
)

// IsOverviewSpan reports whether a timeline of that span shows an overview of a run in place of its messages.
func IsOverviewSpan(run *view.Run, span consensus.Duration) bool {
	return span >= max(overviewSpanMin, overviewLatenciesMin*consensus.Duration(run.Setup.Parameters[scenario.Latency]))
}

func isOverview(s *view.Scene) bool {
	window := Window{s.TimelineStart, s.TimelineSpan}
	if s.TimelineScale != nil {
		window = window.Map(s.TimelineScale.Compress)
	}
	return IsOverviewSpan(s.Run, window.Span)
}

// frame is what surrounds the lanes of an overview or a file. It ends at the cursor.
type frame struct {
	w         float64
	findings  view.Findings
	title     []string // these lines stand above a file
	headline  []string
	sentences []string
	notes     []note
	notesTop  float64
	rowCount  int
	legend    []legendLine
	keys      []barKey // of the bars that have been drawn
}

// Sizes in pixels.
const (
	titleFontSize, titleHeight = 15, 20.
	framedLaneHeightMin        = 16.
	printedLaneHeight          = 30.
	printedMargin              = 18. // on the right, for the last time
)

// layOut sets the axes and the frame for a surface of w by h pixels. It returns the height of all but the lanes.
func (d *Timeline) layOut(w, h float64, s *view.Scene) float64 {
	d.frame = frame{w: w}
	if s.IsForPrint {
		w -= printedMargin
	}

	st := s.Run.State(s.Cursor.Events)
	a, f := &d.axes, &d.frame
	if *a = d.newAxes(w, s, st); isOverview(s) {
		a.adaptToOverview(s, st)
	} else if !s.IsForPrint {
		a.divide(h)
		return h
	} else {
		a.timeAxisHeight += lineHeight // the names of exchanges need a row besides that of the times
	}

	at := s.Cursor
	if end := a.Start + a.Span; end < at.T {
		at = s.Run.CursorAt(end)
	}
	f.findings = s.Run.Findings(a.Start, at)
	if s.TimelineTexts != nil {
		a.headerHeight = f.write(s.TimelineTexts.Title, s.TimelineTexts.Heading)
	}

	// The lanes come first. The notes then take what they need, and the legend gets the rest.
	spare := max(0, h-a.headerHeight-a.timeAxisHeight-8-framedLaneHeightMin*float64(a.laneCount()))
	f.notes, f.notesTop = d.EventIndex.notesOf(s, a.Start, at), a.headerHeight
	f.rowCount = a.arrangeNotes(f.notes, max(1, int(spare/noteRowHeight)))
	a.headerHeight += float64(f.rowCount) * noteRowHeight
	spare -= float64(f.rowCount) * noteRowHeight

	f.legend = d.legendOf(s)
	if lineCount := max(0, int(spare/lineHeight-.5)); len(f.legend) > lineCount {
		f.legend = f.legend[:lineCount]
	}

	legendHeight := 0.
	if len(f.legend) > 0 {
		legendHeight = (float64(len(f.legend)) + .5) * lineHeight
	}
	a.divide(h - legendHeight)
	return a.headerHeight + 8 + a.timeAxisHeight + legendHeight
}

// write sets the lines above a file, and returns their height. Without a title, the first sentence takes its place.
func (f *frame) write(title string, sentences []string) (height float64) {
	if len(sentences) == 0 {
		return timelineHeaderHeight
	}

	if title == "" {
		title = sentences[0]
	} else {
		f.headline = wrap(sentences[0], f.w/display.BoldWidthFactor, textFontSize)
	}
	f.title = wrap(title, f.w/display.BoldWidthFactor, titleFontSize)
	for _, sentence := range sentences[1:] {
		f.sentences = append(f.sentences, wrap(sentence, f.w, textFontSize)...)
	}
	return 16 + titleHeight*float64(len(f.title)) + lineHeight*float64(len(f.headline)+len(f.sentences))
}

// drawFrame draws the texts above the lanes, the notes and the legend.
func (d *drawing) drawFrame() {
	y, width := 2., d.frame.w-picture.RowNameX
	for _, line := range d.frame.title {
		y += titleHeight
		d.Label(display.Style{Fill: d.Text, FontSize: titleFontSize, Bold: true}.Within(line, width), picture.RowNameX, y, line)
	}
	for _, line := range d.frame.headline {
		y += lineHeight
		d.Label(display.Style{Fill: d.Text, FontSize: textFontSize, Bold: true}.Within(line, width), picture.RowNameX, y+2, line)
	}
	for _, line := range d.frame.sentences {
		y += lineHeight
		d.Label(display.Style{Fill: d.Dim, FontSize: textFontSize}.Within(line, width), picture.RowNameX, y+2, line)
	}

	d.drawNotes()
	d.drawLegend()
}
