package scenario

import (
	"cmp"
	"errors"
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
)

// checkOnce returns an error if an earlier line has set the same thing.
func (p *parser) checkOnce(what string) error {
	if earlier, ok := p.statements[what]; ok {
		return phrase.Errorf("{1} is already set in line {2}", what, earlier.line)
	}
	p.statements[what] = statement{p.line, clip(p.text)}
	return nil
}

// settingWords are the first words of the lines of a setup, without those of dials.
var settingWords = []string{"title", "engine", "machine", "nodes", "clients", "seed", "option", "off", "stored", "log", "for"}

// parseSetting reads the rest of a line that begins with one of settingWords.
func (p *parser) parseSetting(word string, s *scanner) (err error) {
	script, setup := &p.script, &p.script.Setup
	var count uint64
	switch word {
	case "stored":
		return p.parseStored(s)
	case "log":
		return p.parseLog(s)
	case "title":
		script.Title, err = parseText(s.all(), word)
		err = cmp.Or(err, checkTitle(script.Title))
	case "engine":
		if setup.Engine = s.next(); setup.Engine == OwnEngine {
			setup.File, err = parseFile(s.next())
		}
		if err == nil && s.peek() == "epoch" {
			setup.Earlier, err = ParseEpochs(strings.Fields(s.all()))
		}
		err = cmp.Or(checkName(setup.Engine, word), err)
	case "machine":
		setup.Machine = s.next()
		err = checkName(setup.Machine, word)
	case "nodes":
		count, err = parseCount(s.next(), word, 1, consensus.NodesMax)
		setup.Nodes = int(count)
	case "clients":
		count, err = parseCount(s.next(), word, 0, consensus.ClientsMax)
		setup.Clients = int(count)
	case "seed":
		setup.Seed, err = parseCount(s.next(), word, 0, math.MaxUint64)
	case "for":
		if script.For, err = ParseSpan(s.next()); err == nil && script.For == 0 {
			return errors.New("the time must be longer than 0s; leave the line out if it does not matter")
		}
		err = cmp.Or(err, checkMoment(script.For))
	case "option":
		o := Option{Name: s.next()}
		o.Value, err = parseValue(s.next())
		setup.Options = append(setup.Options, o)
		return cmp.Or(checkName(o.Name, word), err, checkValue(o), s.end(), p.checkOnce("option "+o.Name))
	case "off":
		rule := s.next()
		setup.Off = append(setup.Off, rule)
		return cmp.Or(checkName(rule, "rule"), s.end(), p.checkOnce("off "+rule))
	}
	return cmp.Or(p.checkOnce(word), err, s.end())
}

// parseStored reads bytes of a disk. Further lines for the same node add to them.
func (p *parser) parseStored(s *scanner) error {
	id, err := parseEndpoint(s.next())
	if err != nil {
		return err
	}
	if !id.IsNode() {
		return errors.New("clients have no disk")
	}
	setup := &p.script.Setup
	disk := setup.Disks[id]
	for more := true; more; more = s.rest != "" {
		digits := s.next()
		if len(digits) == 0 || len(digits)%2 != 0 {
			return errors.New("write bytes as pairs of hexadecimal digits: stored n1 0a1b2c3d")
		}
		for i := 0; i < len(digits); i += 2 {
			b, err := strconv.ParseUint(digits[i:i+2], 16, 8)
			if err != nil {
				return phrase.Errorf("{1} is not a pair of hexadecimal digits", quote(digits[i:i+2]))
			}
			disk = append(disk, byte(b))
		}
	}
	if len(disk) > DiskMax {
		return phrase.Errorf("a disk has at most {1} bytes at the beginning", DiskMax)
	}
	setup.setDisk(id, disk)
	p.statements["stored "+endpointName(id)] = statement{p.line, clip(p.text)}
	return nil
}

func (s *Setup) setDisk(id consensus.NodeID, disk []byte) {
	if s.Disks == nil {
		s.Disks = map[consensus.NodeID][]byte{}
	}
	s.Disks[id] = disk
}

// dialName returns the dial that a Turn sets, with its node or link: "disk n3".
func (a *Action) dialName() string { return a.formatField(FieldDial) + a.formatField(FieldLink) }

// parseDials reads a line of dials. A dial of one node or link becomes an action at time 0.
func (p *parser) parseDials(d Dial, s *scanner) error {
	for {
		a := Action{Kind: Turn, Dial: d}
		if err := cmp.Or(a.parseLink(s), a.parseField(FieldDialValue, s), p.checkOnce(a.dialName())); err != nil {
			return err
		}
		if a.Everywhere() {
			p.script.Setup.Dials[d] = a.Value
		} else if err := p.addAction(a); err != nil {
			return err
		}
		if s.rest == "" {
			return nil
		}
		word, ok := s.next(), false
		if d, ok = DialNamed(word); !ok {
			return phrase.Errorf("there is no dial {1}; the dials are {2}", quote(word), dialNames())
		}
	}
}

// endSetup does the checks that need the complete setup. Later calls do nothing.
func (p *parser) endSetup() error {
	if p.setupDone {
		return nil
	}
	p.setupDone = true
	setup := &p.script.Setup
	for id := consensus.NodeID(setup.Nodes + 1); id <= consensus.NodesMax; id++ {
		if len(setup.Disks[id]) > 0 {
			return p.errorAt("stored "+endpointName(id), nodesText(setup.Nodes))
		}
	}
	if err := setup.Validate(); err != nil {
		return &Error{Why: phrase.Of(err)}
	}
	for _, a := range p.script.Actions {
		if err := a.Validate(setup); err != nil {
			return p.errorAt(a.dialName(), phrase.Of(err))
		}
	}
	if len(p.logLines) > 0 && (p.known == nil || p.known.Disk == nil) {
		return p.errorAt("log "+endpointName(p.logLines[0].id), "a log line can be read only by the engine that the script names; for any other, write the bytes of the disk: stored n1 0a1b2c3d")
	}
	if p.known == nil {
		return nil
	}
	return p.checkKnown()
}

// checkKnown checks the setup against the algorithms and machines of the program. Then it can read the log lines.
func (p *parser) checkKnown() error {
	if err := cmp.Or(p.findProtocol(), p.checkMachine()); err != nil {
		return err
	}
	setup := &p.script.Setup
	for _, o := range setup.Options {
		if err := checkOptionOf(p.protocol, o.Name, o.Value); err != nil {
			return p.errorAt("option "+o.Name, phrase.Of(err))
		}
	}
	for _, r := range setup.Off {
		if err := checkRuleOf(p.protocol, r); err != nil {
			return p.errorAt("off "+r, phrase.Of(err))
		}
	}
	for _, l := range p.logLines {
		if err := p.writeLog(l); err != nil {
			return p.errorAt("log "+endpointName(l.id), phrase.Of(err))
		}
	}
	return nil
}

// findProtocol sets p.protocol to the algorithm of the setup. If the program does not have it, the error lists the others.
func (p *parser) findProtocol() error {
	setup, names := &p.script.Setup, ""
	for _, protocol := range p.known.Protocols {
		names += " " + protocol.Name
		if protocol.Name == setup.Engine {
			p.protocol = protocol
		}
	}
	for _, protocol := range p.known.Earlier {
		if protocol.Name == setup.Engine && protocol.Epoch == setup.Earlier.Engine {
			p.protocol = protocol
		}
	}
	if setup.Engine == OwnEngine {
		p.protocol = p.known.Own
	}
	if p.protocol == nil {
		return p.errorAt("engine", phrase.Format("there is no engine {1}; the engines are{2}", quote(setup.Engine), names))
	}
	return nil
}

// checkMachine returns an error if the program does not have the state machine, or if the setup needs a service that
// this machine does not use.
func (p *parser) checkMachine() error {
	setup, names := &p.script.Setup, ""
	for _, m := range p.known.Machines {
		if m.Name != setup.Machine {
			names += " " + m.Name
			continue
		}
		if setup.Dials[Service] != ServiceNone && m.Service.Name == "" {
			return p.errorAt("service", phrase.Format("clients of the machine {1} write to no service", setup.Machine))
		}
		return nil
	}
	return p.errorAt("machine", phrase.Format("there is no machine {1}; the machines are{2}", quote(setup.Machine), names))
}

// errorAt returns an error for the line that has set something, such as "nodes".
func (p *parser) errorAt(what, why string) error {
	return &Error{p.statements[what].line, p.statements[what].text, why}
}
