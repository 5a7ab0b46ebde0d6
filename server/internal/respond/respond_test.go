package respond

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

func TestAccepts(t *testing.T) {
	for header, want := range map[string]bool{
		"gzip": true, "br, gzip": true, "gzip; q=0.001": true, "br;q=0, gzip;q=1.0": true,
		"": false, "x-gzip": false, "gzip;q=0": false, "gzip;q=0.000, br": false,
	} {
		if r := (&http.Request{Header: http.Header{"Accept-Encoding": {header}}}); AcceptsEncoding(r, "gzip") != want {
			t.Errorf("%q accepts gzip: %t", header, !want)
		}
	}
}

func TestFormsOfARefusal(t *testing.T) {
	for _, c := range []struct {
		err                      error
		method, accept, language string
		status                   int
		retry, body              string
	}{
		{TooOften(time.Second, "Wait {1}."), "GET", "", "", 429, "1", `"error":"Wait 1."`},
		{OverGeneralLimit(time.Second + 1), "GET", "", "", 429, "2", "in 2 seconds"},
		{fmt.Errorf("wrapped: %w", Refuse(404, "None.")), "GET", "", "", 404, "", `"error":"None."`},
		{errors.New("a bug"), "GET", "", "", 500, "", `"error":"a bug"`},
		{Refuse(404, "No <b>."), "GET", "text/html", "", 404, "", "<p>No &lt;b&gt;.</p>"},
		{OverGeneralLimit(time.Second), "GET", "text/html", "zh-CN", 429, "1", `<html lang="zh`},
		{Refuse(404, "None."), "HEAD", "", "", 404, "", ""},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(c.method, "/", nil)
		r.Header = http.Header{"Accept": {c.accept}, "Accept-Language": {c.language}}
		Handler(func(http.ResponseWriter, *http.Request) error { return c.err }).ServeHTTP(w, r)
		h, body := w.Header(), w.Body.String()
		if w.Code != c.status || h.Get("Retry-After") != c.retry || !strings.Contains(body, c.body) || (body == "") != (c.body == "") {
			t.Errorf("%+v: %d, Retry-After %q, %s", c, w.Code, h.Get("Retry-After"), body)
		}
		if isPage := c.accept != ""; (h.Get("Content-Type") == HTML) != isPage || (h.Get("Content-Type") == JSON) == isPage || (h.Get("Access-Control-Allow-Origin") == "*") == isPage || h.Get("Vary") != "Accept, Accept-Language" {
			t.Errorf("%+v has the header %v", c, h)
		}
	}
}

// Only a text that is taken counts against the rate limit. So another site cannot use up a client's share.
func TestWhichPostsAreCounted(t *testing.T) {
	for _, c := range []struct {
		method, origin string
		body           io.Reader
		why            string
	}{
		{"POST", "", strings.NewReader("abc"), ""},
		{"POST", "https://friend.example", strings.NewReader("abc"), ""},
		{"POST", "https://stranger.example", strings.NewReader("abc"), "foreign"},
		{"PUT", "", strings.NewReader("abc"), "method"},
		{"POST", "", strings.NewReader("abcd"), "large"},
		{"POST", "", iotest.ErrReader(io.ErrUnexpectedEOF), "cut"},
		{"POST", "", strings.NewReader("\xff"), "binary"},
		{"POST", "", strings.NewReader(" \n"), "empty"},
	} {
		counted := false
		post := Post{BytesMax: 3, WrongMethod: "method", ForeignOrigin: "foreign", TooLarge: "large", IncompleteBody: "cut", NotUTF8: "binary", EmptyBody: "empty"}
		post.Throttle = func(*http.Request) time.Duration { counted = true; return 0 }
		if err := post.TrustOrigins([]string{"https://other.example", "https://friend.example"}); err != nil {
			t.Fatal(err)
		}
		r := httptest.NewRequest(c.method, "/", c.body)
		r.Header.Set("Origin", c.origin)
		text, err := post.Read(httptest.NewRecorder(), r)
		if taken := c.why == ""; counted != taken || (text == "abc") != taken || !taken && fmt.Sprint(err) != c.why {
			t.Errorf("%+v: %q, %v, counted: %t", c, text, err, counted)
		}
	}
}

func TestSlotsAreFilledInTheirOrder(t *testing.T) {
	page, err := ParsePage("page", []byte("(a) (b) (c)"), Slot{"(", ")"}, Slot{"(", ")"}, Slot{"(", ")"})
	if got := string(page.Fill("", "x")); err != nil || got != "(a) (x) (c)" {
		t.Errorf("the page is %q, %v", got, err)
	}
	if _, err := ParsePage("page", []byte(") (a"), Slot{"(", ")"}); fmt.Sprint(err) != "page has no ) after (" {
		t.Errorf("a slot without an end: %v", err)
	}
}

func TestEachBodyHasItsOwnTag(t *testing.T) {
	serve := func(body, tag string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.Header.Set("If-None-Match", tag)
		Serve(w, r, HTML, []byte(body), "no-cache")
		return w
	}
	tag := serve("old", "").Header().Get("ETag")
	if same, changed := serve("old", tag).Code, serve("new", tag).Code; same != 304 || changed != 200 {
		t.Errorf("the same body gets %d, and a changed one %d", same, changed)
	}
}
