package files

import (
	"strings"
	"testing"

	"parley/consensus/machine/machinetest"
)

func TestResponses(t *testing.T) {
	machinetest.Expect(t, new(Files), `
		create /logs/web = there is no folder /logs
		mkdir /logs = ok
		create /logs/web = ok
		append /logs/web = chunk-1
		append /logs/web = chunk-2
		append /logs = /logs is a folder
		list /logs/web = chunk-1 chunk-2
		list /logs = web
		list / = logs
		rename /logs /logs/old = a folder cannot move into itself
		rename /logs /old = ok
		list /old/web = chunk-1 chunk-2
		list /logs = there is no /logs
		rename /old/web /new/web = there is no folder /new
		delete /old = /old is not empty
		delete /old/web = ok
		delete /old = ok
		list / = nothing
		mkdir /m = ok
		create /m/1 = ok
		create /m/2 = ok
		create /m-1 = ok
		create /m0 = ok
		rename /m /a = ok
		rename /a /m.1 = ok
		rename /m0 /m.1/15 = ok
		list / = m-1 m.1
		list /m.1 = 1 15 2
		create logs = a path is written /folder/name
		create /a//b = a path is written /folder/name
		mkdir / = a path is written /folder/name`)
}

// The path /ab is not inside the folder /a.
func TestNamesThatBeginAlike(t *testing.T) {
	machinetest.Expect(t, new(Files), `
		mkdir /a = ok
		mkdir /ab = ok
		create /ab/x = ok
		list /a = nothing
		rename /a /abc = ok
		list / = ab abc
		list /ab = x
		mkdir /a = ok
		rename /a /ab = /ab exists already
		delete /a = ok
		create /ab/x/y = there is no folder /ab/x`)
}

func TestChunkNamesAreNeverReused(t *testing.T) {
	machinetest.Expect(t, new(Files), `
		create /a = ok
		append /a = chunk-1
		append /a = chunk-2
		rename /a /b = ok
		delete /b = ok
		create /b = ok
		append /b = chunk-3`)
}

func TestLimits(t *testing.T) {
	m := new(Files)
	machinetest.Repeat(m, FilesMax-2, "create /file#")
	machinetest.Repeat(m, ChunksMax-1, "append /file1")
	machinetest.Expect(t, m, `
		append /file1 = chunk-16
		append /file1 = /file1 is full: it has 16 chunks
		append /file2 = chunk-17
		mkdir /a = ok
		create /a/b = ok
		create /c = there are too many files: at most 4096`)
	longest := "/" + strings.Repeat("x", PathMax-len("//b"))
	machinetest.Expect(t, m, "rename /a "+longest+"x = a path would become too long: at most 128 bytes")
	machinetest.Expect(t, m, "rename /a "+longest+" = ok")
}

func TestInspect(t *testing.T) {
	m := new(Files)
	machinetest.Expect(t, m, `
mkdir /a = ok
create /a/b = ok
append /a/b = chunk-1
append /a/b = chunk-2`)
	machinetest.ExpectFields(t, m, `
files: /a/ = folder
files: /a/b = chunk-1 chunk-2`)
}

// A plugin can pass any bytes to Load.
func TestLoadRefusesAnEmptyPath(t *testing.T) {
	var invented Files
	invented.Entries.Put(nil, new(entry))
	if new(Files).Load(invented.Save(nil)) {
		t.Error("the state was loaded")
	}
}

func TestRenameRefusesANameThatIsTakenOrHasNoFolder(t *testing.T) {
	machinetest.Expect(t, new(Files), `
		create /a = ok
		create /b = ok
		rename /a /b = /b exists already
		rename /a /logs/a = there is no folder /logs
		list / = a b`)
}
