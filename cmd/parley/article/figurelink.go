package article

import (
	"context"
	"errors"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
)

// ExportMarker is the file that `parley export` keeps in its folder.
const ExportMarker = ".parley-export"

// pagePath returns the path of an address that leads to an HTML file on the same site, or "".
func pagePath(address string) string {
	if u, err := url.Parse(address); err == nil && u.Host == "" && u.Scheme == "" && isHTML(u.Path) {
		return u.Path
	}
	return ""
}

// checkFigureLink checks a link into a folder of figures: one that a figure of the page comes from, or that an export has
// marked. A file may be missing only from the page's own folder, to which a site generator may still add pages.
func (c *Checker) checkFigureLink(ctx context.Context, p *Page, link *Mention) error {
	file := pagePath(link.RawAddress)
	folder := path.Dir(file)

	_, err := os.Stat(resolveReference(p.Name, path.Join(folder, ExportMarker)))
	holdsFigures := err == nil || slices.ContainsFunc(p.Mentions, func(m Mention) bool {
		return m.isFigure() && strings.HasPrefix(pagePath(m.RawAddress), folder+"/")
	})
	if !holdsFigures {
		return nil
	}

	_, err = c.checkExportedPage(ctx, p, link, file)
	if errors.Is(err, errNotFigure) || folder == "." && errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}
