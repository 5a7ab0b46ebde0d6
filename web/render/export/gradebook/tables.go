package gradebook

import (
	"slices"
	"strconv"
	"strings"

	"parley/internal/spreadsheet"
)

// Row is a row of a table, in plain text. The first row of a table is its header.
type Row struct {
	Cells []string
	Link  string // the URL that the first cell opens, or ""
}

// Summary returns the number of links and the average score, as sentences.
func (b *Book) Summary() string {
	text := b.lang.Get("homework.summary", "links", strconv.Itoa(len(b.entries)), "graded", strconv.Itoa(len(b.graded)))
	if len(b.graded) == 0 {
		return text
	}
	total := 0
	for _, e := range b.graded {
		_, score := b.marks(e, "", "")
		total += score
	}
	average := strconv.FormatFloat(float64(total)/float64(len(b.graded)), 'f', 1, 64)
	return b.lang.Join(text, b.lang.Get("homework.average", "n", average, "all", strconv.Itoa(len(b.problems))))
}

// Attention lists the links that were not graded, or that share a name.
func (b *Book) Attention() []Row {
	rows := []Row{{Cells: []string{b.lang.Get("homework.line"), b.lang.Get("results.name"), b.lang.Get("homework.note")}}}
	for _, e := range b.entries {
		if e.note != "" {
			rows = append(rows, Row{Cells: []string{strconv.Itoa(e.Line), e.Name, e.note}})
		}
	}
	return rows
}

// Mistakes lists how many students made each mistake at least once, beginning with the most common.
func (b *Book) Mistakes() []Row {
	var names, unexplained []string
	for _, e := range b.graded {
		names = append(names, b.mistakesOf(e)...)
		for i, s := range b.solutions {
			if e.Answers[i] != s.Right && b.diagnose(i, e.Answers[i]) == "" {
				unexplained = append(unexplained, b.lang.Get("homework.other-mistake"))
				break
			}
		}
	}
	rows := []Row{{Cells: []string{b.lang.Get("homework.mistake"), b.lang.Get("homework.students")}}}
	for _, t := range append(rank(names), rank(unexplained)...) {
		rows = append(rows, Row{Cells: []string{t.name, b.ratio(t.count, len(b.graded))}})
	}
	return rows
}

// Students lists each student's score, with a mark for each problem.
func (b *Book) Students() []Row {
	rows := []Row{{Cells: []string{b.lang.Get("results.name"), b.lang.Get("results.right")}}}
	for i := range b.problems {
		rows[0].Cells = append(rows[0].Cells, strconv.Itoa(i+1))
	}
	for _, e := range b.graded {
		marks, score := b.marks(e, "✓", "✗")
		rows = append(rows, Row{append([]string{e.Name, b.ratio(score, len(marks))}, marks...), address(b.site, e.Link)})
	}
	return rows
}

// CSV returns a file with a row for every link, and 1 or 0 for each problem. Links that were not graded come last, with
// a note and no score. The score and the total have separate columns, because spreadsheets read "4/5" as a date.
func (b *Book) CSV() string {
	header := []string{b.lang.Get("results.name"), b.lang.Get("results.right"), b.lang.Get("results.asked")}
	for i := range b.problems {
		header = append(header, b.heading(i))
	}
	header = append(header, b.lang.Get("homework.mistakes"), b.lang.Get("homework.line"), b.lang.Get("homework.note"))
	rows := [][]string{header}
	for _, e := range b.graded {
		marks, score := b.marks(e, "1", "0")
		row := append([]string{e.Name, strconv.Itoa(score), strconv.Itoa(len(marks))}, marks...)
		rows = append(rows, append(row, strings.Join(b.mistakesOf(e), " · "), strconv.Itoa(e.Line), e.note))
	}
	for _, e := range b.entries {
		if !slices.Contains(b.graded, e) {
			rows = append(rows, slices.Concat([]string{e.Name}, make([]string, len(header)-3), []string{strconv.Itoa(e.Line), e.note}))
		}
	}
	return spreadsheet.CSV(rows)
}

func (b *Book) heading(i int) string {
	return strconv.Itoa(i+1) + ". " + KindNames(b.lang)[b.problems[i].Kind]
}

func (b *Book) ratio(n, all int) string {
	return b.lang.Get("results.score", "n", strconv.Itoa(n), "all", strconv.Itoa(all))
}
