package inspect_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/texts"
)

var chinese = texts.For("zh")

const synodWithoutLearningProposer = "engine synod\noption proposers 1\noption learners 2"

// runCommands returns a run, in Chinese, in which C1 has sent the commands, which are separated by semicolons.
func runCommands(t *testing.T, setup, commands string) *viewtest.Sim {
	script := setup + "\nnodes 3\nclients 1\n"
	for command := range strings.SplitSeq(commands, "; ") {
		script += "at 400ms request c1: " + command + "\n"
	}
	r := viewtest.Open(t, script).Until(1500 * ms)
	r.Run.SetLanguage(chinese)
	return r
}

func TestResponsesAreTranslatedButNotTheDataOfClients(t *testing.T) {
	for _, c := range []struct{ setup, commands, want string }{
		{"machine kv", "get x", "没有这个键"},
		{"machine kv", "set x term; get x", "term"},
		{"machine kv", "set x term; cas x 1 2", "没有交换：值是 term"},
		{"machine kv", "dance", "没有这个命令：可以用 set, get, delete 或 cas"},
		{"machine bank", "transfer alice bob -1", "金额不能是负数"},
		{"machine queue", "produce a tea does not hold milk; fetch a b", "tea does not hold milk（1 号）"},
		{"machine files", "create /folder; list /", "folder"},
		{"machine lock", "session s; create a 1; watch a s; delete a; session s", "ok，a 已经空出来"},
		{"engine synod", "propose 1 tea or term", "选定：tea or term"},
		{synodWithoutLearningProposer, "set x 1", "已在槽位 1 选定"},
	} {
		r := runCommands(t, c.setup, c.commands)
		if got := inspect.Operations(r.Run, r.End(), 1)[0].Outcome; got != c.want {
			t.Errorf("%q is answered %q, want %q", c.commands, got, c.want)
		}
	}
	if got := runCommands(t, "machine lock", "session s").Run.TranslateResponse("refused: 1 is older than 2"); got != "已拒绝：1 比 2 旧" {
		t.Errorf("the refusal of the service is %q", got)
	}
}

func TestStateOfAMachineIsTranslatedButNotTheDataOfClients(t *testing.T) {
	for _, c := range []struct{ setup, commands, want string }{
		{"machine kv", "set term leader", "term: leader"},
		{"machine lock", "session leader; lock term leader", "term: leader 以令牌 1 持有它"},
		{"machine queue", "produce term no new message", "term 1: no new message"},
		{"machine files", "mkdir /a", "/a/: 文件夹"},
	} {
		r := runCommands(t, c.setup, c.commands)
		state, _ := r.World.Inspect(1)
		detail := frame.Detail{Node: 1, AfterEvents: uint32(r.Run.Len()), Fields: state.Machine}
		inspection := inspect.Pick(r.Run, r.End(), view.Pick{Node: 1}, &detail)
		for _, got := range []string{viewtest.Rows(inspect.MachineState(r.Run, &detail)...), viewtest.Rows(inspection.Groups...)} {
			if !strings.Contains(got, c.want) {
				t.Errorf("after %q the state is %q, want %q", c.commands, got, c.want)
			}
		}
	}
}

// The fields of a message have no group, like those of the key-value store. They are not its state.
func TestTheResultInAReplyIsTranslated(t *testing.T) {
	r := runCommands(t, "machine kv", "get x")
	send := r.Run.Event(r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Send && e.Sub == uint8(consensus.KindReply) }))
	reply := consensus.Message{Kind: consensus.KindReply, Data: append([]byte{1, 0, 0, 0, byte(consensus.StatusDone), 0}, "no such key"...)}
	groups := inspect.Pick(r.Run, r.End(), view.Pick{Message: send.ID}, &frame.Detail{MessageID: send.ID, Fields: sim.DescribeClient(r.Run.Protocol, reply)}).Groups
	if last := groups[len(groups)-1]; last.Title != chinese.Get("group.contents") || !strings.HasSuffix(viewtest.Rows(last), chinese.Say("result")+": 没有这个键") {
		t.Errorf("the reply shows %+v", last)
	}
}

func TestResponsesOfSynodItselfAreNotWrong(t *testing.T) {
	for _, script := range []string{
		synodWithoutLearningProposer + "\nat 1ms request c1: set x 1\n",
		"engine synod\nat 1ms request c1: propose 1 red\n",
		"engine synod\nat 1ms request c1: propose\n",
	} {
		s, end := viewtest.Play(t, script+"at 1s mark the end\n")
		if wrong := len(s.WrongResponses(s.CursorAfter(s.Len()))); wrong > 0 || inspect.Operations(s, s.CursorAt(end), 1)[0].State != inspect.OpDone {
			t.Errorf("%q has %d wrong answers in %+v", script, wrong, inspect.Operations(s, s.CursorAt(end), 1))
		}
	}
}
