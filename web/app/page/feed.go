package page

import "parley/web/render/view"

// feedPagesBackMax is the number of earlier pages that the feed offers.
const feedPagesBackMax = 24

// TurnFeedPage shows earlier lines of the feed, or later ones when pagesBack is negative.
func (p *Page) TurnFeedPage(pagesBack int) {
	p.FeedPagesBack = max(0, min(p.FeedPagesBack+pagesBack, feedPagesBackMax))
}

// clickedLine is a line of the feed that was clicked.
type clickedLine struct {
	cursor     view.Cursor // the cursor of the focused side after the click
	laterLines int         // how many lines of later events the feed keeps, so that the line does not move
}

// PinFeed keeps the lines of the feed in place after a click on one of them, as long as that line's moment is shown.
// laterLines is the number of lines about later events.
func (p *Page) PinFeed(laterLines int) {
	p.FeedPagesBack = 0
	p.clickedLine = clickedLine{cursor: p.Side().Cursor, laterLines: laterLines}
}

// PinnedLines returns how many lines of later events the feed keeps, 0 when no line was clicked.
func (p *Page) PinnedLines() int {
	if p.clickedLine.cursor != p.Side().Cursor {
		return 0
	}
	return p.clickedLine.laterLines
}

// ShowRoutineEvents chooses whether the feed and the step buttons include routine events.
func (p *Page) ShowRoutineEvents(on bool) {
	p.FeedPagesBack = 0
	p.Player.Level = 0
	if on {
		p.Player.Level = view.Everything
	}
}
