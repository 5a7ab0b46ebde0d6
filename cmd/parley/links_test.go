package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/server/site"
	"parley/server/site/dist"
)

// needSite skips the test if the site has not been built.
func needSite(t *testing.T) {
	t.Helper()
	if _, err := dist.Site(); errors.Is(err, site.ErrNotBuilt) {
		tier.Basic.Missing(t, err)
	}
}

// serve runs parley serve until the test ends, and returns its URL.
func serve(t *testing.T, flags ...string) string {
	t.Helper()
	needSite(t)
	printed, stdout := io.Pipe()
	status := make(chan int, 1)
	go func() {
		status <- runCommandLine(t.Context(), append([]string{"serve", "-addr", "127.0.0.1:0"}, flags...), nil, stdout, io.Discard)
		stdout.Close()
	}()
	t.Cleanup(func() {
		if got := <-status; got != statusOK {
			t.Errorf("parley serve exited with status %d", got)
		}
	})
	first, _ := bufio.NewReader(printed).ReadString('\n')
	go io.Copy(io.Discard, printed)
	url := regexp.MustCompile(`http://[^/]+`).FindString(first)
	if url == "" {
		t.Fatalf("parley serve printed %q", first)
	}
	return url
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

// TestReplayOfAShortLink replays what a short link stands for.
func TestReplayOfAShortLink(t *testing.T) {
	origin := serve(t, "-data", t.TempDir())
	_, body := fetch(t, "POST", origin+"/s", shortRunLink(t))
	var made struct{ URL string }
	if err := json.Unmarshal([]byte(body), &made); err != nil || made.URL == "" {
		t.Fatalf("%v: %s", err, body)
	}
	if r := parley("", "replay", made.URL+"?t=10ms"); r.status != 0 || !strings.HasPrefix(r.stdout, "the run is the same") {
		t.Errorf("parley replay %s: %+v", made.URL, r)
	}
	if r := parley("", "replay", origin+"/s/aaaaaaaaaa"); r.status != statusUsage || !strings.Contains(r.stderr, "look up the short link") {
		t.Errorf("parley replay of a link that is not there: %+v", r)
	}
}

// TestWholePage asks for a page that needs no server. Like an exported one, it has no link to this computer.
func TestWholePage(t *testing.T) {
	origin := serve(t)
	r, page := fetch(t, "GET", origin+"/s/raft-leader-crash.html?t=m3&mode=play", "")
	if r.StatusCode != 200 || r.Header.Get("Content-Disposition") != `attachment; filename=raft-leader-crash.html` {
		t.Errorf("%d, %v", r.StatusCode, r.Header)
	}
	if want := parley("", "export", "-format", "html", "/s/raft-leader-crash?t=m3&mode=play").stdout; page != want {
		t.Errorf("the page has %d bytes, and parley export makes %d", len(page), len(want))
	}
	for path, says := range map[string]string{"?t=m99": "markers m1 to m8", "?view=cinema": "The view must be one or more of"} {
		if r, body := fetch(t, "GET", origin+"/s/raft-leader-crash.html"+path, ""); r.StatusCode/100 != 4 || !strings.Contains(body, says) {
			t.Errorf("%s: %d, %.200s", path, r.StatusCode, body)
		}
	}
}

func TestASavedPageIsNamedAfterItsTitle(t *testing.T) {
	origin := serve(t, "-data", t.TempDir())
	for titleLine, name := range map[string]string{"title Two leaders?\n": "two-leaders", "title 两个领导者\n": "两个领导者", "": ""} {
		link := parley(titleLine+"nodes 3\nfor 10ms\n", "run", "-format", "link", "-").stdout
		_, body := fetch(t, "POST", origin+"/s", link)
		var made struct{ ID string }
		if err := json.Unmarshal([]byte(body), &made); err != nil || made.ID == "" {
			t.Fatalf("%v: %s", err, body)
		}

		want := cmp.Or(name, made.ID) + ".html"
		r, page := fetch(t, "GET", origin+"/s/"+made.ID+".html", "")
		_, params, _ := mime.ParseMediaType(r.Header.Get("Content-Disposition"))
		if params["filename"] != want || !strings.Contains(page, "href='"+want+"'") {
			t.Errorf("the file is named %q, and it or its HTML for an article differs from %q", params["filename"], want)
		}
		if strings.Contains(page, origin) {
			t.Errorf("%s refers to %s", want, origin)
		}
	}
}

// The command draws the same picture as the server. So an author who stores a picture beside an article has the one
// that the figure would fetch.
func TestOnePoster(t *testing.T) {
	origin := serve(t)
	for _, name := range []string{"raft-leader-crash", "synod-duelling"} {
		for _, query := range []string{"", "t=m2&view=ring", "t=e40&view=logs&theme=dark", "t=0.31s&view=timeline"} {
			args := []string{"export"}
			for pair := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '&' }) {
				args = append(args, "-"+pair)
			}
			_, want := fetch(t, "GET", origin+"/s/"+name+".svg?"+query, "")
			if got := parley("", append(args, "#s="+name)...); got.status != 0 || got.stdout != want {
				t.Errorf("%q of %s: %d bytes, %s; the server draws %d bytes", args, name, len(got.stdout), got.stderr, len(want))
			}
		}
	}
}

func TestExportDrawsWhatAnyNodeKnows(t *testing.T) {
	const link = "#s=raft-leader-crash"
	for _, flag := range []string{"-format=svg", "-width=500", "-format=png"} {
		draw := func(args ...string) string {
			r := parley("", append([]string{"export", "-t=150ms", flag}, args...)...)
			if r.status != 0 {
				t.Fatalf("%s %q: %s", flag, args, r.stderr)
			}
			return r.stdout
		}
		third := draw("-view=node3", link)
		if third == draw("-view=node2", link) {
			t.Errorf("%s: N2 and N3 have the same picture", flag)
		}
		if third != draw(link+"&view=node3") {
			t.Errorf("%s: the link and the flag select different pictures", flag)
		}
	}
}
