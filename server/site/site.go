// Package site serves the files that the build put into package dist. Its folder has each file once: compressed with
// brotli, or as it is where that would save nothing. Browsers that do not accept brotli get gzip or the plain file;
// these encodings are made on the first request. The headers set how long browsers may cache a file, and forbid the
// browser features that the site does not use (headers.go). Handler adds the other parts of the server.
// [Site.Static] returns the same site for a plain file server.
package site

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/gzip"

	"parley/internal/stray"
)

// ErrNotBuilt means that there is no index.html among the files.
var ErrNotBuilt = errors.New("the site was not built before this binary; run `make build`, which builds both")

// Site answers the requests for a site's files. It does not change once made, and is
// safe for many requests at once.
type Site struct {
	files map[string]*file // by name
}

// file is a file of the site. Its encodings are made on first use, and then stay in memory.
type file struct {
	name, etag          string        // etag is a hash of the content
	plain, gzip, brotli func() []byte // return the content in that encoding; gzip and brotli may be nil

	load func() (*file, error) // only in a draft, where it replaces the other fields
}

// New reads the files of a site. Those whose names end with .br are compressed. The error is ErrNotBuilt if there is
// no index.html.
func New(files fs.FS) (*Site, error) {
	s := &Site{files: map[string]*file{}}
	err := fs.WalkDir(stray.Hide(files), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || name == "dist.go" {
			return err
		}
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		if base, ok := strings.CutSuffix(name, ".br"); ok {
			s.addBrotli(base, content)
		} else {
			s.add(name, content)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the site: %w", err)
	}
	if s.files["index.html"] == nil {
		return nil, ErrNotBuilt
	}
	return s, nil
}

// Draft returns a site that is being edited. Browsers ask each time whether a file has changed, even an asset.
// The postponed files are made on first use, and replace those of the same name.
func Draft(files map[string][]byte, postponed map[string]func() ([]byte, error)) *Site {
	s := &Site{files: map[string]*file{}}
	add := func(name string, content func() ([]byte, error)) {
		s.files[name] = &file{load: sync.OnceValues(func() (*file, error) {
			b, err := content()
			return newFile(name, b), err
		})}
	}
	for name, content := range files {
		add(name, func() ([]byte, error) { return content, nil })
	}
	for name, content := range postponed {
		add(name, content)
	}
	return s
}

// newFile returns a file that is sent as it is.
func newFile(name string, content []byte) *file {
	const etagBytes = 12
	sum := sha256.Sum256(content)
	return &file{name: name, etag: hex.EncodeToString(sum[:etagBytes]), plain: func() []byte { return content }}
}

// add adds a file that is sent as it is.
func (s *Site) add(name string, content []byte) *file {
	s.files[name] = newFile(name, content)
	return s.files[name]
}

// addBrotli adds a file that was compressed with brotli.
func (s *Site) addBrotli(name string, compressed []byte) {
	f := s.add(name, compressed)
	decompress := func() []byte {
		b, err := io.ReadAll(brotli.NewReader(bytes.NewReader(compressed)))
		if err != nil {
			panic(fmt.Sprintf("site: %s.br is corrupt: %v", name, err))
		}
		return b
	}

	f.brotli = func() []byte { return compressed }
	f.plain = sync.OnceValue(decompress)
	f.gzip = lazyGzip(decompress)
}

// lazyGzip returns a function that compresses content the first time that it is called.
func lazyGzip(content func() []byte) func() []byte {
	return sync.OnceValue(func() []byte {
		lazyGzipMu.Lock()
		defer lazyGzipMu.Unlock()
		return bytes.Clone(Gzip(content())) // the copy has no spare capacity
	})
}

// lazyGzipMu lets one file be compressed at a time. Otherwise requests for all files would take all processors.
var lazyGzipMu sync.Mutex

// gzipWriters are reused, because each takes a megabyte.
var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Gzip returns content compressed with gzip.
func Gzip(content []byte) []byte {
	var b bytes.Buffer
	w := gzipWriters.Get().(*gzip.Writer)
	defer gzipWriters.Put(w)
	w.Reset(&b)
	_, _ = w.Write(content) // writing to a buffer cannot fail
	_ = w.Close()
	return b.Bytes()
}

// Names returns the names of all files, in order.
func (s *Site) Names() []string {
	return slices.Sorted(maps.Keys(s.files))
}

// ReadFile returns the content of a file, or ErrNotBuilt if there is none of that name. If name ends with .gz, ReadFile
// returns the gzip form of the file, if it has one.
func (s *Site) ReadFile(name string) (content []byte, err error) {
	name, wantsGzip := strings.CutSuffix(name, ".gz")
	f := s.files[name]
	if f != nil && f.load != nil {
		if f, err = f.load(); err != nil {
			return nil, err
		}
	}
	switch {
	case f != nil && !wantsGzip:
		return f.plain(), nil
	case f != nil && f.gzip != nil:
		return f.gzip(), nil
	}
	return nil, ErrNotBuilt
}

// File is like [Site.ReadFile], but returns nil instead of an error.
func (s *Site) File(name string) []byte {
	content, _ := s.ReadFile(name)
	return content
}

// WithFiles returns a copy of the site with more files. They replace files of the same name. Pages among them may name
// assets without their hashes: /assets/learn.css.
func (s *Site) WithFiles(files map[string][]byte) *Site {
	site := &Site{files: maps.Clone(s.files)}
	for name, content := range files {
		if path.Ext(name) == ".html" {
			content = s.addAssetHashes(content)
		}
		site.add(name, content)
	}
	return site
}

// addAssetHashes returns a page in which the quoted paths of assets have their hashes.
func (s *Site) addAssetHashes(page []byte) []byte {
	for asset := range s.files {
		if m := hashedAssetPattern.FindStringSubmatch("/" + asset); m != nil {
			withoutHash := m[1] + m[2]
			page = bytes.ReplaceAll(page, []byte(`"`+withoutHash+`"`), []byte(`"/`+asset+`"`))
		}
	}
	return page
}

// At returns a copy of the site for its public URL, which may have a path but no trailing slash. The URLs of preview pictures
// become absolute, because some chat programs show them only then. With "", the site stays as it is.
func (s *Site) At(siteURL string) *Site {
	site := &Site{files: maps.Clone(s.files)}
	for name := range s.files {
		if path.Ext(name) == ".html" && siteURL != "" {
			content := relocate(s.File(name), PathOf(siteURL)+"/", siteURL+"/")
			site.add(name, content).gzip = lazyGzip(func() []byte { return content })
		}
	}
	return site
}

// PathOf returns the path of a site's URL: "/parley" for "https://example.edu/parley", and "" for the root of a host.
func PathOf(siteURL string) string {
	_, rest, _ := strings.Cut(siteURL, "://")
	if i := strings.IndexByte(rest, '/'); i >= 0 {
		return rest[i:]
	}
	return ""
}

// relocate returns a page for a site whose root is at another address than "/". The addresses of preview pictures begin
// with previewRoot.
//
// A page that changes its own address, like the playground, has a base element, and its paths become relative to that. Other
// pages have none, because it would break their links to anchors.
func relocate(page []byte, root, previewRoot string) []byte {
	const base = `<base href="/">`
	prefix := root
	if root != "/" && bytes.Contains(page, []byte(base)) {
		prefix = "./"
	}
	return []byte(strings.NewReplacer(
		base, `<base href="`+root+`">`, ` content="/`, ` content="`+previewRoot, `="/`, `="`+prefix, `url(/`, `url(`+prefix,
		`url=/`, `url=`+prefix,
	).Replace(string(page)))
}

// hashedAssetPattern captures the parts of an asset's path before and after its hash.
var hashedAssetPattern = regexp.MustCompile(`^(/assets/.*)\.[0-9a-f]{12}(\.[a-z]+)$`)
