package replay

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
	"io"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
)

// A code is a recording as text for a link. Its first character is the version of the encoding. The
// rest is base64url without padding (RFC 4648, section 5). For '1', the only version so far, its
// bytes are
//
//	length    3 bytes, little-endian: the number of bytes after the checksum. It fills exactly
//	          four characters, so a wrong character cannot damage both length and checksum
//	checksum  4 bytes, little-endian: the CRC-32 of the following bytes
//	head      of the binary form
//	body      of the binary form, deflated (RFC 1951)
//	noise     of the binary form
//
// With the length, a missing end can be distinguished from other damage.
const encodingVersion = '1'

// The number of bytes before the head.
const (
	lengthSize = 3
	prefixSize = lengthSize + crc32.Size
)

// Bounds of codes, in characters.
const (
	// LinkMax is the largest length of a code in a link. For a longer one, the page offers a
	// file.
	LinkMax = 8_000
	// CodeMax is the largest length of a code that can be read or stored for a short link.
	CodeMax = 64 << 10
)

// Link returns the code of a valid recording. If it has more than LinkMax characters, the error is
// an *Error with the problem TooLong. The code is returned too, unless it has more than CodeMax
// characters.
func (r *Recording) Link() (code string, err error) {
	head, body, noise := r.encodeBinary()
	packed := slices.Concat(head, deflate(body), noise)
	code = encodeCode(packed)
	if len(code) > LinkMax {
		err = &Error{TooLong, strconv.Itoa(len(code)) + " characters, a link has at most " + strconv.Itoa(LinkMax)}
		if len(code) > CodeMax {
			code = ""
		}
	}
	return code, err
}

// ReadLink reads the code of a recording. An error is an *Error.
func ReadLink(code string) (Recording, error) {
	packed, err := decodeCode(code)
	if err != nil {
		return Recording{}, err
	}
	r, packed, err := decodeHead(packed)
	if err != nil {
		return Recording{}, err
	}
	body, noise, err := inflate(packed)
	if err != nil {
		return Recording{}, err
	}
	if err := r.decodeBody(body, noise); err != nil {
		return Recording{}, err
	}
	return r, nil
}

// decodeCode returns the bytes in a code after checking them.
func decodeCode(code string) ([]byte, error) {
	switch {
	case code == "":
		return nil, &Error{Empty, ""}
	case len(code) > CodeMax:
		return nil, &Error{TooLong, strconv.Itoa(len(code)) + " characters, at most " + strconv.Itoa(CodeMax) + " can be read"}
	case code[0] != encodingVersion:
		return nil, &Error{UnknownEncoding, strconv.Quote(code[:1])}
	}
	return decodeVersion1(code[1:])
}

// encodeCode returns bytes as a code.
func encodeCode(packed []byte) string {
	n := len(packed)
	b := make([]byte, 0, prefixSize+n)
	b = append(b, byte(n), byte(n>>8), byte(n>>16))
	b = binary.LittleEndian.AppendUint32(b, crc32.ChecksumIEEE(packed))
	return string(encodingVersion) + base64.RawURLEncoding.EncodeToString(append(b, packed...))
}

// decodeVersion1 decodes the characters after the version, and checks the length and the checksum.
func decodeVersion1(code string) ([]byte, error) {
	decodable := code
	if len(code)%4 == 1 { // a single character at the end has no whole byte: the code was cut there
		decodable = code[:len(code)-1]
	}
	b, err := base64.RawURLEncoding.DecodeString(decodable)
	if err != nil || strings.ContainsAny(code, "\r\n") { // DecodeString ignores line ends
		return nil, &Error{Altered, ""}
	}
	if len(b) < prefixSize {
		return nil, &Error{Truncated, ""}
	}
	declaredLength := int(b[0]) | int(b[1])<<8 | int(b[2])<<16
	packed := b[prefixSize:]
	// If the checksum matches, only the length can be wrong.
	checksumMatches := crc32.ChecksumIEEE(packed) == binary.LittleEndian.Uint32(b[lengthSize:])
	switch {
	case len(packed) < declaredLength && !checksumMatches:
		return nil, &Error{Truncated, ""}
	case len(packed) != declaredLength || !checksumMatches:
		return nil, &Error{Altered, ""}
	case base64.RawURLEncoding.EncodeToString(b) != code: // decoding ignores the unused bits of the last character
		return nil, &Error{Altered, ""}
	}
	return packed, nil
}

// deflate compresses a body. Another release of Go may produce other bytes, but every release can read them.
func deflate(body []byte) []byte {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.BestCompression) // The level is valid, and a Buffer never fails.
	_, _ = w.Write(body)
	_ = w.Close()
	return b.Bytes()
}

// inflate expands the body at the beginning of b, and returns the bytes after it too.
func inflate(b []byte) (body, rest []byte, err error) {
	in := bytes.NewReader(b) // From an io.ByteReader, flate reads no byte after the end of its data.
	body, err = io.ReadAll(io.LimitReader(flate.NewReader(in), bodyBytesMax+1))
	if err != nil || len(body) > bodyBytesMax {
		return nil, nil, &Error{Malformed, "it cannot be decompressed"}
	}
	return body, b[len(b)-in.Len():], nil
}

// TextCode returns the code of a link that holds a text instead of a recording, such as the text of a sweep.
func TextCode(text string) string { return encodeCode(deflate([]byte(text))) }

// ReadTextCode returns the text of the sweep that TextCode has encoded. An error is an *Error.
func ReadTextCode(code string) (string, error) {
	packed, err := decodeCode(code)
	if err != nil {
		return "", err
	}
	text, _, err := inflate(packed)

	// In a link, "vary size: 3,5" has two values. A sweep refuses that as ambiguous, so the values get their space.
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		head, list, hasList := strings.Cut(line, ":")
		if word, _ := scenario.CutWord(head); word == "vary" && hasList && scenario.CommaInNumber(list) >= 0 {
			lines[i] = head + ":" + strings.ReplaceAll(strings.ReplaceAll(list, ", ", ","), ",", ", ")
		}
	}
	return strings.Join(lines, "\n"), err
}
