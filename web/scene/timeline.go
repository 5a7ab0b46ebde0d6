package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/view"
)

// Timeline draws the whole run so far as a strip in the colours of its terms, with marks for
// elections, faults, commits and violations.
type Timeline struct {
	OtherRuns []*view.Run // each is drawn as a strip below that of the scene's run

	Markers []scenario.Marker // drawn as circles on the strip

	// RiskPoints are drawn as a curve over the strip: the share of futures in which a promise breaks.
	RiskPoints []view.RiskPoint

	model      view.Timeline // what the strip of the scene's run shows
	stripLeft  float64       // in pixels
	stripWidth float64       // in pixels
}

// timelineMargin keeps the ends of the strip inside the surface, so that a finger can reach them.
const timelineMargin = 12.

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

// Draw adds the timeline to l. The caller must call l.Begin first.
func (g *Timeline) Draw(l *List, w, h float64, s *view.Scene) {
	theme := panelTheme(s.Dark)
	seenUntil := latestSeen(s)
	g.stripLeft, g.stripWidth = timelineMargin, max(1, w-2*timelineMargin)
	l.Layer(0)

	const timesHeight, heightForTimesMin = 16, 40 // in pixels
	hasTimes := h >= heightForTimesMin
	stripsBottom := h
	if hasTimes {
		stripsBottom = h - timesHeight
	}
	rows := float64(1 + len(g.OtherRuns))
	rowHeight := stripsBottom / rows
	barHeight := clamp(h*.3, 8, 14)
	if len(g.OtherRuns) > 0 {
		barHeight = clamp(rowHeight-14, 3, 12)
	}
	firstTop, lastBottom := 0., 0. // the top of the first strip, and the bottom of the last
	scale := view.NewScale(seenUntil, s.Run, g.OtherRuns...)
	for i, run := range append([]*view.Run{s.Run}, g.OtherRuns...) {
		model := run.Timeline(int(g.stripWidth), scale, stripEnd(scale.Place(seenUntil)))
		y, top, bottom := math.Round(rowHeight*(float64(i)+.5)-barHeight/2)+1, rowHeight*float64(i)+1, rowHeight*float64(i+1)-1
		if len(g.OtherRuns) == 0 {
			y, top, bottom = math.Round(h/2-barHeight/2), 2, h-2
			if hasTimes {
				y = math.Round(h*.44 - barHeight/2)
			}
		}
		g.drawStrip(l, theme, run, &model, y, barHeight, top, bottom, float64(model.X(seenUntil)))
		if i == 0 {
			g.model, firstTop = model, y
		}
		lastBottom = y + barHeight
	}

	if hasTimes {
		g.drawTimes(l, theme, s.Run, w, h-4)
	}
	g.drawRiskCurve(l, theme, firstTop+barHeight+6, barHeight+12, seenUntil)
	marker := Style{Fill: theme.Paper, Stroke: theme.Accent, Width: 2}
	for _, k := range g.Markers {
		if k.At <= seenUntil {
			l.Circle(marker, Point{g.xOfMoment(k.At), firstTop + barHeight/2}, 4)
		}
	}
	l.Line(Style{Stroke: theme.Dim, Width: 1}, g.xOfMoment(seenUntil), firstTop-3, g.xOfMoment(seenUntil), lastBottom+3)
	cursorX := g.stripLeft + float64(scale.Place(s.Cursor.T))/float64(max(1, g.model.RightEdge))*g.stripWidth // the cursor moves smoothly between pixels
	l.Line(Style{Stroke: theme.Paper, Width: 5}, cursorX, firstTop-5, cursorX, lastBottom+5)
	l.Line(Style{Stroke: theme.Accent, Width: 2}, cursorX, firstTop-7, cursorX, lastBottom+7)
	l.Circle(Style{Fill: theme.Accent, Stroke: theme.Paper, Width: 2}, Point{cursorX, (firstTop + lastBottom) / 2}, 7)
}

// xOfMoment returns the position of a moment, in whole pixels.
func (g *Timeline) xOfMoment(t consensus.Time) float64 { return g.stripLeft + float64(g.model.X(t)) }

// drawTimes writes round times below the strips, where there is space. w is the width of the surface.
func (g *Timeline) drawTimes(l *List, theme *Theme, run *view.Run, w, baseline float64) {
	m := &g.model
	const tickGapMin = 96 // in pixels
	step := tickStep(m.RightEdge, g.stripWidth, tickGapMin)
	nextLabelX := 0.
	for place := consensus.Time(0); place <= m.RightEdge; place += step {
		t := firstTickFrom(run, m.Scale.Moment(place), step)
		text := runTickLabel(run, t, step)
		x, halfWidth := g.xOfMoment(t), textWidth(text, 10, monoFont)/2
		if x-halfWidth > nextLabelX && x+halfWidth < w && m.Scale.Place(t) <= m.RightEdge {
			l.Label(Style{Fill: theme.Dim, FontSize: 10, Mono: true, Align: Middle}, x, baseline, text)
			nextLabelX = x + halfWidth + 12
		}
	}
}

// drawRiskCurve draws the RiskPoints as a step chart. 0 % is at baseY, and 100 % is height pixels above it.
func (g *Timeline) drawRiskCurve(l *List, theme *Theme, baseY, height float64, seenUntil consensus.Time) {
	area := []Point{{g.stripLeft, baseY}}
	for i, risk := range g.RiskPoints {
		if risk.T > seenUntil {
			break
		}
		x, y := g.xOfMoment(risk.T), baseY-height*float64(risk.BrokenFutures)/float64(max(1, risk.TriedFutures))
		area = append(area, Point{x, area[len(area)-1].Y}, Point{x, y})
		if i > 0 && i == view.SteepestRise(g.RiskPoints) {
			l.Line(Style{Stroke: theme.Danger, Width: 2}, x, baseY, x, baseY-height)
		}
	}
	if end := area[len(area)-1]; len(area) > 1 {
		area = append(area, Point{g.xOfMoment(seenUntil), end.Y}, Point{g.xOfMoment(seenUntil), baseY})
		l.Poly(Style{Fill: theme.Danger.withAlpha(.25), Stroke: theme.Danger, Width: 1}, closedPoly, area...)
	}
}

// drawStrip draws one run as a bar with its top at y. Its marks stay between top and bottom. seenWidth is the width of
// the part that the visitor has seen.
func (g *Timeline) drawStrip(l *List, theme *Theme, run *view.Run, model *view.Timeline, y, barHeight, top, bottom, seenWidth float64) {
	surfaceX := func(offset int) float64 { return g.stripLeft + float64(offset) }
	l.Rect(Style{Fill: theme.Faint.withAlpha(.55)}, g.stripLeft, y, g.stripWidth, barHeight, 3)
	l.Clip(g.stripLeft, 0, seenWidth, bottom)
	for _, span := range model.Spans {
		fill, _ := theme.coloursOfHue(run.TermSlot(span.Term))
		if span.Leader == consensus.None { // without a leader the colour is pale
			fill = fill.withAlpha(.3)
		}
		l.Rect(Style{Fill: fill}, surfaceX(span.X0), y, float64(span.X1-span.X0), barHeight, 0)
	}
	for _, offset := range model.QuietXs { // two slashes mark a quiet period that is shortened
		for _, markX := range [...]float64{surfaceX(offset) - 2.5, surfaceX(offset) + 2.5} {
			l.Line(Style{Stroke: theme.Paper, Width: 2}, markX-2, y+barHeight, markX+2, y)
		}
	}
	l.Unclip()
	for _, mark := range model.Marks {
		if float64(mark.X) > seenWidth {
			continue
		}
		markX := surfaceX(mark.X) + .5
		switch mark.Mark {
		case view.MarkCommit:
			l.Line(Style{Stroke: theme.Dim.withAlpha(.8), Width: 1}, markX, y+barHeight+2, markX, y+barHeight+2+min(6, 2+float64(mark.Count)))
		case view.MarkElection:
			l.Poly(Style{Fill: theme.Text}, closedPoly, Point{markX - 4, y - 8}, Point{markX + 4, y - 8}, Point{markX, y - 2})
		case view.MarkFault:
			l.Cross(Style{Stroke: theme.Danger, Width: 1.75, RoundEnds: true}, Point{markX, y - 5}, 3)
		case view.MarkRepair:
			l.Circle(Style{Stroke: theme.Dim, Width: 1.5}, Point{markX, y - 5}, 2.6)
		case view.MarkViolation:
			l.Rect(Style{Fill: theme.Danger}, markX-1.5, top, 3, bottom-top, 1)
		}
	}
}

// MomentAt returns the moment at a horizontal position, but no later moment than the visitor has seen.
func (g *Timeline) MomentAt(x float64, s *view.Scene) consensus.Time {
	t := g.model.Scale.Moment(consensus.Time((x - g.stripLeft) / max(1, g.stripWidth) * float64(g.model.RightEdge)))
	return max(0, min(t, latestSeen(s)))
}

// Pick returns the moment at a point. It snaps to a nearby marker of the scenario, or else to the mark of an event.
func (g *Timeline) Pick(p Point, reach float64, s *view.Scene) view.Pick {
	pick := view.Pick{T: g.MomentAt(p.X, s)}
	const markerReach, eventReach = 12, 6 // in pixels
	markerDistance := min(reach, markerReach)
	for _, marker := range g.Markers {
		if d := math.Abs(g.xOfMoment(marker.At) - p.X); d < markerDistance && marker.At <= latestSeen(s) {
			markerDistance, pick.T = d, marker.At
		}
	}
	if markerDistance < min(reach, markerReach) {
		return pick
	}
	eventDistance := min(reach, eventReach)
	for _, m := range g.model.Marks {
		if m.Mark == view.MarkCommit {
			continue
		}
		if d := math.Abs(g.stripLeft + float64(m.X) - p.X); d < eventDistance {
			if e := s.Run.Event(m.FirstEvent); e.T <= latestSeen(s) {
				eventDistance, pick.T, pick.Event = d, e.T, m.FirstEvent+1
			}
		}
	}
	return pick
}
