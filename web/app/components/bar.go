package components

import (
	"strconv"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/components/dialogs"
	"parley/web/app/components/widget"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Bar is the strip with the state of a live room.
type Bar struct {
	*page.Page
	Shown                    bool
	State                    string // "live", "wait", "lost" or "closed"
	StatusText               string
	OwnNodesLabel            string
	RefusalText, RefusalHint string // the latest refusal by one of this member's nodes
	RefusalEvent             int
	LatestAction             string
	Buttons                  []widget.Button
	Seats                    []dialogs.SeatRow
}

// adaptToRoom adapts the screen to a live room, and adds the strip.
func (c *Screen) adaptToRoom(p *page.Page, r *live.Room) {
	c.Top.CanOpenRoom = true
	if !r.IsPersonal() {
		c.Top.RoomHint = texts.Get("room.button.inside")
	}
	if r.HasStatus() && r.Status.State == frame.Lobby && p.Side().HasRun() {
		c.Top.Headline = lobbyHeadline(p, r, c.Acts.Title)
	}

	for i, seat := range r.Status.Seats {
		n := p.Side().Node(consensus.NodeID(i + 1))
		isUp := n != nil && n.Up
		hasStandIn := isUp && seat.State == frame.SeatAway && r.IsLive()
		if hasStandIn && !c.Acts.IsAuthorCaption && !p.Delivery.IsManual() {
			c.Acts.Caption = texts.Get("room.stands-in", "node", n.ID.String())
		}
	}

	if id := r.MissingNode(); id != consensus.None {
		c.Top.Headline = texts.Get("room.tabs.no-node", "node", id.String())
	}
	if r.Role() != live.RoleNone && !c.Acts.IsAuthorCaption { // the card says what to do
		c.Acts.Caption = ""
	}

	c.restrictActions(p, r)
	if text := p.Classroom.LessonStatus(); text != "" && r.Role() == live.RoleNone { // otherwise the card shows it
		c.Acts.Caption, c.Acts.HasCaptions, c.Acts.IsAuthorCaption = text, true, true
	}
	if r.Status.Restarted && r.Status.State == frame.Lobby && !r.Role().AnswersQuestions() { // otherwise the card shows it
		c.Acts.Caption = texts.Get("play.lobby.restarted")
		c.Acts.HasCaptions, c.Acts.IsAuthorCaption = true, true
	}

	c.Transport.adaptToRoom(p.Player, r)
	if r.HasStatus() {
		c.Bar = newBar(p, r)
	}
}

func lobbyHeadline(p *page.Page, r *live.Room, runTitle string) string {
	key := "room.headline"
	if runTitle != "" {
		key = "room.headline-titled"
	}
	return texts.Get(key, "title", runTitle, "algorithm", p.Side().Title(), "n", strconv.Itoa(len(r.Status.Seats)))
}

// restrictActions disables what this member may not do now. The caption explains why, or what an action would cause.
func (c *Screen) restrictActions(p *page.Page, r *live.Room) {
	switch why := r.WhyCannotAct(); {
	case p.Player.Phase() != player.Running: // there is nothing to act on
	case !r.IsLive() && r.IsPersonal(): // as in the playground
	case !r.IsLive():
		c.Acts.Caption = texts.Get("room.fork-hint")
	case why != "":
		c.Acts = Acts{
			Page: p, CannotAct: true, Caption: why, RequestHint: why, ReadHint: why, DuelHint: why, CrashHint: why, SplitHint: why,
			RequestLabel: c.Acts.RequestLabel, DuelLabel: c.Acts.DuelLabel, CrashLabel: c.Acts.CrashLabel,
			RequestShortLabel: c.Acts.RequestShortLabel, DuelShortLabel: c.Acts.DuelShortLabel,
			HidesClusterFaults: c.Acts.HidesClusterFaults,
		}
		c.Popover.disableAll(why)
	case p.Traits().HidesClusterFaults:
		c.Popover.restrictToRights(p, r)
	}
}

func newBar(p *page.Page, r *live.Room) Bar {
	c := Bar{Page: p, Shown: true, State: barState(r), StatusText: r.StatusText(), LatestAction: r.LastActionText}
	if !r.IsPersonal() {
		c.OwnNodesLabel = texts.Get("room.you-watch")
		for i := range r.Status.Seats {
			c.Seats = append(c.Seats, dialogs.NewSeatRow(r, i))
		}
	}

	if ownNodes := r.NodesOf(r.MyNumber); ownNodes.Len() > 0 {
		c.OwnNodesLabel = texts.Get("room.you-are", "nodes", view.ListNodes(texts.Page(), ownNodes))
		c.fillRefusal(p.Side(), ownNodes)
	}

	lacksTransport := r.Role() == live.RoleNode && p.Viewpoint() != consensus.None
	if lacksTransport && r.IsPersonal() && r.IsConnected() && r.Status.State == frame.Paused {
		c.StatusText = texts.Get("room.tabs.paused")
		for _, m := range p.Side().State().Messages { // the node cannot see it coming, so the click would seem to be lost
			if m.From.IsClient() && m.To == p.Viewpoint() {
				c.StatusText = texts.Get("room.tabs.paused.request", "node", m.To.String())
			}
		}
	}

	if r.WhyCannotPlay() == "" && r.IsLive() && (!r.IsPersonal() || lacksTransport) {
		c.Buttons = dialogs.PlayButtons(r)
	}
	if text := r.KnocksText(); text != "" && !p.Classroom.Dialog.Open {
		c.Buttons = append(c.Buttons, widget.Button{Name: "knocks", Label: text, Class: "main", Do: p.Classroom.Dialog.Toggle})
	}
	if r.Role() == live.RoleNone && r.NodesCrashWithTab() {
		c.Buttons = append(c.Buttons, dialogs.NodeTabButtons(p, r)...)
	}
	if r.IsPersonal() {
		c.Buttons = append(c.Buttons, dialogs.BringBackButton(p))
	}
	if _, label := p.Classroom.NextInCourse(); label != "" && r.IsOwner() && r.Role() != live.RoleTeacher { // a teacher's card has this button
		c.Buttons = append(c.Buttons, widget.Button{Name: "next-run", Label: label, Class: "main", Do: p.Classroom.StartNextRun})
	}

	return c
}

// barState returns the value of Bar.State.
func barState(r *live.Room) string {
	switch {
	case r.Connection.State == frame.Closed:
		return "closed"
	case r.Connection.State != frame.Connected:
		return "lost"
	case r.Status.State != frame.Playing || !r.IsLive():
		return "wait"
	}
	return "live"
}

// fillRefusal fills in the latest refusal by one of the nodes, if there is one.
func (c *Bar) fillRefusal(s *player.Side, nodes consensus.NodeSet) {
	line, ok := narrate.LastRefusal(&s.Run, s.Cursor, nodes)
	if !ok || !s.HasRun() {
		return
	}
	c.RefusalEvent = line.Event
	c.RefusalText = texts.Get("room.refused", "text", line.Text)
	c.RefusalHint = texts.Get("why.jump")
	if line.Rule != 0 {
		c.RefusalHint = texts.Get("why.rule", "says", wording.RuleDescription(&s.Run, line.Rule), "source", line.Source)
	}
}

// SeatStatuses returns the labels of the nodes in a live room: who runs each node, and whether their tab is connected. It
// returns nil outside a room.
func SeatStatuses(p *page.Page) []cluster.SeatStatus {
	r := p.Classroom.Room()
	if r == nil || !r.HasStatus() {
		return nil
	}
	marks := make([]cluster.SeatStatus, len(r.Status.Seats))
	for i, s := range r.Status.Seats {
		mark := &marks[i]
		mark.IsLocal = s.Member == r.MyNumber
		if s.Member != 0 {
			mark.PersonName = r.NameOrYou(s.Member)
		}
		if r.IsLive() && s.State == frame.SeatAway {
			mark.AwayLabel = texts.Get("room.mark-away")
		}
		if r.IsLive() && s.State == frame.SeatGone {
			mark.GoneLabel = texts.Get("room.mark-gone")
			if r.IsPersonal() {
				mark.PersonName = "" // it is only "Tab"
			}
		}
	}
	return marks
}
