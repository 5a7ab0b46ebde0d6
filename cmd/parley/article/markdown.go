package article

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// jsxTag matches the start of a tag with an attribute such as style={{margin: 0}}. It is plain text in CommonMark, but
// an element in MDX.
var jsxTag = regexp.MustCompile(`^<[\w-]+\s[^<>]*=\{`)

// addMarkdown records the runs in the links, images and HTML of a Markdown page. Code is skipped.
func (p *Page) addMarkdown(source []byte) {
	lineAt := lineFinder(source)
	addLink := func(n ast.Node, address []byte) {
		address = util.ResolveEntityNames(util.ResolveNumericReferences(util.UnescapePunctuations(address)))
		p.addMention(Mention{Line: lineAt(n.Pos()), Element: "a", RawAddress: string(address)})
	}

	// Rendering the page would lose its line numbers. Instead, disable every tag in a copy, and restore the real ones.
	markup := bytes.ReplaceAll(source, []byte("<"), []byte(" "))
	restore := func(lines *text.Segments) {
		for _, s := range lines.Sliced(0, lines.Len()) {
			copy(markup[s.Start:], source[s.Start:s.Stop])
		}
	}

	document := goldmark.New(goldmark.WithExtensions(extension.Footnote)).Parser().Parse(text.NewReader(source))
	_ = ast.Walk(document, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Link:
			if n.Reference == nil { // otherwise, the address is reported where it is defined
				addLink(n, n.Destination)
			}
		case *ast.Image:
			if n.Reference == nil {
				addLink(n, n.Destination)
			}
		case *ast.LinkReferenceDefinition:
			addLink(n, n.Destination)
		case *ast.AutoLink:
			addLink(n, n.URL(source))
		case *ast.RawHTML:
			restore(n.Segments)
		case *ast.HTMLBlock:
			if n.HasClosure() {
				n.Lines().Append(n.ClosureLine)
			}
			restore(n.Lines())
		case *ast.CodeSpan:
			return ast.WalkSkipChildren, nil
		case *ast.CodeBlock:
			p.addIndented(lineAt(n.Lines().At(0).Start), n.Lines().Value(source))
		case *ast.Text:
			for i := n.Segment.Start; i < n.Segment.Stop; i++ {
				if source[i] == '<' && p.readTagInText(source, i, lineAt) {
					markup[i] = '<'
				}
			}
		}
		return ast.WalkContinue, nil
	})

	p.addElements(markup)
}

// lineFinder returns a function that gives the line of an offset in a text, from 1.
func lineFinder(source []byte) func(offset int) int {
	var lineEnds []int
	for i, b := range source {
		if b == '\n' {
			lineEnds = append(lineEnds, i)
		}
	}
	return func(offset int) int {
		linesBefore, _ := slices.BinarySearch(lineEnds, offset)
		return 1 + linesBefore
	}
}

// readTagInText reports whether the < at an offset, which CommonMark takes for text, begins an element in the page's dialect.
// If it begins a figure's tag that does not work, it records that.
func (p *Page) readTagInText(source []byte, offset int, lineAt func(int) int) (isElement bool) {
	before, rest := source[:offset], source[offset:]
	if jsxTag.Match(rest) {
		return true
	}
	if bytes.HasSuffix(before, []byte(`\`)) || !leadingFigureTag.Match(rest) {
		return false
	}

	if len(p.unreadable) > mentionsMax { // an unclosed tag is read to the end of the page, each time
		return false
	}

	err := p.checkTagInText(rest)
	if err != nil {
		p.addUnreadable(lineAt(offset), err)
	}
	return err == nil
}

// addIndented records the mentions in a block of indented code, which begins on the given line.
func (p *Page) addIndented(line int, code []byte) {
	var block Page
	block.addElements(code)
	for _, m := range block.Mentions {
		m.Line += line - 1
		p.indented = append(p.indented, m)
	}
}
