package room

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

// playTime returns how long a room takes to reach a moment. One tab runs N3. The cluster's tab says nothing after Play, as
// if it were hidden.
func playTime(t *testing.T, script string, end consensus.Time, onePerson bool) RealTime {
	l, cluster := quiet(t, script)
	l.hibernates = true
	node := l.newTab("Node tab", "")
	if onePerson {
		node.token = l.owner
	}
	node.connect()
	l.pump()
	node.conduct(frame.Claim, 3, 0)
	l.pump()
	cluster.conduct(frame.Play, 0, 0)
	l.pump()
	cluster.mute = true
	start := l.now
	for node.head.Time < end && l.now < start+Hour {
		l.until(tickInterval)
	}
	return l.now - start
}

func TestOnePersonWaitsAboutAsLongAsInThePlayground(t *testing.T) {
	const end = 1500 * consensus.Millisecond
	for _, engine := range []string{"raft", "multipaxos"} {
		for name, actions := range map[string]string{
			"idle":                   "",
			"a late request":         "at 1400ms request c1 via n1: set x 1\n",
			"a client waits":         "at 300ms crash n2\nat 400ms request c1 via n2: set x 1\nat 1500ms restart n2\n",
			"the leader is cut off":  "at 300ms partition n1 | n2 n3 n4 n5\nat 1500ms heal all\n",
			"futile retransmissions": "at 100ms crash n5\nat 100ms request c1 via n1: set x 1\nat 1500ms restart n5\n",
		} {
			script := "engine " + engine + "\nat 0s timeout n1\n" + actions
			pacer := playback.Pacer{Runs: []*view.Run{viewtest.Open(t, script).Until(2 * end).Run}, Speed: playback.SpeedDefault, End: 2 * end}
			var want RealTime
			for at := consensus.Time(0); at < end; want += tickInterval {
				at = pacer.Advance(at, consensus.Duration(tickInterval))
			}
			alone, inClass := playTime(t, script, end, true), playTime(t, script, end, false)
			t.Logf("%s, %s: playground %d s, one person %d s, class %d s", engine, name, want/Second, alone/Second, inClass/Second)
			if alone < want*3/4 || alone > want*5/4 || inClass < Minute {
				t.Error("one person should wait as long as in the playground, and a class should see every heartbeat")
			}
		}
	}
}

// A skip was planned for a future that an action or a setting has changed.
func TestASkipCanBeInterrupted(t *testing.T) {
	for _, request := range []frame.Frame{frame.ActLine{Text: "request c1: set x 1"}, frame.Conduct{Verb: frame.SetSkipIdle}} {
		l, ada := quiet(t, "nodes 3\n")
		ada.conduct(frame.Play, 0, 0)
		l.until(Second / 2)
		before := ada.head.Pace
		ada.ask(request)
		l.until(tickInterval)
		if before <= PaceDefault || ada.head.Pace != PaceDefault {
			t.Errorf("%+v changes the pace from %d to %d", request, before, ada.head.Pace)
		}
	}
}

// A candidate's requests travel at the usual pace, even if no node is up to receive them.
func TestMessagesOfABeatAreNotSkipped(t *testing.T) {
	l, ada := quiet(t, "nodes 3\nat 0s crash n2\nat 0s crash n3\nat 0s timeout n1\n")
	ada.conduct(frame.Play, 0, 0)
	l.until(tickInterval)
	var arrival consensus.Time
	for i := range ada.log.Len() {
		if e := ada.log.At(i); e.Kind == trace.Send {
			arrival = max(arrival, e.Arrival())
		}
	}
	if arrival == 0 {
		t.Fatal("no request was sent")
	}
	for ; ada.head.Time < arrival; l.until(tickInterval) {
		if ada.head.Pace != PaceDefault {
			t.Fatalf("the pace is %d at %v, but a request is in flight until %v", ada.head.Pace, ada.head.Time, arrival)
		}
	}
}
