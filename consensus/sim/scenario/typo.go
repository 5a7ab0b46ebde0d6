package scenario

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// checkTypo returns an error that suggests the name that an unknown word resembles, or nil if there is none. Ignoring
// case, they may differ by one extra, missing or wrong letter, or by two swapped ones.
func checkTypo(word string, names []string) error {
	i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(word, name) })
	if i < 0 {
		i = slices.IndexFunc(names, func(name string) bool {
			a, b := strings.ToLower(word), strings.ToLower(name)
			for a != "" && b != "" && a[0] == b[0] {
				a, b = a[1:], b[1:]
			}
			for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
				a, b = a[:len(a)-1], b[:len(b)-1]
			}
			return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && b == a[1:]+a[:1]
		})
	}
	if i < 0 {
		return nil
	}
	return phrase.Errorf("unknown word {1}; did you mean {2}?", quote(word), quote(names[i]))
}

// CheckCommandName returns an error with a suggestion if a client's command starts with a misspelled name. It returns
// nil for a name that resembles no command, because the machine's response to that lists them all.
func CheckCommandName(p *spec.Protocol, m *consensus.MachineInfo, command string) error {
	names := strings.Fields(p.SlotCommand)
	for i := range m.Commands {
		names = append(names, m.Commands[i].Name)
	}
	s := scanner{rest: trimBlanks(command)}
	word := s.peek()
	if slices.Contains(names, word) || slices.Contains(names, strings.ToUpper(word)) { // machines take SET in any case
		return nil
	}
	return checkTypo(word, names)
}

// checkCommand returns an error if the run's state machine cannot parse a command.
func (p *parser) checkCommand(command string) error {
	if arguments, ok := p.protocol.CutSlotCommand(command); ok {
		slot, _, hasValue := strings.Cut(trimBlanks(arguments), " ")
		number, err := strconv.ParseUint(slot, 10, 64)
		if err != nil || !hasValue {
			return phrase.Errorf("write this command as {1}", p.protocol.SlotCommand+" SLOT VALUE")
		}
		if number == 0 {
			return phrase.Errorf("slots are numbered from 1")
		}
		return nil
	}
	name := cmp.Or(p.machineOverride, p.script.Setup.Machine)
	i := slices.IndexFunc(p.catalog.Machines, func(m *consensus.MachineInfo) bool { return m.Name == name })
	if i < 0 {
		return nil // The caller reports an unknown override.
	}
	current := p.catalog.Machines[i]
	if info := current.Command(command); info != nil {
		return p.catalog.CheckArguments(info, command)
	}
	return p.unknownCommandError(current, command)
}

// unknownCommandError suggests a similar name, or else the machines that have the command, or else the current one's commands.
func (p *parser) unknownCommandError(current *consensus.MachineInfo, command string) error {
	if err := CheckCommandName(p.protocol, current, command); err != nil {
		return err
	}
	var lines []string
	for _, m := range p.catalog.Machines {
		if info := m.Command(command); info != nil && CheckMachine(p.protocol, m) == nil && p.catalog.CheckArguments(info, command) == nil {
			lines = append(lines, quote("machine "+m.Name))
		}
	}
	if lines != nil {
		return phrase.Errorf("the state machine {1} has no such command; choose one that does: {2}", current.Name, strings.Join(lines, ", "))
	}
	var usages []string
	for i := range current.Commands {
		if c := &current.Commands[i]; !c.FromClock {
			usages = append(usages, c.Usage())
		}
	}
	if p.protocol.SlotCommand != "" {
		usages = append(usages, p.protocol.SlotCommand+" SLOT VALUE")
	}
	return phrase.Errorf("the state machine {1} has no such command; use one of these: {2}", current.Name, strings.Join(usages, ", "))
}

// CheckHandwritten finds the mistakes that ParseFor allows so that links with them still open: a request that the state
// machine cannot parse, a comma in a name, a comment after names or a log, a character that overrides the direction of
// text, an action at RunMax, and log lines that break CheckSameCommand. An error is an *Error.
func CheckHandwritten(text string, catalog Catalog) error {
	return CheckHandwrittenOn(text, catalog, "")
}

// CheckHandwrittenOn is CheckHandwritten for a script that will run on the named machine, or on its own if the name is empty.
func CheckHandwrittenOn(text string, catalog Catalog, machine string) error {
	p := parser{catalog: &catalog, isHandwritten: true, machineOverride: machine}
	return p.parseLines(text)
}
