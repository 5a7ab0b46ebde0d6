package article

import (
	"bytes"
	"errors"
	"path"
	"regexp"
	"strings"

	"golang.org/x/net/html"
)

// The reasons why the tag of a figure, or of a link to one of its moments, does not work.
var (
	errCurlyQuotes = errors.New(`cannot read a figure's tag: it has curly quotes; replace them with straight ones (")`)
	errUnclosed    = errors.New("cannot read a figure's tag: a quote or the tag is not closed")
	errBadSpace    = errors.New("cannot read a figure's tag: it lacks a space, or has a no-break space or a similar character; " +
		"retype its spaces and hyphens")
	errShownAsText = errors.New("readers see this figure's tag as text; paste it as HTML, on one line and with straight quotes, " +
		"or mark it as code if it is an example")
)

// falseSpace matches what looks like a space or like nothing, but is part of a name in HTML. U+FFFD may stand for one
// in another encoding.
const falseSpace = `(?:[^\PZ ]|[\v\p{Cf}\x{FFFD}]|&nbsp;|&#160;|&#xa0;)`

// ownTagPattern matches the start of a tag that shows a figure or moves one, even if an editor has changed its spaces or
// hyphens. A bare <parley-play> is left out, because prose names the element like that. Of the iframes, it matches only that
// of a single page, by its style. figureTagPattern also matches the other iframes that may show a figure.
const (
	gapPattern    = `(?:[\s/]|` + falseSpace + `)`
	ownTagPattern = `(?i)<` + gapPattern + `*parley\p{Pd}play(?:` + gapPattern + `[^<>]*|id|src)=|` +
		`<[\w-]+` + gapPattern + `[^<>]*data\p{Pd}parley\p{Pd}goto` + gapPattern + `*=|` +
		`<iframe` + gapPattern + `[^<>]*inset:0[^<>]*srcdoc\s*=`
	figureTagPattern = ownTagPattern + `|<iframe` + gapPattern + `[^<>]*(?:srcdoc\s*=|\.html|/embed/?[?#])`
)

var (
	ownTag           = regexp.MustCompile(ownTagPattern)
	figureTag        = regexp.MustCompile(figureTagPattern)
	leadingFigureTag = regexp.MustCompile(`^(?:` + figureTagPattern + `)`)
	quotedValue      = regexp.MustCompile(`=\s*(?:"[^"]*"|'[^']*')`)
	curlyValue       = regexp.MustCompile(`=\s*[“”„‘’«»＂]`)
	anyValue         = regexp.MustCompile(quotedValue.String() + `|=\s*(?:\{[^}]*\}|[^\s>]*)`)
	brokenName       = regexp.MustCompile(`(?i)\w` + falseSpace + `|` + falseSpace + `\w|[^\P{Pd}-]|^parley-play(?:id|src)`)
)

// codeElements are the elements whose text is an example, or is not shown.
var codeElements = []string{"code", "pre", "kbd", "samp", "tt", "xmp", "script", "style", "textarea", "title", "noscript", "iframe"}

// checkTag returns an error if a figure's start tag is malformed, or if a malformed tag has swallowed one. source is the
// tag as far as a browser reads it, which may be the end of the page.
func checkTag(source string) error {
	if !figureTag.MatchString(source) {
		return nil
	}

	structure := quotedValue.ReplaceAllString(source[1:], " ")
	hasStrays := strings.ContainsAny(structure, `"'<`) && !strings.Contains(structure, "={") // JSX may have anything in braces
	switch {
	case curlyValue.MatchString(structure):
		return errCurlyQuotes
	case hasStrays || !strings.HasSuffix(structure, ">"):
		return errUnclosed
	case brokenName.MatchString(anyValue.ReplaceAllString(source[1:], " ")):
		return errBadSpace
	}
	return nil
}

// findEscapedTags records the tags of figures in a text of an HTML page, which begins on the given line. A site generator
// or an editor has escaped them.
func (p *Page) findEscapedTags(line int, text string) {
	for _, match := range ownTag.FindAllStringIndex(text, mentionsMax) {
		p.addUnreadable(line+strings.Count(text[:match[0]], "\n"), errShownAsText)
	}
}

// checkTagInText returns the mistake in a figure's tag that CommonMark takes for text, or nil if the page's dialect reads
// it as an element. rest is the page from that tag on.
func (p *Page) checkTagInText(rest []byte) error {
	tokenizer := html.NewTokenizer(bytes.NewReader(rest))
	tokenizer.Next()
	source := string(tokenizer.Raw())
	if err := checkTag(source); err != nil {
		return err
	}

	hasVueListener := strings.Contains(quotedValue.ReplaceAllString(source, " "), "@")
	if hasVueListener || strings.EqualFold(path.Ext(p.Name), ".mdx") {
		return nil
	}
	return errShownAsText
}

func (p *Page) addUnreadable(line int, err error) {
	p.unreadable = append(p.unreadable, Diagnostic{p.Name, line, err})
}
