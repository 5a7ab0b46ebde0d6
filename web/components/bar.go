package components

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/page"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/texts"
	"parley/web/view"
)

// Bar is the strip with the state of a live room.
type Bar struct {
	*page.Page
	Shown                bool
	State                string // "live", "wait", "lost" or "closed"
	Status               string // the state as a sentence
	Mine                 string // says which nodes this member runs
	Refused, RefusedHint string // the latest refusal by one of these nodes, and its tooltip
	RefusedAt            int    // the event of that refusal
	News                 string // the latest action in the room
	Acts                 []Button
	Seats                []SeatRow
}

// adaptToRoom adapts the screen to a live room, and adds the strip.
func (c *Screen) adaptToRoom(p *page.Page, r *live.Room) {
	c.Top.CanRoom, c.Top.RoomHint = true, texts.Get("room.button.inside")
	if r.Synced && r.Now.State == frame.Lobby && p.Side().HasRun() {
		key := "room.headline"
		if c.Acts.Title != "" {
			key = "room.headline-titled"
		}
		c.Top.Headline = texts.Get(key, "title", c.Acts.Title, "algorithm", p.Side().Title(), "n", strconv.Itoa(len(r.Now.Seats)))
	}
	switch why := r.WhyCannotAct(); {
	case r.Phase != player.Running:
	case r.LooksBack && r.Now.OwnEngines:
		c.Acts.Caption = texts.Get("room.no-fork")
	case r.LooksBack:
		c.Acts.Caption = texts.Get("room.fork-hint")
	case why != "":
		c.Acts = Acts{Page: p, Barred: true, Caption: why, Crash: c.Acts.Crash, CrashHint: why, SplitHint: why}
		c.Popover.disableAll(why)
	case !r.IsOwner() && r.Now.Rights < frame.MayAct:
		c.Acts.limit(p, r)
		c.Popover.limit(p, r)
	}
	if text := p.LessonStatus(); text != "" {
		c.Acts.Caption, c.Acts.HasCaptions, c.Acts.ByAuthor = text, true, true
	}
	c.Time.adaptToRoom(r)
	if r.Synced {
		c.Bar = newBar(p, r)
	}
}

func newBar(p *page.Page, r *live.Room) Bar {
	c := Bar{Page: p, Shown: true, Status: r.StatusText(), State: "live", News: r.News, Mine: texts.Get("room.you-watch")}
	switch {
	case r.Connection.State == frame.Closed:
		c.State = "closed"
	case r.Connection.State != frame.Connected:
		c.State = "lost"
	case r.Now.State != frame.Playing || r.LooksBack:
		c.State = "wait"
	}
	for i := range r.Now.Seats {
		c.Seats = append(c.Seats, seatRow(r, i))
	}
	if own := r.Seats(r.Me); own.Len() > 0 {
		s := p.Side()
		c.Mine = texts.Get("room.you-are", "nodes", view.Members(own))
		if line, ok := s.Run.Refusal(s.Cursor, own); ok && s.HasRun() {
			c.Refused = texts.Get("room.refused", "text", line.Text)
			c.RefusedHint, c.RefusedAt = texts.Get("why.jump"), line.Event
			if line.Rule != 0 {
				c.RefusedHint = texts.Get("why.rule", "says", s.Run.RuleDescription(line.Rule), "source", line.Source)
			}
		}
	}
	if r.WhyCannotPlay() == "" && !r.LooksBack {
		c.Acts = playButtons(r)
	}
	if id := r.Seat(); r.Now.OwnEngines && id != consensus.None && r.Now.Seats[id-1].File.Digest == 0 {
		c.Acts = append(c.Acts, roomButton("bring", "", p.ToggleOwn))
	}
	return c
}

// Marks returns the labels of the nodes in a live room: who runs each node, and whether their tab is connected. It
// returns nil outside a room.
func Marks(p *page.Page) []scene.Mark {
	r := p.Room()
	if r == nil || !r.Synced {
		return nil
	}
	marks := make([]scene.Mark, len(r.Now.Seats))
	for i, s := range r.Now.Seats {
		mark := &marks[i]
		mark.Own = s.Member == r.Me
		if s.Member != 0 {
			mark.Who = r.NameOrYou(s.Member)
		}
		if !r.LooksBack && s.State == frame.SeatAway {
			mark.Away = texts.Get("room.mark-away")
		}
		if !r.LooksBack && s.State == frame.SeatGone {
			mark.Gone = texts.Get("room.mark-gone")
		} else if !r.LooksBack && r.Now.OwnEngines && s.File.Digest == 0 {
			mark.Gone = texts.Get("room.mark-no-file")
		} else if r.Now.Game.Secret() { // without its events, the node looks as if it were down
			mark.Gone = texts.Get("game.secret")
		}
	}
	return marks
}
