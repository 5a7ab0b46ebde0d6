package archtest

import (
	"go/ast"
	"go/token"
	"go/types"
	"testing"
)

// TestConditionsHideNoCalls rejects `if call(); condition`, and the same in a switch. Such a call is made for its
// effect, which a reader who skips the branch would miss.
func TestConditionsHideNoCalls(t *testing.T) {
	fset := token.NewFileSet()
	inspectFiles(t, fset, ".go", func(n ast.Node) bool {
		var first ast.Stmt
		switch n := n.(type) {
		case *ast.IfStmt:
			first = n.Init
		case *ast.SwitchStmt:
			first = n.Init
		case *ast.TypeSwitchStmt:
			first = n.Init
		}
		if call, ok := first.(*ast.ExprStmt); ok {
			t.Errorf("%v: put %s on a line of its own", fset.Position(call.Pos()), types.ExprString(call.X))
		}
		return true
	})
}
