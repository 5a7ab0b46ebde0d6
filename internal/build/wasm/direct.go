package wasm

import (
	"bytes"
	"encoding/binary"
)

// WithDirectJumps returns a module whose functions jump forward directly. It behaves the same, runs
// faster, and compresses better.
//
// When a goroutine resumes, Go has to enter a function in its middle. So each function starts
// with a jump table that leads to its pieces (basic blocks):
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
// blocks in front of the piece, or a br_if if the jump is the body of an if. Backward jumps are not changed.
//
// Only the table reads local 0, so a direct jump need not set it. Functions of another form
// are not changed.
func WithDirectJumps(module []byte) ([]byte, error) {
	return rewriteFunctions(module, func(body []byte) []byte {
		if locals, code, jumpTable, ok := readCode(body); ok {
			if f, ok := newFunction(code, jumpTable); ok {
				return f.appendWithDirectJumps(bytes.Clone(locals))
			}
		}
		return body
	})
}

// appendBytes appends the length of content, and then content.
func appendBytes(b, content []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(content))), content...)
}

// function is a function of the form shown at WithDirectJumps.
type function struct {
	code         []instruction
	jumpTable    []int // the piece, from 0, for each value of local 0
	brTableIndex int   // in code
	pieceCount   int
	loopDepth    int // the nesting depth directly inside the loop, which counts too

	openBlocks []int // while the code is written: for each open block, the piece after its end, or noPiece
}

// noPiece marks an open block that belongs to no piece.
const noPiece = -1

// newFunction finds the pieces of a function. It returns false unless the function has the form shown at WithDirectJumps.
func newFunction(code []instruction, jumpTable []int) (f function, ok bool) {
	if jumpTable == nil {
		return f, false
	}

	f = function{code: code, jumpTable: jumpTable}
	for _, piece := range jumpTable {
		f.pieceCount = max(f.pieceCount, piece+1)
	}

	depth := 0
	for code[f.brTableIndex].op != opBrTable {
		switch code[f.brTableIndex].op {
		case opBlock, opLoop:
			depth++
		case opIf, opEnd:
			return f, false
		}
		f.brTableIndex++
	}

	outerBlock := f.brTableIndex - 1 - f.pieceCount // the block of the last piece
	if outerBlock < 1 || code[outerBlock-1].op != opLoop {
		return f, false
	}
	if selector := code[f.brTableIndex-1]; selector.op != opLocalGet || selector.arg != 0 {
		return f, false
	}
	for _, instr := range code[outerBlock : f.brTableIndex-1] {
		if instr.op != opBlock {
			return f, false
		}
	}

	f.loopDepth = depth - f.pieceCount
	return f, !readsLocal0(code[f.brTableIndex:])
}

// readsLocal0 reports whether code reads local 0 anywhere but right after writing it. (Go keeps a
// function's address there while it orders the arguments of a call.)
func readsLocal0(code []instruction) bool {
	for index, instr := range code {
		if instr.op == opLocalGet && instr.arg == 0 {
			followsWrite := code[index-1].op == opI32Const && code[index-2].op == opLocalSet && code[index-2].arg == 0
			if !followsWrite {
				return true
			}
		}
	}
	return false
}

// jumpLength is the number of instructions in a jump as Go writes it: i32.const, local.set and br.
const jumpLength = 3

// appendWithDirectJumps appends the function's code to out, with each forward jump replaced by one instruction.
func (f *function) appendWithDirectJumps(out []byte) []byte {
	for index := 0; index < len(f.code); {
		if jump, replacedCount := f.directJumpAt(index); replacedCount > 0 {
			out = append(out, jump.bytes...)
			index += replacedCount
			continue
		}
		f.updateOpenBlocks(index)
		out = append(out, f.code[index].bytes...)
		index++
	}
	return out
}

// directJumpAt returns the br or br_if that replaces the forward jump at index, and how many instructions it replaces.
// That count is 0 if there is no forward jump.
func (f *function) directJumpAt(index int) (jump instruction, replacedCount int) {
	if index <= f.brTableIndex {
		return jump, 0
	}
	const outsideIf, insideIf = 0, 1 // the extra depth of the jump
	isVoidIf := f.code[index].op == opIf && f.code[index].arg == typeVoid
	ifEnd := index + 1 + jumpLength
	if isVoidIf && ifEnd < len(f.code) && f.code[ifEnd].op == opEnd {
		if depth, ok := f.forwardDepth(index+1, insideIf); ok {
			return indexInstruction(opBrIf, int64(depth)), jumpLength + 2 // with the if and its end
		}
	} else if depth, ok := f.forwardDepth(index, outsideIf); ok {
		return indexInstruction(opBr, int64(depth)), jumpLength
	}
	return jump, 0
}

// updateOpenBlocks records the block that the instruction at index opens or closes.
func (f *function) updateOpenBlocks(index int) {
	switch f.code[index].op {
	case opBlock, opLoop, opIf:
		piece := noPiece
		firstPieceBlock := f.brTableIndex - 2 // only the local.get is between this block and the br_table
		if k := firstPieceBlock - index; k >= 0 && k < f.pieceCount {
			piece = k
		}
		f.openBlocks = append(f.openBlocks, piece)
	case opEnd:
		if len(f.openBlocks) > 0 { // the last end closes the function itself
			f.openBlocks = f.openBlocks[:len(f.openBlocks)-1]
		}
	}
}

// forwardDepth returns the depth of the block that ends at the target of the jump at index. It returns
// false unless that is a forward jump. extraDepth is the number of ifs around the jump that are not in f.openBlocks.
func (f *function) forwardDepth(index, extraDepth int) (depth int, ok bool) {
	if index+jumpLength > len(f.code) {
		return 0, false
	}
	jump := f.code[index : index+jumpLength]
	isJump := startsWith(jump, opI32Const, opLocalSet, opBr) && jump[1].arg == 0
	targetsLoop := int(jump[2].arg) == len(f.openBlocks)+extraDepth-f.loopDepth
	if !isJump || !targetsLoop {
		return 0, false
	}
	targetPiece := f.jumpTable[jump[0].arg]
	for depth := range f.openBlocks {
		if nextPiece := f.openBlocks[len(f.openBlocks)-1-depth]; nextPiece != noPiece {
			return depth + targetPiece - nextPiece, targetPiece >= nextPiece
		}
	}
	return 0, false
}
