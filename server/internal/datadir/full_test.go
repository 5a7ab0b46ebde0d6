//go:build unix

package datadir

import (
	"bytes"
	"errors"
	"syscall"
	"testing"
)

// fileBytesMax applies to the whole process, so it leaves room for the log that `go test` keeps of opened files.
const fileBytesMax = 1 << 20

// onFullDisk calls write while no file can grow beyond fileBytesMax.
func onFullDisk(t *testing.T, write func() error) error {
	t.Helper()
	var usual syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &usual); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: fileBytesMax, Max: usual.Max}); err != nil {
		t.Fatal(err)
	}
	return errors.Join(write(), syscall.Setrlimit(syscall.RLIMIT_FSIZE, &usual))
}

// A write that does not fit is not confirmed, and the last version stays, however often that happens.
func TestAFullDiskLosesNothing(t *testing.T) {
	for _, name := range []string{"single", "pair"} {
		f, err := storeFor(t.TempDir(), name)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(f.Write(name, version(1)), f.Write(name, version(2))); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if err := onFullDisk(t, func() error { return f.Write(name, make([]byte, fileBytesMax+1)) }); !errors.Is(err, syscall.EFBIG) {
				t.Errorf("%s: a write that does not fit returns %v", name, err)
			}
		}
		if b, err := f.Read(name); !bytes.Equal(b, version(2)) {
			t.Errorf("%s: got %.20q, %v; want version 2", name, b, err)
		}
	}
}
