// Package templates has the skeletons from which users write their own engines. `parley new engine` copies one of them: the
// folder go or the folder rust. The README of a skeleton is the README.md of its folder, followed by steps.md.
package templates

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed steps.md go/README.md go/[^.]*.go rust/README.md rust/[^.]*.toml rust/src/[^.]*.rs
var sources embed.FS

// extraFiles has the contents of more files, by language and file name. These files cannot be in the folders, because Go
// and Git would apply them to this repository.
var extraFiles = map[string]map[string]string{
	"go":   {"go.mod": "module raft\n\ngo 1.27\n", ".gitignore": "/raft.wasm\n"},
	"rust": {".gitignore": "/target/\n"},
}

// Errors of Write.
var (
	ErrLanguage = errors.New("the language must be go or rust")
	ErrExists   = errors.New("already exists, so nothing was written")
)

// Write writes the skeleton in a language into a folder, which it makes if necessary. It overwrites no file.
func Write(language, folder string) error {
	files, err := skeletonFiles(language)
	if err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if _, err := os.Lstat(filepath.Join(folder, name)); err == nil {
			return fmt.Errorf("%s %w", filepath.Join(folder, name), ErrExists)
		}
	}
	for _, name := range names {
		if err := createFile(filepath.Join(folder, name), files[name]); err != nil {
			return err
		}
	}
	return nil
}

// skeletonFiles returns the contents of the files by their names.
func skeletonFiles(language string) (map[string]string, error) {
	files := maps.Clone(extraFiles[language])
	if files == nil {
		return nil, ErrLanguage
	}
	err := fs.WalkDir(sources, language, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := sources.ReadFile(name)
		files[strings.TrimPrefix(name, language+"/")] = string(content)
		return err
	})
	steps, stepsErr := sources.ReadFile("steps.md")
	files["README.md"] += "\n" + string(steps)
	return files, errors.Join(err, stepsErr)
}

// createFile writes a new file, and makes its folder. It fails if the file exists.
func createFile(name, content string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = f.WriteString(content)
	return errors.Join(err, f.Close())
}
