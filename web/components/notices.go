package components

import (
	"cmp"

	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
)

// Notices are the messages that appear over the scene.
type Notices struct{ All []Notice }

// Notice is a message over the scene. If it has a button, Label is its text and Do is its action.
type Notice struct {
	Kind, Role, Text, Label string
	CanClose                bool // if false, the notice stays as long as its cause does
	Do, Close               func()
	Hold                    func(on bool)
}

func newNotices(p *page.Page) (list []Notice) {
	switch {
	case p.Player.Phase == player.Lost:
		list = append(list, Notice{
			Kind: "lost", Role: "alert", Text: texts.Join(texts.Get("lost."+p.LossReason), texts.Get("lost.kept")),
			Label: texts.Get("lost.again"), Do: p.StartAgain,
		})
	case p.Reading.Waiting:
		list = append(list, Notice{Kind: "note", Role: "status", Text: readingState(false, p.Reading.Percent), CanClose: true, Close: p.StopReading})
	case p.Player.WaitsForWorker(), p.Player.Phase == player.Opening && p.Player.Sides[0].IsLoading():
		list = append(list, Notice{Kind: "note", Role: "status", Text: texts.Get("notice.coming")})
	case p.Player.Phase == player.Opening && p.Player.Goal != nil && p.Player.Goal.Frontier > 0:
		list = append(list, Notice{Kind: "note", Role: "status", Text: texts.Get("notice.restoring")})
	}
	for _, s := range p.Player.Sides {
		if !s.HasRun() {
			continue
		}
		if violation, ok := p.Alarm(s); ok {
			jump := ""
			if s.Cursor.T != violation.T {
				jump = texts.Get("notice.jump")
			}
			text := texts.Get("notice.violation", "name", violation.Name, "text", violation.Text, "time", s.Run.FormatTime(violation.T))
			list = append(list, Notice{
				Kind: "violation", Role: "alert",
				Text:  p.Player.WithSideTitle(s, cmp.Or(violation.Trap.Sentence, text)),
				Label: jump, Do: func() { p.JumpToEvent(s.Number, violation.Event) },
				CanClose: true, Close: func() { p.CloseAlarm(s) }, Hold: func(on bool) { p.HoldAlarm(s, on) },
			})
		}
	}
	if cure, ok := p.Cure(); ok {
		list = append(list, Notice{
			Kind: "cure", Role: "status", Text: cure.Text, Label: cure.Label, Do: func() { p.ApplyCure(cure) },
			CanClose: true, Close: func() { p.DeclineCure(cure) },
		})
	}
	for i, n := range p.Player.List {
		list = append(list, Notice{
			Kind: [...]string{"note", "fork", "wrong"}[n.Kind], Role: "status", Text: n.Text,
			Label: n.Label, Do: n.Do, CanClose: true, Close: func() { p.Player.Dismiss(i) }, Hold: func(on bool) { p.Player.Hold(i, on) },
		})
	}
	return list
}

// SetHovered keeps the notice open while the pointer is on it.
func (n Notice) SetHovered(on bool) {
	if n.Hold != nil {
		n.Hold(on)
	}
}
