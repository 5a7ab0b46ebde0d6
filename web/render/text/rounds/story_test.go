package rounds_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/rounds"
	"parley/web/texts"
)

// The stale reads of a leader that is cut off are summarized, until the verdict puts bands between them.
func TestALateVerdictChangesTheVersion(t *testing.T) {
	script := "option local-reads on\nat 10ms timeout n1\nat 100ms partition n1\nat 1s request c1 via n2: set x 1\n"
	for i := range 8 {
		script += fmt.Sprintf("at %dms request c1 via n1: get %c\n", 2000+50*i, "yyyyyxyy"[i])
	}
	world := viewtest.Open(t, script).Until(3 * consensus.Second)
	run := world.Run

	var s rounds.Story
	byVersion := map[int][]rounds.Line{}
	visitAll := func() (lines []rounds.Line) {
		for moment := range run.Len() + 1 {
			lines = linesAt(&s, run, moment)
			if earlier, ok := byVersion[s.Version()]; ok && !slices.Equal(earlier, lines) {
				t.Fatalf("version %d has stood for other lines than those at %d", s.Version(), moment)
			}
			byVersion[s.Version()] = lines
		}
		return lines
	}

	before := visitAll()
	run.CheckResponses(world.World.MachineType())
	if slices.Equal(visitAll(), before) {
		t.Error("the verdict has regrouped nothing")
	}
}

// Clients give up between the phases of a ballot that fails, so the last of them shares a line with its phase 2.
func TestAReadThatWasGivenUpIsNoProposedValue(t *testing.T) {
	script := "engine synod\nnodes 3\nclients 5\nfor 300ms\nlatency 10ms jitter 0ms\n" +
		"at 1ms crash n3\nat 10ms request c1 via n1: propose 1 red\nat 11ms patience 2ms\n"
	for client := 2; client <= 5; client++ {
		script += fmt.Sprintf("at 36ms request c%d via n3: get x\n", client)
	}
	run, _ := viewtest.Play(t, script+"at 45ms crash n2\nat 45ms crash n1")

	lines := linesAt(new(rounds.Story), run, run.Len())
	if got := lines[len(lines)-1].Sentence; got.Head != "accept 1.N1 · red" || !strings.Contains(got.Tail, "given up") {
		t.Errorf("the last line is %q", got)
	}
}

func TestABriefLineKeepsTheBallotThatHasLost(t *testing.T) {
	run := play(t, "synod-duelling")
	for code, want := range map[string]string{"en": "accept 21.N5 · red: chosen later. N5 yields to 22.N1", "zh": "21.N5"} {
		run.SetLanguage(texts.For(code))
		lines := linesAt(new(rounds.Story), run, run.CountEventsUntil(400*consensus.Millisecond))
		if got := lines[len(lines)-3].Brief.String(); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestABriefLineKeepsTheBallotThatComesTooLate(t *testing.T) {
	run := play(t, "synod-lie-forget")
	const want = "accept 2.N2 · c=1 in slot 2: already chosen"
	if !slices.ContainsFunc(linesAt(new(rounds.Story), run, run.Len()), func(l rounds.Line) bool { return l.Brief.String() == want }) {
		t.Errorf("no line is %q", want)
	}
}

// A still that begins after a line's last event leaves that line out.
func TestALaterBallotsSuccessIsNoEventOfALine(t *testing.T) {
	run := play(t, "synod-duelling")
	lines := linesAt(new(rounds.Story), run, run.Len())
	lost := slices.IndexFunc(lines, func(l rounds.Line) bool { return strings.Contains(l.Sentence.Tail, "only later") })
	won := slices.IndexFunc(lines, func(l rounds.Line) bool { return l.Kind == rounds.Replication && l.IsSolid })
	if lines[lost].Last >= lines[won].First {
		t.Errorf("%+v lasts into %+v", lines[lost], lines[won])
	}
}

func TestAPhase1FailsWithTheContinuationOfItsPhase2(t *testing.T) {
	run, _ := viewtest.Play(t, "engine synod\nnodes 5\nfor 450ms\nlatency 10ms jitter 0ms\nat 10ms request c1 via n1: propose 1 red\n"+
		"at 10ms drop next accept n1 > n2\nat 45ms partition n1 n2\nat 400ms crash n1")
	if lines := linesAt(new(rounds.Story), run, run.Len()); len(lines) != 3 || !lines[0].IsFailure {
		t.Errorf("the lines are %+v", lines)
	}
}
