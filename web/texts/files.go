//go:build !texts_apart

package texts

import (
	"cmp"
	"embed"
	"strings"
	"sync"

	"parley/internal/phrase"
)

//go:embed [^.]*.txt
var files embed.FS

// Codes returns the codes of all languages, sorted.
func Codes() []string {
	entries, err := files.ReadDir(".")
	if err != nil {
		panic(err)
	}
	codes := make([]string, len(entries))
	for i, f := range entries {
		codes[i] = strings.TrimSuffix(f.Name(), ".txt")
	}
	return codes
}

// For returns the language with a code, or English if there is no such language.
func For(code string) *Language { return cmp.Or(languages()[code], languages()[English]) }

var languages = sync.OnceValue(func() map[string]*Language {
	all := map[string]*Language{}
	for _, code := range Codes() {
		all[code] = newLazy(code, packers()[code])
	}
	return all
})

// Translate translates a phrase like Sentence, but into the language that a header Accept-Language asks for.
// It also returns the code of the language.
func Translate(acceptLanguage, encodedPhrase string) (sentence, code string) {
	for part := range strings.SplitSeq(strings.ToLower(acceptLanguage), ",") { // browsers send the preferred one first
		code, _, _ = strings.Cut(strings.TrimSpace(part), ";")
		code, _, _ = strings.Cut(code, "-")
		if code == English {
			break
		}
		if l := languages()[code]; l != nil {
			return l.Sentence(encodedPhrase), code
		}
	}
	return phrase.English(encodedPhrase), English
}

// File returns the texts of a language as the page gets them: without comments, with short keys, and
// in English where a translation is missing. It returns "" for an unknown language.
func File(code string) string {
	if pack := packers()[code]; pack != nil {
		return pack()
	}
	return ""
}

// packers returns a function for each language, which computes the result of File once.
var packers = sync.OnceValue(func() map[string]func() string {
	read := func(code string) string {
		text, err := files.ReadFile(code + ".txt")
		if err != nil {
			panic(err)
		}
		return string(text)
	}
	all := map[string]func() string{}
	for _, code := range Codes() {
		all[code] = sync.OnceValue(func() string {
			if code == English {
				return Pack(read(English), "")
			}
			return Pack(read(code), read(English))
		})
	}
	return all
})

// Pack builds the result of File from the file of a language and the English file, which fills its gaps.
func Pack(translated, english string) string {
	var b strings.Builder
	hasKey := map[string]bool{}
	add := func(file string) {
		for line := range strings.Lines(file) {
			key, text, ok := splitLine(strings.TrimSpace(line))
			// A language without a singular has only the key with ".n". It must not get the English singular.
			needlessSingular := hasKey[strings.TrimSuffix(key, ".1")+".n"] && !strings.HasSuffix(key, ".n")
			if !ok || hasKey[key] || needlessSingular {
				continue
			}
			hasKey[key] = true
			if key[0] == '"' {
				key = shortKey(key[1:])
			}
			b.WriteString(key + separator(key) + text + "\n")
		}
	}
	add(translated)
	add(english)
	return b.String()
}
