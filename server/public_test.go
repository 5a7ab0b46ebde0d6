package main

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// servePublic serves a handler with the limits for visitors, and returns its URL.
func servePublic(t *testing.T, o *serveOptions, h http.Handler) string {
	s := httptest.NewUnstartedServer(nil)
	s.Config = o.newPublicServer(h, slog.New(slog.DiscardHandler))
	s.Start()
	t.Cleanup(s.Close)
	return s.URL
}

// fetchFrom asks a server as a proxy does for a visitor. Headers are pairs of a name and a value.
func fetchFrom(t *testing.T, url, visitor string, headers ...string) (*http.Response, string) {
	request, _ := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	r, err := from(visitor).Do(request)
	if err != nil {
		t.Error(err)
		return &http.Response{}, ""
	}
	defer func() { _ = r.Body.Close() }()
	body, _ := io.ReadAll(r.Body)
	return r, string(body)
}

// Behind a proxy, a visitor has no more unfinished requests than they could have connections.
func TestConnectionsBehindAProxy(t *testing.T) {
	o := defaults()
	o.behindProxy, o.httpConnectionsMax = true, 2
	begun, end := make(chan bool), make(chan bool)
	url := servePublic(t, o, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			begun <- true
			<-end
		}
	}))
	var slow sync.WaitGroup
	for range 2 {
		slow.Go(func() { fetchFrom(t, url+"/slow", "192.0.2.1") })
		<-begun
	}
	if r, body := fetchFrom(t, url, "192.0.2.1"); r.StatusCode != http.StatusServiceUnavailable || !strings.Contains(body, "too many connections") {
		t.Errorf("the third request gets %d %s", r.StatusCode, body)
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

// A lecture hall behind one router opens the site at once. Nobody fetches without end, whether the answers are small or large.
func TestRequestsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // time stands still, unless a request waits
		file := make([]byte, responseBytesPerRequest)
		served := func(answerSize int) (n int) {
			h := defaults().limitRequests(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				for range answerSize / len(file) {
					_, _ = w.Write(file)
				}
			}))
			request := httptest.NewRequest("GET", "/", nil)
			for ; n < 100_000; n++ {
				w := &httptest.ResponseRecorder{Code: http.StatusOK} // it keeps no body
				if h.ServeHTTP(w, request); w.Code == http.StatusTooManyRequests {
					break
				}
			}
			return n
		}
		if small, large := served(0), served(4<<20); small < 30_000 || small > 40_000 || large < 500 || large > 1000 {
			t.Errorf("a visitor gets %d small answers at once, or %d of 4 MiB", small, large)
		}
	})
}

// The bursts of several strangers together take their time. A class that opens the page does not wait behind them.
func TestBurstsOfRequestsAreSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := defaults().limitRequests(http.NotFoundHandler())
		send := func(all *sync.WaitGroup, address string, connections, requests int) {
			for range connections {
				all.Go(func() {
					for range requests {
						h.ServeHTTP(httptest.NewRecorder(), requestFrom(address))
					}
				})
			}
		}
		var strangers, class sync.WaitGroup
		begun := time.Now()
		for i := range 4 {
			send(&strangers, fmt.Sprint(1+i, ".0.0.1"), 100, 50)
		}
		time.Sleep(8 * time.Second)
		send(&class, "192.0.2.1", 30, 20)
		if class.Wait(); time.Since(begun) > 9*time.Second {
			t.Errorf("the class has waited for %v", time.Since(begun)-8*time.Second)
		}
		if strangers.Wait(); time.Since(begun) < 10*time.Second || time.Since(begun) > 20*time.Second {
			t.Errorf("20,000 requests have taken %v", time.Since(begun))
		}
	})
}

// Strangers keep the line full, but each of them sends too little to count as heavy. A class still gets its turn.
func TestLightStrangersStarveNoClass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := defaults().limitRequests(http.NotFoundHandler())
		var strangers, class sync.WaitGroup
		begun := time.Now()
		for i := range 24 {
			strangers.Go(func() {
				for time.Since(begun) < 20*time.Second {
					h.ServeHTTP(httptest.NewRecorder(), requestFrom(fmt.Sprint(1+i/2, ".0.0.1")))
				}
			})
		}
		time.Sleep(8 * time.Second)
		for range 30 * 15 {
			class.Go(func() { h.ServeHTTP(httptest.NewRecorder(), requestFrom("192.0.2.1")) })
		}
		if class.Wait(); time.Since(begun) > 12*time.Second {
			t.Errorf("the class has waited for %v", time.Since(begun)-8*time.Second)
		}
		strangers.Wait()
	})
}

// net/http does nothing costly for a visitor that the limits would not count.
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
