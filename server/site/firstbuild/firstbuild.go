// Package firstbuild builds the site of a program that `go install` or `go run` made from a module. The site is a product
// of the build, so such a program has none embedded. It is built once for each version, from that version's sources.
package firstbuild

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"parley/server/site"
)

// generator is the package that builds the site.
const generator = "./internal/build/site"

// A build has two folders: work-N for intermediate files, and work-N.site for the site. Its last step creates the empty
// file work-N.site.complete. It renames no folder, because virus scanners on Windows make that fail.
const workPrefix, siteSuffix, completeSuffix = "work-", ".site", ".complete"

// Site returns the site of a module, and builds it below cacheDir unless it is there. It reports its progress to out. An
// error says what to do.
func Site(ctx context.Context, module debug.Module, cacheDir string, out io.Writer) (*site.Site, error) {
	// The hash tells forks apart, which may have the same tags.
	home := filepath.Join(cacheDir, fmt.Sprintf("%s-%.4x", module.Version, sha256.Sum256([]byte(module.Sum))))
	b := &builder{module: module, home: home, out: out}
	if s, err := b.readSite(); !errors.Is(err, site.ErrNotBuilt) {
		return s, err
	}

	if _, err := exec.LookPath("go"); err != nil {
		return nil, errors.New("this program has to build its site once, and finds no go command; " +
			"put Go (https://go.dev/dl/) on the PATH, or use the binary of a release, which includes the site")
	}
	lock, err := b.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer lock.Close()

	if s, err := b.readSite(); !errors.Is(err, site.ErrNotBuilt) { // another process has built it meanwhile
		return s, err
	}
	if err := b.build(ctx); ctx.Err() != nil {
		return nil, errors.New("interrupted; the next start builds the site again")
	} else if err != nil {
		return nil, err
	}
	return b.readSite()
}

// builder builds the site of one version.
type builder struct {
	module   debug.Module
	home     string   // the version's folder in the cache
	settings []string // GOFLAGS and GOTOOLCHAIN, as environment variables
	out      io.Writer
}

func (b *builder) readSite() (*site.Site, error) {
	markers, _ := fs.Glob(os.DirFS(b.home), workPrefix+"*"+completeSuffix) // the pattern is valid
	if len(markers) == 0 {
		return nil, site.ErrNotBuilt
	}

	s, err := site.New(os.DirFS(filepath.Join(b.home, strings.TrimSuffix(markers[0], completeSuffix))))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, site.ErrNotBuilt
	}
	return s, err
}

// lock waits until no other process builds this version. The system releases the lock of a process that is killed.
func (b *builder) lock(ctx context.Context) (*flock.Flock, error) {
	lock := flock.New(filepath.Join(b.home, "lock"))
	isLocked := false
	err := os.MkdirAll(b.home, 0o755)
	if err == nil {
		isLocked, err = lock.TryLock()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot build the site in the cache folder: %w; make that folder writable, or use the binary of a release", err)
	}

	if !isLocked {
		fmt.Fprintln(b.out, "Waiting for another parley, which is building the site.")
		_, err = lock.TryLockContext(ctx, 200*time.Millisecond)
	}
	return lock, err
}

// build builds the site in a folder of its own, and marks it as complete.
func (b *builder) build(ctx context.Context) error {
	fmt.Fprintf(b.out, "Building the site of Parley %s in %s.\nThis happens only once, and takes up to about five minutes.\n",
		b.module.Version, b.home)
	start := time.Now()

	// Each build has a new folder, because the children of a killed one may still be writing to theirs.
	entries, _ := os.ReadDir(b.home)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), workPrefix) {
			_ = os.RemoveAll(filepath.Join(b.home, e.Name()))
		}
	}
	work, err := os.MkdirTemp(b.home, workPrefix)
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)

	// Otherwise the go command would use, and change, a module around the cache folder.
	if err := os.WriteFile(filepath.Join(work, "go.mod"), []byte("module work\n"), 0o644); err != nil {
		return err
	}
	if err := b.readSettings(ctx, work); err != nil {
		return fmt.Errorf("cannot read the settings of Go: %w; check that `go env` works", err)
	}

	source, err := b.download(ctx, work)
	if err != nil {
		return fmt.Errorf("cannot get the sources of the site: %w; %s", err, networkAdvice)
	}

	// With go run, an interruption would not reach the generator. Windows needs the extension, and others ignore it.
	program, built := filepath.Join(work, "generator.exe"), work+siteSuffix
	fmt.Fprintln(b.out, "Compiling the site generator")
	err = b.command(ctx, source, "go", "build", "-buildvcs=false", "-o", program, generator).Run()
	if err == nil {
		err = b.command(ctx, source, program, "-out", built, "-work", work).Run()
	}
	if err != nil {
		return fmt.Errorf("cannot build the site: %w; if a download has failed, %s", err, networkAdvice)
	}

	if err := os.WriteFile(built+completeSuffix, nil, 0o644); err != nil {
		return err
	}
	fmt.Fprintf(b.out, "Built the site in %v.\n", time.Since(start).Round(time.Second))
	return nil
}

const networkAdvice = "check your network and GOPROXY and try again, or use the binary of a release, which includes the site"

// download returns the folder of the module's sources in Go's module cache, which is read-only.
func (b *builder) download(ctx context.Context, work string) (string, error) {
	var reply bytes.Buffer
	cmd := b.command(ctx, work, "go", "mod", "download", "-json", b.module.Path+"@"+b.module.Version)
	cmd.Stdout = &reply
	runErr := cmd.Run()

	var source struct{ Dir, Sum, Error string }
	err := json.Unmarshal(reply.Bytes(), &source)
	switch {
	case source.Error != "":
		return "", errors.New(source.Error)
	case runErr != nil || err != nil:
		return "", errors.Join(runErr, err)
	case source.Sum != b.module.Sum:
		return "", fmt.Errorf("%s@%s has changed since this program was installed", b.module.Path, b.module.Version)
	}
	return source.Dir, nil
}

// command returns a command that ignores the user's workspace, vendoring and cross-compilation. Their other flags stay, so
// that it reuses the packages which go install has compiled.
func (b *builder) command(ctx context.Context, dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "GO111MODULE=on", "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	cmd.Env = append(cmd.Env, b.settings...)
	cmd.Stdout, cmd.Stderr = b.out, b.out
	cmd.WaitDelay = time.Second // after an interruption, its own children may keep its output open
	return cmd
}
