package links

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"parley/server/internal/client"
)

// TestKeepAndShow makes a link and fetches each of its forms.
func TestKeepAndShow(t *testing.T) {
	h := mounted(t, testConfig())
	id := keepRun(t, h, "run one")
	if again := keepRun(t, h, "  run one\n"); again != id || len(id) != idLengthMin {
		t.Errorf("the same recording has the links %s and %s", id, again)
	}
	if other := keepRun(t, h, "run two"); other == id {
		t.Error("two recordings have one link")
	}
	for _, c := range []struct{ path, mime, caching, body string }{
		{"/s/" + id, "text/html; charset=utf-8", "no-cache", "<title>one – Parley</title>"},
		{"/s/" + id + ".", "text/html; charset=utf-8", "no-cache", "<title>one – Parley</title>"},
		{"/s/" + id + ").", "text/html; charset=utf-8", "no-cache", "<title>one – Parley</title>"},
		{"/s/" + id + ".json", "application/json", "public, max-age=86400", `{"title":"one"}`},
		{"/s/" + id + ".svg", "image/svg+xml", "public, max-age=86400", "<svg></svg>"},
		{"/s/" + id + ".svg?t=1.5s&view=timeline&x=y", "image/svg+xml", "public, max-age=86400", "<svg>1.5stimeline</svg>"},
		{"/embed?s=" + id, "text/html; charset=utf-8", "no-cache", `<meta name="parley-recording" content="xone">`},
		{"/s/a-story", "text/html; charset=utf-8", "no-cache", `<meta name="parley-recording" content="s=a-story">`},
		{"/s/a-story.svg?t=e4", "image/svg+xml", "public, max-age=86400", "<svg>e4</svg>"},
		{"/s/a-story.json", "application/json", "no-cache", "{}"},
		{"/embed?lesson=leader-crash/3", "text/html; charset=utf-8", "no-cache", `href="learn/leader-crash/3"`},
		{"/embed?lesson=%22%3E", "text/html; charset=utf-8", "no-cache", testEmbed},
		{"/embed?s=a-story", "text/html; charset=utf-8", "no-cache", `src="s/a-story.svg"`},
		{"/oembed?url=https://parley.example/%23s=a-story", "application/json", "public, max-age=3600", "/s/a-story.svg"},
		{"/oembed?url=https://parley.example/s/a-story", "application/json", "public, max-age=3600", "embed?s=a-story"},
		{"/oembed?url=https://parley.example/%23s=a-story", "application/json", "public, max-age=3600", "embed#s=a-story"},
		{"/oembed?url=https://parley.example%23s=a-story", "application/json", "public, max-age=3600", "/embed#s=a-story"},
		{"/embed?lang=" + strings.Repeat("x", wordBytesMax) + "&view=ring" + strings.Repeat(",ring", viewBytesMax/5), "text/html; charset=utf-8", "no-cache", testEmbed},
		{"/embed", "text/html; charset=utf-8", "no-cache", testEmbed},
		{"/poster.svg", "image/svg+xml", "public, max-age=86400", "<svg>plain</svg>"},
	} {
		r, body := ask(h, "GET", c.path, "")
		if r.StatusCode != 200 || !strings.Contains(body, c.body) {
			t.Errorf("GET %s: %d %s, want %s", c.path, r.StatusCode, body, c.body)
		}
		if got := r.Header.Get("Content-Type"); got != c.mime {
			t.Errorf("GET %s: Content-Type %q", c.path, got)
		}
		if got := r.Header.Get("Cache-Control"); got != c.caching {
			t.Errorf("GET %s: Cache-Control %q", c.path, got)
		}
		tag := r.Header.Get("ETag")
		if r, body := ask(h, "GET", c.path, "", "If-None-Match", `"x", W/`+tag); tag == "" || r.StatusCode != 304 || body != "" {
			t.Errorf("GET %s again: %d %q, want 304", c.path, r.StatusCode, body)
		}
		if r, body := ask(h, "HEAD", c.path, ""); r.StatusCode != 200 || body != "" || r.Header.Get("ETag") != tag {
			t.Errorf("HEAD %s: %d %q", c.path, r.StatusCode, body)
		}
	}
}

// Each refusal has its own message and status.
func TestRefusals(t *testing.T) {
	c := testConfig()
	h := mounted(t, c)
	id := keepRun(t, h, "run one")
	none := c
	none.Store = nil
	full := c
	full.Store = &memory{fail: ErrFull}
	broken := c
	broken.Store = &memory{fail: errors.New("the disk is gone")}
	mixed := c
	mixed.Store = &memory{kept: map[string]string{id: "xtwo"}}
	old := c
	old.Read = func(string) (Run, error) { return Run{}, errors.New("it is of a later version") }
	told := 0
	broken.OnError = func(err error) {
		if told++; !strings.Contains(err.Error(), "the disk is gone") {
			t.Errorf("the operator is told %q", err)
		}
	}
	seen := map[string]string{}
	for _, d := range []struct {
		config             *Config
		method, path, body string
		status             int
		says               string
	}{
		{&c, "PUT", "/s", "", 405, "POST a"},
		{&c, "POST", "/s/" + id, "run one", 405, "accepts only GET and HEAD"},
		{&c, "POST", "/s", "", 400, "The request contains no recording"},
		{&c, "POST", "/s", " \n", 400, "The request contains no recording"},
		{&c, "POST", "/s", "run \xff", 400, "must be UTF-8"},
		{&c, "POST", "/s", "walk", 422, `This is not a recording: it does not begin with "run".`},
		{&c, "POST", "/s", "run " + strings.Repeat("x", RecordingBytesMax), 413, "Save this one as a file"},
		{&c, "POST", "/s", strings.Repeat("w", RecordingBytesMax), 422, `This is not a recording: it does not begin with "run".`}, // not too large
		{&none, "POST", "/s", "run one", 503, "started without -data"},
		{&full, "POST", "/s", "run one", 507, "no space for more short links"},
		{&broken, "POST", "/s", "run one", 500, "failed to store the link"},
		{&c, "GET", "/s/short", "", 404, "It may have been truncated"},
		{&c, "GET", "/s/" + id + "x", "", 404, "does not exist here. If it is new, try again"},
		{&c, "GET", "/s/" + strings.Repeat("x", 44), "", 404, "It may have been truncated"},
		{&c, "GET", "/s/AAAAAAAAAA%2F", "", 404, "It may have been truncated"},
		{&none, "GET", "/s/" + id, "", 404, "disabled on this server."},
		{&broken, "GET", "/s/" + id, "", 500, "failed to look up the link"},
		{&mixed, "GET", "/s/" + id, "", 500, "is corrupt, so it cannot be shown"},
		{&old, "GET", "/embed?s=short", "", 404, "It may have been truncated"},
		{&old, "GET", "/s/" + id, "", 422, "cannot read this link's recording: it is of a later version"},
		{&c, "GET", "/s/" + strings.Repeat("x", idLengthMax), "", 404, "does not exist here. If it is new, try again"},
		{&c, "GET", "/s/" + id + "x.html", "", 404, "does not exist here. If it is new, try again"},
		{&c, "GET", "/s/" + keepRun(t, h, "run of old") + ".html", "", 422, "recorded with a different version of the algorithm"},
		{&c, "GET", "/s/" + id + ".html?name=../x", "", 400, "name must have up to 80 letters"},
		{&c, "GET", "/embed?lang=" + strings.Repeat("x", wordBytesMax+1), "", 400, "A moment must look like"},
		{&c, "GET", "/embed?view=ring" + strings.Repeat(",ring", viewBytesMax/5+1), "", 400, "The view must be one or more of: ring, logs"},
		{&c, "GET", "/oembed?url=https://parley.example/%23run%2520one", "", 404, "no run to embed"},
		{&c, "GET", "/s/" + id + ".gif", "", 404, "available only as a page, .svg, .png, .json or .html"},
		{&c, "GET", "/s/" + id + ".svg?view=cinema", "", 400, "The view must be one or more of: ring, logs"},
		{&c, "GET", "/s/" + id + ".svg?mode=edit", "", 400, "The mode must be one of"},
		{&c, "GET", "/s/" + id + ".svg?theme=pink", "", 400, "The theme must be one of: light, dark"},
		{&c, "GET", "/s/" + id + ".svg?t=<b>", "", 400, "A moment must look like"},
		{&c, "GET", "/s/" + id + ".svg?t=m9", "", 400, "There is no picture of this run: the run has no marker 9."},
		{&c, "GET", "/s/" + id + ".svg?t=e9", "", 422, "There is no picture of this run: it breaks the painter."},
		{&c, "GET", "/embed?mode=rule", "", 400, "The mode must be one of"},
		{&c, "GET", "/oembed?format=xml&url=x", "", 501, "supports only JSON"},
		{&c, "GET", "/oembed", "", 400, "needs the URL to embed"},
		{&c, "GET", "/oembed?maxwidth=huge&url=x", "", 400, "maxwidth must be a number of pixels"},
		{&c, "GET", "/oembed?maxheight=3&url=x", "", 400, "maxheight must be a number of pixels"},
		{&c, "GET", "/oembed?url=https://elsewhere.example/s/" + id, "", 404, "is not on this site"},
		{&c, "GET", "/oembed?url=https://parley.example/s/AAAAAAAAAAA", "", 404, "does not exist here. If it is new, try again"},
		{&c, "GET", "/oembed?url=https://parley.example/", "", 404, "no run to embed"},
		{&c, "GET", "/oembed?url=https://parley.example/%23walk", "", 404, "does not contain a recording"},
		{&c, "PUT", "/oembed", "", 405, "accepts only GET and HEAD"},
	} {
		r, body := ask(mounted(t, *d.config), d.method, d.path, d.body)
		var said struct{ Error string }
		err := json.Unmarshal([]byte(body), &said)
		if r.StatusCode != d.status || err != nil || !strings.Contains(said.Error, d.says) || !strings.HasSuffix(said.Error, ".") {
			t.Errorf("%s %s: %d %s, want %d and %q", d.method, d.path, r.StatusCode, body, d.status, d.says)
		}
		if before, ok := seen[said.Error]; ok && before != d.says {
			t.Errorf("%q is said of %q and of %q", said.Error, before, d.says)
		}
		seen[said.Error] = d.says
		if r.Header.Get("Cache-Control") != "no-store" {
			t.Errorf("%s %s: Cache-Control %q", d.method, d.path, r.Header.Get("Cache-Control"))
		}
		page, body := ask(mounted(t, *d.config), d.method, d.path, d.body, "Accept", "text/html,*/*")
		if page.StatusCode != d.status || !strings.HasPrefix(body, "<!doctype html>") {
			t.Errorf("%s %s for people: %d %s", d.method, d.path, page.StatusCode, body)
		}
	}
	if told != 4 {
		t.Errorf("the operator was told %d times that a disk is gone, not at each of 4 requests", told)
	}
}

func TestAWrongLookIsRefusedInTheLanguageOfTheClient(t *testing.T) {
	_, body := ask(mounted(t, testConfig()), "GET", "/embed?theme=pink", "", "Accept", "text/html", "Accept-Language", "zh")
	if !strings.Contains(body, "只能是以下之一") {
		t.Errorf("the page is %s", body)
	}
}

// TestForeignPages shows that a page elsewhere cannot make links in a client's name.
func TestForeignPages(t *testing.T) {
	h := mounted(t, testConfig())
	for header, status := range map[string]int{"cross-site": 403, "same-site": 403, "same-origin": 201, "none": 201} {
		if r, body := ask(h, "POST", "/s", "run one", "Sec-Fetch-Site", header); r.StatusCode != status {
			t.Errorf("Sec-Fetch-Site %s: %d %s, want %d", header, r.StatusCode, body, status)
		}
	}
	if r, _ := ask(h, "POST", "/s", "run one", "Origin", "https://elsewhere.example"); r.StatusCode != 403 {
		t.Errorf("from elsewhere: %d", r.StatusCode)
	}
}

// TestLimit checks how many links a client may make, and that others do not notice.
func TestLimit(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	c := testConfig()
	limit := &client.Limit{Burst: 3, Every: 10 * time.Second, Now: func() time.Time { return now }}
	c.CreateLimit = limit
	c.ClientOf = client.ByForwardedFor
	h := mounted(t, c)
	n := 0
	post := func(client string) *http.Response {
		n++
		r, body := ask(h, "POST", "/s", fmt.Sprint("run ", n), "X-Forwarded-For", client)
		if r.StatusCode == 429 && !strings.Contains(body, "or use the full link") {
			t.Errorf("429 says %s", body)
		}
		return r
	}
	expect := func(client string, want int) {
		t.Helper()
		if got := post(client).StatusCode; got != want {
			t.Errorf("request %d by %s: %d, want %d", n, client, got, want)
		}
	}
	for range 3 {
		expect("192.0.2.1", 201)
	}
	if r := post("192.0.2.1"); r.StatusCode != 429 || r.Header.Get("Retry-After") != "10" {
		t.Errorf("the fourth: %d, Retry-After %q", r.StatusCode, r.Header.Get("Retry-After"))
	}
	expect("10.9.9.9, 192.0.2.1", 429) // what stands before is made up
	expect("192.0.2.2", 201)
	now = now.Add(10 * time.Second)
	expect("192.0.2.1", 201)
	expect("192.0.2.1", 429)
	for range 3 {
		expect("2001:db8::1", 201)
	}
	expect("2001:db8:0:ff::1", 429)  // the same network
	expect("2001:db8:0:100::1", 201) // another
	expect("::ffff:192.0.2.1", 429)  // an IPv4 address written as IPv6
}

// A client that has used up its share of the processor is told when to try again.
func TestBusy(t *testing.T) {
	c := testConfig()
	id := keepRun(t, mounted(t, c), "run one")
	c.LongWork = func(*http.Request, func()) time.Duration { return time.Minute }
	for _, path := range []string{"/s/" + id, "/embed?s=" + id} {
		if r, _ := ask(mounted(t, c), "GET", path, ""); r.StatusCode != 200 {
			t.Errorf("GET %s waits behind pictures: %d", path, r.StatusCode)
		}
	}
	c.ShortWork = c.LongWork
	h := mounted(t, c)
	for _, path := range []string{"/s/" + id, "/s/" + id + ".svg", "/s/" + id + ".json", "/s/a-story.svg", "/s/a-story.json", "/embed?s=" + id, "/oembed?url=https://parley.example/%23xone"} {
		r, body := ask(h, "GET", path, "")
		if r.StatusCode != 503 || r.Header.Get("Retry-After") != "60" || !strings.Contains(body, "Try again shortly.") {
			t.Errorf("GET %s: %d, Retry-After %q, %s", path, r.StatusCode, r.Header.Get("Retry-After"), body)
		}
	}
}

// Requests that have waited behind one for the same picture get that picture, even if their wait timed out.
func TestAClassSharesOneDrawing(t *testing.T) {
	c, drawings, waiting := testConfig(), 0, 0
	c.DrawPoster = func(context.Context, Run, Look) ([]byte, error) { drawings++; return []byte("<svg/>"), nil }
	var h http.Handler
	var get func()
	c.LongWork = func(_ *http.Request, work func()) time.Duration {
		place := waiting
		if waiting++; waiting < 3 {
			get() // another request comes, and goes first
		}
		if place == 0 {
			return time.Minute
		}
		work()
		return 0
	}
	h = mounted(t, c)
	get = func() {
		if r, body := ask(h, "GET", "/s/a-story.svg", ""); body != "<svg/>" {
			t.Errorf("%d: %s", r.StatusCode, body)
		}
	}
	get()
	if drawings != 1 {
		t.Errorf("the picture was drawn %d times", drawings)
	}
}

// TestCollision shows that recordings whose hashes begin alike have different IDs.
func TestCollision(t *testing.T) {
	s := new(memory)
	id, err := Save(context.Background(), s, []byte("xone"), "")
	if err != nil {
		t.Fatal(err)
	}
	s.kept[id] = "xelse" // as if its hash began with the same letters
	longer, err := Save(context.Background(), s, []byte("xone"), "")
	if err != nil || len(longer) != idLengthMin+1 || !strings.HasPrefix(longer, id) {
		t.Errorf("beside %s there is %s, %v", id, longer, err)
	}
}

// No new ID ends in punctuation. One that an earlier version has stored still opens.
func TestAnIDEndsInALetterOrDigit(t *testing.T) {
	c := testConfig()
	h, longer := mounted(t, c), 0
	for i := range 200 {
		content := []byte("x" + strconv.Itoa(i))
		old := longestID(content)[:idLengthMin]
		if err := c.Store.Put(t.Context(), old, content, ""); err != nil {
			t.Fatal(err)
		}
		id, err := Save(t.Context(), c.Store, content, "")
		if err != nil || strings.TrimRight(id, "-_") != id || !IsUsualID(old) || !IsUsualID(id) || IsUsualID(id+"a") {
			t.Errorf("%s has become %s, %v", old, id, err)
		}
		if id == old {
			continue
		}
		longer++
		for _, id := range []string{old, id} {
			if response, body := ask(h, "GET", "/s/"+id+".json", ""); response.StatusCode != http.StatusOK {
				t.Errorf("%s: %s", id, body)
			}
		}
	}
	if longer == 0 {
		t.Error("no hash has punctuation there")
	}
}

// TestOrigin shows where links point when no origin was set.
func TestOrigin(t *testing.T) {
	c := testConfig()
	c.Address = client.Address{}
	h := mounted(t, c)
	_, body := ask(h, "POST", "/s", "run one")
	if !strings.Contains(body, `"url":"http://example.com/s/`) {
		t.Errorf("the link is %s", body)
	}
	c.Address.TrustsProxy = true
	if _, body = ask(mounted(t, c), "POST", "/s", "run one", "X-Forwarded-Proto", "https"); !strings.Contains(body, `"url":"https://example.com/s/`) {
		t.Errorf("the link is %s", body)
	}
}

func TestTheLongestLinkThatIsKept(t *testing.T) {
	h := mounted(t, testConfig())
	for length, status := range map[int]int{RecordingBytesMax: 201, RecordingBytesMax + 1: 413} {
		text := "run !!!" + strings.Repeat("a", length-len("x%21%21%21")) // it is shorter than its link
		if r, _ := ask(h, "POST", "/s", text); r.StatusCode != status {
			t.Errorf("a link of %d characters gets %d", length, r.StatusCode)
		}
	}
}

// A request holds no run while it waits for its turn, since a run can take megabytes.
func TestARunIsReadAndUsedInOneTurn(t *testing.T) {
	c, turns := testConfig(), 0
	c.LongWork = func(_ *http.Request, f func()) time.Duration {
		turns++
		f()
		return 0
	}
	id, err := Save(t.Context(), c.Store, []byte("xStory"), "")
	if err != nil {
		t.Fatal(err)
	}
	h := mounted(t, c)
	for _, form := range []string{".svg", ".png", ".json"} {
		turns = 0
		if r, _ := ask(h, "GET", "/s/"+id+form, ""); r.StatusCode != http.StatusOK || turns != 1 {
			t.Errorf("%s: %d after %d turns", form, r.StatusCode, turns)
		}
	}
}
