package consensus

import "strconv"

// Time is a moment in nanoseconds. The World's time starts at 0. A node's clock may have an
// offset and drift.
type Time int64

// Duration is a span of time in nanoseconds.
type Duration = Time

// Spans of time.
const (
	Microsecond Duration = 1000
	Millisecond          = 1000 * Microsecond
	Second               = 1000 * Millisecond
)

// String returns the exact time in the largest unit that gives at least 1: "1.2034567s",
// "10ms", "200us", "50ns", "0s".
func (t Time) String() string {
	switch magnitude := Magnitude(int64(t)); {
	case magnitude == 0 || magnitude >= uint64(Second):
		return FormatDecimal(int64(t), int64(Second)) + "s"
	case magnitude >= uint64(Millisecond):
		return FormatDecimal(int64(t), int64(Millisecond)) + "ms"
	case magnitude >= uint64(Microsecond):
		return FormatDecimal(int64(t), int64(Microsecond)) + "us"
	}
	return FormatDecimal(int64(t), 1) + "ns"
}

// FormatDecimal returns v/scale without rounding. scale must be a positive power of ten.
func FormatDecimal(v, scale int64) string {
	magnitude, unit := Magnitude(v), uint64(scale)
	b := make([]byte, 0, 24) // enough for a sign, 19 digits and a point
	if v < 0 {
		b = append(b, '-')
	}
	b = strconv.AppendUint(b, magnitude/unit, 10)
	if fraction := magnitude % unit; fraction != 0 {
		b = append(b, '.')
		for fraction != 0 {
			unit /= 10
			b = append(b, '0'+byte(fraction/unit))
			fraction %= unit
		}
	}
	return string(b)
}

// Magnitude returns |v|, also for the smallest int64.
func Magnitude(v int64) uint64 {
	if v < 0 {
		return -uint64(v)
	}
	return uint64(v)
}
