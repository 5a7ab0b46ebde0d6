package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// chromium returns the program of the full browser.
var chromium = sync.OnceValues(func() (string, error) { return findChromium() })

// findChromium returns a browser that starts, if possible one of the preferred ones. The Makefile asks the same script.
func findChromium(preferred ...string) (string, error) {
	var messages strings.Builder
	cmd := exec.Command(filepath.Join(Top(), ".ci", "chromium"), preferred...)
	cmd.Stderr = &messages
	path, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("find a browser: %w\n%s", err, &messages)
	}
	return strings.TrimSpace(string(path)), nil
}

// Debian's headless shell is a script that starts the browser without exec. The probe has to stop both.
func TestTheProbeLeavesNoBrowser(t *testing.T) {
	tier.Basic.Require(t)
	wrapper := filepath.Join(t.TempDir(), "browser")
	const script = "#!/bin/sh\nsh -c 'echo DevTools listening; exec sleep 60'\nexit\n"
	reader, writer, err := os.Pipe()
	if err = errors.Join(err, os.WriteFile(wrapper, []byte(script), 0o755)); err != nil {
		t.Fatal(err)
	}
	defer reader.Close()

	// Every process inherits the pipe, so it ends with the last of them.
	probe := exec.Command(filepath.Join(Top(), ".ci", "chromium"))
	probe.Env = append(os.Environ(), "PARLEY_CHROMIUM="+wrapper)
	probe.ExtraFiles = []*os.File{writer}
	if err := errors.Join(probe.Run(), writer.Close(), reader.SetDeadline(time.Now().Add(20*time.Second))); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(reader); err != nil {
		t.Errorf("the browser is still running: %v", err)
	}
}

// Pages follow the desktop's settings, so every browser gets English, UTC and a light theme. A test can override them for its page.
var (
	neutralEnv           = []string{"LC_ALL=C.UTF-8", "LANGUAGE=en_US", "TZ=UTC", "GTK_THEME=Adwaita"}
	neutralChromiumFlags = map[string]string{"lang": "en-US", "accept-lang": "en-US", "blink-settings": "preferredColorScheme=1"}
	neutralFirefoxPrefs  = `user_pref("intl.accept_languages", "en-US"); user_pref("ui.systemUsesDarkTheme", 0);`
)

// insecureHost is another name for the loopback address. A page that is loaded from it is not in a secure context.
const insecureHost = "class.test"

// A sharedBrowser is a Chromium that starts on first use; each page has a profile of its own in it.
type sharedBrowser struct {
	isLight bool // see lightOptions

	mu     sync.Mutex
	ctx    context.Context
	cancel context.CancelFunc
	stop   context.CancelFunc
	output logBuffer
}

var (
	fullBrowser  = &sharedBrowser{} // as visitors have it
	lightBrowser = &sharedBrowser{isLight: true}
)

// lightOptions select V8's baseline compiler, because each new profile would optimize a large program only to discard it.
// They also select the headless shell, if it starts and PARLEY_CHROMIUM names no other browser.
func lightOptions() []chromedp.ExecAllocatorOption {
	options := []chromedp.ExecAllocatorOption{chromedp.Flag("js-flags", "--liftoff-only --wasm-lazy-validation")}
	const shellName = "chromium-headless-shell"
	if shell, err := findChromium(shellName); err == nil && filepath.Base(shell) == shellName {
		// The shell has no toolbars. A lower window gives the page the same size as in the full browser.
		options = append(options, chromedp.ExecPath(shell), chromedp.WindowSize(1280, 657))
	}
	return options
}

// startBrowser returns the default browser: the full one for a benchmark, and the light one for a test.
func startBrowser(t testing.TB) context.Context {
	t.Helper()
	if _, isBenchmark := t.(*testing.B); isBenchmark {
		return fullBrowser.start(t)
	}
	return lightBrowser.start(t)
}

// start launches the browser unless it is running, and returns it.
func (b *sharedBrowser) start(t testing.TB) context.Context {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx == nil {
		var options []chromedp.ExecAllocatorOption
		if b.isLight {
			options = lightOptions()
		}
		b.ctx, b.cancel, b.stop = launch(t, &b.output, options...)
	}
	return b.ctx
}

func (b *sharedBrowser) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx != nil {
		b.cancel()
		b.stop()
	}
}

// launch starts a Chromium, by default the full one. Of the functions that it returns, the first closes it, and the
// second ends what is left.
func launch(t testing.TB, output *logBuffer, more ...chromedp.ExecAllocatorOption) (ctx context.Context, cancel, stop context.CancelFunc) {
	t.Helper()
	path, err := chromium()
	if err != nil {
		t.Fatal(err)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path),
		chromedp.Env(neutralEnv...),
		chromedp.CombinedOutput(output),
		chromedp.WindowSize(1280, 800),
		chromedp.Flag("disable-gpu", true),
		chromedp.Flag("disable-component-update", true),
		chromedp.Flag("font-render-hinting", "none"),
		// The popups of the address bar are pages, too. Each window would load two, which costs
		// more than loading Parley.
		chromedp.Flag("disable-features", "Translate,WebUIOmniboxPopup,WebUIOmniboxAimPopup"),
		// Nothing but the loopback is reachable: a page that asks for more fails.
		chromedp.Flag("host-resolver-rules", "MAP "+insecureHost+" 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
		// The user's proxy would get the requests for insecureHost. The headless shell ignores no-proxy-server.
		chromedp.Flag("proxy-server", "direct://"),
	)
	for name, value := range neutralChromiumFlags {
		options = append(options, chromedp.Flag(name, value))
	}
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // its sandbox refuses to run as root
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), append(options, more...)...)
	ctx, cancel = chromedp.NewContext(allocator)
	if err := chromedp.Do(ctx); err != nil {
		cancel()
		stop()
		t.Fatalf("start the browser: %v\n%s", err, output)
	}
	return ctx, cancel, stop
}

// TestMain runs the tests in the top folder of the project, several at a time however few
// processors there are, and then closes the browsers.
func TestMain(m *testing.M) {
	flag.Parse()
	if err := errors.Join(os.Chdir(Top()), flag.Set("test.parallel", "3")); err != nil {
		panic(err)
	}
	status := m.Run()
	lightBrowser.close()
	fullBrowser.close()
	os.Exit(status)
}
