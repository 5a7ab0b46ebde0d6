package article

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"parley/internal/textfile"
)

// PageFile is an article in HTML, an exported page or its program. A single page has about 6 MB. Checking a page that is
// all figures takes about 45 times its size in memory.
var PageFile = textfile.Kind{Name: "a page", BytesMax: 16 << 20}

// markdownFile has a lower limit, because the syntax tree of dense Markdown takes about 300 times its size.
var markdownFile = textfile.Kind{Name: "a Markdown page", BytesMax: 2 << 20}

func kindOfPage(name string) textfile.Kind {
	if isMarkdown(name) {
		return markdownFile
	}
	return PageFile
}

// client has a timeout, because an author may have written a wrong address.
var client = http.Client{Timeout: 30 * time.Second}

func isWebAddress(name string) bool {
	return strings.HasPrefix(name, "http://") || strings.HasPrefix(name, "https://")
}

// Load reads and parses the page in a file or at a web address. After a redirect, the page is named by its final address.
// Only a page with a figure has to be Unicode text.
func Load(ctx context.Context, name string) (*Page, error) {
	content, finalName, err := read(ctx, name)
	if errors.Is(err, textfile.ErrNotText) {
		// Tags and links are ASCII in every encoding of the web, apart from the zero bytes of UTF-16.
		ascii := bytes.ToValidUTF8(bytes.ReplaceAll(content, []byte{0}, nil), []byte("\ufffd"))
		if page := Parse(finalName, ascii); !page.hasFigure() {
			return page, nil
		}
	}
	if err != nil {
		return nil, err
	}
	return Parse(finalName, content), nil
}

// read returns the content of a file or a web address, as text, and its name after any redirects. It also returns
// them with textfile.ErrNotText.
func read(ctx context.Context, name string) (content []byte, finalName string, err error) {
	if isWebAddress(name) {
		got, err := fetch(ctx, name, kindOfPage)
		if err != nil && !errors.Is(err, textfile.ErrNotText) {
			return nil, "", err
		}
		if got.status != http.StatusOK {
			return nil, "", fmt.Errorf("%s returned %d (%s)", name, got.status, http.StatusText(got.status))
		}
		return got.body, got.finalURL.String(), err
	}

	f, err := os.Open(name)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = f.Close() }()
	content, err = readText(f, textfile.SizeOf(f), name, kindOfPage(name))
	return content, name, err
}

// resolveReference returns the file name or web address that a reference in a page leads to.
func resolveReference(page, reference string) string {
	if isWebAddress(reference) {
		return reference
	}
	if !isWebAddress(page) {
		return resolveFile(filepath.Dir(page), reference)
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

// resolveFile returns the file that a reference from a folder leads to. A reference that begins with / starts at the root
// of the host. The site may be published under a sub-path that its folder knows nothing of, so leading elements of the
// reference are dropped if necessary, but not the file's own folder.
func resolveFile(dir, reference string) string {
	if rest, isAbsolute := strings.CutPrefix(reference, "/"); isAbsolute {
		elements := strings.Split(rest, "/")
		for i := range max(1, len(elements)-1) {
			if file, ok := findUpward(dir, filepath.Join(elements[i:]...)); ok {
				return file
			}
		}
	}
	return filepath.Join(dir, filepath.FromSlash(reference))
}

// findUpward looks for a relative file name in a folder, and then in the folders above it.
func findUpward(dir, name string) (file string, ok bool) {
	for root, err := filepath.Abs(dir); err == nil && root != filepath.Dir(root); root = filepath.Dir(root) {
		file = filepath.Join(root, name)
		if _, err := os.Stat(file); err == nil {
			return file, true
		}
	}
	return "", false
}

// download is the response to a GET request.
type download struct {
	body     []byte
	status   int
	finalURL *url.URL // after redirects; relative links in the body start from here
}

// fetch sends a GET request. The body of a successful response must be text. kindOf gets the address after redirects.
func fetch(ctx context.Context, address string, kindOf func(address string) textfile.Kind) (download, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return download{}, err
	}
	response, err := client.Do(request)
	if err != nil {
		return download{}, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := readText(response.Body, response.ContentLength, address, kindOf(response.Request.URL.String()))
	if response.StatusCode != http.StatusOK {
		err = nil // the status says more
	}
	return download{body, response.StatusCode, response.Request.URL}, err
}

// readText is like textfile.ReadSized. name is used in the error.
func readText(r io.Reader, size int64, name string, kind textfile.Kind) ([]byte, error) {
	text, err := textfile.ReadSized(r, size, kind)
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return []byte(text), err
}
