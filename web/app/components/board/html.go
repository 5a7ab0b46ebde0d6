package board

import (
	"html"
	"strings"

	"github.com/vugu/vugu"
)

// HTML returns the picture as markup, with disabled buttons and without IDs, so that a page can show several.
// Vugu's staticrender would add an HTML parser to the download.
func (c *Board) HTML() string {
	env, _ := vugu.NewBuildEnv() // never fails
	built := env.RunBuild(c)
	var b strings.Builder
	writeNode(&b, built, built.Out.Out[0])
	return b.String()
}

func writeNode(b *strings.Builder, built *vugu.BuildResults, n *vugu.VGNode) {
	switch {
	case n.IsComponent():
		writeNode(b, built, built.ResultFor(n.Component).Out[0])
	case n.IsTemplate():
		writeContent(b, built, n)
	case n.Type == vugu.TextNode:
		b.WriteString(html.EscapeString(n.Data))
	case n.Type == vugu.ElementNode:
		b.WriteString("<" + n.Data)
		for _, a := range n.Attr {
			if a.Key != "id" {
				b.WriteString(" " + a.Key + `="` + html.EscapeString(a.Val) + `"`)
			}
		}
		if n.Data == "button" {
			b.WriteString(" disabled")
		}
		b.WriteString(">")
		writeContent(b, built, n)
		b.WriteString("</" + n.Data + ">")
	}
}

func writeContent(b *strings.Builder, built *vugu.BuildResults, n *vugu.VGNode) {
	if n.InnerHTML != nil {
		b.WriteString(*n.InnerHTML) // vg-content has escaped it
	}
	for child := n.FirstChild; child != nil; child = child.NextSibling {
		writeNode(b, built, child)
	}
}
