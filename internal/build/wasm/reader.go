package wasm

import (
	"encoding/binary"
	"errors"
)

// ErrModule means that a file is cut short or is not a WebAssembly module of Go.
var ErrModule = errors.New("this is not a WebAssembly file that Go has made")

// The IDs of the sections that this package reads.
const (
	SectionCode = 10
	SectionData = 11
)

// Reader reads the parts of a module from the front of Unread. Its methods panic if too few bytes are left.
type Reader struct{ Unread []byte }

// Sections returns a reader of the sections of a module: for each, its ID as a Byte and
// its content as Bytes.
func Sections(module []byte) (Reader, error) {
	if len(module) < preambleSize || string(module[:4]) != "\x00asm" {
		return Reader{}, ErrModule
	}
	return Reader{module[preambleSize:]}, nil
}

// preambleSize is the size of a module's magic number and version in bytes.
const preambleSize = 8

// Byte reads a byte.
func (r *Reader) Byte() byte {
	c := r.Unread[0]
	r.Unread = r.Unread[1:]
	return c
}

// Unsigned reads an unsigned LEB128 number.
func (r *Reader) Unsigned() uint64 {
	n, size := binary.Uvarint(r.Unread)
	if size <= 0 {
		panic(ErrModule)
	}
	r.Unread = r.Unread[size:]
	return n
}

// Signed reads a signed LEB128 number.
func (r *Reader) Signed() (n int64) {
	for shift := 0; ; {
		c := r.Byte()
		n |= int64(c&0x7f) << shift
		if shift += 7; c < 0x80 {
			if c&0x40 != 0 && shift < 64 { // the sign bit is set
				n |= -1 << shift
			}
			return n
		}
	}
}

// Bytes reads a length, and then that number of bytes.
func (r *Reader) Bytes() []byte {
	n := r.Unsigned()
	b := r.Unread[:n]
	r.Unread = r.Unread[n:]
	return b
}
