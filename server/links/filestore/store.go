// Package filestore keeps each short link in a file of the data folder. One client may use a tenth of the space. When all
// of it is used, new links are refused. A link stays until the operator removes it.
//
// The operator removes a link by creating a file with its ID as the name in the folder "removed", even while the server runs.
package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"parley/internal/limit"
	"parley/server/internal/datadir"
	"parley/server/links"
)

// link describes a stored link. The name of its file holds all of this, so the server starts without reading the files.
type link struct {
	fileName  string
	id        string
	creator   limit.Client // see creatorOf
	diskBytes int
}

// fileNameFormat is the name of a link's file: a number, creator, diskBytes, a flag and id. The number and the flag have
// no meaning, and any value is read.
const fileNameFormat = "%d_%x_%d_%t_%s"

// newLink describes a link that is about to be stored.
func newLink(id string, content []byte, client string) *link {
	l := &link{id: id, creator: creatorOf(client), diskBytes: (len(content)/blockSize + 1) * blockSize}
	l.fileName = fmt.Sprintf(fileNameFormat, 0, l.creator, l.diskBytes, true, l.id)
	return l
}

// parseFileName describes the link in a file, and reports whether the name is that of a link.
func parseFileName(name string) (*link, bool) {
	l := &link{fileName: name}
	_, err := fmt.Sscanf(name, fileNameFormat, new(int), &l.creator, &l.diskBytes, new(bool), &l.id)

	// Sscanf stops at a space, so it would take a file manager's "NAME copy" for the link itself.
	return l, err == nil && !strings.Contains(name, " ")
}

// blockSize is the unit in which file systems give out space.
const blockSize = 4096

// creatorOf returns who is charged for the links of a client. A link is kept for years, so its file has only 16 bits of the
// client's hash, too few to recover an address.
func creatorOf(client string) limit.Client { return limit.ClientOf(client) & 0xffff }

// Store is a links.Store in a folder.
type Store struct {
	files                     *datadir.Folder
	removedDir                string
	log                       *slog.Logger
	bytesMax, creatorBytesMax int

	mu          sync.Mutex
	byID        map[string]*link
	diskBytes   limit.Usage
	loggedLimit string // the last one that has refused a link, until another link is stored
}

// Open opens the links of a data folder. Together they may take bytesMax bytes.
func Open(dir string, bytesMax int, log *slog.Logger) (*Store, error) {
	files, err := datadir.Open(filepath.Join(dir, "links"), log)
	if err != nil {
		return nil, err
	}
	names, err := files.Names()
	if err != nil {
		return nil, err
	}
	removedDir := filepath.Join(dir, "removed")
	if err := os.MkdirAll(removedDir, 0o755); err != nil {
		return nil, err
	}

	s := &Store{
		files: files, removedDir: removedDir, log: log, bytesMax: bytesMax, creatorBytesMax: bytesMax / 10, byID: map[string]*link{},
	}
	for _, name := range names {
		if l, ok := parseFileName(name); ok {
			s.addToIndex(l)
		} else {
			log.Warn("ignoring a file whose name is not that of a short link", "file", filepath.Join(dir, "links", name))
		}
	}
	s.deleteRemoved()
	return s, nil
}

// Put implements links.Store. It returns when the content is on the disk.
func (s *Store) Put(_ context.Context, id string, content []byte, creator string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch stored, err := s.read(id); {
	case err == nil:
		return links.CheckSame(stored, content)
	case !errors.Is(err, links.ErrNotFound):
		return err
	}

	l := newLink(id, content, creator)
	if s.exceededLimit(l) != "" {
		s.deleteRemoved()
	}
	if exceeded := s.exceededLimit(l); exceeded != "" {
		if s.loggedLimit != exceeded {
			s.log.Warn("new short links are refused, because "+exceeded+" is full; remove links, or raise -link-space",
				"usedBytes", s.diskBytes.Total(), "maxBytes", s.bytesMax)
		}
		s.loggedLimit = exceeded
		return links.ErrFull
	}

	if err := s.files.Write(l.fileName, content); err != nil {
		return err
	}
	s.addToIndex(l)
	s.loggedLimit = ""
	return nil
}

// exceededLimit names the space that has no room for a new link, or returns "".
func (s *Store) exceededLimit(l *link) string {
	switch {
	case s.diskBytes.Total()+l.diskBytes > s.bytesMax:
		return "the store"
	case s.diskBytes.Of(l.creator)+l.diskBytes > s.creatorBytesMax:
		return "a client's tenth of the store"
	}
	return ""
}

// deleteRemoved deletes the links that the operator has removed. What fails is tried again when space is short.
func (s *Store) deleteRemoved() {
	removed, _ := os.ReadDir(s.removedDir)
	for _, file := range removed {
		if l := s.byID[file.Name()]; l != nil {
			_ = s.delete(l)
		}
	}
}

// delete removes a link from the disk and from the index.
func (s *Store) delete(l *link) error {
	if err := s.files.Remove(l.fileName); err != nil {
		return err
	}
	s.removeFromIndex(l)
	return nil
}

// UsedBytes returns the disk space that all links take.
func (s *Store) UsedBytes() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.diskBytes.Total()
}

// Get implements links.Store.
func (s *Store) Get(_ context.Context, id string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.read(id)
}

// read returns the content of an ID. If the file is missing or damaged, the link leaves the index, so that it can be
// made again. If the operator has removed the link, read deletes its file.
func (s *Store) read(id string) ([]byte, error) {
	l := s.byID[id]
	switch _, err := os.Lstat(filepath.Join(s.removedDir, id)); {
	case err == nil:
		if l != nil {
			_ = s.delete(l) // if that fails, the next read tries again
		}
		return nil, links.ErrRemoved
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	case l == nil:
		return nil, links.ErrNotFound
	}
	content, err := s.files.Read(l.fileName)
	if errors.Is(err, fs.ErrNotExist) {
		s.removeFromIndex(l)
		return nil, links.ErrNotFound
	}
	return content, err
}

func (s *Store) addToIndex(l *link) {
	s.byID[l.id] = l
	s.diskBytes.Add(l.creator, l.diskBytes)
}

// removeFromIndex removes a link from the index, but not from the disk.
func (s *Store) removeFromIndex(l *link) {
	delete(s.byID, l.id)
	s.diskBytes.Add(l.creator, -l.diskBytes)
}
