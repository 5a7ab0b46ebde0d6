// Package spreadsheet writes CSV that spreadsheets open correctly, and in which they find no formula.
package spreadsheet

import (
	"encoding/csv"
	"strings"
	"unicode"
)

// CSV returns the rows as a file. The page adds a byte order mark when it saves one (web/static/shared/save.js).
func CSV(rows [][]string) string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.UseCRLF = true
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = EscapeFormulas(cell)
		}

		// Where semicolons separate cells, a whole line is one cell, and "-,1+2" is a formula.
		if len(cells) > 0 && cells[0] == "-" {
			cells[0] = "'-"
		}
		_ = w.Write(cells) // writing to a string cannot fail
	}
	w.Flush()
	return b.String()
}

// formulaPrefixes are the characters with which a formula begins in a spreadsheet.
const formulaPrefixes = "=+-@＝＋－＠"

// EscapeFormulas puts an apostrophe before a cell that could be a formula, which makes it plain text. It does the same after
// a semicolon, where spreadsheets in many countries begin a new cell. Control characters become spaces, because a tab or a
// carriage return can begin one too. The result is not quoted.
func EscapeFormulas(cell string) string {
	if cell == "-" { // it is no formula, and course platforms mark an empty field with it
		return cell
	}

	line := strings.Join(strings.FieldsFunc(cell, unicode.IsControl), " ")
	parts := strings.Split(line, ";")
	for i, part := range parts {
		if strings.IndexAny(strings.TrimLeft(part, ` "`), formulaPrefixes) == 0 {
			parts[i] = "'" + part
		}
	}
	return strings.Join(parts, ";")
}
