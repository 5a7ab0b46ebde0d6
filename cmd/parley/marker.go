package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"strings"
)

// marker is the JSON file in which a command lists what it wrote to an [outputFolder]. It is published with the folder, so
// it reveals nothing about the author's computer.
type marker struct {
	Version int `json:"version"`
	// Files has the hash of each file. While a file is being replaced it has two, so an interruption leaves it recognizable.
	// It has none if the marker was of version 1.
	Files map[string][]string `json:"files"`
	// Sources has, for the page of a figure, which source has written what; see [stamp]. A source is the hash of the path
	// from the folder to a script or a lesson. For a lesson that comes with Parley, it is the hash of its address.
	Sources map[string]stamp `json:"sources,omitempty"`

	wasRepaired bool // the file had a merge conflict, or what is left of one
}

const markerVersion = 2

func newMarker() marker {
	return marker{Version: markerVersion, Files: map[string][]string{}, Sources: map[string]stamp{}}
}

// parseMarker reads a marker, and repairs it if a merge has broken it.
func parseMarker(content []byte) (marker, error) {
	if json.Valid(content) {
		return decodeMarker(content)
	}
	return repairMarker(content)
}

// decodeMarker reads the JSON of a marker. Version 1 is an array with the names of the files.
func decodeMarker(content []byte) (marker, error) {
	m := newMarker()
	var names []string
	if json.Unmarshal(content, &names) == nil {
		for _, name := range names {
			m.Files[name] = nil
		}
	} else if err := json.Unmarshal(content, &m); err != nil {
		return m, err
	}

	if m.Version != markerVersion {
		return m, errors.New("a newer version of Parley wrote it")
	}
	if m.Files == nil || m.Sources == nil {
		return m, errors.New("it lists no files")
	}
	for name := range m.Files {
		if !fs.ValidPath(name) {
			return m, errors.New("it names a file outside its folder")
		}
	}
	return m, nil
}

// loneSources puts each source alone on a line. Git merges two changes only if another line lies between them.
var loneSources = strings.NewReplacer(`": "`, "\":\n\t\t\t\"", "\",\n", "\"\n\t\t,\n")

func (m *marker) encode() []byte {
	content, _ := json.MarshalIndent(m, "", "\t") // strings can always be encoded
	return []byte(loneSources.Replace(string(content)) + "\n")
}

// hashOf returns the hash that a marker keeps of a file. It ignores line ends, which Git may change in a checkout.
func hashOf(content []byte) string {
	sum := sha256.Sum256(bytes.ReplaceAll(content, []byte("\r\n"), []byte("\n")))
	return hex.EncodeToString(sum[:12])
}
