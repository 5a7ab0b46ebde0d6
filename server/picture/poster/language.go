package poster

import (
	"unicode"

	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// Language returns the code of the language for a picture of a run: the chosen one, unless that is "". A picture cannot ask
// its reader's browser, so it then follows the title and the captions.
func Language(chosen string, script *scenario.Script) string {
	if chosen != "" {
		return chosen
	}

	words := script.Title
	for _, m := range script.Markers {
		words += m.Caption
	}
	var han, letters int
	for _, c := range words {
		switch {
		case unicode.In(c, unicode.Hiragana, unicode.Katakana): // Japanese has Han characters too
			return texts.English
		case unicode.Is(unicode.Han, c):
			han++
		case unicode.IsLetter(c):
			letters++
		}
	}

	// Chinese texts are full of names such as Multi-Paxos, and an English one may quote a Chinese word.
	const lettersPerHanMax = 8
	if han*lettersPerHanMax > letters {
		return "zh"
	}
	return texts.English
}
