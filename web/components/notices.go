package components

import (
	"cmp"

	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
)

// Notices are the messages that appear over the scene.
type Notices struct{ All []Notice }

// Notice is a message over the scene. If it has a button, ButtonLabel is its text and Do is its action.
type Notice struct {
	Kind, AriaRole, Text, ButtonLabel string
	CanClose                          bool // if false, the notice stays as long as its cause does
	Do, Close                         func()
	KeepOpen                          func(on bool) // stops or resumes the fading of the notice; may be nil
}

func newNotices(p *page.Page) (list []Notice) {
	switch {
	case p.Player.Phase == player.Lost:
		list = append(list, Notice{
			Kind: "lost", AriaRole: "alert", Text: texts.Join(texts.Get("lost."+p.LossReason), texts.Get("lost.kept")),
			ButtonLabel: texts.Get("lost.again"), Do: p.StartAgain,
		})
	case p.TraceLoad.AwaitsPart:
		list = append(list, Notice{
			Kind: "note", AriaRole: "status", Text: readingPercentText(p.TraceLoad.PercentRead), CanClose: true, Close: p.StopReading,
		})
	case p.Player.WaitsForWorker(), p.Player.Phase == player.Opening && p.Player.Sides[0].IsLoading():
		list = append(list, Notice{Kind: "note", AriaRole: "status", Text: texts.Get("notice.coming")})
	case p.Player.Phase == player.Opening && p.Player.Goal != nil && p.Player.Goal.Frontier > 0:
		list = append(list, Notice{Kind: "note", AriaRole: "status", Text: texts.Get("notice.restoring")})
	}
	for _, s := range p.Player.Sides {
		if !s.HasRun() {
			continue
		}
		if violation, ok := p.Alarm(s); ok {
			jumpLabel := ""
			if s.Cursor.T != violation.T {
				jumpLabel = texts.Get("notice.jump")
			}
			text := texts.Get("notice.violation", "name", violation.Name, "text", violation.Text,
				"time", s.Run.FormatTime(violation.T))
			list = append(list, Notice{
				Kind: "violation", AriaRole: "alert",
				Text:        p.Player.WithSideTitle(s, cmp.Or(violation.Trap.Sentence, text)),
				ButtonLabel: jumpLabel, Do: func() { p.JumpToEvent(s.Number, violation.Event) },
				CanClose: true, Close: func() { p.CloseAlarm(s) }, KeepOpen: func(on bool) { p.SetAlarmHovered(s, on) },
			})
		}
	}
	if cure, ok := p.SuggestedCure(); ok {
		list = append(list, Notice{
			Kind: "cure", AriaRole: "status", Text: cure.Text, ButtonLabel: cure.Label, Do: func() { p.ApplyCure(cure) },
			CanClose: true, Close: func() { p.DeclineCure(cure) },
		})
	}
	for i, n := range p.Player.List {
		list = append(list, Notice{
			Kind: [...]string{"note", "fork", "wrong"}[n.Kind], AriaRole: "status", Text: n.Text,
			ButtonLabel: n.Label, Do: n.OnClick, CanClose: true, Close: func() { p.Player.Dismiss(i) },
			KeepOpen: func(on bool) { p.Player.SetHovered(i, on) },
		})
	}
	return list
}

// SetHovered keeps the notice open while the pointer is on it.
func (n Notice) SetHovered(on bool) {
	if n.KeepOpen != nil {
		n.KeepOpen(on)
	}
}
