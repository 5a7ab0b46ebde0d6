package classroom_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/render/model/playback"
)

// decision is a browser in which Paxos has chosen its first value, and plays on.
type decision struct {
	*pagetest.Browser
	t *testing.T
}

// newDecision opens a tab for each of the nodes.
func newDecision(t *testing.T, nodes ...consensus.NodeID) decision {
	t.Helper()
	d := decision{pagetest.NewBrowser(pagetest.PausedAt(t, playback.FirstDecision().String(), 200*consensus.Millisecond)), t}
	first := d.Tabs[0]
	first.Player.Play()
	for _, id := range nodes {
		first.Acted(func() { first.Classroom.OpenNode(id) })
	}
	return d
}

// viewOf returns the tab of a node. If it has none, the first tab switches to its viewpoint.
func (d decision) viewOf(id consensus.NodeID) *pagetest.Visitor {
	for _, p := range d.Tabs {
		if p.Viewpoint() == id {
			return p
		}
	}
	d.Tabs[0].SetViewpoint(id)
	return d.Tabs[0]
}

func (d decision) press(id consensus.NodeID, label string) {
	d.t.Helper()
	p := d.viewOf(id)
	buttons := p.Screen().Acts.NodeButtons
	i := slices.IndexFunc(buttons, func(b widget.Button) bool { return b.Label == label && !b.Disabled })
	if i < 0 {
		d.t.Fatalf("%v has no button %q, only %q", id, label, pagetest.Enabled(buttons))
	}
	p.Acted(buttons[i].Do)
}

// awaitChoice waits until all clients have their answers, and N1 and N2 say that a value is chosen.
func (d decision) awaitChoice(value string) {
	d.t.Helper()
	knows := func(id consensus.NodeID) bool {
		p := d.viewOf(id)
		return strings.Contains(p.Screen().Top.Headline, value+" is chosen") &&
			!slices.ContainsFunc(p.Side().State().Clients, func(c trace.ClientState) bool { return c.HasRequest })
	}
	for range 60 {
		d.Wait(consensus.Second)
		if knows(1) && knows(2) {
			return
		}
	}
	d.t.Fatalf("%s is not chosen at %s: %s", value, d.Tabs[0].Moment(), d.viewOf(1).Screen().Top.Headline)
}

// expectActions compares each tab's recording with a list of actions, whose times count from the first.
func (d decision) expectActions(want ...string) {
	d.t.Helper()
	for _, p := range d.Tabs {
		var got []string
		actions := scenario.ActionsOf(p.Side().Script)
		for _, a := range actions {
			a.At -= actions[0].At
			got = append(got, a.String())
		}
		pagetest.Expect(d.t, "the actions", strings.Join(got, "; "), strings.Join(want, "; "))
	}
}

func TestPaxosRecordsTheSameActionsWithAndWithoutTabs(t *testing.T) {
	const (
		startOver = "New decision"
		red       = "at 0s request c1 via n1: propose 1 red"
		blue      = "at 15ms request c2 via n2: propose 1 blue"
	)
	for name, nodes := range map[string][]consensus.NodeID{"one tab": nil, "three tabs": {1, 2}} {
		t.Run(name, func(t *testing.T) {
			d := newDecision(t, nodes...)
			first := d.Tabs[0]
			for _, winners := range [][3]string{{"red", "red", "red"}, {"blue", "red", "blue"}} { // each duel changes the seed
				first.Acted(first.Requests.StartDuel) // starts over by itself
				d.awaitChoice(winners[0])
				d.expectActions(red, blue)

				d.press(1, startOver)
				d.Wait(consensus.Second)
				first.Acted(first.Requests.StartDuel)
				d.awaitChoice(winners[1])
				d.expectActions(red, blue)

				d.press(2, startOver)
				first.Acted(first.Playback.Toggle)
				d.press(1, "Propose red")
				d.Wait(consensus.Second)
				d.press(2, "Propose blue")
				first.Acted(first.Playback.Toggle)
				d.awaitChoice(winners[2])
				d.expectActions(red, "at 0s request c2 via n2: propose 1 blue")

				d.press(2, startOver)
				d.press(1, "Other value…")
				p := d.viewOf(1)
				p.Requests.Field().Edit("tea")
				p.Acted(p.Requests.Submit)
				d.awaitChoice("tea")
				d.expectActions("at 0s request c1 via n1: propose 1 tea")
			}
			d.Wait(60 * consensus.Second)
			if first.Player.T() > 5*consensus.Second {
				t.Errorf("the run has hurried on to %s", first.Moment())
			}
		})
	}
}

func TestAnActionAfterUndoResumesTabsUnlessTheyWerePaused(t *testing.T) {
	d := newDecision(t, 1, 2)
	first := d.Tabs[0]
	d.press(1, "New decision")
	d.press(2, "Propose blue")
	d.awaitChoice("blue")
	d.press(2, "Propose blue")
	d.press(2, "Undo")
	d.press(2, "Undo")
	d.Wait(consensus.Second)
	pagetest.Expect(t, "the state", d.viewOf(1).Screen().Bar.StatusText, "Paused in all tabs.")
	d.press(1, "Propose red")
	d.awaitChoice("red")

	d.press(1, "Undo")
	d.Wait(consensus.Second)
	first.Acted(first.Playback.Toggle)
	first.Acted(first.Playback.Toggle)
	d.press(1, "Propose red")
	d.Wait(consensus.Second)
	pagetest.Expect(t, "the state", d.viewOf(1).Screen().Bar.StatusText, "Paused. A request is on its way to N1.")
}

func TestAnActionInThePastOfTabsIsNotDelayed(t *testing.T) {
	d := newDecision(t, 1)
	first := d.Tabs[0]
	first.Playback.JumpTo(100 * consensus.Millisecond)
	first.Acted(func() { first.Actions.CrashOrRestart(2) })
	pagetest.Contains(t, "the recording", first.Side().Script, "at 100ms crash n2")
}

func TestATabSuggestsAValueThatNobodyHasProposed(t *testing.T) {
	d := newDecision(t, 1, 2)
	d.press(2, "New decision")
	d.press(2, "Propose blue")
	d.awaitChoice("blue")
	d.press(1, "Other value…")
	pagetest.Expect(t, "the suggestion", d.viewOf(1).Requests.Field().Text, "green")
}

func TestTabsRestAfterADecisionAtAHighSpeed(t *testing.T) {
	const thirdOfRealTime playback.Speed = 10
	d := newDecision(t, 1, 2)
	first := d.Tabs[0]
	first.Acted(func() { first.Playback.SetSpeed(thirdOfRealTime) })
	d.Wait(10 * consensus.Second)
	if now := first.Player.T(); now < 2*consensus.Second || now > 5*consensus.Second {
		t.Errorf("the run is at %s, want about a third of 10 s", first.Moment())
	}
}
