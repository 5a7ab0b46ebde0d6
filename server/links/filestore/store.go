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
	id     string
	number int           // later links have higher numbers
	maker  limit.Visitor // who made it, reduced to their network (limit.Visitor.Anonymous)
	size   int           // bytes on the disk
	opened bool
}

// nameFormat is the name of a link's file: number, maker, size, opened and ID.
const nameFormat = "%d_%x_%d_%t_%s"

func (l *link) fileName() string {
	return fmt.Sprintf(nameFormat, l.number, l.maker, l.size, l.opened, l.id)
}

// blockSize is the unit in which file systems give out space.
const blockSize = 4096

// weight is what a link counts for when space is shared out. Links that nobody has opened count eight times, so a flood
// of new links evicts its own links first.
func (l *link) weight() int {
	if l.opened {
		return l.size
	}
	return 8 * l.size
}

// Store is a links.Store in a folder.
type Store struct {
	files   *datadir.Folder
	sizeMax int

	mu      sync.Mutex
	byID    map[string]*link
	byMaker map[limit.Visitor][]*link // the oldest first
	weights limit.Shares
	size    int // bytes of all links
	last    int // the highest number of a link
}

// Open opens the links of a data folder. Together they may take sizeMax bytes.
func Open(dir string, sizeMax int, log *slog.Logger) (*Store, error) {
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
		if _, err := fmt.Sscanf(name, nameFormat, &l.number, &l.maker, &l.size, &l.opened, &l.id); err == nil {
			all = append(all, l)
		}
	}
	slices.SortFunc(all, func(a, b *link) int { return cmp.Compare(a.number, b.number) })
	s := &Store{files: files, sizeMax: sizeMax, byID: map[string]*link{}, byMaker: map[limit.Visitor][]*link{}}
	for _, l := range all {
		s.add(l)
	}
	return s, s.importDatabase(filepath.Join(dir, "links.db"), log)
}

// Put implements links.Store. It returns when the content is on the disk.
func (s *Store) Put(_ context.Context, id string, content []byte, maker string) error {
	return s.put(&link{id: id, maker: limit.VisitorOf(maker).Anonymous()}, content)
}

// put stores a link unless its ID exists, and evicts others until it fits.
func (s *Store) put(l *link, content []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch stored, err := s.read(l.id); {
	case err == nil:
		return links.CheckSame(stored, content)
	case !errors.Is(err, links.ErrNone):
		return err
	}
	l.number, l.size = s.last+1, (len(content)/blockSize+1)*blockSize
	if l.size > s.sizeMax {
		return links.ErrFull
	}
	for s.size+l.size > s.sizeMax {
		old := s.nextToEvict()
		if err := s.files.Remove(old.fileName()); err != nil {
			return err
		}
		s.forget(old)
	}
	if err := s.files.Write(l.fileName(), content); err != nil {
		return err
	}
	s.add(l)
	return nil
}

// Get returns the content of an ID, and notes that the link was opened.
func (s *Store) Get(_ context.Context, id string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	content, err := s.read(id)
	if l := s.byID[id]; err == nil && !l.opened {
		opened := *l
		opened.opened = true
		if s.files.Rename(l.fileName(), opened.fileName()) == nil { // otherwise it is noted the next time
			s.weights.Add(l.maker, opened.weight()-l.weight())
			l.opened = true
		}
	}
	return content, err
}

// read returns the content of an ID. It forgets a link whose file is damaged, so the link can be made again.
func (s *Store) read(id string) ([]byte, error) {
	l := s.byID[id]
	if l == nil {
		return nil, links.ErrNone
	}
	content, err := s.files.Read(l.fileName())
	if errors.Is(err, fs.ErrNotExist) {
		s.forget(l)
		return nil, links.ErrNone
	}
	return content, err
}

// nextToEvict returns the link to remove next. It is from the network whose links weigh most: the oldest one that
// nobody has opened, or else the oldest one.
func (s *Store) nextToEvict() *link {
	var heaviest []*link
	for maker, made := range s.byMaker {
		if heaviest == nil || s.weights.More(maker, heaviest[0].maker) {
			heaviest = made
		}
	}
	return heaviest[max(0, slices.IndexFunc(heaviest, func(l *link) bool { return !l.opened }))]
}

// add adds a link to the index. Links are added in the order of their numbers.
func (s *Store) add(l *link) {
	s.byID[l.id], s.byMaker[l.maker] = l, append(s.byMaker[l.maker], l)
	s.weights.Add(l.maker, l.weight())
	s.size, s.last = s.size+l.size, l.number
}

// forget removes a link from the index, but not from the disk.
func (s *Store) forget(l *link) {
	delete(s.byID, l.id)
	s.byMaker[l.maker] = slices.DeleteFunc(s.byMaker[l.maker], func(other *link) bool { return other == l })
	if len(s.byMaker[l.maker]) == 0 {
		delete(s.byMaker, l.maker)
	}
	s.weights.Add(l.maker, -l.weight())
	s.size -= l.size
}
