package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// outputFolder is a folder that a command shares with its user. A marker file in it lists the files that the command
// wrote, as a JSON array. The command replaces and deletes no others, and follows no symbolic link inside the folder.
//
// Names of files are relative to the folder, with slashes.
type outputFolder struct {
	dir, marker string
	hasMarker   bool
	owned       map[string]bool // the names in the marker
}

// readOutputFolder reads the marker of a folder. Neither has to exist.
func readOutputFolder(dir, marker string) (*outputFolder, error) {
	// filepath.Join cleans its result, so without this, "missing/.." would be checked as one folder and written as another.
	f := &outputFolder{dir: filepath.Clean(dir), marker: marker, owned: map[string]bool{}}

	content, err := os.ReadFile(f.path(marker))
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, wrongInput(err)
	}

	var names []string
	err = json.Unmarshal(content, &names)
	if err != nil || slices.ContainsFunc(names, leavesFolder) {
		return nil, wrongInput(fmt.Errorf("%s is not a list of files in its folder; choose a new folder", f.path(marker)))
	}

	f.hasMarker = true
	for _, name := range names {
		f.owned[name] = true
	}
	return f, nil
}

func leavesFolder(name string) bool {
	_, err := filepath.Localize(name)
	return err != nil
}

func (f *outputFolder) path(name string) string { return filepath.Join(f.dir, name) }

// write adds files to the folder, and returns the paths of those that had other content before. If a file of the
// user is in the way, it writes nothing. An interrupted write can be repeated.
func (f *outputFolder) write(ctx context.Context, files map[string][]byte) (replaced []string, err error) {
	var changed []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		exists, err := f.hasFile(name)
		if err != nil {
			return nil, err
		}
		if exists {
			old, err := os.ReadFile(f.path(name))
			switch {
			case err != nil:
				return nil, err
			case bytes.Equal(old, files[name]):
				continue
			case !f.owned[name]:
				return nil, f.inTheWay(name)
			}
			replaced = append(replaced, f.path(name))
		}
		changed = append(changed, name)
	}

	// The marker comes first, so that the next run recognizes the files that an interrupted one left.
	for _, name := range changed {
		f.owned[name] = true
	}
	if err := f.saveMarker(); err != nil {
		return nil, err
	}

	for _, name := range changed {
		if ctx.Err() != nil {
			return nil, errInterrupted
		}
		if err := replaceFile(f.path(name), files[name]); err != nil {
			return nil, err
		}
	}
	return replaced, nil
}

// deleteAllBut deletes the command's files that are not in keep, and the folders that this leaves empty.
func (f *outputFolder) deleteAllBut(keep map[string][]byte) error {
	for name := range f.owned {
		if _, ok := keep[name]; ok {
			continue
		}
		delete(f.owned, name)

		isHidden := strings.Contains("/"+name, "/.") // whatever a marker says, .git stays
		if _, err := f.hasFile(name); err != nil || isHidden {
			continue
		}
		if err := os.Remove(f.path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for parent := path.Dir(name); parent != "."; parent = path.Dir(parent) {
			_ = os.Remove(f.path(parent)) // fails unless the folder is empty
		}
	}
	return f.saveMarker()
}

// hasFile reports whether a regular file exists. It is an error if something else has its name, or if one of its
// parents is not a real folder.
func (f *outputFolder) hasFile(name string) (bool, error) {
	prefix := ""
	for element := range strings.SplitSeq(name, "/") {
		prefix = path.Join(prefix, element)
		info, err := os.Lstat(f.path(prefix))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return false, nil
		case err != nil:
			return false, err
		case prefix == name && !info.Mode().IsRegular(), prefix != name && !info.IsDir():
			return false, f.inTheWay(prefix)
		}
	}
	return true, nil
}

func (f *outputFolder) inTheWay(name string) error {
	return wrongInput(fmt.Errorf("%s is in the way, and this command did not write it; move it, or choose another folder", f.path(name)))
}

// saveMarker replaces the marker atomically.
func (f *outputFolder) saveMarker() error {
	names := slices.Sorted(maps.Keys(f.owned))
	content, _ := json.MarshalIndent(names, "", "\t") // strings can always be encoded

	temporary := f.path(f.marker + ".new")
	if err := replaceFile(temporary, append(content, '\n')); err != nil {
		return err
	}
	return os.Rename(temporary, f.path(f.marker))
}

// replaceFile creates a file and its folder. It removes the old file first, so that it never writes through a link.
func replaceFile(file string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
