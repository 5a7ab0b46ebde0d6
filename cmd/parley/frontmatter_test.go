package main

import (
	"strings"
	"testing"
)

func TestAPageOpensAfterWhatAGeneratorNeeds(t *testing.T) {
	const stored = "testdata/stored/8d7ab05ca/article/figures/a-stored-figure.html"
	want := parley(textOfFile(t, stored), "link", "-")
	want.mustMatch(t, statusOK, "A stored figure")

	// A single page is larger than any script.
	page := textOfFile(t, stored) + "<!--" + strings.Repeat(" ", scriptFile.BytesMax) + "-->"
	for _, before := range []string{
		"---\nlayout: null\n---\n",
		"+++\r\ndraft = false\r\n+++\r\n\r\n",
		"{\n  \"draft\": false\n}\n",
		"{% raw %}",
		"{% raw %}\n",
		"---\nsummary: " + strings.Repeat("long ", 2000) + "\n---\n{%- raw -%} ",
	} {
		if got := parley(before+page, "link", "-"); got.status != statusOK || got.stdout != want.stdout {
			t.Errorf("after %.40q: %.300v", before, got)
		}
	}
}

func TestAScriptMayQuoteAPage(t *testing.T) {
	const tags = `<!doctype html><meta name=parley-recording content=s=raft-minority>`
	script := "# " + tags + "\ntitle Mine\nfor 1s\nat 1ms mark " + tags + "\n"
	for _, input := range []string{script, parley(script, "run", "-format", "json", "-").stdout} {
		parley(input, "export", "-format", "json", "-").mustMatch(t, statusOK, "Mine")
	}
}
