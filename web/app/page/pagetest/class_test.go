package pagetest

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/live/room"
	"parley/web/app/classroom"
)

// class is a teacher and students in a real room, with a log of what each student saw and did.
type class struct {
	*journey
	t        *testing.T
	random   *rand.Rand
	students []*Visitor

	saw     map[cell]bool     // the question was open on the student's phone
	answers map[cell]string   // the text of the button that they pressed
	right   map[uint32]string // by question: the answer that a phone has shown as right
}

type cell struct {
	question uint32
	student  int
}

// holdClass creates a room that runs a lesson, or Raft if lesson is "". The last two students have the same name.
// withNodes has the indexes of those who run a node.
func holdClass(t *testing.T, j *journey, seed uint64, lesson string, withNodes ...int) *class {
	t.Helper()
	c := &class{
		journey: j, t: t, random: rand.New(rand.NewPCG(seed, 0)),
		saw: map[cell]bool{}, answers: map[cell]string{}, right: map[uint32]string{},
	}
	j.inviteClass()
	for i, name := range []string{"Student A", "Student B", "Student C", "Student C"} {
		c.students = append(c.students, j.admit(name, slices.Contains(withNodes, i)))
	}
	if lesson != "" {
		j.Acted(func() { j.Classroom.LoadNextRun(classroom.NextLessonPrefix + lesson) })
	}
	j.Classroom.Room().SetPace(8)
	j.Classroom.Room().SetPlaying(true)
	return c
}

// answer lets each student look at their phone. They answer a new question with a probability.
func (c *class) answer(probability float64) {
	for i, phone := range c.students {
		r := phone.Classroom.Room()
		q := r.ShownQuestion()
		if q == nil || phone.isOffline {
			continue
		}

		question := phone.Classroom.RoomQuestion(q)
		if question.RightKey != "" {
			c.right[q.Number] = question.Option(question.RightKey).Text
		}
		if at := (cell{q.Number, i}); q.Open && len(question.Options) > 0 && !c.saw[at] {
			c.saw[at] = true
			if c.random.Float64() < probability {
				option := question.Options[c.random.IntN(len(question.Options))]
				phone.Acted(func() { phone.Answer(option.Key) })
				c.browser.Pump()
				c.answers[at] = option.Text
			}
		}
	}
}

// reconnect gives a tab its network back. It notices that its socket is dead, and opens another.
func (c *class) reconnect(p *Visitor) {
	p.isOffline = false
	for _, s := range slices.Backward(c.browser.sockets) {
		if s.p == p {
			s.room.Disconnect(c.browser.now, s.peer, room.EndingOf(1006))
			s.worker.Tab().SocketClosed(s.number, 1006, "")
			s.worker.Tab().Wake()
			break
		}
	}
	c.browser.Pump()
}

// causeElection lets a student restart the nodes that are down, and crash the leader.
func (c *class) causeElection() {
	phone := c.students[0]
	if phone.isOffline || !phone.Side().HasRun() {
		return
	}
	for id := consensus.NodeID(1); int(id) <= len(phone.Side().Run.Head().Nodes); id++ {
		if n := phone.Side().Node(id); n != nil && !n.Up {
			phone.Acted(func() { phone.Actions.CrashOrRestart(id) })
		}
	}
	phone.Acted(phone.Actions.CrashLeader)
}

// finish pauses the room, brings everybody back, and closes the last question.
func (c *class) finish() {
	for _, p := range c.browser.Tabs {
		if p.isOffline {
			c.reconnect(p)
		}
	}
	r := c.Classroom.Room()
	for range 100 {
		c.browser.Wait(second / 2)
		c.answer(1)
		if !slices.ContainsFunc(r.Questions.List, func(q frame.Question) bool { return q.Open }) {
			break
		}
	}
	r.SetPlaying(false)
	c.browser.Wait(second)
}

// savedFile presses the buttons that export the results of the room, and returns the file.
func savedFile(p *Visitor) string {
	p.Acted(p.Classroom.ShowResults)
	p.Press("save-results")
	return p.Platform.(*tabPlatform).Saved
}

// check compares a CSV file with what the students did.
func (c *class) check(file string) {
	c.t.Helper()
	const firstQuestion = 3
	table, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil || len(table) != 2+len(c.students) {
		c.t.Fatalf("the file does not have a row for each student: %v\n%s", err, file)
	}
	rightRow, rows := table[1], table[2:]
	if rows[2][0] == rows[3][0] {
		c.t.Errorf("two rows have the name %q", rows[2][0])
	}

	// The file doesn't have the room's numbers, so its columns are matched in order with the questions that got answers.
	answered := map[uint32]bool{}
	for at := range c.answers {
		answered[at.question] = true
	}
	questions := slices.Sorted(maps.Keys(answered))
	for column := firstQuestion; column < len(rightRow); column++ {
		if !slices.ContainsFunc(rows, func(row []string) bool { return row[column] != "" && row[column] != "(missed)" }) {
			continue
		}
		if len(questions) == 0 {
			c.t.Fatalf("column %d has answers that nobody gave\n%s", column, file)
		}
		c.checkColumn(questions[0], column, table)
		questions = questions[1:]
	}
	if len(questions) > 0 {
		c.t.Errorf("the file lacks %d questions", len(questions))
	}

	for _, row := range rows {
		correct, asked := 0, 0
		for column := firstQuestion; column < len(row); column++ {
			if row[column] != "" && rightRow[column] != "" {
				asked++
				if row[column] == rightRow[column] {
					correct++
				}
			}
		}
		Expect(c.t, "the score of "+row[0], row[1]+" of "+row[2], fmt.Sprint(correct, " of ", asked))
	}
	if c.t.Failed() {
		c.t.Log(file)
	}
}

func (c *class) checkColumn(question uint32, column int, table [][]string) {
	c.t.Helper()
	if right := c.right[question]; right != "" {
		Expect(c.t, "the right answer to "+table[0][column], table[1][column], right)
	}
	for i, row := range table[2:] {
		at := cell{question, i}
		if isFairMiss := row[column] == "(missed)" && c.saw[at] && c.answers[at] == ""; !isFairMiss {
			Expect(c.t, row[0]+" at "+table[0][column], row[column], c.answers[at])
		}
	}
}

func TestResultsOutlastTheirRoomAndLaterClasses(t *testing.T) {
	j := beginJourney(t, "raft")
	var files []string
	for day := range 4 {
		j.Platform.(*tabPlatform).Time = fmt.Sprint("2027-01-1", day, " 09:00")
		c := holdClass(t, j, uint64(day), "leader-crash")
		for wait := 0; len(c.answers) == 0 && wait < 400; wait++ {
			c.browser.Wait(second / 2)
			c.answer(1)
		}
		c.finish()
		files = append(files, savedFile(j.Visitor))
		c.check(files[day])

		j.Press("back")
		j.Press("end")
		j.Press("end")
		Expect(t, "the classes on the screen of the ended room", len(j.Screen().Room.Classes), day+1)
		j.closeOtherTabs()
		j.Visitor = j.browser.Follow(j.Visitor, "")
		j.browser.Wait(second)
	}

	j.Press("room")
	j.Press("class-csv") // of the last row
	Expect(t, "the file of the first class", j.Platform.(*tabPlatform).Saved, files[0])
	j.Press("delete-class")
	Expect(t, "the classes before the confirmation", len(j.Screen().Room.Classes), 4)
	j.Press("delete-class")

	j.Visitor = j.browser.Reload(j.Visitor)
	j.Acted(func() { j.RunCommand("classes") })
	Expect(t, "the classes after deleting one", len(j.Screen().Room.Classes), 3)
	j.Press("class-results")
	j.Press("save-results")
	Expect(t, "the file of the second class", j.Platform.(*tabPlatform).Saved, files[1])
}
