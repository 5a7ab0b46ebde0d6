package mitlab

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"slices"
	"strings"
)

// source is a Go file with pending edits. No edit adds a line, so errors and panics have the student's line numbers.
type source struct {
	path, text string
	file       *ast.File
	edits      []edit
}

// edit replaces the text from start up to end.
type edit struct {
	start, end token.Pos
	text       string
}

func readSource(positions *token.FileSet, name string) (*source, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(positions, name, text, 0)
	return &source{path: name, text: string(text), file: file}, err
}

func (s *source) slice(start, end token.Pos) string {
	return s.text[start-s.file.FileStart : end-s.file.FileStart]
}

func (s *source) insert(at token.Pos, text string) { s.edits = append(s.edits, edit{at, at, text}) }

// edited returns the text after the edits.
func (s *source) edited() string {
	slices.SortStableFunc(s.edits, func(a, b edit) int { return cmp.Compare(a.start, b.start) })
	var b strings.Builder
	done := s.file.FileStart
	for _, e := range s.edits {
		b.WriteString(s.slice(done, e.start) + e.text)
		done = e.end
	}
	return b.String() + s.slice(done, s.file.FileEnd)
}

// importPath returns the path of the package that the file imports under a name, or "".
func (s *source) importPath(name string) string {
	for _, spec := range s.file.Imports {
		imported := strings.Trim(spec.Path.Value, "\"`")
		if spec.Name.String() == name || spec.Name == nil && path.Base(strings.TrimSuffix(imported, "/v2")) == name {
			return imported
		}
	}
	return ""
}

// split returns a file for each declaration other than a method, by the names that it declares.
func (s *source) split(positions *token.FileSet) map[string]*source {
	parts := map[string]*source{}
	for i, declaration := range s.file.Decls {
		head := "package " + s.file.Name.Name + "\n"
		body := s.slice(declaration.Pos(), declaration.End())
		file, _ := parser.ParseFile(positions, "", head+body, 0) // It was parsed before.
		for _, use := range file.Unresolved {
			imported := s.importPath(use.Name)
			if line := fmt.Sprintf("import %s %q\n", use, imported); imported != "" && !strings.Contains(head, line) {
				head += line
			}
		}
		part := &source{path: fmt.Sprintf("%s.%d.go", s.path, i), text: head + body}
		part.file, _ = parser.ParseFile(positions, "", part.text, 0)
		for name := range file.Scope.Objects {
			parts[name] = part
		}
	}
	return parts
}

// registerHandlers returns code that registers each method of the form func (*T) Name(args A, reply *R). Finding them by
// reflection would keep the linker from dropping unused methods, and Parley would take longer to load the file.
func (s *source) registerHandlers() (code string) {
	for _, declaration := range s.file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Recv.NumFields() != 1 || !f.Name.IsExported() || f.Type.Params.NumFields() != 2 || f.Type.Results != nil {
			continue
		}
		receiver, hasPointerReceiver := f.Recv.List[0].Type.(*ast.StarExpr)
		_, hasReply := f.Type.Params.List[len(f.Type.Params.List)-1].Type.(*ast.StarExpr)
		if !hasPointerReceiver || !hasReply {
			continue
		}
		if name, ok := receiver.X.(*ast.Ident); ok {
			code += fmt.Sprintf("func init() { parleyRPC.Handle(\"%[1]s.%[2]s\", (*%[1]s).%[2]s) }\n", name, f.Name)
		}
	}
	return code
}

// countIterations adds a call to each loop that has no counter. Parley would stop an endless loop anyway, but only Go
// can tell its file and line.
func (s *source) countIterations() {
	for n := range ast.Preorder(s.file) {
		if loop, ok := n.(*ast.ForStmt); ok && loop.Post == nil {
			s.insert(loop.Body.Lbrace+1, fmt.Sprintf("parleyLoop(%d);", loop.Pos()))
		}
	}
}

// varySeeds mixes the node's randomness into the seed of each generator. In the lab, peers that share a generator draw
// different numbers whatever its seed. Here each has a copy, and their clocks are equal while packages are initialized.
func (s *source) varySeeds() {
	draws := map[string]string{"math/rand.NewSource": "Int63", "math/rand/v2.NewPCG": "Uint64"}
	for n := range ast.Preorder(s.file) {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 {
			pkg, function, _ := strings.Cut(s.slice(call.Pos(), call.Lparen), ".")
			if draw, ok := draws[s.importPath(pkg)+"."+function]; ok {
				s.insert(call.Args[0].Pos(), pkg+"."+draw+"()^(")
				s.insert(call.Args[0].End(), ")")
			}
		}
	}
}
