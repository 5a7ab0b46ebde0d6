package e2e

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"parley/internal/tier"
)

func TestJourney(t *testing.T) {
	t.Parallel()
	journey(t, startChromium, Serve(t))
}

// TestExtendedJourney takes the journey in the other browsers, and on the other hosts.
func TestExtendedJourney(t *testing.T) {
	tier.Extended.Require(t)
	t.Run("Firefox", func(t *testing.T) { journey(t, startFirefox, Serve(t)) })
	t.Run("WebKit", func(t *testing.T) { journey(t, startWebKit, Serve(t)) })
	t.Run("workerd", func(t *testing.T) { journey(t, startChromium, serveWorker(t, t.TempDir())) })
	t.Run("static", func(t *testing.T) { journey(t, startChromium, serveStatic(t).Server) })
}

// journey presses the playground's main buttons, first in one tab and then with the leader in a tab of its own.
// After each click, it waits for what the visitor should see.
func journey(t *testing.T, start func(*testing.T) driver, s *Server) {
	address := watchScripts(t, s)
	p := &tab{t, start(t), address}
	const firstTab, nodeTab = "window", "window.nodeTab"

	see := func(selector string) {
		t.Helper()
		p.wait(find(firstTab, selector))
	}
	leader := func() (number string) {
		t.Helper()
		return p.wait(find(firstTab, leads) + `?.dataset.node`)
	}
	writeCount := 1 // the first run opens with a write
	sendTwice := func(window, button string) {
		t.Helper()
		for range 2 {
			p.clickIn(window, button)
			writeCount++
			p.wait(writeAnswered(writeCount))
		}
	}

	p.setSize(1280, 800)
	p.open("/")
	p.wait(drawn)
	p.wait(picturesFit(firstTab))
	p.do(chooseSpeed(thirdSpeed))
	see(leads)
	see("#play.i-pause")
	p.click("#tab-state")
	p.click("#page-clients")
	p.wait(writeAnswered(writeCount))
	sendTwice(firstTab, `[data-act="request"]`)

	node := ByTest("node-" + leader())
	p.click(`[data-act="crash-leader"]`)
	see(node + `[data-role="down"]`)
	see(leads)
	p.click(`[data-act="restart-all"]`)
	see(node + `[data-role="follower"]`)

	for _, size := range [][2]int{{1100, 700}, {1280, 800}} {
		before := p.wait(`innerWidth`)
		p.setSize(size[0], size[1])
		p.wait(`innerWidth !== ` + before + ` && ` + picturesFit(firstTab))
	}

	undoInPlace(p)
	see(leads)

	// The node gets a window, because a tab would hide the first one, which would stop drawing.
	p.do(`const open = window.open; window.open = address => ` + nodeTab + ` = open(address, "", "width=800,height=600")`)
	number := leader()
	node, name := ByTest("node-"+number), "N"+number
	p.click("#room")
	p.click(`#rooming [data-act="node-tab"]`)
	p.wait(nodeTab + `?.document.title.startsWith("` + name + ` leader")`)
	see(`.roombar[data-state="live"]`)
	sendTwice(firstTab, `[data-act="request"]`)
	p.wait(find(nodeTab, "#tab-hint") + `?.checkVisibility()`)
	sendTwice(nodeTab, "#own-request.main")
	p.wait(picturesFit(firstTab) + ` && ` + picturesFit(nodeTab)) // the room's bar has taken space from them

	// Closing the tab crashes the node, and the next tab restarts it.
	p.do(nodeTab + `.close(); delete ` + nodeTab)
	p.wait(find(firstTab, "#room-news") + `?.textContent.includes("tab was closed, so ` + name + ` crashed")`)
	see(node + `[data-role="down"]`)
	see(leads)
	p.click(`.roombar [data-act="node-tab"]`)
	p.wait(nodeTab + `?.document.title.startsWith("` + name + ` follower")`)
	see(node + `[data-role="follower"]`)

	decideAcrossPartition(p)
	restAfterDecision(p)
}

// undoInPlace splits the network and undoes that, twice. Undo must not move when Redo appears.
func undoInPlace(p *tab) {
	const undo = `.acts [data-act="undo"]`
	place := `JSON.stringify(` + find("window", undo) + `.getBoundingClientRect())`
	p.click("#play.i-pause") // so that the partition has no time to change the leader
	for range 2 {
		p.click(`[data-act="minority"]`)
		p.wait(find("window", `[data-act="heal"]`))
		before := p.wait(place)
		p.click(undo)
		p.wait(find("window", `[data-act="redo"]:not([hidden])`) + ` && ` + find("window", `[data-act="minority"]:enabled`))
		p.wait(place + ` === ` + quote(before))
	}
	p.click("#play.i-play")
}

// decideAcrossPartition splits a decided Paxos cluster. The next decision must ask for a value, and keep the partition.
func decideAcrossPartition(p *tab) {
	p.click("#choose-synod")
	p.wait(find("window", `[data-act="request"]`) + `.textContent.includes("New decision")`)
	p.click(`[data-act="minority"]`)
	p.wait(find("window", `[data-act="heal"]`))
	p.click(`[data-act="request"]`)
	p.click(`.pop[data-kind="propose"] #send`)
	p.click(`[data-act="heal"]`)
	p.wait(find("window", "#headline") + `.textContent.includes("is chosen")`)
}

// restAfterDecision returns to one tab, where a finished Paxos run pauses by itself. Each action plays until it is finished again.
func restAfterDecision(p *tab) {
	const firstTab = "window"
	p.click(`.roombar [data-act="bring-back"]`)
	p.wait(`!document.querySelector(".roombar")?.checkVisibility()`)
	isPaused, clock := find(firstTab, "#play.i-play"), find(firstTab, "#now")+".textContent"
	p.wait(find(firstTab, "#headline") + `.textContent.includes("is chosen") && ` + isPaused)
	for _, act := range []string{"minority", "heal"} {
		before := p.wait(clock)
		p.click(`[data-act="` + act + `"]`)
		p.wait(clock + ` !== ` + quote(before) + ` && ` + isPaused)
	}
}

// writeAnswered returns an expression that is true if the Clients panel's latest request is the nth write, and has its answer.
// "Send a request" writes n as the value.
func writeAnswered(n int) string {
	return fmt.Sprintf(`document.querySelector("#operations li:first-child[data-state=done] code")?.textContent.endsWith(" %d")`, n)
}

// picturesFit returns an expression that is true if each visible canvas in a window has been drawn at its current size.
// A canvas of another size is stretched, so it no longer matches the SVG above it.
func picturesFit(window string) string {
	return `(canvases => canvases.length > 0 && canvases.every(canvas => {
		const {width, height, clientWidth, clientHeight} = canvas;
		if (Math.abs(width - clientWidth) > 1 || Math.abs(height - clientHeight) > 1) return false;
		const copy = new OffscreenCanvas(width, height).getContext("2d");
		copy.drawImage(canvas, 0, 0);
		const pixels = new Uint32Array(copy.getImageData(0, 0, width, height).data.buffer);
		return pixels.some(pixel => pixel !== pixels[0]);
	}))([...` + window + `.document.querySelectorAll(".scene canvas")].filter(canvas => canvas.clientHeight > 0))`
}

// reportErrors makes a page or a worker post its exceptions, errors and warnings to /script-error.
const reportErrors = `if (!self.reportsErrors) {
	self.reportsErrors = true;
	const report = (...what) => fetch("/script-error", {method: "POST", body: location + ": " + what.join(" ")}).catch(() => {});
	addEventListener("error", event => report(event.message));
	addEventListener("unhandledrejection", event => report(event.reason));
	console.error = console.warn = report;
}
`

// watchScripts returns the site's URL on a proxy that adds reportErrors to every script. Any report fails the test.
// The browsers' own protocols don't reveal the errors of all workers, and WebKit's reveals none.
func watchScripts(t *testing.T, s *Server) string {
	site, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	isScript := func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, ".js") }
	mux := http.NewServeMux()
	mux.HandleFunc("POST /script-error", func(_ http.ResponseWriter, r *http.Request) {
		report, _ := io.ReadAll(r.Body)
		t.Errorf("error in %s", report)
	})
	mux.Handle("/", &httputil.ReverseProxy{
		ErrorLog: log.New(io.Discard, "", 0), // a tab that closes cancels its requests
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = site.Scheme, site.Host
			if isScript(r.In) {
				r.Out.Header.Del("Accept-Encoding")
			}
		},
		ModifyResponse: func(r *http.Response) error {
			if !isScript(r.Request) || r.StatusCode != http.StatusOK {
				return nil
			}
			script, err := io.ReadAll(r.Body)
			_ = r.Body.Close()
			rest := bytes.TrimPrefix(script, []byte(`"use strict";`)) // the directive must stay first
			script = slices.Concat(script[:len(script)-len(rest)], []byte(reportErrors), rest)
			r.Body = io.NopCloser(bytes.NewReader(script))
			r.Header.Del("Content-Length")
			return err
		},
	})
	proxy := httptest.NewServer(mux)
	t.Cleanup(proxy.Close)
	return proxy.URL + site.Path
}
