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
func (o *exportOptions) exportPages(ctx context.Context, c *call) error {
	if o.Width != 0 || o.Height != 0 {
		return wrongUsage(errors.New("a page is as large as its window: -width and -height are for pictures"))
	}
	all, err := c.sources(ctx, o.dir != "")
	if err != nil {
		return err
	}
	taken := map[string]bool{}
	for _, s := range all {
		if err := s.checkUnchanged(ctx); err != nil {
			return err
		}
		figure, err := s.page(ctx, *o)
		if err != nil {
			return wrongInput(err)
		}
		name := cmp.Or(s.address.Scenario, fileName(figure.Title), "figure")
		if o.dir == "" {
			page, err := figure.Whole(name + ".html")
			if err == nil {
				_, err = c.stdout.Write(page)
			}
			return err
		}
		unique := name
		for n := 2; taken[unique]; n++ {
			unique = name + "-" + strconv.Itoa(n)
		}
		taken[unique] = true
		if err := savePage(&figure, o.dir, unique); err != nil {
			return err
		}
		folder := filepath.Base(o.dir)
		f := snippet.Figure{
			Site: folder, Title: figure.Title, Address: folder + "/" + unique + ".html", Picture: folder + "/" + unique + ".svg",
			Attributes: []snippet.Attribute{{Name: "height", Value: fmt.Sprint(figure.Narrow.Height, figure.Wide.Height)}},
		}
		fmt.Fprintln(c.stdout, f.Snippet("html"))
	}
	return nil
}

// savePage writes a page, the files that it needs, and its picture into a folder.
func savePage(p *offline.Figure, dir, name string) error {
	page, script, content, err := p.Folder()
	if err != nil {
		return err
	}
	files := map[string][]byte{script: content, name + ".html": page, name + ".svg": p.Wide.SVG}
	for _, name := range []string{"embed.js", "licenses.txt"} {
		if files[name], err = p.Site(name); err != nil {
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

// page makes the page of a run. The error is a sentence without a full stop.
func (s *source) page(ctx context.Context, o exportOptions) (offline.Figure, error) {
	look := s.look
	look.T, look.Until = cmp.Or(o.From, look.T), cmp.Or(o.Until, look.Until)
	look.View, look.Theme = cmp.Or(o.View, look.View), cmp.Or(o.Theme, look.Theme)
	look, err := links.ParseLook(look.Query()) // the flags may be wrong
	if err != nil {
		return offline.Figure{}, err
	}
	run, err := s.describe()
	if err != nil {
		return offline.Figure{}, err
	}
	return links.Figure(ctx, site.Content, run, look, strings.TrimSuffix(o.site, "/"), poster.Owner)
}

// describe returns the source as a links.Run. A script is run first. A recording gets the present epochs, because the
// page has no other engine. The caller has checked that it still gives the same run (checkUnchanged).
func (s *source) describe() (links.Run, error) {
	if s.address.Scenario != "" {
		run, _ := links.Named(s.address.Scenario)
		return run, nil
	}
	c, err := registry.Config(s.rec.Script.Setup)
	if err != nil {
		return links.Run{}, err
	}
	switch present := c.Epochs(); {
	case !s.recorded:
		if s.rec, err = rerun.Record(s.rec.Script, c, s.end(), 0); err != nil {
			return links.Run{}, err
		}
	case s.address.Code != "" && s.rec.Epochs == present:
		return links.Read("#" + s.address.Code) // making a link takes much longer than reading it
	default:
		s.rec.Epochs = present
	}
	return links.Read(s.rec.Text())
}

// fileNameMax is the largest length of a name that is made of a title, in bytes.
const fileNameMax = 60

// fileName returns a name for the file of a run that has this title.
func fileName(title string) string {
	words := strings.FieldsFunc(strings.ToLower(title), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	name := strings.Join(words, "-")
	return strings.ToValidUTF8(name[:min(len(name), fileNameMax)], "")
}
