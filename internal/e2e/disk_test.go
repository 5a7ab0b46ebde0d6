package e2e

import (
	"bytes"
	"context"
	"mime"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"parley/internal/stray"
	"parley/internal/tier"
)

// exportFigures returns a folder with pages that `parley export` has made: a figure that is one file, a page that embeds
// it, and an article with two figures that share their programs.
func exportFigures(t *testing.T) string {
	t.Helper()
	program := binary(t)
	dir := t.TempDir()
	export := func(args ...string) string {
		t.Helper()
		b, err := exec.Command(program, append([]string{"export", "-format", "html"}, args...)...).Output()
		if err != nil {
			t.Fatalf("parley export %q: %v", args, err)
		}
		return string(b)
	}
	snippet := export("-dir", filepath.Join(dir, "figures"), "#s=raft-leader-crash", "/s/synod-duelling?view=logs,ring")
	article := `<!doctype html><meta charset="utf-8"><a id="go" href="#crash" data-parley-goto="crash#m3">N3 crashes</a>` +
		strings.Replace(snippet, `id="figure-raft-leader-crash"`, `id="crash"`, 1) + `<script>` + hearFigures + `</script>`
	one := export("/embed?s=raft-leader-crash&t=m3")
	for _, m := range regexp.MustCompile(`/assets/(\w+)\.\w+\.wasm`).FindAllStringSubmatch(one, -1) {
		if m[1] != "app" && strings.Contains(one, `"`+m[0]+`":`) {
			t.Errorf("the figure contains %s, which it never loads", m[0])
		}
	}
	embedding := regexp.MustCompile(`<!--.*\n(.*)\n-->`).FindStringSubmatch(one)[1]
	if len(embedding) > 10_000 {
		t.Errorf("the HTML for an article has %d bytes", len(embedding))
	}
	for name, content := range map[string]string{"raft-leader-crash.html": one, "article.html": article, "beside.html": "<!doctype html>" + embedding} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const crashCaption = "N3 crashes. Nobody tells the others."

// These expressions are true when the exported figure, or the article's first one, has reached the crash.
var (
	figureShowsCrash  = `document.querySelector("#caption")?.textContent.startsWith(` + quote(crashCaption) + `)`
	articleHeardCrash = heard("crash", "marker") + `.some(m => m.caption.startsWith(` + quote(crashCaption) + `))`
)

// TestExtendedFiguresFromDisk opens exported figures as files, without a server.
func TestExtendedFiguresFromDisk(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := exportFigures(t)
	p := New(t, &Server{URL: "file://" + dir})
	p.Go("/raft-leader-crash.html")
	p.Wait(figureShowsCrash)
	p.Go("/beside.html")
	p.Wait(`frames[0].document.querySelector("a > svg")?.textContent.includes("N3 crashes.")`)
	if file := Eval[string](p, `frames[0].document.links[0].href`); file != "file://"+dir+"/raft-leader-crash.html" {
		t.Errorf("the picture leads to %s", file)
	}
	p.Go("/article.html")
	p.Wait(`document.querySelector("#crash").shadowRoot`)
	p.Click("#go")
	p.Wait(articleHeardCrash)
}

// An exported figure plays its preview while its program is held back, and the program continues from there.
func TestExtendedExportedPreviews(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := exportFigures(t)

	// open goes to a page of a host that sends the start of each file at once, and the program only after release.
	open := func(path string) (p *Page, release func()) {
		released := make(chan struct{})
		host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			file, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(r.URL.Path)))
			if err != nil {
				w.WriteHeader(http.StatusNoContent) // the browser asks for an icon
				return
			}
			w.Header().Set("Content-Type", mime.TypeByExtension(filepath.Ext(r.URL.Path)))
			if program := bytes.Index(file, []byte("self.parleyPrograms = ")); program >= 0 {
				_, _ = w.Write(file[:program])
				_ = http.NewResponseController(w).Flush()
				file = file[program:]
				<-released
			}
			_, _ = w.Write(file)
		}))
		release = sync.OnceFunc(func() { close(released) })
		p = New(t, &Server{URL: host.URL})
		t.Cleanup(func() {
			release()
			host.Close()
		})

		p.do("open "+path, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error { // Go would wait for the program
			_, err := cdp.Call(ctx, tab, page.Navigate, page.NavigateParams{URL: host.URL + path})
			return err
		}))
		return p, release
	}

	for _, path := range []string{"/raft-leader-crash.html", "/figures/raft-leader-crash.html?t=m3"} {
		p, release := open(path)
		p.WaitText(".caption", crashCaption)
		if strings.Contains(path, "?t=") { // a link rests at its moment
			Eval[bool](p, `(document.querySelector("#play").click(), true)`) // Click would wait for the program
		}
		p.Wait(`!parley.previewPosition.playing && !document.querySelector(".caption").textContent.startsWith(` + quote(crashCaption) + `)`)
		p.Wait(`[...document.querySelectorAll(".live animate[attributeName=visibility]")]` + // or all frames show at once
			`.some((a) => getComputedStyle(a.parentNode).visibility === "hidden")`)
		caption := p.Text(".caption")
		release()
		p.WaitFor("html[data-ready]")
		p.WaitText("#caption", caption)
	}

	p, _ := open("/raft-leader-crash.html?t=m5") // the caption has a bold name
	p.Wait(`document.querySelector("#rest.shown")?.naturalWidth > 0`)

	p, _ = open("/article.html")
	p.Wait(`document.querySelector("#crash")?.shadowRoot`)
	Eval[bool](p, `(document.querySelector("#crash").press(), true)`)
	p.Wait(heard("crash", "marker") + `.length > 0 && document.querySelector("#crash").frame.className === "on"`)
}

func TestExtendedALinkWinsOverAFiguresLoop(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := t.TempDir()
	export := exec.Command(binary(t), "export", "-format", "html", "-dir", dir, "/embed?s=raft-leader-crash&loop=1&until=m5")
	if out, err := export.CombinedOutput(); err != nil {
		t.Fatalf("parley export: %v: %s", err, out)
	}

	p := New(t, &Server{URL: "file://" + dir})
	p.Go("/raft-leader-crash.html?t=m3")
	p.WaitFor(`html[data-ready] #play[aria-label="Continue"]`)
	p.Wait(figureShowsCrash)
	p.Click("#play")
	p.WaitFor("#play.i-pause")

	p.Go("/raft-leader-crash.html")
	p.WaitFor("html[data-ready] #play.i-pause")
}

// An exported figure whose program is damaged or missing says so, on a host and on a disk, and restarts once it is there.
func TestExtendedFigureWithoutItsProgram(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := exportFigures(t)
	programs, err := stray.Glob(filepath.Join(dir, "figures", "parley.*.js"))
	if err != nil || len(programs) != 1 {
		t.Fatalf("the programs are %q (error: %v)", programs, err)
	}
	whole, err := os.ReadFile(programs[0])
	if err != nil {
		t.Fatal(err)
	}
	write := func(content []byte) error { return os.WriteFile(programs[0], content, 0o644) }

	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
	}))
	defer host.Close()

	for _, site := range []string{host.URL, "file://" + dir} {
		for _, c := range []struct {
			damage     func() error
			lang, says string
		}{
			{func() error { return os.Remove(programs[0]) }, "zh", "本页的一个文件缺失或已损坏"},
			{func() error { return write(whole[:len(whole)/2]) }, "en", "a file of this page is missing or damaged"},
			{func() error { return write(whole[:bytes.LastIndex(whole, []byte("}"))]) }, "en", "missing or damaged"},
		} {
			if err := c.damage(); err != nil {
				t.Fatal(err)
			}
			p := New(t, &Server{URL: site})
			p.Expect("parley: damaged")
			p.Expect("/parley.")
			p.Go("/figures/raft-leader-crash.html?t=m3&lang=" + c.lang)
			p.WaitText("#boot-text", c.says)
			p.Wait(`document.querySelector("#alone").hidden`)

			if err := write(whole); err != nil {
				t.Fatal(err)
			}
			p.Click("#boot-again")
			p.Wait(`document.querySelector("#caption")?.textContent.startsWith("N3 ")`)
			p.Leave()
		}
	}
}

// TestExtendedLessonFromDisk steps through an exported lesson in both languages, with and without a site to link to.
func TestExtendedLessonFromDisk(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	program := binary(t)
	dir := t.TempDir()
	page, err := exec.Command(program, "export", "-format", "html", "/learn/leader-crash").Output()
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "lesson.html"), page, 0o644)
	}
	if err == nil {
		err = exec.Command(program, "export", "-format", "html", "-dir", dir, "-site", "https://parley.example/a", "/b/learn/leader-crash/2/").Run()
	}
	if err != nil {
		t.Fatal(err)
	}
	const visibleLinks = `[...document.links].filter(a => a.checkVisibility() && a.id !== "card-link").map(a => a.href)`
	const progress = `document.querySelector("#card-progress")?.textContent`
	p := New(t, &Server{URL: "file://" + dir})
	p.Go("/lesson.html")
	p.Wait(progress + `?.startsWith("Step 1 ") && getComputedStyle(document.querySelector("#card")).gridArea.startsWith("card")`)
	p.Wait(`document.title.startsWith("The leader crashes")`)
	p.Wait(`(() => {
		if (` + visibleLinks + `.length) throw new Error("a link leads nowhere: " + ` + visibleLinks + `);
		const next = document.querySelector("#card-on");
		return next.hidden || (next.click(), false);
	})()`)

	p.Go("/leader-crash-2.html?lang=zh")
	p.Wait(progress + `?.includes("2") && /[一-龥]/.test(document.querySelector("#card .told").textContent)`)
	p.Wait(`document.querySelector("#open").href === "https://parley.example/a/learn/leader-crash/2"`)
	p.Wait(visibleLinks + `.length > 1 && ` + visibleLinks + `.every(href => href.startsWith("https://parley.example/a/learn"))`)
}
