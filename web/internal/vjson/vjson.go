// Package vjson replaces github.com/vugu/vjson in go.mod. Code that Vugu generates writes the values of
// properties with it. The original can do much more, and makes the download of the page 88 kB larger.
package vjson

import (
	"errors"
	"math"
	"strconv"
	"unicode/utf8"
)

// RawMessage is a value in JSON.
type RawMessage []byte

// Marshal returns a bool, a string, an int or a float64 in JSON; anything else is an
// error.
func Marshal(v any) ([]byte, error) {
	switch v := v.(type) {
	case nil:
		return []byte("null"), nil
	case bool:
		return strconv.AppendBool(nil, v), nil
	case int:
		return strconv.AppendInt(nil, int64(v), 10), nil
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return nil, errors.New("vjson: not a number or infinite")
		}
		return strconv.AppendFloat(nil, v, 'g', -1, 64), nil
	case string:
		return appendString(nil, v), nil
	case RawMessage:
		return v, nil
	}
	return nil, errors.New("vjson: a property can be a bool, a string, an int or a float64")
}

// appendString adds a string in quotation marks. Bytes that are not UTF-8 become U+FFFD.
func appendString(b []byte, s string) []byte {
	const hex = "0123456789abcdef"
	const lineSeparator, paragraphSeparator = 0x2028, 0x2029 // JavaScript treats them as line breaks
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r < ' ' || r == lineSeparator || r == paragraphSeparator:
			b = append(b, '\\', 'u', hex[r>>12&15], hex[r>>8&15], hex[r>>4&15], hex[r&15])
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}
