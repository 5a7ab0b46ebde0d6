package journal

import (
	"encoding/json"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// field describes one field of an event's line, and converts it in both directions.
type field struct {
	name, description string
	write             func(e *trace.Event) any                     // returns nil to leave the field out
	read              func(e *trace.Event, v json.RawMessage) bool // false for a wrong value; nil: the reader skips it
}

// readerOf returns a field.read that decodes a value of type T and gives it to set.
func readerOf[T any](set func(e *trace.Event, v T) bool) func(*trace.Event, json.RawMessage) bool {
	return func(e *trace.Event, raw json.RawMessage) bool {
		var v T
		return json.Unmarshal(raw, &v) == nil && set(e, v)
	}
}

// accessor reads and writes one number in an event.
type accessor struct {
	get func(e *trace.Event) int64
	set func(e *trace.Event, v int64)
}

// trySet sets the number, and reports whether the event could hold it without loss.
func (a accessor) trySet(e *trace.Event, v int64) bool {
	a.set(e, v)
	return a.get(e) == v
}

// accessorOf returns the accessor for a member of trace.Event.
func accessorOf[T ~uint8 | ~uint16 | ~uint32 | ~int64](addressIn func(*trace.Event) *T) accessor {
	return accessor{
		func(e *trace.Event) int64 { return int64(*addressIn(e)) },
		func(e *trace.Event, v int64) { *addressIn(e) = T(v) },
	}
}

// The accessors, named after the members of trace.Event.
var (
	inT     = accessorOf(func(e *trace.Event) *consensus.Time { return &e.T })
	inTerm  = accessorOf(func(e *trace.Event) *consensus.Term { return &e.Term })
	inID    = accessorOf(func(e *trace.Event) *uint32 { return &e.ID })
	inA     = accessorOf(func(e *trace.Event) *uint32 { return &e.A })
	inB     = accessorOf(func(e *trace.Event) *uint32 { return &e.B })
	inC     = accessorOf(func(e *trace.Event) *uint32 { return &e.C })
	inD     = accessorOf(func(e *trace.Event) *uint32 { return &e.D })
	inNode  = accessorOf(func(e *trace.Event) *consensus.NodeID { return &e.Node })
	inPeer  = accessorOf(func(e *trace.Event) *consensus.NodeID { return &e.Peer })
	inSub   = accessorOf(func(e *trace.Event) *uint8 { return &e.Sub })
	inRule  = accessorOf(func(e *trace.Event) *consensus.RuleNumber { return &e.Rule })
	inDrift = accessor{func(e *trace.Event) int64 { return int64(int32(e.C)) }, inC.set}
)

// wide returns the accessor for a 64-bit number that is stored as two halves.
func wide(lo, hi accessor) accessor {
	return accessor{
		func(e *trace.Event) int64 { return lo.get(e) | hi.get(e)<<32 },
		func(e *trace.Event, v int64) { lo.set(e, v); hi.set(e, v>>32) },
	}
}

// inFlags returns the accessor for a number that is stored in adjacent flags of a message.
func inFlags(mask consensus.MessageFlags) accessor {
	lowestBit := mask & -mask
	return accessor{
		func(e *trace.Event) int64 { return int64(e.Flags & mask / lowestBit) },
		func(e *trace.Event, v int64) { e.Flags |= consensus.MessageFlags(v) * lowestBit & mask },
	}
}

// subIs returns the accessor for one of several flags that share Sub and exclude each other.
func subIs(sub uint8) accessor {
	return accessor{
		func(e *trace.Event) int64 {
			if e.Sub == sub {
				return 1
			}
			return 0
		},
		func(e *trace.Event, v int64) {
			if v != 0 && e.Sub == 0 {
				e.Sub = sub
			}
		},
	}
}

// number returns a field whose value is a number.
func number(name, description string, access accessor) field {
	return field{name, description, func(e *trace.Event) any { return access.get(e) }, readerOf(access.trySet)}
}

// enum returns a field whose value is the name of a number.
func enum(name, description string, access accessor, valueNames nameTable) field {
	return field{name, description,
		func(e *trace.Event) any { return valueNames.nameOf(access.get(e)) },
		readerOf(func(e *trace.Event, v string) bool {
			n, ok := valueNames.numberOf(v)
			return ok && access.trySet(e, n)
		})}
}

// omitIfZero returns a copy of the field that is left out if access reads 0.
func (f field) omitIfZero(access accessor) field {
	write := f.write
	f.write = func(e *trace.Event) any {
		if access.get(e) == 0 {
			return nil
		}
		return write(e)
	}
	return f
}

// optionalNumber returns a field with a number, which is left out if it is 0.
func optionalNumber(name, description string, access accessor) field {
	return number(name, description, access).omitIfZero(access)
}

// endpoint returns a field with the name of a node or client, which is left out if there is none.
func endpoint(name, description string, access accessor) field {
	return enum(name, description, access, endpointNames).omitIfZero(access)
}

// flag returns a field that is true if access reads a number other than 0. Otherwise it is left out.
func flag(name, description string, access accessor) field {
	return field{name, description,
		func(*trace.Event) any { return true },
		readerOf(func(e *trace.Event, on bool) bool { return !on || access.trySet(e, 1) })}.omitIfZero(access)
}

// nodeList returns the field "nodes", which lists the NodeSet of the event.
func nodeList(description string) field {
	return field{"nodes", description,
		func(e *trace.Event) any {
			ids := e.NodeSet().Members()
			return newNameTable(len(ids), func(i int) string { return ids[i].String() })
		},
		readerOf(func(e *trace.Event, list []string) bool {
			var set consensus.NodeSet
			for _, name := range list {
				set.Add(consensus.NodeID(slices.Index(endpointNames, name)))
			}
			e.SetNodeSet(set)
			return set.Len() == len(list)
		})}
}

// sentenceNumbers is the field that lists A to D of the event.
var sentenceNumbers = field{"numbers", "the numbers in its sentence, without zeros at the end",
	func(e *trace.Event) any {
		for list := []uint32{e.A, e.B, e.C, e.D}; len(list) > 0; list = list[:len(list)-1] {
			if list[len(list)-1] != 0 {
				return list
			}
		}
		return nil
	},
	readerOf(func(e *trace.Event, list []uint32) bool {
		all := append(list, 0, 0, 0, 0)
		e.A, e.B, e.C, e.D = all[0], all[1], all[2], all[3]
		return len(list) <= 4
	})}

// partitionGroup is the number of a group of a partition. It is left out when the partition ends.
var partitionGroup = field{"group", "the number of the group, from 1",
	func(e *trace.Event) any {
		if e.Sub == 0 && e.NodeSet().Len() == 0 {
			return nil
		}
		return int(e.Sub) + 1
	},
	readerOf(func(e *trace.Event, v int64) bool { return inSub.trySet(e, v-1) })}

// derived returns a field with a text for people. It repeats other fields, so the reader ignores it.
func derived(name, description string, text func(e *trace.Event) string) field {
	return field{name: name, description: description, write: func(e *trace.Event) any {
		if s := text(e); s != "" {
			return s
		}
		return nil
	}}
}
