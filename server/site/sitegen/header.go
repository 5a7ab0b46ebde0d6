package sitegen

import (
	"errors"
	"html/template"
	"strings"
	"sync"

	"parley/web/lesson"
	"parley/web/texts"
)

// header is the input of templates/header.html.
type header struct {
	Current  string     // the name of the section that is marked
	Path     string     // of the page, see address; "" if all languages share the page
	builders []*builder // one for each language that the page has
}

// sectionLink is a link of the header. Its text is site.NAME.
type sectionLink struct{ Name, Address string }

// Sections returns the links to the sections. On a page that all languages share they lead to the English pages, which
// pass a reader on.
func (h header) Sections() []sectionLink {
	b := h.builders[0]
	return []sectionLink{
		{"playground", playground("")}, {"learn", b.address("learn")}, {"systems", b.address("learn/systems")},
		{"questions", b.address("why")}, {"docs", b.address("docs")},
	}
}

// Languages returns the codes of the languages that the page has.
func (h header) Languages() (codes []string) {
	for _, b := range h.builders {
		codes = append(codes, b.code)
	}
	return codes
}

// Text returns a text in each language that the page has. The style sheet shows one of them.
func (h header) Text(key string) template.HTML {
	if len(h.builders) == 1 {
		return template.HTML(template.HTMLEscapeString(h.builders[0].lang.Get(key)))
	}
	byLanguage := map[string]string{}
	for _, b := range h.builders {
		byLanguage[b.code] = b.lang.Get(key)
	}
	return template.HTML(inAllLanguages(func(code string) string { return byLanguage[code] }))
}

// sectionOf returns the name of the section that a part of the course belongs to.
func sectionOf(part string) string {
	if part == lesson.Systems {
		return "systems"
	}
	return "learn"
}

// AddHeader returns index.html with the site's header in it.
func AddHeader(indexHTML string) (string, error) { return withHeader(indexHTML, "playground") }

// withHeader replaces the header of index.html, which may be empty, by one that marks a section.
func withHeader(indexHTML, current string) (string, error) {
	const start, end = `<header class="site">`, `</header>`
	before, rest, _ := strings.Cut(indexHTML, start)
	_, after, found := strings.Cut(rest, end)
	if !found {
		return "", errors.New("index.html has no " + start)
	}
	builders, err := headerBuilders()
	if err != nil {
		return "", err
	}
	html, err := builders[0].render("header", header{Current: current, builders: builders})
	return before + html + after, err
}

// headerBuilders returns a builder for each language. They are shared, because each lesson needs a header, and parsing
// the templates is slow.
var headerBuilders = sync.OnceValues(func() (builders []*builder, err error) {
	for _, code := range texts.Codes() {
		b, err := builder{Content: new(Content)}.inLanguage(code)
		if err != nil {
			return nil, err
		}
		builders = append(builders, b)
	}
	return builders, nil
})
