package plugin

// A runtime allocates memory for the length that a list claims, before it reads the elements. So the functions in this
// file read through the sections that need no change. The reader fails if a length is larger than its content.

// keepFunctionNames reduces a custom section to the names of the functions, which appear in the stack trace of a trap.
// It returns nil if the section has no names, or if they are damaged. All other custom data is dropped, because it may
// refer to offsets in the code, which the fuel checks change.
func keepFunctionNames(r *reader) []byte {
	const sectionName, functionSubsection = "name", 1
	for isNameSection := string(r.vector()) == sectionName; isNameSection && len(r.unread) > 0; {
		id, content := r.byte(), r.vector()
		if id != functionSubsection {
			continue
		}
		names := reader{unread: content}
		for range names.listLength() {
			names.number() // the index of the function
			names.vector() // its name
		}
		if !names.failed && len(names.unread) == 0 {
			return appendVector(append(appendVector(nil, []byte(sectionName)), id), content)
		}
	}
	return nil
}

// skipTable reads the section of tables. It accepts at most one table, of functions.
func skipTable(r *reader) error {
	const functionReferences = 0x70
	count := r.listLength()
	if count == 0 {
		return nil
	}
	elementType, hasMaximum := r.byte(), r.byte() != 0
	if count > 1 || elementType != functionReferences || r.number() > tableMax {
		return errUnsupported
	}
	if hasMaximum {
		r.number()
	}
	return nil
}

// skipConstant reads a constant expression. globalCount is the number of globals that it may use.
func skipConstant(r *reader, globalCount int) error {
	for op := r.byte(); op != opEnd && !r.failed; op = r.byte() {
		if _, err := skipOperands(r, op, globalCount); err != nil {
			return err
		}
	}
	return nil
}

// skipGlobals reads the definitions of count globals.
func skipGlobals(r *reader, count int) error {
	for range count {
		if err := skipType(r); err != nil {
			return err
		}
		r.byte() // whether it is mutable
		if err := skipConstant(r, count); err != nil {
			return err
		}
	}
	return nil
}

// The flags of a segment of elements or data.
const (
	segmentPassive        = 1 << iota // the segment has no offset
	segmentHasIndex                   // the index of a table or memory comes before the offset
	segmentHasExpressions             // the elements are expressions, and not indexes of functions
)

// skipSegmentHeader reads the beginning of a segment, and returns its flags.
func skipSegmentHeader(r *reader, globalCount int) (flags uint32, err error) {
	if flags = r.number(); flags&segmentPassive != 0 {
		return flags, nil
	}
	if flags&segmentHasIndex != 0 {
		r.number()
	}
	return flags, skipConstant(r, globalCount)
}

// skipElements reads the section that fills the table.
func skipElements(r *reader, globalCount int) error {
	if len(r.unread) > tableMax {
		return errTooMuchCode
	}
	for range r.listLength() {
		flags, err := skipSegmentHeader(r, globalCount)
		if err == nil && flags&(segmentPassive|segmentHasIndex) != 0 {
			err = skipType(r)
		}
		for i, n := 0, r.listLength(); i < n && err == nil; i++ {
			if flags&segmentHasExpressions != 0 {
				err = skipConstant(r, globalCount)
			} else {
				r.number()
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// skipData reads the section that fills the memory.
func skipData(r *reader, globalCount int) error {
	for range r.listLength() {
		if _, err := skipSegmentHeader(r, globalCount); err != nil {
			return err
		}
		r.vector()
	}
	return nil
}
