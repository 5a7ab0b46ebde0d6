package components

import (
	"strconv"

	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Transport is the bar that controls time: play, step, scrub and speed.
type Transport struct {
	*page.Page
	Play, PlayHint, Icon string
	Now                  string
	Speed                view.Speed
	SpeedText            string
	SpeedOff             bool
	AtEnd                bool   // the cursor follows the latest moment
	ToEnd, AtEndHint     string // the label and the tooltip of the button that jumps to the latest moment
	Curve                string // explains the curve of futures; "": there is none
	Seed                 string // "" in a live room
	Pace, PaceHint       string // how fast a figure plays, "" for none
}

// The default and the maximum of the slider for the speed.
const speedDefault, speedMax = int(view.SpeedDefault), int(view.SpeedMax)

// Slide sets the speed from its slider.
func (c *Transport) Slide(value string) {
	if speed, err := strconv.Atoi(value); err == nil {
		c.SetSpeed(view.Speed(speed))
	}
}

// AskNewRun opens the panel that starts a new run.
func (c *Transport) AskNewRun() { c.OpenPopover(page.PopoverNew) }

func newTransport(p *page.Page) Transport {
	c := Transport{
		Page: p, Play: texts.Get("time.play"), PlayHint: texts.Get("time.play.says"), Icon: "i-play", Now: p.Side().Run.FormatTime(p.Player.T()),
		Speed: p.Player.Speed, SpeedText: texts.Get("time.speed.says"),
		AtEnd: p.Live() && p.Player.Phase == player.Running && p.Side().Head.State == frame.Going,
		ToEnd: texts.Get("time.live"), AtEndHint: texts.Get("time.live.says"),
	}
	if s := p.Side(); s.Traced && !s.Run.Source.Growing {
		c.ToEnd, c.AtEndHint = texts.Get("time.end"), texts.Get("time.end.says")
	}
	if f := p.Figure(); f != nil {
		c.Pace = f.Pace()
		c.PaceHint = texts.Get("time.pace.now", "speed", c.Pace)
	}
	if p.Side().HasRun() && p.Traits().Own && !p.Side().Traced {
		c.Seed = texts.Get("time.seed", "seed", seedText(p))
	}
	if len(p.Futures.RiskPoints()) > 0 {
		decisive, _ := p.Futures.DecisiveMoment()
		c.Curve = texts.Join(texts.Get("futures.curve"), decisive)
	}
	if p.Player.Playing {
		c.Play, c.PlayHint, c.Icon = texts.Get("time.pause"), texts.Get("time.pause.says"), "i-pause"
	}
	return c
}

// adaptToRoom adapts the bar to a live room. While a member follows the room, play and speed apply to everybody. While they
// look at the past, play and speed apply to them alone.
func (c *Transport) adaptToRoom(r *live.Room) {
	c.AtEnd = !r.LooksBack && r.Phase == player.Running
	c.AtEndHint = texts.Get("room.live-says")
	why := r.WhyCannotPlay()
	switch playing := r.Now.State == frame.Playing; {
	case r.LooksBack && r.Playing:
		c.PlayHint = texts.Get("room.pause-own")
	case r.LooksBack:
		c.PlayHint = texts.Get("room.play-own")
	case why == "" && playing:
		c.PlayHint = texts.Get("room.pause-all")
	case why == "":
		c.PlayHint = texts.Get("room.play-all")
	case playing:
		c.PlayHint = texts.Get("room.freeze-own")
	default:
		c.PlayHint = why
	}
	if r.LooksBack || !r.Synced {
		return
	}
	c.Speed, c.SpeedText = view.SpeedOf(r.Now.Pace), texts.Get("room.speed-all")
	if why := r.WhyOwnersOnly(); why != "" {
		c.SpeedOff, c.SpeedText = true, why
	}
}
