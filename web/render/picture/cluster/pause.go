package cluster

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
)

// drawPauseArc draws an arc that shows the remaining time of a pause.
func (d *Drawing) drawPauseArc(pause trace.Timer, p display.Point, radius float64) {
	if remaining := RemainingFraction(pause, d.Now); remaining > VisibleArcMin {
		d.DrawCountdown(display.Style{Stroke: d.Danger, Width: 2, RoundEnds: true}, p, radius, remaining)
	}
}

// drawPauseBars draws the pause symbol: two vertical bars.
func (d *Drawing) drawPauseBars(p display.Point, size float64) {
	for _, x := range [...]float64{p.X - size*.3, p.X + size*.3} {
		d.Line(display.Style{Stroke: d.Danger, Width: 2}, x, p.Y-size*.45, x, p.Y+size*.45)
	}
}

// drawClientTimer draws the time until client i retries or gives up. It leaves out the first fifth of the timeout, in
// which a healthy cluster responds, unless it is already clear that no response will come.
func (d *Drawing) drawClientTimer(i int) {
	c := d.State.Clients[i]
	if !c.HasRequest || c.Pause.IsSet() || d.State.Manual {
		return
	}
	next, lastEvent, ok := narrate.NextAttempt(d.Run, d.Scene.Cursor, consensus.Client(i+1))
	if !ok || next.At <= d.Now {
		return
	}
	e := d.Run.Event(lastEvent)
	asked := d.State.Node(c.AskedNode)
	remaining := float64(next.At-d.Now) / float64(next.At-e.T)
	isSlow := remaining < .8
	isAskedNodeDown := asked != nil && !asked.Up
	if isSlow || e.Kind == trace.Refuse || isAskedNodeDown {
		style := display.Style{Stroke: d.Accent, Width: 2.5, RoundEnds: true}
		d.Layout.DrawClientTimer(i, style, remaining)
	}
}
