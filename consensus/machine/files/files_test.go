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
		lease chunk-1 s1 = version 1
		lease chunk-1 s1 = version 1
		lease chunk-1 s2 = s1 has the lease, with version 1
		expire chunk-1@1 = there is no such deadline: it was renewed or has ended
		expire chunk-1@2 = ok
		lease chunk-1 s2 = version 2
		lease chunk-9 s1 = there is no chunk chunk-9
		rename /logs /logs/old = a folder cannot move into itself
		rename /logs /old = ok
		list /old/web = chunk-1 chunk-2
		list /logs = there is no /logs
		rename /old/web /new/web = there is no folder /new
		delete /old = /old is not empty
		delete /old/web = ok
		lease chunk-1 s2 = there is no chunk chunk-1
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

// The version grows even when the same server gets the lease again. The name of a chunk is never used twice.
func TestEachNewLeaseHasAHigherVersion(t *testing.T) {
	machinetest.Expect(t, new(Files), `
		create /a = ok
		append /a = chunk-1
		append /a = chunk-2
		lease chunk-1 s1 = version 1
		lease chunk-2 s2 = version 1
		expire chunk-1@1 = ok
		lease chunk-1 s1 = version 2
		rename /a /b = ok
		lease chunk-2 s1 = s2 has the lease, with version 1
		delete /b = ok
		expire chunk-2@2 = there is no such deadline: it was renewed or has ended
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
append /a/b = chunk-2
lease chunk-2 s1 = version 1`)
	machinetest.ExpectFields(t, m, `
files: /a/ = folder
files: /a/b = chunk-1 chunk-2
chunks: chunk-1 = version 0
chunks: chunk-2 = version 1, primary s1
expiry: chunk-2@1 = 2000 ms`)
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
