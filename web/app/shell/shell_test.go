package shell

import (
	"regexp"
	"strings"
	"testing"

	"parley/web/texts"
)

func TestRender(t *testing.T) {
	page, err := Render("<body>" + appPlaceholder + "</body>")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`data-text="command.crash-leader">Crash the leader<`, `<svg class="static wide"`, `<input type="range" class="static"`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	for _, m := range regexp.MustCompile(`(<[^>]*>)([^<]*\b[A-Za-z]+ [a-z]{2}[^<]*)`).FindAllStringSubmatch(page, -1) {
		if !strings.Contains(m[1], "data-text=") {
			t.Errorf("%q stays English in every language", m[2])
		}
	}
	for _, unwanted := range []string{"‹", "{", " hidden"} {
		if before, _, found := strings.Cut(page, unwanted); found {
			t.Errorf("the page has %s after %s", unwanted, before[max(0, len(before)-200):])
		}
	}
}

func TestWelcomeStaysWhenTheProgramStarts(t *testing.T) {
	for _, code := range texts.Codes() {
		lang := texts.For(code)
		want := lang.Get("acts.welcome", "leaderword", lang.Say("leader"))
		if got := lang.Get("acts.welcome.loading"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
