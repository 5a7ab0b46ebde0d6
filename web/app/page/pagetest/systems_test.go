package pagetest

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/components/panels"
	"parley/web/app/player"
	"parley/web/render/text/inspect"
)

func (j *journey) awaitHeadline(part string) {
	j.T.Helper()
	j.await("the headline "+part, func(*player.Side) bool { return strings.Contains(j.Screen().Top.Headline, part) })
}

func (j *journey) lastOperation() inspect.Operation {
	ops := operations(j.Side())
	return ops[len(ops)-1]
}

// read presses Read, and returns the answer.
func (j *journey) read() string {
	j.T.Helper()
	before := j.Side().RequestCount()
	j.press("read")
	j.await("the read's answer", func(s *player.Side) bool { return s.RequestCount() > before && isAnswered(j.lastOperation()) })
	return j.lastOperation().Outcome
}

func (j *journey) split() {
	j.T.Helper()
	j.press("minority")
	j.await("a split", j.isSplit)
}

func TestMainButtonsReachAStaleRead(t *testing.T) {
	for _, preset := range []string{"", "cassandra"} {
		for level, isStale := range map[string]bool{"ONE": true, "QUORUM": false} {
			t.Run(preset+"/"+level, func(t *testing.T) {
				j := beginJourney(t, "quorum")
				for _, g := range panels.NewParameters(j.Workspace).Groups {
					for _, b := range g.Presets {
						if b.Name == preset {
							j.Acted(b.Do)
						}
					}
				}
				j.Acted(func() { j.Actions.SetOption(j.Side().Run.OptionIndex("read-level"), level) })
				for range 2 {
					old := j.read()
					j.split()
					j.request()
					Expect(t, "the read returns the old value "+old, j.read() == old, isStale)
					j.heal()
					j.browser.Wait(10 * second)
				}
			})
		}
	}
}

func TestReadAsksForTheLastKeyWhereItIsMissing(t *testing.T) {
	const script = "engine quorum\nnodes 3\nat 1ms partition n2\nat 10ms request c1 via n1: set color red\n"
	for faults, want := range map[string]string{"": "“get color” to N2", "at 200ms crash n2\n": "“get color” to N3"} {
		Contains(t, "the tooltip", PausedAt(t, script+faults, second).Screen().Acts.ReadHint, want)
	}
	Expect(t, "CASPaxos has the button", PausedAt(t, "engine caspaxos\n", second).HasButton("read"), false)
}

func TestMainButtonsReachFencing(t *testing.T) {
	j := beginJourney(t, "hdfs")
	j.split()
	j.press("undo")
	j.await("all links after one Undo", func(s *player.Side) bool { return !j.isSplit(s) })
	for range 2 {
		old := j.Side().Leader()
		j.split()
		j.awaitHeadline("Two NameNodes are active")
		Contains(t, "the hint", j.Screen().Acts.Caption, "Send a request")
		before := j.Side().RequestCount()
		j.Acted(func() { j.Requests.SendWrite(j.Side().Leader()) }) // left to itself, the client would now stay there
		j.await("an answer", func(s *player.Side) bool { return s.RequestCount() > before && isAnswered(j.lastOperation()) })
		hasAnswer := j.send()
		j.awaitHeadline(old.String() + " was fenced")
		j.await("the successor's answer", hasAnswer)
		Contains(t, "the answer", j.lastOperation().Outcome, "ok")
		j.press("restart-all")
		j.await("the restart", func(s *player.Side) bool { return downNode(s) == consensus.None })
		j.heal()
	}
}

func TestMainButtonsReachADuplicate(t *testing.T) {
	j := beginJourney(t, "gfs")
	for range 2 {
		j.split()
		j.browser.Wait(60 * second) // by now, the master would have dropped a replica behind a partition
		hasAnswer := j.send()
		j.awaitHeadline("failed")
		j.press("heal")
		j.await("the retry's answer", hasAnswer)
		s := j.Side()
		primary := s.Node(s.Leader())
		for _, i := range []consensus.Index{primary.LastIndex() - 1, primary.LastIndex()} {
			record := primary.At(i)
			Expect(t, "the record", s.Run.Command(record.Client, record.Seq), j.lastOperation().Command)
		}
	}
}

func TestALessonEndsWithItsSimplification(t *testing.T) {
	for address, isShown := range map[string]bool{"learn/gfs/1": false, "learn/gfs/99": true, "learn/majority/99": false} {
		p := NewBrowser(NewVisitor(t, Storage{})).Visit(t, address)
		Expect(t, "the note at "+address, p.Screen().Card.Simplification != nil, isShown)
	}
}
