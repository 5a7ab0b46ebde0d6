package article

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
)

func TestParseAddress(t *testing.T) {
	const code = "1abcdefghijklmnopqrstuvwxyz"
	for text, want := range map[string]Address{
		"https://parley.example/s/abcdefghijk?t=m3":     {Site: "https://parley.example", ID: "abcdefghijk"},
		"https://parley.example/s/abcdefghijk.svg?t=m3": {Site: "https://parley.example", ID: "abcdefghijk"},
		"/s/raft-figure-8":                                  {ID: "raft-figure-8"},
		"/s/raft-figure-8#results":                          {ID: "raft-figure-8"},
		"http://localhost:8080/embed?s=raft-figure-8&t=m3":  {Site: "http://localhost:8080", ID: "raft-figure-8"},
		"https://parley.example/embed?mode=play#" + code:    {Site: "https://parley.example", Link: "#" + code},
		"https://parley.example/#s=raft-figure-8&t=1s":      {Site: "https://parley.example", Link: "#s=raft-figure-8&t=1s"},
		"#" + code + "&t=1s":                                {Link: "#" + code + "&t=1s"},
		" /#s=raft-figure-8\n":                              {Link: "#s=raft-figure-8"},
		"#1":                                                {}, // a footnote
		"#chapter-about-the-election-of-leaders":            {},
		"/search?s=raft-figure-8":                           {},
		"#" + code[:codeLengthMin]:                          {Link: "#" + code[:codeLengthMin]},
		"#" + code[:codeLengthMin-1]:                        {},
		"#results":                                          {},
		"https://elsewhere.example/article#s=raft-figure-8": {},
		"https://u.example/a/b/s/raft-figure-8/?t=m3":       {Site: "https://u.example/a/b", ID: "raft-figure-8"},
		"https://u.example/s/s/abcdefghijk.svg":             {Site: "https://u.example/s", ID: "abcdefghijk"},
		"/parley/embed/?s=raft-figure-8":                    {ID: "raft-figure-8"},
		"https://u.example/parley/embed/#" + code + "A":     {Site: "https://u.example/parley", Link: "#" + code + "A"},
		"https://u.example/parley/#s=raft-figure-8":         {Site: "https://u.example/parley", Link: "#s=raft-figure-8"},
		"https://u.example/post/#1-why-raft-needs-a-leader": {},
		"https://u.example/parley/learn/leader-crash/3/":    {},
		"mailto:a@b.example":                                {},
		"//parley.example/s/x":                              {},
		"s/x":                                               {},
		"":                                                  {},
	} {
		got, ok := ParseAddress(text)
		if got.Site != want.Site || got.ID != want.ID || got.Link != want.Link || got.Look.Has("s") || ok != (want.ID != "" || want.Link != "") {
			t.Errorf("%q: %+v, %t, want %+v", text, got, ok, want)
		}
	}
}

func TestParseLesson(t *testing.T) {
	for text, want := range map[string]string{
		"/learn/stop": "stop",
		"https://u.example/parley/learn/stop/3/#x":      "stop/3",
		"/learn/learn/stop/index.html?lang=zh":          "stop",
		"https://u.example/parley/embed/?lesson=stop/3": "stop/3",
		"/search?lesson=stop":                           "",
		"/posts/learn/figure.html":                      "",
		"learn/stop":                                    "",
		"/learn/":                                       "",
	} {
		if got, _ := ParseLesson(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// recorded returns the fragment of a link to a run with a title.
func recorded(t *testing.T, text string, change func(*scenario.Script)) string {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := rerun.Record(script, config, script.Duration, 0)
	if err != nil {
		t.Fatal(err)
	}
	change(&rec.Script)
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	return "#" + code
}

const run = `title A crash
nodes 3
seed 7
for 1s
at 400ms crash n1
at 500ms mark N1 is down
`

// TestCheck reads pages as authors write them, with a site that keeps short links.
func TestCheck(t *testing.T) {
	link := recorded(t, run, func(*scenario.Script) {})
	untrue := recorded(t, run, func(s *scenario.Script) { s.Setup.Seed = 8 })
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/s/abcdefghijk.json", "/parley/s/underapathx.json":
			_, _ = w.Write([]byte(`{"link": "` + link[1:] + `"}`))
		case "/s/emptyaaaaaa.json":
			_, _ = w.Write([]byte(`{}`))
		case "/s/longaaaaaaa.json":
			_, _ = w.Write([]byte(strings.Repeat(" ", 16<<20)))
		default:
			w.WriteHeader(http.StatusNotFound)
			_, _ = w.Write([]byte(`{"error": "There is no run under this short link here."}`))
		}
	}))
	defer site.Close()
	loader := `<script async src="` + site.URL + `/embed.js"></script>`

	for name, c := range map[string]struct {
		page  string
		wrong []string // in this order; nil: nothing is
	}{
		"good.html": {loader + `<parley-play id="a" src="/s/abcdefghijk" t="m1" until="900ms" loop></parley-play>
			<a data-parley-goto="a#m1">N1 crashes</a> <a data-parley-goto="a#e40">Event 40</a>
			<iframe src="` + site.URL + `/embed?t=m1` + link + `"></iframe> <a href="/s/not-parley">my own page</a> <a href="#s=x">here</a>`, nil},
		"subpath.html": {`<script src="` + site.URL + `/parley/embed.js"></script><parley-play src="/parley/s/underapathx/"></parley-play>
			<a href="` + site.URL + `/parley/embed/?s=underapathx">a run</a>`, nil},
		"good.md":     {"# Title\n\n[a run](" + site.URL + "/" + link + ")\n\n    <parley-play src=\"/s/an-example\">\n\n```html\n<parley-play src=\"/s/an-example\">\n```\nand `<parley-play>`.\n", nil},
		"indented.md": {"<div>\n    <parley-play src=\"#s=telepathy\"></parley-play>\n</div>\n", []string{"2: unknown scenario"}},
		"code.html":   {"<div>\n\n    <parley-play src=\"#s=telepathy\"></parley-play>\n", []string{"3: unknown scenario"}},
		"moments.html": {loader + `<parley-play id="a" src="/s/abcdefghijk" t="m2"></parley-play>
			<parley-play id="b" src="/s/abcdefghijk" until="2s"></parley-play>
			<parley-play id="c" src="/s/abcdefghijk"></parley-play> <a data-parley-goto="c#m2"></a>
			<a data-parley-goto="c#e999999"></a>
			<a data-parley-goto="d#m1"></a>
			<a data-parley-goto="c"></a>`,
			[]string{"1: the run has markers m1 to m1, not m2", "2: the run ends at 1s, before 2s", "3: the run has markers", "4: the run ends at 1s, before e999999", `5: data-parley-goto refers to figure "d"`, "6: data-parley-goto must have the form figure#moment"}},
		"links.html": {loader + `<parley-play src="/s/nothingatal"></parley-play>
			<parley-play src="telepathy"></parley-play>
			<parley-play src="/s/abcdefghijk" view="cinema"></parley-play>
			<parley-play src="/s/longaaaaaaa"></parley-play>
			<a href="` + site.URL + "/" + link[:len(link)-9] + `">cut</a>
			<parley-play src="missing.html"></parley-play>
			<parley-play src="/s/emptyaaaaaa" />`,
			[]string{"1: look up the short link: There is no run", `2: src="telepathy" is neither`, "3: The view must be one or more of", "4: look up the short link: " + site.URL, "5: the link is truncated", "6: read the figure", "7: look up the short link: there is no recording"}},
		"untrue.html": {loader + `<a href="` + site.URL + "/" + untrue + `">a run</a>`, []string{"1: the run does not match the recording: the run differs from action 1 on"}},
	} {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, []byte(c.page), 0o644); err != nil {
			t.Fatal(err)
		}
		parsed, err := Load(t.Context(), file)
		if err != nil {
			t.Fatal(err)
		}
		var told strings.Builder
		checker := Checker{Captions: &told}
		mistakes := checker.Check(context.Background(), parsed)
		var got []string
		for _, m := range mistakes {
			got = append(got, strings.TrimPrefix(m.Error(), file+":"))
			if errors.Is(m.Err, ErrDiffers) != (name == "untrue.html") {
				t.Errorf("%s: %v: is the run another one?", name, m.Err)
			}
		}
		if !slices.EqualFunc(got, c.wrong, strings.HasPrefix) {
			t.Errorf("%s:\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(c.wrong, "\n"))
		}
		switch {
		case len(parsed.Mentions) == 0:
			t.Errorf("%s mentions no run", name)
		case name == "good.html" && !strings.Contains(told.String(), ":2: a#m1: N1 is down\n"):
			t.Errorf("the captions are %q", told.String())
		}
	}
}

func TestTooMany(t *testing.T) {
	page := Parse("a.html", []byte(strings.Repeat(`<a href="https://parley.example/s/raft-figure-8">x</a>`, mentionsMax+1)))
	if m := new(Checker).Check(t.Context(), page); len(m) != 1 || !strings.Contains(m[0].Error(), "at most 1000 are checked") {
		t.Errorf("%v", m)
	}
}

func TestAFigureIsFoundWhereABrowserLooksForIt(t *testing.T) {
	for _, c := range [][3]string{
		{"https://blog.example/raft/post.html", "figures/a.html", "https://blog.example/raft/figures/a.html"},
		{"https://blog.example/raft/", "figures/a.html", "https://blog.example/raft/figures/a.html"},
		{"https://blog.example/raft/post?page=2", "/figures/a.html", "https://blog.example/figures/a.html"},
		{"posts/raft.md", "../figures/a.html", filepath.FromSlash("figures/a.html")},
	} {
		if got := resolveReference(c[0], c[1]); got != c[2] {
			t.Errorf("%s in %s leads to %s", c[1], c[0], got)
		}
	}
}

func TestWhatPagesMaySayAboutRuns(t *testing.T) {
	one := recorded(t, run, func(*scenario.Script) {})
	other := recorded(t, "nodes 3\nfor 2s\n", func(*scenario.Script) {})
	figure := func(attributes string) string { return "<parley-play " + attributes + "></parley-play>\n" }
	checkLesson := func(name string) error {
		if name != "stop" {
			return fmt.Errorf("unknown lesson %q", name)
		}
		return nil
	}
	checker := Checker{CheckLesson: checkLesson} // it remembers the runs of earlier pages
	for _, c := range [][2]string{
		{figure(`src="` + one + `" until="1s"`), ""},
		{figure(`src="https://parley.example/experiments/figure.html#` + replay.TextCode("measure commit") + `"`), ""},
		{figure(`src="https://parley.example/experiments/figure.html#` + replay.TextCode("measure speed") + `"`), `1: line 1: "measure speed": unknown metric`},
		{figure(`src="` + one + `" until="1.001s"`), "1: the run ends at 1s"},
		{figure(`src="` + other + `" until="1.001s"`), ""},
		{figure(`src="` + one + `&t=m2"`), "1: the run has markers"},
		{figure(`src="/embed?t=m2` + one + `" t="m1"`), ""},
		{figure(`src="`+one+`"`) + figure(`src="`+one+`"`), ""},
		{figure(`id="a" src="`+one+`"`) + figure(`id="a" src="`+one+`"`), `2: duplicate figure id "a"`},
		{figure(`src="/practice/set#hw1-AAAA"`), `1: This link is incomplete or damaged. Ask for the whole link again.`},
		{figure(`src="/learn/stop/2"`) + figure(`src="/learn/start"`), `2: unknown lesson "start"`},
		{figure(`src="https://u.example/p/learn/stop/2/"`) + figure(`src="/p/learn/start/"`), `2: unknown lesson "start"`},
		{figure(`src="/p/experiments/figure.html#` + replay.TextCode("measure speed") + `"`), `1: line 1: "measure speed"`},
		{`<a href="https://u.example/p/s/raft-leader-crash/?t=m99">`, "1: the run has markers"},
		{figure(`src="/s/abcdefghijk"`), "1: short link /s/abcdefghijk has no host"},
		{figure(`src="#s=telepathy"`), `1: unknown scenario "telepathy"`},
		{figure(`src="#s=raft-leader-crash" t="999s"`), "1: the run ends at"},
		{`<a id="a" href="https://parley.example/` + one + `" data-parley-goto="a#m1">`, `1: data-parley-goto refers to figure "a"`},
		{`<a data-parley-goto="b#m1">` + "\n" + figure(`src="#s=telepathy"`), `1: data-parley-goto refers to figure "b"`},
		{figure(`id="a"`), `1: src="" is neither`},
		{figure(`src="https://blog.example/figure.html"`), `1: src="https://blog.example/figure.html" is neither`},
		{`<iframe src="missing.html"></iframe>`, "1: read the figure"},
		{`<iframe src="https://video.example/a.html"></iframe><iframe src="/learn/start"></iframe><img src="missing.html"><meta name="author" content="s=telepathy">`, ""},
		{strings.Repeat(figure(`src="/learn/stop"`), mentionsMax), ""},
	} {
		got := ""
		for _, m := range checker.Check(t.Context(), Parse("a.html", []byte(c[0]))) {
			got += strings.TrimPrefix(m.Error(), "a.html:")
		}
		if !strings.HasPrefix(got, c[1]) || c[1] == "" && got != "" {
			t.Errorf("%.200s: %q, want %q", c[0], got, c[1])
		}
	}
}

func TestTheScriptOfAPageNamesItsSite(t *testing.T) {
	const link = `<a href="/s/raft-figure-8">a run</a>`
	for source, want := range map[string]string{"//parley.example/embed.js": "https://parley.example 0", "http://a.example/x/embed.js": "http://a.example/x 0", "/embed.js": " 1", "/other.js": " 0"} {
		if p := Parse("a.html", []byte(link+`<script src="`+source+`"></script>`)); fmt.Sprint(p.parleySite, " ", len(p.Mentions)) != want {
			t.Errorf("with %s the site is %q, and %d runs are mentioned", source, p.parleySite, len(p.Mentions))
		}
	}
}

// A page on the web shows a figure that parley export has made, and a short link of the site that the checker was given.
func TestTheFiguresOfAPageOnTheWeb(t *testing.T) {
	link := recorded(t, run, func(*scenario.Script) {})
	site := httptest.NewServer(http.FileServerFS(fstest.MapFS{
		"figure.html":        {Data: []byte(`<a href="https://parley.example/s/raft-figure-8"></a><meta name="parley-recording" content="` + link[1:] + `">`)},
		"s/abcdefghijk.json": {Data: []byte(`{"link": "s=raft-leader-crash"}`)},
	}))
	defer site.Close()
	var told strings.Builder
	checker := Checker{DefaultSite: site.URL, Captions: &told, OnFigure: func(_, id string, f *Run) error {
		fmt.Fprintf(&told, "figure %s: %s %s\n", id, f.Title, f.Look.T)
		return nil
	}}
	mistakes := checker.Check(t.Context(), Parse(site.URL+"/post.html", []byte(`<parley-play id="a" src="figure.html"></parley-play>
		<parley-play id="b" src="/s/abcdefghijk" t="m2"></parley-play> <a href="https://parley.example/s/raft-figure-8">no figure</a>
		<a data-parley-goto="a#500ms"></a> <a data-parley-goto="a#600ms"></a>
		<parley-play src="gone.html"></parley-play>`)))
	want := "figure a: A crash \nfigure b: The leader crashes m2\n/post.html:3: a#500ms: N1 is down\n/post.html:3: a#600ms:\n"
	if got := strings.ReplaceAll(told.String(), site.URL, ""); got != want || len(mistakes) != 1 || !strings.Contains(mistakes[0].Error(), "returned 404") {
		t.Errorf("the checker says %q, and finds %v", got, mistakes)
	}
}

func TestOtherSitesHavePagesUnderSToo(t *testing.T) {
	checker := Checker{DefaultSite: "https://given.example"}
	for page, isForeign := range map[string]bool{
		`<a href="https://lobste.rs/s/abcdef/title">`:                                 true,
		`<img src="https://mp.weixin.qq.com/s/abcdefghijklmnopqrstuv">`:               true,
		`<a href="https://blog.example/s/cut">`:                                       true,
		`<a href="https://blog.example/s/cut"><script src="/embed.js">`:               false,
		`<a href="/s/cut"><script src="/embed.js">`:                                   false,
		`<a href="https://a.example/s/cut"><script src="https://a.example/embed.js">`: false,
		`<a href="https://given.example/s/cut">`:                                      false,
		`<a href="https://a.example/s/abcdefghijk">`:                                  false,
		`<a href="https://a.example/s/raft-figure-8">`:                                false,
		`<parley-play src="https://a.example/s/cut">`:                                 false,
	} {
		p := Parse("https://blog.example/post", []byte(page))
		stopped, stop := context.WithCancel(t.Context())
		stop() // so that no request is sent
		checker.Check(stopped, p)
		if (len(p.Mentions) == 0) != isForeign {
			t.Errorf("%s mentions %d runs", page, len(p.Mentions))
		}
	}
}

// The figures of a page are beside its final address, and their attributes are checked.
func TestExportedFiguresBehindARedirect(t *testing.T) {
	site := httptest.NewServer(http.FileServerFS(fstest.MapFS{
		"post/index.html": {Data: []byte(`<parley-play src="a.html" t="m1" theme="auto"></parley-play>
			<parley-play src="a.html" t="m99"></parley-play>`)},
		"post/a.html": {Data: []byte(`<meta name="parley-recording" content="s=raft-leader-crash">`)},
	}))
	defer site.Close()
	page, err := Load(t.Context(), site.URL+"/post")
	if err != nil {
		t.Fatal(err)
	}
	if m := new(Checker).Check(t.Context(), page); len(m) != 1 || !strings.Contains(m[0].Error(), ":2: the run has markers") {
		t.Errorf("%v", m)
	}
}

func TestWhichLinksOfMarkdownLeadToRuns(t *testing.T) {
	p := Parse("post.md", []byte(`<script src="figures/embed.js"></script>
[contents](#1-why-raft-needs-a-leader-at-all) and <https://parley.example/s/raft-figure-7>

[run]: https://parley.example/s/raft-figure-8
`))
	if len(p.Mentions) != 2 || p.Mentions[0].address.ID != "raft-figure-7" || p.Mentions[1].address.ID != "raft-figure-8" {
		t.Errorf("the links are %+v", p.Mentions)
	}
}

func TestAFigureIsFoundAtTheRootOfItsSite(t *testing.T) {
	root := t.TempDir()
	figure := filepath.Join(root, "crash.html")
	if err := os.WriteFile(figure, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if got := resolveReference(filepath.Join(root, "posts", "raft", "index.html"), "/crash.html"); got != figure {
		t.Errorf("the figure is looked for at %s", got)
	}
}
