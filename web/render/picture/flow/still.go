package flow

import (
	"parley/consensus"
	"parley/web/render/model/view"
)

// Detail says how much of a still is folded into rounds.
type Detail uint8

// The levels of detail.
const (
	Auto     Detail = iota // fold only as far as the height requires
	Messages               // fold nothing
	Rounds                 // fold everything
)

// A Still selects what a still picture shows: the steps from a moment to the scene's cursor. The zero value shows the
// run from its start. If the steps do not fit, the picture leaves out repeated failures and then its beginning, and says so.
type Still struct {
	From   consensus.Time
	Detail Detail
}

// SetStill sets what the picture shows of scenes that are stills.
func (p *Picture) SetStill(still Still) { p.still = still }

// Size returns the size in pixels that a still needs: at least widthMin wide, and at most heightMax high. isWhole is
// false if it leaves something out at that size.
func (still Still) Size(s *view.Scene, widthMin, heightMax float64) (w, h float64, isWhole bool) {
	p := Picture{still: still}
	w = newGrid(widthMin, s.Run.NodesAfter(s.Cursor.Events)).width
	p.update(s, w)
	notice, isWhole := p.frameStill(s, w, heightMax-headerHeight)
	h = headerHeight + notice.bottom + p.summaryHeight + rowGap
	if !p.isAllFolded() {
		h += p.gap() - rowGap + p.heightOf(p.fold, p.rowCount) + edgeHeight
	}
	if !isWhole {
		return w, heightMax, false
	}
	return w, min(h, heightMax), true
}

// isAllFolded reports whether the picture has only lines. On the page, the window stays for what happens next.
func (p *Picture) isAllFolded() bool { return p.isStill && p.summaryHeight > 0 && p.fold == p.rowCount }

// frameStill chooses the grid and the framing of a still, with h pixels below the heads. It returns the band at its top.
func (p *Picture) frameStill(s *view.Scene, w, h float64) (notice cell, isWhole bool) {
	p.isStill = true
	p.fromEvent = s.Run.CountEventsUntil(p.still.From - 1)
	if p.focus != consensus.None && p.fitStill(w, h) && p.isAllFolded() {
		return cell{}, true
	}
	text := ""
	notice = p.notice(text, p.focus)
	isWhole = p.fitStill(w, h-notice.bottom)
	for _, key := range []string{"flow.no-repeats", "flow.only-end"} {
		if isWhole || text != "" && p.hasBeginning() {
			break
		}
		text = s.Run.Lang.Get(key)
		notice = p.notice(text, p.focus)
		p.fitStill(w, h-notice.bottom)
	}
	if p.isAllFolded() { // lines cover all nodes
		notice = p.notice(text, consensus.None)
	}
	return notice, isWhole
}

// hasBeginning reports whether the first line of a still is shown.
func (p *Picture) hasBeginning() bool {
	shown := p.shownSummary()
	return len(shown) > 0 && shown[0] == p.summaryAbove(p.fold, p.rowCount)[0]
}

// fitStill tries every message, then a fold between two rounds, and then only lines. It reports whether all fits.
func (p *Picture) fitStill(w, h float64) bool {
	first := p.rowCount
	if step := p.diagram.CountAt(p.fromEvent); step < p.stepCount {
		first = p.diagram.Steps[step].Row
	}

	plain := newGrid(w, p.grid.nodeCount)
	room := h - rowGap - edgeHeight
	p.height = h
	p.setGrid(plain)
	top := p.firstFitting(first, p.rowCount, room)

	wantsFold := p.still.Detail == Rounds || p.still.Detail == Auto && top > first
	if wantsFold && first < p.rowCount {
		if p.still.Detail == Auto {
			p.setGrid(plain.withAside(labelPitchMin))
			b := budget{total: room - foldGap, lines: h}
			p.framing = p.foldAt(p.fit(first, p.rowCount, b, p.nextBreak), p.rowCount, h)
			if p.fold < p.rowCount && p.summaryHeight > 0 {
				return true
			}
		}

		p.setGrid(plain.withAside(markPitchMin))
		all := p.summaryAbove(p.rowCount, p.rowCount)
		p.framing = framing{fold: p.rowCount, top: position{row: p.rowCount}}
		p.summaryHeight = all.withoutRepeats(h - rowGap).last(h - rowGap).height()
		if p.summaryHeight > 0 {
			return p.summaryHeight == all.height()
		}
		p.setGrid(plain)
	}

	p.framing = framing{fold: top, top: position{row: top}}
	return top == first
}
