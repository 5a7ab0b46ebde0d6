package article

import (
	"bytes"
	"cmp"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Page is what an author's page says about runs.
type Page struct {
	Name     string // its file or address
	Mentions []Mention
	Gotos    []Goto

	links  []string // the href of each of its links
	site   string   // the site from which the page loads embed.js; its figures come from there
	onSite bool     // the page is on that site itself
}

// Mention is a place in a page that shows a run or leads to one.
type Mention struct {
	Line    int
	Element string // "parley-play", "iframe", "a", "img", or "meta" for a page that `parley export` has made
	ID      string // the id attribute of the element
	Text    string // the address as it is written

	look    url.Values // the lookAttributes of the element
	address Address    // Text as an address; empty if Text names another page
}

// isFigure reports whether a run is shown in this place, by Parley's own elements.
func (m *Mention) isFigure() bool { return m.Element == "parley-play" || m.Element == "meta" }

// isOtherPage reports whether another page is shown in this place. It may be one that parley export has made.
func (m *Mention) isOtherPage() bool { return m.address.ID == "" && m.address.Link == "" }

// Goto is a link that controls a figure: data-parley-goto="figure#moment".
type Goto struct {
	Line           int
	Figure, Moment string
}

// lookAttributes are the attributes of a figure that say how a run is shown. links.ParseLook reads them.
var lookAttributes = []string{"t", "until", "view", "mode", "theme", "lang", "speed", "loop"}

// Parse finds the runs in a page: HTML, or Markdown if the name says so.
func Parse(name string, content []byte) *Page {
	p := &Page{Name: name}
	if isMarkdown(name) {
		content = withoutCode(content)
		for _, m := range markdownLink.FindAllSubmatchIndex(content, -1) {
			p.addMention(Mention{Line: 1 + bytes.Count(content[:m[2]], []byte("\n")), Element: "a", Text: string(content[m[2]:m[3]])})
		}
	}
	z := html.NewTokenizer(bytes.NewReader(content))
	for line := 1; ; {
		kind := z.Next()
		if kind == html.ErrorToken {
			// Outside a figure, a relative address leads to a run only if the page is on a Parley site.
			p.Mentions = slices.DeleteFunc(p.Mentions, func(m Mention) bool {
				return m.address.Site == "" && !p.onSite && !m.isFigure() && !m.isOtherPage()
			})
			return p
		}
		here := line
		line += bytes.Count(z.Raw(), []byte("\n"))
		if kind == html.StartTagToken || kind == html.SelfClosingTagToken {
			p.addElement(here, z.Token())
		}
	}
}

// addElement notes what a start tag says about runs, links and the site.
func (p *Page) addElement(line int, t html.Token) {
	attributes := map[string]string{}
	for _, a := range t.Attr {
		attributes[a.Key] = a.Val
	}
	if to, ok := attributes["data-parley-goto"]; ok {
		figure, moment, _ := strings.Cut(to, "#")
		p.Gotos = append(p.Gotos, Goto{line, figure, moment})
	}
	m := Mention{Line: line, Element: t.Data, ID: attributes["id"], Text: attributes["src"], look: url.Values{}}
	switch t.Data {
	case "parley-play":
		for _, name := range lookAttributes {
			if value, ok := attributes[name]; ok {
				if name == "loop" { // an attribute without a value
					value = "1"
				}
				m.look.Set(name, value)
			}
		}
	case "a":
		m.Text = attributes["href"]
		p.links = append(p.links, m.Text)
	case "iframe", "img":
	case "script":
		if u, err := url.Parse(m.Text); err == nil && path.Base(u.Path) == "embed.js" {
			if p.onSite = u.Host == ""; !p.onSite {
				p.site = cmp.Or(u.Scheme, "https") + "://" + u.Host
			}
		}
		return
	case "meta":
		if attributes["name"] != "parley-recording" {
			return
		}
		m.Text = "#" + attributes["content"]
	default:
		return
	}
	p.addMention(m)
}

// addMention adds a place that mentions a run. A figure is added in any case, so that a wrong address is reported.
func (p *Page) addMention(m Mention) {
	var ok bool
	if m.address, ok = ParseAddress(m.Text); ok || m.Element == "parley-play" || m.Element == "iframe" && isHTML(m.Text) {
		p.Mentions = append(p.Mentions, m)
	}
}

// IsPage reports whether a file can hold a page.
func IsPage(name string) bool { return isHTML(name) || isMarkdown(name) }

func isHTML(name string) bool {
	return slices.Contains([]string{".html", ".htm", ".xhtml"}, strings.ToLower(path.Ext(name)))
}

func isMarkdown(name string) bool {
	return slices.Contains([]string{".md", ".mdx", ".markdown"}, strings.ToLower(path.Ext(name)))
}

var (
	markdownLink = regexp.MustCompile(`\]\(<?([^()<>\s]+)`)
	fencedCode   = regexp.MustCompile("(?ms)^ {0,3}(```|~~~).*?^ {0,3}(```|~~~)[^\n]*$")
	indentedCode = regexp.MustCompile("(?m)^(?: {4}|\t).*$")
	inlineCode   = regexp.MustCompile("`[^`\n]+`")
	notLineEnd   = regexp.MustCompile(`[^\n]`)
)

// withoutCode blanks out the code in Markdown, because addresses in code are only examples. HTML in Markdown can be
// indented too, so an indented line counts as code only after an empty line.
func withoutCode(text []byte) []byte {
	for _, code := range []*regexp.Regexp{fencedCode, inlineCode} {
		text = code.ReplaceAllFunc(text, func(b []byte) []byte { return notLineEnd.ReplaceAll(b, []byte(" ")) })
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	inCode := true
	for i, line := range lines {
		empty := len(bytes.TrimSpace(line)) == 0
		inCode = empty || inCode && indentedCode.Match(line)
		if inCode && !empty {
			lines[i] = notLineEnd.ReplaceAll(line, []byte(" "))
		}
	}
	return bytes.Join(lines, nil)
}
