package listing

import (
	"fmt"
	"go/scanner"
	"go/token"
	"go/types"
	"html"
	"strings"
)

// highlight converts Go to lines of HTML. links maps the byte offsets of names to indexes of Listing.Funcs.
func highlight(source string, links map[int]int) []string {
	// The scanner drops carriage returns from comments and raw strings, whose text would then be shorter than their source.
	source = strings.ReplaceAll(source, "\r", " ")

	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(source))
	s.Init(file, []byte(source), nil, scanner.ScanComments)

	var out strings.Builder
	written := 0 // bytes of source
	for pos, tok, text := s.Scan(); tok != token.EOF; pos, tok, text = s.Scan() {
		offset := file.Offset(pos)
		var startTag, endTag string
		if callee, isLink := links[offset]; isLink {
			startTag, endTag = fmt.Sprintf(`<a href="#" data-func="%d">`, callee), "</a>"
		} else if class := classOf(tok, text); class != "" {
			startTag, endTag = fmt.Sprintf(`<span class="%s">`, class), "</span>"
		} else {
			continue
		}

		// The page shows each line in an element of its own, so no tag may span lines.
		content := strings.ReplaceAll(html.EscapeString(text), "\n", endTag+"\n"+startTag)
		out.WriteString(html.EscapeString(source[written:offset]))
		out.WriteString(startTag + content + endTag)
		written = offset + len(text)
	}
	out.WriteString(html.EscapeString(source[written:]))

	return strings.Split(out.String(), "\n")
}

// classOf returns the CSS class of a token, or "" if it has none. Predeclared types and constants look like keywords.
func classOf(tok token.Token, text string) string {
	switch {
	case tok == token.COMMENT:
		return "go-comment"
	case tok.IsKeyword():
		return "go-keyword"
	case tok == token.IDENT:
		switch types.Universe.Lookup(text).(type) {
		case *types.TypeName, *types.Const, *types.Nil:
			return "go-keyword"
		}
	case tok.IsLiteral():
		return "go-literal"
	}
	return ""
}
