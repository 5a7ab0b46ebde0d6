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
	With []*view.Run // other runs to compare with, each drawn as a strip below

	Markers []scenario.Marker // drawn as circles on the strip

	// RiskPoints are drawn as a curve over the strip: the share of futures in which a promise breaks.
	RiskPoints []view.RiskPoint

	model view.Timeline // what the strip of the scene's run shows
	left  float64       // the left end of the strips, in pixels
	w     float64       // the width of the strips
}

// timelineMargin keeps the ends of the strip inside the surface, so that a finger can reach them.
const timelineMargin = 12.

// stripEnd returns the time at the right end of the strip: a round number above what has been seen.
// So the strip is rescaled only now and then.
func stripEnd(seen consensus.Time) consensus.Time {
	for power := 100 * consensus.Millisecond; ; power *= 10 {
		for _, step := range [...]consensus.Time{10, 12, 15, 20, 25, 30, 40, 50, 60, 80} {
			if t := step * power / 10; t >= seen+seen/50 {
				return t
			}
		}
	}
}

// Draw adds the timeline to a list that was begun.
func (g *Timeline) Draw(l *List, w, h float64, s *view.Scene) {
	th := panelTheme(s.Dark)
	seen := latestSeen(s)
	g.left, g.w = timelineMargin, max(1, w-2*timelineMargin)
	l.Layer(0)

	hasTimes := h >= 40
	floor := h // the lower end of the strips
	if hasTimes {
		floor = h - 16
	}
	rows := float64(1 + len(g.With))
	room := floor / rows
	bar := clamp(h*.3, 8, 14)
	if len(g.With) > 0 {
		bar = clamp(room-14, 3, 12)
	}
	first, last := 0., 0. // the top of the first strip, and the bottom of the last
	scale := view.NewScale(seen, s.Run, g.With...)
	for i, run := range append([]*view.Run{s.Run}, g.With...) {
		m := run.Timeline(int(g.w), scale, stripEnd(scale.Place(seen)))
		y, top, bottom := math.Round(room*(float64(i)+.5)-bar/2)+1, room*float64(i)+1, room*float64(i+1)-1
		if len(g.With) == 0 {
			y, top, bottom = math.Round(h/2-bar/2), 2, h-2
			if hasTimes {
				y = math.Round(h*.44 - bar/2)
			}
		}
		g.drawStrip(l, th, run, &m, y, bar, top, bottom, float64(m.X(seen)))
		if i == 0 {
			g.model, first = m, y
		}
		last = y + bar
	}

	if hasTimes {
		g.drawTimes(l, th, s.Run, w, h-4)
	}
	g.drawRiskCurve(l, th, first+bar+6, bar+12, seen)
	marker := Style{Fill: th.Paper, Stroke: th.Accent, Width: 2}
	for _, k := range g.Markers {
		if k.At <= seen {
			l.Circle(marker, Point{g.x(k.At), first + bar/2}, 4)
		}
	}
	l.Line(Style{Stroke: th.Dim, Width: 1}, g.x(seen), first-3, g.x(seen), last+3)
	at := g.left + float64(scale.Place(s.Cursor.T))/float64(max(1, g.model.Until))*g.w // the cursor moves smoothly between pixels
	l.Line(Style{Stroke: th.Paper, Width: 5}, at, first-5, at, last+5)
	l.Line(Style{Stroke: th.Accent, Width: 2}, at, first-7, at, last+7)
	l.Circle(Style{Fill: th.Accent, Stroke: th.Paper, Width: 2}, Point{at, (first + last) / 2}, 7)
}

// x returns the position of a moment, in whole pixels.
func (g *Timeline) x(t consensus.Time) float64 { return g.left + float64(g.model.X(t)) }

// drawTimes writes round times below the strips, where there is space. w is the width of the surface.
func (g *Timeline) drawTimes(l *List, th *Theme, run *view.Run, w, baseline float64) {
	m := &g.model
	step := tickStep(m.Until, g.w, 96)
	free := 0. // from here on there is room for a label
	for place := consensus.Time(0); place <= m.Until; place += step {
		t := tickFrom(run, m.Scale.Moment(place), step)
		text := runTickLabel(run, t, step)
		at, half := g.x(t), textWidth(text, 10, true)/2
		if at-half > free && at+half < w && m.Scale.Place(t) <= m.Until {
			l.Label(Style{Fill: th.Dim, Size: 10, Mono: true, Align: Middle}, at, baseline, text)
			free = at + half + 12
		}
	}
}

// drawRiskCurve draws the RiskPoints as a step chart. Its base line is at floor, and 100 % is height pixels above it.
func (g *Timeline) drawRiskCurve(l *List, th *Theme, floor, height float64, seen consensus.Time) {
	area := []Point{{g.left, floor}}
	for i, c := range g.RiskPoints {
		if c.T > seen {
			break
		}
		x, y := g.x(c.T), floor-height*float64(c.Broken)/float64(max(1, c.Tried))
		area = append(area, Point{x, area[len(area)-1].Y}, Point{x, y})
		if i > 0 && i == view.SteepestRise(g.RiskPoints) {
			l.Line(Style{Stroke: th.Danger, Width: 2}, x, floor, x, floor-height)
		}
	}
	if end := area[len(area)-1]; len(area) > 1 {
		area = append(area, Point{g.x(seen), end.Y}, Point{g.x(seen), floor})
		l.Poly(Style{Fill: th.Danger.withAlpha(.25), Stroke: th.Danger, Width: 1}, true, area...)
	}
}

// drawStrip draws one run as a bar with its top at y and the height bar. Its marks stay between top and bottom. head is the
// pixel up to which the visitor has seen the run.
func (g *Timeline) drawStrip(l *List, th *Theme, run *view.Run, m *view.Timeline, y, bar, top, bottom, head float64) {
	x := func(at int) float64 { return g.left + float64(at) }
	l.Rect(Style{Fill: th.Faint.withAlpha(.55)}, g.left, y, g.w, bar, 3)
	l.Clip(g.left, 0, head, bottom)
	for _, span := range m.Spans {
		fill, _ := th.hue(run.TermSlot(span.Term))
		if span.Leader == consensus.None { // without a leader the colour is pale
			fill = fill.withAlpha(.3)
		}
		l.Rect(Style{Fill: fill}, x(span.X0), y, float64(span.X1-span.X0), bar, 0)
	}
	for _, at := range m.Quiet { // two slashes mark a quiet period that is shortened
		for _, p := range [...]float64{x(at) - 2.5, x(at) + 2.5} {
			l.Line(Style{Stroke: th.Paper, Width: 2}, p-2, y+bar, p+2, y)
		}
	}
	l.Unclip()
	for _, mark := range m.Marks {
		if float64(mark.X) > head {
			continue
		}
		p := x(mark.X) + .5
		switch mark.Mark {
		case view.MarkCommit:
			l.Line(Style{Stroke: th.Dim.withAlpha(.8), Width: 1}, p, y+bar+2, p, y+bar+2+min(6, 2+float64(mark.Count)))
		case view.MarkElection:
			l.Poly(Style{Fill: th.Text}, true, Point{p - 4, y - 8}, Point{p + 4, y - 8}, Point{p, y - 2})
		case view.MarkFault:
			l.Cross(Style{Stroke: th.Danger, Width: 1.75, Round: true}, Point{p, y - 5}, 3)
		case view.MarkMend:
			l.Circle(Style{Stroke: th.Dim, Width: 1.5}, Point{p, y - 5}, 2.6)
		case view.MarkViolation:
			l.Rect(Style{Fill: th.Danger}, p-1.5, top, 3, bottom-top, 1)
		}
	}
}

// At returns the moment at an x of the strip, at most the latest that has been seen.
func (g *Timeline) At(x float64, s *view.Scene) consensus.Time {
	t := g.model.Scale.Moment(consensus.Time((x - g.left) / max(1, g.w) * float64(g.model.Until)))
	return max(0, min(t, latestSeen(s)))
}

// Pick returns the moment at a point. It snaps to a marker or a mark nearby.
func (g *Timeline) Pick(p Point, reach float64, s *view.Scene) view.Pick {
	pick := view.Pick{T: g.At(p.X, s)}
	near := min(reach, 12)
	for _, k := range g.Markers {
		if d := math.Abs(g.x(k.At) - p.X); d < near && k.At <= latestSeen(s) {
			near, pick.T = d, k.At
		}
	}
	if near < min(reach, 12) {
		return pick
	}
	best := min(reach, 6)
	for _, m := range g.model.Marks {
		if m.Mark == view.MarkCommit {
			continue
		}
		if d := math.Abs(g.left + float64(m.X) - p.X); d < best {
			if e := s.Run.Event(m.Event); e.T <= latestSeen(s) {
				best, pick.T, pick.Event = d, e.T, m.Event+1
			}
		}
	}
	return pick
}
