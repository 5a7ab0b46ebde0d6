package view_test

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// duel is a run in which two proposers of Multi-Paxos keep overtaking each other.
const duel = `engine multipaxos
nodes 5
seed 3
off multipaxos.stable-leader
at 100ms timeout n1
at 101ms timeout n4
`

// Successive ballots of a run have different hues, however far apart their numbers are. They keep
// their hues while the run continues, after forks, and when looking back.
func TestBallotsOfADuelHaveDifferentHues(t *testing.T) {
	r := viewtest.Open(t, duel).Until(2 * consensus.Second)
	var order []consensus.Term
	slots := map[consensus.Term]int{}
	note := func(run *view.Run) {
		for i := range run.Len() {
			if e := run.Event(i); e.Kind == trace.Term && e.Term > 0 && slots[e.Term] == 0 {
				slots[e.Term] = run.HueIndex(e.Term)
				order = append(order, e.Term)
			}
		}
	}
	note(r.Run)
	if len(order) < 3*view.HueCount {
		t.Fatalf("only %d ballots in the duel", len(order))
	}
	collide := 0
	for i, ballot := range order {
		if s := slots[ballot]; s < 1 || s > view.HueCount {
			t.Fatalf("ballot %d has the hue %d", ballot, s)
		}
		for back := 1; back < view.HueCount && back <= i; back++ {
			if slots[order[i-back]] == slots[ballot] {
				t.Errorf("the ballots %s and %s, %d apart, have the same hue", r.Run.TermText(order[i-back]), r.Run.TermText(ballot), back)
			}
			if new(view.Run).HueIndex(order[i-back]) == new(view.Run).HueIndex(ballot) {
				collide++
			}
		}
	}
	if collide == 0 {
		t.Error("the numbers of the ballots alone would do: the test proves nothing")
	}

	// Nothing changes while the run continues. After a fork, new ballots take the hues from there
	// on.
	r.Until(3 * consensus.Second)
	for ballot, slot := range slots {
		if got := r.Run.HueIndex(ballot); got != slot {
			t.Errorf("%s had the hue %d and now has %d", r.Run.TermText(ballot), slot, got)
		}
	}
	half := r.Run.Len() / 2
	kept := map[consensus.Term]bool{}
	for i := range half {
		if e := r.Run.Event(i); e.Kind == trace.Send {
			kept[e.Term] = true
		}
	}
	e := trace.Event{T: r.Run.Event(half).T, Kind: trace.Send, ID: 1 << 20, Node: 2, Peer: 1, Sub: 16, Term: 9999}
	if err := r.Run.AddEvents(uint32(half), []trace.Event{e}, 0, nil); err != nil {
		t.Fatal(err)
	}
	for ballot := range kept {
		if got := r.Run.HueIndex(ballot); got != slots[ballot] && slots[ballot] != 0 {
			t.Errorf("after a fork behind it, %s has the hue %d instead of %d", r.Run.TermText(ballot), got, slots[ballot])
		}
	}
	if got, want := r.Run.HueIndex(9999), len(kept)%view.HueCount+1; got != want {
		t.Errorf("the first ballot after the fork has the hue %d, want %d", got, want)
	}
}

func TestValuesHaveTheHueOfTheirNameOrOneOfTheirOwn(t *testing.T) {
	r := viewtest.Open(t, `engine synod
nodes 3
clients 4
at 1ms request c1: propose 1 teal
at 2ms request c2: propose 1 cat
at 3ms request c3: propose 1 red
at 4ms request c4: propose 1 dog
`).Until(consensus.Second)
	taken := map[int]bool{0: true, view.NamedHue("blue"): true}
	for i, name := range []string{"teal", "cat", "red", "dog"} {
		hue := r.Run.EntryHue(trace.Cell{Client: consensus.Client(i + 1), Seq: 1, Term: 17})
		if named := view.NamedHue(name); taken[hue] || named != 0 && hue != named {
			t.Errorf("%s has hue %d", name, hue)
		}
		taken[hue] = true
	}
	if hue := r.Run.HueIndex(17); hue != 0 {
		t.Errorf("a ballot has hue %d, although color stands for the value", hue)
	}
}

// Terms of Raft keep the hue of their number.
func TestTermsKeepTheHueOfTheirNumber(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nat 1s timeout n1\nat 1500ms timeout n2\n").Until(2 * consensus.Second)
	for term := consensus.Term(0); term < 30; term++ {
		if r.Run.HueIndex(term) != new(view.Run).HueIndex(term) {
			t.Errorf("term %d: hue %d", term, r.Run.HueIndex(term))
		}
	}
}

// Every text of the page shows a ballot as round and proposer.
func TestNoTextShowsABallotAsANumber(t *testing.T) {
	for _, engine := range []string{"synod", "multipaxos"} {
		r := viewtest.Open(t, "engine "+engine+"\nnodes 5\nclients 4\nseed 2\npace 20/s\nloss 5%\nat 900ms crash n1\nat 1200ms restart n1\nat 1400ms timeout n2\n").Until(2 * consensus.Second)
		end := r.End()
		st := r.Run.State(end.Events)
		raw := map[string]bool{} // the plain numbers of ballots, which no text should show
		for i := range r.Run.Len() {
			if e := r.Run.Event(i); e.Term >= 128 && e.Term < 2000 {
				raw[strconv.Itoa(int(e.Term))] = true
			}
		}
		if len(raw) < 3 {
			t.Fatalf("%s: only %d ballots", engine, len(raw))
		}
		check := func(where, text string) {
			t.Helper()
			for _, word := range strings.FieldsFunc(text, func(r rune) bool { return !(r >= '0' && r <= '9' || r == '.') }) {
				if strings.Contains(text, "ballot "+word) && raw[strings.Trim(word, ".")] {
					t.Errorf("%s, %s: %q shows a ballot as the number %s", engine, where, text, word)
				}
			}
		}
		ballots := 0
		for i := range r.Run.Len() {
			text := narrate.Sentence(r.Run, i)
			check("feed", text)
			check("line", tracetest.Print(r.Run.Event(i), r.Run.Protocol, nil))
			if strings.Contains(text, "ballot 1.N") {
				ballots++
			}
		}
		if ballots < 20 {
			t.Errorf("%s: only %d sentences name a ballot", engine, ballots)
		}
		check("headline", narrate.Headline(r.Run, end))
		for i := range st.Nodes {
			for _, p := range []view.Pick{{Node: st.Nodes[i].ID}, {Node: st.Nodes[i].ID, Entry: 1}} {
				v := inspect.Pick(r.Run, end, p, nil)
				check("inspector", v.Description)
				for _, g := range v.Groups {
					for _, row := range g.Rows {
						check("inspector", row.Name+" "+row.Value)
						if row.Name == "ballot" && !strings.Contains(row.Value, ".N") {
							t.Errorf("%s: the inspector shows the ballot %q", engine, row.Value)
						}
					}
				}
			}
		}
	}
}

func TestTermsCycle(t *testing.T) {
	slot := new(view.Run).HueIndex
	if slot(0) != 0 || slot(1) != 1 || slot(view.HueCount) != view.HueCount || slot(view.HueCount+1) != 1 {
		t.Error("the cycle does not begin again after its last hue")
	}
}

func TestASentenceNamesRoundAndHeight(t *testing.T) {
	r := viewtest.Open(t, "engine tendermint\nnodes 4\nat 1ms request c1: set x 1\n").Until(consensus.Second)
	for code, want := range map[string]string{"en": "in round 0 of height 1.", "zh": "在轮次 0（高度 1）提议"} {
		r.Run.SetLanguage(texts.For(code))
		var said strings.Builder
		for i := range r.Run.Len() {
			said.WriteString(narrate.Sentence(r.Run, i))
		}
		if !strings.Contains(said.String(), want) {
			t.Errorf("no sentence says %q", want)
		}
	}
}
