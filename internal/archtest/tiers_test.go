package archtest

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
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
				t.Errorf("%v: with testing.Short, the long form is the default; use tier.Sample or tier.Soak", fset.Position(n.Pos()))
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
			if strings.HasPrefix(n.Name.Name, "TestSampled") && !dependsOnExtendedTier(n) {
				t.Errorf("%v: a test named TestSampled… must call tier.Sample, or CI runs the same test twice", fset.Position(n.Pos()))
			}
		}
		return true
	}
	inspectFiles(t, fset, "_test.go", check)
	if extended == 0 {
		t.Fatal("found no extended tests")
	}
}

// TestTheExtendedTierMissesNothing looks for code that does more in the extended tier, but that make test-extended would
// not select. Helpers and variables must not ask for the tier, because their names don't tell which tests use them.
func TestTheExtendedTierMissesNothing(t *testing.T) {
	makefile, err := os.ReadFile(filepath.Join(top, "Makefile"))
	if err != nil {
		t.Fatal(err)
	}
	variable := func(name string) string {
		match := regexp.MustCompile(`(?m)^` + name + ` := (.+)$`).FindSubmatch(makefile)
		if match == nil {
			t.Fatalf("the Makefile does not set %s", name)
		}
		return string(match[1])
	}
	selected := regexp.MustCompile("^" + variable("EXTENDED_NAMES"))
	racePackages := strings.Fields(strings.ReplaceAll(variable("RACE"), "./", "")) // make test-race runs all their tests

	fset := token.NewFileSet()
	inspectFiles(t, fset, ".go", func(n ast.Node) bool {
		decl, ok := n.(ast.Decl)
		if !ok {
			return true
		}
		if !dependsOnExtendedTier(decl) {
			return false
		}
		at := fset.Position(decl.Pos())
		dir, err := filepath.Rel(top, filepath.Dir(at.Filename))
		if err != nil {
			t.Fatal(err)
		}
		pkg := filepath.ToSlash(dir)
		function, isFunction := decl.(*ast.FuncDecl)
		switch {
		case within(pkg, racePackages):
		case within(pkg, []string{"examples/bench/...", "realsystems/..."}):
			t.Errorf("%v: make test-extended does not test this module; use tier.Soak or tier.Real", at)
		case !isFunction || !selected.MatchString(function.Name.Name):
			t.Errorf("%v: CI would never run this in full; use tier.Sample and tier.Extended only in the body of a test "+
				"named TestSampled… or TestExtended…", at)
		}
		return false
	})
}

// dependsOnExtendedTier reports whether a declaration mentions tier.Extended or tier.Sample.
func dependsOnExtendedTier(decl ast.Decl) bool {
	for n := range ast.Preorder(decl) {
		if s, ok := n.(*ast.SelectorExpr); ok && (s.Sel.Name == "Extended" || s.Sel.Name == "Sample") && types.ExprString(s.X) == "tier" {
			return true
		}
	}
	return false
}
