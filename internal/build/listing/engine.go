package listing

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"parley/consensus/spec"
	"parley/internal/stray"
)

// engine is the type-checked source of an engine.
type engine struct {
	module   fs.FS
	fset     *token.FileSet
	info     types.Info
	texts    map[string]string         // by file name
	packages map[string]*types.Package // by import path
	dir      string                    // of the engine's own package
	pending  map[token.Pos]ast.Node    // its functions and variables that visit has not reached, by the position of the name
	funcs    []*ast.FuncDecl           // those that it has reached, in source order
}

func loadEngine(module fs.FS, a spec.Algorithm) (*engine, error) {
	constructor := runtime.FuncForPC(reflect.ValueOf(a.New).Pointer())
	file, line := constructor.FileLine(constructor.Entry())
	file = file[strings.LastIndex(file, "/consensus/")+1:]
	e := &engine{
		module: module, fset: token.NewFileSet(), dir: path.Dir(file),
		info:  types.Info{Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}},
		texts: map[string]string{}, packages: map[string]*types.Package{}, pending: map[token.Pos]ast.Node{},
	}
	if _, err := e.Import("parley/" + e.dir); err != nil {
		return nil, err
	}
	for name, decl := range e.pending {
		if at := e.fset.Position(name); at.Filename == file && at.Line <= line && line <= e.fset.Position(decl.End()).Line {
			e.visit(name)
			slices.SortFunc(e.funcs, func(a, b *ast.FuncDecl) int { return cmp.Compare(a.Pos(), b.Pos()) })
			return e, nil
		}
	}
	return nil, fmt.Errorf("the constructor of %s is not at %s:%d", a.Protocol.Name, file, line)
}

// Import implements [types.Importer] for the packages of the module. Loading the standard library would take seconds, so
// it is left out, and the resulting type errors are ignored.
func (e *engine) Import(importPath string) (*types.Package, error) {
	dir, ok := strings.CutPrefix(importPath, "parley/")
	if !ok {
		return nil, errors.ErrUnsupported
	}
	if p := e.packages[importPath]; p != nil {
		return p, nil
	}

	names, err := fs.Glob(stray.Hide(e.module), dir+"/*.go")
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(e.module, name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(e.fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		files = append(files, file)
		e.texts[name] = string(text)
		if dir == e.dir {
			ast.Inspect(file, e.declare)
		}
	}

	config := types.Config{Importer: e, IgnoreFuncBodies: dir != e.dir, Error: func(error) {}}
	e.packages[importPath], _ = config.Check(importPath, e.fset, files, &e.info)
	return e.packages[importPath], nil
}

// declare is a callback of [ast.Inspect] that adds top-level declarations to pending.
func (e *engine) declare(n ast.Node) bool {
	switch decl := n.(type) {
	case *ast.FuncDecl:
		e.pending[decl.Name.Pos()] = decl
	case *ast.ValueSpec:
		for _, name := range decl.Names {
			e.pending[name.Pos()] = decl
		}
	default:
		return true
	}
	return false
}

// visit collects the functions that are reachable from a declaration.
func (e *engine) visit(name token.Pos) {
	decl := e.pending[name]
	if decl == nil {
		return
	}
	delete(e.pending, name)
	if f, ok := decl.(*ast.FuncDecl); ok {
		e.funcs = append(e.funcs, f)
	}
	for n := range ast.Preorder(decl) {
		id, _ := n.(*ast.Ident)
		switch object := e.info.Uses[id].(type) {
		case *types.Func, *types.Var:
			if object.Type().String() != "parley/consensus/spec.Protocol" { // its tables mention rules without applying them
				e.visit(object.Pos())
			}
		case *types.TypeName: // the host calls exported methods through interfaces
			for method := range types.NewMethodSet(types.NewPointer(object.Type())).Methods() {
				if method.Obj().Exported() {
					e.visit(method.Obj().Pos())
				}
			}
		}
	}
}
