package live

import (
	"slices"
	"strconv"
	"strings"

	"parley/web/texts"
)

// Results are the answers that a class has given in all runs of a room, in words. The relay forgets a question when the
// next one comes, so the browser of an owner keeps them.
type Results []Result

// Result is a closed question with its answers.
type Result struct {
	Run, Number uint32 // identify the question in the room
	Question    string
	Right       string // "" while the run has not shown the right answer
	Answers     []Answer
}

// Answer is what one member has answered.
type Answer struct {
	Member     uint32
	Name, Text string
}

// Score counts the answers to questions whose right answer is known.
type Score struct{ Right, All int }

// Pupil is a member who has answered at least once.
type Pupil struct {
	Member uint32
	Name   string
	Score
}

const (
	// keptResults holds the results of the last room that had any: its ID, and a line for each question.
	keptResults = "results"
	// resultsMax is how many questions are kept. The oldest are dropped.
	resultsMax = 500
)

// Find returns the result of a question, or nil.
func (all Results) Find(run, number uint32) *Result {
	if i := slices.IndexFunc(all, func(q Result) bool { return q.Run == run && q.Number == number }); i >= 0 {
		return &all[i]
	}
	return nil
}

// Record adds the result of a question, or only its right answer if the question is recorded already.
func (r *Room) Record(q Result) {
	switch old := r.Results.Find(q.Run, q.Number); {
	case old == nil:
		r.Results = append(r.Results[max(0, len(r.Results)+1-resultsMax):], q)
	case old.Right == q.Right:
		return
	default:
		old.Right = q.Right
	}
	r.storage.Keep(keptResults, r.ID+"\n"+r.Results.encode())
}

// encode writes a line for each question, with tabs between its fields. Names and texts have no control characters.
func (all Results) encode() string {
	var b strings.Builder
	for _, q := range all {
		fields := []string{strconv.Itoa(int(q.Run)), strconv.Itoa(int(q.Number)), q.Question, q.Right}
		for _, a := range q.Answers {
			fields = append(fields, strconv.Itoa(int(a.Member)), a.Name, a.Text)
		}
		b.WriteString(strings.Join(fields, "\t") + "\n")
	}
	return b.String()
}

// decodeResults reads what Record has kept, if it belongs to the room with this ID.
func decodeResults(kept, id string) (all Results) {
	lines, ok := strings.CutPrefix(kept, id+"\n")
	if !ok {
		return nil
	}
	number := func(s string) uint32 {
		n, _ := strconv.Atoi(s)
		return uint32(n)
	}
	for line := range strings.SplitSeq(lines, "\n") {
		fields := strings.Split(line, "\t")
		if len(fields) < 4 {
			continue
		}
		q := Result{Run: number(fields[0]), Number: number(fields[1]), Question: fields[2], Right: fields[3]}
		for a := fields[4:]; len(a) >= 3; a = a[3:] {
			q.Answers = append(q.Answers, Answer{number(a[0]), a[1], a[2]})
		}
		all = append(all, q)
	}
	return all
}

// add counts an answer, if the right one is known.
func (s *Score) add(text, right string) {
	if right == "" {
		return
	}
	s.All++
	if text == right {
		s.Right++
	}
}

// Score returns how many answers to the question were right.
func (q *Result) Score() (s Score) {
	for _, a := range q.Answers {
		s.add(a.Text, q.Right)
	}
	return s
}

// Pupils returns everybody who has answered, sorted by the names that they had last.
func (all Results) Pupils() (pupils []Pupil) {
	for _, q := range all {
		for _, a := range q.Answers {
			i := slices.IndexFunc(pupils, func(p Pupil) bool { return p.Member == a.Member })
			if i < 0 {
				i, pupils = len(pupils), append(pupils, Pupil{Member: a.Member})
			}
			pupils[i].Name = a.Name
			pupils[i].add(a.Text, q.Right)
		}
	}
	slices.SortFunc(pupils, func(a, b Pupil) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return pupils
}

// CSV returns a table with a row for each pupil and a column for each question. Its second row has the right answers.
// It begins with a byte order mark, without which spreadsheets misread names that are not ASCII.
func (all Results) CSV() string {
	head := []string{texts.Get("results.name"), texts.Get("results.right"), texts.Get("results.answered")}
	right := []string{texts.Get("results.right-answer"), "", ""}
	for _, q := range all {
		head, right = append(head, q.Question), append(right, q.Right)
	}
	table := "\ufeff" + csvRow(head) + csvRow(right)
	for _, p := range all.Pupils() {
		row := []string{p.Name, strconv.Itoa(p.Right), strconv.Itoa(p.All)}
		for _, q := range all {
			text := ""
			if i := slices.IndexFunc(q.Answers, func(a Answer) bool { return a.Member == p.Member }); i >= 0 {
				text = q.Answers[i].Text
			}
			row = append(row, text)
		}
		table += csvRow(row)
	}
	return table
}

// formulaStarts are the characters with which a formula begins in a spreadsheet.
const formulaStarts = "=+-@＝＋－＠"

// csvRow writes a line of CSV. Pupils choose their names, so an apostrophe turns what could be a formula into text. That
// also holds after a semicolon, where spreadsheets in many countries begin a new cell. Package encoding/csv would
// add fmt to the page's download.
func csvRow(cells []string) string {
	quoted := make([]string, len(cells))
	for i, cell := range cells {
		parts := strings.Split(cell, ";")
		for j, part := range parts {
			if strings.IndexAny(strings.TrimLeft(part, ` "`), formulaStarts) == 0 {
				parts[j] = "'" + part
			}
		}
		quoted[i] = `"` + strings.ReplaceAll(strings.Join(parts, ";"), `"`, `""`) + `"`
	}
	return strings.Join(quoted, ",") + "\r\n"
}
