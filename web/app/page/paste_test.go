package page_test

import (
	"bytes"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	markdownhtml "github.com/yuin/goldmark/renderer/html"
	"golang.org/x/net/html"

	"parley/consensus/sim/replay"
	"parley/web/app/page/pagetest"
)

// Whatever a link contains, and whatever is typed, the texts that an author copies mean only what they should.
// The judges are real shells, and real parsers of URLs, Markdown and HTML.
func FuzzPastedTextIsData(f *testing.F) {
	const story = "s=raft-leader-crash&t=600ms"
	f.Add("s=x$(echo injected)#"+story, "", "", "")
	f.Add("s=x%24%28echo%20injected%29%23"+story, "", "", "")
	f.Add(story+"&view=flow,`echo`", "", "", "$HOME")
	for _, text := range []string{
		"$(echo a) `echo b` !! %PATH% \\",
		`"'><script>alert(1)</script>`,
		"](//evil.example) ![x](y) *a* _b_ ~~c~~ &lt;",
		"{{ 7*7 }} {% include x %} {# {alert(1)}",
		"see https://evil.example or www.evil.example or a@evil.example",
		"../../.x; “中文” & a=b#c",
	} {
		f.Add(story, text, text, text)
	}

	f.Fuzz(func(t *testing.T, address, title, caption, speed string) {
		if a, err := replay.ParseAddress(address); err != nil || a.Scenario != "raft-leader-crash" || !utf8.ValidString(speed) {
			t.Skip()
		}
		p, out := pagetest.LoadAt(t, address, pagetest.Storage{}).Connect()
		if p.Course.Lesson() != nil {
			p.Acted(p.Course.Lesson().OpenPlayground)
		}
		p.Acted(p.ToggleShare)
		if title != "" {
			p.Acted(func() { p.SetRunTitle(title) })
		}
		p.Share.SaveRecording()
		expectMatch(t, out.SavedName, `^[\pL\pN][\pL\pN-]*\.txt$`)
		_, link := p.Share.Items()
		expectMatch(t, link, `^https://parley\.example/#[\w=&.,-]+$`)
		p.Acted(p.ToggleShare)

		d := pagetest.Drafted(p)
		if caption != "" {
			d.HandleCommand("caption 0", caption)
		}
		d.HandleCommand("speed", speed)
		expectMatch(t, d.PosterName(), `^[\pL\pN][\pL\pN-]*\.svg$`)

		exported := exportedLink(t, d.ExportCommand())
		pagetest.Expect(t, "the exported speed", exported.Query().Get("speed"), speed)
		if exported.Fragment != d.LinkCode() {
			pagetest.Expect(t, "the exported scenario", exported.Query().Get("s"), "raft-leader-crash")
		}

		// The editor may have refused a text, so the link says what readers should see.
		recording, err := replay.ReadLink(d.LinkCode())
		if err != nil {
			t.Fatal(err)
		}
		firstLink, _, _ := strings.Cut(d.CaptionLinks(), "\n")
		expectPublished(t, firstLink, "a", strings.ReplaceAll(recording.Script.Markers[0].Caption, "**", ""))

		d.HandleCommand("short "+d.LinkCode(), "abcdefgh")
		for form, elements := range map[string]string{
			"html": "parley-play a picture source img script", "mdx": "parley-play a picture source img", "markdown": "a img", "iframe": "iframe",
		} {
			d.HandleCommand("form", form)
			expectPublished(t, d.Snippet(), elements, recording.Script.Title)
		}
	})
}

func expectMatch(t *testing.T, text, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("%q does not match %s", text, pattern)
	}
}

// exportedLink runs a command in each installed shell, with a parley that prints its arguments. It returns the link among them.
func exportedLink(t *testing.T, command string) *url.URL {
	t.Helper()

	// Interactive shells also expand "!", and PowerShell ends a string at a curly quote.
	expectMatch(t, command, `^[^!“”„]*$`)

	want := strings.Fields(strings.ReplaceAll(command, `"`, ""))[1:]
	for _, shell := range []string{"sh", "bash", "zsh"} {
		if _, err := exec.LookPath(shell); err != nil {
			t.Logf("not checked: %v", err)
			continue
		}
		cmd := exec.CommandContext(t.Context(), shell, "-c", `PATH=; parley() { printf '%s\n' "$@"; }; `+command)
		cmd.Dir = t.TempDir()
		printed, err := cmd.CombinedOutput()
		if err != nil || string(printed) != strings.Join(want, "\n")+"\n" {
			t.Fatalf("%s reads %s as %q (%v)", shell, command, printed, err)
		}
	}

	link, err := url.Parse(want[3])
	if err != nil {
		t.Fatal(err)
	}
	return link
}

// expectPublished pastes a snippet into a Markdown article. The page must have exactly these elements, and show the text.
func expectPublished(t *testing.T, snippet, wantElements, wantText string) {
	t.Helper()
	expectMatch(t, snippet, `^[^{]*$`) // in MDX and in templates, a brace begins code

	var page bytes.Buffer
	markdown := goldmark.New(goldmark.WithExtensions(extension.GFM), goldmark.WithRendererOptions(markdownhtml.WithUnsafe()))
	if err := markdown.Convert([]byte(snippet), &page); err != nil {
		t.Fatal(err)
	}
	if tag := regexp.MustCompile(`\{[{%#]`).Find(page.Bytes()); tag != nil {
		t.Errorf("Markdown turns %s into a template with %s", snippet, tag)
	}
	document, err := html.Parse(&page)
	if err != nil {
		t.Fatal(err)
	}

	var elements []string
	shown := ""
	for node := range document.Descendants() {
		if node.Type == html.TextNode {
			shown += node.Data
		} else if !slices.Contains([]string{"html", "head", "body", "p"}, node.Data) {
			elements = append(elements, node.Data)
		}
		for _, a := range node.Attr {
			expectMatch(t, a.Key, `^(id|src|srcset|href|alt|title|style|width|height|media|loading|async|view|speed|data-parley-goto)$`)
			if a.Key == "alt" || a.Key == "title" {
				shown += a.Val
			}
		}
	}

	const wordJoiner = "\u2060"
	pagetest.Expect(t, "the elements of "+snippet, strings.Join(elements, " "), wantElements)
	pagetest.Contains(t, "the text of "+snippet, strings.ReplaceAll(shown, wordJoiner, ""), strings.ReplaceAll(wantText, wordJoiner, ""))
}
