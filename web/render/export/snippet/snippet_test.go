package snippet

import (
	"strings"
	"testing"
)

func TestTheFormsOfAFigure(t *testing.T) {
	f := Figure{
		Site: "https://p.example", Title: `[a] "<b>"`, Address: "/s/x?a&b", IframeAddress: "/embed?s=x&t=1", Picture: "/s/x.svg?width=640", ID: "x",
		PhonePicture: "/s/x.svg?width=320", Attributes: []Attribute{{"t", "m1"}, {"height", "400 300"}},
	}
	for form, parts := range map[string][]string{
		"markdown": {`[![&#91;a&#93; “＜b＞”](/s/x.svg?width=640)](/s/x?a&b)`},
		"iframe":   {`src="/embed?s=x&amp;t=1" title="&#91;a&#93; “＜b＞”" width="640" height="300"`, "clamp(300px,(560px - 100vw)*999,400px)"},
		"html": {
			`<parley-play id="x" src="/s/x?a&amp;b" t="m1" height="400 300"`, "clamp(300px,(560px - 100%)*999,400px)",
			`srcset="/s/x.svg?width=320"`, `<img src="/s/x.svg?width=640" alt="&#91;a&#93; “＜b＞”"`, `src="https://p.example/embed.js"`,
		},
	} {
		for _, part := range parts {
			if got := f.Snippet(form); !strings.Contains(got, part) {
				t.Errorf("%s has no %s", got, part)
			}
		}
	}
	f.Picture, f.PhonePicture = "", ""
	if html, markdown := f.Snippet("html"), f.Snippet("markdown"); strings.Contains(html, "srcset") || strings.Contains(markdown, "![") {
		t.Errorf("without a picture the figure is %s and %s", html, markdown)
	}
}

func TestFileNames(t *testing.T) {
	for title, want := range map[string]string{"Two leaders, ../one term?": "two-leaders-one-term", "a" + strings.Repeat("选", 20): "a" + strings.Repeat("选", 19)} {
		if got := FileName(title); got != want {
			t.Errorf("the file of %q is %q", title, got)
		}
	}
}

func TestAddressesKeepTheirValues(t *testing.T) {
	for address, want := range map[string]string{
		"/embed?s=x&t=1s&loop=1&lang=zh#a&view=flow": "/embed?s=x&t=1s&loop=1&lang=zh#a&view=flow",
		"data:image/svg+xml;base64,a+/=":             "data:image/svg+xml;base64,a+/=",
		"/q&a/{图}":                                   "/q&a/%7B图%7D",
		"/&lbrace;&#123&LT&gt&quot=&ampx":            "/%26lbrace;%26#123%26LT%26gt%26quot=%26ampx",
	} {
		if got := escapeURL(address); got != want {
			t.Errorf("escapeURL(%q) = %q, want %q", address, got, want)
		}
	}
}
