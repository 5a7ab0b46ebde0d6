// Package shell renders the page that visitors see before its program runs. It uses the components of the program, so
// nothing moves when the program's page takes its place. The build of the site calls it.
package shell

import (
	_ "embed"
	"errors"
	"slices"
	"strings"

	"github.com/vugu/vugu"
	"github.com/vugu/vugu/staticrender"
	"golang.org/x/net/html"

	"parley/web/app/components"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/internal/dom"
	"parley/web/texts"
)

// ringPicture is a static picture of the cluster. A test of package scene writes it.
//
//go:embed ring.html
var ringPicture string

// staticHTMLByID holds the contents of the elements that package scene draws. They are shown until the program draws.
var staticHTMLByID = map[string]string{
	"ring":     ringPicture,
	"scrubber": `<input type="range" class="static" min="0" max="200" step="any" value="0" disabled aria-label="Time">`,
}

// appPlaceholder is the element of index.html that Render replaces.
const appPlaceholder = `<div id="app"></div>`

// Render returns index.html with the page in it. The texts are English, and carry their keys so that boot.js can
// translate them.
func Render(index string) (string, error) {
	if !strings.Contains(index, appPlaceholder) {
		return "", errors.New("index.html has no " + appPlaceholder)
	}
	markup, err := renderComponents()
	if err != nil {
		return "", err
	}
	document, err := html.Parse(strings.NewReader(markup))
	if err != nil {
		return "", err
	}
	app := document.FirstChild.LastChild.FirstChild // the first element in <body>
	makeStatic(app, keysByText())
	var b strings.Builder
	err = html.Render(&b, app)
	return strings.Replace(index, appPlaceholder, b.String(), 1), err
}

// keysByText maps each English text that has a translation to its key. If several keys share a text, the first in
// alphabetical order wins. At worst, a visitor then sees a synonym until the program starts.
func keysByText() map[string]string {
	keys := map[string]string{}
	for _, line := range slices.Backward(slices.Sorted(strings.SplitSeq(texts.File(texts.English), "\n"))) {
		key, text, ok := strings.Cut(line, " = ")
		if ok && slices.ContainsFunc(texts.Codes(), func(code string) bool { return texts.For(code).Get(key) != text }) {
			keys[text] = key
		}
	}
	return keys
}

func renderComponents() (string, error) {
	env, err := vugu.NewBuildEnv()
	if err != nil {
		return "", err
	}
	const workers = 3 // two for the runs and one for searches; none is started
	screen := components.Loading(page.New(make([]player.Port, workers), noStorage{}))
	var b strings.Builder
	err = staticrender.New(&b).Render(env.RunBuild(&screen))
	return b.String(), err
}

// noStorage is a storage that keeps nothing.
type noStorage struct{}

func (noStorage) Store(_, _ string) bool { return false }
func (noStorage) Load(string) string     { return "" }

// makeStatic labels the texts in an element with their keys, adds the static contents, and removes comments, tooltips,
// indentation and hidden elements.
func makeStatic(n *html.Node, keys map[string]string) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "title" })
	for _, child := range slices.Collect(n.ChildNodes()) {
		isHidden := slices.ContainsFunc(child.Attr, func(a html.Attribute) bool { return a.Key == "hidden" })
		switch {
		case child.Type == html.CommentNode, isHidden, child.Type == html.TextNode && dom.IsIndentation(child.Data):
			n.RemoveChild(child)
		case child.Type == html.ElementNode:
			makeStatic(child, keys)
		case keys[child.Data] != "":
			n.Attr = append(n.Attr, html.Attribute{Key: "data-text", Val: keys[child.Data]})
		}
	}
	for _, a := range n.Attr {
		if a.Key == "id" && staticHTMLByID[a.Val] != "" {
			n.AppendChild(&html.Node{Type: html.RawNode, Data: staticHTMLByID[a.Val]})
		}
	}
}
