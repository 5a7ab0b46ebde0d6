package journal

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Read reads a journal line by line, and keeps only its events. findProtocol returns the description of an algorithm, or nil
// if there is none with that name. Read accepts an incomplete journal; see Journal.Check. An error is an *Error, or that of input.
func Read(input io.Reader, findProtocol func(engine string) *spec.Protocol) (*Journal, error) {
	r := reader{journal: new(Journal), findProtocol: findProtocol, textsByNumber: map[uint32]string{}}
	lines := bufio.NewReaderSize(input, firstLineMax+1)
	for line, isLast := 1, false; !isLast; line++ {
		// A line that fills the buffer is too long, which readLine reports.
		text, err := lines.ReadSlice('\n')
		if isLast = err == io.EOF; err != nil && !isLast && err != bufio.ErrBufferFull {
			return nil, err
		}

		if r.bytesRead > r.bytesMax() || r.blankBytes > LineMax+blankBytesPerEventMax*int64(r.journal.Log.Len()) {
			return nil, &Error{line, phrase.Format("the journal is too long for its {1} events; is it padded with blank lines?", r.journal.Log.Len())}
		}
		r.bytesRead += int64(len(text))

		if len(bytes.TrimSpace(text)) == 0 {
			r.blankBytes += int64(len(text))
			continue
		}
		if r.journal.End != nil {
			return nil, &Error{line, "it comes after the last line of the journal"}
		}
		if err := r.readLine(bytes.TrimSuffix(text, []byte("\n"))); err != nil {
			if isLast && r.journal.Protocol != nil { // The last line was cut off.
				break
			}
			return nil, &Error{line, phrase.Of(err)}
		}
	}

	if r.journal.Protocol == nil {
		return nil, &Error{0, "this is not a journal: its first line must have the kind \"begin\""}
	}
	r.moveTextsToLog()
	return r.journal, nil
}

// reader reads the lines of a journal. The errors of its methods describe what is wrong with the current line.
type reader struct {
	nodeCount     int // including the nodes that were added so far
	journal       *Journal
	findProtocol  func(engine string) *spec.Protocol
	formats       *[trace.KindCount]lineFormat
	textsByNumber map[uint32]string
	textBytes     int // of those texts
	bytesRead     int64
	blankBytes    int64 // of those
}

// bytesMax returns the most that a run could have written for what has been read. It bounds the time for any input.
func (r *reader) bytesMax() int64 {
	return firstLineMax + LineMax + bytesPerEventMax*int64(r.journal.Log.Len()) + escapedMax*int64(r.textBytes)
}

// textNumberLeadMax is the most by which the number of a text may exceed the number of its event.
const textNumberLeadMax = 1 << 16

// firstLineMax is the largest size of the first line, which has the script.
const firstLineMax = LineMax + escapedMax*scenario.TextMax

// readLine reads a line that is not empty.
func (r *reader) readLine(b []byte) error {
	isFirstLine := r.journal.Protocol == nil
	if len(b) > LineMax && !isFirstLine || len(b) > firstLineMax {
		return phrase.Errorf("it is longer than {1} bytes", LineMax)
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(b, &fields) != nil {
		return errors.New("it is not a JSON object")
	}
	var kind string
	switch err := json.Unmarshal(fields["kind"], &kind); {
	case err != nil:
		return wrongFieldError("kind")
	case isFirstLine && kind == "begin":
		return r.readBegin(b)
	case isFirstLine:
		return errors.New("the first line must have the kind \"begin\"")
	case kind == "begin":
		return errors.New("only the first line can have the kind \"begin\"")
	case kind == "end":
		return decodeLine(b, &r.journal.End)
	}
	k, ok := trace.KindNamed(kind)
	if !ok {
		return phrase.Errorf("unknown event kind {1}; the journal may be from a later version", strconv.Quote(kind))
	}
	return r.readEvent(k, fields)
}

// decodeLine reads a line that is valid JSON into a struct.
func decodeLine(b []byte, into any) error {
	if problem, ok := json.Unmarshal(b, into).(*json.UnmarshalTypeError); ok {
		return wrongFieldError(problem.Field)
	}
	return nil
}

func wrongFieldError(name string) error {
	return phrase.Errorf("its field {1} has an invalid value", strconv.Quote(name))
}

// readBegin reads the first line.
func (r *reader) readBegin(b []byte) error {
	j := r.journal
	if err := decodeLine(b, &j.Begin); err != nil {
		return err
	}
	if j.Version > Version {
		return phrase.Errorf("it has version {1}, but this program reads version {2}", j.Version, Version)
	}
	if j.Version < 1 {
		return errors.New("it has no version")
	}
	script, err := scenario.ParseCanonical(j.Script)
	if err != nil {
		return phrase.Errorf("its script: {1}", err)
	}
	if script.Setup.Engine != j.Engine {
		return phrase.Errorf("its script is for the engine {1}, but the journal is for {2}",
			strconv.Quote(script.Setup.Engine), strconv.Quote(j.Engine))
	}
	p := r.findProtocol(j.Engine)
	if p == nil {
		return phrase.Errorf("unknown algorithm {1}", strconv.Quote(j.Engine))
	}
	j.Setup, j.Protocol = script.Setup, p
	r.formats = lineFormats(p, nil)
	r.nodeCount = script.Setup.Nodes
	return nil
}

// readEvent reads the fields of an event, and adds the event to the log.
func (r *reader) readEvent(k trace.Kind, values map[string]json.RawMessage) error {
	j := r.journal
	if j.Log.Len() == EventsMax+lastStepEventsMax {
		return phrase.Errorf("a journal can have at most {1} events", EventsMax)
	}
	if string(values["event"]) != strconv.Itoa(j.Log.Len()) {
		return phrase.Errorf("its number is not {1}", j.Log.Len())
	}

	e := trace.Event{Kind: k, T: -1} // checkEvent refuses this time, so the line must have one.
	fields := slices.Concat(commonFields, r.formats[k].fields)
	for _, f := range fields {
		value, given := values[f.name]
		if !given || f.read == nil {
			continue
		}
		if ok := f.read(&e, value); !ok {
			return wrongFieldError(f.name)
		}
	}

	// An Added event names the new node, so the count must grow before the event is checked.
	if k == trace.Added && r.nodeCount < scenario.GrownNodesMax {
		r.nodeCount++
	}
	if err := r.checkEvent(&e); err != nil {
		return err
	}
	if err := r.readText(&e, fields, values); err != nil {
		return err
	}

	j.Log.Append(e)
	j.Digest = j.Digest.Add(&e)
	return nil
}

// readText stores the text of an event, if it has one. The line of such an event ends with two fields: the text and its
// number. A crash without an error text has neither.
func (r *reader) readText(e *trace.Event, fields []field, values map[string]json.RawMessage) error {
	textField := fields[len(fields)-2]
	numberField := fields[len(fields)-1]
	if numberField.name != textNumber.name || numberField.write(e) == nil {
		return nil
	}

	var text string
	if json.Unmarshal(values[textField.name], &text) != nil || values[numberField.name] == nil {
		return errors.New("it has a text without a number, or a number without a text")
	}
	return r.addText(e.D, text)
}

// checkEvent returns an error if the event cannot follow the events so far.
func (r *reader) checkEvent(e *trace.Event) error {
	j := r.journal
	lastTime := consensus.Time(0)
	if n := j.Log.Len(); n > 0 {
		lastTime = j.Log.At(n - 1).T
	}
	switch {
	case e.T < lastTime:
		return errors.New("it is earlier than the event before it")
	case e.T > scenario.RunMax:
		return errors.New("it is later than any run can last")
	case !r.hasEndpoint(e.Node) || !r.hasEndpoint(e.Peer) && e.Kind != trace.Rule && !r.isAuthorOfInitialEntry(e.Peer):
		return errors.New("it names a node that the run does not have")
	}
	return nil
}

// isAuthorOfInitialEntry reports whether id may be the client of an entry in an initial log. Such a client takes no part
// in the run.
func (r *reader) isAuthorOfInitialEntry(id consensus.NodeID) bool {
	return id.IsClient() && len(r.journal.Setup.Disks) > 0
}

// hasEndpoint reports whether the run has the node or client.
func (r *reader) hasEndpoint(id consensus.NodeID) bool {
	switch {
	case id.IsNode():
		return int(id) <= r.nodeCount
	case id.IsClient():
		return int(id-consensus.ClientFirst) < r.journal.Setup.Clients
	}
	return id == consensus.None || id == consensus.Clock || id == consensus.Service
}

// addText stores the text of an event under its number.
func (r *reader) addText(n uint32, text string) error {
	if int64(n) > int64(r.journal.Log.Len())+textNumberLeadMax {
		return errors.New("its text number is too high")
	}

	switch before, ok := r.textsByNumber[n]; {
	case ok && before != text:
		return phrase.Errorf("text {1} had a different value earlier", int(n))
	case ok:
	case r.textBytes+len(text) > TextBytesMax:
		return phrase.Errorf("its commands and responses take more than {1} MiB, which no run can hold", TextBytesMax>>20)
	default:
		r.textsByNumber[n] = text
		r.textBytes += len(text)
	}
	return nil
}

// moveTextsToLog adds the texts of all events to the log, in the order of their numbers.
func (r *reader) moveTextsToLog() {
	for n := uint32(0); len(r.textsByNumber) > 0; n++ { // A number that no event uses gets an empty text.
		r.journal.Log.AddText(r.textsByNumber[n])
		delete(r.textsByNumber, n)
	}
}
