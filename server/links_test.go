package server

import (
	"encoding/json"
	"html"
	"image/png"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/server/site"
	"parley/server/site/dist"
)

// linkServer is what the server answers, with its links in a folder.
func linkServer(t *testing.T, dir string) *httptest.Server {
	t.Helper()
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	o := defaults()
	o.DataDir, o.ReadSiteFile = dir, pages.ReadFile
	short, _, err := o.openLinks(pages, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(site.Handler(pages, short))
	t.Cleanup(s.Close)
	return s
}

func defaults() *Config {
	o := DefaultConfig()
	return &o
}

// fetch asks the server, and returns the response with its body.
func fetch(t *testing.T, method, url, body string) (*http.Response, string) {
	t.Helper()
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return r, string(b)
}

// fetchPatiently is like fetch, but retries when a busy server says to. On a loaded machine, a few pictures use up
// a client's share of the server's time.
func fetchPatiently(t *testing.T, method, url, body string) (*http.Response, string) {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; {
		r, got := fetch(t, method, url, body)
		wait, err := time.ParseDuration(r.Header.Get("Retry-After") + "s")
		if r.StatusCode != http.StatusServiceUnavailable || err != nil || time.Now().After(deadline) {
			return r, got
		}
		time.Sleep(wait)
	}
}

// crashLink returns the link of a short run.
func crashLink(t *testing.T) string {
	t.Helper()
	script, err := scenario.ParseCanonical("title A crash\nnodes 3\nseed 7\nat 300ms crash n1\n")
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	recording, err := rerun.Record(script, config, consensus.Second, 0)
	if err != nil {
		t.Fatal(err)
	}
	code, err := recording.Link()
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// TestShortLinks makes a short link of a real run, and finds all of it again after the
// server was stopped and another one started on the same folder.
func TestShortLinks(t *testing.T) {
	code := crashLink(t)
	dir := t.TempDir()
	var id string
	t.Run("before", func(t *testing.T) {
		s := linkServer(t, dir)
		r, body := fetch(t, "POST", s.URL+"/s", code)
		var link struct{ ID, URL string }
		if err := json.Unmarshal([]byte(body), &link); err != nil || r.StatusCode != 201 || link.URL != s.URL+"/s/"+link.ID {
			t.Fatalf("POST /s: %d %s", r.StatusCode, body)
		}
		id = link.ID
	})
	t.Run("after", func(t *testing.T) {
		s := linkServer(t, dir)
		for path, want := range map[string]string{
			"/s/" + id:                           "<title>A crash – Parley</title>",
			"/s/" + id + ".json":                 `"link":"` + code + `"`,
			"/s/" + id + ".svg?t=0.5s":           "<svg",
			"/embed?s=" + id:                     `content="` + code + `"`,
			"/embed":                             `id="app"`,
			"/oembed?url=" + s.URL + "/s/" + id:  `"title":"A crash"`,
			"/s/raft-leader-crash":               "The leader crashes",
			"/s/raft-leader-crash.svg?view=logs": "<svg",
			"/poster.svg":                        "<svg",
			"/embed.js":                          "parley-play",
			"/example.html":                      "parley-play",
		} {
			if r, body := fetch(t, "GET", s.URL+path, ""); r.StatusCode != 200 || !strings.Contains(body, want) || r.Header.Get("Content-Security-Policy") == "" {
				t.Errorf("GET %s: %d %.300s, want %s", path, r.StatusCode, body, want)
			}
		}
		for path, want := range map[string]int{"/s/AAAAAAAAAAA": 404, "/s/" + id + ".svg?t=m1": 400, "/s/" + id + ".gif": 404, "/oembed?format=xml": 501} {
			if r, body := fetch(t, "GET", s.URL+path, ""); r.StatusCode != want {
				t.Errorf("GET %s: %d %.300s, want %d", path, r.StatusCode, body, want)
			}
		}
	})
	t.Run("without -data", func(t *testing.T) {
		s := linkServer(t, "")
		if r, body := fetch(t, "POST", s.URL+"/s", code); r.StatusCode != 503 || !strings.Contains(body, "-data") {
			t.Errorf("POST /s: %d %s", r.StatusCode, body)
		}
		if r, _ := fetch(t, "GET", s.URL+"/s/raft-leader-crash", ""); r.StatusCode != 200 {
			t.Errorf("a scenario that comes with Parley: %d", r.StatusCode)
		}
	})
	t.Run("limited", func(t *testing.T) {
		s := linkServer(t, t.TempDir())
		for n := range 100 {
			if r, _ := fetch(t, "POST", s.URL+"/s", code); r.StatusCode == http.StatusTooManyRequests {
				if n < 2*30 {
					t.Errorf("a class behind one address gets %d links, want two for each of 30 students", n)
				}
				return
			}
		}
		t.Error("one client can create 100 links in a row")
	})
}

// TestAnOperatorControlsLinks follows docs/hosting.md with the real program: it removes a link, restores a backup, and
// switches new links off.
func TestAnOperatorControlsLinks(t *testing.T) {
	p := startProgram(t, "-metrics", "/figures")
	p.signals = []os.Signal{syscall.SIGTERM}
	expect := func(method, path, body string, status int, text string) string {
		t.Helper()
		r, got := fetchPatiently(t, method, "http://"+p.address+path, body)
		if r.StatusCode != status || !strings.Contains(got, text) {
			t.Fatalf("%s %s: %d %.200q, want %d and %q", method, path, r.StatusCode, got, status, text)
		}
		if cache := r.Header.Get("Cache-Control"); !regexp.MustCompile(`^(no-store|no-cache|public, max-age=(3600|86400))$`).MatchString(cache) {
			t.Errorf("%s may be cached for more than a day: %q", path, cache)
		}
		return got
	}
	create := func(link string) string {
		var made struct{ ID string }
		if err := json.Unmarshal([]byte(expect("POST", "/s", link, 201, "")), &made); err != nil {
			t.Fatal(err)
		}
		return made.ID
	}
	expectAllForms := func(id string, status int) {
		t.Helper()
		for _, form := range []string{"/s/ID.png", "/s/ID.svg", "/s/ID.wide-dark-en.svg", "/s/ID", "/s/ID.json", "/s/ID.html", "/embed?s=ID", "/oembed?url=http://" + p.address + "/s/ID"} {
			expect("GET", strings.Replace(form, "ID", id, 1), "", status, "")
		}
	}
	other, err := os.ReadFile("../cmd/parley/testdata/short.link")
	if err != nil {
		t.Fatal(err)
	}
	expect("GET", "/s", "", 200, `"enabled":true`)
	bad, good := create(crashLink(t)), create(string(other))
	expectAllForms(bad, 200)
	expect("GET", "/figures", "", 200, "parley_link_bytes 8192\n")
	backup := t.TempDir()
	if err := os.CopyFS(backup, os.DirFS(p.dir)); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(filepath.Join(p.dir, "removed", bad), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	expectAllForms(bad, 410)
	expect("POST", "/s", crashLink(t), 410, "removed")
	expect("GET", "/figures", "", 200, "parley_link_bytes 4096\n")
	if files, _ := os.ReadDir(filepath.Join(p.dir, "links")); len(files) != 1 {
		t.Errorf("the files of links are %v", files)
	}
	expect("POST", "/s", "x\nlevel=ERROR msg=forged", 422, "")

	if err := os.CopyFS(filepath.Join(backup, "removed"), os.DirFS(filepath.Join(p.dir, "removed"))); err != nil {
		t.Fatal(err)
	}
	p.dir, p.flags = backup, []string{"-link-space", "0"}
	p.restart(t)
	expectAllForms(bad, 410)
	expectAllForms(good, 200)
	expect("GET", "/s", "", 200, `"enabled":false`)
	expect("POST", "/s", string(other), 403, "no new short links")
	expect("POST", "/rooms", "nodes 3\n", 201, "")

	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait() // the log is complete only then
	log := p.stderr.String()
	for _, line := range []string{`created" id=` + bad + " client=127.0.0.1", `refused" status=410`, `refused" status=403`} {
		if !strings.Contains(log, line) || strings.Contains(log, "forged") {
			t.Errorf("want %s, and no text of a visitor, in the log:\n%s", line, log)
		}
	}
}

func TestRefusalsHideNoCreationInTheLog(t *testing.T) {
	var logged strings.Builder
	logLink := newLinkLog(NewLog(&logged, "text", slog.LevelInfo))
	for range 5000 {
		logLink("192.0.2.1", "", 429)
	}
	logLink("192.0.2.2", "AAAAAAAAAAA", 201)
	if n := strings.Count(logged.String(), "refused"); n < 60 || n > 100 || !strings.Contains(logged.String(), "id=AAAAAAAAAAA") {
		t.Errorf("the log has %d refusals, and ends with %q", n, logged.String()[max(0, logged.Len()-100):])
	}
}

// TestPicturesAreCompressed asks as a browser does.
func TestPicturesAreCompressed(t *testing.T) {
	s := linkServer(t, "")
	for _, path := range []string{"/s/raft-leader-crash.svg", "/s/raft-leader-crash", "/embed?s=raft-leader-crash"} {
		if r, body := fetch(t, "GET", s.URL+path, ""); !r.Uncompressed || len(body) < 1000 {
			t.Errorf("%s: %d bytes, compressed: %t", path, len(body), r.Uncompressed)
		}
	}
}

// TestCard fetches the preview picture as a chat does: from the address in the page's metadata.
func TestCard(t *testing.T) {
	s := linkServer(t, t.TempDir())
	_, kept := fetch(t, "POST", s.URL+"/s", crashLink(t))
	var short struct{ URL string }
	if err := json.Unmarshal([]byte(kept), &short); err != nil {
		t.Fatal(err)
	}
	for _, address := range []string{s.URL + "/s/raft-leader-crash?t=m3", s.URL + "/s/synod-duelling?lang=zh&view=logs", short.URL} {
		_, page := fetch(t, "GET", address, "")
		_, rest, _ := strings.Cut(page, `<meta property="og:image" content="`)
		picture, _, _ := strings.Cut(rest, `"`)
		r, body := fetch(t, "GET", html.UnescapeString(picture), "")
		size, err := png.DecodeConfig(strings.NewReader(body))
		if err != nil || size.Width != 1200 || size.Height != 630 || r.Header.Get("Content-Type") != "image/png" {
			t.Errorf("%s: %s is %v, %v, %s", address, picture, size, err, r.Header.Get("Content-Type"))
		}
		if chinese := strings.Contains(page, `<meta property="og:title" content="提案者对决"`); chinese != strings.Contains(address, "lang=zh") {
			t.Errorf("%s has not the title in its language", address)
		}
		if !strings.Contains(page, `content="image/png"`) || !strings.Contains(page, `<meta property="og:image:width" content="1200">`) {
			t.Errorf("%s does not say what its picture is", address)
		}
	}
}

// TestFiguresOfScenariosAboutLogs checks that a scenario whose captions are mostly about logs shows them in every form of a
// figure, unless the address names other parts.
func TestFiguresOfScenariosAboutLogs(t *testing.T) {
	aboutLogs := regexp.MustCompile(`(?m) mark .*\b(logs?|entry|entries|slots?)\b`)
	for _, e := range library.All() {
		_, script, _ := library.Find(e.Name)
		if 2*len(aboutLogs.FindAllString(script, -1)) > strings.Count(script, " mark ") && !strings.Contains(library.DefaultView(e.Name), "logs") {
			t.Errorf(`most captions of %s are about logs: add "ring,logs" to its line in content/scenarios/INDEX`, e.Name)
		}
	}
	s := linkServer(t, "")
	const parts = `name="parley-look" content="view=ring%2Clogs"`
	for path, want := range map[string]string{"/embed?s=raft-figure-8": parts, "/s/raft-figure-8.html": parts, "/s/raft-figure-8.svg?width=640": ">Logs<"} {
		if _, body := fetch(t, "GET", s.URL+path, ""); !strings.Contains(body, want) {
			t.Errorf("%s has no %s", path, want)
		}
	}
	if _, body := fetch(t, "GET", s.URL+"/s/raft-figure-8.svg?width=640&view=ring", ""); strings.Contains(body, ">Logs<") {
		t.Error("the picture has logs that the author did not want")
	}
}
