package wire

import (
	"cmp"
	"math"
	"reflect"
	"slices"
)

// Coded is a slice type with an encoding of its own, which Value uses instead of the usual one.
type Coded interface{ Code(*Coder) }

// Value encodes or decodes everything that p points to, so a struct needs no code of its own. It is slower
// than the other methods.
//
// A struct is its exported fields in order. An array is its elements. A string, slice or
// map begins with its length. The keys of a map are unsigned numbers, in ascending order. An empty slice or map is
// decoded as nil.
//
// Only the size of the input bounds a length. Decoding allocates memory as it reads elements, so a false length costs
// none.
func (c *Coder) Value(p any) { c.value(reflect.ValueOf(p).Elem()) }

// unbounded is the limit of a length that only the input bounds.
const unbounded = math.MaxInt32

// value encodes or decodes v by its kind. It panics for a kind that has no encoding.
func (c *Coder) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		code(c, c.Flag, v.Bool(), v.SetBool)
	case reflect.String:
		code(c, func(s *string) { c.Text(s, unbounded) }, v.String(), v.SetString)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if n := code(c, c.Signed, v.Int(), v.SetInt); v.Int() != n {
			c.Fail("a number is too large")
		}
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if n := code(c, c.Wide, v.Uint(), v.SetUint); v.Uint() != n {
			c.Fail("a number is too large")
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				c.value(field)
			}
		}
	case reflect.Array:
		for i := range v.Len() {
			c.value(v.Index(i))
		}
	case reflect.Pointer:
		if c.Reading {
			v.Set(reflect.New(v.Type().Elem()))
		}
		c.value(v.Elem())
	case reflect.Slice:
		c.slice(v)
	case reflect.Map:
		c.sortedMap(v)
	default:
		panic("wire: there is no encoding for " + v.Type().String())
	}
}

// code encodes or decodes a value with a method of the Coder, and returns the value. It passes a decoded value to set.
func code[T any](c *Coder, method func(*T), value T, set func(T)) T {
	method(&value)
	if c.Reading {
		set(value)
	}
	return value
}

func (c *Coder) slice(v reflect.Value) {
	switch p := v.Addr().Interface().(type) {
	case Coded:
		p.Code(c)
	case *[]byte:
		c.Bytes(p, unbounded)
	default:
		n := c.Count(v.Len(), unbounded, 1)
		for i := 0; i < n && c.Problem == ""; i++ {
			if c.Reading {
				v.Grow(1)
				v.SetLen(i + 1)
			}
			c.value(v.Index(i))
		}
	}
}

// sortedMap encodes or decodes a map whose keys are unsigned numbers.
func (c *Coder) sortedMap(v reflect.Value) {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(a.Uint(), b.Uint()) })
	n := c.Count(len(keys), unbounded, 1)
	if c.Reading && n > 0 {
		v.Set(reflect.MakeMap(v.Type()))
	}
	var last uint64
	for i := 0; i < n && c.Problem == ""; i++ {
		key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		if !c.Reading {
			key.Set(keys[i])
			element.Set(v.MapIndex(key))
		}
		c.value(key)
		c.value(element)
		if i > 0 && key.Uint() <= last {
			c.Fail("the keys of a map are not in rising order")
		}
		if last = key.Uint(); c.Reading {
			v.SetMapIndex(key, element)
		}
	}
}

// Union lists the types of the messages of a protocol, each by its zero value. The position of a type is its
// number.
type Union []any

// Bounded is a message with bounds that its type does not express.
type Bounded interface{ InBounds() bool }

// Number returns the number of the message's type. It panics if the union does not have the type.
func (u Union) Number(message any) byte {
	for i := range u {
		if reflect.TypeOf(u[i]) == reflect.TypeOf(message) {
			return byte(i)
		}
	}
	panic("wire: " + reflect.TypeOf(message).String() + " is not a message of this protocol")
}

// Append adds the encoding of a message to b, without the number of its type. It panics if a Coded fails.
func (u Union) Append(b []byte, message any) []byte {
	c, v := Coder{Out: b}, reflect.New(reflect.TypeOf(message)).Elem()
	v.Set(reflect.ValueOf(message))
	if c.value(v); c.Problem != "" {
		panic("wire: " + c.Problem)
	}
	return c.Out
}

// Decode reads the rest of the input as a message of the type with this number. A Bounded message must be in
// its bounds. After an error the result is nil.
func (u Union) Decode(c *Coder, number byte) any {
	if int(number) >= len(u) {
		c.Fail("its type is unknown")
		return nil
	}
	v := reflect.New(reflect.TypeOf(u[number])).Elem()
	c.value(v)
	c.End()
	message := v.Interface()
	if m, ok := message.(Bounded); ok && !m.InBounds() {
		c.Fail("a value is out of its bounds")
	}
	if c.Problem != "" {
		return nil
	}
	return message
}
