package archtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"parley/internal/tier"
)

func TestMakeCleanKeepsTheDataFolder(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil {
		tier.Basic.Missing(t, err)
	}
	makefile, err := filepath.Abs("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	stays := map[string]bool{
		"build/data/links/a": true, "server/site/dist/dist.go": true,
		"bin/parley": false, "build/site": false, "build/public/data/a": false, "server/site/dist/app.wasm": false,
	}
	for name := range stays {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if out, err := exec.Command("make", "-C", dir, "-f", makefile, "clean").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for name, want := range stays {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("after make clean, %s exists: %t, want %t", name, err == nil, want)
		}
	}
}
