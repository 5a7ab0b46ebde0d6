package mitlab

import (
	"embed"
	"errors"
	"fmt"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

//go:embed labrpc/[^.]*.go
var labrpcFiles embed.FS

const mainPackage = "parleymain"

// The build constraints of these files raise their language version. The lab's go.mod may say 1.15, and must stay so,
// because the version decides what the student's loop variables mean.
const (
	// In the lab, all peers draw from one random generator. Here each has its own, which must not have a fixed seed.
	// See source.varySeeds for generators that the student creates.
	mainFile = `//go:build go1.24

//go:debug randautoseed=1
//go:debug randseednop=1
package main

import _ %q

func main() {}
`
	// glueFile joins the student's package.
	glueFile = `//go:build go1.24

package %s

import parleyRPC "%s/labrpc"

func parleyLoop(id int) { parleyRPC.CountIteration(id) }

func init() { parleyRPC.Register(Make, %q) }

%s`
	// testerFile has the parts of the harness that a solution in raft1 can use, besides the persister. Annotations
	// become printed lines.
	testerFile = `//go:build go1.24

package tester

const COLOR_INFO, COLOR_NEUTRAL, COLOR_SUCCESS, COLOR_FAILURE, COLOR_FAULT, COLOR_USER = "", "", "", "", "", ""

func Annotate(tag, summary, details string) { println(summary, details) }
func AnnotateInfo(summary, details string) { println(summary, details) }
func AnnotateContinuous(tag, summary, details string) { println(summary, details) }
func AnnotateContinuousEnd(tag string) {}
func AnnotateInterval(tag string, start int64, summary, details string) { println(summary, details) }
func AnnotateInfoInterval(start int64, summary, details string) { println(summary, details) }
func AnnotatePointColor(tag, summary, details, color string) { println(summary, details) }
func AnnotateContinuousColor(tag, summary, details, color string) { println(summary, details) }
func AnnotateIntervalColor(tag string, start int64, summary, details, color string) { println(summary, details) }
func GetAnnotateTimestamp() int64 { return 0 }
`
)

// Files of the harness are recognized by their content, because a student may use the same file names.
var (
	harnessPattern   = regexp.MustCompile(`(?m)^\s*(import )?"testing"|^type rfsrv struct|\*tester\.TesterClnt`)
	persisterPattern = regexp.MustCompile(`(?m)^type Persister struct`)
)

// overlay is a lab as the go command sees it.
type overlay struct {
	root, importPath string            // of the lab's src, which contains labrpc and the student's package
	files            map[string]string // contents by absolute path; an empty content hides a file
	positions        *token.FileSet
}

// newOverlay returns the overlay for the student's package in dir. modulePath is empty if dir is in no module.
func newOverlay(dir, modulePath, moduleDir string, lastPart Part) (*overlay, error) {
	root := filepath.Dir(dir)
	o := &overlay{root: root, files: map[string]string{}, positions: token.NewFileSet()}
	if modulePath == "" { // up to 2020
		modulePath, moduleDir = "6.824", root
		o.files[filepath.Join(root, "go.mod")] = "module 6.824\n\ngo 1.22\n"
	}
	below, err := filepath.Rel(moduleDir, root)
	if err != nil || !filepath.IsLocal(below) {
		return nil, fmt.Errorf("the module in %s does not contain labrpc: move its go.mod to %s", moduleDir, root)
	}
	o.importPath = path.Join(modulePath, filepath.ToSlash(below))

	// Parley's files replace the lab's network and tester, so an empty content hides those. The Persister stays, because the
	// student's Raft uses it.
	for _, name := range slices.Concat(goFiles(filepath.Join(root, "labrpc")), goFiles(filepath.Join(root, "tester1"))) {
		content, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if !persisterPattern.Match(content) {
			o.files[name] = ""
		}
	}
	names, _ := fs.Glob(labrpcFiles, "labrpc/*.go") // The pattern is valid.
	for _, name := range names {
		content, err := labrpcFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		o.files[filepath.Join(root, name)] = string(content)
	}
	o.files[filepath.Join(root, "tester1", "parley.go")] = testerFile
	o.files[filepath.Join(root, mainPackage, "main.go")] = fmt.Sprintf(mainFile, o.importPath+"/"+filepath.Base(dir))

	solution, err := o.readSolution(dir)
	if err != nil {
		return nil, err
	}
	var handlers strings.Builder
	for _, s := range solution {
		handlers.WriteString(s.registerHandlers())
		s.countIterations()
		if err := o.add(s); err != nil {
			return nil, err
		}
	}
	o.files[filepath.Join(dir, "parley_glue.go")] = fmt.Sprintf(glueFile, solution[0].file.Name, o.importPath, lastPart, &handlers)
	return o, nil
}

// readSolution returns the student's files in dir, and hides the harness. Under "go test", a solution can use what the
// harness declares, such as its election timeout. Each such declaration becomes one more file.
func (o *overlay) readSolution(dir string) (solution []*source, err error) {
	spare := map[string]*source{} // the declarations of the harness, by name
	for _, name := range goFiles(dir) {
		s, err := readSource(o.positions, name)
		switch isTest := strings.HasSuffix(name, "_test.go"); {
		case isTest && (err != nil || strings.HasSuffix(s.file.Name.Name, "_test")): // The solution cannot depend on it.
		case err != nil:
			return nil, err
		case isTest, harnessPattern.MatchString(s.text):
			o.files[name] = ""
			maps.Copy(spare, s.split(o.positions))
		default:
			solution = append(solution, s)
		}
	}
	if len(solution) == 0 {
		return nil, errors.New(dir + " has only test files")
	}
	for i := 0; i < len(solution); i++ {
		for _, use := range solution[i].file.Unresolved {
			if s := spare[use.Name]; s != nil && !slices.Contains(solution, s) {
				solution = append(solution, s)
			}
		}
	}
	return solution, nil
}

// add adds one of the student's files, and the packages of the lab that it imports.
func (o *overlay) add(s *source) error {
	var imported []string
	for _, spec := range s.file.Imports {
		name, _ := strconv.Unquote(spec.Path.Value) // The parser has checked it.
		dir := filepath.Join(o.root, strings.TrimPrefix(name, o.importPath+"/"))
		switch {
		case strings.HasPrefix(name, "."): // as in 2020
			dir = filepath.Join(filepath.Dir(s.path), name)
		case name == "labrpc", name == "labgob": // with GOPATH
		case !strings.HasPrefix(name, o.importPath+"/"):
			continue
		}

		below, err := filepath.Rel(o.root, dir)
		if err != nil {
			return err
		}
		s.edits = append(s.edits, edit{spec.Path.Pos(), spec.Path.End(), strconv.Quote(path.Join(o.importPath, filepath.ToSlash(below)))})
		imported = append(imported, goFiles(dir)...)
	}

	s.varySeeds()

	// The file is added before its imports, so that an import cycle ends the recursion.
	o.files[s.path] = s.edited()
	for _, name := range imported {
		if _, isAdded := o.files[name]; isAdded || strings.HasSuffix(name, "_test.go") {
			continue
		}
		next, err := readSource(o.positions, name)
		if err != nil {
			return err
		}
		if err := o.add(next); err != nil {
			return err
		}
	}
	return nil
}

// goFiles returns the paths of the Go files in a directory, which need not exist.
func goFiles(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		name := entry.Name()
		if isIgnoredByGo := name[0] == '.' || name[0] == '_'; strings.HasSuffix(name, ".go") && !isIgnoredByGo {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
