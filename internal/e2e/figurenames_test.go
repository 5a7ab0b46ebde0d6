package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// blog is a folder of posts on a plain file server.
type blog struct {
	*staticHost
	t *testing.T
}

func newBlog(t *testing.T) blog {
	b := blog{newStaticHost(t), t}
	if err := os.Mkdir(b.dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b blog) write(name, content string) {
	b.t.Helper()
	if err := os.WriteFile(filepath.Join(b.dir, name), []byte(content), 0o600); err != nil {
		b.t.Fatal(err)
	}
}

func (b blog) post(name, body string) {
	b.t.Helper()
	b.write(name, `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,"><script>`+hearFigures+`</script>`+body)
}

// expectCaption opens a post whose text has a link to a caption, and follows that link.
func (b blog) expectCaption(post, id, caption string) {
	b.t.Helper()
	reader := New(b.t, b.Server)
	reader.Go("/" + post)
	reader.Wait(`document.getElementById("` + id + `").shadowRoot !== null`)
	reader.Click("[data-parley-goto]")
	reader.Wait(heard(id, "marker") + `.at(-1)?.caption === ` + quote(caption))
	reader.Leave()
}

// lastLink returns the editor's link to the last caption.
func (p *Page) lastLink() string {
	links := strings.Split(strings.TrimSpace(p.value("#draft-links")), "\n")
	return links[len(links)-1]
}

// saveFigure saves the figure as a single page in a blog, and returns the HTML for a post.
func (p *Page) saveFigure(b blog, wantFile string) string {
	p.t.Helper()
	Eval[bool](p, `(parley.outside.save = (name, type, file) => { window.saved = {name, file}; }, true)`)
	p.Click(`section [data-page="save"]`)
	p.WaitText(".draft", "expects the file "+wantFile)

	saved := Eval[map[string]string](p, `saved`)
	b.write(saved["name"], saved["file"])
	return p.value("#draft-saved")
}

// TestExtendedAuthorMakesMistakes makes a second figure from the page of the first, with the same title.
func TestExtendedAuthorMakesMistakes(t *testing.T) {
	tier.Extended.Require(t)
	for name, flags := range map[string][]string{"local server": nil, "public server": {"-url", "http://parley.example"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			makeMistakes(t, serve(t, t.TempDir(), flags...))
		})
	}
}

func makeMistakes(t *testing.T, site *Server) {
	const title, crash, split, playground = "Leader crash", "The leader is gone.", "The network is split.", "https://parley.example/play"
	b := newBlog(t)
	author := New(t, site)
	expectRefusal := func(when string) {
		t.Helper()
		if _, messages, err := author.runCommand(b.dir); err == nil || !strings.Contains(messages, "holds another figure") {
			t.Fatalf("%s, the command says %q: %v", when, messages, err)
		}
	}
	reopen := func() {
		author.drop(filepath.Join(b.dir, "figures", "leader-crash.html"))
		author.Wait(`document.querySelector("#draft-title")?.value === ` + quote(title))
		author.WaitFor(editorIsReady)
	}
	endWith := func(caption string) {
		author.share()
		author.Click("#draft")
		author.WaitFor(editorIsReady)
		author.retype("#"+Eval[string](author, `[...document.querySelectorAll("textarea[id^=draft-caption-]")].at(-1).id`), caption)
	}
	closeEditor := func() {
		author.Press(kb.Escape)
		author.Wait(`document.querySelector(".draft") === null`)
	}

	author.Go("/#s=raft-leader-crash&t=1.651s")
	author.Wait(ready)
	endWith(crash)
	author.retype("#draft-title", title)
	b.post("crash.html", author.exportFigure(b.dir, "-site", playground)+author.lastLink())
	b.post("crash-single.html", author.saveFigure(b, "leader-crash.html"))
	closeEditor()

	// Only the second button replaces the page, which keeps its link to the playground.
	reopen()
	author.Click("#draft-part-logs")
	author.Wait(`document.querySelector("#draft-command").value.includes("logs")`)
	expectRefusal("straight from the page")
	author.replaceFigure(b.dir)
	if page, _ := os.ReadFile(filepath.Join(b.dir, "figures", "leader-crash.html")); !strings.Contains(string(page), playground) {
		t.Error("the revised page has lost its link to the playground")
	}
	author.retype("#draft-title", "Something else")
	expectRefusal("with another title")
	closeEditor()

	// Another run from the same page.
	reopen()
	closeEditor()
	author.Click(`[data-act="minority"]`)
	author.WaitFor(`[data-act="heal"]`)
	endWith(split)
	expectRefusal("with another run")

	author.retype("#draft-name", "Split brain")
	b.post("split.html", author.exportFigure(b.dir)+author.lastLink())
	b.post("split-single.html", author.saveFigure(b, "split-brain.html"))
	author.Leave()

	check := exec.CommandContext(t.Context(), binary(t), "check", b.dir)
	if said, err := check.CombinedOutput(); err != nil {
		t.Errorf("parley check: %v\n%s", err, said)
	}
	b.expectCaption("crash.html", "figure-leader-crash", crash)
	b.expectCaption("split.html", "figure-split-brain", split)
	for post, caption := range map[string]string{"crash-single.html": crash, "split-single.html": split} {
		reader := New(t, b.Server)
		reader.Go("/" + post)
		reader.Wait(`frames[0].document.querySelector("a > svg") !== null`)
		reader.Click("iframe")
		reader.Wait(`frames[0].document.querySelector("#caption")?.textContent.startsWith(` + quote(caption) + `) ||
			(frames[0].postMessage({parley: 1, type: "seek", to: "m" + (window.next = (window.next ?? 0) % 20 + 1)}, "*"), false)`)
		reader.Leave()
	}
}

func TestExtendedOneCommandBuildsABlogsFigures(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	b := newBlog(t)
	for _, name := range []string{"one", "two"} {
		b.write(name+".txt", "figure "+name+" view=ring,logs\ntitle The same title\nat 100ms mark First.\nat 400ms mark This is "+name+".\n")
	}

	export := exec.CommandContext(t.Context(), binary(t), "export", "one.txt", "two.txt", "-dir", "figures")
	export.Dir, export.Stderr = b.dir, t.Output()
	snippets, err := export.Output()
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{"one", "two"} {
		b.post(name+".html", `<button data-parley-goto="figure-`+name+`#400ms">Show</button>`+string(snippets))
		b.expectCaption(name+".html", "figure-"+name, "This is "+name+".")
	}
}
