package page

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/view"
)

// In a room that asks questions, members without a node act as clients and write values of their own.

// memberNameRunesMax limits the length of a member's name inside a command.
const memberNameRunesMax = 8

// searchedOperationsMax is how many of the last operations are searched for the member's writes.
const searchedOperationsMax = 500

// MemberWrites returns the writes of this tab's member in their order, and the next command, or "" if they cannot write.
// Members share clients, so each command contains its writer's name. Nobody writes during a lesson, because that would
// change its run.
func (p *Page) MemberWrites() (writes []view.Bar, nextCommand string) {
	r, s := p.Room(), p.Side()
	if !s.HasRun() || r.NextClient() == consensus.None || p.IsLessonRunning() {
		return nil, ""
	}
	var operations []view.Bar
	for _, lane := range s.Run.ClientHistory(s.Cursor, searchedOperationsMax).Lanes {
		operations = append(operations, lane.Bars...)
	}
	slices.SortFunc(operations, func(a, b view.Bar) int { return a.InvokeEvent - b.InvokeEvent })
	name := uniqueMemberName(r)
	nextCommand = s.Run.Machine.MemberWrite(1, name)
	for _, op := range operations {
		if op.Command == nextCommand {
			writes = append(writes, op)
			nextCommand = s.Run.Machine.MemberWrite(len(writes)+1, name)
		}
	}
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
	for _, member := range r.Status.Members {
		if shortName == "" || member.Number != r.MyNumber && shorten(member.Name) == shortName {
			return shortName + strconv.Itoa(int(r.MyNumber))
		}
	}
	return shortName
}

// doMemberAction does the action of this member's role. In a game, it advances the game. Otherwise the teacher continues
// the lesson, a member with a node crashes or restarts it, and other members write a value.
func (p *Page) doMemberAction() {
	r := p.Room()
	switch {
	case r.Status.Game != frame.NoGame:
		r.AdvanceGame()
	case r.Role() == live.RoleTeacher:
		p.startNextRun()
	case r.MyNode() != consensus.None:
		p.CrashOrRestart(r.MyNode())
	default:
		if _, next := p.MemberWrites(); next != "" {
			p.Act(scenario.Action{Kind: scenario.Request, Node: r.NextClient(), Text: next})
		}
	}
}

// ShowWall opens the wall in another tab. The wall is the view for the projector: it shows what the whole class needs,
// as large as possible.
func (p *Page) ShowWall() {
	p.RoomDialog.Open = false
	p.openInNewTab(roomAddress(p.Room().ID) + wallSuffix)
}

// SetAsking sets how the room asks questions. value is a frame.QuestionMode as a decimal number.
func (p *Page) SetAsking(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		r := p.Room()
		r.SetQuestionMode(frame.QuestionMode(n))
		if r.Status.Rights < frame.MayRequest && n > 0 && r.IsOwner() { // members without a node take part as clients
			r.SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayRequest)})
		}
	}
}
