package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestNotices(t *testing.T) {
	folder := func(files ...string) string {
		dir := t.TempDir()
		for _, name := range files {
			if err := os.WriteFile(filepath.Join(dir, name), []byte("text of "+name+"\r\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	text, err := formatNotices([]component{
		{"a v1", folder("LICENSE", "license.go", "README.md")}, {"b v2", folder("LICENCE.txt", "NOTICE")}, {"c v3", folder("LICENSE")},
	})
	line := "\n" + strings.Repeat("=", 78) + "\n"
	want := line + "a v1\nc v3\n\ntext of LICENSE\n" + line + "b v2\n\ntext of LICENCE.txt\n\ntext of NOTICE\n"
	if _, got, _ := strings.Cut(text, "\n"); err != nil || got != want {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
	if _, err := formatNotices([]component{{"d v4", folder("README.md")}}); err == nil || !strings.HasPrefix(err.Error(), "d v4: there is no license") {
		t.Errorf("a module without a license: %v", err)
	}
}

func TestTheShippedFileIsUTF8(t *testing.T) {
	if text, err := os.ReadFile("../../../" + licensesFile); err != nil || !utf8.Valid(text) {
		t.Errorf("%s is not valid UTF-8 (error: %v)", licensesFile, err)
	}
}

// These are not modules, so nothing finds them automatically.
func TestFontsAndRustHaveNotices(t *testing.T) {
	text, err := os.ReadFile("../../../" + licensesFile)
	for _, holder := range []string{"Bigelow & Holmes", "The Rust Project"} {
		if !strings.Contains(string(text), holder) {
			t.Errorf("%s does not name %s (error: %v)", licensesFile, holder, err)
		}
	}
}
