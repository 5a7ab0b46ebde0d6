package archtest

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/stray"
)

// SECURITY.md names tests for each guarantee. They must exist, in the packages that it names.
func TestGuaranteesHaveTests(t *testing.T) {
	text, err := os.ReadFile("../../SECURITY.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n| Guarantee | Test |\n|---|---|\n")
	table, _, _ := strings.Cut(section, "\n\n")
	mention := regexp.MustCompile("((?:`\\w+`,? )+)in (?:`([a-z/]+)`|the conformance suite)")
	for _, guarantee := range strings.Split(table, "\n") {
		mentions := mention.FindAllStringSubmatch(guarantee, -1)
		if mentions == nil {
			t.Errorf("no test is named in %q", guarantee)
		}
		for _, m := range mentions {
			files, _ := stray.Glob(filepath.Join("../..", cmp.Or(m[2], "server/relay/conformance"), "*.go"))
			source := ""
			for _, file := range files {
				b, _ := os.ReadFile(file)
				source += string(b)
			}
			for _, name := range strings.Fields(strings.NewReplacer("`", "", ",", "").Replace(m[1])) {
				if !strings.Contains(source, "\nfunc "+name+"(") {
					t.Errorf("SECURITY.md names %s, which is not in %q", name, m[2])
				}
			}
		}
	}
}
