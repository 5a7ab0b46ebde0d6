package article

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// pageMax is the largest size of a page, in bytes. A page that parley export has made has up to 5 MB.
const pageMax = 16 << 20

// client fetches pages. It has a timeout, because an author may have written a wrong address.
var client = http.Client{Timeout: 30 * time.Second}

// isWeb reports whether a name is a web address, and not the name of a file.
func isWeb(name string) bool {
	return strings.HasPrefix(name, "http://") || strings.HasPrefix(name, "https://")
}

// Load returns the page in a file or at a web address.
func Load(ctx context.Context, name string) ([]byte, error) {
	if isWeb(name) {
		b, status, err := fetch(ctx, &client, name, pageMax)
		if err == nil && status != http.StatusOK {
			err = fmt.Errorf("%s answers %d (%s)", name, status, http.StatusText(status))
		}
		return b, err
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return readAtMost(f, name, pageMax)
}

// resolveName returns the name of the file or address that a reference in a page leads to.
func resolveName(page, reference string) string {
	if !isWeb(page) {
		return filepath.Join(filepath.Dir(page), filepath.FromSlash(reference))
	}
	u, err := url.Parse(page)
	if err == nil {
		u, err = u.Parse(reference)
	}
	if err != nil {
		return reference
	}
	return u.String()
}

// fetch returns the body and the status of a site's answer. The body may have at most limit bytes.
func fetch(ctx context.Context, client *http.Client, address string, limit int64) (b []byte, status int, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, 0, err
	}
	response, err := client.Do(r)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = response.Body.Close() }()
	b, err = readAtMost(response.Body, address, limit)
	return b, response.StatusCode, err
}

// readAtMost reads everything. It returns an error if there are more than limit bytes.
func readAtMost(from io.Reader, name string, limit int64) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(from, limit+1))
	if err == nil && int64(len(b)) > limit {
		err = fmt.Errorf("%s has more than %d bytes", name, limit)
	}
	return b, err
}
