package article

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
)

const (
	// pagesMax is the largest number of pages that are read from a site.
	pagesMax = 1000
	// redirectsMax is the number of redirects at which a request fails, as in package http.
	redirectsMax = 10
)

// IsFolder reports whether a name is the address of all pages below it: https://blog.example/raft/.
func IsFolder(name string) bool {
	u, err := url.Parse(name)
	return err == nil && isWeb(name) && (u.Path == "" || strings.HasSuffix(u.Path, "/"))
}

// Crawl reads the page at an address, and all pages below it to which their links lead.
func Crawl(ctx context.Context, address string) (all []*Page, err error) {
	top, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	top = top.JoinPath("/")
	isBelow := func(u *url.URL) bool {
		return u.Scheme == top.Scheme && u.Host == top.Host && strings.HasPrefix(u.Path, top.Path) && (path.Ext(u.Path) == "" || isHTML(u.Path))
	}
	siteClient := client // a copy that follows only redirects below the address
	siteClient.CheckRedirect = func(r *http.Request, redirects []*http.Request) error {
		if !isBelow(r.URL) {
			return http.ErrUseLastResponse
		}
		if len(redirects) >= redirectsMax {
			return errors.New("there are too many redirects")
		}
		return nil
	}
	todo, seen := []*url.URL{top}, map[string]bool{top.String(): true}
	for len(todo) > 0 {
		u := todo[0]
		todo = todo[1:]
		content, status, err := fetch(ctx, &siteClient, u.String(), pageMax)
		switch {
		case err != nil:
			return nil, err
		case status >= 500 || status != http.StatusOK && u == top:
			return nil, fmt.Errorf("%s answers %d (%s)", u, status, http.StatusText(status))
		case status != http.StatusOK:
			continue // a link that leads nowhere, or out of the site
		}
		p := Parse(u.String(), content)
		all = append(all, p)
		for _, link := range p.links {
			to, err := u.Parse(link)
			if _, isRun := ParseAddress(link); err != nil || isRun || !isBelow(to) {
				continue
			}
			to.Fragment, to.RawFragment, to.RawQuery = "", "", ""
			if seen[to.String()] {
				continue
			}
			if seen[to.String()] = true; len(seen) > pagesMax {
				return nil, fmt.Errorf("%s leads to more than %d pages: check them in parts", address, pagesMax)
			}
			todo = append(todo, to)
		}
	}
	return all, nil
}
