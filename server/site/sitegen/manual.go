package sitegen

import (
	"cmp"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	markdownhtml "github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"

	"parley/docs"
	"parley/web/texts"
)

var (
	markdownParser   = parser.New(parser.WithExtensions(extension.NewTableParser()))
	markdownRenderer = markdownhtml.New(markdownhtml.WithExtensions(extension.NewTableHTMLRenderer()))

	// appendices are the pages of the manual whose files are outside docs.
	appendices = map[string]string{"SECURITY.md": "docs/security", "npm/README.md": "docs/npm"}

	// linkedPages become links where the manual names them in backticks. A Markdown link to them would be broken in the repository.
	linkedPages = []string{"/example.html", "/example.zh.html", "/experiments", "/homework", "/learn", "/papers", "/practice", "/why"}

	// notInAnchor matches what GitHub drops from a heading to make its anchor. The same links must work there and here.
	notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)
)

// guide is a rendered Markdown file.
type guide struct {
	Language, Title, About string
	Headings               []heading // without the title
	HTML                   template.HTML
}

type heading struct {
	Level    int
	ID, Text string
	keywords []string // the flags, options and other names that its section has in backticks
}

// adoptAnchors gives the headings of a translation the IDs of the original's, so that a link works in every language.
func (g *guide) adoptAnchors(original guide) {
	for i, h := range original.Headings {
		g.HTML = template.HTML(strings.Replace(string(g.HTML), ` id="`+g.Headings[i].ID+`"`, ` id="`+h.ID+`"`, 1))
		g.Headings[i].ID = h.ID
	}
}

// manualPath returns the page that shows a file of the repository, or "" if there is none.
func manualPath(file string) string {
	if path.Dir(file) != "docs" || path.Ext(file) != ".md" {
		return appendices[file]
	}
	name, _, _ := strings.Cut(file, ".")
	return strings.TrimSuffix(name, "/README")
}

// addManual adds /docs. Package docs describes its files.
func (b *builder) addManual() error {
	entries, err := docs.Files.ReadDir(".")
	if err != nil {
		return err
	}
	var files []string
	for _, e := range entries {
		if isEnglish := strings.Count(e.Name(), ".") == 1; isEnglish {
			files = append(files, "docs/"+e.Name())
		}
	}
	if b.Repository != nil {
		files = append(files, slices.Sorted(maps.Keys(appendices))...)
	}
	for _, file := range files {
		if err := b.addManualPage(file); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}

// addManualPage adds the page of an English file. A translation with as many headings replaces the English text. Any other
// is an introduction, and precedes it.
func (b *builder) addManualPage(file string) error {
	var guides []guide
	for _, code := range slices.Compact([]string{b.code, texts.English}) {
		folder, name := fs.FS(docs.Files), path.Base(file)
		if appendices[file] != "" {
			folder, name = b.Repository, file
		}
		if code != texts.English {
			name = strings.TrimSuffix(name, "md") + code + ".md"
		}

		source, err := fs.ReadFile(folder, name)
		if code != texts.English && errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}

		g, err := b.renderGuide(source, path.Dir(file), code)
		if err != nil {
			return err
		}
		guides = append(guides, g)
	}

	if len(guides) == 2 && len(guides[0].Headings) == len(guides[1].Headings) {
		guides[0].adoptAnchors(guides[1])
		guides = guides[:1]
	}

	p := page{
		section: section{Name: "docs", Styles: []string{"/assets/docs.css"}, Script: "/assets/learn.js", Type: "article"},
		Path:    manualPath(file), Title: guides[0].Title, Description: guides[0].About, Data: guides,
	}
	if p.Path == "docs/embed" || p.Path == "docs/npm" {
		p.Script = "/assets/snippets.js"
	}

	b.items = append(b.items, item{Kind: "guide", Name: file, Title: p.Title, About: p.Description, Address: b.address(p.Path)})
	for _, g := range guides {
		for _, h := range g.Headings {
			at := b.address(p.Path) + "#" + h.ID
			b.items = append(b.items, item{
				Kind: "guide-section", Name: at, Title: h.Text, About: g.Title, Keywords: strings.Join(h.keywords, ","), Address: at,
			})
		}
	}

	if b.Repository == nil {
		return nil
	}
	return b.addPage("manual", p)
}

// renderGuide renders a Markdown file that is in a folder of the repository.
func (b *builder) renderGuide(source []byte, folder, language string) (guide, error) {
	document := markdownParser.Parse(source)
	title, ok := document.FirstChild().(*ast.Heading)
	if !ok {
		return guide{}, errors.New("the first line must be a title")
	}
	document.RemoveChild(title)

	publish := func(destination *text.SingleLineValue) error {
		address, err := b.publishTarget(folder, destination.Value(source))
		*destination = text.NewSingleLineValue(address, text.IdentityDecoder)
		return err
	}

	g := guide{Language: language, Title: plainText(title, source)}
	var columns []string
	repeats := map[string]int{}
	for _, node := range descendants(document) {
		var err error
		switch n := node.(type) {
		case *ast.Paragraph:
			sentence, _, _ := strings.Cut(plainText(n, source), ". ")
			g.About = cmp.Or(g.About, strings.TrimRight(sentence, ".:"))
		case *ast.Heading:
			h := heading{Level: n.Level, Text: plainText(n, source)}

			// The anchors are those that GitHub makes, also for repeated headings, so that the same links work there and here.
			h.ID = strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(h.Text), ""), " ", "-")
			if repeats[h.ID]++; repeats[h.ID] > 1 {
				h.ID += fmt.Sprint("-", repeats[h.ID]-1)
			}
			n.SetAttribute("id", text.NewMultiLineValue(h.ID, text.IdentityDecoder))
			g.Headings = append(g.Headings, h)
		case *ast.Link:
			err = publish(&n.Destination)
		case *ast.Image:
			err = publish(&n.Destination)
		case *ast.CodeSpan:
			name, _, _ := strings.Cut(n.Value.Value(source), " ")
			if slices.Contains(linkedPages, name) && n.Parent().Kind() != ast.KindLink {
				a := ast.NewLink(text.NewSingleLineValue(name, text.IdentityDecoder))
				n.Parent().ReplaceChild(n, a)
				a.AppendChild(n)
			} else if last := len(g.Headings) - 1; last >= 0 && !slices.Contains(g.Headings[last].keywords, name) {
				g.Headings[last].keywords = append(g.Headings[last].keywords, name)
			}
		case *tableast.TableHeader:
			columns = nil
			for cell := n.FirstChild(); cell != nil; cell = cell.NextSibling() {
				columns = append(columns, plainText(cell, source))
			}
		case *tableast.TableRow: // a phone stacks the cells, so each needs its label
			for i, cell := 0, n.FirstChild(); cell != nil; i, cell = i+1, cell.NextSibling() {
				cell.SetAttribute("data-column", text.NewMultiLineValue(columns[i], text.IdentityDecoder))
			}
		}
		if err != nil {
			return g, err
		}
	}

	var html strings.Builder
	err := markdownRenderer.Render(&html, source, document)
	g.HTML = template.HTML(strings.ReplaceAll(html.String(), "<pre>", `<pre tabindex="0">`)) // lets the keyboard scroll it
	return g, err
}

// publishTarget returns the address on the site for a link that is relative to a folder of the repository. Pictures and
// source files are copied to the site, because its readers may not have the repository.
func (b *builder) publishTarget(folder, target string) (string, error) {
	u, err := url.Parse(target)
	if err != nil || u.IsAbs() || u.Path == "" || b.Repository == nil {
		return target, err
	}
	file := path.Join(folder, u.Path)
	if pagePath := manualPath(file); pagePath != "" {
		u.Path = b.address(pagePath)
		return u.String(), nil
	}
	name := file
	if path.Dir(file) != "docs/pictures" {
		name = "docs/source/" + strings.TrimSuffix(strings.TrimPrefix(file, "."), ".txt") + ".txt" // hosts hide folders such as .github
	}
	b.files[name], err = fs.ReadFile(b.Repository, file)
	return fileAddress(name), err
}

// descendants returns the nodes below n in document order. Unlike ast.Walk, it lets the caller move them.
func descendants(n ast.Node) (nodes []ast.Node) {
	for child := n.FirstChild(); child != nil; child = child.NextSibling() {
		nodes = append(append(nodes, child), descendants(child)...)
	}
	return nodes
}

// plainText returns the text of a node without markup, on one line.
func plainText(n ast.Node, source []byte) string {
	var b strings.Builder
	for _, node := range descendants(n) {
		switch t := node.(type) {
		case *ast.CodeSpan:
			b.WriteString(t.Value.Value(source))
		case *ast.Text:
			b.WriteString(t.Value.Value(source))
			if t.SoftLineBreak() {
				b.WriteByte(' ')
			}
		}
	}
	return b.String()
}
