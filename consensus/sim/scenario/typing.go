package scenario

// This file has what scripts, lessons, questions and experiments share: line ends, spaces, and slips in typing.

import (
	"errors"
	"slices"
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

// unitWords are the ways in which people write units of time, in the singular.
var unitWords = []string{
	"day", "hour", "hr", "minute", "min", "second", "sec", "millisecond", "milli", "msec", "microsecond", "usec", "nanosecond", "nsec",
	"小时", "分钟", "分", "秒", "毫秒",
}

// isMisspelledUnit reports whether a word is meant as a unit of time, but is not one that scripts have.
func isMisspelledUnit(word string) bool {
	lower := strings.ToLower(word)
	return unitLength(word) == 0 && (unitLength(lower) != 0 || slices.Contains(unitWords, strings.TrimSuffix(lower, "s")))
}

// checkClockSuffix returns an error if what follows a time of day is AM, PM or a time zone.
func checkClockSuffix(word string) error {
	lower := strings.ToLower(word)
	if half := strings.ReplaceAll(lower, ".", ""); half == "am" || half == "pm" {
		return phrase.Errorf("write a time of day on the 24-hour clock, without {1}: 14:16 for 2:16 PM", quote(word))
	}

	isOffset := len(word) > 1 && (word[0] == '+' || word[0] == '-') && isDigits(word[1:2])
	isUniversal := lower == "z" || strings.HasPrefix(lower, "utc") || strings.HasPrefix(lower, "gmt")
	isAbbreviation := (len(word) == 3 || len(word) == 4) && word == strings.ToUpper(word) && strings.HasSuffix(word, "T") // PST, CEST
	if isOffset || isUniversal || isAbbreviation && actionNamed(lower) == 0 {
		return phrase.Errorf("a time of day has no time zone; leave out {1}, and write all times in the same zone", quote(word))
	}
	return nil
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
