package browser

import (
	"strconv"
	"strings"
	"syscall/js"

	"parley/web/callback"
	"parley/web/page"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/snippet"
)

// isFramed reports whether the page is in an iframe of an article. In that case embedded.js has defined parleyFrame.
func isFramed() bool { return js.Global().Get("parleyFrame").Truthy() }

// article is a figure or a lesson that exchanges messages with the article around it.
type article interface {
	Report()
	Command(name, value string)
}

// listenArticle carries out the commands that the article sends.
func (b *browser) listenArticle(bridge js.Value) {
	bridge.Call("listen", callback.Func(func(args []js.Value) {
		if name, value := args[0].String(), args[1].String(); name == "theme" {
			b.page.SetTheme(value)
		} else {
			b.article.Command(name, value)
		}
		b.afterInput()
	}))
}

// articleSender returns a function that sends messages to the article.
func articleSender(bridge js.Value) func(page.Message) {
	return func(message page.Message) {
		object := make(map[string]any, len(message))
		for name, value := range message {
			if v, ok := value.(int64); ok {
				value = float64(v) // exact: times have less than 53 bits
			}
			object[name] = value
		}
		bridge.Call("tell", object)
	}
}

// frameLesson makes the page a lesson in an article, if its address asks for one.
func (b *browser) frameLesson() bool {
	bridge := js.Global().Get("parleyFrame")
	name := bridge.Get("options").Get("lesson").String()
	if name == "" {
		return false
	}
	b.outside = &outside{js.Global().Get("parley").Get("outside"), b}
	b.page.SetOutside(b.outside)
	b.article = b.page.EnterFramedLesson(name, articleSender(bridge))
	b.listenArticle(bridge)
	return true
}

// frameFigure makes the page the figure that its address asks for.
func (b *browser) frameFigure() {
	bridge := js.Global().Get("parleyFrame")
	options := bridge.Get("options")
	var look snippet.Look
	for _, f := range look.Fields() {
		*f.Value = options.Get(f.Name).String()
	}
	b.figure = b.page.EnterFigure(bridge.Get("code").String(), look, articleSender(bridge))
	b.article = b.figure
	b.figure.OnEdit = func(code string) {
		b.document.Call("getElementById", "open").Set("href", "/#"+code)
	}
	b.figure.OnFail = func(why string) {
		b.html.Get("dataset").Set("failed", "link")
		b.document.Call("getElementById", "boot-text").Set("textContent", why)
	}
	b.html.Get("dataset").Set("mode", b.figure.Mode())
	b.showFigure()
	b.listenArticle(bridge)
}

// showFigure writes for the style sheet which parts of the figure are visible, and whether the current moment has a caption.
func (b *browser) showFigure() {
	f, data := b.figure, b.html.Get("dataset")
	if views := strings.Join(f.Views(), " "); views != data.Get("view").String() {
		data.Set("view", views)
	}
	if hasCaption := strconv.FormatBool(f.CaptionMarker() >= 0); hasCaption != data.Get("said").String() {
		data.Set("said", hasCaption)
	}
	if style := b.html.Get("style"); b.page.Player.Phase == player.Running && style.Call("getPropertyValue", "--wide").String() == "" {
		parts := scene.FigureOf(&b.page.Side().Run, b.page.Player.Markers, f.Look.View, f.Mode() == "play")
		style.Call("setProperty", "--narrow", parts.Grid(false))
		style.Call("setProperty", "--wide", parts.Grid(true))
	}
}

// reportEvery is the shortest time between two reports while a figure plays, in ms.
const reportEvery = 100

// report sends the changes to the article. now is the time of the animation frame, in ms.
func (b *browser) report(now float64) {
	if b.article == nil || b.page.Player.Playing && now-b.reportedAt < reportEvery {
		return
	}
	b.reportedAt = now
	if b.figure != nil {
		b.showFigure()
	}
	b.article.Report()
}
