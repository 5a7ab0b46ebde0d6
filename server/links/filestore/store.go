// Package filestore keeps each short link in a file of the data folder. One client may use a tenth of the space. When all
// of it is used, a new link replaces the oldest ones that nobody has opened. A link that was opened stays.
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
	"sync"

	"parley/internal/limit"
	"parley/server/internal/datadir"
	"parley/server/links"
)

// link describes a stored link. The name of its file holds all of this, so the server starts without reading the files.
type link struct {
	id        string
	sequence  int          // later links have higher numbers
	creator   limit.Client // see creatorOf
	diskBytes int
	wasOpened bool
}

// fileNameFormat is the name of a link's file: sequence, creator, diskBytes, wasOpened and id.
const fileNameFormat = "%d_%x_%d_%t_%s"

func (l *link) fileName() string {
	return fmt.Sprintf(fileNameFormat, l.sequence, l.creator, l.diskBytes, l.wasOpened, l.id)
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
	bytesMax, creatorBytesMax int

	mu           sync.Mutex
	byID         map[string]*link
	diskBytes    limit.Usage
	lastSequence int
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
	s := &Store{files: files, removedDir: removedDir, bytesMax: bytesMax, creatorBytesMax: bytesMax / 10, byID: map[string]*link{}}
	for _, name := range names {
		l := new(link)
		if _, err := fmt.Sscanf(name, fileNameFormat, &l.sequence, &l.creator, &l.diskBytes, &l.wasOpened, &l.id); err == nil {
			s.addToIndex(l)
		}
	}
	return s, nil
}

// Put implements links.Store. It evicts other links until the new one fits, and returns when the content is on the disk.
func (s *Store) Put(_ context.Context, id string, content []byte, creator string) error {
	l := &link{id: id, creator: creatorOf(creator)}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch stored, err := s.read(l.id); {
	case err == nil:
		return links.CheckSame(stored, content)
	case !errors.Is(err, links.ErrNotFound):
		return err
	}
	l.sequence = s.lastSequence + 1
	l.diskBytes = (len(content)/blockSize + 1) * blockSize
	if err := s.makeSpace(l); err != nil {
		return err
	}
	if err := s.files.Write(l.fileName(), content); err != nil {
		return err
	}
	s.addToIndex(l)
	return nil
}

// makeSpace evicts unopened links until l fits. It returns links.ErrFull if there are not enough of them, or if the creator
// of l has used up their part.
func (s *Store) makeSpace(l *link) error {
	if s.diskBytes.Of(l.creator)+l.diskBytes > s.creatorBytesMax {
		return links.ErrFull
	}
	for s.diskBytes.Total()+l.diskBytes > s.bytesMax {
		victim := s.oldestUnopened()
		if victim == nil {
			return links.ErrFull
		}
		if err := s.delete(victim); err != nil {
			return err
		}
	}
	return nil
}

// delete removes a link from the disk and from the index.
func (s *Store) delete(l *link) error {
	if err := s.files.Remove(l.fileName()); err != nil {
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

// Get returns the content of an ID, and notes that the link was opened.
func (s *Store) Get(_ context.Context, id string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	content, err := s.read(id)
	if l := s.byID[id]; err == nil && !l.wasOpened {
		s.markOpened(l)
	}
	return content, err
}

// markOpened notes in the name of its file that a link was opened. If that fails, the next Get tries again.
func (s *Store) markOpened(l *link) {
	updated := *l
	updated.wasOpened = true
	if err := s.files.Rename(l.fileName(), updated.fileName()); err == nil {
		l.wasOpened = true
	}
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
	content, err := s.files.Read(l.fileName())
	if errors.Is(err, fs.ErrNotExist) {
		s.removeFromIndex(l)
		return nil, links.ErrNotFound
	}
	return content, err
}

// oldestUnopened returns the oldest link that nobody has opened, or nil.
func (s *Store) oldestUnopened() (oldest *link) {
	for _, l := range s.byID {
		if !l.wasOpened && (oldest == nil || l.sequence < oldest.sequence) {
			oldest = l
		}
	}
	return oldest
}

func (s *Store) addToIndex(l *link) {
	s.byID[l.id] = l
	s.diskBytes.Add(l.creator, l.diskBytes)
	s.lastSequence = max(s.lastSequence, l.sequence)
}

// removeFromIndex removes a link from the index, but not from the disk.
func (s *Store) removeFromIndex(l *link) {
	delete(s.byID, l.id)
	s.diskBytes.Add(l.creator, -l.diskBytes)
}
