package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/texts"
)

// addScripts adds the scripts and style sheets in a folder and in its subfolder "root", minified.
// Each script contains the modules that it imports. The other folders have only modules.
func (s *source) addScripts(folder string) error {
	var entries []string
	for _, pattern := range []string{"*.js", "*.css", "root/*.js"} {
		files, err := filepath.Glob(filepath.Join(folder, pattern))
		if err != nil {
			return err
		}
		entries = append(entries, files...)
	}
	facts, err := s.siteFacts()
	if err != nil {
		return err
	}
	out, err := filepath.Abs("build") // esbuild needs it for the names, and writes nothing
	if err != nil {
		return err
	}
	result := api.Build(api.BuildOptions{
		EntryPoints: entries, Outbase: folder, Outdir: out,
		Bundle: true, Format: api.FormatIIFE, External: []string{"/assets/*"}, Define: facts,
		MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true, LegalComments: api.LegalCommentsNone, Charset: api.CharsetUTF8,
	})
	if len(result.Errors) > 0 {
		return errors.New(strings.Join(api.FormatMessages(result.Errors, api.FormatMessagesOptions{}), ""))
	}
	for _, file := range result.OutputFiles {
		name, err := filepath.Rel(out, file.Path)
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

// firstPicture matches the names of the moving pictures of the first run.
var firstPicture = regexp.MustCompile(`^first-([a-z-]+)\.svg$`)

// siteFacts returns the object site that scripts can read (see the package comment), in the form of esbuild's Define: each
// expression with its value as JSON.
func (s *source) siteFacts() (map[string]string, error) {
	languages, pictures, sizes := map[string]string{}, map[string]string{}, map[string]int{}
	for _, code := range texts.Codes() {
		languages[code] = "/assets/" + code + ".txt"
	}
	for name, content := range s.Assets {
		address := "/assets/" + name
		if m := firstPicture.FindStringSubmatch(name); m != nil {
			pictures[m[1]] = address
		} else if filepath.Ext(name) == ".wasm" {
			sizes[name] = len(content)
		}
	}
	facts, example := map[string]string{}, scenario.FormatFile(consensus.FileDigest(s.Assets[exampleEngine]))
	for name, value := range map[string]any{"texts": languages, "firstPictures": pictures, "bytes": sizes, "exampleDigest": example} {
		b, err := json.Marshal(value)
		if err != nil {
			return nil, fmt.Errorf("write site.%s for scripts: %w", name, err)
		}
		facts["site."+name] = string(b)
	}
	return facts, nil
}
