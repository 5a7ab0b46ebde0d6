// Command licenses writes the licences of everything that is shipped to a file of the site:
// those of Parley, of Go, and of each module that is compiled into the server, the page's
// programs or the Cloudflare Worker. `parley licenses` prints the same file.
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

//go:generate go run parley/server/tools/licenses

const licensesFile = "web/static/root/licenses.txt"

// licenseName matches the names of files that hold a licence or a notice.
var licenseName = regexp.MustCompile(`(?i)^(LICEN[SC]E|COPYING|NOTICE)(\.txt|\.md)?$`)

// shipped are the programs, with the platform that decides what they import.
var shipped = []struct {
	goos, goarch string
	programs     []string
}{
	{"linux", "amd64", []string{"./server"}},
	{"js", "wasm", []string{"./wasm/...", "./server/worker/api"}},
	{"wasip1", "wasm", []string{"./server/worker/room"}},
}

func main() {
	if err := write(); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

// write writes licensesFile.
func write() error {
	mod, err := exec.Command("go", "env", "GOMOD", "GOROOT").Output()
	if err != nil {
		return err
	}
	paths := strings.Split(string(mod), "\n")
	top, goroot := filepath.Dir(paths[0]), paths[1]
	modules, err := shippedModules(top)
	if err != nil {
		return err
	}
	modules["lean-qr 2.7.4"] = filepath.Join(top, "web", "lean-qr")
	components := []component{{"Parley", top}, {"Go: the runtime and the standard library", goroot}}
	for _, name := range slices.Sorted(maps.Keys(modules)) {
		components = append(components, component{name, modules[name]})
	}
	text, err := notices(components)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(top, licensesFile), []byte(text), 0o644)
}

// shippedModules returns the folder of each module that a shipped program imports. The keys are "path version".
func shippedModules(top string) (map[string]string, error) {
	const format = "{{with .Module}}{{if not (or .Main .Replace)}}{{.Path}} {{.Version}}\t{{.Dir}}{{end}}{{end}}"
	modules := map[string]string{}
	for _, s := range shipped {
		list := exec.Command("go", append([]string{"list", "-deps", "-f", format}, s.programs...)...)
		list.Dir, list.Stderr = top, os.Stderr
		list.Env = append(os.Environ(), "GOOS="+s.goos, "GOARCH="+s.goarch)
		out, err := list.Output()
		if err != nil {
			return nil, fmt.Errorf("list the modules in %q: %w", s.programs, err)
		}
		for line := range strings.Lines(string(out)) {
			if name, dir, ok := strings.Cut(strings.TrimSpace(line), "\t"); ok {
				modules[name] = dir
			}
		}
	}
	return modules, nil
}

// component is something with a licence of its own.
type component struct{ name, dir string }

// chosenLicenses are the files of the licence that Parley uses, for modules that offer several.
var chosenLicenses = map[string]string{"github.com/golang/freetype": "licenses/ftl.txt"}

// notices returns the licences of the components. Components with the same text share it.
func notices(components []component) (string, error) {
	var texts []string
	names := map[string][]string{}
	for _, c := range components {
		text, err := licenseOf(c.dir)
		if err != nil {
			return "", fmt.Errorf("%s: %w", c.name, err)
		}
		name, _, _ := strings.Cut(c.name, " ")
		if file := chosenLicenses[name]; file != "" {
			own, err := os.ReadFile(filepath.Join(c.dir, file))
			if err != nil {
				return "", err
			}
			text += "\n\nParley uses the first of them.\n\n" + strings.TrimSpace(string(own))
		}
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], c.name)
	}
	var b strings.Builder
	b.WriteString("Parley contains the following software, under these licences.\n")
	for _, text := range texts {
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s\n", strings.Repeat("=", 78), strings.Join(names[text], "\n"), text)
	}
	return b.String(), nil
}

// licenseOf returns the licence in a folder, and the notices beside it.
func licenseOf(dir string) (string, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	var parts []string
	for _, f := range files {
		if !licenseName.MatchString(f.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return "", err
		}
		parts = append(parts, strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n")))
	}
	if len(parts) == 0 {
		return "", errors.New("there is no licence in " + dir)
	}
	return strings.Join(parts, "\n\n"), nil
}
