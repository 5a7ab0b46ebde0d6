// Package chunk is one chunk of a GFS file: clients append records, and read the latest ones.
package chunk

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
)

const (
	// RecordMax is the largest size of a record, in bytes.
	RecordMax = 48
	// TailMax is how many records a read returns.
	TailMax = 16
)

// Type returns the chunk as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Chunk) }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var info = consensus.MachineInfo{
	Name: "chunk", Title: "File chunk",
	Description: "Clients append records to one chunk of a file, as in GFS. The system chooses each record's offset.",
	Commands: []consensus.CommandInfo{
		{
			Name: "append", Short: "{record}",
			Params:      []consensus.ParamInfo{{Name: "record", Example: "x", Max: RecordMax, Description: "a record"}},
			Description: "Appends the record and returns its offset. Offsets start at 0.",
			Refusals:    "a record that is too long",
		},
		{Name: "read", ReadOnly: true, Description: "Returns the last 16 records, including duplicates but not gaps."},
	},
	Groups:       []consensus.GroupInfo{{Description: "each offset with its record"}},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"append {name}-{n}"},
	Load:         []string{"append r{n}", "append r{n}", "read"},
}

const offsetPrefix = "offset "

var (
	appended  = info.Responses.Declare(offsetPrefix + "{1}")
	noRecords = info.Responses.Declare("no records")
)

// Chunk is what readers can see of a chunk. The zero value is empty.
type Chunk struct {
	machine.ResponseBuffer
	End  uint32   // the offset of the next record
	Tail []Record // clones share the elements, so they are never overwritten
}

// Record is one word at an offset. Offsets count records, not bytes.
type Record struct {
	Offset uint32
	Text   string
}

// changeOf describes a write. Nothing replaces a record.
func changeOf(machine.Command) consensus.Change {
	return consensus.Change{IsConfirmedBy: machine.HasFormat(appended)}
}

// Apply executes one command. It responds to "append x" with "offset 0", and to "read" with the records: "x y x".
func (c *Chunk) Apply(command []byte) []byte {
	var parsed machine.Command
	if problem := parsed.Parse(&info, command); problem != "" {
		return c.Reply(problem)
	}
	if parsed.Name == "append" {
		r := Record{c.End, string(parsed.Words[0])}
		c.Tail = append(c.last(TailMax-1), r)
		c.End++
		return c.Reply(appended, machine.FormatNumber(int64(r.Offset)))
	}
	if len(c.Tail) == 0 {
		return c.Reply(noRecords)
	}
	var texts []string
	for _, r := range c.Tail {
		texts = append(texts, r.Text)
	}
	return c.Reply(strings.Join(texts, " "))
}

func (c *Chunk) last(count int) []Record { return c.Tail[max(len(c.Tail)-count, 0):] }

// PadTo leaves a gap, so that the next record gets the given offset.
func (c *Chunk) PadTo(offset uint32) { c.End = offset }

// Clone returns an independent copy.
func (c *Chunk) Clone() consensus.Machine { return &Chunk{End: c.End, Tail: slices.Clip(c.Tail)} }

// Save appends the state to data.
func (c *Chunk) Save(data []byte) []byte { return machine.Save(data, c) }

// Load replaces the state with what Save wrote.
func (c *Chunk) Load(data []byte) bool { return machine.Load(data, c) }

// Inspect returns a field for each record that a read would return, named after its offset.
func (c *Chunk) Inspect() []consensus.Field { return c.Summary(nil, TailMax) }

// Summary implements consensus.Summarizer: the newest records, with their offsets.
func (c *Chunk) Summary(_ []string, limit int) (lines []consensus.Field) {
	for _, r := range c.last(limit) {
		lines = append(lines, consensus.Field{Name: machine.FormatNumber(int64(r.Offset)), Value: r.Text})
	}
	return lines
}

// Syntax interprets commands and responses for a checker.
type Syntax struct{}

// Command returns the record of an append, or "" for a read. ok is false for anything else.
func (Syntax) Command(text string) (record string, ok bool) {
	var parsed machine.Command
	problem := parsed.Parse(&info, []byte(text))
	return string(parsed.Words[0]), problem == ""
}

// Offset returns the offset in the response to an append, and whether there is one.
func (Syntax) Offset(response string) (uint32, bool) {
	offset, err := strconv.ParseUint(strings.TrimPrefix(response, offsetPrefix), 10, 32)
	return uint32(offset), err == nil
}

// Records returns the records in the response to a read.
func (Syntax) Records(response string) []string {
	if response == noRecords {
		return nil
	}
	return strings.Split(response, " ")
}
