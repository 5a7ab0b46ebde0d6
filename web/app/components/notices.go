package components

import (
	"cmp"
	"strconv"

	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Notices are the messages that appear over the scene.
type Notices struct{ All []Notice }

// Notice is a message over the scene. If it has a button, ButtonLabel is its text and Do is its action.
type Notice struct {
	Kind, AriaRole, Text, ButtonLabel string
	CanClose                          bool // if false, the notice stays as long as its cause does
	IsOver                            bool // its trouble has ended, so it is not red
	Do, Close                         func()
	Percent                           string        // how much of a computation is done; "" hides the progress bar
	AskWhatIf                         func()        // opens the table of replays; nil hides that button
	KeepOpen                          func(on bool) // stops or resumes the fading of the notice; may be nil
}

// shownText keeps the times of an incident on one line with their units. Other notices may quote a script, which people copy.
func (n Notice) shownText() string {
	if n.Kind == "incident" {
		return wording.BindUnits(n.Text)
	}
	return n.Text
}

// noticeKindNames holds the value of Notice.Kind for each kind of player.Notice.
var noticeKindNames = [...]string{"note", "fork", "wrong"}

func newNotices(p *page.Page) (list []Notice) {
	if notice, ok := statusNotice(p); ok {
		list = append(list, notice)
	}
	list = append(list, coverageNotices(p)...)
	if text, retry := p.Classroom.LessonProblem(); retry != nil {
		list = append(list, Notice{Kind: "wrong", AriaRole: "alert", Text: text, ButtonLabel: texts.Get("room.no-lesson.again"), Do: retry})
	} else if text != "" {
		list = append(list, Notice{Kind: "wrong", AriaRole: "status", Text: text})
	}

	for _, warning := range p.Player.Unsaved.Warnings {
		list = append(list, Notice{
			Kind: "wrong", AriaRole: "alert", Text: warning, CanClose: true, Close: func() { p.Player.Unsaved.Dismiss(warning) },
		})
	}

	if o := p.Share.Origin(); o != nil && o.LinkInfo.Warning != "" && !p.Share.IsRunChanged() && !p.Traits().IsFigure {
		list = append(list, Notice{
			Kind: "wrong", AriaRole: "alert", Text: texts.Sentence(o.LinkInfo.Warning), CanClose: true, Close: func() { o.LinkInfo.Warning = "" },
		})
	}

	// On a phone, the overview takes the place of the title and the buttons below the cluster.
	if p.Narrow && p.Timeline.ShowsWholeRun() && p.Share.Title != "" {
		list = append(list, Notice{Kind: "title", AriaRole: "note", Text: texts.Say(p.Share.Title)})
	}

	hasIncident := false
	for _, s := range p.Player.Sides {
		if !s.HasRun() {
			continue
		}
		if notice, ok := incidentNotice(p, s); ok {
			list = append(list, notice)
			hasIncident = hasIncident || notice.Kind == "incident"
		}
	}

	// The table of replays has the same cure, and on a phone two notices would cover the picture.
	if cure, ok := p.Actions.SuggestedCure(); ok && p.Course.Practice() == nil && !hasIncident {
		list = append(list, Notice{
			Kind: "cure", AriaRole: "status", Text: cure.Text, ButtonLabel: cure.Label, Do: func() { p.Actions.ApplyCure(cure) },
			CanClose: true, Close: func() { p.Actions.DeclineCure(cure) },
		})
	}

	for i, n := range p.Player.List {
		list = append(list, Notice{
			Kind: noticeKindNames[n.Kind], AriaRole: "status", Text: n.Text,
			ButtonLabel: n.Label, Do: n.OnClick, CanClose: true, Close: func() { p.Player.Dismiss(i) },
			KeepOpen: func(on bool) { p.Player.SetHovered(i, on) },
		})
	}
	return list
}

// statusNotice returns the notice that is shown while the run is loading, or after its worker was lost.
func statusNotice(p *page.Page) (notice Notice, ok bool) {
	switch {
	case p.Player.Phase() == player.Lost:
		return Notice{
			Kind: "lost", AriaRole: "alert", Text: texts.Join(texts.Get("lost."+p.LossReason), texts.Get("lost.kept")),
			ButtonLabel: texts.Get("lost.again"), Do: p.StartAgain,
		}, true
	case p.Player.Phase() == player.Opening && p.Player.Goal() != nil && p.Player.Goal().Frontier > 0:
		return Notice{Kind: "note", AriaRole: "status", Text: texts.Get("notice.opening")}, true
	}
	return Notice{}, false
}

// coverageNotices say where the page's knowledge of a long run ends, and why. They come before any finding.
func coverageNotices(p *page.Page) (list []Notice) {
	if p.Player.IsComputing() {
		wanted := p.Player.WantedEnd()
		return []Notice{{
			Kind: "computing", AriaRole: "status", Text: texts.Get("notice.computing", "time", p.Side().Run.Setup.FormatEnd(wanted)),
			Percent:     strconv.Itoa(int(100 * p.Player.ComputedEnd() / wanted)),
			ButtonLabel: texts.Get("notice.computing.stop"), Do: p.Player.StopComputing,
		}}
	}

	if text := p.Uncomputed(); text != "" {
		list = append(list, Notice{
			Kind: "uncomputed", AriaRole: "note", Text: text, ButtonLabel: texts.Get("timeline.whole"), Do: p.Timeline.ShowWholeRun,
			CanClose: !p.Timeline.ShowsWholeRun(), Close: func() { p.CloseAlarm(p.Player.Sides[0]) },
		})
	}
	for _, s := range p.Player.Sides {
		if s.Run.Cutoff.Phrase != "" {
			list = append(list, Notice{Kind: "wrong", AriaRole: "status", Text: p.Player.WithSideTitle(s, texts.Sentence(s.Run.Cutoff.Phrase))})
		}
	}
	return list
}

// incidentNotice returns the notice about what went wrong on a side, or the offer to replay it with a new setting. They
// share one place, which the later one gets.
func incidentNotice(p *page.Page, s *player.Side) (notice Notice, ok bool) {
	violation, isAlarming := p.Alarm(s)
	incident, hasIncident := p.Reminder(s)
	// The headline reports a loss that the design allows. On a phone, saying it again would take a third of the picture.
	isBrief := p.Narrow && hasIncident && isAlarming && narrate.IsAllowedLoss(&s.Run, s.Cursor, violation)
	isSummedUp := hasIncident && p.Timeline.ShowsWholeRun() // an alarm would come and go with the cursor
	switch offer := p.Replay.Offer(); {
	case offer != nil && s == p.Side() && incident.T <= offer.At:
		return Notice{
			Kind: "replay", AriaRole: "status", Text: texts.Get("whatif.offer"),
			ButtonLabel: texts.Get("whatif.offer.do"), Do: p.WhatIf.TryOffer, CanClose: true, Close: p.Replay.DeclineOffer,
		}, true
	case isAlarming && !isBrief && !isSummedUp:
		notice = violationNotice(p, s, violation)
	case hasIncident:
		notice = Notice{
			Kind: "incident", AriaRole: "status", Text: p.Player.WithSideTitle(s, incident.Text),
			IsOver: incident.IsOver, CanClose: true, Close: func() { p.CloseAlarm(s) },
		}
		if incident.IsOngoing { // a screen reader would repeat a status whenever its length grows
			notice.AriaRole = "timer"
		}
		if p.OffersWholeRun(s) {
			notice.ButtonLabel, notice.Do = texts.Get("timeline.whole"), p.Timeline.ShowWholeRun
		}
	default:
		return forecastNotice(p, s)
	}
	if p.OffersWhatIf(s) {
		notice.AskWhatIf = func() { p.WhatIf.TryEachChange(s) }
	} else if traits := p.Traits(); traits.IsFigure && !traits.IsWatchOnly {
		notice.Text = texts.Join(notice.Text, texts.Get("whatif.in-playground"))
	}
	return notice, true
}

// forecastNotice tells of an incident that lies ahead, and leads to the overview of the whole run.
func forecastNotice(p *page.Page, s *player.Side) (notice Notice, ok bool) {
	text := p.Forecast(s)
	if text == "" {
		return notice, false
	}
	return Notice{
		Kind: "incident", AriaRole: "status", Text: p.Player.WithSideTitle(s, text),
		ButtonLabel: texts.Get("timeline.whole"), Do: p.Timeline.ShowWholeRun, CanClose: true, Close: func() { p.CloseAlarm(s) },
	}, true
}

// violationNotice reports a broken guarantee, and offers to jump to that moment.
func violationNotice(p *page.Page, s *player.Side, violation narrate.Violation) Notice {
	jumpLabel := ""
	if s.Cursor.T != violation.T {
		jumpLabel = texts.Get("notice.jump")
	}
	text := texts.Get("notice.violation", "name", violation.Name, "text", violation.Text, "time", wording.Clock(&s.Run, violation.T))
	text = texts.Join(text, narrate.UnreachableLogs(&s.Run, s.Run.CursorAfter(violation.Event)))
	return Notice{
		Kind: "violation", AriaRole: "alert",
		Text:        p.Player.WithSideTitle(s, cmp.Or(violation.Trap.Sentence, text)),
		ButtonLabel: jumpLabel, Do: func() { p.Playback.JumpToEvent(s.Number, violation.Event) },
		CanClose: true, Close: func() { p.CloseAlarm(s) }, KeepOpen: func(on bool) { p.SetAlarmHovered(s, on) },
	}
}

// SetHovered keeps the notice open while the pointer is on it.
func (n Notice) SetHovered(on bool) {
	if n.KeepOpen != nil {
		n.KeepOpen(on)
	}
}
