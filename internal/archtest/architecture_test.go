package archtest

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var quoted = regexp.MustCompile("`([a-z/]+)`")

// rowsOfArchitecture returns the row of each folder in the table of packages in ARCHITECTURE.md. In a row, the first
// folder is written in full, and the others are beside it.
func rowsOfArchitecture(t *testing.T) map[string]int {
	text, err := os.ReadFile("../../ARCHITECTURE.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## Packages\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := map[string]int{}
	for row, line := range strings.Split(section, "\n| ")[1:] {
		cell, _, _ := strings.Cut(line, " |")
		parent := ""
		for _, m := range quoted.FindAllStringSubmatch(cell, -1) {
			folder := m[1]
			if strings.Contains(folder, "/") {
				parent = path.Dir(folder)
			} else {
				folder = path.Join(parent, folder)
			}
			if _, err := os.Stat("../../" + folder); err != nil {
				t.Errorf("ARCHITECTURE.md names the folder %s, which does not exist", folder)
			}
			rows[folder] = row
		}
	}
	return rows
}

// TestArchitecture checks the rule of ARCHITECTURE.md: a package archtest only packages of its own row and of the rows above.
func TestArchitecture(t *testing.T) {
	rows := rowsOfArchitecture(t)
	rowOf := func(pkg string) (row int, listed bool) {
		for row, listed = rows[pkg]; !listed && strings.Count(pkg, "/") > 1; row, listed = rows[pkg] {
			pkg = path.Dir(pkg)
		}
		return row, listed
	}
	for _, f := range sourceFiles(t) {
		own, listed := rowOf(f.pkg)
		if !listed {
			t.Errorf("the table in ARCHITECTURE.md has no row for %s", f.pkg)
			rows[f.pkg] = len(rows)
			continue
		}
		for _, i := range f.imports {
			if row, _ := rowOf(folderOf(i.path)); row > own {
				t.Errorf("%s:%d imports %s, which is further down in the table of ARCHITECTURE.md", f.name, i.line, i.path)
			}
		}
	}
}
