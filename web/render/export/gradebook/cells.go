package gradebook

import "strings"

// Package csv cannot read what spreadsheets copy. They don't quote a cell for its quotation marks, so one may begin with a
// mark that nothing closes, and it must not swallow the rows below it.

// splitRecords returns the rows of a text, including blank ones. It stops just past rowsMax and a header, and past columnsMax.
func splitRecords(text string, separator byte) (records []*record) {
	for text != "" && len(records) <= rowsMax+1 {
		r := &record{number: len(records) + 1}
		records = append(records, r)

		for hasMore := true; hasMore; {
			cell, rest, isQuoted := cutCell(text, separator)
			if len(r.cells) <= columnsMax {
				r.cells = append(r.cells, cell)
			}
			r.hasStrayQuote = r.hasStrayQuote || separator != '\t' && !isQuoted && strings.Contains(cell, `"`)

			hasMore = rest != "" && rest[0] == separator
			text = rest[min(1, len(rest)):]
		}
	}
	return records
}

// cutCell returns the first cell of a text. rest begins with the separator or the line break that ends it.
func cutCell(text string, separator byte) (cell, rest string, isQuoted bool) {
	endsCell := func(i int) bool { return i == len(text) || text[i] == separator || text[i] == '\n' }

	// In copied cells, a tab always ends a cell.
	for i := 1; i < len(text) && text[0] == '"' && (text[i] != '\t' || separator != '\t'); i++ {
		if text[i] != '"' {
			continue
		}
		if i++; endsCell(i) {
			return strings.ReplaceAll(text[1:i-1], `""`, `"`), text[i:], true
		}
		if text[i] != '"' {
			break
		}
	}

	end := 0
	for !endsCell(end) {
		end++
	}
	return text[:end], text[end:], false
}
