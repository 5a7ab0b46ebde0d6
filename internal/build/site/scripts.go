package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/stray"
	"parley/web/texts"
)

// oldestBrowsers are those that docs/README.md promises. For them, esbuild adds prefixes and flattens nested styles. It does not
// replace missing features, so features_test.go looks for those. Chrome 109 is the last release for Windows 7, and
// Safari 16 the last for the iPhone 8 and X.
var oldestBrowsers = []api.Engine{
	{Name: api.EngineChrome, Version: "109"},
	{Name: api.EngineFirefox, Version: "128"},
	{Name: api.EngineSafari, Version: "16.4"},
	{Name: api.EngineIOS, Version: "16.4"},
}

// addScripts adds the scripts and style sheets in a folder and in its subfolder "root", minified.
// Each script contains the modules that it imports. The other folders have only modules.
func (s *siteSource) addScripts(folder string) error {
	var entries []string
	for _, pattern := range []string{"*.js", "*.css", "root/*.js"} {
		files, err := stray.Glob(filepath.Join(folder, pattern))
		if err != nil {
			return err
		}
		entries = append(entries, files...)
	}

	facts, err := s.siteFacts()
	if err != nil {
		return err
	}
	outDir, err := filepath.Abs("build") // esbuild only derives the output paths from it, and writes nothing there
	if err != nil {
		return err
	}

	result := api.Build(api.BuildOptions{
		EntryPoints: entries, Outbase: folder, Outdir: outDir,
		Bundle: true, Format: api.FormatIIFE, External: []string{"../assets/*"}, Define: facts,
		MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true,
		LegalComments: api.LegalCommentsNone, Charset: api.CharsetUTF8,
		Engines: oldestBrowsers,
		Target:  api.ES2019, // even older browsers must be able to parse boot.js, which tells them that they are too old
	})
	// esbuild only warns of syntax errors in CSS.
	if mistakes := slices.Concat(result.Errors, result.Warnings); len(mistakes) > 0 {
		return errors.New(strings.Join(api.FormatMessages(mistakes, api.FormatMessagesOptions{}), ""))
	}

	for _, file := range result.OutputFiles {
		name, err := filepath.Rel(outDir, file.Path)
		if err != nil {
			return err
		}
		name = filepath.ToSlash(name)
		if page, ok := strings.CutPrefix(name, "root/"); ok {
			s.Pages[page] = file.Contents
		} else {
			s.Assets[name] = file.Contents
		}
	}
	return nil
}

// firstPicturePattern matches the names of the animated pictures of the first run.
var firstPicturePattern = regexp.MustCompile(`^first-([a-z-]+)\.svg$`)

// siteFacts returns the fields of the object "site" that scripts can read (see the package comment). The result has the
// form of esbuild's Define: it maps an expression such as site.texts to its value as JSON.
func (s *siteSource) siteFacts() (map[string]string, error) {
	languages := map[string]string{}
	for _, code := range texts.Codes() {
		languages[code] = "/assets/" + code + ".txt"
	}

	pictures := map[string]string{}
	sizes := map[string]int{}
	listings := map[string]string{}
	for name, content := range s.Assets {
		address := "/assets/" + name
		if m := firstPicturePattern.FindStringSubmatch(name); m != nil {
			pictures[m[1]] = address
		} else if file, ok := strings.CutPrefix(name, "listing-"); ok {
			listings[strings.TrimSuffix(file, ".json")] = address
		} else if filepath.Ext(name) == ".wasm" {
			sizes[name] = cmp.Or(len(content), len(s.Assets[appProgram])) // for a postponed program, a guess will do
		}
	}

	exampleDigest := scenario.FormatFileDigest(consensus.FileDigest(s.Assets[exampleEngine]))
	fields := map[string]any{
		"texts": languages, "firstPictures": pictures, "bytes": sizes, "exampleDigest": exampleDigest, "listings": listings,
	}

	facts := map[string]string{}
	for name, value := range fields {
		b, err := json.Marshal(value)
		if err != nil {
			return nil, fmt.Errorf("write site.%s for scripts: %w", name, err)
		}
		facts["site."+name] = string(b)
	}
	return facts, nil
}
