package live

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/sorting"
	"parley/internal/spreadsheet"
	"parley/web/texts"
)

// Results are the answers that a class has given in all runs of a room, in words. The relay keeps only those of
// its current run, so the browser of an owner keeps them in an [Archive].
type Results []Result

// TitleSeparator stands between the title of a run and the text of a question.
const TitleSeparator = " · "

// Result is a closed question with its answers.
type Result struct {
	Run, Number uint32 // identify the question in the room
	Question    string
	RightAnswer string // "" while the run has not shown the right answer
	Answers     []Answer

	RetractsAnswer bool // the run has changed, so the RightAnswer of an earlier copy may be wrong; not stored
}

// Answer is what one member has answered. Its Text is "" if they let the countdown run out.
type Answer struct {
	Member     uint32
	Name, Text string
}

// Score counts the questions whose right answer is known. One that was missed counts as wrong.
type Score struct{ Correct, Total int }

// Student is a member who was asked at least once.
type Student struct {
	Member uint32
	Name   string
	Score
}

// Heading returns the text of question i with its number, because a room can ask the same question again.
func (all Results) Heading(i int) string { return strconv.Itoa(i+1) + ". " + all[i].Question }

// Find returns the result of a question, or nil.
func (all Results) Find(run, number uint32) *Result {
	if i := slices.IndexFunc(all, func(result Result) bool { return result.Run == run && result.Number == number }); i >= 0 {
		return &all[i]
	}
	return nil
}

// put adds a result, or replaces an earlier copy, and reports whether that changed anything. A copy with the right answer
// is never replaced by one without, which comes from a tab that has not seen as much of the run, unless it retracts it.
func (all *Results) put(result Result) bool {
	old := all.Find(result.Run, result.Number)
	if old == nil {
		*all = append(*all, result)
		sorting.Func(*all, func(a, b Result) int { return cmp.Or(cmp.Compare(a.Run, b.Run), cmp.Compare(a.Number, b.Number)) })
		return true
	}

	isBehind := old.RightAnswer != "" && result.RightAnswer == "" && !result.RetractsAnswer
	isSame := old.Question == result.Question && old.RightAnswer == result.RightAnswer && slices.Equal(old.Answers, result.Answers)
	if isBehind || isSame {
		return false
	}
	*old = result
	return true
}

// add counts an answer, if the right one is known.
func (s *Score) add(answer, rightAnswer string) {
	if rightAnswer == "" {
		return
	}
	s.Total++
	if answer == rightAnswer {
		s.Correct++
	}
}

// Score returns how many answers to the question were right.
func (r *Result) Score() (s Score) {
	for _, a := range r.Answers {
		s.add(a.Text, r.RightAnswer)
	}
	return s
}

// cellOf returns the text of a member's answer, a mark if they missed the question, or "" if they were not asked.
func (r *Result) cellOf(member uint32) string {
	for _, a := range r.Answers {
		if a.Member == member {
			return cmp.Or(a.Text, texts.Get("results.missed"))
		}
	}
	return ""
}

// Students returns everybody who was asked, sorted by their latest names. No two have the same name.
func (all Results) Students() (students []Student) {
	for _, result := range all {
		for _, a := range result.Answers {
			i := slices.IndexFunc(students, func(p Student) bool { return p.Member == a.Member })
			if i < 0 {
				i = len(students)
				students = append(students, Student{Member: a.Member})
			}
			students[i].Name = a.Name
			students[i].add(a.Text, result.RightAnswer)
		}
	}

	numberNamesakes(students)
	sorting.StableFunc(students, func(a, b Student) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return students
}

// numberNamesakes gives a number to each student who has the name of one who joined earlier. A room keeps the names of its
// members apart, but results also have those who have left it.
func numberNamesakes(students []Student) {
	sorting.Func(students, func(a, b Student) int { return cmp.Compare(a.Member, b.Member) })
	for i := range students {
		name, rivals := students[i].Name, students[:i]
		hasSameName := func(other Student) bool {
			return other.Member != students[i].Member && strings.EqualFold(other.Name, students[i].Name)
		}
		for n := 2; slices.ContainsFunc(rivals, hasSameName); n++ {
			students[i].Name = name + " (" + strconv.Itoa(n) + ")"
			rivals = students // a later student may have chosen that very name
		}
	}
}

// CSV returns a table with a row for each student and a column for each question. Its second row has the right answers.
func (all Results) CSV() string {
	header := []string{texts.Get("results.name"), texts.Get("results.right"), texts.Get("results.asked")}
	rightAnswers := []string{texts.Get("results.right-answer"), "", ""}
	for i, result := range all {
		header = append(header, all.Heading(i))
		rightAnswers = append(rightAnswers, result.RightAnswer)
	}
	table := [][]string{header, rightAnswers}
	for _, p := range all.Students() {
		row := []string{p.Name, strconv.Itoa(p.Correct), strconv.Itoa(p.Total)}
		for _, result := range all {
			row = append(row, result.cellOf(p.Member))
		}
		table = append(table, row)
	}
	return spreadsheet.CSV(table)
}
