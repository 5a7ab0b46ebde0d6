package page_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/page/pagetest"
	"parley/web/app/tools"
)

// readStored reads a file that the page of commit 8d7ab05ca wrote under pagetest. Never change these files.
//
// localStorage.json is the storage of a visitor who added Figure 7 to homework, finished one lesson and began another,
// practiced, answered homework.link with result.link, and held the rooms xyz and abc. Its keys have the browser's prefix.
func readStored(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile("testdata/stored/8d7ab05ca/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(content))
}

func storedBrowser(t *testing.T) pagetest.Storage {
	t.Helper()
	var dump map[string]string
	if err := json.Unmarshal([]byte(readStored(t, "localStorage.json")), &dump); err != nil {
		t.Fatal(err)
	}
	kept := pagetest.Storage{}
	for key, value := range dump {
		kept[strings.TrimPrefix(key, "parley.")] = value
	}
	return kept
}

func TestStoredLessonResumes(t *testing.T) {
	p := pagetest.Load(t, storedBrowser(t))
	pagetest.Expect(t, "the course is begun", p.Course.IsBegun(), true)

	p, _ = pagetest.Learn(t, "learn/paxos-chosen-unknown", storedBrowser(t))
	pagetest.Expect(t, "the step", p.Course.Lesson().StepIndex+1, 3)
}

func TestStoredLessonAndTaskStayDone(t *testing.T) {
	const key = "lesson.leader-crash"
	p, _ := pagetest.Learn(t, "learn/leader-crash/2", storedBrowser(t))
	pagetest.Expect(t, "the progress after another visit", p.Stored[key], "done")

	// The summary finishes a lesson only if its task was solved.
	kept := storedBrowser(t)
	delete(kept, key)
	p, _ = pagetest.Learn(t, "learn/leader-crash", kept)
	p.Acted(func() { p.Course.Lesson().GoTo(len(p.Course.Lesson().Plan.Steps)) })
	pagetest.Expect(t, "the progress at the summary", p.Stored[key], "done")
}

func TestStoredSkillsCount(t *testing.T) {
	p, _ := pagetest.Learn(t, "practice/elections", storedBrowser(t))
	skills := p.Course.Skills

	var got []string
	for _, c := range problem.Election.Cases() {
		if skills.Tries(c) > 0 {
			got = append(got, fmt.Sprintf("%s: shown %t, halfway %t, missed %d of %d",
				c.Name(), skills.IsShown(c), skills.IsHalfway(c), skills.Misses(c), skills.Tries(c)))
		}
	}
	pagetest.Expect(t, "the skills", strings.Join(got, "\n"), `last-term: shown true, halfway false, missed 0 of 1
log-length: shown false, halfway true, missed 1 of 2
any-majority: shown false, halfway true, missed 1 of 2`)
}

func TestStoredHomeworkCanBeHandedIn(t *testing.T) {
	p, _ := pagetest.Learn(t, homework.Path+"#"+readStored(t, "homework.link"), storedBrowser(t))
	p.Says("2 of 3")

	got := p.Course.Practice().Homework
	pagetest.Expect(t, "the name and the answers", fmt.Sprint(got.Name, " ", got.Answers), "学生 1 [2 4 14]")
	want, err := homework.Parse(readStored(t, "result.link"))
	if err != nil {
		t.Fatal(err)
	}
	pagetest.Contains(t, "the link to hand in", got.ResultURL(), "#"+want.String())
}

func TestStoredOwnProblemsAreInHomework(t *testing.T) {
	p := pagetest.Load(t, storedBrowser(t))
	e := p.LogEditor
	p.Acted(func() { p.RunCommand("own-problem") })
	p.Acted(func() { e.ShowExample(tools.LogExamples[0]) })

	pagetest.Expect(t, "problems", e.HomeworkCount(), 2)
	pagetest.Expect(t, "the election of Figure 7 is one", e.IsInHomework(problem.Election), true)
	pagetest.Expect(t, "the loss in Figure 7 is one", e.IsInHomework(problem.Loss), true)
}

func TestStoredOwnerKeysAndTokensAreUsed(t *testing.T) {
	for _, id := range []string{"abc", "xyz"} {
		p, r := pagetest.NewVisitor(t, storedBrowser(t)), pagetest.NewRelay()
		p.Relay, r.P = r, p
		p.Connect()
		p.Classroom.SetRoomSize(id, len(r.Room.Seats))
		p.StartWith("r/" + id)

		room := p.Classroom.Room()
		pagetest.Expect(t, "the owner key", room.OwnerKey, "key-of-"+id)
		pagetest.Expect(t, "the name", p.Classroom.Dialog.Name.Text, "Teacher")
		room.BorrowToken()
		pagetest.Expect(t, "the token of the closed tab", room.Token, "secret")
	}
}

func TestStoredClassResultsCanBeSaved(t *testing.T) {
	r := pagetest.NewRelay()
	r.Me = 1
	p, out := pagetest.Visit(t, r, storedBrowser(t))
	p.Acted(func() { p.Classroom.Dialog.JoinRoom(false) })
	p.Acted(p.Classroom.SaveResults)

	pagetest.Expect(t, "the file", out.Saved, "\ufeff"+strings.ReplaceAll(
		`"Name","Correct","Asked","1. Who will win the election in term 1?","2. Again · Who will win the election in term 2?","3. Again · Who will win the election in term 3?"
"Correct answer","","","N1","Nobody",""
"Student 1","2","2","N1","Nobody",""
"学生 2","0","2","N2","","N3"
`, "\n", "\r\n"))
}
