package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/page"
	"parley/web/texts"
)

// traitorLies are the traitor's choices for each other node.
var traitorLies = []consensus.Lie{consensus.Honest, consensus.TwoFaced, consensus.Silent}

// adaptToGame shows the current stage of the game "Who is it?". The teacher's card explains what to do, and for how long.
func (c *Screen) adaptToGame(p *page.Page, r *live.Room) {
	game, part, card := r.Status.Game, r.Role(), &c.Card
	stage := "turn" // as in the keys of texts
	switch game {
	case frame.GameLobby:
		stage = "lobby"
	case frame.GameTraitorChosen:
		stage = "dealt"
	case frame.GameVote:
		stage = "vote"
	case frame.GameOver:
		stage = "over"
	}
	turn := game.Turn()
	args := []string{
		"n", strconv.Itoa(turn), "all", strconv.Itoa(frame.GameTurns), "next", strconv.Itoa(turn + 1), "node", r.MyNode().String(),
	}
	addText := func(key string) {
		card.addParagraph(texts.Get("game."+key, args...))
	}
	card.Title, card.ContentKey = texts.Get("game."+stage, args...), "game "+strconv.Itoa(int(game))
	if game.IsSecret() {
		c.Top.Headline, c.Mine.EmptyInboxText, c.Mine.Description = texts.Get("game.headline"), "", ""
	}
	c.Mine.Shown = part == live.RoleNode && game.IsSecret()
	if !r.IsWall {
		card.CanGoBack, card.BackLabel = !game.IsSecret(), texts.Get("game.play-back")
	}
	if part == live.RoleTeacher {
		card.enableNext(texts.Get("game."+stage+".on", args...))
		if turn == frame.GameTurns {
			card.NextLabel = texts.Get("game.last-turn.on")
		}
	}
	switch {
	case game == frame.GameLobby && r.IsWall:
		card.addJoinAddress(p, r)
	case game == frame.GameLobby:
		addText("rules")
	case game == frame.GameOver || game == frame.GameVote:
		if q := r.ShownQuestion(); q != nil {
			card.showRoomQuestion(p, r, q)
			if !q.Open {
				args = append(args, "traitor", r.NodeWithMemberName(consensus.NodeID(q.Right)))
				addText(gameResultKey(q))
				addText("proof")
			}
		}
	case part != live.RoleNode:
		addText(stage + ".all")
	case r.Questions.IsTraitor:
		addText("traitor")
		card.addLieSettings(p, r)
	default:
		addText(stage + ".honest")
	}
	if part == live.RoleNode && turn > 0 {
		card.addReceivedTable(p, r)
	} else if part == live.RoleTeacher {
		addText(stage + ".lead")
	}
}

// gameResultKey returns the key of the text that names the winner. The class wins if the traitor has got more votes
// than anybody else.
func gameResultKey(q *frame.Question) string {
	var votes [256]int // by frame.Choice
	for _, g := range q.Given {
		votes[g.Choice]++
	}
	traitorVotes := votes[q.Right]
	votes[q.Right] = 0
	if traitorVotes > slices.Max(votes[:]) {
		return "caught"
	}
	return "escaped"
}

// addReceivedTable shows the proposal and the vote that the member's node has received from each node in this turn.
func (c *Card) addReceivedTable(p *page.Page, r *live.Room) {
	s := p.Side()
	c.Table = [][3]string{{texts.Get("game.from"), texts.Get("game.proposes"), texts.Get("game.votes")}}
	for i, received := range s.Run.ReceivedValues(s.Cursor, r.MyNode()) {
		c.Table = append(c.Table, [3]string{r.NodeWithMemberName(consensus.NodeID(i + 1)), received[0], received[1]})
	}
}

// addLieSettings lets the traitor choose what to tell each other node.
func (c *Card) addLieSettings(p *page.Page, r *live.Room) {
	lies := p.Side().Node(r.MyNode()).Lies
	for i := range r.Status.Seats {
		to := consensus.NodeID(i + 1)
		if to == r.MyNode() {
			continue
		}
		s := Setting{Name: to.String(), Label: r.NodeWithMemberName(to), Set: func(name string) {
			r.SetLie(consensus.Lie(slices.Index(consensus.LieNames[:], name)), to)
		}}
		for _, lie := range traitorLies {
			s.Choices = append(s.Choices, Choice{lie.String(), texts.Get("game.tell." + lie.String()), lies.To(to) == lie})
		}
		c.LieSettings = append(c.LieSettings, s)
	}
}
