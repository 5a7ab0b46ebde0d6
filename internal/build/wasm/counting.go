package wasm

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// WithCountingTables returns a module that behaves the same, and whose jump tables all read 0, 1, 2, and so on.
//
// A piece of a function (see [WithDirectJumps]) has one or more entries in the jump table, so each table is a different
// sequence such as 0, 0, 1, 2, 2, which compresses badly. After the rewrite, a piece has one block for each of its
// entries. These blocks end together, so they all lead to the piece.
func WithCountingTables(module []byte) ([]byte, error) {
	return rewriteFunctions(module, func(body []byte) []byte {
		if locals, code, jumpTable, ok := readCode(body); ok {
			if f, ok := newFunction(code, jumpTable); ok && f.hasOrderedTable() {
				return f.appendWithCountingTable(bytes.Clone(locals))
			}
		}
		return body
	})
}

// hasOrderedTable reports whether the jump table leads to each piece, in their order.
func (f *function) hasOrderedTable() bool {
	return slices.IsSorted(f.jumpTable) && len(slices.Compact(slices.Clone(f.jumpTable))) == f.pieceCount
}

// appendWithCountingTable appends the function's code to out, with a block for each entry of the jump table.
func (f *function) appendWithCountingTable(out []byte) []byte {
	// The block of the first piece is the innermost. Only the local.get is between it and the br_table.
	entryCounts := map[int]int{} // by the index of a piece's block in the code
	for _, piece := range f.jumpTable {
		entryCounts[f.brTableIndex-2-piece]++
	}

	// newDepths has the nesting depth in the new code for each depth in the old code. The function itself is the first block.
	newDepths := []int{0, 1}
	for index, instr := range f.code {
		depth := len(newDepths) - 1
		switch instr.op {
		case opBlock, opLoop, opIf:
			copies := max(entryCounts[index], 1)
			out = append(out, bytes.Repeat(instr.bytes, copies)...)
			newDepths = append(newDepths, newDepths[depth]+copies)
		case opEnd:
			out = append(out, bytes.Repeat(instr.bytes, newDepths[depth]-newDepths[depth-1])...)
			newDepths = newDepths[:depth]
		case opBr, opBrIf:
			skippedBlocks := newDepths[depth] - newDepths[depth-int(instr.arg)]
			out = append(out, indexInstruction(instr.op, int64(skippedBlocks)).bytes...)
		case opBrTable:
			out = binary.AppendUvarint(append(out, opBrTable), uint64(len(f.jumpTable)-1)) // the default target does not count
			for entry := range f.jumpTable {
				out = binary.AppendUvarint(out, uint64(entry))
			}
		default:
			out = append(out, instr.bytes...)
		}
	}
	return out
}
