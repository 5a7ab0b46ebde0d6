package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/systeminfo"
	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

const loadedFigures = `[...document.querySelectorAll("parley-play")].filter(f => f.shadowRoot.querySelector("iframe")).map(f => f.id).join(" ")`

// visitLongArticle opens an article with the figures f0 to f9, more than a screen apart.
func (p *Page) visitLongArticle() {
	p.t.Helper()
	body := `<script async src="PARLEY/embed.js"></script>`
	for i := range 10 {
		body += fmt.Sprintf(`<parley-play id="f%d" src="PARLEY/s/raft-leader-crash" mode="play" height="500"></parley-play>`, i)
		body += strings.Repeat("<p>Text</p>", 40)
	}
	p.visit(elsewhere(p.t, p.Server, body))
	p.Wait(`f9.shadowRoot !== null`)
	Eval[bool](p, `(() => {`+hearFigures+`; return true })()`)
}

// readFigure scrolls to a figure, and starts it at its second marker.
func (p *Page) readFigure(i int) {
	p.t.Helper()
	id := fmt.Sprint("f", i)
	Eval[bool](p, `(`+id+`.scrollIntoView(), true)`)
	p.send(id, `{type: "seek", to: "m2"}`)
	p.Wait(heard(id, "time") + `.at(-1)?.t === 500e6`)
}

func TestExtendedDistantFiguresAreUnloaded(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.visitLongArticle()
	p.readFigure(0)
	p.send("f0", `{type: "act", line: "crash n2"}`)
	p.Wait(heard("f0", "action") + `.length > 0`)
	p.send("f0", `{type: "seek", to: "777ms"}`)
	p.Wait(heard("f0", "time") + `.at(-1).t === 777e6`)
	state := func() string {
		p.send("f0", `{type: "link"}`)
		p.Wait(heard("f0", "link") + `.length > 0`)
		return Eval[string](p, heard("f0", "link")+`.map(({code}) => code + Object.entries(`+heard("f0", "time")+`.at(-1)).sort())[0]`)
	}
	want := state()
	for i := 1; i <= 3; i++ {
		p.readFigure(i)
	}
	p.Wait(loadedFigures + ` === "f1 f2 f3"`)

	Eval[bool](p, `(heard = {}, f0.scrollIntoView(), true)`)
	p.Wait(heard("f0", "time") + `.length > 0 && ` + loadedFigures + ` === "f0 f2 f3"`)
	if got := state(); got != want {
		t.Errorf("the restored figure is\n%s, want\n%s", got, want)
	}
	if Eval[bool](p, `heard.f0.some((m) => m.preview || m.type === "time" && m.t !== 777e6)`) {
		t.Error("the figure showed another moment before it was restored")
	}
}

func TestExtendedInterruptedFigureKeepsTheRun(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Expect("parley: load") // removing the iframe may abort its download
	p.visitLongArticle()
	for i := range 3 {
		p.readFigure(i)
	}
	p.Wait(`f0.seen === false`)
	const useOthers = `[f1, f2, f3].map((f) => f.start())` // makes f0 the one to unload

	// The action and a second request to save are sent before the first request is answered.
	Eval[bool](p, `(`+useOthers+`, f0.send({type: "act", line: "crash n2"}), `+useOthers+`, true)`)
	p.Wait(`!f0.frame || ` + heard("f0", "action") + `.length > 0`)
	Eval[bool](p, `(`+useOthers+`, true)`)
	p.Wait(`!f0.frame`)
	state := Eval[string](p, `f0.saved`)
	if !strings.Contains(state, "crash n2") {
		t.Fatalf("the action is missing from %q", state)
	}

	if got := Eval[string](p, `(f0.start(), `+useOthers+`, f0.frame ? "loaded" : f0.saved)`); got != state {
		t.Errorf("unloading the figure while it reloads leaves %q, want %q", got, state)
	}
}

func TestExtendedPreviewIsUnloaded(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, _, release := without(t, "app.", Serve(t))
	p := New(t, s)
	p.Expect("parley: load") // removing the iframe aborts its download
	p.visitLongArticle()
	for _, id := range []string{"f0", "f1", "f2", "f3"} {
		Eval[bool](p, `(`+id+`.scrollIntoView(), true)`)
		p.send(id, `{type: "seek", to: "m2"}`)
		p.Wait(heard(id, "marker") + `.at(-1)?.marker === 2`)
	}
	p.Wait(loadedFigures + ` === "f1 f2 f3"`)
	release()
	Eval[bool](p, `(f0.scrollIntoView(), true)`)
	p.Wait(heard("f0", "time") + `[0]?.t === 500e6`)
}

// BenchmarkFigureMemory measures the proportional set size of Chromium's renderers after a reader has started no, three
// and ten figures of an article. It needs Linux.
func BenchmarkFigureMemory(b *testing.B) {
	s := Serve(b)
	var output logBuffer
	browser, cancel, stop := launch(b, &output) // without the pages of other benchmarks
	defer stop()
	defer cancel()
	p := &Page{Context: browser, Server: s, t: b}
	for b.Loop() {
		p.visitLongArticle()
		started := 0
		for _, count := range []int{0, 3, 10} {
			for ; started < count; started++ {
				p.readFigure(started)
			}
			time.Sleep(15 * time.Second) // the browser collects garbage when it is idle
			processes, err := cdp.Call(browser, chromedp.FromContext(browser).Browser, systeminfo.GetProcessInfo, cdp.Empty{})
			if err != nil {
				b.Fatal(err)
			}
			var total, kiB float64
			for _, process := range processes.ProcessInfo {
				if process.Type != "renderer" {
					continue
				}
				rollup, err := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", process.ID))
				if err != nil {
					b.Skipf("cannot measure memory: %v", err)
				}
				_, pss, _ := strings.Cut(string(rollup), "\nPss:")
				if _, err := fmt.Sscan(pss, &kiB); err != nil {
					b.Fatal(err)
				}
				total += kiB
			}
			b.ReportMetric(total/1024, fmt.Sprintf("MiB-with-%d", count))
		}
		b.ReportMetric(0, "ns/op")
	}
}
