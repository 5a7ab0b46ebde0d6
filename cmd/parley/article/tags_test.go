package article

import (
	"strings"
	"testing"
)

func TestUnreadableTags(t *testing.T) {
	const html, markdown, both = "a.html", "a.md", "a.html a.md"
	const unclosed, curled, text = "a quote or the tag is not closed", "curly quotes", "as text"
	const spaced = "a no-break space"
	expand := strings.NewReplacer("RUN", "/s/raft-leader-crash", "END", "</parley-play>")
	for _, c := range []struct{ names, page, says string }{
		{both, `<parley-play src=“RUN”>END`, curled},
		{both, `<parley-play src="RUN" height=“400 500”>END`, curled},
		{both, `<parley-play loop src="RUN" label=‘Play’>END`, curled},
		{both, `<iframe src=“figure.html”></iframe>`, curled},
		{both, `<a data-parley-goto=“a#m1”>x</a>`, curled},
		{both, `<parley-play src="RUN>END`, unclosed},
		{both, `<parley-play src="RUN”>END` + "\n\n<p class=\"note\">Text</p>", unclosed},
		{both, `<parley-play id="a src="RUN">END`, unclosed},
		{both, `<parley-play src="RUN"END`, unclosed},
		{both, `<parley-play src="RUN"`, unclosed},
		{both, `<a data-parley-goto="a#m1>x</a>`, unclosed},
		{both, `<div class="wide><parley-play src="RUN">END</div>`, unclosed},
		{both, `<div><iframe title="A style="border:0" srcdoc="&lt;a href='a.html'&gt;"></iframe></div>`, unclosed},
		{both, "<parley-play\u00a0src=\"RUN\">END", spaced},
		{both, "<parley-play src=\"RUN\"\u00a0t=\"m99\">END", spaced},
		{both, "<parley-play src=\"RUN\" \u3000loop>END", spaced},
		{both, "<parley-play\u200b src=\"RUN\">END", spaced},
		{both, "<parley\u2011play src=\"RUN\">END", spaced},
		{both, `<parley-play&nbsp;src="RUN">END`, spaced},
		{both, `<parley-playsrc="RUN">END`, spaced},
		{both, "<a\u00a0data-parley-goto=\"a#m1\">x</a>", spaced},
		{both, "<a href=\"#a\"\u202fdata-parley-goto=\"a#m1\">x</a>", spaced},
		{both, "<iframe\u00a0src=\"/embed?s=raft-minority\"></iframe>", spaced},
		{both, `< parley-play src="RUN">END`, text},
		{html, `<p>&lt;iframe style="position:absolute;inset:0" srcdoc="…"&gt;</p>`, text},
		{markdown, "<parley-play id=\"a\"\n\nsrc=\"RUN\">END", text},
		{markdown, `<parley-play id="a"src="RUN">END`, text},
		{html, `<p>&lt;parley-play src=&ldquo;RUN&rdquo;&gt;</p>`, text},

		{both, `<parley-play src='RUN' label="The “fix”, x=“1” <b>" loop t=m1>END`, ""},
		{both, `<parley-play src="RUN" style={{margin: "0"}} />`, ""},
		{both, `<parley-play src="RUN" @parley-marker="hear">END`, ""},
		{both, `<p title=“x” class="a"b">Not a figure</p>`, ""},
		{both, `<pre><code>&lt;parley-play src=“RUN&gt;</code></pre> The &lt;parley-play&gt; element`, ""},
		{both, `<!-- <parley-play src="RUN> --><script>"<parley-play src='RUN>"</script>`, ""},
		{both, `<iframe srcdoc="<a href='https://video.example/a.html'>Play</a>"></iframe><iframe srcdoc="<p>Hello"></iframe>`, ""},
		{both, `<iframe srcdoc="<h1>Links</h1><a href=about.html>About</a>"></iframe>`, ""},
		{both, "<parley-play src=\"RUN\" label=\"a\u00a0b – c\" title=a\u00a0b>END", ""},
		{both, "<parley-player\u00a0src=\"RUN\"><p\u00a0class=\"a\">", ""},
		{html, `<p>Write &lt;iframe srcdoc="Hello"&gt;</p>`, ""},
		{html, `<parley-play id="a"src="RUN">END`, ""},
		{html, `<p>Write &lt;iframe src="demo.html"&gt;</p>`, ""},
		{markdown, "`<parley-play src=\"RUN>`\n\n    <parley-play src=“RUN”>\n\n```\n<parley-play …\n```\n\\<parley-play src=\"RUN>", ""},
		{"a.mdx", "<parley-play\n  src=\"RUN\"\n>END", ""},
	} {
		for name := range strings.FieldsSeq(c.names) {
			mistakes := new(Checker).Check(t.Context(), Parse(name, []byte("Title\n\n"+expand.Replace(c.page))))
			isRight := len(mistakes) == 0
			if c.says != "" {
				isRight = len(mistakes) == 1 && mistakes[0].Line == 3 && strings.Contains(mistakes[0].Error(), c.says)
			}
			if !isRight {
				t.Errorf("%s with %s: %v, want %q", name, c.page, mistakes, c.says)
			}
		}
	}
}

func TestLinkInSrcdocIsFollowed(t *testing.T) {
	page := Parse("a.html", []byte(`<iframe title="A crash" srcdoc="&lt;a href=&quot;https://p.example/#s=missing&quot;&gt;Play&lt;/a&gt;"></iframe>`))
	if mistakes := new(Checker).Check(t.Context(), page); len(mistakes) != 1 || !strings.Contains(mistakes[0].Error(), `unknown scenario "missing"`) {
		t.Errorf("the mistakes are %v", mistakes)
	}
}
