package scenario

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Script is a whole scenario: a Setup, the actions, the captions, and how long to watch. docs/scripts.md
// describes its text form, which `parley help script` prints.
//
// A log line describes a disk in words. Only ParseFor reads it. It keeps the bytes, and so String writes
// them as stored lines; StringFor writes log lines again.
type Script struct {
	Title   string
	Setup   Setup
	For     consensus.Duration // 0: not given
	Actions []Action           // in the order of time
	Markers []Marker           // in the order of time
}

// End returns the time until which the script runs: For, or its last action or marker if that is later.
// Without For, it runs for 10 s, and at least until a second after its last line.
func (s *Script) End() consensus.Time {
	var last consensus.Time
	if n := len(s.Actions); n > 0 {
		last = s.Actions[n-1].At
	}
	if n := len(s.Markers); n > 0 {
		last = max(last, s.Markers[n-1].At)
	}
	if s.For == 0 {
		return min(max(ForDefault, last+consensus.Second), RunMax)
	}
	return max(s.For, last)
}

// ForDefault is how long a script runs if it has no line "for".
const ForDefault = 10 * consensus.Second

// Error says what is wrong in a script, and what to write instead.
type Error struct {
	Line int    // from 1; 0 if the error belongs to no line of a script
	Text string // the line, shortened; empty if the error belongs to no line
	Why  string // a phrase without a full stop
}

// Error returns, for example, `line 4: "at 1s crash n9": there are 5 nodes, n1 to n5`.
func (e *Error) Error() string { return phrase.English(e.Phrase()) }

// Phrase returns the message for a translation.
func (e *Error) Phrase() string {
	switch {
	case e.Line > 0 && e.Text != "":
		return phrase.Format("line {1}: {2}: {3}", e.Line, quote(e.Text), e.Why)
	case e.Line > 0:
		return phrase.Format("line {1}: {2}", e.Line, e.Why)
	case e.Text != "":
		return phrase.Format("{1}: {2}", quote(e.Text), e.Why)
	}
	return e.Why
}

// Parse reads a script. An error is an *Error.
func Parse(text string) (Script, error) { return parse(text, nil) }

// Known lists the algorithms and machines that a program has.
type Known struct {
	Protocols []*consensus.Protocol
	Earlier   []*consensus.Protocol // the algorithms of earlier epochs
	Own       *consensus.Protocol   // the description that all own engines share; may be nil
	Machines  []*consensus.MachineInfo
	// Disk encodes the disk that a log line describes, see Algorithm.Disk. If it is nil, log lines are refused. OnDisk
	// decodes a disk for StringFor.
	Disk   func(engine string, d consensus.Disk) ([]byte, error)
	OnDisk func(engine string, disk []byte) consensus.Disk
}

// ParseFor reads a script like Parse. It also returns an error if the script uses an engine,
// machine, option, rule or timer that does not exist.
func ParseFor(text string, known Known) (Script, error) { return parse(text, &known) }

func parse(text string, known *Known) (Script, error) {
	if len(text) > TextMax {
		return Script{}, &Error{Why: phrase.Format("the script has {1} bytes, at most {2} are allowed", len(text), TextMax)}
	}
	p := parser{script: Script{Setup: Defaults()}, known: known, statements: map[string]statement{}}
	for line := range strings.Lines(TrimByteOrderMark(text)) {
		p.line++
		line = trimLine(line)
		if line == "" || line[0] == '#' {
			continue
		}
		if err := p.parseLine(line); err != nil {
			if e, ok := err.(*Error); ok { // it is about an earlier line
				return Script{}, e
			}
			return Script{}, &Error{Line: p.line, Text: clip(line), Why: phrase.Of(err)}
		}
	}
	if err := p.endSetup(); err != nil {
		return Script{}, err
	}
	if n := len(p.script.String()); n > TextMax {
		return Script{}, &Error{Why: phrase.Format("the script is too long: in its canonical form it has {1} bytes, at most {2} are allowed", n, TextMax)}
	}
	return p.script, nil
}

// TrimByteOrderMark removes the mark that some editors put at the beginning of a file.
func TrimByteOrderMark(text string) string { return strings.TrimPrefix(text, "\ufeff") }

// parser reads a script line by line.
type parser struct {
	script     Script
	line       int                  // the number of the current line, from 1
	text       string               // the current line
	setupDone  bool                 // the setup has ended
	lastTime   consensus.Time       // the time of the last action or marker
	statements map[string]statement // by what they set: "nodes", "option heartbeat"
	logLines   []logLine
	added      int                 // the number of the last machine that an action has added
	known      *Known              // nil: any names are allowed
	protocol   *consensus.Protocol // the algorithm of the setup; nil before the setup is complete, or without known
}

// statement remembers where the setup says something. An error that is found later can then
// name that line.
type statement struct {
	line int
	text string
}

// parseLine reads a line that is neither empty nor a comment.
func (p *parser) parseLine(line string) error {
	p.text = line
	s := scanner{rest: line}
	word := s.next()
	if word == "at" {
		if err := p.endSetup(); err != nil {
			return err
		}
		m, isMarker, err := parseMarker(line)
		switch {
		case err != nil:
			return err
		case isMarker:
			return p.addMarker(m)
		}
		return p.parseAction(line)
	}
	isSetting := slices.Contains(settingWords, word)
	dial, isDial := DialNamed(word)
	switch {
	case isSetting && p.setupDone:
		return errors.New("write settings before the first action; only options, rules and dials can change later, for example: at 1s off raft.vote-once")
	case isSetting:
		return p.parseSetting(word, &s)
	case isDial && p.setupDone:
		return phrase.Errorf("write settings before the first action; to change a dial during the run, add a time: at 1s {1}", clip(line))
	case isDial:
		return p.parseDials(dial, &s)
	case actionNamed(word) != 0 || word == "mark":
		return phrase.Errorf("an action needs a time: at 1s {1}", clip(line))
	}
	return phrase.Errorf("unknown word {1}; a line begins with at, a setting ({2}) or a dial ({3})", quote(word), strings.Join(settingWords, ", "), dialNames())
}

// parseAction reads an action and adds it. The action may name machines that earlier actions have added.
func (p *parser) parseAction(line string) error {
	present := p.script.Setup
	present.Nodes = max(present.Nodes, p.added)
	a, err := parseAction(line, &present)
	if err != nil {
		return err
	}
	if a.Kind == Add {
		p.added = max(p.added, int(a.Node))
	}
	if p.protocol != nil {
		if err := a.Fits(p.protocol); err != nil {
			return err
		}
	}
	return p.addAction(a)
}

// addAction adds an action, unless there are too many.
func (p *parser) addAction(a Action) error {
	if len(p.script.Actions) == ActionsMax {
		return phrase.Errorf("a script has at most {1} actions", ActionsMax)
	}
	p.script.Actions = append(p.script.Actions, a)
	return p.checkOrder(a.At)
}

// addMarker adds a marker, unless there are too many.
func (p *parser) addMarker(m Marker) error {
	if len(p.script.Markers) == MarkersMax {
		return phrase.Errorf("a script has at most {1} markers", MarkersMax)
	}
	p.script.Markers = append(p.script.Markers, m)
	return p.checkOrder(m.At)
}

// checkOrder returns an error if a line is earlier than the line above it.
func (p *parser) checkOrder(t consensus.Time) error {
	if t < p.lastTime {
		return phrase.Errorf("the line above is later, at {1}; put lines in the order of time", FormatSpan(p.lastTime))
	}
	p.lastTime = t
	return nil
}

// defaultEngine is the engine of a script that names none.
const defaultEngine = "raft"

// AlgorithmOf returns the engine that a script is for, without reading the rest of the script. For an own engine, the
// result also has the digest of its file, like that of OwnAlgorithm.
func AlgorithmOf(text string) string {
	for line := range strings.Lines(TrimByteOrderMark(text)) {
		s := scanner{rest: trimLine(line)}
		switch s.next() {
		case "engine":
			if engine := s.next(); engine != OwnEngine {
				return engine
			}
			return OwnEngine + " " + s.next()
		case "at":
			return defaultEngine
		}
	}
	return defaultEngine
}
