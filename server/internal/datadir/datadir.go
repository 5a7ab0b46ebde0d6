// Package datadir keeps the server's data in plain files: one for each short link (Folder), and two for each room (Pairs).
//
// A file is written completely or not at all, and it is on the disk when Write returns. Each file ends with a
// checksum. A damaged file is renamed when it is read, so only that room or link is lost.
package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/gofrs/flock"

	"parley/internal/stray"
)

// Lock creates the data folder if it is missing, and makes sure that no other server uses it until unlock is called.
func Lock(dir string) (unlock func() error, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot create the data directory: %w", err)
	}
	lock := flock.New(filepath.Join(dir, "lock"))
	switch locked, err := lock.TryLock(); {
	case err != nil:
		return nil, fmt.Errorf("cannot write to the data directory: %w", err)
	case !locked:
		return nil, fmt.Errorf("data directory %s is in use by another process. Stop that process, or choose another "+
			"directory with -data", dir)
	}
	return lock.Unlock, nil
}

// Files with these suffixes hold no valid data.
const (
	unfinishedSuffix = ".unfinished"
	damagedSuffix    = ".damaged"
)

// Folder is a directory of files with checksums. It is safe for concurrent use.
type Folder struct {
	path string
	log  *slog.Logger
}

// Open opens a folder, or creates it. It removes files that were being written when the server ended. Damaged files
// are reported to log.
func Open(path string, log *slog.Logger) (*Folder, error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, err
	}
	files, err := os.ReadDir(path)
	for _, file := range files {
		if strings.HasSuffix(file.Name(), unfinishedSuffix) {
			err = errors.Join(err, os.Remove(filepath.Join(path, file.Name())))
		}
	}
	return &Folder{path, log}, err
}

// Names returns the names of all files that hold data.
func (f *Folder) Names() (names []string, err error) {
	files, err := os.ReadDir(f.path)
	for _, file := range files {
		ext := filepath.Ext(file.Name())
		isIntact := ext != unfinishedSuffix && ext != damagedSuffix
		if file.Type().IsRegular() && isIntact && !stray.Is(file.Name()) {
			names = append(names, file.Name())
		}
	}
	return names, err
}

// Write creates or replaces a file.
func (f *Folder) Write(name string, content []byte) error {
	file, err := os.CreateTemp(f.path, "*"+unfinishedSuffix)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	err = errors.Join(err, binary.Write(file, binary.BigEndian, checksum(content)), file.Sync(), file.Close())
	if err == nil {
		err = os.Rename(file.Name(), filepath.Join(f.path, name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return f.sync()
}

// sync flushes the directory entries to the disk, so that a rename survives a crash. Windows has no call for that.
func (f *Folder) sync() error {
	if runtime.GOOS == "windows" {
		return nil
	}
	folder, err := os.Open(f.path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// checksum returns the CRC-32 of content. It is inverted, so that a file of zeros is not valid.
func checksum(content []byte) uint32 { return ^crc32.ChecksumIEEE(content) }

// Read returns the content of a file. The error wraps fs.ErrNotExist if the file is missing or damaged.
func (f *Folder) Read(name string) ([]byte, error) {
	path := filepath.Join(f.path, name)
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if n := len(b) - crc32.Size; n >= 0 && binary.BigEndian.Uint32(b[n:]) == checksum(b[:n]) {
		return b[:n], nil
	}
	f.log.Error("corrupt file in the data directory; renamed it and continuing without it",
		"file", path+damagedSuffix)
	return nil, errors.Join(fs.ErrNotExist, os.Rename(path, path+damagedSuffix))
}

// Remove removes a file if it exists.
func (f *Folder) Remove(name string) error { return os.RemoveAll(filepath.Join(f.path, name)) }
