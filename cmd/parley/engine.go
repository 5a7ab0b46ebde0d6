package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/cmd/parley/mitlab"
	"parley/cmd/parley/templates"
	"parley/cmd/parley/wasmhost"
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
)

// engineFlag is the value of -engine, which also accepts the short name of an algorithm.
type engineFlag string

func (e *engineFlag) String() string { return string(*e) }
func (e *engineFlag) Type() string   { return "string" }

func (e *engineFlag) Set(name string) error {
	*e = engineFlag(catalog.FullName(name))
	return nil
}

// isEngineFile reports whether the value of -engine names a file or a directory, and not an algorithm of Parley.
func isEngineFile(name string) bool {
	return strings.HasSuffix(name, ".wasm") || strings.ContainsAny(name, `/\`) || name == "."
}

// partFlag adds the flag -part. Without it, *part stays 0.
func partFlag(f *pflag.FlagSet, part *mitlab.Part) {
	f.Func("part", "for a 6.5840 directory, the last `PART` of the lab that it implements: A, B, C or D (default D)", func(value string) error {
		letter := strings.TrimLeft(strings.ToUpper(value), "23") // The lab has been number 2 and number 3.
		if len(letter) != 1 || letter < "A" || letter > "D" {
			return errors.New("must be A, B, C or D")
		}
		*part = mitlab.Part(letter[0])
		return nil
	})
}

// wasmFile is the WebAssembly of a user's engine. It is zero for a built-in algorithm.
type wasmFile struct {
	path    string // empty for a 6.5840 Raft, whose build leaves no file
	content []byte
}

// readEngine returns the WebAssembly of a user's engine: a file, or the build of a skeleton or a 6.5840 Raft.
func readEngine(name string, part mitlab.Part) (wasmFile, error) {
	if templates.Language(name) != "" {
		if part != 0 {
			return wasmFile{}, errPartWithoutDirectory
		}
		built, err := templates.Build(name)
		if err != nil {
			return wasmFile{}, wrongInput(err)
		}
		name = built
	}

	f, err := os.Open(name)
	if err != nil {
		return wasmFile{}, fmt.Errorf("cannot read %s: %w", name, withoutPath(err))
	}
	defer f.Close()

	if info, err := f.Stat(); err == nil && info.IsDir() {
		content, err := mitlab.Build(name, cmp.Or(part, mitlab.Snapshots))
		if err != nil {
			return wasmFile{}, wrongInput(err)
		}
		return wasmFile{content: content}, nil
	}

	if part != 0 {
		return wasmFile{}, errPartWithoutDirectory
	}

	// The extra byte lets the plugin package tell that the file is too large.
	content, err := io.ReadAll(io.LimitReader(f, plugin.FileMax+1))
	if err != nil {
		return wasmFile{}, fmt.Errorf("cannot read %s: %w", name, withoutPath(err))
	}
	return wasmFile{path: name, content: content}, nil
}

var errPartWithoutDirectory = errors.New("-part needs the directory of a 6.5840 Raft")

// loadEngine compiles a user's engine, and adds it to the catalog. It also returns its WebAssembly.
func loadEngine(name string, part mitlab.Part) (*plugin.Module, wasmFile, error) {
	file, err := readEngine(name, part)
	if err != nil {
		return nil, wasmFile{}, err
	}
	m, err := catalog.LoadModule(wasmhost.Runtime{}, file.content)
	if err != nil {
		return nil, wasmFile{}, fmt.Errorf("%s: %w", name, err)
	}
	return m, file, nil
}

// chooseEngine sets the engine of a setup. name is the value of -engine: an algorithm, a file, a directory, or "" for no
// change. For a user's engine, it returns the WebAssembly.
func chooseEngine(s *scenario.Setup, name string, part mitlab.Part) (wasmFile, error) {
	switch {
	case isEngineFile(name):
		m, file, err := loadEngine(name, part)
		if err != nil {
			return wasmFile{}, err
		}
		s.Engine, s.File = scenario.PluginEngine, m.Digest
		return file, nil
	case part != 0:
		return wasmFile{}, errPartWithoutDirectory
	case name != "" && name != s.Engine:
		s.Engine, s.File = name, 0
	}
	return wasmFile{}, nil
}

// withEngineFlag adds the flag -engine to a command that runs a link or a script. Links and scripts name a user's engine
// only by its digest, so the command needs the file.
func withEngineFlag(c *cobra.Command) *cobra.Command {
	names := c.Flags().StringArray("engine", nil, "WebAssembly `FILE` or source directory, if the run uses your own implementation")
	c.PreRunE = func(*cobra.Command, []string) error { // Not while parsing, which shell completion does too.
		var skeletons []string
		for _, name := range *names {
			if templates.Language(name) != "" {
				skeletons = append(skeletons, name)
			} else if _, _, err := loadEngine(name, 0); err != nil {
				return wrongUsage(err)
			}
		}

		if skeletons != nil {
			catalog.FindFile = finderIn(skeletons, c.ErrOrStderr())
		}
		return nil
	}
	return c
}

// finderIn returns a catalog.FindFile for the folders of skeletons. It builds them only if none has the file yet: another
// compiler would replace that file with one of another digest.
func finderIn(skeletons []string, stderr io.Writer) func(digest uint64) (plugin.Runtime, []byte) {
	var earlier []wasmFile
	for _, folder := range skeletons {
		for _, name := range templates.EarlierBuilds(folder) {
			file, _ := readEngine(name, 0) // one that cannot be read is built again
			earlier = append(earlier, file)
		}
	}

	build := sync.OnceValue(func() (files []wasmFile) {
		for _, folder := range skeletons {
			file, err := readEngine(folder, 0)
			if err != nil {
				fmt.Fprintln(stderr, err)
			}
			files = append(files, file)
		}
		return files
	})

	return func(digest uint64) (plugin.Runtime, []byte) {
		hasDigest := func(f wasmFile) bool { return consensus.FileDigest(f.content) == digest }
		files := earlier
		if !slices.ContainsFunc(files, hasDigest) {
			files = build()
		}
		if i := slices.IndexFunc(files, hasDigest); i >= 0 {
			return wasmhost.Runtime{}, files[i].content
		}
		return nil, nil
	}
}
