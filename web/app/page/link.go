package page

import (
	"strings"

	"parley/internal/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/texts"
)

// linkEventsMax limits how many events of a link's run are computed before the run is shown.
const linkEventsMax = 200_000

// openOrigin begins to open a link or a file.
func (p *Page) openOrigin(origin *share.Origin) {
	p.Traces.StopReading()
	if p.showsRun() {
		p.StoreRun()
		p.History.rememberRun()
	}
	p.Player.RestartIfLost()
	p.leaveRun()
	p.Traces.saveShown()
	p.pendingOrigin = origin
	p.Player.Goal = nil
	if p.Player.Sides[0].WorkerReady {
		p.openPendingOrigin()
	}
}

// showsRun reports whether a run is open, or was open when its worker was lost.
func (p *Page) showsRun() bool {
	return p.Player.Phase == player.Running || p.Player.Phase == player.Lost && p.Player.Sides[0].HasRun()
}

// openPendingOrigin asks the worker to open the link or file.
func (p *Page) openPendingOrigin() {
	s := p.Player.Sides[0]
	p.Player.Reset(s)
	p.EngineDialog.searchedDigests[0] = 0
	s.Request(player.Request{Command: frame.OpenLink{Link: p.pendingOrigin.Address}, OnRefusal: p.handleRefusedLink})
}

// handleRefusedLink reports why a link or file cannot be opened, and returns to the run that was open before.
func (p *Page) handleRefusedLink(why string) {
	s, origin := p.Player.Sides[0], p.pendingOrigin
	if origin == nil { // the visitor has gone on to a lesson
		return
	}
	p.pendingOrigin, p.Player.Goal = nil, nil
	key := "link.refused"
	if origin.IsFile {
		key = "link.refused-file"
	}
	why = texts.Get(key, "why", why)
	switch {
	case p.Traces.previous != nil:
		p.Traces.restorePrevious()
	case s.HasRun():
		p.Player.Goal = p.Player.CurrentGoal(false /* playing */)
		p.openScript(s, s.Script)
	default:
		p.Share.Origin = nil
		p.OpenFirstRun(s, why)
	}
	p.Player.Fail(why)
}

// handleLinked handles the worker's description of a link. The run follows in later frames.
func (p *Page) handleLinked(linked frame.Linked) {
	origin := p.pendingOrigin
	if origin == nil {
		if p.Share.Origin != nil {
			p.Share.Origin.LinkInfo = linked
		}
		return
	}
	p.Share.Origin = origin
	p.pendingOrigin = nil
	origin.LinkInfo = linked
	p.Player.OpeningEventsMax = linkEventsMax
	if p.Player.Goal == nil {
		p.Player.Goal = &player.Goal{
			Cursor: linked.At, Frontier: max(linked.End, linked.At), Playing: !linked.HasAt, AtOpening: !linked.HasAt,
		}
	}
	if len(linked.View) > 0 {
		p.showFigureParts(strings.Join(linked.View, ","))
	}
	switch {
	case p.Figure() != nil: // a figure shows what its author has chosen, and no story
	case namesFoundRun(origin.Address):
		p.foundRun = &foundRun{Found: frame.Found{ViolatesInvariant: true}}
	case !origin.IsFile && !strings.Contains(origin.Address, showParameter):
		p.afterOpening = p.playLinkedCaptions
	}
}

// namesFoundRun reports whether an address names a scenario of the library that a search has found.
func namesFoundRun(address string) bool {
	return strings.Contains(address, "-without-") || strings.Contains(address, "-lie-")
}
