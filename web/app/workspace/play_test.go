package workspace_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/app/classroom"
	"parley/web/app/components"
	"parley/web/app/page/pagetest"
)

// The pages of the members show a question of the lesson, and later its answer.
func TestQuestionsOfALessonInARoom(t *testing.T) {
	const step = 3
	r := pagetest.LessonRelay(t, 0)
	p, _ := pagetest.InRoom(t, r)
	r.Run(600 * ms)
	asked := frame.Question{Number: 1, Kind: frame.QuestionFromLesson, Index: step, Open: true}
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 9_000, List: []frame.Question{asked}})
	p.Play(second / 100)
	c := p.Screen().Card
	if c.Question != "Which node will start an election?" || len(c.Answers) < 2 || c.Answers[0].State != "" || c.Title != "9 s left" {
		t.Fatalf("the card is %+v", c)
	}
	for p.Player.T() < r.Now {
		p.Play(second / 10)
	}
	p.Play(second) // The countdown continues after the cursor has caught up.
	if title := p.Screen().Card.Title; title == "9 s left" || !p.Playback.IsAnimating() {
		t.Errorf("while the room waits, the card says %q, and the page draws on: %v", title, p.Playback.IsAnimating())
	}
	key := c.Answers[1].Key
	p.Acted(func() { p.Answer(key) })
	if n := len(r.Chosen); n != 1 || r.Chosen[0].Choice != 2 || r.Chosen[0].QuestionNumber != 1 {
		t.Errorf("chosen was %+v", r.Chosen)
	}

	asked.Open, asked.Given = false, []frame.MemberAnswer{{Member: r.Me, Choice: 2}, {Member: 1, Choice: 1}}
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{asked}})
	r.Run(150 * ms) // past the answer, but not past the next step
	p.Play(second / 100)
	c = p.Screen().Card
	right := slices.IndexFunc(c.Answers, func(a components.Answer) bool { return a.State == "right" })
	if right < 0 || !strings.Contains(c.Answers[right].Text, "N4") {
		t.Errorf("the run has shown %+v", c.Answers)
	}
}

// A page that is loaded while the run is paused shows the lesson's text for that moment, not its first text.
func TestAPageLoadedDuringALesson(t *testing.T) {
	owner := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, owner)
	owner.Owns()
	p.Acted(func() { p.Classroom.LoadNextRun(classroom.NextLessonPrefix + "leader-crash") })
	r := pagetest.NewRelay()
	r.Script, r.Room.Lesson, r.Now = owner.Loads[0], "leader-crash", 700*ms
	r.Room.Seats = make([]frame.Seat, 5)
	if p, _ = pagetest.InRoom(t, r); !strings.HasPrefix(p.Classroom.LessonStatus(), "A value is safe.") {
		t.Errorf("the page says %q", p.Classroom.LessonStatus())
	}
}

// The wall shows a question and how many have answered. Afterwards it shows the distribution of answers, who was right,
// the answers for nodes, and whom the cluster waits for.
func TestTheWall(t *testing.T) {
	r := pagetest.NewRelay()
	teacher, out := pagetest.InRoom(t, r)
	teacher.Acted(teacher.Classroom.ShowWall)
	if !slices.Equal(out.Opened, []string{"r/abc#wall"}) {
		t.Fatalf("opened were %q", out.Opened)
	}
	r = pagetest.NewRelay()
	r.Room.State = frame.Playing
	p := pagetest.NewVisitor(t, pagetest.Storage{"run.room.abc": "the teacher's"}) // a browser copies what the first tab has kept
	p.Relay, r.P = r, p
	p.SetPlatform(&pagetest.Platform{})
	p.Classroom.TakeOwnerKey(out.Opened[0])
	p.StartWith("r/abc")
	p.Engines[0].Restart()
	p.Pump()
	if r.Joined[0].Token != "" {
		t.Errorf("the wall takes the place of the tab that has opened it: %+v", r.Joined[0])
	}
	r.Owns()
	for request := uint32(0); request == 0; { // the first vote that is asked for
		r.Run(consensus.Millisecond)
		for i := range p.Side().Run.Len() {
			if e := p.Side().Run.Event(i); e.Kind == trace.Send && e.Peer.IsNode() {
				request = e.ID
			}
		}
	}
	first := p.Side().Run.Event(p.Side().Run.Len() - 1)
	lead := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: first.Term, Open: true, Given: []frame.MemberAnswer{{Member: 1, Choice: 2}}}
	vote := frame.Question{Number: 2, Kind: frame.QuestionWillAccept, Node: 2, Message: 1, Open: true}
	card := func(left uint32) components.Card {
		r.Say(frame.Questions{Mode: frame.AsksAndAppliesAnswers, MillisLeft: left, List: []frame.Question{lead, vote}})
		p.Play(second / 100)
		return p.Screen().Card
	}
	pagetest.Contains(t, "the question while only a node is awaited", card(12_000).Question, "N2 Ben:")
	r.Change(func(room *frame.Room) {
		room.Members = append(room.Members, frame.Member{Number: 4, Name: "Dora", Connected: true})
	})
	c := card(12_000)
	if v := p.Screen(); v.RoomPart != "wall" || c.Title != "12 s left" || c.Question != "Who will win the election in term 1?" || len(c.Answers) != 4 || c.ResultText[0].Text != "1 answer so far." || len(c.Table) > 0 {
		t.Errorf("while people answer the wall shows %+v", c)
	}
	if len(r.Chosen) == 0 || r.Chosen[0].Choice != 0 {
		t.Errorf("the World waits for the wall: %+v", r.Chosen)
	}

	lead.Open, lead.Right, lead.Given = false, 1, []frame.MemberAnswer{{Member: 1, Choice: 2}, {Member: 3, Choice: 1}}
	if c = card(5_000); !strings.Contains(fmt.Sprint(c.ResultText), "Yet to answer: N2 Ben") || !strings.HasPrefix(c.Question, "N2 Ben:") {
		t.Errorf("while the cluster waits for a node the wall shows %+v", c)
	}
	answered := frame.Question{Kind: frame.QuestionWillAccept, Node: 3, Message: 2, Right: frame.Yes}
	r.Say(frame.Questions{Mode: frame.AsksAndAppliesAnswers, MillisLeft: 5_000, List: []frame.Question{answered, lead, vote}})
	pagetest.Expect(t, "the facts for the question, without earlier answers", fmt.Sprint(p.Screen().Card.Table), fmt.Sprint(c.Table))
	vote.Open, vote.Right, vote.Given = false, frame.Yes, []frame.MemberAnswer{{Member: 2, Choice: frame.No}}
	if c = card(0); len(c.Table) != 2 || c.Table[1] != [3]string{"N2 Ben", "No", "Yes"} || c.ResultText[0].Text != "1 of 2 was right." {
		t.Errorf("in the end the wall shows %+v", c)
	}
	if len(c.Answers) != 2 || c.Answers[0].State != "right" || c.Answers[0].Count != 1 {
		t.Errorf("in the end the answers are %+v", c.Answers)
	}

	// A guest is not told who has answered what.
	r.Change(func(room *frame.Room) { room.Members[r.Me-1].Owner = false })
	pagetest.Expect(t, "the rows on a guest's wall", len(card(0).Table), 0)
	lead.Open = true
	pagetest.Expect(t, "a guest's wall names those who are awaited", strings.Contains(fmt.Sprint(card(5_000).ResultText), "Dora"), false)
	r.Owns()
	p.Acted(p.PressCardBack)
	if p.Screen().RoomPart == "wall" {
		t.Error("nothing leads back from the wall")
	}
}

// N1 is elected in term 1 and crashes. The relay still lists the vote of N2, which is the candidate of term 2.
func TestVotesAppearOnlyUnderTheirOwnElection(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script = "nodes 3\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\nat 40ms crash n1\nat 60ms timeout n2\n"
	r.Now, r.Room.Members[r.Me-1].Owner = 100*ms, true
	p, _ := pagetest.InRoom(t, r)
	vote := func(number uint32, node consensus.NodeID, term consensus.Term) frame.Question {
		for i := range p.Side().Run.Len() {
			if e := p.Side().Run.Event(i); e.Kind == trace.Send && e.Peer == node && e.Term == term {
				return frame.Question{Number: number, Kind: frame.QuestionWillAccept, Node: node, Message: e.ID, Right: frame.Yes}
			}
		}
		t.Fatalf("%v gets no request in term %d", node, term)
		return frame.Question{}
	}
	first := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Right: 1}
	second := frame.Question{Number: 4, Kind: frame.QuestionWhoLeads, Term: 2, Right: 2}

	for name, c := range map[string]struct {
		list []frame.Question
		want string
	}{
		"the first election":   {[]frame.Question{first, vote(2, 2, 1), vote(3, 3, 1)}, "N2 N3 "},
		"nobody has voted yet": {[]frame.Question{vote(2, 2, 1), vote(3, 3, 1), second}, ""},
		"the second election":  {[]frame.Question{vote(2, 2, 1), second, vote(5, 3, 2)}, "N3 "},
		"a late request":       {[]frame.Question{second, vote(5, 3, 2), vote(6, 2, 1)}, "N3 "},
		"only nodes are asked": {[]frame.Question{vote(2, 2, 1), vote(5, 3, 2)}, "N3 "},
	} {
		r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: c.list})
		got := ""
		for i, row := range p.Screen().Card.Table {
			if i > 0 {
				got += row[0][:2] + " "
			}
		}
		pagetest.Expect(t, name, got, c.want)
	}
}

// A member who runs a node sees it with its messages, answers for it, and reads the explanation.
func TestAPhoneThatIsANode(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Seats[1] = frame.Seat{Member: r.Me, State: frame.SeatInTab}
	p, _ := pagetest.InRoom(t, r)
	var q *frame.Question
	for q == nil {
		r.Run(consensus.Millisecond)
		for i := range p.Side().Run.Len() {
			if e := p.Side().Run.Event(i); e.Kind == trace.Send && e.Peer == 2 && q == nil {
				q = &frame.Question{Number: 1, Kind: frame.QuestionWillAccept, Node: 2, Message: e.ID, Open: true}
			}
		}
	}
	ask := func() components.Screen {
		r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{*q}})
		p.Play(3 * second)
		return p.Screen()
	}
	v := ask()
	if v.RoomPart != "node" || v.ViewpointName != "N2" || p.Scene(p.Side()).Stage != "node2" || !strings.Contains(v.Card.Question, "for your vote in term 1") || len(v.Card.Table) != 4 {
		t.Errorf("the phone shows %+v and asks %+v", v.ViewpointName, v.Card)
	}
	p.Acted(func() { p.Answer("yes") })
	if len(r.Chosen) != 1 || r.Chosen[0].Choice != frame.Yes {
		t.Errorf("chosen was %+v", r.Chosen)
	}
	r.Run(100 * consensus.Millisecond)
	q.Open, q.Right, q.Given = false, frame.No, []frame.MemberAnswer{{Member: r.Me, Choice: frame.Yes}} // it has voted for N1
	v = ask()
	if a := v.Card.Answers; a[0].State != "wrong" || a[1].State != "right" || !strings.Contains(fmt.Sprint(a[0].Explanation), "N1") {
		t.Errorf("the run has shown %+v", a)
	}
	p.Acted(p.PressCardBack)
	if p.Screen().ViewpointName != "" {
		t.Error("the cluster is not to be seen")
	}
}

func TestAnAnswerWithoutAConnectionIsDeliveredOrRefused(t *testing.T) {
	for _, stillOpen := range []bool{true, false} {
		r := pagetest.NewRelay()
		p, _ := pagetest.InRoom(t, r)
		questions := frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 9_000, List: []frame.Question{{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Open: true}}}
		r.Say(questions, frame.ConnStatus{State: frame.Lost})
		p.Acted(func() { p.Answer("N2") })
		if c := p.Screen().Card; c.Title != "" || !c.Answers[1].Chosen || !strings.Contains(fmt.Sprint(c.Hints), "Not sent yet") || len(r.Chosen) > 0 {
			t.Errorf("without a connection the card is %+v", c)
		}
		questions.List[0].Open = stillOpen
		r.Say(frame.ConnStatus{State: frame.Connected}, questions, questions)
		pagetest.Expect(t, "it is sent once", slices.Equal(r.Chosen, []frame.Choose{{QuestionNumber: 1, Choice: 2}}), stillOpen)
		pagetest.Expect(t, "it is refused", strings.Contains(p.Notices(), "was not counted"), !stillOpen)
	}
}

func TestALessonShowsEverybodyItsTextOnceAndTheCluster(t *testing.T) {
	for role, change := range map[string]func(*frame.Room){
		"lead": func(room *frame.Room) { room.Members[2].Owner = true },
		"node": func(room *frame.Room) { room.Seats[0].Member = 3 },
	} {
		r := pagetest.LessonRelay(t, 300*ms)
		p, _ := pagetest.InRoom(t, r)
		r.Change(change)
		r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 1})
		v := p.Screen()
		pagetest.Expect(t, "the role", v.RoomPart, role)
		pagetest.Expect(t, role+": the texts about the arcs", strings.Count(fmt.Sprint(v.Acts.Caption, v.Card.Paragraphs), "the arc around"), 1)
		pagetest.Expect(t, role+": the own node hides the cluster", v.ViewpointName != "", false)
	}
}

// A member without a node writes values and sees their outcome.
func TestAPhoneThatIsAClient(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights = frame.MayRequest
	p, _ := pagetest.InRoom(t, r)
	r.Run(second)
	r.Say(frame.Questions{Mode: frame.AsksWithoutWaiting})
	p.Play(second)
	if c := p.Screen().Card; c.NextLabel != "Write cleo=1" || !c.CanGoNext {
		t.Fatalf("the phone offers %+v", c)
	}
	p.Acted(p.PressCardNext)
	r.Run(second)
	p.Play(second)
	if c := p.Screen().Card; c.NextLabel != "Write cleo=2" || len(c.Hints) != 1 || !strings.Contains(fmt.Sprint(c.Hints), "cleo=1: acknowledged") {
		t.Errorf("after a write the phone shows %+v", c)
	}
	asked := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 2, Open: true}
	for _, answered := range []bool{false, true} { // the question comes first
		if answered {
			asked.Given = []frame.MemberAnswer{{Member: r.Me, Choice: 1}}
		}
		r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{asked}})
		if c := p.Screen().Card; c.CanGoNext != answered {
			t.Errorf("with a question that has an answer (%v), the phone offers to write: %v", answered, c.CanGoNext)
		}
	}
}

// Before the start, members read what they wait for and what they will do. They see no advice for owners.
func TestBeforeTheStart(t *testing.T) {
	for _, c := range []struct {
		node bool
		says string
	}{{true, "You run N1."}, {false, "You also write your own values, starting with cleo=1"}} {
		r := pagetest.NewRelay()
		r.Room.Rights = frame.MayRequest
		p, _ := pagetest.Visit(t, r, map[string]string{"name": "Cleo"})
		p.Acted(func() { p.Classroom.Dialog.JoinRoom(c.node) })
		r.Say(frame.Questions{Mode: frame.AsksAndWaits})
		v := p.Screen()
		says := ""
		for _, paragraph := range v.Card.Paragraphs {
			for _, w := range paragraph {
				says += w.Text
			}
		}
		if v.Card.Title != "Anna will start the room." || !strings.Contains(says, c.says) || v.Card.CanGoNext || strings.Contains(v.Why.Notice, "Press Play") {
			t.Errorf("before the start the phone says %q, %q and %q", v.Card.Title, says, v.Why.Notice)
		}
	}
}

// An owner without a node sees the answers of the class and who has not answered yet, and leads the class through all
// runs of a lesson.
func TestAnOwnerLeadsTheClass(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Lesson, r.Room.Seats[1] = "three-of-five", frame.Seat{}
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	asked := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Open: true}
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 9_000, List: []frame.Question{asked}})
	v := p.Screen()
	if c := v.Card; v.RoomPart != "lead" || c.Question != "Who will win the election in term 1?" || !c.Answers[0].Disabled || c.CanGoNext || !strings.Contains(fmt.Sprint(c.ResultText), "Yet to answer: Ben") {
		t.Fatalf("as %q the owner sees %+v", v.RoomPart, c)
	}
	r.Change(func(room *frame.Room) { room.Members[1].Excused = true }) // a projector
	if c := p.Screen().Card; strings.Contains(fmt.Sprint(c.ResultText), "Yet to answer") {
		t.Errorf("the class waits for somebody who only watches: %+v", c.ResultText)
	}
	r.Change(func(room *frame.Room) { room.Seats[2].Member = r.Me }) // runs a node too
	if c := p.Screen().Card; c.Question != "Who will win the election in term 1?" || !c.Answers[0].Disabled {
		t.Errorf("with a node the owner sees %+v", c)
	}
	r.Change(func(room *frame.Room) { room.Seats[2].Member = 0 })
	r.Say(frame.Questions{Mode: frame.AsksAndWaits})
	for _, want := range []string{"three-of-five/broken", "three-of-five/twice"} { // the run "save" is only a task
		r.Change(func(room *frame.Room) { room.LessonEnded = true })
		if c := p.Screen().Card; !strings.Contains(c.NextLabel, "of 3") || !c.CanGoNext {
			t.Fatalf("at the end of a run the owner sees %+v", c)
		}
		r.Asked = nil
		p.Acted(p.PressCardNext)
		if r.Lesson != want || !slices.Contains(r.Verbs(), frame.Play) {
			t.Errorf("the next run is that of %q, and %v was asked for", r.Lesson, r.Verbs())
		}
		r.Change(func(room *frame.Room) { room.Lesson = want })
	}
	r.Change(func(room *frame.Room) { room.LessonEnded = true })
	if c := p.Screen().Card; c.NextLabel != "Next lesson" {
		t.Errorf("after the last run the owner sees %+v", c)
	}
	p.Acted(p.PressCardNext)
	pagetest.Expect(t, "the next lesson", r.Lesson, "paxos-duel")
}

// All requests are of term 1, so only their subjects tell them apart.
func TestAnswersAppearOnlyUnderQuestionsAboutTheirSubject(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script = "nodes 3\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\nat 60ms request c1: set x 1\nat 200ms request c1: set x 2\n"
	r.Now, r.Room.Members[r.Me-1].Owner = 400*ms, true
	p, _ := pagetest.InRoom(t, r)
	request := func(node consensus.NodeID, after consensus.Time) frame.Question {
		for i := range p.Side().Run.Len() {
			e := p.Side().Run.Event(i)
			isHeartbeat := after > 0 && e.Flags&consensus.FlagPayload == 0
			if e.Kind == trace.Send && e.Node == 1 && e.Peer == node && e.T >= after && !isHeartbeat {
				return frame.Question{Kind: frame.QuestionWillAccept, Node: node, Message: e.ID, Right: frame.Yes}
			}
		}
		t.Fatalf("%v gets no request after %v", node, after)
		return frame.Question{}
	}

	answers := map[string]frame.Question{"vote": request(2, 0), "x = 1": request(2, 60*ms), "x = 2": request(2, 200*ms)}
	for _, c := range []struct {
		question frame.Question
		subject  string
	}{
		{frame.Question{Kind: frame.QuestionWhoLeads, Term: 1, Right: 1}, "vote"},
		{frame.Question{Kind: frame.QuestionWillSurvive, Node: 1, Term: 1, Index: 2, Right: frame.Yes}, ""},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 1, Right: frame.Yes}, ""},
		{request(3, 0), "vote"},
		{request(3, 60*ms), "x = 1"},
		{request(3, 200*ms), "x = 2"},
	} {
		for subject, answer := range answers {
			// A question for the class stays on the card while nodes answer. One for a node stays only until the next.
			list := []frame.Question{c.question, answer}
			if c.question.Kind == frame.QuestionWillAccept {
				slices.Reverse(list)
			}
			list[0].Number, list[1].Number = 1, 2
			r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: list})

			isShown := slices.ContainsFunc(p.Screen().Card.Table, func(row [3]string) bool { return strings.HasPrefix(row[0], "N2") })
			what := fmt.Sprintf("the answer about %s under a question of kind %d about %q", subject, c.question.Kind, c.subject)
			pagetest.Expect(t, what, isShown, subject == c.subject)
		}
	}
}

func TestAClassNamesTheButtonForItsControls(t *testing.T) {
	pagetest.Expect(t, "alone", pagetest.Open(t, nil).Screen().Top.RoomLabel, "Run in tabs")
	p, _ := pagetest.InRoom(t, pagetest.NewRelay())
	pagetest.Expect(t, "in a class", p.Screen().Top.RoomLabel, "Room controls")
}
