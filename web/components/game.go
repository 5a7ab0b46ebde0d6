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
	game := r.Status.Game
	if game.IsSecret() { // these texts would describe a run that this tab sees only in part
		c.Top.Headline = texts.Get("game.headline")
		c.Mine.EmptyInboxText, c.Mine.Description = "", ""
	}
	c.Mine.Shown = r.Role() == live.RoleNode && game.IsSecret()
	c.Card.Title = gameText(r, gameStageKey(game))
	c.Card.ContentKey = "game " + strconv.Itoa(int(game))
	c.Card.fillGameButtons(r)
	c.Card.fillGameStage(p, r)
	if r.Role() == live.RoleNode && game.Turn() > 0 {
		c.Card.addReceivedTable(p, r)
	} else if r.Role() == live.RoleTeacher {
		c.Card.addParagraph(gameText(r, gameStageKey(game)+".lead"))
	}
}

// gameStageKey returns the name of a stage in the keys of texts.
func gameStageKey(game frame.Game) string {
	switch game {
	case frame.GameLobby:
		return "lobby"
	case frame.GameTraitorChosen:
		return "dealt"
	case frame.GameVote:
		return "vote"
	case frame.GameOver:
		return "over"
	}
	return "turn"
}

// gameText returns the text game.KEY. It fills in the placeholders for the turn and the member's node, and those in extraArgs.
func gameText(r *live.Room, key string, extraArgs ...string) string {
	turn := r.Status.Game.Turn()
	args := []string{
		"n", strconv.Itoa(turn), "all", strconv.Itoa(frame.GameTurns), "next", strconv.Itoa(turn + 1),
		"node", r.MyNode().String(),
	}
	return texts.Get("game."+key, append(args, extraArgs...)...)
}

// fillGameButtons offers the playback once the run is no longer secret, and lets the teacher begin the next stage.
func (c *Card) fillGameButtons(r *live.Room) {
	game := r.Status.Game
	if !r.IsProjector {
		c.CanGoBack, c.BackLabel = !game.IsSecret(), texts.Get("game.play-back")
	}
	if r.Role() == live.RoleTeacher {
		c.enableNext(gameText(r, gameStageKey(game)+".on"))
		if game.Turn() == frame.GameTurns {
			c.NextLabel = texts.Get("game.last-turn.on")
		}
	}
}

// fillGameStage fills in what this member has to know or to do at the current stage.
func (c *Card) fillGameStage(p *page.Page, r *live.Room) {
	switch game := r.Status.Game; {
	case game == frame.GameLobby && r.IsProjector:
		c.addJoinAddress(p, r)
	case game == frame.GameLobby:
		c.addParagraph(gameText(r, "rules"))
	case game == frame.GameOver || game == frame.GameVote:
		c.fillGameVote(p, r)
	case r.Role() != live.RoleNode:
		c.addParagraph(gameText(r, gameStageKey(game)+".all"))
	case r.Questions.IsTraitor:
		c.addParagraph(gameText(r, "traitor"))
		c.addLieSettings(p, r)
	default:
		c.addParagraph(gameText(r, gameStageKey(game)+".honest"))
	}
}

// fillGameVote asks who the traitor is. Once the vote is closed, it names the traitor and the winner.
func (c *Card) fillGameVote(p *page.Page, r *live.Room) {
	q := r.ShownQuestion()
	if q == nil {
		return
	}
	c.fillRoomQuestion(p, r, q)
	if !q.Open {
		traitor := r.NodeWithMemberName(consensus.NodeID(q.Right))
		c.addParagraph(gameText(r, gameResultKey(q), "traitor", traitor))
		c.addParagraph(gameText(r, "proof", "traitor", traitor))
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
