package live

import (
	"slices"
	"strconv"
	"strings"

	"parley/internal/spreadsheet"
	"parley/web/texts"
)

// Results are the answers that a class has given in all runs of a room, in words. The relay forgets a question when the
// next one comes, so the browser of an owner keeps them.
type Results []Result

// Result is a closed question with its answers.
type Result struct {
	Run, Number uint32 // identify the question in the room
	Question    string
	RightAnswer string // "" while the run has not shown the right answer
	Answers     []Answer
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

const (
	// resultsStorageKey stores the results of the last room that had any: its ID, and a line for each question.
	resultsStorageKey = "results"
	// resultsMax is how many questions are kept. The oldest are dropped.
	resultsMax = 500

	// A stored line has the fields of the question, followed by those of each answer.
	fieldsPerQuestion = 4
	fieldsPerAnswer   = 3
)

// Heading returns the text of question i with its number, because a room can ask the same question again.
func (all Results) Heading(i int) string { return strconv.Itoa(i+1) + ". " + all[i].Question }

// Find returns the result of a question, or nil.
func (all Results) Find(run, number uint32) *Result {
	if i := slices.IndexFunc(all, func(result Result) bool { return result.Run == run && result.Number == number }); i >= 0 {
		return &all[i]
	}
	return nil
}

// RecordResult adds the result of a question, or only its right answer if the question is recorded already.
func (r *Room) RecordResult(result Result) {
	switch old := r.Results.Find(result.Run, result.Number); {
	case old == nil:
		r.Results = append(r.Results[max(0, len(r.Results)+1-resultsMax):], result)
	case old.RightAnswer == result.RightAnswer:
		return
	default:
		old.RightAnswer = result.RightAnswer
	}

	r.AreResultsUnsaved = !r.storage.Store(resultsStorageKey, r.ID+"\n"+r.Results.encode())
	if r.AreResultsUnsaved {
		r.player.Unsaved.Report(texts.Get("unsaved.results"))
	}
}

// encode writes a line for each question, with tabs between its fields. Names and texts have no control characters.
func (all Results) encode() string {
	var b strings.Builder
	for _, result := range all {
		fields := []string{strconv.Itoa(int(result.Run)), strconv.Itoa(int(result.Number)), result.Question, result.RightAnswer}
		for _, a := range result.Answers {
			fields = append(fields, strconv.Itoa(int(a.Member)), a.Name, a.Text)
		}
		b.WriteString(strings.Join(fields, "\t") + "\n")
	}
	return b.String()
}

// decodeResults reads what RecordResult has stored, if it belongs to the room with this ID.
func decodeResults(stored, roomID string) (all Results) {
	lines, ok := strings.CutPrefix(stored, roomID+"\n")
	if !ok {
		return nil
	}
	parseNumber := func(s string) uint32 {
		n, _ := strconv.Atoi(s)
		return uint32(n)
	}
	for line := range strings.SplitSeq(lines, "\n") {
		fields := strings.Split(line, "\t")
		if len(fields) < fieldsPerQuestion {
			continue
		}
		result := Result{Run: parseNumber(fields[0]), Number: parseNumber(fields[1]), Question: fields[2], RightAnswer: fields[3]}
		for rest := fields[fieldsPerQuestion:]; len(rest) >= fieldsPerAnswer; rest = rest[fieldsPerAnswer:] {
			result.Answers = append(result.Answers, Answer{Member: parseNumber(rest[0]), Name: rest[1], Text: rest[2]})
		}
		all = append(all, result)
	}
	return all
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

// answerOf returns the text of a member's answer, or "" if they gave none.
func (r *Result) answerOf(member uint32) string {
	for _, a := range r.Answers {
		if a.Member == member {
			return a.Text
		}
	}
	return ""
}

// Students returns everybody who was asked, sorted by their latest names.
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
	slices.SortFunc(students, func(a, b Student) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return students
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
			row = append(row, result.answerOf(p.Member))
		}
		table = append(table, row)
	}
	return spreadsheet.CSV(table)
}
