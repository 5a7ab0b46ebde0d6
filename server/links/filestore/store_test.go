package filestore

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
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
	s.creatorBytesMax = s.bytesMax // so that the tests need few files
	return fixture{t, s}
}

func (f fixture) make(creator string, ids ...string) {
	f.Helper()
	for _, id := range ids {
		if err := f.Put(f.Context(), id, []byte("run "+id), creator); err != nil {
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

// The store is filled exactly. After that it refuses new links, also after a restart, and keeps those that nobody has opened.
func TestStore(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, 3)
	s.make("192.0.2.1", "a", "_b-_1", "a", "c")
	if err := s.Put(t.Context(), "a", []byte("another run"), ""); !errors.Is(err, links.ErrIDTaken) {
		t.Errorf("other content under the same ID: %v", err)
	}

	for _, s := range []fixture{s, open(t, dir, 3), open(t, dir, 1)} {
		if err := s.Put(t.Context(), "d", nil, "198.51.100.1"); !errors.Is(err, links.ErrFull) {
			t.Errorf("a fourth link: %v", err)
		}
		s.make("198.51.100.1", "c") // it needs no space
	}

	s = open(t, dir, 3)
	s.has(true, "a", "_b-_1", "c")
	s.has(false, "A", "d")
}

func TestEveryAcknowledgedLinkStays(t *testing.T) {
	const space = 1 << 20
	dir := t.TempDir()
	store, err := Open(dir, space, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}

	var acknowledged []string
	for i := range 400 {
		id := fmt.Sprint("link", i)
		switch err := store.Put(t.Context(), id, []byte("run "+id), fmt.Sprint("192.0.2.", i%200)); {
		case err == nil:
			acknowledged = append(acknowledged, id)
		case !errors.Is(err, links.ErrFull):
			t.Fatal(err)
		}
	}

	if len(acknowledged) != space/blockSize {
		t.Errorf("%d links were acknowledged, want %d", len(acknowledged), space/blockSize)
	}
	open(t, dir, space/blockSize).has(true, acknowledged...)
}

func TestAnUnreadableNameIsLogged(t *testing.T) {
	dir := t.TempDir()
	open(t, dir, 2).make("", "a")
	names := []string{"notes.txt", "1_ab_4096_false_", "1_ab_4096_false_a copy"}
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, "links", name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	var logged strings.Builder
	store, err := Open(dir, 2*blockSize, slog.New(slog.NewTextHandler(&logged, nil)))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if !strings.Contains(logged.String(), name) || strings.Count(logged.String(), "\n") != len(names) {
			t.Errorf("want a line about %q, and none about the link, in the log:\n%s", name, &logged)
		}
	}
	fixture{t, store}.has(true, "a")
}

// One client gets a tenth of the space, also across a restart. Others keep their links, and can make more.
func TestPerClientStorageLimit(t *testing.T) {
	dir := t.TempDir()
	open(t, dir, 30).make("192.0.2.1", "first")
	open(t, dir, 30).make("2001:db8::1", "a", "b")
	store, err := Open(dir, 30*blockSize, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := fixture{t, store}
	s.make("2001:db8:0:1::1", "c")
	if err := s.Put(t.Context(), "d", nil, "2001:db8:0:2::1"); !errors.Is(err, links.ErrFull) {
		t.Errorf("the fourth link of a visitor: %v", err)
	}
	s.make("192.0.2.2", "student")
	s.has(true, "first", "student")
}

func TestADamagedLinkCanBeMadeAgain(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, 2)
	s.make("", "a", "b")
	if err := os.Truncate(filepath.Join(dir, "links", s.byID["a"].fileName), 3); err != nil {
		t.Fatal(err)
	}
	s.has(false, "a")
	s.make("", "a")
	open(t, dir, 2).has(true, "a", "b")
}

// Whatever is made, opened and damaged, a store knows the same as one that is opened anew from its files.
func TestAStoreEqualsItsFiles(t *testing.T) {
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	s := open(t, dir, 5)
	for step := range 60 {
		id := fmt.Sprint("link", random.IntN(9))
		switch l := s.byID[id]; {
		case l == nil:
			_ = s.Put(t.Context(), id, []byte("run "+id), fmt.Sprint("192.0.2.", random.IntN(3))) // it may be full
		case random.IntN(3) > 0:
			s.has(true, id)
		default:
			if err := os.Truncate(filepath.Join(dir, "links", l.fileName), 3); err != nil {
				t.Fatal(err)
			}
			s.has(false, id)
		}
		if anew := open(t, dir, 5); !reflect.DeepEqual([]any{s.byID, &s.diskBytes}, []any{anew.byID, &anew.diskBytes}) {
			t.Fatalf("after step %d the store has %v, and its files say %v", step, s.byID, anew.byID)
		}
	}
}

// Earlier versions gave out IDs that end in punctuation. If such a link is removed, its run gets no longer ID either.
func TestARemovedLinkStaysRemoved(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, 2)
	content := []byte("run 14")
	if id, err := links.Save(t.Context(), s, content, ""); id != "lFxSKNoEaj_n" {
		t.Fatalf("the ID is %q, %v", id, err)
	}

	if err := os.WriteFile(filepath.Join(dir, "removed", "lFxSKNoEaj_"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if id, err := links.Save(t.Context(), s, content, ""); !errors.Is(err, links.ErrRemoved) {
		t.Errorf("after its removal, the run gets the ID %q, %v", id, err)
	}
}

// While one of its folders is unusable, the store confirms nothing, serves nothing that may be removed, and forgets nothing.
func TestAFailingFolderLosesNothing(t *testing.T) {
	for _, name := range []string{"links", "removed"} {
		dir := t.TempDir()
		s := open(t, dir, 2)
		s.make("192.0.2.1", "a")
		folder := filepath.Join(dir, name)
		if err := errors.Join(os.Rename(folder, folder+".aside"), os.WriteFile(folder, nil, 0o644)); err != nil {
			t.Fatal(err)
		}

		if s.Put(t.Context(), "b", []byte("run b"), "192.0.2.2") == nil {
			t.Errorf("without %q, a link is confirmed", name)
		}
		if _, err := s.Get(t.Context(), "a"); err == nil || errors.Is(err, links.ErrNotFound) {
			t.Errorf("without %q, a link is opened with %v", name, err)
		}
		if _, err := Open(dir, blockSize, nil); err == nil {
			t.Errorf("without %q, the store opens", name)
		}

		if err := errors.Join(os.Remove(folder), os.Rename(folder+".aside", folder)); err != nil {
			t.Fatal(err)
		}
		s.has(true, "a")
	}
}

func TestARemovalMakesRoomWithoutAVisitor(t *testing.T) {
	dir := t.TempDir()
	remove := func(id string) {
		if err := os.WriteFile(filepath.Join(dir, "removed", id), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	s := open(t, dir, 2)
	var logged strings.Builder
	s.log = slog.New(slog.NewTextHandler(&logged, nil))
	s.make("", "a", "b")

	for range 3 {
		if err := s.Put(t.Context(), "c", nil, ""); !errors.Is(err, links.ErrFull) {
			t.Fatalf("a third link: %v", err)
		}
	}
	if strings.Count(logged.String(), "the store is full") != 1 {
		t.Errorf("want one line about the full store in the log:\n%s", &logged)
	}

	remove("a")
	s.make("", "c")
	remove("b")
	if restarted := open(t, dir, 2); restarted.UsedBytes() != blockSize {
		t.Errorf("after a restart, one link takes %d bytes", restarted.UsedBytes())
	}
}
