package scrubber

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// Scrubber draws the whole run so far as a strip in the colors of its terms, with marks for
// elections, faults, commits and violations.
type Scrubber struct {
	OtherRuns []*view.Run // each is drawn as a strip below that of the scene's run

	Markers []scenario.Marker // drawn as circles on the strip
	End     consensus.Time    // of the script; the strip reaches it even if the visitor has not been there
	// FigureEnd is where the strip ends exactly, for as long as the cursor is not beyond it. It is 0 outside figures.
	FigureEnd consensus.Time

	model      view.Scrubber // what the strip of the scene's run shows
	stripLeft  float64       // in pixels
	stripWidth float64       // in pixels

	kept []keptModel // by strip
}

// keptModel spares a long run the search for the marks of each pixel, in the many frames in which nothing is added to it.
type keptModel struct {
	inputs modelInputs
	model  view.Scrubber
}

type modelInputs struct {
	run                         *view.Run
	forks, events, harms, width int
	end, expandedEnd            consensus.Time // the second changes with the scale
}

// modelOf returns what strip i shows of a run.
func (sc *Scrubber) modelOf(i int, run *view.Run, scale view.Scale, end consensus.Time) view.Scrubber {
	if i == len(sc.kept) {
		sc.kept = append(sc.kept, keptModel{})
	}

	harms := run.Harms(view.Cursor{Events: run.Len()})
	inputs := modelInputs{run, run.Forks(), run.Len(), len(harms), int(sc.stripWidth), end, scale.Expand(end)}
	if inputs != sc.kept[i].inputs {
		sc.kept[i] = keptModel{inputs, run.Scrubber(inputs.width, scale, end)}
	}
	return sc.kept[i].model
}

// stripMargin keeps the ends of the strip inside the surface, so that a finger can reach them.
const stripMargin = 12.

// stripEnd returns the time at the right end of the strip: a round number at least 2 % above latest.
// Rounding means that the strip is rescaled only rarely.
func stripEnd(latest consensus.Time) consensus.Time {
	for power := 100 * consensus.Millisecond; ; power *= 10 {
		for _, step := range [...]consensus.Time{10, 12, 15, 20, 25, 30, 40, 50, 60, 80} {
			if t := step * power / 10; t >= latest+latest/50 {
				return t
			}
		}
	}
}

// Draw appends the scrubber to an open display list.
func (sc *Scrubber) Draw(l *display.List, w, h float64, s *view.Scene) {
	theme := display.PanelTheme(s.Dark)
	seenUntil := min(picture.LatestSeen(s), sc.lastMoment(s))
	sc.stripLeft = stripMargin
	sc.stripWidth = max(1, w-2*stripMargin)

	l.Layer(0)
	scale := view.NewScale(seenUntil, s.Run, sc.OtherRuns...)
	end := scale.Compress(sc.lastMoment(s))
	if !sc.endsWithFigure(s) {
		end = stripEnd(end)
	}
	for i, run := range append([]*view.Run{s.Run}, sc.OtherRuns...) {
		model := sc.modelOf(i, run, scale, end)
		sc.drawStrip(l, theme, run, &model, sc.layOutStrip(i, h), float64(model.X(seenUntil)))
		if i == 0 {
			sc.model = model
		}
	}
	if h >= heightForTimesMin {
		sc.drawTimes(l, theme, s.Run, w, h-4)
	}

	first := sc.layOutStrip(0, h)
	last := sc.layOutStrip(len(sc.OtherRuns), h)
	top, bottom := first.barTop, last.barTop+last.barHeight
	sc.drawMarkers(l, theme, top+first.barHeight/2, sc.lastMoment(s))
	l.Line(display.Style{Stroke: theme.Dim, Width: 1}, sc.xOfMoment(seenUntil), top-3, sc.xOfMoment(seenUntil), bottom+3)
	sc.drawCursor(l, theme, scale.Compress(s.Cursor.T), top, bottom)
}

// lastMoment returns the latest moment that the visitor can choose.
func (sc *Scrubber) lastMoment(s *view.Scene) consensus.Time {
	if sc.endsWithFigure(s) {
		return sc.FigureEnd
	}
	return max(picture.LatestSeen(s), sc.End)
}

func (sc *Scrubber) endsWithFigure(s *view.Scene) bool {
	return sc.FigureEnd > 0 && s.Cursor.T <= sc.FigureEnd
}

// Heights in pixels.
const (
	timesHeight       = 16 // the row of times below the strips
	timesClearance    = 14 // from the lower edge to the marks above the times
	heightForTimesMin = 40 // a surface of less height has no such row
)

// stripBox is the vertical position of the strip of one run, in pixels.
type stripBox struct {
	barTop, barHeight float64
	top, bottom       float64 // the marks around the bar stay between them
	ticksBottom       float64 // the ticks of commits end above the times
}

// layOutStrip returns the position of a strip on a surface of height h. Row 0 is that of the scene's run.
func (sc *Scrubber) layOutStrip(row int, h float64) stripBox {
	hasTimes := h >= heightForTimesMin
	if len(sc.OtherRuns) == 0 {
		barHeight := display.Clamp(h*.3, 8, 14)
		middle, ticksBottom := h/2, h
		if hasTimes {
			const ticksRoom = 5
			ticksBottom = h - timesClearance
			middle = min(h*.44, ticksBottom-ticksRoom-barHeight/2)
		}
		return stripBox{barTop: math.Round(middle - barHeight/2), barHeight: barHeight, top: 2, bottom: h - 2, ticksBottom: ticksBottom}
	}
	stripsHeight := h
	if hasTimes {
		stripsHeight -= timesHeight
	}
	rowHeight := stripsHeight / float64(1+len(sc.OtherRuns))
	barHeight := display.Clamp(rowHeight-14, 3, 12)
	return stripBox{
		barTop: math.Round(rowHeight*(float64(row)+.5)-barHeight/2) + 1, barHeight: barHeight,
		top: rowHeight*float64(row) + 1, bottom: rowHeight*float64(row+1) - 1, ticksBottom: stripsHeight + timesHeight - timesClearance,
	}
}

// drawMarkers draws the markers of the scenario up to a moment.
func (sc *Scrubber) drawMarkers(l *display.List, theme *display.Theme, y float64, until consensus.Time) {
	style := display.Style{Fill: theme.Paper, Stroke: theme.Accent, Width: 2}
	for _, marker := range sc.Markers {
		if marker.At <= until {
			l.Circle(style, display.Pt(sc.xOfMoment(marker.At), y), 4)
		}
	}
}

// drawCursor draws the cursor across all strips. It is not rounded to whole pixels, so that it moves smoothly.
func (sc *Scrubber) drawCursor(l *display.List, theme *display.Theme, compressed view.CompressedTime, top, bottom float64) {
	x := sc.stripLeft + float64(compressed)/float64(max(1, sc.model.CompressedEnd))*sc.stripWidth
	l.Line(display.Style{Stroke: theme.Paper, Width: 5}, x, top-5, x, bottom+5)
	l.Line(display.Style{Stroke: theme.Accent, Width: 2}, x, top-7, x, bottom+7)
	l.Circle(display.Style{Fill: theme.Accent, Stroke: theme.Paper, Width: 2}, display.Pt(x, (top+bottom)/2), 7)
}

// xOfMoment returns the position of a moment, in whole pixels.
func (sc *Scrubber) xOfMoment(t consensus.Time) float64 { return sc.stripLeft + float64(sc.model.X(t)) }

// drawTimes writes round times below the strips, where there is space. w is the width of the surface.
func (sc *Scrubber) drawTimes(l *display.List, theme *display.Theme, run *view.Run, w, baseline float64) {
	m := &sc.model
	const fontSize = 10
	const tickGapMin = 96 // in pixels
	step := picture.TickStep(m.CompressedEnd, sc.stripWidth, tickGapMin)
	nextLabelX := 0.
	for compressed := consensus.Time(0); compressed <= m.CompressedEnd; compressed += step {
		t := picture.FirstTickFrom(run, m.Scale.Expand(compressed), step)
		text, _ := picture.TickLabel(run, t, step, m.Scale.Expand(m.CompressedEnd))
		x := sc.xOfMoment(t)
		halfWidth := display.TextWidth(text, fontSize, display.Mono) / 2
		if x-halfWidth > nextLabelX && x+halfWidth < w && m.Scale.Compress(t) <= m.CompressedEnd {
			l.Label(display.Style{Fill: theme.Dim, FontSize: fontSize, Mono: true, Align: display.Middle}, x, baseline, text)
			nextLabelX = x + halfWidth + 12
		}
	}
}

// drawStrip draws one run as a bar with its marks. seenWidth is the width of the part that the visitor has seen.
func (sc *Scrubber) drawStrip(l *display.List, theme *display.Theme, run *view.Run, model *view.Scrubber, box stripBox, seenWidth float64) {
	y, barHeight := box.barTop, box.barHeight
	surfaceX := func(offset int) float64 { return sc.stripLeft + float64(offset) }
	l.Rect(display.Style{Fill: theme.Faint.WithAlpha(.55)}, sc.stripLeft, y, sc.stripWidth, barHeight, 3)
	l.Clip(sc.stripLeft, 0, seenWidth, box.bottom)
	for _, span := range model.Spans {
		fill, _ := theme.ColorsOfHue(run.HueIndex(span.Term))
		if span.Leader == consensus.None { // without a leader the color is pale
			fill = fill.WithAlpha(.3)
		}
		l.Rect(display.Style{Fill: fill}, surfaceX(span.X0), y, float64(span.X1-span.X0), barHeight, 0)
	}
	for _, offset := range model.QuietXs { // two slashes mark a quiet period that is shortened
		for _, markX := range [...]float64{surfaceX(offset) - 2.5, surfaceX(offset) + 2.5} {
			l.Line(display.Style{Stroke: theme.Paper, Width: 2}, markX-2, y+barHeight, markX+2, y)
		}
	}
	l.Unclip()
	sc.drawEventMarks(l, theme, model, box, seenWidth)
}

// drawEventMarks draws the marks of commits, elections, faults, repairs and violations around the bar of a run.
func (sc *Scrubber) drawEventMarks(l *display.List, theme *display.Theme, model *view.Scrubber, box stripBox, seenWidth float64) {
	y := box.barTop
	for _, mark := range model.Marks {
		if float64(mark.X) > seenWidth {
			continue
		}
		markX := sc.stripLeft + float64(mark.X) + .5
		switch mark.Kind {
		case view.MarkCommit:
			tickTop := y + box.barHeight + 2
			tickBottom := min(tickTop+min(6, 2+float64(mark.Count)), box.ticksBottom)
			l.Line(display.Style{Stroke: theme.Dim.WithAlpha(.8), Width: 1}, markX, tickTop, markX, tickBottom)
		case view.MarkElection:
			l.Poly(display.Style{Fill: theme.Text}, display.Closed, display.Pt(markX-4, y-8), display.Pt(markX+4, y-8), display.Pt(markX, y-2))
		case view.MarkFault:
			l.Cross(display.Style{Stroke: theme.Danger, Width: 1.75, RoundEnds: true}, display.Pt(markX, y-5), 3)
		case view.MarkRepair:
			l.Circle(display.Style{Stroke: theme.Dim, Width: 1.5}, display.Pt(markX, y-5), 2.6)
		case view.MarkViolation:
			l.Rect(display.Style{Fill: theme.Danger}, markX-1.5, box.top, 3, box.bottom-box.top, 1)
		}
	}
}

// MomentAt returns the moment at a horizontal position, but none after the end of the script.
func (sc *Scrubber) MomentAt(x float64, s *view.Scene) consensus.Time {
	t := sc.model.Scale.Expand(consensus.Time((x - sc.stripLeft) / max(1, sc.stripWidth) * float64(sc.model.CompressedEnd)))
	return max(0, min(t, sc.lastMoment(s)))
}

// Pick returns the moment at a point. It snaps to a nearby marker of the scenario, or else to the mark of an event.
func (sc *Scrubber) Pick(p display.Point, reach float64, s *view.Scene) view.Pick {
	pick := view.Pick{T: sc.MomentAt(p.X, s)}
	const markerReach, eventReach = 12, 6 // in pixels
	markerDistance := min(reach, markerReach)
	for _, marker := range sc.Markers {
		if d := math.Abs(sc.xOfMoment(marker.At) - p.X); d < markerDistance && marker.At <= sc.lastMoment(s) {
			markerDistance, pick.T = d, marker.At
		}
	}
	if markerDistance < min(reach, markerReach) {
		return pick
	}

	eventDistance := min(reach, eventReach)
	for _, m := range sc.model.Marks {
		if m.Kind == view.MarkCommit {
			continue
		}
		if d := math.Abs(sc.stripLeft + float64(m.X) - p.X); d < eventDistance {
			if e := s.Run.Event(m.FirstEvent); e.T <= picture.LatestSeen(s) {
				eventDistance = d
				pick.T = e.T
				pick.Event = m.FirstEvent + 1
			}
		}
	}
	return pick
}
