package dialogs

import (
	"strconv"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/components/widget"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/texts"
)

// roomButton returns a button whose label is the text room.NAME and whose explanation is the text room.NAME.says.
func roomButton(name, class string, do func(), args ...string) widget.Button {
	return widget.Button{
		Name: name, Label: texts.Get("room."+name, args...), Description: texts.Or("room."+name+".says", "", args...),
		Class: class, Do: do,
	}
}

// PlayButtons returns the buttons that start, pause and step the room's run.
func PlayButtons(r *live.Room) []widget.Button {
	play := func() { r.SetPlaying(true) }
	pause := func() { r.SetPlaying(false) }
	step := func() { r.SendRequest(frame.Conduct{Verb: frame.Step}) }
	switch r.Status.State {
	case frame.Lobby:
		return []widget.Button{{
			Name: "start", Label: texts.Count("room.start", r.PresentCount()), Description: texts.Get("room.start.says"),
			Class: "main", Do: play,
		}}
	case frame.Playing:
		if r.Questions.MillisLeft > 0 {
			return []widget.Button{roomButton("pause", "", pause), roomButton("go-on", "main", play, "n", strconv.Itoa(r.SecondsLeft()))}
		}
		if r.WaitsForLesson() {
			return []widget.Button{roomButton("pause", "", pause), roomButton("read-on", "main", r.EndReading)}
		}
		return []widget.Button{roomButton("pause", "", pause), roomButton("step", "", step)}
	case frame.Paused:
		return []widget.Button{roomButton("play", "main", play), roomButton("step", "", step)}
	}
	return nil
}

// NodeTabButtons returns the button that opens a node in a new tab, if there is a node for it.
func NodeTabButtons(p *page.Page, r *live.Room) []widget.Button {
	if r.NodeForNewTab(consensus.None) == consensus.None || !r.IsConnected() {
		return nil
	}
	return []widget.Button{roomButton("node-tab", "", p.Classroom.Dialog.OpenNodeTab)}
}

// BringBackButton returns the button that continues the run of a personal room in the playground.
func BringBackButton(p *page.Page) widget.Button {
	return roomButton("bring-back", "", p.Classroom.LeaveRoom)
}

// confirmingButton returns a button that has to be pressed twice. id distinguishes buttons with the same name.
func confirmingButton(p *page.Page, name, id string, do func(), args ...string) widget.Button {
	if p.Classroom.Dialog.ConfirmKey != id {
		return roomButton(name, "", func() { p.Classroom.Dialog.ConfirmKey = id }, args...)
	}
	button := roomButton("sure-"+name, "danger", func() {
		p.Classroom.Dialog.ConfirmKey = ""
		do()
	}, args...)
	button.Name = name
	return button
}
