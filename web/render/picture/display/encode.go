package display

import (
	"encoding/binary"
	"math"
)

// dictionaryMax bounds the styles and texts that an encoder remembers. Above it the next drawing starts with an
// empty dictionary.
const dictionaryMax = 4096

// encoder writes drawings for display.js, which has the same table of instructions. A drawing is a sequence of
// little-endian 32-bit words. The first word of an instruction holds the Op (8 bits), the style (16 bits) and the opacity
// (8 bits). Its operands follow as float32. Styles and texts are defined once, and a drawing refers to them by number.
// So a drawing consists of little more than coordinates.
type encoder struct {
	buf          []byte
	styleNumbers map[encodedStyle]uint32
	textNumbers  map[string]uint32
}

// Encode returns the drawing as bytes for display.js. They refer to styles and texts of earlier results, so
// display.js must get every result. The bytes are valid until the next call.
func (l *List) Encode() []byte {
	e := &l.encoder
	e.buf = e.buf[:0]
	if e.styleNumbers == nil || len(e.styleNumbers) > dictionaryMax || len(e.textNumbers) > dictionaryMax {
		e.styleNumbers, e.textNumbers = map[encodedStyle]uint32{}, map[string]uint32{}
		e.writeWord(uint32(OpReset))
	}
	for i := range l.shapes {
		e.writeShape(&l.shapes[i])
	}
	return e.buf
}

func (e *encoder) writeWord(w uint32) { e.buf = binary.LittleEndian.AppendUint32(e.buf, w) }

// writeShape encodes one instruction, after the definitions of its style and texts if they are new.
func (e *encoder) writeShape(s *Shape) {
	var styleNumber uint32
	if hasStyle := s.Op >= OpLine && s.Op <= OpLabel; hasStyle {
		styleNumber = e.internStyle(&s.Style)
	}

	// A constant capacity keeps the slice on the stack.
	textNumbers := make([]uint32, 0, 32)
	if s.Op == OpLabel {
		textNumbers = append(textNumbers, e.internText(s.Text))
	}
	for _, a := range s.Attributes {
		textNumbers = append(textNumbers, e.internText(a))
	}

	e.writeWord(uint32(s.Op) | styleNumber<<8 | uint32(math.Round(s.Alpha*255))<<24)
	switch s.Op {
	case OpLayer:
		e.writeWord(uint32(s.Operands[0]))
		return
	case OpPoly: // the number of points, and the highest bit if it is closed
		n := uint32(len(s.Operands) / 2)
		if s.Closed {
			n |= 1 << 31
		}
		e.writeWord(n)
	case OpGroup: // the number of attributes
		e.writeWord(uint32(len(textNumbers) / 2))
	}

	for _, v := range s.Operands {
		e.writeWord(math.Float32bits(float32(v)))
	}
	for _, n := range textNumbers {
		e.writeWord(n)
	}
}

// encodedStyle holds the words that follow an OpStyle.
type encodedStyle [6]uint32

// internStyle returns the number of a style. It defines the style first if it is new.
func (e *encoder) internStyle(s *Style) uint32 {
	bits := math.Float32bits
	words := encodedStyle{uint32(s.Fill), uint32(s.Stroke), bits(s.Width), bits(s.DashOn), bits(s.DashOff), s.packTextAndEnds()}
	n, ok := e.styleNumbers[words]
	if !ok {
		n = uint32(len(e.styleNumbers))
		e.styleNumbers[words] = n
		e.writeWord(uint32(OpStyle) | n<<8)
		for _, w := range words {
			e.writeWord(w)
		}
	}
	return n
}

// internText returns the number of a text. It defines the text first if it is new.
func (e *encoder) internText(s string) uint32 {
	n, ok := e.textNumbers[s]
	if !ok {
		n = uint32(len(e.textNumbers))
		e.textNumbers[s] = n
		e.writeWord(uint32(OpText))
		e.writeWord(n)
		e.writeWord(uint32(len(s)))
		e.buf = append(e.buf, s...)
		for len(e.buf)%4 != 0 {
			e.buf = append(e.buf, 0)
		}
	}
	return n
}
