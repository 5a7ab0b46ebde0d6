package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"

	"parley/consensus/registry"
	"parley/consensus/replay/rerun"
	"parley/server/links"
	"parley/server/offline"
	"parley/server/poster"
	"parley/server/site"
	"parley/web/snippet"
)

// formatPage is the -format of pages that run without a server.
const formatPage = "html"

// exportPages writes runs as pages: one to standard output, or all to a folder.
func (o *exportOptions) exportPages(ctx context.Context, c *invocation) error {
	if o.Width != 0 || o.Height != 0 {
		return wrongUsage(errors.New("a page is as large as its window: -width and -height are for pictures"))
	}
	sources, err := c.readSources(ctx, o.dir != "")
	if err != nil {
		return err
	}
	usedNames := map[string]bool{}
	for _, s := range sources {
		if err := s.checkReproducible(ctx); err != nil {
			return err
		}
		figure, err := s.offlineFigure(ctx, *o)
		if err != nil {
			return wrongInput(err)
		}
		name := cmp.Or(s.address.Scenario, fileNameOf(figure.Title), "figure")
		if o.dir == "" {
			page, err := figure.SingleFile(name + ".html")
			if err == nil {
				_, err = c.stdout.Write(page)
			}
			return err
		}
		unique := name
		for n := 2; usedNames[unique]; n++ {
			unique = name + "-" + strconv.Itoa(n)
		}
		usedNames[unique] = true
		if err := savePage(&figure, o.dir, unique); err != nil {
			return err
		}
		folder := filepath.Base(o.dir)
		embedding := snippet.Figure{
			Site: folder, Title: figure.Title, Address: folder + "/" + unique + ".html", Picture: folder + "/" + unique + ".svg",
			Attributes: []snippet.Attribute{{Name: "height", Value: fmt.Sprint(figure.Narrow.Height, figure.Wide.Height)}},
		}
		fmt.Fprintln(c.stdout, embedding.Snippet("html"))
	}
	return nil
}

// savePage writes a page, the files that it needs, and its picture into a folder.
func savePage(figure *offline.Figure, dir, name string) error {
	page, scriptName, content, err := figure.WithSharedScript()
	if err != nil {
		return err
	}
	files := map[string][]byte{scriptName: content, name + ".html": page, name + ".svg": figure.Wide.SVG}
	for _, name := range []string{"embed.js", "licenses.txt"} {
		if files[name], err = figure.ReadSiteFile(name); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// offlineFigure makes the page of a run. The error is a sentence without a full stop.
func (s *source) offlineFigure(ctx context.Context, o exportOptions) (offline.Figure, error) {
	look := s.look
	look.T, look.Until = cmp.Or(o.From, look.T), cmp.Or(o.Until, look.Until)
	look.View, look.Theme = cmp.Or(o.View, look.View), cmp.Or(o.Theme, look.Theme)
	look, err := links.ParseLook(look.Query()) // the flags may be wrong
	if err != nil {
		return offline.Figure{}, err
	}
	run, err := s.asRun()
	if err != nil {
		return offline.Figure{}, err
	}
	return links.Figure(ctx, site.Content, run, look, strings.TrimSuffix(o.siteURL, "/"), poster.LocalBudget)
}

// asRun returns the source as a links.Run. A script is run first. A recording gets the current epochs, because the page
// contains only the current engine. The caller must have called checkReproducible.
func (s *source) asRun() (links.Run, error) {
	if s.address.Scenario != "" {
		run, _ := links.Named(s.address.Scenario)
		return run, nil
	}
	config, err := registry.Config(s.recording.Script.Setup)
	if err != nil {
		return links.Run{}, err
	}
	switch current := config.Epochs(); {
	case !s.isRecorded:
		if s.recording, err = rerun.Record(s.recording.Script, config, s.endTime(), defaultEventLimit); err != nil {
			return links.Run{}, err
		}
	case s.address.Code != "" && s.recording.Epochs == current:
		return links.Read("#" + s.address.Code) // making a link takes much longer than reading it
	default:
		s.recording.Epochs = current
	}
	return links.Read(s.recording.Text())
}

const fileNameBytesMax = 60

// fileNameOf turns the title of a run into the name of a file, without an extension.
func fileNameOf(title string) string {
	words := strings.FieldsFunc(strings.ToLower(title), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	name := strings.Join(words, "-")
	return strings.ToValidUTF8(name[:min(len(name), fileNameBytesMax)], "")
}
