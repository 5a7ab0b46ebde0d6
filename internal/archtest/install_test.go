package archtest

import (
	"os"
	"regexp"
	"testing"
)

func TestNPMInstallsWorkOrSayWhy(t *testing.T) {
	// npm writes this tag back whenever it updates Lighthouse's lock file.
	const tag = `"[^"]+": "latest"`
	const tagAdvice = "npm 9.2 cannot override a tag; write the locked version instead"

	for _, c := range []struct{ file, forbidden, advice string }{
		{"Makefile", `npm (ci|install) .*(silent| -s\b|/dev/null)`, "this hides why it fails; use --loglevel=error"},
		{"internal/e2e/lighthouse/package-lock.json", tag, tagAdvice},
		{"internal/e2e/npm/package-lock.json", tag, tagAdvice},
		{"server/cloudflare/package-lock.json", tag, tagAdvice},
	} {
		content, err := os.ReadFile("../../" + c.file)
		if err != nil {
			t.Fatal(err)
		}
		if found := regexp.MustCompile(c.forbidden).Find(content); found != nil {
			t.Errorf("%s has %s: %s", c.file, found, c.advice)
		}
	}
}
