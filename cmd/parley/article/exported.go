package article

import (
	"bytes"
	"net/url"
	"strings"

	"golang.org/x/net/html"
)

// Exported is what a page from `parley export` says about its figure.
type Exported struct {
	Link    string // the fragment of the run's full link, without #; "" for a lesson
	Look    string // the parameters of the figure's address, encoded; a lesson's has "lesson"
	HomeURL string // the site that the page links to, or ""
}

// ReadExported reads a page that shares its program, or a single page. It reports whether the page holds a figure.
func ReadExported(page []byte) (e Exported, ok bool) {
	tokenizer := html.NewTokenizer(bytes.NewReader(page))
	for kind := tokenizer.Next(); kind != html.ErrorToken; kind = tokenizer.Next() {
		if kind != html.StartTagToken && kind != html.SelfClosingTagToken {
			continue
		}
		tag := tokenizer.Token()
		attributes := map[string]string{}
		for _, a := range tag.Attr {
			attributes[a.Key] = a.Val
		}

		switch {
		case tag.Data == "meta" && attributes["name"] == "parley-recording":
			e.Link = attributes["content"]
		case tag.Data == "meta" && attributes["name"] == "parley-look":
			e.Look = attributes["content"]
		case tag.Data == "base" && isWebAddress(attributes["href"]):
			e.HomeURL = strings.TrimSuffix(attributes["href"], "/")
		}
	}

	look, _ := url.ParseQuery(e.Look)
	return e, e.Link != "" || look.Has("lesson")
}

// Address returns the address of the figure, without a site.
func (e Exported) Address() string { return "/embed?" + e.Look + "#" + e.Link }

// IsSameFigure reports whether two pages show the same run or lesson, with the same look.
func (e Exported) IsSameFigure(other Exported) bool {
	return e.Link == other.Link && e.Look == other.Look
}
