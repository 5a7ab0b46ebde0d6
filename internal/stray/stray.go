// Package stray recognizes the files that file managers, archivers and editors leave in a folder. Code that lists
// sources or an author's content skips them.
//
// A go:embed directive cannot use this package, and its * matches hidden files too. So our patterns name an extension,
// and begin with [^.].
package stray

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
)

// patterns match names in lower case.
var patterns = []string{
	".*",                 // hidden files, such as Finder's metadata and editors' locks
	"__macosx", "icon\r", // macOS
	"thumbs.db", "desktop.ini", "*:zone.identifier", // Windows and WSL
	"*~", "#*#", "~$*", "*.bak", "*.orig", "*.swp", // editors
}

// Is reports whether the last element of a path names a stray file or folder.
func Is(file string) bool {
	name := strings.ToLower(filepath.Base(file))
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, name) // The patterns are valid.
		return matches
	})
}

// Glob is like [filepath.Glob], but leaves out stray files.
func Glob(pattern string) ([]string, error) {
	files, err := filepath.Glob(pattern)
	return slices.DeleteFunc(files, Is), err
}

// Hide returns a view of dir in which [fs.ReadDir], [fs.Glob] and [fs.WalkDir] list no stray files or folders.
func Hide(dir fs.FS) fs.FS { return filtered{dir} }

type filtered struct{ fs.FS }

func (f filtered) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return Is(e.Name()) }), err
}
