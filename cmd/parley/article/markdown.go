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
	"github.com/yuin/goldmark/v2/util"
	"golang.org/x/net/html"
)

// jsxTag matches the start of a tag with an attribute such as style={{margin: 0}}. It is plain text in CommonMark, but
// an element in MDX.
var jsxTag = regexp.MustCompile(`^<[\w-]+\s[^<>]*=\{`)

var markdownParser = parser.New(parser.WithExtensions(extension.NewFootnoteParser()))

// addMarkdown records the runs in the links, images and HTML of a Markdown page. Code is skipped. depth is 0, except
// in [Page.addUnchecked].
func (p *Page) addMarkdown(source []byte, depth int) {
	document := markdownParser.Parse(source)
	source = withoutInnerQuoteMarks(document, source)

	lineAt := lineFinder(source)
	decoder := text.NewDecoder() // the value of an autolink would keep its entities
	addLink := func(n ast.Node, address text.SingleLineValue) {
		p.addMention(Mention{Line: lineAt(n.Pos()), Element: "a", RawAddress: string(decoder.Decode(address.Bytes(source)))})
	}

	// Rendering the page would lose its line numbers. Instead, disable every tag in a copy, and restore the real ones.
	markup := bytes.ReplaceAll(source, []byte("<"), []byte(" "))
	restore := func(start, stop int) { copy(markup[start:], source[start:stop]) }

	labelCounts := countFootnoteLabels(source)
	_ = ast.Walk(document, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *footnote.FootnoteDefinition:
			if labelCounts[util.ToLinkReference(n.Label.Bytes(source))] == 1 { // it is not cited, so readers never see it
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
			if n.HTMLBlockKind >= ast.HTMLBlockKind6 { // the other kinds are comments, scripts and the like
				p.addUnchecked(lineAt(n.Value.Segments()[0].Start), proseOf(n.Value.Bytes(source)), depth)
			}
		case *ast.CodeBlock:
			if n.CodeBlockKind == ast.CodeBlockKindIndented {
				p.addUnchecked(lineAt(n.Value.Segments()[0].Start), n.Value.Bytes(source), depth)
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

// withoutInnerQuoteMarks returns a copy of source with spaces for the marks of block quotes between the lines of a block.
// Such a > would end a tag that has several lines.
func withoutInnerQuoteMarks(document ast.Node, source []byte) []byte {
	plain := bytes.Clone(source)
	_ = ast.Walk(document, func(n ast.Node, _ bool) (ast.WalkStatus, error) {
		var lines []text.Segment
		switch n := n.(type) {
		case *ast.HTMLBlock:
			lines = n.Value.Segments()
		case ast.BlockNode:
			lines = n.Source()
		}

		for i := 1; i < len(lines); i++ {
			for offset := lines[i-1].Stop; offset < lines[i].Start; offset++ {
				if plain[offset] == '>' {
					plain[offset] = ' '
				}
			}
		}
		return ast.WalkContinue, nil
	})
	return plain
}

var footnoteLabel = regexp.MustCompile(`\[\^((?:\\.|[^][\n])+)\]`)

// countFootnoteLabels returns how often each label is written, its definition included. The syntax tree lacks some of
// the citations, because goldmark minds the case of a label, and GitHub and others don't.
func countFootnoteLabels(source []byte) map[string]int {
	counts := map[string]int{}
	for _, match := range footnoteLabel.FindAllSubmatch(source, -1) {
		counts[util.ToLinkReference(match[1])]++
	}
	return counts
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

// proseOf returns the text between the tags of some HTML, on its own lines. It leaves out comments and code.
func proseOf(markup []byte) (prose []byte) {
	codeDepth := 0
	for tokens := html.NewTokenizer(bytes.NewReader(markup)); ; {
		kind := tokens.Next()
		raw := tokens.Raw()
		switch {
		case kind == html.ErrorToken:
			return prose
		case kind == html.TextToken && codeDepth == 0:
			prose = append(prose, raw...)
			continue
		}
		prose = append(prose, bytes.Repeat([]byte("\n"), bytes.Count(raw, []byte("\n")))...)

		name, _ := tokens.TagName()
		if isCode := slices.Contains([]string{"pre", "code", "script", "style"}, string(name)); isCode && kind == html.StartTagToken {
			codeDepth++
		} else if isCode && kind == html.EndTagToken {
			codeDepth = max(0, codeDepth-1)
		}
	}
}

var indentation = regexp.MustCompile(`(?m)^[ \t]+`)

// addUnchecked records the figures and links in a block of indented code or of HTML, which begins on the given line.
// CommonMark reads no Markdown there, but MkDocs does in an admonition, and MDX in an element.
func (p *Page) addUnchecked(line int, content []byte, depth int) {
	const depthMax = 2 // HTML in indented code; without a limit, a page could be parsed once for each of its blocks
	if depth == depthMax || !bytes.ContainsAny(content, "<[") {
		return
	}

	block := Page{Name: p.Name}
	block.addMarkdown(indentation.ReplaceAll(content, nil), depth+1)

	found := slices.Concat(block.Mentions, block.unchecked)
	for _, link := range block.Gotos {
		found = append(found, Mention{Line: link.Line, Element: "a"})
	}
	for _, m := range found {
		m.Line += line - 1
		p.unchecked = append(p.unchecked, m)
	}
}
