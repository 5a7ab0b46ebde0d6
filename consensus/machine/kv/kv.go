// Package kv is the key-value machine, which is the default of a cluster.
package kv

import (
	"slices"

	"parley/consensus"
	"parley/consensus/machine"
)

// Bounds of the key-value machine.
const (
	// KeyMax is the largest number of bytes of a key.
	KeyMax = 64
	// ValueMax is the largest number of bytes of a value.
	ValueMax = 256
	// KeysMax is the largest number of keys that the store holds.
	KeysMax = 4096
)

// OK is the response to a command that has changed the store.
const OK = machine.OK

// Type returns the key-value machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(KV) }, ChangeOf: machine.Changes(&info, changeOf),
		PartsMax: KeysMax, FullResponse: string(consensus.AppendFormat(nil, storeFull, machine.FormatNumber(KeysMax))),
		WithBlindDeletes: withBlindDeletes,
	}
}

func withBlindDeletes() consensus.MachineType {
	t, blind := Type(), info
	blind.Commands = slices.Clone(info.Commands)
	command := blind.Command("delete")
	command.Overwrites, command.Refusals = true, ""
	t.Info, t.New = &blind, func() consensus.Machine { return &KV{deletesBlindly: true} }
	return t
}

var (
	keyParam   = consensus.ParamInfo{Name: "key", Example: "x", Max: KeyMax, Description: "a key"}
	valueParam = consensus.ParamInfo{Name: "value", Example: "1", Max: ValueMax, Description: "a value"}
	// lookupKeyParam has no limit: a key that is too long is simply not found.
	lookupKeyParam = consensus.ParamInfo{Name: "key", Example: "x", Description: "a key"}
)

var info = consensus.MachineInfo{
	Name: "kv", Title: "Key-value store",
	Description: "Stores a value under each key. Kubernetes keeps all its state in such a store, etcd.",
	Commands: []consensus.CommandInfo{
		{
			Name: "set", Params: []consensus.ParamInfo{keyParam, valueParam}, Short: "{key}={value}", Part: "{key}",
			Description: "Stores the value under the key.", Overwrites: true,
			Refusals: "a key or value that is too long, a new key when the store is full",
		},
		{
			Name: "get", Params: []consensus.ParamInfo{lookupKeyParam}, Part: "{key}", ReadOnly: true,
			Description: "Returns the key's value.", Refusals: "an unknown key",
		},
		{
			Name: "delete", Params: []consensus.ParamInfo{lookupKeyParam}, Part: "{key}",
			Description: "Deletes the key.", Refusals: "an unknown key",
		},
		{
			Name: "cas", Short: "{key}={new} if {old}", Part: "{key}",
			Params: []consensus.ParamInfo{
				lookupKeyParam,
				{Name: "old", Example: "1", Description: "the expected value"},
				{Name: "new", Example: "2", Description: "the new value"},
			},
			Description: "Compare-and-swap: stores the new value if the key still has the old one.",
			Refusals:    "an unknown key, a key with a different value",
		},
	},
	Groups:       []consensus.GroupInfo{{Description: "each key with its value"}},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"set {name} {n}"},
	Load:         []string{"get {a|b|c|d}", "set {a|b|c|d} {n}", "set {a|b|c|d} {n}"},
	// A compare can only succeed if it guesses the value, so set has few of them.
	ContendedLoad: []string{"get a", "set a {1|2}", "cas a {1|2} {n}"},
}

// The formats of the responses. A value is one word, so it is never mistaken for one of these.
var (
	NoKey      = info.Responses.Declare("no such key")
	storeFull  = info.Responses.Declare("the store is full: it holds {1} keys")
	notSwapped = info.Responses.Declare("not swapped: the value is {1}")
)

// KV is a key-value machine. Keys and values are words: UTF-8 without spaces. The zero value is an
// empty machine.
type KV struct {
	machine.ResponseBuffer
	Pairs machine.Table[string]

	deletesBlindly bool // deleting an unknown key succeeds
}

// changeOf describes a write. A swap builds on the earlier value, so it does not make up for the loss of that.
func changeOf(c machine.Command) consensus.Change {
	return consensus.Change{IsConfirmedBy: machine.IsOK, Item: string(c.Words[0]), Replaces: c.Name != "cas"}
}

// Apply executes one command and returns its response, which is valid until the next Apply.
func (kv *KV) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return kv.Reply(problem)
	}
	key := c.Words[0]
	switch c.Name {
	case "set":
		return kv.set(key, c.Words[1])
	case "cas":
		return kv.compareAndSwap(key, c.Words[1], c.Words[2])
	}
	i, found := kv.Pairs.Find(key)
	if !found && c.Name == "delete" && kv.deletesBlindly {
		return kv.Reply(OK)
	}
	if !found {
		return kv.Reply(NoKey)
	}
	if c.Name == "get" {
		return kv.Reply(kv.Pairs.Rows[i].Value)
	}
	kv.Pairs.DeleteRow(i) // The command is delete.
	return kv.Reply(OK)
}

func (kv *KV) set(key, value []byte) []byte {
	if _, found := kv.Pairs.Find(key); !found && len(kv.Pairs.Rows) == KeysMax {
		return kv.Reply(storeFull, machine.FormatNumber(KeysMax))
	}
	kv.Pairs.Put(key, string(value))
	return kv.Reply(OK)
}

func (kv *KV) compareAndSwap(key, expected, value []byte) []byte {
	if problem := machine.WhyInvalidText(&valueParam, value); problem != "" {
		return kv.Reply(problem)
	}
	i, found := kv.Pairs.Find(key)
	if !found {
		return kv.Reply(NoKey)
	}
	if old := kv.Pairs.Rows[i].Value; old != string(expected) {
		return kv.Reply(notSwapped, old)
	}
	kv.Pairs.Put(key, string(value))
	return kv.Reply(OK)
}

// Clone returns an independent copy. The two share the contents until one of them writes.
func (kv *KV) Clone() consensus.Machine {
	return &KV{Pairs: kv.Pairs.Share(), deletesBlindly: kv.deletesBlindly}
}

// Save appends the state to data.
func (kv *KV) Save(data []byte) []byte { return machine.Save(data, kv) }

// Load replaces the state with what Save wrote.
func (kv *KV) Load(data []byte) bool {
	deletesBlindly := kv.deletesBlindly // not part of the state
	ok := machine.Load(data, kv)
	kv.deletesBlindly = deletesBlindly
	return ok
}

// Inspect returns a field for each key, ascending by key.
func (kv *KV) Inspect() []consensus.Field {
	fields := make([]consensus.Field, len(kv.Pairs.Rows))
	for i, pair := range kv.Pairs.Rows {
		fields[i] = consensus.Field{Name: pair.Key, Value: pair.Value}
	}
	return fields
}

// Summary implements consensus.Summarizer: "x = 2".
func (kv *KV) Summary(topics []string, limit int) (lines []consensus.Field) {
	for _, i := range machine.Pick(topics, limit, len(kv.Pairs.Rows), kv.Pairs.Find) {
		lines = append(lines, consensus.Field{Value: kv.Pairs.Rows[i].Key + " = " + kv.Pairs.Rows[i].Value})
	}
	return lines
}
