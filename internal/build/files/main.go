// Command files prints the project's files for the Makefile, one on each line. Run it in the top folder.
package main

import (
	"fmt"
	"log"
	"strings"

	"parley/internal/sourcetree"
)

func main() {
	files, err := sourcetree.Files(".")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(strings.Join(files, "\n"))
}
