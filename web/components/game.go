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

// adaptToGame shows the present stage of the game "Who is it?". The teacher's card says what to do, and for how long.
func (c *Screen) adaptToGame(p *page.Page, r *live.Room) {
	game, part, card := r.Now.Game, r.Part(), &c.Card
	stage := "turn"
	switch game {
	case frame.GameLobby:
		stage = "lobby"
	case frame.GameDealt:
		stage = "dealt"
	case frame.GameVote:
		stage = "vote"
	case frame.GameOver:
		stage = "over"
	}
	turn := game.Turn()
	args := []string{"n", strconv.Itoa(turn), "all", strconv.Itoa(frame.GameTurns), "next", strconv.Itoa(turn + 1), "node", r.Seat().String()}
	say := func(key string) {
		card.addParagraph(texts.Get("game."+key, args...))
	}
	card.Title, card.ContentKey = texts.Get("game."+stage, args...), "game "+strconv.Itoa(int(game))
	if game.Secret() {
		c.Top.Headline, c.Mine.NoMail, c.Mine.Description = texts.Get("game.headline"), "", ""
	}
	c.Mine.Shown = part == live.IsNode && game.Secret()
	if !r.Wall {
		card.CanGoBack, card.BackLabel = !game.Secret(), texts.Get("game.play-back")
	}
	if part == live.Leads {
		card.HidesNext, card.CanGoNext, card.NextLabel = false, true, texts.Get("game."+stage+".on", args...)
		if turn == frame.GameTurns {
			card.NextLabel = texts.Get("game.last-turn.on")
		}
	}
	switch {
	case game == frame.GameLobby && r.Wall:
		card.addJoinAddress(p, r)
	case game == frame.GameLobby:
		say("rules")
	case game == frame.GameOver || game == frame.GameVote:
		if q := r.Question(); q != nil {
			card.showRoomQuestion(p, r, q)
			if !q.Open {
				args = append(args, "traitor", r.NodeAndWho(consensus.NodeID(q.Right)))
				say(gameResult(q))
				say("proof")
			}
		}
	case part != live.IsNode:
		say(stage + ".all")
	case r.Questions.Traitor:
		say("traitor")
		card.addLieSettings(p, r)
	default:
		say(stage + ".honest")
	}
	if part == live.IsNode && turn > 0 {
		card.addHeardTable(p, r)
	} else if part == live.Leads {
		say(stage + ".lead")
	}
}

// gameResult returns the key of the sentence that says who has won. The class wins if the traitor has got more votes
// than anybody else.
func gameResult(q *frame.Question) string {
	var votes [256]int // by frame.Choice
	for _, g := range q.Given {
		votes[g.Choice]++
	}
	right := votes[q.Right]
	votes[q.Right] = 0
	if right > slices.Max(votes[:]) {
		return "caught"
	}
	return "escaped"
}

// addHeardTable shows what the member's node has heard from each node in this turn.
func (c *Card) addHeardTable(p *page.Page, r *live.Room) {
	s := p.Side()
	c.Table = [][3]string{{texts.Get("game.from"), texts.Get("game.proposes"), texts.Get("game.votes")}}
	for i, said := range s.Run.Heard(s.Cursor, r.Seat()) {
		c.Table = append(c.Table, [3]string{r.NodeAndWho(consensus.NodeID(i + 1)), said[0], said[1]})
	}
}

// addLieSettings lets the traitor choose what to tell each other node.
func (c *Card) addLieSettings(p *page.Page, r *live.Room) {
	lies := p.Side().Node(r.Seat()).Lies
	for i := range r.Now.Seats {
		to := consensus.NodeID(i + 1)
		if to == r.Seat() {
			continue
		}
		s := Setting{Name: to.String(), Label: r.NodeAndWho(to), Set: func(name string) {
			r.Betray(consensus.Lie(slices.Index(consensus.LieNames[:], name)), to)
		}}
		for _, lie := range traitorLies {
			s.Choices = append(s.Choices, Choice{lie.String(), texts.Get("game.tell." + lie.String()), lies.To(to) == lie})
		}
		c.Settings = append(c.Settings, s)
	}
}
