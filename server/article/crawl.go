package article

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
)

const (
	// pagesMax is the largest number of pages that are read from a site.
	pagesMax = 1000
	// redirectsMax is the number of redirects at which a request fails, as in package http.
	redirectsMax = 10
)

// IsWebFolder reports whether a name is the web address of a folder, such as https://blog.example/raft/.
func IsWebFolder(name string) bool {
	u, err := url.Parse(name)
	return err == nil && isWebAddress(name) && (u.Path == "" || strings.HasSuffix(u.Path, "/"))
}

// Crawl reads the page at an address, and follows links to all pages below that address.
func Crawl(ctx context.Context, address string) (pages []*Page, err error) {
	root, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	root = root.JoinPath("/")
	siteClient := newClientBelow(root)
	queue := []*url.URL{root}
	wasQueued := map[string]bool{root.String(): true}
	for len(queue) > 0 {
		u := queue[0]
		queue = queue[1:]
		got, err := fetch(ctx, siteClient, u.String(), pageBytesMax)
		switch status := got.status; {
		case err != nil:
			return nil, err
		case status >= http.StatusInternalServerError, status != http.StatusOK && u == root:
			return nil, fmt.Errorf("%s answers %d (%s)", u, status, http.StatusText(status))
		case status != http.StatusOK:
			continue // a broken link, or a redirect out of the folder
		case slices.ContainsFunc(pages, func(p *Page) bool { return p.Name == got.finalURL.String() }):
			continue // a redirect has led to the same page
		}
		p := Parse(got.finalURL.String(), got.body)
		pages = append(pages, p)
		for _, target := range linkedPagesBelow(root, got.finalURL, p.hrefs) {
			if wasQueued[target.String()] {
				continue
			}
			wasQueued[target.String()] = true
			if len(wasQueued) > pagesMax {
				return nil, fmt.Errorf("%s leads to more than %d pages: check them in parts", address, pagesMax)
			}
			queue = append(queue, target)
		}
	}
	return pages, nil
}

// linkedPagesBelow returns the pages below root to which the links of a page lead, without fragments and queries.
func linkedPagesBelow(root, page *url.URL, hrefs []string) (targets []*url.URL) {
	for _, link := range hrefs {
		target, err := page.Parse(link)
		if _, isRun := ParseAddress(link); err != nil || isRun || !isPageBelow(root, target) {
			continue
		}
		target.Fragment, target.RawFragment, target.RawQuery = "", "", ""
		targets = append(targets, target)
	}
	return targets
}

// newClientBelow returns a client that follows only redirects to pages below root.
func newClientBelow(root *url.URL) *http.Client {
	client := defaultClient
	client.CheckRedirect = func(r *http.Request, redirects []*http.Request) error {
		if !isPageBelow(root, r.URL) {
			return http.ErrUseLastResponse
		}
		if len(redirects) >= redirectsMax {
			return errors.New("there are too many redirects")
		}
		return nil
	}
	return &client
}

func isPageBelow(root, u *url.URL) bool {
	isSameSite := u.Scheme == root.Scheme && u.Host == root.Host
	isPage := path.Ext(u.Path) == "" || isHTML(u.Path)
	return isSameSite && isPage && strings.HasPrefix(u.Path, root.Path)
}
