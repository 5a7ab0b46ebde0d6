package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

func TestExtendedBrowsersIgnoreTheDesktop(t *testing.T) {
	tier.Extended.Require(t)
	for name, value := range map[string]string{"LANG": "zh_CN.UTF-8", "LANGUAGE": "zh_CN", "TZ": "Asia/Shanghai", "GTK_THEME": "Adwaita:dark"} {
		t.Setenv(name, value)
	}
	expect := func(t *testing.T, d driver, want string) {
		t.Helper()
		got, err := d.evaluate(`[navigator.languages[0], new Date().getTimezoneOffset(),
			matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light"].join(" ")`)
		if got != want || err != nil {
			t.Errorf("the page sees %q (%v), want %q", got, err, want)
		}
	}
	const neutral = "en-US 0 light"
	t.Run("Firefox", func(t *testing.T) { expect(t, startFirefox(t), neutral) })
	t.Run("WebKit", func(t *testing.T) { expect(t, startWebKit(t), neutral) })
	for name, options := range map[string][]chromedp.ExecAllocatorOption{"full": nil, "light": lightOptions()} {
		t.Run(name+" Chromium", func(t *testing.T) {
			browser, cancel, stop := launch(t, new(logBuffer), append(options, chromedp.Flag("force-dark-mode", true))...)
			t.Cleanup(func() { cancel(); stop() })
			p := newProfile(t, nil, browser)
			expect(t, chromiumDriver{p}, neutral)
			p.preferLanguage("zh-CN,zh")
			p.do("prefer a dark theme", command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
				Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
			}))
			p.navigate("open another page", chromedp.Navigate("data:text/html,"))
			expect(t, chromiumDriver{p}, "zh-CN 0 dark")
		})
	}
}

func TestExtendedStubIsNoBrowser(t *testing.T) {
	tier.Extended.Require(t)
	working, err := chromium()
	if err != nil {
		t.Fatal(err)
	}
	stub := filepath.Join(t.TempDir(), "chromium-browser")
	if err := os.WriteFile(stub, []byte("#!/bin/sh\necho install the snap >&2\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if got, err := findChromium(stub); got != working {
		t.Errorf("beside a stub, the browser is %q (%v), want %q", got, err, working)
	}
	t.Setenv("PARLEY_CHROMIUM", stub)
	if got, err := findChromium(); err == nil || !strings.Contains(err.Error(), "install the snap") {
		t.Errorf("with only a stub, the browser is %q (%v), want the stub's message", got, err)
	}
}
