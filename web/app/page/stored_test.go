package page_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/live/frame"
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
	return parseStorage(t, readStored(t, "localStorage.json"))
}

func parseStorage(t *testing.T, text string) pagetest.Storage {
	t.Helper()
	var dump map[string]string
	if err := json.Unmarshal([]byte(text), &dump); err != nil {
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

const storedResults = "Name,Correct,Asked,1. Who will win the election in term 1?," +
	"2. Again · Who will win the election in term 2?,3. Again · Who will win the election in term 3?\r\n" +
	"Correct answer,,,N1,Nobody,\r\nStudent 1,2,2,N1,Nobody,\r\n学生 2,0,2,N2,(missed),N3\r\n"

func TestStoredClassResultsAreTheFirstEntry(t *testing.T) {
	p, out := pagetest.Load(t, storedBrowser(t)), &pagetest.Platform{}
	p.SetPlatform(out)
	p.Press("room")
	pagetest.Expect(t, "the date", p.Screen().Room.Classes[0].Date, "Date unknown")
	p.Press("class-csv")
	pagetest.Expect(t, "the file", out.Saved, storedResults)

	p.Press("delete-class")
	p.Press("delete-class")
	pagetest.Expect(t, "the classes after deleting it", len(p.Screen().Room.Classes), 0)
}

func TestStoredClassResultsGrowInTheirRoom(t *testing.T) {
	r := pagetest.NewRelay()
	r.Me, r.Room.RunNumber = 1, 3
	p, out := pagetest.Visit(t, r, storedBrowser(t))
	p.Acted(func() { p.Classroom.Dialog.JoinRoom(false) })
	p.Classroom.SaveResults(p.Classroom.Class())
	pagetest.Expect(t, "the file", out.Saved, storedResults)

	r.Close(0, frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Missed: []uint32{2}})
	p = pagetest.Load(t, p.Stored)
	p.Press("room")
	pagetest.Expect(t, "the classes", len(p.Screen().Room.Classes), 1)
	pagetest.Contains(t, "the class", p.Screen().Room.Classes[0].Summary, "4 questions")
}

// classes.json has two classes, as the first page that kept results by room stored them. Never change it.
func TestStoredClassesOpen(t *testing.T) {
	dump, err := os.ReadFile("testdata/stored/1d51570d6/classes.json")
	if err != nil {
		t.Fatal(err)
	}
	p, out := pagetest.Load(t, parseStorage(t, string(dump))), &pagetest.Platform{}
	p.SetPlatform(out)
	p.Acted(func() { p.RunCommand("classes") })
	classes := p.Screen().Room.Classes
	pagetest.Expect(t, "the dates", fmt.Sprint(len(classes), " ", classes[0].Date, ", ", classes[1].Date), "2 2027-01-12 09:00, 2027-01-05 10:15")

	p.Acted(classes[1].Buttons[0].Do)
	pagetest.Contains(t, "the warning", p.Screen().Room.Warning, "2 questions are missing")
	p.Press("save-results")
	pagetest.Expect(t, "the name of the file", out.SavedName, "parley-results-2027-01-05-1015-possibly-incomplete.csv")
	pagetest.Expect(t, "the file", out.Saved, "Name,Correct,Asked,1. Who will win the election in term 3?\r\n"+
		"Correct answer,,,N1\r\nStudent 1,1,1,N1\r\n学生 2,0,1,(missed)\r\n")
}

// This classes.json has a class whose room the teacher ended, and a later one that they left. Never change it.
func TestStoredClassesKnowTheirEnds(t *testing.T) {
	dump, err := os.ReadFile("testdata/stored/6d2bb9edc/classes.json")
	if err != nil {
		t.Fatal(err)
	}
	p := pagetest.Load(t, parseStorage(t, string(dump)))
	p.Acted(func() { p.RunCommand("classes") })

	var rows []string
	for _, class := range p.Screen().Room.Classes {
		rows = append(rows, fmt.Sprint(class.Date, "; ", class.Summary, "; ", class.Warning, "; ", class.Buttons[2].Name))
	}
	pagetest.Expect(t, "the classes", strings.Join(rows, "\n"),
		"2027-01-12 09:00; 4 questions: The leader crashes; Possibly incomplete: this browser didn’t see every run to its end.; class-return\n"+
			"2027-01-05 10:15; 4 questions: The leader crashes; ; delete-class")
}
