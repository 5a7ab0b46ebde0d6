package e2e

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"parley/internal/tier"
)

// TestExtendedShortLinkFails checks that Share says why there is no short link, and still offers the full one.
func TestExtendedShortLinkFails(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const full = "This server has no space for more short links. The full link works everywhere."

	for name, c := range map[string]struct {
		create http.HandlerFunc
		want   string
	}{
		"no response": {func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the browser has given up
			<-r.Context().Done()
		}, "The server did not respond. The full link works everywhere."},
		"full store": {func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusInsufficientStorage)
			_, _ = io.WriteString(w, `{"phrase": `+quote(full)+`}`)
		}, full},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			target, err := url.Parse(Serve(t).URL)
			if err != nil {
				t.Fatal(err)
			}
			mux := http.NewServeMux()
			mux.Handle("/", httputil.NewSingleHostReverseProxy(target))
			mux.Handle("POST /s", c.create)
			front := httptest.NewServer(mux)
			t.Cleanup(front.Close)

			p := New(t, &Server{URL: front.URL})
			p.Expect("Failed to load resource")
			p.Go("/")
			p.elect()
			p.pause()
			p.Click("#share")
			p.Click("#make-short")

			p.WaitText("#no-short", c.want)
			p.WaitText("#make-short", "Make a short link")
			if link := p.value("#share-link"); !strings.HasPrefix(link, front.URL+"/#1") {
				t.Errorf("the full link is %q", link)
			}
		})
	}
}
