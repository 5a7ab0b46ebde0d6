package flow

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/text/rounds"
)

// Sizes in pixels.
const (
	foldGap       = 14.  // below the fold, for the arrows that start there
	openHeightMin = 120. // what lines must leave to the rows, unless the picture is a still
)

// A framing says which part of the diagram the picture shows.
type framing struct {
	fold          int      // the rows above it are left out, or summarized
	summaryHeight float64  // 0 if there is no summary
	top           position // of the window, which is below the summary
}

// gap returns the space between the top of the window and its first row.
func (f framing) gap() float64 {
	if f.summaryHeight > 0 {
		return rowGap + foldGap
	}
	return rowGap
}

// eventsAbove returns the number of events before a row. Row p.rowCount begins at the cursor.
func (p *Picture) eventsAbove(row int) int {
	if row >= p.rowCount {
		return p.eventCount
	}
	first, _ := p.diagram.Row(row)
	return p.diagram.Steps[first].ShownAt
}

// heightOf returns the height of the rows from first to end, exclusive.
func (p *Picture) heightOf(first, end int) (h float64) {
	for i := first; i < end; i++ {
		h += p.row(i).height
	}
	return h
}

// firstFitting returns the earliest row, from first on, such that the rows from there to end fit into height h.
func (p *Picture) firstFitting(first, end int, h float64) int {
	for end > first && p.row(end-1).height <= h {
		end--
		h -= p.row(end).height
	}
	return end
}

// foldEvent returns the position in the trace of a fold above a row, and whether a round or a fault begins there. If a
// step ends one round and begins the next, the position is between the two.
func (p *Picture) foldEvent(row int) (eventCount int, isBeginning bool) {
	eventCount = p.eventsAbove(row)
	if row >= p.rowCount {
		return eventCount, false
	}
	if first, _ := p.diagram.Row(row); keepsBand(&p.diagram.Steps[first]) {
		return eventCount, true
	}
	p.story.Update(p.key.run, p.eventsAbove(row+1))
	if i := sort.Search(p.story.Len(), func(i int) bool { return p.story.First(i) >= eventCount }); i < p.story.Len() {
		return p.story.First(i), true
	}
	return eventCount, false
}

// isAftermath reports whether a summary ends with the last band before row end, after which no round has begun.
func (p *Picture) isAftermath(s summary, end int) bool {
	bands := p.bandsAbove(end)
	if len(s) == 0 || s[len(s)-1].round != nil || s[len(s)-1].firstStep != bands[len(bands)-1] {
		return false
	}
	p.story.Update(p.key.run, p.eventsAbove(end))
	return p.story.Len() == 0 || p.story.First(p.story.Len()-1) < p.diagram.Steps[bands[len(bands)-1]].Event
}

// findFold returns the first fold at which a summary and the rows up to end fit into height h, or end if there is none.
// A summary claims at most claimMax of the height, and is whole if claimMax is at least h.
// A fold at the beginning of a round is preferred: it frees room for
// many rows at once, so the picture rarely moves. The next best is one after the end of a round.
func (p *Picture) findFold(first, end int, h, claimMax float64) (fold int, isBeginning bool) {
	within, after := end, end
	for i := p.firstFitting(first, end, h); i < end; i++ {
		s := p.summaryAbove(i)
		claim := min(s.height(), claimMax)
		if claimMax < h && p.isAftermath(s, end) { // no line would tell of these rows, so the older lines give way
			claim = min(claim, s[len(s)-1].height)
		}
		if claim+p.heightOf(i, end) > h {
			continue
		}
		within = min(within, i)
		if !slices.ContainsFunc(p.row(i).cells, func(c cell) bool { return c.title != "" }) {
			continue
		}
		if _, begins := p.foldEvent(i); begins {
			return i, true
		}
		if !s.endsUnfinished() {
			after = min(after, i)
		}
	}
	if after < end {
		return after, false
	}
	return within, false
}

// foldAt returns the framing with a fold, and as much of its summary as fits into height h.
func (p *Picture) foldAt(fold int, h float64) framing {
	return framing{fold: fold, summaryHeight: p.summaryAbove(fold).last(h).height(), top: position{row: fold}}
}

// folded returns the framing for the rows before end. It has no summary if they all fit, or if no line does.
func (p *Picture) folded(end int) framing {
	const summaryShare = .62
	h := p.height - rowGap - edgeHeight
	if p.firstFitting(0, end, h) == 0 {
		return framing{}
	}
	h -= foldGap
	claimMax := min(summaryShare*h, h-openHeightMin+edgeHeight)
	fold, _ := p.findFold(0, end, h, max(0, claimMax))
	fold = min(fold, end-1)
	return p.foldAt(fold, h-p.heightOf(fold, end))
}

// following returns the framing that follows the cursor. It depends only on the scene and the size.
func (d *drawing) following() framing {
	// A line may say that a value is chosen before any node knows, which would give an answer away.
	if !rounds.Folds(d.Run) || d.Scene.HidesAnswers && len(d.evidence) == 0 {
		return framing{top: d.latest}
	}
	f := d.folded(d.rowCount)
	for _, step := range d.evidence { // the lines give way to it
		row := d.diagram.Steps[step].Row
		if row < f.fold && !(position{row: row}).isAbove(d.latest) {
			f = d.foldAt(row, d.height-rowGap-foldGap-edgeHeight-d.heightOf(row, d.rowCount))
		}
	}
	if f.summaryHeight == 0 {
		return framing{top: d.latest}
	}
	f.top.offset = -d.lag(d.foldShift)
	return f
}

// foldShift returns how far the open rows move up when a row is added.
func (p *Picture) foldShift(row int) float64 {
	before, after := p.folded(row), p.folded(row+1)
	return max(0, before.summaryHeight+before.gap()+p.heightOf(before.fold, after.fold)-after.summaryHeight-after.gap())
}

// evidenceOf returns the latest labeled step of each node that a lesson points at, newest first.
func (p *Picture) evidenceOf(pointer view.Pointer) (steps []int) {
	const stepsMax = 100
	var found consensus.NodeSet
	for i := p.stepCount - 1; i >= max(0, p.stepCount-stepsMax) && found != pointer.Nodes; i-- {
		s := &p.diagram.Steps[i]
		if s.IsBand() || !pointer.Nodes.Has(s.Column) || found.Has(s.Column) {
			continue
		}
		if r := p.row(s.Row); r.cells[i-r.firstStep].title != "" {
			found.Add(s.Column)
			steps = append(steps, i)
		}
	}
	return steps
}
