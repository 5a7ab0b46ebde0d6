package e2e

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/tier"
)

// An exported figure whose page is missing says so over its poster, on a host and on a disk, and plays once the page is there.
func TestExtendedFigureWithoutItsPage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := exportFigures(t)
	page := filepath.Join(dir, "figures", "raft-leader-crash.html")
	host := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer host.Close()

	const english, chinese = "its page is missing", "页面缺失"
	const inside = `document.querySelector("#crash").shadowRoot`
	for _, c := range []struct{ site, browserLang, figureLang, says string }{
		{host.URL, "en", "", english},
		{host.URL, "zh-CN", "", chinese},
		{"file://" + dir, "en", "zh", chinese},
	} {
		if err := os.Rename(page, page+".away"); err != nil {
			t.Fatal(err)
		}
		p := New(t, &Server{URL: c.site})
		p.Expect("raft-leader-crash.html")
		p.preferLanguage(c.browserLang)
		p.Go("/article.html")
		p.Wait(inside)
		Eval[bool](p, `(document.querySelector("#crash").lang = `+quote(c.figureLang)+`, true)`)

		for _, errorCount := range []string{"1", "2"} {
			p.Click("#crash")
			p.Wait(heard("crash", "error") + `.length === ` + errorCount)
			p.Wait(inside + `.querySelector("[role=alert]")?.textContent.includes(` + quote(c.says) + `)`)
			p.Wait(inside + `.querySelector("button").dataset.says === "▶"`)
			p.Wait(`getComputedStyle(` + inside + `.querySelector("iframe")).opacity === "0"`)
		}

		if err := os.Rename(page+".away", page); err != nil {
			t.Fatal(err)
		}
		p.Click("#crash")
		p.Wait(heard("crash", "ready") + `.length > 0 && !` + inside + `.querySelector("[role=alert]")`)
		p.Leave()
	}
}

func TestExtendedDroppedPageWithFrontMatter(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	page, err := os.ReadFile(filepath.Join(Top(), "cmd/parley/testdata/stored/8d7ab05ca/article/figures/a-stored-figure.html"))
	if err != nil {
		t.Fatal(err)
	}

	for _, before := range []string{"---\nlayout: null\n---\n", "{% raw %}"} {
		file := filepath.Join(t.TempDir(), "figure.html")
		if err := os.WriteFile(file, append([]byte(before), page...), 0o600); err != nil {
			t.Fatal(err)
		}
		p := Open(t, "/")
		p.Wait(ready)
		p.drop(file)
		p.Wait(`document.querySelector("#draft-title")?.value === "A stored figure"`)
		p.Leave()
	}
}
