package narrate_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

// Headlines use the words of the algorithm.
func TestHeadlinesAreInTheWordsOfTheAlgorithm(t *testing.T) {
	const separateAcceptors = "engine synod\nnodes 6\noption acceptors 14\nlatency 10ms\njitter 0\n"
	for _, c := range []struct {
		script string
		at     consensus.Time
		want   string
	}{
		{"engine multipaxos\nnodes 5\nseed 1\n", 0, "No leader yet: the first node to time out asks for promises."},
		{"engine multipaxos\nnodes 5\nseed 1\nat 10ms timeout n3\n", 11 * ms, "No leader: N3 asks for promises for ballot 1.N3, in all slots."},
		{"engine multipaxos\nnodes 5\nseed 1\nat 10ms timeout n3\n", 100 * ms, "N3 leads with ballot 1.N3."},
		{"engine multipaxos\nnodes 5\nseed 1\nat 10ms timeout n3\nat 10ms timeout n4\n", 11 * ms, "No leader: N3 and N4 ask for promises; the highest ballot is 1.N4."},
		{"engine multipaxos\nnodes 5\nseed 1\noption phase1-quorum 4\noption phase2-quorum 2\nat 10ms timeout n3\nat 50ms crash n1\nat 50ms crash n2\nat 50ms crash n4\n", 100 * ms,
			"N3 leads with ballot 1.N3: 3 of 5 nodes are down, but 2 are enough."},
		{"engine multipaxos\nnodes 5\nseed 1\noption phase1-quorum 4\noption phase2-quorum 2\nat 10ms timeout n3\nat 50ms crash n3\nat 50ms crash n2\n", 100 * ms,
			"2 of 5 nodes are down: no value can be chosen until one restarts."},
		{"engine multipaxos\nnodes 5\nseed 1\noption phase1-quorum 4\noption phase2-quorum 2\nat 10ms timeout n3\nat 50ms partition n3\n", 100 * ms,
			"N3 still leads ballot 1.N3 but reaches fewer than 2 nodes."},
		{"engine multipaxos\nnodes 5\nseed 1\nat 10ms timeout n3\nat 50ms partition n3\nat 60ms timeout n4\n", 200 * ms,
			"Two leaders: N3 (ballot 1.N3) is cut off, N4 (ballot 2.N4) can decide."},
		{"engine synod\nnodes 5\nseed 1\n", 0, "Nothing has been proposed yet: any node can propose a client's request."},
		{"engine synod\nnodes 5\nclients 2\nseed 1\nlatency 10ms\njitter 0\nat 10ms request c1 via n2: set x 1\n", 25 * ms, "N2 asks for promises for ballot 1.N2."},
		{"engine synod\nnodes 5\nclients 2\nseed 1\nlatency 10ms\njitter 0\nat 10ms request c1 via n2: set x 1\nat 10ms request c2 via n4: set x 2\n", 25 * ms,
			"Dueling proposers: N2 and N4 propose at once; the highest ballot is 1.N4."},
		{"engine synod\nnodes 5\nclients 2\nseed 1\nlatency 10ms\njitter 0\nat 10ms request c1 via n2: set x 1\n", 45 * ms, "N2 has a quorum of promises and proposes with ballot 1.N2."},
		{"engine synod\nnodes 5\nclients 2\nseed 1\nlatency 10ms\njitter 0\nat 10ms request c1 via n2: set x 1\n", 300 * ms, "“set x 1” is chosen: 5 of 5 nodes accepted it in ballot 1.N2."},
		{separateAcceptors + "at 1ms crash n4\nat 10ms request c1 via n1: set x 1\n", 300 * ms, "“set x 1” is chosen: 2 of 3 acceptors accepted it in ballot 1.N1."},
		{separateAcceptors + "at 1ms partition n2 | n3 | n1 n4 n5 n6\n", 5 * ms, "Nothing can be decided: no node can reach 2 of 3 acceptors."},
		{"engine multipaxos\nnodes 5\nclients 2\nseed 26783\nat 230ms request c1: set x 1\nat 278.2ms crash n5\nat 762.7ms request c2: set c 2\n" +
			"at 812.8ms partition n2 | n1 n3 n4 n5\nat 1.0357s heal all\n", 1052 * ms,
			"N2 still leads ballot 2.N2, but too many nodes have moved on to higher ballots."},
	} {
		r := viewtest.Open(t, c.script).Until(c.at)
		if got := viewtest.Plain(narrate.Headline(r.Run, r.Run.CursorAt(c.at))); got != c.want {
			t.Errorf("%sat %v:\n got %q\nwant %q", c.script, c.at, got, c.want)
		}
	}
}

// When the log consists of slots, no text uses the words of a leader's log.
func TestSlotsAreToldAsSlots(t *testing.T) {
	for _, engine := range []string{"synod", "multipaxos"} {
		r := viewtest.Open(t, "engine "+engine+"\nnodes 3\nclients 2\nseed 1\npace 20/s\nat 500ms crash n1\nat 700ms restart n1\n").Until(1500 * ms)
		for i := range r.Run.Len() {
			text := narrate.Sentence(r.Run, i)
			for _, word := range []string{"vote", "commit", " log ", "appl", "leader"} {
				if strings.Contains(text, word) && (word != "leader" || engine == "synod") {
					t.Fatalf("%s: %q", engine, text)
				}
			}
		}
		if first := narrate.Sentence(r.Run, 0); strings.Contains(first, "leader") != (engine == "multipaxos") {
			t.Errorf("%s begins with %q", engine, first)
		}
		rows := map[string]string{}
		for _, g := range inspect.Pick(r.Run, r.End(), view.Pick{Node: 2}, nil).Groups {
			for _, row := range g.Rows {
				rows[row.Name] = row.Value
			}
		}
		for _, name := range []string{"promised", "accepted", "chosen up to", "executed up to"} {
			if rows[name] == "" {
				t.Errorf("%s: the inspector has no row %q: %v", engine, name, rows)
			}
		}
		if rows["vote"]+rows["term"] != "" || (rows["leader"] != "") != (engine == "multipaxos") {
			t.Errorf("%s: the inspector speaks of votes, or of leaders where there are none: %v", engine, rows)
		}
	}
	// The same value in two ballots counts as the same value.
	r := viewtest.Open(t, "engine multipaxos\nnodes 3\nclients 1\nseed 1\nlatency 10ms\njitter 0\nat 10ms timeout n1\nat 60ms request c1: set x 1\nat 75ms cut n1 > n3\nat 75ms cut n2 > n1\nat 120ms timeout n2\nat 122ms cut n1 > n2\n").Until(180 * ms)
	v := inspect.Pick(r.Run, r.End(), view.Pick{Node: 2, Entry: 1}, nil)
	text := ""
	for _, g := range v.Groups {
		for _, row := range g.Rows {
			text += row.Name + " " + row.Value + "\n"
		}
	}
	if !strings.Contains(text, "same on N1, N2") || !strings.Contains(text, "N1 C1's “set x 1”, ballot 1.N1") || !strings.Contains(text, "N2 C1's “set x 1”, ballot 2.N2") {
		t.Errorf("slot 1 was accepted in two ballots, and the inspector says\n%s", text)
	}
}
