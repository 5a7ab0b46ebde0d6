package links

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"

	"parley/server/internal/client"
	"parley/server/internal/respond"
	"parley/server/picture/poster"
)

// memory is a Store for tests.
type memory struct {
	mu   sync.Mutex
	kept map[string]string
	fail error
}

func (m *memory) Put(_ context.Context, id string, content []byte, _ string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail != nil {
		return m.fail
	}
	if kept, ok := m.kept[id]; ok {
		return CheckSame([]byte(kept), content)
	}
	if m.kept == nil {
		m.kept = map[string]string{}
	}
	m.kept[id] = string(content)
	return nil
}

func (m *memory) Get(_ context.Context, id string) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail != nil {
		return nil, m.fail
	}
	kept, ok := m.kept[id]
	if !ok {
		return nil, ErrNotFound
	}
	return []byte(kept), nil
}

// readTest reads what these tests call a recording: "run TITLE", whose link is xTITLE.
func readTest(text string) (Run, error) {
	text = strings.TrimSpace(text)
	title, ok := strings.CutPrefix(text, "run ")
	if link, is := strings.CutPrefix(text, "x"); is {
		title, ok = link, true
		if unescaped, err := url.QueryUnescape(link); err == nil {
			title = unescaped
		}
	}
	if !ok {
		return Run{}, errors.New(`it does not begin with "run"`)
	}
	return Run{
		HasOtherEpoch: title == "of old",
		Title:         title, Description: "Says " + title, Link: "x" + url.QueryEscape(title),
		JSON: func() []byte { return respond.MustJSON(map[string]string{"title": title}) },
	}, nil
}

// namedTest knows one run by its name.
func namedTest(name string) (Run, bool) {
	return Run{Title: "A story", Description: "It is told", Engine: "raft", Link: "s=" + name, JSON: func() []byte { return []byte("{}") }}, name == "a-story"
}

const (
	testPage  = "<!doctype html>\n<head><title>Parley</title>\n<meta name=\"description\" content=\"A playground\">\n<meta property=\"og:title\" content=\"Parley\">\n<meta name=\"theme-color\"></head><body>page</body>"
	testEmbed = "<!doctype html>\n<head><title>Parley</title>\n<meta name=\"robots\" content=\"noindex\"></head><p id=\"name\">Parley</p><a id=\"open\" href=\"/\"><img id=\"still\" src=\"/poster.svg\" alt=\"a cluster\"></a>"
	sitePol   = "default-src 'self'; frame-ancestors 'self'"
)

func testConfig() Config {
	return Config{
		Store: new(memory), Read: readTest, FindScenario: namedTest, PlaceholderSVG: always([]byte("<svg>plain</svg>")), PlaygroundHTML: []byte(testPage), EmbedHTML: []byte(testEmbed),
		DrawPoster: func(_ context.Context, run Run, l Look) ([]byte, error) {
			switch l.T {
			case "m9":
				return nil, &poster.OptionsError{Err: errors.New("the run has no marker 9")}
			case "e9":
				return nil, errors.New("it breaks the painter")
			}
			return []byte("<svg>" + l.T + l.View + "</svg>"), nil
		},
		DrawCard:     func(_ context.Context, run Run, l Look) ([]byte, error) { return []byte("PNG " + run.Title + l.T), nil },
		ReadSiteFile: func(name string) ([]byte, error) { return nil, errors.New("there is no " + name) },
		Address:      client.Address{Origin: "https://parley.example"},
	}
}

func mounted(t testing.TB, c Config) http.Handler {
	t.Helper()
	h, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	h.Mount(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", sitePol)
		w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
		mux.ServeHTTP(w, r)
	})
}

func ask(h http.Handler, method, path, body string, headers ...string) (*http.Response, string) {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Add(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	got, _ := io.ReadAll(w.Result().Body)
	return w.Result(), string(got)
}

// keepRun makes a short link and returns its ID.
func keepRun(t *testing.T, h http.Handler, recording string) string {
	t.Helper()
	r, body := ask(h, "POST", "/s", recording)
	var link struct{ ID, URL string }
	if err := json.Unmarshal([]byte(body), &link); err != nil || r.StatusCode != 201 {
		t.Fatalf("POST /s %q: %d %s %v", recording, r.StatusCode, body, err)
	}
	if link.URL != "https://parley.example/s/"+link.ID || r.Header.Get("Location") != link.URL {
		t.Errorf("the link is %+v, Location %q", link, r.Header.Get("Location"))
	}
	return link.ID
}

func always(data []byte) func() []byte { return func() []byte { return data } }
