package scenario

import (
	"slices"
	"strings"

	"parley/consensus"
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
func CheckCommandName(p *consensus.Protocol, m *consensus.MachineInfo, command string) error {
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

// checkCommand returns an error if a command is misspelled, or belongs to a state machine other than the script's.
func (p *parser) checkCommand(command string) error {
	machines := p.catalog.Machines
	current := machines[slices.IndexFunc(machines, func(m *consensus.MachineInfo) bool { return m.Name == p.script.Setup.Machine })]
	if current.Command(command) != nil || current.Command(strings.ToUpper(command)) != nil {
		return nil
	}
	if err := CheckCommandName(p.protocol, current, command); err != nil {
		return err
	}
	var lines []string
	for _, m := range machines {
		if m.Command(command) != nil && CheckMachine(p.protocol, m) == nil {
			lines = append(lines, quote("machine "+m.Name))
		}
	}
	if lines == nil {
		return nil
	}
	return phrase.Errorf("the state machine {1} has no such command; choose one that does: {2}", current.Name, strings.Join(lines, ", "))
}

// CheckCommandNames checks that the requests of a script that ParseFor accepts suit its state machine. An error is an *Error.
// ParseFor itself allows any command, so that a recorded typo still replays.
func CheckCommandNames(text string, catalog Catalog) error {
	p := parser{catalog: &catalog, checksCommands: true}
	return p.parseLines(text)
}
