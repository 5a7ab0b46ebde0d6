package modelcheck

import (
	"math/bits"
	"reflect"

	"parley/consensus"
)

// fingerprint returns a hash of everything that decides what an engine does next. Two engines with the
// same fingerprint behave in the same way.
//
// It reads the fields of the engine by reflection, so no engine needs code for it, and no field can be forgotten. The
// model check has no time. So the hash leaves out times, and the random generator, which only chooses times. The engine
// must be a fresh clone: engines record which memory they share with clones, and that record must not affect the hash.
func fingerprint(e consensus.Engine) uint64 { return hashValue(tagEngine, reflect.ValueOf(e)) }

var (
	typeTime = reflect.TypeFor[consensus.Time]()
	typeRand = reflect.TypeFor[consensus.Rand]()
	typeInfo = reflect.TypeFor[*consensus.MachineInfo]()
)

// The tags are arbitrary numbers that keep different cases apart in a hash.
const tagTrue, tagFalse, tagNil, tagPointer, tagMapEntry, tagEngine = 1, 2, 3, 4, 5, 17

// hashValue adds a value to a hash.
func hashValue(h uint64, v reflect.Value) uint64 {
	switch v.Kind() {
	case reflect.Bool:
		if v.Bool() {
			return mixHash(h, tagTrue)
		}
		return mixHash(h, tagFalse)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if v.Type() == typeTime {
			return h
		}
		return mixHash(h, uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if v.Type() == typeRand {
			return h
		}
		return mixHash(h, v.Uint())
	case reflect.String:
		return mixHash(h, consensus.Hash([]byte(v.String())))
	case reflect.Slice, reflect.Array:
		h = mixHash(h, uint64(v.Len()))
		for i := range v.Len() {
			h = hashValue(h, v.Index(i))
		}
		return h
	case reflect.Struct:
		for i := range v.NumField() {
			h = hashValue(h, v.Field(i))
		}
		return h
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() || v.Type() == typeInfo {
			return mixHash(h, tagNil)
		}
		return hashValue(mixHash(h, tagPointer), v.Elem())
	case reflect.Map:
		sum := uint64(v.Len())
		for pairs := v.MapRange(); pairs.Next(); { // in any order: the sum is the same
			sum += hashValue(hashValue(tagMapEntry, pairs.Key()), pairs.Value())
		}
		return mixHash(h, sum)
	}
	return h // functions do not change
}

// mixHash adds a number to a hash. The rotation makes the result depend on the order of the numbers.
func mixHash(h, x uint64) uint64 { return consensus.Mix(bits.RotateLeft64(h, 23) ^ x) }
