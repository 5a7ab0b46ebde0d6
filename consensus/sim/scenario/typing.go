package scenario

// This file has what scripts, lessons, questions and experiments share: line ends, spaces, and slips in typing.

import (
	"errors"
	"strings"
	"unicode"

	"parley/internal/phrase"
)

// Lines returns the lines of a text without their ends, which are LF, CRLF or CR.
func Lines(text string) []string {
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// CutWord returns the first word of a line and the rest, without the spaces of any kind around them.
func CutWord(line string) (word, rest string) {
	line = strings.TrimSpace(line)
	if i := strings.IndexFunc(line, unicode.IsSpace); i >= 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}
	return line, ""
}

// PlainSpaces turns a line's tabs and no-break spaces into plain spaces.
func PlainSpaces(line string) string {
	return strings.ReplaceAll(strings.ReplaceAll(line, "\t", " "), noBreakSpace, " ")
}

// noBreakSpace often stands for a space in text that was copied from a web page or a slide.
const noBreakSpace = "\u00a0"

// replaceNoBreakSpaces turns a line's no-break spaces into plain ones, unless they are all inside its title, names,
// caption or commands. There they are data: recordings and stored rooms hold them unquoted, and must replay exactly.
func replaceNoBreakSpaces(line string) string {
	before, _, found := strings.Cut(line, noBreakSpace)
	if !found {
		return line
	}

	isInSetting := strings.HasPrefix(before, "title ") || strings.HasPrefix(before, "names ")
	isInCaption := strings.Contains(before, " mark ")
	isInCommand := strings.Contains(before, ": ")
	if isInSetting || isInCaption || isInCommand {
		return line
	}
	return strings.ReplaceAll(line, noBreakSpace, " ")
}

// CurlyQuotes are what word processors make of the quotation mark.
const CurlyQuotes = "“”„«»"

// CheckTypedNames returns an error if the list in a line "names" has punctuation that would become part of a name.
func CheckTypedNames(list string) error {
	if strings.ContainsAny(list, ",;，；、\u3000"+noBreakSpace+CurlyQuotes) {
		return errors.New("separate names with plain spaces, without commas or quotation marks: names Alice Bob")
	}
	if hasCommentSign(list) {
		return errComment
	}
	return checkDirection(list)
}

var errComment = errors.New("a comment needs a line of its own; here, # and what follows would be taken as data")

// hasCommentSign reports whether a word of the text begins with #.
func hasCommentSign(text string) bool { return strings.Contains(" "+PlainSpaces(text), " #") }

// checkDirection returns an error if a text has a character that overrides the direction of what follows it.
func checkDirection(text string) error {
	if strings.ContainsAny(text, "\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069") {
		return errors.New("remove the invisible control character that changes the direction of the text")
	}
	return nil
}

// checkTypedText is checkDirection for a handwritten title or caption. Stored runs with such a character still open.
func (p *parser) checkTypedText(text string) error {
	if !p.isHandwritten {
		return nil
	}
	return checkDirection(text)
}

// CommaInNumber returns the index of the first comma between two digits, or -1.
func CommaInNumber(text string) int {
	for i := 1; i+1 < len(text); i++ {
		if text[i] == ',' && isDigits(text[i-1:i]) && isDigits(text[i+1:i+2]) {
			return i
		}
	}
	return -1
}

// ExplainTyping adds the likely cause to the error of a line that may look valid to its author.
func ExplainTyping(line string, err error) error {
	switch {
	case strings.ContainsAny(line, noBreakSpace+"\u2007\u202f"):
		return phrase.Errorf("{1} (this line contains a no-break space; try a plain one)", err)
	case strings.ContainsAny(line, CurlyQuotes):
		return phrase.Errorf("{1} (this line contains curly quotation marks; try straight ones)", err)
	case CommaInNumber(line) >= 0:
		return phrase.Errorf("{1} (this line contains a comma inside a number; write 1000 or 0.5)", err)
	}
	return err
}
