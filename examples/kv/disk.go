package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"runtime"
)

// A disk is a file whose writes are durable when they return. It needs no format of its own: the
// engines checksum their records, and ask for a replacement if they find the last one torn.
type disk struct {
	path string
}

// openDisk returns the disk at path and its contents. If the file is missing, or verify rejects its
// contents, openDisk fails and changes nothing.
func openDisk(path string, verify func(saved []byte) error) (*disk, []byte, error) {
	const advice = "A node that has lost data could break its promises, so it must not rejoin. " +
		"Run the other nodes with -id, or delete the data directory to start over"
	saved, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("%s is missing. If this node has never run, use -init first. %s", path, advice)
	} else if err != nil {
		return nil, nil, err
	}
	if err := verify(saved); err != nil {
		return nil, nil, fmt.Errorf("%s is damaged (%w). %s", path, err, advice)
	}
	// If the last process was killed between a write and its sync, some of these bytes are only in
	// the page cache. Make them durable before anything depends on them.
	d := &disk{path}
	return d, saved, d.replace(saved)
}

// openLog opens an engine's disk, of which only the last record may be torn. The engine itself would
// carry on after any damage, and overwrite the file with whatever precedes it.
func openLog(path, engine string) (*disk, []byte, error) {
	return openDisk(path, func(saved []byte) error {
		valid, err := marks[engine].Read(engine, saved, func(byte, []byte) error { return nil })
		if err == nil && valid < len(saved) {
			log.Printf("the last record of %s is torn: discarding %d bytes", path, len(saved)-valid)
		}
		return err
	})
}

// write appends data to the file, or replaces its contents.
func (d *disk) write(data []byte, replace bool) error {
	switch {
	case replace:
		return d.replace(data)
	case len(data) > 0:
		return writeAndSync(d.path, os.O_APPEND, data)
	}
	return nil
}

// replace is atomic: a crash leaves either the old contents or the new.
func (d *disk) replace(data []byte) error {
	temp := d.path + ".tmp"
	if err := writeAndSync(temp, os.O_CREATE|os.O_TRUNC, data); err != nil {
		return err
	}
	if err := os.Rename(temp, d.path); err != nil {
		return err
	}
	return syncParent(d.path)
}

func writeAndSync(path string, flag int, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|flag, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// syncParent makes the name of a new or renamed file durable, which syncing the file does not.
func syncParent(path string) error {
	if runtime.GOOS == "windows" { // Sync fails on a directory there.
		return nil
	}
	dir, err := os.Open(filepath.Dir(filepath.Clean(path)))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
