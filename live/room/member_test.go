package room

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/limit"
	"parley/live/frame"
)

// guest lets somebody join without a node.
func (l *lab) guest(name string) *tab { return l.enter(name, "", "") }

// enter lets somebody join from an address.
func (l *lab) enter(name, token, address string) *tab {
	x := l.newTab(name, token)
	x.from = limit.ClientOf(address)
	x.connect()
	l.until(Second)
	return x
}

// seatHolders returns the names of the members who hold the seats, and "-" for a seat of the relay.
func (l *lab) seatHolders() string {
	var names []string
	for _, s := range l.room.seats {
		if s.holder == nil {
			names = append(names, "-")
		} else {
			names = append(names, s.holder.name)
		}
	}
	return strings.Join(names, " ")
}

func TestASeatIsFreeAfterAMinuteOfAbsence(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 1)
	fay, gil := l.guest("Fay"), l.guest("Gil")
	tabs[1].lose()
	l.until(Minute - 1)
	for _, c := range []struct {
		passes RealTime
		who    *tab
		do     frame.Conduct
		want   string
	}{
		{0, fay, frame.Conduct{Verb: frame.Claim, Node: 2}, "Ada Ben Cleo Dan Eve"},
		{1, tabs[3], frame.Conduct{Verb: frame.Release, Node: 4}, "Ada Ben Cleo - Eve"},
		{0, fay, frame.Conduct{Verb: frame.Claim}, "Ada Ben Cleo Fay Eve"},
		{0, gil, frame.Conduct{Verb: frame.Claim}, "Ada Ben Cleo Fay Eve"}, // the room never chooses somebody's seat
		{0, gil, frame.Conduct{Verb: frame.Claim, Node: 2}, "Ada Gil Cleo Fay Eve"},
	} {
		l.until(c.passes)
		c.who.ask(c.do)
		l.pump()
		if l.seatHolders() != c.want {
			t.Errorf("after %+v of %s the seats are held by %s, want %s", c.do, c.who.name, l.seatHolders(), c.want)
		}
	}
}

func TestMembersGetTheirNodesBackInALargerRun(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 2)
	ada := tabs[0]
	ada.ask(frame.Load{Script: "nodes 2\n"})
	ada.ask(frame.Conduct{Verb: frame.GiveSeat, Node: 2, Member: tabs[2].joined.Member})
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: tabs[3].joined.Member})
	ada.ask(frame.Load{Script: "title Six\nengine synod\nnodes 6\n"})
	l.until(Second)
	if l.seatHolders() != "Ada Cleo - - Eve -" {
		t.Errorf("the seats are held by %s", l.seatHolders())
	}
	if about := l.room.About(); about != (About{Engine: "synod", Title: "Six", Nodes: 6, Code: frame.Code(roomID)}) || len(ada.room.EarlierRuns) != 0 {
		t.Errorf("the room is %+v, and keeps the runs %v, which never began", about, ada.room.EarlierRuns)
	}
}

func TestEachMemberMayChangeTheirNameThreeTimesAtOnce(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 3)
	for _, x := range tabs[1:3] {
		for _, name := range []string{"A", "A", "B", "C", "D"} { // the same name again is no change
			x.ask(frame.Conduct{Verb: frame.Rename, Text: x.name + name})
		}
		l.until(Second)
		if l.room.memberByNumber(x.joined.Member).name != x.name+"C" || len(x.refused) != 1 {
			t.Errorf("%s is called %s after the refusals %q", x.name, l.room.memberByNumber(x.joined.Member).name, x.refused)
		}
	}
}

func TestTextsAreCutBetweenCharacters(t *testing.T) {
	for name, want := range map[string]string{strings.Repeat("选", 22): strings.Repeat("选", 21), "\u200b \xff": defaultName, strings.Repeat("x", 63) + " y": strings.Repeat("x", 63)} {
		if got := cleanName(name); got != want {
			t.Errorf("the name %q becomes %q", name, got)
		}
	}
	for reason, want := range map[string]int{strings.Repeat("x", 124): 123, "x" + strings.Repeat("选", 41): 121} {
		if got := (&Closure{Reason: reason}).ShortReason(); len(got) != want {
			t.Errorf("the reason has %d bytes, want %d", len(got), want)
		}
	}
}

func TestRefusalsNameAnOwnerWhoIsHere(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 4)
	tabs[0].ask(frame.Conduct{Verb: frame.MakeOwner, Member: tabs[2].joined.Member})
	l.pump()
	for _, c := range []struct {
		leaves int
		named  string
	}{{0, "Cleo"}, {2, "Ada"}} {
		tabs[c.leaves].lose()
		l.refuses(tabs[1], frame.Conduct{Verb: frame.Play}, "only the owner can do that, and that is "+c.named)
	}
}

func TestTheSlowestAndTheFastestPace(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 5)
	for _, pace := range []uint64{PaceMin, PaceMax} {
		tabs[0].conduct(frame.SetPace, 0, pace)
		l.until(Second)
		if tabs[1].room.Pace != pace {
			t.Errorf("the pace %d is refused: %s", pace, tabs[0].said())
		}
	}
}

func TestAMemberGetsTheEarlierRunThatTheyAskFor(t *testing.T) {
	l, ada := quiet(t, "title One\n")
	for _, next := range []string{"title Two\n", "title Three\n"} {
		ada.conduct(frame.Play, 0, 0)
		ada.ask(frame.Load{Script: next})
		l.until(Second)
	}
	for i, title := range []string{"title One\n", "title Two\n"} {
		l.room.Receive(l.now, ada.peer, frame.Append(nil, 7, frame.GetRun{Number: uint32(i + 1)}))
		request, answer, _ := frame.Decode(l.room.TakeOuts()[0].Frame)
		if past, _ := answer.(frame.Past); request != 7 || !strings.Contains(past.Script, title) {
			t.Errorf("run %d is %+v", i+1, answer)
		}
	}
}

// A recording can be large, so it costs a member more than other requests.
func TestEarlierRunsAreNotSentWithoutLimit(t *testing.T) {
	l, ada := quiet(t, "title One\n")
	ada.conduct(frame.Play, 0, 0)
	ada.ask(frame.Load{Script: "title Two\n"})
	fay := l.room.connByPeer[l.guest("Fay").peer]
	allowed := guestRequestRate.Burst / getRunCost
	for i := range allowed + 1 {
		if err := l.room.sendEarlierRun(fay, 1, 1); (err == nil) != (i < allowed) {
			t.Errorf("request %d is answered with %v", i+1, err)
		}
	}
}

// lessonRoom returns a room that plays a lesson and waits for answers, with its owner and two guests.
func lessonRoom(t *testing.T) (l *lab, ada, fay, gil *tab) {
	t.Helper()
	l = newLab(t, "nodes 3\n", 6)
	ada = l.newTab("Ada", l.owner)
	ada.connect()
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: "nodes 3\n", Lesson: "stop"})
	ada.conduct(frame.Play, 0, 0)
	return l, ada, l.guest("Fay"), l.guest("Gil")
}

// pose asks the question of a step, and returns its number.
func (l *lab) pose(owner *tab, step uint64) uint32 {
	owner.conduct(frame.AskQuestion, 0, step)
	l.until(Second)
	return owner.openQuestion(frame.QuestionFromLesson, 0).Number
}

func TestOnlyTheLastAnswerOfAMemberCounts(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	question := l.pose(ada, 2)
	for _, c := range []struct {
		who    *tab
		choice frame.Choice
	}{{fay, 1}, {fay, 2}, {gil, 3}, {fay, 4}} { // Gil's answer closes the question
		c.who.ask(frame.Choose{QuestionNumber: question, Choice: c.choice})
		l.until(Second)
	}
	if got, want := fmt.Sprint(ada.asked.List[0].Given), fmt.Sprint([]frame.MemberAnswer{{Member: fay.joined.Member, Choice: 2}, {Member: gil.joined.Member, Choice: 3}}); got != want {
		t.Errorf("the answers are %s, want %s", got, want)
	}
	if l.pose(ada, 1) != 0 || l.pose(ada, 100) != 0 || l.pose(ada, 99) == 0 {
		t.Errorf("after steps 1, 100 and 99 the room asks %+v", ada.asked.List)
	}
}

func TestANewRunWaitsForEverybodyAgain(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	l.room.setExcused(l.room.memberByNumber(fay.joined.Member), true)
	gil.ask(frame.Choose{Choice: frame.SkipQuestions})
	l.until(Second)
	ada.ask(frame.Load{Script: "nodes 3\n"})
	l.until(Second)
	if ada.room.Members[1].Excused || !ada.room.Members[2].Excused {
		t.Errorf("the members are %+v, want only the one who skips questions excused", ada.room.Members)
	}
}

func TestTheRunDoesNotWaitForAQuestionInItsPast(t *testing.T) {
	l, ada, _, _ := lessonRoom(t)
	l.until(Second)
	ada.conduct(frame.ExpectStep, 0, 1)
	l.until(Second)
	if ada.asked.LessonWait != frame.NoLessonWait {
		t.Errorf("the room waits: %+v", ada.asked)
	}
}

func TestARunThatTheRelayEndsCanBeFollowedByAnother(t *testing.T) {
	l, ada, _, _ := lessonRoom(t)
	l.room.EndRun(l.now)
	l.until(Second)
	if ada.room.State != frame.Over {
		t.Errorf("the room is in state %d", ada.room.State)
	}
	ada.ask(frame.Load{Script: "nodes 3\n"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	if ada.room.State != frame.Playing || ada.room.Lesson != "" {
		t.Errorf("the room is %+v", ada.room)
	}
}

// A full room forgets the member without a node who left first, but never the creator.
func TestEvictionOrder(t *testing.T) {
	r := newLab(t, "nodes 3\n", 1).room
	r.members = []*member{
		{name: "stranger", disconnectedAt: 1}, {name: "late", disconnectedAt: 9}, {name: "early", disconnectedAt: 5},
		{name: "creator", number: 1, isOwner: true}, {name: "here", conn: new(conn)},
		{name: "holder"}, {name: "runner"}, {name: "spare"}, {name: "next"},
		{name: "owner", isOwner: true, disconnectedAt: 7},
	}
	r.creatorNumber = 1
	r.seats[0].holder, r.seats[1].runningMember, r.spareHolders, r.pendingOps = r.members[5], r.members[6], []*member{r.members[7]}, []operation{{kind: opMove, newHolder: r.members[8]}}
	for _, want := range []string{"stranger", "early", "owner", "late", ""} {
		before := slices.Clone(r.members)
		admitted, gone := r.forgetAbsentMember(false), ""
		if m := find(before, func(m *member) bool { return !slices.Contains(r.members, m) }); m != nil {
			gone = m.name
		}
		if gone != want || admitted != (want != "") {
			t.Errorf("%q has made room, want %q; admitted: %t", gone, want, admitted)
		}
	}
}

func TestWhichChoicesAreAnswers(t *testing.T) {
	r := newLab(t, "nodes 3\n", 1).room
	for kind, want := range map[frame.QuestionKind][]frame.Choice{
		frame.QuestionWhoLeads: {1, 2, 3, frame.No}, frame.QuestionFromLesson: {1, 2, 3, 4},
		frame.QuestionWillAccept: {frame.Yes, frame.No}, frame.QuestionWillSurvive: {frame.Yes, frame.No},
	} {
		for n := range 256 {
			if c := frame.Choice(n); r.isValidChoice(&question{Question: frame.Question{Kind: kind}}, c) != slices.Contains(want, c) {
				t.Errorf("a question of kind %d is wrong about the choice %d", kind, c)
			}
		}
	}
}

func TestTheOwnerSeesWhoLacksTheLesson(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t)
	fay.conduct(frame.SetLacksLesson, 0, 1)
	l.until(Second)
	if m := ada.room.Members; !m[1].LacksLesson || !m[1].Excused || m[2].LacksLesson {
		t.Errorf("the members are %+v", m)
	}
	fay.conduct(frame.SetLacksLesson, 0, 0)
	l.until(Second)
	if ada.room.Members[1].LacksLesson {
		t.Error("the report cannot be withdrawn")
	}
}

func TestAGuestCannotPassForAnOwner(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 3)
	ada, ben, cleo, namesake := tabs[0], tabs[1], tabs[2], l.newTab("Ada", "")
	expectName := func(x *tab, want string) {
		t.Helper()
		l.until(Second)
		if got := l.room.memberByNumber(x.joined.Member).name; got != want {
			t.Errorf("%s is called %q, want %q", x.name, got, want)
		}
	}
	namesake.connect()
	expectName(namesake, "Ada (6)")
	ben.ask(frame.Conduct{Verb: frame.Rename, Text: " a\u200bda"})
	expectName(ben, "ada (2)")
	long := strings.Repeat("x", frame.NameMax)
	cleo.ask(frame.Conduct{Verb: frame.Rename, Text: long})
	expectName(cleo, long)
	ada.ask(frame.Conduct{Verb: frame.Rename, Text: long})
	expectName(cleo, long[4:]+" (3)")
	expectName(ada, long)
}

func TestAGuestTakesOneNode(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 3)
	ada, ben := tabs[0], tabs[1]
	for _, x := range tabs[2:] {
		x.conduct(frame.Release, x.node(), 0)
	}
	l.until(Second)
	l.refuses(ben, frame.Conduct{Verb: frame.Claim}, "you already run a node: give it up first, or ask Ada for another")
	ada.conduct(frame.Claim, 3, 0)
	ada.ask(frame.Conduct{Verb: frame.GiveSeat, Node: 4, Member: ben.joined.Member})
	ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
	l.until(Second)
	ben.conduct(frame.Claim, 5, 0)
	l.until(Second)
	if l.seatHolders() != "Ada Ben Ada Ben Ben" {
		t.Errorf("the seats are held by %s", l.seatHolders())
	}
}
