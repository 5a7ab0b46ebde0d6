package wasm

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
)

// Uniform returns a module that behaves the same and compresses better. Go writes a dozen instructions around each
// call, and some of their numbers differ from one call to the next. Uniform replaces them with instructions
// that are the same everywhere, so that a compressor finds long repetitions.
//
// Only functions with Go's own calling convention are changed.
func Uniform(module []byte) ([]byte, error) {
	return withFunctions(module, func(body []byte) []byte {
		locals, code, _, ok := readCode(body)
		if !ok || !bytes.HasPrefix(body[len(locals):], goEntry) || !bytes.HasPrefix(locals[1:], goLocals) {
			return body
		}
		code = returnToUnwind(foldStackOffsets(withoutDetours(code)))
		locals, code = shareFunctionAddress(locals, code)
		out := bytes.Clone(locals)
		for _, i := range code {
			out = append(out, i.bytes...)
		}
		return out
	})
}

// A function of Go has one parameter, which is local 0. It begins by copying the stack pointer to local 1.
var (
	goLocals = []byte{1, typeI32}
	goEntry  = []byte{opGlobalGet, 0, opLocalSet, localStack}
)

const (
	localStack    = 1
	localFunction = 2 // added by shareFunctionAddress
)

// withoutDetours removes nops, and extensions to 64 bits that the next instruction does not need.
func withoutDetours(code []instruction) (out []instruction) {
	for _, i := range code {
		last := len(out) - 1
		switch extended := last >= 0 && out[last].op == opExtend; {
		case i.op == opNop:
		case extended && i.op == opWrap:
			out = out[:last]
		case extended && i.op == opI64Eqz:
			out[last] = plain(opI32Eqz)
		default:
			out = append(out, i)
		}
	}
	return out
}

// foldStackOffsets shortens the addresses of variables on the stack. Go extends the stack pointer to 64 bits, adds an
// offset, and wraps the sum to 32 bits. A load or a store can add the offset itself.
func foldStackOffsets(code []instruction) (out []instruction) {
	for n := 0; n < len(code); n++ {
		out = append(out, code[n])
		if !startsWith(code[n:], opLocalGet, opExtend, opI64Const, opI64Add, opWrap) || code[n].arg != localStack {
			continue
		}
		offset := code[n+2].arg
		if offset < 0 || offset > math.MaxInt32 {
			continue
		}
		n += 4
		if access := accessOf(code[n+1:]); access != nil {
			*access = withOffset(*access, offset)
		} else {
			out = append(out, constant(opI32Const, offset), plain(opI32Add))
		}
	}
	return out
}

// accessOf returns the load or store in code that uses the address which was computed just before code. It returns nil
// if anything but simple arithmetic comes first.
func accessOf(code []instruction) *instruction {
	above := 0 // the number of operands on top of the address
	for n, i := range code {
		switch op := i.op; {
		case isLoad(op) && above == 0, isStore(op) && above == 1:
			return &code[n]
		case op == opLocalGet, op == opGlobalGet, op == opI32Const, op == opI64Const:
			above++
		case above >= 1 && (isLoad(op) || op == opWrap || op == opExtend || op == opLocalTee):
		case above >= 2 && op >= opI64Add && op <= opI64Rotr:
			above--
		default:
			return nil
		}
	}
	return nil
}

// withOffset returns a load or store whose offset is larger by more.
func withOffset(access instruction, more int64) instruction {
	r := Reader{access.bytes[1:]}
	alignment, offset := r.Number(), r.Number()
	access.bytes = binary.AppendUvarint(binary.AppendUvarint([]byte{access.op}, alignment), offset+uint64(more))
	return access
}

// returnToUnwind changes how a function yields to another goroutine. After each call, Go may branch out of the
// outermost block, after which the function returns 1. The depth of that branch differs from call to call. A return
// has no depth.
func returnToUnwind(code []instruction) (out []instruction) {
	if tail := code[max(0, len(code)-3):]; !startsWith(tail, opEnd, opI32Const, opEnd) || tail[1].arg != 1 ||
		!startsWith(code, opGlobalGet, opLocalSet, opBlock) {
		return code
	}
	unwind := []instruction{indexed(opIf, void), constant(opI32Const, 1), plain(opReturn), plain(opEnd)}
	open := int64(0)
	for n, i := range code {
		switch i.op {
		case opBlock, opLoop, opIf:
			open++
		case opEnd:
			if open--; open == 0 && n != len(code)-3 { // something else follows the outermost block
				return code
			}
		}
		if i.op == opBrIf && i.arg == open-1 {
			out = append(out, unwind...)
		} else {
			out = append(out, i)
		}
	}
	return out
}

// shareFunctionAddress takes the number of the function out of its return addresses. Before each call, Go stores a
// constant with that number in the high bits and the place in the function in the low 16 bits. Now the high bits are
// in a new local, and each call adds its place.
func shareFunctionAddress(locals []byte, code []instruction) ([]byte, []instruction) {
	const place = 1<<16 - 1
	isReturnAddress := func(n int) bool {
		return n >= 2 && startsWith(code[n-2:], opGlobalSet, opLocalGet, opI64Const, opI64Store) && code[n].arg > place
	}
	first := 0
	for first < len(code) && !isReturnAddress(first) {
		first++
	}
	if first == len(code) {
		return locals, code
	}
	function := code[first].arg &^ place
	out := []instruction{constant(opI64Const, function), indexed(opLocalSet, localFunction)}
	for n, i := range code {
		switch {
		case isReturnAddress(n) && i.arg&^place == function:
			out = append(out, indexed(opLocalGet, localFunction), constant(opI64Const, i.arg&place), plain(opI64Add))
		case i.op >= opLocalGet && i.op <= opLocalTee && i.arg >= localFunction:
			out = append(out, indexed(i.op, i.arg+1))
		default:
			out = append(out, i)
		}
	}
	// The locals are a count of groups, and for each group a count and a type. Go has few groups, so their count is one byte.
	return slices.Concat([]byte{locals[0] + 1}, goLocals, []byte{1, typeI64}, locals[1+len(goLocals):]), out
}
