package server

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"parley/internal/tier"
	"parley/server/relay/bot"
	"parley/server/roomhttp"
	"parley/server/site"
	"parley/server/site/dist"
)

// Each limit has a test in its own package. These tests check that the server uses it.

func TestTheRelayFitsTheMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(memoryLimit << 20))
	if l := defaults().RelayLimits; l.ProgramMemoryBytes == 0 || l.RoomsMemoryBytes+l.AllQueueBytes > memoryLimit<<20 {
		t.Errorf("within %d MiB, the limits are %+v", memoryLimit, l)
	}
}

// Go's limit is a soft one, so the heap's must be lower than the server's.
func TestTheHeapLeavesAReserve(t *testing.T) {
	undo := tuneRuntime(memoryLimit << 20)
	defer undo()
	if got := debug.SetMemoryLimit(-1); got >= memoryLimit<<20 {
		t.Errorf("within %d MiB, the heap may take %d", memoryLimit, got>>20)
	}
}

func TestBehindAProxyEachClientHasItsOwnLinks(t *testing.T) {
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	o := defaults()
	o.BehindProxy, o.DataDir = true, t.TempDir()
	short, _, err := o.openLinks(pages, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	h, link := site.Handler(pages, short), crashLink(t)
	share := func(client string) int {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/s", strings.NewReader(link))
		r.Header.Set("X-Forwarded-For", client)
		h.ServeHTTP(w, r)
		return w.Code
	}

	for n := 0; share("203.0.113.7") != http.StatusTooManyRequests; n++ {
		if n > 1000 {
			t.Fatal("links are not limited")
		}
	}
	if status := share("198.51.100.1"); status != http.StatusCreated {
		t.Errorf("another client gets the status %d", status)
	}
}

func TestBehindAProxyEachClientHasItsOwnSockets(t *testing.T) {
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	o := defaults()
	o.BehindProxy, o.RelayLimits.ConnsPerClient = true, 1
	rooms, h, err := o.openRooms(pages, nil, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(site.Handler(pages, rooms, h))
	defer s.Close()
	defer func() { _ = rooms.Stop(t.Context()) }()
	created, err := bot.CreateRoom(from("192.0.2.1"), s.URL, "nodes 1\n")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, client := range []string{"192.0.2.1", "192.0.2.2"} {
		b := bot.Join(bot.Config{URL: s.URL, Client: from(client), Room: created.ID})
		defer b.Leave()
		if _, err := b.WaitUntil(ctx, func(v *bot.View) bool { return len(v.Room.Members) > 0 }); err != nil {
			t.Fatalf("%s does not get in: %v", client, err)
		}
	}
}

func TestGuessesAreLimited(t *testing.T) {
	pages, err := site.New(fstest.MapFS{"index.html": {Data: []byte(`<title></title><meta name="description" content="">`)}})
	if err != nil {
		t.Fatal(err)
	}
	rooms, h, err := defaults().openRooms(pages, nil, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rooms.Stop(t.Context()) }()
	for range 2 * roomhttp.GuessBurst {
		w := httptest.NewRecorder()
		site.Handler(pages, h).ServeHTTP(w, httptest.NewRequest("GET", "/join?code=BBBBBB", nil))
		if w.Code == http.StatusTooManyRequests {
			return
		}
	}
	t.Error("guesses are not limited")
}

// A download that takes a minute uses up the budget of its client, and not that of others behind the same proxy.
func TestLongWorkIsCharged(t *testing.T) {
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	synctest.Test(t, func(t *testing.T) {
		o := defaults()
		o.BehindProxy = true
		o.ReadSiteFile = func(name string) ([]byte, error) {
			time.Sleep(time.Minute)
			return pages.ReadFile(name)
		}
		short, _, err := o.openLinks(pages, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		h := site.Handler(pages, short)
		get := func(client, path string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
			r.Header.Set("X-Forwarded-For", client)
			h.ServeHTTP(w, r)
			return w.Code
		}

		get("203.0.113.7", "/s/raft-leader-crash.html")
		if status := get("203.0.113.7", "/s/raft-leader-crash.svg"); status != http.StatusServiceUnavailable {
			t.Errorf("the next picture gets the status %d", status)
		}
		if status := get("198.51.100.1", "/s/raft-leader-crash.svg"); status != http.StatusOK {
			t.Errorf("another client's picture gets the status %d", status)
		}
	})
}

// pipeListener accepts the connections that are sent to it.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { close(l); return nil }

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// sendByPipe begins a request. Unlike a socket, a pipe works with the fake clock of package synctest.
func sendByPipe(request string) (client net.Conn, l pipeListener) {
	client, accepted := net.Pipe()
	l = make(pipeListener, 1)
	l <- accepted
	go func() { _, _ = io.WriteString(client, request) }()
	return client, l
}

func TestAnUnfinishedRequestIsEnded(t *testing.T) {
	for _, request := range []string{"GET / HTTP/1.1\r\n", "POST / HTTP/1.1\r\nHost: parley\r\nContent-Length: 9\r\n\r\n"} {
		synctest.Test(t, func(t *testing.T) {
			client, l := sendByPipe(request)
			defer client.Close()
			s := newServer(http.NotFoundHandler(), slog.New(slog.DiscardHandler))
			defer s.Close()
			go func() { _ = s.Serve(l) }()
			_ = client.SetReadDeadline(time.Now().Add(time.Minute))
			if _, err := io.ReadAll(client); err != nil {
				t.Errorf("a minute after %q, the connection is still open: %v", request, err)
			}
		})
	}
}

// TestGracefulStop ends its response at once, so it would not notice a server that waits only for a moment.
func TestAStopWaitsForASlowResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		slow := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { stop(); time.Sleep(5 * time.Second) })
		client, l := sendByPipe("GET / HTTP/1.1\r\nHost: parley\r\n\r\n")
		log := slog.New(slog.DiscardHandler)
		ended := make(chan error, 1)
		go func() { ended <- serveUntilDone(ctx, l, newServer(slow, log), log, noRooms) }()
		_, _ = io.ReadAll(client)
		if err := <-ended; err != nil {
			t.Errorf("the server ended with %v", err)
		}
	})
}
