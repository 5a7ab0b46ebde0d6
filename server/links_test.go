package server

import (
	"encoding/json"
	"html"
	"image/png"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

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
	short, err := o.openLinks(pages, slog.New(slog.DiscardHandler))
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

// crashLink returns the link of a short run.
func crashLink(t *testing.T) string {
	t.Helper()
	script, err := scenario.Parse("title A crash\nnodes 3\nseed 7\nat 300ms crash n1\n")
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
	for path, want := range map[string]string{"/embed?s=raft-figure-8": parts, "/s/raft-figure-8.html": parts, "/s/raft-figure-8.svg?width=320": ">Logs<"} {
		if _, body := fetch(t, "GET", s.URL+path, ""); !strings.Contains(body, want) {
			t.Errorf("%s has no %s", path, want)
		}
	}
	if _, body := fetch(t, "GET", s.URL+"/s/raft-figure-8.svg?width=320&view=ring", ""); strings.Contains(body, ">Logs<") {
		t.Error("the picture has logs that the author did not want")
	}
}
