package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"parley/internal/tier"
)

// TestExtendedExportedFigureInABlog pastes what the editor offers into pages that were not made for it.
func TestExtendedExportedFigureInABlog(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	blog := newStaticHost(t)
	if err := os.Mkdir(blog.dir, 0o755); err != nil {
		t.Fatal(err)
	}
	shell := func(command string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `parley() { "$0" "$@"; }; `+command, binary(t))
		cmd.Dir, cmd.Stderr = blog.dir, t.Output()
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	publish := func(name, body string) string {
		t.Helper()
		const head = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,"><script>` + hearFigures + `</script>`
		if err := os.WriteFile(filepath.Join(blog.dir, name), []byte(head+body), 0o644); err != nil {
			t.Fatal(err)
		}
		return "/" + name
	}

	// The figure's id comes from its title, from its digest, or from its scenario.
	const id = "figure-raft-leader-crash"
	site := Serve(t)
	author := New(t, site)
	author.Go("/#s=raft-leader-crash&t=1.65s")
	author.Wait(ready)
	author.share()
	author.Click("#draft")
	author.WaitFor("#draft-preview iframe.ready")

	var snippet string
	for _, c := range []struct{ title, id string }{{"一次选举", "figure-一次选举"}, {"", "figure-run-"}, {"The leader crashes", id}} {
		author.pick("#draft-title", c.title)
		author.Wait(`document.querySelector("#draft-links").value.includes(` + quote(c.id) + `)`)
		snippet = shell(author.value("#draft-command"))
		publish("post.html", snippet+author.value("#draft-links"))
		shell("parley check post.html")
	}
	author.Leave()

	t.Run("links and theme", func(t *testing.T) {
		p := New(t, blog.Server)
		setSystem := func(scheme string) {
			p.do("set the system's theme", command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
				Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
			}))
		}
		expect := func(scheme string) {
			t.Helper()
			p.Wait(inFigure(id, `getComputedStyle(root.documentElement).colorScheme.replace(" only", "")`) + ` === ` + quote(scheme))
		}

		setSystem("dark")
		p.Go("/post.html")
		p.Wait(`getComputedStyle(document.images[0]).colorScheme === "light"`)
		for _, marker := range []string{"3", "2"} {
			p.Click(`[data-parley-goto]:nth-of-type(` + marker + `)`)
			p.Wait(heard(id, "marker") + `.at(-1)?.marker === ` + marker)
		}
		expect("light")

		Eval[string](p, `document.body.style.cssText = "transition:color .1s;color:oklch(.9 0 0)"`)
		expect("dark")
		Eval[string](p, `document.body.style.cssText = "color:#333"`)
		expect("light")

		Eval[string](p, `document.body.style.cssText = "color-scheme:light dark;color:CanvasText"`)
		expect("dark")
		setSystem("light")
		expect("light")
	})

	t.Run("another site's figure", func(t *testing.T) {
		p := New(t, blog.Server)
		link := site.URL + "/s/raft-minority"
		p.Go(publish("two.html", snippet+`<parley-play id="other" src="`+link+`"></parley-play>
			<parley-play id="hostile" src="javascript:alert(1)"></parley-play>`))
		p.Wait(heard("other", "error") + `[0]?.text.includes("can't play")`)
		p.Wait(`other.shadowRoot.querySelector("p").checkVisibility() && other.shadowRoot.querySelector("a").href === ` + quote(link))
		p.Wait(heard("hostile", "error") + `.length === 1 && !hostile.shadowRoot.querySelector("a")`)
	})

	t.Run("sanitized", func(t *testing.T) {
		p := New(t, blog.Server)
		withoutScript, _, _ := strings.Cut(snippet, "<script")
		withoutElement := regexp.MustCompile(`</?parley-play[^>]*>`).ReplaceAllString(withoutScript, "")
		for name, html := range map[string]string{"kept.html": withoutScript, "removed.html": withoutElement} {
			p.Go(publish(name, `<main style="width:640px"><p>Before</p>`+html+`<p>After</p></main>`))
			p.Wait(`(() => {
				const [before, poster, after] = [...document.querySelectorAll("p, img")].map(e => e.getBoundingClientRect());
				return poster.height > 300 && [poster.top - before.bottom, after.top - poster.bottom].every(gap => gap >= 0 && gap < 50);
			})()`)
		}
	})
}
