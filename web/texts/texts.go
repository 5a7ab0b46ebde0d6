// Package texts holds all texts of the page, in one file for each language. en.txt documents the
// format. To add a language, add a file beside it. A visitor downloads the texts of one language only.
//
// Algorithms, state machines and scripts describe themselves in English. That English text is the key of its
// translation: see Say and Sentence. So a translation is never stale: a changed English text is a new key.
//
// Code that also runs on the server takes a [*Language], because concurrent requests can ask for different ones. Code
// that runs only in a browser calls the package-level functions, which use the language of the [Page].
package texts

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// English is the code of the language that has every text.
const English = "en"

// Language holds the texts of one language. It is immutable, so goroutines can share it. A nil *Language stands for [Page].
type Language struct {
	code     string
	texts    func() map[string]string
	variants []Variant
}

// A Variant is another wording of some texts. With the prefix "slots.", the text of "slots.event.commit" replaces that of
// "event.commit".
type Variant struct {
	Prefix  string
	Applies func() bool // called whenever the variant has the requested text; nil means always
}

// WithVariants returns a language that tries the variants in order, and then the plain key. They replace any variants of l.
func (l *Language) WithVariants(variants []Variant) *Language {
	overlay := *cmp.Or(l, page)
	overlay.variants = variants
	return &overlay
}

// New returns a language with the texts of a file in the format of [Pack].
func New(code, file string) *Language { return newLazy(code, func() string { return file }) }

// newLazy returns a language that reads its file at the first lookup. The Cloudflare Worker starts anew for each request,
// and most requests need no text.
func newLazy(code string, file func() string) *Language {
	return &Language{code: code, texts: sync.OnceValue(func() map[string]string {
		texts, _ := parse(file())
		return texts
	})}
}

// Code returns the code of the language, such as "en".
func (l *Language) Code() string { return cmp.Or(l, page).code }

func (l *Language) lookup(key string) (text string, ok bool) {
	l = cmp.Or(l, page)
	texts := l.texts()
	for _, v := range l.variants {
		if text, ok := texts[v.Prefix+key]; ok && (v.Applies == nil || v.Applies()) {
			return text, true
		}
	}
	text, ok = texts[key]
	return text, ok
}

// Get returns the text of a key with its placeholders filled; args are names and values in turn:
// Get("status.leads", "node", "N3", "term", "2"). For an unknown key it returns the key in angle
// quotes; a test makes sure that this never happens.
func (l *Language) Get(key string, args ...string) string { return l.Or(key, "‹"+key+"›", args...) }

// Or returns the text of an optional key, or else the given text.
func (l *Language) Or(key, fallback string, args ...string) string {
	if t, ok := l.lookup(key); ok {
		fallback = t
	}
	return Fill(fallback, args...)
}

// Count returns the text of a key for a number. It uses the key with the number at its end (".1")
// if the language has that, and otherwise the one with ".n". {n} is the number.
func (l *Language) Count(key string, n int, args ...string) string {
	number := strconv.Itoa(n)
	args = append([]string{"n", number}, args...)
	if _, ok := l.lookup(key + "." + number); ok {
		return l.Get(key+"."+number, args...)
	}
	return l.Get(key+".n", args...)
}

// Items returns the texts of the keys from key+".a" to key+".z", skipping those that do not exist.
func (l *Language) Items(key string) []string {
	var items []string
	for letter := 'a'; letter <= 'z'; letter++ {
		if text, ok := l.lookup(key + "." + string(letter)); ok {
			items = append(items, text)
		}
	}
	return items
}

// Join appends a sentence to another, with the separator of the language. Either may be "".
func (l *Language) Join(before, next string) string {
	if before == "" || next == "" {
		return before + next
	}
	return l.Get("list.sentences", "before", before, "next", next)
}

// Clauses joins parts of a sentence, with the comma of the language. It leaves out empty parts.
func (l *Language) Clauses(first string, others ...string) string {
	for _, next := range others {
		if next != "" {
			first = l.Get("list.detail", "before", first, "detail", next)
		}
	}
	return first
}

// Enumerate joins the items of a list without a conjunction: "a, b, c". Chinese has a comma of its own for that.
func (l *Language) Enumerate(items []string) string {
	return strings.Join(items, l.Get("list.comma", "before", "", "next", ""))
}

// Fill replaces the placeholders of a text: {node} becomes the value that follows "node" in args.
// A placeholder without a value stays, and placeholders inside values are not replaced.
func Fill(text string, args ...string) string {
	if len(args) < 2 || !strings.Contains(text, "{") {
		return text
	}
	var b []byte
	for {
		before, rest, _ := strings.Cut(text, "{")
		name, after, closed := strings.Cut(rest, "}")
		if !closed {
			return string(appendPart(b, text))
		}
		b = appendPart(appendPart(b, before), placeholderValue(name, args))
		text = after
	}
}

// Expand replaces each placeholder {name} of a text with valueOf(name). Unlike Fill, it keeps all spaces.
func Expand(text string, valueOf func(name string) string) string {
	var b strings.Builder
	for {
		before, rest, _ := strings.Cut(text, "{")
		name, after, closed := strings.Cut(rest, "}")
		if !closed {
			return b.String() + text
		}
		b.WriteString(before + valueOf(name))
		text = after
	}
}

// placeholderValue returns the value of a placeholder, or the placeholder itself if args has no value for it.
func placeholderValue(name string, args []string) string {
	for i := 0; i+1 < len(args); i += 2 {
		if args[i] == name {
			return args[i+1]
		}
	}
	return "{" + name + "}"
}

// appendPart appends a part of a text. Chinese has spaces around names such as N1, but not between its own
// characters or beside its punctuation. appendPart drops a space in those places.
func appendPart(b []byte, s string) []byte {
	before, _ := utf8.DecodeLastRune(bytes.TrimSuffix(b, space))
	after, _ := utf8.DecodeRuneInString(strings.TrimPrefix(s, " "))
	if isWide(before) && isWide(after) || isWidePunctuation(before) || isWidePunctuation(after) {
		b = bytes.TrimSuffix(b, space)
		s = strings.TrimPrefix(s, " ")
	}
	return append(b, s...)
}

var space = []byte{' '}

// The Unicode ranges that appendPart needs. The ends are exclusive.
const (
	cjkStart                                           = 0x2e80
	cjkPunctuationStart, cjkPunctuationEnd             = 0x3000, 0x3040
	fullwidthPunctuationStart, fullwidthPunctuationEnd = 0xff00, 0xff20
)

// isWide reports whether a character is Chinese, or full-width punctuation.
func isWide(r rune) bool { return r >= cjkStart && r != utf8.RuneError }

// isWidePunctuation reports whether a character is Chinese punctuation: 、。（），：；？！
func isWidePunctuation(r rune) bool {
	return r >= cjkPunctuationStart && r < cjkPunctuationEnd || r >= fullwidthPunctuationStart && r < fullwidthPunctuationEnd
}

// parse reads a file. It also returns the numbers of malformed lines. A key that is an English text
// begins with a quotation mark.
func parse(file string) (texts map[string]string, badLines []int) {
	texts = map[string]string{}
	lineNumber := 0
	for line := range strings.SplitSeq(file, "\n") {
		lineNumber++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, text, ok := splitLine(line)
		_, isDuplicate := texts[key]
		isWellFormed := ok && (key[0] == '"' || isValidKey(key))
		if !isWellFormed || isDuplicate {
			badLines = append(badLines, lineNumber)
			continue
		}
		texts[key] = text
	}
	return texts, badLines
}

// splitLine returns the key and the text of a line. A comment has neither.
func splitLine(line string) (key, text string, ok bool) {
	if line == "" || line[0] == '#' {
		return "", "", false
	}
	key, text, _ = strings.Cut(line, separator(line))
	key, text = strings.TrimSpace(key), strings.TrimSpace(text)
	return key, text, key != "" && text != ""
}

// separator returns the string between a key and its text in a file.
func separator(key string) string {
	if key[0] == '"' {
		return `" = `
	}
	return " = "
}

// isValidKey reports whether a key is made of words in lower case, digits, hyphens and dots.
func isValidKey(key string) bool {
	hasOtherCharacters := strings.Trim(key, "abcdefghijklmnopqrstuvwxyz0123456789-.") != ""
	return key != "" && !hasOtherCharacters && key[0] != '.' && key[len(key)-1] != '.'
}
