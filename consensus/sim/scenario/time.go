package scenario

import (
	"errors"
	"math"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// FormatSpan returns a duration without rounding, in the largest unit up to seconds that fits: "1.2034567s",
// "10ms", "0s". ParseSpan reads it.
func FormatSpan(t consensus.Duration) string { return t.String() }

// ParseSpan reads a duration: numbers, which may have decimals, with falling units out of h, min or m, s, ms, us and ns,
// as in "4m30s" or "4 min 30.5 s". 0 needs no unit. Fractions of a nanosecond are an error. Errors are written for the user.
func ParseSpan(text string) (consensus.Duration, error) {
	t, err := parseNanoseconds(text)
	return consensus.Duration(t), err
}

const (
	minute = 60 * consensus.Second
	hour   = 60 * minute

	// timeSpaces may stand between the parts of a time. Parley's own outputs have narrow ones.
	timeSpaces = " \u00a0\u2009\u202f"
	notATime   = "{1} is not a time; write it as 1.5s, 10ms, 200us or 50ns"
)

// unitLength returns the duration of a unit of time, or 0 if there is no such unit.
func unitLength(unit string) consensus.Duration {
	switch unit {
	case "h":
		return hour
	case "m", "min":
		return minute
	case "s":
		return consensus.Second
	case "ms":
		return consensus.Millisecond
	case "us", "µs", "μs":
		return consensus.Microsecond
	case "ns":
		return 1
	}
	return 0
}

// parseNanoseconds is ParseSpan for the values of parameters and options.
func parseNanoseconds(text string) (int64, error) {
	if text == "0" {
		return 0, nil
	}
	rest, isNegative := strings.CutPrefix(text, "-")

	var sum int64
	for previous := consensus.Duration(math.MaxInt64); ; {
		var number, unit string
		number, unit, rest = cutTimePart(rest)
		length := unitLength(unit)
		if isMisspelledUnit(unit) && isUnsignedDecimal(number) {
			return 0, phrase.Errorf("{1} is not a unit that Parley reads; write h, min, s, ms, us or ns, as in 2min or 1.5s", quote(unit))
		}
		if length == 0 || length >= previous || !isUnsignedDecimal(number) {
			return 0, phrase.Errorf(notATime, quote(text))
		}
		previous = length

		// parseScaled takes only powers of ten, so minutes and hours are read as seconds, and then multiplied.
		scale := min(length, consensus.Second)
		factor := int64(length / scale)
		part, err := parseScaled(number+unit, unit, int64(scale), notATime)
		if err != nil {
			return 0, err
		}
		if part > (math.MaxInt64-sum)/factor {
			return 0, phrase.Errorf("{1} is too large", quote(text))
		}
		sum += part * factor

		if rest == "" && isNegative {
			return -sum, nil
		}
		if rest == "" {
			return sum, nil
		}
	}
}

// cutTimePart splits the first number and its unit off a time. It joins groups of digits, as in "2 420 ms".
func cutTimePart(text string) (number, unit, rest string) {
	const groupDigits = 3
	for rest = text; ; {
		after := strings.TrimLeft(rest, decimalDigits+".")
		number += rest[:len(rest)-len(after)]
		rest = strings.TrimLeft(after, timeSpaces)
		if !isDigits(number) || len(rest)-len(strings.TrimLeft(rest, decimalDigits)) != groupDigits {
			break
		}
	}

	if end := strings.IndexAny(rest, decimalDigits+timeSpaces); end >= 0 {
		return number, rest[:end], strings.TrimLeft(rest[end:], timeSpaces)
	}
	return number, rest, ""
}

// nextValue consumes and returns the next word, or all words of a time that has spaces.
func (s *scanner) nextValue() string {
	const wordsMax = 12 // a number and a unit for each of the six units

	value := s.next()
	ahead, longer := *s, value
	for range wordsMax - 1 {
		word := ahead.next()
		if isMisspelledUnit(word) { // It becomes part of the value, so that the error names it.
			*s = ahead
			return longer + " " + word
		}
		if word == "" || !isDigits(word[:1]) && unitLength(word) == 0 {
			break
		}
		longer += " " + word
		if _, err := parseNanoseconds(longer); err == nil {
			value, *s = longer, ahead
		}
	}
	return value
}

// CutTime splits a text that begins with a time, which may have spaces, into that time and the rest.
func CutTime(text string) (time, rest string) {
	s := scanner{rest: text}
	time = s.nextValue()
	return time, s.rest
}

// nextMoment consumes a moment of a run; see Setup.ParseMoment.
func (s *scanner) nextMoment(setup *Setup) (consensus.Time, error) {
	text := s.nextValue()
	if err := checkClockSuffix(s.peek()); err != nil && strings.Contains(text, ":") {
		return 0, err
	}
	return setup.ParseMoment(text)
}

// ParseMoment reads a moment of a run: the time since its start, or a time of day if the setup has a start.
func (s *Setup) ParseMoment(text string) (consensus.Time, error) {
	if !strings.Contains(strings.TrimSuffix(text, ":"), ":") {
		return ParseSpan(text)
	}
	timeOfDay, err := parseTimeOfDay(text)
	if err != nil {
		return 0, err
	}
	if !s.HasStart {
		return 0, errors.New("a time of day needs a line that says when the run starts, such as starts 14:02:00")
	}

	t := (timeOfDay - s.Starts + Day) % Day
	if t > RunMax {
		return 0, phrase.Errorf("{1} is not within an hour after the start, {2}", text, s.FormatExact(0))
	}
	return t, nil
}

// parseTimeOfDay reads "14:02", "14:02:00" or "14:02:00.25" as the time since midnight.
func parseTimeOfDay(text string) (consensus.Duration, error) {
	if err := checkClockSuffix(strings.TrimLeft(text, decimalDigits+":."+timeSpaces)); err != nil {
		return 0, err
	}

	hours, rest, _ := strings.Cut(text, ":")
	minutes, seconds, hasSeconds := strings.Cut(rest, ":")
	if !hasSeconds {
		seconds = "00"
	}
	wholeSeconds, _, _ := strings.Cut(seconds, ".")

	isBelowSixty := func(digits string) bool { return len(digits) == 2 && isDigits(digits) && digits < "60" }
	isValid := isDigits(hours) && isBelowSixty(minutes) && isBelowSixty(wholeSeconds) && isUnsignedDecimal(seconds)
	t, err := ParseSpan(hours + "h" + minutes + "m" + seconds + "s")
	if !isValid || err != nil || t >= Day {
		return 0, phrase.Errorf("{1} is not a time of day; write it as 14:02:00, from 00:00:00 to 23:59:59", quote(text))
	}
	return t, nil
}

func (s *Setup) checkStart() error {
	if s.Starts < 0 || s.Starts >= Day || s.Starts != 0 && !s.HasStart {
		return errors.New("the start is not a time of day")
	}
	return nil
}
