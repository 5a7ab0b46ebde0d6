package links

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
)

// The longest values of parameters: of a moment or a language, and of the list of parts in the view.
const wordBytesMax, viewBytesMax = 32, 64

// FuzzParseLook parses any parameters. An accepted look has no characters that are special in HTML, and survives
// writing and parsing again.
func FuzzParseLook(f *testing.F) {
	for _, q := range []string{"", "t=1.84s&view=ring,logs&theme=dark&mode=watch&lang=en", "t=e40&until=m2", "view=ring%2C%2Clogs", "t=%22%3E%3Cscript%3E", "t=1&t=2&x=%zz", "mode=challenge"} {
		f.Add(q)
	}
	f.Fuzz(func(t *testing.T, query string) {
		q, _ := url.ParseQuery(query)
		look, err := ParseLook(q)
		if err != nil {
			if look != (Look{}) || !strings.HasSuffix(err.Error(), ".") {
				t.Errorf("%q: %+v, %v", query, look, err)
			}
			return
		}
		for _, v := range []string{look.T, look.Until, look.View, look.Mode, look.Theme, look.Lang} {
			if len(v) > viewBytesMax || strings.ContainsAny(v, "\"'<>& \n") {
				t.Errorf("%q is taken: %q", query, v)
			}
		}
		if again, err := ParseLook(look.Query()); err != nil || again != look {
			t.Errorf("%+v is read again as %+v, %v", look, again, err)
		}
	})
}

// FuzzOEmbed asks how to embed any address. Only addresses of this site get a response, which contains exactly one
// element.
func FuzzOEmbed(f *testing.F) {
	h := mounted(f, testConfig())
	for _, address := range []string{
		"https://parley.example/s/a-story?t=1s", "https://parley.example/#xone", "https://parley.example#s=a-story", "https://parley.example/s/%2e%2e/x", "https://user@parley.example/#xone",
		"https://parley.example.evil.example/#xone", "//parley.example/#xone", "https://parley.example/#x\"><script>", "https://parley.example/s/a-story?view=<b>", "%", "http://[::1",
	} {
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		r, body := ask(h, "GET", "/oembed?url="+url.QueryEscape(address), "", "Accept", "text/html")
		switch r.StatusCode {
		case 200:
			var o richResponse
			if err := json.Unmarshal([]byte(body), &o); err != nil || !strings.HasPrefix(strings.ToLower(address), "https://parley.example") || strings.Count(o.HTML, "<") != 2 {
				t.Errorf("%q can be embedded: %s", address, body)
			}
		case 400, 404:
		default:
			t.Errorf("%q: %d %s", address, r.StatusCode, body)
		}
	})
}

// FuzzRead reads any uploaded text. If it is accepted, its link opens the same run.
func FuzzRead(f *testing.F) {
	f.Add("epoch 1 world 1\nnodes 3\ntitle One\nat 1s crash n1\ndigest 01\nend 2s digest 0123456789abcdef\n")
	f.Add("#1AAAA")
	f.Add("https://parley.example/#s=raft-figure-8")
	f.Fuzz(func(t *testing.T, text string) {
		run, err := Read(text)
		if err != nil || run.Link == "" {
			return
		}
		if again, err := Read(run.Link); err != nil || again.Title != run.Title || again.Link != run.Link {
			t.Errorf("%q has the link %s, which is %q, %v", text, run.Link, again.Title, err)
		}
	})
}
