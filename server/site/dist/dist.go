// Package dist embeds the site that `make build` puts into this folder. The repository keeps only this file.
// The site generator must not import the package, or it would contain its own output.
package dist

import (
	"embed"
	"sync"

	"parley/server/site"
)

//go:embed [^.]*
var files embed.FS

// Site returns the site that was built into this binary, or [site.ErrNotBuilt].
var Site = sync.OnceValues(func() (*site.Site, error) { return site.New(files) })

// ReadFile returns a file of that site as [site.Site.ReadFile] does.
func ReadFile(name string) ([]byte, error) {
	s, err := Site()
	if err != nil {
		return nil, err
	}
	return s.ReadFile(name)
}
