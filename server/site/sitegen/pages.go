// Package sitegen checks the lessons, questions and experiments in the folder content, and generates their pages: /learn,
// /why, /experiments and /papers. It simulates every run, so a page cannot claim something that its run does not show.
//
// The results of experiments are committed, and a test compares them with fresh runs. So the build runs no sweep, and a
// reader loads a program only to change or repeat one.
//
//	content.go      holds and checks the content
//	folder.go       reads a folder of lessons and questions
//	translation.go  what is not translated yet
//	pages.go        what all pages share: addresses, texts, and templates/base.html
//	header.go       the header of every page, including the playground
//	course.go       /learn: the core and the tracks, and what follows each page
//	library.go      /learn/topics: everything by topic
//	systems.go      /learn/systems: what real systems run
//	search.go       the index of the search
//	brokenruns.go   the runs in which a rule is off, for the search and the endings of lessons
//	lesson*.go      the lessons; docs/lessons.md describes the format
//	taskcheck.go    plays the solutions of tasks at a reader's pace
//	practice.go     /practice, its topics, the list of challenges, and Raft beside Paxos
//	question*.go    /why, where each page is a short lesson in one file; see docs/questions.md
//	article.go      /learn/write-it-in-go
//	glossary.go     /learn/glossary, and the links from terms to it
//	homework.go     /homework, where a teacher creates and grades a set of problems
//	experiments.go  /experiments and /papers; see docs/experiments.md
//	manual.go       /docs, from the Markdown in the folder docs
package sitegen

import (
	"context"
	"embed"
	"errors"
	"html/template"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"parley/web/lesson"
	"parley/web/texts"
)

// These texts are not in package texts, because every visitor of the playground would then download them.
//
//go:embed templates/[^.]*.html texts/[^.]*.txt
var embedded embed.FS

// languageNames are the names of the languages, each in its own language.
var languageNames = map[string]string{"en": "English", "zh": "中文"}

// Build returns all pages in all languages, and the files that they load, by their paths from the root of the site. It does
// not verify what the pages claim; Check does that. indexHTML is the playground, which the page of each lesson adapts.
func (c *Content) Build(ctx context.Context, indexHTML string) (map[string][]byte, error) {
	shared := builder{Content: c, files: map[string][]byte{}, moments: map[string]string{}, drawing: new(sync.Mutex)}
	var english []item
	for _, code := range texts.Codes() {
		b, err := shared.inLanguage(code)
		if err != nil {
			return nil, err
		}

		// The order matters: the lessons link to the terms that addGlossary collects, and the search index needs all items.
		b.parts = b.arrangeCourse()
		if err := b.addCourse(); err != nil {
			return nil, err
		}
		if err := b.addGlossary(); err != nil {
			return nil, err
		}
		if err := b.addLessons(ctx, indexHTML); err != nil {
			return nil, err
		}
		if err := errors.Join(b.addExperiments(), b.addArticle(ctx)); err != nil {
			return nil, err
		}
		if err := b.addQuestions(ctx); err != nil {
			return nil, err
		}

		b.addScenarioItems()
		if err := b.addLibrary(); err != nil {
			return nil, err
		}
		if err := errors.Join(b.addSystems(ctx), b.addComparison(), b.addHomework(), b.addManual()); err != nil {
			return nil, err
		}

		if err := b.addSearchIndex(english); err != nil {
			return nil, err
		}
		if code == texts.English {
			english = b.items
		}
	}
	return shared.files, nil
}

// builder generates the files of one language.
type builder struct {
	*Content
	files   map[string][]byte // the output, by path
	moments map[string]string // the result of Moments for each lesson, which is the same in all languages
	drawing *sync.Mutex       // held by a postponed picture, because pictures share their runs

	code        string
	lang        *texts.Language
	templates   *template.Template
	parts       []part            // the course
	items       []item            // what the library and the search offer; whatever adds a page adds its item
	terms       map[string]string // the address of the glossary's entry for each word, which is in lower case
	termPattern *regexp.Regexp    // see withTerms
}

// inLanguage returns a builder for a language that shares its maps with b.
func (b builder) inLanguage(code string) (*builder, error) {
	pageTexts, err := readTexts(embedded, code)
	if err != nil {
		return nil, err
	}
	allTexts := texts.File(code)
	if b.experiments != nil {
		experimentTexts, err := readTexts(b.experiments, code)
		if err != nil {
			return nil, err
		}
		allTexts += experimentTexts
		b.files["assets/experiments."+code+".txt"] = []byte(allTexts) // for the plots that a browser redraws
	}
	b.code, b.lang = code, texts.New(code, allTexts+pageTexts)
	b.templates, err = template.New("").Funcs(template.FuncMap{
		"lang": b.lang.Code, "say": b.lang.Get, "translate": b.lang.Say, "address": b.address, "addressIn": address,
		"fileAddress": fileAddress, "playground": playground, "withTerms": b.withTerms,
		"sourceURL":    func() string { return b.SourceURL },
		"languageName": func(code string) string { return languageNames[code] },
		"otherLanguages": func(code string) []string {
			return slices.DeleteFunc(texts.Codes(), func(other string) bool { return other == code })
		},
		"bold": bold, "breakable": withLineBreaks, "join": strings.Join, "glossaryNote": glossaryNote,
	}).ParseFS(embedded, "templates/*.html")
	return &b, err
}

// readTexts returns the texts in a folder's texts/CODE.txt, in the format that texts.New takes.
func readTexts(folder fs.FS, code string) (string, error) {
	english, err := fs.ReadFile(folder, "texts/en.txt")
	if err != nil {
		return "", err
	}
	translated, err := fs.ReadFile(folder, "texts/"+code+".txt")
	return texts.Pack(string(translated), string(english)), err
}

// fileAddress returns the URL path of a file or a page that all languages share. Every address in the site begins here.
func fileAddress(filePath string) string { return "/" + filePath }

// playground returns the address of the playground with a fragment, which may be empty.
func playground(fragment string) string { return strings.TrimSuffix(fileAddress("#"+fragment), "#") }

// address returns the URL path of a page in a language. The code follows the first segment, except in English:
// "why/wipe" is at /why/wipe and at /why/zh/wipe.
func address(code, pagePath string) string {
	if code == texts.English {
		return fileAddress(pagePath)
	}
	first, rest, _ := strings.Cut(pagePath, "/")
	return fileAddress(path.Join(first, code, rest))
}

func (b *builder) address(pagePath string) string { return address(b.code, pagePath) }

// filePath returns the path of a page's file, without an extension.
func (b *builder) filePath(pagePath string) string {
	file := strings.TrimPrefix(b.address(pagePath), fileAddress(""))
	if !strings.Contains(file, "/") {
		file += "/index"
	}
	return file
}

// section holds what the pages of one part of the site have in common.
type section struct {
	Name   string   // the link of the header that is marked
	Styles []string // the addresses of its style sheets, in addition to learn.css
	Script string   // the address of its script
	Texts  string   // the address of the texts that the script loads; "" if it needs none
	Type   string   // the Open Graph type

	Prefetch bool // the page downloads the program while the visitor reads
}

// link is a text that leads to an address.
type link struct{ Text, Address string }

// page is the input of templates/base.html, and of the template of its body.
type page struct {
	section
	Path               string // see address
	Title, Description string
	TabTitle           string // "" for Title followed by the name of the site
	Image              string // the address of the link preview; "" for that of the site
	Embedded           bool   // it is shown in an iframe, so it has no header
	Data               any    // for the template of the body
}

// addPage adds a page whose body is the named template.
func (b *builder) addPage(bodyTemplate string, p page) error {
	body, err := b.render(bodyTemplate, p)
	if err != nil {
		return err
	}
	document, err := b.render("base.html", struct {
		page
		Header header
		Body   template.HTML
	}{p, header{Current: p.Name, Path: p.Path, builders: []*builder{b}}, template.HTML(body)})
	b.files[b.filePath(p.Path)+".html"] = []byte(document)
	return err
}

// addPicture draws a picture, or postpones that. draw must not depend on what is drawn before it.
func (b *builder) addPicture(file string, draw func() ([]byte, error)) (err error) {
	if b.Postpone == nil {
		b.files[file], err = draw()
		return err
	}
	b.Postpone(file, func() ([]byte, error) {
		b.drawing.Lock()
		defer b.drawing.Unlock()
		return draw()
	})
	return nil
}

func (b *builder) render(templateName string, data any) (string, error) {
	var html strings.Builder
	err := b.templates.ExecuteTemplate(&html, templateName, data)
	return html.String(), err
}

// bold converts a text to HTML, in which the words between ** and ** are bold.
func bold(text string) template.HTML {
	var b strings.Builder
	for i, part := range strings.Split(template.HTMLEscapeString(text), "**") {
		if isBold := i%2 == 1; isBold {
			part = `<span class="` + lesson.BoldClass(part) + `">` + part + `</span>`
		}
		b.WriteString(part)
	}
	return template.HTML(b.String())
}

// boldWords returns the parts of a text that are between ** and **.
func boldWords(text string) (words []string) {
	for i, part := range strings.Split(text, "**") {
		if i%2 == 1 {
			words = append(words, part)
		}
	}
	return words
}
