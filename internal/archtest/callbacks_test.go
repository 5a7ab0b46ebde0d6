package archtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestCallbacks checks that the browser calls the page's program only through package callback, which handles
// one call at a time. A function of another kind could be called in the middle of a rendering.
func TestCallbacks(t *testing.T) {
	found := false
	for _, f := range sourceFiles(t) {
		if !within(f.pkg, []string{"web/..."}) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(top, f.name))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), "js.FuncOf(") {
			continue
		}
		if f.pkg == "web/internal/callback" {
			found = true
		} else {
			t.Errorf("%s calls js.FuncOf: use callback.Func", f.name)
		}
	}
	if !found {
		t.Error("package callback does not call js.FuncOf")
	}
}
