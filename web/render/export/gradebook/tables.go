package gradebook

import (
	"strconv"
	"strings"

	"parley/consensus/lab/practice/homework"
)

// Row is a row of a table, in plain text. The first row of a table is its header.
type Row struct {
	Cells []string
	Link  string // the URL that the first cell opens, or ""
}

// Summary returns the number of links, the average score and the row of the header, as sentences.
func (b *Book) Summary() string {
	graded := 0
	for _, e := range b.entries {
		if e.isGraded {
			graded++
		}
	}
	sentences := []string{b.lang.Get("homework.summary", "links", strconv.Itoa(b.linkCount), "graded", strconv.Itoa(graded))}

	if len(b.counted) > 0 {
		total := 0
		for _, e := range b.counted {
			_, score := b.marks(e, "", "")
			total += score
		}
		average := strconv.FormatFloat(float64(total)/float64(len(b.counted)), 'f', 1, 64)
		sentences = append(sentences, b.lang.Count("homework.average", len(b.counted), "score", average, "all", strconv.Itoa(len(b.problems))))
	}

	if header := b.sheet.header; header != nil {
		sentences = append(sentences, b.lang.Get("homework.header", "row", strconv.Itoa(header.number)))
	}
	return b.join(sentences)
}

// Attention lists the links and rows that were not graded, or that share a name.
func (b *Book) Attention() []Row {
	rows := []Row{{Cells: []string{b.lang.Get(b.placeKey()), b.lang.Get("results.name"), b.lang.Get("homework.note")}}}
	for _, e := range b.entries {
		if len(e.notes) > 0 {
			rows = append(rows, Row{Cells: []string{strconv.Itoa(e.record.number), e.describe(), b.join(e.notes)}})
		}
	}
	return rows
}

// describe returns the name and the first cells without a link, by which a teacher recognizes the student.
func (e *entry) describe() string {
	const cellsMax = 6
	var cells []string
	for _, cell := range append([]string{e.Name}, e.record.cells...) {
		if len(cells) < cellsMax && !isBlank(cell) && (cell == e.Name || !homework.MayHoldLink(cell)) {
			cells = append(cells, homework.Clean(cell))
		}
	}
	return strings.Join(cells, " · ")
}

// Mistakes lists how many results have each mistake at least once, beginning with the most common.
func (b *Book) Mistakes() []Row {
	var names, unexplained []string
	for _, e := range b.counted {
		names = append(names, b.mistakesOf(e)...)
		for i, s := range b.solutions {
			if e.Answers[i] != s.Right && b.diagnose(i, e.Answers[i]) == "" {
				unexplained = append(unexplained, b.lang.Get("homework.other-mistake"))
				break
			}
		}
	}
	rows := []Row{{Cells: []string{b.lang.Get("homework.mistake"), b.lang.Get("homework.results")}}}
	for _, t := range append(rank(names), rank(unexplained)...) {
		rows = append(rows, Row{Cells: []string{t.name, b.ratio(t.count, len(b.counted))}})
	}
	return rows
}

// Students lists each score in the order of the text, with a mark for each problem.
func (b *Book) Students() []Row {
	rows := []Row{{Cells: []string{b.lang.Get("results.name"), b.lang.Get("results.right")}}}
	for i := range b.problems {
		rows[0].Cells = append(rows[0].Cells, strconv.Itoa(i+1))
	}
	for _, e := range b.entries {
		if e.isGraded {
			marks, score := b.marks(e, "✓", "✗")
			rows = append(rows, Row{append([]string{e.Name, b.ratio(score, len(marks))}, marks...), address(b.site, e.Link)})
		}
	}
	return rows
}

func (b *Book) join(sentences []string) (text string) {
	for _, sentence := range sentences {
		text = b.lang.Join(text, sentence)
	}
	return text
}

func (b *Book) heading(i int) string {
	return strconv.Itoa(i+1) + ". " + KindNames(b.lang)[b.problems[i].Kind]
}

func (b *Book) ratio(n, all int) string {
	return b.lang.Get("results.score", "n", strconv.Itoa(n), "all", strconv.Itoa(all))
}
