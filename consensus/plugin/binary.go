package plugin

import (
	"encoding/binary"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/internal/phrase"
)

// The binary format is that of the WebAssembly Core Specification 2.0, section 5.
const (
	header        = "\x00asm\x01\x00\x00\x00"
	pageSize      = 64 << 10
	tableMax      = 1 << 20 // elements of a table, and bytes of the section that fills it
	listMax       = 200_000 // types, functions, or elements of another list
	wasiParamsMax = 16      // parameters of an import of WASI

	customSection    = 0
	typeSection      = 1
	importSection    = 2
	functionSection  = 3
	tableSection     = 4
	memorySection    = 5
	globalSection    = 6
	exportSection    = 7
	startSection     = 8
	elementSection   = 9
	codeSection      = 10
	dataSection      = 11
	dataCountSection = 12
	tagSection       = 13 // for exceptions
	// sectionOrder has the IDs of the sections in their required order. Custom sections may appear anywhere.
	sectionOrder = "\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0c\x0a\x0b"

	functionKind = 0
	memoryKind   = 2
	globalKind   = 3
)

// The functions that an engine exports. They have no results.
const (
	exportStart      = "parley_start"   // (id, nodes, seed, size of the disk)
	exportMessage    = "parley_message" // (from, kind, term, flags, size of the data)
	exportTimer      = "parley_timer"   // (timer)
	exportRequest    = "parley_request" // (client, number, size of the command)
	exportInitialize = "_initialize"    // () is optional. It starts the runtime of a language.
)

// engineExports has the number of parameters of each export.
var engineExports = []struct {
	name   string
	params int
}{{exportStart, 4}, {exportMessage, 5}, {exportTimer, 1}, {exportRequest, 3}, {exportInitialize, 0}}

var errDamaged = errors.New("the file is corrupt: build it again")

// layout is what Load learns about a module.
type layout struct {
	imports       []Import
	hostFunctions []*hostFunction // by the index of the import that they implement
	hasInitialize bool            // the module exports exportInitialize
}

// signature is the type of a function. Each byte is the type of one value.
type signature struct{ params, results string }

// i32Signature returns a signature that has only values of the type i32.
func i32Signature(params, results int) signature {
	return signature{strings.Repeat("\x7f", params), strings.Repeat("\x7f", results)}
}

// fitsWASI reports whether a function has at least minParams parameters, each an i32 or i64, and returns an i32 or nothing.
func (s signature) fitsWASI(minParams int) bool {
	const i32, i64 = "\x7f", "\x7e"
	hasIntegers := strings.Trim(s.params, i32+i64) == ""
	hasValidCount := len(s.params) >= minParams && len(s.params) <= wasiParamsMax
	return hasIntegers && hasValidCount && (s.results == "" || s.results == i32)
}

// reader reads a module. After the first error, it is empty and returns zeros.
type reader struct {
	unread []byte
	failed bool
}

func (r *reader) bytes(n uint32) []byte {
	if uint64(n) > uint64(len(r.unread)) {
		r.unread, r.failed = nil, true
		return nil
	}
	b := r.unread[:n]
	r.unread = r.unread[n:]
	return b
}

func (r *reader) byte() byte {
	if b := r.bytes(1); b != nil {
		return b[0]
	}
	return 0
}

// number reads an unsigned number in LEB128. It can also be used to skip a signed one, unlike binary.Uvarint, for which
// a negative number of ten bytes overflows.
func (r *reader) number() (v uint32) {
	for shift := 0; ; shift += 7 {
		b := r.byte()
		if v |= uint32(b&0x7f) << shift; b < 0x80 {
			return v
		}
	}
}

// vector reads a length and that many bytes.
func (r *reader) vector() []byte { return r.bytes(r.number()) }

// listLength reads the length of a list whose elements have at least one byte.
func (r *reader) listLength() int {
	n := r.number()
	if n > uint32(min(len(r.unread), listMax)) {
		r.unread, r.failed = nil, true
		return 0
	}
	return int(n)
}

func appendNumber(b []byte, n int) []byte { return binary.AppendUvarint(b, uint64(n)) }

func appendVector(b, content []byte) []byte {
	return append(appendNumber(b, len(content)), content...)
}

// preparer rewrites a module, one section after the other.
type preparer struct {
	layout
	types      []signature
	signatures []signature                // by function index
	fuelIndex  int                        // the index of the global with the fuel; the next global holds temporary values
	sawSection [dataCountSection + 1]bool // by section ID
}

// prepare checks the file of an engine, and returns it with the limits for memory and work.
func prepare(file []byte) ([]byte, layout, error) {
	if len(file) > FileMax {
		return nil, layout{}, phrase.Errorf("the file is larger than {1} MiB: build it without debug information",
			FileMax>>20)
	}
	if len(file) < len(header) || string(file[:len(header)]) != header {
		return nil, layout{}, errors.New("this file is not a WebAssembly module; \"parley new engine\" shows how to build one")
	}
	var p preparer
	prepared, err := p.rewriteModule(file)
	if err != nil {
		return nil, layout{}, err
	}
	return prepared, p.layout, nil
}

// rewriteModule rewrites each section of a file that has a valid header.
func (p *preparer) rewriteModule(file []byte) ([]byte, error) {
	r := reader{unread: file[len(header):]}
	out := append(make([]byte, 0, len(file)*3/2), header...)
	for allowedIDs := sectionOrder; len(r.unread) > 0; {
		id, content := r.byte(), r.vector()
		position := strings.IndexByte(allowedIDs, id)
		switch {
		case id == tagSection:
			return nil, errUnsupported
		case r.failed, id != customSection && position < 0:
			return nil, errDamaged
		}
		allowedIDs = allowedIDs[position+1:]

		if id == exportSection && !p.sawSection[globalSection] { // The module has no globals: add a section for the fuel.
			globals, _ := p.rewriteSection(globalSection, appendNumber(nil, 0))
			out = appendVector(append(out, globalSection), globals)
		}

		content, err := p.rewriteSection(id, content)
		if err != nil {
			return nil, err
		}
		if content != nil {
			out = appendVector(append(out, id), content)
		}
	}

	if !p.sawSection[exportSection] {
		return nil, missingExportError(exportStart)
	}
	return out, nil
}

// rewriteSection returns the new content of a section, or nil if it is left out.
func (p *preparer) rewriteSection(id byte, content []byte) (_ []byte, err error) {
	p.sawSection[id] = true
	r := &reader{unread: content}

	switch id {
	case customSection:
		return keepFunctionNames(r), nil
	case typeSection:
		err = p.readTypes(r)
	case importSection:
		for i, n := 0, r.listLength(); i < n && err == nil; i++ {
			err = p.readImport(r)
		}
	case functionSection:
		for range r.listLength() {
			p.signatures = append(p.signatures, p.readType(r))
		}
	case tableSection:
		err = skipTable(r)
	case memorySection:
		content, err = limitMemory(r)
	case globalSection:
		content, err = p.rewriteGlobals(r)
	case exportSection:
		content, err = p.rewriteExports(r)
	case startSection:
		err = errors.New("the module has a start function: build it as a library (a reactor), not as a program")
	case elementSection:
		err = skipElements(r, p.fuelIndex)
	case codeSection:
		content, err = p.rewriteCode(r)
	case dataSection:
		err = skipData(r, p.fuelIndex)
		if !p.sawSection[dataCountSection] { // A data count section lets code refer to segments by index.
			content = joinSegments(content)
		}
	case dataCountSection:
		r.number()
	}

	// Leftover bytes are refused, because a runtime would read them as the entries that we add.
	if r.failed || err == nil && len(r.unread) > 0 {
		return nil, errDamaged
	}
	return content, err
}

// readTypes reads the types of functions. It refuses the types of later versions of WebAssembly, as skipType does.
func (p *preparer) readTypes(r *reader) error {
	const functionType, typedReferences, valuesMax = 0x60, "\x63\x64", 1000
	for range r.listLength() {
		form := r.byte()
		s := signature{string(r.vector()), string(r.vector())}
		values := s.params + s.results
		if form != functionType || len(values) > valuesMax || strings.ContainsAny(values, typedReferences) {
			return errUnsupported
		}
		p.types = append(p.types, s)
	}
	return nil
}

// readType reads the index of a type, and returns that type.
func (p *preparer) readType(r *reader) signature {
	if i := r.number(); uint64(i) < uint64(len(p.types)) {
		return p.types[i]
	}
	r.failed = true
	return signature{}
}

// readImport reads an import, and finds the function that implements it.
func (p *preparer) readImport(r *reader) error {
	const quotedNameMax = 100
	module, name := string(r.vector()), string(r.vector())
	quotedName := strconv.Quote(phrase.Clip(module+"."+name, quotedNameMax))
	if module == "gojs" {
		return errors.New("the module was built for a browser: build it with GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared")
	}
	f := findHostFunction(module, name)
	if r.byte() != functionKind || f == nil {
		return phrase.Errorf("the module imports {1}, but may import only Parley and WASI preview 1 functions; see \"parley help engines\"",
			quotedName)
	}
	s := p.readType(r)
	fits := s == i32Signature(f.paramCount, f.resultCount)
	if module == wasiModule {
		fits = s.fitsWASI(f.paramCount)
	}
	if !fits {
		return phrase.Errorf("the module imports {1} with the wrong signature: expected {2} parameters and {3} results, all i32",
			quotedName, f.paramCount, f.resultCount)
	}
	p.signatures = append(p.signatures, s)
	p.hostFunctions = append(p.hostFunctions, f)
	p.imports = append(p.imports, Import{Module: module, Name: name, Params: []byte(s.params), HasResult: s.results != ""})
	return nil
}

// limitMemory returns a section with one memory that cannot grow beyond MemoryMax.
func limitMemory(r *reader) ([]byte, error) {
	const hasMaximum = 1
	count := r.listLength()
	flags := r.byte()
	initial := r.number()
	maximum := uint32(MemoryMax / pageSize)
	if count != 1 || flags > hasMaximum {
		return nil, errUnsupported
	}
	if flags == hasMaximum {
		maximum = min(maximum, r.number())
	}
	if initial > maximum {
		return nil, phrase.Errorf("the module's initial memory exceeds the limit of {1} MiB", MemoryMax>>20)
	}
	return appendNumber(appendNumber([]byte{1, hasMaximum}, int(initial)), int(maximum)), nil
}

// rewriteGlobals adds two globals after those of the module: the fuel, and one for temporary values.
func (p *preparer) rewriteGlobals(r *reader) ([]byte, error) {
	const mutableZero = "\x7f\x01\x41\x00\x0b" // a mutable i32 that begins as 0
	count := r.listLength()
	p.fuelIndex = count
	content := append(appendNumber(nil, count+2), r.unread...)
	content = append(content, mutableZero+mutableZero...)
	return content, skipGlobals(r, count)
}

// rewriteExports checks the exports, and adds the global with the fuel to them.
func (p *preparer) rewriteExports(r *reader) ([]byte, error) {
	count := r.listLength()
	content := append(appendNumber(nil, count+1), r.unread...)
	functions, hasMemory := map[string]signature{}, false

	for range count {
		name := string(r.vector())
		kind := r.byte()
		i := r.number()
		if kind == functionKind && uint64(i) < uint64(len(p.signatures)) {
			functions[name] = p.signatures[i]
		}
		if kind == globalKind && i >= uint32(p.fuelIndex) {
			return nil, errDamaged
		}
		hasMemory = hasMemory || kind == memoryKind && name == "memory"
	}

	_, p.hasInitialize = functions[exportInitialize]
	if err := checkExportedFunctions(functions); err != nil {
		return nil, err
	}
	if !hasMemory {
		return nil, missingExportError("memory")
	}
	return appendNumber(append(appendVector(content, []byte(FuelGlobal)), globalKind), p.fuelIndex), nil
}

// checkExportedFunctions returns an error unless the module is a library with the functions of engineExports.
func checkExportedFunctions(functions map[string]signature) error {
	_, hasInitialize := functions[exportInitialize]
	if _, isProgram := functions["_start"]; isProgram && !hasInitialize {
		return errors.New("the module is a program with a main function: build it as a library (in Go: -buildmode=c-shared; in Rust: a cdylib)")
	}
	for _, want := range engineExports {
		s, ok := functions[want.name]
		if !ok && want.name != exportInitialize {
			return missingExportError(want.name)
		}
		if s != i32Signature(want.params, 0) {
			return phrase.Errorf("the module exports {1} with the wrong signature: expected {2} parameters, all i32, and no result",
				want.name, want.params)
		}
	}
	return nil
}

func missingExportError(name string) error {
	return phrase.Errorf("the module does not export {1}; see \"parley help engines\"", name)
}

// rewriteCode returns the code section with fuel checks in each function.
func (p *preparer) rewriteCode(r *reader) ([]byte, error) {
	count := r.listLength()
	content := appendNumber(slices.Grow([]byte(nil), len(r.unread)*3/2), count)
	var body []byte
	allLocals := uint64(0)
	for range count {
		original := r.vector()
		locals, err := readLocals(&reader{unread: original})
		if err == nil {
			body, err = addFuelChecks(body[:0], original, p.fuelIndex)
		}
		if err != nil {
			return nil, err
		}
		allLocals += locals
		content = appendVector(content, body)
		if len(content) > 2*FileMax || allLocals > allLocalsMax {
			return nil, errTooMuchCode
		}
	}
	return content, nil
}

// joinSegments returns a data section with one segment that begins at address 0. Go's linker writes tens of thousands
// of segments, which would take a third of the time of a short run.
// Segments that are far apart, or have no fixed address, stay as they are.
func joinSegments(content []byte) []byte {
	r := reader{unread: content}
	var image []byte
	for range r.listLength() {
		address, ok := readFixedAddress(&r)
		if !ok || address > uint32(2*len(content)) {
			return content
		}
		data := r.vector()
		image = append(image, make([]byte, max(0, int(address)+len(data)-len(image)))...)
		copy(image[address:], data)
	}
	if r.failed || len(image) == 0 {
		return content
	}
	return appendVector([]byte{1, 0, opConst, 0, opEnd}, image) // one segment, active, at address 0
}

// readFixedAddress reads the beginning of a data segment. It returns false unless the segment is active and its address
// is a constant.
func readFixedAddress(r *reader) (address uint32, ok bool) {
	if flags := r.byte(); flags != 0 {
		return 0, false
	}
	if op := r.byte(); op != opConst {
		return 0, false
	}
	address = r.number()
	return address, r.byte() == opEnd
}
