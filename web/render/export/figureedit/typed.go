package figureedit

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// A title or a caption that is too long for a recording stays in the figure, so the author can shorten it. Until then
// the preview does without it, and nothing is saved or copied.

const titleID = "draft-title"

// oneLine turns each run of line breaks and other control characters into a space, and trims the text.
func oneLine(text string) string {
	isBreak := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) }
	return strings.TrimSpace(strings.Join(strings.FieldsFunc(text, isBreak), " "))
}

// excess returns how many characters must be removed from the end of a text so that it has at most bytesMax bytes.
func excess(text string, bytesMax int) (count int) {
	for ; len(text) > bytesMax; count++ {
		_, size := utf8.DecodeLastRuneInString(text)
		text = text[:len(text)-size]
	}
	return count
}

// wrongField returns the ID of the first field whose text is too long, and a message for the author; or "" twice.
func (d *Draft) wrongField() (id, message string) {
	if n := excess(d.title, scenario.TitleMax); n > 0 {
		return titleID, texts.Page().Count("draft.long-title", n)
	}
	for i, caption := range d.captions {
		if n := excess(caption.Caption, scenario.CaptionMax); n > 0 {
			return captionID(i), texts.Page().Count("draft.long-caption", n, "number", strconv.Itoa(i+1))
		}
	}
	return "", ""
}

// IsWrong reports whether a field is wrong, so the figure must not be saved, copied or closed.
func (d *Draft) IsWrong() bool {
	id, _ := d.wrongField()
	return id != ""
}

// fittingTexts returns the title and the captions, with "" in place of each text that is too long.
func (d *Draft) fittingTexts() (title string, captions []scenario.Marker) {
	if len(d.title) <= scenario.TitleMax {
		title = d.title
	}
	captions = slices.Clone(d.captions)
	for i := range captions {
		if len(captions[i].Caption) > scenario.CaptionMax {
			captions[i].Caption = ""
		}
	}
	return title, captions
}

// unlessWrong returns the content of a field that the author can copy, or "" while a field is wrong.
func (d *Draft) unlessWrong(content func() string) string {
	if d.IsWrong() {
		return ""
	}
	return content()
}

// invalidAttribute marks a field whose text is too long.
func invalidAttribute(text string, bytesMax int) string {
	return ` aria-invalid="` + strconv.FormatBool(len(text) > bytesMax) + `"`
}
