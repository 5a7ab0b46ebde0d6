// Package filestore keeps each short link in a file of the data folder. When the space is used up, new links replace
// old ones of the network whose links take most of it.
package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"

	"parley/server/datadir"
	"parley/server/limit"
	"parley/server/links"
)

// link describes a stored link. The name of its file holds all of this, so the server starts without reading the files.
type link struct {
	id        string
	sequence  int           // later links have higher numbers
	maker     limit.Visitor // who made it, reduced to their network (limit.Visitor.Anonymous)
	diskBytes int
	wasOpened bool
}

// fileNameFormat is the name of a link's file: sequence, maker, diskBytes, wasOpened and id.
const fileNameFormat = "%d_%x_%d_%t_%s"

func (l *link) fileName() string {
	return fmt.Sprintf(fileNameFormat, l.sequence, l.maker, l.diskBytes, l.wasOpened, l.id)
}

// blockSize is the unit in which file systems give out space.
const blockSize = 4096

// unopenedFactor multiplies the weight of links that nobody has opened. So a visitor who floods the store with new links
// loses their own links first.
const unopenedFactor = 8

// weight returns how much a link adds to its maker's share of the store.
func (l *link) weight() int {
	if l.wasOpened {
		return l.diskBytes
	}
	return unopenedFactor * l.diskBytes
}

// Store is a links.Store in a folder.
type Store struct {
	files    *datadir.Folder
	bytesMax int

	mu           sync.Mutex
	byID         map[string]*link
	byMaker      map[limit.Visitor][]*link // the oldest first
	weights      limit.Shares
	totalBytes   int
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
	var all []*link
	for _, name := range names {
		l := new(link)
		if _, err := fmt.Sscanf(name, fileNameFormat, &l.sequence, &l.maker, &l.diskBytes, &l.wasOpened, &l.id); err == nil {
			all = append(all, l)
		}
	}
	slices.SortFunc(all, func(a, b *link) int { return cmp.Compare(a.sequence, b.sequence) })
	s := &Store{files: files, bytesMax: bytesMax, byID: map[string]*link{}, byMaker: map[limit.Visitor][]*link{}}
	for _, l := range all {
		s.addToIndex(l)
	}
	return s, nil
}

// Put implements links.Store. It evicts other links until the new one fits, and returns when the content is on the disk.
func (s *Store) Put(_ context.Context, id string, content []byte, maker string) error {
	l := &link{id: id, maker: limit.VisitorOf(maker).Anonymized()}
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
	if err := s.makeSpace(l.diskBytes); err != nil {
		return err
	}
	if err := s.files.Write(l.fileName(), content); err != nil {
		return err
	}
	s.addToIndex(l)
	return nil
}

// makeSpace evicts links until neededBytes more fit. It returns links.ErrFull if they would not fit into an empty store.
func (s *Store) makeSpace(neededBytes int) error {
	if neededBytes > s.bytesMax {
		return links.ErrFull
	}
	for s.totalBytes+neededBytes > s.bytesMax {
		victim := s.nextToEvict()
		if err := s.files.Remove(victim.fileName()); err != nil {
			return err
		}
		s.removeFromIndex(victim)
	}
	return nil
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
	if err := s.files.Rename(l.fileName(), updated.fileName()); err != nil {
		return
	}
	s.weights.Add(l.maker, updated.weight()-l.weight())
	l.wasOpened = true
}

// read returns the content of an ID. If the file is missing or damaged, the link leaves the index, so that it can be
// made again.
func (s *Store) read(id string) ([]byte, error) {
	l := s.byID[id]
	if l == nil {
		return nil, links.ErrNotFound
	}
	content, err := s.files.Read(l.fileName())
	if errors.Is(err, fs.ErrNotExist) {
		s.removeFromIndex(l)
		return nil, links.ErrNotFound
	}
	return content, err
}

// nextToEvict returns the link to remove next. It is from the network whose links weigh most: the oldest one that
// nobody has opened, or else the oldest one.
func (s *Store) nextToEvict() *link {
	var heaviest []*link
	for maker, makerLinks := range s.byMaker {
		if heaviest == nil || s.weights.HasMore(maker, heaviest[0].maker) {
			heaviest = makerLinks
		}
	}
	if i := slices.IndexFunc(heaviest, func(l *link) bool { return !l.wasOpened }); i >= 0 {
		return heaviest[i]
	}
	return heaviest[0]
}

// addToIndex adds a link to the index. Links are added in the order of their sequence numbers.
func (s *Store) addToIndex(l *link) {
	s.byID[l.id] = l
	s.byMaker[l.maker] = append(s.byMaker[l.maker], l)
	s.weights.Add(l.maker, l.weight())
	s.totalBytes += l.diskBytes
	s.lastSequence = l.sequence
}

// removeFromIndex removes a link from the index, but not from the disk.
func (s *Store) removeFromIndex(l *link) {
	delete(s.byID, l.id)
	s.byMaker[l.maker] = slices.DeleteFunc(s.byMaker[l.maker], func(other *link) bool { return other == l })
	if len(s.byMaker[l.maker]) == 0 {
		delete(s.byMaker, l.maker)
	}
	s.weights.Add(l.maker, -l.weight())
	s.totalBytes -= l.diskBytes
}
