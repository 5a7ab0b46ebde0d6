package replay

import (
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// TextMax is the largest size of the text form, in bytes.
const TextMax = 2 << 20

// Text returns the text form of a valid recording: the lines of its script (see scenario.Script),
// with these lines between them:
//
//	epoch 1 world 1                   first line: the behavior epochs of engine and World
//	digest 0123456789abcdef           below an action: the digest of all events up to it,
//	                                  or its first digits if the others are not known
//	end 3.2s digest 0123456789abcdef  last line: the end of the recording, and the digest
//	                                  of all its events
func (r *Recording) Text() string { return r.formatText(nil, scenario.Script.String) }

// TextFor returns the text form for people: it describes the disks in words; see
// scenario.Script.StringFor. Only ReadTextFor reads it.
func (r *Recording) TextFor(catalog scenario.Catalog) string {
	return r.formatText(catalog.Protocol(r.Script.Setup.Engine), func(s scenario.Script) string { return s.StringFor(catalog) })
}

// formatText returns the text form. formatScript returns the lines of a script without actions and markers.
func (r *Recording) formatText(p *spec.Protocol, formatScript func(scenario.Script) string) string {
	s := r.Script
	s.Actions, s.Markers = nil, nil
	s.Setup.EarlierEpochs = Epochs{} // The first line has the epochs.
	var b []byte
	appendLine := func(text string) { b = append(append(b, text...), '\n') }
	appendLine(r.Epochs.String())
	b = append(b, formatScript(s)...)
	markers := r.Script.Markers
	for i := range r.Script.Actions {
		a := &r.Script.Actions[i]
		for len(markers) > 0 && markers[0].At <= a.At {
			appendLine(markers[0].String())
			markers = markers[1:]
		}
		appendLine(a.StringFor(p))
		appendLine("digest " + r.Checks[i].String()[:r.KnownDigits])
	}
	for i := range markers {
		appendLine(markers[i].String())
	}
	appendLine("end " + scenario.FormatSpan(r.End) + " digest " + r.Digest.String())
	return string(b)
}

// ReadTextFor reads the text form of a recording. The text can also be a plain script; then the result
// has only the script, and isRecording is false. It is an error if the script uses an engine, machine, option, rule
// or timer that the catalog lacks. An error is a *scenario.Error with the line, or an *Error.
func ReadTextFor(text string, catalog scenario.Catalog) (r Recording, isRecording bool, err error) {
	return readText(text, func(script string) (scenario.Script, error) { return scenario.ParseFor(script, catalog) })
}

func readText(text string, parseScript func(string) (scenario.Script, error)) (r Recording, isRecording bool, err error) {
	if len(text) > TextMax {
		return r, false, &scenario.Error{
			Why: "the text has " + strconv.Itoa(len(text)) + " bytes, at most " + strconv.Itoa(TextMax) + " are allowed",
		}
	}
	var reader textReader
	script, err := reader.readLines(text)
	if err != nil {
		return Recording{}, true, err
	}
	reader.recording.Script, err = parseScript(script)
	if err != nil || !reader.isRecording {
		return reader.recording, reader.isRecording, err
	}
	r, err = reader.finishRecording()
	return r, true, err
}

// readLines reads the "epoch", "digest" and "end" lines, and returns the rest of the text, which is the script. It
// leaves those lines empty, so that errors of the script have the right line number.
func (t *textReader) readLines(text string) (string, error) {
	script := make([]byte, 0, len(text))
	lineNumber := 0
	for _, line := range scenario.Lines(text) {
		lineNumber++
		consumed, err := t.readLine(line)
		if err != nil {
			return "", &scenario.Error{Line: lineNumber, Text: lineExcerpt(line), Why: phrase.Of(err)}
		}
		if !consumed {
			script = append(script, line...)
		}
		script = append(script, '\n')
	}

	// A line end that the text lacks must not count against the limit of a script.
	return string(script[:min(len(script), len(text))]), nil
}

// finishRecording returns the recording after all lines are read, or an error if it is too new, incomplete or invalid.
func (t *textReader) finishRecording() (Recording, error) {
	if t.recording.KnownDigits == 0 {
		t.recording.KnownDigits = DigestDigits // there are no actions
	}
	if t.recording.Epochs.World > WorldEpochs {
		return Recording{}, unknownWorldError(t.recording.Epochs)
	}
	if err := t.checkComplete(); err != nil {
		return Recording{}, &scenario.Error{Why: phrase.Of(err)}
	}
	return t.recording, nil
}

// checkComplete returns an error if a line is missing at the end of the text, or if the recording is not valid.
func (t *textReader) checkComplete() error {
	switch {
	case t.recording.Epochs.Engine == 0:
		return errors.New("the line with the epochs is missing, for example: epoch 1 world 1")
	case !t.hasEnded:
		return errors.New("the last line is missing, for example: end 3.2s digest 0123456789abcdef; to make this a script, delete the lines with epoch and digest")
	case len(t.recording.Checks) != len(t.recording.Script.Actions):
		return errors.New("each action needs its digest on the next line, for example: digest 0123456789abcdef")
	}
	return t.recording.Validate()
}

// wordsMax is one more than the four words of an "epoch" or "end" line, so that an extra word is detected.
const wordsMax = 5

// firstWords returns the first wordsMax words of a line.
func firstWords(line string) (words []string) {
	for word := range strings.FieldsSeq(line) {
		words = append(words, word)
		if len(words) == wordsMax {
			break
		}
	}
	return words
}

// lineExcerpt returns the beginning of a line, for error messages.
func lineExcerpt(line string) string {
	const bytesMax = 60
	n := min(len(line), bytesMax)
	for n < len(line) && n > 0 && !utf8.RuneStart(line[n]) {
		n--
	}
	return strings.TrimSpace(line[:n])
}

// textReader reads the lines that are not part of the script.
type textReader struct {
	recording   Recording
	isRecording bool // an "epoch", "digest" or "end" line was read
	hasEnded    bool // the "end" line was read
	digestDue   bool // the last action has no digest yet
}

// readLine reads a line. It returns false if the line is part of the script.
func (t *textReader) readLine(line string) (consumed bool, err error) {
	words := firstWords(line)
	if len(words) == 0 || words[0][0] == '#' {
		return false, nil
	}
	switch words[0] {
	case "epoch":
		err = t.readEpochs(words)
	case "digest":
		err = t.readDigest(words)
	case "end":
		err = t.readEnd(words)
	default:
		return false, t.trackScriptLine(words[0] == "at" && !scenario.IsMarkerLine(line))
	}
	t.isRecording = true
	return true, err
}

// trackScriptLine records that a digest is due after an action. It returns an error if the line is out of place.
func (t *textReader) trackScriptLine(isAction bool) error {
	if isAction {
		if t.digestDue && t.recording.KnownDigits > 0 {
			return errors.New("the action above needs its digest on the next line")
		}
		t.digestDue = true
	}
	if t.hasEnded {
		return errors.New("the recording already ended on an earlier line")
	}
	return nil
}

// readEpochs reads the first line.
func (t *textReader) readEpochs(words []string) (err error) {
	if t.recording.Epochs.Engine != 0 {
		return errors.New("the epochs are already set on an earlier line")
	}
	t.recording.Epochs, err = scenario.ParseEpochs(words)
	return err
}

// readDigest reads the line below an action.
func (t *textReader) readDigest(words []string) error {
	if !t.digestDue {
		return errors.New("a digest must be on the line after its action")
	}
	t.digestDue = false
	if len(words) != 2 {
		return errors.New("write a digest as: digest 0123456789abcdef")
	}
	digits := len(words[1])
	if t.recording.KnownDigits == 0 {
		t.recording.KnownDigits = digits
	}
	d, ok := parseDigest(words[1])
	switch {
	case !ok:
		return errors.New("a digest has 1 to 16 hexadecimal digits")
	case digits != t.recording.KnownDigits:
		return errors.New("all action digests must have the same number of digits")
	case len(t.recording.Checks) >= scenario.ActionsMax:
		return errors.New("there are too many actions")
	}
	t.recording.Checks = append(t.recording.Checks, d)
	return nil
}

// readEnd reads the last line.
func (t *textReader) readEnd(words []string) (err error) {
	if t.hasEnded {
		return errors.New("the recording already ended on an earlier line")
	}
	t.hasEnded = true
	if len(words) != 4 || words[2] != "digest" || len(words[3]) != DigestDigits {
		return errors.New("write the last line as: end 3.2s digest 0123456789abcdef")
	}
	d, ok := parseDigest(words[3])
	if !ok {
		return errors.New("a digest must contain only hexadecimal digits")
	}
	t.recording.Digest = d
	t.recording.End, err = scenario.ParseSpan(words[1])
	return err
}

// parseDigest reads a digest or its first digits.
func parseDigest(s string) (trace.Digest, bool) {
	d, err := strconv.ParseUint(s, 16, 64)
	if err != nil || len(s) > DigestDigits || s != strings.ToLower(s) {
		return 0, false
	}
	return trace.Digest(d) << (digestBits - bitsPerDigit*len(s)), true
}
