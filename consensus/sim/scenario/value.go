package scenario

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// parseScaled reads a decimal number with the given unit, and multiplies it by scale, a power of ten. It never rounds.
// 0 needs no unit. If the text is not such a number, the error is made from errorFormat and the text.
func parseScaled(text, unit string, scale int64, errorFormat string) (int64, error) {
	if text == "0" {
		return 0, nil
	}
	number, givenUnit := splitUnit(text)
	whole, fraction, _ := strings.Cut(number, ".")
	if givenUnit != unit || !isUnsignedDecimal(strings.TrimPrefix(number, "-")) {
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

// isUnsignedDecimal reports whether text is a number such as 3 or 0.5.
func isUnsignedDecimal(text string) bool {
	whole, fraction, hasPoint := strings.Cut(text, ".")
	return isDigits(whole) && (!hasPoint || isDigits(fraction))
}

const decimalDigits = "0123456789"

func isDigits(text string) bool { return text != "" && strings.Trim(text, decimalDigits) == "" }
