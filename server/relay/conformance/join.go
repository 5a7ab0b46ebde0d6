package conformance

import (
	"encoding/json"
	"net/http"
	"net/url"
	"testing"

	"parley/live/frame"
	"parley/server/roomhttp"
)

// RunJoinTests tests where short codes lead, and how guesses are limited. It needs the settings of RunCreateKeyTests, and
// all requests of r.Client must come from one address.
func RunJoinTests(t *testing.T, r Relay) {
	var target, code string
	client := *r.Client
	client.CheckRedirect = func(next *http.Request, _ []*http.Request) error {
		target = next.URL.String()
		return http.ErrUseLastResponse
	}
	r.Client = &client
	join := func(code string) int {
		status, _ := r.fetch(t, "GET", "/join?code="+code, "")
		return status
	}

	for site, want := range map[string]string{
		TrustedOrigin + "/~ada/course/":        TrustedOrigin + "/~ada/course/?room=",
		TrustedOrigin + ".evil.example/":       r.URL + "/r/",
		TrustedOrigin + "@evil.example/":       r.URL + "/r/",
		TrustedOrigin + "/go?to=evil.example/": r.URL + "/r/",
		"":                                     r.URL + "/r/",
	} {
		_, answer := r.fetch(t, "POST", "/rooms?site="+url.QueryEscape(site), defaultScript,
			"Origin", TrustedOrigin, roomhttp.CreateKeyHeader, url.PathEscape(CreateKey))
		var created roomhttp.Created
		if err := json.Unmarshal([]byte(answer), &created); err != nil || created.ID == "" {
			t.Fatalf("no room for the site %q: %.200s", site, answer)
		}

		code = frame.Code(created.ID)
		if status := join(code); target != want+created.ID {
			t.Errorf("the code of an empty room from %q: %d, leads to %q", site, status, target)
		}
	}

	for i := range roomhttp.GuessBurst {
		right := join(code)
		wrong := join("BBBBBB")
		if right != http.StatusSeeOther || wrong != http.StatusNotFound {
			t.Fatalf("try %d: %d for the right code, %d for a wrong one", i+1, right, wrong)
		}
	}

	// The client may have earned a few more guesses in the meantime.
	for range roomhttp.GuessBurst {
		if join("BBBBBB") == http.StatusTooManyRequests && join(code) == http.StatusTooManyRequests {
			return
		}
	}
	t.Error("guesses are not limited, or the right code is revealed beyond the limit")
}
