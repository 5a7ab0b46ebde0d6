package server

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"parley/server/internal/client"
	"parley/server/relay/bot"
	"parley/server/site"
)

// servePublic serves a handler with the limits for clients, and returns its URL.
func servePublic(t *testing.T, o *Config, h http.Handler) string {
	s := httptest.NewUnstartedServer(nil)
	s.Config = o.newPublicServer(h, slog.New(slog.DiscardHandler))
	s.Start()
	t.Cleanup(s.Close)
	return s.URL
}

// fetchFrom asks a server as a proxy does for a client. Headers are pairs of a name and a value.
func fetchFrom(t *testing.T, url, client string, headers ...string) (*http.Response, string) {
	request, _ := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	r, err := from(client).Do(request)
	if err != nil {
		t.Error(err)
		return &http.Response{}, ""
	}
	defer func() { _ = r.Body.Close() }()
	body, _ := io.ReadAll(r.Body)
	return r, string(body)
}

// Behind a proxy, a client has no more unfinished requests than they could have connections.
func TestConnectionsBehindAProxy(t *testing.T) {
	o := defaults()
	o.BehindProxy, o.RelayLimits.ConnsPerClient = true, 2
	begun, end := make(chan bool), make(chan bool)
	url := servePublic(t, o, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			begun <- true
			<-end
		}
	}))
	var slow sync.WaitGroup
	for range 3 {
		slow.Go(func() { fetchFrom(t, url+"/slow", "192.0.2.1") })
		<-begun
	}
	if r, body := fetchFrom(t, url, "192.0.2.1"); r.StatusCode != http.StatusServiceUnavailable || !strings.Contains(body, "too many connections") {
		t.Errorf("the fourth request gets %d %s", r.StatusCode, body)
	}
	if r, _ := fetchFrom(t, url, "198.51.100.1"); r.StatusCode != http.StatusOK {
		t.Errorf("somebody else gets %d", r.StatusCode)
	}
	close(end)
	slow.Wait()
	if r, _ := fetchFrom(t, url, "192.0.2.1"); r.StatusCode != http.StatusOK {
		t.Errorf("afterwards the visitor gets %d", r.StatusCode)
	}
}

// Browsers keep six connections each. Those of a lecture hall behind one router are more than a client may have at once.
func TestIdleConnectionsKeepNoClassOut(t *testing.T) {
	url := servePublic(t, defaults(), http.NotFoundHandler())
	for i := range 100 * 6 {
		browser := new(http.Transport)
		defer browser.CloseIdleConnections()
		r, err := (&http.Client{Transport: browser}).Get(url)
		if err != nil || r.StatusCode != http.StatusNotFound {
			t.Fatalf("connection %d gets %v, %v", i, r, err)
		}
		_, _ = io.Copy(io.Discard, r.Body)
		_ = r.Body.Close()
	}
}

// Thirty students behind one address load the page over six connections each, and join a room, all at once.
func TestAClassJoinsAtOnce(t *testing.T) {
	pages, err := site.New(fstest.MapFS{
		"index.html": {Data: []byte(`<title></title><meta name="description" content="">`)}, "large.bin": {Data: make([]byte, 512<<10)},
	})
	if err != nil {
		t.Fatal(err)
	}
	o := defaults()
	o.MemoryBytes, o.RelayLimits = memoryLimit<<20, o.RelayLimits.FitToMemory(memoryLimit<<20)
	rooms, roomPages, err := o.openRooms(pages, nil, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rooms.Stop(t.Context()) }()
	url := servePublic(t, o, site.Handler(pages, rooms, roomPages))
	made, err := bot.CreateRoom(http.DefaultClient, url, "nodes 5\n")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var class sync.WaitGroup
	var tabs [30]*bot.Bot
	for i := range tabs {
		class.Go(func() {
			browser := &http.Client{Transport: &http.Transport{MaxConnsPerHost: 6, MaxIdleConnsPerHost: 6}}
			t.Cleanup(browser.CloseIdleConnections)
			var files sync.WaitGroup
			for range 6 {
				files.Go(func() {
					r, err := browser.Get(url + "/large.bin")
					if err != nil || r.StatusCode != http.StatusOK {
						t.Errorf("student %d gets %v, %v", i, r, err)
						return
					}
					_, _ = io.Copy(io.Discard, r.Body)
					_ = r.Body.Close()
				})
			}
			files.Wait()
			tabs[i] = bot.Join(bot.Config{URL: url, Client: browser, Room: made.ID, Name: fmt.Sprint("Student ", i)})
			v, err := tabs[i].WaitUntil(ctx, func(v *bot.View) bool { return len(v.Room.Members) == len(tabs) })
			if err != nil || v.DisconnectCount > 0 {
				t.Errorf("student %d: %v, disconnected %d times", i, err, v.DisconnectCount)
			}
		})
	}
	class.Wait()
	for _, tab := range tabs {
		tab.Leave()
	}
}

// Thirty students behind one address load a page of 30 files and 3 MiB without waiting. Nobody fetches without end, whether
// the responses are small or large, and other clients notice nothing.
func TestRequestsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // time stands still, unless a request waits
		chunk := make([]byte, responseBytesPerRequest)
		h := defaults().limitRequests(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			chunks, _ := strconv.Atoi(r.URL.RawQuery)
			for range chunks {
				_, _ = w.Write(chunk)
			}
		}))
		send := func(address string, requests, bytes int) (status int, took time.Duration) {
			r, begun := httptest.NewRequest("GET", fmt.Sprint("/?", bytes/len(chunk)), nil), time.Now()
			r.RemoteAddr = address + ":1234"
			for range requests {
				w := &httptest.ResponseRecorder{Code: http.StatusOK} // it keeps no body
				h.ServeHTTP(w, r)
				status = w.Code
			}
			return status, time.Since(begun)
		}
		if status, took := send("198.51.100.1", 7000, 0); status != http.StatusOK || took != 10*time.Second {
			t.Errorf("7000 small responses take %v, and end with %d", took, status)
		}
		if status, _ := send("198.51.100.1", 2, 200<<20); status != http.StatusTooManyRequests {
			t.Errorf("a second huge response has the status %d", status)
		}
		send("192.0.2.1", 30, 3<<20)
		if status, took := send("192.0.2.1", 30*30, 0); status != http.StatusOK || took > 0 {
			t.Errorf("a class waits for %v, and gets %d", took, status)
		}
	})
}

// The server neither waits for a body without a length nor reads it, and it reads no long head to its end.
func TestUnboundedRequestsAreRefused(t *testing.T) {
	url := servePublic(t, defaults(), http.NotFoundHandler())
	for rest, status := range map[string]string{"Transfer-Encoding: chunked\r\n\r\n": "411", strings.Repeat("A:\n", 5000): "431"} {
		conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: parley\r\n"+rest)
		if reply, _ := io.ReadAll(conn); !strings.HasPrefix(string(reply), "HTTP/1.1 "+status) {
			t.Errorf("the reply is %q, want %s", reply, status)
		}
	}
}

// Pages and refusals repeat the host of a request. So it has to be as short and plain as a real one.
func TestOnlyRealHostsAreServed(t *testing.T) {
	h := refuseImpossibleHosts(http.NotFoundHandler())
	for host, isReal := range map[string]bool{
		"parley.example": true, "my_Laptop-2.local:8080": true, "[fe80::1%25eth0]:80": true, "192.0.2.1": true, "": true,
		strings.Repeat("a", 300): false, "a'b": false, "\u2068": false,
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, &http.Request{Host: host, URL: new(url.URL)})
		if (w.Code == http.StatusNotFound) != isReal {
			t.Errorf("%q gets the status %d", host, w.Code)
		}
	}
}

// net/http does nothing costly for a client that the limits would not count.
func TestNoRequestEscapesTheLimits(t *testing.T) {
	const file = "a file"
	url := servePublic(t, defaults(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(file))
	}))
	for ranges, want := range map[string]string{"bytes=2-": "file", "bytes=0-0,1-1": file} {
		if _, body := fetchFrom(t, url, "192.0.2.1", "Range", ranges); body != want {
			t.Errorf("%s is answered with %q, want %q", ranges, body, want)
		}
	}
	request, _ := http.NewRequestWithContext(t.Context(), "OPTIONS", url, nil)
	request.URL.Opaque = "*"
	r, err := from("192.0.2.1").Do(request)
	if err != nil {
		t.Fatal(err)
	}
	if _ = r.Body.Close(); r.ContentLength != int64(len(file)) {
		t.Error("OPTIONS * does not reach the handler")
	}
}

func TestOnlyAProxyMayNameTheClient(t *testing.T) {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("X-Forwarded-For", "203.0.113.7")
	for _, behindProxy := range []bool{false, true} {
		o := defaults()
		o.BehindProxy = behindProxy
		if named := o.clientOf(r) == client.ByForwardedFor(r); named != behindProxy {
			t.Errorf("behind a proxy: %t; the visitor is %s", behindProxy, o.clientOf(r))
		}
		if limited := o.newPublicServer(nil, slog.Default()).ConnState != nil; limited == behindProxy {
			t.Errorf("behind a proxy: %t; connections count for their own address: %t", behindProxy, limited)
		}
	}
}

// Anyone can send X-Forwarded-For, and a public URL does not prove that a proxy replaces it.
func TestAPublicURLTrustsNoProxy(t *testing.T) {
	o, r := defaults(), httptest.NewRequest("GET", "/", nil)
	o.SiteURL = "https://parley.example"
	r.Header.Set("X-Forwarded-For", "203.0.113.7")
	if got := o.clientOf(r); got != "192.0.2.1" { // the address of httptest's connections
		t.Errorf("the client is %q", got)
	}
}
