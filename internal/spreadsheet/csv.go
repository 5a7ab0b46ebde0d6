// Package spreadsheet writes CSV that spreadsheets open correctly, and in which they find no formula.
package spreadsheet

import (
	"strings"
	"unicode"
)

// CSV returns the rows as a file. It begins with a byte order mark, without which spreadsheets misread names that are
// not ASCII.
func CSV(rows [][]string) string {
	var b strings.Builder
	b.WriteString("\ufeff")
	for _, row := range rows {
		b.WriteString(csvRow(row))
	}
	return b.String()
}

// csvRow writes a line of CSV. Package encoding/csv is not used, because it would add fmt to the page's download.
func csvRow(cells []string) string {
	quoted := make([]string, len(cells))
	for i, cell := range cells {
		quoted[i] = `"` + strings.ReplaceAll(EscapeFormulas(cell), `"`, `""`) + `"`
	}
	return strings.Join(quoted, ",") + "\r\n"
}

// formulaPrefixes are the characters with which a formula begins in a spreadsheet.
const formulaPrefixes = "=+-@＝＋－＠"

// EscapeFormulas puts an apostrophe before a cell that could be a formula, which makes it plain text. It does the same after
// a semicolon, where spreadsheets in many countries begin a new cell. Control characters become spaces, because a tab or a
// carriage return can begin one too. The result is not quoted.
func EscapeFormulas(cell string) string {
	line := strings.Join(strings.FieldsFunc(cell, unicode.IsControl), " ")
	parts := strings.Split(line, ";")
	for i, part := range parts {
		if strings.IndexAny(strings.TrimLeft(part, ` "`), formulaPrefixes) == 0 {
			parts[i] = "'" + part
		}
	}
	return strings.Join(parts, ";")
}
