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
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/content/scenarios"
	"parley/server/site"
)

// linkServer is what the server answers, with its links in a folder.
func linkServer(t *testing.T, dir string, o *Config) *httptest.Server {
	t.Helper()
	pages, err := site.Embedded()
	if err != nil {
		t.Skip(err)
	}
	o.DataDir = dir
	short, err := o.openLinks(pages, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(site.Handler(pages, short))
	t.Cleanup(s.Close)
	return s
}

func defaults() *Config {
	var o Config
	newServeFlags(&o)
	return &o
}

// fetch asks the server, and returns the answer with its body.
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

// TestShortLinks makes a short link of a real run, and finds all of it again after the
// server was stopped and another one started on the same folder.
func TestShortLinks(t *testing.T) {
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
	dir := t.TempDir()
	var id string
	t.Run("before", func(t *testing.T) {
		s := linkServer(t, dir, defaults())
		r, body := fetch(t, "POST", s.URL+"/s", code)
		var link struct{ ID, URL string }
		if err := json.Unmarshal([]byte(body), &link); err != nil || r.StatusCode != 201 || link.URL != s.URL+"/s/"+link.ID {
			t.Fatalf("POST /s: %d %s", r.StatusCode, body)
		}
		id = link.ID
	})
	t.Run("after", func(t *testing.T) {
		s := linkServer(t, dir, defaults())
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
	t.Run("without a folder", func(t *testing.T) {
		s := linkServer(t, "", defaults())
		if r, body := fetch(t, "POST", s.URL+"/s", code); r.StatusCode != 503 || !strings.Contains(body, "-data") {
			t.Errorf("POST /s: %d %s", r.StatusCode, body)
		}
		if r, _ := fetch(t, "GET", s.URL+"/s/raft-leader-crash", ""); r.StatusCode != 200 {
			t.Errorf("a scenario that comes with Parley: %d", r.StatusCode)
		}
	})
	t.Run("limited", func(t *testing.T) {
		o := defaults()
		o.newLinkLimit.Burst = 1
		s := linkServer(t, t.TempDir(), o)
		for _, want := range []int{201, 429} {
			if r, body := fetch(t, "POST", s.URL+"/s", code); r.StatusCode != want {
				t.Errorf("POST /s: %d %s, want %d", r.StatusCode, body, want)
			}
		}
	})
}

// TestLinkFlags gives the flags of short links values that make no sense.
func TestLinkFlags(t *testing.T) {
	for _, c := range []struct{ flag, says string }{
		{"-url=parley.example", "is not the beginning of an address"},
		{"-url=https://parley.example/", "is not the beginning of an address"},
		{"-url=ftp://parley.example", "is not the beginning of an address"},
		{"-link-space=0", "-link-space: it is a number from 1"},
	} {
		if r := parley("", "serve", c.flag); r.status != statusUsage || !strings.Contains(r.stderr, c.says) {
			t.Errorf("%s: %+v, want %q", c.flag, r, c.says)
		}
	}
	for _, url := range []string{"https://parley.example", "http://localhost:8080"} {
		if err := checkOrigin(url); err != nil {
			t.Errorf("-url %s: %v", url, err)
		}
	}
}

// TestReplayOfAShortLink replays what a short link stands for.
func TestReplayOfAShortLink(t *testing.T) {
	s := linkServer(t, t.TempDir(), defaults())
	_, body := fetch(t, "POST", s.URL+"/s", shortRunLink(t))
	var made struct{ URL string }
	if err := json.Unmarshal([]byte(body), &made); err != nil || made.URL == "" {
		t.Fatalf("%v: %s", err, body)
	}
	if r := parley("", "replay", made.URL+"?t=10ms"); r.status != 0 || !strings.HasPrefix(r.stdout, "the run is the same") {
		t.Errorf("parley replay %s: %+v", made.URL, r)
	}
	if r := parley("", "replay", s.URL+"/s/aaaaaaaaaa"); r.status != statusUsage || !strings.Contains(r.stderr, "look up the short link") {
		t.Errorf("parley replay of a link that is not there: %+v", r)
	}
}

// TestPicturesAreCompressed asks as a browser does.
func TestPicturesAreCompressed(t *testing.T) {
	s := linkServer(t, "", defaults())
	for _, path := range []string{"/s/raft-leader-crash.svg", "/s/raft-leader-crash", "/embed?s=raft-leader-crash"} {
		if r, body := fetch(t, "GET", s.URL+path, ""); !r.Uncompressed || len(body) < 1000 {
			t.Errorf("%s: %d bytes, compressed: %t", path, len(body), r.Uncompressed)
		}
	}
}

// TestCard fetches the preview picture as a chat does: from the address in the page's metadata.
func TestCard(t *testing.T) {
	s := linkServer(t, t.TempDir(), defaults())
	_, kept := fetch(t, "POST", s.URL+"/s", parley("", "run", "-script", "testdata/short.txt", "-format", "link").stdout)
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
	for _, e := range scenarios.All() {
		_, script, _ := scenarios.Find(e.Name)
		if 2*len(aboutLogs.FindAllString(script, -1)) > strings.Count(script, " mark ") && !strings.Contains(scenarios.DefaultView(e.Name), "logs") {
			t.Errorf("a figure of %s does not show the logs", e.Name)
		}
	}
	s := linkServer(t, "", defaults())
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

// TestWholePage asks for a page that needs no server.
func TestWholePage(t *testing.T) {
	s := linkServer(t, "", defaults())
	r, page := fetch(t, "GET", s.URL+"/s/raft-leader-crash.html?t=m3&mode=play", "")
	if r.StatusCode != 200 || r.Header.Get("Content-Disposition") != `attachment; filename="raft-leader-crash.html"` {
		t.Errorf("%d, %v", r.StatusCode, r.Header)
	}
	if want := parley("", "export", "-format", "html", "-site", s.URL, "/s/raft-leader-crash?t=m3&mode=play").stdout; page != want {
		t.Errorf("the page has %d bytes, and parley export makes %d", len(page), len(want))
	}
	for path, says := range map[string]string{"?t=m99": "markers m1 to m8", "?view=cinema": "The view is one or more of"} {
		if r, body := fetch(t, "GET", s.URL+"/s/raft-leader-crash.html"+path, ""); r.StatusCode/100 != 4 || !strings.Contains(body, says) {
			t.Errorf("%s: %d, %.200s", path, r.StatusCode, body)
		}
	}
}
