package lesson

import (
	"errors"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// defaultLength is the length of a run whose script has no line "for".
const defaultLength = 10 * consensus.Second

// ScriptLength returns the length of the run that a script describes.
func ScriptLength(script string) consensus.Time {
	for _, line := range scenario.Lines(script) {
		if word, span := scenario.CutWord(line); word == "for" {
			if t, err := scenario.ParseSpan(span); err == nil && t > 0 {
				return t
			}
		}
	}
	return defaultLength
}

// TruncateScript returns a script without its markers and without the actions after a moment. A task begins with
// this script, because the reader acts from that moment on.
func TruncateScript(script string, until consensus.Time) string {
	return scenario.Edit(script, func(s *scenario.Script) {
		s.CutAfter(until)
		s.Markers = nil
	})
}

// ResolveSolutionLine turns a line of a solution into a line of a script, for a step that begins at a moment. For a step
// at 100 ms, "at +20ms crash n1" becomes "at 120ms crash n1".
func ResolveSolutionLine(line string, stepStart consensus.Time) (string, error) {
	words := strings.SplitN(line, " ", 3)
	if len(words) < 3 || words[0] != "at" || !strings.HasPrefix(words[1], "+") {
		return "", errors.New("a solution line starts with the time since the start of the step: at +20ms crash n1")
	}
	delay, err := scenario.ParseSpan(words[1][1:])
	if err == nil && delay == 0 {
		err = errors.New("the reader needs some time: write at +1ms instead of at +0ms")
	}
	return "at " + scenario.FormatSpan(stepStart+delay) + " " + words[2], err
}

// WaitsBetweenMoves reports whether a task pauses again after each move. A paused task does so if its solution makes
// several moves at one moment, which no reader could do while the run plays.
func (s *Step) WaitsBetweenMoves() bool {
	times := map[string]bool{}
	for _, line := range s.Solution {
		time, _, _ := strings.Cut(strings.TrimPrefix(line.Text, "at "), " ")
		times[time] = true
	}
	return s.StartsPaused && len(s.Solution) > 1 && len(times) == 1
}

// Escape encodes lines of a script for the fragment of a URL. "at 20ms cut n1 > n2" becomes at_20ms_cut_n1_%3E_n2,
// and semicolons separate the lines.
func Escape(script string) string {
	const hexDigits = "0123456789ABCDEF"
	var b strings.Builder
	for i := range len(script) {
		switch c := script[i]; {
		case c == ' ':
			b.WriteByte('_')
		case c == '\n':
			b.WriteByte(';')
		case c >= '0' && c <= '9', c >= 'A' && c <= 'Z', c >= 'a' && c <= 'z', c == '.', c == '-', c == ':':
			b.WriteByte(c)
		default:
			b.Write([]byte{'%', hexDigits[c>>4], hexDigits[c&0xf]})
		}
	}
	return b.String()
}

// Unescape is the inverse of Escape.
func Unescape(text string) string {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '_':
			b.WriteByte(' ')
		case c == ';':
			b.WriteByte('\n')
		case c == '%' && i+2 < len(text):
			n, _ := strconv.ParseUint(text[i+1:i+3], 16, 8)
			b.WriteByte(byte(n))
			i += 2
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}

// ScenarioWithout returns the name of the run in which the invariant that a rule protects is violated.
func ScenarioWithout(ruleID string) string { return strings.Replace(ruleID, ".", "-without-", 1) }
