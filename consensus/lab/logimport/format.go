package logimport

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"parley/internal/phrase"
)

// Format is a kind of file that has records.
type Format struct {
	Name string // for example "etcd"
	// Recognize reports whether a file has this format. It gets the first whole lines: at least one, and at most
	// LineMax bytes. If no format recognizes them, it is called again with more lines.
	Recognize func(head []byte) bool
	// Read calls add for each record of a file, which may be very large or still growing. Read must not reuse the memory
	// that a record points to, because add keeps it. Read stops at the first error of add.
	Read func(r io.Reader, add func(Record) error) error
}

// Formats are the formats that Parley reads. The first one that recognizes a file reads it.
var Formats = []Format{
	{"etcd", recognizeEtcd, readEtcd},
	{"CCF", recognizeCCF, readCCF},
	{"Parley", recognizeParley, readParley}, // after etcd and CCF, whose lines may have a field "node" too
}

// Bounds of reading.
const (
	// LineMax is the largest size of a line in bytes.
	LineMax = 1 << 20
	// HeldMax is the largest number of records that wait to be put in order.
	HeldMax = 100_000
)

// EachLine calls read for each line that is not empty. The line is valid until read returns. An error of read is
// returned with the line number. If the last of several lines has no line break, its error is ignored, because the
// writer was interrupted there.
func EachLine(r io.Reader, read func(line []byte) error) error {
	lines := bufio.NewReaderSize(r, LineMax)
	for lineNumber := 1; ; lineNumber++ {
		line, err := lines.ReadSlice('\n')
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
			return lineError(lineNumber, phrase.Errorf("it is longer than {1} bytes", LineMax))
		case err != nil && err != io.EOF:
			return err
		}
		var readErr error
		if line = bytes.TrimSpace(line); len(line) > 0 {
			readErr = read(line)
		}
		switch atEOF := err != nil; {
		case readErr != nil && (!atEOF || lineNumber == 1):
			return lineError(lineNumber, readErr)
		case atEOF:
			return nil
		}
	}
}

func lineError(number int, err error) error { return phrase.Errorf("line {1}: {2}", number, err) }
