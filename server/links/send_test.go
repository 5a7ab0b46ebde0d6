package links

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"parley/server/internal/client"
)

// stalled is a client that reads nothing until the test ends.
type stalled struct {
	*httptest.ResponseRecorder
	begun chan<- int
	end   <-chan struct{}
}

func (s stalled) WriteHeader(status int) {
	if s.begun <- status; status == http.StatusOK {
		<-s.end
	}
}

// Clients that ask for large responses and do not read them hold a bounded amount of memory.
func TestUnreadResponsesAreBounded(t *testing.T) {
	c := testConfig()
	c.PlaceholderSVG, c.ClientOf = always(make([]byte, clientBytesMax/2)), client.ByForwardedFor
	h, begun, end := mounted(t, c), make(chan int), make(chan struct{})
	var requests sync.WaitGroup
	var got []int
	for _, network := range []int{1, 1, 1, 2, 2, 3, 3, 4, 4, 5} {
		r := httptest.NewRequest("GET", "/poster.svg", nil)
		r.Header.Set("X-Forwarded-For", fmt.Sprint(network, ".0.0.1"))
		done := make(chan bool, 1)
		requests.Go(func() { h.ServeHTTP(stalled{httptest.NewRecorder(), begun, end}, r); done <- true })
		if got = append(got, <-begun); got[len(got)-1] != http.StatusOK {
			<-done
		}
	}
	if small, _ := ask(h, "GET", "/s/a-story", ""); fmt.Sprint(got) != "[200 200 503 200 200 200 200 200 200 503]" || small.StatusCode != 200 {
		t.Errorf("large answers get %v, and a small one %d", got, small.StatusCode)
	}
	close(end)
	requests.Wait()
	if r, _ := ask(h, "GET", "/poster.svg", ""); r.StatusCode != 200 {
		t.Errorf("afterwards: %d", r.StatusCode)
	}
}

// Apart from the shared programs, a download takes memory of its own until it is read.
func TestUnreadDownloadsAreBounded(t *testing.T) {
	embed := []byte(`<meta charset="utf-8">` + testEmbed)
	files := fstest.MapFS{"embed.html": {Data: embed}, "licenses.txt": {Data: make([]byte, clientBytesMax/2)}}
	h := mounted(t, Config{ReadSiteFile: files.ReadFile, PlaygroundHTML: []byte(testPage), EmbedHTML: embed})
	begun, end := make(chan int), make(chan struct{})
	var requests sync.WaitGroup
	defer requests.Wait()
	defer close(end)

	for _, want := range []int{http.StatusOK, http.StatusServiceUnavailable} {
		r := httptest.NewRequest("GET", "/s/raft-leader-crash.html", nil)
		requests.Go(func() { h.ServeHTTP(stalled{httptest.NewRecorder(), begun, end}, r) })
		if status := <-begun; status != want {
			t.Errorf("a download gets the status %d, want %d", status, want)
		}
	}
}

// All downloads of figures hold the same programs. So a class gets them at once, however many others are unread.
func TestDownloadsShareTheirPrograms(t *testing.T) {
	embed := []byte(`<meta charset="utf-8">` + testEmbed + "/assets/app.wasm")
	files := fstest.MapFS{"embed.html": {Data: embed}, "licenses.txt": {}, "assets/app.wasm.gz": {Data: make([]byte, 4<<20)}}
	h := mounted(t, Config{ReadSiteFile: files.ReadFile, PlaygroundHTML: []byte(testPage), EmbedHTML: embed})
	begun, end := make(chan int), make(chan struct{})
	var requests sync.WaitGroup
	defer requests.Wait()
	defer close(end)
	for i := range 10 {
		requests.Go(func() {
			h.ServeHTTP(stalled{httptest.NewRecorder(), begun, end}, httptest.NewRequest("GET", "/s/raft-leader-crash.html", nil))
		})
		if status := <-begun; status != http.StatusOK {
			t.Fatalf("download %d gets the status %d", i+1, status)
		}
	}
	if r, _ := ask(h, "HEAD", "/s/raft-leader-crash.html", ""); r.Header.Get("Content-Disposition") != `attachment; filename=raft-leader-crash.html` {
		t.Errorf("a download has the header %v", r.Header)
	}
}

// A request for the head of a picture in the cache counts as one request, so it must not cost a hash of megabytes.
func TestLargeResponsesAreNotHashed(t *testing.T) {
	for size, tagged := range map[int]bool{smallResponseBytesMax: true, 1 << 20: false} {
		c := testConfig()
		c.PlaceholderSVG = always(make([]byte, size))
		if r, _ := ask(mounted(t, c), "HEAD", "/poster.svg", ""); (r.Header.Get("ETag") != "") != tagged {
			t.Errorf("%d bytes have the header %v", size, r.Header)
		}
	}
}

// Texts are compressed for clients that accept compression, and a large one waits for its turn at the processor.
func TestWhatIsCompressed(t *testing.T) {
	for _, d := range []struct {
		path, accepts string
		size          int
		compressed    bool
		turns         int
	}{
		{"/poster.svg", "gzip", smallResponseBytesMax, true, 0},
		{"/poster.svg", "gzip", smallResponseBytesMax + 1, true, 1},
		{"/poster.svg", "br", smallResponseBytesMax + 1, false, 0},
		{"/s/a-story.png", "gzip", 0, false, 1}, // this turn draws it
	} {
		c, turns := testConfig(), 0
		c.PlaceholderSVG, c.Gzip = always(make([]byte, d.size)), func([]byte) []byte { return []byte("small") }
		c.LongWork = func(_ *http.Request, f func()) time.Duration { turns++; f(); return 0 }
		r, body := ask(mounted(t, c), "GET", d.path, "", "Accept-Encoding", d.accepts)
		if (body == "small") != d.compressed || (r.Header.Get("Content-Encoding") == "gzip") != d.compressed || turns != d.turns ||
			(r.Header.Get("Vary") == "Accept-Encoding") != (d.size > 0) {
			t.Errorf("%+v: %d bytes after %d turns, with the header %v", d, len(body), turns, r.Header)
		}
	}
}
