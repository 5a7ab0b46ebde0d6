package e2e

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/sourcetree"
	"parley/internal/tier"
)

// installedModule is an address that no server has. Its suffix tells the go command to use Git without asking one.
const installedModule = "example.invalid/you/playground.git"

// shell runs a command in a folder, with more variables in its environment, and returns its output.
func shell(t *testing.T, dir string, environment []string, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), environment...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// copySources copies the project's files into a new folder.
func copySources(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	files, err := sourcetree.Files(Top())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		content, err := os.ReadFile(filepath.Join(Top(), name))
		target := filepath.Join(dir, name)
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(target), 0o755), os.WriteFile(target, content, 0o755)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestExtendedGoInstall publishes the project as CONTRIBUTING.md says, and installs it as the README does.
func TestExtendedGoInstall(t *testing.T) {
	tier.Extended.Require(t)
	repository := copySources(t)
	if goMod, _ := os.ReadFile(filepath.Join(repository, "go.mod")); !strings.HasPrefix(string(goMod), "module parley\n") {
		// The repository is published already, so only its address changes.
		shell(t, repository, nil, `OLD=$(go list -m); export OLD; grep -rlF "$OLD" . | xargs perl -pi -e 's{\Q$ENV{OLD}\E}{`+installedModule+`}g'`)
	}
	git := []string{
		"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_COUNT=3", "GIT_CONFIG_KEY_0=user.name", "GIT_CONFIG_VALUE_0=test",
		"GIT_CONFIG_KEY_1=user.email", "GIT_CONFIG_VALUE_1=test@example.invalid",
		"GIT_CONFIG_KEY_2=url.file://" + repository + ".insteadOf", "GIT_CONFIG_VALUE_2=https://" + strings.TrimSuffix(installedModule, ".git"),
	}
	shell(t, repository, git, `git init -q; git add -A; git commit -qm before
		if grep -qx 'module parley' go.mod; then .ci/rename-module `+installedModule+`; git commit -qam renamed; fi
		git tag v0.1.0
		for readme in README.md README.zh.md; do grep -qx '    go run `+installedModule+`/cmd/parley@latest serve' $readme; done`)

	// The libraries come from this machine's module cache, and nothing is added to it. Go's build cache is shared.
	home := t.TempDir()
	environment := append(git,
		"GOPROXY=file://"+shell(t, Top(), nil, "go env GOMODCACHE")+"/cache/download", "GOPRIVATE="+installedModule, "GOSUMDB=off",
		"GOCACHE="+shell(t, Top(), nil, "go env GOCACHE"), "GOMODCACHE="+filepath.Join(home, "modules"), "GOBIN="+home,
		"PATH="+shell(t, Top(), nil, "go env GOROOT")+"/bin:"+os.Getenv("PATH"), "HOME="+home, "XDG_CACHE_HOME="+filepath.Join(home, "cache"))
	t.Cleanup(func() { shell(t, home, environment, "go clean -modcache") }) // it is read-only
	shell(t, home, environment, "go install "+installedModule+"/cmd/parley@latest")

	if said := shell(t, home, environment, "./parley licenses 2>&1 >/dev/null"); said != "" {
		t.Errorf("a command that needs no site said %q", said)
	}
	if said := shell(t, home, environment, "./parley export raft-minority -o figure.html 2>&1"); !strings.Contains(said, "Built the site in") {
		t.Errorf("the first command that needs the site said %q", said)
	}

	// This start has no Go, so it cannot build anything.
	s := serveWith(t, filepath.Join(home, "parley"), append(environment, "PATH="), t.TempDir())
	p := New(t, s)
	p.Go("/")
	p.elect()
}
