package components

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/panels"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/app/workspace"
	"parley/web/render/text/rounds"
)

// arrangeColumn decides what shares the side column. What the visitor works with keeps its space, and at most one card is
// open beside it. Beside a panel, that is the first of these: the moves of manual delivery, the card of a class, and the
// invitation to a lesson. Whoever needs both the moves and the card of a class has no panel.
//
// "The side column" in layout/grid.css divides the height.
func (c *Screen) arrangeColumn(p *page.Page) {
	if c.RoomPart == string(live.RoleTeacher) && p.Delivery.IsManual() {
		c.HasQuizLayout = p.Classroom.Room().Status.Lesson != "" // the teacher leads a lesson from its card
		if !c.HasQuizLayout {
			c.Card, c.RoomPart = Card{Page: p}, ""
		}
	}
	if c.listsMoves(p) {
		c.Moves = panels.NewMoves(p.Workspace, p.Narrow && p.Scene(p.Side()).Stage == scenario.StageFlow)
	}
	c.ShowsStory = p.HasStory() && p.VisibleTab() == workspace.TabLogs && !c.Moves.IsShown
	if c.ShowsStory && p.Side().HasRun() {
		c.StoryKey = rounds.Key(&p.Side().Run)
	}
	isFree := !c.Moves.IsShown && !c.Card.Open && len(c.Notices) == 0
	c.InvitesToLesson = isFree && p.Traits().HasSidePanel && p.VisibleTab() == workspace.TabLogs && p.Course.IsOffered()
}

// listsMoves reports whether the screen lists the messages and timers that wait during manual delivery.
func (c *Screen) listsMoves(p *page.Page) bool {
	switch traits := p.Traits(); {
	case !p.Delivery.IsManual(), c.Mode == "lesson", traits.IsOnProjector:
		return false
	case traits.HidesClusterFaults && traits.OwnNode == consensus.None: // a student without a node
		return false
	default:
		sheetTakesSpace := p.Narrow && p.IsSheetUp && traits.HasSidePanel
		return !sheetTakesSpace || c.HasQuizLayout || c.ViewpointName != ""
	}
}
