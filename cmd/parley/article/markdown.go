package article

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	footnote "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/text"
)

// jsxTag matches the start of a tag with an attribute such as style={{margin: 0}}. It is plain text in CommonMark, but
// an element in MDX.
var jsxTag = regexp.MustCompile(`^<[\w-]+\s[^<>]*=\{`)

// addMarkdown records the runs in the links, images and HTML of a Markdown page. Code is skipped.
func (p *Page) addMarkdown(source []byte) {
	lineAt := lineFinder(source)
	decoder := text.NewDecoder() // the value of an autolink would keep its entities
	addLink := func(n ast.Node, address text.SingleLineValue) {
		p.addMention(Mention{Line: lineAt(n.Pos()), Element: "a", RawAddress: string(decoder.Decode(address.Bytes(source)))})
	}

	// Rendering the page would lose its line numbers. Instead, disable every tag in a copy, and restore the real ones.
	markup := bytes.ReplaceAll(source, []byte("<"), []byte(" "))
	restore := func(start, stop int) { copy(markup[start:], source[start:stop]) }

	document := parser.New(parser.WithExtensions(extension.NewFootnoteParser())).Parse(source)
	isCited := citedFootnotes(document, source)
	_ = ast.Walk(document, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *footnote.FootnoteDefinition:
			if !isCited[n.Label.Value(source)] { // readers never see it
				return ast.WalkSkipChildren, nil
			}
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
			addLink(n, n.Destination)
		case *ast.RawHTML:
			for _, line := range n.Value.Indices() {
				restore(line.Start, line.Stop)
			}
		case *ast.HTMLBlock:
			for _, line := range n.Value.Segments() {
				restore(line.Start, line.Stop)
			}
		case *ast.CodeBlock:
			if n.CodeBlockKind == ast.CodeBlockKindIndented {
				p.addIndented(lineAt(n.Value.Segments()[0].Start), n.Value.Bytes(source))
			}
		case *ast.Text:
			span := n.Value.Index()
			for i := span.Start; i < span.Stop; i++ {
				if source[i] == '<' && p.readTagInText(source, i, lineAt) {
					markup[i] = '<'
				}
			}
		}
		return ast.WalkContinue, nil
	})

	p.addElements(markup)
}

// citedFootnotes returns the set of the labels that a document refers to.
func citedFootnotes(document ast.Node, source []byte) map[string]bool {
	labels := map[string]bool{}
	_ = ast.Walk(document, func(n ast.Node, _ bool) (ast.WalkStatus, error) {
		if reference, ok := n.(*footnote.FootnoteReference); ok {
			labels[reference.Label.Value(source)] = true
		}
		return ast.WalkContinue, nil
	})
	return labels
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
