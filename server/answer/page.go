package answer

import (
	"bytes"
	"errors"
	"html"
	"strings"
)

// Slot is the part of a page between the strings Before and After. If After is empty, the slot is empty and directly
// follows Before. Each slot is searched for after the previous one.
type Slot struct{ Before, After string }

// Page is an HTML page that is split at its slots.
type Page struct {
	fixed    [][]byte // the pieces before, between and after the slots
	original [][]byte // the content of each slot
}

// ParsePage finds the slots of a page. The error begins with name and says which slot is missing.
func ParsePage(name string, page []byte, slots ...Slot) (Page, error) {
	var p Page
	for _, s := range slots {
		begin := bytes.Index(page, []byte(s.Before))
		if begin < 0 {
			return p, errors.New(name + " has no " + s.Before)
		}
		begin += len(s.Before)
		end := bytes.Index(page[begin:], []byte(s.After))
		if end < 0 {
			return p, errors.New(name + " has no " + s.After + " after " + s.Before)
		}
		end += begin
		p.fixed, p.original = append(p.fixed, page[:begin]), append(p.original, page[begin:end])
		page = page[end:]
	}
	p.fixed = append(p.fixed, page)
	return p, nil
}

// Fill returns the page with this markup in its slots. An empty string keeps the original content
// of a slot.
func (p Page) Fill(slots ...string) []byte {
	var b []byte
	for i, f := range p.fixed {
		b = append(b, f...)
		switch {
		case i < len(slots) && slots[i] != "":
			b = append(b, slots[i]...)
		case i < len(p.original):
			b = append(b, p.original[i]...)
		}
	}
	return b
}

// Tag returns an HTML start tag as an indented line. The attributes are pairs of a name and a value. It escapes the
// values.
func Tag(name string, attributes ...string) string {
	var b strings.Builder
	b.WriteString("    <" + name)
	for i := 0; i+1 < len(attributes); i += 2 {
		b.WriteString(" " + attributes[i] + `="` + html.EscapeString(attributes[i+1]) + `"`)
	}
	b.WriteString(">\n")
	return b.String()
}
