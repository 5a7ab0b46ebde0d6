package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"golang.org/x/sync/errgroup"

	"parley/server"
	"parley/server/picture/raster"
	"parley/server/site/sitegen"
)

const (
	contentFolder = "content"
	staticFolder  = "web/static"
	defaultOutDir = "server/site/dist"
)

func main() {
	release := flag.Bool("release", false, "use the best compression, which takes minutes")
	printSizes := flag.Bool("sizes", false, "print the sizes, and fail if one is above its budget")
	outDir := flag.String("out", defaultOutDir, "folder that the site is built into")
	workDir := flag.String("work", "build", "folder for intermediate files")
	config := server.DefaultConfig()
	flag.StringVar(&config.Addr, "serve", "", "serve the site from the sources at this address, instead of building it")
	flag.StringVar(&config.DataDir, "data", "", "folder for the short links and rooms of -serve")
	flag.Parse()

	log.SetFlags(0)
	log.SetPrefix("build/site: ")
	if flag.NArg() > 0 {
		log.Print("unexpected arguments")
		os.Exit(2)
	}

	var err error
	switch {
	case config.Addr != "":
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		err = serveDraft(ctx, config, *workDir)
		stop()
	case *printSizes:
		err = checkSizes(*outDir, *workDir)
	case *release:
		err = update(*outDir, *workDir, bestForAll)
	default:
		err = update(*outDir, *workDir, bestForNone)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// update builds the site unless it is up to date.
func update(outDir, workDir string, e effort) error {
	generator, err := os.Executable()
	if err != nil {
		return err
	}
	s := stamp{
		file: filepath.Join(workDir, "site.stamp"), generator: generator, outDir: outDir, effort: e,
		fonts: raster.SystemFontFiles(),
	}
	return s.buildIfStale(func() error {
		_, err := build(outDir, workDir, e)
		return err
	})
}

// checkSizes builds the site and prints the sizes of its files. It fails if one exceeds its budget.
func checkSizes(outDir, workDir string) error {
	files, err := build(outDir, workDir, bestForBudgeted)
	if err != nil {
		return err
	}
	table, err := sizeTable(files)
	fmt.Print(table)
	return err
}

// builtFile is a file of the finished site.
type builtFile struct {
	Path    string // from the root of the site
	Content []byte
	Brotli  []byte // the content compressed; nil if that would not be smaller
}

// build makes the site and returns its files, the largest first.
func build(outDir, workDir string, e effort) ([]builtFile, error) {
	if _, err := os.Stat("go.mod"); err != nil {
		return nil, errors.New("run this in the top folder of the project, where go.mod is")
	}
	content, err := sitegen.Published(os.DirFS(contentFolder))
	if err != nil {
		return nil, err
	}
	programs, pages := newSiteSource(), newSiteSource()
	if err := inParallel(func() error { return programs.addPrograms(workDir) }, func() error { return pages.addPages(content) }); err != nil {
		return nil, err
	}
	site, err := newSiteSource().assemble(programs, pages)
	if err != nil {
		return nil, err
	}
	log.Printf("compressing %d files", len(site))
	files, err := compressAll(site, filepath.Join(workDir, "compressed"), e)
	if err != nil {
		return nil, fmt.Errorf("compress the site: %w", err)
	}
	log.Print("writing them to ", outDir)
	if err := install(outDir, files); err != nil {
		return nil, fmt.Errorf("install the site: %w", err)
	}
	return files, nil
}

// inParallel compiles and generates at the same time, because the pages are generated on one core.
func inParallel(compile, generate func() error) error {
	var compiler errgroup.Group
	compiler.Go(compile)
	return errors.Join(generate(), compiler.Wait())
}

// install replaces the content of the folder out with the files, each in its smallest form. It keeps dist.go.
func install(out string, files []builtFile) error {
	old, _ := filepath.Glob(filepath.Join(out, "*"))
	for _, file := range old {
		if filepath.Base(file) == "dist.go" {
			continue
		}
		if err := os.RemoveAll(file); err != nil {
			return err
		}
	}
	for _, f := range files {
		if f.Brotli != nil {
			f.Path, f.Content = f.Path+".br", f.Brotli
		}
		if err := writeFile(filepath.Join(out, f.Path), f.Content); err != nil {
			return err
		}
	}
	return nil
}

// writeFile writes a file, and creates its folder if needed.
func writeFile(file string, content []byte) error {
	return errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644))
}
