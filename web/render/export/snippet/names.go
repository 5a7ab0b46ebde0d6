package snippet

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"

	"parley/internal/phrase"
)

const fileNameBytesMax = 60

// FileName turns the title of a run into the name of a file, without an extension. It returns "" if the title has no
// letter or digit.
func FileName(title string) string {
	words := strings.FieldsFunc(strings.ToLower(title), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	name := strings.Join(words, "-")
	return strings.ToValidUTF8(name[:min(len(name), fileNameBytesMax)], "")
}

// DefaultTitle returns the title of a run whose author gave none, as a phrase.
func DefaultTitle(algorithm string, seed uint64) string {
	return phrase.Format("{1}, seed {2}", algorithm, strconv.FormatUint(seed, 10))
}

// ExportName returns the name of an exported figure's files. scenario is "" unless the run is an unedited scenario.
func ExportName(scenario, title string) string { return cmp.Or(scenario, FileName(title), "figure") }

// ExportID returns the id of the element of an exported figure. A heading with the same title would get the bare name.
func ExportID(name string) string { return "figure-" + name }
