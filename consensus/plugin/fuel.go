package plugin

import "errors"

// Instructions.
const (
	opUnreachable = 0x00
	opBlock       = 0x02
	opLoop        = 0x03
	opIf          = 0x04
	opEnd         = 0x0b
	opGlobalGet   = 0x23
	opGlobalSet   = 0x24
	opConst       = 0x41 // i32.const
	opLess        = 0x48 // i32.lt_s
	opSubtract    = 0x6b // i32.sub
	opShiftRight  = 0x76 // i32.shr_u
	opBulk        = 0xfc // the prefix of bulk memory and other instructions
	opSIMD        = 0xfd // the prefix of SIMD

	noValues = 0x40 // the type of a block without parameters and results
)

// Bounds of the code.
const (
	localsMax    = 50_000  // locals of one function
	allLocalsMax = 1 << 22 // locals of all functions. A few bytes declare thousands, and a runtime needs memory for each.
	bodyMax      = 7 << 20 // bytes of a function with its fuel checks. The limit of browsers is a little higher.
)

var errTooMuchCode = errors.New("the module has too much code, in total or in one function")

var errUnsupported = errors.New("the module uses a feature that Parley does not support, such as threads, exceptions, garbage collection or multiple memories: build it for plain WebAssembly 2.0")

// addFuelChecks appends the body of a function to out. The new body uses fuel when it is called, in each iteration of a
// loop, and for the bytes that one instruction copies. It traps when the global at fuelIndex is below 0.
func addFuelChecks(out, body []byte, fuelIndex int) ([]byte, error) {
	r := reader{unread: body}
	if _, err := readLocals(&r); err != nil {
		return nil, err
	}

	charge := appendCharge(nil, fuelIndex, iterationCost(len(body)))
	copiedUpTo := len(body) - len(r.unread) // out has the body up to this offset
	out = append(append(out, body[:copiedUpTo]...), charge...)

	for len(r.unread) > 0 {
		opStart := len(body) - len(r.unread)
		op := r.byte()
		copiesMemory, err := skipOperands(&r, op, fuelIndex)
		switch {
		case err != nil:
			return nil, err
		case len(out)+len(body)-copiedUpTo > bodyMax:
			return nil, errTooMuchCode
		case op == opLoop:
			// A branch to a loop jumps to the start of its body, so a charge there is paid in every iteration.
			loopStart := len(body) - len(r.unread)
			out = append(append(out, body[copiedUpTo:loopStart]...), charge...)
			copiedUpTo = loopStart
		case copiesMemory:
			out = appendCopyCharge(append(out, body[copiedUpTo:opStart]...), fuelIndex)
			copiedUpTo = opStart
		}
	}

	if r.failed {
		return nil, errDamaged
	}
	return append(out, body[copiedUpTo:]...), nil
}

// iterationCost returns an instruction that pushes the cost of a call or an iteration: 1, and 1 more for each 2 KiB of
// the function.
func iterationCost(bodySize int) []byte {
	const oneByteConstMax = 63
	return []byte{opConst, byte(min(1+bodySize/(2<<10), oneByteConstMax))}
}

// appendCopyCharge appends the charge for an instruction that copies or fills memory. The size is on top of the stack.
// The new instructions save it in the global after the fuel, charge 1/64 of it, and push it again.
func appendCopyCharge(b []byte, fuelIndex int) []byte {
	const divideBy64 = 6 // as a shift
	getSize := appendNumber([]byte{opGlobalGet}, fuelIndex+1)
	b = appendNumber(append(b, opGlobalSet), fuelIndex+1)
	b = appendCharge(b, fuelIndex, append(getSize, opConst, divideBy64, opShiftRight))
	return append(b, getSize...)
}

// readLocals reads the beginning of a function, and returns the number of its locals.
func readLocals(r *reader) (locals uint64, err error) {
	for range r.listLength() {
		locals += uint64(r.number())
		if err := skipType(r); err != nil {
			return 0, err
		}
	}
	if locals > localsMax {
		return 0, errUnsupported
	}
	return locals, nil
}

// appendCharge appends instructions that subtract from the fuel, and trap if it is then below 0. The instructions in cost
// compute the amount.
func appendCharge(b []byte, fuelIndex int, cost []byte) []byte {
	getFuel := appendNumber([]byte{opGlobalGet}, fuelIndex)
	b = appendNumber(append(append(append(b, getFuel...), cost...), opSubtract, opGlobalSet), fuelIndex)
	return append(append(b, getFuel...), opConst, 0, opLess, opIf, noValues, opUnreachable, opEnd)
}

// skipOperands reads the rest of an instruction. It reports whether the instruction copies or fills memory.
// The opcodes are those of section 5.4 of the WebAssembly specification.
func skipOperands(r *reader, op byte, globalCount int) (copiesMemory bool, err error) {
	switch {
	case op == opGlobalGet, op == opGlobalSet:
		if r.number() >= uint32(globalCount) { // The engine must not reach its own fuel.
			return false, errDamaged
		}
	case op <= 0x01, op == 0x05, op == opEnd, op == 0x0f, op == 0x1a, op == 0x1b, op >= 0x45 && op <= 0xc4, op == 0xd1:
		// unreachable, nop, else, end, return, drop, select, arithmetic, ref.is_null
	case op >= opBlock && op <= opIf:
		return false, skipType(r)
	case op == 0x0c, op == 0x0d, op == 0x10, op >= 0x20 && op <= 0x26, op >= 0x3f && op <= 0x42, op == 0xd0, op == 0xd2:
		// br, br_if, call, locals, table.get and set, memory.size and grow, integer constants, ref.null, ref.func
		r.number()
	case op == 0x11: // call_indirect
		r.number()
		r.number()
	case op >= 0x28 && op <= 0x3e: // loads and stores
		return false, skipAddress(r)
	case op == 0x0e: // br_table
		for range r.listLength() + 1 {
			r.number()
		}
	case op == 0x1c: // select with a type
		r.number()
		return false, skipType(r)
	case op == 0x43: // f32.const
		r.bytes(4)
	case op == 0x44: // f64.const
		r.bytes(8)
	case op == opBulk:
		return skipBulk(r)
	case op == opSIMD:
		return false, skipSIMD(r)
	default:
		return false, errUnsupported
	}
	return false, nil
}

// skipType reads the type of a value or a block. It refuses the longer types of later versions of WebAssembly. A runtime
// would read them as one type, and this package as a type and an instruction. So a loop could escape its fuel check.
func skipType(r *reader) error {
	const refNull, ref = 0x63, 0x64
	if len(r.unread) > 0 && (r.unread[0] == refNull || r.unread[0] == ref) {
		return errUnsupported
	}
	r.number()
	return nil
}

// skipAddress reads the alignment and the offset of a load or store. It refuses the longer form that names a memory.
func skipAddress(r *reader) error {
	const namesMemory = 1 << 6
	if r.number() >= namesMemory {
		return errUnsupported
	}
	r.number()
	return nil
}

// skipBulk reads the rest of an instruction that begins with opBulk. Those that change tables are refused, because
// nothing would limit their memory and time.
func skipBulk(r *reader) (copiesMemory bool, err error) {
	const lastConversion, memoryInit, dataDrop, memoryCopy, memoryFill = 7, 8, 9, 10, 11
	switch op := r.number(); {
	case op <= lastConversion:
		return false, nil
	case op == dataDrop, op == memoryFill:
		r.number()
		return op == memoryFill, nil
	case op == memoryInit, op == memoryCopy:
		r.number()
		r.number()
		return true, nil
	}
	return false, errUnsupported
}

// skipSIMD reads the rest of an instruction that begins with opSIMD.
func skipSIMD(r *reader) error {
	op := r.number()
	if op <= 11 || op >= 84 && op <= 93 { // loads and stores
		if err := skipAddress(r); err != nil {
			return err
		}
	}
	switch {
	case op == 12, op == 13: // v128.const, i8x16.shuffle
		r.bytes(16)
	case op >= 21 && op <= 34, op >= 84 && op <= 91: // with the number of a lane
		r.byte()
	case op > 255: // relaxed SIMD, whose results differ between processors
		return errUnsupported
	}
	return nil
}
