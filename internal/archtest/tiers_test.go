package archtest

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// TestSlowTestsAreOptIn keeps a plain go test quick. The Makefile selects extended tests by name, so name and tier must agree.
func TestSlowTestsAreOptIn(t *testing.T) {
	const guard = "tier.Extended.Require(t)"
	fset, extended := token.NewFileSet(), 0
	check := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if n.Sel.Name == "Short" && types.ExprString(n.X) == "testing" {
				t.Errorf("%v: with testing.Short, the long form is the default; use tier.Soak", fset.Position(n.Pos()))
			}
		case *ast.FuncDecl:
			if n.Body == nil || len(n.Body.List) == 0 {
				break
			}
			first, ok := n.Body.List[0].(*ast.ExprStmt)
			guarded := ok && types.ExprString(first.X) == guard
			if guarded != strings.HasPrefix(n.Name.Name, "TestExtended") {
				t.Errorf("%v: tests named TestExtended…, and only those, must begin with %s", fset.Position(n.Pos()), guard)
			} else if guarded {
				extended++
			}
		}
		return true
	}
	inspectFiles(t, fset, "_test.go", check)
	if extended == 0 {
		t.Fatal("found no extended tests")
	}
}
