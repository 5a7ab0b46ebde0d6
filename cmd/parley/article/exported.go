package article

import (
	"net/url"
	"os"
	"regexp"
	"strings"

	"golang.org/x/net/html"

	"parley/internal/textfile"
	"parley/server/links"
)

// Exported is what a page from `parley export` says about its figure.
type Exported struct {
	Link    string // the fragment of the run's full link, without #; "" for a lesson
	Look    string // the parameters of the figure's address, encoded; a lesson's has "lesson"
	HomeURL string // the site that the page links to, or ""
}

// htmlStart matches a first tag, or the line with which a document begins after a site generator's front matter or template
// tags. No script, recording or journal has such a line. web/static/page/figurefile.js looks for the same line.
var htmlStart = regexp.MustCompile(`(?im)\A\s*<|^[ \t]*(?:\{[%{#].*[%}#]\}[ \t]*)?<(?:!doctype|html)`)

// BeginningSize is the number of bytes that [LooksLikePage] needs.
const BeginningSize = 64 << 10

// LooksLikePage reports whether a text is meant for [ReadExported], judging by its beginning.
func LooksLikePage(text string) bool {
	return htmlStart.MatchString(text[:min(len(text), BeginningSize)])
}

// ReadExported reads a page that shares its program, or a single page. It reports whether the page holds a figure.
func ReadExported(page string) (e Exported, ok bool) {
	tokenizer := html.NewTokenizer(strings.NewReader(page))
	for kind := tokenizer.Next(); kind != html.ErrorToken; kind = tokenizer.Next() {
		if kind != html.StartTagToken && kind != html.SelfClosingTagToken {
			continue
		}
		tag := tokenizer.Token()
		attributes := map[string]string{}
		for _, a := range tag.Attr {
			attributes[a.Key] = a.Val
		}

		switch {
		case tag.Data == "meta" && attributes["name"] == "parley-recording":
			e.Link = attributes["content"]
		case tag.Data == "meta" && attributes["name"] == "parley-look":
			e.Look = attributes["content"]
		case tag.Data == "base" && isWebAddress(attributes["href"]):
			e.HomeURL = strings.TrimSuffix(attributes["href"], "/")
		}
	}

	look, _ := url.ParseQuery(e.Look)
	return e, e.Link != "" || look.Has("lesson")
}

// LoadExported is like ReadExported, for a file. One that cannot be read holds no figure.
func LoadExported(file string) (e Exported, ok bool) {
	f, err := os.Open(file)
	if err != nil {
		return e, false
	}
	defer f.Close()

	text, err := textfile.ReadSized(f, textfile.SizeOf(f), PageFile)
	if err != nil {
		return e, false
	}
	return ReadExported(text)
}

// Address returns the address of the figure, without a site.
func (e Exported) Address() string { return "/embed?" + e.Look + "#" + e.Link }

// IsSameFigure reports whether two pages show the same run or lesson, with the same look.
func (e Exported) IsSameFigure(other Exported) bool {
	return e.Look == other.Look && isSameRun(e.Link, other.Link)
}

// Run returns the run of the page. It is empty for a lesson, and for a run that can't be read.
func (e Exported) Run() (run links.Run) {
	if name, isScenario := strings.CutPrefix(e.Link, "s="); isScenario {
		run, _ = links.FindScenario(name)
	} else {
		run, _ = links.Read("#" + e.Link)
	}
	return run
}

// isSameRun reports whether the fragments of two links hold the same script, up to the same end. One run has many links:
// each release of Go compresses it differently, a scenario also has a name, and a script's line "for" repeats the end.
func isSameRun(link, otherLink string) bool {
	if link == otherLink {
		return true
	}

	a, b := Exported{Link: link}.Run(), Exported{Link: otherLink}.Run()
	a.Script.Duration, b.Script.Duration = a.End, b.End
	return a.Link != "" && b.Link != "" && a.Script.String() == b.Script.String()
}
