// Package dist embeds the site that `make build` puts into this folder. The repository keeps only this file.
// The site generator must not import the package, or it would contain its own output.
package dist

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"sync"
	"syscall"

	"parley/server/site"
	"parley/server/site/firstbuild"
)

//go:embed [^.]*
var files embed.FS

// Site returns the site that was built into this binary. A program that was installed from a module has none, and builds
// it on the first call. For any other program without a site, the error is [site.ErrNotBuilt].
var Site = sync.OnceValues(func() (*site.Site, error) {
	s, err := site.New(files)
	info, hasInfo := debug.ReadBuildInfo()
	isInstalled := hasInfo && info.Main.Sum != "" // only a downloaded module has a checksum
	if !errors.Is(err, site.ErrNotBuilt) || !isInstalled {
		return s, err
	}

	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("the site needs a cache folder: %w", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	return firstbuild.Site(ctx, info.Main, filepath.Join(cache, "parley"), os.Stderr)
})

// ReadFile returns a file of that site as [site.Site.ReadFile] does.
func ReadFile(name string) ([]byte, error) {
	s, err := Site()
	if err != nil {
		return nil, err
	}
	return s.ReadFile(name)
}
