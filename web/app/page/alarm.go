package page

import (
	"parley/consensus"
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/render/text/narrate"
)

// alarm is the notice that a run has failed. It can fade like other notices, because the
// headline and the feed keep reporting the violation.
type alarm struct {
	eventPlusOne int                // identifies the violation's event; 0: there is no violation
	age          consensus.Duration // how long the notice has been shown, in real time
	isHovered    bool               // the pointer is on the notice, so it does not age
}

// hasNarratingCard reports whether the page is a lesson, or a room that asks questions. These need no notice of what went
// wrong: their card reports it, and often asks the reader to predict it.
func (p *Page) hasNarratingCard() bool {
	r := p.Classroom.Room()
	return p.Traits().IsNarrated || r != nil && (p.Classroom.IsLessonRunning() || r.Role() != live.RoleNone)
}

// Alarm returns the violation that the notice reports, if there is one.
func (p *Page) Alarm(s *player.Side) (violation narrate.Violation, ok bool) {
	a := &p.alarms[s.Number]
	if f := p.Figure(); p.hasNarratingCard() || f != nil && f.IsNarratedByAuthor() {
		*a = alarm{}
		return violation, false
	}

	violation, ok = narrate.Failure(&s.Run, s.Cursor)
	if !ok || violation.IsCalm {
		// After a fork, the responses are checked anew. An alarm that was closed must not return with their verdict.
		if s.Run.AllResponsesChecked() || s.Cursor.Events < a.eventPlusOne {
			*a = alarm{}
		}
		return violation, false
	}
	if violation.Event+1 != a.eventPlusOne {
		*a = alarm{eventPlusOne: violation.Event + 1}
	}
	return violation, a.age < player.NoticeLifetimeLong
}

// CloseAlarm removes the notice of a side, and the [Page.Reminder] or [Page.Forecast] that would follow it.
func (p *Page) CloseAlarm(s *player.Side) {
	p.alarms[s.Number].age = player.NoticeLifetimeLong
	p.unforecastScripts[s.Number] = s.Script
	if incident, ok := p.LastIncident(s); ok {
		p.dismissed[s.Number] = dismissal{incident.T, s.Script, p.Timeline.ShowsWholeRun()}
	}
}

// SetAlarmHovered records whether the pointer is on the notice of a side, which keeps the notice open.
func (p *Page) SetAlarmHovered(s *player.Side, hovered bool) { p.alarms[s.Number].isHovered = hovered }

// fadeNotices ages all notices by the real time that has elapsed.
func (p *Page) fadeNotices(elapsed consensus.Duration) {
	p.Player.AgeNotices(elapsed)
	for i := range p.alarms {
		if a := &p.alarms[i]; a.isFading() {
			a.age += elapsed
		}
	}
}

func (a *alarm) isFading() bool {
	return a.eventPlusOne > 0 && !a.isHovered && a.age < player.NoticeLifetimeLong
}

// HasFadingNotices reports whether a notice will disappear by itself.
func (p *Page) HasFadingNotices() bool {
	return p.Player.HasExpiringNotice() || p.alarms[0].isFading() || p.alarms[1].isFading()
}
