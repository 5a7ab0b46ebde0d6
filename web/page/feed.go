package page

import "parley/web/view"

// backMax is the number of earlier pages that the feed offers.
const backMax = 24

// TurnFeed shows earlier lines of the feed, or later ones when by is negative.
func (p *Page) TurnFeed(by int) { p.FeedPagesBack = max(0, min(p.FeedPagesBack+by, backMax)) }

// clickedLine is a line of the feed that was clicked.
type clickedLine struct {
	cursor view.Cursor // the cursor of the focused side after the click
	later  int         // how many lines of later events the feed keeps, so that the line does not move
}

// PinFeed keeps the lines of the feed in place after a click on one of them, as long as its moment is shown. later is the
// number of lines about later events.
func (p *Page) PinFeed(later int) {
	p.FeedPagesBack, p.clickedLine = 0, clickedLine{p.Side().Cursor, later}
}

// PinnedLines returns how many lines of later events the feed keeps, 0 when no line was clicked.
func (p *Page) PinnedLines() int {
	if p.clickedLine.cursor != p.Side().Cursor {
		return 0
	}
	return p.clickedLine.later
}

// ShowRoutineEvents chooses whether the feed and the step buttons include routine events.
func (p *Page) ShowRoutineEvents(on bool) {
	p.FeedPagesBack, p.Player.Level = 0, 0
	if on {
		p.Player.Level = view.Everything
	}
}
