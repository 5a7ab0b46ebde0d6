package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"parley/server/site/sitegen"
	"parley/web/app/shell"
)

const defaultOutDir = "server/site/dist"

func main() {
	release := flag.Bool("release", false, "use the best compression, which takes minutes")
	printSizes := flag.Bool("sizes", false, "print the sizes, and fail if one is above its budget")
	outDir := flag.String("out", defaultOutDir, "folder that the site is built into")
	workDir := flag.String("work", "build", "folder for intermediate files")
	flag.Parse()
	log.SetFlags(0)
	log.SetPrefix("build/site: ")
	if flag.NArg() > 0 {
		log.Print("unexpected arguments")
		os.Exit(2)
	}
	var err error
	switch {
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
	s := stamp{file: filepath.Join(workDir, "site.stamp"), generator: generator, outDir: outDir, effort: e}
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
	src, err := collectSource(workDir)
	if err != nil {
		return nil, err
	}
	site, err := src.linkAssets()
	if err != nil {
		return nil, fmt.Errorf("link the site:\n%w", err)
	}
	log.Printf("compressing %d files", len(site))
	files, err := compressAll(site, filepath.Join(workDir, "compressed"), e)
	if err != nil {
		return nil, fmt.Errorf("compress the site: %w", err)
	}
	if err := install(outDir, files); err != nil {
		return nil, fmt.Errorf("install the site: %w", err)
	}
	return files, nil
}

// collectSource reads or generates all pages and assets of the site.
func collectSource(workDir string) (*siteSource, error) {
	// The pages are generated on one core, so the compiler runs at the same time.
	var compiler errgroup.Group
	var modules map[string][]byte
	compiler.Go(func() (err error) {
		modules, err = buildPrograms(workDir)
		return err
	})
	log.Print("generating the pages of lessons, questions and experiments")
	src, err := collectPages()
	if err := errors.Join(err, compiler.Wait()); err != nil {
		return nil, err
	}
	if err := src.addPrograms(modules); err != nil {
		return nil, err
	}
	if err := src.addScripts("web/static"); err != nil {
		return nil, fmt.Errorf("bundle the scripts:\n%w", err)
	}
	return src, nil
}

// collectPages reads the static files and generates the pages.
func collectPages() (*siteSource, error) {
	src := &siteSource{Assets: map[string][]byte{}, Pages: map[string][]byte{}}
	if err := src.addStaticFiles(os.DirFS(".")); err != nil {
		return nil, fmt.Errorf("collect the site's files: %w", err)
	}
	if err := src.addListings(os.DirFS(".")); err != nil {
		return nil, fmt.Errorf("extract the source of the engines: %w", err)
	}
	index, err := shell.Render(string(src.Pages["index.html"]))
	if err == nil {
		index, err = sitegen.AddHeader(index)
	}
	if err != nil {
		return nil, fmt.Errorf("render the page: %w", err)
	}
	src.Pages["index.html"] = []byte(index)
	if err := src.addContent(); err != nil {
		return nil, fmt.Errorf("generate the pages of the content: %w", err)
	}
	return src, nil
}

// install replaces the content of the folder out with the files, each in its smallest form. It keeps README.md.
func install(out string, files []builtFile) error {
	old, _ := filepath.Glob(filepath.Join(out, "*"))
	for _, file := range old {
		if filepath.Base(file) == "README.md" {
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
