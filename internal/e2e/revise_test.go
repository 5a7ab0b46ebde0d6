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

const editorIsReady = "#draft-preview iframe.ready"

// runCommand runs the editor's command in a folder, with more flags. It returns the snippet and the messages.
func (p *Page) runCommand(dir string, flags ...string) (snippet, messages string, err error) {
	p.t.Helper()
	return p.runCommandOf("#draft-command", dir, flags...)
}

// replaceFigure runs the command of the editor's second button, which must succeed.
func (p *Page) replaceFigure(dir string) {
	p.t.Helper()
	if _, messages, err := p.runCommandOf("#draft-replacing", dir); err != nil {
		p.t.Fatalf("the command that replaces fails: %v\n%s", err, messages)
	}
}

func (p *Page) runCommandOf(selector, dir string, flags ...string) (snippet, messages string, err error) {
	p.t.Helper()
	words := strings.Fields(strings.ReplaceAll(p.value(selector), `"`, ""))[2:] // after "parley export"
	var stderr strings.Builder
	export := exec.CommandContext(p.t.Context(), binary(p.t), append(append([]string{"export"}, flags...), words...)...)
	export.Dir, export.Stderr = dir, &stderr
	stdout, err := export.Output()
	return string(stdout), stderr.String(), err
}

// exportFigure is like runCommand, but the command must succeed.
func (p *Page) exportFigure(dir string, flags ...string) (snippet string) {
	p.t.Helper()
	snippet, messages, err := p.runCommand(dir, flags...)
	if err != nil {
		p.t.Fatalf("the editor's command fails: %v\n%s", err, messages)
	}
	return snippet
}

// retype replaces the text of a field of the editor, and waits until the figure has it.
func (p *Page) retype(selector, text string) {
	p.t.Helper()
	command := p.value("#draft-command")
	p.Click(selector)
	Eval[bool](p, `(document.querySelector(`+quote(selector)+`).select(), true)`)
	p.Type(selector, text+"\t")
	p.Wait(`document.querySelector("#draft-command").value !== ` + quote(command))
}

// captionRun opens the editor from the dialog for sharing, generates captions, and rewrites the last one.
func (p *Page) captionRun(title, caption string) {
	p.t.Helper()
	p.Click("#draft")
	p.WaitFor(editorIsReady)
	p.retype("#draft-title", title)
	p.Click(`[data-do="suggest"]`)
	p.WaitFor("#draft-caption-1")
	p.retype("#"+Eval[string](p, `[...document.querySelectorAll("textarea[id^=draft-caption-]")].at(-1).id`), caption)
}

// insertCaption adds a caption just before the second one.
func (p *Page) insertCaption(caption string) {
	p.t.Helper()
	const count = `document.querySelectorAll("textarea[id^=draft-caption-]").length`
	before := Eval[string](p, `String(`+count+`)`)

	// The preview also reports where the editor has sent it, so only its marker says when the second caption is.
	Eval[bool](p, `(addEventListener("message", ({data}) => {
			if (data.type === "marker" && data.marker === 2) window.second ??= data.t;
			if (data.type === "time" && !data.playing) window.previewed = data.t;
		}),
		window.seek = (to) => document.querySelector("`+editorIsReady+`").contentWindow.postMessage({parley: 1, type: "seek", to}, "*"),
		seek("m2"), true)`)
	p.Wait(`window.second > 0`)
	Eval[bool](p, `(seek(second - 2e6 + "ns"), true)`)
	p.Wait(`window.previewed === second - 2e6`)

	p.Click(`[data-do="add"]`)
	p.Wait(count + ` > ` + before + ` && document.activeElement.id === "draft-caption-1"`)
	p.retype("#draft-caption-1", caption)
}

// editorFields is an expression for all that the author has chosen and typed in the editor.
const editorFields = `[...document.querySelectorAll(".draft :is(input, select, textarea)[data-do]")]
	.map((field) => field.dataset.do + "=" + (field.type === "checkbox" ? field.checked : field.value)).join("\n")`

// expectFields waits for the editor, and compares its fields.
func (p *Page) expectFields(when, want string) {
	p.t.Helper()
	p.WaitFor(editorIsReady)
	if got := Eval[string](p, editorFields); got != want {
		p.t.Errorf("%s, the editor has\n%s\nwant\n%s", when, got, want)
	}
}

// TestExtendedAuthorRevisesAPost publishes two posts whose figures have the same title, and revises the first figure from
// its exported page.
func TestExtendedAuthorRevisesAPost(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const firstCaption, secondCaption, inserted = "The first post ends here.", "The second post ends here.", "This was added later."
	const firstID, secondID = "figure-failover", "figure-second"
	blog := newStaticHost(t)
	if err := os.Mkdir(blog.dir, 0o755); err != nil {
		t.Fatal(err)
	}

	author := sendable(t)
	author.captionRun("Failover", firstCaption)
	author.Click("#draft-part-logs")
	author.Wait(`document.querySelector("#draft-command").value.includes("logs")`)
	firstSnippet := author.exportFigure(blog.dir)
	links := strings.Split(strings.TrimSpace(author.value("#draft-links")), "\n")
	lastLink := links[len(links)-1]
	firstFields := Eval[string](author, editorFields)

	author.Reload() // with the editor open
	author.Wait(ready)
	author.share()
	author.Click("#draft")
	author.expectFields("after a reload", firstFields)

	// Another run gets the same title and the same look.
	author.Press(kb.Escape)
	author.Wait(`document.querySelector(".draft") === null`)
	author.Go("/#s=raft-leader-crash&t=1.651s")
	author.Wait(`document.body.textContent.includes("The leader crashes")`)
	author.Wait(ready)
	author.share()
	author.captionRun("Failover", secondCaption)
	if !Eval[bool](author, `document.querySelector("#draft-part-logs").checked`) {
		author.Click("#draft-part-logs")
	}
	author.Wait(`document.querySelector("#draft-command").value.includes("logs")`)
	_, refusal, err := author.runCommand(blog.dir)
	if err == nil || !strings.Contains(refusal, "-replace") || !strings.Contains(refusal, "-name") {
		t.Fatalf("the export of another figure with the same title says %q: %v", refusal, err)
	}
	author.retype("#draft-name", "second")
	secondSnippet := author.exportFigure(blog.dir)

	// A year later, the author has only the published page.
	later := New(t, author.Server)
	later.Go("/")
	later.Wait(ready)
	later.drop(filepath.Join(blog.dir, "figures", "failover.html"))
	later.expectFields("opened from the page", firstFields)
	later.insertCaption(inserted)
	later.replaceFigure(blog.dir)

	for id, post := range map[string]string{firstID: firstSnippet + lastLink, secondID: secondSnippet} {
		page := `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,"><script>` + hearFigures + `</script>` + post
		if err := os.WriteFile(filepath.Join(blog.dir, id+".html"), []byte(page), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	reader := New(t, blog.Server)
	playUntil := func(id, caption string) {
		reader.Wait(heard(id, "marker") + `.some((m) => m.caption === ` + quote(caption) + `) ||
			(document.getElementById("` + id + `").send?.({type: "play"}), false)`)
	}

	// The link was written before the caption was inserted.
	reader.Go("/" + firstID + ".html")
	playUntil(firstID, inserted)
	reader.Click("[data-parley-goto]")
	reader.Wait(heard(firstID, "marker") + `.at(-1).caption === ` + quote(firstCaption))

	reader.Go("/" + secondID + ".html")
	playUntil(secondID, secondCaption)
}

// TestExtendedHTMLFiles opens a page that a release has exported, a single page, and pages that hold no figure.
func TestExtendedHTMLFiles(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dir := t.TempDir()
	write := func(name string, content []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	export := func(args ...string) []byte {
		page, err := exec.CommandContext(t.Context(), binary(t), append([]string{"export", "-format", "html"}, args...)...).Output()
		if err != nil {
			t.Fatalf("parley export %s: %v", args, err)
		}
		return page
	}
	p := Open(t, "/")
	p.Wait(ready)

	// If the page rendered the file, the console would report its style and its image.
	p.drop(write("article.html", []byte(`<!doctype html><style>*{}</style><img src="/missing">`)))
	p.WaitText("body", "this HTML file holds no figure")
	p.drop(write("lesson.html", export("/learn/leader-crash")))
	p.WaitText("body", "it is an exported lesson")

	p.drop(filepath.Join(Top(), "cmd/parley/testdata/stored/8d7ab05ca/article/figures/a-stored-figure.html"))
	p.Wait(`document.querySelector("#draft-title")?.value === "A stored figure"`)
	p.Wait(`document.querySelector("#draft-replacing").value.includes("-name a-stored-figure -replace")`)

	// The editor is still open.
	p.drop(write("single.html", export("-view", "ring,logs", "raft-leader-crash")))
	p.Wait(`document.querySelectorAll(".draft").length === 1 && document.querySelector("#draft-title")?.value === "The leader crashes"`)
	p.Wait(`document.querySelector("#draft-part-logs").checked`)
	p.WaitFor(editorIsReady)
}
