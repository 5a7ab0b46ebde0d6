package browser

import (
	"strings"
	"syscall/js"

	"parley/consensus"
	"parley/web/callback"
	"parley/web/components"
	"parley/web/dom"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// renderEvery is the shortest time between two renders in ms, unless the visitor has done something.
const renderEvery = 100

// browser is the page in a browser.
type browser struct {
	page     *page.Page
	article  article      // nil: the page is not in an article
	figure   *page.Figure // nil unless the page is a figure
	outside  *outside     // nil in a figure
	screen   *components.Screen
	renderer *dom.Renderer
	document js.Value
	html     js.Value
	painters painters

	frame            js.Func           // for requestAnimationFrame
	frameRequested   bool              // an animation frame has been requested
	lastFrame        float64           // the time of the last animation frame, in ms; 0 after an idle period
	renderedAt       float64           // the time of the last render, in ms
	paintSkipped     bool              // the last frame only rendered, and did not create the first painter
	reportedAt       float64           // the time of the last report to the article, in ms
	shownFold        string            // the folded parts, as they were last written to the document
	shownTab         string            // the tab of the last render
	shownCard        string            // the ContentKey of the card that is shown
	shownLit         string            // which lines of the pseudocode were lit
	shownTop         consensus.RuleSet // the rules that are at the top of the list
	shownNamedByLink string            // the option that a link has named
	shownRule        consensus.RuleID  // the rule whose text is open
	shownOffers      string            // the rule whose replay buttons are shown
	shownNow         view.Cursor       // the moment whose lines of the feed were scrolled into view
	shownPopover     string            // the kind of the small panel that is shown
	popoverOpener    js.Value          // the element that had the focus when the small panel was opened
	handledKey       string            // the last key that the page handled
	byPointer        bool              // the pointer was used more recently than the Tab key
	address          string            // the address of the run that the address bar showed last
	firstPath        string            // the path that the page was opened at
	dialog           string            // the dialog that is shown: "sharing", "rooming", "loader" or ""
	beforeLoader     string            // the id of the element that had the focus before the dialog of own engines; a drop opens it too
	qrText           string            // the text of the QR code that was drawn last
}

// Run starts the page and does not return.
func Run() {
	callback.Do(start)
	select {} // everything else happens in callbacks
}

// start shows the page. That takes several tenths of a second on a phone, so it yields to the browser several times.
func start() {
	boot := js.Global().Get("parley")
	b := &browser{document: js.Global().Get("document")}
	b.html = b.document.Get("documentElement")
	callback.Pause()
	texts.Use(boot.Get("language").String(), boot.Get("texts").String())
	if run, ok := strings.CutSuffix(b.document.Get("title").String(), " – Parley"); ok { // the page of a run, see server/links
		b.document.Set("title", texts.Say(run)+" – Parley")
	}
	workers := make([]*worker, boot.Get("engines").Length())
	links := make([]player.Link, len(workers))
	for i := range workers {
		workers[i] = newWorker(b, i)
		links[i] = workers[i]
	}
	b.page = page.New(links, storage{})
	b.page.Fold = page.ReadFolds(b.html.Get("dataset").Get("fold").String()) // boot.js has set it
	switch {
	case !isFramed():
		b.startAddress()
	case !b.frameLesson():
		b.frameFigure()
	}
	b.screen = new(components.Screen)
	b.watchPreferences()

	b.frame = callback.Func(func(args []js.Value) { b.onFrame(args[0].Float()) })
	callback.Pause()
	if record := boot.Get("record"); record.Truthy() {
		b.page.PlayAhead(bytesOf(record))
		callback.Pause()
	}
	b.renderFirst()
	b.listenKeys()
	b.listenLeave()
	if b.article == nil {
		b.listenAddress()
	}
	if watched := boot.Get("watched"); watched.Truthy() {
		time := func(name string) consensus.Duration {
			return consensus.Duration(watched.Get(name).Float() * float64(consensus.Second))
		}
		b.page.ContinueFrom(time("seen"), time("at"), watched.Get("playing").Bool())
	}
	for _, w := range workers {
		w.listen()
	}
	b.wake()
}

// afterInput is called after an input of the visitor. The next animation frame renders the result.
func (b *browser) afterInput() {
	p := b.page.Player
	p.Urgent, p.Moved = true, true
	b.wake()
}

// wake asks for an animation frame.
func (b *browser) wake() {
	if !b.frameRequested {
		b.frameRequested = true
		js.Global().Call("requestAnimationFrame", b.frame)
	}
}

// onFrame advances the run, renders and paints. It requests the next animation frame while there is something to do.
func (b *browser) onFrame(now float64) {
	b.frameRequested = false
	p := b.page.Player
	real := consensus.Duration((now - b.lastFrame) * float64(consensus.Millisecond))
	if b.lastFrame == 0 {
		real = 0
	}
	b.lastFrame = now
	b.page.Tick(real)
	skipPaint := false
	if p.Urgent || p.Changed && now-b.renderedAt >= renderEvery {
		p.Changed, p.Urgent = false, false
		b.renderedAt = now
		b.render()
		skipPaint = b.painters.sides[0].ring == nil && !b.paintSkipped // never skip twice: a slow device renders in every frame
		if !p.Playing {
			b.page.Keep()
		}
	}
	b.paintSkipped = skipPaint
	if p.Moved && !skipPaint { // the first painter is made in an animation frame of its own
		p.Moved = b.paint()
	}
	b.report(now)
	if p.Moved || b.page.Moves() || p.Changed || b.page.HasFadingNotices() {
		b.wake()
	} else {
		b.lastFrame = 0
	}
}

// render updates the document to the state of the page.
func (b *browser) render() {
	b.renderComponents()
	b.afterRender()
}

// renderComponents computes the components from the state of the page, and renders them.
func (b *browser) renderComponents() {
	*b.screen = components.Show(b.page)
	b.renderer.Render(b.screen)
}

// afterRender updates what the components cannot: scroll positions, the focus, the title and the address.
func (b *browser) afterRender() {
	b.applyFolds()
	if (b.page.Player.Phase == player.Running || b.page.Room() != nil) && b.html.Get("dataset").Get("ready").IsUndefined() {
		js.Global().Get("parley").Call("ready")
	}
	b.dropAddress()
	b.placePopover()
	b.showDialog()
	if tab := string(b.page.Panel()); tab != b.shownTab {
		b.shownTab = tab
		b.document.Call("getElementById", "panel").Set("scrollTop", 0)
	}
	b.showRules()
	if screen := b.screen; screen.Mode != "" {
		b.document.Set("title", screen.Top.Headline+" · "+texts.Get("page.name"))
	}
	b.showCard()
	b.showLitLines()
	b.showCurrentLines()
}

// renderFirst replaces the static page, which was shown while the program was loading, with the first render.
func (b *browser) renderFirst() {
	placeholder := b.document.Call("getElementById", "app")
	var err error
	if b.renderer, err = dom.New(b.document.Get("body"), b.afterInput); err != nil {
		panic(err)
	}
	b.renderComponents()
	js.Global().Get("parley").Call("shown", placeholder)
	b.shownTab = string(b.page.Panel())
	b.afterRender()
}

// applyFolds writes the folded parts to the root element, where the style sheets read them.
func (b *browser) applyFolds() {
	if fold := b.page.Fold.String(); fold != b.shownFold {
		b.shownFold = fold
		b.html.Get("dataset").Set("fold", fold)
	}
}

// watchPreferences passes to the page the system's theme, the width of the window, and the preference for reduced
// motion.
func (b *browser) watchPreferences() {
	watch := func(query string, set func(matches bool)) {
		list := js.Global().Call("matchMedia", query)
		set(list.Get("matches").Bool())
		list.Call("addEventListener", "change", callback.Func(func(args []js.Value) {
			set(args[0].Get("matches").Bool())
			b.afterInput()
		}))
	}
	watch("(prefers-color-scheme: dark)", b.page.SetSystemDark)
	watch("(prefers-reduced-motion: reduce)", func(still bool) { b.page.Player.ReducedMotion = still })
	watch("(max-width: 719px)", func(narrow bool) { b.page.Narrow = narrow && b.figure == nil })
	b.page.OnTheme = func(theme string) {
		if theme == "" {
			b.html.Get("dataset").Delete("theme")
		} else {
			b.html.Get("dataset").Set("theme", theme)
		}
	}
}
