package guest

// A runtime allocates memory for the length that a list claims, before it reads the elements. So the functions in this
// file read through the sections that need no change. The reader fails if a length is larger than its content.

// functionNames returns a custom section with the names of the functions, which the stack of a trap shows. It returns nil
// if the section has none, or if they are damaged. Other custom sections are dropped, because the counters move the code that they refer to.
func functionNames(r *reader) []byte {
	const sectionName, ofFunctions = "name", 1
	for isNames := string(r.vector()) == sectionName; isNames && len(r.rest) > 0; {
		id, content := r.byte(), r.vector()
		if id != ofFunctions {
			continue
		}
		names := reader{rest: content}
		for range names.count() {
			names.number()
			names.vector()
		}
		if !names.failed && len(names.rest) == 0 {
			return appendVector(append(appendVector(nil, []byte(sectionName)), id), content)
		}
	}
	return nil
}

// skipTable reads the section of tables. It accepts at most one table, of functions.
func skipTable(r *reader) error {
	const functionReferences = 0x70
	count := r.count()
	if count == 0 {
		return nil
	}
	elements, hasMaximum := r.byte(), r.byte() != 0
	if count > 1 || elements != functionReferences || r.number() > tableMax {
		return errUnsupported
	}
	if hasMaximum {
		r.number()
	}
	return nil
}

// skipConstant reads a constant expression. globals is the number of globals that it may use.
func skipConstant(r *reader, globals int) error {
	for op := r.byte(); op != opEnd && !r.failed; op = r.byte() {
		if _, err := skipOperands(r, op, globals); err != nil {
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
	segmentNamesTarget                // the index of a table or memory comes before the offset
	segmentHasExpressions             // the elements are expressions, and not indexes of functions
)

// skipSegmentPlace reads the beginning of a segment, and returns its flags.
func skipSegmentPlace(r *reader, globals int) (flags uint32, err error) {
	if flags = r.number(); flags&segmentPassive != 0 {
		return flags, nil
	}
	if flags&segmentNamesTarget != 0 {
		r.number()
	}
	return flags, skipConstant(r, globals)
}

// skipElements reads the section that fills the table.
func skipElements(r *reader, globals int) error {
	if len(r.rest) > tableMax {
		return errTooMuchCode
	}
	for range r.count() {
		flags, err := skipSegmentPlace(r, globals)
		if err == nil && flags&(segmentPassive|segmentNamesTarget) != 0 {
			err = skipType(r)
		}
		for i, n := 0, r.count(); i < n && err == nil; i++ {
			if flags&segmentHasExpressions != 0 {
				err = skipConstant(r, globals)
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
func skipData(r *reader, globals int) error {
	for range r.count() {
		if _, err := skipSegmentPlace(r, globals); err != nil {
			return err
		}
		r.vector()
	}
	return nil
}
