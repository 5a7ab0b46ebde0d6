package e2e

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/tier"
)

// without returns a server like s that holds back all programs with a prefix until they are released.
func without(t *testing.T, programs string, s *Server) (held *Server, asked <-chan struct{}, release func()) {
	t.Helper()
	to, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	wanted, released := make(chan struct{}, 1), make(chan struct{})
	proxy := httputil.NewSingleHostReverseProxy(to)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/assets/"+programs) {
			select {
			case wanted <- struct{}{}:
			default: // the page was loaded again
			}
			<-released
		}
		proxy.ServeHTTP(w, r)
	}))
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(func() {
		release()
		front.Close()
	})
	return &Server{URL: front.URL}, wanted, release
}

// awaitRequest waits until the page has requested a program that is held back.
func awaitRequest(t *testing.T, asked <-chan struct{}) {
	t.Helper()
	select {
	case <-asked:
	case <-time.After(patience):
		t.Fatal("the page never requested the program that is held back")
	}
}

// While the page's program is held back, the first run plays, pauses and jumps. The program continues from there, and
// handles the buttons that were pressed.
func TestExtendedPageWithoutItsProgram(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, asked, release := without(t, "app.", Serve(t))
	p := New(t, s)
	p.Go("/")
	awaitRequest(t, asked)
	const now, at = `document.querySelector(".now").textContent`, `Number(document.querySelector("#scrubber input").value)`
	p.WaitFor("#ring .live")
	begun := Eval[float64](p, at)
	p.Wait(fmt.Sprint(at, " > 5 + ", begun)) // the run moves
	p.Click("#play")
	p.WaitFor("#play.i-play")
	paused := Eval[float64](p, at)
	p.Click("#step-back")
	p.Wait(fmt.Sprint(at, " < ", paused))
	p.Click("#scrubber input") // its middle is before the picture begins
	p.Wait(fmt.Sprint(at, " <= ", begun))
	first := Eval[float64](p, at)
	p.Click("#step-on")
	p.Wait(fmt.Sprint(at, " > ", first))
	p.Click(`#tools`)
	p.WaitFor(`#tools[aria-busy]`)
	left := Eval[string](p, now)
	const places = `Object.fromEntries([...document.querySelectorAll(".page button")].filter(b => b.checkVisibility() && !b.closest(".pop") && (b.id || b.dataset.act)).map(b => {
		const {x, y, width, height} = b.getBoundingClientRect();
		return [b.id || b.dataset.act, [x, y, width, height].map(Math.round).join()];
	}))`
	before := Eval[map[string]string](p, places)
	release()
	p.Wait(drawn)
	p.WaitFor(`#tools[aria-expanded="true"]`)
	if got := Eval[string](p, now); got != left {
		t.Errorf("the page goes on at %s, and the visitor was at %s", got, left)
	}
	after := Eval[map[string]string](p, places)
	for name, at := range before {
		if after[name] != at {
			t.Errorf("the button %s stood at %s, and the program moves it to %s", name, at, after[name])
		}
	}
	p.WaitFor("#play.i-play")
	p.Click("#headline") // this closes the menu, which would take the key
	p.Press(" ")
	p.WaitFor("#play.i-pause")
	p.Wait(now + ` !== ` + quote(left))
}

func TestExtendedDroppedFileWaitsForTheProgram(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, asked, release := without(t, "app.", Serve(t))
	p := New(t, s)
	p.Go("/")
	awaitRequest(t, asked)
	p.drop("content/scenarios/zab-epoch-reused.txt")
	release()
	p.Wait(`document.body.innerText.includes("Zab")`)
}

// TestExtendedRingStaysInPlace compares where the nodes stand in the first picture and in the ring that replaces it.
func TestExtendedRingStaysInPlace(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	server := Serve(t)
	// box goes through the middles of the outer nodes. In the picture, the first ten lines end there.
	const box = `(() => {
		const all = (selector) => [...document.querySelectorAll(selector)].map((e) => e.getBoundingClientRect());
		const points = [
			...all("#ring .static line").slice(0, 10).flatMap((r) => [[r.left, r.top], [r.right, r.bottom]]),
			...all("#ring [data-role] > circle:first-of-type").map((r) => [r.x + r.width / 2, r.y + r.height / 2]),
		];
		return [Math.min, Math.max].flatMap((edge) => [0, 1].map((axis) => edge(...points.map((p) => p[axis]))));
	})()`
	for _, size := range [][2]int{{1440, 900}, {1366, 650}, {390, 664}} { // one for each of ring.FirstPictures
		s, asked, release := without(t, "app.", server)
		p := New(t, s)
		p.Size(size[0], size[1])
		p.Go("/")
		awaitRequest(t, asked)
		p.WaitFor("#ring .live")
		before := Eval[[]float64](p, box)
		release()
		p.Wait(drawn)
		p.pause()
		after := Eval[[]float64](p, box)
		for edge := range after {
			if math.Abs(after[edge]-before[edge]) > 3 {
				t.Errorf("at %v the ring moves from %.0f to %.0f", size, before, after)
				break
			}
		}
	}
}

// The tools are downloaded only when they are needed, and the page shows the progress.
func TestExtendedToolsLoadOnDemand(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, asked, release := without(t, "tools.", Serve(t))
	p := New(t, s)
	p.Go("/")
	p.elect() // a request that follows the first drawing has arrived by then
	if len(asked) > 0 {
		t.Error("the page requested the tools before it needed them")
	}
	Eval[bool](p, `(HTMLAnchorElement.prototype.click = function () { window.savedName = this.download }, true)`)
	p.share()
	p.Click("#more-formats")
	p.Click(`[data-export="mermaid"]`)
	p.WaitText("#tools-progress:popover-open", "Loading: 0")
	release()
	p.Wait(`window.savedName`)
	p.Wait(`!document.querySelector("#tools-progress")`)
}
