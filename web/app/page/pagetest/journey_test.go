package pagetest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/export/snippet"
	"parley/web/render/presenter"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
)

// A journey is one visitor's way through the page. Each step presses buttons, and waits for what the visitor should see
// at the moment that is shown. No step presses Play.
type journey struct {
	*Visitor // the tab in which the visitor acts
	browser  *Browser
	mode     string
}

// mode is a way to use the page.
type mode struct {
	enter   func(*journey)    // leads there from the playground
	next    string            // the mode to which the journey switches midway
	leave   func(*journey)    // leads back to the playground; nil if the mode is part of it
	refuses map[string]string // by step: a part of the reason that the page gives, or notOffered
}

// notOffered stands for the reason if a mode has no control for a step.
const notOffered = ""

var modes = map[string]mode{
	"one tab":    {enter: func(*journey) {}, next: "first tab"},
	"first tab":  {enter: (*journey).openNode, leave: (*journey).leaveRoom, next: "compare", refuses: refusedInTabs},
	"node's tab": {enter: (*journey).goToNode, leave: (*journey).leaveRoom, next: "link", refuses: refusedInTabs},
	"class guest": {
		enter: (*journey).joinClass, leave: (*journey).leaveRoom, next: "one tab",
		refuses: map[string]string{"deliver by hand": notOffered, "undo": notOffered, "compare": notOffered, "act in the past": "copy"},
	},
	"figure": {
		enter: (*journey).embed, leave: (*journey).openInParley, next: "one tab",
		refuses: map[string]string{"compare": notOffered, "share": notOffered, "reload": notOffered},
	},
	"compare": {enter: (*journey).toggleCompare, leave: (*journey).toggleCompare, next: "node's tab"},
	"link":    {enter: (*journey).followLink, next: "first tab"},
	"lesson":  {enter: (*journey).exploreLesson, next: "link"},
}

var refusedInTabs = map[string]string{"compare": "all nodes in one tab"}

// step is something that a visitor does. If the mode refuses it, the journey calls only try, which reports whether there
// is a control for it.
type step struct {
	name string
	do   func(*journey)
	try  func(*journey) bool
}

var mainSteps = []step{
	{name: "request", do: (*journey).request},
	{name: "crash and restart", do: (*journey).crashAndRestart},
	{name: "split and heal", do: (*journey).splitAndHeal},
}

var allSteps = append(slices.Clone(mainSteps),
	step{name: "deliver by hand", do: (*journey).deliverByHand, try: pressIfOffered("manual")},
	step{name: "undo", do: (*journey).undo, try: pressIfOffered("undo")},
	step{name: "act in the past", do: (*journey).actInThePast, try: func(j *journey) bool {
		j.rewindAndSplit()
		j.Playback.GoLive()
		return true
	}},
	step{name: "share", do: (*journey).share, try: func(j *journey) bool { return j.Traits().HasShareButton }},
	step{name: "reload", do: (*journey).reload, try: func(j *journey) bool { return j.history != nil }},
	step{name: "compare", try: pressIfOffered("compare"), do: func(j *journey) {
		j.toggleCompare()
		j.toggleCompare()
	}},
)

func pressIfOffered(button string) func(*journey) bool {
	return func(j *journey) bool {
		isOffered := j.HasButton(button)
		if isOffered {
			j.Press(button)
		}
		return isOffered
	}
}

func TestSampledJourney(t *testing.T) {
	// Each journey goes on to a second mode, so the sample visits four.
	firstModes := tier.Sample([]string{"lesson", "one tab"}, slices.Sorted(maps.Keys(modes)))
	for _, algorithm := range tier.Sample([]string{"raft"}, presenter.MainAlgorithms("synod")) {
		for _, name := range firstModes {
			t.Run(algorithm+"/"+name, func(t *testing.T) { travel(t, algorithm, name, allSteps) })
		}
	}
}

func TestSampledMainButtonsOfEveryAlgorithm(t *testing.T) {
	protocols := catalog.Known().Protocols
	for _, p := range tier.Sample(protocols[:4], protocols) {
		t.Run(p.Name, func(t *testing.T) { travel(t, p.Name, "one tab", mainSteps) })
	}
}

// chosenValues returns each value that a node has committed, in any slot, or that a client was told.
func chosenValues(s *player.Side) []string {
	var values []string
	for _, n := range s.State().Nodes {
		for i := range n.Commit {
			values = append(values, wording.EntryLabel(&s.Run, n.At(i+1)))
		}
	}
	for _, op := range operations(s) {
		values = append(values, strings.TrimPrefix(op.Outcome, "chosen: "))
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// awaitDecision waits until a number of proposals are answered and all nodes know the outcome, which it returns.
func (j *journey) awaitDecision(proposals int) string {
	j.T.Helper()
	j.await("a decision", func(s *player.Side) bool {
		ops := operations(s)
		return len(ops) == proposals && !slices.ContainsFunc(ops, isOpen) &&
			!slices.ContainsFunc(s.State().Nodes, func(n trace.Node) bool { return n.Commit == 0 })
	})
	values := chosenValues(j.Side())
	if len(values) != 1 {
		j.T.Fatalf("the chosen values are %q, want exactly one", values)
	}
	return values[0]
}

// startNewDecision presses the main button after a decision.
func (j *journey) startNewDecision() {
	j.T.Helper()
	Expect(j.T, "the main button", j.Screen().Acts.RequestLabel, "New decision")
	j.press("request")
	j.await("an empty run", func(s *player.Side) bool { return s.Node(1).Up && len(chosenValues(s)) == 0 })
	Expect(j.T, "the main button", j.Screen().Acts.RequestLabel, "Propose a value…")
	Expect(j.T, "the page asks for a value", j.Screen().Popover.Kind == "propose", !j.Traits().LeadsClass)
}

func TestJourneyThroughASingleDecision(t *testing.T) {
	t.Run("one tab", func(t *testing.T) {
		j := beginJourney(t, "synod")
		j.awaitDecision(2)
		for range 2 {
			j.startNewDecision()
			j.press("duel")
			j.browser.Wait(300 * ms) // until Bob has asked; an earlier action would replace his request
			Expect(t, "a node proposes at once", j.Side().State().NodesWhere(func(n *trace.Node) bool { return n.Role != 0 }).Len() > 0, true)
			j.Acted(func() { j.Actions.CrashOrRestart(3) })
			j.await("the answers", func(s *player.Side) bool {
				return len(operations(s)) == 2 && !slices.ContainsFunc(operations(s), isOpen)
			})
			chosen := chosenValues(j.Side())[0]
			j.press("restart-all")
			j.browser.Wait(second)
			Contains(t, "the hint", j.Screen().Acts.Caption, "N3 doesn’t know")
			j.SetViewpoint(3)
			Contains(t, "the node's headline", j.Screen().Top.Headline, "Propose any value")
			j.SetViewpoint(consensus.None)
			j.request()
			Expect(t, "the value that comes back", j.awaitDecision(3), chosen)
		}
	})
	t.Run("tabs", func(t *testing.T) {
		j := beginJourney(t, "synod")
		j.awaitDecision(2)
		j.press("duel")
		j.await("a second proposer", func(s *player.Side) bool { return s.Leader() == 2 })
		j.openNode()
		j.Acted(j.Classroom.Dialog.OpenNodeTab)
		j.browser.Wait(second)
		for i, label := range []string{"Propose red", "Propose blue"} {
			Expect(t, "the main button of a tab", j.browser.Tabs[i+1].Screen().Acts.NodeButtons[0].Label, label)
		}
		j.awaitDecision(2)
		for range 2 {
			j.startNewDecision()
			j.race(j.browser.Tabs[1], j.browser.Tabs[2])
		}
	})
	for _, first := range []string{"synod", "raft"} {
		t.Run("class that begins with "+first, func(t *testing.T) {
			j := beginJourney(t, first)
			j.inviteClass()
			withNode, withoutNode := j.admit("Ben", true /* wantsNode */), j.admit("Cleo", false /* wantsNode */)
			j.Acted(func() { j.NewRuns.ChooseAlgorithm("synod") })
			j.Acted(func() { j.Classroom.Room().SetPlaying(true) })
			j.browser.Wait(second)
			for range 2 {
				Expect(t, "a student can fire the learn timer", withNode.HasButton("own-timeout"), false)
				j.race(withNode, withoutNode)
				Expect(t, "a student's main button", highlighted(withNode), "request")
				j.startNewDecision()
			}
			j.press("duel")
			j.awaitDecision(2)
			j.press("duel") // starts over by itself
			j.await("a new duel", func(s *player.Side) bool { return slices.ContainsFunc(operations(s), isOpen) })
			j.awaitDecision(2)
			j.browser.Wait(30 * second)
			Expect(t, "the run rests after the decision", j.Playback.End() < 10*second, true)
			Expect(t, "a guest can start over", withoutNode.Screen().Acts.RequestLabel == "New decision", false)
		})
	}
}

// race lets two tabs press their main buttons before either hears of the other.
func (j *journey) race(tabs ...*Visitor) {
	j.T.Helper()
	for _, tab := range tabs {
		button := "own-request"
		if tab.Viewpoint() == consensus.None {
			button = "card-on"
		}
		tab.buttons()[button](nil)
	}
	j.await("two open proposals", func(s *player.Side) bool {
		ops := operations(s)
		return len(ops) == 2 && !slices.ContainsFunc(ops, isAnswered) && ops[0].Command != ops[1].Command
	})
	if j.Traits().LeadsClass {
		Contains(j.T, "the teacher's bar", j.Screen().Bar.LatestAction, " proposed ")
	}
	j.await("two proposers", func(s *player.Side) bool {
		return s.State().NodesWhere(func(n *trace.Node) bool { return n.Role != 0 }).Len() == 2
	})
	chosen := j.awaitDecision(2)
	for _, tab := range tabs {
		j.await("the value in every tab", func(*player.Side) bool {
			headline := tab.Screen().Top.Headline
			return strings.Contains(headline, chosen) && strings.Contains(headline, "is chosen")
		})
	}
}

// With a node down, the other buttons must still lead to an answer.
func TestMainButtonsAfterACrash(t *testing.T) {
	for _, algorithm := range []string{"raft", "multipaxos"} {
		t.Run("split/"+algorithm, func(t *testing.T) {
			j := beginJourney(t, algorithm)
			for range 6 { // the crashed node is at various distances from its successor
				j.await("a leader", hasLeader)
				j.press("crash-leader")
				j.await("another leader", func(s *player.Side) bool {
					Expect(t, "a crash is taken for a cut link", strings.Contains(j.Cure().Text, "cannot hear"), false)
					return downNode(s) != consensus.None && hasLeader(s)
				})
				cutOff := j.Side().Leader()
				j.split()
				Expect(t, "the walls", wallCount(j.Side().State()), 1)
				j.await("a leader of the majority", func(s *player.Side) bool { return hasLeader(s) && s.Leader() != cutOff })
				j.heal()
				j.press("restart-all")
			}
		})
	}
	for _, algorithm := range []string{"quorum", "caspaxos", "tendermint"} {
		t.Run("send/"+algorithm, func(t *testing.T) {
			j := beginJourney(t, algorithm)
			for id := range consensus.NodeID(3) {
				j.Acted(func() { j.Actions.CrashOrRestart(id + 1) })
				j.awaitCaption("Send a request to see", true)
				for range 2 {
					j.request()
					j.awaitCaption("Send a request to see", false)
					Contains(t, "the answer", j.lastOperation().Outcome, "ok")
					Expect(t, "the request names a node", strings.Contains(lastRequest(j.Side().Script), " via "), j.Side().IsLeaderless())
				}
				j.press("restart-all")
				j.browser.Wait(30 * second)
			}
		})
	}
	t.Run("unavailable", func(t *testing.T) {
		j := beginJourney(t, "quorum")
		j.Acted(func() { j.Actions.CrashOrRestart(1) })
		j.Acted(func() { j.Actions.CrashOrRestart(2) })
		for presses := 1; j.lastOperation().State != inspect.OpRefused; presses++ {
			if presses > 12 {
				t.Fatalf("no write is refused:\n%s", j.Side().Script)
			}
			before := j.Side().RequestCount()
			j.send()
			Contains(t, "the request", lastRequest(j.Side().Script), "via n3")
			j.await("an outcome", func(s *player.Side) bool { return s.RequestCount() > before && s.IsClientIdle(0) })
		}
	})
}

func (j *journey) awaitCaption(part string, isShown bool) {
	j.T.Helper()
	j.await("the right hint", func(*player.Side) bool { return strings.Contains(j.Screen().Acts.Caption, part) == isShown })
}

func TestASystemOpensAsFromTheMenu(t *testing.T) {
	// open follows a link of the Systems page, in a tab that has kept another run.
	open := func(system string) *journey {
		j := &journey{browser: NewBrowser(ComparedAt(t, "machine bank\nnodes 7\n", "engine multipaxos\nmachine bank\nnodes 7\n", second))}
		j.Visitor = j.browser.Tabs[0]
		j.Acted(func() { j.RunCommand("open/" + system) })
		j.awaitIntroduction()
		return j
	}
	describe := func(j *journey) string {
		script := scenario.Edit(j.Side().Script, func(s *scenario.Script) { s.Setup.Seed = 1 })
		return fmt.Sprintln(script, j.Screen().Acts.Title, j.Stage(j.Side()), j.Course.IsOffered(), j.Origin().Label, len(j.Player.Sides))
	}
	for _, p := range catalog.Known().Protocols {
		if p.Name != "raft" { // the page begins with it
			Expect(t, p.Name, describe(open(p.Name)), describe(beginJourney(t, p.Name)))
		}
	}
	for system, want := range map[string][2]string{
		"raft/etcd": {"etcd", "option pre-vote"}, "quorum": {"Cassandra", "option hinted-handoff"},
		"quorum/cassandra": {"Cassandra", "option tombstones"}, "zab": {"ZooKeeper", "engine zab"},
	} {
		j := open(system)
		Expect(t, "the title of "+system, j.Screen().Acts.Title, want[0])
		Contains(t, "the script of "+system, j.Side().Script, want[1])
	}
}

func TestATabEndsThePauseOfShare(t *testing.T) {
	j := beginJourney(t, "raft")
	j.openNode()
	for range 2 {
		tab := j.browser.Tabs[len(j.browser.Tabs)-1]
		node := tab.Viewpoint()
		for _, act := range []func(){func() { j.browser.Close(tab) }, func() { j.Classroom.OpenNode(node) }} {
			j.press("share")
			j.CloseDialogs()
			j.browser.Wait(second)
			paused := j.Player.T()
			j.browser.Wait(second)
			Expect(t, "the moment after Share", j.Player.T(), paused)
			j.Acted(act)
			j.await("a run that goes on", func(*player.Side) bool { return j.Player.T() > paused+10*ms })
		}
	}
}

// travel takes each step twice in a mode, and twice more in the next one.
func travel(t *testing.T, algorithm, first string, steps []step) {
	j := beginJourney(t, algorithm)
	for _, j.mode = range []string{first, modes[first].next} {
		m := modes[j.mode]
		m.enter(j)
		for _, s := range slices.Concat(steps, steps) {
			t.Logf("%s: %s at %s", j.mode, s.name, j.Moment())
			j.Player.ClearNotices()
			reason, isRefused := m.refuses[s.name]
			if isRefused {
				j.expectRefusal(s, reason)
			} else {
				s.do(j)
			}
		}
		j.request()
		j.expectNothingPending()
		if m.leave != nil {
			m.leave(j)
		}
	}
}

// beginJourney opens the page, chooses an algorithm, and watches its introduction.
func beginJourney(t *testing.T, algorithm string) *journey {
	j := &journey{browser: NewBrowser(NewVisitor(t, Storage{}))}
	j.Visitor = j.browser.Tabs[0]
	j.Acted(func() { j.NewRuns.ChooseAlgorithm(algorithm) })
	j.awaitIntroduction()
	return j
}

// await waits until a condition holds on every side, for at most two minutes at the default speed.
func (j *journey) await(what string, holds func(*player.Side) bool) {
	j.T.Helper()
	for range 1200 {
		if j.IsSettled() && !slices.ContainsFunc(j.Player.Sides, func(s *player.Side) bool { return !holds(s) }) {
			return
		}
		j.browser.Wait(100 * ms)
	}
	j.T.Fatalf("no sign of %s at %s\nheadline: %s\nnotices: %s\n%s", what, j.Moment(), j.Screen().Top.Headline, j.Notices(), j.Version().Scripts)
}

// press presses a button. In a node's tab, it prefers the node's own, and otherwise looks at the cluster for a moment.
func (j *journey) press(button string) {
	j.T.Helper()
	switch node := j.Viewpoint(); {
	case node == consensus.None:
		j.Press(button)
	case j.HasButton("own-" + button):
		j.Press("own-" + button)
	default:
		j.Press("own-cluster")
		j.Press(button)
		j.SetViewpoint(node)
	}
	if i := slices.IndexFunc(j.Player.List, func(n player.Notice) bool { return n.Kind == player.NoticeError }); i >= 0 {
		j.T.Fatalf("%q was refused: %s", button, j.Player.List[i].Text)
	}
}

func (j *journey) expectRefusal(s step, reason string) {
	before := j.Version().Scripts
	Expect(j.T, s.name+" is offered", s.try(j), reason != notOffered)
	Expect(j.T, "the run after "+s.name+" was refused", j.Version().Scripts, before)
	if !strings.Contains(j.Notices(), reason) {
		j.T.Errorf("%s was refused with %q, want a reason with %q", s.name, j.Notices(), reason)
	}
	j.Player.ClearNotices()
}

func (j *journey) expectNothingPending() {
	j.browser.Wait(second)
	for i, tab := range j.browser.Tabs {
		isBusy := slices.ContainsFunc(tab.Player.Sides, func(s *player.Side) bool { return s.IsBusy() })
		if isBusy || !tab.IsSettled() || tab.Requests.WaitingCount() > 0 {
			j.T.Errorf("tab %d waits for an answer (%t), or has %d requests queued", i+1, isBusy, tab.Requests.WaitingCount())
		}
	}
}

// The ways into and out of the modes.

func (j *journey) openNode() {
	j.Press("room")
	j.Acted(j.Classroom.Dialog.Submit)
	tab := j.browser.Tabs[len(j.browser.Tabs)-1]
	j.await("a node in a tab", func(*player.Side) bool { return tab != j.Visitor && tab.Viewpoint() != consensus.None })
}

func (j *journey) goToNode() {
	j.openNode()
	j.Visitor = j.browser.Tabs[len(j.browser.Tabs)-1]
}

func (j *journey) inviteClass() {
	j.Press("room")
	j.Classroom.Dialog.IsInviting = true
	j.Classroom.Dialog.Name.Edit("Anna")
	j.Acted(j.Classroom.Dialog.Submit)
}

// admit returns the page of a new guest in the visitor's class.
func (j *journey) admit(name string, wantsNode bool) *Visitor {
	guest := j.browser.Visit(j.T, j.history.Address())
	guest.Classroom.Dialog.Name.Edit(name)
	guest.Acted(func() { guest.Classroom.Dialog.JoinRoom(wantsNode) })
	return guest
}

// joinClass lets the visitor invite a class that may do anything, and continues as one of its guests.
func (j *journey) joinClass() {
	owner := j.Classroom
	j.inviteClass()
	owner.Room().SetQuestionMode(frame.AsksNever)
	owner.SetRights(strconv.Itoa(int(frame.MayAct)))
	j.Visitor = j.admit("Ben", false /* wantsNode */)
	owner.Room().SetPlaying(true)
	j.await("the start", func(s *player.Side) bool { return s.Node(1).Up })
}

func (j *journey) leaveRoom() {
	requests := j.Side().RequestCount()
	j.Acted(j.Classroom.LeaveRoom)
	j.closeOtherTabs()
	j.await("the same run in this tab", func(s *player.Side) bool { return j.Traits().CanSimulate && s.RequestCount() == requests })
}

func (j *journey) closeOtherTabs() {
	for _, tab := range slices.Clone(j.browser.Tabs) {
		if tab != j.Visitor {
			j.browser.Close(tab)
		}
	}
}

func (j *journey) toggleCompare() {
	wasComparing := j.Player.IsComparing()
	j.press("compare")
	j.await("the other number of runs", func(*player.Side) bool { return j.Player.IsComparing() != wasComparing })
}

// followLink shares the run, and continues as somebody who opens the link.
func (j *journey) followLink() {
	requests := j.Side().RequestCount()
	j.press("share")
	j.Visitor = j.browser.Visit(j.T, j.history.Address())
	j.closeOtherTabs()
	j.await("the shared run", func(s *player.Side) bool { return s.RequestCount() == requests })
	shared := j.Player.T()
	for range 2 {
		Expect(j.T, "the main button", j.Screen().Transport.PlayLabel, "Replay")
		j.Press("play")
		j.await("a rewind", func(*player.Side) bool { return j.Player.T() < shared })
		j.Playback.JumpTo(shared - 20*ms)
		j.await("the end of the replay", func(*player.Side) bool { return !j.Player.IsPlaying() })
		Expect(j.T, "where the replay rests", j.Player.T(), shared)
	}
}

// embed continues as the reader of a figure of the run, shortly before its author's stop.
func (j *journey) embed() {
	j.press("share")
	until := strconv.Itoa(int(j.Player.T()/ms)) + "ms"
	figure := FrameOf(j.T, j.Share.Link.Code, snippet.Look{Mode: "play", Until: until})
	figure.Do("play", "")
	figure.PlayTo()
	Expect(j.T, "where the figure has stopped", figure.Player.T(), figure.Player.Stops.FigureEnd)
	figure.Playback.JumpTo(figure.Player.T() - ms) // the stop lies ahead of the first action
	j.Visitor, j.browser.Tabs = figure.Visitor, []*Visitor{figure.Visitor}
}

// openInParley opens the reader's run in the playground.
func (j *journey) openInParley() {
	var address string
	j.Acted(func() { j.Share.RequestLink(j.Playback.End(), func(l frame.Link) { address = l.Code }, nil) })
	j.browser.Tabs = nil
	j.Visitor = j.browser.Visit(j.T, address)
	j.Playback.JumpTo(j.Playback.End())
}

func (j *journey) exploreLesson() {
	j.Visitor = j.browser.Visit(j.T, "learn/"+presenter.IntroductionOf(j.Side().Algorithm()).Lesson+"/2")
	j.closeOtherTabs()
	j.await("the lesson's step", func(*player.Side) bool { return !j.Course.Lesson().IsMoving() })
	j.press("explore")
}

// The steps.

// operations returns what the Clients panel lists.
func operations(s *player.Side) []inspect.Operation {
	return inspect.Operations(&s.Run, s.Cursor, 1000)
}

func isAnswered(op inspect.Operation) bool { return op.State == inspect.OpDone }

func isOpen(op inspect.Operation) bool { return !isAnswered(op) }

func (j *journey) awaitIntroduction() {
	j.await("the introduction's answers", func(s *player.Side) bool {
		ops := operations(s)
		return len(ops) > 0 && !slices.ContainsFunc(ops, isOpen)
	})
}

// send presses the main button. The condition that it returns holds once that very request has its answer, even among
// those of the built-in load.
func (j *journey) send() (hasAnswer func(*player.Side) bool) {
	before := map[int]int{}
	for _, s := range j.Player.Sides {
		before[s.Number] = s.Cursor.Events
	}
	if j.Viewpoint() == consensus.None && j.Screen().Acts.RequestLabel == "New decision" {
		// That would end the run, faults and all. The visitor asks a node instead.
		j.Acted(func() { j.Requests.Begin(j.Requests.SuggestedProposer()) })
	} else {
		j.press("request")
	}
	if j.Popover.Kind == workspace.PopoverProposal {
		j.Acted(j.Requests.Submit)
	}
	return func(s *player.Side) bool {
		return j.Requests.WaitingCount() == 0 && slices.ContainsFunc(operations(s), func(op inspect.Operation) bool {
			isOwn := !j.Traits().CanEdit || strings.HasSuffix(lastRequest(s.Script), op.Command) // a class keeps no script
			return op.InvokeEvent >= before[s.Number] && isOwn && isAnswered(op)
		})
	}
}

func lastRequest(script string) string {
	line, _, _ := strings.Cut(script[strings.LastIndex(script, " request ")+1:], "\n")
	return line
}

func (j *journey) request() {
	j.T.Helper()
	j.await("the client's answer", j.send())
}

// requestAfterFault is like request. But some clients give up when their node fails, and then the visitor tries again.
func (j *journey) requestAfterFault() {
	j.T.Helper()
	for range 2 {
		earlier := len(operations(j.Side()))
		hasAnswer, gaveUp := j.send(), false
		j.await("the client's answer", func(s *player.Side) bool {
			ops := operations(j.Side())
			gaveUp = len(ops) > earlier && (ops[earlier].State == inspect.OpUnknown || ops[earlier].State == inspect.OpRefused)
			return gaveUp || hasAnswer(s)
		})
		if !gaveUp {
			return
		}
	}
	j.request()
}

func downNode(s *player.Side) consensus.NodeID {
	for _, n := range s.State().Nodes {
		if !n.Up {
			return n.ID
		}
	}
	return consensus.None
}

func hasLeader(s *player.Side) bool { return !s.ElectsLeader() || s.Leader() != consensus.None }

// crashAndRestart crashes the leader, or else the last node. The others must serve a client, and it must catch up.
func (j *journey) crashAndRestart() {
	j.await("a leader", hasLeader)
	if j.Side().ElectsLeader() {
		j.press("crash-leader")
	} else {
		j.Acted(func() { j.Actions.CrashOrRestart(consensus.NodeID(len(j.Side().State().Nodes))) })
	}
	crashed, committed := map[int]consensus.NodeID{}, map[int]consensus.Index{}
	j.await("the crash", func(s *player.Side) bool {
		crashed[s.Number] = downNode(s)
		return crashed[s.Number] != consensus.None
	})
	j.requestAfterFault()
	j.await("another leader", func(s *player.Side) bool {
		committed[s.Number] = s.Node(s.ShownNode()).Commit
		return hasLeader(s) && s.Leader() != crashed[s.Number]
	})
	j.press("restart-all")
	if j.Requests.IsSingleDecision() { // there are no heartbeats, so the node learns the value by proposing
		j.Acted(func() { j.Requests.SendWrite(crashed[0]) })
	}
	j.await("a log that has caught up", func(s *player.Side) bool {
		n := s.Node(crashed[s.Number])
		return n.Up && (n.Commit >= committed[s.Number] || !s.Run.Protocol.HasDuty(n.ID, spec.Stores))
	})
}

func (j *journey) isSplit(*player.Side) bool { return j.Actions.CanHeal() }

func (j *journey) heal() {
	j.press("heal")
	j.await("a whole network", func(s *player.Side) bool { return !j.isSplit(s) })
	j.requestAfterFault()
}

func (j *journey) splitAndHeal() {
	j.press("minority")
	j.await("a partition", j.isSplit)
	j.browser.Wait(second)
	j.heal()
}

func (j *journey) deliverByHand() {
	j.await("a leader", hasLeader)
	j.press("manual")
	j.await("manual delivery", func(s *player.Side) bool { return s.State().Manual })
	node := j.Viewpoint()
	hasAnswer := j.send()
	j.SetViewpoint(consensus.None) // a node delivers only its own messages
	j.await("the client's answer", func(s *player.Side) bool {
		if !hasAnswer(s) {
			j.SideIndex(s.Number, func() { j.Acted(j.Delivery.DeliverAll) })
			j.browser.Wait(second)
		}
		return hasAnswer(s)
	})
	j.press("manual")
	j.SetViewpoint(node)
	j.await("automatic delivery", func(s *player.Side) bool { return !s.State().Manual })
}

// undo takes a node offline, which cuts many links, and undoes that with one click. In tabs, another tab does so.
func (j *journey) undo() {
	before, actor := j.Version().Scripts, j.Visitor
	j.Acted(func() { j.Actions.ToggleOffline(2) })
	j.await("an offline node", func(*player.Side) bool { return j.Actions.IsOffline(2) })
	for _, tab := range j.browser.Tabs {
		if tab != actor {
			j.Visitor = tab
		}
	}
	j.press("undo")
	j.Visitor = actor
	j.await("the run as it was", func(s *player.Side) bool { return j.Version().Scripts == before && !j.isSplit(s) })
	j.request()
}

// rewindAndSplit splits the network a moment ago.
func (j *journey) rewindAndSplit() {
	j.Playback.JumpTo(j.Player.T() - 5*ms)
	j.press("minority")
}

func (j *journey) actInThePast() {
	end := j.Player.T()
	j.rewindAndSplit()
	j.await("a partition in the past", func(s *player.Side) bool { return j.isSplit(s) && j.Playback.End() < end })
	j.heal()
}

// share opens the dialog while a client is busy. The next request must end the pause, even if it has to wait.
func (j *journey) share() {
	j.send()
	j.await("a busy client", func(*player.Side) bool { return slices.ContainsFunc(operations(j.Side()), isOpen) })
	j.press("share")
	j.await("a link", func(*player.Side) bool { return j.Share.Link.Code != "" })
	j.CloseDialogs()
	j.request()
}

func (j *journey) reload() {
	sides, requests := len(j.Player.Sides), j.Side().RequestCount()
	j.Visitor = j.browser.Reload(j.Visitor)
	j.await("the same run", func(s *player.Side) bool {
		return len(j.Player.Sides) == sides && j.Side().RequestCount() >= requests && downNode(s) == consensus.None
	})
	j.request()
}
