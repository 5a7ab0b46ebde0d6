package pagetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/player"
	"parley/web/render/presenter"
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
		Contains(t, "the hint", j.Screen().Acts.Caption, "send a request")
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
		j.appendDuplicate()
	}
}

// appendDuplicate follows the hint after a split in GFS.
func (j *journey) appendDuplicate() {
	Contains(j.T, "the hint", j.Screen().Acts.Caption, "If it fails, heal")
	hasAnswer := j.send()
	j.awaitHeadline("failed")
	j.press("heal")
	j.await("the retry's answer", hasAnswer)
	s := j.Side()
	primary := s.Node(s.Leader())
	for _, i := range []consensus.Index{primary.LastIndex() - 1, primary.LastIndex()} {
		record := primary.At(i)
		Expect(j.T, "the record", s.Run.Command(record.Client, record.Seq), j.lastOperation().Command)
	}
}

// fenceWriter sends a request at once, and then follows the hint after a split in HDFS.
func (j *journey) fenceWriter() {
	hasAnswer := j.send()
	j.await("an answer or an exit", func(s *player.Side) bool { return hasAnswer(s) || downNode(s) != consensus.None })
	if downNode(j.Side()) == consensus.None {
		Contains(j.T, "the hint", j.Screen().Acts.Caption, "Once two NameNodes are active")
		j.awaitHeadline("Two NameNodes are active")
		j.send()
	}
	j.awaitHeadline("was fenced")
}

// idleRun returns the script of a new run without requests, as the Systems page links to it.
func idleRun(algorithm string) string {
	intro, script := presenter.IntroductionOf(algorithm), scenario.Script{Setup: scenario.Defaults()}
	script.Setup.Engine, script.Setup.Machine, script.Setup.Clients = algorithm, intro.Machine, 2
	intro.Apply(&script.Setup)
	return script.String()
}

func TestSplitAndSendAtAnyMoment(t *testing.T) {
	for algorithm, finish := range map[string]func(*journey){"hdfs": (*journey).fenceWriter, "gfs": (*journey).appendDuplicate} {
		for _, at := range []consensus.Time{ms, 25 * ms, 60 * ms, 900 * ms} {
			for _, delay := range []consensus.Duration{0, 20 * ms, 480 * ms, 540 * ms, second} {
				t.Run(fmt.Sprint(algorithm, "/", at, "/", delay), func(t *testing.T) {
					browser := NewBrowser(PausedAt(t, idleRun(algorithm), at))
					j := &journey{Visitor: browser.Tabs[0], browser: browser}
					j.Press("play")
					j.await("an enabled Split", func(*player.Side) bool { return j.HasButton("minority") })
					j.split()
					due := j.Player.T() + delay
					j.await("the moment to send", func(*player.Side) bool { return j.Player.T() >= due })
					finish(j)
				})
			}
		}
	}
}

func TestOtherFaultsGetNoHintAboutTheCut(t *testing.T) {
	for _, algorithm := range []string{"hdfs", "gfs"} {
		for _, fault := range []string{"at 1ms partition n2\n", "at 100ms partition n4\n", "at 100ms cut n2 > n3\n"} {
			p := PausedAt(t, idleRun(algorithm)+fault, 200*ms)
			p.HasActed = true
			Expect(t, "the network is broken after "+fault, p.Actions.CanHeal(), true)
			Expect(t, algorithm+"'s hint after "+fault, p.Screen().Acts.Caption, "")
		}
	}
}

func TestEachRaceWritesNewValues(t *testing.T) {
	j := beginJourney(t, "quorum")
	var commands []string
	for range 3 {
		before := j.Side().RequestCount()
		j.press("duel")
		j.await("both answers", func(s *player.Side) bool { return s.RequestCount() == before+2 && j.Requests.CanDuel() })
		for _, op := range operations(j.Side())[before:] {
			Contains(t, "the command", op.Command, "set a ")
			Expect(t, op.Command+" is repeated", slices.Contains(commands, op.Command), false)
			commands = append(commands, op.Command)
		}
	}
}

func TestDifferencesNameTheirPreset(t *testing.T) {
	for script, preset := range map[string]string{
		"engine quorum\n": "cassandra", "engine raft\n": "etcd", "engine raft\npreset hashicorp\n": "etcd",
	} {
		groups := panels.NewParameters(PausedAt(t, script, 0).Workspace).Groups
		g := groups[slices.IndexFunc(groups, func(g panels.ParameterGroup) bool { return g.Differences != nil })]
		button := g.Presets[slices.IndexFunc(g.Presets, func(b widget.Button) bool { return b.Name == preset })]
		Expect(t, preset+" is pressed", button.Pressed, false)
		Contains(t, "the introduction", g.Description, "“"+button.Label+"”")
	}
}

func TestANewRunHasARoundJitter(t *testing.T) {
	for algorithm, want := range map[string]string{"hdfs": "1.3ms", "gfs": "1.6ms", "redis": "2ms"} {
		jitter := PausedAt(t, idleRun(algorithm), 0).Side().Parameter(scenario.Jitter)
		Expect(t, algorithm+"'s jitter", scenario.FormatParameter(scenario.Jitter, jitter), want)
	}
}

func TestALessonEndsWithItsSimplification(t *testing.T) {
	for address, isShown := range map[string]bool{"learn/gfs/1": false, "learn/gfs/99": true, "learn/majority/99": false} {
		p := NewBrowser(NewVisitor(t, Storage{})).Visit(t, address)
		Expect(t, "the note at "+address, p.Screen().Card.Simplification != nil, isShown)
	}
}

// The first request after a failover must succeed. A visitor who sees it fail concludes that the failover has failed.
func TestSampledARequestSucceedsAfterAFailover(t *testing.T) {
	for _, algorithm := range Open(t, nil).Player.Algorithms() {
		for visit := range tier.Sample(1, 5) {
			t.Run(fmt.Sprint(algorithm, visit), func(t *testing.T) {
				b := NewBrowser(Open(t, nil))
				j := &journey{Visitor: b.Tabs[0], browser: b}
				j.Tick(consensus.Duration(visit) * ms) // the page draws its seeds from the times between frames
				j.Acted(func() { j.NewRuns.ChooseAlgorithm(algorithm) })
				j.awaitIntroduction()
				j.Player.SetSpeed(12)
				wait := func() {
					s, end := j.Side(), j.Player.T()+3*consensus.Second
					j.Until("a quiet cluster", func() bool {
						return j.Player.T() >= end || !j.Player.IsPlaying() || s.Head.State == frame.Idle && s.Cursor.Events == s.Run.Len()
					})
				}
				wait()

				j.Acted(j.Actions.CrashLeader)
				if downNode(j.Side()) == consensus.None && !j.Side().ElectsLeader() { // there is no such button
					j.Acted(func() { j.Actions.CrashOrRestart(1) })
				}
				wait()
				Expect(t, "a node is down", downNode(j.Side()) != consensus.None, true)
				for range 2 {
					earlier := len(operations(j.Side()))
					j.Acted(func() { j.Requests.SendWrite(consensus.None) })
					wait()
					Expect(t, "the requests", len(operations(j.Side())), earlier+1)
					Expect(t, "the outcome", j.lastOperation().State, inspect.OpDone)
				}
			})
		}
	}
}

func TestParleysDefaultsUndoAPresetWithRealTimes(t *testing.T) {
	j := beginJourney(t, "hdfs")
	button := func(name string) widget.Button {
		groups := panels.NewParameters(j.Workspace).Groups
		g := groups[slices.IndexFunc(groups, func(g panels.ParameterGroup) bool { return g.Presets != nil })]
		return g.Presets[slices.IndexFunc(g.Presets, func(b widget.Button) bool { return b.Name == name })]
	}
	pressed := func() string { return fmt.Sprint(button("hadoop").Pressed, button("defaults").Pressed) }

	j.Acted(button("hadoop").Do)
	Expect(t, "the buttons with real times", pressed(), "true false")
	j.Acted(button("defaults").Do)
	Expect(t, "the buttons afterwards", pressed(), "false true")
}
