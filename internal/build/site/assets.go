package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"parley/consensus/catalog"
	"parley/internal/build/listing"
	"parley/internal/stray"
	"parley/server/site/sitegen"
	"parley/web/app/shell"
)

// siteSource holds the files that a site is built from: assets, whose names get a hash, and pages,
// whose names stay.
type siteSource struct {
	Assets map[string][]byte // by name, without /assets/
	Pages  map[string][]byte // by path from the root of the site

	// Only the sources of a draft have these.
	postponed map[string]func() ([]byte, error) // the files that are made on first use, by path without a hash
	fixedHash string                            // replaces the hashes of the assets
}

func newSiteSource() *siteSource {
	return &siteSource{Assets: map[string][]byte{}, Pages: map[string][]byte{}}
}

// assemble adds web/static and the generated parts, and returns the files of the site by their paths.
func (s *siteSource) assemble(parts ...*siteSource) (map[string][]byte, error) {
	log.Print("bundling the scripts and style sheets, and linking the site")
	if err := s.addStaticFiles(os.DirFS(".")); err != nil {
		return nil, fmt.Errorf("collect the site's files: %w", err)
	}
	for _, part := range parts {
		for name, content := range part.Assets {
			if s.Assets[name] != nil {
				return nil, fmt.Errorf("rename the file under web that is served as %q: the build makes an asset of that name", name)
			}
			s.Assets[name] = content
		}
		maps.Copy(s.Pages, part.Pages)
		maps.Copy(s.postponed, part.postponed)
	}
	if err := s.addScripts(staticFolder); err != nil {
		return nil, fmt.Errorf("bundle the scripts:\n%w", err)
	}
	files, err := s.linkAssets()
	if err != nil {
		return nil, fmt.Errorf("link the site:\n%w", err)
	}
	return files, nil
}

// addStaticFiles adds the files of the folder web/static, except for those that addScripts adds.
func (s *siteSource) addStaticFiles(root fs.FS) error {
	return fs.WalkDir(stray.Hide(root), staticFolder, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name := strings.TrimPrefix(file, staticFolder+"/")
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

// addPages adds the playground, the pages of the content, and the assets that they need.
func (s *siteSource) addPages(published *sitegen.Content) error {
	log.Print("generating the pages of lessons, questions and experiments")
	index, err := renderIndex()
	if err != nil {
		return fmt.Errorf("render the page: %w", err)
	}
	s.Pages["index.html"] = []byte(index)

	if s.postponed != nil {
		published.Postpone = func(file string, draw func() ([]byte, error)) { s.postponed[file] = sync.OnceValues(draw) }
	}
	published.SourceURL = os.Getenv("SOURCE_URL")
	if u := published.SourceURL; u != "" && !strings.HasPrefix(u, "https://") && !strings.HasPrefix(u, "http://") {
		return fmt.Errorf("SOURCE_URL must begin with https:// or http://, but is %q", u)
	}
	published.Repository = os.DirFS(".")
	published.Quote = func(file, function string) (string, error) {
		return listing.Quote(published.Repository, file, function)
	}

	files, err := published.Build(context.Background(), index)
	if err != nil {
		return fmt.Errorf("generate the pages of the content: %w", err)
	}

	for file, data := range files {
		if name, isAsset := strings.CutPrefix(file, "assets/"); isAsset {
			s.Assets[name] = data
		} else {
			s.Pages[file] = data
		}
	}
	return nil
}

// renderIndex returns index.html with the header, and with the page as it looks before the program runs.
func renderIndex() (string, error) {
	template, err := os.ReadFile("index.html")
	if err != nil {
		return "", err
	}
	index, err := shell.Render(string(template))
	if err != nil {
		return "", err
	}
	return sitegen.AddHeader(index)
}

// addListings adds the Go of each algorithm.
func (s *siteSource) addListings(root fs.FS) error {
	for _, a := range catalog.Algorithms() {
		err := s.addSlowAsset("listing-"+a.Protocol.Name+".json", func() ([]byte, error) {
			l, err := listing.Extract(root, a)
			if err != nil {
				return nil, fmt.Errorf("extract the source of %s: %w", a.Protocol.Name, err)
			}
			return json.Marshal(l)
		})
		if err != nil {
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
	hashedPath := "assets/" + withHash(name, cmp.Or(l.source.fixedHash, contentHash(content)))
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

func contentHash(content []byte) string {
	const hashBytes = 6
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:hashBytes])
}

// withHash inserts a hash before the extension: page.0123456789ab.css.
func withHash(name, hash string) string {
	ext := path.Ext(name)
	return strings.TrimSuffix(name, ext) + "." + hash + ext
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
