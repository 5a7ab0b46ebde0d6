package e2e

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"parley/internal/tier"
)

// A driver controls a browser through that browser's own protocol.
type driver interface {
	navigate(address string) error
	// evaluate returns the value of a JavaScript expression as a text.
	evaluate(expression string) (string, error)
	// resize sets the size of the window, in CSS pixels. In WebKit, that includes the toolbar.
	resize(width, height int) error
}

// tab is a page in any browser.
type tab struct {
	*testing.T
	driver
	url string
}

func (p *tab) open(path string) {
	p.Helper()
	if err := p.navigate(p.url + path); err != nil {
		p.Fatalf("open %s: %v", path, err)
	}
}

func (p *tab) setSize(width, height int) {
	p.Helper()
	if err := p.resize(width, height); err != nil {
		p.Fatalf("resize: %v", err)
	}
}

// wait waits until a JavaScript expression is truthy, and returns its value as a text. It gives up once the test has failed.
func (p *tab) wait(expression string) string {
	p.Helper()
	var value string
	var err error
	for end := time.Now().Add(patience); time.Now().Before(end) && !p.Failed(); time.Sleep(50 * time.Millisecond) {
		value, err = p.evaluate(`String((` + expression + `) || "")`)
		if err == nil && value != "" {
			return value
		}
	}
	text, _ := p.evaluate(`location.href + "\n" + document.body.innerText`)
	p.Fatalf("gave up waiting for %s: %v; the page says\n%.2000s", expression, err, text)
	return ""
}

// do runs JavaScript and ignores its value.
func (p *tab) do(statement string) {
	p.Helper()
	if _, err := p.evaluate(`(() => { ` + statement + `; return "" })()`); err != nil {
		p.Fatalf("%s: %v", statement, err)
	}
}

// find returns an expression for the first match of a selector in a window, which is an expression too.
func find(window, selector string) string {
	return window + `?.document.querySelector(` + quote(selector) + `)`
}

func (p *tab) click(selector string) {
	p.Helper()
	p.clickIn("window", selector)
}

// clickIn clicks a button in a window, as soon as it is visible and enabled.
func (p *tab) clickIn(window, selector string) {
	p.Helper()
	p.wait(`(button => button?.checkVisibility() && (button.click(), true))(` + find(window, selector+":enabled") + `)`)
}

// A class, a figure in an article, a plugin and exported figures also work in
// the engines of Firefox and Safari.
func TestExtendedOtherBrowsers(t *testing.T) {
	tier.Extended.Require(t)
	s, exported := Serve(t), exportFigures(t)
	parley := binary(t)
	ownRun, err := exec.Command(parley, "run", "-engine", "examples/raft-rust/raft.wasm", "-for", "400ms", "-format", "link").Output()
	if err != nil {
		t.Fatal(err)
	}
	for name, start := range map[string]func(*testing.T) driver{"Firefox": startFirefox, "WebKit": startWebKit} {
		t.Run(name, func(t *testing.T) {
			p := &tab{t, start(t), s.URL}

			p.open("/")
			p.wait(drawn)
			p.click("#room")
			p.click("#room-class")
			p.wait(`document.querySelector('#rooming[data-kind="create"]')`)
			p.do(`const name = document.querySelector("#room-name"); name.value = "Anna";
				for (const type of ["input", "change"]) name.dispatchEvent(new Event(type, {bubbles: true}))`)
			p.click(`#rooming [data-act="create"]`)
			p.wait(`document.querySelector(` + quote(inRoom) + `)`)
			p.click(`#rooming [data-act="start"]`)
			p.wait(`document.querySelector('.roombar [data-act="pause"]')`)
			p.do(chooseSpeed(tenthSpeed))
			p.wait(`document.querySelector(` + quote(leads) + `)`)

			p.open("/example.html")
			p.wait(`document.getElementById("election")?.shadowRoot?.querySelector("button")`)
			p.do(hearFigures + startButton("election") + `.click()`)
			p.wait(heard("election", "marker") + `.length > 0`)

			p.open("/" + strings.TrimSpace(string(ownRun)) + "&t=400ms")
			p.wait(`document.querySelector(` + quote(tick) + `)`) // the same digest as in wazero

			p.url = "file://" + exported
			p.open("/raft-leader-crash.html")
			p.wait(figureShowsCrash)
			p.open("/article.html")
			p.wait(`document.querySelector("#crash").shadowRoot`)
			p.do(`document.querySelector("#go").click()`)
			p.wait(articleHeardCrash)
		})
	}
}

// program starts a program that ends with the test, and returns its output.
func program(t *testing.T, env []string, name string, args ...string) *bufio.Reader {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		t.Skipf("%v: `make test-all` installs it", err)
	}
	cmd := exec.Command(name, args...)
	cmd.Env = slices.Concat(os.Environ(), neutralEnv, env)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = w, w
	if err := errors.Join(cmd.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		late := time.AfterFunc(10*time.Second, func() { _ = cmd.Process.Kill() })
		_ = cmd.Wait()
		late.Stop()
		_ = r.Close()
	})
	return bufio.NewReader(r)
}

// literal writes a string as JSON does.
func literal(s string) string {
	b, _ := json.Marshal(s)
	return string(b)
}

// chromiumDriver lets a tab drive a Page. Unlike Page.Wait, tab.wait works while the page is hidden.
type chromiumDriver struct{ *Page }

// startChromium uses the full browser, so that the journey sees what visitors do.
func startChromium(t *testing.T) driver { return chromiumDriver{NewInFullBrowser(t, nil)} }

func (c chromiumDriver) navigate(address string) error {
	c.Page.navigate("open "+address, chromedp.Navigate(address))
	return nil
}

func (c chromiumDriver) evaluate(expression string) (string, error) {
	return chromedp.Run(c.Context, chromedp.Evaluate[string](expression))
}

func (c chromiumDriver) resize(width, height int) error {
	c.Size(width, height)
	return nil
}

// firefox is driven by WebDriver BiDi.
type firefox struct {
	conn *websocket.Conn
	last int
	tab  string
}

func startFirefox(t *testing.T) driver {
	profile := t.TempDir()
	if err := os.WriteFile(filepath.Join(profile, "user.js"), []byte(neutralFirefoxPrefs), 0o600); err != nil {
		t.Fatal(err)
	}
	says := program(t, []string{"HOME=" + t.TempDir()}, "firefox-esr", "--headless", "--no-remote", "--remote-debugging-port", "0", "--profile", profile)
	var address string
	for address == "" {
		line, err := says.ReadString('\n')
		if err != nil {
			t.Fatalf("Firefox has ended: %v", err)
		}
		_, address, _ = strings.Cut(strings.TrimSpace(line), "ws://")
	}
	go func() { _, _ = io.Copy(io.Discard, says) }()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	conn, _, err := websocket.Dial(ctx, "ws://"+address+"/session", nil)
	if err != nil {
		t.Fatal(err)
	}
	conn.SetReadLimit(-1)
	t.Cleanup(func() { _ = conn.CloseNow() })
	f := &firefox{conn: conn}
	var tree struct{ Contexts []struct{ Context string } }
	if err := errors.Join(f.call("session.new", `{"capabilities": {}}`, nil), f.call("browsingContext.getTree", `{}`, &tree)); err != nil {
		t.Fatal(err)
	}
	f.tab = tree.Contexts[0].Context
	return f
}

// call sends a command and takes its result.
func (f *firefox) call(method, params string, result any) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	f.last++
	if err := f.conn.Write(ctx, websocket.MessageText, fmt.Appendf(nil, `{"id": %d, "method": %q, "params": %s}`, f.last, method, params)); err != nil {
		return err
	}
	for {
		var answer struct {
			ID                   int
			Type, Error, Message string
			Result               json.RawMessage
		}
		if err := wsjson.Read(ctx, f.conn, &answer); err != nil {
			return err
		}
		switch {
		case answer.ID != f.last: // an event
		case answer.Type == "error":
			return errors.New(answer.Error + ": " + answer.Message)
		case result == nil:
			return nil
		default:
			return json.Unmarshal(answer.Result, result)
		}
	}
}

func (f *firefox) navigate(address string) error {
	return f.call("browsingContext.navigate", `{"wait": "complete", "context": `+literal(f.tab)+`, "url": `+literal(address)+`}`, nil)
}

func (f *firefox) evaluate(expression string) (string, error) {
	var answer struct {
		Result           struct{ Value string }
		ExceptionDetails struct{ Text string }
	}
	err := f.call("script.evaluate", `{"awaitPromise": true, "target": {"context": `+literal(f.tab)+`}, "expression": `+literal(expression)+`}`, &answer)
	if err == nil && answer.ExceptionDetails.Text != "" {
		err = errors.New(answer.ExceptionDetails.Text)
	}
	return answer.Result.Value, err
}

func (f *firefox) resize(width, height int) error {
	return f.call("browsingContext.setViewport", fmt.Sprintf(`{"context": %q, "viewport": {"width": %d, "height": %d}}`, f.tab, width, height), nil)
}

// webkit is driven by WebDriver over HTTP.
type webkit struct{ session string }

func startWebKit(t *testing.T) driver {
	browsers, _ := filepath.Glob("/usr/lib/*/webkit2gtk-4.*/MiniBrowser")
	if len(browsers) == 0 {
		t.Skip("there is no WebKit: `make test-all` installs it")
	}
	screen, err := program(t, nil, "Xvfb", "-displayfd", "1", "-screen", "0", "1440x900x24", "-nolisten", "tcp").ReadString('\n')
	if err != nil {
		t.Fatalf("Xvfb has ended: %v", err)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(free.Addr().String())
	_ = free.Close()
	env := []string{
		"DISPLAY=:" + strings.TrimSpace(screen), "WEBKIT_DISABLE_COMPOSITING_MODE=1", "HOME=" + t.TempDir(),
		// WebKit 2.54 would emulate a GPU. On a busy machine, painting then leaves the download no time.
		"WEBKIT_DISABLE_DMABUF_RENDERER=1", "WEBKIT_SKIA_ENABLE_CPU_RENDERING=1",
		"LC_ALL=C",                           // WebKit reports this as en-US, but C.UTF-8 as a language named C
		"DBUS_SESSION_BUS_ADDRESS=disabled:", // the desktop's portals would supply a theme, and mount a folder in HOME
	}
	program(t, env, "WebKitWebDriver", "--port="+port)
	w := &webkit{"http://127.0.0.1:" + port + "/session"}
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			_ = c.Close()
			break
		}
	}
	var made struct{ SessionID string }
	if err := w.call("POST", "", `{"capabilities": {"alwaysMatch": {"webkitgtk:browserOptions": {"binary": `+literal(browsers[0])+`, "args": ["--automation", "--javascript-can-open-windows-automatically=true"]}}}}`, &made); err != nil {
		t.Fatal(err)
	}
	w.session += "/" + made.SessionID
	t.Cleanup(func() { _ = w.call("DELETE", "", "", nil) })
	return w
}

// call sends a request to the session and takes its answer.
func (w *webkit) call(method, path, body string, result any) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, w.session+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	said, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK || err != nil {
		return fmt.Errorf("%s: %s, %w", answer.Status, said, err)
	}
	return json.Unmarshal(said, &struct{ Value any }{result})
}

func (w *webkit) navigate(address string) error {
	return w.call("POST", "/url", `{"url": `+literal(address)+`}`, nil)
}

func (w *webkit) evaluate(expression string) (value string, err error) {
	err = w.call("POST", "/execute/sync", `{"args": [], "script": `+literal("return "+expression)+`}`, &value)
	return value, err
}

func (w *webkit) resize(width, height int) error {
	return w.call("POST", "/window/rect", fmt.Sprintf(`{"width": %d, "height": %d}`, width, height), nil)
}
