package machine

import (
	"slices"
	"sort"

	"parley/internal/wire"
)

// Table holds a value for each key, in ascending order of the keys. The zero value is empty.
type Table[V any] struct {
	Rows   Rows[V] // read-only
	shared bool    // Rows is shared with a copy: copy it before the first write
}

// spareCapacity is the extra capacity that a slice gets when it is copied for a write.
const spareCapacity = 8

// Row is a key with its value.
type Row[V any] struct {
	Key   string
	Value V
}

// Find returns the index of a key, or where it would be inserted, and whether the key exists. It is not inlined, to keep
// the download small.
//
//go:noinline
func (t *Table[V]) Find(key []byte) (int, bool) {
	i := sort.Search(len(t.Rows), func(i int) bool { return t.Rows[i].Key >= string(key) })
	return i, i < len(t.Rows) && t.Rows[i].Key == string(key)
}

// Get returns the value of a key, or the zero value if there is none.
func (t *Table[V]) Get(key []byte) (value V) {
	if i, found := t.Find(key); found {
		value = t.Rows[i].Value
	}
	return value
}

// Put sets the value of a key.
func (t *Table[V]) Put(key []byte, value V) {
	i, found := t.Find(key)
	t.unshare()
	if !found {
		t.Rows = slices.Insert(t.Rows, i, Row[V]{Key: string(key)})
	}
	t.Rows[i].Value = value
}

// Edit replaces the value of a key by a copy, and returns the copy to be changed. For a new key, it adds a zero value.
// Machines use tables of pointers, because the compiler then generates the code of Table only once.
func Edit[T any](t *Table[*T], key []byte) *T {
	value := new(T)
	if old := t.Get(key); old != nil {
		*value = *old
	}
	t.Put(key, value)
	return value
}

// DeleteRow removes the row at an index.
func (t *Table[V]) DeleteRow(i int) {
	t.unshare()
	t.Rows = slices.Delete(t.Rows, i, i+1)
}

// ReplaceRows removes Rows[first:end], and inserts the given sorted rows as one block, at the position of their keys.
// No remaining key may sort between two of the new keys.
func (t *Table[V]) ReplaceRows(first, end int, rows []Row[V]) {
	t.unshare()
	t.Rows = slices.Delete(t.Rows, first, end)
	if len(rows) > 0 {
		i, _ := t.Find([]byte(rows[0].Key))
		t.Rows = slices.Insert(t.Rows, i, rows...)
	}
}

// Share returns a copy. The two share their rows until one of them writes, so a copy of thousands
// of rows costs nothing. After that, a value must not be changed in place; use Edit.
func (t *Table[V]) Share() Table[V] {
	t.shared = true
	return *t
}

// unshare copies the rows if a clone shares them. It is not inlined, to keep the download small.
//
//go:noinline
func (t *Table[V]) unshare() {
	if t.shared {
		t.Rows = append(make([]Row[V], 0, len(t.Rows)+spareCapacity), t.Rows...)
		t.shared = false
	}
}

// Rows are the rows of a Table, in ascending order of their keys.
type Rows[V any] []Row[V]

// Code writes or reads the rows. It refuses rows that are not in order.
func (rows *Rows[V]) Code(c *wire.Coder) {
	c.Value((*[]Row[V])(rows))
	for i := 1; i < len(*rows); i++ {
		if (*rows)[i-1].Key >= (*rows)[i].Key {
			c.Fail("the keys are not in order")
		}
	}
}
