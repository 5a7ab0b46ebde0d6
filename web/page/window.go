package page

import (
	"parley/consensus"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/view"
)

// spanDefault is the initial time range of the diagram. It is about ten message latencies.
const spanDefault = 160 * consensus.Millisecond

// wantedSpan returns the time range of the diagram at the current speed. It is the virtual time that plays in four
// seconds, and at least ten message latencies. The latencies of a real system may be much shorter than Parley's.
func (p *Page) wantedSpan() consensus.Time {
	least := spanDefault
	if latency := p.Side().Run.Source.Latency; latency > 0 {
		least = min(least, 10*latency)
	}
	return max(least, p.Player.Speed.Virtual(4*consensus.Second))
}

// placeWindow puts the diagram's window where a run that was just opened begins.
func (p *Page) placeWindow() { p.window.Left = p.Player.T() - p.window.Span/4 }

// Window returns the stretch of time that the diagram shows.
func (p *Page) Window() scene.Window {
	if span := p.wantedSpan(); span != p.speedSpan {
		if p.speedSpan > 0 || span != spanDefault { // the visitor's zoom stays until the speed needs another range
			p.window = scene.Window{Left: p.Player.T() - span*3/4, Span: span}.Zoom(0, 1)
		}
		p.speedSpan = span
	}
	if p.Player.Follow {
		p.window = p.window.Keep(p.Player.T())
	}
	return p.window
}

// ZoomDiagram zooms the diagram around the cursor. A factor above 1 zooms in.
func (p *Page) ZoomDiagram(factor float64) {
	window := p.Window()
	at := min(max(float64(p.Player.T()-window.Left)/float64(window.Span), 0), 1)
	window = window.Zoom(at, factor)
	p.ShowWindow(window.Left, window.Span)
}

// ShowWindow stores the window to which the visitor moved or zoomed the diagram.
func (p *Page) ShowWindow(left, span consensus.Time) {
	p.window = scene.Window{Left: left, Span: max(span, scene.SpanMin)}
	t := p.Player.T()
	p.Player.Follow = t >= left && t <= left+p.window.Span
	p.Player.Moved = true
}

// Scene returns what is to be drawn of a side.
func (p *Page) Scene(s *player.Side) view.Scene {
	window, l := p.Window(), p.Lesson()
	return view.Scene{
		Plain:  l != nil && l.IsPlain(),
		Staged: l != nil && !l.isStory() && !l.HasTask() || p.LessonRuns(),
		Run:    &s.Run, Cursor: s.Cursor, Selected: s.Selected, Hover: s.Hover,
		Dark: p.Dark, Still: p.Player.ReducedMotion || !p.Player.Playing, Frontier: p.Player.Frontier,
		Span: window.Span, Left: window.Left,
	}
}
