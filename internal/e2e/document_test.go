package e2e

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/tier"
)

// TestExtendedDocument runs the tests of packages that need a real document: the renderer.
func TestExtendedDocument(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	for _, pkg := range []string{"web/internal/dom"} {
		program := filepath.Join(Top(), "build", "e2e", filepath.Base(pkg)+".wasm")
		build := exec.Command("go", "test", "-c", "-o", program, "./"+pkg)
		build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("compile the tests of %s: %v\n%s", pkg, err, out)
		}
		goroot, err := exec.Command("go", "env", "GOROOT").Output()
		if err != nil {
			t.Fatal(err)
		}
		files := map[string]string{
			"/wasm_exec.js": filepath.Join(strings.TrimSpace(string(goroot)), "lib", "wasm", "wasm_exec.js"),
			"/dom.js":       filepath.Join(Top(), "web", "internal", "dom", "dom.js"),
			"/test.wasm":    program,
		}
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if file := files[r.URL.Path]; file != "" {
				http.ServeFile(w, r, file)
				return
			}
			_, _ = w.Write([]byte(`<!doctype html><link rel="icon" href="data:,"><body><script src="/wasm_exec.js"></script><script src="/dom.js"></script>`))
		}))
		defer s.Close()
		p := New(t, &Server{URL: s.URL})
		p.Go("/")
		// The program writes its output to the console, a line each.
		said := Eval[struct {
			Code   int
			Output string
		}](p, `(async () => {
			const go = new Go(), output = [], log = console.log;
			let code = -1;
			go.argv = ["test", "-test.v"];
			go.exit = (status) => { code = status; };
			console.log = (line) => output.push(line);
			const {instance} = await WebAssembly.instantiateStreaming(fetch("/test.wasm"), go.importObject);
			await go.run(instance);
			console.log = log;
			return {Code: code, Output: output.join("\n")};
		})()`)
		if said.Code != 0 || !strings.Contains(said.Output, "\nPASS") {
			t.Errorf("the tests of %s ended with status %d:\n%s", pkg, said.Code, said.Output)
		}
	}
}
