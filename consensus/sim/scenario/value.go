package scenario

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// FormatSpan returns a duration without rounding, in the largest unit that fits: "1.2034567s",
// "10ms", "0s". ParseSpan reads it.
func FormatSpan(t consensus.Duration) string { return t.String() }

// ParseSpan reads a duration: a number, which may have decimals, with the unit s, ms, us or ns. 0
// needs no unit. Fractions of a nanosecond are an error. Errors are written for the user.
func ParseSpan(text string) (consensus.Duration, error) {
	t, err := parseNanoseconds(text)
	return consensus.Duration(t), err
}

// parseNanoseconds is ParseSpan for the values of parameters and options.
func parseNanoseconds(text string) (int64, error) {
	_, unit := splitUnit(text)
	scale := consensus.Duration(1)
	switch unit {
	case "s":
		scale = consensus.Second
	case "ms":
		scale = consensus.Millisecond
	case "us", "µs", "μs":
		scale = consensus.Microsecond
	default:
		unit = "ns"
	}
	return parseScaled(text, unit, int64(scale), "{1} is not a time; write it as 1.5s, 10ms, 200us or 50ns")
}

// parseScaled reads a decimal number with the given unit, and multiplies it by scale, a power of ten. It never rounds.
// 0 needs no unit. If the text is not such a number, the error is made from errorFormat and the text.
func parseScaled(text, unit string, scale int64, errorFormat string) (int64, error) {
	if text == "0" {
		return 0, nil
	}
	number, givenUnit := splitUnit(text)
	whole, fraction, hasPoint := strings.Cut(number, ".")
	isNumber := isDigits(strings.TrimPrefix(whole, "-")) && (!hasPoint || isDigits(fraction))
	if givenUnit != unit || !isNumber {
		return 0, phrase.Errorf(errorFormat, quote(text))
	}
	zeros := strconv.FormatInt(scale, 10)[1:] // one zero for each decimal place that is allowed
	if fraction = strings.TrimRight(fraction, "0"); len(fraction) > len(zeros) {
		return 0, phrase.Errorf("{1} is more precise than {2}", quote(text), consensus.FormatDecimal(1, scale)+unit)
	}
	v, err := strconv.ParseInt(whole+fraction+zeros[len(fraction):], 10, 64)
	if err != nil {
		return 0, phrase.Errorf("{1} is too large", quote(text))
	}
	return v, nil
}

// parseCount reads a whole number from lowest to highest. Errors refer to the number by label.
func parseCount(text, label string, lowest, highest uint64) (uint64, error) {
	if !isDigits(text) {
		return 0, phrase.Errorf("{1} is not a whole number; {2} must be {3}", quote(text), label, rangeText(lowest, highest))
	}
	v, err := strconv.ParseUint(text, 10, 64)
	if err != nil || v < lowest || v > highest {
		return 0, phrase.Errorf("{1} must be {2}, not {3}", label, rangeText(lowest, highest), clip(text))
	}
	return v, nil
}

func rangeText(lowest, highest uint64) string {
	return phrase.Format("{1} to {2}", strconv.FormatUint(lowest, 10), strconv.FormatUint(highest, 10))
}

// splitUnit divides a value into its number and its unit.
func splitUnit(text string) (number, unit string) {
	unit = strings.TrimLeft(strings.TrimPrefix(text, "-"), decimalDigits+".")
	return text[:len(text)-len(unit)], unit
}

// isDecimal reports whether text looks like a number without a unit.
func isDecimal(text string) bool {
	number, unit := splitUnit(text)
	return unit == "" && number != "" && number != "-" && number != "."
}

const decimalDigits = "0123456789"

func isDigits(text string) bool { return text != "" && strings.Trim(text, decimalDigits) == "" }
