package main

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/andybalholm/brotli"
	"golang.org/x/sync/errgroup"
)

// compressMin is the size in bytes from which files are compressed. Below it the headers cost more than compression saves.
const compressMin = 256

// compressAll compresses the files on all processors, and returns them with the largest first.
func compressAll(site map[string][]byte, c cache) (files []builtFile, err error) {
	for _, name := range sortedKeys(site) {
		files = append(files, builtFile{Path: name, Content: site[name]})
	}
	slices.SortStableFunc(files, func(a, b builtFile) int { return len(b.Content) - len(a.Content) })
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, f := range files {
		if len(f.Content) < compressMin || slices.Contains([]string{".png", ".woff2"}, filepath.Ext(f.Path)) {
			continue
		}
		group.Go(func() error {
			packed, err := c.brotli(f.Content)
			if len(packed) < len(f.Content) {
				files[i].Brotli = packed
			}
			return err
		})
	}
	return files, group.Wait()
}

// cache stores compressed files by the hash of their content, until `make clean`. Compression is the slowest step of a
// build, and most files do not change between two builds.
type cache struct {
	dir   string
	quick bool // compress lightly what is not in the cache
}

// brotli returns the content compressed with brotli. The best quality takes seconds for a large file. Only results of
// that quality are cached.
func (c cache) brotli(content []byte) ([]byte, error) {
	file := filepath.Join(c.dir, fmt.Sprintf("%x.br", sha256.Sum256(content)))
	if packed, err := os.ReadFile(file); err == nil {
		return packed, nil
	}
	options := brotli.WriterOptions{Quality: brotli.BestCompression, LGWin: 24}
	if c.quick {
		options.Quality = 5
	}
	var packed bytes.Buffer
	w := brotli.NewWriterOptions(&packed, options)
	_, err := w.Write(content)
	if err = errors.Join(err, w.Close()); err != nil || c.quick {
		return packed.Bytes(), err
	}
	unfinished := file + "." + rand.Text() // a build that is interrupted must not leave half a file in the cache
	if err := writeFile(unfinished, packed.Bytes()); err != nil {
		return nil, err
	}
	return packed.Bytes(), os.Rename(unfinished, file)
}
