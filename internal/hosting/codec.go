package hosting

import (
	"slices"

	"parley/consensus"
	"parley/internal/frame"
	"parley/internal/wire"
)

// frameTypes lists the frames of this package. Their numbers begin at firstType.
var frameTypes = wire.Union{&Hello{}, &Work{}, &Done{}, Forget{}, Bye{}, Probe{}, ProbeReply{}, Knocking{}}

const (
	firstType  = 64
	headerSize = 2 // version and type
)

// IsPageFrame reports whether b is a frame of package frame, which is for the page.
func IsPageFrame(b []byte) bool { return len(b) >= headerSize && b[1] < firstType }

// MayBeLong reports whether b has one of the types that carry the long texts and effects of a tab: Done, frame.ActLine
// or frame.Load. These have no lists, so they are cheap to decode.
func MayBeLong(b []byte) bool {
	return len(b) >= headerSize && (b[1] == firstType+frameTypes.TypeNumber(&Done{}) ||
		b[1] == frame.TypeNumber(frame.ActLine{}) || b[1] == frame.TypeNumber(frame.Load{}))
}

// HasOtherVersion reports whether b comes from a program with another version.
func HasOtherVersion(b []byte) bool { return len(b) > 0 && b[0] != Version }

// Append adds the encoding of f to b.
func Append(b []byte, f Frame) []byte {
	if w, ok := f.(*Work); ok {
		trimmed := *w
		trimmed.Input = usedFields(&w.Input)
		f = &trimmed
	}
	return frameTypes.Append(append(b, Version, firstType+frameTypes.TypeNumber(f)), f)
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
		out.Timer = in.Timer
	case consensus.InputRequest:
		out.Request = in.Request
	case consensus.InputConfigure:
		out.Settings = in.Settings
	case consensus.InputOperations:
		out.Operations = in.Operations
	}
	return out
}

// Decode reads the frame in b. The result shares no memory with b. An error is a frame.Malformed.
func Decode(b []byte) (Frame, error) {
	if err := frame.CheckHeader(b, headerSize); err != nil {
		return nil, err
	}
	c := wire.Coder{In: b[headerSize:], Reading: true}
	if f := frameTypes.Decode(&c, b[1]-firstType); f != nil {
		return f, nil
	}
	return nil, frame.Malformed(c.Problem)
}

// InBounds reports whether the texts and lists are short enough.
func (f *Hello) InBounds() bool {
	return max(len(f.Room), len(f.Token)) <= frame.TokenMax && len(f.Name) <= frame.NameMax &&
		len(f.Algorithms) <= AlgorithmsMax && len(f.LastPlaces) <= consensus.NodesMax &&
		!slices.ContainsFunc(f.Algorithms, func(a Algorithm) bool { return len(a.Name) > frame.TokenMax })
}

// InBounds reports whether the input has a known kind, and its data is short enough.
func (f *Work) InBounds() bool {
	in := &f.Input
	return in.Kind >= consensus.InputStart && in.Kind <= consensus.InputOperations && len(in.Disk) <= DiskMax &&
		len(in.Message.Data) <= consensus.MessageMax && len(in.Request.Command) <= consensus.CommandMax
}

// InBounds reports whether the ping interval is short enough.
func (f Knocking) InBounds() bool { return f.PingMillis <= frame.PingMillisMax }
