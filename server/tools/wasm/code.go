package wasm

import (
	"encoding/binary"
	"slices"
)

// withFunctions returns a module in which the body of each function is rewritten.
func withFunctions(module []byte, rewrite func(body []byte) []byte) (out []byte, err error) {
	defer func() {
		if recover() != nil { // an index out of range: the file is cut short
			out, err = nil, ErrModule
		}
	}()
	r, err := Sections(module)
	if err != nil {
		return nil, err
	}
	out = append(out, module[:headSize]...)
	for len(r.B) > 0 {
		id, content := r.Byte(), r.Bytes()
		if id == SectionCode {
			bodies := Reader{content}
			n := bodies.Number()
			content = binary.AppendUvarint(nil, n)
			for range n {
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
	opI64Store     = 0x37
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

	void    = 0x40 // the type of a block without a result
	typeI32 = 0x7f
	typeI64 = 0x7e
)

func isLoad(op byte) bool  { return op >= 0x28 && op <= 0x35 }
func isStore(op byte) bool { return op >= 0x36 && op <= 0x3e }

// plain returns an instruction without an argument.
func plain(op byte) instruction { return instruction{op: op, bytes: []byte{op}} }

// indexed returns an instruction with a local or a block type.
func indexed(op byte, index int64) instruction {
	return instruction{op, binary.AppendUvarint([]byte{op}, uint64(index)), index}
}

// constant returns an i32.const or an i64.const.
func constant(op byte, value int64) instruction {
	return instruction{op, appendSigned([]byte{op}, int(value)), value}
}

// startsWith reports whether the first instructions of code are ops.
func startsWith(code []instruction, ops ...byte) bool {
	return len(code) >= len(ops) && slices.EqualFunc(code[:len(ops)], ops, func(i instruction, op byte) bool { return i.op == op })
}

// readCode reads the body of a function: the types of its locals, undecoded, and its instructions. The result table has
// the targets of its br_table. Go writes at most one of these. It returns false when there is an instruction that Go
// 1.26 does not write.
func readCode(body []byte) (locals []byte, code []instruction, table []int, ok bool) {
	r := Reader{body}
	for n := r.Number(); n > 0; n-- {
		r.Number()
		r.Byte()
	}
	locals = body[:len(body)-len(r.B)]
	for len(r.B) > 0 {
		rest := r.B
		i := instruction{op: r.Byte()}
		switch op := i.op; {
		case op >= opBlock && op <= opIf:
			i.arg = int64(r.Byte())
		case op == opBr, op == opBrIf, op == opCall, op >= opLocalGet && op <= opGlobalSet:
			i.arg = int64(r.Number())
		case op == opI32Const, op == opI64Const:
			i.arg = r.Signed()
		case op == opBrTable && table == nil:
			for n := r.Number() + 1; n > 0; n-- {
				table = append(table, int(r.Number()))
			}
		case op == opCallIndirect, isLoad(op), isStore(op):
			r.Number()
			r.Number()
		case op == opMemorySize, op == opMemoryGrow:
			r.Byte()
		case op == opF32Const:
			r.B = r.B[4:]
		case op == opF64Const:
			r.B = r.B[8:]
		case op == opPrefix:
			switch r.Byte() {
			case 0, 1, 2, 3, 4, 5, 6, 7: // truncations that saturate
			case 10: // memory.copy
				r.B = r.B[2:]
			case 11: // memory.fill
				r.B = r.B[1:]
			default:
				return nil, nil, nil, false
			}
		case op <= opNop, op == opElse, op == opEnd, op == opReturn, op == opDrop, op == opSelect, op >= opI32Eqz && op <= opLastNumeric:
		default:
			return nil, nil, nil, false
		}
		i.bytes = rest[:len(rest)-len(r.B)]
		code = append(code, i)
	}
	return locals, code, table, true
}
