package gradebook

import (
	"bufio"
	"encoding/csv"
	"errors"
	"slices"
	"strings"
	"unicode"

	"parley/consensus/lab/practice/homework"
)

// sheet is pasted text that was read as a table. Plain text has a record without cells for each link.
type sheet struct {
	header  *record // nil if there is none
	records []*record
	width   int // the number of cells in the longest record; 0 for plain text
}

// record is a row of a sheet.
type record struct {
	line     int // where it begins in the text, counted from 1
	cells    []string
	links    []homework.Found
	linkCell int // the index of the last cell with a link
}

// readSheet reads a text as a table if it is one, and otherwise as plain text. It stops after more than linksMax links.
func readSheet(text string) sheet {
	text = strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(text)

	table := sheet{records: findTable(text)}
	table.findLinks()
	intact, all := table.countLinks()
	if intact == all && all > 0 {
		return table
	}

	// Links that a mail program has wrapped are intact only in plain text.
	var plain sheet
	for _, found := range homework.Find(text, linksMax+1) {
		plain.records = append(plain.records, &record{line: found.Line, links: []homework.Found{found}})
	}
	if rejoined, _ := plain.countLinks(); all == 0 || rejoined > intact {
		return plain
	}
	return table
}

func (s *sheet) countLinks() (intact, all int) {
	for _, r := range s.records {
		for _, found := range r.links {
			all++
			if found.Err == nil {
				intact++
			}
		}
	}
	return intact, all
}

// findLinks fills in the links of each record, the width and the header.
func (s *sheet) findLinks() {
	count := 0
	for _, r := range s.records {
		s.width = max(s.width, len(r.cells))
		for i, cell := range r.cells {
			for _, found := range homework.Find(cell, linksMax+1-count) {
				r.links, r.linkCell = append(r.links, found), i
				count++
			}
		}
	}

	first := slices.IndexFunc(s.records, func(r *record) bool { return len(r.links) > 0 })
	for i, r := range s.records[:max(first, 0)] {
		if r.isHeaderOf(s.records[first]) {
			s.header, s.records = r, slices.Delete(s.records, i, i+1)
			return
		}
	}
}

// isHeaderOf tells a header from a student who has handed in no link. below is a record with a link.
func (r *record) isHeaderOf(below *record) bool {
	for i, cell := range r.cells[:min(len(r.cells), len(below.cells))] {
		if isIdentifier(cell) && isIdentifier(below.cells[i]) {
			return false
		}
	}
	return below.linkCell < len(r.cells) && !isBlank(r.cells[below.linkCell])
}

// isIdentifier reports whether a cell looks like an email address, a student ID or a time.
func isIdentifier(cell string) bool {
	digits := 0
	for _, c := range cell {
		if unicode.IsDigit(c) {
			digits++
		}
	}
	isAddress := strings.Contains(cell, "@") && len(strings.Fields(cell)) == 1
	return isAddress || digits > 0 && 2*digits >= len(cell)
}

func isBlank(cell string) bool { return strings.TrimSpace(cell) == "" }

// findTable returns the records of a text with the separator that fits it best, or nil if the text is not a table.
// Spreadsheets copy cells with tabs, and save them with commas or, in many countries, semicolons.
func findTable(text string) (best []*record) {
	bestFit := 0
	for _, separator := range "\t,;" {
		if !strings.ContainsRune(text, separator) {
			continue
		}

		records := readRecords(text, separator)
		fit := measureFit(records, separator)
		if fit > 0 && separator == '\t' {
			return records
		}
		if fit > bestFit {
			best, bestFit = records, fit
		}
	}
	return best
}

// measureFit returns a positive number if records look like a table, and the more cells they have the higher it is. Mail
// has commas too, but in fewer of its lines, and with a space after them.
func measureFit(records []*record, separator rune) int {
	isPadded := func(cell string) bool { return strings.HasPrefix(cell, " ") }
	isRectangle := len(records) > 1
	splitCount, cellsBesideLinks := 0, 0
	for _, r := range records {
		isRectangle = isRectangle && len(r.cells) == len(records[0].cells)
		if len(r.cells) > 1 {
			splitCount++
		}

		isProse := separator != '\t' && slices.ContainsFunc(r.cells, isPadded)
		if !isProse && slices.ContainsFunc(r.cells, homework.MayHoldLink) {
			cellsBesideLinks += len(slices.DeleteFunc(slices.Clone(r.cells), isBlank)) - 1
		}
	}

	switch {
	case 2*splitCount <= len(records):
		return 0
	case isRectangle:
		return cellsBesideLinks + 1
	default:
		return cellsBesideLinks
	}
}

// readRecords returns the records of a text that are not blank. It stops after more than rowsMax and a header.
func readRecords(text string, separator rune) (records []*record) {
	buffer := bufio.NewReader(nil)
	for line := 1; len(records) <= rowsMax+1; {
		rest := strings.TrimLeft(text, "\n")
		if rest == "" {
			break
		}
		line += len(text) - len(rest)

		cells, length := readRecord(buffer, rest, separator)
		if !isBlank(strings.Join(cells, "")) {
			records = append(records, &record{line: line, cells: cells})
		}
		line += strings.Count(rest[:length], "\n")
		text = rest[length:]
	}
	return records
}

// readRecord returns the first record of a text, and its length in bytes. Spreadsheets don't quote every cell with a
// quotation mark that they copy, and such a cell must not swallow the rows below it.
func readRecord(buffer *bufio.Reader, text string, separator rune) (cells []string, length int) {
	read := func(isLazy bool) (err error) {
		buffer.Reset(strings.NewReader(text))
		r := csv.NewReader(buffer)
		r.Comma, r.LazyQuotes = separator, isLazy
		cells, err = r.Read()
		length = int(r.InputOffset())
		return err
	}

	err := read(false)
	if errors.Is(err, csv.ErrBareQuote) {
		err = read(true)
	}
	if err != nil {
		line, _, _ := strings.Cut(text, "\n")
		return strings.Split(line, string(separator)), len(line)
	}
	return cells, length
}
