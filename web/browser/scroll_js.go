package browser

import (
	"strings"
	"syscall/js"
)

// showRules scrolls a rule into view when it was just opened, and its replay buttons when it was just switched. It
// scrolls to the top of the list when the order has changed, and to the option that a link names.
func (b *browser) showRules() {
	if top := b.page.Rules.Top; top != b.shownTop {
		b.shownTop = top
		b.document.Call("getElementById", "panel").Set("scrollTop", 0)
	}
	if wanted := b.page.NamedByLink; wanted != b.shownNamedByLink {
		b.shownNamedByLink = wanted
		if row := b.document.Call("querySelector", ".dial[data-wanted]"); row.Truthy() {
			row.Call("scrollIntoView", map[string]any{"block": "center"})
		}
	}
	if open := b.page.Rules.Open; open != b.shownRule {
		b.shownRule = open
		if row := b.document.Call("querySelector", ".rules li:has(.without)"); row.Truthy() {
			row.Call("scrollIntoView", map[string]any{"block": "nearest"})
		}
	}
	offers := b.document.Call("querySelector", ".rules .replay")
	if !offers.Truthy() {
		b.shownOffers = ""
	} else if rule := offers.Get("parentElement").Get("dataset").Get("rule").String(); rule != b.shownOffers {
		b.shownOffers = rule
		offers.Call("scrollIntoView", map[string]any{"block": "nearest"})
	}
}

// showCard scrolls the card when its content has changed: to the explanation of an answer, or else to the top. For the
// teacher and the wall it always scrolls to the top, where the question is.
func (b *browser) showCard() {
	place := b.screen.Card.ContentKey
	if place == b.shownCard {
		return
	}
	b.shownCard = place
	if !b.screen.Card.Open {
		return
	}
	if link := b.document.Call("getElementById", "card-link"); link.Truthy() { // templates may not set href from data
		if address := link.Get("dataset").Get("link").String(); strings.HasPrefix(address, "https://") {
			link.Set("href", address)
		}
	}
	explanation := b.document.Call("querySelector", ".page:not([data-play=lead], [data-play=wall]) :is(.done:not([hidden]), .answers button[aria-pressed=true]:has(.because:not([hidden])))")
	if explanation.Truthy() {
		explanation.Call("scrollIntoView", map[string]any{"block": "nearest"})
	} else {
		b.document.Call("getElementById", "card-text").Set("scrollTop", 0)
	}
}

// showLitLines scrolls the highlighted lines of the pseudocode into view when they have changed.
func (b *browser) showLitLines() {
	lit := b.screen.LitLines()
	if lit == b.shownLit {
		return
	}
	b.shownLit = lit
	b.scrollTo(".code li[data-lit]")
}

// showCurrentLines scrolls the feed to the lines of the current moment, unless the run is playing.
func (b *browser) showCurrentLines() {
	now := b.page.Side().Cursor
	if b.page.Player.Playing || now == b.shownNow {
		return
	}
	b.shownNow = now
	b.scrollTo("#feed li[data-now=now]")
}

// scrollTo scrolls the elements that match a selector into view. If not all of them fit, the first one is visible.
func (b *browser) scrollTo(selector string) {
	all := b.document.Call("querySelectorAll", selector)
	for i := all.Length() - 1; i >= 0; i-- {
		scrollPanelTo(all.Index(i))
	}
}

// scrollPanelTo scrolls the panel that contains a line so that the line is at the top, unless the line is already
// visible. It does not use scrollIntoView, which would also scroll the page and hide the cluster on a low screen.
func scrollPanelTo(line js.Value) {
	panel := line.Call("closest", ".feed, .panel")
	if panel.Get("scrollHeight").Int() <= panel.Get("clientHeight").Int() {
		panel = panel.Get("parentElement") // in a lesson and on a phone, the parent scrolls
	}
	inner, outer := line.Call("getBoundingClientRect"), panel.Call("getBoundingClientRect")
	beyond := func(edge string) float64 { return inner.Get(edge).Float() - outer.Get(edge).Float() }
	if beyond("top") < 0 || beyond("bottom") > 0 {
		panel.Call("scrollBy", 0, beyond("top"))
	}
}
