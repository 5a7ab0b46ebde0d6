// Package topic is one partition of a Kafka topic: producers append records, and consumers read them by offset. Unlike in
// package queue, consumers track their own position, so a fetch changes nothing.
package topic

import (
	"slices"

	"parley/consensus"
	"parley/consensus/machine"
)

const (
	// RecordMax is the largest size of a record, in bytes.
	RecordMax = 256
	// RecordsMax is how many records a topic retains. Older ones are deleted, and their offsets are not reused.
	RecordsMax = 256
)

// Type returns the topic as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Topic) }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var info = consensus.MachineInfo{
	Name: "topic", Title: "Topic partition",
	Description: "Producers append records, and consumers read them by offset, as in one partition of a Kafka topic. Reading removes nothing.",
	Commands: []consensus.CommandInfo{
		{
			Name: "produce", Short: "{record}",
			Params:      []consensus.ParamInfo{{Name: "record", Kind: consensus.ParamWords, Example: "book", Max: RecordMax, Description: "a record"}},
			Description: "Appends the record and returns its offset. Offsets start at 0.",
			Refusals:    "a record that is too long",
		},
		{
			Name: "fetch", ReadOnly: true,
			Params:      []consensus.ParamInfo{{Name: "offset", Kind: consensus.ParamNumber, Example: "0", Max: 1 << 31, Description: "an offset"}},
			Description: "Returns the record at the offset.",
			Refusals:    "an offset without a record",
		},
	},
	Groups:       []consensus.GroupInfo{{Description: "each offset with its record"}},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"produce {name}-{n}"},
	Load:         []string{"produce m{n}", "produce m{n}", "fetch {0|1|2|3|5|8|13|21}"},
}

// A fetched record follows its offset, so it is never mistaken for one of these responses.
var (
	noRecord    = info.Responses.Declare("no record at offset {1}")
	notRetained = info.Responses.Declare("records before offset {1} are no longer retained")
)

// Topic is the state of the partition. The zero value is empty.
type Topic struct {
	machine.ResponseBuffer
	StartOffset uint32   // of Records[0]
	Records     []string // clones share the elements, so they are never overwritten
}

// changeOf describes a write. Nothing replaces a record: even after its retention, later offsets depend on it.
func changeOf(machine.Command) consensus.Change {
	return consensus.Change{IsConfirmedBy: machine.IsWord}
}

// Apply executes one command. It responds to "produce book" with the offset, "0", and to "fetch 0" with "0: book".
func (t *Topic) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return t.Reply(problem)
	}
	if c.Name == "produce" {
		if len(t.Records) >= RecordsMax {
			t.StartOffset, t.Records = t.StartOffset+1, t.Records[1:]
		}
		t.Records = append(t.Records, string(c.Words[0]))
		return t.Reply(t.offsetOf(len(t.Records) - 1))
	}
	i := c.Numbers[0] - int64(t.StartOffset)
	switch {
	case i < 0:
		return t.Reply(notRetained, t.offsetOf(0))
	case i >= int64(len(t.Records)):
		return t.Reply(noRecord, machine.FormatNumber(c.Numbers[0]))
	}
	return t.Reply("{1}: {2…}", t.offsetOf(int(i)), t.Records[i])
}

// offsetOf formats the offset of Records[i].
func (t *Topic) offsetOf(i int) string { return machine.FormatNumber(int64(t.StartOffset) + int64(i)) }

// Clone returns an independent copy.
func (t *Topic) Clone() consensus.Machine {
	return &Topic{StartOffset: t.StartOffset, Records: slices.Clip(t.Records)}
}

// Save appends the state to data.
func (t *Topic) Save(data []byte) []byte { return machine.Save(data, t) }

// Load replaces the state with what Save wrote.
func (t *Topic) Load(data []byte) bool { return machine.Load(data, t) }

// Inspect returns a field for each record, named after its offset.
func (t *Topic) Inspect() []consensus.Field { return t.Summary(nil, len(t.Records)) }

// Summary implements consensus.Summarizer: the newest records, with their offsets.
func (t *Topic) Summary(_ []string, limit int) (lines []consensus.Field) {
	for i := max(len(t.Records)-limit, 0); i < len(t.Records); i++ {
		lines = append(lines, consensus.Field{Name: t.offsetOf(i), Value: t.Records[i]})
	}
	return lines
}

// ClientKind implements machine.Backend.
func (*Topic) ClientKind() machine.ClientKind { return machine.Services }
