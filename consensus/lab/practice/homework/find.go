package homework

import "strings"

// Found is a link in a text.
type Found struct {
	Link
	Line int   // where it begins, counted from 1
	Err  error // from [Parse]
}

// Find returns up to limit links in text pasted from mail or a spreadsheet, including the damaged ones. It looks for the
// fragment itself, because mail filters rewrite what surrounds it. It rejoins a link that a mail program has wrapped or
// quoted.
func Find(text string, limit int) (all []Found) {
	text = unescape.Replace(text)
	line := 1
	for i := 0; i < len(text) && len(all) < limit; {
		start, rest := i, text[i:]
		isLink := true // even if it is damaged
		switch {
		case strings.HasPrefix(rest, "/"+Path): // even if the fragment is lost
			i = len(text) - len(skipAddress(rest))
		case rest[0] == '#' && IsFragment(rest[1:]):
			i++
		case IsFragment(rest) && isLong(rest):
			isLink = wordLength(rest) >= bareLengthMin
		default:
			if i++; rest[0] == '\n' {
				line++
			}
			continue
		}

		link, length, err := parseWrapped(text[i:min(len(text), i+2*FragmentMax)])
		if isLink || err == nil {
			all = append(all, Found{link, line, err})
		}
		if length == 0 && IsFragment(text[i:]) {
			length = len(prefix)
		}
		i += length
		line += strings.Count(text[start:i], "\n")
	}
	return all
}

// MayHoldLink reports whether a text has the path or the prefix of a link. It is much quicker than [Find].
func MayHoldLink(text string) bool {
	return strings.Contains(text, prefix) || strings.Contains(text, Path)
}

var unescape = strings.NewReplacer("\r\n", "\n", "\r", "\n", "%23", "#", "%2F", "/", "%2f", "/")

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"

// bareLengthMin tells a fragment without an address from a file name such as "hw1-answers".
const bareLengthMin = 32

// wordLength returns the number of characters of the alphabet at the start of text, up to FragmentMax.
func wordLength(text string) int {
	text = text[:min(len(text), FragmentMax)]
	return len(text) - len(strings.TrimLeft(text, alphabet))
}

// isLong reports whether the word at the start of text reaches bareLengthMin, perhaps on the next line.
func isLong(text string) bool {
	length := wordLength(text)
	if next, found := unwrap(text[length:]); found {
		length += wordLength(next)
	}
	return length >= bareLengthMin
}

// skipAddress returns text from the fragment of the address at its start, or else from the end of that address.
func skipAddress(text string) string {
	address := text[:min(len(text), FragmentMax)]
	if end := strings.IndexAny(address, " \t\n\"<>,"); end >= 0 {
		address = address[:end]
	}
	if i := strings.Index(address, prefix); i >= 0 {
		return text[i:]
	}
	if next, found := unwrap(text[len(address):]); found {
		if rest := strings.TrimLeft(next, "/#"); IsFragment(rest) {
			return rest
		}
	}

	rest := strings.TrimLeft(text, alphabet+"/.?=&%") // a chat program may have added a query
	if next, _ := unwrap(rest); strings.HasPrefix(strings.TrimPrefix(next, "/"), "#") {
		_, rest, _ = strings.Cut(next, "#")
	}
	return rest
}

// parseWrapped parses the fragment at the start of text, and returns how many bytes it takes up, or 0 after an error.
// Only the checksum can tell where it ends: the next line may continue it, and other text may follow without a space.
func parseWrapped(text string) (link Link, length int, err error) {
	const linesMax, triesMax = FragmentMax / 60, 32
	var fragment []byte
	hexDigits, tries := 0, 0
	rest, continues := text, true
	for lines := 0; continues && lines < linesMax; lines++ {
		word := rest[:wordLength(rest)]
		for i := range len(word) {
			c := word[i]
			fragment = append(fragment, c)
			if hexDigits++; (c < '0' || c > '9') && (c < 'a' || c > 'f') {
				hexDigits = 0
			}
			if hexDigits >= checksumDigits && tries < triesMax {
				tries++
				if link, err = Parse(string(fragment)); err == nil {
					return link, len(text) - len(rest) + i + 1, nil
				}
			}
		}
		rest, continues = unwrap(rest[len(word):])
	}

	link, err = Parse(string(fragment[:min(len(fragment), FragmentMax)]))
	return link, 0, err
}

// unwrap skips the line break at the start of text, and the quotation marks of the next line.
func unwrap(text string) (rest string, found bool) {
	if rest, found = strings.CutPrefix(strings.TrimLeft(text, " ="), "\n"); !found {
		return text, false
	}
	return strings.TrimLeft(rest, "> \t"), true
}
