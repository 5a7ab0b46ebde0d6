package e2e

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// trackTabs makes a page collect the windows that it opens in the array tabs.
const trackTabs = `(w => { const open = w.open.bind(w); window.tabs = []; w.open = address => tabs[tabs.length] = open(address) })`

// TestExtendedThreeNodesInTabs closes and reopens the leader's tab, with and without a relay. The first tab is hidden during
// the election, and the browser may throttle it.
func TestExtendedThreeNodesInTabs(t *testing.T) {
	tier.Extended.Require(t)
	static := serveStatic(t)
	parley := binary(t)
	for host, server := range map[string]*Server{"relay": Serve(t), "static": static.Server} {
		for _, engine := range []string{"raft", "multipaxos"} {
			t.Run(host+"/"+engine, func(t *testing.T) {
				link, err := exec.Command(parley, "run", "-engine", engine, "-nodes", "3", "-for", "1s", "-format", "link").Output()
				if err != nil {
					t.Fatal(err)
				}
				browser := launchThrottling(t)
				p := newPage(t, server, browser, chromedp.WithNewWindow(false))
				first := &tab{t, chromiumDriver{p}, server.URL}
				write := func(value string) {
					p.front()
					p.Click("#tab-state")
					p.Click("#page-clients")
					p.Click(`[data-testid="client-1"]`)
					p.Wait(`document.activeElement.id === "typed"`)
					p.Type("#typed", "set x "+value)
					p.Click("#send")
					p.WaitText(`#operations li:first-child[data-state=done]`, value)
				}
				const anotherTab = `.roombar [data-act="node-tab"]`
				openTab := func(button, role string) {
					p.front()
					first.do(`window.tabCount = tabs.length`)
					p.Click(button)
					first.wait(`tabs[tabCount]?.document.title.match(/^N\d ` + role + `/)`)
				}

				p.Go("/" + strings.TrimSpace(string(link)) + "&t=1s")
				p.WaitFor(leads)
				first.do(trackTabs + `(window)`)
				p.Click("#room")
				openTab(`#rooming [data-act="node-tab"]`, "leader")
				openTab(anotherTab, `\w`)
				openTab(anotherTab, `\w`)
				if isLocal := strings.Contains(p.address(), "room=local-"); isLocal != (host == "static") {
					t.Fatalf("the room is at %s", p.address())
				}
				p.front()
				p.setSpeed(tenthSpeed)
				write("red")

				newPage(t, server, browser, chromedp.WithNewWindow(false)).front()
				first.wait(`document.hidden && tabs[0].document.title.includes("leader")`)
				name := Eval[string](p, `tabs[0].document.title.slice(0, 2)`)
				first.do(`tabs.shift().close()`)
				first.wait(`document.hidden && tabs.some(tab => tab.document.title.includes("leader"))`)

				write("blue")
				node := ByTest("node-" + name[1:])
				p.WaitFor(node + `[data-role="down"]:not([aria-label*="blue"])`)
				openTab(anotherTab, `\w`)
				first.wait(`tabs[2].document.title.startsWith("` + name + `")`)
				p.front()
				p.WaitFor(node + `[aria-label*="blue"]`)

				p.Click("#play.i-pause")
				p.WaitFor(`.roombar[data-state="wait"]`)
				p.share()
				shared, cluster := p.value("#share-link"), p.cluster()
				fresh := newPage(t, server, browser, chromedp.WithNewBrowserContext())
				fresh.Go(strings.TrimPrefix(shared, server.URL))
				fresh.WaitFor(tick)
				if got := fresh.cluster(); got != cluster {
					t.Errorf("the link shows %s, the room %s", got, cluster)
				}
			})
		}
	}
}

// TestExtendedPlaygroundInTabs takes a Paxos duel from the playground into tabs and back, with and without a relay.
func TestExtendedPlaygroundInTabs(t *testing.T) {
	tier.Extended.Require(t)
	record := exec.Command(binary(t), "run", "-script", "-", "-format", "link")
	record.Stdin = strings.NewReader(`engine synod
		nodes 3
		clients 2
		latency 10ms jitter 0s disk 1ms patience 10s
		for 25ms
		at 10ms request c1 via n1: propose 1 red
		at 10ms request c2 via n2: propose 1 blue`)
	link, err := record.Output()
	if err != nil {
		t.Fatal(err)
	}
	// deliver delivers the first message in a page's list that contains a text, and returns the selector of its row.
	deliver := func(p *Page, text string) string {
		p.t.Helper()
		id := `[...document.querySelectorAll("#moves li")].find(li => li.textContent.includes(` + quote(text) + `))?.dataset.message`
		p.Wait(id)
		row := `#moves li[data-message="` + Eval[string](p, id) + `"]`
		p.Click(row + ` [data-move="deliver"]`)
		p.Wait(`!document.querySelector(` + quote(row) + `)`)
		return row
	}
	for _, host := range []string{"relay", "static"} {
		t.Run(host, func(t *testing.T) {
			var server *Server
			if host == "relay" {
				server = Serve(t)
			} else {
				server = serveStatic(t).Server
			}
			p := NewInFullBrowser(t, server) // for popups and frozen tabs
			p.Go("/" + strings.TrimSpace(string(link)) + "&t=25ms")
			p.WaitFor(tick)
			p.Click(`[data-act="manual"]`)
			deliver(p, "N1 → N2") // N2 rejects the lower ballot

			p.Click("#room")
			n1 := p.openNodeTab(`#rooming [data-act="node-tab"]`, "N1")
			n2 := p.openNodeTab(`.roombar [data-act="node-tab"]`, "N2")
			if isLocal := strings.Contains(p.address(), "room=local-"); isLocal != (host == "static") {
				t.Fatalf("the room is at %s", p.address())
			}
			deliver(n1, "prepare")
			deliver(n2, "promise")
			row := deliver(n1, "accept")
			p.WaitText("#headline", "blue")
			p.WaitText("#headline", "chosen")

			p.Click(`.acts [data-act="undo"]`)
			n1.WaitFor(row)
			p.Reload()
			p.WaitFor(row)
			p.whileFrozen(func() {
				deliver(n1, "accept")
				deliver(n2, "accept")
			})
			p.WaitText("#moves", "chosen · blue")

			p.pick("#algorithm", "raft")
			p.WaitText("#moves", "N5: start election") // the new run keeps manual delivery
			p.Click(`[data-act="manual"]`)
			n1.Wait(`/^N1 .* term [1-9]/.test(document.title)`)
			n2.Wait(`/^N2 .* term [1-9]/.test(document.title)`)
			p.WaitFor(leads)
			p.Click("#play.i-pause")
			p.WaitFor(`.roombar[data-state="wait"]`)
			cluster := p.cluster()

			p.Click(`.roombar [data-act="bring-back"]`)
			for _, tab := range []*Page{n1, n2} {
				tab.WaitText("#room-says", "no longer run in tabs")
			}
			p.Wait(`!document.querySelector(".roombar")?.checkVisibility() && document.querySelector("#app").dataset.phase === "running"`)
			p.share()
			fresh := New(t, server)
			fresh.Go(strings.TrimPrefix(p.value("#share-link"), server.URL))
			fresh.WaitFor(tick)
			if back, replayed := p.cluster(), fresh.cluster(); back != cluster || replayed != cluster {
				t.Errorf("the room showed %s, the playground %s, the link %s", cluster, back, replayed)
			}
		})
	}
}

// whileFrozen calls do while the page is suspended, as a phone suspends a hidden tab.
func (p *Page) whileFrozen(do func()) {
	p.t.Helper()
	set := func(params page.SetWebLifecycleStateParams) {
		p.do("change the page's state", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
			_, unfocusErr := cdp.Call(ctx, tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{})
			_, err := cdp.Call(ctx, tab, page.SetWebLifecycleState, params)
			return errors.Join(unfocusErr, err)
		}))
	}
	p.Expect("Page entered Back-Forward Cache") // Chromium closes the WebSocket of a frozen page
	Eval[bool](p, `(document.onfreeze = () => window.wasFrozen = true, true)`)
	set(page.SetWebLifecycleStateParams{State: "frozen"})
	do()
	set(page.SetWebLifecycleStateParams{State: "active"})
	p.focus()
	p.Wait(`window.wasFrozen`)
}

// openNodeTab clicks a button that opens a node in a new tab, and returns that tab once it runs the node.
func (p *Page) openNodeTab(button, node string) *Page {
	p.t.Helper()
	tab := p.openTab(button)
	tab.WaitText("#room-mine", "You are "+node)
	return tab
}

// openTab clicks a button, and returns the tab that it opens.
func (p *Page) openTab(button string) *Page {
	p.t.Helper()
	opened := chromedp.WaitNewTarget(p.Context, func(info *target.Info) bool { return info.Type == "page" })
	p.Click(button)
	select {
	case id := <-opened:
		tab := newPage(p.t, p.Server, p.Context, chromedp.WithTargetID(id))
		tab.focus()
		return tab
	case <-time.After(patience):
		p.t.Fatalf("%s has opened no tab", button)
		return nil
	}
}

// TestExtendedLocalRoom visits a server that wants a key. The browser hosts the room, and notices when a node's tab closes.
// The room outlives its first tab, and the last tab keeps the run.
func TestExtendedLocalRoom(t *testing.T) {
	tier.Extended.Require(t)
	t.Setenv("PARLEY_CREATE_KEY", "secret")
	s := Serve(t)
	for name, start := range map[string]func(*testing.T) driver{"Chromium": startChromium, "Firefox": startFirefox, "WebKit": startWebKit} {
		t.Run(name, func(t *testing.T) {
			p := &tab{t, start(t), s.URL}
			p.open("/learn") // this page outlives the others, and operates them
			p.do(`window.first = open("/")`)
			p.wait(find("first", leads))
			p.do(trackTabs + `(first)`)
			p.clickIn("first", "#room")
			// Look at the new tab right after the click. A timer would race with its navigation: in Firefox, it can fire
			// more than a second late.
			p.do(`const blank = first.open; first.open = address => {
				const tab = blank(address)
				queueMicrotask(() => window.placeholder ??= tab.document.querySelector("body:has(progress)").textContent)
				return tab }`)
			p.clickIn("first", `#rooming [data-act="node-tab"]`)
			p.wait(`/^N\d is moving/.test(window.placeholder)`)
			p.wait(find("tabs[0]", `.roombar[data-state="live"]`))

			p.do(`tabs.pop().close(); first.focus()`)
			p.wait(find("first", `[data-role="down"]`))
			p.clickIn("first", `.roombar [data-act="node-tab"]`)
			p.wait(find("tabs[0]", "#room-mine") + `?.textContent.includes("You are N")`)

			p.do(`window.address = first.location.href; first.close()`)
			p.clickIn("tabs[0]", `.roombar [data-act="pause"]`)
			p.wait(find("tabs[0]", `.roombar [data-act="play"]`))

			// The last tab gets its run from its storage, or from the worker if the browser has not stopped it yet.
			now := `parseInt(` + find("tabs[0]", ".now") + `?.textContent.replace(/\s/g, ""))` // the display may lag behind the room
			p.do(`tabs[0].addEventListener("pagehide", () => window.moment = ` + now + `); tabs[0].isOld = true; tabs[0].location.reload()`)
			p.wait(`!tabs[0].isOld && ` + find("tabs[0]", "html[data-ready]") + ` && ` + now + ` >= moment`)
			where, _ := p.evaluate(`tabs[0].location.href`)
			t.Log("the last tab is at", where)

			p.do(`tabs[0].location = address + "0"`)
			p.wait(find("tabs[0]", "#room-says") + `?.textContent.includes("ran inside one browser")`)
		})
	}
}
