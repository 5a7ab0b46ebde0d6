package page

import (
	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/web/app/player"
	"parley/web/render/picture/timeline"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// dismissal is a reminder that the visitor has closed. It takes both another action and another incident to bring it back,
// because a run under load may have one anomaly after another.
type dismissal struct {
	at         consensus.Time // of its incident
	script     string
	isWholeRun bool // it was about the whole run, which is news even after a single incident was closed
}

// OffersWhatIf reports whether the notices of a side ask what would have prevented an incident. A figure has no space for
// the answer.
func (p *Page) OffersWhatIf(s *player.Side) bool {
	return p.Traits().HasSidePanel && !p.hasNarratingCard() && p.Player.Phase() == player.Running
}

// LastIncident returns what last went wrong on a side. Downtime counts only in the playground, and only if safety is intact.
// Beside the overview of the whole run, it sums up all that the overview shows, wherever the cursor is.
func (p *Page) LastIncident(s *player.Side) (incident narrate.Incident, ok bool) {
	if p.OffersWhatIf(s) && p.Timeline.ShowsWholeRun() {
		return narrate.FirstFinding(&s.Run, s.Run.CursorAt(p.Player.End()))
	}

	if incident, ok = narrate.LastIncident(&s.Run, s.Cursor); !ok && p.OffersWhatIf(s) {
		incident, _, ok = narrate.LastDowntime(&s.Run, s.Cursor)
	}
	return incident, ok
}

// Headline describes the cluster of a side. In the playground, it begins with a downtime that is an incident, while that lasts.
func (p *Page) Headline(s *player.Side) string {
	text := narrate.Headline(&s.Run, s.Cursor)
	if _, isUnsafe := narrate.LastIncident(&s.Run, s.Cursor); isUnsafe || !p.OffersWhatIf(s) {
		return text
	}

	_, news, _ := narrate.LastDowntime(&s.Run, s.Cursor)
	return texts.Join(news, text)
}

// OffersWholeRun reports whether a notice leads to the overview: the run is long enough for one, and it is not shown yet.
func (p *Page) OffersWholeRun(s *player.Side) bool {
	return p.OffersWhatIf(s) && timeline.IsOverviewSpan(&s.Run, p.RunEnd()) && !p.Timeline.ShowsWholeRun()
}

// OffersToShareWholeRun reports whether the dialog that shares one moment also offers the overview, because something goes
// wrong in the run.
func (p *Page) OffersToShareWholeRun() bool {
	s := p.Share.Side()
	if !p.OffersWholeRun(s) {
		return false
	}
	_, ok := narrate.FirstFinding(&s.Run, s.Run.CursorAt(min(p.RunEnd(), p.Player.ComputedEnd())))
	return ok
}

// ShareWholeRun shows the whole run, and shares that instead.
func (p *Page) ShareWholeRun() {
	p.FocusSide(p.Share.SideIndex)
	p.Timeline.ShowWholeRun()
	p.ToggleShareRun()
}

// Forecast returns a sentence about an incident that lies ahead in a long run, such as a script that was just opened, or "".
// At the usual speed, that incident may be minutes away.
func (p *Page) Forecast(s *player.Side) string {
	if !p.OffersWholeRun(s) || p.unforecastScripts[s.Number] == s.Script {
		return ""
	}
	return narrate.DowntimeAhead(&s.Run, s.Cursor.T, s.Run.CursorAt(p.RunEnd()), p.Share.ShowsOriginal())
}

// Uncomputed returns a sentence that says where the computed part of a long run ends, or "" if it is all computed. The visitor
// can close it, except above the overview, which would pass for that of the whole run.
func (p *Page) Uncomputed() string {
	isClosed := p.unforecastScripts[0] == p.Player.Sides[0].Script && !p.Timeline.ShowsWholeRun()
	if !p.OffersWhatIf(p.Side()) || isClosed || p.Player.IsComputing() || !p.Player.Lacks(p.RunEnd()) {
		return ""
	}
	setup := &p.Side().Run.Setup
	return texts.Get("notice.uncomputed", "time", setup.FormatMoment(p.Player.ComputedEnd()), "end", setup.FormatEnd(p.RunEnd()))
}

// Reminder returns the incident that a one-line notice asks about. Unlike an alarm, that notice stays until it is closed.
func (p *Page) Reminder(s *player.Side) (incident narrate.Incident, ok bool) {
	if !p.OffersWhatIf(s) {
		return incident, false
	}
	incident, ok = p.LastIncident(s)
	closed := &p.dismissed[s.Number]
	if !ok && (s.Run.AllResponsesChecked() || s.Cursor.T < closed.at) { // see Alarm
		*closed = dismissal{}
	}

	isSame := closed.script != "" && (incident.T == closed.at || s.Script == closed.script)
	return incident, ok && (!isSame || p.Timeline.ShowsWholeRun() && !closed.isWholeRun)
}

// AskWhatIf replays the focused run with the settings that were just changed, or else with each single change.
func (p *Page) AskWhatIf() {
	switch l := p.Course.Lesson(); {
	case !p.Traits().HasSidePanel && (l == nil || !l.IsWalkthrough()):
	case p.Replay.Offer() != nil:
		p.WhatIf.TryOffer()
	default:
		p.WhatIf.TryEachChange(p.Side())
	}
}

// PlayRow closes the table of replays, and plays one of them. A walkthrough continues in the playground.
func (p *Page) PlayRow(row result.Row) {
	if !p.WhatIf.Open || !p.Traits().CanEdit {
		return
	}
	p.WhatIf.Close()
	if l := p.Course.Lesson(); l != nil {
		l.OpenPlayground()
	}
	p.Replay.PlayRow(p.WhatIf.Side, row)
}
