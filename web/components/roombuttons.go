package components

import (
	"strconv"

	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/page"
	"parley/web/texts"
)

// roomButton returns a button whose label is room.NAME and whose explanation is room.NAME.says.
func roomButton(name, class string, do func(), args ...string) Button {
	return Button{Name: name, Label: texts.Get("room."+name, args...), Description: texts.Or("room."+name+".says", "", args...), Class: class, Do: do}
}

// playButtons returns the buttons that start, pause and step the room's run.
func playButtons(r *live.Room) []Button {
	switch r.Now.State {
	case frame.Lobby:
		return []Button{{Name: "start", Label: texts.Count("room.start", r.PresentCount()), Description: texts.Get("room.start.says"), Class: "main", Do: func() { r.SetPlaying(true) }}}
	case frame.Playing:
		if r.Questions.Left > 0 {
			return []Button{roomButton("go-on", "main", func() { r.SetPlaying(true) }, "n", strconv.Itoa(r.SecondsLeft()))}
		}
		return []Button{roomButton("pause", "", func() { r.SetPlaying(false) }), roomButton("step", "", func() { stepRoom(r) })}
	case frame.Paused:
		return []Button{roomButton("play", "main", func() { r.SetPlaying(true) }), roomButton("step", "", func() { stepRoom(r) })}
	}
	return nil
}

// stepRoom advances the room's run by one step, for everybody.
func stepRoom(r *live.Room) { r.SendRequest(frame.Conduct{Verb: frame.Step}) }

// confirmedButton returns a button that has to be pressed twice. key distinguishes buttons with the same name.
func confirmedButton(p *page.Page, name, key string, do func(), args ...string) Button {
	if p.Rooms.Confirming != key {
		return roomButton(name, "", func() { p.Rooms.Confirming = key }, args...)
	}
	button := roomButton("sure-"+name, "danger", func() {
		p.Rooms.Confirming = ""
		do()
	}, args...)
	button.Name = name
	return button
}
