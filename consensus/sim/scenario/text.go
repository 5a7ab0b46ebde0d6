package scenario

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Script is a whole scenario: a Setup, the actions, the captions, and how long to watch. docs/scripts.md
// describes its text form, which `parley help script` prints.
//
// A script gives the initial disk of a node either as hexadecimal "stored" lines or as a readable "log" line. A Script
// keeps only the bytes. Converting a log line needs the engine, so only ParseFor and StringFor handle log lines.
type Script struct {
	Title    string
	Setup    Setup
	Duration consensus.Duration // 0: not given
	Actions  []Action           // in the order of time
	Markers  []Marker           // in the order of time
}

// End returns the time until which the script runs: Duration, or its last action or marker if that is later.
// Without a Duration, it runs for DurationDefault, and at least until a second after its last line.
func (s *Script) End() consensus.Time {
	if s.Duration == 0 {
		return min(max(DurationDefault, s.LastLineTime()+consensus.Second), RunMax)
	}
	return max(s.Duration, s.LastLineTime())
}

// LastLineTime returns the time of the last action or marker, or 0 if there is none.
func (s *Script) LastLineTime() consensus.Time {
	var lastTime consensus.Time
	if n := len(s.Actions); n > 0 {
		lastTime = s.Actions[n-1].At
	}
	if n := len(s.Markers); n > 0 {
		lastTime = max(lastTime, s.Markers[n-1].At)
	}
	return lastTime
}

// DurationDefault is how long a script runs if it has no "for" line.
const DurationDefault = 10 * consensus.Second

// Error describes what is wrong in a script, and what to write instead.
type Error struct {
	Line int    // from 1; 0 if the error belongs to no line of a script
	Text string // the line, shortened; empty if the error belongs to no line
	Why  string // a phrase without a full stop
}

// Error returns, for example, `line 4: "at 1s crash n9": there are 5 nodes, n1 to n5`.
func (e *Error) Error() string { return phrase.English(e.Phrase()) }

// Phrase returns the message in a form that can be translated.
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

// ParseCanonical reads a script that Script.String wrote. It knows no algorithm's options or defaults, so use ParseFor for
// what people write. An error is an *Error.
func ParseCanonical(text string) (Script, error) { return parse(text, nil) }

// Catalog lists the algorithms and state machines that a program has.
type Catalog struct {
	Protocols        []*spec.Protocol
	EarlierProtocols []*spec.Protocol // the algorithms as they were in earlier epochs
	PluginProtocol   *spec.Protocol   // the description that all plugins share; may be nil
	Machines         []*consensus.MachineInfo
	// EncodeDisk encodes the disk that a log line describes. If it is nil, log lines are refused. DecodeDisk is its
	// inverse, for StringFor.
	EncodeDisk func(engine string, d spec.Disk) ([]byte, error)
	DecodeDisk func(engine string, disk []byte) spec.Disk
	// CheckArguments returns an error if a state machine cannot parse a command's arguments. Only CheckHandwritten needs it.
	CheckArguments func(info *consensus.CommandInfo, command string) error
	// NodeCount, if positive, takes the place of a script's line "nodes", whether or not it has one.
	NodeCount int
}

// Protocol returns the current epoch of the algorithm with this name, or nil.
func (c *Catalog) Protocol(name string) *spec.Protocol {
	if i := slices.IndexFunc(c.Protocols, func(p *spec.Protocol) bool { return p.Name == name }); i >= 0 {
		return c.Protocols[i]
	}
	return nil
}

// ParseFor reads a script as people write it, with the options and defaults of its algorithm. It returns an error if the
// script uses an engine, machine, option, rule or timer that does not exist.
func ParseFor(text string, catalog Catalog) (Script, error) { return parse(text, &catalog) }

func parse(text string, catalog *Catalog) (Script, error) {
	if len(text) > TextMax {
		return Script{}, &Error{Why: phrase.Format("the script is {1} bytes; the limit is {2}", len(text), TextMax)}
	}
	p := parser{catalog: catalog}
	if err := p.parseLines(text); err != nil {
		return Script{}, err
	}
	if n := len(p.script.String()); n > TextMax {
		return Script{}, &Error{Why: phrase.Format(
			"the script is too long: {1} bytes in canonical form; the limit is {2}", n, TextMax)}
	}
	return p.script, nil
}

// ActionLines returns the line of each action of a script, from 1. It returns nil if the text is not a valid script.
func ActionLines(text string, catalog Catalog) []int {
	p := parser{catalog: &catalog}
	if p.parseLines(text) != nil {
		return nil
	}
	return p.actionLines
}

// OverriddenLines returns a warning for each option line that a later one overrides. It returns nil if the text is not a valid script.
func OverriddenLines(text string, catalog Catalog) []*Error {
	p := parser{catalog: &catalog}
	if p.parseLines(text) != nil {
		return nil
	}
	return p.overridden
}

// parseLines reads a whole script into p.script.
func (p *parser) parseLines(text string) error {
	p.script.Setup = Defaults()
	p.settingLines = map[string]sourceLine{}

	// The protocol is looked up first, because options may precede the engine line.
	if p.catalog != nil {
		engine, _, _ := strings.Cut(AlgorithmOf(text), " ")
		p.protocol = p.catalog.Protocol(engine)
		if engine == PluginEngine {
			p.protocol = p.catalog.PluginProtocol
		}
	}

	lines := Lines(text)
	p.hosts = hostsOf(lines)
	for _, line := range lines {
		p.lineNumber++
		line = trimLine(line)
		if line == "" || line[0] == '#' {
			continue
		}

		if err := p.parseLine(line); err != nil {
			if e, ok := err.(*Error); ok { // the error already names its line
				return e
			}
			return &Error{Line: p.lineNumber, Text: clip(line), Why: phrase.Of(ExplainTyping(line, err))}
		}
	}

	if err := p.finishSetup(); err != nil {
		return err
	}
	p.sortActions()
	return p.checkOptionChanges(lines)
}

// LooksLikeScript reports whether a text is meant to be a script or a recording, valid or not. It tests how the first two
// lines begin, because the first may have a typo, or the epochs of a recording.
func LooksLikeScript(text string) bool {
	unknownLines := 0
	for _, line := range Lines(text) {
		s := scanner{rest: trimLine(line)}
		word := s.next()
		if word == "" || word[0] == '#' {
			continue
		}
		if _, isParameter := ParameterNamed(word); isParameter || word == "at" || slices.Contains(settingWords, word) || actionNamed(word) != 0 {
			return true
		}
		if unknownLines++; unknownLines == 2 {
			break
		}
	}
	return unknownLines == 0
}

// parser reads a script line by line.
type parser struct {
	script        Script
	lineNumber    int // of the current line, from 1
	lineText      string
	setupDone     bool
	lastTime      consensus.Time        // the time after "at" in the last line that has one
	settingLines  map[string]sourceLine // by setting: "nodes", "option heartbeat"
	logLines      []logLine
	logs          []initialLog   // of the log lines that have been parsed
	actionLines   []int          // the line number of each action
	overridden    []*Error       // see OverriddenLines
	hosts         []string       // of the line "hosts", even before it is reached
	preset        string         // the name in the preset line, if there is one
	lastAddedNode int            // the highest node that an Add has created; 0: none
	catalog       *Catalog       // nil: any names are allowed
	protocol      *spec.Protocol // the algorithm of the setup; provisional until the setup is complete; nil without a catalog
	options       []int64        // the values of its options after the last action
	defersLines   bool           // lines that need a catalog are collected instead of refused
	deferredLines string

	isHandwritten   bool   // see CheckHandwritten
	machineOverride string // see CheckHandwrittenOn
}

// sourceLine is a line of the script. The parser keeps it so that an error that is found later can point to it.
type sourceLine struct {
	number int
	text   string
}

// scan returns a scanner for a line. If the catalog lacks the engine, options are left unread, because finishSetup has
// the more useful error.
func (p *parser) scan(line string) scanner {
	return scanner{rest: line, protocol: p.protocol, keepsVerbatim: p.defersLines || p.catalog != nil, hosts: p.hosts}
}

// parseLine reads a line that is neither empty nor a comment.
func (p *parser) parseLine(line string) error {
	p.lineText = line
	s := p.scan(line)
	word := s.next()
	if word == "at" {
		return p.parseTimedLine(&s)
	}

	isSetting := slices.Contains(settingWords, word)
	parameter, isParameter := ParameterNamed(word)
	switch {
	case isSetting && p.setupDone:
		return errors.New("put settings before the first action; only options, rules and parameters can change later, for example: at 1s off raft.vote-once")
	case p.defersLines && (word == "log" || word == "preset"):
		p.deferredLines += line + "\n"
		return nil
	case isSetting:
		return p.parseSetting(word, &s)
	case isParameter && p.setupDone:
		return phrase.Errorf("put settings before the first action; to change a parameter during the run, add a time: at 1s {1}",
			clip(line))
	case isParameter:
		return p.parseParameters(parameter, &s)
	case actionNamed(word) != 0 || word == "mark" || word == "every":
		return phrase.Errorf("an action needs a time: at 1s {1}", clip(line))
	}

	if err := checkTypo(word, slices.Concat([]string{"at"}, settingWords, parameterNames(), actionNames())); err != nil {
		return err
	}
	return phrase.Errorf("unknown word {1}; a line starts with at, a setting ({2}) or a parameter ({3})",
		quote(word), strings.Join(settingWords, ", "), strings.Join(parameterNames(), ", "))
}

// parseTimedLine reads what follows "at": actions or a marker. The first such line ends the setup.
func (p *parser) parseTimedLine(s *scanner) error {
	if err := p.finishSetup(); err != nil {
		return err
	}
	when, err := s.nextSchedule(&p.script.Setup)
	if err != nil {
		return err
	}
	if s.peek() == "mark" {
		s.next()
		return cmp.Or(p.parseMarker(when.first, s), p.advanceTime(when.first))
	}

	singles, err := s.splitAction()
	if err != nil {
		return err
	}
	firstAction := len(p.script.Actions)
	for _, single := range singles {
		if err := p.parseAndAddAction(when.first, single); err != nil {
			return err
		}
	}
	return cmp.Or(p.advanceTime(when.first), p.repeatActions(firstAction, when))
}

// parseAndAddAction reads a single action. It may name nodes that earlier actions have added.
func (p *parser) parseAndAddAction(at consensus.Time, s scanner) error {
	grownSetup := p.script.Setup
	grownSetup.Nodes = max(grownSetup.Nodes, p.lastAddedNode)
	a, err := parseActionAt(at, s, &grownSetup)
	if err != nil {
		return err
	}
	if a.Kind == Add {
		p.lastAddedNode = max(p.lastAddedNode, int(a.Node))
	}
	if p.protocol != nil {
		if err := a.ValidateFor(p.protocol); err != nil {
			return err
		}
		if p.isHandwritten && a.Kind == Request {
			if err := p.checkCommand(a.Text); err != nil {
				return err
			}
		}
	}
	return p.addAction(a)
}

// addAction adds an action, unless there are too many, or it could never happen.
func (p *parser) addAction(a Action) error {
	if p.isHandwritten && a.At == RunMax {
		return phrase.Errorf("nothing happens from {1} on, because a run lasts at most an hour; move the action to an earlier time",
			p.script.Setup.FormatExact(RunMax))
	}
	if len(p.script.Actions) == ActionsMax {
		return phrase.Errorf("a script can have at most {1} actions", ActionsMax)
	}
	p.script.Actions = append(p.script.Actions, a)
	p.actionLines = append(p.actionLines, p.lineNumber)
	return nil
}

// advanceTime records the time of the current line. It returns an error if the line above has a later time.
func (p *parser) advanceTime(t consensus.Time) error {
	if t < p.lastTime {
		return phrase.Errorf("the line above is later, at {1}; list lines chronologically", p.script.Setup.FormatExact(p.lastTime))
	}
	p.lastTime = t
	return nil
}

// defaultEngine is the engine of a script that names none.
const defaultEngine = "raft"

// AlgorithmOf returns the engine that a script is for, without reading the rest of the script. For a plugin, the
// result also has the digest of its file, in the form that PluginAlgorithm returns.
func AlgorithmOf(text string) string {
	for _, line := range Lines(text) {
		s := scanner{rest: trimLine(line)}
		switch s.next() {
		case "engine":
			if engine := s.next(); engine != PluginEngine {
				return engine
			}
			return PluginEngine + " " + s.next()
		case "at":
			return defaultEngine
		}
	}
	return defaultEngine
}
