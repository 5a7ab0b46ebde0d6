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

// ownWritesMax is how many of the last operations are searched for the member's writes.
const ownWritesMax = 500

// OwnWrites returns the writes of this tab's member in their order, and the next command, or "" if they cannot write.
// Members share clients, so each command contains its writer's name. Nobody writes during a lesson, because that would
// change its run.
func (p *Page) OwnWrites() (done []view.Bar, next string) {
	r, s := p.Room(), p.Side()
	if !s.HasRun() || r.Client() == consensus.None || p.LessonRuns() {
		return nil, ""
	}
	var all []view.Bar
	for _, lane := range s.Run.ClientHistory(s.Cursor, ownWritesMax).Lanes {
		all = append(all, lane.Bars...)
	}
	slices.SortFunc(all, func(a, b view.Bar) int { return a.Invoked - b.Invoked })
	name := memberWord(r)
	next = s.Run.Machine.OwnWrite(1, name)
	for _, op := range all {
		if op.Command == next {
			done = append(done, op)
			next = s.Run.Machine.OwnWrite(len(done)+1, name)
		}
	}
	return done, next
}

// memberWord turns the member's name into one word that no other member of the room has.
func memberWord(r *live.Room) string {
	word := func(name string) string {
		var runes []rune
		for _, c := range strings.ToLower(name) {
			if (unicode.IsLetter(c) || unicode.IsDigit(c)) && len(runes) < 8 {
				runes = append(runes, c)
			}
		}
		return string(runes)
	}
	own := word(r.NameOf(r.Me))
	for _, member := range r.Now.Members {
		if own == "" || member.Number != r.Me && word(member.Name) == own {
			return own + strconv.Itoa(int(r.Me))
		}
	}
	return own
}

// doMemberAction does the action of this member's role. The teacher continues the lesson. A member with a node
// crashes or restarts it. Other members write a value.
func (p *Page) doMemberAction() {
	r := p.Room()
	if id := r.Seat(); r.Now.Game != frame.NoGame {
		r.AdvanceGame()
	} else if r.Part() == live.Leads {
		p.nextRun()
	} else if id != consensus.None {
		p.CrashOrRestart(id)
	} else if _, next := p.OwnWrites(); next != "" {
		p.Act(scenario.Action{Kind: scenario.Request, Node: r.Client(), Text: next})
	}
}

// ShowWall opens the wall in another tab. The wall is the view for the projector: it shows what the whole class needs,
// as large as possible.
func (p *Page) ShowWall() {
	p.Rooms.Open = false
	p.openFork(roomAddress(p.Room().ID) + wallMark)
}

// SetAsking sets how the room asks questions. value is a frame.Asking as a decimal number.
func (p *Page) SetAsking(value string) {
	if n, err := strconv.Atoi(value); err == nil {
		r := p.Room()
		r.SetAsking(frame.Asking(n))
		if r.Now.Rights < frame.MayAsk && n > 0 && r.IsOwner() { // members without a node take part as clients
			r.SendRequest(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayAsk)})
		}
	}
}
