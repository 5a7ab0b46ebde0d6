package roomhttp

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/live/frame"
	"parley/server/internal/client"
)

// TestJoin checks that a short code leads to its room, however it is typed.
func TestJoin(t *testing.T) {
	h := mounted(t, Config{})
	code := frame.Code(testID)
	for _, c := range []struct {
		typed  string
		status int
		says   string
	}{
		{"", 200, `name="code"`},
		{code, 303, ""},
		{strings.ToLower(code[:3]) + "+" + code[3:], 303, ""},
		{"BBBBBB", 404, "No room has this code"},
		{"BBBBBA", 404, `value="BBBBBA"`},
		{"%22%3E%3Cb%3E", 404, `value="&#34;&gt;&lt;b&gt;"`},
		{"%3Cb%3E", 404, "has six letters"},
	} {
		w := ask(h, "GET", "/join?code="+c.typed, "", "Accept", "text/html")
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.says) || c.status != 303 && !strings.Contains(w.Body.String(), "<form>") {
			t.Errorf("%q: %d %s; want %d and %q", c.typed, w.Code, w.Body, c.status, c.says)
		}
		if c.status == 303 && (w.Header().Get("Location") != "r/"+testID || w.Header().Get("Cache-Control") != "no-store") { // tomorrow the code is another room's
			t.Errorf("%q has the header %v", c.typed, w.Header())
		}
	}
	if w := ask(h, "GET", "/join", "", "Accept-Language", "zh-CN"); !strings.Contains(w.Body.String(), `lang="zh"`) || strings.Contains(w.Body.String(), "Room code") {
		t.Errorf("in Chinese the page is %s", w.Body)
	}
}

// A client can try only a few wrong codes. After that, not even the right one is confirmed, but other clients still join.
func TestGuessing(t *testing.T) {
	now := func() time.Time { return time.Unix(0, 0) }
	h := mounted(t, Config{Client: client.ByForwardedFor, GuessLimit: &client.Limit{Burst: 30, Every: time.Minute, Now: now}})
	for i := range 30 {
		right, wrong := ask(h, "GET", "/join?code="+frame.Code(testID), ""), ask(h, "GET", "/join?code=BBBBBB", "")
		if right.Code != 303 || wrong.Code != 404 {
			t.Fatalf("try %d: %d for the right code, %d for a wrong one", i+1, right.Code, wrong.Code)
		}
	}
	if w := ask(h, "GET", "/join?code="+frame.Code(testID), ""); w.Code != 429 || w.Header().Get("Retry-After") != "60" {
		t.Errorf("one try too many: %d", w.Code)
	}
	if w := ask(h, "GET", "/join?code="+frame.Code(testID), "", "X-Forwarded-For", "203.0.113.3"); w.Code != 303 {
		t.Errorf("another client: %d", w.Code)
	}
}

// A browser would block the redirect without a word unless the form's policy allows it.
func TestACodeLeadsToItsSite(t *testing.T) {
	const policy = "Content-Security-Policy"
	h := mounted(t, Config{Origins: []string{"https://friend.example"}})
	withPolicy := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(policy, "form-action 'self'")
		h.ServeHTTP(w, r)
	})
	if got := ask(withPolicy, "GET", "/join", "").Header().Get(policy); got != "form-action 'self' https://friend.example" {
		t.Errorf("the policy is %q", got)
	}
	if got := ask(h, "GET", "/join?code="+frame.Code(testID), "").Header().Get("Location"); got != "https://friend.example/course/?room="+testID {
		t.Errorf("the code leads to %q", got)
	}
}

func TestACodeLeadsToLocalhostOnlyFromLocalhost(t *testing.T) {
	h := mounted(t, Config{Origins: []string{"http://localhost:8000"}})
	for host, want := range map[string]string{"localhost:8080": "http://localhost:8000/?room=", "192.0.2.7:8080": "r/"} {
		if got := ask(h, "GET", "http://"+host+"/join?code=CCCCCC", "").Header().Get("Location"); got != want+testID {
			t.Errorf("at %s, the code leads to %q", host, got)
		}
	}
}

// TestSites checks that other devices are never sent to an address that only this machine finds.
func TestSites(t *testing.T) {
	for _, c := range []struct {
		host, client, origin, others, want string
	}{
		{"localhost:8080", "127.0.0.1", "", "http://192.0.2.7:8080", `["http://192.0.2.7:8080"]`},
		{"127.0.0.1:8080", "127.0.0.1", "", "http://192.0.2.7:8080", `["http://192.0.2.7:8080"]`},
		{"[::1]:8080", "::1", "", "http://192.0.2.7:8080", `["http://192.0.2.7:8080"]`},
		{"localhost:8080", "127.0.0.1", "", "", `[]`},
		{"localhost:8080", "192.0.2.9", "", "http://192.0.2.7:8080", `[]`}, // a stranger, who has invented the host
		{"localhost:8080", "127.0.0.1", "https://parley.example", "", `["https://parley.example"]`},
		{"parley.example", "192.0.2.9", "", "", `["http://parley.example"]`},
		{"localhost.example", "192.0.2.9", "", "", `["http://localhost.example"]`},
	} {
		others := func() []string { return strings.Fields(c.others) }
		h := mounted(t, Config{Sites: others, Address: client.Address{Origin: c.origin}, Client: client.ByForwardedFor})
		w := ask(h, "GET", "http://"+c.host+"/join/sites", "", "X-Forwarded-For", c.client)
		if !strings.Contains(w.Body.String(), `"sites":`+c.want) {
			t.Errorf("%s from %s, -url %q: %s", c.host, c.client, c.origin, w.Body)
		}
	}
}
