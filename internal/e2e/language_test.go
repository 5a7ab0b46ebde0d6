package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"parley/internal/tier"
)

// preferLanguage sets the languages of the browser, as in the header Accept-Language.
func (p *Page) preferLanguage(tags string) {
	p.t.Helper()
	agent := Eval[string](p, `navigator.userAgent`)
	p.do("prefer "+tags, command(emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: agent, AcceptLanguage: tags}))
}

// TestExtendedOtherLanguage opens each kind of page that has an address for each language, with a browser that prefers the
// other one. A Chinese page stays. An English one leaves while its head is read, so the rest of its script runs in a
// document without a body. That must write no error to the console.
func TestExtendedOtherLanguage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	follow := func(language, from, to string) {
		t.Helper()
		p.preferLanguage(language)
		p.Go(from)
		p.Wait(`location.pathname === ` + quote(to) + ` && document.querySelector("h1")`)
	}
	for _, paths := range []struct{ english, chinese string }{
		{"/learn", "/learn/zh"},
		{"/learn/glossary", "/learn/zh/glossary"},
		{"/learn/systems", "/learn/zh/systems"},
		{"/why", "/why/zh"},
		{"/why/stale-read", "/why/zh/stale-read"},
		{"/experiments", "/experiments/zh"},
		{"/experiments/flexible-cost", "/experiments/zh/flexible-cost"},
		{"/papers", "/papers/zh"},
	} {
		follow("zh", paths.english, paths.chinese)
		follow("en", paths.chinese, paths.chinese)
	}
	follow("zh", "/example.html", "/example.zh.html")
	follow("zh", "/why#raft/read-index", "/why/zh/stale-read") // a link from the playground
}

// TestExtendedLanguage opens the page with a Chinese browser and chooses English in the menu. Each time the page
// downloads the texts of one language only, and remembers the choice.
func TestExtendedLanguage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.preferLanguage("zh-CN,zh")
	holds := func(language, button string) {
		t.Helper()
		p.Wait(`document.documentElement?.lang === ` + quote(language) + ` && document.documentElement.dataset.ready === "yes" &&
			document.querySelector("[data-act=request] .long").textContent === ` + quote(button))
		loaded := Eval[[]string](p, `performance.getEntriesByType("resource").map(r => r.name.split("/").at(-1)).filter(name => /^[a-z]{2}\.[0-9a-f]+\.txt$/.test(name))`)
		if len(loaded) != 1 || !strings.HasPrefix(loaded[0], language+".") {
			t.Errorf("the page in %q has loaded the texts %q", language, loaded)
		}
	}
	p.Go("/")
	holds("zh", "发送请求")
	if unsaid := Eval[string](p, `document.body.innerText.match(/‹.*?›/)?.[0] || ""`); unsaid != "" {
		t.Errorf("the page lacks the text %s", unsaid)
	}
	if page := Eval[string](p, `fetch("/nothing", {headers: {Accept: "text/html"}}).then(response => response.text())`); !strings.Contains(page, `<html lang="zh">`) || !strings.Contains(page, "找不到") {
		t.Errorf("the server answers a Chinese browser with %s", page)
	}
	p.Expect("404")

	// A lesson speaks Chinese before its program runs, and a phone has the menu, too.
	p.Size(390, 664)
	p.Go("/learn/leader-crash")
	p.Wait(`document.querySelector(".card h2")?.checkVisibility() === false && document.querySelector("#card-on").innerText === "继续"`)
	if says := Eval[string](p, `document.getElementById("app").innerText`); !strings.Contains(says, "N3 是领导者") || strings.Contains(says, "Continue") || strings.Contains(says, "heartbeat") {
		t.Errorf("the lesson says %q", says)
	}
	p.Click("#site-menu-open")
	p.WaitFor(`.site [data-language="en"]`)
	p.Go("/")
	p.Click("#site-menu-open")
	p.Click(`.site [data-language="en"]`)
	holds("en", "Send a request")
	p.Go("/")
	holds("en", "Send a request")
}
