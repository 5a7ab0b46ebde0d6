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

const (
	// compressMinBytes is the smallest size that is compressed. Below it the headers cost more than compression saves.
	compressMinBytes = 256

	brotliWindowBits   = 24      // the largest window that the format allows
	brotliBlockBytes   = 1 << 24 // the largest meta-block (RFC 7932, section 9.2)
	brotliQuickQuality = 5
)

// An effort selects the files that are compressed at the best quality.
type effort int

const (
	bestForNone     effort = iota
	bestForBudgeted        // the files in sizeBudgets
	bestForAll
)

func (e effort) wantsBest(path string) bool {
	_, hasBudget := sizeBudgets[assetName(path)]
	return e == bestForAll || e == bestForBudgeted && hasBudget
}

// compressAll compresses the files on all processors, and returns them with the largest first.
func compressAll(site map[string][]byte, cacheDir string, e effort) (files []builtFile, err error) {
	for _, name := range sortedKeys(site) {
		files = append(files, builtFile{Path: name, Content: site[name]})
	}
	slices.SortStableFunc(files, func(a, b builtFile) int { return len(b.Content) - len(a.Content) })
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, f := range files {
		alreadyCompressed := slices.Contains([]string{".png", ".woff2"}, filepath.Ext(f.Path))
		if len(f.Content) < compressMinBytes || alreadyCompressed {
			continue
		}
		c := brotliCache{dir: cacheDir, quick: !e.wantsBest(f.Path)}
		group.Go(func() error {
			compressed, err := c.compress(f.Content)
			if len(compressed) < len(f.Content) {
				files[i].Brotli = compressed
			}
			return err
		})
	}
	return files, group.Wait()
}

// brotliCache stores compressed files by the hash of their content, until `make clean`. Compression is the slowest step of a
// build, and most files do not change between two builds.
type brotliCache struct {
	dir   string
	quick bool // use brotliQuickQuality for files that are not in the cache
}

// compress returns the content compressed with brotli. The best quality takes seconds for a large file. Only results of
// that quality are cached.
func (c brotliCache) compress(content []byte) ([]byte, error) {
	file := filepath.Join(c.dir, fmt.Sprintf("%x.br", sha256.Sum256(content)))
	if compressed, err := os.ReadFile(file); err == nil {
		return compressed, nil
	}
	options := brotli.WriterOptions{Quality: brotli.BestCompression, LGWin: brotliWindowBits}
	if c.quick {
		options.Quality = brotliQuickQuality
	}
	compressed, err := encodeBrotli(content, options)
	if err != nil || c.quick {
		return compressed, err
	}
	tempFile := file + "." + rand.Text() // a build that is interrupted must not leave half a file in the cache
	if err := writeFile(tempFile, compressed); err != nil {
		return nil, err
	}
	return compressed, os.Rename(tempFile, file)
}

// encodeBrotli compresses a file. If it needs several meta-blocks, the last one is full instead of the first.
//
// The encoder models a meta-block as text if three quarters of it are valid UTF-8. That is true of WebAssembly code, but
// the model suits it badly. The data at the end of a program keeps the block below that share, which saves app.wasm 20 to
// 40 kB, and keeps its size from jumping between builds.
func encodeBrotli(content []byte, options brotli.WriterOptions) ([]byte, error) {
	var compressed bytes.Buffer
	w := brotli.NewWriterOptions(&compressed, options)
	if front := len(content) - brotliBlockBytes; front > 0 {
		_, err := w.Write(content[:front])
		if err = errors.Join(err, w.Flush()); err != nil {
			return nil, err
		}
		content = content[front:]
	}
	_, err := w.Write(content)
	err = errors.Join(err, w.Close())
	return compressed.Bytes(), err
}
