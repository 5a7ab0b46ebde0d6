package consensus

import "strconv"

// FieldList gathers the fields that an engine shows of itself or of a message.
type FieldList struct {
	Group string // the group of the fields that are added next
	All   []Field
}

// Text adds a field.
func (f *FieldList) Text(name, value string) {
	f.All = append(f.All, Field{Group: f.Group, Name: name, Value: value})
}

// Number adds a field that holds a number.
func (f *FieldList) Number(name string, v uint32) {
	f.Text(name, strconv.FormatUint(uint64(v), 10))
}

// String returns the entry's command and its client, its configuration, or "no-op".
func (e Entry) String() string {
	if e.Client == None && e.Seq == SeqRed {
		return Red
	}
	if e.Client == None {
		if m, ok := DecodeMembership(e.Command); ok {
			return m.String()
		}
		return "no-op"
	}
	return string(e.Command) + " (" + e.Client.String() + ", request " + strconv.FormatUint(uint64(e.Seq), 10) + ")"
}
