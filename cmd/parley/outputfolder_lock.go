package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/gofrs/flock"
)

const (
	lockRetryDelay = 10 * time.Millisecond
	lockTimeout    = 2 * time.Minute // a command holds the lock only while it writes
)

// tryLock is a variable so that a test can make it fail.
var tryLock = (*flock.Flock).TryLockContext

// changeOutputFolder calls change with a folder that no other command writes meanwhile, and then prints its notes.
func changeOutputFolder(
	ctx context.Context, dir, markerName string, mayReplace bool, stderr io.Writer, change func(*outputFolder) error,
) error {
	lock, err := lockFolder(ctx, filepath.Clean(dir))
	if err != nil {
		return err
	}
	folder, err := readOutputFolder(dir, markerName, mayReplace)
	if err == nil {
		err = change(folder)
	}
	_ = lock.Unlock() // the system releases it at the latest when the process ends

	if err == nil {
		folder.printNotes(stderr)
	}
	return err
}

// lockFolder creates a folder, and waits until it has the lock. The lock is on the folder itself, so it holds for every
// path that leads there, and leaves no file to be published. Some network drives can't lock a folder, and are
// written without the lock.
func lockFolder(ctx context.Context, dir string) (*flock.Flock, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, wrongInput(err)
	}
	lock := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	if runtime.GOOS == "windows" { // it can lock only files, so all folders of a user share one
		lock = flock.New(filepath.Join(os.TempDir(), "parley-output.lock"))
	}

	waiting, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	_, err := tryLock(lock, waiting, lockRetryDelay)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, errInterrupted
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("another program keeps %s locked, so nothing was written; end it, and try again", dir)
	}
	return lock, nil
}
