package flow_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/text/wording"
)

const oneBallot = "engine synod\nnodes 5\nlatency 10ms jitter 0ms\nat 10ms request c1 via n1: propose 1 tea\n"

func readLessonRun(t *testing.T, name string) string {
	return readScenario(t, "../lessons/"+name+"/run.txt")
}

func TestArrowsPointTowardTheirReceivers(t *testing.T) {
	for _, script := range []string{oneBallot, duel, failover, readLessonRun(t, "on-disk")} {
		s := sceneAt(t, script, 400*ms)
		for _, width := range []float64{358, 640, 956} {
			arrows, _ := flow.Geometry(width, 4000, &s)
			for _, a := range arrows {
				sent, _ := s.Run.MessageEvents(a.Message)
				e := s.Run.Event(sent)
				if leadsRight := a.Points[1].X > a.Points[0].X; leadsRight != (e.Peer > e.Node) {
					t.Errorf("at a width of %v, the arrow from %v to %v at %v points backward", width, e.Node, e.Peer, e.T)
				}
			}
		}
	}
}

func TestArrowsPassBehindNoLabel(t *testing.T) {
	for name, script := range map[string]string{
		"one ballot": oneBallot, "race": readScenario(t, "../lessons/no-leader/race.txt"), "split-vote": readLessonRun(t, "split-vote"),
	} {
		for _, c := range []struct {
			width float64
			at    consensus.Time
		}{{760, 400 * ms}, {956, 400 * ms}, {956, 21*ms + ms/2}, {956, 48 * ms}} { // early on, messages are in flight
			s := sceneAt(t, script, c.at)
			arrows, labels := flow.Geometry(c.width, 4000, &s)
			isHidden := func(p display.Point) bool {
				return slices.ContainsFunc(labels, func(b display.Box) bool { return b.Grown(-1).DistanceTo(p) == 0 })
			}
			for _, a := range arrows {
				if slices.ContainsFunc(a.Points, isHidden) {
					t.Errorf("%s %+v: %q from %v", name, c, wording.SentLabel(s.Run, a.Message).Text, a.Points[0])
				}
			}
		}
	}
}

func TestALateReportEndsBelowTheProposal(t *testing.T) {
	proposerWith := func(entry string) string {
		logs := "log n5 ballot 1.n1: 1.n1 propose 1 red\nlog n1 ballot 1.n1: " + entry
		return strings.Replace(oneBallot, "at 10ms", logs+"\nat 10ms", 1)
	}
	for _, c := range []struct {
		script, promise string
		at              consensus.Time
		isMarked        bool
	}{
		{readLessonRun(t, "paxos-one-value"), "promise 2.N5 · red", 70 * ms, true},
		{readScenario(t, "synod-lie-vote-twice.txt"), "promise 2.N1 · c=1", 3000 * ms, true},
		{proposerWith(""), "promise 2.N1 · red", 48 * ms, true},
		{proposerWith("1.n1 propose 1 red"), "promise 2.N1 · red", 48 * ms, false},
		{oneBallot, "promise 1.N1", 48 * ms, false},
	} {
		s := sceneAt(t, c.script, c.at)
		arrows, labels := flow.Geometry(956, 20_000, &s)
		endsApart := slices.ContainsFunc(arrows, func(a flow.Arrow) bool {
			isAtTip := func(b display.Box) bool { return b.DistanceTo(a.Points[len(a.Points)-1]) < 1 }
			return wording.SentLabel(s.Run, a.Message).Text == c.promise && !slices.ContainsFunc(labels, isAtTip)
		})
		got := textOf(draw(new(flow.Picture), 956, 20_000, s))
		if endsApart != c.isMarked || strings.Contains(got, "too late") != c.isMarked {
			t.Errorf("%q ends apart: %t, want %t, in %s", c.promise, endsApart, c.isMarked, got)
		}
	}
}
