package site

import (
	"bytes"
	"encoding/json"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"parley/consensus/catalog/library"
	"parley/internal/stray"
	"parley/internal/tier"
)

// linkedPage holds the links and anchors of a page.
type linkedPage struct {
	base  string
	links []string
	ids   map[string]bool
}

func scanPage(content []byte) *linkedPage {
	p := &linkedPage{ids: map[string]bool{}}
	for z := html.NewTokenizer(bytes.NewReader(content)); z.Next() != html.ErrorToken; {
		tag := z.Token()
		for _, a := range tag.Attr {
			switch {
			case tag.Data == "base":
				p.base = a.Val
			case a.Key == "id":
				p.ids[a.Val] = true
			case a.Key == "href" || a.Key == "src":
				p.links = append(p.links, a.Val)
			}
		}
	}
	return p
}

// linksOfPlayground returns the links that appear only at run time: search results, and the constant links of components.
func linksOfPlayground(t *testing.T, s *Site) (links []string) {
	t.Helper()
	for _, index := range []string{"learn/search.en.json", "learn/search.zh.json"} {
		var entries []struct{ Address string }
		if err := json.Unmarshal(s.File(index), &entries); err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			links = append(links, "."+e.Address)
		}
	}
	for _, pattern := range []string{"*.vugu", "*/*.vugu"} {
		components, _ := stray.Glob("../../web/app/components/" + pattern)
		if len(components) == 0 {
			t.Fatalf("no component matches %s", pattern)
		}
		for _, file := range components {
			content, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			links = append(links, scanPage(content).links...)
		}
	}
	return links
}

// TestNoBrokenLinks follows every internal link of the built site, on a server and as static files, both under a path.
func TestNoBrokenLinks(t *testing.T) {
	built, err := New(os.DirFS("dist"))
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	stubs := map[string][]byte{} // compressing the programs would take seconds
	for _, name := range built.Names() {
		if largeAsset.MatchString(name) {
			stubs[name] = nil
		}
	}
	s := built.WithFiles(stubs)
	t.Run("server", func(t *testing.T) {
		files := map[string][]byte{}
		for name, f := range s.At("https://site.test/parley").files {
			files[name] = f.plain()
		}
		checkLinks(t, files, linksOfPlayground(t, s), fileName)
	})
	t.Run("static", func(t *testing.T) {
		checkLinks(t, s.Static("", ""), linksOfPlayground(t, s), func(name string) string {
			if path.Ext(name) == "" {
				return path.Join(name, "index.html")
			}
			return name
		})
	})
}

// Dark Reader would recolor a page, but not its canvases. Every page has a dark theme of its own.
func TestDarkReaderLeavesEveryPageAlone(t *testing.T) {
	built, err := New(os.DirFS("dist"))
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	for _, name := range built.Names() {
		if path.Ext(name) == ".html" && !bytes.Contains(built.File(name), []byte(`<meta name="darkreader-lock">`)) {
			t.Errorf("%s lacks the lock", name)
		}
	}
}

// TestIndexByTopic keeps the library small, and each of its titles unique.
func TestIndexByTopic(t *testing.T) {
	built, err := New(os.DirFS("dist"))
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	itemTitle := regexp.MustCompile(`<dd><a [^>]*>(?:<span class="algorithm">[^<]*</span>)?([^<]+)`)
	for _, page := range []string{"learn/topics.html", "learn/zh/topics.html"} {
		seen := map[string]bool{}
		for _, m := range itemTitle.FindAllSubmatch(built.File(page), -1) {
			title := strings.ToLower(strings.TrimSpace(string(m[1])))
			if seen[title] {
				t.Errorf("%s lists %q twice", page, title)
			}
			seen[title] = true
		}
		if len(seen) < 80 || len(seen) > 100 {
			t.Errorf("%s lists %d items, want about 90", page, len(seen))
		}
	}
}

// scriptedFragment matches fragments that a script interprets: runs, settings, and the next lesson.
var scriptedFragment = regexp.MustCompile(`=|^1[\w-]{20,}$|^continue$`)

func checkLinks(t *testing.T, files map[string][]byte, extra []string, fileOf func(string) string) {
	t.Helper()
	pages := map[string]*linkedPage{}
	for name, content := range files {
		if path.Ext(name) == ".html" {
			pages[name] = scanPage(content)
		}
	}
	pages["index.html"].links = append(pages["index.html"].links, extra...)
	count := 0
	for name, p := range pages {
		base, err := (&url.URL{Scheme: "https", Host: "site.test", Path: "/parley/" + name}).Parse(p.base)
		if err != nil {
			t.Fatal(err)
		}
		for _, link := range p.links {
			u, err := base.Parse(link)
			if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if err != nil || u.Host != base.Host {
				continue
			}
			count++
			address, isInside := strings.CutPrefix(u.Path, "/parley/")
			target := fileOf(address)
			_, exists := files[target]
			if run, ok := strings.CutPrefix(address, "s/"); ok { // package links serves the scenarios
				_, _, exists = library.Find(strings.TrimSuffix(run, path.Ext(run)))
			}
			if run, ok := strings.CutPrefix(u.Fragment, "s="); ok && exists {
				run, _, _ = strings.Cut(run, "&")
				_, _, exists = library.Find(run)
			}
			exists = exists || address == "poster.svg" // also from package links
			if !isInside || !exists {
				t.Errorf("%s links to %.100s, which does not exist", name, link)
			} else if to := pages[target]; to != nil && u.Fragment != "" && !to.ids[u.Fragment] && !scriptedFragment.MatchString(u.Fragment) {
				t.Errorf("%s links to %.100s, but %s has no such anchor", name, link, target)
			}
		}
	}
	t.Logf("checked %d links on %d pages", count, len(pages))
}
