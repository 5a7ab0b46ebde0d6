package roomhttp

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"parley/live/frame"
	"parley/live/room"
	"parley/server/internal/client"
)

const (
	testPage = "<!doctype html>\n<head><title>Parley</title>\n<meta name=\"description\" content=\"A playground\">\n<script></script></head><body>page</body>"
	testID   = "abcdefghijklmnopqrstuvwxyz"
)

// clientAtLimit has as many rooms as a client may have.
const clientAtLimit = "198.51.100.1"

// rooms are the Rooms of these tests.
type rooms struct{}

func (rooms) Create(_ context.Context, client, site, script string) (Created, error) {
	if client == clientAtLimit {
		return Created{}, ErrClientQuota
	}
	switch strings.TrimSpace(script) {
	case "bad":
		return Created{}, &ScriptError{errors.New(`line 1: "bad" is <nothing>`)}
	case "full":
		return Created{}, ErrFull
	case "site": // the token shows which site would be stored
		return Created{testID, site}, nil
	case "many":
		return Created{}, ErrClientQuota
	case "stop":
		return Created{}, ErrStopping
	case "fail":
		return Created{}, errors.New("the disk burns")
	}
	return Created{testID, "secret"}, nil
}

func (rooms) Find(_ context.Context, id string) (room.About, error) {
	switch id {
	case testID:
		return room.About{Engine: "raft", Title: `A <class> "5b"`, Nodes: 5}, nil
	case strings.Repeat("c", 26):
		return room.About{Nodes: 3}, nil
	case strings.Repeat("b", 26):
		return room.About{}, errors.New("the disk burns")
	}
	return room.About{}, ErrNotFound
}

func (rooms) FindByCode(_ context.Context, code string) (id, site string, err error) {
	if code == "CCCCCC" {
		return testID, "http://localhost:8000/", nil
	}
	if code == frame.Code(testID) {
		return testID, "https://friend.example/course/", nil
	}
	return "", "", ErrNotFound
}

func mounted(t *testing.T, c Config) http.Handler {
	t.Helper()
	c.Rooms, c.Page = rooms{}, []byte(testPage)
	h, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	h.Mount(mux)
	return mux
}

func ask(h http.Handler, method, path, body string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// TestResponses checks the status and the text of each response.
func TestResponses(t *testing.T) {
	h := mounted(t, Config{Origins: []string{"https://friend.example"}, Persistent: true})
	for _, c := range []struct {
		method, path, body string
		status             int
		says               string
	}{
		{"POST", "/rooms", "nodes 5", 201, `{"id":"` + testID + `","token":"secret","url":"http://example.com/r/` + testID + `","kept":true}`},
		{"POST", "/rooms?site=https://friend.example/", "site", 201, `"token":"https://friend.example/"`},
		{"POST", "/rooms?site=https://friend.example/" + strings.Repeat("x", 512), "site", 201, `"token":""`},
		{"POST", "/rooms?site=https://elsewhere.example/", "site", 201, `"token":""`},
		{"GET", "/rooms", "", 405, "POST a"},
		{"POST", "/rooms", " \n", 400, "contains no script"},
		{"POST", "/rooms", "\xff", 400, "UTF-8"},
		{"POST", "/rooms", strings.Repeat("#", ScriptMax+1), 413, "limited to 65536 bytes"},
		{"POST", "/rooms", "bad", 422, `Cannot create a room from this script: line 1: \"bad\" is \u003cnothing\u003e.`},
		{"POST", "/rooms", "full", 507, "no capacity for another room"},
		{"POST", "/rooms", "many", 429, "End a room that you no longer need"},
		{"POST", "/rooms", "stop", 503, "The server is restarting"},
		{"POST", "/rooms", "fail", 500, "could not create the room"},
		{"GET", "/r/" + testID, "", 200, `<meta name="parley-room" content="` + testID + `" data-nodes="5" data-kept="true">`},
		{"GET", "/r/" + strings.Repeat("c", 26), "", 200, "<title>Parley</title>"},
		{"GET", "/r/" + testID, "", 200, `<meta name="robots" content="noindex">`},
		{"HEAD", "/r/" + testID, "", 200, ""},
		{"POST", "/r/" + testID, "", 405, "GET and HEAD"},
		{"GET", "/r/short", "", 404, "not a room link"},
		{"GET", "/r/" + strings.ToUpper(testID), "", 404, "not a room link"},
		{"GET", "/r/" + strings.Repeat("a", 26), "", 404, "You can create a new one"},
		{"GET", "/r/" + strings.Repeat("b", 26), "", 500, "could not look up the room"},
	} {
		w := ask(h, c.method, c.path, c.body)
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.says) {
			t.Errorf("%s %s %.20q: %d %s; want %d and %q", c.method, c.path, c.body, w.Code, w.Body, c.status, c.says)
		}
	}
	if w := ask(h, "POST", "/rooms", "nodes 5", "Origin", "https://elsewhere.example"); w.Code != 403 {
		t.Errorf("from elsewhere: %d", w.Code)
	}
	if w := ask(h, "POST", "/rooms", "nodes 5", "Origin", "https://friend.example"); w.Code != 201 || w.Header().Get("Location") != "http://example.com/r/"+testID {
		t.Errorf("from a friend: %d, %v", w.Code, w.Header())
	}
	page := ask(h, "GET", "/r/"+testID, "").Body.String()
	if !strings.Contains(page, "<title>A &lt;class&gt; &#34;5b&#34; – Parley</title>") || strings.Index(page, "parley-room") > strings.Index(page, "<script>") {
		t.Errorf("the page is\n%s", page)
	}
	if w := ask(h, "GET", "/r/short", "", "Accept", "text/html"); !strings.Contains(w.Body.String(), `<a href="./../"`) {
		t.Errorf("there is no way on: %s", w.Body)
	}
	if w := ask(mounted(t, Config{}), "GET", "/r/"+testID, ""); !strings.Contains(w.Body.String(), `data-kept="false"`) {
		t.Errorf("the page does not say that rooms are in memory: %s", w.Body)
	}
}

// TestLimit checks how many rooms a client may make, and that mistakes cost nothing.
func TestLimit(t *testing.T) {
	now := time.Unix(0, 0)
	h := mounted(t, Config{CreateLimit: &client.Limit{Burst: 2, Every: time.Minute, Now: func() time.Time { return now }}, Client: client.ByForwardedFor})
	for i, c := range []struct {
		client, body string
		status       int
	}{{"192.0.2.1", " ", 400}, {"192.0.2.1", "a", 201}, {"192.0.2.1", "a", 201}, {"192.0.2.1", "a", 429}, {"192.0.2.2", "a", 201}} {
		w := ask(h, "POST", "/rooms", c.body, "X-Forwarded-For", c.client)
		if w.Code != c.status || c.status == 429 && w.Header().Get("Retry-After") != "60" {
			t.Errorf("request %d: %d, Retry-After %s", i, w.Code, w.Header().Get("Retry-After"))
		}
	}
}

// An invalid configuration is refused at the start.
func TestBadConfig(t *testing.T) {
	if _, err := New(Config{Page: []byte("<html>")}); err == nil {
		t.Error("a page without slots")
	}
	if _, err := New(Config{Page: []byte(testPage), Origins: []string{"elsewhere"}}); err == nil {
		t.Error("an origin that is none")
	}
}

// Behind a proxy, all requests come from one address. So a room must count for the client that Config.Client names.
func TestARoomCountsForItsClient(t *testing.T) {
	h := mounted(t, Config{Client: func(r *http.Request) string { return r.Header.Get("X-Client") }})
	for client, want := range map[string]int{clientAtLimit: http.StatusTooManyRequests, "198.51.100.2": http.StatusCreated} {
		if w := ask(h, "POST", "/rooms", "nodes 5", "X-Client", client); w.Code != want {
			t.Errorf("%s gets status %d, want %d", client, w.Code, want)
		}
	}
}
