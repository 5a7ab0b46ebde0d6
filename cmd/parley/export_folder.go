package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"parley/cmd/parley/article"
	"parley/web/render/export/snippet"
)

// exportMarker is the file in which parley export -dir and parley check -posters list the files that they wrote.
const exportMarker = ".parley-export"

// phonePosterSuffix follows a figure's name in that of its narrow poster.
const phonePosterSuffix = ".phone.svg"

// savePages writes figures to the folder of -dir, and prints the HTML for each.
func (o *exportOptions) savePages(ctx context.Context, c *invocation, figures []*namedFigure) error {
	folder, err := readOutputFolder(o.dir, exportMarker, o.replace)
	if err != nil {
		return err
	}

	files := map[string][]byte{}
	usedNames := map[string]bool{}
	for _, figure := range figures {
		figure.name = claimFileName(usedNames, figure.name)
		if err := addPageFiles(files, figure); err != nil {
			return err
		}
		if err := claimPage(folder, figure, files[figure.pageName()]); err != nil {
			return err
		}
	}

	replaced, err := folder.write(ctx, files)
	if err != nil {
		return err
	}
	for _, file := range replaced {
		fmt.Fprintln(c.stderr, "Replaced", file)
	}
	for i, figure := range figures {
		if i > 0 {
			fmt.Fprintln(c.stdout) // in Markdown, this ends a block of HTML
		}
		fmt.Fprintln(c.stdout, o.snippetOf(figure))
	}
	return nil
}

// claimPage returns an error if the folder has an unrelated figure of the same name. Otherwise it notes in the marker where
// the figure comes from. page is the figure's new page.
func claimPage(folder *outputFolder, figure *namedFigure, page []byte) error {
	name := figure.pageName()
	old, hasOld := article.LoadExported(folder.path(name)) // writing the folder reports what is wrong with the file
	next, _ := article.ReadExported(string(page))

	source := sourceID(folder.dir, figure.sourceFile)
	isFromItsPage := source == sourceID(folder.dir, folder.path(name))
	isFromItsScript := source != "" && source == folder.marker.Sources[name]
	isSame := hasOld && old.IsSameFigure(next)
	if isLesson := next.Link == ""; isLesson { // its page names it, but another folder may have a lesson of that name
		isSame = isSame && source == folder.marker.Sources[name]
	}
	if hasOld && !isSame && !isFromItsPage && !isFromItsScript && !folder.mayReplace {
		return wrongInput(fmt.Errorf(
			"%s holds another figure, so nothing was written; pass -replace to replace it, or -name NAME to keep both", folder.path(name)))
	}

	switch {
	case source != "" && !isFromItsPage:
		folder.marker.Sources[name] = source
	case !isSame: // the figure was revised elsewhere, and its script would undo that
		delete(folder.marker.Sources, name)
	}
	return nil
}

// sourceID identifies a file by its path from a folder, which stays the same when the whole site moves. It returns "" for "".
func sourceID(dir, file string) string {
	if file == "" {
		return ""
	}
	dir, _ = filepath.Abs(dir)
	file, _ = filepath.Abs(file)
	relative, _ := filepath.Rel(dir, file) // there is none to another drive
	return hashOf([]byte(filepath.ToSlash(cmp.Or(relative, file))))
}

// claimFileName adds a name to usedNames and returns it. A name that is taken gets a suffix: -2, -3 and so on.
// The comparison ignores case, as some file systems do.
func claimFileName(usedNames map[string]bool, name string) string {
	free := name
	for n := 2; usedNames[strings.ToLower(free)]; n++ {
		free = fmt.Sprint(name, "-", n)
	}
	usedNames[strings.ToLower(free)] = true
	return free
}

// snippetOf returns the text that puts a saved page into an article.
func (o *exportOptions) snippetOf(figure *namedFigure) string {
	folder := strings.TrimSuffix(cmp.Or(o.publicPath, filepath.Base(o.dir)), "/")
	stem := folder + "/" + figure.name
	embedding := snippet.Figure{
		Site: folder, Title: figure.Title, Address: stem + ".html", Picture: stem + ".svg",
		PhonePicture: stem + phonePosterSuffix,
		ID:           snippet.ExportID(figure.name),
		Attributes:   []snippet.Attribute{{Name: "height", Value: fmt.Sprint(figure.Narrow.Height, figure.Wide.Height)}},
	}
	if figure.Theme != "" { // otherwise the figure would follow the site's theme switcher
		embedding.Attributes = append(embedding.Attributes, snippet.Attribute{Name: "theme", Value: figure.Theme})
	}
	return embedding.Snippet(cmp.Or(o.snippetForm, "html"))
}

// addPageFiles adds a page, the files that it needs, and its posters to files.
func addPageFiles(files map[string][]byte, figure *namedFigure) error {
	page, scriptName, script, err := figure.WithSharedScript()
	if err != nil {
		return err
	}
	files[scriptName] = script
	files[figure.pageName()] = page
	files[figure.name+".svg"] = figure.Wide.SVG
	files[figure.name+phonePosterSuffix] = figure.Narrow.SVG

	for _, name := range []string{"embed.js", "licenses.txt"} {
		if files[name], err = figure.ReadSiteFile(name); err != nil {
			return err
		}
	}
	return nil
}
