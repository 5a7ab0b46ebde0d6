package filestore

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"parley/server/links"
)

type fixture struct {
	*testing.T
	*Store
}

// open opens a store with space for a given number of small links.
func open(t *testing.T, dir string, space int) fixture {
	t.Helper()
	s, err := Open(dir, space*blockSize, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return fixture{t, s}
}

func (f fixture) make(maker string, ids ...string) {
	f.Helper()
	for _, id := range ids {
		if err := f.Put(f.Context(), id, []byte("run "+id), maker); err != nil {
			f.Fatal(err)
		}
	}
}

// has opens links, and checks whether they exist.
func (f fixture) has(want bool, ids ...string) {
	f.Helper()
	for _, id := range ids {
		if b, err := f.Get(f.Context(), id); want && string(b) != "run "+id || !want && !errors.Is(err, links.ErrNotFound) {
			f.Errorf("%s is %q, %v", id, b, err)
		}
	}
}

// The store is filled exactly. After that, the oldest link that nobody has opened goes first, also after a restart.
func TestStore(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, 3)
	s.make("192.0.2.1", "a", "_b-_1", "a", "c")
	s.has(true, "a")
	if err := s.Put(t.Context(), "a", []byte("another run"), ""); !errors.Is(err, links.ErrIDTaken) {
		t.Errorf("other content under the same ID: %v", err)
	}
	if err := s.Put(t.Context(), "x", make([]byte, 3*blockSize), ""); !errors.Is(err, links.ErrFull) {
		t.Errorf("a link that is larger than the store: %v", err)
	}
	open(t, dir, 3).make("192.0.2.1", "d")
	s = open(t, dir, 3)
	s.has(false, "_b-_1", "A", "x")
	s.has(true, "a", "c", "d")
	s.make("192.0.2.1", "_e-_1")
	s = open(t, dir, 3)
	s.has(false, "a")
	s.has(true, "c", "d", "_e-_1")
}

// A stranger with many networks fills the store, and loses only their own links.
func TestFull(t *testing.T) {
	s := open(t, t.TempDir(), 30)
	s.make("192.0.2.1", "opened", "new", "newer")
	s.has(true, "opened")
	for n := range 80 {
		id := fmt.Sprint("junk", n)
		s.make(fmt.Sprintf("2001:db8:%x::/56", n), id)
		s.has(true, id)
	}
	s.make("198.51.100.1", "student")
	s.has(true, "opened", "new", "newer", "student")
	if names, _ := s.files.Names(); len(names) != 30 {
		t.Errorf("there are %d files", len(names))
	}
}

func TestADamagedLinkCanBeMadeAgain(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, 2)
	s.make("", "a", "b")
	if err := os.Truncate(filepath.Join(dir, "links", s.byID["a"].fileName()), 3); err != nil {
		t.Fatal(err)
	}
	s.has(false, "a")
	s.make("", "a")
	open(t, dir, 2).has(true, "a", "b")
}

// Links that people open outlast fewer links that nobody opens.
func TestOpenedLinksCountLess(t *testing.T) {
	s := open(t, t.TempDir(), 4)
	s.make("192.0.2.1", "a", "b", "c")
	s.has(true, "a", "b", "c")
	s.make("198.51.100.1", "unopened", "next")
	s.has(false, "unopened")
	s.has(true, "a", "b", "c", "next")
}

// A link that is made after a restart is the newest one, however many links were removed before.
func TestLinksKeepTheirAgeOverRestarts(t *testing.T) {
	dir := t.TempDir()
	open(t, dir, 2).make("192.0.2.1", "a", "b", "c", "d", "e")
	open(t, dir, 2).make("192.0.2.1", "f")
	s := open(t, dir, 2)
	s.make("192.0.2.1", "g")
	s.has(false, "e")
	s.has(true, "f", "g")
}

// Whatever is made, opened, evicted and damaged, a store knows the same as one that is opened anew from its files.
func TestAStoreEqualsItsFiles(t *testing.T) {
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	s := open(t, dir, 5)
	for step := range 60 {
		id := fmt.Sprint("link", random.IntN(9))
		switch l := s.byID[id]; {
		case l == nil:
			s.make(fmt.Sprint("192.0.", random.IntN(3), ".1"), id)
		case random.IntN(3) > 0:
			s.has(true, id)
		default:
			if err := os.Truncate(filepath.Join(dir, "links", l.fileName()), 3); err != nil {
				t.Fatal(err)
			}
			s.has(false, id)
		}
		if anew := open(t, dir, 5); s.totalBytes != anew.totalBytes || !reflect.DeepEqual([]any{s.byID, s.byMaker, s.weights}, []any{anew.byID, anew.byMaker, anew.weights}) {
			t.Fatalf("after step %d the store has %v and %d bytes, and its files say %v and %d", step, s.weights, s.totalBytes, anew.weights, anew.totalBytes)
		}
	}
}

func TestOneLinkMayFillTheStore(t *testing.T) {
	s := open(t, t.TempDir(), 1)
	s.make("", "a", "b")
	s.has(true, "b")
}
