package explore

import (
	"math/bits"
	"reflect"

	"parley/consensus"
)

// fingerprint returns a hash of everything that decides what an engine does next. Two engines with the
// same fingerprint behave in the same way.
//
// It reads the fields of the engine by reflection, so no engine needs code for it, and no field can be forgotten. The
// exploration has no time. So it leaves out times and the random generator, which only chooses times. The engine must
// be a fresh clone, because the marks of shared memory differ otherwise and are not part of the state.
func fingerprint(e consensus.Engine) uint64 { return hashValue(17, reflect.ValueOf(e)) }

var (
	typeTime = reflect.TypeFor[consensus.Time]()
	typeRand = reflect.TypeFor[consensus.Rand]()
	typeInfo = reflect.TypeFor[*consensus.MachineInfo]()
)

// hashValue adds a value to a hash. The small constants are arbitrary, and only keep different cases apart.
func hashValue(h uint64, v reflect.Value) uint64 {
	switch v.Kind() {
	case reflect.Bool:
		if v.Bool() {
			return mix(h, 1)
		}
		return mix(h, 2)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if v.Type() == typeTime {
			return h
		}
		return mix(h, uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if v.Type() == typeRand {
			return h
		}
		return mix(h, v.Uint())
	case reflect.String:
		return mix(h, consensus.Hash([]byte(v.String())))
	case reflect.Slice, reflect.Array:
		h = mix(h, uint64(v.Len()))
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
			return mix(h, 3)
		}
		return hashValue(mix(h, 4), v.Elem())
	case reflect.Map:
		sum := uint64(v.Len())
		for pairs := v.MapRange(); pairs.Next(); { // in any order: the sum is the same
			sum += hashValue(hashValue(5, pairs.Key()), pairs.Value())
		}
		return mix(h, sum)
	}
	return h // functions do not change
}

// mix adds a number to a hash.
func mix(h, x uint64) uint64 { return consensus.Mix(bits.RotateLeft64(h, 23) ^ x) }
