package scene

import (
	"encoding/binary"
	"math"
)

// dictionaryMax bounds the styles and texts that an encoder remembers. Above it the next drawing starts with an
// empty dictionary.
const dictionaryMax = 4096

// encoder writes drawings for display.js, which has the same table of instructions. A drawing is a sequence of
// little-endian 32-bit words. The first word of an instruction holds the Op (8 bits), the style (16 bits) and the opacity
// (8 bits). The numbers follow as float32. Styles and texts are defined once, and a drawing refers to them by number. So
// it consists of little more than coordinates.
type encoder struct {
	b      []byte
	styles map[encodedStyle]uint32
	texts  map[string]uint32
}

// Encode returns the drawing as bytes for display.js. They refer to styles and texts of earlier results, so
// display.js must get every result. The bytes are valid until the next call.
func (l *List) Encode() []byte {
	e := &l.encoder
	e.b = e.b[:0]
	if e.styles == nil || len(e.styles) > dictionaryMax || len(e.texts) > dictionaryMax {
		e.styles, e.texts = map[encodedStyle]uint32{}, map[string]uint32{}
		e.word(uint32(OpReset))
	}
	for i := range l.shapes {
		e.shape(&l.shapes[i])
	}
	return e.b
}

func (e *encoder) word(w uint32) { e.b = binary.LittleEndian.AppendUint32(e.b, w) }

// shape encodes one instruction, after the definitions of its style and texts if they are new.
func (e *encoder) shape(s *Shape) {
	var style uint32
	if s.Op >= OpLine && s.Op <= OpLabel {
		style = e.style(&s.Style)
	}
	texts := make([]uint32, 0, 32) // large enough to stay on the stack
	if s.Op == OpLabel {
		texts = append(texts, e.text(s.Text))
	}
	for _, a := range s.Attributes {
		texts = append(texts, e.text(a))
	}
	e.word(uint32(s.Op) | style<<8 | uint32(math.Round(s.Alpha*255))<<24)
	switch s.Op {
	case OpLayer:
		e.word(uint32(s.N[0]))
		return
	case OpPoly: // the number of points, and the highest bit if it is closed
		n := uint32(len(s.N) / 2)
		if s.Closed {
			n |= 1 << 31
		}
		e.word(n)
	case OpGroup: // the number of attributes
		e.word(uint32(len(texts) / 2))
	}
	for _, v := range s.N {
		e.word(math.Float32bits(float32(v)))
	}
	for _, n := range texts {
		e.word(n)
	}
}

// encodedStyle has the words of OpStyle.
type encodedStyle [6]uint32

// style returns the number of a style. It defines the style first if it is new.
func (e *encoder) style(s *Style) uint32 {
	f := math.Float32bits
	words := encodedStyle{uint32(s.Fill), uint32(s.Stroke), f(s.Width), f(s.DashOn), f(s.DashOff), s.look()}
	n, ok := e.styles[words]
	if !ok {
		n = uint32(len(e.styles))
		e.styles[words] = n
		e.word(uint32(OpStyle) | n<<8)
		for _, w := range words {
			e.word(w)
		}
	}
	return n
}

// text returns the number of a text. It defines the text first if it is new.
func (e *encoder) text(s string) uint32 {
	n, ok := e.texts[s]
	if !ok {
		n = uint32(len(e.texts))
		e.texts[s] = n
		e.word(uint32(OpText))
		e.word(n)
		e.word(uint32(len(s)))
		e.b = append(e.b, s...)
		for len(e.b)%4 != 0 {
			e.b = append(e.b, 0)
		}
	}
	return n
}
