package frame

import (
	"strings"

	"parley/consensus"
)

// codeLetters are the letters of short codes. No two of them look alike, and without vowels they cannot form words.
const codeLetters = "BCDFGHJKMNPRSTVWXYZ"

const codeLength = 6

// Code returns the first short code of a room, which people type to join it. The code is a hash of the room's ID.
// The ID cannot be recovered from it, because it reveals only 25 of the ID's 130 bits.
func Code(roomID string) string {
	hash := consensus.Hash([]byte(roomID))
	var code [codeLength]byte
	for i := range code {
		code[i] = codeLetters[hash%uint64(len(codeLetters))]
		hash /= uint64(len(codeLetters))
	}
	return string(code[:])
}

// ParseCode returns the short code in a typed text, in capitals and without spaces or hyphens. It returns "" if the text
// is not a code. It accepts the full-width characters that Chinese and Japanese input methods produce.
func ParseCode(typed string) string {
	code := strings.ToUpper(strings.Map(func(r rune) rune {
		if '！' <= r && r <= '～' { // the full-width forms of ASCII, in the same order
			r -= '！' - '!'
		}
		if r == ' ' || r == '\u3000' || r == '-' {
			return -1
		}
		return r
	}, typed))
	if len(code) != codeLength || strings.Trim(code, codeLetters) != "" {
		return ""
	}
	return code
}
