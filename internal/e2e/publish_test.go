package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/tier"
)

const membershipScript = `title One server at a time is not enough
nodes 4
clients 2
latency 10ms jitter 0s
option election-timeout-min 5s
option election-timeout-max 10s
off raft.change-after-commit
names Alice Bob
for 540ms
at 1ms timeout n1
at 50ms request c1 via n1: set x 1
at 140ms mark Four voters. **N1** leads term 1, and x = 1 is committed.
at 150ms partition n1
at 155ms operator via n1: remove n4
at 170ms mark N1 is cut off just as it is told to remove N4. It uses {N1, N2, N3} at once, though nobody else has heard of it.
at 180ms timeout n2
at 195ms cut n2 > n3
at 210ms mark N2 wins term 2 with N3 and N4. Its no-op never reaches N3.
at 215ms operator via n2: remove n1
at 250ms request c1 via n2: set x 2
at 320ms mark N2 removes N1. Two of {N2, N3, N4} are a majority, so N2 and N4 commit x = 2. Alice gets "ok".
at 330ms partition n1 n3 | n2 n4
at 395ms timeout n1
at 440ms mark N1 and N3 are two of {N1, N2, N3}. N1 wins term 3 without x = 2.
at 450ms request c2 via n1: get x
at 520ms mark Bob reads x = 1. An acknowledged write is gone.
`

// TestExtendedFigureOutlivesItsLocalServer makes a figure as under make run, stops that server, and reads the article.
func TestExtendedFigureOutlivesItsLocalServer(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const lastCaption = "Bob reads x = 1. An acknowledged write is gone."
	const articleHead = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">`

	run := exec.CommandContext(t.Context(), binary(t), "run", "-format", "link", "-")
	run.Stdin = strings.NewReader(membershipScript)
	link, err := run.Output()
	_, code, isLink := strings.Cut(strings.TrimSpace(string(link)), "#")
	if !isLink { // the exit status only tells of the lost write
		t.Fatalf("parley run prints %q: %v", link, err)
	}

	local := Serve(t)
	author := New(t, local)
	author.Go("/#" + code + "&t=540ms")             // with a moment, it opens in the playground and not as a story
	author.Wait(find("window", tick) + " !== null") // the warning about the rule leaves it no room
	author.share()
	author.Click("#draft")
	author.WaitFor("#draft-preview iframe.ready")
	author.WaitText("#draft-local", "cannot reach this server")
	Eval[bool](author, `(parley.outside.save = (name, type, file) => { window.saved = {name, file}; }, true)`)
	author.Click(".draft header .main")
	author.Wait(`document.activeElement.id === "draft-saved"`)

	saved := Eval[map[string]string](author, `saved`)
	pageHTML := author.value("#draft-saved")
	siteHTML := author.value("#draft-snippet") + author.value("#draft-links")
	author.Leave()
	local.Kill()

	t.Run("single page", func(t *testing.T) {
		if want := "one-server-at-a-time-is-not-enough.html"; saved["name"] != want {
			t.Errorf("the page is named %q, want %q", saved["name"], want)
		}
		if strings.Contains(saved["file"], local.URL) {
			t.Errorf("the page refers to %s", local.URL)
		}

		blog := newStaticHost(t)
		if err := os.Mkdir(blog.dir, 0o755); err != nil {
			t.Fatal(err)
		}
		for name, content := range map[string]string{"index.html": articleHead + pageHTML, saved["name"]: saved["file"]} {
			if err := os.WriteFile(filepath.Join(blog.dir, name), []byte(content), 0o644); err != nil {
				t.Fatal(err)
			}
		}

		reader := New(t, blog.Server)
		reader.Go("/")
		reader.Wait(`frames[0].document.querySelector("a > svg") !== null`)
		reader.Click("iframe")
		reader.Wait(`frames[0].document.querySelector("#caption")?.textContent.startsWith(` + quote(lastCaption) + `) ||
			(frames[0].postMessage({parley: 1, type: "play"}, "*"), false)`)
		if Eval[bool](reader, `frames[0].document.querySelector("#open").checkVisibility()`) {
			t.Error("the figure shows a link to a playground")
		}
	})

	t.Run("static copy of Parley", func(t *testing.T) {
		site := serveStatic(t)
		reader := New(t, site.Server)
		reader.visit(serveArticle(t, map[string]string{
			"index.html": articleHead + `<script>` + hearFigures + `</script>` + strings.ReplaceAll(siteHTML, local.URL, site.URL),
		}))
		const id = "figure-one-server-at-a-time-is-not-enough"
		reader.Wait(`document.images[0].naturalWidth > 0 && document.getElementById("` + id + `").shadowRoot !== null`)
		reader.Click(`[data-parley-goto^="` + id + `#"]`)
		reader.Wait(heard(id, "marker") + `.at(-1)?.caption === ` + quote(lastCaption) + ` ||
			(document.getElementById("` + id + `").send({type: "play"}), false)`)
	})
}

// TestExtendedChineseEditorExportsAChinesePoster runs the editor's command for a built-in run, whose script is English.
func TestExtendedChineseEditorExportsAChinesePoster(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	author := New(t, Serve(t))
	author.preferLanguage("zh-CN,zh")
	author.Go("/#s=raft-leader-crash&t=1.65s")
	author.Wait(ready)
	author.share()
	author.Click("#draft")
	author.WaitFor("#draft-preview iframe.ready")

	words := strings.Fields(strings.ReplaceAll(author.value("#draft-command"), `"`, ""))
	export := exec.CommandContext(t.Context(), binary(t), words[1:]...)
	export.Dir = t.TempDir()
	snippet, err := export.Output()
	if err != nil || !strings.Contains(string(snippet), `alt="领导者`) {
		t.Fatalf("%s prints %s: %v", words, snippet, err)
	}
	poster, err := os.ReadFile(filepath.Join(export.Dir, "figures", "raft-leader-crash.svg"))
	if err != nil || !strings.Contains(string(poster), "<title>领导者") || strings.Contains(string(poster), ">follower") {
		t.Errorf("the poster is not Chinese (%v):\n%s", err, poster)
	}
}
