package frame

import (
	"encoding/binary"
	"errors"
	"slices"
	"strconv"

	"parley/consensus/sim/trace"
	"parley/internal/wire"
)

// frameTypes lists all types of frames. The position in the list is the number of the type, so add new types at the end.
// There must be fewer than 64, because package hosting uses the numbers from 64 on.
var frameTypes = wire.Union{
	// Commands.
	Open{}, OpenLink{}, Advance{}, ActLine{}, Inspect{}, Verify{}, GetLink{}, GetLibrary{}, CheckAnswers{},
	MeasureFailover{}, Hunt{}, Explore{},
	Join{}, Leave{}, Conduct{}, Load{}, GetRun{}, Choose{},
	// Answers.
	Ready{}, Opened{}, Events{}, Head{}, Acted{}, Refused{}, Failed{}, Detail{}, Wanted{}, Linked{}, Verdict{},
	Link{}, Library{}, AnswersChecked{}, Failover{}, Hunted{}, Explored{},
	Joined{}, Room{}, Did{}, ConnStatus{}, Past{}, Questions{},
	// Commands and answers that were added later.
	TryVariants{}, VariantsTried{}, Source{}, LoadFile{}, Examine{}, Examined{},
}

// ErrFrame is wrapped by every error of Decode.
var ErrFrame = errors.New("malformed frame")

// Malformed is an ErrFrame with a description of the defect.
type Malformed string

func (m Malformed) Error() string { return ErrFrame.Error() + ": " + string(m) }
func (m Malformed) Unwrap() error { return ErrFrame }

// headerSize is the number of bytes before the body: version, type and request number.
const headerSize = 6

// TypeNumber returns the byte that names the type of f in its encoding.
func TypeNumber(f Frame) byte { return frameTypes.TypeNumber(f) }

// Append adds the encoding of f to b.
func Append(b []byte, request uint32, f Frame) []byte {
	b = append(b, Version, TypeNumber(f))
	return frameTypes.Append(binary.LittleEndian.AppendUint32(b, request), f)
}

// Decode reads the frame in b. The result shares no memory with b. An error is a Malformed.
func Decode(b []byte) (request uint32, f Frame, err error) {
	if err := CheckHeader(b, headerSize); err != nil {
		return 0, nil, err
	}
	c := wire.Coder{In: b[headerSize:], Reading: true}
	if f = frameTypes.Decode(&c, b[1]); f == nil {
		return 0, nil, Malformed(c.Problem)
	}
	return binary.LittleEndian.Uint32(b[2:]), f, nil
}

// CheckHeader checks the size and the version of an encoded frame. minSize is the size of its header in bytes.
func CheckHeader(b []byte, minSize int) error {
	switch {
	case len(b) < minSize:
		return Malformed("it is too short")
	case len(b) > SizeMax:
		return Malformed("it is too long")
	case b[0] != Version:
		return Malformed("it has version " + strconv.Itoa(int(b[0])) + ", this program knows version " + strconv.Itoa(Version))
	}
	return nil
}

// EventList is a list of at most EventsMax events. Most bytes of a run are events, so they use the fixed-size
// encoding of package trace, which is faster than wire.Coder.Value.
type EventList []trace.Event

// Code encodes or decodes the events.
func (l *EventList) Code(c *wire.Coder) {
	n := c.Length(len(*l), EventsMax, trace.EventSize)
	if !c.Reading {
		c.Out = slices.Grow(c.Out, n*trace.EventSize)
		for i := range *l {
			c.Out = (*l)[i].Append(c.Out)
		}
		return
	}
	*l = slices.Grow(*l, n)[:n]
	for i := range *l {
		if (*l)[i].Decode(c.In) != nil {
			c.Fail("an event is malformed")
			return
		}
		c.In = c.In[trace.EventSize:]
	}
}
