package archtest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/live/frame"
)

// No compiler compares the Worker's JavaScript with its Go, and only the extended tests run them together.

// workerSource returns the files of the Worker that match a pattern, as one text.
func workerSource(t *testing.T, pattern string) string {
	t.Helper()
	names, _ := filepath.Glob("../../server/cloudflare/" + pattern)
	var all []byte
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, source...)
	}
	return string(all)
}

// mustMatch returns the submatches of all matches, of which there must be at least one.
func mustMatch(t *testing.T, pattern, text string) [][]string {
	t.Helper()
	matches := regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1)
	if matches == nil {
		t.Fatalf("nothing in the Worker matches %s", pattern)
	}
	return matches
}

func TestWorkerCallsExportsByTheirGoNames(t *testing.T) {
	exported := map[string]bool{"_initialize": true} // by Go's runtime
	for _, m := range mustMatch(t, `//go:wasmexport (\w+)\nfunc (\w+)`, workerSource(t, "room/*.go")) {
		if m[1] != m[2] {
			t.Errorf("%s is exported as %s", m[2], m[1])
		}
		exported[m[1]] = true
	}

	called := map[string]bool{}
	for _, m := range mustMatch(t, `\.call\(\s*"(\w+)"`, workerSource(t, "*.mjs")) {
		called[m[1]] = true
	}
	if !maps.Equal(called, exported) {
		t.Errorf("JavaScript calls\n%v\nbut Go exports\n%v", slices.Sorted(maps.Keys(called)), slices.Sorted(maps.Keys(exported)))
	}
}

func TestWorkerHasTheConstantsOfGo(t *testing.T) {
	inGo := map[string]string{"messageMax": fmt.Sprint(frame.TabSizeMax>>10, " << 10")}
	for _, enum := range mustMatch(t, `(?s)const \(\n(\t\w+ += iota.*?)\n\)`, workerSource(t, "room/main.go")) {
		for i, m := range mustMatch(t, `(?m)^\t(\w+)`, enum[1]) {
			inGo[m[1]] = strconv.Itoa(i)
		}
	}
	delete(inGo, "socketWrongOrigin") // JavaScript's default case

	scripts := workerSource(t, "*.mjs")
	inJS := map[string]string{}
	for _, m := range mustMatch(t, `\b(messageMax|outputSize|socket[A-Z]\w+) = (\d[^,;]*)`, scripts) {
		inJS[m[1]] = m[2]
	}
	for _, enum := range mustMatch(t, `const (Closure|Output) = \{([^}]*)`, scripts) {
		for _, m := range mustMatch(t, `(\w)(\w*): (\d+)`, enum[2]) {
			goName := strings.ToLower(enum[1]) + strings.ToUpper(m[1]) + m[2]
			inJS[goName] = m[3]
		}
	}

	if !maps.Equal(inJS, inGo) {
		t.Errorf("JavaScript has\n%v\nbut Go has\n%v", inJS, inGo)
	}
}
