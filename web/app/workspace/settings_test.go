package workspace_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/forms"
)

// The menus of a node and of a link set and show their own values, and stay open meanwhile.
func TestSettingsOfNodesAndLinks(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Player.Pause()
	plain := func(s string) string { return strings.ReplaceAll(s, "\u202f", " ") }
	set := func(setting int, title string) {
		s := p.Screen().Popover.Settings[setting]
		i := slices.IndexFunc(s.Choices, func(c widget.Choice) bool { return plain(c.Title) == title })
		p.Acted(func() { s.Set(s.Choices[i].Name) })
	}
	shows := func(want string) {
		t.Helper()
		var got []string
		for _, s := range p.Screen().Popover.Settings {
			i := slices.IndexFunc(s.Choices, func(c widget.Choice) bool { return c.Chosen })
			got = append(got, s.Label+" "+plain(s.Choices[i].Title))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("the menu shows %q, want %q", got, want)
		}
	}
	p.Selection.Choose(view.Pick{Node: 3, T: -1}, 1, 1)
	set(0, "200 ms")
	set(1, "3 s")
	set(2, "10% slow")
	shows("Latency to all 200 ms, Disk write 3 s, Clock 10% slow")
	p.Selection.Choose(view.Pick{Node: 2, T: -1}, 1, 1)
	shows("Latency to all 10 ms, Disk write 200 µs, Clock exact")
	p.Selection.Choose(view.Pick{NetworkLink: [2]consensus.NodeID{2, 3}, T: -1}, 1, 1)
	set(0, "5 ms")
	set(5, "20%")
	shows("Latency N2 → N3 5 ms, Latency N3 → N2 200 ms, Jitter N2 → N3 10 ms, Jitter N3 → N2 10 ms, Loss N2 → N3 0%, Loss N3 → N2 20%")
}

func TestATypedOptionIsCheckedAndThenSet(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 10*ms)
	heartbeat := p.Side().Run.OptionIndex("heartbeat")
	for _, c := range []struct {
		typed, actions string
		refused        bool
	}{{"soon", "", true}, {"50ms", "", false}, {"20", "option heartbeat 20ms", false}, {"20 ms", "option heartbeat 20ms", false}, {"later", "option heartbeat 20ms", true}} {
		p.Acted(func() { p.Actions.SetOption(heartbeat, c.typed) })
		pagetest.Expect(t, "the actions after "+c.typed, p.ActionsOf(0), c.actions)
		pagetest.Expect(t, c.typed+" is refused", p.Forms.Options[heartbeat].Problem != "", c.refused)
	}
	p.Acted(func() {
		p.Actions.SetOptions(forms.OptionsWith(&p.Side().Run, p.Side().State(), heartbeat, int64(30*ms)))
	})
	pagetest.Expect(t, "the field after a preset", p.Forms.Options[heartbeat], forms.Field{})

	p, _ = pagetest.InRoom(t, pagetest.NewRelay())
	p.Acted(func() { p.Actions.ChangeParameter(scenario.Latency, "25ms") })
	pagetest.Contains(t, "the field of a guest", p.Forms.Parameters[scenario.Latency].Problem, "Only Anna")
}

func TestTheLongestCommandThatCanBeTyped(t *testing.T) {
	p := pagetest.PausedAt(t, "engine synod\n", 100*ms)
	for _, length := range []int{consensus.CommandMax, consensus.CommandMax + 1} {
		sent := p.Engines[0].Last
		p.Command("propose 1", strings.Repeat("x", length-len("propose 1 ")))
		pagetest.Expect(t, "the form refuses it", p.Forms.Command.Problem != "", length > consensus.CommandMax)
		pagetest.Expect(t, "the engine gets it", p.Engines[0].Last > sent, length == consensus.CommandMax)
		p.Pump()
	}
}

func TestAQuorumSizeAppliesAfterARestart(t *testing.T) {
	p := pagetest.PausedAt(t, "engine synod\nnodes 5\n", 10*ms)
	p.ShowTab(workspace.TabParameters)
	field := func() panels.Parameter {
		for _, g := range p.Screen().Parameters.Groups {
			if i := slices.IndexFunc(g.Parameters, func(d panels.Parameter) bool { return d.ID == "option-phase1-quorum" }); i >= 0 {
				return g.Parameters[i]
			}
		}
		return panels.Parameter{}
	}
	pagetest.Expect(t, "the default", field().Text+field().Placeholder, "3 (auto)")
	p.Acted(func() { field().OnCommit("4") })
	pagetest.Contains(t, "the note", field().RestartNote, "it will use 4")
	pagetest.Expect(t, "the problem", field().Problem, "")
	p.Acted(p.NewRuns.RestartWithSameSeed)
	pagetest.Expect(t, "after the restart", field().Text+field().RestartNote, "4")
	p.Acted(func() { field().OnCommit("") })
	pagetest.Expect(t, "an emptied field", field().Text+field().Placeholder, "3 (auto)")
}
