package scenario

import (
	"cmp"
	"encoding/hex"
	"errors"
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// recordSetting records that the current line defines a setting. It returns an error if an earlier line has defined it.
func (p *parser) recordSetting(setting string) error {
	if earlier, ok := p.settingLines[setting]; ok {
		return phrase.Errorf("{1} is already set on line {2}", setting, earlier.number)
	}
	p.settingLines[setting] = sourceLine{p.lineNumber, clip(p.lineText)}
	return nil
}

// settingWords are the words with which a line of the setup can begin, apart from the names of parameters.
var settingWords = []string{
	"title", "figure", "engine", "machine", "nodes", "hosts", "clients", "names", "seed", "preset", "option", "off", "stored", "log",
	"starts", "for",
}

// parseSetting reads the rest of a line that begins with one of settingWords.
func (p *parser) parseSetting(word string, s *scanner) (err error) {
	script, setup := &p.script, &p.script.Setup
	var count uint64
	switch word {
	case "stored":
		return p.parseStored(s)
	case "log":
		return p.collectLogLine(s)
	case "title":
		script.Title, err = parseText(s.takeRest(), word)
		err = cmp.Or(err, CheckTitle(script.Title), p.checkTypedText(script.Title))
	case "figure":
		_, err = parseFigure(s.takeRest())
	case "engine":
		err = setup.parseEngine(s)
	case "machine":
		setup.Machine = s.next()
		err = checkName(setup.Machine, word)
	case "nodes":
		count, err = parseCount(s.next(), word, 1, consensus.NodesMax)
		setup.Nodes = int(count)
	case "clients":
		count, err = parseCount(s.next(), word, 0, consensus.ClientsMax)
		setup.Clients = int(count)
	case "names":
		if err := CheckTypedNames(s.rest); err != nil && p.isHandwritten {
			return err
		}
		setup.ClientNames = s.remainingWords()
		err = cmp.Or(setup.checkClientNames(), setup.checkHosts())
	case "hosts":
		setup.Hosts = s.remainingWords()
		err = setup.checkHosts()
	case "starts":
		setup.Starts, err = parseTimeOfDay(s.next())
		err = cmp.Or(checkClockSuffix(s.peek()), err)
		setup.HasStart = true
	case "seed":
		setup.Seed, err = parseCount(s.next(), word, 0, math.MaxUint64)
	case "for":
		if script.Duration, err = ParseSpan(s.nextValue()); err == nil && script.Duration == 0 {
			return errors.New("the time must be longer than 0s; omit the line if it does not matter")
		}
		err = cmp.Or(err, checkTime(script.Duration))
	case "preset":
		p.preset = s.next()
		err = checkName(p.preset, word)
	case "option":
		o := Option{Name: s.next()}
		if hint := p.explainRealSetting(o.Name, *s); hint != nil {
			return hint
		}
		o.Value, o.Verbatim, err = s.nextOptionValue(o.Name)

		// As in a configuration file, the last line for an option counts. So a line of the what-if table can be pasted.
		p.noteOverride(o)
		setup.Options = append(slices.DeleteFunc(setup.Options, func(earlier Option) bool { return earlier.Name == o.Name }), o)
		delete(p.settingLines, "option "+o.Name)

		// Options and rules are recorded by name, because a script may have such a line for each of them.
		return cmp.Or(checkOptionName(p.protocol, o.Name), err, checkOptionMagnitude(o), s.expectEnd(), p.recordSetting("option "+o.Name))
	case "off":
		rule := s.next()
		setup.RulesOff = append(setup.RulesOff, rule)
		return cmp.Or(checkName(rule, "rule"), s.expectEnd(), p.recordSetting("off "+rule))
	}

	return cmp.Or(p.recordSetting(word), err, s.expectEnd())
}

// noteOverride records a warning if the current line gives an option another value than an earlier line did.
func (p *parser) noteOverride(o Option) {
	if earlier, isSet := p.settingLines["option "+o.Name]; isSet && !slices.Contains(p.script.Setup.Options, o) {
		why := phrase.Format("this line has no effect, because line {1} sets the same option", p.lineNumber)
		p.overridden = append(p.overridden, &Error{Line: earlier.number, Text: earlier.text, Why: why})
	}
}

// parseEngine reads the rest of an "engine" line: the name, the file of a plugin, and optional epochs.
func (s *Setup) parseEngine(line *scanner) (err error) {
	s.Engine = line.next()
	if s.Engine == PluginEngine {
		s.File, err = parseFileDigest(line.next())
	}
	if err == nil && line.peek() == "epoch" {
		s.EarlierEpochs, err = ParseEpochs(strings.Fields(line.takeRest()))
	}
	return cmp.Or(checkName(s.Engine, "engine"), err)
}

// parseStored reads a "stored" line, and appends its bytes to the disk of the node.
func (p *parser) parseStored(s *scanner) error {
	id, err := s.nextEndpoint()
	if err != nil {
		return err
	}
	if !id.IsNode() {
		return errors.New("clients have no disk")
	}
	setup := &p.script.Setup
	data, err := parseHex(s)
	if err != nil {
		return err
	}
	disk := append(setup.Disks[id], data...)
	if len(disk) > DiskMax {
		return phrase.Errorf("a disk can start with at most {1} bytes", DiskMax)
	}
	setup.setDisk(id, disk)
	p.settingLines["stored "+endpointName(id)] = sourceLine{p.lineNumber, clip(p.lineText)}
	return nil
}

// parseHex reads one or more words of hexadecimal digits, up to the end of the line.
func parseHex(s *scanner) (data []byte, err error) {
	for {
		digits := s.next()
		if len(digits) == 0 || len(digits)%2 != 0 {
			return nil, errors.New("write bytes as pairs of hexadecimal digits: stored n1 0a1b2c3d")
		}
		decoded, err := hex.DecodeString(digits)
		if err != nil {
			return nil, phrase.Errorf("{1} is not a pair of hexadecimal digits", quote(digits[2*len(decoded):][:2]))
		}
		data = append(data, decoded...)
		if s.rest == "" {
			return data, nil
		}
	}
}

func (s *Setup) setDisk(id consensus.NodeID, disk []byte) {
	if s.Disks == nil {
		s.Disks = map[consensus.NodeID][]byte{}
	}
	s.Disks[id] = disk
}

// parameterSetting returns the parameter that a SetParameter sets, with its node or link: "disk n3".
func (a *Action) parameterSetting() string {
	return a.formatField(FieldParameter, nil) + a.formatField(FieldLink, nil)
}

// parseParameters reads the rest of a line of parameters. d is the first of them.
func (p *parser) parseParameters(d Parameter, s *scanner) error {
	for {
		singles, err := s.splitTargets("")
		if err != nil {
			return err
		}
		for _, single := range singles {
			*s = single
			if err := p.parseOneParameter(d, s); err != nil {
				return err
			}
		}

		if s.rest == "" {
			return nil
		}
		word := s.next()
		nextParameter, ok := ParameterNamed(word)
		if !ok {
			if err := checkTypo(word, parameterNames()); err != nil {
				return err
			}
			return phrase.Errorf("unknown parameter {1}; the parameters are {2}", quote(word), strings.Join(parameterNames(), ", "))
		}
		d = nextParameter
	}
}

// parseOneParameter reads what follows the name of a parameter. A value for one node or link becomes an action at time 0.
func (p *parser) parseOneParameter(d Parameter, s *scanner) error {
	a := Action{Kind: SetParameter, Parameter: d}
	if err := a.parseLink(s); err != nil {
		return err
	}
	if err := a.parseField(FieldParameterValue, s); err != nil {
		return err
	}
	if err := p.recordSetting(a.parameterSetting()); err != nil {
		return err
	}
	if !a.AppliesEverywhere() {
		return p.addAction(a)
	}
	p.script.Setup.Parameters[d] = a.Value
	return nil
}

// finishSetup does the checks that need the complete setup, and builds the disks of the log lines. Later calls do nothing.
func (p *parser) finishSetup() error {
	if p.setupDone {
		return nil
	}
	p.setupDone = true
	if err := p.chooseNodeCount(); err != nil {
		return err
	}
	if _, isSet := p.settingLines["machine"]; !isSet && p.protocol != nil {
		p.script.Setup.Machine = DefaultMachine(p.protocol)
	}
	if err := p.validateSetup(); err != nil {
		return err
	}
	if len(p.logLines) > 0 && (p.catalog == nil || p.catalog.EncodeDisk == nil) {
		return p.errorAtSetting("log "+endpointName(p.logLines[0].node),
			"a log line works only with the engine that the script names; for any other, give the disk's bytes: stored n1 0a1b2c3d")
	}
	if p.catalog == nil && p.preset != "" {
		return p.errorAtSetting("preset", "a preset belongs to the engine that the script names; for any other, write option lines")
	}
	if p.catalog == nil {
		return nil
	}
	if err := p.checkAgainstCatalog(); err != nil {
		return err
	}
	return p.buildDisks()
}

// chooseNodeCount takes the size of the cluster from the first that gives one: the catalog, the line "nodes", the line
// "hosts", and the algorithm.
func (p *parser) chooseNodeCount() error {
	setup := &p.script.Setup
	_, hasLine := p.settingLines["nodes"]

	switch {
	case p.catalog != nil && p.catalog.NodeCount > 0:
		setup.Nodes = p.catalog.NodeCount
		delete(p.settingLines, "nodes") // An error must not blame a line that has no effect.
	case hasLine:
	case len(setup.Hosts) > 0:
		setup.Nodes = len(setup.Hosts)
		if p.protocol != nil && setup.Nodes < p.protocol.NodesMin() {
			return p.errorAtSetting("hosts", phrase.Format("{1} needs at least {2} hosts, in this order: {3}",
				p.protocol.Title, p.protocol.NodesMin(), tierOrderText(p.protocol.Tiers)))
		}
	case p.protocol != nil:
		setup.Nodes = cmp.Or(p.protocol.UsualNodes(), setup.Nodes)
	}
	return nil
}

// validateSetup does the checks that need no catalog. The only actions so far are the parameters of single nodes and links.
func (p *parser) validateSetup() error {
	setup := &p.script.Setup
	for id := consensus.NodeID(setup.Nodes + 1); id <= consensus.NodesMax; id++ {
		if len(setup.Disks[id]) > 0 {
			return p.errorAtSetting("stored "+endpointName(id), existingNodesText(setup.Nodes))
		}
	}
	if err := setup.Validate(); err != nil {
		return &Error{Why: phrase.Of(err)}
	}
	for _, a := range p.script.Actions {
		if err := a.Validate(setup); err != nil {
			return p.errorAtSetting(a.parameterSetting(), phrase.Of(err))
		}
	}
	return nil
}

// checkAgainstCatalog checks the setup against the algorithms and state machines of the program.
func (p *parser) checkAgainstCatalog() error {
	if err := p.resolveProtocol(); err != nil {
		return err
	}
	if err := p.script.Setup.checkNodeCount(p.protocol.NodesMin()); err != nil {
		return p.errorAtSetting("nodes", phrase.Of(err))
	}
	if err := p.checkMachine(); err != nil {
		return err
	}
	if err := p.expandPreset(); err != nil {
		return p.errorAtSetting("preset", phrase.Of(err))
	}
	setup := &p.script.Setup
	p.options = setup.Settings(p.protocol).Options
	if option, _ := p.protocol.UnmetRequirement(p.options); option != nil {
		return p.errorAtSetting("option "+option.Name, phrase.Of(CheckRequirements(p.protocol, p.options)))
	}
	for _, r := range setup.RulesOff {
		if err := checkSwitchableRule(p.protocol, r); err != nil {
			return p.errorAtSetting("off "+r, phrase.Of(err))
		}
	}
	return nil
}

// expandPreset adds the values of the script's preset to the setup, except where an option line overrides them. A Script
// keeps only the options, so a recording plays the same even if the preset changes.
func (p *parser) expandPreset() error {
	if p.preset == "" {
		return nil
	}
	var names []string
	for _, preset := range p.protocol.Presets {
		names = append(names, preset.Name)
	}
	i := slices.Index(names, p.preset)
	if i < 0 {
		if engine := p.catalog.engineWithPreset(p.preset); engine != "" {
			return phrase.Errorf("the preset {1} belongs to another engine; write engine {2}", p.preset, engine)
		}
		return phrase.Errorf("{1} has no preset {2}; it has {3}", p.protocol.Title, quote(p.preset), cmp.Or(strings.Join(names, ", "), "none"))
	}
	for _, v := range p.protocol.Presets[i].Values {
		if _, isOverridden := p.settingLines["option "+v.Option]; !isOverridden {
			p.script.Setup.Options = append(p.script.Setup.Options, Option{Name: v.Option, Value: v.Value})
		}
	}

	// Real systems have one setting for both ends of the election timeout. With equal ends, votes would split for good.
	setup, liveness := &p.script.Setup, &p.protocol.Liveness
	_, setsMin := p.settingLines["option "+liveness.ElectionTimeoutMin]
	_, setsMax := p.settingLines["option "+liveness.ElectionTimeoutMax]
	if setsMin && !setsMax && liveness.ElectionTimeoutMax != "" {
		longest := longestElectionTimeout(p.protocol, &p.protocol.Presets[i], setup.OptionValue(p.protocol, liveness.ElectionTimeoutMin))
		setup.Options = append(slices.DeleteFunc(setup.Options, func(o Option) bool { return o.Name == longest.Name }), longest)
	}
	return nil
}

func (p *parser) buildDisks() error {
	for _, l := range p.logLines {
		if err := p.buildDisk(l); err != nil {
			return p.errorAtSetting("log "+endpointName(l.node), phrase.Of(err))
		}
	}
	return nil
}

// resolveProtocol sets p.protocol to the algorithm of the setup. If there is none, the error lists the available ones.
func (p *parser) resolveProtocol() error {
	setup := &p.script.Setup
	names := ""
	for _, protocol := range p.catalog.Protocols {
		names += " " + protocol.Name
	}
	p.protocol = p.catalog.Protocol(setup.Engine)
	for _, protocol := range p.catalog.EarlierProtocols {
		if protocol.Name == setup.Engine && protocol.Epoch == setup.EarlierEpochs.Engine {
			p.protocol = protocol
		}
	}
	if setup.Engine == PluginEngine {
		p.protocol = p.catalog.PluginProtocol
	}
	if p.protocol == nil && strings.EqualFold(setup.Engine, "paxos") {
		return p.errorAtSetting("engine", phrase.Format("write synod for single-decree Paxos, or multipaxos for Multi-Paxos"))
	}
	if p.protocol == nil {
		return p.errorAtSetting("engine", phrase.Format("unknown engine {1}; the engines are{2}", quote(setup.Engine), names))
	}
	return nil
}

// checkMachine returns an error if the program does not have the state machine, if the algorithm cannot run it, or if
// the setup needs a service that this machine does not use.
func (p *parser) checkMachine() error {
	setup := &p.script.Setup
	names := ""
	for _, m := range p.catalog.Machines {
		if m.Name != setup.Machine {
			names += " " + m.Name
			continue
		}
		if err := CheckMachine(p.protocol, m); err != nil {
			return p.errorAtSetting("machine", phrase.Of(err))
		}
		if setup.Parameters[Service] != ServiceNone && m.Service.Name == "" {
			return p.errorAtSetting("service", phrase.Format("the state machine {1} has no external service for clients to write to", setup.Machine))
		}
		return nil
	}
	return p.errorAtSetting("machine", phrase.Format("unknown state machine {1}; the state machines are{2}", quote(setup.Machine), names))
}

// errorAtSetting returns an error that points to the line that defined a setting, such as "nodes".
func (p *parser) errorAtSetting(setting, why string) error {
	source := p.settingLines[setting]
	return &Error{Line: source.number, Text: source.text, Why: why}
}
