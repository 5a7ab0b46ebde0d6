package cloudflare

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/internal/tier"
	"parley/live/room"
)

// expectAnswer fails unless a request gets a status, and a body that contains a text.
func expectAnswer(t *testing.T, method, address, body string, status int, text string, headers ...string) {
	t.Helper()
	if r, got := ask(t, method, address, body, headers...); r.StatusCode != status || !strings.Contains(got, text) {
		t.Errorf("%s %s: %d %.200q, want %d and %q", method, address, r.StatusCode, got, status, text)
	}
}

// closureOf opens the socket of a room from a page of an origin, and returns how the Worker closes it.
func closureOf(t *testing.T, l *Local, id, origin string) websocket.CloseError {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitMax)
	defer cancel()
	options := &websocket.DialOptions{HTTPHeader: http.Header{"Origin": {origin}}}
	conn, _, err := websocket.Dial(ctx, l.URL+"/rooms/"+id+"/socket", options)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.CloseNow() }()

	_, _, err = conn.Read(ctx)
	closure, ok := errors.AsType[websocket.CloseError](err)
	if !ok {
		t.Fatalf("the socket got no close frame: %v", err)
	}
	return closure
}

func TestExtendedAFinalSlashIsAccepted(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const site, friend = "https://parley.example", "https://friend.example"
	settings := `"SITE_URL": "` + site + `/", "ORIGINS": "https://a.example, ` + friend + `/"`
	l := own(t, editedBuild(t, "wrangler.jsonc", `(?s)"SITE_URL": "".*"ORIGINS": ""`, settings))

	expectAnswer(t, "POST", l.URL+"/s", recording(t), 201, site+"/s/", "Origin", friend)
	expectAnswer(t, "POST", l.URL+"/rooms", "nodes 3\n", 201, site+"/r/", "Origin", friend)
	expectAnswer(t, "GET", l.URL+"/oembed?url="+site+"/s/raft-leader-crash", "", 200, site+"/embed?")
	for _, path := range []string{"/", "/s/raft-leader-crash"} {
		if _, page := ask(t, "GET", l.URL+path, ""); !strings.Contains(page, site+"/") || strings.Contains(page, site+"//") {
			t.Errorf("%s lacks the site's address, or has two slashes after it", path)
		}
	}
	if got := closureOf(t, l, room.NewID(), friend); got.Reason != room.CloseNoRoom.Reason {
		t.Errorf("the socket of an unknown room is closed with %v", got)
	}
}

func TestExtendedAWrongSettingIsNamed(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	for name, edit := range map[string][2]string{
		"ORIGINS":   {`"ORIGINS": ""`, `"ORIGINS": "https://a.example,https://b.example/course"`},
		"SITE_URL":  {`"SITE_URL": ""`, `"SITE_URL": "parley.example"`},
		"NEW_LINKS": {`"NEW_LINKS": true`, `"NEW_LINKS": "no"`},
		"LINKS":     {`"binding": "LINKS"`, `"binding": "LINK"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := own(t, editedBuild(t, "wrangler.jsonc", edit[0], edit[1]))
			want := "setting " + name + " is wrong"

			expectAnswer(t, "GET", l.URL+"/", "", 500, want, "Accept", "text/html")
			expectAnswer(t, "GET", l.URL+"/healthz", "", 500, want)
			expectAnswer(t, "POST", l.URL+"/rooms", "nodes 3\n", 500, want)
			if got := closureOf(t, l, room.NewID(), l.URL); !strings.Contains(got.Reason, want) {
				t.Errorf("a socket is closed with %v", got)
			}
			awaitLog(t, l, want)
		})
	}
}
