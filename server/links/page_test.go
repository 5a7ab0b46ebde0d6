package links

import (
	"html"
	"net/url"
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/internal/tier"
	"parley/server/site/dist"
	"parley/web/render/export/snippet"
	"parley/web/texts"
)

// Search engines may index Parley's own stories, but not what strangers write.
func TestSearchEngines(t *testing.T) {
	h := mounted(t, testConfig())
	for path, hidden := range map[string]bool{"/s/" + keepRun(t, h, "run one"): true, "/s/a-story": false} {
		if _, body := ask(h, "GET", path, ""); strings.Contains(body, "noindex") != hidden {
			t.Errorf("GET %s: hidden from search engines: %t", path, !hidden)
		}
	}
}

// Any site may use pictures and recordings. Other sites may frame only /embed.
func TestHeaders(t *testing.T) {
	h := mounted(t, testConfig())
	id := keepRun(t, h, "run one")
	for path, want := range map[string][3]string{
		"/s/" + id:           {sitePol, "same-origin", ""},
		"/s/" + id + ".json": {sitePol, "cross-origin", "*"},
		"/s/" + id + ".svg":  {"default-src 'none'; style-src 'unsafe-inline'; sandbox", "cross-origin", "*"},
		"/oembed?url=https://parley.example/s/a-story": {sitePol, "cross-origin", "*"},
		"/embed":              {"default-src 'self'", "cross-origin", ""},
		"/embed?s=" + id:      {"default-src 'self'", "cross-origin", ""},
		"/embed?view=nothing": {"default-src 'self'", "cross-origin", ""},
		"/embed?s=none":       {"default-src 'self'", "cross-origin", ""},
	} {
		r, _ := ask(h, "GET", path, "", "Accept", "text/html")
		got := [3]string{r.Header.Get("Content-Security-Policy"), r.Header.Get("Cross-Origin-Resource-Policy"), r.Header.Get("Access-Control-Allow-Origin")}
		if got != want {
			t.Errorf("GET %s: %q, want %q", path, got, want)
		}
	}
}

// TestHostileTitle shows that what a stranger wrote is text wherever it is shown.
func TestHostileTitle(t *testing.T) {
	h := mounted(t, testConfig())
	const title = `[a]"><script>alert(1)</script><img src=x onerror='alert(2)'>&lt;`
	id := keepRun(t, h, "run "+title)
	for _, path := range []string{
		"/s/" + id, "/s/" + id + ".json", "/embed?s=" + id,
		"/oembed?url=" + url.QueryEscape("https://parley.example/s/"+id),
		"/s/" + id + "?t=%22%3E%3Cscript%3E", "/embed?t=%22%3E%3Cscript%3E", "/s/%3Cscript%3E",
		"/oembed?url=" + url.QueryEscape(`https://parley.example/s/"><script>`),
		"/oembed?url=" + url.QueryEscape(`https://parley.example/#run <script>"`),
	} {
		for _, accept := range []string{"text/html", "*/*"} {
			_, body := ask(h, "GET", path, "", "Accept", accept)
			for _, bad := range []string{"<script", "<img src=x", `content="">`} {
				if strings.Contains(body, bad) {
					t.Errorf("GET %s (%s): %s became markup:\n%s", path, accept, bad, body)
				}
			}
		}
	}
	if _, body := ask(h, "GET", "/s/"+id, ""); !strings.Contains(body, "&lt;script&gt;alert(1)") {
		t.Errorf("the title is not there:\n%s", body)
	}
	if _, body := ask(h, "GET", "/oembed?url="+url.QueryEscape("https://parley.example/s/"+id), ""); !strings.Contains(body, "#93;“＞＜script＞alert(1)") {
		t.Errorf("the title of the iframe is not fit to be pasted:\n%s", body)
	}
}

// "parley export" takes the folder of anybody's lesson.
func TestTheTitleOfALessonIsEscaped(t *testing.T) {
	if _, err := dist.Site(); err != nil {
		tier.Basic.Missing(t, err)
	}
	const markup = "<img id=mine>"
	read := func(name string) ([]byte, error) {
		b, err := dist.ReadFile(name)
		if strings.HasSuffix(name, ".txt") {
			b = []byte(strings.ReplaceAll(string(b), "\ntitle: ", "\ntitle: "+markup))
		}
		return b, err
	}

	figure, err := LessonFigure(read, "all-candidates", Look{}, "")
	if err != nil || !strings.Contains(figure.Title, markup) {
		t.Fatalf("the title is %q: %v", figure.Title, err)
	}
	if strings.Contains(string(figure.Page), markup) {
		t.Error("the page has the title as markup")
	}
}

// TestPagesWithoutSlots checks that a page that cannot be filled is noticed at the start.
func TestPagesWithoutSlots(t *testing.T) {
	for _, change := range []func(*Config){
		func(c *Config) { c.PlaygroundHTML = []byte("<html>") },
		func(c *Config) { c.EmbedHTML = []byte(testPage) },
		func(c *Config) { c.EmbedHTML = nil },
	} {
		c := testConfig()
		change(&c)
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), " has no ") {
			t.Errorf("a page without slots: %v", err)
		}
	}
}

func TestPagesCarryTheLookOfTheirAddress(t *testing.T) {
	h := mounted(t, testConfig())
	for path, want := range map[string][]string{
		"/s/a-story?t=m2&x=y": {
			`rel="canonical" href="https://parley.example/s/a-story"`, `"og:url" content="https://parley.example/s/a-story?t=m2"`,
			`"og:image" content="https://parley.example/s/a-story.png?t=m2"`, `property="og:title" content="A story"`, `name="twitter:card"`, `"og:description" content="It is told"`,
		},
		"/s/a-story?t=m2&theme=pink":                                {`"og:url" content="https://parley.example/s/a-story"`},
		"/embed?s=a-story&t=m2":                                     {`href="s/a-story?t=m2"`, `src="s/a-story.svg?t=m2"`, `alt="A story. It is told"`},
		"/embed?lesson=stop/3":                                      {`src="learn/stop.start.en.svg"`},
		"/embed?lesson=stop&s=a-story":                              {`content="s=a-story"`},
		"/oembed?maxwidth=120&url=https://parley.example/s/a-story": {`"width":120,`},
		"/oembed?maxwidth=999&url=https://parley.example/s/a-story": {`"width":640,`},
	} {
		_, body := ask(h, "GET", path, "")
		for _, part := range want {
			if !strings.Contains(body, part) {
				t.Errorf("%s has no %s:\n%s", path, part, body)
			}
		}
	}
}

// A figure shows the parts that its scenario is about, unless its address names others. Its description is in the language of
// the address.
func TestTheFigureOfAScenario(t *testing.T) {
	const name = "raft-figure-8"
	c := testConfig()
	c.Read = nil
	h := mounted(t, c)
	run, _ := FindScenario(name)
	chinese, _ := texts.Translate("zh", run.Description)
	look := `name="parley-look" content="` + url.Values{"view": {library.DefaultView(name)}}.Encode()
	if _, page := ask(h, "GET", "/embed?lang=zh&s="+name, ""); chinese == run.Description || !strings.Contains(page, html.EscapeString(chinese)) || !strings.Contains(page, look) {
		t.Errorf("the figure is %s", page)
	}
	if got := (Look{Look: snippet.Look{View: "feed"}}).WithScenarioView(&run).View; got != "feed" {
		t.Errorf("an address that names the feed shows %s", got)
	}
}
