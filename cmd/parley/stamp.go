package main

import (
	"slices"
	"strings"

	"parley/cmd/parley/article"
)

// A stamp notes which figures a source has written: the hash of the source, and then that of each figure, with spaces between
// them. It fits no other figure, so whatever a merge makes of the marker, a script can't undo a revision that was made elsewhere.
type stamp string

func newStamp(source string, pages ...article.Exported) stamp {
	for _, page := range pages {
		source += " " + hashOf([]byte(page.Address()))
	}
	return stamp(source)
}

// writerOf returns the source of the stamp if that has written a page, and otherwise "".
func (s stamp) writerOf(page article.Exported) string {
	source, figures, _ := strings.Cut(string(s), " ")
	if !strings.Contains(figures, hashOf([]byte(page.Address()))) {
		return ""
	}
	return source
}

// merge joins the stamps of two sides of a conflict. Of two sources, neither may replace the figure unasked.
func (s stamp) merge(other stamp) stamp {
	ours, theirs := strings.Split(string(s), " "), strings.Split(string(other), " ")
	if ours[0] != theirs[0] {
		return stamp(hashOf([]byte(s + other)))
	}

	for _, figure := range theirs[1:] {
		if !slices.Contains(ours, figure) {
			ours = append(ours, figure)
		}
	}
	return stamp(strings.Join(ours, " "))
}

// stampPlainSources migrates the sources of a stored marker that name no figure: each has written the page that is there now.
// It takes all at once, or a merge with another author's marker could bring one back after a revision.
func stampPlainSources(folder *outputFolder) {
	for name, noted := range folder.marker.Sources {
		if !strings.Contains(string(noted), " ") {
			page, _ := article.LoadExported(folder.path(name))
			folder.marker.Sources[name] = newStamp(string(noted), page)
		}
	}
}
