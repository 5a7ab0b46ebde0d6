package scenario

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// actionTable gives the syntax of each kind of action: the first word after the time, and the fields that
// follow. The parser, the printer, the validator and the binary encoding of recordings all use this table.
var actionTable = [actionKindsEnd]struct {
	word   string // "" for SetParameter, whose line begins with the name of the parameter
	fields []Field
}{
	Crash:        {"crash", []Field{FieldNode}},
	Restart:      {"restart", []Field{FieldNode}},
	Timeout:      {"timeout", []Field{FieldNode, FieldTimer}},
	Request:      {"request", []Field{FieldClient, FieldVia, FieldCommand}},
	Cut:          {"cut", []Field{FieldLink}},
	Heal:         {"heal", []Field{FieldLink}},
	Partition:    {"partition", []Field{FieldGroups}},
	Drop:         {"drop", []Field{FieldMessage}},
	Copy:         {"copy", []Field{FieldMessage}},
	Hold:         {"hold", []Field{FieldMessage, FieldDelay}},
	SetParameter: {"", []Field{FieldParameter, FieldLink, FieldParameterValue}},
	SetClock:     {"clock", []Field{FieldNode, FieldOffset, FieldDrift}},
	SetOption:    {"option", []Field{FieldOption, FieldOptionValue}},
	SwitchOff:    {"off", []Field{FieldRule}},
	SwitchOn:     {"on", []Field{FieldRule}},
	Pause:        {"pause", []Field{FieldEndpoint, FieldPause}},
	Wake:         {"wake", []Field{FieldEndpoint}},
	Lie:          {"lie", []Field{FieldMessage}},
	Wipe:         {"wipe", []Field{FieldNode}},
	Add:          {"add", []Field{FieldNewNode}},
	Remove:       {"remove", []Field{FieldNode}},
	Operate:      {"operator", []Field{FieldVia, FieldCommand}},
	Byzantine:    {"lie", []Field{FieldNode, FieldLie, FieldAudience}}, // the same word as Lie; see parseAction
	Deliver:      {"deliver", []Field{FieldMessage}},
	DeliverAll:   {"deliver-all", []Field{}},
	Manual:       {"manual", []Field{}},
	Automatic:    {"automatic", []Field{}},
	Retry:        {"retry", []Field{FieldClient}},
	Stop:         {"stop", []Field{FieldNode}},
	Kill:         {"kill", []Field{FieldNode}},
}

// Field is a part of an action's line. The comment of each constant says where an Action stores that part.
type Field uint8

// The parts of lines.
const (
	FieldNode           Field = iota // Node, which is a node
	FieldClient                      // Node, which is a client
	FieldVia                         // Peer, a node or None
	FieldLink                        // Node and Peer; for Heal and SetParameter, see Action.AppliesEverywhere and Action.SetsNodeParameter
	FieldTimer                       // Timer
	FieldMessage                     // Message; if that is 0, Text, Node and Peer
	FieldGroups                      // Groups
	FieldCommand                     // Text
	FieldRule                        // Text
	FieldOption                      // Text
	FieldOptionValue                 // Value
	FieldParameter                   // Parameter
	FieldParameterValue              // Value
	FieldDelay                       // Value, a Duration
	FieldPause                       // Value, a Duration
	FieldOffset                      // Value, a Duration
	FieldDrift                       // Drift
	FieldEndpoint                    // Node, which is a node or a client
	FieldNewNode                     // Node, which does not exist yet
	FieldLie                         // Value, a spec.Lie
	FieldAudience                    // Groups, at most one
)

// fields returns the fields of this kind in the order of the line, or nil if there is no such kind.
func (k ActionKind) fields() []Field {
	if k < actionKindsEnd {
		return actionTable[k].fields
	}
	return nil
}

// Has reports whether actions of this kind have one of these fields.
func (k ActionKind) Has(fields ...Field) bool {
	return slices.ContainsFunc(k.fields(), func(f Field) bool { return slices.Contains(fields, f) })
}

// AppliesEverywhere reports whether a Heal or SetParameter names neither a link nor a node.
func (a *Action) AppliesEverywhere() bool {
	return a.Node == consensus.None && a.Peer == consensus.None
}

// SetsNodeParameter reports whether the action sets a parameter of one node.
func (a *Action) SetsNodeParameter() bool {
	return a.Kind == SetParameter && a.Node != consensus.None && a.Peer == consensus.None
}

// NamesNextMessage reports whether the action names a message by its kind and its link, instead of its number.
func (a *Action) NamesNextMessage() bool { return a.Message == 0 && a.Kind.Has(FieldMessage) }

// MessageKind returns the kind of message that an action names; see NamesNextMessage. If the algorithm
// has no such message, the error lists those that it has.
func (a *Action) MessageKind(p *spec.Protocol) (consensus.MessageKind, error) {
	clientMessages := []spec.MessageInfo{
		{Kind: consensus.KindRequest, Name: "Request"},
		{Kind: consensus.KindReply, Name: "Reply"},
	}
	var names []string
	for _, m := range slices.Concat(p.Messages, clientMessages) {
		name, _, _ := strings.Cut(m.Name, " (") // "prepare (1a)" becomes "prepare"
		if name = strings.ReplaceAll(name, " ", "-"); strings.EqualFold(name, a.Text) {
			return m.Kind, nil
		}
		names = append(names, name)
	}
	return 0, phrase.Errorf("{1} has no message {2}; it has {3}", p.Title, quote(a.Text), strings.Join(names, ", "))
}

// actionNamed returns the kind of action whose line begins with that word, or 0. Parameters are not included.
func actionNamed(word string) ActionKind {
	for k := Crash; k < actionKindsEnd; k++ {
		if actionTable[k].word == word && k != SetParameter {
			return k
		}
	}
	return 0
}

// ParseAction reads one action line of a script, such as "at 1s crash n3", for a run with that setup. An error is an
// *Error without a line number. An option's value must be in canonical form, as Action.String writes it.
func ParseAction(line string, setup *Setup) (Action, error) { return ParseActionFor(line, setup, nil) }

// ParseActionFor is like ParseAction, but reads the values of p's options with ParseOption.
func ParseActionFor(line string, setup *Setup, p *spec.Protocol) (Action, error) {
	if len(line) > TextMax {
		return Action{}, &Error{Why: "the line is too long"}
	}
	line = trimBlanks(line)
	if strings.ContainsAny(line, "\r\n") {
		return Action{}, &Error{Text: clip(line), Why: "write the action on one line"}
	}
	a, err := parseAction(scanner{rest: line, protocol: p, hosts: setup.Hosts}, setup)
	if err != nil {
		return Action{}, &Error{Text: clip(line), Why: phrase.Of(err)}
	}
	return a, nil
}

func parseAction(s scanner, setup *Setup) (a Action, err error) {
	if s.next() != "at" {
		return a, errors.New("an action starts with its time: at 1s crash n3")
	}
	at, err := s.nextMoment(setup)
	if err != nil {
		return a, err
	}
	return parseActionAt(at, s, setup)
}

// parseActionAt reads what follows the time of a single action.
func parseActionAt(at consensus.Time, s scanner, setup *Setup) (a Action, err error) {
	a.At = at
	word := s.next()
	// In "operator: transfer n2", no space separates the first word from the colon.
	if operator := actionTable[Operate].word; strings.HasPrefix(word, operator+":") {
		word, s.rest = operator, word[len(operator):]+" "+s.rest
	}
	if err = a.parseKind(word); err != nil {
		return a, err
	}
	// Both kinds begin with "lie". A Byzantine names a node, and a Lie names a message.
	if a.Kind == Lie && s.nextIsEndpoint() {
		a.Kind = Byzantine
	}
	if a.Kind.Has(FieldCommand) {
		err = a.parseCommand(&s)
	} else {
		err = a.parseFields(&s)
	}
	if err == nil {
		err = a.Validate(setup)
	}
	return a, err
}

// parseKind reads the first word after the time.
func (a *Action) parseKind(word string) error {
	if word == "" {
		return errors.New("expected an action after the time, for example: crash n3")
	}
	if a.Kind = actionNamed(word); a.Kind != 0 {
		return nil
	}
	if d, ok := ParameterNamed(word); ok {
		a.Kind, a.Parameter = SetParameter, d
		return nil
	}
	if slices.Contains(settingWords, word) {
		return phrase.Errorf("{1} cannot change during a run; set it before the first action", word)
	}
	if err := checkTypo(word, append(actionNames(), parameterNames()...)); err != nil {
		return err
	}
	return phrase.Errorf("unknown action {1}; the actions are {2} and the parameters ({3})",
		quote(word), strings.Join(actionNames(), ", "), strings.Join(parameterNames(), ", "))
}

// actionNames lists the first words of all actions except parameters, for an error message.
func actionNames() []string {
	var names []string
	for k := Crash; k < actionKindsEnd; k++ {
		if k != SetParameter && k != Byzantine { // Byzantine has the same word as Lie
			names = append(names, actionTable[k].word)
		}
	}
	return names
}

// parseFields reads the rest of the line of any action without a command.
func (a *Action) parseFields(s *scanner) error {
	for _, f := range a.Kind.fields() {
		if err := a.parseField(f, s); err != nil {
			return err
		}
	}
	return s.expectEnd()
}

// parseField reads one field of the line into the action.
func (a *Action) parseField(field Field, s *scanner) (err error) {
	var number uint64
	switch field {
	case FieldNode, FieldClient, FieldEndpoint, FieldNewNode:
		a.Node, err = s.nextEndpoint()
	case FieldLink:
		return a.parseLink(s)
	case FieldTimer:
		if s.rest != "" {
			number, err = parseCount(s.next(), "the timer's number", 1, consensus.TimersMax)
			a.Timer = consensus.TimerID(number - 1)
		}
	case FieldMessage:
		if !isDigits(s.peek()) {
			return a.parseNextMessage(s)
		}
		number, err = parseCount(s.next(), "a message's number", 1, math.MaxUint32)
		a.Message = uint32(number)
	case FieldGroups:
		return a.parseGroups(s)
	case FieldLie:
		return a.parseLie(s.next())
	case FieldAudience:
		return a.parseAudience(s)
	case FieldRule:
		a.Text = s.next()
	case FieldOption:
		a.Text = s.next()
		return cmp.Or(realSettingError(s.protocol, a.Text, *s), checkOptionName(s.protocol, a.Text))
	case FieldOptionValue:
		a.Value, a.Verbatim, err = s.nextOptionValue(a.Text)
	case FieldParameterValue:
		a.Value, err = a.Parameter.Info().parse(s.nextValue())
	case FieldDelay, FieldPause:
		a.Value, err = parseNanoseconds(s.nextValue())
	case FieldOffset:
		if s.next() != "offset" {
			return errClockSyntax
		}
		a.Value, err = parseNanoseconds(s.nextValue())
	case FieldDrift:
		if s.next() != "drift" {
			return errClockSyntax
		}
		var drift int64
		drift, err = parseScaled(s.next(), "ppm", 1, "{1} is not a drift; write it as 200ppm")
		if drift < -DriftMax || drift > DriftMax {
			return errDriftRange
		}
		a.Drift = int32(drift)
	}
	return err
}

var errClockSyntax = errors.New("write a clock as clock n2 offset 5ms drift 200ppm")

// parseNextMessage reads a message that is named by its kind and its link.
func (a *Action) parseNextMessage(s *scanner) error {
	if s.next() != "next" {
		return errors.New("identify a message by its number or its kind: next AppendEntries n1 > n2")
	}
	a.Text = s.next()
	return a.parseLink(s)
}

var errLinkSyntax = errors.New("write a link as n1 > n2, or as n1 <> n2 for both directions, with spaces around the arrow")

// hasArrow reports whether a word has an arrow of any kind, or a part of one.
func hasArrow(word string) bool { return strings.ContainsAny(word, "<>←→↔⇄⇆⇔⟷") }

// parseLink reads a link. Instead of a link, a Heal may have "all", and a SetParameter may have a node or nothing.
func (a *Action) parseLink(s *scanner) (err error) {
	if a.Kind == Heal && s.peek() == "all" {
		s.next()
		return nil
	}
	if a.Kind == Heal && s.peek() == "" {
		return errors.New("write heal all for the whole network, or heal n1 > n2 for one link")
	}
	if hasArrow(s.peek()) {
		return errLinkSyntax
	}
	if a.Kind == SetParameter && !s.nextIsEndpoint() {
		return nil
	}
	if a.Node, err = s.nextEndpoint(); err != nil {
		return err
	}
	if a.Kind == SetParameter && !s.nextIsEndpoint() && !hasArrow(s.peek()) {
		return nil
	}
	if s.peek() == "<>" { // splitTargets has replaced it in a script
		return errors.New("a single action has one direction; write n1 > n2, and n2 > n1 as a second action")
	}
	if a.isMisspelledSource(s) {
		if _, err := s.nextEndpoint(); err != nil {
			return err
		}
		return errLinkSyntax
	}
	if s.next() != ">" {
		return errLinkSyntax
	}
	a.Peer, err = s.nextEndpoint()
	return err
}

// parseCommand reads the rest of the line of a client's request or of an operator.
func (a *Action) parseCommand(line *scanner) (err error) {
	errNoColon := errors.New("expected a colon before the command; write request c1: set x 3")
	errBadSender := errors.New("write a request as request c1: set x 3, or request c1 via n2: set x 3")
	if a.Kind == Operate {
		errBadSender = errors.New("write an operation as operator: transfer n2, or operator via n1: transfer n2")
		errNoColon = errBadSender
	}
	sender, command, ok := cutAndTrim(line.rest, ":")
	if !ok {
		return errNoColon
	}
	s := line.with(sender)
	if a.Kind == Request {
		if a.Node, err = s.nextEndpoint(); err != nil {
			return err
		}
	}
	if s.rest != "" {
		if s.next() != "via" {
			return errBadSender
		}
		if a.Peer, err = s.nextEndpoint(); err != nil {
			return err
		}
	}
	a.Text, err = parseText(command, "command")
	if a.Kind == Operate {
		a.Text = s.resolveOperands(a.Text)
	}
	return cmp.Or(s.expectEnd(), err)
}

// parseGroups reads groups of nodes up to the end of the line: "n1 n2 | n3".
func (a *Action) parseGroups(s *scanner) error {
	var group consensus.NodeSet
	for {
		if word := s.peek(); word == "|" || word == "" {
			s.next()
			if group.Len() == 0 {
				return errors.New("a group is empty; write partition n1 n2 | n3 n4 n5")
			}
			a.Groups = append(a.Groups, group)
			group = consensus.NodeSet{}
			if word == "" {
				return nil
			}
			continue
		}
		id, err := s.nextEndpoint()
		if err != nil {
			return err
		}
		if id.IsClient() {
			return errors.New("a partition separates only nodes; clients can always reach all nodes")
		}
		if group.Has(id) {
			return phrase.Errorf("{1} appears twice in the same group", endpointName(id))
		}
		group.Add(id)
	}
}

// String returns the action as a line of a script, without a newline. ParseAction reads it.
func (a Action) String() string { return a.StringFor(nil) }

// StringFor is like String, but writes the values of p's options with FormatOption. p may be nil.
func (a Action) StringFor(p *spec.Protocol) string {
	line := "at " + FormatSpan(a.At) + " "
	if a.Kind.fields() == nil {
		return line + "nothing"
	}
	line += actionTable[a.Kind].word
	for _, f := range a.Kind.fields() {
		line += a.formatField(f, p)
	}
	return line
}

// formatField returns the text of a field, with the space or colon before it.
func (a *Action) formatField(field Field, p *spec.Protocol) string {
	switch field {
	case FieldNode, FieldClient, FieldEndpoint, FieldNewNode:
		return " " + endpointName(a.Node)
	case FieldVia:
		if a.Peer != consensus.None {
			return " via " + endpointName(a.Peer)
		}
	case FieldLink:
		switch {
		case a.SetsNodeParameter():
			return " " + endpointName(a.Node)
		case !a.AppliesEverywhere():
			return " " + endpointName(a.Node) + " > " + endpointName(a.Peer)
		case a.Kind == Heal:
			return " all"
		}
	case FieldTimer:
		if a.Timer > 0 { // the first timer needs no number
			return " " + strconv.Itoa(int(a.Timer)+1)
		}
	case FieldMessage:
		if a.NamesNextMessage() {
			return " next " + a.Text + a.formatField(FieldLink, nil)
		}
		return " " + strconv.FormatUint(uint64(a.Message), 10)
	case FieldGroups:
		groups := ""
		for _, g := range a.Groups {
			groups += " |"
			for _, id := range g.Members() {
				groups += " " + endpointName(id)
			}
		}
		return strings.TrimPrefix(groups, " |")
	case FieldLie:
		return " " + spec.Lie(a.Value).String()
	case FieldAudience:
		if len(a.Groups) > 0 {
			return " to" + a.formatField(FieldGroups, nil)
		}
	case FieldCommand:
		return ": " + formatText(a.Text)
	case FieldRule, FieldOption:
		return " " + a.Text
	case FieldOptionValue:
		return " " + Option{a.Text, a.Value, a.Verbatim}.valueText(p)
	case FieldParameter:
		return a.Parameter.String()
	case FieldParameterValue:
		return " " + FormatParameter(a.Parameter, a.Value)
	case FieldDelay, FieldPause:
		return " " + FormatSpan(consensus.Duration(a.Value))
	case FieldOffset:
		return " offset " + FormatSpan(consensus.Duration(a.Value))
	case FieldDrift:
		return " drift " + strconv.Itoa(int(a.Drift)) + "ppm"
	}
	return ""
}
