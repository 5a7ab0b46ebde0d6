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

var errUnknownTables = errors.New("its tables of lines have an unknown form " +
	"(compare internal/build/wasm/lines.go with pcHeader and _func in runtime/symtab.go)")

// headerMagic is the beginning of pcHeader: the magic number of Go 1.20 and later, two bytes of
// padding, the size of the smallest instruction and the size of a pointer.
var headerMagic = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// Offsets of the fields of pcHeader and _func, and the sizes of both, in bytes. The comments are the runtime's names.
const (
	headerFuncCountOffset = 8  // nfunc
	headerFilesOffset     = 40 // cuOffset
	headerTablesOffset    = 56 // pctabOffset
	headerEntriesOffset   = 64 // pclnOffset
	headerSize            = 72

	funcFrameSizesOffset = 16 // pcsp
	funcFilesOffset      = 20 // pcfile
	funcLinesOffset      = 24 // pcln
	funcTableCountOffset = 28 // npcdata
	funcUnitOffset       = 32 // cuOffset
	funcFirstLineOffset  = 36 // startLine
	funcDataCountOffset  = 43 // nfuncdata
	funcSize             = 44
)

// Indexes of the lists that follow a _func: its tables, then its data (internal/abi/symtab.go).
const (
	unsafePointsTableIndex = 0
	argumentsDataIndex     = 5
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
			err = errUnknownTables
		}
	}()
	headerStart := bytes.Index(image, headerMagic)
	if headerStart < 0 || bytes.Contains(image[headerStart+1:], headerMagic) {
		return errUnknownTables
	}
	t, err := readLineTables(image[headerStart:])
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

// fieldSize is the size in bytes of the offsets and other uint32 fields in a funcRecord.
const fieldSize = 4

// tableField returns the rest of the record, beginning at the field with the offset of table i.
func (f funcRecord) tableField(i int) []byte { return f[funcSize+fieldSize*i:] }

// dataField returns the rest of the record, beginning at the field with the offset of data i.
func (f funcRecord) dataField(i int) []byte { return f.tableField(f.tableCount() + i) }

func (f funcRecord) tableCount() int {
	return int(binary.LittleEndian.Uint32(f[funcTableCountOffset:]))
}

// readLineTables finds the tables in memory that begins with a pcHeader.
func readLineTables(b []byte) (t lineTables, err error) {
	headerField := func(at int) uint64 { return binary.LittleEndian.Uint64(b[at:]) }
	funcCount := headerField(headerFuncCountOffset)
	filesStart, tablesStart := headerField(headerFilesOffset), headerField(headerTablesOffset)
	entriesStart := headerField(headerEntriesOffset)
	isOrdered := headerSize <= filesStart && filesStart <= tablesStart && tablesStart <= entriesStart
	if !isOrdered || funcCount == 0 || funcCount > entriesStart {
		return t, errUnknownTables
	}
	t.files, t.tables = b[filesStart:tablesStart], b[tablesStart:entriesStart]
	previousAddress := uint32(0)
	for i := range funcCount {
		entry := b[entriesStart+8*i:] // two uint32: the address of the function, and the offset of its _func
		address := binary.LittleEndian.Uint32(entry)
		if address < previousAddress { // the functions are sorted by their addresses
			return t, errUnknownTables
		}
		previousAddress = address
		f := funcRecord(b[entriesStart+uint64(binary.LittleEndian.Uint32(entry[4:])):])
		t.funcs = append(t.funcs, f[:funcSize+fieldSize*(f.tableCount()+int(f[funcDataCountOffset]))])
	}
	return t, nil
}

// pack removes the tables that a program does not need, and moves the others together. The
// runtime needs the sizes of stack frames and the positions of pointers in them.
func (t *lineTables) pack() {
	packed := []byte{0} // offset 0 means "no table", so the first byte is unused
	newOffsetByOld := map[uint32]uint32{0: 0}
	keepTable := func(offsetField []byte) {
		start := binary.LittleEndian.Uint32(offsetField)
		if _, ok := newOffsetByOld[start]; !ok {
			newOffsetByOld[start] = uint32(len(packed))
			packed = append(packed, t.tables[start:][:tableSize(t.tables, int(start))]...)
		}
		binary.LittleEndian.PutUint32(offsetField, newOffsetByOld[start])
	}
	for _, f := range t.funcs {
		f.clearUnusedFields()
		keepTable(f[funcFrameSizesOffset:])
		for i := range f.tableCount() {
			keepTable(f.tableField(i))
		}
	}
	packedSize := copy(t.tables, packed)
	clear(t.tables[packedSize:])
	clear(t.files)
}

// clearUnusedFields removes the references to the function's files and lines, its unsafe points and its arguments.
func (f funcRecord) clearUnusedFields() {
	for _, field := range [...]int{funcFilesOffset, funcLinesOffset, funcUnitOffset, funcFirstLineOffset} {
		clear(f[field : field+fieldSize])
	}
	if f.tableCount() > unsafePointsTableIndex {
		clear(f.tableField(unsafePointsTableIndex)[:fieldSize])
	}
	if f[funcDataCountOffset] > argumentsDataIndex {
		binary.LittleEndian.PutUint32(f.dataField(argumentsDataIndex), noData)
	}
}

// noData is the offset that marks data as absent.
const noData = 1<<32 - 1

// tableSize returns the size in bytes of the table at start. A table is a list of pairs: the
// change of a value (zigzag), and the length of the code that has the new value. A 0 that is
// not the first number ends it. A start of 0 means "no table".
func tableSize(tables []byte, start int) int {
	if start == 0 {
		return 0
	}
	r := Reader{Unread: tables[start:]}
	r.Unsigned() // the first change, which may be 0
	for {
		r.Unsigned() // the length
		if change := r.Unsigned(); change == 0 {
			break
		}
	}
	return len(tables) - start - len(r.Unread)
}
