package frame

import (
	"encoding/binary"
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/wire"
)

// frameTypes lists all types of frames. The position in the list is the number of the type, so a change needs a new
// Version.
var frameTypes = wire.Union{
	// Between a tab and the relay.
	&Hello{}, &Work{}, &Done{}, Forget{}, Bye{}, Probe{}, ProbeReply{}, Knocked{},
	// Commands.
	Open{}, OpenLink{}, CheckScript{}, CheckLogs{}, Advance{}, ActLine{}, Inspect{}, Verify{}, GetLink{}, GetLibrary{}, CheckResponses{},
	GetCutoff{}, Job{}, LoadFile{}, Generate{}, Solve{},
	Join{}, Leave{}, Conduct{}, Load{}, GetRun{}, Choose{},
	// Answers.
	Ready{}, Opened{}, Events{}, Head{}, Acted{}, Refused{}, Failed{}, Detail{}, Wanted{}, Linked{}, ScriptChecked{}, Verdict{},
	Link{}, Library{}, LogsChecked{}, ResponsesChecked{}, Cutoff{}, Progress{}, Solved{},
	Joined{}, Room{}, Did{}, ConnStatus{}, Past{}, Questions{}, OwnerKey{}, ClosedQuestions{},
}

// ErrFrame is wrapped by every error of Decode.
var ErrFrame = errors.New("malformed frame")

// Malformed is an ErrFrame with a description of the defect.
type Malformed string

func (m Malformed) Error() string { return ErrFrame.Error() + ": " + string(m) }
func (m Malformed) Unwrap() error { return ErrFrame }

// headerSize is the number of bytes before the body: version, type and request number.
const headerSize = 6

// Append adds the encoding of f to b.
func Append(b []byte, request uint32, f Frame) []byte {
	if w, ok := f.(*Work); ok {
		trimmed := *w
		trimmed.Input = usedFields(&w.Input)
		f = &trimmed
	}
	b = append(b, Version, frameTypes.TypeNumber(f))
	return frameTypes.Append(binary.LittleEndian.AppendUint32(b, request), f)
}

// usedFields returns an input with only the fields that its kind uses. A World leaves old values in the others.
func usedFields(in *consensus.Input) consensus.Input {
	out := consensus.Input{Kind: in.Kind, Now: in.Now}
	switch in.Kind {
	case consensus.InputStart:
		out.Disk = in.Disk
	case consensus.InputMessage:
		out.Message = in.Message
	case consensus.InputTimer:
		out.Timer, out.WasSuspended = in.Timer, in.WasSuspended
	case consensus.InputRequest:
		out.Request = in.Request
	case consensus.InputConfigure:
		out.Settings = in.Settings
	case consensus.InputOperations:
		out.Operations = in.Operations
	}
	return out
}

// Decode reads the frame in b. The result shares no memory with b. An error is a Malformed.
//
// Decode accepts every type. The receiver must refuse those that its peer may not send.
func Decode(b []byte) (request uint32, f Frame, err error) {
	switch {
	case len(b) < headerSize:
		return 0, nil, Malformed("it is too short")
	case len(b) > SizeMax:
		return 0, nil, Malformed("it is too long")
	case HasOtherVersion(b):
		return 0, nil, Malformed("it has version " + strconv.Itoa(int(b[0])) + ", this program knows version " + strconv.Itoa(Version))
	}
	c := wire.Coder{In: b[headerSize:], Reading: true}
	if f = frameTypes.Decode(&c, b[1]); f == nil {
		return 0, nil, Malformed(c.Problem)
	}
	return binary.LittleEndian.Uint32(b[2:]), f, nil
}

// HasOtherVersion reports whether b comes from a program with another version.
func HasOtherVersion(b []byte) bool { return len(b) > 0 && b[0] != Version }

// HasType reports whether the frame in b has the same type as one of the examples. It reads only the header, so a
// receiver can refuse a frame before it pays for decoding it.
func HasType(b []byte, examples ...Frame) bool {
	return len(b) >= headerSize && slices.ContainsFunc(examples, func(f Frame) bool { return frameTypes.TypeNumber(f) == b[1] })
}
