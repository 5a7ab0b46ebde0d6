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
DIR must be new, empty, or written by this command; hidden files such as .git, and a CNAME file, don't count.
The file .parley-site in DIR lists what the command wrote. A later run replaces or deletes only those
files. One that you have edited stays while there is nothing new for it. Without -replace, the command writes nothing if
it would destroy an edit, or if a file of yours is in the way. See docs/hosting.md.
`

// siteMarker is the file in which parley site lists the files that it wrote.
const siteMarker = ".parley-site"

// siteOptions are the flags of parley site.
type siteOptions struct {
	siteURL, relayURL, contentDir string
	replace                       bool
}

func newSiteFlags(o *siteOptions) *pflag.FlagSet {
	f := newFlags("site")
	siteURLFlag(f, &o.siteURL, "url", "public `URL` of the site; only link previews need it")
	siteURLFlag(f, &o.relayURL, "relay", "`URL` of a Parley server or Worker, for live rooms and short links")
	f.StringVar(&o.contentDir, "content", "", "`DIR` with your own lessons and questions, which are checked and added")
	f.BoolVar(&o.replace, "replace", false, "also replace or delete files that you have edited")
	return f
}

func (o *siteOptions) run(ctx context.Context, c *invocation) error {
	if c.flags.NArg() != 1 || c.flags.Arg(0) == "" {
		return wrongUsage(errors.New("expected one DIR"))
	}
	folder, err := o.readFolder(c.flags.Arg(0))
	if err != nil {
		return err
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
	err = changeOutputFolder(ctx, folder.dir, siteMarker, o.replace, c.stderr, func(current *outputFolder) error {
		return current.mirror(ctx, files)
	})
	if err != nil {
		return err
	}

	fmt.Fprintf(c.stdout, "Wrote %d files to %s.\n", len(files), folder.dir)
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
		return nil, wrongInput(err)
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

// readFolder returns the folder for the site. It is an error if the folder has another purpose.
func (o *siteOptions) readFolder(dir string) (*outputFolder, error) {
	if o.contentDir != "" && isWithin(o.contentDir, filepath.Clean(dir)) {
		return nil, wrongInput(fmt.Errorf("%s is inside the site's folder %s; keep your lessons elsewhere", o.contentDir, dir))
	}
	if o.contentDir != "" && isWithin(dir, o.contentDir) { // the next run would take the site's files for lessons
		return nil, wrongInput(fmt.Errorf("%s is inside the lessons' folder %s; choose a folder elsewhere", dir, o.contentDir))
	}

	folder, err := readOutputFolder(dir, siteMarker, o.replace)
	if err != nil || folder.hasMarker {
		return folder, err
	}

	entries, err := os.ReadDir(folder.dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, wrongInput(err)
	}
	for _, e := range entries {
		if name := e.Name(); !stray.Is(name) && name != "CNAME" {
			return nil, wrongInput(fmt.Errorf("%s is not empty, and parley site did not write it; choose a new folder", folder.dir))
		}
	}
	return folder, nil
}

// isWithin reports whether a file is a folder or lies below it, with symbolic links resolved. The file need not exist.
func isWithin(file, folder string) bool {
	outer, err := os.Stat(folder)
	if err == nil {
		file, err = filepath.Abs(file)
	}
	if err != nil {
		return false
	}

	for previous := ""; file != previous; previous, file = file, filepath.Dir(file) {
		if resolved, err := filepath.EvalSymlinks(file); err == nil {
			file = resolved
		}
		if info, err := os.Stat(file); err == nil && os.SameFile(info, outer) {
			return true
		}
	}
	return false
}
