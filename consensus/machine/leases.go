package machine

import (
	"bytes"
	"slices"
	"sort"
	"strconv"

	"parley/consensus"
)

// Leases are the time limits in the state of a machine. A machine that embeds them is a
// consensus.Timed. The zero value is ready to use.
type Leases struct {
	LastID uint32               // the ID of the newest deadline
	Live   []consensus.Deadline // ascending by ID
	shared bool                 // Live is shared with a copy: copy it before the first write
}

// Expire is the command that ends a deadline.
var Expire = consensus.CommandInfo{
	Name: "expire", Short: "{deadline} is over", Clock: true,
	Params:      []consensus.ParamInfo{{Name: "deadline", Example: "x@1", Max: 128, Description: "a deadline"}},
	Description: "Ends what had a time limit. The leader proposes it when the time is over.",
	Refuses:     "a deadline that was renewed or has ended",
}

// Start adds a deadline and returns its ID. The subject names the key, lease or session that the deadline ends.
func (l *Leases) Start(subject string, after consensus.Duration) uint32 {
	l.unshare()
	l.LastID++
	l.Live = append(l.Live, consensus.Deadline{ID: l.LastID, After: after, Subject: subject})
	return l.LastID
}

// Stop removes a deadline, if there is one with this ID.
func (l *Leases) Stop(id uint32) {
	if i := l.firstFrom(id); i < len(l.Live) && l.Live[i].ID == id {
		l.unshare()
		l.Live = slices.Delete(l.Live, i, i+1)
	}
}

// End removes the deadline that a word such as "x@17" names, and returns it. If there is none, problem says so.
func (l *Leases) End(word []byte) (ended consensus.Deadline, problem string) {
	at := bytes.LastIndexByte(word, '@')
	id, err := strconv.ParseUint(string(word[at+1:]), 10, 32)
	if at < 0 || err != nil {
		return ended, "a deadline is written NAME@NUMBER"
	}
	if !l.Has(uint32(id), string(word[:at])) {
		return ended, "there is no such deadline: it was renewed or has ended"
	}
	ended = l.Live[l.firstFrom(uint32(id))]
	l.Stop(ended.ID)
	return ended, ""
}

// Has reports whether there is a deadline with this ID and subject.
func (l *Leases) Has(id uint32, subject string) bool {
	later := l.Deadlines(id - 1)
	return len(later) > 0 && later[0].ID == id && later[0].Subject == subject
}

// Deadlines returns the deadlines whose ID is greater than after.
func (l *Leases) Deadlines(after uint32) []consensus.Deadline {
	if after >= l.LastID {
		return nil
	}
	return l.Live[l.firstFrom(after+1):]
}

// firstFrom returns the index of the first deadline with at least this ID.
func (l *Leases) firstFrom(id uint32) int {
	return sort.Search(len(l.Live), func(i int) bool { return l.Live[i].ID >= id })
}

// Share returns a copy. The two share memory until one of them writes.
func (l *Leases) Share() Leases {
	l.shared = true
	return *l
}

// unshare copies the deadlines if a clone shares them. It is not inlined, to keep the download small.
//
//go:noinline
func (l *Leases) unshare() {
	if l.shared {
		l.Live = append(make([]consensus.Deadline, 0, len(l.Live)+spareCapacity), l.Live...)
		l.shared = false
	}
}

// AppendFields adds the deadlines to the fields of a machine: how long each one lasts.
func (l *Leases) AppendFields(group string, fields []consensus.Field) []consensus.Field {
	for _, deadline := range l.Live {
		fields = append(fields, consensus.Field{Group: group, Name: deadline.String(), Value: strconv.FormatInt(int64(deadline.After/consensus.Millisecond), 10) + " ms"})
	}
	return fields
}
