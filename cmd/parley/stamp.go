package main

import (
	"slices"
	"strings"

	"parley/cmd/parley/article"
)

// A stamp notes which figure a source has written last: the hash of the source, a space, and the hash of the figure. It fits no
// other figure, so whatever a merge makes of the marker, a script can't undo a revision that was made elsewhere.
// During an export and after a conflict, it has two figures, because the page may hold either.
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

// settleStamps leaves one figure in each stamp: the one in the folder if the stamp has it, and otherwise the last. A stamp
// with an earlier figure would let the script undo an author's return to it.
//
// Stored markers have stamps with no figure or with several. All are settled at once, so that authors who share a folder make
// the same changes, and no merge brings an unsettled stamp back.
func (f *outputFolder) settleStamps() {
	for name, noted := range f.marker.Sources {
		fields := strings.Split(string(noted), " ")
		source, figures := fields[0], fields[1:]
		if len(figures) == 1 {
			continue
		}

		page, _ := article.LoadExported(f.path(name))
		if len(figures) == 0 || noted.writerOf(page) != "" {
			f.marker.Sources[name] = newStamp(source, page)
		} else {
			f.marker.Sources[name] = stamp(source + " " + figures[len(figures)-1])
		}
	}
}
