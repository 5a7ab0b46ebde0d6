package client

import (
	"net/http"
	"net/netip"
	"strings"
	"testing"
)

// FuzzByForwarded names the client of any X-Forwarded-For. Only the last address counts, and one network never gets two
// names.
func FuzzByForwarded(f *testing.F) {
	for _, s := range []string{"192.0.2.1", "10.0.0.1, 192.0.2.1", "2001:db8::1%eth0", "[2001:db8::1]:443", "::ffff:192.0.2.1", "unknown", "a, ", ",", "192.0.2.1:80", "1.2.3.4\t"} {
		f.Add("10.9.9.9, ", s)
	}
	f.Fuzz(func(t *testing.T, made, last string) {
		name := func(s ...string) string {
			return ByForwardedFor(&http.Request{RemoteAddr: "192.0.2.9:1", Header: http.Header{"X-Forwarded-For": s}})
		}
		got := name(last)
		p, err := netip.ParsePrefix(got)
		if a, wrong := netip.ParseAddr(got); got != "unknown" && (wrong != nil || !a.Is4()) && (err != nil || p.Bits() != 56 || p.Masked() != p) {
			t.Errorf("%q has the name %q", last, got)
		}
		if other := name(made+","+last, last); other != got {
			t.Errorf("%q alone is %q, and with more before it %q", last, got, other)
		}
		if other := name(made + "," + last); other != got && !strings.Contains(last, ",") {
			t.Errorf("%q alone is %q, and behind %q it is %q", last, got, made, other)
		}
	})
}
