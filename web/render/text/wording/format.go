package wording

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// ThinSpace is the narrow no-break space that separates digit groups and units.
const ThinSpace = "\u202f"

const minusSign = "\u2212"

// FormatTimeWithoutUnit formats a moment in milliseconds with three decimals and digits in groups of three: "1 204.567".
func FormatTimeWithoutUnit(t consensus.Time) string {
	us := abs(int64(t)) / int64(consensus.Microsecond)
	s := FormatInt(us/1000) + "." + zeroPadded(us%1000, 1000)
	if t < 0 {
		return minusSign + s
	}
	return s
}

// FormatDuration formats a duration with up to four significant digits, and from a minute on in whole seconds:
// "0", "250 ns", "12.5 µs", "150 ms", "1.25 s", "2 min 5 s", "26 h 3 min 4 s".
func FormatDuration(d consensus.Duration) string {
	nanos := abs(int64(d))
	var text string
	switch {
	case nanos == 0:
		return "0"
	case nanos < 1000:
		text = strconv.FormatInt(nanos, 10) + ThinSpace + "ns"
	case nanos < int64(consensus.Millisecond):
		text = FormatDecimal(nanos, 1000) + ThinSpace + "µs"
	case nanos < int64(consensus.Second):
		text = FormatDecimal(nanos, int64(consensus.Millisecond)) + ThinSpace + "ms"
	case nanos < int64(scenario.MinutesFrom):
		text = FormatDecimal(nanos, int64(consensus.Second)) + ThinSpace + "s"
	default:
		text = withThinSpaces(scenario.FormatLength(consensus.Duration(nanos - nanos%int64(consensus.Second))))
	}

	if d < 0 {
		return minusSign + text
	}
	return text
}

// FormatInt formats a whole number with digits in groups of three: "1 234 567".
func FormatInt(v int64) string {
	s := strconv.FormatUint(uint64(abs(v)), 10)
	var b []byte
	for i := range len(s) {
		if i > 0 && (len(s)-i)%3 == 0 {
			b = append(b, ThinSpace...)
		}
		b = append(b, s[i])
	}
	if v < 0 {
		return minusSign + string(b)
	}
	return string(b)
}

// FormatSize formats a number of bytes: "512 B", "1.5 KiB", "3 MiB".
func FormatSize(bytes int64) string {
	switch {
	case bytes < 1<<10:
		return strconv.FormatInt(bytes, 10) + ThinSpace + "B"
	case bytes < 1<<20:
		return FormatDecimal(bytes, 1<<10) + ThinSpace + "KiB"
	}
	return FormatDecimal(bytes, 1<<20) + ThinSpace + "MiB"
}

// FormatPercent formats parts per million as a percentage: "0%", "2.5%", "100%".
func FormatPercent(ppm int64) string { return FormatDecimal(ppm, 10_000) + "%" }

// FormatSkew describes a clock's error: "1 s ahead", "10% slow" or "exact". drift is in parts per million.
func FormatSkew(lang *texts.Language, offset consensus.Duration, drift int32) string {
	var words []string
	switch {
	case offset > 0:
		words = append(words, lang.Get("clock.ahead", "value", FormatDuration(offset)))
	case offset < 0:
		words = append(words, lang.Get("clock.behind", "value", FormatDuration(-offset)))
	}
	switch {
	case drift > 0:
		words = append(words, lang.Get("clock.fast", "value", FormatPercent(int64(drift))))
	case drift < 0:
		words = append(words, lang.Get("clock.slow", "value", FormatPercent(-int64(drift))))
	}
	return cmp.Or(strings.Join(words, " · "), lang.Get("clock.exact"))
}

// FormatDecimal formats v/unit with three decimals below 10, two below 100, and otherwise one. It rounds down, and
// removes trailing zeros.
func FormatDecimal(v, unit int64) string {
	whole, rest := v/unit, v%unit
	s := FormatInt(whole)
	fractionDigits := 3
	switch {
	case whole >= 100:
		fractionDigits = 1
	case whole >= 10:
		fractionDigits = 2
	}
	scale := int64(math.Pow10(fractionDigits))
	fraction := strings.TrimRight(zeroPadded(rest*scale/unit, scale), "0")
	return strings.TrimSuffix(s+"."+fraction, ".")
}

// zeroPadded writes v with leading zeros: "007" for a scale of 1000. The scale is a power of ten above v.
func zeroPadded(v, scale int64) string { return strconv.FormatInt(scale+v, 10)[1:] }

// Capitalize converts the first letter of name to uppercase if it is ASCII.
func Capitalize(name string) string {
	if name == "" || name[0] < 'a' || name[0] > 'z' {
		return name
	}
	return string(name[0]-'a'+'A') + name[1:]
}

func abs(v int64) int64 {
	if v < 0 {
		return -v
	}
	return v
}

// FormatDurationTruncated is FormatDuration, rounded down to milliseconds.
func FormatDurationTruncated(d consensus.Duration) string {
	return FormatDuration(d / consensus.Millisecond * consensus.Millisecond)
}

// commandRunesMax bounds how many characters of a command a sentence shows.
const commandRunesMax = 60

// QuoteText quotes user input, truncating it to 60 characters and escaping control characters.
func QuoteText(text string) string {
	runeCount := 0
	for i := range text {
		if runeCount >= commandRunesMax {
			text = text[:i] + "…"
			break
		}
		runeCount++
	}
	for i := range len(text) {
		if text[i] < ' ' || text[i] == 0x7f { // an ASCII control character
			return strconv.Quote(text)
		}
	}
	return "“" + text + "”"
}

// TruncateToMicros rounds down to microseconds. More digits would only flicker.
func TruncateToMicros(d consensus.Duration) consensus.Duration {
	return d / consensus.Microsecond * consensus.Microsecond
}
