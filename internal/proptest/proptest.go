// Package proptest adds to rapid a number of cases for each property, and a generator of ties and limits.
package proptest

import (
	"flag"
	"os"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

// CodecCases is the number of cases for an encoder or a parser, whose inputs are cheap and have many forms.
const CodecCases = 1000

// Check is like rapid.Check, but tries the given number of cases, unless -rapid.checks or RAPID_CHECKS sets another.
// That number is global in rapid, so the test must not be parallel.
func Check(t *testing.T, cases int, property func(*rapid.T)) {
	t.Helper()
	checks := flag.Lookup("rapid.checks")
	isSet := os.Getenv("RAPID_CHECKS") != ""
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f == checks })
	if !isSet {
		// Unlike flag.Set, this does not mark the flag as set. It accepts any integer.
		_ = checks.Value.Set(strconv.Itoa(cases))
		defer checks.Value.Set(checks.DefValue)
	}
	rapid.Check(t, property)
}

// Near generates integers from least to most, inclusive. Half of them are within one of a limit or of one of the
// points, such as the times drawn so far. Points outside the range are ignored.
func Near[T ~int | ~int32 | ~int64](least, most T, points ...T) *rapid.Generator[T] {
	var targets []T
	for _, p := range points {
		if least <= p && p <= most {
			targets = append(targets, p)
		}
	}
	targets = append(targets, least, most)
	return rapid.Custom(func(t *rapid.T) T {
		if !rapid.Bool().Draw(t, "near") {
			return T(rapid.Int64Range(int64(least), int64(most)).Draw(t, "value"))
		}
		v := rapid.SampledFrom(targets).Draw(t, "target")
		switch step := rapid.SampledFrom([]int{0, 0, -1, 1}).Draw(t, "step"); {
		case step < 0 && v > least:
			v--
		case step > 0 && v < most:
			v++
		}
		return v
	})
}
