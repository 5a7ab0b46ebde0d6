package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestGlossaryNamesWhatExists checks that everything in backticks in GLOSSARY.md is a package, or is declared in
// one. A package may be written with its folders: room.seat.holder, or live/room.seat.holder.
func TestGlossaryNamesWhatExists(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(top, "GLOSSARY.md"))
	if err != nil {
		t.Fatal(err)
	}
	var known strings.Builder // a line for each package and name: /live/room.seat.holder
	for _, f := range sourceFiles(t) {
		tree, err := parser.ParseFile(token.NewFileSet(), filepath.Join(top, f.name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		known.WriteString("/" + f.pkg + "\n")
		for _, name := range declaredNames(tree) {
			known.WriteString("/" + f.pkg + "." + name + "\n")
		}
	}
	for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(string(text), -1) {
		if !strings.Contains(known.String(), "/"+m[1]+"\n") {
			t.Errorf("GLOSSARY.md names %s, which does not exist", m[1])
		}
	}
}

// declaredNames returns the top-level names of a file. Fields and methods have the form Type.name.
func declaredNames(tree *ast.File) (names []string) {
	prefix := "" // the type that is being visited, and a dot
	add := func(idents ...*ast.Ident) {
		for _, ident := range idents {
			names = append(names, prefix+ident.Name)
		}
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			prefix = ""
			if n.Recv != nil {
				prefix = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*") + "."
			}
			add(n.Name)
		case *ast.ValueSpec:
			prefix = ""
			add(n.Names...)
		case *ast.TypeSpec:
			names, prefix = append(names, n.Name.Name), n.Name.Name+"."
			return true
		case *ast.Field:
			add(n.Names...)
		default:
			return true
		}
		return false
	})
	return names
}
