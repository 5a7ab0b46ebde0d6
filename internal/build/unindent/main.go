// Command unindent removes the indentation of Vugu's templates from the generated code in the current folder.
//
// vugugen writes a text node for each line break between two tags. The page never shows such a node (see
// dom.IsIndentation), but visitors would download its code, and every rendering would allocate it.
package main

import (
	"log"
	"os"
	"path/filepath"
	"regexp"
)

// indentationNode matches the two statements, as gofmt leaves them, that add a text of white space with a line break.
var indentationNode = regexp.MustCompile(`(?m)^\t+vgn = &vugu\.VGNode\{Type: vugu\.VGNodeType\(1\), Data: " *\\n(\\n| )*"\}\n` +
	`\t+vgparent\.AppendChild\(vgn\)\n`)

func main() {
	names, _ := filepath.Glob("*_gen.go") // fails only for a malformed pattern
	for _, name := range names {
		code, err := os.ReadFile(name)
		if err != nil {
			log.Fatal(err)
		}
		if err := os.WriteFile(name, indentationNode.ReplaceAll(code, nil), 0o644); err != nil {
			log.Fatal(err)
		}
	}
}
