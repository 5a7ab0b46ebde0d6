// Package lessons checks lessons and builds their pages. It simulates their runs, and uses package web/lesson to
// locate the steps in them.
//
// This file reads the lessons of a folder, check.go checks them, and site.go makes their pages.
package lessons

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"parley/consensus/sim/scenario"
	"parley/web/lesson"
	"parley/web/texts"
)

// Read returns the files of the lessons in a folder, by the names of their folders. If the folder itself is a single
// lesson, that lesson is named rootName.
func Read(dir fs.FS, rootName string) (map[string]lesson.Files, error) {
	lessons := map[string]lesson.Files{}
	err := fs.WalkDir(dir, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(file) != ".txt" {
			return err
		}
		folder := path.Dir(file)
		if folder == "." {
			folder = rootName
		}
		text, err := fs.ReadFile(dir, file)
		if lessons[folder] == nil {
			lessons[folder] = lesson.Files{}
		}
		lessons[folder][path.Base(file)] = scenario.TrimByteOrderMark(string(text))
		return err
	})
	maps.DeleteFunc(lessons, func(_ string, files lesson.Files) bool { return files["lesson.txt"] == "" })
	if len(lessons) == 0 && err == nil {
		err = errors.New("the folder has no lesson: no lesson.txt is in it or in a folder in it")
	}
	return lessons, err
}

// Names returns the names of the lessons in alphabetical order.
func Names(lessons map[string]lesson.Files) []string { return slices.Sorted(maps.Keys(lessons)) }

// Languages returns the languages in which at least one lesson has texts. English is the first.
func Languages(lessons map[string]lesson.Files) []string {
	codes := []string{texts.English}
	for _, files := range lessons {
		for _, code := range files.Languages() {
			if !slices.Contains(codes, code) {
				codes = append(codes, code)
			}
		}
	}
	slices.Sort(codes[1:])
	return codes
}
