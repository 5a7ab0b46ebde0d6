package conformance

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/live/frame"
	"parley/server/roomhttp"
)

// The settings of a relay for RunCreateKeyTests.
const (
	CreateKey     = "芝麻, open 100%"
	TrustedOrigin = "https://friend.example"
)

// RunCreateKeyTests tests a relay that has CreateKey, trusts TrustedOrigin, and lets a client create at least 5 and at
// most 50 rooms at once. All requests of r.Client must come from one address.
func RunCreateKeyTests(t *testing.T, r Relay) {
	if r.Client == nil {
		r.Client = http.DefaultClient
	}
	create := func(key string) (status int, answer string) {
		return r.fetch(t, "POST", "/rooms", defaultScript, "Origin", TrustedOrigin, roomhttp.CreateKeyHeader, url.PathEscape(key))
	}
	for key, text := range map[string]string{"": "You need a key", CreateKey + "!": "did not accept this key"} {
		if status, answer := create(key); status != http.StatusUnauthorized || !strings.Contains(answer, text) {
			t.Errorf("with the key %q: %d %.200s; want 401 and %q", key, status, answer, text)
		}
	}
	if status, answer := r.fetch(t, "OPTIONS", "/rooms", "", "Origin", TrustedOrigin); status != http.StatusNoContent {
		t.Errorf("the preflight of a trusted site: %d %.200s", status, answer)
	}
	fromTrustedSite := &websocket.DialOptions{HTTPClient: r.Client, HTTPHeader: http.Header{"Origin": {TrustedOrigin}}}
	r.dial(t, "nonsense", fromTrustedSite).expectClose(frame.CloseNoRoom) // another site gets no socket at all

	status, answer := create(CreateKey)
	_, path, _ := strings.Cut(answer, `"url":"`+r.URL)
	path, _, _ = strings.Cut(path, `"`)
	if status != http.StatusCreated || path == "" {
		t.Fatalf("with the right key: %d %.200s", status, answer)
	}
	if status, _ := r.fetch(t, "GET", path, ""); status != http.StatusOK {
		t.Errorf("a guest without the key gets status %d for the room", status)
	}

	// Cloudflare's counters start again each minute, which can happen between the last wrong key and the right one.
	for guess, revealed := 0, 0; guess < 200 && revealed < 2; guess++ {
		if status, _ := create("guess " + strconv.Itoa(guess)); status != http.StatusTooManyRequests {
			continue
		}
		if status, _ := create(CreateKey); status == http.StatusTooManyRequests {
			return
		}
		revealed++
	}
	t.Error("guesses are not limited, or the right key is revealed beyond the limit")
}
