package browser

import (
	"syscall/js"

	"parley/consensus"
	"parley/web/callback"
	"parley/web/components"
	"parley/web/page"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/view"
)

// painters draw the animated parts of the page. Each has a surface, which is an element that the components leave
// empty.
type painters struct {
	sides     [2]sidePainters
	timeline  *scene.TimelinePainter
	pressed   scene.Point // where the ring was pressed last, on its surface
	byPointer bool        // the last selection was made with a pointer, not with a key
}

// sidePainters are the painters that each side has for itself.
type sidePainters struct {
	ring    *scene.RingPainter
	logs    *scene.LogsPainter
	diagram *scene.DiagramPainter
}

// surface returns the element with an ID, after removing the static picture from it.
func (b *browser) surface(id string) js.Value {
	surface := b.document.Call("getElementById", id)
	surface.Call("replaceChildren")
	return surface
}

// makePainter creates the next painter that is missing, and reports whether there was one. It is called once per
// animation frame, because a phone needs a whole frame to create a painter.
func (b *browser) makePainter() bool {
	for side := range b.page.Player.Sides {
		draw, suffix := &b.painters.sides[side], [...]string{"", "-beside"}[side]
		switch {
		case draw.ring == nil:
			draw.ring = b.newRing(side, b.surface("ring"+suffix))
		case draw.logs == nil && b.page.IsVisible(page.TabLogs):
			draw.logs = scene.NewLogs(b.surface("logs"+suffix), b.events(side))
		case draw.diagram == nil && b.page.IsVisible(page.TabDiagram):
			draw.diagram = scene.NewDiagram(b.surface("diagram"+suffix), b.events(side))
		default:
			continue
		}
		return true
	}
	if b.painters.timeline == nil {
		b.painters.timeline = scene.NewTimeline(b.surface("timeline"), scene.Events{
			Seek: func(t consensus.Time) { b.page.JumpTo(t); b.afterInput() },
		})
		return true
	}
	return false
}

// events returns the handlers for the visitor's input on the surfaces of a side.
func (b *browser) events(side int) scene.Events {
	p := b.page
	return scene.Events{
		Pick:   func(pick view.Pick) { p.ChooseOn(side, pick, -1, -1); b.afterInput() },
		Hover:  func(pick view.Pick) { p.HoverOn(side, pick); b.wake() },
		Window: func(left, span consensus.Time) { p.ShowWindow(left, span); b.wake() },
		Seek:   func(t consensus.Time) { p.JumpTo(t); b.afterInput() },
	}
}

// newRing returns the painter of a ring. A click on its surface opens the small panel at that position.
func (b *browser) newRing(side int, surface js.Value) *scene.RingPainter {
	p := b.page
	events := b.events(side)
	events.Pick = func(pick view.Pick) {
		at := scene.Point{X: -1, Y: -1}
		if b.painters.byPointer {
			at = b.painters.pressed
		}
		b.painters.byPointer = false // the next selection may be made with a key
		p.ChooseOn(side, pick, at.X, at.Y)
		b.afterInput()
	}
	place := func(x, y float64) scene.Point {
		box := surface.Call("getBoundingClientRect")
		return scene.Point{X: x - box.Get("left").Float(), Y: y - box.Get("top").Float()}
	}
	events.Menu = func(pick view.Pick, x, y float64) {
		at := place(x, y)
		p.ChooseOn(side, pick, at.X, at.Y)
		p.Popover.Symbol = b.painters.sides[side].ring.Tooltip(at)
		b.afterInput()
	}
	surface.Call("addEventListener", "pointerdown", callback.Func(func(args []js.Value) {
		b.painters.pressed = place(args[0].Get("clientX").Float(), args[0].Get("clientY").Float())
		b.painters.byPointer = true
	}), true)
	return scene.NewRing(surface, events)
}

// paint draws the current moment with all visible painters. It reports whether it must be called again, because more
// painters may be missing.
func (b *browser) paint() bool {
	p := b.page
	if phase := p.Player.Phase; !p.Side().HasRun() || phase == player.Opening || phase == player.Waiting {
		return false
	}
	made := b.makePainter()
	marks := components.Milestones(p)
	for i, side := range p.Player.Sides {
		s, title := p.Scene(side), p.Player.SideTitle(side)
		draw := &b.painters.sides[i]
		if ring := draw.ring; ring != nil {
			ring.Far = p.Room() != nil && p.Room().Wall
			ring.Title, ring.Marks = title, components.Marks(p)
			ring.Paint(s)
		}
		if logs := draw.logs; logs != nil && p.IsVisible(page.TabLogs) {
			logs.Title = title
			logs.Paint(s)
		}
		if diagram := draw.diagram; diagram != nil && p.IsVisible(page.TabDiagram) {
			diagram.Title, diagram.Bare, diagram.Marks = title, i+1 < len(p.Player.Sides), marks[i]
			diagram.Paint(s)
		}
	}
	if timeline := b.painters.timeline; timeline != nil {
		timeline.With = nil
		for _, side := range p.Player.Sides[1:] {
			timeline.With = append(timeline.With, &side.Run)
		}
		timeline.Markers, timeline.RiskPoints = p.Player.Markers, p.Futures.RiskPoints()
		timeline.Paint(p.Scene(p.Player.Sides[0]))
	}
	return made
}
