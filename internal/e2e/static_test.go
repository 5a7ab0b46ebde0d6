package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/felixge/httpsnoop"

	"parley/internal/tier"
)

// staticHost is a plain file server that has a folder at /a/b/.
type staticHost struct {
	*Server
	origin, dir string
	sentBytes   atomic.Int64
}

// newStaticHost starts a file server. Any request that it cannot answer fails the test.
func newStaticHost(t *testing.T) *staticHost {
	h := &staticHost{dir: filepath.Join(t.TempDir(), "site")}
	files := http.StripPrefix("/a/b", http.FileServer(http.Dir(h.dir)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent := httpsnoop.CaptureMetrics(files, w, r)
		h.sentBytes.Add(sent.Written)
		if sent.Code >= 400 {
			t.Errorf("%s %s: status %d", r.Method, r.URL, sent.Code)
		}
	}))
	t.Cleanup(server.Close)
	h.origin, h.Server = server.URL, &Server{URL: server.URL + "/a/b"}
	return h
}

// publish runs parley site, and returns what it prints.
func (h *staticHost) publish(t *testing.T, flags ...string) string {
	t.Helper()
	program := binary(t)
	said, err := exec.Command(program, append(append([]string{"site"}, flags...), h.dir)...).CombinedOutput()
	if err != nil {
		t.Fatalf("parley site: %v\n%s", err, said)
	}
	return string(said)
}

// defaultSite is the folder that parley site writes without flags. Tests share it, because it takes long to write.
var defaultSite struct {
	sync.Mutex
	dir string // "" until it has been written
}

// serveStatic starts a file server with the default site.
func serveStatic(t *testing.T) *staticHost {
	t.Helper()
	defaultSite.Lock()
	defer defaultSite.Unlock()
	if defaultSite.dir == "" {
		shared := &staticHost{dir: filepath.Join(Top(), "build", "e2e", "public")}
		if err := os.RemoveAll(shared.dir); err != nil {
			t.Fatal(err)
		}
		shared.publish(t)
		defaultSite.dir = shared.dir
	}
	h := newStaticHost(t)
	if err := os.Symlink(defaultSite.dir, h.dir); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestExtendedStaticSite(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := serveStatic(t)

	p := New(t, host.Server)
	p.Go("/")
	p.elect()
	if sent := host.sentBytes.Load(); sent > 4_400_000 { // The program must arrive compressed, and only once. `make size` has its budget.
		t.Errorf("the first visit downloads %d bytes", sent)
	} else {
		t.Logf("the first visit downloads %d bytes", sent)
	}
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`[data-role="down"]`)
	p.pause()
	p.Click("#room")
	p.WaitText("#room-no-server", "this copy of Parley has none")
	p.Click("#room-close")
	p.share()
	link, ok := strings.CutPrefix(p.value("#share-link"), host.URL)
	if !ok || !Eval[bool](p, `document.querySelector("#make-short").hidden`) {
		t.Errorf("Share offers %s, or a short link", link)
	}

	p = New(t, host.Server)
	p.Go(link)
	p.WaitFor(tick)
	p.WaitFor(`[data-role="down"]`)

	p.Press("/")
	p.Type("#search-field", "stale read")
	p.Click(`#search-results a[href$="/a/b/why/stale-read"]`)
	p.WaitText("h1", "stale")
	p.Click(`.site a.section[href$="learn"]`)
	p.WaitFor("#up-next")
	p.finishElectionLesson(func() {
		p.Wait(`location.pathname === "/a/b/learn/leader-election/3"`)
		p.Reload()
	})

	p.Go("/experiments/flexible-cost")
	p.Click(`.controls [data-action="run"]`)
	p.WaitText(`[data-part="count"]`, "400 / 400")

	p.Go("/example.html")
	p.Wait(`document.images[0].naturalWidth === 640`)

	p.visit(elsewhere(t, &Server{URL: host.origin}, `
		<parley-play id="run" src="PARLEY/a/b`+link+`"></parley-play>
		<parley-play id="scenario" src="PARLEY/a/b/s/raft-first-election"></parley-play>
		<parley-play id="lesson" src="PARLEY/a/b/learn/paxos-duel/3"></parley-play>
		<script async src="PARLEY/a/b/embed.js"></script>`))
	Eval[bool](p, `(() => {`+hearFigures+`; return true })()`)
	for _, id := range []string{"run", "scenario", "lesson"} {
		p.Wait(`document.getElementById("` + id + `").shadowRoot?.querySelector("img").naturalWidth > 0`)
		// The browser gives no animation frames to an iframe of another origin that is out of sight.
		Eval[bool](p, `(document.getElementById("`+id+`").scrollIntoView(), true)`)
		p.send(id, `{type: "play"}`)
		p.Wait(heard(id, "ready") + `.length > 0`)
		if id != "lesson" {
			p.send(id, `{type: "play"}`) // on a slow machine, the preview has already played to the end
			p.Wait(heard(id, "time") + `.some((time) => time.playing)`)
		}
	}

	t.Run("homework", func(t *testing.T) { testHomework(t, host.Server) })
}

func TestExtendedStaticSiteWithRelay(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := newStaticHost(t)
	relay := serve(t, t.TempDir(), "-origins", host.origin)
	if said := host.publish(t, "-relay", relay.URL, "-url", host.URL+"/"); !strings.Contains(said, "-origins "+host.origin+"\n") {
		t.Errorf("parley site does not name the origin:\n%s", said)
	}
	anna := New(t, host.Server)
	anna.Go("/")
	anna.elect()
	anna.share()
	anna.Click("#make-short")
	if short := anna.value("#share-short"); !strings.HasPrefix(short, relay.URL+"/s/") {
		t.Errorf("the short link is %s", short)
	}
	anna.Press(kb.Escape)
	anna.Wait(`document.querySelector("#sharing") === null`)
	room := anna.createRoom(host.Server)
	anna.WaitText("#room-join-at", strings.TrimPrefix(relay.URL, "http://")+"/join")
	ben := join(t, host.Server, room, "Ben", "join")
	ben.WaitText("#room-mine", "You are N2")
	anna.startRoom()
	ben.WaitFor(leads)
	ben.Reload()
	ben.WaitText("#room-mine", "You are N2")
}

// A student types the code at the relay, and gets a lesson that only the teacher's site has.
func TestExtendedOwnLessonByCode(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host, course := newStaticHost(t), t.TempDir()
	if err := os.CopyFS(filepath.Join(course, "mine"), os.DirFS(filepath.Join(Top(), "content/lessons/leader-crash"))); err != nil {
		t.Fatal(err)
	}
	relay := serve(t, t.TempDir(), "-origins", host.origin)
	host.publish(t, "-relay", relay.URL, "-content", course)
	anna := New(t, host.Server)
	anna.Size(1366, 800)
	anna.Go("/")
	anna.Wait(ready)
	room := anna.createRoom(host.Server)
	box := func(selector string) string {
		return `document.querySelector(` + quote(selector) + `).getBoundingClientRect()`
	}
	anna.Wait(box("#room-new-code") + `.left - ` + box("#room-large") + `.right >= 8`)
	// The dialog is still being filled, so a click at a position could miss the button.
	const release = `#rooming [data-seat="N1"] [data-act="release"]`
	anna.Type(release, kb.Enter)
	anna.Wait(`document.querySelector(` + quote(release) + `) === null`)
	anna.pick("#room-asking", "2")
	const option = `#room-next option[value$="mine"]`
	anna.Wait(`document.querySelector(` + quote(option) + `) !== null`)
	anna.pick("#room-next", Eval[string](anna, `document.querySelector(`+quote(option)+`).value`))

	ben := New(t, relay)
	ben.Go("/join")
	ben.Type(`input[name="code"]`, anna.Text("#room-code")+kb.Enter)
	ben.Wait(`location.href === ` + quote(host.URL+room))
	ben.Type("#room-name", "Ben")
	ben.Click(`#rooming [data-act="watch"]`)
	ben.WaitFor(inRoom)
	anna.startRoom()
	ben.WaitFor("#card .answers button")
	anna.WaitFor(`.page[data-play="lead"]`)
	if !Eval[bool](anna, box("#latest")+`.bottom <= `+box(".why")+`.bottom`) {
		t.Error("the current sentence overflows the teacher's side panel")
	}
}

func TestExtendedServerBelowAPath(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	front := httptest.NewUnstartedServer(nil)
	site := &Server{URL: "http://" + front.Listener.Addr().String() + "/a/b"}
	backend, err := url.Parse(serve(t, t.TempDir(), "-url", site.URL+"/", "-behind-proxy").URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(backend)
	front.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/a/b") {
			t.Errorf("%s is outside the site", r.URL)
		}
		proxy.ServeHTTP(w, r)
	})
	front.Start()
	t.Cleanup(front.Close)

	anna, room := makeRoom(t, site)
	join(t, site, room, "Ben", "join N2").WaitText("#room-mine", "You are N2")
	anna.Go("/s/raft-figure-8")
	anna.Wait(drawn)
	anna.Click(`.site a.section[href$="learn"]`)
	anna.WaitFor("#up-next")
	anna.Click("#up-next a")
	anna.WaitFor("#card-on")
	anna.Click("#card-on")
	anna.Wait(`location.pathname === "/a/b/learn/two-copies/2"`)
}

func TestExtendedUpdateUnderAnOpenTab(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	backend, err := url.Parse(Serve(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(backend)
	homePage := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprint(w, "<!doctype html><title>Parley</title>")
	}
	for _, test := range []struct {
		removed, answer string
		serve           http.HandlerFunc
	}{ // a script, a program and a worker
		{"draft", "404", http.NotFound},
		{"tools", "404", http.NotFound},
		{"files", "404", http.NotFound},
		{"draft", "home page", homePage},
		{"tools", "home page", homePage},
		{"files", "home page", homePage},
	} {
		t.Run(test.removed+" "+test.answer, func(t *testing.T) {
			front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasPrefix(r.URL.Path, "/assets/"+test.removed+".") {
					test.serve(w, r)
					return
				}
				proxy.ServeHTTP(w, r)
			}))
			t.Cleanup(front.Close)
			p := New(t, &Server{URL: front.URL})
			p.Expect("404")
			p.Expect("was not loaded")
			p.Expect("Refused to execute script")
			p.Expect("Unexpected token '<'")
			p.Expect("WebAssembly")
			p.Go("/")
			p.elect()
			p.Click(`[data-act="crash-leader"]`)
			p.WaitFor(`[data-role="down"]`)
			p.pause()
			p.share()
			p.Click("#draft")
			p.WaitFor("#updated[open]")
			p.Wait(`window.isOld = true`)
			p.Click("#updated .main")
			p.Wait(`!window.isOld`)
			p.WaitFor(`[data-role="down"]`)
		})
	}
}

func TestExtendedProgramIsFetchedWhileReading(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	const prefetched = `document.querySelector('link[rel=prefetch][href$=".wasm"]')`
	for path, want := range map[string]bool{"/learn": true, "/why/stale-read": true, "/papers": false, "/example.html": false} {
		p.Go(path)
		p.Wait(`performance.getEntriesByType("navigation")[0].loadEventEnd > 0`)
		if got := Eval[bool](p, prefetched+` !== null`); got != want {
			t.Errorf("%s prefetches the program: %t, want %t", path, got, want)
		}
		if Eval[bool](p, `(`+prefetched+`?.remove(), Object.defineProperty(navigator.connection, "saveData", {value: true}),
			dispatchEvent(new Event("load")), `+prefetched+` !== null)`) {
			t.Errorf("%s prefetches the program although the browser asks to save data", path)
		}
	}
}
