package cloudflare

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/server/relay/conformance"
)

// TestExtendedConformance checks that the Worker is a relay like the native one, and that a short link
// outlives it as its rooms do.
func TestExtendedConformance(t *testing.T) {
	tier.Extended.Require(t)
	data := t.TempDir()
	l, err := Start(Options{Folder: folder, DataFolder: data})
	if err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	t.Cleanup(func() {
		if err := l.Stop(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Logf("the Worker says:\n%s", l.Log())
		}
	})
	link := makesLink(t, l.URL)
	conformance.Run(t, conformance.Relay{
		URL: l.URL, Client: &http.Client{Transport: crowd{}},
		Restart: func(t *testing.T) {
			if err := l.Kill(); err != nil {
				t.Fatal(err)
			}
			again, err := Start(Options{Folder: folder, Address: strings.TrimPrefix(l.URL, "http://"), DataFolder: data})
			if err != nil {
				t.Fatal(err)
			}
			l = again
		},
	})
	knowsLink(t, link)
}

// The test sets the key as a variable. The Worker cannot tell that from a secret.
func TestExtendedCreateKey(t *testing.T) {
	tier.Extended.Require(t)
	variables := fmt.Sprintf(`"ORIGINS": %q, "CREATE_KEY": %q`, "https://first.example, "+conformance.TrustedOrigin, conformance.CreateKey)
	l := own(t, editedBuild(t, "wrangler.jsonc", `"ORIGINS": ""`, variables))
	t.Parallel()
	conformance.RunJoinTests(t, conformance.Relay{URL: l.URL, Client: &http.Client{Transport: newcomer()}})
	conformance.RunCreateKeyTests(t, conformance.Relay{URL: l.URL, Client: &http.Client{Transport: newcomer()}})
}
