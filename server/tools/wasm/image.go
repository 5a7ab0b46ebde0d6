package wasm

import (
	"bytes"
	"encoding/binary"
)

// addressMax is the highest address at which data is accepted. It bounds the memory that a damaged file can cost.
const addressMax = 1 << 30

// imageOf returns the initial memory of a program.
func imageOf(program []byte) (image []byte, err error) {
	defer func() {
		if recover() != nil { // an index out of range: the file is cut short or is not a module
			image, err = nil, ErrModule
		}
	}()
	r, err := Sections(program)
	if err != nil {
		return nil, err
	}
	for len(r.B) > 0 {
		id := r.Byte()
		s := Reader{B: r.Bytes()}
		if id != SectionData {
			continue
		}
		for n := s.Number(); n > 0; n-- {
			// An active segment of memory 0 at a constant: i32.const, the address, end.
			if s.Number() != 0 || s.Byte() != opI32Const {
				return nil, ErrModule
			}
			address := s.Signed()
			if s.Byte() != opEnd || address < 0 || address > addressMax {
				return nil, ErrModule
			}
			content := s.Bytes()
			if more := int(address) + len(content) - len(image); more > 0 {
				image = append(image, make([]byte, more)...)
			}
			copy(image[address:], content)
		}
	}
	return image, nil
}

// withImage returns a program with another initial memory. Memory is zero before the start, so the file leaves out long
// runs of zeros.
func withImage(program, image []byte) []byte {
	zeros := make([]byte, 64) // a run of this length ends a segment
	var segments []byte
	count := uint64(0)
	for at := 0; at < len(image); {
		if image[at] == 0 {
			at++
			continue
		}
		size := bytes.Index(image[at:], zeros)
		if size < 0 {
			size = len(image) - at
		}
		segments = append(appendSigned(append(segments, 0, opI32Const), at), opEnd)
		segments = appendBytes(segments, image[at:at+size])
		at += size
		count++
	}
	r, _ := Sections(program)
	out := bytes.Clone(program[:headSize])
	for len(r.B) > 0 {
		id, content := r.Byte(), r.Bytes()
		if id == SectionData {
			content = append(binary.AppendUvarint(nil, count), segments...)
		}
		out = appendBytes(append(out, id), content)
	}
	return out
}

// appendSigned appends a signed LEB128 number.
func appendSigned(b []byte, n int) []byte {
	for ; n < -64 || n > 63; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n)&0x7f)
}
