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
	"parley/web/texts"
)

// ringPicture is a static picture of the cluster. A test of package scene writes it.
//
//go:embed ring.html
var ringPicture string

// staticHTMLByID holds the contents of the elements that package scene draws. They are shown until the program draws.
var staticHTMLByID = map[string]string{
	"ring":     ringPicture,
	"timeline": `<input type="range" class="static" min="0" max="200" step="any" value="0" disabled aria-label="Time">`,
}

// appPlaceholder is the element of index.html that Render replaces.
const appPlaceholder = `<div id="app"></div>`

// Render returns index.html with the page in it. The texts are English, and carry their keys so that boot.js can
// translate them. Render must not run at the same time as other users of package texts.
func Render(index string) (string, error) {
	if !strings.Contains(index, appPlaceholder) {
		return "", errors.New("index.html has no " + appPlaceholder)
	}
	markup, err := renderWithKeys()
	if err != nil {
		return "", err
	}
	document, err := html.Parse(strings.NewReader(markup))
	if err != nil {
		return "", err
	}
	app := document.FirstChild.LastChild.FirstChild // the first element in <body>
	makeStatic(app)
	var b strings.Builder
	err = html.Render(&b, app)
	return strings.Replace(index, appPlaceholder, b.String(), 1), err
}

// cutKey splits a text around the first key that renderWithKeys has written into it.
func cutKey(s string) (before, key, after string, ok bool) {
	before, rest, _ := strings.Cut(s, "‹")
	key, after, ok = strings.Cut(rest, "›")
	return before, key, after, ok
}

// keysToEnglish replaces the keys in a text with their English texts.
func keysToEnglish(s string) string {
	before, key, after, ok := cutKey(s)
	if !ok {
		return s
	}
	return before + texts.Get(key, "part", "") + keysToEnglish(after)
}

// renderWithKeys renders the components with an empty table of texts, so that texts.Get returns each key as "‹key›".
func renderWithKeys() (string, error) {
	texts.Use("", "")
	defer texts.Use(texts.English, texts.File(texts.English))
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

func (noStorage) Store(_, _ string)  {}
func (noStorage) Load(string) string { return "" }

// makeStatic replaces the keys in an element with English, adds the static contents, and removes comments, tooltips
// and hidden elements.
func makeStatic(n *html.Node) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "title" })
	for i := range n.Attr {
		n.Attr[i].Val = keysToEnglish(n.Attr[i].Val)
	}
	for _, child := range slices.Collect(n.ChildNodes()) {
		isHidden := slices.ContainsFunc(child.Attr, func(a html.Attribute) bool { return a.Key == "hidden" })
		switch {
		case child.Type == html.CommentNode, isHidden:
			n.RemoveChild(child)
		case child.Type == html.ElementNode:
			makeStatic(child)
		case strings.Contains(child.Data, "‹"):
			_, key, _, _ := cutKey(child.Data)
			n.Attr = append(n.Attr, html.Attribute{Key: "data-text", Val: key})
			child.Data = keysToEnglish(child.Data)
		}
	}
	for _, a := range n.Attr {
		if a.Key == "id" && staticHTMLByID[a.Val] != "" {
			n.AppendChild(&html.Node{Type: html.RawNode, Data: staticHTMLByID[a.Val]})
		}
	}
}
