package components

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/internal/stray"
)

// tag is the beginning of an element in a template: its name, its attributes, and a slash if it closes itself.
var tag = regexp.MustCompile(`<([\w:-]+)((?:[^"'>]|"[^"]*"|'[^']*')*?)(/?)>`)

// mistakes are what templates must not contain, because Vugu v0.4.0 or our renderer (package dom) would not do
// what the author expects.
var mistakes = []struct {
	pattern *regexp.Regexp
	why     string
}{
	{regexp.MustCompile(`^<[^!].*/>$`), "an element that closes itself swallows what follows: write an end tag"},
	{regexp.MustCompile(`^<(input|select)\b.*\s:(value|checked)='c\.`), "write .value and .checked: without the dot only the attribute is set, not what stands in the field"},
	{regexp.MustCompile(`\s(vg-html|v-html)=|javascript:`), "markup from data is not safe"},
	// Only c.Share knows addresses outside the site: that of the relay.
	{regexp.MustCompile(`\s:href=([^']|'([^"c]|c\.([^S]|S[^h]))|'"([a-z]+[^a-z/#]|[^a-z/#.]))`), "an address from data is not safe: begin it with a path of this site"},
	{regexp.MustCompile(`href=('?")/`), "the site may have a path: leave out the first slash, so that the address is relative to its base"},
	{regexp.MustCompile(`^<(style|script)\b|\svg-js-`), "package dom does not support it"},
}

// maxLineLength is the limit for the lines of a template, in characters. A line can be broken between attributes, and
// between tags, where the renderer ignores indentation.
const maxLineLength = 120

// faults returns what is wrong with a template.
func faults(template string) (found []string) {
	for _, t := range tag.FindAllString(template, -1) {
		for _, m := range mistakes {
			if m.pattern.MatchString(strings.ReplaceAll(t, "\n", " ")) {
				found = append(found, t+": "+m.why)
			}
		}
	}
	for line := range strings.SplitSeq(template, "\n") {
		if utf8.RuneCountInString(line) > maxLineLength {
			found = append(found, line+": the line is too long: break it between tags or attributes")
		}
	}
	return found
}

func TestTemplates(t *testing.T) {
	files, err := stray.Glob("*.vugu")
	if err != nil || len(files) == 0 {
		t.Fatalf("no templates: %v", err)
	}
	nested, _ := stray.Glob("*/*.vugu")
	for _, file := range append(files, nested...) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range faults(string(text)) {
			t.Errorf("%s: %s", file, fault)
		}
	}
	for _, wrong := range []string{
		`<p/>`, `<input type="text" :value='c.X'>`, `<a :href='c.X'></a>`, `<a href="javascript:x"></a>`, `<p vg-html='c.X'></p>`, `<style></style>`, `<p vg-js-create='f'></p>`,
		strings.Repeat("x", maxLineLength+1),
	} {
		if len(faults(wrong)) != 1 {
			t.Errorf("%s: found %q", wrong, faults(wrong))
		}
	}
}
