package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/internal/tier"
	"parley/server/picture/poster"
	"parley/web/texts"
)

// surfaces are where the parts of a figure are shown.
var surfaces = map[string]string{
	"ring": "#ring", "logs": "#logs", "timeline": "#timeline", "feed": "#feed", "inspector": "#panel", "pseudocode": "#panel .code",
}

// TestExtendedFiguresAreComplete shows figures in the height that an article reserves for them: at every width, all
// parts and the longest caption can be seen.
func TestExtendedFiguresAreComplete(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const name = "raft-figure-8"
	script, _ := library.Script(name, catalog.Known())
	longest := 0
	for i, m := range script.Markers {
		if len(m.Caption) > len(script.Markers[longest].Caption) {
			longest = i
		}
	}
	s := Serve(t)
	p := New(t, s)
	for _, view := range []string{"ring", "ring,logs,timeline,feed,inspector,pseudocode"} {
		p.Go(fmt.Sprintf("/embed?s=%s&view=%s&t=m1", name, view))
		p.Wait(ready)
		for range longest {
			p.Press(kb.PageDown)
		}
		p.Wait(`document.getElementById("caption").textContent === ` + quote(texts.Plain(script.Markers[longest].Caption)))
		for _, width := range []int{280, 320, 480, 559, 560, 640, 900} {
			p.Size(width, poster.FigureHeight(&script, view, false, width))
			p.Wait(`innerWidth === ` + fmt.Sprint(width))
			for _, part := range append([]string{"caption"}, strings.Split(view, ",")...) {
				selector, least := surfaces[part], 100
				if part == "caption" {
					selector, least = "#caption", 20
				}
				p.Wait(fmt.Sprintf(`(() => {
					const e = document.querySelector(%q), box = e.getBoundingClientRect(), time = document.querySelector(".time").getBoundingClientRect();
					return %t || box.height >= %d && box.top >= 28 && box.bottom <= time.top + 1 && (e.id !== "caption" || e.scrollHeight <= e.clientHeight);
				})()`, selector, part == "pseudocode", least))
			}
		}
	}
}

// TestExtendedFigureFollowsItsPage switches the theme of an article while a figure runs, and prints it.
func TestExtendedFigureFollowsItsPage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/example.html")
	p.Wait(`customElements.get("parley-play") && document.getElementById("election").shadowRoot`)
	Eval[bool](p, `(() => {`+hearFigures+`; return true })()`)
	Eval[bool](p, `(`+startButton("election")+`.click(), true)`)
	p.Wait(heard("election", "ready") + `.length === 1`)
	ground := inFigure("election", `getComputedStyle(root.body).backgroundColor`)
	light := Eval[string](p, ground)
	Eval[bool](p, `(document.documentElement.style.colorScheme = "dark", true)`)
	p.Wait(ground + ` !== ` + quote(light))
	Eval[bool](p, `(document.documentElement.style.colorScheme = "light", true)`)
	p.Wait(ground + ` === ` + quote(light))
	Eval[bool](p, `(document.getElementById("election").setAttribute("theme", "dark"), true)`)
	p.Wait(ground + ` !== ` + quote(light))

	p.do("print", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
		return err
	}))
	p.Wait(`(() => {
		const figure = document.getElementById("election"), image = figure.querySelector("img");
		const hidden = [...figure.shadowRoot.querySelectorAll("iframe, button")].every(e => getComputedStyle(e).display === "none");
		return hidden && image.checkVisibility() && image.offsetHeight === figure.offsetHeight && getComputedStyle(image).colorScheme === "light";
	})()`)
}

// TestExtendedFigureFitsItsWrapper puts an exported figure into wrappers that take their width from their contents.
func TestExtendedFigureFitsItsWrapper(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	blog := newStaticHost(t)
	figure, err := exec.CommandContext(t.Context(), binary(t),
		"export", "-format", "html", "raft-leader-crash", "-dir", filepath.Join(blog.dir, "figures")).Output()
	if err != nil {
		t.Fatal(err)
	}
	article := fmt.Appendf(nil, `<!doctype html><link rel="icon" href="data:,"><body style="margin:0">%[1]s
		<figure style="margin:0;width:fit-content;max-width:100%%">%[1]s<figcaption>Failover</figcaption></figure>
		<figure style="margin:0;display:table">%[1]s</figure>
		<div style="display:flex;justify-content:center">%[1]s</div>
		<div style="display:grid;place-items:center">%[1]s</div>`, figure)
	if err := os.WriteFile(filepath.Join(blog.dir, "index.html"), article, 0o644); err != nil {
		t.Fatal(err)
	}

	p := New(t, blog.Server)
	p.Go("/")
	for _, width := range []int{1280, 390} {
		p.Size(width, 650)
		p.Wait(`innerWidth === ` + fmt.Sprint(width))
		p.Wait(`(() => {
			const {clientWidth, scrollWidth} = document.documentElement, [plain, ...wrapped] = document.querySelectorAll("parley-play");
			const fits = (figure) => figure.offsetWidth === Math.min(640, clientWidth) && figure.offsetHeight === plain.offsetHeight;
			return scrollWidth === clientWidth && plain.offsetWidth === clientWidth && wrapped.every(fits);
		})()`)
	}
}

func TestExtendedALinkToAMomentRestsThere(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const isPlaying = `document.querySelector("#play").className.includes("i-pause")`
	p := Open(t, "/embed?s=raft-leader-crash&t=m4")
	p.Wait(ready)
	p.settle()
	if Eval[bool](p, isPlaying) {
		t.Error("the figure plays by itself")
	}
	p.Click("#play")
	p.Wait(isPlaying)

	p.Go("/embed?s=raft-leader-crash&t=m4&loop=1")
	p.Wait(ready + ` && ` + isPlaying)
}
