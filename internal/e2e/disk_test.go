package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestFiguresFromDisk opens pages that `parley export` has made from a disk, in new profiles: a figure
// that is one file, and an article with two figures that share their programs.
func TestFiguresFromDisk(t *testing.T) {
	program, err := binary()
	if err != nil {
		t.Fatal(err)
	}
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
		strings.Replace(snippet, "<parley-play", `<parley-play id="crash"`, 1) + `<script>` + hearFigures + `</script>`
	one := export("/embed?s=raft-leader-crash&t=m3")
	for _, m := range regexp.MustCompile(`/assets/(\w+)\.\w+\.wasm`).FindAllStringSubmatch(one, -1) {
		if m[1] != "ui" && m[1] != "engine" && strings.Contains(one, `"`+m[0]+`":`) {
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
	const caption = "N3 crashes. Nobody tells the others."
	crashed := `document.querySelector("#caption")?.textContent.startsWith(` + quote(caption) + `)`
	told := heard("crash", "marker") + `.some(m => m.caption.startsWith(` + quote(caption) + `))`

	t.Run("Chromium", func(t *testing.T) {
		p := New(t, &Server{URL: "file://" + dir})
		p.Go("/raft-leader-crash.html")
		p.Wait(crashed)
		p.Go("/beside.html")
		p.Wait(`frames[0].document.querySelector("a > svg")?.textContent.includes("N3 crashes.")`)
		if file := Eval[string](p, `frames[0].document.links[0].href`); file != "file://"+dir+"/raft-leader-crash.html" {
			t.Errorf("the picture leads to %s", file)
		}
		p.Go("/article.html")
		p.Wait(`document.querySelector("#crash").shadowRoot`)
		p.Click("#go")
		p.Wait(told)
	})
	for name, start := range map[string]func(*testing.T) driver{"Firefox": startFirefox, "WebKit": startWebKit} {
		t.Run(name, func(t *testing.T) {
			p := &tab{t, start(t), "file://" + dir}
			p.open("/raft-leader-crash.html")
			p.wait(crashed)
			p.open("/article.html")
			p.wait(`document.querySelector("#crash").shadowRoot`)
			p.do(`document.querySelector("#go").click()`)
			p.wait(told)
		})
	}
}
