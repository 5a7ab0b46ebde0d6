package classroom

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/sorting"
	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
)

// In a room that asks questions, members without a node act as clients and write values of their own.

// memberNameRunesMax limits the length of a member's name inside a command.
const memberNameRunesMax = 8

// shownOperationsMax bounds how old a write may be that a member still sees, in operations of all clients.
const shownOperationsMax = 500

// actsAsClient reports whether this tab's member sends requests in place of running a node. Nobody does during a lesson,
// because that would change its run.
func (c *Classroom) actsAsClient() bool {
	r, s := c.Room(), c.ws.Side()
	if !s.HasRun() || len(s.State().Clients) == 0 {
		return false
	}
	isMemberWithoutNode := r.MyNumber != 0 && r.MyNode() == consensus.None
	return isMemberWithoutNode && !c.IsLessonRunning()
}

// MemberProposal returns the value that this tab's member proposes in a single decision, or "" if they have none.
func (c *Classroom) MemberProposal() string {
	if !c.actsAsClient() || !c.ws.Requests.IsSingleDecision() {
		return ""
	}
	return view.ExampleValue(c.ws.Traits().MemberIndex + 1)
}

// MemberWrites returns the recent writes of this tab's member in order, and the command of their next write. That is
// "" if they cannot write.
// Members share clients, so each command contains its writer's name.
func (c *Classroom) MemberWrites() (writes []inspect.Bar, nextCommand string) {
	r, s := c.Room(), c.ws.Side()
	if !c.actsAsClient() || c.ws.Requests.IsSingleDecision() {
		return nil, ""
	}
	name := uniqueMemberName(r)
	nextCommand = s.Run.Machine.MemberWrite(1, name)
	var invokeEvents []int
	for event, command := range inspect.InvokedCommands(&s.Run, s.Cursor) {
		if command == nextCommand {
			invokeEvents = append(invokeEvents, event)
			nextCommand = s.Run.Machine.MemberWrite(len(invokeEvents)+1, name)
		}
	}
	for _, lane := range inspect.History(&s.Run, s.Cursor, shownOperationsMax).Lanes {
		for _, op := range lane.Bars {
			if slices.Contains(invokeEvents, op.InvokeEvent) {
				writes = append(writes, op)
			}
		}
	}
	sorting.Func(writes, func(a, b inspect.Bar) int { return a.InvokeEvent - b.InvokeEvent })
	return writes, nextCommand
}

// uniqueMemberName turns the member's name into one word that no other member of the room has.
func uniqueMemberName(r *live.Room) string {
	shorten := func(name string) string {
		var runes []rune
		for _, c := range strings.ToLower(name) {
			if (unicode.IsLetter(c) || unicode.IsDigit(c)) && len(runes) < memberNameRunesMax {
				runes = append(runes, c)
			}
		}
		return string(runes)
	}
	shortName := shorten(r.NameOf(r.MyNumber))
	isTaken := slices.ContainsFunc(r.Status.Members, func(other frame.Member) bool {
		return other.Number != r.MyNumber && shorten(other.Name) == shortName
	})
	if shortName == "" || isTaken {
		return shortName + "_" + strconv.Itoa(int(r.MyNumber)) // no short name has an underscore
	}
	return shortName
}

// DoMemberAction does the action of this member's role. The teacher continues the lesson, a member with a node
// crashes or restarts it, and other members propose or write a value.
func (c *Classroom) DoMemberAction() {
	r := c.Room()
	switch {
	case r.Role() == live.RoleTeacher:
		c.StartNextRun()
	case r.MyNode() != consensus.None:
		c.ws.Actions.CrashOrRestart(r.MyNode())
	case c.MemberProposal() != "":
		c.ws.Requests.Propose(c.ws.Requests.SuggestedProposer(), c.MemberProposal())
	default:
		if _, next := c.MemberWrites(); next != "" {
			c.ws.Actions.Act(scenario.Action{Kind: scenario.Request, Node: c.ws.Requests.NextClient(), Text: next})
		}
	}
}

// ShowWall opens the wall in another tab. The wall is the view for the projector: it shows what the whole class needs,
// as large as possible.
func (c *Classroom) ShowWall() {
	c.Dialog.Open = false
	c.openInNewTab(c.roomAddress(c.Room().ID) + wallSuffix)
}

// LeaveWall turns the wall into an ordinary tab of the room. Its address changes too, so that a reload keeps it that way.
func (c *Classroom) LeaveWall() {
	r := c.Room()
	r.Purpose, c.opensAsWall, c.SeesCluster = live.ForVisitor, false, false
	c.Platform.ShowAddress(c.roomAddress(r.ID))
}

// SetQuestionMode sets how the room asks questions. value is a frame.QuestionMode as a decimal number.
func (c *Classroom) SetQuestionMode(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		r := c.Room()
		r.SetQuestionMode(frame.QuestionMode(n))
		if r.Status.Rights < frame.MayRequest && n > 0 && r.IsOwner() { // members without a node take part as clients
			r.SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayRequest)})
		}
	}
}
