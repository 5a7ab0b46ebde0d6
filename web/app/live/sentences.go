package live

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// cleanName removes invisible characters from a name, so that it is safe to use in a sentence.
func cleanName(name string) string {
	name = strings.Map(func(r rune) rune {
		if isInvisible(r) {
			return -1
		}
		return r
	}, name)
	if name = strings.TrimSpace(name); name == "" {
		return texts.Get("room.somebody")
	}
	return name
}

// isInvisible reports whether a rune is invisible, or changes how other characters are shown.
func isInvisible(r rune) bool {
	switch {
	case r < ' ', r >= 0x7f && r <= 0x9f: // control characters
	case r == 0xad, r == 0x200b, r == 0xfeff: // soft hyphen, zero-width space, byte order mark
	case r == 0x200e, r == 0x200f, r >= 0x2028 && r <= 0x202e: // direction controls, line and paragraph separators
	case r >= 0x2060 && r <= 0x206f: // word joiner, invisible operators, direction isolates
	case r >= 0xfff9 && r <= 0xfffd: // annotation and replacement characters
	default:
		return false
	}
	return true
}

// CheckName returns what is wrong with the name that a visitor has typed, or "" if it is valid.
func CheckName(name string) string {
	switch {
	case name == "":
		return texts.Get("room.name-empty")
	case len(name) > frame.NameMax:
		return texts.Get("room.name-long", "max", strconv.Itoa(frame.NameMax))
	case strings.ContainsFunc(name, isInvisible):
		return texts.Get("room.name-odd")
	}
	return ""
}

// describeAction returns a sentence about an action on the run, and about its cause. It returns "" for what a
// person did in their own tabs.
func (r *Room) describeAction(action frame.Did) string {
	words := strings.Fields(action.Line)
	if len(words) == 0 || action.Why == frame.MemberRequest && r.IsPersonal() {
		return ""
	}
	if action.Why == frame.MemberRequest {
		return describeMemberAction(&r.Side().Run, r.NameOrYou(action.Member), action.Line)
	}
	if action.Why == frame.RuleOverridden {
		return texts.Get("room.did-against", "who", r.NameOrYou(action.Member))
	}
	key := [...]string{
		frame.TabGone:         "room.did-gone",
		frame.TabBack:         "room.did-back",
		frame.SeatMoved:       "room.did-moved",
		frame.WrongTabEffects: "room.did-wrong",
	}[action.Why]
	return texts.Get(key, "node", strings.ToUpper(words[len(words)-1]))
}

// memberActionKeys has the text for each kind of action. The rarest kinds share a general one.
var memberActionKeys = map[scenario.ActionKind]string{
	scenario.Crash:        "room.did.crash",
	scenario.Restart:      "room.did.restart",
	scenario.Stop:         "room.did.stop",
	scenario.Kill:         "room.did.kill",
	scenario.Wipe:         "room.did.wipe",
	scenario.Add:          "room.did.add",
	scenario.Remove:       "room.did.remove",
	scenario.Pause:        "room.did.pause",
	scenario.Wake:         "room.did.wake",
	scenario.Timeout:      "room.did.timeout",
	scenario.Retry:        "room.did.timeout",
	scenario.Request:      "room.did.request",
	scenario.Cut:          "room.did.cut",
	scenario.Heal:         "room.did.heal",
	scenario.Partition:    "room.did.partition",
	scenario.Drop:         "room.did.drop",
	scenario.Copy:         "room.did.copy",
	scenario.Hold:         "room.did.hold",
	scenario.Deliver:      "room.did.deliver",
	scenario.DeliverAll:   "room.did.deliver-all",
	scenario.Manual:       "room.did.manual",
	scenario.Automatic:    "room.did.automatic",
	scenario.SwitchOff:    "room.did.switch-off",
	scenario.SwitchOn:     "room.did.switch-on",
	scenario.SetParameter: "room.did.setting",
	scenario.SetOption:    "room.did.setting",
	scenario.SetClock:     "room.did.setting",
}

// describeMemberAction puts a line of a script into words.
func describeMemberAction(run *view.Run, who, line string) string {
	const generalKey = "room.did.other"
	if run.Head() == nil {
		return ""
	}

	setup := run.Setup
	setup.Nodes = max(setup.Nodes, len(run.Head().Nodes))
	a, err := scenario.ParseAction(line, &setup)
	if err != nil {
		return texts.Get(generalKey, "who", who)
	}

	key := cmp.Or(memberActionKeys[a.Kind], generalKey)
	command := ""
	switch {
	case a.Kind == scenario.Heal && a.Node == consensus.None:
		key = "room.did.heal-all"
	case a.Kind == scenario.Request:
		command = wording.CommandText(run, a.Text)
		if value, isProposal := strings.CutPrefix(a.Text, run.Proposal("")); isProposal {
			key, command = "room.did.propose", value
		}
	}
	return texts.Get(key, "who", who, "node", run.Name(a.Node), "peer", run.Name(a.Peer), "command", command)
}

// DescribeOwnAction describes a line of a script as something that the visitor has done: "You crashed N3."
func DescribeOwnAction(run *view.Run, line string) string {
	return describeMemberAction(run, texts.Get("room.you"), line)
}

// KnocksText tells an owner who waits at the door, and is "" if nobody does.
func (r *Room) KnocksText() string {
	switch knocks := r.Status.Knocks; len(knocks) {
	case 0:
		return ""
	case 1:
		return texts.Get("room.knocks-one", "who", knocks[0].Name)
	default:
		return texts.Get("room.knocks-many", "n", strconv.Itoa(len(knocks)))
	}
}

// StatusText describes the state of the connection or of the room in one sentence.
func (r *Room) StatusText() string {
	switch {
	case r.Connection.CloseCode == frame.CloseHostGone && !r.HasStatus():
		return texts.Get("room.local.none")
	case r.Connection.CloseCode == frame.CloseEnded && r.IsPersonal():
		return texts.Get("room.tabs.ended")
	case r.Connection.State == frame.Closed:
		return texts.Or("room.closed."+strconv.Itoa(int(r.Connection.CloseCode)), texts.Get("room.closed"))
	case r.Connection.State == frame.Lost && r.Connection.Why != "":
		return texts.Get("room.not-let-in", "why", texts.Sentence(r.Connection.Why))
	case r.socketsSeemBlocked():
		return texts.Get("room.no-socket")
	case r.Connection.State == frame.Lost:
		return texts.Count("room.lost", secondsRoundedUp(r.Connection.RetryMillis))
	case r.Connection.State == frame.Knocking:
		return texts.Get("room.knocking")
	case !r.HasStatus() || r.Connection.State == frame.Connecting:
		return texts.Get("room.connecting")
	case r.Status.State == frame.Lobby && r.IsOwner():
		return texts.Get("room.lobby-owner")
	case r.Status.State == frame.Lobby:
		return texts.Get("room.lobby", "who", r.NameOf(r.OwnerNumber()))
	case r.IsPersonal() && r.Status.State != frame.Over:
		return r.describeTabs()
	case r.showsPast && r.player.Phase() == player.Running:
		return texts.Get("room.looks-back")
	case r.Status.State == frame.Paused:
		return texts.Get("room.paused")
	case r.Status.State == frame.Over:
		return texts.Get("room.over")
	case r.Questions.LessonWait == frame.WaitsForOwner:
		return texts.Get("room.awaits-owner", "who", r.NameOf(r.OwnerNumber()))
	case r.Questions.MillisLeft > 0:
		return texts.Get("room.waits")
	case r.WaitsForLesson():
		return texts.Get("room.reads")
	case r.Side().State().Manual:
		return texts.Get("room.manual")
	}
	return texts.Get("room.playing", "speed", playback.SpeedOf(r.Status.Pace).String())
}

// describeTabs says which nodes have a tab, awake or not.
func (r *Room) describeTabs() string {
	var nodes []consensus.NodeID
	for i, seat := range r.Status.Seats {
		if r.hasTab(seat) {
			nodes = append(nodes, consensus.NodeID(i+1))
		}
	}
	return texts.Count("room.tabs.nodes", len(nodes), "nodes", view.ListNodes(texts.Page(), consensus.SetOf(nodes...)))
}
