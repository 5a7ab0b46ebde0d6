package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// adaptToClass shows the questions of a room. Members see their choices; the teacher and the wall see everybody's answers.
func (c *Screen) adaptToClass(p *page.Page, r *live.Room) {
	part := r.Part()
	if part == live.NoPart || !p.Side().HasRun() || r.Phase != player.Running {
		return
	}
	c.Part = string(part)
	c.Quiz = part != live.Leads || p.Narrow // the card has the layout of the quiz
	c.Card = Card{Page: p, Open: true, Heading: texts.Get("learn.title"), HidesNext: true}
	card := &c.Card
	switch part {
	case live.IsWall:
		c.WallLogs = p.ShowsLogs()
		card.Title = c.Top.Headline
		card.CanGoBack, card.BackLabel = true, texts.Get("play.wall-end")
	case live.IsNode:
		card.CanGoBack, card.BackLabel = true, texts.Get("play.cluster")
		if p.SeesCluster {
			card.BackLabel = texts.Get("play.node")
		}
		c.Mine = newMine(p, r.Seat())
		c.Mine.Shown = !p.SeesCluster
	}
	if r.Now.Game != frame.NoGame {
		c.adaptToGame(p, r)
		return
	}
	if part.AnswersQuestions() && r.Now.State == frame.Lobby {
		card.showLobby(p, r)
		return
	}
	q := r.Question()
	if q != nil && (part == live.Leads || !p.IsOutdated(q)) { // the teacher reads the lesson below the cluster
		card.ContentKey = strconv.Itoa(int(q.Number)) + ariaBool(q.Open)
		card.showRoomQuestion(p, r, q)
	} else if says := p.LessonStatus(); says != "" {
		card.addParagraph(says)
	} else if !r.Wall {
		card.addParagraph(texts.Get("play.nothing." + string(part)))
	}
	if !part.AnswersQuestions() {
		card.addClassOverview(p, r)
	} else if !p.LessonRuns() && (q == nil || !q.Open || live.ChoiceOf(q, r.Me) != 0) { // the question comes first
		card.addMemberActions(p, r)
	}
}

// showLobby explains to a member what the room waits for, and what their part will be.
func (c *Card) showLobby(p *page.Page, r *live.Room) {
	c.Title = r.StatusText()
	if id := r.Seat(); id != consensus.None {
		c.addParagraph(texts.Get("play.lobby.node", "node", id.String()))
		if r.Now.Lesson == "" {
			c.addParagraph(texts.Get("play.lobby.stay", "node", id.String()))
		}
		return
	}
	c.addParagraph(texts.Get("play.lobby.student"))
	if _, next := p.OwnWrites(); next != "" {
		c.addParagraph(texts.Get("play.lobby.writes", "command", p.Side().Run.Machine.Short(next)))
	}
}

// showRoomQuestion shows a question of the room.
func (c *Card) showRoomQuestion(p *page.Page, r *live.Room, q *frame.Question) {
	if q.Open && r.Questions.Left > 0 {
		c.Title = texts.Get("play.left", "n", strconv.Itoa(r.SecondsLeft()))
	}
	chosen := page.ChoiceKey(live.ChoiceOf(q, r.Me))
	c.fillQuestion(p.RoomQuestion(q), chosen, q.Open && r.Part().AnswersQuestions() && r.Concerns(q))
	if chosen != "" || !q.Open {
		c.Table = nil // the facts are needed only to answer
	}
	c.addAnswerCounts(r, q)
}

// addAnswerCounts shows the number of answers while a question is open, and their distribution afterwards.
func (c *Card) addAnswerCounts(r *live.Room, q *frame.Question) {
	switch n := len(q.Given); {
	case q.Open && !r.Part().AnswersQuestions():
		c.ResultText = parseSpans(texts.Count("play.answered", n))
		return
	case q.Open || q.Kind == frame.ToNode:
		return
	}
	right := -1
	for i := range c.Answers {
		a := &c.Answers[i]
		for _, g := range q.Given {
			if page.ChoiceKey(g.Choice) == a.Key {
				a.Count++
			}
		}
		a.Total = len(q.Given)
		if a.State == "right" {
			right = a.Count
		}
	}
	if right < 0 {
		return
	}
	// Hide the wrong answers that nobody has chosen.
	c.Answers = slices.DeleteFunc(c.Answers, func(a Answer) bool { return a.Count == 0 && a.State == "" })
	if len(q.Given) > 0 {
		c.ResultText = parseSpans(texts.Get("play.right", "n", strconv.Itoa(right), "all", strconv.Itoa(len(q.Given))))
	}
}

// addClassOverview adds the overview for the teacher and the wall. Before the run it shows how to join. During the run it
// shows the answers that were given for the nodes, and who has not answered yet. Between questions it shows what
// clients saw.
func (c *Card) addClassOverview(p *page.Page, r *live.Room) {
	run := &p.Side().Run
	c.addJoinAddress(p, r)
	q := r.Question()
	if !p.LessonRuns() && (q == nil || !q.Open) {
		for _, violation := range run.Violations(p.Side().Cursor, 1) { // perhaps because a node has lied
			c.addParagraph("**" + violation.Name + "**: " + violation.Text)
		}
	}
	c.addNodeAnswers(run, r, q)
	if names := r.AwaitedNames(); r.Questions.Left > 0 && len(names) > 0 {
		c.addAwaited(names)
		return
	}
	if n, all := p.NextRun(); n > 0 && r.Part() == live.Leads {
		c.HidesNext, c.CanGoNext, c.NextLabel = false, true, texts.Get("play.next-run", "n", strconv.Itoa(n), "all", strconv.Itoa(all))
	} else if r.Part() == live.Leads && len(r.Results) > 0 && !p.LessonRuns() {
		c.HidesNext, c.CanGoNext, c.NextLabel = false, true, texts.Get("room.results")
	}
	if seen := run.ClientHistory(p.Side().Cursor, 1); c.Question == "" && !p.LessonRuns() && seen.Answered+seen.Gone+seen.Unanswered > 0 {
		c.Hints = []string{
			texts.Get("play.acknowledged", "n", strconv.Itoa(seen.Answered)), texts.Get("play.lost", "n", strconv.Itoa(seen.Gone)),
			texts.Get("play.outage", "time", view.FormatMillis(seen.Outage)),
		}
	}
}

// addNodeAnswers adds a table that compares what members have answered for their nodes with what the rules say. shown
// is the question on the card.
func (c *Card) addNodeAnswers(run *view.Run, r *live.Room, shown *frame.Question) {
	if shown != nil && shown.Open && shown.Kind == frame.OfLesson { // an open question of the lesson needs the space
		return
	}
	for i := range r.Questions.List {
		q := &r.Questions.List[i]
		if q.Kind != frame.ToNode || q.Right == frame.Moot || q.Open {
			continue
		}
		given := frame.Choice(0)
		if len(q.Given) > 0 {
			given = q.Given[0].Choice
		}
		if len(c.Table) == 0 {
			message := ""
			if sent, _ := run.Message(q.Message); sent >= 0 {
				message = run.MessageName(run.Event(sent).Sub)
			}
			c.Table = append(c.Table, [3]string{message, texts.Get("play.people"), texts.Get("play.rules")})
		}
		at := len(c.Table)
		if given != 0 && given != q.Right { // a low projector has no room for all rows, so mistakes come first
			at = 1
		}
		c.Table = slices.Insert(c.Table, at, [3]string{r.NodeAndWho(q.Node), choiceLabel(given), choiceLabel(q.Right)})
	}
}

// choiceLabel returns the word for yes or no, or a dash for no answer.
func choiceLabel(c frame.Choice) string {
	if c == 0 {
		return "–"
	}
	return texts.Get("decide." + page.ChoiceKey(c))
}

// addAwaited names the members who have not answered yet.
func (c *Card) addAwaited(names []string) {
	if more := len(names) - missingShown; more > 1 {
		names = append(names[:missingShown:missingShown], texts.Get("play.more", "n", strconv.Itoa(more)))
	}
	list := names[0]
	for _, name := range names[1:] {
		list = texts.Get("list.comma", "before", list, "next", name)
	}
	sentence := texts.Get("list.sentences", "before", "", "next", texts.Get("play.missing", "who", list))
	c.ResultText = append(c.ResultText, parseSpans(sentence)...)
}

// addJoinAddress shows the address of the room before its run begins.
func (c *Card) addJoinAddress(p *page.Page, r *live.Room) {
	if r.Now.State == frame.Lobby && p.Share.WhyUnreachable() == "" {
		address, code := joinAt(p, r)
		c.addParagraph(texts.Get("play.join", "address", address, "code", code))
		c.RoomURL = p.RoomAddress()
	}
}

// missingShown is the number of names in the list of those who have yet to answer.
const missingShown = 6

// addMemberActions offers what members can do besides answering.
func (c *Card) addMemberActions(p *page.Page, r *live.Room) {
	if id := r.Seat(); id != consensus.None {
		c.addNodeButton(p, r, id)
	} else {
		c.addOwnWrites(p, r)
	}
}

// addNodeButton adds the button that crashes or restarts the member's node.
func (c *Card) addNodeButton(p *page.Page, r *live.Room, id consensus.NodeID) {
	n := p.Side().Node(id)
	if n == nil || r.WhyForbidden(scenario.Action{Kind: scenario.Crash, Node: id}) != "" {
		return
	}
	name := "pop.restart.mine"
	if n.Up {
		name = "pop.crash.mine"
	}
	c.HidesNext, c.CanGoNext, c.NextLabel = false, true, texts.Get(name, "node", id.String())
}

// writesShown is the number of the member's latest writes that the card lists.
const writesShown = 3

// addOwnWrites shows what the member has written, and offers to write more.
func (c *Card) addOwnWrites(p *page.Page, r *live.Room) {
	done, next := p.OwnWrites()
	if next == "" {
		return
	}
	run := &p.Side().Run
	for _, op := range done[max(0, len(done)-writesShown):] {
		key := "play.write." + opStates[op.State]
		if op.Lost {
			key = "play.write.lost"
		}
		c.Hints = append(c.Hints, texts.Get(key, "command", run.Machine.Short(op.Command)))
	}
	why := r.WhyForbidden(scenario.Action{Kind: scenario.Request, Node: r.Client()})
	c.HidesNext, c.CanGoNext = why != "", why == ""
	c.NextLabel = texts.Get("play.write", "command", run.Machine.Short(next))
}
