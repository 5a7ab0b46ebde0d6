package page

import (
	"slices"
	"strings"

	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/search"
	"parley/web/share"
	"parley/web/texts"
)

// linkEventsMax is the number of events after which the run of a link is shown, even if it is longer.
const linkEventsMax = 200_000

// openOrigin begins to open a link or a file.
func (p *Page) openOrigin(o *share.Origin) {
	if p.Player.Phase == player.Lost {
		return // the visitor must press "Start again" first
	}
	p.StopReading()
	if p.Player.Phase == player.Running {
		p.Keep()
		p.rememberRun()
	}
	p.leaveRun()
	s := p.Player.Sides[0]
	p.previousTrace = nil
	if s.Traced {
		p.previousTrace = &savedTrace{append(p.Share.Frames(s), frame.Append(nil, 0, s.Head)), p.Player.CurrentGoal(false)}
	}
	p.pendingOrigin, p.Player.Goal = o, nil
	if s.Ready {
		p.openPending()
	}
}

// openPending asks the worker to open the link or file.
func (p *Page) openPending() {
	s := p.Player.Sides[0]
	p.Player.Reset(s)
	p.Own.lookedFor[0] = 0
	s.Request(player.Request{Command: frame.OpenLink{Link: p.pendingOrigin.Address}, OnRefusal: p.handleRefusedLink})
}

// handleRefusedLink says why a link or file cannot be opened, and returns to the run that was open before.
func (p *Page) handleRefusedLink(why string) {
	s, o := p.Player.Sides[0], p.pendingOrigin
	p.pendingOrigin, p.Player.Goal = nil, nil
	key := "link.refused"
	if o.File {
		key = "link.refused-file"
	}
	why = texts.Get(key, "why", why)
	switch {
	case p.previousTrace != nil:
		p.restoreTrace(p.previousTrace)
	case s.HasRun():
		p.Player.Goal = p.Player.CurrentGoal(false)
		p.open(s, s.Script)
	default:
		p.Share.Origin = nil
		p.Begin(s, why)
	}
	p.Player.Fail(why)
}

// handleLinked handles the worker's description of a link. The run follows in later frames.
func (p *Page) handleLinked(f frame.Linked) {
	o := p.pendingOrigin
	if o == nil {
		if p.Share.Origin != nil {
			p.Share.Origin.Linked = f
		}
		return
	}
	p.Share.Origin, p.pendingOrigin, p.previousTrace = o, nil, nil
	o.Linked = f
	p.Player.OpeningEventsMax = linkEventsMax
	if p.Player.Goal == nil {
		p.Player.Goal = &player.Goal{Cursor: f.At, Frontier: max(f.End, f.At), Playing: !f.Timed, Opening: !f.Timed}
	}
	if len(f.View) > 0 {
		p.showParts(strings.Join(f.View, ","))
	}
	if p.Narrow && (strings.HasPrefix(o.Address, "s=") || slices.Contains(f.View, "logs")) {
		p.Tab = TabLogs // the captions of a scenario replace the feed
	}
	if namesFoundRun(o.Address) {
		p.foundRun = &foundRun{Found: search.Found{Broken: true}}
	}
}

// namesFoundRun reports whether an address names a scenario of the library that a search has found.
func namesFoundRun(address string) bool {
	return strings.Contains(address, "-without-") || strings.Contains(address, "-lie-")
}
