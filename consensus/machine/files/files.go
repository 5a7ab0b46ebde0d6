// Package files is the master of a distributed file system modelled on GFS and HDFS. It keeps the
// namespace, and says which server may order the writes to a chunk of a file. The data itself is
// on chunk servers outside of it.
package files

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/consensus/phrase"
)

// Bounds of the file system.
const (
	// PathMax and NameMax are the largest numbers of bytes of a path, and of a server's or chunk's name.
	PathMax = 128
	NameMax = 32
	// FilesMax and ChunksMax are the largest numbers of files and folders together, and of chunks of a file.
	FilesMax  = 4096
	ChunksMax = 16
	// LeaseTime is how long a lease lasts.
	LeaseTime = 2 * consensus.Second
)

// Type returns the file system as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{Info: &info, New: func() consensus.Machine { return new(Files) }}
}

var (
	folder = consensus.ParamInfo{Name: "path", Example: "/logs", Max: PathMax, Description: "a path"}
	file   = consensus.ParamInfo{Name: "path", Example: "/logs/web", Max: PathMax, Description: "a path"}
)

var info = consensus.MachineInfo{
	Name: "files", Title: "File system",
	Description: "It keeps the names of files and their chunks, as the master of GFS does. A lease says which server may order the writes to a chunk. Each new lease has a higher version.",
	Commands: []consensus.CommandInfo{
		{Name: "mkdir", Params: []consensus.ParamInfo{folder}, Short: "+{path}/", Description: "Creates a folder.", Refuses: "a path that exists, or whose folder does not"},
		{Name: "create", Params: []consensus.ParamInfo{file}, Short: "+{path}", Description: "Creates an empty file.", Refuses: "a path that exists, or whose folder does not"},
		{Name: "append", Params: []consensus.ParamInfo{file}, Short: "{path}+chunk", Description: "Adds a chunk to a file and answers its name.", Refuses: "a folder, an unknown file, a file with 16 chunks"},
		{
			Name: "rename", Short: "{from}→{to}",
			Params:      []consensus.ParamInfo{{Name: "from", Example: "/logs/web", Max: PathMax, Description: "a path"}, {Name: "to", Example: "/logs/old", Max: PathMax, Description: "the new path"}},
			Description: "Moves a file, or a folder with everything in it.", Refuses: "an unknown path, a new path that exists",
		},
		{Name: "delete", Params: []consensus.ParamInfo{file}, Short: "−{path}", Description: "Removes a file with its chunks, or an empty folder.", Refuses: "an unknown path, a folder that is not empty"},
		{Name: "list", Params: []consensus.ParamInfo{folder}, Short: "{path}?", Reads: true, Description: "Answers what is in a folder, or the chunks of a file.", Refuses: "an unknown path"},
		{
			Name: "lease", Short: "{chunk}:{server}",
			Params:      []consensus.ParamInfo{{Name: "chunk", Example: "chunk-1", Max: NameMax, Description: "a chunk"}, {Name: "server", Example: "s1", Max: NameMax, Description: "a server"}},
			Description: "Makes the server the primary of the chunk for 2 seconds and answers the version. Asking again in time renews the lease.", Refuses: "an unknown chunk, a chunk that another server has",
		},
		machine.Expire,
	},
	Groups: []consensus.GroupInfo{
		{Name: "files", Description: "each file with its chunks, each folder"},
		{Name: "chunks", Description: "the version of each chunk, and its primary"},
		{Name: "expiry", Description: "the leases, with their time to live"},
	},
	Own: []string{"create /{name}", "append /{name}"},
	Load: []string{
		"create /{a|b|c|d}", "append /{a|b}", "rename /c /d", "delete /{c|d}", "list /", "list /{a|b}",
		"lease chunk-{1|2|3|4} {client}", "lease chunk-{1|2|3|4} {client}",
	},
	Service: consensus.ServiceInfo{
		Name: "chunk server", Grant: "lease", Word: "version", What: "chunk", Who: "server",
		Description: "The chunk server is outside the cluster and has the data. The primary of a chunk writes to it when it gets the lease, and when it wakes up and believes that it is still the primary. Each write carries the version of the chunk.",
	},
}

// Files is the state of the master. The zero value is empty.
type Files struct {
	machine.Answer
	machine.Leases
	Entries   machine.Table[*entry] // by path
	Chunks    machine.Table[*chunk]
	LastChunk int64 // the number of the last chunk
}

// entry is a file or folder. Chunks is shared with clones and never changed in place.
type entry struct {
	Folder bool
	Chunks []string
}

// chunk is a piece of a file. Its primary is the server that holds the lease and orders the writes.
type chunk struct {
	Version int64
	Primary string
	Lease   uint32 // the ID of the lease's deadline; 0 if there is no primary
}

// Apply carries out one command.
func (f *Files) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return f.Say(problem)
	}
	switch c.Name {
	case "lease":
		return f.lease(c.Words[0], string(c.Words[1]))
	case "expire":
		ended, problem := f.End(c.Words[0])
		if problem != "" {
			return f.Say(problem)
		}
		state := machine.Edit(&f.Chunks, []byte(ended.Subject))
		state.Primary, state.Lease = "", 0
		return f.Say(machine.OK)
	}
	path := string(c.Words[0])
	if path == "/" && c.Name == "list" {
		return f.list(path)
	}
	if problem := whyInvalid(path); problem != "" {
		return f.Say(problem)
	}
	at, found := f.Entries.Find(c.Words[0])
	switch {
	case c.Name == "mkdir" || c.Name == "create":
		return f.create(path, c.Name == "mkdir")
	case !found:
		return f.Say("there is no ", path)
	case c.Name == "rename":
		return f.rename(path, string(c.Words[1]))
	case c.Name == "list" && f.Entries.Rows[at].Value.Folder:
		return f.list(path + "/")
	case c.Name == "list":
		return f.Say(joinNames(f.Entries.Rows[at].Value.Chunks))
	case c.Name == "append":
		return f.appendChunk(at)
	}
	return f.delete(at)
}

// delete removes the file or the empty folder in a row of Entries.
func (f *Files) delete(at int) []byte {
	path := f.Entries.Rows[at].Key
	if f.hasPrefix(path + "/") {
		return f.Say(path, " is not empty")
	}
	for _, name := range f.Entries.Rows[at].Value.Chunks {
		i, _ := f.Chunks.Find([]byte(name))
		f.Stop(f.Chunks.Rows[i].Value.Lease)
		f.Chunks.Delete(i)
	}
	f.Entries.Delete(at)
	return f.Say(machine.OK)
}

// create adds a file or folder.
func (f *Files) create(path string, folder bool) []byte {
	if problem := f.whyCannotCreate(path); problem != "" {
		return f.Say(problem)
	}
	if len(f.Entries.Rows) == FilesMax {
		return f.Say("there are too many files: at most ", machine.Number(FilesMax))
	}
	machine.Edit(&f.Entries, []byte(path)).Folder = folder
	return f.Say(machine.OK)
}

// appendChunk adds a chunk to the file in a row of Entries.
func (f *Files) appendChunk(at int) []byte {
	row := f.Entries.Rows[at]
	switch {
	case row.Value.Folder:
		return f.Say(row.Key, " is a folder")
	case len(row.Value.Chunks) == ChunksMax:
		return f.Say(row.Key, " is full: it has ", machine.Number(ChunksMax), " chunks")
	}
	f.LastChunk++
	name := "chunk-" + machine.Number(f.LastChunk)
	machine.Edit(&f.Chunks, []byte(name))
	e := machine.Edit(&f.Entries, []byte(row.Key))
	e.Chunks = append(slices.Clip(e.Chunks), name)
	return f.Say(name)
}

// rename moves a file, or a folder with everything in it.
func (f *Files) rename(from, to string) []byte {
	if problem := whyInvalid(to); problem != "" {
		return f.Say(problem)
	}
	if strings.HasPrefix(to, from+"/") {
		return f.Say("a folder cannot move into itself")
	}
	if problem := f.whyCannotCreate(to); problem != "" {
		return f.Say(problem)
	}
	first, _ := f.Entries.Find([]byte(from + "/"))
	end, _ := f.Entries.Find([]byte(from + "0")) // the character after the slash
	inside := append([]machine.Row[*entry](nil), f.Entries.Rows[first:end]...)
	for i := range inside {
		if inside[i].Key = to + inside[i].Key[len(from):]; len(inside[i].Key) > PathMax {
			return f.Say("a path would become too long: at most ", machine.Number(PathMax), " bytes")
		}
	}
	f.Entries.Move(first, end, inside) // row by row, a large folder would take milliseconds
	i, _ := f.Entries.Find([]byte(from))
	moved := f.Entries.Rows[i].Value
	f.Entries.Delete(i)
	f.Entries.Put([]byte(to), moved)
	return f.Say(machine.OK)
}

// lease makes a server the primary of a chunk. A new primary gets a new version, so a chunk server can detect writes of
// the old one.
func (f *Files) lease(name []byte, server string) []byte {
	state := f.Chunks.Get(name)
	switch {
	case state == nil:
		return f.Say("there is no chunk ", string(name))
	case state.Lease != 0 && state.Primary != server:
		return f.Say(state.Primary, " has the lease, with version ", machine.Number(state.Version))
	}
	state = machine.Edit(&f.Chunks, name)
	if state.Lease == 0 {
		state.Version++
	}
	f.Stop(state.Lease)
	state.Primary, state.Lease = server, f.Start(string(name), LeaseTime)
	return f.Say("version ", machine.Number(state.Version))
}

// list answers the names right below a prefix.
func (f *Files) list(prefix string) []byte {
	var names []string
	for _, row := range f.Entries.Rows {
		if name, below := strings.CutPrefix(row.Key, prefix); below && !strings.Contains(name, "/") {
			names = append(names, name)
		}
	}
	return f.Say(joinNames(names))
}

func joinNames(names []string) string {
	if len(names) == 0 {
		return "nothing"
	}
	return strings.Join(names, " ")
}

// hasPrefix reports whether the path of any entry begins with prefix.
func (f *Files) hasPrefix(prefix string) bool {
	i, _ := f.Entries.Find([]byte(prefix))
	return i < len(f.Entries.Rows) && strings.HasPrefix(f.Entries.Rows[i].Key, prefix)
}

// whyCannotCreate says why no file can be created at a path, or returns "".
func (f *Files) whyCannotCreate(path string) string {
	if f.Entries.Get([]byte(path)) != nil {
		return path + " exists already"
	}
	if folder, exists := f.folderOf(path); !exists {
		return "there is no folder " + folder
	}
	return ""
}

// folderOf returns the folder that contains a path, and whether it exists. The root folder is "".
func (f *Files) folderOf(path string) (folder string, exists bool) {
	folder = path[:max(strings.LastIndexByte(path, '/'), 0)]
	e := f.Entries.Get([]byte(folder))
	return folder, folder == "" || e != nil && e.Folder
}

// whyInvalid says why a path is malformed, or returns "".
func whyInvalid(path string) string {
	if !strings.HasPrefix(path, "/") || strings.HasSuffix(path, "/") || strings.Contains(path, "//") {
		return "a path is written /folder/name"
	}
	return ""
}

// Check returns an error if an invariant is broken.
func (f *Files) Check() error {
	chunks, leases := 0, 0
	for _, row := range f.Entries.Rows {
		if _, exists := f.folderOf(row.Key); !exists || whyInvalid(row.Key) != "" {
			return phrase.Errorf("{1} is in no folder", row.Key)
		}
		for _, name := range row.Value.Chunks {
			chunks++
			if row.Value.Folder || f.Chunks.Get([]byte(name)) == nil {
				return phrase.Errorf("{1} lacks a chunk", row.Key)
			}
		}
	}
	for _, row := range f.Chunks.Rows {
		state := row.Value
		if state.Lease == 0 {
			continue
		}
		leases++
		if !f.Has(state.Lease, row.Key) || state.Version == 0 {
			return phrase.Errorf("{1} has a lease without an end", row.Key)
		}
	}
	if chunks != len(f.Chunks.Rows) || leases != len(f.Live) {
		return errors.New("there are chunks without a file, or deadlines without a lease")
	}
	return nil
}

// Clone returns an independent copy.
func (f *Files) Clone() consensus.Machine {
	return &Files{Leases: f.Leases.Share(), Entries: f.Entries.Share(), Chunks: f.Chunks.Share(), LastChunk: f.LastChunk}
}

// Save appends the state to data.
func (f *Files) Save(data []byte) []byte { return machine.Save(data, f) }

// Load replaces the state with what Save wrote.
func (f *Files) Load(data []byte) bool { return machine.Load(data, f) }

// Inspect returns the files, the chunks and the leases.
func (f *Files) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "files"}
	for _, row := range f.Entries.Rows {
		if row.Value.Folder {
			fields.AddText(row.Key+"/", "folder")
		} else {
			fields.AddText(row.Key, joinNames(row.Value.Chunks))
		}
	}
	fields.Group = "chunks"
	for _, row := range f.Chunks.Rows {
		text := "version " + machine.Number(row.Value.Version)
		if row.Value.Lease != 0 {
			text += ", primary " + row.Value.Primary
		}
		fields.AddText(row.Key, text)
	}
	return f.AppendFields("expiry", fields.Fields)
}
