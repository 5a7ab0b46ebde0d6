package e2e

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/chromedp/chromedp/kb"
	"github.com/evanw/esbuild/pkg/api"

	"parley/internal/tier"
)

// nodeModules is where make test-all installs the packages of npm/package.json.
const nodeModules = "build/e2e/node_modules"

// serveArticle serves files and, below /npm/, the npm packages. It returns a URL of another origin than Parley's.
func serveArticle(t *testing.T, files map[string]string) string {
	t.Helper()
	site := fstest.MapFS{"favicon.ico": {}}
	for name, text := range files {
		site[name] = &fstest.MapFile{Data: []byte(text)}
	}
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServerFS(site))
	mux.Handle("/npm/", http.StripPrefix("/npm", http.FileServer(http.Dir(nodeModules))))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// openEditor opens the figure editor with a scenario that has captions. The figure's id is "figure-mine".
func openEditor(t *testing.T, s *Server) *Page {
	t.Helper()
	if _, err := os.Stat(nodeModules); err != nil {
		t.Fatalf("the npm packages are missing; make test-all installs them: %v", err)
	}
	p := New(t, s)
	p.Go("/#s=raft-leader-crash&t=1.65s")
	p.Wait(ready)
	p.share()
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	for _, field := range []string{"#draft-caption-0", "#draft-title"} {
		Eval[bool](p, `(document.querySelector("`+field+`").select(), true)`)
		p.Type(field, "Mine {<\"&\t")
	}
	p.Wait(`document.querySelector("#draft-snippet").value.includes('id="figure-mine"')`)
	return p
}

const posterFillsFigure = `((image) => image?.naturalWidth > 0 && image.width > 0 && ["x", "y", "width", "height"].every(
	(side) => image.getBoundingClientRect()[side] === self["figure-mine"].getBoundingClientRect()[side]))(document.images[0])`

func TestExtendedFigureInMDX(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := openEditor(t, Serve(t))
	p.pick("#draft-theme", "dark")
	p.Click(`[data-do="form"][value="mdx"]`)
	p.WaitFor(`[value="mdx"][aria-pressed="true"]`)

	var stderr strings.Builder
	compile := exec.CommandContext(t.Context(), "node", "-e",
		`import("@mdx-js/mdx").then((mdx) => console.log(String(mdx.compileSync(fs.readFileSync(0)))))`)
	compile.Dir, compile.Stderr = nodeModules, &stderr
	compile.Stdin = strings.NewReader("# Raft\n\n" + p.value("#draft-snippet") + "\n\n" + p.value("#draft-links"))
	component, err := compile.Output()
	if err != nil {
		t.Fatalf("compile MDX: %v\n%s", err, &stderr)
	}
	// This is React's development build, whose warnings fail the test. As after a navigation in Docusaurus, the
	// element is already defined when React creates it.
	bundle := api.Build(api.BuildOptions{Bundle: true, Stdin: &api.StdinOptions{ResolveDir: nodeModules, Contents: string(component) + `
		import {createRoot} from "react-dom/client";
		customElements.whenDefined("parley-play").then(() => createRoot(document.querySelector("main")).render(MDXContent()));`}})
	if len(bundle.Errors) > 0 {
		t.Fatal(bundle.Errors)
	}
	p.visit(serveArticle(t, map[string]string{
		"article.js": hearFigures + string(bundle.OutputFiles[0].Contents),
		"index.html": `<!doctype html><main></main><script async src="` + p.Server.URL + `/embed.js"></script><script src="article.js"></script>`,
	}))
	p.Wait(posterFillsFigure + ` && self["figure-mine"].style.colorScheme === "dark"`)
	p.Click(`[data-parley-goto]:nth-of-type(3)`)
	p.Wait(heard("figure-mine", "marker") + `.at(-1)?.marker === 3`)
}

// The figure comes from a static site, and has its poster in a file.
func TestExtendedFigureInRevealJS(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := serveStatic(t)
	p := openEditor(t, host.Server)
	Eval[bool](p, `(parley.outside.save = (name, type, file) => { window.saved = {[name]: new TextDecoder().decode(file)}; }, true)`)
	p.Click(`[data-page="poster"]`)
	p.Wait(`window.saved !== undefined`)
	files, snippet := Eval[map[string]string](p, `saved`), p.value("#draft-snippet")
	if len(snippet) > 4000 {
		t.Errorf("the snippet has %d bytes, although the poster is a file", len(snippet))
	}
	files["index.html"] = `<!doctype html><link rel="stylesheet" href="npm/reveal.js/dist/reveal.css">
		<link rel="stylesheet" href="npm/reveal.js/dist/theme/white.css">
		<div class="reveal"><div class="slides"><section>` + snippet + `</section><section>2</section><section>3</section></div></div>
		<script src="npm/reveal.js/dist/reveal.js"></script><script>Reveal.initialize();` + hearFigures + `</script>`
	p.visit(serveArticle(t, files))
	p.Wait(`Reveal.isReady() && ` + posterFillsFigure)
	Eval[bool](p, `(self["figure-mine"].onclick = () => { window.whileLoading = getComputedStyle(self["figure-mine"].frame).visibility; }, true)`)
	p.Click("#figure-mine")
	p.Wait(heard("figure-mine", "ready") + `.length > 0`)
	if got := Eval[string](p, `whileLoading`); got != "visible" {
		t.Errorf("the loading iframe is %s, so on another site it gets no animation frames and cannot start", got)
	}
	Eval[bool](p, `(window.last = `+heard("figure-mine", "ready")+`[0].markers, true)`)
	p.send("figure-mine", `{type: "seek", to: "m" + (last - 1)}`)
	p.Wait(heard("figure-mine", "marker") + `.at(-1)?.marker === last - 1`)
	for _, slide := range []string{"0", "1", "2"} {
		p.Press(kb.PageDown)
		p.Wait(heard("figure-mine", "marker") + `.at(-1).marker === last && Reveal.getIndices().h === ` + slide)
	}
	p.Press(kb.ArrowLeft) // the figure passes on no arrow keys, so the deck must have the focus
	p.Wait(`Reveal.getIndices().h === 1`)
}

// codeInManual returns the lines of code in a section of docs/embed.md, for a site that a staticHost serves.
func codeInManual(t *testing.T, heading string) (lines []string) {
	t.Helper()
	manual, err := os.ReadFile("docs/embed.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "\n### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "    ") {
			lines = append(lines, strings.ReplaceAll(strings.TrimSpace(line), "/blog/", "/a/b/"))
		}
	}
	return lines
}

// TestExtendedPostInVitePress takes a Raft figure from the editor and a Paxos figure from a script, and follows the manual.
func TestExtendedPostInVitePress(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	local := Serve(t)
	author := openEditor(t, local)
	author.Click("#draft-part-feed")
	author.pick("#draft-speed", "2")
	author.Wait(`document.querySelector("#draft-command").value.includes("speed=2")`)
	raft := strings.TrimSuffix(strings.TrimPrefix(author.value("#draft-command"), "parley export "), " -dir figures")
	captionLink, _, _ := strings.Cut(author.value("#draft-links"), "\n")
	author.Leave()
	local.Kill()

	code := codeInManual(t, "VitePress")
	if len(code) != 6 {
		t.Fatalf("want two lines of configuration, three commands and a link: %q", code)
	}
	export, build, check, pageLink := code[2], code[3], code[4], code[5]

	checkout, err := os.Getwd()
	must(err)
	dir := t.TempDir()
	shell := func(command string) string {
		t.Helper()
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `parley() { "$0" "$@"; }; `+command, binary(t))
		cmd.Dir, cmd.Stderr = dir, &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", command, err, out, &stderr)
		}
		return string(out)
	}

	paxos := `-view flow "` + filepath.Join(checkout, "web/app/figure/testdata/lost-accept.txt") + `"`
	post := "# Post\n\n" + shell(strings.Replace(export, "FIGURE", raft, 1)) + "\n" + captionLink + "\n\n"
	post += shell(strings.Replace(export, "FIGURE", paxos, 1)) + strings.Repeat("\nA paragraph.\n", 30)
	post += "\n**" + strings.Replace(pageLink, "NAME", "mine", 1) + "**\n"
	const icon = `transformHead: () => [["link", {rel: "icon", href: "data:,"}]],`
	must(os.CopyFS(dir, fstest.MapFS{
		".vitepress/config.mjs": {Data: []byte(`export default {base: "/a/b/",` + icon + code[0] + code[1] + `}`)},
		"index.md":              {Data: []byte("[The post](posts/consensus)\n")},
		"posts/consensus.md":    {Data: []byte(post)},
	}))
	must(os.Symlink(filepath.Join(checkout, nodeModules), filepath.Join(dir, "node_modules")))
	shell(build)
	shell(check)

	blog := newStaticHost(t)
	must(os.Rename(filepath.Join(dir, ".vitepress", "dist"), blog.dir))
	reader := New(t, blog.Server)
	reader.before(hearFigures)
	reader.Size(390, 664)
	reader.Go("/")
	reader.Click(`a[href*="consensus"]`)
	reader.Wait(`[...document.querySelectorAll("parley-play img")].filter((i) => i.naturalWidth === 320).length === 2`)

	for _, id := range []string{"figure-mine", "figure-one-accept-is-lost"} {
		reader.Wait(`document.getElementById("` + id + `").shadowRoot !== null`)
		reader.Click("#" + id)
		reader.Wait(heard(id, "ready") + `.length > 0`)
		for range Eval[int](reader, heard(id, "ready")+`[0].markers`) - 1 {
			reader.Wait(heard(id, "time") + `.at(-1)?.playing === false`)
			stop := Eval[string](reader, `String(`+heard(id, "time")+`.at(-1).t)`)
			if Eval[bool](reader, heard(id, "marker")+`.at(-1)?.marker === `+heard(id, "ready")+`[0].markers`) {
				break
			}
			reader.send(id, `{type: "play"}`)
			reader.Wait(heard(id, "time") + `.at(-1).t > ` + stop)
		}
		reader.Wait(heard(id, "marker") + `.at(-1).marker === ` + heard(id, "ready") + `[0].markers`)
	}
	reader.Wait(heard("figure-mine", "ready") + `[0].view.includes("feed")`)

	// A caption's link leaves its figure in view, although VitePress handles clicks on links too.
	reader.Size(1366, 1000)
	reader.Click(`a[data-parley-goto]`)
	reader.Wait(heard("figure-mine", "marker") + `.at(-1).marker === 1`)
	reader.settle()
	if top := Eval[float64](reader, `document.getElementById("figure-mine").getBoundingClientRect().top`); top < -1 {
		t.Errorf("after a click on a caption's link, the figure's top is at %.0f px", top)
	}

	// Without the script, the poster leads to the figure's page, which VitePress does not know. So does the manual's link.
	reader.Expect("embed.js")
	reader.refuse("*/embed.js")
	for _, link := range []string{"#figure-mine img", `.vp-doc strong a`} {
		reader.Go("/")
		reader.Wait(`document.querySelector("#app").__vue_app__`)
		reader.Click(`a[href*="consensus"]`)
		reader.Click(link)
		reader.WaitFor("#ring, .NotFound")
		if Eval[bool](reader, `!!document.querySelector(".NotFound")`) {
			t.Errorf("%s leads to VitePress's 404 page", link)
		}
	}
}

func TestExtendedEditorKeepsASeekAndShowsItsError(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := openEditor(t, Serve(t))
	p.Size(1366, 650)
	const previews = `document.querySelectorAll("#draft-preview iframe")`
	p.Wait(previews + `.length === 1`)

	for _, moment := range []string{"900", "700"} {
		// The author seeks in the old preview as soon as the new one begins to load.
		Eval[bool](p, `(window.old = `+previews+`[0], new MutationObserver((_, observer) => {
			observer.disconnect();
			old.contentWindow.postMessage({parley: 1, type: "seek", to: "`+moment+`ms"}, "*");
		}).observe(old.parentNode, {childList: true}), true)`)
		p.Click("#draft-part-feed")
		p.Wait(`!old.isConnected && ` + previews + `[0].contentDocument.querySelector(".now").textContent.startsWith("` + moment + `")`)
	}

	p.Click(`[data-do="from"]`)
	p.Click(`[data-do="to"]`)
	p.WaitText(".draft .wrong", "The end must come after")
	p.Wait(`[...document.querySelectorAll(".draft :is(header, .widths) button")].every((button) => {
		const {x, y, width} = button.getBoundingClientRect();
		return document.elementFromPoint(x + width / 2, y + 2) === button;
	})`)
}

func TestExtendedFigureWithoutWebAssembly(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`delete globalThis.WebAssembly;` + hearFigures)
	p.Expect("WebAssembly")
	p.visit(elsewhere(t, p.Server, `<parley-play id="a" src="PARLEY/s/raft-leader-crash" load="now"></parley-play><script src="PARLEY/embed.js"></script>`))
	p.Wait(heard("a", "error") + `[0]?.text.includes("security setting") && a.cover.hidden`)
}
