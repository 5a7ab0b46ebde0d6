package filestore

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"runtime/debug"

	"go.etcd.io/bbolt"
)

// importDatabase imports the links of an earlier version of Parley, which kept them in a bbolt database. It renames the
// file first. So the import is tried only once, even if the file is so damaged that bbolt crashes the program.
func (s *Store) importDatabase(file string, log *slog.Logger) error {
	renamed := file + ".old"
	if err := os.Rename(file, renamed); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	log.Info("importing the short links of an earlier version", "file", renamed)
	if err := s.copyLinks(renamed); err != nil {
		log.Error("not all short links were imported. To try again, remove .old from the name", "file", renamed, "error", err)
	}
	return nil
}

// copyLinks copies the links of a bbolt file into the store. bbolt panics on some damaged files; that becomes an error.
func (s *Store) copyLinks(file string) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("read damaged database: %v", p)
		}
	}()
	db, err := bbolt.Open(file, 0, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("links")).ForEach(func(id, content []byte) error {
			return s.put(&link{id: string(id), wasOpened: true}, content)
		})
	})
}
