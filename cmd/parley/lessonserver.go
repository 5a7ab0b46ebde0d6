package main

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"parley/content"
	"parley/server"
	"parley/server/site"
	"parley/server/site/sitegen"
)

// withLessons returns the handler of the site's files. If the flag -content is set, it also serves those lessons and
// questions, and follows their changes.
func (o *serveOptions) withLessons(ctx context.Context, pages *site.Site, stdout io.Writer) (http.Handler, error) {
	if o.contentDir == "" {
		return pages.At(o.SiteURL), nil
	}
	reloader := &server.Reloader{
		Folders: []string{o.contentDir}, Errors: stdout,
		Build: func(ctx context.Context) (*site.Site, error) { return o.addLessons(ctx, pages, stdout) },
	}
	return reloader, reloader.Update(ctx)
}

// addLessons returns the site with the pages of -content, and prints their mistakes.
func (o *serveOptions) addLessons(ctx context.Context, pages *site.Site, stdout io.Writer) (*site.Site, error) {
	folder, err := readLessons(o.contentDir)
	if err != nil {
		return nil, err
	}
	all, err := sitegen.Published(content.Files)
	if err != nil {
		return nil, err
	}
	if replaced := all.Add(folder); replaced != nil {
		fmt.Fprintf(stdout, "Replacing %s of the same name.\n", formatCount(len(replaced), "built-in page", "built-in pages"))
	}
	checkLessons(ctx, folder, stdout, nil)
	files, err := all.Build(ctx, string(pages.File("index.html")))
	if err != nil {
		return nil, err
	}
	server.AddReloadScript(files)
	return pages.WithFiles(files).At(o.SiteURL), nil
}
