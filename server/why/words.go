package why

import (
	"encoding/csv"
	"errors"
	"html/template"
	"slices"
	"strings"
)

// wordsFile is the file that says what other systems call each thing. Its own comment explains its columns.
const wordsFile = "words.txt"

// wordTable is a table of the page /why/words.
type wordTable struct {
	Title   string
	Systems []Link // the columns, with the documentation that has these words
	Rows    []wordRow
}

// wordRow is one thing or setting.
type wordRow struct {
	Link           // Parley's word, and the page that explains it
	Names []string // by system
}

// wordTables returns the tables of wordsFile in a language.
func (f *Folder) wordTables(lang string) (tables []wordTable, err error) {
	reader := csv.NewReader(strings.NewReader(f.words))
	reader.Comma, reader.Comment = '|', '#'
	rows, err := reader.ReadAll()
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	for _, row := range rows {
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
	}
	head := rows[0]
	langColumn := slices.Index(head, lang)
	// The columns of the systems follow those of the languages, whose codes have two letters.
	firstSystem := 1 + slices.IndexFunc(head[1:], func(name string) bool { return len(name) > 2 })
	if langColumn < 0 {
		return nil, errors.New("the first row has no column " + lang)
	}
	for _, row := range rows[1:] {
		switch {
		case row[0] == "table":
			t := wordTable{Title: row[langColumn]}
			for i := firstSystem; i < len(row); i++ {
				t.Systems = append(t.Systems, Link{head[i], row[i]})
			}
			tables = append(tables, t)
		case len(tables) == 0 || f.page(row[0]) == nil:
			return nil, errors.New(`a row begins with "table", or after that with the name of a page, not with ` + row[0])
		default:
			t := &tables[len(tables)-1]
			t.Rows = append(t.Rows, wordRow{Link{row[langColumn], address(lang, row[0])}, row[firstSystem:]})
		}
	}
	return tables, nil
}

// breakable returns the name of a setting as HTML in which a line can end after each of its parts.
func breakable(name string) template.HTML {
	return template.HTML(strings.NewReplacer(".", ".<wbr>", "_", "_<wbr>").Replace(template.HTMLEscapeString(name)))
}
