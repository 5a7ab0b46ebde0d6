package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"parley/server/picture/offline"
)

// outputFolder is a folder that a command shares with its user. Its [marker] tells the command's files from those that the
// user has added or edited. Symbolic links never lead a command out of the folder.
//
// Names of files are relative to the folder, with slashes.
type outputFolder struct {
	dir, markerName string
	marker          marker
	hasMarker       bool
	mayReplace      bool     // -replace: the user's files get no protection
	sharedNames     []string // files whose edits even -replace keeps, while there is nothing new for them
	kept            []string // the paths of the edited files that an update has left alone
}

// readOutputFolder reads the marker of a folder. Neither has to exist. To write the folder, use [changeOutputFolder].
func readOutputFolder(dir, markerName string, mayReplace bool) (*outputFolder, error) {
	// filepath.Join cleans its result, so without this, "missing/.." would be checked as one folder and written as another.
	f := &outputFolder{dir: filepath.Clean(dir), markerName: markerName, marker: newMarker(), mayReplace: mayReplace}

	content, err := os.ReadFile(f.path(markerName))
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, wrongInput(err)
	}

	if f.marker, err = parseMarker(content); err != nil {
		return nil, wrongInput(fmt.Errorf("cannot read %s: %w; choose a new folder", f.path(markerName), err))
	}
	f.hasMarker = true
	return f, nil
}

func (f *outputFolder) path(name string) string { return filepath.Join(f.dir, name) }

// write adds files to the folder, and returns the paths of those that had other content before.
func (f *outputFolder) write(ctx context.Context, files map[string][]byte) (replaced []string, err error) {
	return f.update(ctx, files, nil)
}

// mirror is like write, but also deletes the command's other files.
func (f *outputFolder) mirror(ctx context.Context, files map[string][]byte) error {
	var stale []string
	for _, name := range slices.Sorted(maps.Keys(f.marker.Files)) {
		if _, ok := files[name]; !ok {
			stale = append(stale, name)
		}
	}
	_, err := f.update(ctx, files, stale)
	return err
}

// update writes files and deletes the stale ones. An edited file stays if there is nothing new for it. If the update would
// destroy a file of the user, it changes nothing. An interrupted update can be repeated.
func (f *outputFolder) update(ctx context.Context, files map[string][]byte, stale []string) (replaced []string, err error) {
	if err := os.MkdirAll(f.dir, 0o755); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(f.dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()

	f.removeTemporaries(root)
	f.addMissingHashes(root)
	changed, replaced, err := f.planWrites(root, files)
	if err != nil {
		return nil, err
	}
	deleted, err := f.planDeletions(root, stale)
	if err != nil {
		return nil, err
	}

	// The marker comes first, so that the next run recognizes the files that an interrupted one left.
	for _, name := range changed {
		f.marker.Files[name] = append(f.marker.Files[name], hashOf(files[name]))
	}
	if err := f.saveMarker(root); err != nil {
		return nil, err
	}

	for _, name := range changed {
		if ctx.Err() != nil {
			return nil, errInterrupted
		}
		if err := f.replaceFile(root, name, files[name]); err != nil {
			return nil, err
		}
	}
	for _, name := range deleted {
		if err := removeWithEmptyParents(root, name); err != nil {
			return nil, err
		}
	}

	for name, content := range files {
		if _, isOwn := f.marker.Files[name]; isOwn {
			f.marker.Files[name] = []string{hashOf(content)}
		}
	}
	for _, name := range stale {
		delete(f.marker.Files, name)
	}
	f.settleStamps()
	return replaced, f.saveMarker(root)
}

// removeTemporaries deletes what a killed command has left of replaceFile. The folder's lock keeps other commands from using one.
func (f *outputFolder) removeTemporaries(root *os.Root) {
	pattern := f.markerName + "." + strings.Repeat("[A-Z2-7]", len(rand.Text()))
	names, _ := fs.Glob(root.FS(), pattern)
	for _, name := range names {
		_ = root.Remove(name)
	}
}

// addMissingHashes takes the files that the marker lists without a hash as they are, so that later edits are noticed.
func (f *outputFolder) addMissingHashes(root *os.Root) {
	for name, hashes := range f.marker.Files {
		if len(hashes) > 0 {
			continue
		}
		if content, err := readRegularFile(root, name); err == nil {
			f.marker.Files[name] = []string{hashOf(content)}
		} else {
			delete(f.marker.Files, name)
		}
	}
}

// planWrites returns the names of the files that have to be written, and the paths of those among them that exist.
func (f *outputFolder) planWrites(root *os.Root, files map[string][]byte) (changed, replaced []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		old, err := readRegularFile(root, name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, nil, wrongInput(fmt.Errorf("something is in the way of %s: %w; move it, or choose another folder",
				f.path(name), withoutPath(err)))
		case bytes.Equal(old, files[name]):
			continue
		case offline.IsSharedScript(name): // its name has the hash of its content, so any difference is damage
			replaced = append(replaced, f.path(name))
		case f.keepsEdits(name, old, files[name]):
			f.kept = append(f.kept, f.path(name))
			continue
		default:
			if err := f.checkUnedited(name, old); err != nil {
				return nil, nil, err
			}
			replaced = append(replaced, f.path(name))
		}
		changed = append(changed, name)
	}
	return changed, replaced, nil
}

// keepsEdits reports whether a file has been edited, and stays because the command would write the same as last time.
func (f *outputFolder) keepsEdits(name string, old, next []byte) bool {
	if f.mayReplace && !slices.Contains(f.sharedNames, name) {
		return false
	}
	// If the marker has two hashes, the edits may have been made to the other content.
	hash := hashOf(next)
	return slices.Equal(f.marker.Files[name], []string{hash}) && hashOf(old) != hash
}

// printNotes tells the user what an update has done with the marker and with edited files.
func (f *outputFolder) printNotes(stderr io.Writer) {
	if f.marker.wasRepaired {
		fmt.Fprintln(stderr, "Repaired", f.path(f.markerName))
	}
	if len(f.kept) > 0 {
		fmt.Fprintf(stderr, "Kept the edits in %s (to get the original back, delete the file and run this again)\n", strings.Join(f.kept, ", "))
	}
}

// planDeletions returns those of the stale files that have to be deleted.
func (f *outputFolder) planDeletions(root *os.Root, stale []string) (deleted []string, err error) {
	for _, name := range stale {
		old, err := readRegularFile(root, name)
		isHidden := strings.Contains("/"+name, "/.") // whatever a marker says, .git stays
		if err != nil || isHidden {
			continue
		}
		if err := f.checkUnedited(name, old); err != nil {
			return nil, err
		}
		deleted = append(deleted, name)
	}
	return deleted, nil
}

// checkUnedited returns an error if a file is not as the command wrote it, unless -replace was given.
func (f *outputFolder) checkUnedited(name string, content []byte) error {
	hashes, isOwn := f.marker.Files[name]
	switch {
	case f.mayReplace || slices.Contains(hashes, hashOf(content)):
		return nil
	case isOwn:
		return wrongInput(fmt.Errorf("%s has been edited, so nothing was written; pass -replace to discard the edits", f.path(name)))
	}
	return wrongInput(fmt.Errorf("%s is in the way, and this command did not write it; move it, or pass -replace to overwrite it",
		f.path(name)))
}

// readRegularFile returns the content of a file. It is an error if a folder or a symbolic link has its name.
func readRegularFile(root *os.Root, name string) ([]byte, error) {
	info, err := root.Lstat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("a folder or a symbolic link has that name")
	}
	return root.ReadFile(name)
}

func (f *outputFolder) saveMarker(root *os.Root) error {
	return f.replaceFile(root, f.markerName, f.marker.encode())
}

// replaceFile creates a file and its folder. It replaces the file atomically, because half of one would look like an edit.
func (f *outputFolder) replaceFile(root *os.Root, name string, content []byte) error {
	if err := root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}

	temporary := f.markerName + "." + rand.Text()
	err := root.WriteFile(temporary, content, 0o644)
	if err == nil {
		err = root.Rename(temporary, name)
	}
	if err != nil {
		_ = root.Remove(temporary)
		return fmt.Errorf("write %s: %w", f.path(name), withoutPath(err))
	}
	return nil
}

// removeWithEmptyParents deletes a file, and the folders that this leaves empty.
func removeWithEmptyParents(root *os.Root, name string) error {
	if err := root.Remove(name); err != nil {
		return err
	}
	for parent := path.Dir(name); parent != "."; parent = path.Dir(parent) {
		_ = root.Remove(parent + "/") // fails unless it is an empty folder
	}
	return nil
}
