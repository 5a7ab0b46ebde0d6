// Package offline makes pages of figures that need no server. A page holds the figure of the site
// (embed.html) with its scripts and WebAssembly programs, the run, and a picture. It can be opened from a disk,
// and any static file server can serve it. It loads nothing from anywhere else.
//
// Figures in one folder can share the programs, see [Figure.WithSharedScript].
package offline

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"parley/internal/markup"
)

// ReadFileFunc returns the content of a file of the site.
type ReadFileFunc func(name string) ([]byte, error)

// Figure holds the parts of a page that shows one run in an iframe.
type Figure struct {
	ReadSiteFile ReadFileFunc
	Page         []byte // embed.html, with its slots filled
	Title        string
	Theme        string // light or dark, or "" if the figure follows the article
	Placeholder  []byte // the SVG that the page shows while its programs start
	HomeURL      string // the address of a site with the playground, for the link to it; "" for no link

	Narrow, Wide Picture // shown until the reader starts the figure: Narrow on phones, Wide on larger screens

	OwnFiles map[string][]byte // files that only this figure fetches, such as a lesson or previews, by their paths on the site
}

// Picture is a picture of a whole figure.
type Picture struct {
	SVG    []byte
	Height int // in pixels
}

//go:embed serve.js
var serveScript []byte

// These patterns find references to assets, and the elements of embed.html that are replaced. Escaped text has no
// double quotes, so only assetReference could match it.
var (
	assetReference   = regexp.MustCompile(`/assets/[A-Za-z0-9][A-Za-z0-9_./-]*[A-Za-z0-9]`)
	styleSheet       = regexp.MustCompile(`<link rel="stylesheet" href="\.?(/assets/[^"]+)">`)
	scriptTag        = regexp.MustCompile(`<script src="\.?(/assets/[^"]+)"></script>`)
	iconLink         = regexp.MustCompile(`(<link rel="icon" href=")\.?(/assets/[^"]+)"`)
	placeholderImage = regexp.MustCompile(`(id="still" src=")[^"]*"`)
	openLink         = regexp.MustCompile(`<a id="open" `)
)

// unusedAsset matches the assets that a figure never loads: the engines' source,
// the tools and their workers, the workers that only speed
// up the page, live rooms, the pictures of the first run, and the example of a plugin.
var unusedAsset = regexp.MustCompile(
	`^/assets/(?:tools|files|draft|rehearse|canvas|room|first-[a-z-]+|listing-[^.]+)\.|^/assets/example\.[0-9a-f]+\.wasm`)

// securityPolicy is the Content-Security-Policy of a page. It forbids all connections, so the page cannot depend on one
// by mistake. %s is replaced by further sources of scripts.
const securityPolicy = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob: data: %s; " +
	"worker-src blob:; style-src 'unsafe-inline' blob:; img-src data:"

// A single file has its programs just before lastElement, which shows that the file is whole. The rest of the page is there
// long before they are, so startEarly lets its scripts begin.
const (
	lastElement = "<noscript"
	startEarly  = `<script>document.dispatchEvent(new Event("DOMContentLoaded"))</script>` + "\n"
)

// SingleFile returns the page as one file. The file begins with a comment that holds the HTML to paste into an article.
// That HTML refers to the file as fileName.
func (f *Figure) SingleFile(fileName string) ([]byte, error) {
	programs, err := Programs(f.ReadSiteFile)
	if err != nil {
		return nil, err
	}
	before, after, err := f.SplitAtPrograms(fileName)
	return slices.Concat(before, programs, after), err
}

// SplitAtPrograms returns the parts of [Figure.SingleFile] before and after [Programs].
func (f *Figure) SplitAtPrograms(fileName string) (before, after []byte, err error) {
	licenses, err := f.ReadSiteFile("licenses.txt")
	if err != nil {
		return nil, nil, err
	}
	head, rest, err := f.splitAtScripts("")
	body, ending, _ := strings.CutLast(rest, lastElement)
	advice := "<!-- To show this figure in an article, put this file next to the article and paste the next line into it.\n" +
		f.embedHTML(fileName) + "\n-->\n"
	notice := "<!--\n" + strings.ReplaceAll(string(licenses), "-->", "-- >") + "-->\n"
	return []byte(head + advice + body + startEarly + "<script>"), []byte("</script>\n" + lastElement + ending + notice), err
}

// WithSharedScript returns the page, and the name and content of a script that has to be in the same folder. All pages
// share that script, and show their previews while it loads.
func (f *Figure) WithSharedScript() (page []byte, name string, shared []byte, err error) {
	if shared, err = Programs(f.ReadSiteFile); err != nil {
		return nil, "", nil, err
	}
	name = SharedScriptName(shared)
	head, rest, err := f.splitAtScripts("'self' file:")
	return []byte(head + `<script async src="` + name + `"></script>` + "\n" + rest), name, shared, err
}

// SharedScriptName returns the name that [Figure.WithSharedScript] gives a script. It holds a hash of the script, which
// stays the same if Git converts the line endings to CRLF.
func SharedScriptName(script []byte) string {
	sum := sha256.Sum256(bytes.ReplaceAll(script, []byte("\r\n"), []byte("\n")))
	return "parley." + hex.EncodeToString(sum[:6]) + ".js"
}

// sharedScriptPattern matches the names that SharedScriptName returns.
var sharedScriptPattern = regexp.MustCompile(`^parley\.[0-9a-f]{12}\.js$`)

// IsSharedScript reports whether the src of a script element names the script of [Figure.WithSharedScript].
func IsSharedScript(src string) bool { return sharedScriptPattern.MatchString(src) }

// IsSecurityPolicy reports whether a Content-Security-Policy is that of a figure's page. The policy comes before the
// scripts, so it identifies even a page that is cut short.
func IsSecurityPolicy(policy string) bool {
	start, _, _ := strings.Cut(securityPolicy, " %s")
	return strings.HasPrefix(policy, start)
}

// Programs returns one script that embeds all files that the page would load from the site, such as its WebAssembly
// programs. The script takes several megabytes, and is the same for all figures.
func Programs(readSiteFile ReadFileFunc) ([]byte, error) {
	// Only a page without a run is searched for assets, because a title may look like the address of one.
	emptyPage, err := readSiteFile("embed.html")
	if err != nil {
		return nil, fmt.Errorf("read a site file: %w", err)
	}
	f := Figure{ReadSiteFile: readSiteFile, Page: emptyPage}
	page, err := f.inlineAssets()
	if err != nil {
		return nil, err
	}

	files := map[string]siteFile{}
	todo := assetReference.FindAllString(page, -1)
	for len(todo) > 0 {
		name := todo[0]
		todo = todo[1:]
		if _, known := files[name]; known || unusedAsset.MatchString(name) {
			continue
		}
		file, err := f.readAsset(name)
		if err != nil {
			return nil, fmt.Errorf("read a site file: %w", err)
		}
		files[name] = file
		todo = append(todo, assetReference.FindAllString(string(file.script), -1)...)
	}

	// The script is one statement, so none of it runs if it is cut short. serve.js notices that.
	return encodeFiles("self.parleyPrograms = ", files, ""), nil
}

// readAsset reads the file at an address of the site, such as /assets/app.js, in the form in which a page embeds it.
func (f *Figure) readAsset(address string) (siteFile, error) {
	name := strings.TrimPrefix(address, "/")
	if path.Ext(name) == ".js" {
		script, err := f.ReadSiteFile(name)
		return siteFile{script: script}, err
	}
	if gzipped, err := f.ReadSiteFile(name + ".gz"); err == nil { // the site has most files compressed
		return siteFile{gzipped: gzipped}, nil
	}
	content, err := f.ReadSiteFile(name)
	if err != nil {
		return siteFile{}, err
	}
	return siteFile{gzipped: compress(content)}, nil
}

// siteFile is a file that is embedded in a page. One field is set: scripts stay text, and other files are compressed.
type siteFile struct{ script, gzipped []byte }

// compress returns content compressed with gzip.
func compress(content []byte) []byte {
	var gzipped bytes.Buffer
	w := gzip.NewWriter(&gzipped)
	_, _ = w.Write(content) // writing to a buffer cannot fail
	_ = w.Close()
	return gzipped.Bytes()
}

// encodeFiles returns the files as a JavaScript object, between the texts before and after. Each < in the files is
// escaped, so none can end the script. Compressed files are in Base64. They do not pass through package json, which
// would keep buffers of their size.
func encodeFiles(before string, files map[string]siteFile, after string) []byte {
	size := len(before) + len(after)
	for name, f := range files {
		size += len(name) + 2*len(f.script) + base64.StdEncoding.EncodedLen(len(f.gzipped)) + len(`"":"",`)
	}
	b := append(make([]byte, 0, size), before+"{"...)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b = append(b, `"`+name+`":`...) // the names of assets and lessons need no escapes
		if f := files[name]; f.gzipped != nil {
			b = append(base64.StdEncoding.AppendEncode(append(b, '"'), f.gzipped), '"')
		} else {
			quoted, _ := json.Marshal(string(f.script)) // a string can always be written
			b = append(b, quoted...)
		}
		b = append(b, ',')
	}
	return append(bytes.TrimSuffix(b, []byte(",")), "}\n"+after...)
}

// inlineAssets returns the figure's page with its styles, scripts and pictures in it.
func (f *Figure) inlineAssets() (string, error) {
	var firstErr error
	read := func(name string) []byte {
		b, err := f.ReadSiteFile(name[1:])
		if err != nil && firstErr == nil {
			firstErr = fmt.Errorf("read a site file: %w", err)
		}
		return b
	}
	dataURL := func(svg []byte) string { return "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg) }
	page := strings.Replace(string(f.Page), `<base href="/">`, "", 1) // splitAtScripts adds its own
	for _, r := range []struct {
		pattern *regexp.Regexp
		replace func(match []string) string
	}{
		{iconLink, func(m []string) string { return m[1] + dataURL(read(m[2])) + `"` }},
		{placeholderImage, func(m []string) string { return m[1] + dataURL(f.Placeholder) + `"` }},
		{styleSheet, func(m []string) string { return "<style>\n" + string(read(m[1])) + "</style>" }},
		{scriptTag, func(m []string) string { return "<script>" + escapeScript(read(m[1])) + "</script>" }},
	} {
		page = r.pattern.ReplaceAllStringFunc(page, func(s string) string { return r.replace(r.pattern.FindStringSubmatch(s)) })
	}
	return page, firstErr
}

// splitAtScripts returns the page before and after the place for its first scripts. It adds scriptSources to securityPolicy.
func (f *Figure) splitAtScripts(scriptSources string) (head, rest string, err error) {
	page, err := f.inlineAssets()
	if err != nil {
		return "", "", err
	}
	base := ""
	if f.HomeURL != "" { // the base element follows the scripts, because their addresses are relative
		base = `<base href="` + markup.Escape(f.HomeURL) + `/">` + "\n"
	} else {
		page = openLink.ReplaceAllString(page, `<a id="open" hidden `)
	}
	const charset = `<meta charset="utf-8">`
	before, after, ok := strings.Cut(page, charset)
	if !ok {
		return "", "", fmt.Errorf("the site's embed page has no %s", charset)
	}
	policy := fmt.Sprintf(securityPolicy, scriptSources)
	head = before + charset + "\n" + `<meta http-equiv="Content-Security-Policy" content="` + policy + `">` + "\n"

	files := map[string]siteFile{}
	for name, content := range f.OwnFiles {
		files[name] = siteFile{gzipped: compress(content)}
	}
	ownScript := encodeFiles("<script>self.parleyFiles = ", files, "</script>\n<script>"+escapeScript(serveScript)+"</script>")
	return head, base + string(ownScript) + after, nil
}

// escapeScript returns a script in a form that is safe inside a script element.
func escapeScript(script []byte) string {
	return strings.NewReplacer("</script", `<\/script`, "<!--", `<\!--`).Replace(string(script))
}
