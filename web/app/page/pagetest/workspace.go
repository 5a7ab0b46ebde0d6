package pagetest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/web/app/components"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/workspace"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
)

// LedByN4 is a run in which N4 leads at 100 ms.
const LedByN4 = "engine raft\nnodes 5\nclients 2\nat 1ms timeout n4\n"

// Keys presses keys whose names are separated by spaces.
func (p *Visitor) Keys(names string) {
	for name := range strings.FieldsSeq(names) {
		p.Acted(func() { p.PressKey(page.Key{Name: name}) })
	}
}

// Title returns the algorithm that the picker shows.
func (p *Visitor) Title() string {
	for _, group := range p.Screen().Top.Algorithms {
		for _, a := range group.Choices {
			if a.Chosen {
				return a.Title
			}
		}
	}
	return ""
}

// SideIndex calls a function while another side has the focus.
func (p *Visitor) SideIndex(i int, do func()) {
	before := p.Player.FocusedIndex
	p.FocusSide(i)
	do()
	p.FocusSide(before)
}

func (p *Visitor) MetricOf(key string) (one, other string) {
	for _, r := range p.Screen().Comparison.Metrics {
		if r.Key == key {
			return r.A, r.B
		}
	}
	p.T.Fatalf("there is no figure %q", key)
	return "", ""
}

// Current returns the rule of section 5.4.2 of the Raft paper.
func (p *Visitor) Current() consensus.RuleNumber {
	r, _ := p.Rule("raft.commit-only-current-term")
	return r.ID
}

const LedByN1 = "nodes 3\nclients 2\nat 1ms timeout n1\n"

// Click presses buttons of the small panel, one after the other. Each is given by its name or its label.
func (p *Visitor) Click(names ...string) {
	p.T.Helper()
	for _, name := range names {
		menu := p.Screen().Popover
		all := slices.Concat(menu.Tabs, menu.Buttons)
		for _, s := range menu.Sections {
			all = append(all, s.Buttons...)
		}
		i := slices.IndexFunc(all, func(b widget.Button) bool { return !b.Disabled && (b.Name == name || b.Label == name) })
		if i < 0 {
			p.T.Fatalf("the menu %q has no button %q, only %q", menu.Title, name, Enabled(all))
		}
		p.Acted(all[i].Do)
	}
}

// Pass lets virtual time pass.
func (p *Visitor) Pass(d consensus.Duration) {
	p.T.Helper()
	end := p.Player.T() + d
	p.Playback.SetSpeed(12)
	p.Player.Play()
	p.Until("the time passing", func() bool { return p.Player.T() >= end })
	p.Player.Pause()
}

// Members returns the configuration in force.
func (p *Visitor) Members() string { return p.Side().Run.Members(p.Side().State()).String() }

// Cure returns the notice that offers a cure.
func (p *Visitor) Cure() (n components.Notice) {
	for _, notice := range p.Screen().Notices {
		if notice.Kind == "cure" {
			n = notice
		}
	}
	return n
}

// LoadAt loads the page at an address, with a copy of what the browser has kept.
func LoadAt(t testing.TB, address string, kept Storage) *Visitor {
	t.Helper()
	p := NewVisitor(t, maps.Clone(kept))
	p.StartWith(address)
	return p.Load()
}

func (p *Visitor) Metrics(side int) metrics.Metrics {
	s := p.Player.Sides[side]
	return metrics.At(&s.Run, s.Cursor)
}

// Recorded returns the recording of a run of one second with three actions.
func Recorded(t testing.TB) replay.Recording {
	t.Helper()
	s, err := scenario.ParseCanonical("engine raft\nnodes 5\nclients 1\nseed 3\ntitle \"Three things\"\nat 300ms crash n1\nat 500ms restart n1\nat 700ms crash n2\n")
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	r, err := rerun.Record(s, c, second, 0)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (p *Visitor) Origin() components.Origin { return p.Screen().Top.Origin }

// Rule returns the row of a rule.
func (p *Visitor) Rule(id string) (row panels.RuleRow, place int) {
	p.T.Helper()
	p.ShowTab(workspace.TabRules)
	for i, r := range p.Screen().Rules {
		if r.Key == id {
			return r, i
		}
	}
	p.T.Fatalf("there is no rule %s", id)
	return row, 0
}

// Broken returns the guarantee that a side breaks.
func (p *Visitor) Broken(side int) string {
	b, _ := narrate.FirstViolation(&p.Player.Sides[side].Run)
	return b.Name
}

// Order returns the names of the rules in the order of the list, and marks those that are open.
func (p *Visitor) Order() (rows []string) {
	for _, r := range p.Screen().Rules {
		row := r.Name
		if r.IsExpanded {
			row += " (open)"
		}
		rows = append(rows, row)
	}
	return rows
}
