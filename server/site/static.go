package site

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// lessonSteps finds the number of steps in the page of a lesson.
var lessonSteps = regexp.MustCompile(`name="parley-lesson"[^>]* data-steps="(\d+)"`)

// largeAsset matches the assets that fetchAsset in web/static/shared/download.js loads and inflates: the programs, the texts
// of each language, and the pictures of the first run.
var largeAsset = regexp.MustCompile(`^assets/((app|tools)\.\w+\.wasm|\w+\.\w+\.txt|first-.*\.svg)$`)

// addSlash is for hosts that serve learn/index.html at "learn", without redirecting to "learn/". It must run before any
// relative path is resolved, and the Content-Security-Policy that follows it does not apply to it.
const addSlash = `<script>/\/(index\.html)?$/.test(location.pathname)||` +
	`history.replaceState(null,"",location.pathname+"/"+location.search+location.hash)</script>`

// Static returns the files of the site, by path, for a plain file server. They work at any path. Every address without an
// extension becomes a folder with an index.html, and large assets are compressed with gzip.
//
// siteURL is only for the addresses of preview pictures. relayURL is a server for rooms and short links. Both have no trailing
// slash, and may be "".
func (s *Site) Static(siteURL, relayURL string) map[string][]byte {
	policy := framablePolicy // a meta element cannot carry frame-ancestors
	if relayURL != "" {
		policy += "; connect-src 'self' " + relayURL + "/ ws" + strings.TrimPrefix(relayURL, "http") + "/"
	}
	const charset = `<meta charset="utf-8">`
	head := `<meta http-equiv="Content-Security-Policy" content="` + policy + `">` +
		`<meta name="referrer" content="no-referrer"><meta name="parley-relay" content="` + relayURL + `">`

	files := map[string][]byte{}
	addPage := func(name string, page []byte) {
		root := cmp.Or(strings.Repeat("../", strings.Count(name, "/")), "./")
		script := ""
		if path.Base(name) == "index.html" {
			script = addSlash
		}
		page = relocate(page, root, cmp.Or(siteURL, strings.TrimSuffix(root, "/"))+"/")
		files[name] = bytes.Replace(page, []byte(charset), []byte(charset+script+head), 1)
	}

	for name, f := range s.files {
		content := f.plain()
		address, isPage := strings.CutSuffix(name, ".html")
		isFolder := inPagesFolder(name) && !mayBeFramed(name) || strings.HasPrefix(name, "s/") || name == "embed.html"
		switch {
		case largeAsset.MatchString(name):
			var b bytes.Buffer
			w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression)
			_, _ = w.Write(content) // writing to a buffer cannot fail
			_ = w.Close()
			files[name] = b.Bytes()
		case !isPage:
			files[name] = content
		case !isFolder || path.Base(address) == "index":
			addPage(name, content)
		default:
			addPage(address+"/index.html", content)

			// Each step of a lesson has its own address, and a plain file server needs a file for each.
			if m := lessonSteps.FindSubmatch(content); m != nil {
				steps, _ := strconv.Atoi(string(m[1]))
				for step := range steps {
					addPage(address+"/"+strconv.Itoa(step+1)+"/index.html", content)
				}
			}
		}
	}
	return files
}
