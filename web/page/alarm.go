package page

import (
	"parley/consensus"
	"parley/web/live"
	"parley/web/player"
	"parley/web/view"
)

// alarm is the notice that a run has broken an invariant. It can fade like other notices, because the
// headline and the feed keep reporting the violation.
type alarm struct {
	event int                // the number of the violation's event, plus 1
	age   consensus.Duration // how long the notice has been shown, in real time
	held  bool               // the pointer is on it
}

// Alarm returns the violation that the notice reports, if there is one. Lessons and rooms that ask questions have no
// such notice: their card reports the violation, and often asks the reader to predict it.
func (p *Page) Alarm(s *player.Side) (violation view.Breach, ok bool) {
	if r := p.Room(); p.Lesson() != nil || r != nil && (p.LessonRuns() || r.Part() != live.NoPart) {
		return violation, false
	}
	violation, ok = s.Run.AlarmingBreach(s.Cursor)
	a := &p.alarms[s.Number]
	if !ok {
		*a = alarm{}
		return violation, false
	}
	if violation.Event+1 != a.event {
		*a = alarm{event: violation.Event + 1}
	}
	return violation, a.age < player.NoticeLong
}

// CloseAlarm removes the notice of a side.
func (p *Page) CloseAlarm(s *player.Side) { p.alarms[s.Number].age = player.NoticeLong }

// HoldAlarm keeps the notice of a side open while the pointer is on it.
func (p *Page) HoldAlarm(s *player.Side, on bool) { p.alarms[s.Number].held = on }

// fadeNotices lets real time pass for all notices.
func (p *Page) fadeNotices(real consensus.Duration) {
	p.Player.Fade(real)
	for i := range p.alarms {
		if a := &p.alarms[i]; a.isFading() {
			a.age += real
			p.Player.Changed = p.Player.Changed || a.age >= player.NoticeLong
		}
	}
}

func (a *alarm) isFading() bool { return a.event > 0 && !a.held && a.age < player.NoticeLong }

// HasFadingNotices reports whether a notice will disappear by itself.
func (p *Page) HasFadingNotices() bool {
	return p.Player.Fades() || p.alarms[0].isFading() || p.alarms[1].isFading()
}
