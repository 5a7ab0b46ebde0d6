package pagetest

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/player"
	"parley/web/render/model/view"
)

// highlighted returns the names of a node's main buttons.
func highlighted(p *Visitor) string {
	var names []string
	for _, b := range p.Screen().Acts.NodeButtons {
		if b.Class == "main" {
			names = append(names, b.Name)
		}
	}
	return strings.Join(names, " ")
}

// wallCount returns how many walls the ring needs around the first group of a partition.
func wallCount(st *trace.State) (count int) {
	for _, id := range st.Groups[0].Members() {
		if next := id%consensus.NodeID(len(st.Nodes)) + 1; !st.Groups[0].Has(next) {
			count++
		}
	}
	return count
}

func TestTheMainButtonOfANodesTab(t *testing.T) {
	t.Run("raft", func(t *testing.T) {
		j := beginJourney(t, "raft")
		j.goToNode()
		Contains(t, "the hint below the headline", fmt.Sprint(j.Screen().Top.TabHint), "Close the tab")
		Expect(t, "the first tab's hint", len(j.browser.Tabs[0].Screen().Top.TabHint), 0)
		for range 2 {
			Expect(t, "a leader's main button", highlighted(j.Visitor), "request")
			j.request()
		}
		j.Visitor = j.browser.Reload(j.Visitor)
		j.await("a follower's main button", func(*player.Side) bool { return highlighted(j.Visitor) == "timeout" })
	})
	t.Run("synod", func(t *testing.T) {
		j := beginJourney(t, "synod")
		j.awaitDecision(2)
		j.goToNode()
		for range 2 {
			j.press(highlighted(j.Visitor))
			j.await("an empty run", func(s *player.Side) bool { return s.Node(1).Up && len(chosenValues(s)) == 0 })
			j.press(highlighted(j.Visitor))
			j.awaitDecision(1)
		}
	})
}

func TestANewDecisionKeepsThePartition(t *testing.T) {
	for _, mode := range []string{"one tab", "first tab"} {
		t.Run(mode, func(t *testing.T) {
			j := beginJourney(t, "raft")
			modes[mode].enter(j)
			j.press("choose-synod")
			j.awaitDecision(2)
			j.split()
			groups := fmt.Sprint(j.Side().State().Groups)
			j.startNewDecision()
			for range 2 { // the second duel starts over by itself
				j.press("duel")
				j.await("an open decision", func(*player.Side) bool { return !j.Requests.IsDecided() })
				j.await("the majority's decision", func(s *player.Side) bool {
					return j.Requests.CanDuel() && s.State().NodesWhere(view.KnowsDecision).Len() == 2
				})
				Expect(t, "the partition", fmt.Sprint(j.Side().State().Groups), groups)
			}
		})
	}
}

func TestBranchesAreWhereTheNoticeSays(t *testing.T) {
	p := PausedAt(t, LedByN4, 100*ms)
	for i, at := range []consensus.Time{90 * ms, 80 * ms} {
		p.Playback.JumpTo(at)
		p.Press("crash-leader")
		Contains(t, "the notice", p.Notices(), "Tools → Branches")
		Expect(t, "Branches is beside Undo", p.HasButton("branches"), false)
		p.Press("tools")
		p.Click("Branches")
		Expect(t, "the listed branches", len(p.Screen().Popover.Buttons), i+2)
	}
}
