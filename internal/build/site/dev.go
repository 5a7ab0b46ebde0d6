package main

import (
	"context"
	"crypto/rand"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"

	"parley/server"
	"parley/server/site"
	"parley/server/site/sitegen"
)

// A draft is the site of `make dev`. It keeps the parts that a saved file does not affect.
type draft struct {
	// hash is in the names of all assets. It stays the same until a restart, because the server keeps the first
	// index.html for the pages of links and rooms.
	hash     string
	programs *siteSource

	pages         *siteSource
	content       *sitegen.Content // what the pages were generated from
	contentDigest string           // of its folder
}

// serveDraft serves the site from the sources until ctx ends.
func serveDraft(ctx context.Context, config server.Config, workDir string) error {
	d := &draft{hash: contentHash([]byte(rand.Text())), programs: newDraftSource()}
	if err := inParallel(func() error { return d.programs.addPrograms(workDir) }, func() error { return d.updatePages(ctx) }); err != nil {
		return err
	}
	reloader := &server.Reloader{Folders: []string{contentFolder, staticFolder}, Build: d.build, Errors: os.Stderr}
	if err := reloader.Update(ctx); err != nil {
		return err
	}
	config.WrapSite = func(*site.Site) (http.Handler, error) { return reloader, nil }
	config.ReadSiteFile = func(name string) ([]byte, error) { return reloader.Site().ReadFile(name) }
	go finish(ctx, d.programs, d.content)
	log.Print("pages reload when you save in web/static or content; for anything else, or a scenario, start again")
	return config.Serve(ctx, reloader.Site(), server.NewLog(os.Stderr, "text", slog.LevelWarn), os.Stdout)
}

// finish does what the first page need not wait for.
func finish(ctx context.Context, programs *siteSource, content *sitegen.Content) {
	if _, err := programs.postponed["assets/"+toolsProgram](); err != nil {
		log.Print(err)
		return
	}
	log.Print(toolsProgram, " is ready; checking the lessons and questions")
	if err := check(ctx, content); err != nil && ctx.Err() == nil {
		log.Print(err)
	}
}

// newDraftSource returns a source that postpones the files that are slow to make.
func newDraftSource() *siteSource {
	s := newSiteSource()
	s.postponed = map[string]func() ([]byte, error){}
	return s
}

// build returns the site as the files are now.
func (d *draft) build(ctx context.Context) (*site.Site, error) {
	if err := d.updatePages(ctx); err != nil {
		return nil, err
	}
	src := newDraftSource()
	src.fixedHash = d.hash
	files, err := src.assemble(d.programs, d.pages)
	if err != nil {
		return nil, err
	}
	server.AddReloadScript(files)
	postponed := map[string]func() ([]byte, error){}
	for name, content := range src.postponed {
		if strings.HasPrefix(name, "assets/") {
			name = withHash(name, d.hash)
		}
		postponed[name] = content
	}
	return site.Draft(files, postponed), nil
}

// updatePages generates the pages if the content has changed. The error lists the mistakes of the changed lessons and questions.
func (d *draft) updatePages(ctx context.Context) error {
	digest := server.DigestFolders(contentFolder)
	if digest == d.contentDigest {
		return nil
	}
	content, err := sitegen.Published(os.DirFS(contentFolder))
	if err != nil {
		return err
	}
	// Checking everything would slow each start, so the first version is checked in the background, or to explain a failure.
	if d.content != nil {
		if err := check(ctx, content.ChangedSince(d.content)); err != nil {
			return err
		}
	}
	pages := newDraftSource()
	if err := pages.addPages(content); err != nil {
		return errors.Join(err, check(ctx, content))
	}
	d.pages, d.content, d.contentDigest = pages, content, digest
	return nil
}

// check returns the mistakes of lessons and questions, with their files and lines.
func check(ctx context.Context, content *sitegen.Content) (mistakes error) {
	for _, m := range content.Check(ctx, nil) {
		mistakes = errors.Join(mistakes, m)
	}
	return mistakes
}

// addSlowAsset adds an asset that refers to no other. A draft makes it on first use.
func (s *siteSource) addSlowAsset(name string, content func() ([]byte, error)) (err error) {
	if s.postponed != nil {
		s.Assets[name] = nil
		s.postponed["assets/"+name] = sync.OnceValues(content)
		return nil
	}
	s.Assets[name], err = content()
	return err
}
