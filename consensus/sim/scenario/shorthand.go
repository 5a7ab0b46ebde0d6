package scenario

// This file reads the lines that stand for several actions. A Script holds only the single actions.

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// schedule says when a line's actions happen: at first, and then once per interval, as long as that is before end.
type schedule struct {
	first, end consensus.Time
	interval   consensus.Duration
}

// nextSchedule consumes the time of a line, and "every 20s until 7m" if that follows.
func (s *scanner) nextSchedule(setup *Setup) (when schedule, err error) {
	when.first, err = s.nextMoment(setup)
	if err = cmp.Or(err, checkTime(when.first)); err != nil || s.peek() != "every" {
		return schedule{when.first, when.first + 1, 1}, err
	}

	s.next()
	if when.interval, err = ParseSpan(s.nextValue()); err != nil {
		return when, err
	}
	if when.interval <= 0 || s.next() != "until" {
		return when, errors.New("write a repetition as at 1m every 20s until 5m crash n1")
	}
	when.interval = min(when.interval, RunMax) // a longer one could overflow

	when.end, err = s.nextMoment(setup)
	switch {
	case err != nil:
		return when, err
	case when.end <= when.first:
		return when, errors.New("the time after until must be later than the time after at")
	case s.peek() == "mark":
		return when, errors.New("only actions can be repeated, not markers")
	}
	return when, checkTime(when.end)
}

// splitAction returns a scanner for each single action in a text such as "crash n1 n2" or "cut n1 <> n2".
func (s *scanner) splitAction() ([]scanner, error) {
	ahead := *s
	head := ahead.next()
	kind := actionNamed(head)
	if kind.Has(FieldCommand, FieldGroups, FieldOption, FieldRule) {
		return []scanner{*s}, nil
	}
	if kind.Has(FieldMessage) && ahead.peek() == "next" {
		head += " " + ahead.next()
		head += " " + ahead.next()
	}
	return ahead.splitTargets(head)
}

// splitTargets reads the nodes or links that come next. For each, it returns a scanner of head, that target, and the
// rest of the line. If there is no target, it returns one scanner all the same.
func (s *scanner) splitTargets(head string) (singles []scanner, err error) {
	sources, err := s.nextEndpoints()
	targets := sources

	if arrow := s.peek(); len(sources) > 0 && (arrow == ">" || arrow == "<>") && err == nil {
		s.next()
		if !s.nextIsEndpoint() {
			_, err = s.nextEndpoint()
			return nil, err
		}
		var destinations []string
		destinations, err = s.nextEndpoints()

		targets = nil
		for _, from := range sources {
			for _, to := range destinations {
				targets = append(targets, from+" > "+to)
				if arrow == "<>" {
					targets = append(targets, to+" > "+from)
				}
			}
		}
	}

	// Each scanner gets a copy of the rest.
	if len(targets)*len(s.rest) > 2*TextMax {
		return nil, errors.New("the line is too long")
	}
	if targets == nil {
		targets = []string{""}
	}
	for _, target := range targets {
		singles = append(singles, s.with(trimBlanks(head+" "+target+" "+s.rest)))
	}
	return singles, err
}

// nextEndpoints consumes all nodes, hosts and clients that come next, and returns them as "n1" or "c1".
func (s *scanner) nextEndpoints() (names []string, err error) {
	for s.nextIsEndpoint() {
		word := s.peek()
		id, err := s.nextEndpoint()
		if err != nil {
			return nil, err
		}
		if slices.Contains(names, endpointName(id)) {
			return nil, phrase.Errorf("{1} appears twice in the same group", word)
		}
		names = append(names, endpointName(id))
	}
	return names, nil
}

// repeatActions adds the repetitions of the actions from that index on.
func (p *parser) repeatActions(from int, when schedule) error {
	once := p.script.Actions[from:]
	for at := when.first + when.interval; at < when.end; at += when.interval {
		for _, a := range once {
			a.At, a.Groups = at, slices.Clone(a.Groups)
			if err := p.addAction(a); err != nil {
				return err
			}
		}
	}
	return nil
}

// sortActions puts repetitions between the actions of later lines. At the same time, the earlier line comes first.
func (p *parser) sortActions() {
	actions, lines := slices.Clone(p.script.Actions), slices.Clone(p.actionLines)
	order := make([]int, len(actions))
	for i := range order {
		order[i] = i
	}
	sorting.StableFunc(order, func(a, b int) int { return cmp.Compare(actions[a].At, actions[b].At) })

	for i, from := range order {
		p.script.Actions[i], p.actionLines[i] = actions[from], lines[from]
	}
}

// checkOptionChanges returns an error for the first action after which an option lacks one that it requires.
func (p *parser) checkOptionChanges(lines []string) error {
	for i, a := range p.script.Actions {
		if a.Kind != SetOption || p.protocol == nil {
			continue
		}
		p.options[p.protocol.OptionIndex(a.Text)] = a.Value
		if err := CheckRequirements(p.protocol, p.options); err != nil {
			number := p.actionLines[i]
			return &Error{Line: number, Text: clip(trimLine(lines[number-1])), Why: phrase.Of(err)}
		}
	}
	return nil
}

// isMisspelledSource reports whether the next word stands before the arrow of a cut or a heal, where only nodes can.
func (a *Action) isMisspelledSource(s *scanner) bool {
	return a.Kind != SetParameter && !hasArrow(s.peek()) && strings.Contains(s.rest, "> ")
}
