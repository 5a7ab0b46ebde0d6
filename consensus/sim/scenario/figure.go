package scenario

import (
	"slices"
	"strings"
	"unicode"

	"parley/internal/phrase"
)

// A line such as "figure leader-crash view=ring,logs loop" gives the name and the look of a script's figure. It is no part
// of the run, so a Script does not hold it. Elsewhere it travels as a query, name=leader-crash&view=ring,logs&loop=1, in
// which no valid value needs an escape.

// PhonePosterSuffix follows a figure's name in that of its narrow poster.
const PhonePosterSuffix = ".phone.svg"

// CheckFigureName returns an error unless a figure may have a name. A valid name needs no quotes in a shell, an address or
// an id, is neither a flag nor a hidden file, and gives no poster the file of another figure's.
func CheckFigureName(name string) error {
	const lengthMax = 80

	letters := []rune(name)
	isValid := len(letters) > 0 && len(letters) <= lengthMax && !strings.HasSuffix(name+".svg", PhonePosterSuffix)
	for i, c := range letters {
		mayBegin := unicode.IsLetter(c) || unicode.IsNumber(c) || c == '_'
		mayFollow := c == '-' || c == '.' || unicode.IsMark(c)
		isValid = isValid && (mayBegin || i > 0 && mayFollow)
	}
	if !isValid {
		return phrase.Errorf("A figure's name must have up to 80 letters, digits and hyphens, such as leader-crash, not {1}.", quote(name))
	}
	return nil
}

// LookAttributes are the attributes that say how a figure shows its run.
var LookAttributes = []string{"view", "t", "until", "poster", "mode", "speed", "loop", "theme", "lang", "detail"}

// Details are the levels of detail in a still of the message flow.
var Details = []string{"messages", "rounds"}

// lookChoices returns the values of an attribute that has a fixed list of them, and otherwise nil.
func lookChoices(attribute string) []string {
	switch attribute {
	case "mode":
		return []string{"watch", "play"}
	case "speed":
		return []string{"0.2", "0.5", "1", "2", "5", "10"}
	case "loop":
		return []string{"1"}
	case "theme":
		return []string{"light", "dark"}
	case "detail":
		return Details
	}
	return nil
}

// CheckLook returns an error, which is a whole sentence, unless one of LookAttributes may have a value. "" is the default.
// Of a moment or a language, it checks only the length and the characters.
func CheckLook(attribute, value string) error {
	const wordBytesMax, viewBytesMax = 32, 64
	const wordLetters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.:-µ"
	isUnknownView := func(part string) bool { return !slices.Contains(Views, part) && !IsStage(part) }

	switch choices := lookChoices(attribute); {
	case value == "":
	case attribute == "view":
		if len(value) > viewBytesMax || slices.ContainsFunc(strings.Split(value, ","), isUnknownView) {
			return phrase.Errorf("The view must be one or more of: {1}.", strings.Join(Views, ", "))
		}
	case choices != nil:
		if !slices.Contains(choices, value) {
			return phrase.Errorf("The {1} must be one of: {2}.", attribute, strings.Join(choices, ", "))
		}
	case len(value) > wordBytesMax || strings.Trim(value, wordLetters) != "":
		return phrase.Errorf("A moment must look like 1.84s, e40 or m2, and a language like en.")
	}
	return nil
}

// FigureOf returns a script's line "figure" as a query, or "" if there is no valid one.
func FigureOf(text string) string {
	for _, line := range Lines(text) {
		if word, rest := CutWord(trimLine(line)); word == "figure" {
			query, _ := parseFigure(rest)
			return query
		}
	}
	return ""
}

// parseFigure reads the rest of a line "figure". The name may be left out.
func parseFigure(rest string) (query string, err error) {
	words := strings.Fields(rest)
	if len(words) == 0 || !strings.Contains(words[0], "=") {
		name, _ := CutWord(rest)
		name = strings.TrimSuffix(name, ".html")
		if err := CheckFigureName(name); err != nil {
			return "", err
		}
		query, words = "name="+name, words[1:]
	}

	for _, word := range words {
		if word == "loop" {
			word = "loop=1"
		}
		attribute, value, _ := strings.Cut(word, "=")
		if !slices.Contains(LookAttributes, attribute) || value == "" || FigureParameter(query, attribute) != "" {
			return "", phrase.Errorf("cannot read {1}; write each attribute once and without spaces, as in view=ring,logs; there are: {2}",
				quote(word), strings.Join(LookAttributes, ", "))
		}
		if err := CheckLook(attribute, value); err != nil {
			return "", err
		}
		query += "&" + word
	}
	return strings.TrimPrefix(query, "&"), nil
}

// FigureLine is the inverse of [FigureOf]. It leaves out what is not valid, and returns "" if nothing remains.
func FigureLine(query string) string {
	line := ""
	if name := FigureParameter(query, "name"); CheckFigureName(name) == nil {
		line = " " + name
	}
	for _, attribute := range LookAttributes {
		if value := FigureParameter(query, attribute); value != "" && CheckLook(attribute, value) == nil {
			line += " " + attribute + "=" + value
		}
	}

	if line == "" {
		return ""
	}
	return "figure" + line + "\n"
}

// FigureParameter returns the value of a parameter in a figure's query, or "".
func FigureParameter(query, name string) string {
	_, rest, _ := strings.Cut("&"+query, "&"+name+"=")
	value, _, _ := strings.Cut(rest, "&")
	return value
}
