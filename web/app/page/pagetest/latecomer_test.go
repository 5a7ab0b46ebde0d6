package pagetest

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/web/app/player"
	"parley/web/texts"
)

// More phones than there are nodes join a real room in the same instant, after one node has moved into a tab.
func TestLatecomersLeaveTheRunAlone(t *testing.T) {
	for _, algorithm := range catalog.Algorithms() {
		t.Run(algorithm.Protocol.Name, func(t *testing.T) {
			j := beginJourney(t, algorithm.Protocol.Name)
			j.openNode()
			j.browser.Wait(5 * second)
			run := &j.Side().Run
			leadership := fmt.Sprint(run.Leader(run.Head()))
			want := run.Cluster().Restartable(run.Head())
			want.Remove(j.browser.Tabs[1].Classroom.Room().MyNode())

			var phones []*Visitor
			for range run.Head().Nodes {
				phones = append(phones, j.browser.Visit(t, "r/"+j.Classroom.Room().ID))
			}
			for i, phone := range phones {
				phone.Classroom.Dialog.Name.Edit(fmt.Sprint("Phone ", i))
				phone.Classroom.Dialog.Submit()
			}
			j.browser.Wait(second)

			var got consensus.NodeSet
			for _, phone := range phones {
				node := phone.Classroom.Room().MyNode()
				got.Add(node)

				why := ""
				if node == consensus.None && want.Len() == len(phones)-1 {
					why = texts.Get("room.all-taken")
				} else if node == consensus.None {
					why = texts.Get("room.late")
				}
				notices := ""
				for _, notice := range phone.Screen().Notices {
					notices += notice.Text
				}
				Expect(t, "the notices", notices, why)
			}
			Expect(t, "the phones' nodes", got, want)

			j.browser.Wait(5 * second)
			Expect(t, "the term and the leader", fmt.Sprint(run.Leader(run.Head())), leadership)
		})
	}
}

func TestALatecomerWaitsForTheElection(t *testing.T) {
	j := beginJourney(t, "raft")
	j.openNode()
	j.browser.Close(j.browser.Tabs[1])
	j.await("the crash", func(s *player.Side) bool { return s.Leader() == consensus.None })

	phone := j.browser.Visit(t, "r/"+j.Classroom.Room().ID)
	phone.Classroom.Dialog.Name.Edit("Ben")
	phone.Acted(phone.Classroom.Dialog.Submit)
	Contains(t, "the notices", phone.Notices(), texts.Get("room.late"))

	room := phone.Classroom.Room()
	j.await("the phone's node", func(s *player.Side) bool { return room.MyNode() != consensus.None && s.Leader() != consensus.None })
	Expect(t, "it runs the leader", room.MyNode() == j.Side().Leader(), false)
	Expect(t, "the notices", len(phone.Screen().Notices), 0)

	// Whoever gives a node up does not get another.
	phone.Acted(func() { room.AssignNode(room.MyNode(), "") })
	j.browser.Wait(5 * second)
	Expect(t, "its node", room.MyNode(), consensus.None)
}
