package gradebook

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/spreadsheet"
)

// CSV returns a file with the pasted rows or links in their order. Each has its own cells, its score, and 1 or 0 for each
// problem, or else a note. The score and the total have separate columns, because spreadsheets read "4/5" as a date.
//
// An ID such as 007 is written as it is. An apostrophe would make a spreadsheet keep the zeros, but a gradebook would no
// longer recognize the student.
func (b *Book) CSV() string {
	rows := [][]string{b.csvHeader()}
	for _, e := range b.entries {
		pasted := make([]string, b.sheet.width)
		copy(pasted, e.record.cells)

		grades := make([]string, len(b.problems)+3)
		if e.isGraded {
			marks, score := b.marks(e, "1", "0")
			grades = slices.Concat([]string{strconv.Itoa(score), strconv.Itoa(len(marks))}, marks, []string{strings.Join(b.mistakesOf(e), " · ")})
		}
		rows = append(rows, slices.Concat(pasted, []string{e.Name}, grades, []string{strconv.Itoa(e.record.number), b.join(e.notes)}))
	}
	return spreadsheet.CSV(rows)
}

// csvHeader returns a different name for each column, as an import needs.
func (b *Book) csvHeader() []string {
	names := make([]string, b.sheet.width)
	if b.sheet.header != nil {
		copy(names, b.sheet.header.cells)
	}
	for i := range names {
		names[i] = cmp.Or(names[i], b.lang.Get("homework.column", "n", strconv.Itoa(i+1)))
	}

	student := b.lang.Get("results.name")
	if b.sheet.width > 0 {
		student = b.lang.Get("homework.name-in-link")
	}
	names = append(names, student, b.lang.Get("results.right"), b.lang.Get("results.asked"))
	for i := range b.problems {
		names = append(names, b.heading(i))
	}
	names = append(names, b.lang.Get("homework.mistakes"), b.lang.Get(b.placeKey()), b.lang.Get("homework.note"))

	for i, name := range names {
		for n := 2; slices.Contains(names[:i], names[i]); n++ {
			names[i] = name + " (" + strconv.Itoa(n) + ")"
		}
	}
	return names
}
