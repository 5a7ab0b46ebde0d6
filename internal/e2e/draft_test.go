package e2e

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

func TestExtendedFigureIsEditedAsAScript(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	p.Type("#draft-title", "Twice\t")
	p.Click(`[data-page="script"]`)
	p.Wait(`document.querySelector("#script-text")?.value.startsWith("figure view=ring\ntitle Twice")`)
	Eval[bool](p, `(document.getElementById("script-text").select(), true)`)
	p.Type("#script-text", "nodes many")
	p.Click("#script-run")
	p.WaitFor("#script-line:not([hidden])")
	p.Wait(`document.querySelector("#script-text").value.includes("nodes many")`)
}

// TestExtendedAuthor makes a figure of a run by hand, puts it into an article on another site, which a phone shows,
// and plays it to the end.
func TestExtendedAuthor(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	p.Type("#draft-title", "Twice\t")
	showedLogs := Eval[bool](p, `document.querySelector("#draft-part-logs").checked`)
	p.Click("#draft-part-logs")
	p.Click(`[data-do="suggest"]`)
	p.WaitFor("#draft-caption-2")
	const first = "This leader will not last."
	p.Click("#draft-caption-0")
	Eval[bool](p, `(document.getElementById("draft-caption-0").select(), true)`)
	p.Type("#draft-caption-0", first)

	// The caption is in what is copied, though the field was left by the click.
	Eval[bool](p, `(navigator.clipboard.write = async (items) => { window.copied = await (await items[0].getType("text/plain")).text(); }, true)`)
	p.Click(`[data-page="copy draft-snippet"]`)
	p.Wait(`window.copied !== undefined`)
	snippet := Eval[string](p, `copied`)
	id, _, _ := strings.Cut(strings.TrimPrefix(snippet, `<parley-play id="`), `"`)
	if id != "figure-twice" || !strings.Contains(snippet, id+`" src="`+p.Server.URL+`/s/`) || strings.Contains(snippet, " t=") {
		t.Fatalf("the article gets\n%s", snippet)
	}
	if strings.Contains(snippet, "logs") == showedLogs {
		t.Errorf("the checkbox for the logs had no effect on\n%s", snippet)
	}
	p.Click(`[data-page="copy draft-links"]`)
	p.Wait(`copied.startsWith("<a ")`)
	links := Eval[string](p, `copied`)

	// The figure is also a file that needs no server.
	Eval[bool](p, `(parley.outside.save = async (name, type, file) => { window.saved = [name, type, file]; }, true)`)
	p.Click(`[data-page="save"]`)
	p.Wait(`window.saved?.[0] === "twice.html" && saved[1] === "text/html" && saved[2].startsWith("<!doctype html>") && saved[2].includes("<title>Twice")`)
	p.Wait(`document.querySelector("#draft-saved")?.value.includes("href='" + saved[0] + "'")`)

	// The preview shows the figure as readers get it.
	p.Wait(`document.querySelector("#draft-preview iframe.ready").contentDocument.querySelector("#name").textContent === "Twice"`)

	// When the editor is closed, the page has the run with its captions.
	p.Press(kb.Escape)
	p.Wait(`document.querySelector(".draft") === null`)
	p.share()
	p.Click("#draft:enabled")
	p.Wait(`document.querySelector("#draft-caption-0")?.value === ` + quote(first))

	q := New(t, p.Server)
	q.Expect("inline style") // that article allows none; embed.js gives the figure its height
	q.Expect("style-src-attr")
	q.Size(320, 640)
	q.visit(elsewhere(t, p.Server, snippet+links))
	q.Wait(`document.getElementById("` + id + `")?.shadowRoot && document.querySelector("parley-play img").naturalWidth > 0`)
	Eval[bool](q, `(() => {`+hearFigures+`; return true })()`)
	q.Click(`[data-parley-goto]`)
	told := heard(id, "marker")
	q.Wait(told + `.at(-1)?.caption === ` + quote(first))
	// The figure begins at its first marker and plays, so it may tell of a marker again after the jump.
	last := strconv.Itoa(strings.Count(links, "\n"))
	q.Wait(told + `.at(-1).marker === ` + last + ` || (document.getElementById("` + id + `").send({type: "play"}), false)`)
	if heard := Eval[string](q, `String(new Set(`+told+`.map(m => m.marker)).size)`); heard != last {
		t.Errorf("the figure has told of %s of its %s markers", heard, last)
	}
}

func TestExtendedArticleOnDisk(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	p.Type("#draft-title", "Mine\t")
	p.Wait(`document.querySelector("#draft-snippet").value.includes('id="figure-mine"')`)
	p.Wait(`document.activeElement.id === "draft-name" && document.activeElement.value === "mine"`)
	article := filepath.Join(t.TempDir(), "article.html")
	if err := os.WriteFile(article, []byte(p.value("#draft-snippet")), 0o600); err != nil {
		t.Fatal(err)
	}
	p.visit("file://" + article)
	p.Wait(`document.images[0].naturalWidth === 640 && document.getElementById("figure-mine").shadowRoot !== null`)
	Eval[bool](p, `(() => {`+hearFigures+`; return true })()`)
	p.send("figure-mine", `{type: "play"}`)
	p.Wait(heard("figure-mine", "time") + `.some((time) => time.playing)`)
}

// The server stores no runs, as by default, so the main button copies the command.
func TestExtendedEditorKeepsALongText(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, serve(t, ""))
	p.Size(1366, 650)
	p.Go("/#s=raft-leader-crash&t=1.65s")
	p.Wait(ready)
	p.share()
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	Eval[bool](p, `(navigator.clipboard.write = async (items) => { window.copied = await (await items[0].getType("text/plain")).text(); }, true)`)

	const mainButton = `.draft header [data-page="copy draft-command"]`
	const isAtCaption = `document.querySelector(".draft").open && document.activeElement.id === "draft-caption-0"`
	long := strings.Repeat("字", 140)
	p.pick("#draft-caption-0", long)
	p.Click(mainButton)
	p.WaitText(".draft .wrong", "Caption 1 is 7 characters too long")
	p.Wait(isAtCaption)
	p.Click(`.draft [data-page="close"]`)
	p.Wait(isAtCaption)
	if p.value("#draft-caption-0") != long || Eval[bool](p, `"copied" in window`) || p.Text(mainButton) != "Copy the command" {
		t.Error("the text has been reverted, or the command has been copied")
	}

	Eval[bool](p, `(document.activeElement.select(), true)`)
	p.Type("#draft-caption-0", "One"+kb.Enter+"two")
	p.Click(mainButton)
	p.Wait(`window.copied?.startsWith("parley export") && document.querySelector("#draft-caption-0").value === "One two"`)
	p.Wait(`document.querySelector("#draft-preview iframe.ready").contentDocument.querySelector("#caption").textContent.includes("One two")`)
	p.Press(kb.Escape)
	p.Wait(`document.querySelector(".draft") === null`)
}
