package wire

import (
	"cmp"
	"math"
	"reflect"

	"parley/internal/sorting"
)

// SelfCoder is a slice type with an encoding of its own, which Value uses instead of the usual one.
type SelfCoder interface{ Code(*Coder) }

// Value uses reflection to encode or decode everything that p points to, so a struct needs no code of its own. It is
// slower than the other methods.
//
// A struct is encoded as its exported fields in order, and an array as its elements. A string, slice or
// map begins with its length. The keys of a map are unsigned numbers, in ascending order. An empty slice or map is
// decoded as nil.
//
// Only the size of the input bounds a length. Decoding allocates memory as it reads elements, so a forged length cannot
// exhaust memory.
func (c *Coder) Value(p any) { c.codeValue(reflect.ValueOf(p).Elem()) }

// unboundedLen is the maximum for lengths that are limited only by the size of the input.
const unboundedLen = math.MaxInt32

// codeValue encodes or decodes v by its kind. It panics for a kind that has no encoding.
func (c *Coder) codeValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		codeScalar(c, c.Flag, v.Bool(), v.SetBool)
	case reflect.String:
		codeScalar(c, func(s *string) { c.Text(s, unboundedLen) }, v.String(), v.SetString)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		n := codeScalar(c, c.Int64, v.Int(), v.SetInt)
		if v.Int() != n { // SetInt has truncated n
			c.Fail("a number is too large")
		}
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		n := codeScalar(c, c.Uint64, v.Uint(), v.SetUint)
		if v.Uint() != n { // SetUint has truncated n
			c.Fail("a number is too large")
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				c.codeValue(field)
			}
		}
	case reflect.Array:
		for i := range v.Len() {
			c.codeValue(v.Index(i))
		}
	case reflect.Pointer:
		if c.Reading {
			v.Set(reflect.New(v.Type().Elem()))
		}
		c.codeValue(v.Elem())
	case reflect.Slice:
		c.codeSlice(v)
	case reflect.Map:
		c.codeMap(v)
	default:
		panic("wire: there is no encoding for " + v.Type().String())
	}
}

// codeScalar encodes or decodes a value with a method of the Coder, and returns the value. It passes a decoded value to set.
func codeScalar[T any](c *Coder, method func(*T), value T, set func(T)) T {
	method(&value)
	if c.Reading {
		set(value)
	}
	return value
}

func (c *Coder) codeSlice(v reflect.Value) {
	switch p := v.Addr().Interface().(type) {
	case SelfCoder:
		p.Code(c)
	case *[]byte:
		c.Bytes(p, unboundedLen)
	default:
		n := c.Length(v.Len(), unboundedLen, 1)
		for i := 0; i < n && c.Problem == ""; i++ {
			if c.Reading {
				v.Grow(1)
				v.SetLen(i + 1)
			}
			c.codeValue(v.Index(i))
		}
	}
}

// codeMap encodes or decodes a map whose keys are unsigned numbers.
func (c *Coder) codeMap(v reflect.Value) {
	keys := v.MapKeys()
	sorting.Func(keys, func(a, b reflect.Value) int { return cmp.Compare(a.Uint(), b.Uint()) })
	n := c.Length(len(keys), unboundedLen, 1)
	if c.Reading && n > 0 {
		v.Set(reflect.MakeMap(v.Type()))
	}

	var previousKey uint64
	for i := 0; i < n && c.Problem == ""; i++ {
		key := reflect.New(v.Type().Key()).Elem()
		element := reflect.New(v.Type().Elem()).Elem()
		if !c.Reading {
			key.Set(keys[i])
			element.Set(v.MapIndex(key))
		}

		c.codeValue(key)
		c.codeValue(element)
		if i > 0 && key.Uint() <= previousKey {
			c.Fail("the keys of a map are not in ascending order")
		}
		previousKey = key.Uint()
		if c.Reading {
			v.SetMapIndex(key, element)
		}
	}
}

// Union lists the types of the messages of a protocol, each by its zero value. The position of a type is its
// number.
type Union []any

// Bounded is a message that checks the ranges of its own fields after it is decoded.
type Bounded interface{ InBounds() bool }

// TypeNumber returns the number of the message's type. It panics if the union does not have the type.
func (u Union) TypeNumber(message any) byte {
	for i := range u {
		if reflect.TypeOf(u[i]) == reflect.TypeOf(message) {
			return byte(i)
		}
	}
	panic("wire: " + reflect.TypeOf(message).String() + " is not a message of this protocol")
}

// Append adds the encoding of a message to b, without the number of its type. It panics if a SelfCoder fails.
func (u Union) Append(b []byte, message any) []byte {
	v := reflect.New(reflect.TypeOf(message)).Elem() // codeValue needs an addressable copy
	v.Set(reflect.ValueOf(message))
	c := Coder{Out: b}
	c.codeValue(v)
	if c.Problem != "" {
		panic("wire: " + c.Problem)
	}
	return c.Out
}

// Decode reads the rest of the input as a message of the type with this number. A Bounded message must be in
// its bounds. After an error the result is nil.
func (u Union) Decode(c *Coder, typeNumber byte) any {
	if int(typeNumber) >= len(u) {
		c.Fail("its type is unknown")
		return nil
	}
	v := reflect.New(reflect.TypeOf(u[typeNumber])).Elem()
	c.codeValue(v)
	c.End()
	message := v.Interface()
	if m, ok := message.(Bounded); ok && !m.InBounds() {
		c.Fail("a value is out of range")
	}
	if c.Problem != "" {
		return nil
	}
	return message
}
