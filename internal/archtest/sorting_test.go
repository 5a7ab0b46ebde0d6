package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"testing"
)

// TestDownloadsShareOneSort finds the sorts that the compiler would copy into a download for each type of element.
func TestDownloadsShareOneSort(t *testing.T) {
	genericSort := regexp.MustCompile(`^Sort(ed)?(Stable)?Func$`)
	fset := token.NewFileSet()
	report := func(n ast.Node) bool {
		if e, ok := n.(*ast.SelectorExpr); ok && genericSort.MatchString(e.Sel.Name) {
			t.Errorf("%s: each type that %s sorts adds over 1 kB to a download: use internal/sorting", fset.Position(e.Pos()), e.Sel.Name)
		}
		return true
	}

	for _, p := range list(t, browser, "./wasm/app", "./wasm/tools") {
		if folderOf(p.ImportPath) == "" {
			continue
		}
		for _, name := range p.GoFiles {
			tree, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(tree, report)
		}
	}
}
