package article

import (
	"bytes"
	"regexp"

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
	addLink := func(n ast.Node, address []byte) {
		address = util.ResolveEntityNames(util.ResolveNumericReferences(util.UnescapePunctuations(address)))
		line := 1 + bytes.Count(source[:max(n.Pos(), 0)], []byte("\n"))
		p.addMention(Mention{Line: line, Element: "a", RawAddress: string(address)})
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
		case *ast.Text:
			for i := n.Segment.Start; i < n.Segment.Stop; i++ {
				if source[i] == '<' && jsxTag.Match(source[i:]) {
					markup[i] = '<'
				}
			}
		}
		return ast.WalkContinue, nil
	})

	p.addElements(markup)
}
