package frame

import (
	"strings"

	"parley/consensus"
)

// codeLetters are the letters of short codes. No two of them look alike, and without vowels they cannot form words.
const codeLetters = "BCDFGHJKMNPRSTVWXYZ"

// codeSize is the number of letters of a short code.
const codeSize = 6

// Code returns the short code of a room, which people type to join it. It follows from the room's ID,
// but the ID cannot be found from it: it reveals 25 of the ID's 130 bits.
func Code(room string) string {
	h := consensus.Hash([]byte(room))
	var code [codeSize]byte
	for i := range code {
		code[i] = codeLetters[h%uint64(len(codeLetters))]
		h /= uint64(len(codeLetters))
	}
	return string(code[:])
}

// CodeOf returns the short code in a typed text, in capitals and without spaces or hyphens. It returns "" if the text
// is not a code.
func CodeOf(typed string) string {
	code := strings.ToUpper(strings.ReplaceAll(strings.ReplaceAll(typed, " ", ""), "-", ""))
	if len(code) != codeSize || strings.Trim(code, codeLetters) != "" {
		return ""
	}
	return code
}
