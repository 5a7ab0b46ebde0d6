package wasm

import (
	"encoding/binary"
	"slices"
)

// rewriteFunctions returns a module in which the body of each function is replaced by the result of rewrite.
func rewriteFunctions(module []byte, rewrite func(body []byte) []byte) (out []byte, err error) {
	defer func() {
		if recover() != nil { // an index out of range: the file is cut short
			out, err = nil, ErrModule
		}
	}()
	r, err := Sections(module)
	if err != nil {
		return nil, err
	}
	out = append(out, module[:preambleSize]...)
	for len(r.Unread) > 0 {
		id, content := r.Byte(), r.Bytes()
		if id == SectionCode {
			bodies := Reader{content}
			bodyCount := bodies.Unsigned()
			content = binary.AppendUvarint(nil, bodyCount)
			for range bodyCount {
				content = appendBytes(content, rewrite(bodies.Bytes()))
			}
		}
		out = appendBytes(append(out, id), content)
	}
	return out, nil
}

// instruction is one instruction of a function.
type instruction struct {
	op    byte
	bytes []byte
	arg   int64 // the block type, depth, index or constant, if the instruction has one
}

// The codes of the instructions that the rewrites have to recognize.
const (
	opNop          = 0x01
	opBlock        = 0x02
	opLoop         = 0x03
	opIf           = 0x04
	opElse         = 0x05
	opEnd          = 0x0b
	opBr           = 0x0c
	opBrIf         = 0x0d
	opBrTable      = 0x0e
	opReturn       = 0x0f
	opCall         = 0x10
	opCallIndirect = 0x11
	opDrop         = 0x1a
	opSelect       = 0x1b
	opLocalGet     = 0x20
	opLocalSet     = 0x21
	opLocalTee     = 0x22
	opGlobalGet    = 0x23
	opGlobalSet    = 0x24
	opI32Load      = 0x28 // the first load
	opI64Load32U   = 0x35 // the last load
	opI32Store     = 0x36 // the first store
	opI64Store     = 0x37
	opI64Store32   = 0x3e // the last store
	opMemorySize   = 0x3f
	opMemoryGrow   = 0x40
	opI32Const     = 0x41
	opI64Const     = 0x42
	opF32Const     = 0x43
	opF64Const     = 0x44
	opI32Eqz       = 0x45
	opI64Eqz       = 0x50
	opI32Add       = 0x6a
	opI64Add       = 0x7c
	opI64Rotr      = 0x8a // the last of the operations on two i64, which begin with opI64Add
	opWrap         = 0xa7 // i32.wrap_i64
	opExtend       = 0xad // i64.extend_i32_u
	opLastNumeric  = 0xc4 // the numeric instructions begin with opI32Eqz, and have no arguments
	opPrefix       = 0xfc // a second byte selects the instruction

	typeVoid = 0x40 // the type of a block without a result
	typeI32  = 0x7f
	typeI64  = 0x7e
)

func isLoad(op byte) bool  { return op >= opI32Load && op <= opI64Load32U }
func isStore(op byte) bool { return op >= opI32Store && op <= opI64Store32 }

// plainInstruction returns an instruction without an argument.
func plainInstruction(op byte) instruction { return instruction{op: op, bytes: []byte{op}} }

// indexInstruction returns an instruction whose argument is the index of a local, a block type, or a depth.
func indexInstruction(op byte, index int64) instruction {
	return instruction{op, binary.AppendUvarint([]byte{op}, uint64(index)), index}
}

// constInstruction returns an i32.const or an i64.const.
func constInstruction(op byte, value int64) instruction {
	return instruction{op, appendSigned([]byte{op}, int(value)), value}
}

// startsWith reports whether the first instructions of code are ops.
func startsWith(code []instruction, ops ...byte) bool {
	hasOp := func(i instruction, op byte) bool { return i.op == op }
	return len(code) >= len(ops) && slices.EqualFunc(code[:len(ops)], ops, hasOp)
}

// readCode reads the body of a function: the types of its locals, undecoded, and its instructions. jumpTable has the
// targets of the br_table, of which Go writes at most one. ok is false if the body has an instruction that Go 1.27 does
// not write.
func readCode(body []byte) (locals []byte, code []instruction, jumpTable []int, ok bool) {
	r := Reader{body}
	for n := r.Unsigned(); n > 0; n-- {
		r.Unsigned() // how many locals are in the group
		r.Byte()     // their type
	}
	locals = body[:len(body)-len(r.Unread)]

	for len(r.Unread) > 0 {
		rest := r.Unread
		instr := instruction{op: r.Byte()}
		switch op := instr.op; {
		case op >= opBlock && op <= opIf:
			instr.arg = int64(r.Byte())
		case op == opBr, op == opBrIf, op == opCall, op >= opLocalGet && op <= opGlobalSet:
			instr.arg = int64(r.Unsigned())
		case op == opI32Const, op == opI64Const:
			instr.arg = r.Signed()
		case op == opBrTable && jumpTable == nil:
			for n := r.Unsigned() + 1; n > 0; n-- { // the default target is one more
				jumpTable = append(jumpTable, int(r.Unsigned()))
			}
		case op == opCallIndirect, isLoad(op), isStore(op):
			r.Unsigned() // the type, or the alignment
			r.Unsigned() // the table, or the offset
		case op == opMemorySize, op == opMemoryGrow:
			r.Byte()
		case op == opF32Const:
			r.Unread = r.Unread[4:]
		case op == opF64Const:
			r.Unread = r.Unread[8:]
		case op == opPrefix:
			switch r.Byte() {
			case 0, 1, 2, 3, 4, 5, 6, 7: // truncations that saturate
			case 10: // memory.copy
				r.Unread = r.Unread[2:]
			case 11: // memory.fill
				r.Unread = r.Unread[1:]
			default:
				return nil, nil, nil, false
			}
		case op <= opNop, op == opElse, op == opEnd, op == opReturn, op == opDrop, op == opSelect: // no argument
		case op >= opI32Eqz && op <= opLastNumeric: // no argument
		default:
			return nil, nil, nil, false
		}

		instr.bytes = rest[:len(rest)-len(r.Unread)]
		code = append(code, instr)
	}
	return locals, code, jumpTable, true
}
