package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"parley/consensus/catalog/library"
	"parley/content"
	"parley/internal/stray"
	"parley/server/links"
	"parley/server/site"
	"parley/server/site/dist"
	"parley/server/site/sitegen"
)

const siteUsage = `Writes the whole site to DIR as static files. The folder works at any path on any file server, such as
GitHub Pages. Only live rooms and short links need a server; -relay names one.
DIR must be new, empty, or written by this command, which then replaces its content. Hidden files
such as .git, and a CNAME file, are kept. See docs/hosting.md.
`

// siteMarker is the file by which parley site recognizes a folder that it has written.
const siteMarker = ".parley-site"

// siteOptions are the flags of parley site.
type siteOptions struct{ siteURL, relayURL, contentDir string }

func newSiteFlags(o *siteOptions) *pflag.FlagSet {
	f := newFlags("site")
	siteURLFlag(f, &o.siteURL, "url", "public `URL` of the site; only link previews need it")
	siteURLFlag(f, &o.relayURL, "relay", "`URL` of a Parley server or Worker, for live rooms and short links")
	f.StringVar(&o.contentDir, "content", "", "`DIR` with your own lessons and questions, which are checked and added")
	return f
}

func (o *siteOptions) run(ctx context.Context, c *invocation) error {
	if c.flags.NArg() != 1 {
		return wrongUsage(errors.New("expected one DIR"))
	}
	dir := c.flags.Arg(0)
	old, err := replaceableFiles(dir)
	if err != nil {
		return wrongInput(err)
	}
	pages, err := dist.Site()
	if err != nil {
		return err
	}
	if o.contentDir != "" {
		fmt.Fprintln(c.stderr, "Checking", o.contentDir, "and generating its pages")
		if pages, err = o.withContent(ctx, pages, c); err != nil {
			return err
		}
	}
	fmt.Fprintln(c.stderr, "Drawing the pictures of the scenarios")
	scenarios, err := links.StaticFiles(ctx, pages.Names(), pages.File, o.siteURL)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.stderr, "Drawing their animated previews")
	files, err := links.StaticPreviews(ctx, library.All())
	if err != nil {
		return err
	}
	fmt.Fprintln(c.stderr, "Writing the files")
	maps.Copy(files, pages.WithFiles(scenarios).Static(o.siteURL, o.relayURL))
	files[".nojekyll"] = nil // GitHub Pages then publishes the files as they are
	if err := writeSite(dir, old, files); err != nil {
		return err
	}
	fmt.Fprintf(c.stdout, "Wrote %d files to %s.\n", len(files), dir)
	if o.relayURL != "" {
		origin := cmp.Or(strings.TrimSuffix(o.siteURL, site.PathOf(o.siteURL)), "https://HOST")
		fmt.Fprintf(c.stdout, "The relay must allow the origin of this site, which has no path:\n"+
			"  parley serve -origins %s\n  on Cloudflare, in wrangler.jsonc: \"ORIGINS\": %[1]q\n", origin)
	}
	return nil
}

// withContent returns the site with the lessons and questions of -content. It prints their mistakes.
func (o *siteOptions) withContent(ctx context.Context, pages *site.Site, c *invocation) (*site.Site, error) {
	own, err := readLessons(o.contentDir)
	if err != nil {
		return nil, wrongInput(fmt.Errorf("read %s: %w", o.contentDir, err))
	}
	all, err := sitegen.Published(content.Files)
	if err != nil {
		return nil, err
	}
	if replaced := all.Add(own); replaced != nil {
		return nil, wrongInput(fmt.Errorf("%s: Parley has a lesson or question of that name; rename yours", replaced[0]))
	}
	if status := checkLessons(ctx, own, c.stdout, nil); status != statusOK {
		return nil, &exitError{status: status, err: errors.New("nothing was written")}
	}
	files, err := all.Build(ctx, string(pages.File("index.html")))
	for name := range files {
		if strings.HasPrefix(name, "assets/") { // the site has them already, under their hashes
			delete(files, name)
		}
	}
	return pages.WithFiles(files), err
}

// replaceableFiles returns what writing the site removes from a folder. It is an error if the folder belongs to somebody else.
func replaceableFiles(dir string) (files []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if name := e.Name(); !stray.Is(name) && name != "CNAME" { // hidden files such as .git stay too
			files = append(files, filepath.Join(dir, name))
		}
	}
	if _, err := os.Stat(filepath.Join(dir, siteMarker)); err != nil && files != nil {
		return nil, fmt.Errorf("%s is not empty, and parley site did not write it; choose a new folder", dir)
	}
	return files, nil
}

// writeSite replaces the old files of a folder. It writes the marker first, so that an interrupted run can be repeated.
func writeSite(dir string, old []string, files map[string][]byte) error {
	write := func(name string, content []byte) error {
		file := filepath.Join(dir, name)
		return cmp.Or(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644))
	}
	if err := write(siteMarker, []byte("parley site wrote this folder, and replaces its content when it runs again.\n")); err != nil {
		return err
	}
	for _, file := range old {
		if err := os.RemoveAll(file); err != nil {
			return err
		}
	}
	for name, content := range files {
		if err := write(name, content); err != nil {
			return err
		}
	}
	return nil
}
