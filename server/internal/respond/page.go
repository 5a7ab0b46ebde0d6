package respond

import (
	"bytes"
	"errors"
	"strings"

	"parley/internal/markup"
)

// Slot is the part of a page between the strings Before and After. If After is empty, the slot is empty and directly
// follows Before. Each slot is searched for after the previous one.
type Slot struct{ Before, After string }

// Page is an HTML page that is split at its slots.
type Page struct {
	fixedParts   [][]byte // before, between and after the slots
	slotDefaults [][]byte // one for each slot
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
		p.fixedParts = append(p.fixedParts, page[:begin])
		p.slotDefaults = append(p.slotDefaults, page[begin:end])
		page = page[end:]
	}
	p.fixedParts = append(p.fixedParts, page)
	return p, nil
}

// Fill returns the page with one string of markup in each slot. An empty string keeps the default content of its slot.
func (p Page) Fill(markup ...string) []byte {
	var b []byte
	for i, fixedPart := range p.fixedParts {
		b = append(b, fixedPart...)
		switch {
		case i < len(markup) && markup[i] != "":
			b = append(b, markup[i]...)
		case i < len(p.slotDefaults):
			b = append(b, p.slotDefaults[i]...)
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
		b.WriteString(" " + attributes[i] + `="` + markup.Escape(attributes[i+1]) + `"`)
	}
	b.WriteString(">\n")
	return b.String()
}
