package gradebook

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

func withoutLineBreaks(cells []string) (plain []string) {
	for _, cell := range cells {
		plain = append(plain, strings.Join(strings.FieldsFunc(cell, func(r rune) bool { return r == '\n' }), " "))
	}
	return plain
}

// expectCells compares the start of each saved row with a table.
func expectCells(t *testing.T, saved, table [][]string) {
	t.Helper()
	if !slices.EqualFunc(saved, table, func(got, want []string) bool { return slices.Equal(got[:len(want)], withoutLineBreaks(want)) }) {
		t.Fatalf("got\n%q\nwant\n%q", saved, table)
	}
}

// The files imitate what course platforms and forms export.
func TestExportsKeepTheirHeadingsAndCells(t *testing.T) {
	for name, links := range map[string]int{"canvas-quiz": 3, "three-header-rows": 2, "moodle-responses": 2, "moodle-worksheet": 2, "ticked-boxes": 3} {
		content, err := os.ReadFile("testdata/" + name + ".csv")
		if err != nil {
			t.Fatal(err)
		}
		table, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(content), "\ufeff"))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}

		expectCells(t, savedRows(t, string(content)), table)
		if got := grade(t, string(content)).Summary(); !strings.HasPrefix(got, fmt.Sprintf("Links found: %d. Graded: %[1]d.", links)) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestTheTeacherOverridesTheRules(t *testing.T) {
	text := "Zoe\tsorry, I was ill\nAda\t" + handIn("Ada", right)
	for _, c := range []struct {
		text          string
		chosen, shown Reading
		firstCell     string // of the saved file
	}{
		{text, Reading{}, Reading{"tabs", "1"}, "Zoe"},
		{text, Reading{Headings: "none"}, Reading{"tabs", "none"}, "Column 1"},
		{text, Reading{Format: "text", Headings: "1"}, Reading{"text", "none"}, "Name"},
		{text, Reading{Format: "commas", Headings: "1"}, Reading{"commas", "1"}, "Zoe sorry"},
		{"a@u.example" + text, Reading{}, Reading{"tabs", "none"}, "Column 1"},
		{"a@u.example" + text, Reading{Headings: "1"}, Reading{"tabs", "1"}, "a@u.exampleZoe"},
	} {
		b, err := Grade(texts.For("en"), "", c.text, c.chosen, "")
		if err != nil {
			t.Fatal(err)
		}
		if b.Reading() != c.shown || !strings.HasPrefix(b.CSV(), c.firstCell+",") {
			t.Errorf("with %+v, the reading is %+v, and the file\n%s", c.chosen, b.Reading(), b.CSV())
		}
	}
}

func TestTheSummaryCountsResults(t *testing.T) {
	b := grade(t, handIn("Ada", right), handIn("Ada", wrong))
	if summary, heading := b.Summary(), b.Mistakes()[0].Cells[1]; !strings.Contains(summary, "Average of 2 results") || heading != "Results" {
		t.Errorf("the summary is %q, and the mistakes are counted as %q", summary, heading)
	}
}

// randomTable returns headings and rows with an ID, awkward cells and mostly a link. scores has "" for a row without one.
func randomTable(random *rand.Rand) (table [][]string, scores []string) {
	awkward := []string{"", "ok", "-", `"hard`, `5"`, `a "b" c`, "Doe, J", "1,5", "x;y", "a, b; c", "two\nlines", "\"two\"\nlines, 5\"", "李四"}
	width := 2 + random.IntN(4)
	linkColumn := 1 + random.IntN(width-1)

	headings := []string{"ID"}
	for i := 1; i < width; i++ {
		headings = append(headings, fmt.Sprintf([]string{"%d.0", "10%d", "Q%d, part a", "Q%d; b", "%d: Paste\nit here"}[random.IntN(5)], i))
	}
	table = append(table, headings)

	for student := range 3 + random.IntN(12) {
		row := []string{fmt.Sprintf("%04d", student)}
		for len(row) < width {
			row = append(row, awkward[random.IntN(len(awkward))])
		}

		score := ""
		if student == 2 || random.IntN(4) > 0 {
			n := random.IntN(2)
			row[linkColumn], score = handIn(fmt.Sprint("Student ", student), []problem.Answer{wrong, right}[n]), fmt.Sprint(n)
		}
		table, scores = append(table, row), append(scores, score)
	}
	return table, scores
}

func asFile(table [][]string, separator rune) string {
	var file strings.Builder
	w := csv.NewWriter(&file)
	w.Comma, w.UseCRLF = separator, true
	_ = w.WriteAll(table)
	return file.String()
}

// asCopied returns a table as a spreadsheet copies it. It quotes only the cells that have one of some characters.
func asCopied(table [][]string, quoted, lineEnd string) (text string) {
	for _, row := range table {
		cells := slices.Clone(row)
		for i, cell := range cells {
			if strings.ContainsAny(cell, quoted) {
				cells[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			}
		}
		text += strings.Join(cells, "\t") + lineEnd
	}
	return text
}

func TestEachStudentKeepsTheirCellsAndScore(t *testing.T) {
	for seed := range uint64(500) {
		table, scores := randomTable(rand.New(rand.NewPCG(seed, 0)))
		for name, text := range map[string]string{
			"commas": asFile(table, ','), "semicolons": asFile(table, ';'),
			"Excel": asCopied(table, "\n", "\r\n"), "Excel, with quoted marks": asCopied(table, "\n\"", "\r\n"), "LibreOffice": asCopied(table, "\n", "\n"),
		} {
			saved := savedRows(t, text)
			t.Run(fmt.Sprint(seed, " ", name), func(t *testing.T) {
				expectCells(t, saved, table)
				for i, row := range saved[1:] {
					if score := row[len(table[0])+1]; score != scores[i] {
						t.Errorf("student %d has the score %q, want %q", i, score, scores[i])
					}
				}
			})
		}
	}
}

func BenchmarkGrade(b *testing.B) {
	table := [][]string{{"ID", "Name", "Link", "Comment"}}
	for i := range linksMax {
		table = append(table, []string{fmt.Sprint(i), "Doe, J", handIn(fmt.Sprint("Student ", i), right), "Hard; but fun"})
	}
	text := asFile(table, ',')
	for b.Loop() {
		if _, err := Grade(texts.For("en"), "", text, Reading{}, ""); err != nil {
			b.Fatal(err)
		}
	}
}

func TestOrdinarySpreadsheetsKeepTheirHeadings(t *testing.T) {
	link := handIn("Student A", right)
	for name, c := range map[string]struct {
		text          string
		chosen, shown Reading
	}{
		"padded rows":           {"ID,Name,Link,,,,\n0041,A," + link + ",,,,\n", Reading{}, Reading{"commas", "1"}},
		"a tab before each ID":  {"ID,Name,Link\n\"\t0041\",A," + link + "\n\"\t0042\",B," + link + "\n", Reading{}, Reading{"commas", "1"}},
		"a tab before each row": {"\tID,Name,Link\n\t0041,A," + link + "\n", Reading{}, Reading{"commas", "1"}},
		"a row with more cells": {"ID,Name,Link\n0041,A," + link + "\n0042,B," + link + ",late,ill,seen\n", Reading{}, Reading{"commas", "1"}},
		"a label and its value": {"Course,CS 101,\nID,Name,Link\n0041,A," + link + "\n", Reading{Headings: "2"}, Reading{"commas", "2"}},
	} {
		b, err := Grade(texts.For("en"), "", c.text, c.chosen, "")
		if err != nil {
			t.Fatal(name, err)
		}
		if b.Reading() != c.shown || !strings.HasPrefix(b.CSV(), "ID,Name,Link,") {
			t.Errorf("%s is read as %+v, and saved as\n%s", name, b.Reading(), b.CSV())
		}
	}
}

func TestAnyRowAboveTheLinksIsOffered(t *testing.T) {
	text := strings.Repeat("Course,,CS 101\n", 30) + "ID,Name,Link\n0041,A," + handIn("Student A", right) + "\n0042,B,\n"
	rows := grade(t, text).HeadingRows()
	if len(rows) != 31 || fmt.Sprint(rows[0].Cells, rows[30].Cells) != "[1 Course CS 101] [31 ID Name Link]" {
		t.Errorf("the rows are %v", rows)
	}
}
