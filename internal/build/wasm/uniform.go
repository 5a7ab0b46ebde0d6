package wasm

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
)

// WithUniformCalls returns a module that behaves the same and compresses better. Go writes a dozen instructions around
// each call, and some of their arguments differ from one call to the next. They are replaced with instructions
// that are the same everywhere, so that a compressor finds long repetitions.
//
// Only functions with Go's own calling convention are changed.
func WithUniformCalls(module []byte) ([]byte, error) {
	return rewriteGoFunctions(module, func(locals []byte, code []instruction) ([]byte, []instruction) {
		return locals, unwindByReturn(foldStackOffsets(removeRedundant(code)))
	})
}

// WithSharedAddresses does the same for the return addresses of calls. Apply it after WithUniformCalls, which would no
// longer recognize the functions.
func WithSharedAddresses(module []byte) ([]byte, error) {
	return rewriteGoFunctions(module, shareFunctionAddress)
}

// rewriteGoFunctions is like rewriteFunctions, for the functions with Go's calling convention.
func rewriteGoFunctions(module []byte, rewrite func(locals []byte, code []instruction) ([]byte, []instruction)) ([]byte, error) {
	return rewriteFunctions(module, func(body []byte) []byte {
		locals, code, _, ok := readCode(body)
		usesGoConvention := ok && bytes.HasPrefix(body[len(locals):], goPrologue) &&
			bytes.HasPrefix(locals[1:], stackPointerLocalGroup)
		if !usesGoConvention {
			return body
		}

		locals, code = rewrite(locals, code)
		out := bytes.Clone(locals)
		for _, instr := range code {
			out = append(out, instr.bytes...)
		}
		return out
	})
}

// A function of Go has one parameter, which is local 0. It begins by copying the stack pointer from global 0 to local 1.
var (
	stackPointerLocalGroup = []byte{1, typeI32}
	goPrologue             = []byte{opGlobalGet, 0, opLocalSet, localStackPointer}
)

const (
	localStackPointer = 1
	localFunctionBits = 2 // added by shareFunctionAddress
)

// removeRedundant removes nops, and extensions to 64 bits that the next instruction does not need.
func removeRedundant(code []instruction) (out []instruction) {
	for _, instr := range code {
		lastIndex := len(out) - 1
		switch followsExtension := lastIndex >= 0 && out[lastIndex].op == opExtend; {
		case instr.op == opNop:
		case followsExtension && instr.op == opWrap:
			out = out[:lastIndex]
		case followsExtension && instr.op == opI64Eqz:
			out[lastIndex] = plainInstruction(opI32Eqz)
		default:
			out = append(out, instr)
		}
	}
	return out
}

// foldStackOffsets shortens the addresses of variables on the stack. Go extends the stack pointer to 64 bits, adds an
// offset, and wraps the sum to 32 bits. A load or a store can add the offset itself.
func foldStackOffsets(code []instruction) (out []instruction) {
	for n := 0; n < len(code); n++ {
		out = append(out, code[n])
		if !startsWith(code[n:], opLocalGet, opExtend, opI64Const, opI64Add, opWrap) || code[n].arg != localStackPointer {
			continue
		}
		offset := code[n+2].arg
		if offset < 0 || offset > math.MaxInt32 {
			continue
		}
		n += 4 // skip the extension, the constant, the addition and the wrap
		if access := findMemoryAccess(code[n+1:]); access != nil {
			*access = withOffset(*access, offset)
		} else {
			out = append(out, constInstruction(opI32Const, offset), plainInstruction(opI32Add))
		}
	}
	return out
}

// findMemoryAccess returns the load or store in code that uses the address which was computed just before code. It returns
// nil if anything but simple arithmetic comes first.
func findMemoryAccess(code []instruction) *instruction {
	operandsAbove := 0 // on top of the address
	for n, instr := range code {
		switch op := instr.op; {
		case isLoad(op) && operandsAbove == 0, isStore(op) && operandsAbove == 1:
			return &code[n]
		case op == opLocalGet, op == opGlobalGet, op == opI32Const, op == opI64Const:
			operandsAbove++
		case operandsAbove >= 1 && isUnary(op):
		case operandsAbove >= 2 && op >= opI64Add && op <= opI64Rotr:
			operandsAbove--
		default:
			return nil
		}
	}
	return nil
}

// isUnary reports whether op is one of the known instructions that take one operand and leave one result.
func isUnary(op byte) bool { return isLoad(op) || op == opWrap || op == opExtend || op == opLocalTee }

// withOffset returns a load or store whose offset is larger by extraOffset.
func withOffset(access instruction, extraOffset int64) instruction {
	r := Reader{access.bytes[1:]}
	alignment, offset := r.Unsigned(), r.Unsigned()
	access.bytes = binary.AppendUvarint(binary.AppendUvarint([]byte{access.op}, alignment), offset+uint64(extraOffset))
	return access
}

// unwindByReturn changes how a function yields to another goroutine. After each call, Go may branch out of the
// outermost block, after which the function returns 1. The depth of that branch differs from call to call. A return
// has no depth.
func unwindByReturn(code []instruction) (out []instruction) {
	tailStart := max(0, len(code)-3)
	endsByReturning1 := startsWith(code[tailStart:], opEnd, opI32Const, opEnd) && code[tailStart+1].arg == 1
	if !endsByReturning1 || !startsWith(code, opGlobalGet, opLocalSet, opBlock) {
		return code
	}

	unwind := []instruction{
		indexInstruction(opIf, typeVoid),
		constInstruction(opI32Const, 1), plainInstruction(opReturn),
		plainInstruction(opEnd),
	}

	depth := int64(0)
	for n, instr := range code {
		switch instr.op {
		case opBlock, opLoop, opIf:
			depth++
		case opEnd:
			depth--
			if depth == 0 && n != tailStart { // something else follows the outermost block
				return code
			}
		}

		if instr.op == opBrIf && instr.arg == depth-1 {
			out = append(out, unwind...)
		} else {
			out = append(out, instr)
		}
	}
	return out
}

// shareFunctionAddress takes the number of the function out of its return addresses. Before each call, Go stores a
// constant with that number in the high bits and the resume point in the low 16 bits. After the rewrite,
// the high bits are in a new local, and each call adds its resume point.
func shareFunctionAddress(locals []byte, code []instruction) ([]byte, []instruction) {
	const resumePointMask = 1<<16 - 1
	isReturnAddress := func(n int) bool {
		isStoredConstant := n >= 2 && startsWith(code[n-2:], opGlobalSet, opLocalGet, opI64Const, opI64Store)
		return isStoredConstant && uint64(code[n].arg) > resumePointMask // Go 1.28 sets the highest bit
	}

	firstReturnAddress := 0
	for firstReturnAddress < len(code) && !isReturnAddress(firstReturnAddress) {
		firstReturnAddress++
	}
	if firstReturnAddress == len(code) {
		return locals, code
	}

	functionBits := code[firstReturnAddress].arg &^ resumePointMask

	// The new local is inserted right after the stack pointer, so the index of every later local grows by one.
	out := []instruction{constInstruction(opI64Const, functionBits), indexInstruction(opLocalSet, localFunctionBits)}
	for n, instr := range code {
		switch {
		case isReturnAddress(n) && instr.arg&^resumePointMask == functionBits:
			out = append(out, indexInstruction(opLocalGet, localFunctionBits),
				constInstruction(opI64Const, instr.arg&resumePointMask), plainInstruction(opI64Add))
		case instr.op >= opLocalGet && instr.op <= opLocalTee && instr.arg >= localFunctionBits:
			out = append(out, indexInstruction(instr.op, instr.arg+1))
		default:
			out = append(out, instr)
		}
	}

	// The locals are a count of groups, and for each group a count and a type. Go has few groups, so their count is one byte.
	groupCount := locals[0]
	otherGroups := locals[1+len(stackPointerLocalGroup):]
	return slices.Concat([]byte{groupCount + 1}, stackPointerLocalGroup, []byte{1, typeI64}, otherGroups), out
}
