// Package wire encodes and decodes numbers, texts and lists. A format describes its fields once,
// for both directions. The input can come from anybody: each length is checked before memory is
// allocated, and each value has only one valid encoding.
package wire

import (
	"encoding/binary"
	"math"
	"strconv"
)

// Coder writes values to Out, or reads them from In if Reading is set. Problem describes the first error; after it, the
// Coder reads nothing more. Writing does not change the values, so several goroutines can write the same value at once.
type Coder struct {
	Out, In []byte
	Reading bool
	Problem string // a clause such as "it ends too early", where "it" is the input; empty if there is no error
}

// Fail sets the error, unless there is one already.
func (c *Coder) Fail(why string) {
	if c.Problem == "" {
		c.Problem, c.In = why, nil
	}
}

// End fails if there are more bytes to read.
func (c *Coder) End() {
	if len(c.In) > 0 {
		c.Fail(strconv.Itoa(len(c.In)) + " bytes are left over")
	}
}

// Byte encodes or decodes a byte. The other methods, too, work in both directions.
func (c *Coder) Byte(v *byte) {
	switch {
	case !c.Reading:
		c.Out = append(c.Out, *v)
	case len(c.In) == 0:
		c.Fail("it ends too early")
	default:
		*v, c.In = c.In[0], c.In[1:]
	}
}

// Flag encodes a bool as a byte, 0 or 1.
func (c *Coder) Flag(v *bool) {
	var b byte
	if *v {
		b = 1
	}
	c.Byte(&b)
	if b > 1 {
		c.Fail("a flag is neither 0 nor 1")
	}
	if c.Reading {
		*v = b == 1
	}
}

// Wide encodes a number of 64 bits as an unsigned LEB128 varint in its shortest form.
func (c *Coder) Wide(v *uint64) {
	if !c.Reading {
		c.Out = binary.AppendUvarint(c.Out, *v)
		return
	}
	switch u, size := binary.Uvarint(c.In); {
	case size == 0 && len(c.In) < binary.MaxVarintLen64:
		c.Fail("it ends too early")
	case size <= 0 || size > 1 && c.In[size-1] == 0:
		c.Fail("a number is not in its shortest form, or too large")
	default:
		*v, c.In = u, c.In[size:]
	}
}

// Number encodes a number of 32 bits as a varint.
func (c *Coder) Number(v *uint32) {
	u := uint64(*v)
	c.Wide(&u)
	if u > math.MaxUint32 {
		c.Fail("a number is too large")
	}
	if c.Reading {
		*v = uint32(u)
	}
}

// Signed encodes a signed number as a zigzag varint.
func (c *Coder) Signed(v *int64) {
	u := uint64(*v)<<1 ^ uint64(*v>>63)
	c.Wide(&u)
	if c.Reading {
		*v = int64(u>>1) ^ -int64(u&1)
	}
}

// Fixed encodes a number as size bytes, at most 8, little-endian.
func (c *Coder) Fixed(v *uint64, size int) {
	u := uint64(0)
	for i := range size {
		b := byte(*v >> (8 * i))
		c.Byte(&b)
		u |= uint64(b) << (8 * i)
	}
	if c.Reading {
		*v = u
	}
}

// Count encodes the length n of a list or text, and returns the length that it wrote or read. The length is at most
// max, and each element has at least size bytes. After an error it returns 0.
func (c *Coder) Count(n, max, size int) int {
	u := uint64(n)
	c.Wide(&u)
	if u > uint64(max) {
		c.Fail("a list or text has " + strconv.FormatUint(u, 10) + " elements, at most " + strconv.Itoa(max) + " are allowed")
		return 0
	}
	if c.Problem != "" {
		return 0
	}
	if c.Reading && u*uint64(size) > uint64(len(c.In)) {
		c.Fail("it ends too early")
		return 0
	}
	return int(u)
}

// Text encodes a string of at most max bytes.
func (c *Coder) Text(v *string, max int) {
	n := c.Count(len(*v), max, 1)
	if !c.Reading {
		c.Out = append(c.Out, *v...)
		return
	}
	if n > 0 {
		*v, c.In = string(c.In[:n]), c.In[n:]
	}
}

// Bytes encodes at most max bytes. Decoded bytes are a copy, or nil if there are none.
func (c *Coder) Bytes(v *[]byte, max int) {
	n := c.Count(len(*v), max, 1)
	if !c.Reading {
		c.Out = append(c.Out, *v...)
		return
	}
	*v, c.In = append([]byte(nil), c.In[:n]...), c.In[n:]
}

// List encodes a list of at most max elements.
func List[T any](c *Coder, v *[]T, max int, code func(*Coder, *T)) {
	n := c.Count(len(*v), max, 1)
	if c.Reading && n > 0 {
		*v = make([]T, n)
	}
	for i := range n {
		if c.Problem != "" {
			return
		}
		code(c, &(*v)[i])
	}
}
