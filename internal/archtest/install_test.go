package archtest

import (
	"os"
	"regexp"
	"testing"
)

func TestNPMInstallsWorkOrSayWhy(t *testing.T) {
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	if found := regexp.MustCompile(`npm (ci|install) .*(silent| -s\b|/dev/null)`).Find(makefile); found != nil {
		t.Errorf("the Makefile has %s: this hides why it fails; use --loglevel=error", found)
	}
}
