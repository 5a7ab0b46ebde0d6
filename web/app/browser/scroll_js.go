package browser

import (
	"strconv"
	"strings"
	"syscall/js"
)

// Selectors of rows in the list of rules. In this file, :has is wrapped in :is, so that a browser without it
// (Firefox before 121) finds nothing instead of throwing.
const (
	linkedOptionSelector = ".dial[data-wanted]"
	openRuleSelector     = ".rules :is(li:has(.without))" // only an open rule explains what happens without it
)

// scrollRules scrolls the list of rules to the part that has changed: the top if the order is new, the option that a
// link names, a rule that was just opened, or the replay buttons of a rule that was just turned on or off.
func (b *browser) scrollRules() {
	if topRules := b.page.Rules.TopRules; topRules != b.renderedTopRules {
		b.renderedTopRules = topRules
		b.document.Call("getElementById", "panel").Set("scrollTop", 0)
	}
	if option := b.page.NamedByLink; option != b.renderedLinkedOption {
		b.renderedLinkedOption = option
		if row := b.document.Call("querySelector", linkedOptionSelector); row.Truthy() {
			row.Call("scrollIntoView", map[string]any{"block": "center"})
		}
	}
	if open := b.page.Rules.OpenRule; open != b.renderedOpenRule {
		b.renderedOpenRule = open
		if row := b.document.Call("querySelector", openRuleSelector); row.Truthy() {
			row.Call("scrollIntoView", map[string]any{"block": "nearest"})
		}
	}
}

// explanationSelector finds the visible explanation of an answer, except on the teacher's screen and the projector.
// In a task that is not solved, it finds the latest hint, and the buttons below a setback.
const explanationSelector = ".page:not([data-play=lead], [data-play=wall]) " +
	":is(.done:not([hidden]), .setback:not([hidden]) + .help, .answers button[aria-pressed=true]:has(.because:not([hidden]))), " +
	".page[data-mode=task] :is(.hints:has(+ .done[hidden])) li:last-child"

// updateCard sets the link of the card and scrolls it, when its content has changed.
func (b *browser) updateCard() {
	key := b.screen.Card.ContentKey
	if key == b.renderedCardKey {
		return
	}
	hasJustArrived := b.renderedCardKey == "" && !b.hasHadFocus
	b.renderedCardKey = key
	// A new problem disables the button that led to it, so the keyboard moves on to the picture.
	p := b.page.Course.Practice()
	isNewProblem := p != nil && p.Current != nil && p.Verdict == nil
	usesKeyboard := !b.usesPointer && b.document.Call("hasFocus").Bool()
	if board := b.document.Call("getElementById", "board"); isNewProblem && board.Truthy() {
		board.Set("scrollTop", 0)
	}
	if isNewProblem && usesKeyboard && !hasJustArrived {
		b.document.Call("querySelector", "#board [data-option]").Call("focus")
	}
	if b.screen.Card.Open {
		b.setCardLink()
		b.scrollCard()
	}
}

// focusQuestion moves the keyboard from a lesson's main button to a question that has just come, so that Tab leads to its
// answers. On the first answer, one more Enter would choose it unread.
func (b *browser) focusQuestion() {
	card, before := &b.screen.Card, b.renderedQuestion
	b.renderedQuestion = ""
	if card.AwaitsAnswer && len(card.Answers) > 0 {
		b.renderedQuestion = card.ContentKey
	}
	isNew := b.renderedQuestion != "" && b.renderedQuestion != before
	if isNew && b.document.Call("querySelector", "#card-on:focus-visible").Truthy() {
		b.document.Call("getElementById", "card-question").Call("focus", map[string]any{"preventScroll": true})
	}
}

// announceQuestion tells the page's scripts that a room has asked a new question, so that they close their menus and dialogs.
func (b *browser) announceQuestion() {
	if asked := b.page.Classroom.QuestionsAsked; asked != b.renderedAsked {
		b.renderedAsked = asked
		js.Global().Call("dispatchEvent", js.Global().Get("Event").New("parley-asked"))
	}
}

// fitCard shrinks the type of the projector's card until its text fits, because nobody scrolls a projector.
func (b *browser) fitCard() {
	if !b.screen.Card.Open || !b.page.Traits().IsOnProjector {
		return
	}
	const percentMin, percentStep = 70, 5
	text := b.document.Call("getElementById", "card-text")
	for percent := 100; percent >= percentMin; percent -= percentStep {
		text.Get("style").Call("setProperty", "--fit", strconv.Itoa(percent)+"%")
		if text.Get("scrollHeight").Int() <= text.Get("clientHeight").Int() {
			return
		}
	}
}

// scrollCard scrolls the card to the explanation of an answer, or else to the top, where the question is.
func (b *browser) scrollCard() {
	parts := b.document.Call("querySelectorAll", explanationSelector)
	for i := parts.Length() - 1; i >= 0; i-- { // backwards, so that the first part is visible if not all of them fit
		parts.Index(i).Call("scrollIntoView", map[string]any{"block": "nearest"})
	}
	if parts.Length() == 0 {
		b.document.Call("getElementById", "card-text").Set("scrollTop", 0)
	}
}

// setCardLink sets the href of the card's link, because templates may not set an href from data.
func (b *browser) setCardLink() {
	if link := b.document.Call("getElementById", "card-link"); link.Truthy() {
		if address := link.Get("dataset").Get("link").String(); strings.HasPrefix(address, "https://") || strings.HasPrefix(address, "./") {
			link.Set("href", address)
		}
	}
}

// scrollToHighlights scrolls the highlighted lines of the pseudocode into view when they have changed.
func (b *browser) scrollToHighlights() {
	highlights := b.screen.HighlightedCode()
	if highlights == b.renderedHighlights {
		return
	}
	b.renderedHighlights = highlights
	b.scrollTo(".code li[data-lit]")
}

// scrollFeed scrolls the feed to the lines of the current moment, unless the run is playing.
func (b *browser) scrollFeed() {
	cursor := b.page.Side().Cursor
	if b.page.Player.IsPlaying() || cursor == b.feedCursor {
		return
	}
	b.feedCursor = cursor
	b.scrollTo("#feed li[data-now=now]")
}

// scrollTo scrolls the elements that match a selector into view. If not all of them fit, the first one is visible.
func (b *browser) scrollTo(selector string) {
	all := b.document.Call("querySelectorAll", selector)
	for i := all.Length() - 1; i >= 0; i-- { // backwards, so that the first element is scrolled to last
		scrollPanelTo(all.Index(i))
	}
}

// scrollPanelTo scrolls the panel that contains a line so that the line is at the top, unless the line is already
// visible. It does not use scrollIntoView, which would also scroll the page and hide the cluster on a short screen.
func scrollPanelTo(line js.Value) {
	panel := line.Call("closest", ".feed, .panel")
	if panel.Get("scrollHeight").Int() <= panel.Get("clientHeight").Int() {
		panel = panel.Get("parentElement") // in a lesson and on a phone, the parent scrolls
	}

	lineBox := line.Call("getBoundingClientRect")
	panelBox := panel.Call("getBoundingClientRect")
	edgeOffset := func(edge string) float64 { return lineBox.Get(edge).Float() - panelBox.Get(edge).Float() }
	if edgeOffset("top") < 0 || edgeOffset("bottom") > 0 {
		panel.Call("scrollBy", 0, edgeOffset("top"))
	}
}
