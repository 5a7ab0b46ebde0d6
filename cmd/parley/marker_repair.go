package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"regexp"
	"slices"
)

var (
	// gitConflict matches a conflict, with or without the base of the merge. Its groups are the two sides.
	gitConflict = regexp.MustCompile(`(?ms)^<{7}(?: [^\n]*|\r)?\n(.*?)(?:^\|{7}\s.*?)?^={7}\r?\n(.*?)^>{7}(?: [^\n]*|\r)?$`)

	// markerEntry matches a name, the bracket that only an entry of Files has, and the hashes.
	markerEntry       = regexp.MustCompile(`("(?:[^"\\\n]|\\.)*")\s*:\s*(\[?)((?:\s*"[0-9a-f]{24}(?: [0-9a-f]{24})*"\s*,?)+)`)
	markerValue       = regexp.MustCompile(`[0-9a-f]{24}(?: [0-9a-f]{24})*`)
	markerVersionLine = regexp.MustCompile(`"version"\s*:\s*\d+`)
)

// repairMarker reads a marker that is not valid JSON. Of a merge conflict, it keeps the entries of both sides.
func repairMarker(content []byte) (marker, error) {
	ours, ourErr := salvageMarker(gitConflict.ReplaceAll(content, []byte("$1")))
	theirs, theirErr := salvageMarker(gitConflict.ReplaceAll(content, []byte("$2")))
	if err := cmp.Or(ourErr, theirErr); err != nil {
		return ours, err
	}

	for name, hashes := range theirs.Files {
		ours.addHashes(name, hashes)
	}
	for name, source := range theirs.Sources {
		ours.addSource(name, source)
	}
	ours.wasRepaired = true
	return ours, nil
}

// salvageMarker reads one side of a conflict. If commas or brackets are wrong, as they are after an editor's "accept both
// changes", it picks out the entries.
func salvageMarker(content []byte) (marker, error) {
	if json.Valid(content) {
		return decodeMarker(content)
	}
	version := markerVersionLine.Find(content)
	if version == nil {
		return marker{}, errors.New("it is not a list of Parley's files")
	}
	m, err := decodeMarker([]byte("{" + string(version) + "}"))
	if err != nil {
		return m, err
	}

	for _, entry := range markerEntry.FindAllSubmatch(content, -1) {
		var name string
		if json.Unmarshal(entry[1], &name) != nil || !fs.ValidPath(name) {
			continue
		}
		values := markerValue.FindAllString(string(entry[3]), -1)
		if isFile := len(entry[2]) > 0; isFile {
			m.addHashes(name, values)
		} else {
			m.addSource(name, stamp(values[0]))
		}
	}
	return m, nil
}

func (m *marker) addHashes(name string, hashes []string) {
	m.Files[name] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.Files[name], hashes))))
}

func (m *marker) addSource(name string, noted stamp) {
	if other, ok := m.Sources[name]; ok {
		noted = other.merge(noted)
	}
	m.Sources[name] = noted
}
