package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"parley/consensus/catalog"
	"parley/internal/build/listing"
	"parley/server/site/sitegen"
)

// siteSource holds the files that a site is built from: assets, whose names get a hash, and pages,
// whose names stay.
type siteSource struct {
	Assets map[string][]byte // by name, without /assets/
	Pages  map[string][]byte // by path from the root of the site
}

// addStaticFiles adds index.html and the files of the folder web/static, except for those that addScripts adds.
func (s *siteSource) addStaticFiles(root fs.FS) error {
	page, err := fs.ReadFile(root, "index.html")
	if err != nil {
		return err
	}
	s.Pages["index.html"] = page
	return fs.WalkDir(root, "web/static", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name := strings.TrimPrefix(file, "web/static/")
		target := s.Assets
		if page, ok := strings.CutPrefix(name, "root/"); ok {
			name, target = page, s.Pages
		}
		if ext := path.Ext(name); ext != ".js" && ext != ".css" {
			target[name], err = fs.ReadFile(root, file)
		}
		return err
	})
}

// addContent adds the pages of the lessons, questions and experiments, and the assets that they need.
func (s *siteSource) addContent() error {
	published, err := sitegen.Published()
	if err != nil {
		return err
	}
	published.SourceURL = os.Getenv("SOURCE_URL")
	if u := published.SourceURL; u != "" && !strings.HasPrefix(u, "https://") && !strings.HasPrefix(u, "http://") {
		return fmt.Errorf("SOURCE_URL must begin with https:// or http://, but is %q", u)
	}
	published.Repository = os.DirFS(".")
	published.Quote = func(file, function string) (string, error) {
		return listing.Quote(published.Repository, file, function)
	}
	files, err := published.Build(context.Background(), string(s.Pages["index.html"]))
	for file, data := range files {
		if name, isAsset := strings.CutPrefix(file, "assets/"); isAsset {
			s.Assets[name] = data
		} else {
			s.Pages[file] = data
		}
	}
	return err
}

// addListings adds the Go of each algorithm.
func (s *siteSource) addListings(root fs.FS) error {
	for _, a := range catalog.Algorithms() {
		l, err := listing.Extract(root, a)
		if err != nil {
			return err
		}
		if s.Assets["listing-"+a.Protocol.Name+".json"], err = json.Marshal(l); err != nil {
			return err
		}
	}
	return nil
}

// isText reports whether a file is text, so that it can refer to assets.
func isText(name string) bool {
	switch path.Ext(name) {
	case ".html", ".js", ".css", ".svg", ".json", ".webmanifest":
		return true
	}
	return false
}

// assetReference matches the address of an asset in a text.
var assetReference = regexp.MustCompile(`/assets/([A-Za-z0-9][A-Za-z0-9_./-]*[A-Za-z0-9])`)

// linkAssets replaces the references to assets by their hashed paths. It returns the files of the site by their paths,
// including assets that nothing refers to.
func (s *siteSource) linkAssets() (map[string][]byte, error) {
	l := linker{source: s, linkedFiles: map[string][]byte{}, hashedPaths: map[string]string{}}
	var problems []error
	for _, name := range sortedKeys(s.Assets) {
		_, err := l.linkAsset(name)
		problems = append(problems, err)
	}
	for _, name := range sortedKeys(s.Pages) {
		if strings.HasPrefix(name, "assets/") {
			problems = append(problems, fmt.Errorf("%s: the folder assets of the site is for hashed names", name))
			continue
		}
		text, err := l.replaceReferences(name, s.Pages[name])
		problems = append(problems, err)
		l.linkedFiles[name] = text
	}
	return l.linkedFiles, errors.Join(problems...)
}

// linker replaces the references to assets by their hashed paths.
type linker struct {
	source      *siteSource
	linkedFiles map[string][]byte
	hashedPaths map[string]string // by name, for the assets that are linked
	inProgress  []string          // the assets that are being linked; each refers to the next
}

// linkAsset adds an asset to the site, after the assets that it refers to. It returns the hashed path, from the root of
// the site.
func (l *linker) linkAsset(name string) (string, error) {
	if hashedPath, ok := l.hashedPaths[name]; ok {
		return hashedPath, nil
	}
	content, ok := l.source.Assets[name]
	if !ok {
		return "", fmt.Errorf("/assets/%s is mentioned, but there is no such asset", name)
	}
	if slices.Contains(l.inProgress, name) {
		return "", fmt.Errorf("assets refer to one another in a circle: %s -> %s", strings.Join(l.inProgress, " -> "), name)
	}
	l.inProgress = append(l.inProgress, name)
	defer func() { l.inProgress = l.inProgress[:len(l.inProgress)-1] }()
	content, err := l.replaceReferences(name, content)
	if err != nil {
		return "", err
	}
	hashedPath := "assets/" + hashedName(name, content)
	l.hashedPaths[name], l.linkedFiles[hashedPath] = hashedPath, content
	return hashedPath, nil
}

// replaceReferences returns the content of a file with its references replaced.
func (l *linker) replaceReferences(name string, content []byte) ([]byte, error) {
	if !isText(name) {
		return content, nil
	}
	var problems []error
	lines := strings.Split(string(content), "\n")
	for i, line := range lines {
		lines[i] = assetReference.ReplaceAllStringFunc(line, func(m string) string {
			p, err := l.linkAsset(strings.TrimPrefix(m, "/assets/"))
			if err != nil {
				problems = append(problems, fmt.Errorf("%s:%d: %w", name, i+1, err))
			}
			return "/" + p
		})
	}
	return []byte(strings.Join(lines, "\n")), errors.Join(problems...)
}

// hashedName inserts a hash of the content before the extension: page.0123456789ab.css.
func hashedName(name string, content []byte) string {
	const hashBytes = 6
	sum := sha256.Sum256(content)
	ext := path.Ext(name)
	return strings.TrimSuffix(name, ext) + "." + hex.EncodeToString(sum[:hashBytes]) + ext
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
