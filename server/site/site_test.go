package site

import (
	stdgzip "compress/gzip"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	br "github.com/andybalholm/brotli"
)

const (
	wasm = "/assets/app.0123456789ab.wasm"
	css  = "/assets/page.0123456789ab.css"
)

func testFiles() fstest.MapFS {
	file := func(s string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(s)} }
	return fstest.MapFS{
		"dist.go":                file("not of the site"),
		"index.html.br":          file(packed("<!doctype html>index")),
		wasm[1:] + ".br":         file(packed("\x00asm")),
		css[1:]:                  file("body{}"),
		"learn/a.html":           file("a lesson"),
		"learn/index.html":       file("lessons"),
		"learn/zh/any-page.html": file("terms"),
		"why/index.html":         file("questions"),
		"why/zh/wipe.html":       file("wipe"),
		"robots.txt":             file("User-agent: *"),
		"assets/a.b.data":        file("x"),
	}
}

// packed returns a text compressed with brotli.
func packed(text string) string {
	var b strings.Builder
	w := br.NewWriter(&b)
	_, _ = io.WriteString(w, text)
	_ = w.Close() // a builder takes everything
	return b.String()
}

// unpacked returns the content of an answer without its encoding.
func unpacked(t *testing.T, r *http.Response, body string) string {
	t.Helper()
	var plain io.Reader = strings.NewReader(body)
	switch r.Header.Get("Content-Encoding") {
	case "br":
		plain = br.NewReader(plain)
	case "gzip":
		var err error
		if plain, err = stdgzip.NewReader(plain); err != nil {
			t.Fatal(err)
		}
	}
	b, err := io.ReadAll(plain)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func newSite(t *testing.T) http.Handler {
	t.Helper()
	s, err := New(testFiles())
	if err != nil {
		t.Fatal(err)
	}
	return Secure(s)
}

func ask(h http.Handler, method, path string, headers ...string) (*http.Response, string) {
	r := httptest.NewRequest(method, path, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Add(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	body, _ := io.ReadAll(w.Result().Body)
	return w.Result(), string(body)
}

// TestServe fetches each file in each encoding, and checks all headers that a browser uses.
func TestServe(t *testing.T) {
	const forever, anew = "public, max-age=31536000, immutable", "no-cache"
	h := newSite(t)
	for _, c := range []struct {
		path, accept                  string
		body, encoding, mime, caching string
	}{
		{"/", "", "<!doctype html>index", "", "text/html; charset=utf-8", anew},
		{"/", "br", "<!doctype html>index", "br", "text/html; charset=utf-8", anew},
		{"/index.html", "gzip", "<!doctype html>index", "gzip", "text/html; charset=utf-8", anew},
		{"/?utm=1", "gzip", "<!doctype html>index", "gzip", "text/html; charset=utf-8", anew},
		{wasm, "", "\x00asm", "", "application/wasm", forever},
		{wasm, "gzip", "\x00asm", "gzip", "application/wasm", forever},
		{wasm, "gzip, br", "\x00asm", "br", "application/wasm", forever},
		{wasm, "br;q=0.0, gzip; q=0.5", "\x00asm", "gzip", "application/wasm", forever},
		{wasm, "brand, gzip;q=0", "\x00asm", "", "application/wasm", forever},
		{"/learn/zh/any-page", "", "terms", "", "text/html; charset=utf-8", anew},
		{"/learn/a/3", "", "a lesson", "", "text/html; charset=utf-8", anew},
		{"/why", "", "questions", "", "text/html; charset=utf-8", anew},
		{"/why/zh/wipe/", "", "wipe", "", "text/html; charset=utf-8", anew},
		{"/learn", "", "lessons", "", "text/html; charset=utf-8", anew},
		{css, "gzip, br", "body{}", "", "text/css; charset=utf-8", forever},
		{"/robots.txt", "br", "User-agent: *", "", "text/plain; charset=utf-8", anew},
		{"/assets/a.b.data", "br", "x", "", "application/octet-stream", forever},
	} {
		r, body := ask(h, "GET", c.path, "Accept-Encoding", c.accept)
		if r.StatusCode != 200 || unpacked(t, r, body) != c.body {
			t.Errorf("GET %s (%s): %d %q, want %q", c.path, c.accept, r.StatusCode, body, c.body)
		}
		for header, want := range map[string]string{
			"Content-Encoding": c.encoding, "Content-Type": c.mime, "Cache-Control": c.caching, "Vary": "Accept-Encoding",
			"Content-Length": strconv.Itoa(len(body)),
		} {
			if got := r.Header.Get(header); got != want {
				t.Errorf("GET %s (%s): %s is %q, want %q", c.path, c.accept, header, got, want)
			}
		}
		head, body := ask(h, "HEAD", c.path, "Accept-Encoding", c.accept)
		if head.StatusCode != 200 || body != "" {
			t.Errorf("HEAD %s (%s): %d %q, want no body", c.path, c.accept, head.StatusCode, body)
		}
		for name := range r.Header {
			if head.Header.Get(name) != r.Header.Get(name) {
				t.Errorf("HEAD %s (%s): %s is %q, with GET %q", c.path, c.accept, name, head.Header.Get(name), r.Header.Get(name))
			}
		}
	}
}

// TestTags checks that each form of a file has its own entity tag, and that a browser
// that has it already is told so.
func TestTags(t *testing.T) {
	h := newSite(t)
	tags := map[string]string{}
	for _, encoding := range []string{"br", "gzip", "identity"} {
		r, _ := ask(h, "GET", "/", "Accept-Encoding", encoding)
		tag := r.Header.Get("ETag")
		if other, twice := tags[tag]; twice || !strings.HasPrefix(tag, `"`) || !strings.HasSuffix(tag, `"`) {
			t.Errorf("the tag with %s is %s, with %s too", encoding, tag, other)
		}
		tags[tag] = encoding
	}
	r, _ := ask(h, "GET", "/", "Accept-Encoding", "br")
	tag := r.Header.Get("ETag")
	for _, known := range []string{tag, "W/" + tag, `"x", ` + tag, `"x",` + tag + `, "y"`, "*"} {
		r, body := ask(h, "GET", "/", "Accept-Encoding", "br", "If-None-Match", known)
		if r.StatusCode != 304 || body != "" || r.Header.Get("ETag") != tag || r.Header.Get("Cache-Control") == "" || r.Header.Get("Vary") == "" {
			t.Errorf("If-None-Match: %s: %d %q %v, want 304 with the same headers", known, r.StatusCode, body, r.Header)
		}
	}
	for _, known := range []string{`"x"`, strings.Trim(tag, `"`), ""} {
		if r, _ := ask(h, "GET", "/", "Accept-Encoding", "br", "If-None-Match", known); r.StatusCode != 200 {
			t.Errorf("If-None-Match: %s: %d, want 200", known, r.StatusCode)
		}
	}
	if r, _ := ask(h, "GET", "/", "Accept-Encoding", "gzip", "If-None-Match", tag); r.StatusCode != 200 {
		t.Errorf("the tag of the br form was taken for the gzip form's: %d", r.StatusCode)
	}
}

// Each refusal has a message, is not cached, and has all security headers.
func TestRefusals(t *testing.T) {
	h := newSite(t)
	for _, c := range []struct {
		method, path, accept string
		status               int
		says                 string
	}{
		{"GET", "/nothing", "", 404, "There is no page at this URL."},
		{"GET", "/dist.go", "", 404, "no page"},
		{"GET", "/assets/", "", 404, "no page"},
		{"GET", "/assets", "", 404, "no page"},
		{"GET", wasm + ".br", "", 404, "no page"},
		{"GET", "/assets/app.wasm", "", 404, "no page"},
		{"GET", "/%3Cscript%3E", "", 404, "no page"},
		{"GET", "/../index.html", "", 404, "no page"},
		{"HEAD", "/nothing", "", 404, ""},
		{"POST", "/", "", 405, "only GET and HEAD"},
		{"DELETE", css, "", 405, "only GET and HEAD"},
		{"OPTIONS", "/nothing", "", 405, "only GET and HEAD"},
	} {
		r, body := ask(h, c.method, c.path, "Accept-Encoding", c.accept, "Accept", "text/html")
		if r.StatusCode != c.status || !strings.Contains(body, c.says) || c.says == "" && body != "" {
			t.Errorf("%s %s: %d %q, want %d and %q", c.method, c.path, r.StatusCode, body, c.status, c.says)
		}
		if strings.Contains(body, "<script") {
			t.Errorf("%s %s: the page repeats what was asked for", c.method, c.path)
		}
		if got := r.Header.Get("Cache-Control"); got != "no-store" {
			t.Errorf("%s %s: Cache-Control is %q", c.method, c.path, got)
		}
		if got := r.Header.Get("Content-Type"); got != "text/html; charset=utf-8" {
			t.Errorf("%s %s: Content-Type is %q", c.method, c.path, got)
		}
		if got := r.Header.Get("Allow"); (got == "GET, HEAD") != (c.status == 405) {
			t.Errorf("%s %s: Allow is %q", c.method, c.path, got)
		}
		if r.Header.Get("Content-Security-Policy") == "" {
			t.Errorf("%s %s: no Content-Security-Policy", c.method, c.path)
		}
	}
}

// TestHeaders checks the headers that every answer has.
func TestHeaders(t *testing.T) {
	r, _ := ask(newSite(t), "GET", "/")
	for header, want := range map[string]string{
		"X-Content-Type-Options":       "nosniff",
		"Referrer-Policy":              "no-referrer",
		"Cross-Origin-Opener-Policy":   "same-origin",
		"Cross-Origin-Resource-Policy": "same-origin",
	} {
		if got := r.Header.Get(header); got != want {
			t.Errorf("%s is %q, want %q", header, got, want)
		}
	}
	directives := map[string]string{}
	for d := range strings.SplitSeq(r.Header.Get("Content-Security-Policy"), "; ") {
		name, sources, _ := strings.Cut(d, " ")
		directives[name] = sources
	}
	for name, want := range map[string]string{
		"default-src": "'self'", "script-src": "'self' 'wasm-unsafe-eval'", "style-src": "'self'",
		"object-src": "'none'", "base-uri": "'self'", "frame-ancestors": "'self'",
	} {
		if directives[name] != want {
			t.Errorf("the policy says %s %s, want %s", name, directives[name], want)
		}
	}
	for name, sources := range directives {
		if strings.Contains(sources, "'unsafe-eval'") || strings.Contains(sources, "*") || name != "style-src-attr" && strings.Contains(sources, "'unsafe-inline'") {
			t.Errorf("the policy says %s %s", name, sources)
		}
	}
}

// TestBrokenSites checks what New refuses.
func TestBrokenSites(t *testing.T) {
	if _, err := New(fstest.MapFS{"dist.go": {}}); !errors.Is(err, ErrNotBuilt) {
		t.Errorf("a site without index.html: %v", err)
	}
	if _, err := New(brokenFS{}); err == nil {
		t.Error("a site that cannot be read: no error")
	}
}

type brokenFS struct{}

func (brokenFS) Open(string) (fs.File, error) { return nil, fs.ErrPermission }

// TestAt checks that the pages of a site name their pictures with the whole address, in every encoding.
func TestAt(t *testing.T) {
	const page = `<meta property="og:image" content="/learn/a.png"><a href="/learn/a">`
	s, err := New(fstest.MapFS{"index.html.br": {Data: []byte(packed(page))}, "learn/a.svg": {Data: []byte(page)}})
	if err != nil {
		t.Fatal(err)
	}
	const want = `<meta property="og:image" content="https://a.example/learn/a.png"><a href="/learn/a">`
	for path, want := range map[string]string{"/": want, "/index.html": want, "/learn/a.svg": page} {
		for _, encoding := range []string{"", "gzip", "br"} {
			r := httptest.NewRequest("GET", path, nil)
			r.Header.Set("Accept-Encoding", encoding)
			w := httptest.NewRecorder()
			s.At("https://a.example").ServeHTTP(w, r)
			body := unpacked(t, w.Result(), w.Body.String())
			if body != want {
				t.Errorf("%s, %q: %s", path, encoding, body)
			}
		}
	}
	if r, body := ask(s.At(""), "GET", "/", "Accept-Encoding", "br"); unpacked(t, r, body) != page || r.Header.Get("Content-Encoding") != "br" {
		t.Errorf("without an address, the page is changed or loses its smallest form: %v", r.Header)
	}
}

func TestAddedFilesLeaveTheOriginalSiteAlone(t *testing.T) {
	original, _ := New(testFiles())
	added := original.WithFiles(map[string][]byte{"learn/a.html": []byte(`<link href="/assets/page.css">`)})
	if got := string(added.File("learn/a.html")); got != `<link href="`+css+`">` || string(original.File("learn/a.html")) != "a lesson" {
		t.Errorf("the new page is %s, and the old one %s", got, original.File("learn/a.html"))
	}
	before, _ := ask(original, "GET", "/learn/a")
	if after, _ := ask(added, "GET", "/learn/a", "If-None-Match", before.Header.Get("ETag")); after.StatusCode != 200 {
		t.Errorf("a browser that has the old page gets %d", after.StatusCode)
	}
	if original.File("index.html.gz") == nil || original.File("robots.txt.gz") != nil {
		t.Error("the wrong files have a compressed form")
	}
}

func TestOtherSitesMayLoadEverythingButThePlayground(t *testing.T) {
	for path, want := range map[string]string{"/": "same-origin", css: "cross-origin", "/learn/a": "cross-origin"} {
		if r, _ := ask(newSite(t), "GET", path); r.Header.Get("Cross-Origin-Resource-Policy") != want {
			t.Errorf("%s has the headers %v", path, r.Header)
		}
	}
}

func TestOfExperimentsOnlyTheFigureMayBeFramed(t *testing.T) {
	files := testFiles()
	page := &fstest.MapFile{Data: []byte("x")}
	files["experiments/zh/figure.html"], files["experiments/zh.html"], files["why/figure.html"] = page, page, page
	s, err := New(files)
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"/experiments/zh/figure.html": "form-action 'self'", "/experiments/zh": "frame-ancestors 'self'", "/why/figure": "frame-ancestors 'self'"} {
		r, _ := ask(Secure(s), "GET", path)
		if got := r.Header.Get("Content-Security-Policy"); r.StatusCode != http.StatusOK || !strings.HasSuffix(got, want) {
			t.Errorf("%s: %d with the policy %q, want %q", path, r.StatusCode, got, want)
		}
	}
}

func TestRelocate(t *testing.T) {
	for page, want := range map[string]string{
		`<a href="/learn"><a href="#top"><i style="b:url(/a.svg)">`: `<a href="../learn"><a href="#top"><i style="b:url(../a.svg)">`,
		`<base href="/"><a href="/learn"><meta content="/a.png">`:   `<base href="../"><a href="./learn"><meta content="https://a.example/b/a.png">`,
	} {
		if got := string(relocate([]byte(page), "../", "https://a.example/b/")); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
