package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// Page is a tab with a profile of its own: nothing is stored in it when it opens.
type Page struct {
	// Context is the tab's, for actions of chromedp that Page has no method for.
	Context context.Context
	// Server is the one whose page this is.
	Server *Server

	t testing.TB

	mu       sync.Mutex
	console  []string
	faults   []string // of the console: errors, warnings, exceptions
	expected []string
	inOutage bool // see duringOutage
	marks    chan string
}

// markPrefix begins the lines that this package writes to the console, to find out how far it has read.
const markPrefix = "e2e mark "

// watch runs in each document before its own scripts. It reports violations of the policy as errors, which the browser
// does not always do.
const watch = `
addEventListener("securitypolicyviolation", event => console.error(
	"refused by the Content-Security-Policy (" + event.effectiveDirective + "): " + event.blockedURI + " " + event.sample))
`

// Open starts a server, and opens path there in a new profile. It returns when the
// document is loaded, which is before the program on it runs.
func Open(t testing.TB, path string) *Page {
	t.Helper()
	p := New(t, Serve(t))
	p.Go(path)
	return p
}

// New makes an empty page in a new profile, for the given server.
func New(t testing.TB, s *Server) *Page {
	t.Helper()
	return newProfile(t, s, startBrowser(t))
}

// NewInFullBrowser is like New, for a test that needs Chromium as visitors have it: with popups, hidden tabs, isolated
// frames, and all of WebAssembly's validation and optimization.
func NewInFullBrowser(t testing.TB, s *Server) *Page {
	t.Helper()
	return newProfile(t, s, fullBrowser.start(t))
}

// newProfile makes a focused, empty page in a new profile of a browser.
func newProfile(t testing.TB, s *Server, browser context.Context) *Page {
	t.Helper()
	p := newPage(t, s, browser, chromedp.WithNewBrowserContext())
	p.focus()
	return p
}

// newPage makes an empty page in a browser.
func newPage(t testing.TB, s *Server, browser context.Context, options ...chromedp.ContextOption) *Page {
	t.Helper()
	ctx, cancel := chromedp.NewContext(browser, options...)
	p := &Page{Context: ctx, Server: s, t: t, marks: make(chan string, 16)}
	messages := chromedp.Console(ctx)
	t.Cleanup(func() {
		p.finish()
		cancel()
	})
	go func() {
		for m, err := range messages {
			if err != nil {
				return
			}
			p.hear(m)
		}
	}()
	p.do("watch the page", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: watch})
		return err
	}))
	return p
}

// focus gives the page the focus, whatever other pages of the browser do.
func (p *Page) focus() {
	p.t.Helper()
	p.do("focus the page", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
		return err
	}))
}

func (p *Page) hear(m chromedp.ConsoleMessage) {
	if mark, ok := strings.CutPrefix(m.Text, markPrefix); ok {
		p.marks <- mark
		return
	}
	line := m.String()
	if m.URL != "" {
		line += fmt.Sprintf(" (%s:%d)", m.URL, m.Line+1)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.console = append(p.console, line)

	if p.inOutage && failedRequest.MatchString(m.Text) {
		return
	}
	switch m.Type {
	case chromedp.ConsoleError, chromedp.ConsoleWarning, chromedp.ConsoleException, "assert":
		p.faults = append(p.faults, line)
	}
}

// finish runs at the end of a test. It fails the test if the console has errors, and saves a screenshot if the test has
// failed.
func (p *Page) finish() {
	for _, fault := range p.Faults() {
		p.t.Errorf("the page's console: %s", fault)
	}
	if !p.t.Failed() {
		return
	}
	file := filepath.Join(Top(), "build", "failures", strings.ReplaceAll(p.t.Name(), "/", "_")+".png")
	if err := p.screenshot(file); err != nil {
		p.t.Logf("no screenshot: %v", err)
	} else {
		p.t.Logf("a screenshot is at %s", file)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.console) > 0 {
		p.t.Logf("the page's console:\n%s", strings.Join(p.console, "\n"))
	}
}

// Expect allows an error with this text on the console.
func (p *Page) Expect(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expected = append(p.expected, text)
}

// failedRequest matches what Chromium logs if a request or a WebSocket gets no response.
var failedRequest = regexp.MustCompile(`^Failed to load resource: net::ERR_|^WebSocket connection to .* failed`)

// duringOutage allows any request of the pages to fail while outage runs. That function stops or cuts off their server,
// brings it back, and waits until the pages show that it is back.
func duringOutage(pages []*Page, outage func()) {
	set := func(inOutage bool) {
		for _, p := range pages {
			p.catchUp()
			p.mu.Lock()
			p.inOutage = inOutage
			p.mu.Unlock()
		}
	}

	set(true)
	outage()
	set(false)

	// Cleanups run in reverse, so a server that outage has started stops while the pages are still open.
	pages[0].t.Cleanup(func() { set(true) })
}

// Faults returns the errors, warnings and exceptions of the console so far, except for the expected ones.
func (p *Page) Faults() []string {
	p.catchUp()
	return p.unexpectedFaults()
}

// unexpectedFaults is Faults without waiting for messages that are still on their way.
func (p *Page) unexpectedFaults() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var faults []string
next:
	for _, fault := range p.faults {
		for _, text := range p.expected {
			if strings.Contains(fault, text) {
				continue next
			}
		}
		faults = append(faults, fault)
	}
	return faults
}

// catchUp waits until everything that the page wrote to its console has been received.
func (p *Page) catchUp() {
	mark := fmt.Sprint(time.Now().UnixNano())
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[chromedp.Void](`console.debug("`+markPrefix+mark+`")`)); err != nil {
		return // the tab is gone, and has nothing more to say
	}
	for {
		select {
		case heard := <-p.marks:
			if heard == mark {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// do carries out an action and ends the test if that fails.
func (p *Page) do(what string, a chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	if err := chromedp.Do(ctx, a); err != nil {
		p.t.Fatalf("%s: %v", what, err)
	}
}

// Go opens a path of the site and returns when the document is loaded.
func (p *Page) Go(path string) {
	p.t.Helper()
	p.navigate("open "+path, chromedp.Navigate(p.Server.URL+path))
}

// Reload loads the page again.
func (p *Page) Reload() {
	p.t.Helper()
	p.navigate("reload", chromedp.Reload())
}

// Leave stops the page, because a playing run takes a third of a processor.
func (p *Page) Leave() {
	p.t.Helper()
	p.navigate("leave the page", chromedp.Navigate("about:blank"))
}

// Back goes to the previous page of the tab's history.
func (p *Page) Back() {
	p.t.Helper()
	p.navigate("go back", chromedp.NavigateBack())
}

// Forward goes to the next page of the tab's history.
func (p *Page) Forward() {
	p.t.Helper()
	p.navigate("go forward", chromedp.NavigateForward())
}

// Eval returns the value of a JavaScript expression, waiting for it if it is a promise.
func Eval[T any](p *Page, expression string) T {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	v, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		p.t.Fatalf("evaluate %s: %v", expression, err)
	}
	return v
}

// Wait waits until a JavaScript expression is true (or anything that counts as true),
// looking at each animation frame and whenever the page is replaced by another.
// It looks for the first time at once, when the page may not have rendered the last input; see settle.
// A promise fails the test, because it would count as true. Eval waits for promises.
func (p *Page) Wait(expression string) {
	p.t.Helper()
	// chromedp.Poll would compile the expression inside the page, which its policy forbids.
	loop := `new Promise((resolve, reject) => {
		const look = () => {
			let v;
			try { v = (` + expression + `); } catch (error) { reject(error); return; }
			if (v instanceof Promise) { reject(new TypeError("the condition is a promise: use Eval")); return; }
			if (v) resolve(true); else requestAnimationFrame(look);
		};
		look();
	})`
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	for {
		_, err := chromedp.Run(ctx, chromedp.Evaluate[bool](loop, chromedp.EvalAwaitPromise))
		var exception *chromedp.ExceptionError
		switch {
		case err == nil:
			return
		case ctx.Err() != nil:
			p.t.Fatalf("timed out waiting for %s", expression)
		case errors.As(err, &exception):
			p.t.Fatalf("wait for %s: %v", expression, err)
		}
		// The document went away under the question: ask the next one.
	}
}

// settle waits until the page has rendered the last input.
func (p *Page) settle() {
	p.t.Helper()
	Eval[bool](p, `new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))`)
}

// ByTest returns the CSS selector of the element with that data-testid.
func ByTest(id string) string { return `[data-testid="` + id + `"]` }

// WaitFor waits until an element that the CSS selector matches can be seen.
func (p *Page) WaitFor(selector string) {
	p.t.Helper()
	p.Wait(`(e => e && e.checkVisibility({visibilityProperty: true}))(document.querySelector(` + quote(selector) + `))`)
}

// WaitText waits until the text of the element contains the given one.
func (p *Page) WaitText(selector, text string) {
	p.t.Helper()
	p.Wait(`(e => e && e.textContent.includes(` + quote(text) + `))(document.querySelector(` + quote(selector) + `))`)
}

// Text returns the text of an element.
func (p *Page) Text(selector string) string {
	p.t.Helper()
	p.Wait(`document.querySelector(` + quote(selector) + `) !== null`)
	return Eval[string](p, `document.querySelector(`+quote(selector)+`).textContent`)
}

// replacedNode matches the errors for an element that has left the page or its layout.
var replacedNode = regexp.MustCompile(`find node with given id|Node is detached|does not have a layout object|content quads|invalid dimensions`)

// Click clicks at an element with the mouse, as soon as it can be seen and pressed.
func (p *Page) Click(selector string) {
	p.t.Helper()
	p.WaitFor(selector)
	p.Wait(`!document.querySelector(` + quote(selector) + `)?.disabled`)
	p.do("click "+selector, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		for {
			// A render may replace the element after it is found and before it is measured. The mouse is not pressed then.
			_, err := chromedp.Click(chromedp.CSS(selector))(ctx, tab)
			if err == nil || ctx.Err() != nil || !replacedNode.MatchString(err.Error()) {
				return err
			}
		}
	}))
}

// ClickAt clicks with the mouse at a point of the window, in CSS pixels.
func (p *Page) ClickAt(x, y float64) {
	p.t.Helper()
	p.do("click at a point", chromedp.MouseClickXY(x, y))
}

// Type types text into an element.
func (p *Page) Type(selector, text string) {
	p.t.Helper()
	p.WaitFor(selector)
	p.do("type into "+selector, chromedp.SendKeys(chromedp.CSS(selector), text))
}

// Upload chooses a file in a field for files.
func (p *Page) Upload(selector, file string) {
	p.t.Helper()
	p.do("choose "+file, chromedp.SetUploadFiles(chromedp.CSS(selector), []string{file}))
}

// Press presses keys, wherever the focus is; package kb of chromedp names special ones.
func (p *Page) Press(keys string) {
	p.t.Helper()
	p.do("press a key", chromedp.KeyEvent(keys))
}

// Size sets the inner size of the window, in CSS pixels.
func (p *Page) Size(width, height int) {
	p.t.Helper()
	p.do("resize", chromedp.EmulateViewport(int64(width), int64(height)))
}

// Screenshot writes the window to a PNG file. The path is relative to the top folder of the project.
func (p *Page) Screenshot(file string) {
	p.t.Helper()
	if err := p.screenshot(filepath.Join(Top(), file)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *Page) capturePNG() ([]byte, error) {
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	return chromedp.Run(ctx, chromedp.CaptureScreenshot())
}

func (p *Page) screenshot(file string) error {
	png, err := p.capturePNG()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, png, 0o644)
}

// evalStrict evaluates an expression under the page's Content-Security-Policy. Other evaluations are exempt from it.
func evalStrict(p *Page, expression string) (string, error) {
	ctx, cancel := context.WithTimeout(p.Context, patience)
	defer cancel()
	strict := false
	return chromedp.Run(ctx, chromedp.Evaluate[string](expression, func(e *runtime.EvaluateParams) {
		e.AllowUnsafeEvalBlockedByCSP = &strict
	}))
}

// quote returns a string as a JavaScript literal.
func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(s) + `"`
}
