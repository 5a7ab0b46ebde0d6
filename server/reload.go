package server

import (
	"context"
	"crypto/sha256"
	"fmt"
	"html"
	"io"
	"io/fs"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"parley/internal/stray"
	"parley/server/internal/respond"
	"parley/server/site"
)

// A Reloader serves a site that somebody is editing. While the author has a page open, it builds the site again when a
// file changes, and the page reloads. Call [Reloader.Update] before the first request.
type Reloader struct {
	Folders []string                                  // the files that are watched
	Build   func(context.Context) (*site.Site, error) // its pages must have passed through [AddReloadScript]
	Errors  io.Writer                                 // gets the errors of builds that a request has started

	mu      sync.Mutex
	site    *site.Site // the last that was built
	err     error      // of the last build
	digest  string     // of the folders before the last build, see DigestFolders
	version int64      // the time of the last build, so that pages also reload after a restart
}

// reloadScript loads the page again when the site's version is no longer %d. It polls, because a browser has only six
// connections for all tabs, and a request that waited for a change would occupy one for each tab.
const reloadScript = `{
    const address = new URL("version", document.currentScript.src);
    const poll = async () => {
        const version = !document.hidden && await fetch(address).then((r) => r.ok && r.text()).catch(() => "");
        version && version !== "%d" ? location.reload() : setTimeout(poll, 300);
    };
    poll();
}
`

const reloadElement = `<script src="/learn/reload.js"></script>`

// AddReloadScript makes the pages among the files reload. It leaves out embed.html, which exported figures are made of.
func AddReloadScript(files map[string][]byte) {
	for name, content := range files {
		if filepath.Ext(name) == ".html" && name != "embed.html" {
			files[name] = append(content, reloadElement...)
		}
	}
}

// Update builds the site if a file has changed, and returns the error of that build.
func (l *Reloader) Update(ctx context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	digest := DigestFolders(l.Folders...)
	if digest == l.digest {
		return nil
	}

	built, err := l.Build(ctx)
	if err == nil {
		l.site = built
	}
	l.err = err
	l.digest = digest
	l.version = time.Now().UnixNano()
	return err
}

// Site returns the last site that was built without an error.
func (l *Reloader) Site() *site.Site {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.site
}

// DigestFolders returns a text that changes when a file in the folders is changed, added or removed.
func DigestFolders(folders ...string) string {
	h := sha256.New()
	for _, folder := range folders {
		// A file that cannot be read counts as removed. Editors remove their temporary files at any moment.
		_ = fs.WalkDir(stray.Hide(os.DirFS(folder)), ".", func(file string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				if info, err := d.Info(); err == nil {
					fmt.Fprintln(h, folder, file, info.Size(), info.ModTime())
				}
			}
			return nil
		})
	}
	return string(h.Sum(nil))
}

// ServeHTTP answers requests for files. After a failed build, the author gets the error in place of each page.
func (l *Reloader) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// Only the author, on this machine, gets live reload. Otherwise students would poll, and cause builds.
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	isAuthor := from.Addr().IsLoopback() && r.Header.Get("X-Forwarded-For") == ""
	isPoll := r.URL.Path == "/learn/version"
	isPage := strings.Contains(r.Header.Get("Accept"), "text/html")
	if isAuthor && (isPoll || isPage) { // the page "not found" does not poll
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // a build may be slow
		if err := l.Update(context.WithoutCancel(r.Context())); err != nil {
			fmt.Fprintln(l.Errors, err)
		}
	}

	l.mu.Lock()
	current, err, version := l.site, l.err, l.version
	l.mu.Unlock()

	switch {
	case r.URL.Path == "/learn/reload.js":
		w.Header().Set("Content-Type", "text/javascript")
		if isAuthor {
			fmt.Fprintf(w, reloadScript, version)
		}
	case isAuthor && isPoll:
		fmt.Fprint(w, version)
	case isAuthor && isPage && err != nil:
		w.Header().Set("Content-Type", respond.HTML)
		w.WriteHeader(http.StatusInternalServerError)
		fmt.Fprintf(w, "<!doctype html><pre>%s</pre>%s", html.EscapeString(err.Error()), reloadElement)
	default:
		current.ServeHTTP(w, r)
	}
}
