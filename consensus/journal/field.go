package journal

import (
	"encoding/json"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// field describes one field of an event's line, and converts it in both directions.
type field struct {
	name, description string
	write             func(e *trace.Event) any                     // nil as the value leaves the field out
	read              func(e *trace.Event, v json.RawMessage) bool // false if the value is wrong; nil if the reader ignores the field
}

// readerOf returns a field.read that decodes a value of type T and gives it to set.
func readerOf[T any](set func(e *trace.Event, v T) bool) func(*trace.Event, json.RawMessage) bool {
	return func(e *trace.Event, raw json.RawMessage) bool {
		var v T
		return json.Unmarshal(raw, &v) == nil && set(e, v)
	}
}

// place reads and writes one number in an event.
type place struct {
	get func(e *trace.Event) int64
	set func(e *trace.Event, v int64)
}

// store sets the number, and reports whether it fits into its place.
func (p place) store(e *trace.Event, v int64) bool {
	p.set(e, v)
	return p.get(e) == v
}

// placeOf returns the place of the field whose address at returns.
func placeOf[T ~uint8 | ~uint16 | ~uint32 | ~int64](at func(*trace.Event) *T) place {
	return place{func(e *trace.Event) int64 { return int64(*at(e)) }, func(e *trace.Event, v int64) { *at(e) = T(v) }}
}

// The places, named after the fields of trace.Event.
var (
	inT     = placeOf(func(e *trace.Event) *consensus.Time { return &e.T })
	inTerm  = placeOf(func(e *trace.Event) *consensus.Term { return &e.Term })
	inID    = placeOf(func(e *trace.Event) *uint32 { return &e.ID })
	inA     = placeOf(func(e *trace.Event) *uint32 { return &e.A })
	inB     = placeOf(func(e *trace.Event) *uint32 { return &e.B })
	inC     = placeOf(func(e *trace.Event) *uint32 { return &e.C })
	inD     = placeOf(func(e *trace.Event) *uint32 { return &e.D })
	inNode  = placeOf(func(e *trace.Event) *consensus.NodeID { return &e.Node })
	inPeer  = placeOf(func(e *trace.Event) *consensus.NodeID { return &e.Peer })
	inSub   = placeOf(func(e *trace.Event) *uint8 { return &e.Sub })
	inRule  = placeOf(func(e *trace.Event) *consensus.RuleID { return &e.Rule })
	inDrift = place{func(e *trace.Event) int64 { return int64(int32(e.C)) }, inC.set}
)

// wide returns the place of a 64-bit number whose halves are in two other places.
func wide(lo, hi place) place {
	return place{
		func(e *trace.Event) int64 { return lo.get(e) | hi.get(e)<<32 },
		func(e *trace.Event, v int64) { lo.set(e, v); hi.set(e, v>>32) },
	}
}

// inFlags returns the place of a number in some adjacent flags of a message.
func inFlags(mask consensus.MessageFlags) place {
	lowest := mask & -mask
	return place{
		func(e *trace.Event) int64 { return int64(e.Flags & mask / lowest) },
		func(e *trace.Event, v int64) { e.Flags |= consensus.MessageFlags(v) * lowest & mask },
	}
}

// number returns a field whose value is the number at a place.
func number(name, description string, at place) field {
	return field{name, description, func(e *trace.Event) any { return at.get(e) }, readerOf(at.store)}
}

// named returns a field whose value is the name of the number at a place.
func named(name, description string, at place, all names) field {
	return field{name, description,
		func(e *trace.Event) any { return all.name(at.get(e)) },
		readerOf(func(e *trace.Event, v string) bool {
			n, ok := all.number(v)
			return ok && at.store(e, n)
		})}
}

// unlessZero returns a copy of the field that is left out if the number at a place is 0.
func (f field) unlessZero(at place) field {
	write := f.write
	f.write = func(e *trace.Event) any {
		if at.get(e) == 0 {
			return nil
		}
		return write(e)
	}
	return f
}

// count returns a field with a number, which is left out if it is 0.
func count(name, description string, at place) field {
	return number(name, description, at).unlessZero(at)
}

// endpoint returns a field with the name of a node or client, which is left out if there is none.
func endpoint(name, description string, at place) field {
	return named(name, description, at, endpoints).unlessZero(at)
}

// flag returns a field that is true if the number at a place is not 0. Otherwise it is left out.
func flag(name, description string, at place) field {
	return field{name, description,
		func(*trace.Event) any { return true },
		readerOf(func(e *trace.Event, on bool) bool { return !on || at.store(e, 1) })}.unlessZero(at)
}

// members returns the field "nodes", which lists the NodeSet of the event.
func members(description string) field {
	return field{"nodes", description,
		func(e *trace.Event) any {
			ids := e.NodeSet().Members()
			return namesOf(len(ids), func(i int) string { return ids[i].String() })
		},
		readerOf(func(e *trace.Event, list []string) bool {
			var set consensus.NodeSet
			for _, name := range list {
				set.Add(consensus.NodeID(slices.Index(endpoints, name)))
			}
			e.SetNodeSet(set)
			return set.Len() == len(list)
		})}
}

// numbers is the field that lists A to D of the event.
var numbers = field{"numbers", "the numbers in its sentence, without zeros at the end",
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

// group is the number of a group of a partition. It is left out when the partition ends.
var group = field{"group", "the number of the group, from 1",
	func(e *trace.Event) any {
		if e.Sub == 0 && e.NodeSet().Len() == 0 {
			return nil
		}
		return int(e.Sub) + 1
	},
	readerOf(func(e *trace.Event, v int64) bool { return inSub.store(e, v-1) })}

// derived returns a field with a text for people. It repeats what other fields say, so the reader ignores it.
func derived(name, description string, text func(e *trace.Event) string) field {
	return field{name: name, description: description, write: func(e *trace.Event) any {
		if s := text(e); s != "" {
			return s
		}
		return nil
	}}
}
