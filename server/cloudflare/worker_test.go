package cloudflare

import (
	"encoding/json"
	"flag"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/scripttest"
	"parley/internal/tier"
	"parley/server/links"
	"parley/server/links/filestore"
	"parley/server/site"
	"parley/server/site/dist"
)

var folder = filepath.Join("..", "..", "build", "worker")

// shared is one Worker for all tests that do not disturb it.
var shared struct {
	sync.Once
	*Local
	data string
	err  error
}

// TestMain runs three tests at once, however few processors there are, because they mostly wait.
func TestMain(m *testing.M) {
	flag.Parse()
	if err := flag.Set("test.parallel", "3"); err != nil {
		panic(err)
	}
	status := m.Run()
	if shared.Local != nil {
		if err := shared.Stop(); err != nil && status == 0 {
			_, _ = os.Stderr.WriteString(err.Error() + "\n")
			status = 1
		}
		_ = os.RemoveAll(shared.data) // a folder for what is temporary
	}
	os.Exit(status)
}

// start returns the shared Worker.
func start(t *testing.T) *Local {
	t.Helper()
	shared.Do(func() {
		if shared.data, shared.err = os.MkdirTemp("", "parley-worker-"); shared.err == nil {
			shared.Local, shared.err = Start(Options{Folder: folder, DataFolder: shared.data})
		}
	})
	if shared.err != nil {
		t.Fatal(shared.err)
	}
	t.Cleanup(func() { checkLog(t, shared.Local) })
	return shared.Local
}

// replayFailure is what the Worker logs when the run of a stored room has to begin again.
const replayFailure = "cannot replay its run"

// awaitLog waits until the Worker's log has a text. A line can arrive later than the response that follows it.
func awaitLog(t *testing.T, l *Local, text string) {
	t.Helper()
	for deadline := time.Now().Add(waitMax); !strings.Contains(l.Log(), text); time.Sleep(time.Second / 10) {
		if time.Now().After(deadline) {
			t.Fatalf("the log lacks %q:\n%s", text, l.Log())
		}
	}
}

// checkLog fails if a stored room did not replay, and shows the Worker's log after any failure.
func checkLog(t *testing.T, l *Local) {
	t.Helper()
	if strings.Contains(l.Log(), replayFailure) {
		t.Error("a stored room does not replay")
	}
	if t.Failed() {
		t.Logf("the Worker says:\n%s", l.Log())
	}
}

// own returns a Worker that nobody else uses.
func own(t *testing.T, folder string) *Local {
	t.Helper()
	return ownWith(t, Options{Folder: folder, DataFolder: t.TempDir()})
}

// ownWith starts a Worker, and stops it at the end of the test.
func ownWith(t *testing.T, options Options) *Local {
	t.Helper()
	l, err := Start(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Stop(); err != nil {
			t.Error(err)
		}
		checkLog(t, l)
	})
	return l
}

// native serves the same site with the native program.
func native(t *testing.T) *httptest.Server {
	t.Helper()
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	s := httptest.NewUnstartedServer(nil)
	pages = pages.At("http://" + s.Listener.Addr().String())
	store, err := filestore.Open(t.TempDir(), 1<<20, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	short, err := links.New(links.Config{Store: store, ReadSiteFile: dist.ReadFile, PlaygroundHTML: pages.File("index.html"), EmbedHTML: pages.File("embed.html")})
	if err != nil {
		t.Fatal(err)
	}
	s.Config.Handler = site.Handler(pages, short)
	s.Start()
	t.Cleanup(s.Close)
	return s
}

func ask(t *testing.T, method, address, body string, headers ...string) (*http.Response, string) {
	t.Helper()
	r, err := http.NewRequest(method, address, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i+1 < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	answer, err := http.DefaultTransport.RoundTrip(r) // redirects are shown, not followed
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	b, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatalf("%s %s: %v", method, address, err)
	}
	return answer, string(b)
}

// ofHost lists the headers in which the two servers may differ: those about the transfer, and entity tags.
var ofHost = []string{"Accept-Ranges", "Date", "Content-Length", "Transfer-Encoding", "Cf-Cache-Status", "Etag"}

// Both servers give the same status, headers and body. Their own addresses are normalized before the comparison.
func TestExtendedSameAnswers(t *testing.T) {
	tier.Extended.Require(t)
	w, n := start(t), native(t)
	const recording = "1cheap"
	asked := []struct{ method, path, body, accept string }{
		{"GET", "/", "", ""}, {"HEAD", "/", "", ""}, {"POST", "/", "x", ""},
		{"GET", "/nothing", "", ""}, {"GET", "/nothing", "", "text/html"}, {"HEAD", "/nothing", "", ""}, {"DELETE", "/nothing", "", ""},
		{"GET", "/assets/nothing.js", "", ""},
		{"GET", "/healthz", "", ""}, {"HEAD", "/healthz", "", ""}, {"POST", "/healthz", "x", ""},
		{"GET", "/s/raft-leader-crash", "", "text/html"}, {"HEAD", "/s/raft-leader-crash", "", ""},
		{"GET", "/s/raft-leader-crash.json", "", ""}, {"GET", "/s/raft-leader-crash.svg", "", ""},
		{"GET", "/s/raft-figure-8.narrow-light-en.svg", "", ""}, {"GET", "/s/raft-leader-crash.huge-dark-en.svg", "", ""},
		{"GET", "/s/raft-leader-crash.figure-dark-zh.svg?t=m2&view=ring,logs", "", ""},
		{"GET", "/s/raft-leader-crash.svg?t=e40&view=timeline&theme=dark", "", ""},
		{"GET", "/s/raft-leader-crash.svg?view=cinema", "", ""}, {"GET", "/s/raft-leader-crash.png", "", ""}, {"GET", "/s/synod-duelling.html?t=1s", "", ""}, {"GET", "/s/raft-leader-crash.gif", "", ""},
		{"GET", "/s/AAAAAAAAAAA", "", ""}, {"GET", "/s/AAAAAAAAAAA", "", "application/json, text/html;q=0.9"}, {"GET", "/s/short", "", ""},
		{"GET", "/s", "", ""}, {"POST", "/s", "", ""}, {"POST", "/s", "walk", ""}, {"POST", "/s", recording, ""}, {"POST", "/s", "run \xff", ""},
		{"POST", "/s", "run " + strings.Repeat("x", links.RecordingBytesMax), ""},
		{"GET", "/learn", "", ""}, {"GET", "/learn/", "", ""}, {"GET", "/learn/zh", "", ""}, {"HEAD", "/learn/zh", "", ""}, {"POST", "/learn", "x", ""},
		{"GET", "/learn/leader-crash", "", ""}, {"GET", "/learn/leader-crash/3", "", ""}, {"GET", "/learn/leader-crash.zh.txt", "", ""},
		{"GET", "/learn/leader-crash.zh.svg", "", ""}, {"GET", "/learn/nothing", "", "text/html"}, {"GET", "/learn/nothing.svg", "", ""},
		{"GET", "/why", "", ""}, {"GET", "/why/", "", ""}, {"GET", "/why/zh", "", ""}, {"GET", "/why/wipe", "", ""}, {"GET", "/why/zh/wipe/", "", ""},
		{"GET", "/why/wipe.png", "", ""}, {"GET", "/why/zh/wipe.run.640.svg", "", ""}, {"GET", "/why/nothing", "", "text/html"},
		{"GET", "/experiments", "", ""}, {"GET", "/experiments/zh/my-timeout", "", ""}, {"GET", "/experiments/handles.svg", "", ""},
		{"GET", "/experiments/figure.html", "", ""}, {"GET", "/papers", "", ""}, {"GET", "/papers/zh", "", ""}, {"GET", "/homework/zh", "", ""},
		{"GET", "/docs", "", ""}, {"GET", "/docs/zh/embed", "", ""}, {"GET", "/docs/source/server/deploy/Caddyfile.txt", "", ""},
		{"GET", "/learn/glossary", "", ""}, {"GET", "/learn/zh/glossary", "", ""}, {"GET", "/learn/zh/systems", "", ""},
		{"GET", "/learn/zh/topics", "", ""}, {"GET", "/learn/zh/write-it-in-go", "", ""},
		{"GET", "/embed?lesson=leader-crash/3", "", ""},
		{"GET", "/embed", "", ""}, {"GET", "/embed?s=raft-leader-crash&t=1.5s", "", ""}, {"GET", "/embed?s=short", "", ""},
		{"GET", "/poster.svg", "", ""}, {"GET", "/oembed", "", ""}, {"GET", "/oembed?url=ORIGIN/s/raft-leader-crash&maxwidth=300", "", ""},
	}
	for _, a := range asked {
		said := func(base string) (int, http.Header, string) {
			r, body := ask(t, a.method, base+strings.ReplaceAll(a.path, "ORIGIN", url.QueryEscape(base)), a.body, "Accept", a.accept)
			for _, h := range ofHost {
				r.Header.Del(h)
			}
			for _, form := range []string{base, url.QueryEscape(base)} {
				body = strings.ReplaceAll(body, form, "ORIGIN")
			}
			return r.StatusCode, r.Header, body
		}
		status, head, body := said(w.URL)
		wantStatus, wantHead, wantBody := said(n.URL)
		if status != wantStatus || body != wantBody {
			t.Errorf("%s %s: the Worker says %d %.200q, the native server %d %.200q", a.method, a.path, status, body, wantStatus, wantBody)
		}
		sameHead(t, a.method+" "+a.path, head, wantHead)
	}
}

// TestExtendedPictureWithoutChinese checks what a chat shows of a link to the Chinese page. The Worker has no Chinese
// font, so the picture is in English, and its words are not missing.
func TestExtendedPictureWithoutChinese(t *testing.T) {
	tier.Extended.Require(t)
	w := start(t)
	r, english := ask(t, "GET", w.URL+"/s/raft-leader-crash.png", "")
	if _, chinese := ask(t, "GET", w.URL+"/s/raft-leader-crash.png?lang=zh", ""); r.StatusCode != 200 || chinese != english {
		t.Errorf("%d, and the pictures have %d and %d bytes", r.StatusCode, len(english), len(chinese))
	}
}

func sameHead(t *testing.T, what string, got, want http.Header) {
	t.Helper()
	for _, h := range []http.Header{got, want} {
		for name := range h {
			if g, w := strings.Join(got.Values(name), ", "), strings.Join(want.Values(name), ", "); g != w && name != "Vary" {
				t.Errorf("%s: %s is %q on the Worker and %q natively", what, name, g, w)
			}
		}
	}
}

// TestExtendedSameFiles compares each file of the site, and the headers by which a browser keeps it.
func TestExtendedSameFiles(t *testing.T) {
	tier.Extended.Require(t)
	w, n := start(t), native(t)
	pages, err := dist.Site()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range pages.Names() {
		got, body := ask(t, "GET", w.URL+"/"+name, "")
		want, wantBody := ask(t, "GET", n.URL+"/"+name, "")
		wantBody = strings.ReplaceAll(wantBody, n.URL+"/", "/") // the Worker only completes addresses that are no files
		if got.StatusCode != 200 || body != wantBody {
			t.Errorf("%s: %d and %d bytes on the Worker, %d and %d natively", name, got.StatusCode, len(body), want.StatusCode, len(wantBody))
		}
		for _, h := range ofHost {
			got.Header.Del(h)
			want.Header.Del(h)
		}
		sameHead(t, name, got.Header, want.Header)
	}
}

// makesLink makes a short link, and returns its address.
func makesLink(t *testing.T, base string) string {
	t.Helper()
	link := recording(t)
	var made struct{ ID, URL string }
	for range 2 {
		r, body := ask(t, "POST", base+"/s", link)
		if err := json.Unmarshal([]byte(body), &made); r.StatusCode != http.StatusCreated || err != nil || made.URL != base+"/s/"+made.ID {
			t.Fatalf("POST /s: %d %s (%v)", r.StatusCode, body, err)
		}
	}
	if r, body := ask(t, "POST", base+"/s", link, "Sec-Fetch-Site", "cross-site"); r.StatusCode != http.StatusForbidden {
		t.Errorf("a link made by another site: %d %s", r.StatusCode, body)
	}
	return made.URL
}

// knowsLink checks that a short link leads to its recording.
func knowsLink(t *testing.T, address string) {
	t.Helper()
	if r, body := ask(t, "GET", address, ""); r.StatusCode != http.StatusOK || !strings.Contains(body, recording(t)) {
		t.Errorf("GET %s: %d, and the recording is not in it", address, r.StatusCode)
	}
}

func recording(t *testing.T) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("..", "..", "cmd", "parley", "testdata", "short.link"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimPrefix(strings.TrimSpace(string(b)), "#")
}

// TestExtendedAnOperatorControlsLinks follows docs/hosting.md: it switches new links off, and removes one with Wrangler.
func TestExtendedAnOperatorControlsLinks(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	state := t.TempDir()
	data := filepath.Join(state, "v3") // where Wrangler looks
	expect := func(method, address, body string, status int, text string) {
		t.Helper()
		if r, got := ask(t, method, address, body); r.StatusCode != status || !strings.Contains(got, text) {
			t.Errorf("%s %s: %d %.200q, want %d and %q", method, address, r.StatusCode, got, status, text)
		}
	}
	var id string
	t.Run("on", func(t *testing.T) {
		l := ownWith(t, Options{Folder: folder, DataFolder: data})
		id = strings.TrimPrefix(makesLink(t, l.URL), l.URL+"/s/")
		expect("GET", l.URL+"/s", "", 200, `"enabled":true`)
	})
	t.Run("off", func(t *testing.T) {
		l := ownWith(t, Options{Folder: editedBuild(t, "wrangler.jsonc", `"NEW_LINKS": true`, `"NEW_LINKS": false`), DataFolder: data})
		expect("GET", l.URL+"/s", "", 200, `"enabled":false`)
		expect("POST", l.URL+"/s", recording(t), 403, "no new short links")
		expect("POST", l.URL+"/rooms", "nodes 3\n", 201, "")
		knowsLink(t, l.URL+"/s/"+id)
	})
	cmd := exec.Command("node", "node_modules/wrangler/bin/wrangler.js", "kv", "key", "put", "link:1:removed:"+id, "1",
		"--namespace-id", "LINKS", "--local", "--persist-to", state)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "WRANGLER_SEND_METRICS=false", "CI=1")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("wrangler kv key put: %v\n%s", err, said)
	}
	l := ownWith(t, Options{Folder: folder, DataFolder: data})
	expect("POST", l.URL+"/s", recording(t), 410, "removed")
	for _, extension := range []string{"", ".png", ".svg", ".json"} {
		expect("GET", l.URL+"/s/"+id+extension, "", 410, "removed")
	}
	logs, _ := filepath.Glob(filepath.Join(data, "log*")) // of all three Workers
	var logged []byte
	for _, file := range logs {
		content, _ := os.ReadFile(file)
		logged = append(logged, content...)
	}
	for _, line := range []string{"short link created id=" + id, "short link refused status=403"} {
		if !strings.Contains(string(logged), line) {
			t.Errorf("the log has no %q:\n%s", line, logged)
		}
	}
}

// TestExtendedDeploys lets Wrangler bundle what it would upload. The bundle has the modules that run here, and every binding
// that the code uses.
func TestExtendedDeploys(t *testing.T) {
	tier.Extended.Require(t)
	_ = start(t) // or skip
	t.Parallel()
	out := t.TempDir()
	cmd := exec.Command("node", "node_modules/wrangler/bin/wrangler.js", "deploy", "--dry-run", "--outdir", out)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "WRANGLER_SEND_METRICS=false", "CI=1")
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("wrangler deploy --dry-run: %v\n%s", err, said)
	}
	for _, binding := range []string{"env.ROOMS (Room)", "env.LINKS ", "env.LINK_LIMIT ", "env.ROOM_LIMIT ", "env.SOCKET_LIMIT ", "env.WORK_LIMIT ", "env.LOG_LIMIT ", "env.NEW_LINKS ", "env.ASSETS ", "env.SITE_URL ", "env.ORIGINS "} {
		if !strings.Contains(string(said), binding) {
			t.Errorf("there is no %s in\n%s", binding, said)
		}
	}
	for _, name := range []string{"room.wasm", "app.wasm", "index.html", "embed.html"} {
		if found, err := filepath.Glob(filepath.Join(out, "*-"+name)); err != nil || len(found) != 1 {
			t.Errorf("%s would be uploaded as %q (%v)", name, found, err)
		}
	}
}

// A short link stands for a run that would take gigabytes. The Worker answers each request for it, or refuses it.
func TestExtendedLargeRunEndsNoWorker(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	from := []string{"CF-Connecting-IP", string(newcomer())}
	var made struct{ URL string }
	r, body := ask(t, "POST", l.URL+"/s", scripttest.LinkWithCopies(t), from...)
	if err := json.Unmarshal([]byte(body), &made); r.StatusCode != http.StatusCreated || err != nil {
		t.Fatalf("POST /s: %d %s (%v)", r.StatusCode, body, err)
	}
	for suffix, want := range map[string]int{"": http.StatusOK, ".svg": http.StatusOK, ".wide-light-en.svg": http.StatusOK, ".html": http.StatusUnprocessableEntity} {
		if r, body := ask(t, "GET", made.URL+suffix, "", from...); r.StatusCode != want {
			t.Errorf("GET /s/ID%s: %d %.200s", suffix, r.StatusCode, body)
		}
	}
}
