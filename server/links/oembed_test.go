package links

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
)

// TestOEmbed checks the fields that consumers of oEmbed use.
func TestOEmbed(t *testing.T) {
	h := mounted(t, testConfig())
	id := keepRun(t, h, "run one & two")
	embed := func(address string, more string) (o richResponse) {
		t.Helper()
		r, body := ask(h, "GET", "/oembed?url="+url.QueryEscape(address)+more, "")
		if err := json.Unmarshal([]byte(body), &o); r.StatusCode != 200 || err != nil || o.Version != "1.0" || o.Type != "rich" || o.Title != "one & two" {
			t.Errorf("oEmbed of %s: %d %s %v", address, r.StatusCode, body, err)
		}
		return o
	}
	o := embed("https://parley.example/s/"+id+"?t=1.5s&view=timeline", "&format=json&maxwidth=300")
	const frame = `<iframe src="https://parley.example/embed?s=%s&amp;t=1.5s&amp;view=timeline" title="one &amp; two" width="300" height="%d" loading="lazy" style="border:0;max-width:100%%"></iframe>`
	if want := fmt.Sprintf(frame, id, o.Height); o.HTML != want || o.Width != 300 || o.Height < 100 {
		t.Errorf("the frame is %d x %d, %s, want %s", o.Width, o.Height, o.HTML, want)
	}
	if want := "https://parley.example/s/" + id + ".svg?t=1.5s&view=timeline"; o.ThumbnailURL != want {
		t.Errorf("the thumbnail is %s, want %s", o.ThumbnailURL, want)
	}
	if low := embed("https://parley.example/s/"+id+"?view=timeline", "&maxwidth=300&maxheight=130"); low.Height != 130 {
		t.Errorf("a frame of at most 130 pixels has %d", low.Height)
	}
	if wide := embed("https://parley.example/s/"+id+"?view=timeline,feed", ""); wide.Height <= o.Height {
		t.Errorf("with another part the frame has %d pixels, without it %d", wide.Height, o.Height)
	}
	o = embed("https://parley.example/?view=logs#xone+%26+two", "")
	if !strings.Contains(o.HTML, `src="https://parley.example/embed?view=logs#xone+%26+two"`) {
		t.Errorf("a full link's frame is %s", o.HTML)
	}
	if o.ThumbnailURL != "https://parley.example/poster.svg" {
		t.Errorf("a full link's thumbnail is %s", o.ThumbnailURL)
	}
	// The page says where to ask, with its own parameters in it.
	_, page := ask(h, "GET", "/s/"+id+"?t=1.5s", "")
	if want := `href="https://parley.example/oembed?format=json&amp;url=https%3A%2F%2Fparley.example%2Fs%2F` + id + `%3Ft%3D1.5s"`; !strings.Contains(page, want) {
		t.Errorf("the page does not say %s:\n%s", want, page)
	}
	for _, property := range []string{"og:title", "og:description", "og:url", "og:image", "twitter:card"} {
		if !strings.Contains(page, `"`+property+`" content="`) {
			t.Errorf("the page has no %s", property)
		}
	}
}

func TestOEmbedThumbnailFits(t *testing.T) {
	h := mounted(t, testConfig())
	address := "/oembed?url=https://parley.example/s/" + keepRun(t, h, "run one")
	for bounds, want := range map[string][2]int{
		"":                            {640, 480},
		"&maxwidth=900&maxheight=900": {640, 480},
		"&maxwidth=300":               {300, 225},
		"&maxheight=120":              {160, 120},
		"&maxwidth=300&maxheight=200": {266, 199},
	} {
		var o richResponse
		_, body := ask(h, "GET", address+bounds, "")
		if err := json.Unmarshal([]byte(body), &o); err != nil || [2]int{o.ThumbnailWidth, o.ThumbnailHeight} != want {
			t.Errorf("%q: the thumbnail is %d x %d (%v), want %v", bounds, o.ThumbnailWidth, o.ThumbnailHeight, err, want)
		}
	}
}
