package components

import (
	"slices"

	"parley/live/frame"
	"parley/web/app/figure"
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Transport is the bar that controls time: play, step, scrub and speed.
type Transport struct {
	*workspace.Workspace
	PlayLabel, PlayHint, PlayIcon string
	TimeText                      string
	Speed                         playback.Speed
	SpeedHint                     string
	SpeedDisabled, StepOnDisabled bool
	ToEndHint                     string // of the button that jumps to the latest moment
	AtEnd                         bool   // the cursor follows the latest moment
	PaceLabel, PaceHint           string // how fast a figure plays, "" for none
}

// speedDefault is for the template.
const speedDefault = playback.SpeedDefault

// Speeds returns the choices of the speed list, slowest first. Keys and rooms can set a speed between the usual
// ones, which is then listed too.
func (c *Transport) Speeds() []playback.Speed {
	list := []playback.Speed{2, 4, 6, 8, 10, 12, 16, c.Speed} // 1/300, 1/100, 1/30, 1/10, 1/3, 1 and 10
	slices.Sort(list)
	return slices.Compact(list)
}

func newTransport(w *workspace.Workspace) Transport {
	c := Transport{
		Workspace: w, PlayLabel: texts.Get("time.play"), PlayHint: texts.Get("time.play.says"), PlayIcon: "i-play",
		TimeText: wording.Clock(&w.Side().Run, w.Player.T()),
		Speed:    w.Player.Speed, SpeedHint: texts.Get("time.speed.says"),
		AtEnd:     w.Playback.IsLive() && w.Player.Phase() == player.Running && w.Side().Head.State == frame.Running,
		ToEndHint: texts.Get("time.live.says"),
	}

	if w.Traits().HasPaceButton {
		c.PaceLabel = figure.SpeedLabel(w)
		c.PaceHint = texts.Get("time.pace.now", "speed", c.PaceLabel)
	}
	if w.Player.IsPlaying() {
		c.PlayLabel = texts.Get("time.pause")
		c.PlayHint = texts.Get("time.pause.says")
		c.PlayIcon = "i-pause"
	} else if w.IsAtEndOfLink() {
		c.PlayLabel = texts.Get("time.replay")
		c.PlayHint = texts.Get("time.replay.says")
		c.PlayIcon = "i-replay"
	} else if f, ok := w.Mode.(*figure.Figure); ok && f.WaitsAtCaption() {
		c.PlayLabel = texts.Get("learn.on")
		c.PlayHint = texts.Get("time.continue.says")
	}
	return c
}

// adaptToRoom adapts the bar to a live room. While a member follows the room, play and speed apply to everybody. While they
// look at the past, play and speed apply to them alone.
func (c *Transport) adaptToRoom(p *player.Player, r *live.Room) {
	c.AtEnd = r.IsLive() && p.Phase() == player.Running
	followsRoom := r.IsLive() && r.HasStatus()
	if followsRoom {
		c.Speed = playback.SpeedOf(r.Status.Pace)
	}

	if r.IsPersonal() && r.IsConnected() { // the playground's hints apply
		return
	}
	c.ToEndHint = texts.Get("room.live-says")
	c.PlayHint = roomPlayHint(p, r)
	if !followsRoom {
		return
	}

	c.SpeedHint = texts.Get("room.speed-all")
	if why := r.WhyOwnersOnly(); why != "" {
		c.SpeedDisabled, c.SpeedHint = true, why
		c.StepOnDisabled = true
	}
}

// roomPlayHint returns the tooltip of the play button in a live room.
func roomPlayHint(p *player.Player, r *live.Room) string {
	why := r.WhyCannotPlay()
	switch playing := r.Status.State == frame.Playing; {
	case !r.IsLive() && p.IsPlaying():
		return texts.Get("room.pause-own")
	case !r.IsLive():
		return texts.Get("room.play-own")
	case why == "" && playing:
		return texts.Get("room.pause-all")
	case why == "":
		return texts.Get("room.play-all")
	case playing:
		return texts.Get("room.freeze-own")
	}
	return why
}
