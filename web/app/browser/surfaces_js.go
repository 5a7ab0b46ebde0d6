package browser

import (
	"slices"
	"syscall/js"

	"parley/consensus"
	"parley/web/app/components"
	"parley/web/app/components/panels"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene"
	"parley/web/render/picture/scrubber"
	"parley/web/render/picture/surface"
	"parley/web/render/picture/timeline"
)

// noPress is the position of a selection that was not made with a pointer.
var noPress = display.Point{X: -1, Y: -1}

// painters draw the animated parts of the page. Each has a surface, which is an element that the components leave
// empty.
type painters struct {
	sides     [2]sidePainters
	scrubber  *scrubber.Painter
	story     *flow.LinesPainter
	lastPress display.Point // where the window was pressed last, or noPress
}

// sidePainters are the painters of one side. The page has two sides while it compares two runs.
type sidePainters struct {
	ring     *cluster.Painter
	logs     *logs.Painter
	timeline *timeline.Painter
}

// clearSurface removes the static picture from the element with an ID, and returns the element.
func (b *browser) clearSurface(id string) js.Value {
	surface := b.document.Call("getElementById", id)
	surface.Call("replaceChildren")
	return surface
}

// createNextPainter creates one missing painter, and reports whether any was missing. It is called once per
// animation frame, because a phone needs a whole frame to create a painter.
func (b *browser) createNextPainter() bool {
	for side := range b.page.Player.Sides {
		sidePainter, suffix := &b.painters.sides[side], [...]string{"", "-beside"}[side]
		switch {
		case sidePainter.ring == nil:
			sidePainter.ring = b.newRing(side, b.clearSurface("ring"+suffix))
		case sidePainter.logs == nil && b.page.IsPanelVisible(workspace.TabLogs):
			sidePainter.logs = logs.NewPainter(b.clearSurface("logs"+suffix), b.inputHandlers(side))
		case sidePainter.timeline == nil && b.page.IsPanelVisible(workspace.TabTimeline):
			sidePainter.timeline = timeline.NewPainter(b.clearSurface("timeline"+suffix), b.inputHandlers(side))
		default:
			continue
		}
		return true
	}
	if b.painters.scrubber == nil {
		b.painters.scrubber = scrubber.NewPainter(b.clearSurface("scrubber"), surface.Events{Seek: b.inputHandlers(0).Seek})
		return true
	}
	if b.painters.story == nil && b.showsStory() {
		b.painters.story = flow.NewLinesPainter(b.clearSurface("story"), b.openLine)
		return true
	}
	return false
}

func (b *browser) showsStory() bool {
	return b.screen.ShowsStory && b.page.IsPanelVisible(workspace.TabLogs)
}

// openLine shows the messages of a line of the story. On a phone, the story makes way for them, so the flow takes over
// the keyboard.
func (b *browser) openLine(pick view.Pick) {
	b.inputHandlers(0).Pick(pick)
	if b.showsStory() {
		return
	}
	b.render()
	b.painters.sides[0].ring.Resize()
	b.paint(true)
	if steps := b.document.Call("querySelector", "#ring [role=slider]"); steps.Truthy() {
		steps.Call("focus", map[string]any{"preventScroll": true})
	}
}

// inputHandlers returns the handlers for the visitor's input on the surfaces of a side.
func (b *browser) inputHandlers(side int) surface.Events {
	p := b.page
	return surface.Events{
		Pick: func(pick view.Pick) {
			p.Selection.ChooseOnSide(side, pick, b.painters.lastPress.X, b.painters.lastPress.Y)
			b.afterInput()
		},
		Hover:  func(pick view.Pick) { p.Selection.HoverOnSide(side, pick); b.requestPaint() },
		Window: func(left, span consensus.Time) { p.Timeline.ShowWindow(left, span); b.requestPaint() },
		Seek:   func(t consensus.Time) { p.Seek(t); b.afterInput() },
	}
}

// newRing returns the painter of a ring. A long press on it also explains the symbol there.
func (b *browser) newRing(side int, surface js.Value) *cluster.Painter {
	p := b.page
	events := b.inputHandlers(side)
	events.Menu = func(pick view.Pick, x, y float64) {
		box := boxOf(surface)
		at := display.Point{X: x - box.left, Y: y - box.top}
		pick.Move, pick.Timer = 0, 0 // the menu offers the move, among others
		p.Selection.ChooseOnSide(side, pick, x, y)
		p.Popover.ExplainSymbol(b.painters.sides[side].ring.Tooltip(at))
		b.afterInput()
	}
	return cluster.NewPainter(surface, events)
}

// paint draws the current moment with the visible painters; without withStrips, only those that cannot wait. It
// reports whether it must be called again, because more painters may be missing.
func (b *browser) paint(withStrips bool) bool {
	p := b.page
	lacksRun := slices.ContainsFunc(p.Player.Sides, func(s *player.Side) bool { return !s.HasRun() })
	if phase := p.Player.Phase(); lacksRun || phase == player.Opening || phase == player.Waiting {
		return false
	}

	createdPainter := b.createNextPainter()
	milestones := panels.Milestones(p.Workspace)
	for i, side := range p.Player.Sides {
		s, title := p.Scene(side), p.Player.SideTitle(side)
		sidePainter := &b.painters.sides[i]

		if ring := sidePainter.ring; ring != nil {
			ring.ForProjector = p.Traits().IsOnProjector
			ring.Seats = components.SeatStatuses(p)
			if s.Stage != ring.Scene.Stage {
				ring.Stage = scene.NewStage(s.Stage)
			}
			ring.Paint(s)
		}

		if logs := sidePainter.logs; withStrips && logs != nil && p.IsPanelVisible(workspace.TabLogs) {
			logs.Title = title
			logs.Paint(s)
		}

		if timeline := sidePainter.timeline; timeline != nil && p.IsPanelVisible(workspace.TabTimeline) {
			isLastSide := i == len(p.Player.Sides)-1
			timeline.Title = title
			timeline.HideTimeAxis = !isLastSide
			timeline.Milestones = milestones[i]
			if withStrips || !sidePainter.canTimelineWait(&s) {
				timeline.Paint(s)
			}
		}
	}

	if withStrips {
		b.paintScrubber()
		if story := b.painters.story; story != nil && b.showsStory() {
			story.Paint(p.Scene(p.Side()))
		}
	}
	return createdPainter
}

// canTimelineWait reports whether the timeline may keep its drawing instead of showing s. It must move smoothly if it
// scrolls fast, or if a figure or a lesson hides the ring.
func (p *sidePainters) canTimelineWait(s *view.Scene) bool {
	const stepsPerWidth = 200
	return p.ring.H > 0 && s.Cursor.T-p.timeline.Scene.Cursor.T < s.TimelineSpan/stepsPerWidth
}

func (b *browser) paintScrubber() {
	p, scrubber := b.page, b.painters.scrubber
	if scrubber == nil {
		return
	}
	scrubber.OtherRuns = nil
	for _, side := range p.Player.Sides[1:] {
		scrubber.OtherRuns = append(scrubber.OtherRuns, &side.Run)
	}
	scrubber.Markers, scrubber.End = p.Player.Markers, p.ScriptEnd()
	if f := p.Figure(); f != nil {
		scrubber.FigureEnd = f.End()
	}
	scrubber.Paint(p.Scene(p.Player.Sides[0]))
}
