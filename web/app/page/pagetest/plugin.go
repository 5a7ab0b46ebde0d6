package pagetest

import (
	"os"
	"strings"
	"testing"

	"parley/consensus"
)

// EngineFiles plays the part of the browser for the files of plugins.
type EngineFiles struct {
	Given map[uint64]NamedFile // what the workers have
	Kept  map[uint64]NamedFile // what the next visit has
}

type NamedFile struct {
	name    string
	Content []byte
}

func (f *EngineFiles) SendEngine(digest uint64, name string, file []byte) {
	f.Given[digest] = NamedFile{name, file}
}

func (f *EngineFiles) StoreEngine(digest uint64) { f.Kept[digest] = f.Given[digest] }

func (f *EngineFiles) FindEngine(digest uint64, done func(name string)) {
	if file, ok := f.Kept[digest]; ok {
		f.Given[digest] = file
	}
	done(f.Kept[digest].name)
}

func (f *EngineFiles) FetchExampleEngine(done func(name string, file []byte)) {
	file, _ := os.ReadFile("../../../examples/raft-rust/raft.wasm")
	done("example.wasm", file)
}

func (f *EngineFiles) IsExample(digest uint64) (is bool) {
	f.FetchExampleEngine(func(_ string, file []byte) { is = consensus.FileDigest(file) == digest })
	return is
}

// Build returns a file of the example engine. Each letter gives another digest.
func Build(letter byte) (file []byte) {
	new(EngineFiles).FetchExampleEngine(func(_ string, example []byte) { file = append(example, 0, 2, 1, letter) }) // an empty custom section
	return file
}

func (p *Visitor) Drop(name string, file []byte) {
	p.Acted(func() { p.EngineDialog.OpenFile(name, file) })
}

func Contains(t testing.TB, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: %q, want %q in it", what, got, want)
	}
}
