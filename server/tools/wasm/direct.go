package wasm

import (
	"bytes"
	"encoding/binary"
)

// Direct returns a module whose functions jump forward directly. It behaves the same, runs a
// fifth faster, and is a twentieth smaller when it is compressed.
//
// When a goroutine resumes, Go has to enter a function in its middle. So each function starts
// with a table of its pieces:
//
//	loop
//	  block block block          one for each piece
//	    local.get 0 br_table     to the piece that local 0 names
//	  end
//	  first piece
//	  end
//	  second piece
//	  end
//	  …
//	end
//
// Go's compiler uses this table for every jump as well: i32.const piece, local.set 0, br to
// the loop. When the piece comes later in the function, one instruction is enough: a br out of the
// blocks in front of it, or a br_if instead of an if around the three. Jumps back stay as they
// are.
//
// Only the table reads local 0, so a direct jump need not set it. Functions of another form
// are not changed.
func Direct(module []byte) ([]byte, error) {
	return withFunctions(module, func(body []byte) []byte {
		if locals, code, table, ok := readCode(body); ok {
			if f, ok := newFunction(code, table); ok {
				return f.appendDirect(bytes.Clone(locals))
			}
		}
		return body
	})
}

// appendBytes appends a length and as many bytes.
func appendBytes(b, bytes []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(bytes))), bytes...)
}

// function is a function with a table of its pieces.
type function struct {
	code   []instruction
	table  []int // the piece, from 0, for each value of local 0
	start  int   // the index of the br_table in code
	pieces int
	loop   int // how many blocks, loops and ifs are open after the loop's first instruction, including the loop

	open []int // while the code is written: for each open block, the piece after its end, or inner
}

// inner marks an open block that belongs to no piece.
const inner = -1

// newFunction finds the pieces of a function. It returns false unless the function has the form that Direct describes.
func newFunction(code []instruction, table []int) (f function, ok bool) {
	if table == nil {
		return f, false
	}
	f = function{code: code, table: table}
	for _, piece := range table {
		f.pieces = max(f.pieces, piece+1)
	}
	depth := 0
	for code[f.start].op != opBrTable {
		switch code[f.start].op {
		case opBlock, opLoop:
			depth++
		case opIf, opEnd:
			return f, false
		}
		f.start++
	}
	first := f.start - 1 - f.pieces // the block of the last piece
	if first < 1 || code[first-1].op != opLoop || code[f.start-1].op != opLocalGet || code[f.start-1].arg != 0 {
		return f, false
	}
	for _, i := range code[first : f.start-1] {
		if i.op != opBlock {
			return f, false
		}
	}
	f.loop = depth - f.pieces
	return f, !readsLocal0(code[f.start:])
}

// readsLocal0 reports whether code reads local 0 anywhere but right after writing it. (Go keeps a
// function's address there while it orders the arguments of a call.)
func readsLocal0(code []instruction) bool {
	for n, i := range code {
		if i.op == opLocalGet && i.arg == 0 && (code[n-1].op != opI32Const || code[n-2].op != opLocalSet || code[n-2].arg != 0) {
			return true
		}
	}
	return false
}

// appendDirect appends the function's code to out, with each forward jump replaced by one instruction. A jump has three
// instructions, or five with the if and the end around it.
func (f *function) appendDirect(out []byte) []byte {
	for n := 0; n < len(f.code); n++ {
		i := &f.code[n]
		if n > f.start {
			op, at := byte(opBr), n
			if i.op == opIf && i.arg == void && n+4 < len(f.code) && f.code[n+4].op == opEnd {
				op, at = opBrIf, n+1
			}
			if depth, ok := f.forwardDepth(at, at-n); ok {
				out = binary.AppendUvarint(append(out, op), uint64(depth))
				n = at + 2
				if op == opBrIf {
					n++
				}
				continue
			}
		}
		f.enter(n)
		out = append(out, i.bytes...)
	}
	return out
}

// enter updates f.open for the instruction at n.
func (f *function) enter(n int) {
	switch f.code[n].op {
	case opBlock, opLoop, opIf:
		piece := inner
		if k := f.start - 2 - n; k >= 0 && k < f.pieces {
			piece = k
		}
		f.open = append(f.open, piece)
	case opEnd:
		if len(f.open) > 0 { // the last end closes the function itself
			f.open = f.open[:len(f.open)-1]
		}
	}
}

// forwardDepth returns the depth of the block that ends at the target of the jump at n. It returns
// false when there is no jump at n, or a jump back. deeper is the number of ifs around the jump that are not in f.open.
func (f *function) forwardDepth(n, deeper int) (depth int, ok bool) {
	if n+2 >= len(f.code) {
		return 0, false
	}
	jump := f.code[n : n+3]
	if jump[0].op != opI32Const || jump[1].op != opLocalSet || jump[1].arg != 0 || jump[2].op != opBr ||
		int(jump[2].arg) != len(f.open)+deeper-f.loop {
		return 0, false
	}
	to := f.table[jump[0].arg]
	for depth := range f.open {
		if next := f.open[len(f.open)-1-depth]; next != inner {
			return depth + to - next, to >= next
		}
	}
	return 0, false
}
