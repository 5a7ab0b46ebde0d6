package datadir

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Pairs is a directory for data that changes often. It keeps two files for each name, and a write overwrites the older
// one. So it waits for the disk once, where Folder.Write also creates a file, renames it and flushes the directory. If a
// crash cuts a write short, the other file still has the last version that was confirmed.
//
// It is safe for concurrent use with different names.
type Pairs struct {
	folder   *Folder
	versions sync.Map // name → uint64: the last version that was read or written
}

// pairSuffixes are the suffixes of the files with the even and the odd version.
var pairSuffixes = [2]string{".even", ".odd"}

// versionBytes is the size of the version, with which each file begins.
const versionBytes = 8

// OpenPairs opens a directory, or creates it. Damaged files are reported to log.
func OpenPairs(path string, log *slog.Logger) (*Pairs, error) {
	folder, err := Open(path, log)
	if err != nil {
		return nil, err
	}
	return &Pairs{folder: folder}, nil
}

// Names returns all names that have data.
func (p *Pairs) Names() (names []string, err error) {
	files, err := p.folder.Names()
	for _, file := range files {
		if suffix := filepath.Ext(file); slices.Contains(pairSuffixes[:], suffix) {
			names = append(names, strings.TrimSuffix(file, suffix))
		}
	}
	return slices.Compact(names), err // the files are sorted
}

// Read returns the newest version that is not damaged. The error wraps fs.ErrNotExist if there is none.
func (p *Pairs) Read(name string) (content []byte, err error) {
	var newest uint64
	for _, suffix := range pairSuffixes {
		b, err := p.folder.Read(name + suffix)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if len(b) >= versionBytes && binary.BigEndian.Uint64(b) > newest {
			newest = binary.BigEndian.Uint64(b)
			content = b[versionBytes:]
		}
	}

	p.versions.Store(name, newest)
	if newest == 0 {
		return nil, fs.ErrNotExist
	}
	return content, nil
}

// Write stores a new version. It is on the disk when Write returns. After an error, the version before it remains.
func (p *Pairs) Write(name string, content []byte) error {
	last, known := p.versions.Load(name)
	if !known {
		if _, err := p.Read(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		last, _ = p.versions.Load(name)
	}
	version := last.(uint64) + 1
	content = append(binary.BigEndian.AppendUint64(nil, version), content...)
	if err := p.folder.overwrite(name+pairSuffixes[version%2], content); err != nil {
		return err
	}
	p.versions.Store(name, version)
	return nil
}

// Remove removes all versions of a name.
func (p *Pairs) Remove(name string) error {
	p.versions.Delete(name)
	return errors.Join(p.folder.Remove(name+pairSuffixes[0]), p.folder.Remove(name+pairSuffixes[1]))
}

// overwrite is Write for a file whose old content may be lost. It removes the file if it fails.
func (f *Folder) overwrite(name string, content []byte) error {
	file, err := os.OpenFile(filepath.Join(f.path, name), os.O_WRONLY, 0)
	if err != nil {
		return f.Write(name, content)
	}
	size, err := file.Write(binary.BigEndian.AppendUint32(content, checksum(content)))
	if err = errors.Join(err, file.Truncate(int64(size)), file.Sync(), file.Close()); err != nil {
		return errors.Join(err, f.Remove(name))
	}
	return nil
}
