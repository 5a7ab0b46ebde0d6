package wasm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
)

// Go stores tables about each function in a program. The runtime needs some of them to walk stacks and to find the pointers
// in them. Others only add detail to stack traces: files, lines, inlined calls and arguments. Those are much of what a
// visitor would download. Without them a stack trace still has the functions that were not inlined, and the offsets in
// them. The same sources give the same program, so the rest can be found with a plain build.
//
// The tables are described in runtime/symtab.go: pcHeader, moduledata, _func, and pcvalue for the encoding.
// A function whose tables of files and lines are at offset 0 has none; the runtime prints "?:0" for it.

var errUnknownTables = errors.New("the tables of its runtime have an unknown form " +
	"(compare internal/build/wasm/tables.go with runtime/symtab.go)")

// headerMagic is the beginning of pcHeader: the magic number of Go 1.20 and later, two bytes of
// padding, the size of the smallest instruction and the size of a pointer.
var headerMagic = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// Offsets of the fields of the runtime's structures, and their sizes, in bytes. The comments are the runtime's names.
const (
	fieldSize   = 4
	pointerSize = 8

	headerFuncCountOffset = 8  // nfunc
	headerNamesOffset     = 32 // funcnameOffset
	headerFilesOffset     = 40 // cuOffset
	headerTablesOffset    = 56 // pctabOffset
	headerEntriesOffset   = 64 // pclnOffset
	headerSize            = 72

	moduleBucketsOffset = 152 // findfunctab
	moduleSearchSize    = 400 // gofunc lies within this many bytes; its offset differs between releases

	entryFuncOffset = 4 // funcoff
	entrySize       = 8

	funcNameOffset       = 4
	funcFrameSizesOffset = 16 // pcsp
	funcFilesOffset      = 20 // pcfile
	funcLinesOffset      = 24 // pcln
	funcTableCountOffset = 28 // npcdata
	funcUnitOffset       = 32 // cuOffset
	funcFirstLineOffset  = 36 // startLine
	funcKindOffset       = 40 // funcID; 0 for an ordinary function
	funcDataCountOffset  = 43 // nfuncdata
	funcSize             = 44

	inlinedNameOffset      = 4
	inlinedFirstLineOffset = 12 // startLine
	inlinedCallSize        = 16

	bucketSize = 20 // findfuncbucket
)

// Indexes of the lists that follow a _func: its tables, then its data (internal/abi/symtab.go).
const (
	unsafePointsTable  = 0 // where a signal may interrupt a goroutine; WebAssembly has no signals
	inlinedCallsTable  = 2
	liveArgumentsTable = 3

	stackObjectsData  = 2
	inlinedCallsData  = 3
	argumentsData     = 5
	liveArgumentsData = 6
)

// These offsets mark a table and data as absent.
const (
	noTable = 0
	noData  = 1<<32 - 1
)

func getField(b []byte, at int) uint32        { return binary.LittleEndian.Uint32(b[at:]) }
func setField(b []byte, at int, value uint32) { binary.LittleEndian.PutUint32(b[at:], value) }
func getPointer(b []byte, at int) int         { return int(binary.LittleEndian.Uint64(b[at:])) }

// withTrimmedTables returns a program without the tables that only stack traces use. There are zeros in their
// place, which compress to almost nothing.
func withTrimmedTables(program []byte) ([]byte, error) {
	image, err := imageOf(program)
	if err != nil {
		return nil, err
	}
	if err := trimTables(image); err != nil {
		return nil, err
	}
	return withImage(program, image), nil
}

// trimTables trims the tables in the initial memory of a program. After an error, the image may be damaged.
func trimTables(image []byte) (err error) {
	defer func() {
		if recover() != nil { // an index out of range: the tables have another form
			err = errUnknownTables
		}
	}()
	t, err := readTables(image)
	if err != nil {
		return err
	}
	t.pack()
	return t.roundBuckets()
}

// runtimeTables are the parts of an image that describe functions, in the order of their addresses.
type runtimeTables struct {
	names   region // of functions; each ends with a 0
	files   []byte // names of files, and which of them each package uses
	tables  region // each maps the instructions of a function to values
	records region // an entry for each function and one for the end, then each _func
	data    region // pointer maps and the like
	buckets []byte // an index from addresses to entries, and the rest of the image

	funcs      []funcRecord
	dataBounds []uint32 // the sorted offsets at which data begins, and the size of its region
}

// readTables finds the tables in an image.
func readTables(image []byte) (*runtimeTables, error) {
	header := uniqueIndex(image, headerMagic)
	if header < 0 {
		return nil, errUnknownTables
	}

	// The header holds offsets from its own start, not addresses.
	address := func(field int) int { return header + getPointer(image, header+field) }
	names := address(headerNamesOffset)
	files := address(headerFilesOffset)
	tables := address(headerTablesOffset)
	entries := address(headerEntriesOffset)
	funcCount := getPointer(image, header+headerFuncCountOffset)

	// moduledata begins with pointers to the header and to the names.
	module := uniqueIndex(image, binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, uint64(header)), uint64(names)))
	if module < 0 {
		return nil, errUnknownTables
	}

	buckets := getPointer(image, module+moduleBucketsOffset)
	var data []int // gofunc is the only later field that points between the entries and the buckets
	for at := moduleBucketsOffset; at < moduleSearchSize; at += pointerSize {
		if p := getPointer(image, module+at); entries < p && p < buckets {
			data = append(data, p)
		}
	}
	if len(data) != 1 || funcCount <= 0 || !slices.IsSorted([]int{header + headerSize, names, files, tables, entries}) {
		return nil, errUnknownTables
	}

	t := &runtimeTables{
		names: newRegion(image[names:files]), files: image[files:tables], tables: newRegion(image[tables:entries]),
		records: newRegion(image[entries:data[0]]), data: newRegion(image[data[0]:buckets]), buckets: image[buckets:],
	}
	return t, t.readFuncs(funcCount)
}

// uniqueIndex returns the index of a pattern that occurs exactly once, and otherwise -1.
func uniqueIndex(b, pattern []byte) int {
	if bytes.Count(b, pattern) != 1 {
		return -1
	}
	return bytes.Index(b, pattern)
}

func (t *runtimeTables) readFuncs(count int) error {
	bounds := []uint32{uint32(len(t.data.old))}
	for i := range count {
		entry := t.records.old[entrySize*i:]
		record := t.records.old[getField(entry, entryFuncOffset):]
		if getField(record, 0) != getField(entry, 0) { // both begin with the address of the function
			return errUnknownTables
		}
		f := readFuncRecord(record)
		t.funcs = append(t.funcs, f)
		bounds = append(bounds, f.data...)
	}
	slices.Sort(bounds)
	t.dataBounds = slices.Compact(bounds)
	return nil
}

// pack removes what a program does not need, and moves the rest together.
func (t *runtimeTables) pack() {
	t.names.add([]byte{0}, 1) // offset 0 means "none" for names and tables
	t.tables.add([]byte{0}, 1)
	t.records.add(t.records.old[:entrySize*len(t.funcs)+fieldSize], 1)
	for i, f := range t.funcs {
		f.trim()
		setField(f.fields, funcNameOffset, t.keepName(getField(f.fields, funcNameOffset)))
		setField(f.fields, funcFrameSizesOffset, t.keepTable(getField(f.fields, funcFrameSizesOffset)))
		for k, offset := range f.tables {
			f.tables[k] = t.keepTable(offset)
		}
		for k, offset := range f.data {
			f.data[k] = t.keepData(k, offset)
		}
		offset := t.records.add(f.encode(), fieldSize)
		setField(t.records.packed, entrySize*i+entryFuncOffset, offset)
	}
	for _, r := range []region{t.names, t.tables, t.records, t.data} {
		r.overwrite()
	}
	clear(t.files)
}

// keepName returns the new offset of a name. It omits type arguments, as the runtime does when it prints the name.
func (t *runtimeTables) keepName(offset uint32) uint32 {
	b, _, _ := bytes.Cut(t.names.old[offset:], []byte{0})
	name := string(b)
	if first, last := strings.Index(name, "["), strings.LastIndex(name, "]"); 0 <= first && first < last {
		name = name[:first] + "[...]" + name[last+1:]
	}
	return t.names.add([]byte(name+"\x00"), 1)
}

// keepTable returns the new offset of a table.
func (t *runtimeTables) keepTable(offset uint32) uint32 {
	if offset == noTable {
		return noTable
	}
	table := t.tables.old[offset:]
	return t.tables.add(table[:tableSize(table)], 1)
}

// keepData returns the new offset of the data with an index. Data ends where the next begins, whatever its format.
func (t *runtimeTables) keepData(index int, offset uint32) uint32 {
	if offset == noData {
		return noData
	}
	i, _ := slices.BinarySearch(t.dataBounds, offset)
	data := bytes.Clone(t.data.old[offset:t.dataBounds[i+1]])
	switch index {
	case stackObjectsData:
		return t.data.add(data, pointerSize)
	case inlinedCallsData:
		for call := data; len(call) >= inlinedCallSize; call = call[inlinedCallSize:] {
			setField(call, inlinedNameOffset, t.keepName(getField(call, inlinedNameOffset)))
			setField(call, inlinedFirstLineOffset, 0)
		}
	}
	return t.data.add(data, fieldSize)
}

// roundBuckets rounds down the entry at which each bucket begins, so that buckets repeat and compress well. The runtime
// searches forward from that entry.
func (t *runtimeTables) roundBuckets() error {
	const bucketsPerFunc, step = 16, 16
	for i := range bucketsPerFunc*(len(t.funcs)-1) + 1 {
		entry := uint32(i / bucketsPerFunc)
		if getField(t.buckets, bucketSize*i)/step != entry/step {
			return errUnknownTables
		}
		setField(t.buckets, bucketSize*i, entry-entry%step)
	}
	return nil
}

// region is a part of an image whose content is being replaced.
type region struct {
	old, packed []byte
	offsets     map[string]uint32 // in packed, by content
}

func newRegion(b []byte) region { return region{old: slices.Clip(b), offsets: map[string]uint32{}} }

// add returns the offset of an item in the new content. Equal items are stored once.
func (r *region) add(item []byte, alignment int) uint32 {
	if offset, ok := r.offsets[string(item)]; ok && int(offset)%alignment == 0 {
		return offset
	}
	for len(r.packed)%alignment != 0 {
		r.packed = append(r.packed, 0)
	}
	offset := uint32(len(r.packed))
	r.offsets[string(item)] = offset
	r.packed = append(r.packed, item...)
	return offset
}

// overwrite writes the new content into the image. It panics if that does not fit.
func (r *region) overwrite() {
	clear(r.old[len(r.packed):])
	copy(r.old, r.packed)
}

// funcRecord is a _func with the lists of offsets that follow it.
type funcRecord struct {
	fields       []byte
	tables, data []uint32
}

func readFuncRecord(b []byte) funcRecord {
	f := funcRecord{fields: bytes.Clone(b[:funcSize])}
	for i := range int(getField(b, funcTableCountOffset)) {
		f.tables = append(f.tables, getField(b, funcSize+fieldSize*i))
	}
	for i := range int(b[funcDataCountOffset]) {
		f.data = append(f.data, getField(b, funcSize+fieldSize*(len(f.tables)+i)))
	}
	return f
}

func (f *funcRecord) encode() []byte {
	b := bytes.Clone(f.fields)
	setField(b, funcTableCountOffset, uint32(len(f.tables)))
	b[funcDataCountOffset] = byte(len(f.data))
	for _, offset := range slices.Concat(f.tables, f.data) {
		b = binary.LittleEndian.AppendUint32(b, offset)
	}
	return b
}

// trim removes the references to what the program does not need.
func (f *funcRecord) trim() {
	for _, field := range [...]int{funcFilesOffset, funcLinesOffset, funcUnitOffset, funcFirstLineOffset} {
		setField(f.fields, field, 0)
	}
	f.tables = markAbsent(f.tables, noTable, unsafePointsTable, liveArgumentsTable)
	f.data = markAbsent(f.data, noData, argumentsData, liveArgumentsData)

	// recover counts the frames between itself and the panic, and skips wrappers. If a wrapper lost its inlined calls,
	// they would be skipped with it, and recover would stop panics that it must not stop.
	if f.fields[funcKindOffset] == 0 {
		f.tables = markAbsent(f.tables, noTable, inlinedCallsTable)
		f.data = markAbsent(f.data, noData, inlinedCallsData)
	}
}

// markAbsent sets some offsets to absent, and removes the absent ones from the end of the list.
func markAbsent(offsets []uint32, absent uint32, indexes ...int) []uint32 {
	for _, i := range indexes {
		if i < len(offsets) {
			offsets[i] = absent
		}
	}
	for len(offsets) > 0 && offsets[len(offsets)-1] == absent {
		offsets = offsets[:len(offsets)-1]
	}
	return offsets
}

// tableSize returns the size in bytes of the table that b begins with. A table is a list of pairs: the
// change of a value (zigzag), and the length of the code that has the new value. A 0 that is
// not the first number ends it.
func tableSize(b []byte) int {
	r := Reader{Unread: b}
	r.Unsigned() // the first change, which may be 0
	for {
		r.Unsigned() // the length
		if change := r.Unsigned(); change == 0 {
			break
		}
	}
	return len(b) - len(r.Unread)
}
