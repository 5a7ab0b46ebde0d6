package consensus

import "strconv"

// FieldList collects the fields that describe an engine or a message.
type FieldList struct {
	Group  string // the group of the fields that are added next
	Fields []Field
}

// AddText adds a field.
func (f *FieldList) AddText(name, value string) {
	f.Fields = append(f.Fields, Field{Group: f.Group, Name: name, Value: value})
}

// AddNumber adds a field that holds a number.
func (f *FieldList) AddNumber(name string, v uint32) {
	f.AddText(name, strconv.FormatUint(uint64(v), 10))
}
