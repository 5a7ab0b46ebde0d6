package client

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// Only a proxy that is trusted can say that a request came by https.
func TestTheOriginOfARequest(t *testing.T) {
	for _, c := range []struct {
		address              Address
		url, forwarded, want string
	}{
		{Address{}, "http://a.example/", "https", "http://a.example"},
		{Address{}, "https://a.example/", "", "https://a.example"},
		{Address{TrustsProxy: true}, "http://a.example/", "https", "https://a.example"},
		{Address{TrustsProxy: true}, "http://a.example/", "http", "http://a.example"},
		{Address{Origin: "https://b.example"}, "http://a.example/", "", "https://b.example"},
	} {
		r := httptest.NewRequest(http.MethodGet, c.url, nil)
		r.Header.Set("X-Forwarded-Proto", c.forwarded)
		if got := c.address.OriginOf(r); got != c.want {
			t.Errorf("%+v gives %s", c, got)
		}
	}
}

func TestWhichOriginsAreLocal(t *testing.T) {
	for origin, want := range map[string]bool{
		"http://localhost:8080":     true,
		"http://127.0.0.1:8080":     true,
		"http://[::1]:8080":         true,
		"http://0.0.0.0:8080":       true,
		"http://192.168.1.7:8080":   false,
		"https://localhost.example": false,
		"http://[::1":               false,
	} {
		if got := IsLocalOrigin(origin); got != want {
			t.Errorf("IsLocalOrigin(%q) = %t, want %t", origin, got, want)
		}
	}
}
