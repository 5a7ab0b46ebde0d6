package wasm

import (
	"bytes"
	"encoding/binary"
)

// addressMax is the highest address at which data is accepted. It bounds the memory that a damaged file can cost.
const addressMax = 1 << 30

// imageOf returns the image of a program: the initial content of its memory.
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

	for len(r.Unread) > 0 {
		id := r.Byte()
		section := Reader{Unread: r.Bytes()}
		if id != SectionData {
			continue
		}

		for n := section.Unsigned(); n > 0; n-- {
			// An active segment of memory 0 at a constant: i32.const, the address, end.
			if section.Unsigned() != 0 || section.Byte() != opI32Const {
				return nil, ErrModule
			}
			address := section.Signed()
			if section.Byte() != opEnd || address < 0 || address > addressMax {
				return nil, ErrModule
			}

			content := section.Bytes()
			if missingBytes := int(address) + len(content) - len(image); missingBytes > 0 {
				image = append(image, make([]byte, missingBytes)...)
			}
			copy(image[address:], content)
		}
	}
	return image, nil
}

// withImage returns a program whose data section holds the given image.
func withImage(program, image []byte) []byte {
	r, _ := Sections(program)
	out := bytes.Clone(program[:preambleSize])
	for len(r.Unread) > 0 {
		id, content := r.Byte(), r.Bytes()
		if id == SectionData {
			content = encodeDataSection(image)
		}
		out = appendBytes(append(out, id), content)
	}
	return out
}

// segmentGapMin is the number of consecutive zeros that ends a segment.
const segmentGapMin = 64

// encodeDataSection returns the content of the data section for an image. Memory is initially zero, so the section
// leaves out long sequences of zeros.
func encodeDataSection(image []byte) []byte {
	separator := make([]byte, segmentGapMin)
	var segments []byte
	segmentCount := uint64(0)
	for address := 0; address < len(image); {
		if image[address] == 0 {
			address++
			continue
		}
		size := bytes.Index(image[address:], separator)
		if size < 0 {
			size = len(image) - address
		}
		segments = append(segments, 0, opI32Const) // an active segment of memory 0, at a constant address
		segments = append(appendSigned(segments, address), opEnd)
		segments = appendBytes(segments, image[address:address+size])
		address += size
		segmentCount++
	}
	return append(binary.AppendUvarint(nil, segmentCount), segments...)
}

// appendSigned appends a signed LEB128 number.
func appendSigned(b []byte, n int) []byte {
	for ; n < -64 || n > 63; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n)&0x7f)
}
