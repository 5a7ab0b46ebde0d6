// Package files is the namespace of a distributed file system: its folders, its files, and the names of their chunks.
// The data itself is stored elsewhere.
package files

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/internal/phrase"
)

// Bounds of the file system.
const (
	// PathMax is the largest number of bytes of a path.
	PathMax = 128
	// FilesMax and ChunksMax are the largest numbers of files and folders together, and of chunks of a file.
	FilesMax  = 4096
	ChunksMax = 16
)

// Type returns the file system as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Files) }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var (
	folderParam = consensus.ParamInfo{Name: "path", Example: "/logs", Max: PathMax, Description: "a path"}
	fileParam   = consensus.ParamInfo{Name: "path", Example: "/logs/web", Max: PathMax, Description: "a path"}
)

var info = consensus.MachineInfo{
	Name: "files", Title: "File system",
	Description: "Tracks folders, files and their chunks, like the GFS master or an HDFS NameNode. The data itself is stored elsewhere.",
	Commands: []consensus.CommandInfo{
		{
			Name: "mkdir", Params: []consensus.ParamInfo{folderParam},
			Description: "Creates a folder.", Refusals: "a path that already exists, or whose parent folder does not",
		},
		{
			Name: "create", Params: []consensus.ParamInfo{fileParam},
			Description: "Creates an empty file.", Refusals: "a path that already exists, or whose parent folder does not",
		},
		{
			Name: "append", Params: []consensus.ParamInfo{fileParam},
			Description: "Adds a chunk to a file and returns its name.",
			Refusals:    "a folder, an unknown file, a file with 16 chunks",
		},
		{
			Name: "rename", Short: "move {from} to {to}",
			Params: []consensus.ParamInfo{
				{Name: "from", Example: "/logs/web", Max: PathMax, Description: "a path"},
				{Name: "to", Example: "/logs/old", Max: PathMax, Description: "the new path"},
			},
			Description: "Moves a file, or a folder with everything in it.", Refusals: "an unknown path, a new path that already exists",
		},
		{
			Name: "delete", Params: []consensus.ParamInfo{fileParam},
			Description: "Deletes a file and its chunks, or an empty folder.",
			Refusals:    "an unknown path, a folder that is not empty",
		},
		{
			Name: "list", Params: []consensus.ParamInfo{folderParam}, ReadOnly: true,
			Description: "Lists a folder's contents, or a file's chunks.", Refusals: "an unknown path",
		},
	},
	Groups: []consensus.GroupInfo{
		{Name: "files", Description: "each file with its chunks, each folder"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"create /{name}", "append /{name}"},
	Load: []string{
		"create /{a|b|c|d}", "append /{a|b}", "rename /c /d", "delete /{c|d}", "list /", "list /{a|b}",
	},
}

// The formats of the responses.
var (
	invalidPath    = info.Responses.Declare("a path is written /folder/name")
	noPath         = info.Responses.Declare("there is no {1}")
	noFolder       = info.Responses.Declare("there is no folder {1}")
	pathExists     = info.Responses.Declare("{1} exists already")
	notEmpty       = info.Responses.Declare("{1} is not empty")
	notAFile       = info.Responses.Declare("{1} is a folder")
	fileFull       = info.Responses.Declare("{1} is full: it has {2} chunks")
	tooManyFiles   = info.Responses.Declare("there are too many files: at most {1}")
	moveIntoItself = info.Responses.Declare("a folder cannot move into itself")
	pathTooLong    = info.Responses.Declare("a path would become too long: at most {1} bytes")
)

var folderField = info.FieldValues.Declare("folder")

// Files is the namespace. The zero value is empty.
type Files struct {
	machine.ResponseBuffer
	Entries         machine.Table[*entry] // by path
	LastChunkNumber int64
}

// entry is a file or folder. Chunks is shared with clones and never changed in place.
type entry struct {
	IsFolder bool
	Chunks   []string
}

// changeOf describes a write. A rename affects at least two paths, so deleting one does not replace it.
func changeOf(c machine.Command) consensus.Change {
	if c.Name == "rename" {
		return consensus.Change{IsConfirmedBy: machine.IsOK}
	}
	return consensus.Change{IsConfirmedBy: machine.IsWord, Item: string(c.Words[0]), ReplacesIfConfirmed: c.Name == "delete"}
}

// Apply carries out one command.
func (f *Files) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return f.Reply(problem)
	}
	path := string(c.Words[0])
	if path == "/" && c.Name == "list" {
		return f.list(path)
	}
	if problem := whyInvalidPath(path); problem != "" {
		return f.Reply(problem)
	}
	rowIndex, found := f.Entries.Find(c.Words[0])
	switch {
	case c.Name == "mkdir" || c.Name == "create":
		return f.create(path, c.Name == "mkdir")
	case !found:
		return f.Reply(noPath, path)
	case c.Name == "rename":
		return f.rename(path, string(c.Words[1]))
	case c.Name == "list" && f.Entries.Rows[rowIndex].Value.IsFolder:
		return f.list(path + "/")
	case c.Name == "list":
		return f.Reply(joinNames(f.Entries.Rows[rowIndex].Value.Chunks))
	case c.Name == "append":
		return f.appendChunk(rowIndex)
	}
	return f.delete(rowIndex)
}

// delete removes the file or the empty folder in a row of Entries.
func (f *Files) delete(rowIndex int) []byte {
	path := f.Entries.Rows[rowIndex].Key
	if f.hasPathWithPrefix(path + "/") {
		return f.Reply(notEmpty, path)
	}
	f.Entries.DeleteRow(rowIndex)
	return f.Reply(machine.OK)
}

// create adds a file or folder.
func (f *Files) create(path string, isFolder bool) []byte {
	if problem := f.whyCannotCreate(path); problem != "" {
		return f.Reply(problem)
	}
	if len(f.Entries.Rows) == FilesMax {
		return f.Reply(tooManyFiles, machine.FormatNumber(FilesMax))
	}
	machine.Edit(&f.Entries, []byte(path)).IsFolder = isFolder
	return f.Reply(machine.OK)
}

// appendChunk adds a chunk to the file in a row of Entries.
func (f *Files) appendChunk(rowIndex int) []byte {
	row := f.Entries.Rows[rowIndex]
	switch {
	case row.Value.IsFolder:
		return f.Reply(notAFile, row.Key)
	case len(row.Value.Chunks) == ChunksMax:
		return f.Reply(fileFull, row.Key, machine.FormatNumber(ChunksMax))
	}
	f.LastChunkNumber++
	name := "chunk-" + machine.FormatNumber(f.LastChunkNumber)
	e := machine.Edit(&f.Entries, []byte(row.Key))
	e.Chunks = append(slices.Clip(e.Chunks), name)
	return f.Reply(name)
}

// rename moves a file, or a folder with everything in it.
func (f *Files) rename(from, to string) []byte {
	if problem := whyInvalidPath(to); problem != "" {
		return f.Reply(problem)
	}
	if strings.HasPrefix(to, from+"/") {
		return f.Reply(moveIntoItself)
	}
	if problem := f.whyCannotCreate(to); problem != "" {
		return f.Reply(problem)
	}
	first, _ := f.Entries.Find([]byte(from + "/"))
	end, _ := f.Entries.Find([]byte(from + "0")) // '0' follows '/' in ASCII, so this is the end of the folder
	f.AddWork(end - first)
	inside := append([]machine.Row[*entry](nil), f.Entries.Rows[first:end]...)
	for i := range inside {
		inside[i].Key = to + inside[i].Key[len(from):]
		if len(inside[i].Key) > PathMax {
			return f.Reply(pathTooLong, machine.FormatNumber(PathMax))
		}
	}
	f.Entries.ReplaceRows(first, end, inside) // as one block: moving single rows takes milliseconds for a large folder
	i, _ := f.Entries.Find([]byte(from))
	moved := f.Entries.Rows[i].Value
	f.Entries.DeleteRow(i)
	f.Entries.Put([]byte(to), moved)
	return f.Reply(machine.OK)
}

// list answers with the names in a folder. The prefix is its path with a final slash.
func (f *Files) list(prefix string) []byte {
	f.AddWork(len(f.Entries.Rows) / 4)
	var names []string
	for _, row := range f.Entries.Rows {
		if name, hasPrefix := strings.CutPrefix(row.Key, prefix); hasPrefix && !strings.Contains(name, "/") {
			names = append(names, name)
		}
	}
	return f.Reply(joinNames(names))
}

func joinNames(names []string) string {
	if len(names) == 0 {
		return "nothing"
	}
	return strings.Join(names, " ")
}

func (f *Files) hasPathWithPrefix(prefix string) bool {
	i, _ := f.Entries.Find([]byte(prefix))
	return i < len(f.Entries.Rows) && strings.HasPrefix(f.Entries.Rows[i].Key, prefix)
}

// whyCannotCreate returns why no file can be created at a path, or "".
func (f *Files) whyCannotCreate(path string) string {
	if f.Entries.Get([]byte(path)) != nil {
		return consensus.FillFormat(pathExists, path)
	}
	if folder, exists := f.folderOf(path); !exists {
		return consensus.FillFormat(noFolder, folder)
	}
	return ""
}

// folderOf returns the folder that contains a path, and whether it exists. The root folder is "".
func (f *Files) folderOf(path string) (folder string, exists bool) {
	folder = path[:max(strings.LastIndexByte(path, '/'), 0)]
	e := f.Entries.Get([]byte(folder))
	return folder, folder == "" || e != nil && e.IsFolder
}

// whyInvalidPath returns why a path is malformed, or "".
func whyInvalidPath(path string) string {
	if !strings.HasPrefix(path, "/") || strings.HasSuffix(path, "/") || strings.Contains(path, "//") {
		return invalidPath
	}
	return ""
}

// Check returns an error if an invariant is broken.
func (f *Files) Check() error {
	for _, row := range f.Entries.Rows {
		if _, exists := f.folderOf(row.Key); !exists || whyInvalidPath(row.Key) != "" {
			return phrase.Errorf("{1} is in no folder", row.Key)
		}
	}
	return nil
}

// Clone returns an independent copy.
func (f *Files) Clone() consensus.Machine {
	return &Files{Entries: f.Entries.Share(), LastChunkNumber: f.LastChunkNumber}
}

// Save appends the state to data.
func (f *Files) Save(data []byte) []byte { return machine.Save(data, f) }

// Load replaces the state with what Save wrote.
func (f *Files) Load(data []byte) bool { return machine.Load(data, f) }

// Inspect returns the folders and the files.
func (f *Files) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "files"}
	for _, row := range f.Entries.Rows {
		if row.Value.IsFolder {
			fields.AddText(row.Key+"/", folderField)
		} else {
			fields.AddText(row.Key, joinNames(row.Value.Chunks))
		}
	}
	return fields.Fields
}

// Summary implements consensus.Summarizer. Each line is a path.
func (f *Files) Summary(topics []string, limit int) (lines []consensus.Field) {
	for _, i := range machine.Pick(topics, limit, len(f.Entries.Rows), f.Entries.Find) {
		path, e := f.Entries.Rows[i].Key, f.Entries.Rows[i].Value
		line := consensus.Field{Value: path}
		if e.IsFolder {
			line.Value += "/"
		}
		lines = append(lines, line)
	}
	return lines
}
