package gradebook

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

// The answers to the problem of handIn.
const right, wrong = 3, 1

func handIn(name string, a problem.Answer) string { return resultLink(election("111 13 1"), name, a) }

// savedRows grades a text, and parses the CSV.
func savedRows(t *testing.T, text string) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(grade(t, text).CSV())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func TestFormRowsKeepTheirOrderAndCells(t *testing.T) {
	header := []string{"Time", "Email", "Student ID", "Link", "Comment"}
	var form [][]string
	for i := range 30 {
		name := fmt.Sprint("Öztürk, ", 99-i%28) // the last two students have the names and answers of the first two
		link := handIn(name, []problem.Answer{wrong, right}[i%2])
		form = append(form, []string{"1/5/2027 9:00", fmt.Sprintf("s%d@u.example", i), fmt.Sprintf("%07d", i), link, `Hard, but "fun"; thanks`})
	}

	for _, separator := range "\t,;" {
		for _, head := range [][][]string{nil, {header}} {
			var file strings.Builder
			file.WriteString("\ufeff")
			w := csv.NewWriter(&file)
			w.Comma, w.UseCRLF = separator, true
			if err := w.WriteAll(slices.Concat(head, form)); err != nil {
				t.Fatal(err)
			}

			rows := savedRows(t, file.String())
			if len(rows) != 31 || slices.Equal(rows[0][:5], header) != (head != nil) {
				t.Fatalf("separator %q: %d rows below %q", separator, len(rows)-1, rows[0])
			}
			for i, row := range rows[1:] {
				isFlagged := strings.Contains(row[len(row)-1], "Same name and answers")
				if !slices.Equal(row[:5], form[i]) || row[6] != fmt.Sprint(i%2) || isFlagged != (i >= 28) {
					t.Errorf("separator %q: row %d is %q", separator, i, row)
				}
			}
			if got := grade(t, file.String()).Summary(); !strings.Contains(got, "Graded: 30. Average of 30 results: 0.5") {
				t.Errorf("separator %q: %s", separator, got)
			}
		}
	}
}

func TestPastedText(t *testing.T) {
	ada, bob := handIn("Ada", right), handIn("Bob", wrong)
	links := strings.NewReplacer("ADA", ada, "BOB", bob, "CUT", bob[:len(bob)-3], "OLD", resultLink(election("1 1 1"), "Ada", 3),
		"SET", address("https://u.example", homework.Link{Set: homework.Set{Problems: []problem.Problem{election("111 13 1")}}}),
		"START", ada[:50], "END", ada[50:],
		"WRAPPED", ada[:50]+"\n"+ada[50:], "FILTERED", "https://filter.example/v3/__"+strings.Replace(bob, "#", "*", 1)+"__;Iw!!AbCd!eFgH$")

	// Each row of want has the pasted cells, the name and the score, and then the start of the note.
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"a mail filter":  {"ADA\nFILTERED", []string{"Name|Correct|Note", "Ada|1|", "Bob|0|"}},
		"mail":           {"Hi,\nBOB, thanks\nBest,\nBob", []string{"Name|Correct|Note", "Bob|0|"}},
		"a sentence":     {"Hi, see BOB", []string{"Name|Correct|Note", "Bob|0|"}},
		"wrapped mail":   {"Hi,see WRAPPED,thanks", []string{"Name|Correct|Note", "Ada|1|"}},
		"links alone":    {"BOB\nCUT\nADA\nBOB", []string{"Name|Correct|Note", "Bob|0|", "Bob||This link is incomplete", "Ada|1|", "Bob|0|Duplicate of line 1"}},
		"a missing link": {"007\t\n008\tADA\n\t\n009\t", []string{"Column 1|Column 2|Name in link|Correct|Note", "007||||No result link", "008|ADA|Ada|1|", "009||||No result link"}},
		"an empty first": {"Eve,\nAda,ADA", []string{"Column 1|Column 2|Name in link|Correct|Note", "Eve||||No result link", "Ada|ADA|Ada|1|"}},
		"formulas":       {"=A1\tNote\n=1+1\tADA", []string{"'=A1|Note|Name in link|Correct|Note (2)", "'=1+1|ADA|Ada|1|"}},
		"commas in names": {"L, Ada;ADA\nB, Bob;BOB", []string{
			"Column 1|Column 2|Name in link|Correct|Note", "L, Ada|ADA|Ada|1|", "B, Bob|BOB|Bob|0|",
		}},
		"quotes": {"Who\tLink\n\"Ada\" L\tADA\n5\" disk\t\"see\nBOB\"", []string{
			"Who|Link|Name in link|Correct|Note", `"Ada" L|ADA|Ada|1|`, `5" disk|see BOB|Bob|0|`,
		}},
		"uneven rows": {"Week 5\nWho\tLink\nA\tADA\tlate\nB\tBOB", []string{
			"Who|Link|Column 3|Name in link|Correct|Note", "A|ADA|late|Ada|1|", "B|BOB||Bob|0|",
		}},
		"several links in a row": {"ADA\tADA\nOLD\tBOB", []string{
			"Column 1|Column 2|Name in link|Correct|Note", "ADA|ADA|Ada|1|", "OLD|BOB|Bob|0|Belongs to another set",
		}},
		"a quotation mark that nothing closes": {"101\tADA\t\"hard\n102\tBOB\tok\n103\t\t5\"", []string{
			"Column 1|Column 2|Column 3|Name in link|Correct|Note", `101|ADA|"hard|Ada|1|`, "102|BOB|ok|Bob|0|", `103||5"|||No result link`,
		}},
		"typed rows": {"a@u.example, 002, ADA\nno@u.example, 004\nb@u.example, 003, BOB", []string{
			"Column 1|Column 2|Column 3|Name in link|Correct|Note", "a@u.example| 002| ADA|Ada|1|", "no@u.example| 004||||No result link", "b@u.example| 003| BOB|Bob|0|",
		}},
		"a link that is broken in a table": {"001\tWRAPPED\n002\t\n003\tBOB", []string{
			"Column 1|Column 2|Name in link|Correct|Note", "001|START|Ada||This link is incomplete", "END||||No result link", "002||||No result link", "003|BOB|Bob|0|",
		}},
		"the set's own link": {"Who,Solve SET,Link\nA,SET,ADA\nB,SET,", []string{
			"Who|Solve SET|Link|Name in link|Correct|Note", "A|SET|ADA|Ada|1|", "B|SET||||No result link",
		}},
		"a title in a wide row": {"Week 5,,\nWho,Link,\nA,ADA,", []string{
			"Who|Link|Column 3|Name in link|Correct|Note", "A|ADA||Ada|1|",
		}},
		"rows after a cell with lines": {"A,\"see\n\nADA\"\n,\nB,BOB\nB,BOB", []string{
			"Column 1|Column 2|Name in link|Correct|Note", "A|see ADA|Ada|1|", "B|BOB|Bob|0|", "B|BOB|Bob|0|Duplicate of row 3",
		}},
		"mail with tabs": {"From:\tAda\nTo:\tProf\nSubject:\tHW\nWRAPPED\nFrom:\tBob\nTo:\tProf\nBOB", []string{"Name|Correct|Note", "Ada|1|", "Bob|0|"}},
		"uneven rows with commas in names": {"L, Ada\t1\tADA\nN, Eve\t2\nB, Bob\t3\tBOB", []string{
			"Column 1|Column 2|Column 3|Name in link|Correct|Note", "L, Ada|1|ADA|Ada|1|", "N, Eve|2||||No result link", "B, Bob|3|BOB|Bob|0|",
		}},
		"no heading above the links": {"ID\tWho\n1\tZoe\till\n2\tA\tADA", []string{
			"ID|Who|Column 3|Name in link|Correct|Note", "1|Zoe|ill|||No result link", "2|A|ADA|Ada|1|",
		}},
		"a longer mail": {"Dear teacher,\nsorry, here it is: BOB\nWell, it was hard, but fun.\nBest regards,\nBob", []string{"Name|Correct|Note", "Bob|0|"}},
		"two results in a row": {"ADA\tBOB", []string{
			"Column 1|Column 2|Name in link|Correct|Note", "ADA|BOB|Ada|1|This row has several", "ADA|BOB|Bob|0|This row has several",
		}},
	} {
		rows := savedRows(t, links.Replace(c.text))
		score := slices.Index(rows[0], "Correct")
		matches := func(row []string, want string) bool {
			got, want := strings.Join(row[:score+1], "|")+"|"+row[len(row)-1], links.Replace(want)
			return got == want || !strings.HasSuffix(want, "|") && strings.HasPrefix(got, want)
		}
		if !slices.EqualFunc(rows, c.want, matches) {
			t.Errorf("%s: got %q, want %q", name, rows, c.want)
		}
	}
}

func TestRowWithoutLinkIsListed(t *testing.T) {
	b := grade(t, "Email\tLink", "ada@u.example\t"+handIn("Ada", right), "bob@u.example\tsee my mail")
	if got := fmt.Sprint(b.Attention()[1:]); !strings.Contains(got, "3 bob@u.example · see my mail No result link") {
		t.Errorf("to check: %s", got)
	}
	if got := b.Summary(); !strings.Contains(got, "Links found: 1.") || !strings.Contains(got, "Row 1 has the headings") {
		t.Errorf("the summary: %s", got)
	}
}

func TestLargeTableIsRefused(t *testing.T) {
	for _, rest := range []string{strings.Repeat("\nx\ty", 5000), strings.Repeat("\tx", 200), strings.Repeat("\n\t\t\t", 1_000_000)} {
		if _, err := Grade(texts.For("en"), "", "a\t"+handIn("Ada", right)+rest, Reading{}, ""); err == nil || !strings.Contains(err.Error(), "5000 rows") {
			t.Errorf("%.20q: %v", rest, err)
		}
	}
}
