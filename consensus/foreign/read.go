package foreign

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
)

// Options say how a trace is read.
type Options struct {
	// From is where the part that is shown begins, counted from the beginning of the trace.
	From consensus.Duration
	// Size is the size of the file in bytes, or 0 if it is unknown.
	Size int64
	// Growing says that the trace is still being written. Then records wait only a moment to be put in order. A read that
	// returns no bytes and no error says that the writer is quiet, and ends all waiting.
	Growing bool
}

// ErrFormat is the error for a file that has none of the Formats, and is no journal.
var ErrFormat = errors.New("it is not a trace in a format that Parley knows")

// Read reads a trace to its end and judges it. It calls show, unless that is nil, with the frames for one part of the
// trace: see frame.Source. It returns the last Source. An error is a phrase; frames may have been shown before it.
func Read(r io.Reader, o Options, show func(frame.Frame)) (frame.Source, error) {
	b := newBuilder(o, show)
	in := &input{from: r, builder: b}
	head, format, err := recognize(in)
	if err != nil {
		return frame.Source{}, err
	}
	all := io.MultiReader(bytes.NewReader(head), in)
	if format == nil {
		return readJournal(all, show)
	}
	b.source.Format = format.Name
	err = format.Read(all, b.add)
	b.release(true)
	if len(b.nodes) == 0 {
		return frame.Source{}, cmp.Or(err, errors.New("it has no record of any node"))
	}
	if err != nil { // The records before the error are still shown.
		b.source.Note = phrase.Format("The rest of the file could not be read: {1}.", err)
	}
	b.finish()
	return b.describe(), err
}

// recognize reads the beginning of a file until a format recognizes it. The format is nil for a journal.
func recognize(r io.Reader) (head []byte, format *Format, err error) {
	piece := make([]byte, 64<<10)
	for len(head) < LineMax && err == nil {
		var n int
		n, err = r.Read(piece)
		head = []byte(scenario.TrimByteOrderMark(string(append(head, piece[:n]...))))
		lines := head
		if err == nil {
			lines = head[:bytes.LastIndexByte(head, '\n')+1]
		}
		if isJournal(head) {
			return head, nil, nil
		}
		for i := range Formats {
			if len(bytes.TrimSpace(lines)) > 0 && Formats[i].Recognize(lines) {
				return head, &Formats[i], nil
			}
		}
	}
	if err == nil || err == io.EOF {
		err = ErrFormat
	}
	return nil, nil, err
}

// input reads the file. It flushes the builder before a read, because a read may block for a long time.
type input struct {
	from    io.Reader
	builder *builder
}

func (in *input) Read(p []byte) (n int, err error) {
	b := in.builder
	for n == 0 && err == nil && len(p) > 0 {
		if b.options.Growing || b.bytes-b.bytesShown >= progressEvery {
			b.flush()
		}
		if n, err = in.from.Read(p); n == 0 && err == nil && b.options.Growing {
			b.release(true)
			b.expireFlights(b.now + b.lossTimeout())
		}
	}
	b.bytes += int64(n)
	return n, err
}

// progressEvery is the number of bytes of a file after which the builder is flushed.
const progressEvery = 1 << 20

// clip returns a text from a file in a form that can be shown: valid UTF-8 of at most that many characters, on one line,
// and without the marks of a phrase.
func clip(text string, characters int) string {
	var b strings.Builder
	for _, r := range text {
		if characters--; characters < 0 {
			return b.String() + "…"
		}
		if phrase.IsControl(r) {
			r = ' '
		}
		b.WriteRune(r)
	}
	return b.String()
}
