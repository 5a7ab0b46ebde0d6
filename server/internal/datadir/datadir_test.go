package datadir

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestMain makes this test program the one that TestKill kills.
func TestMain(m *testing.M) {
	if dir := os.Getenv("PARLEY_TEST_FOLDER"); dir != "" {
		writeForever(dir)
	}
	os.Exit(m.Run())
}

func version(n int) []byte { return bytes.Repeat([]byte(strconv.Itoa(n)+" "), 1+n%7*3000) }

// store is a Folder or Pairs.
type store interface {
	Write(name string, content []byte) error
	Read(name string) ([]byte, error)
}

// storeFor opens a Folder for the names that begin with "single", and Pairs for the others.
func storeFor(dir, name string) (store, error) {
	path, log := filepath.Join(dir, name), slog.New(slog.DiscardHandler)
	if strings.HasPrefix(name, "single") {
		return Open(path, log)
	}
	return OpenPairs(path, log)
}

// writeForever replaces several files again and again, and prints each write that was confirmed.
func writeForever(dir string) {
	for _, name := range []string{"single1", "single2", "pair1", "pair2"} {
		go func() {
			f, err := storeFor(dir, name)
			for n := 0; err == nil && f.Write(name, version(n)) == nil; n++ {
				fmt.Println(name, n)
			}
			os.Exit(1)
		}()
	}
	select {}
}

func open(t *testing.T, dir string) (*Folder, *strings.Builder) {
	t.Helper()
	log := new(strings.Builder)
	f, err := Open(dir, slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	return f, log
}

// After SIGKILL in the middle of writes, each file has the last version that was confirmed, or the next one.
func TestKill(t *testing.T) {
	for range 4 {
		dir := t.TempDir()
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), "PARLEY_TEST_FOLDER="+dir)
		out, err := cmd.StdoutPipe()
		if err = errors.Join(err, cmd.Start()); err != nil {
			t.Fatal(err)
		}
		confirmed := map[string]int{}
		for count, lines := 1, bufio.NewScanner(out); lines.Scan(); count++ {
			name, n, _ := strings.Cut(lines.Text(), " ")
			confirmed[name], _ = strconv.Atoi(n)
			if count == 60 {
				_ = cmd.Process.Kill()
			}
		}
		if err := cmd.Wait(); cmd.ProcessState.Exited() {
			t.Fatalf("the writer was not killed: %v", err)
		}
		for name, n := range confirmed {
			f, err := storeFor(dir, name)
			if err != nil {
				t.Fatal(err)
			}
			if b, err := f.Read(name); !bytes.Equal(b, version(n)) && !bytes.Equal(b, version(n+1)) {
				t.Errorf("version %d of file %s was confirmed, and it has %.20q: %v", n, name, b, err)
			}
			if left, _ := filepath.Glob(filepath.Join(dir, name, "*"+unfinishedSuffix)); len(left) > 0 {
				t.Errorf("%q are left", left)
			}
		}
	}
}

// A file that is cut anywhere, or has any byte changed, is set aside and logged. Other files stay.
func TestDamage(t *testing.T) {
	dir := t.TempDir()
	f, log := open(t, dir)
	if err := errors.Join(f.Write("a", []byte("the content of a")), f.Write("b", nil)); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "a")
	whole, _ := os.ReadFile(path)
	var damages [][]byte
	for i := range whole {
		changed := bytes.Clone(whole)
		changed[i] ^= 1 << (i % 8)
		damages = append(damages, whole[:i], changed, make([]byte, i), append(bytes.Clone(whole), whole[:i+1]...))
	}
	for _, content := range damages {
		log.Reset()
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
		if b, err := f.Read("a"); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(log.String(), "corrupt file") {
			t.Errorf("%q is read as %q, %v, and the log says %q", content, b, err, log)
		}
		aside, _ := os.ReadFile(path + damagedSuffix)
		if names, _ := f.Names(); !bytes.Equal(aside, content) || fmt.Sprint(names) != "[b]" {
			t.Errorf("%q is set aside as %q, and the files are %q", content, aside, names)
		}
	}
	if b, err := f.Read("b"); err != nil || len(b) > 0 {
		t.Errorf("the other file is %q, %v", b, err)
	}
}

func TestLock(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "folder")
	unlock, err := Lock(dir)
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		dir:                        "is in use by another process",
		filepath.Join(dir, "lock"): "cannot create the data directory",
		"/proc":                    "the data directory",
	} {
		if _, err := Lock(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", path, err, want)
		}
	}
	if err := unlock(); err != nil {
		t.Fatal(err)
	}
	if _, err := Lock(dir); err != nil {
		t.Errorf("after unlock: %v", err)
	}
}

func TestOnlyFinishedFilesAreListed(t *testing.T) {
	dir := t.TempDir()
	f, _ := open(t, dir)
	if err := errors.Join(f.Write("a", nil), os.Mkdir(filepath.Join(dir, "lost+found"), 0o755), os.WriteFile(filepath.Join(dir, "b"+unfinishedSuffix), nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	if names, err := f.Names(); fmt.Sprint(names) != "[a]" {
		t.Errorf("the files are %q, %v", names, err)
	}
}
