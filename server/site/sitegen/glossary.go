package sitegen

import (
	"encoding/csv"
	"errors"
	"html/template"
	"slices"
	"strings"
)

// glossaryFile lists Parley's terms and those of other systems. A comment in the file explains its columns.
const glossaryFile = "words.txt"

// glossaryTable is a table of the page /why/words.
type glossaryTable struct {
	Title   string
	Systems []link // the columns, each with a link to the system's documentation
	Rows    []glossaryRow
}

// glossaryRow is one concept or setting.
type glossaryRow struct {
	link           // Parley's term, and the page that explains it
	Names []string // the term of each system, in the order of Systems
}

// glossaryTables returns the tables of glossaryFile in a language.
func (c *Content) glossaryTables(lang string) (tables []glossaryTable, err error) {
	rows, err := readGlossaryRows(c.glossaryText)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	header := rows[0]
	langColumn := slices.Index(header, lang)
	// The columns of the systems follow those of the languages, whose codes have two letters.
	firstSystemColumn := 1 + slices.IndexFunc(header[1:], func(name string) bool { return len(name) > 2 })
	if langColumn < 0 {
		return nil, errors.New("the first row has no column " + lang)
	}
	for _, row := range rows[1:] {
		switch {
		case row[0] == "table":
			t := glossaryTable{Title: row[langColumn]}
			for i := firstSystemColumn; i < len(row); i++ {
				t.Systems = append(t.Systems, link{header[i], row[i]})
			}
			tables = append(tables, t)
		case len(tables) == 0 || c.question(row[0]) == nil:
			return nil, errors.New(`a row begins with "table", or after that with the name of a page, not with ` + row[0])
		default:
			t := &tables[len(tables)-1]
			t.Rows = append(t.Rows, glossaryRow{link{row[langColumn], address(lang, "why/"+row[0])}, row[firstSystemColumn:]})
		}
	}
	return tables, nil
}

// readGlossaryRows splits the text of glossaryFile into rows of cells, without the spaces around the cells.
func readGlossaryRows(text string) ([][]string, error) {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.Comment = '|', '#'
	rows, err := reader.ReadAll()
	for _, row := range rows {
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
	}
	return rows, err
}

// glossaryNote returns the key of the text for a cell such as "(none)", or "" if the cell holds a system's own term.
func glossaryNote(cell string) string {
	if !strings.HasPrefix(cell, "(") {
		return ""
	}
	return "q.cell." + strings.Trim(cell, "()")
}

// withLineBreaks returns the name of a setting as HTML in which a line can end after each of its parts.
func withLineBreaks(name string) template.HTML {
	return template.HTML(strings.NewReplacer(".", ".<wbr>", "_", "_<wbr>").Replace(template.HTMLEscapeString(name)))
}
