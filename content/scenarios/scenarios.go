// Package scenarios embeds the scenario library. The programs contain it, so it is apart from package content: otherwise
// editing a lesson would link them again.
package scenarios

import "embed"

// Files holds the scripts, as NAME.txt.
//
//go:embed [^.]*.txt
var Files embed.FS

// Index lists the scenarios in order, with their default views.
//
//go:embed INDEX
var Index string
