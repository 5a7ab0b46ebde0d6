package e2e

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// Behind a proxy that forwards no WebSockets, the new tab says why it waits. It gets its node once the proxy is mended.
func TestExtendedBlockedWebSockets(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(Serve(t).URL, "http://")})
	var isMended atomic.Bool
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isMended.Load() {
			r.Header.Del("Upgrade")
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)

	p := New(t, &Server{URL: front.URL})
	p.Expect("WebSocket connection to")
	p.Go("/")
	p.elect()
	p.Click("#room")
	tab := p.openTab(`#rooming [data-act="node-tab"]`)
	tab.WaitText(`[role="alert"]`, "Cannot open a WebSocket")

	isMended.Store(true)
	tab.WaitText("#room-mine", "You are N")
}

// Chromium tells only the page that the network is gone or back, and the socket is in a worker.
func TestExtendedANewNetworkGetsANewSocket(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(Serve(t).URL, "http://")})
	var sockets atomic.Int32
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "" {
			sockets.Add(1)
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	p, room := makeRoom(t, &Server{URL: front.URL})

	// A message of the relay between the two events shows that the old socket works, so they may have to be repeated.
	for deadline := time.Now().Add(patience); sockets.Load() < 2; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the tab has kept its old socket")
		}
		Eval[bool](p, `dispatchEvent(new Event("offline")) && dispatchEvent(new Event("online"))`)
	}

	// The new socket works, and the tab still has its node.
	ben := bot.Join(bot.Config{URL: front.URL, Room: strings.TrimPrefix(room, "/r/"), Name: "Ben"})
	t.Cleanup(ben.Leave)
	p.WaitText("#members", "Ben")
	p.WaitText(`#seats [data-seat="N1"]`, "You")
}

// A browser opens one WebSocket to a server at a time, so a tab has to end a handshake that its network has lost.
func TestExtendedALostHandshakeIsEnded(t *testing.T) {
	tier.Extended.Require(t)
	c := newClass(t, lesson, serve)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(c.server.URL, "http://")})
	var isDown atomic.Bool
	var lost atomic.Int32
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "" && isDown.Load() {
			lost.Add(1)
			<-r.Context().Done()
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)

	w := newWire(t, &Server{URL: front.URL})
	phone := &seat{New(t, w.Server), w}
	c.sit(phone, "Ada")
	c.do(frame.Conduct{Verb: frame.Play})
	c.on(10 * consensus.Millisecond)

	duringOutage([]*Page{phone.Page}, func() {
		// While the network flaps, each "online" ends a handshake. Their timeouts alone would take longer than the test waits.
		const flaps = int32(patience/(20*time.Second)) + 3
		isDown.Store(true)
		for deadline := time.Now().Add(patience); lost.Load() < flaps; time.Sleep(500 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the tab has begun only %d handshakes", lost.Load())
			}
			Eval[bool](phone.Page, `dispatchEvent(new Event("offline")) && dispatchEvent(new Event("online"))`)
		}
		c.until("the phone is away", func(v *bot.View) bool { return v.Room.Seats[0].State == frame.SeatAway })

		// Then it returns without an event. Chromium would end the last handshake only after four minutes.
		isDown.Store(false)
		c.until("the phone is back", func(v *bot.View) bool { return v.Room.Seats[0].State == frame.SeatInTab })
	})
	c.on(10 * consensus.Millisecond)
	c.done(0) // no node has crashed
}

// Outside a room, nothing tells the page of a restart. It asks when the visitor returns to its window.
func TestExtendedShareAfterARestart(t *testing.T) {
	tier.Extended.Require(t)
	p := Open(t, "/")
	p.elect()
	p.share()

	duringOutage([]*Page{p}, func() {
		p.Server.stop(t)
		serve(t, t.TempDir(), "-addr", strings.TrimPrefix(p.Server.URL, "http://"), "-url", "https://parley.example")
		Eval[bool](p, `dispatchEvent(new Event("focus"))`)
		p.Wait(`document.querySelector("#share-link").value.startsWith("https://parley.example/#")`)
	})
}

// An outage excuses requests to any address, but only while it lasts, and no other error.
func TestExtendedOnlyAnOutageExcusesARequest(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	w := newWire(t, Serve(t))
	p := New(t, w.Server)
	p.Go("/docs")
	request := func(path string) { Eval[bool](p, `fetch("`+path+`").then(() => true, () => true)`) }

	duringOutage([]*Page{p}, func() {
		request("/missing")
		w.cut(true)
		request("/excused")
	})
	request("/late")

	faults := p.Faults()
	if len(faults) != 2 || !strings.Contains(faults[0], "/missing") || !strings.Contains(faults[1], "/late") {
		t.Errorf("the faults are %q", faults)
	}
	p.Expect("/missing")
	p.Expect("/late")
}
