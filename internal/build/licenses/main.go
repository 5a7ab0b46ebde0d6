// Command licenses writes the licenses of everything that is shipped to a file of the site:
// those of Parley, of Go and its fonts, of Rust, and of each module that is compiled into the server, the page's
// programs or the Cloudflare Worker. `parley licenses` prints the same file.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

//go:generate go run parley/internal/build/licenses

const licensesFile = "web/static/root/licenses.txt"

// licenseFileName matches the names of files that hold a license or a notice.
var licenseFileName = regexp.MustCompile(`(?i)^(LICEN[SC]E|COPYING|NOTICE)(\.txt|\.md)?$`)

// shippedPrograms are grouped by platform, because their imports depend on it.
var shippedPrograms = []struct {
	goos, goarch string
	programs     []string
}{
	{"linux", "amd64", []string{"./cmd/parley"}},
	{"windows", "amd64", []string{"./cmd/parley"}},
	{"js", "wasm", []string{"./wasm/...", "./server/cloudflare/api"}},
	{"wasip1", "wasm", []string{"./server/cloudflare/room"}},
}

func main() {
	if err := writeLicenses(); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

func writeLicenses() error {
	goEnv, err := exec.Command("go", "env", "GOMOD", "GOROOT").Output()
	if err != nil {
		return err
	}
	paths := strings.Split(string(goEnv), "\n")
	moduleRoot, goroot := filepath.Dir(paths[0]), paths[1]
	modules, err := shippedModules(moduleRoot)
	if err != nil {
		return err
	}

	components := []component{
		{"Parley", moduleRoot},
		{"Go: the runtime and the standard library", goroot},
		// Generating needs no Rust, so its notice is kept here.
		{"Rust: the standard library, in example.wasm", filepath.Join(moduleRoot, "internal/build/licenses/rust")},
	}
	for _, name := range slices.Sorted(maps.Keys(modules)) {
		components = append(components, component{name, modules[name]})
		if strings.HasPrefix(name, "golang.org/x/image ") {
			components = append(components, component{goFonts, filepath.Join(modules[name], "font/gofont/ttfs")})
		}
	}

	text, err := formatNotices(components)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(moduleRoot, licensesFile), []byte(text), 0o644)
}

// shippedModules returns the folder of each module that a shipped program imports. The keys are "path version".
func shippedModules(moduleRoot string) (map[string]string, error) {
	const format = "{{with .Module}}{{if not (or .Main .Replace)}}{{.Path}} {{.Version}}\t{{.Dir}}{{end}}{{end}}"
	modules := map[string]string{}
	for _, platform := range shippedPrograms {
		list := exec.Command("go", append([]string{"list", "-deps", "-f", format}, platform.programs...)...)
		list.Dir, list.Stderr = moduleRoot, os.Stderr
		list.Env = append(os.Environ(), "GOOS="+platform.goos, "GOARCH="+platform.goarch)
		out, err := list.Output()
		if err != nil {
			return nil, fmt.Errorf("list the modules in %q: %w", platform.programs, err)
		}
		for line := range strings.Lines(string(out)) {
			if name, dir, ok := strings.Cut(strings.TrimSpace(line), "\t"); ok {
				modules[name] = dir
			}
		}
	}
	return modules, nil
}

// component is something with a license of its own.
type component struct{ name, dir string }

// goFonts is the name of the one component whose license is in a README.
const goFonts = "The Go fonts"

// chosenLicenseByModule has the file of the license that Parley uses, for each module that offers several.
var chosenLicenseByModule = map[string]string{"github.com/golang/freetype": "licenses/ftl.txt"}

// formatNotices returns the content of licensesFile. A license that several components share appears once.
func formatNotices(components []component) (string, error) {
	var texts []string
	namesByText := map[string][]string{}
	for _, c := range components {
		text, err := c.licenseText()
		if err != nil {
			return "", err
		}
		if !utf8.ValidString(text) { // exported HTML files include it
			return "", errors.New(c.name + ": the license is not valid UTF-8")
		}
		if namesByText[text] == nil {
			texts = append(texts, text)
		}
		namesByText[text] = append(namesByText[text], c.name)
	}
	const separatorWidth = 78
	var b strings.Builder
	b.WriteString("Parley contains the following software, under these licenses.\n")
	for _, text := range texts {
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s\n", strings.Repeat("=", separatorWidth), strings.Join(namesByText[text], "\n"), text)
	}
	return b.String(), nil
}

// licenseText returns the license of a component. If it offers several, the text of the chosen one follows.
func (c component) licenseText() (string, error) {
	if c.name == goFonts {
		text, err := os.ReadFile(filepath.Join(c.dir, "README"))
		return strings.TrimSpace(string(text)), err
	}

	text, err := readLicense(c.dir)
	if err != nil {
		return "", fmt.Errorf("%s: %w", c.name, err)
	}
	modulePath, _, _ := strings.Cut(c.name, " ")
	file := chosenLicenseByModule[modulePath]
	if file == "" {
		return text, nil
	}
	chosen, err := os.ReadFile(filepath.Join(c.dir, file))
	if err != nil {
		return "", err
	}
	if !utf8.Valid(chosen) { // FreeType's is in Latin-1
		chosen = bytes.ReplaceAll(chosen, []byte{0xa9}, []byte("©"))
	}
	return text + "\n\nParley uses the first of them.\n\n" + strings.TrimSpace(string(chosen)), nil
}

// readLicense returns the license in a folder, and the notices beside it.
func readLicense(dir string) (string, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	var parts []string
	for _, f := range files {
		if !licenseFileName.MatchString(f.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return "", err
		}
		parts = append(parts, strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n")))
	}
	if len(parts) == 0 {
		return "", errors.New("there is no license in " + dir)
	}
	return strings.Join(parts, "\n\n"), nil
}
