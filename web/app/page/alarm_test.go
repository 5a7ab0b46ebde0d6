package page_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/web/app/page/pagetest"
)

// driftingLease returns a script in which no invariant breaks, but a read at 1225 ms is stale.
func driftingLease() string {
	script, _ := library.Script("raft-lease-drift", catalog.Known())
	return script.String()
}

func TestTheAlarmOfAWrongResponse(t *testing.T) {
	p := pagetest.PausedAt(t, driftingLease(), 1250*ms)
	for _, c := range []struct {
		after string
		do    func()
		shown bool
	}{
		{"the response", func() {}, true},
		{"a look at the past", func() { p.Playback.JumpTo(1224 * ms) }, false},
		{"the return to the response", func() { p.Playback.JumpTo(1225 * ms) }, true},
		{"a click on its cross", func() { p.CloseAlarm(p.Side()) }, false},
		{"a fork after the response", func() { p.Actions.ActLine("crash n3") }, false},
		{"another look at the past", func() { p.Playback.JumpTo(1200 * ms) }, false},
		{"another return", func() { p.Playback.JumpTo(1225 * ms) }, true},
	} {
		p.Acted(c.do)
		p.AwaitVerdict()
		pagetest.Expect(t, "the alarm after "+c.after, strings.Contains(p.NoticeKinds(), "violation"), c.shown)
	}
	pagetest.Contains(t, "the alarm", p.Notices(), "“Linearizability” is violated")
}

func TestOnlyTheSideWithTheWrongResponseHasAnAlarm(t *testing.T) {
	p := pagetest.ComparedAt(t, pagetest.LedByN4, driftingLease(), 1250*ms)
	p.AwaitVerdict()
	for i, want := range []bool{false, true} {
		_, shown := p.Alarm(p.Player.Sides[i])
		pagetest.Expect(t, "the alarm of a side", shown, want)
	}
}

func TestARoomHasAnAlarmForAWrongResponse(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = driftingLease(), 1250*ms
	p, _ := pagetest.InRoom(t, r)
	p.AwaitVerdict()
	pagetest.Contains(t, "the notices", p.NoticeKinds(), "violation")
}

func TestTheNoticeOfAWipedWrite(t *testing.T) {
	for engine, want := range map[string]string{"tendermint": "Write possibly lost", "caspaxos": "“Durability” is violated"} {
		script := "engine " + engine + "\nnodes 3\nat 1s request c1: set a 1\n"
		for _, action := range []string{"crash", "wipe", "restart"} {
			for _, node := range []string{"n1", "n2", "n3"} {
				script += "at 2s " + action + " " + node + "\n"
			}
		}
		pagetest.Contains(t, "the notices of "+engine, pagetest.PausedAt(t, script, 3*second).Notices(), want)
	}
}

func TestAnAllowedWrongResponseHasNoAlarm(t *testing.T) {
	script, _ := library.Script("quorum-stale-read", catalog.Known())
	p := pagetest.PausedAt(t, script.String(), 10*second)
	p.AwaitVerdict()
	pagetest.Expect(t, "the notices", p.NoticeKinds(), "incident")
}

func TestAWalkthroughHasNoAlarmForAWrongResponse(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.SetPlatform(&pagetest.Platform{})
	p.Acted(func() { p.OpenAddress("s=raft-lease-drift") })
	p.Until("the walkthrough", func() bool { return p.Course.Lesson() != nil && p.Course.Lesson().Place() != nil })
	for range len(p.Course.Lesson().Plan.Steps) - 1 {
		p.GoOn()
	}
	p.AwaitVerdict()
	pagetest.Expect(t, "the wrong responses", len(p.Side().Run.WrongResponses(p.Side().Cursor)), 1)
	pagetest.Expect(t, "the notices", p.NoticeKinds(), "")
}

func TestTheAlarmOfAValueThatWasNotChosen(t *testing.T) {
	p := pagetest.PausedAt(t, "engine synod\nnodes 3\nat 0s lie n1 invent\nat 10ms request c1 via n1: propose 1 blue", 400*ms)
	p.AwaitVerdict()
	pagetest.Contains(t, "the alarm", p.Notices(), "that value had not been chosen in this slot")
}

func TestTheAlarmBlamesUnreachableLogs(t *testing.T) {
	const script = "nodes 3\nlog n1: 1 set x 1\n"
	pagetest.Contains(t, "the notices", pagetest.PausedAt(t, script, 500*ms).Notices(), "No real run reaches these initial logs")
	pagetest.Expect(t, "the notices of a run that passes", pagetest.PausedAt(t, script+"seed 2\n", 500*ms).Notices(), "")
}

// Figure 8 of the Raft paper shows no current terms. With or without them, the rule that is off causes the violation.
func TestUnreachableLogsExcuseNoRule(t *testing.T) {
	const asPrinted = `nodes 5
clients 0
latency 10ms jitter 0s disk 1ms
option election-timeout-min 10s
option election-timeout-max 20s
option heartbeat 200ms
option max-entries 1
off raft.noop-at-start
off raft.commit-only-current-term
log n1: 1 set x 1 | 2 set x 2
log n2: 1 set x 1 | 2 set x 2
log n3: 1 set x 1
log n4: 1 set x 1
log n5: 1 set x 1 | 3 set x 3
for 600ms
at 5ms partition n1 n2 n3 | n4 n5
at 6ms timeout n1
at 10ms timeout n1
at 100ms crash n1
at 100ms heal all
at 110ms timeout n5
at 200ms timeout n5
`
	for _, script := range []string{asPrinted, strings.ReplaceAll(asPrinted, ": 1 set", " term 3: 1 set")} {
		notices := pagetest.PausedAt(t, script, 600*ms).Notices()
		if !strings.Contains(notices, "State Machine Safety") || strings.Contains(notices, "No real run") {
			t.Errorf("the notices are %q", notices)
		}
	}
}
