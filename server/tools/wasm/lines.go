package wasm

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// Go stores in each program which line of which file each instruction comes from, for the stack
// traces of crashes. These tables are a sixth of what a visitor would download. Without them a
// stack trace still has the functions and the offsets in them; the same sources give the same
// program, so the lines can be found with a plain build. Two more tables have no use here: how
// to print the arguments of functions in a stack trace, and where a signal may interrupt a
// goroutine. WebAssembly has no signals.
//
// The tables are described in runtime/symtab.go: pcHeader, _func, and pcvalue for the encoding.
// A function whose tables of files and lines are at offset 0 has none, like functions written
// in assembly; the runtime prints "?:0" for it.

var errLines = errors.New("its tables of lines have an unknown form (compare server/tools/wasm/lines.go with pcHeader and _func in runtime/symtab.go)")

// headerMagic is the beginning of pcHeader: the magic number of Go 1.20 and later, two bytes of
// padding, the size of the smallest instruction and the size of a pointer.
var headerMagic = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// Offsets and sizes in pcHeader and _func, in bytes.
const (
	headerFuncs   = 8
	headerFiles   = 32 + 8
	headerTables  = 32 + 24
	headerEntries = 32 + 32
	headerSize    = 32 + 40

	funcStacks    = 16
	funcFiles     = 20
	funcLines     = 24
	funcTables    = 28
	funcUnit      = 32
	funcFirstLine = 36
	funcData      = 43
	funcSize      = 44
)

// Indexes of the lists that follow a _func: its tables, then its data (internal/abi/symtab.go).
const (
	tableUnsafePoints = 0
	dataArguments     = 5
)

// withoutLines returns a program without tables of files and lines. There are zeros in their
// place, which compress to almost nothing.
func withoutLines(program []byte) ([]byte, error) {
	image, err := imageOf(program)
	if err != nil {
		return nil, err
	}
	if err := clearLines(image); err != nil {
		return nil, err
	}
	return withImage(program, image), nil
}

// clearLines removes the tables of files and lines from the initial memory of a program.
func clearLines(image []byte) (err error) {
	defer func() {
		if recover() != nil { // an index out of range: the tables have another form
			err = errLines
		}
	}()
	at := bytes.Index(image, headerMagic)
	if at < 0 || bytes.Contains(image[at+1:], headerMagic) {
		return errLines
	}
	t, err := readLineTables(image[at:])
	if err != nil {
		return err
	}
	t.pack()
	return nil
}

// lineTables are the tables about functions that the runtime uses.
type lineTables struct {
	files  []byte // names of files, and which of them each package uses
	tables []byte // the tables of all functions, one after the other; functions may share one
	funcs  []funcRecord
}

// funcRecord is a _func with the lists that follow it.
type funcRecord []byte

// table returns the rest of the record, beginning at the field with the offset of table i.
func (f funcRecord) table(i int) []byte { return f[funcSize+4*i:] }

// data returns the rest of the record, beginning at the field with the offset of data i.
func (f funcRecord) data(i int) []byte { return f.table(f.tables() + i) }

// tables returns how many tables the function has.
func (f funcRecord) tables() int { return int(binary.LittleEndian.Uint32(f[funcTables:])) }

// readLineTables finds the tables in memory that begins with a pcHeader.
func readLineTables(b []byte) (t lineTables, err error) {
	offset := func(at int) uint64 { return binary.LittleEndian.Uint64(b[at:]) }
	n, files, tables, entries := offset(headerFuncs), offset(headerFiles), offset(headerTables), offset(headerEntries)
	if files < headerSize || files > tables || tables > entries || n == 0 || n > entries {
		return t, errLines
	}
	t.files, t.tables = b[files:tables], b[tables:entries]
	last := uint32(0)
	for i := range n {
		entry := b[entries+8*i:]
		address := binary.LittleEndian.Uint32(entry)
		if address < last { // the functions are sorted by their addresses
			return t, errLines
		}
		last = address
		f := funcRecord(b[entries+uint64(binary.LittleEndian.Uint32(entry[4:])):])
		t.funcs = append(t.funcs, f[:funcSize+4*(f.tables()+int(f[funcData]))])
	}
	return t, nil
}

// pack removes the tables that a program does not need, and moves the others together. The
// runtime needs the sizes of stack frames and the positions of pointers in them.
func (t *lineTables) pack() {
	packed := []byte{0} // there is no table at 0
	moved := map[uint32]uint32{0: 0}
	keep := func(at []byte) {
		start := binary.LittleEndian.Uint32(at)
		if _, ok := moved[start]; !ok {
			moved[start] = uint32(len(packed))
			packed = append(packed, t.tables[start:][:tableSize(t.tables, int(start))]...)
		}
		binary.LittleEndian.PutUint32(at, moved[start])
	}
	for _, f := range t.funcs {
		for _, field := range [...]int{funcFiles, funcLines, funcUnit, funcFirstLine} {
			clear(f[field : field+4])
		}
		if f.tables() > tableUnsafePoints {
			clear(f.table(tableUnsafePoints)[:4])
		}
		if f[funcData] > dataArguments {
			binary.LittleEndian.PutUint32(f.data(dataArguments), noData)
		}
		keep(f[funcStacks:])
		for i := range f.tables() {
			keep(f.table(i))
		}
	}
	clear(t.tables[copy(t.tables, packed):])
	clear(t.files)
}

// noData says that a function has no data of a kind.
const noData = 1<<32 - 1

// tableSize returns the size in bytes of the table at start. A table is a list of pairs: the
// change of a value (zigzag), and the length of the code that has the new value. A 0 that is
// not the first number ends it. There is no table at 0.
func tableSize(tables []byte, start int) int {
	if start == 0 {
		return 0
	}
	r := Reader{B: tables[start:]}
	for first := true; r.Number() != 0 || first; first = false {
		r.Number()
	}
	return len(tables) - start - len(r.B)
}
