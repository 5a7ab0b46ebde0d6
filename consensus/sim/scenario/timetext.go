package scenario

import (
	"strconv"
	"strings"

	"parley/consensus"
)

// This file writes lengths and moments for people to read. Scripts and links get exact values from FormatSpan.

// MinutesFrom is the length from which times are written with minutes.
const MinutesFrom = 60 * consensus.Second

// FormatLength writes a length to the nearest tenth of a second, and from a minute on to the nearest second: "0.6 s", "8 s",
// "3 min 20 s", "1 h". d must not be negative.
func FormatLength(d consensus.Duration) string {
	if tenths := roundTo(d, consensus.Second/10); tenths < MinutesFrom {
		return formatTrimmed(tenths)
	}
	return formatTrimmed(roundTo(d, consensus.Second))
}

// FormatMoment writes a moment of the run as precisely as [FormatLength] does, or as a time of day if the run has a start:
// "6.0 s", "3 min 20 s", "14:16:00".
func (s *Setup) FormatMoment(t consensus.Time) string {
	if tenths := roundTo(t, consensus.Second/10); tenths < MinutesFrom && !s.HasStart {
		return s.FormatInstant(tenths, 1)
	}
	return s.FormatInstant(t+consensus.Second/2, 0)
}

// FormatEnd writes how far a run goes: its length, or a time of day if it has a start.
func (s *Setup) FormatEnd(t consensus.Time) string {
	if s.HasStart {
		return s.FormatMoment(t)
	}
	return FormatLength(t)
}

// FormatInstant writes a moment with a fixed number of decimals, up to 9, and rounds down: "1.204 s", "3 min 20.000 s",
// "14:16:00.000".
func (s *Setup) FormatInstant(t consensus.Time, decimals int) string {
	ofDay, hasStart := s.TimeOfDay(t)
	switch {
	case hasStart:
		seconds := int64(ofDay / consensus.Second)
		return twoDigits(seconds/3600) + ":" + twoDigits(seconds/60%60) + ":" + twoDigits(seconds%60) + fractionOf(ofDay, decimals)
	case decimals == 0:
		return formatTrimmed(t - t%consensus.Second)
	}
	return hoursAndMinutes(t) + strconv.Itoa(int(t%MinutesFrom/consensus.Second)) + fractionOf(t, decimals) + " s"
}

// FormatTick writes a moment on an axis, without the digits that are 0 at every multiple of step: "0.5 s", "1 min 30 s", "14:05",
// "14:05:15".
func (s *Setup) FormatTick(t consensus.Time, step consensus.Duration) string {
	switch {
	case !s.HasStart:
		return formatTrimmed(t)
	case step%MinutesFrom == 0:
		return s.FormatInstant(t, 0)[:len("14:05")]
	}

	decimals := 0
	for unit := consensus.Second; step%unit != 0; unit /= 10 {
		decimals++
	}
	return s.FormatInstant(t, decimals)
}

// FormatExact writes a moment without rounding, as a script may have it: "1.5s", "3 min 20.5 s", "14:16:00".
func (s *Setup) FormatExact(t consensus.Time) string {
	ofDay, hasStart := s.TimeOfDay(t)
	switch {
	case hasStart:
		return s.FormatInstant(t, 0) + consensus.FormatDecimal(int64(ofDay%consensus.Second), int64(consensus.Second))[1:]
	case t < MinutesFrom:
		return FormatSpan(t)
	}
	return formatTrimmed(t)
}

// formatTrimmed writes an exact length without the parts and decimals that are 0.
func formatTrimmed(d consensus.Duration) string {
	if d > 0 && d%MinutesFrom == 0 {
		return strings.TrimSuffix(hoursAndMinutes(d), " ")
	}
	return hoursAndMinutes(d) + consensus.FormatDecimal(int64(d%MinutesFrom), int64(consensus.Second)) + " s"
}

// hoursAndMinutes returns what precedes the seconds of a length: "", "3 min ", "1 h 3 min ".
func hoursAndMinutes(d consensus.Duration) (text string) {
	minutes := int(d / MinutesFrom)
	if minutes >= 60 {
		text = strconv.Itoa(minutes/60) + " h "
	}
	if minutes%60 > 0 {
		text += strconv.Itoa(minutes%60) + " min "
	}
	return text
}

// fractionOf returns the point and the first decimals of a time in seconds.
func fractionOf(t consensus.Time, decimals int) string {
	if decimals == 0 {
		return ""
	}
	return "." + strconv.FormatInt(int64(consensus.Second+t%consensus.Second), 10)[1:1+decimals]
}

func twoDigits(v int64) string { return strconv.FormatInt(100+v, 10)[1:] }

func roundTo(d, unit consensus.Duration) consensus.Duration { return (d + unit/2) / unit * unit }
