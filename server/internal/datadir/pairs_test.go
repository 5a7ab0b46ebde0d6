package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

func openPairs(t *testing.T, dir string) *Pairs {
	t.Helper()
	p, err := OpenPairs(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func expectVersion(t *testing.T, dir string, n int) {
	t.Helper()
	if b, err := openPairs(t, dir).Read("a"); !bytes.Equal(b, version(n)) {
		t.Fatalf("got %.20q, %v; want version %d", b, err, n)
	}
}

// Versions grow and shrink. Some are written after a restart.
func TestAPairHasItsLastVersion(t *testing.T) {
	dir := t.TempDir()
	p := openPairs(t, dir)
	for n := range 20 {
		if n%3 == 0 {
			p = openPairs(t, dir)
		}
		if err := p.Write("a", version(n)); err != nil {
			t.Fatal(err)
		}
		expectVersion(t, dir, n)
	}
	if names, err := p.Names(); fmt.Sprint(names) != "[a]" {
		t.Errorf("the names are %q, %v", names, err)
	}
	if err := p.Remove("a"); err != nil {
		t.Fatal(err)
	}
	if _, isKnown := p.versions.Load("a"); isKnown {
		t.Error("a removed name still takes memory")
	}
	if b, err := p.Read("a"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after its removal it has %.20q, %v", b, err)
	}
}

// A write that is cut short leaves the version before it, also if the next write is cut short too.
func TestAnUnfinishedWriteLosesNothing(t *testing.T) {
	dir := t.TempDir()
	p := openPairs(t, dir)
	if err := errors.Join(p.Write("a", version(1)), p.Write("a", version(2))); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := errors.Join(openPairs(t, dir).Write("a", version(3)), os.Truncate(filepath.Join(dir, "a.odd"), 4096)); err != nil {
			t.Fatal(err)
		}
		expectVersion(t, dir, 2)
	}
}

// A file that cannot be read for a while is not damaged. It is not set aside or replaced, and no older version stands in.
func TestAFailedReadLosesNothing(t *testing.T) {
	dir := t.TempDir()
	p := openPairs(t, dir)
	newest, aside := filepath.Join(dir, "a.even"), filepath.Join(dir, "aside")
	if err := errors.Join(p.Write("a", version(1)), p.Write("a", version(2)), os.Rename(newest, aside), os.Mkdir(newest, 0o755)); err != nil {
		t.Fatal(err)
	}

	p = openPairs(t, dir)
	if b, err := p.Read("a"); err == nil || errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a read returns %.20q, %v", b, err)
	}
	if p.Write("a", version(3)) == nil {
		t.Error("a write is confirmed, although the last version is unknown")
	}

	if err := errors.Join(os.Remove(newest), os.Rename(aside, newest)); err != nil {
		t.Fatal(err)
	}
	expectVersion(t, dir, 2)
	if _, err := OpenPairs(newest, nil); err == nil {
		t.Error("a file is opened as a directory")
	}
}
