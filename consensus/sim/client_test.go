package sim_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

var c1 = consensus.Client(1)

// respond is a node that answers every request in the same way.
func respond(out *consensus.Effects, r consensus.Request, status consensus.Status, leader consensus.NodeID, result string) {
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: status, Leader: leader}, []byte(result))
}

// request is an action: client C1 sends a command.
func request(text string, first consensus.NodeID) scenario.Action {
	return scenario.Action{Kind: scenario.Request, Node: c1, Peer: first, Text: text}
}

// story returns the events of clients, with their texts.
func story(w *sim.World, events []trace.Event) []string {
	var out []string
	for _, e := range events {
		if e.Kind < trace.Invoke || e.Kind > trace.GiveUp {
			continue
		}
		line := scenario.FormatSpan(e.T) + " " + e.Kind.String() + " " + strconv.Itoa(int(e.B))
		switch e.Kind {
		case trace.Invoke:
			line += " " + w.Text(e.D)
		case trace.Response:
			line += " " + e.Peer.String() + " " + w.Text(e.D)
		case trace.Refuse:
			line += " " + e.Peer.String() + " " + consensus.Status(e.Sub).String() + " " + consensus.NodeID(e.A).String()
		case trace.Retry:
			line += " " + e.Peer.String() + " after " + strconv.Itoa(int(e.A))
		case trace.GiveUp:
			line += " after " + strconv.Itoa(int(e.A))
		}
		out = append(out, line)
	}
	return out
}

func wantStory(t *testing.T, got []string, lines ...string) {
	t.Helper()
	if strings.Join(got, "\n") != strings.Join(lines, "\n") {
		t.Fatalf("happened:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(lines, "\n"))
	}
}

// Without sessions, a client repeats a write only after a refusal. It never asks a node that serves no clients.
func TestClientWithTiersAndNoSessions(t *testing.T) {
	a, p := echoes, *echoes.Protocol
	a.Protocol, p.LacksSessions = &p, true
	p.Tiers = []spec.Tier{{Size: 3, Duties: spec.Elects}, {Size: 3, Duties: spec.Serves}}
	h := handPlayedWith(t, sim.Config{Setup: quietSetup(6, 1), Algorithm: a, Machine: asked})
	var targets []consensus.NodeID
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind != consensus.InputRequest {
			return
		}
		switch targets = append(targets, k.Node); len(targets) {
		case 1:
			respond(out, k.Input.Request, consensus.StatusNotLeader, consensus.None, "")
		case 2:
			respond(out, k.Input.Request, consensus.StatusTooFewReplicas, consensus.None, "")
		case 3:
			respond(out, k.Input.Request, consensus.StatusNotLeader, 6, "")
		}
	}
	h.act(request("write", 6))
	h.until(10 * consensus.Second)
	if want := []consensus.NodeID{6, 4, 4, 6}; !slices.Equal(targets, want) {
		t.Errorf("the client asked %v, want %v", targets, want)
	}
	for range 20 {
		h.act(request("write", consensus.None))
	}
	h.until(60 * consensus.Second)
	if got := consensus.SetOf(targets...); got != consensus.SetOf(4, 5, 6) {
		t.Errorf("the client asked %v, want N4 to N6", got)
	}
}

// A client asks the leader that a refusal names, remembers who answered, and has a history of
// operations.
func TestAClientFindsTheLeader(t *testing.T) {
	h := handPlayed(t, quietSetup(3, 1))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind != consensus.InputRequest {
			return
		}
		r := k.Input.Request
		if k.Node == 3 {
			respond(out, r, consensus.StatusDone, 0, "did "+string(r.Command))
			return
		}
		respond(out, r, consensus.StatusNotLeader, 3, "")
	}
	h.act(request("first", 2))
	h.until(100 * ms)
	h.act(request("second", 0))
	h.until(200 * ms)
	wantStory(t, story(h.w, h.events),
		"0s invoke 1 first", "20ms refuse 1 N2 not leader N3", "20ms retry 1 N3 after 1", "40ms answer 1 N3 did first",
		"100ms invoke 2 second", "120ms answer 2 N3 did second")
	for i, e := range only(h.events, trace.Invoke) {
		if e.ID != uint32(i+1) {
			t.Errorf("command %d was begun by action %d", i+1, e.ID)
		}
	}
}

// If two nodes name one another as the leader, the client waits a little after the first redirect.
func TestAClientIsNotSentInCircles(t *testing.T) {
	h := handPlayed(t, quietSetup(2, 1))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			respond(out, k.Input.Request, consensus.StatusNotLeader, 3-k.Node, "")
		}
	}
	h.act(request("x", 1))
	h.until(250 * ms)
	wantStory(t, story(h.w, h.events),
		"0s invoke 1 x", "20ms refuse 1 N1 not leader N2", "20ms retry 1 N2 after 1", "40ms refuse 1 N2 not leader N1",
		"140ms retry 1 N2 after 2", "160ms refuse 1 N2 not leader N1", "160ms retry 1 N1 after 3", "180ms refuse 1 N1 not leader N2")
}

// If a node knows no leader, the client asks the next one after a pause. If the node is busy, it
// asks the same one again.
func TestAClientWaitsAfterARefusal(t *testing.T) {
	h := handPlayed(t, quietSetup(3, 1))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		switch {
		case k.Input.Kind != consensus.InputRequest:
		case k.At < 100*ms:
			respond(out, k.Input.Request, consensus.StatusNotLeader, 0, "")
		case k.At < 200*ms:
			respond(out, k.Input.Request, consensus.StatusBusy, 0, "")
		default:
			respond(out, k.Input.Request, consensus.StatusDone, 0, "ok")
		}
	}
	h.act(request("x", 3))
	h.until(consensus.Second)
	wantStory(t, story(h.w, h.events),
		"0s invoke 1 x", "20ms refuse 1 N3 not leader nobody", "120ms retry 1 N1 after 1", "140ms refuse 1 N1 busy nobody",
		"240ms retry 1 N1 after 2", "260ms answer 1 N1 ok")
}

// A client without a response asks one node after the other, and gives up after AttemptsMax. Then
// the result is unknown, and the client ignores a late response.
func TestAClientGivesUp(t *testing.T) {
	s := quietSetup(3, 1)
	s.Parameters[scenario.Patience] = int64(15 * ms)
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest && k.At > 290*ms {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "late")
		}
	}
	h.act(request("x", 1))
	h.until(consensus.Second)
	got := story(h.w, h.events)
	if len(got) != scenario.AttemptsMax+1 || got[1] != "15ms retry 1 N2 after 1" || got[2] != "30ms retry 1 N3 after 2" ||
		got[len(got)-1] != "300ms give-up 1 after 20" {
		t.Fatalf("%s", strings.Join(got, "\n"))
	}
	if last := h.events[len(h.events)-1]; last.Kind != trace.Deliver || last.Node != c1 || last.T < 300*ms {
		t.Errorf("no late answer came: %+v", last)
	}
}

// A client that gave up does not remember a leader.
func TestAClientForgetsTheLeaderThatDidNotAnswer(t *testing.T) {
	s := quietSetup(9, 1)
	s.Parameters[scenario.Patience] = int64(15 * ms)
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest && k.At < 11*ms {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "ok")
		}
	}
	h.act(request("x", 5))
	asked := map[consensus.NodeID]bool{}
	for i := range consensus.Time(6) {
		h.until((i + 1) * consensus.Second)
		h.act(request("y", 0))
		asked[h.events[len(h.events)-1].Peer] = true
	}
	if len(asked) < 3 {
		t.Errorf("it always turns to the same: %v", asked)
	}
}

// A repeated answer counts once. Unfinished operations are part of the history.
func TestResponsesAreTakenOnce(t *testing.T) {
	s := quietSetup(1, 1)
	h := handPlayed(t, s)
	h.act(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Copies, Value: scenario.Million, Node: 1, Peer: c1})
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest && k.At < 50*ms {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "ok")
		}
	}
	h.act(request("x", 0))
	h.until(60 * ms)
	h.act(request("y", 0))
	h.until(100 * ms)
	wantStory(t, story(h.w, h.events), "0s invoke 1 x", "20ms answer 1 N1 ok", "60ms invoke 2 y")
}

// Commands wait at a busy client, in order, up to PendingMax.
func TestCommandsWaitAtABusyClient(t *testing.T) {
	h := handPlayed(t, quietSetup(1, 1))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			respond(out, k.Input.Request, consensus.StatusDone, 0, string(k.Input.Request.Command))
		}
	}
	for i := range sim.PendingMax + 1 {
		h.act(request(strconv.Itoa(i), 0))
	}
	h.refuse(request("x", 0), "64 commands are already queued at C1")
	h.refuse(request("", 0), "the command is empty")
	h.refuse(request(strings.Repeat("x", consensus.CommandMax+1), 0), "a command can be at most 1024 bytes, not 1025")
	h.refuse(request("x", 2), "there is 1 node, n1")
	h.refuse(scenario.Action{Kind: scenario.Request, Node: consensus.Client(2), Text: "x"}, "there is 1 client, c1")
	h.refuse(scenario.Action{Kind: scenario.Request, Node: 1, Text: "x"}, "only clients send requests; there is 1 client, c1")
	h.until(2 * consensus.Second)
	responses := only(h.events, trace.Response)
	if len(responses) != sim.PendingMax+1 {
		t.Fatalf("%d answers", len(responses))
	}
	for i, e := range responses {
		if h.w.Text(e.D) != strconv.Itoa(i) || e.T != consensus.Time(i+1)*20*ms {
			t.Fatalf("answer %d is %q at %d", i, h.w.Text(e.D), e.T)
		}
	}
	for i, e := range only(h.events, trace.Invoke) {
		if e.ID != uint32(i+1) {
			t.Fatalf("command %d was begun by action %d", i, e.ID)
		}
	}
}

// The load keeps its pace while a client is idle, and waits while all are busy.
func TestTheLoad(t *testing.T) {
	s := quietSetup(1, 2)
	s.Parameters[scenario.Pace] = 50_000 // one each 20 ms
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "ok")
		}
	}
	h.until(consensus.Second - 1)
	if n := len(only(h.events, trace.Invoke)); n != 49 {
		t.Errorf("%d commands in a second at 50/s", n)
	}
	h.act(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Pace, Value: 1_000_000})
	at := len(h.events)
	h.until(2 * consensus.Second)
	if n := len(only(h.events[at:], trace.Invoke)); n != 100 {
		t.Errorf("%d commands in a second of two clients that need 20 ms each", n)
	}
	h.act(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Pace, Value: 0})
	at = len(h.events)
	h.until(3 * consensus.Second)
	if n := len(only(h.events[at:], trace.Invoke)); n != 0 {
		t.Errorf("%d commands of a load that has ended", n)
	}
	if !h.w.Idle() {
		t.Error("nothing is left to happen, and the World is not quiet")
	}
	kinds := map[string]int{}
	for _, e := range only(h.events, trace.Invoke) {
		kinds[strings.Fields(h.w.Text(e.D))[0]]++
	}
	if kinds["set"] < 60 || kinds["get"] < 30 || kinds["set"]+kinds["get"] != len(only(h.events, trace.Invoke)) {
		t.Errorf("the load asks for %v", kinds)
	}
}

func TestDescribeClient(t *testing.T) {
	h := handPlayed(t, quietSetup(1, 1))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "fine")
			respond(out, k.Input.Request, consensus.StatusNotLeader, 3, "")
		}
	}
	h.act(request("set a 1", 0))
	h.until(10 * ms)
	for id, wanted := range map[uint32]string{
		2: "client=C1 number=1 status=done result=fine", 3: "client=C1 number=1 status=not leader leader=N3",
	} {
		m, ok := h.w.Message(id)
		if got := described(m); !ok || got != wanted {
			t.Errorf("message %d: %q, want %q", id, got, wanted)
		}
	}
	m := consensus.Message{From: c1, To: 1, Kind: consensus.KindRequest, Data: []byte{7, 0, 0, 0, 'x'}}
	if got := described(m); got != "client=C1 number=7 command=x" {
		t.Errorf("a request: %q", got)
	}
	m.Data = m.Data[:3]
	if got := described(m); got != "data=not a message of a client" {
		t.Errorf("a short one: %q", got)
	}
}

func described(m consensus.Message) string {
	var out []string
	for _, f := range sim.DescribeClient(echoes.Protocol, m) {
		out = append(out, f.Name+"="+f.Value)
	}
	return strings.Join(out, " ")
}

// What a client does after a refusal depends on the refusal, and on nothing that happened to earlier attempts.
func TestWhereAClientAsksNext(t *testing.T) {
	type refusal struct {
		status consensus.Status
		leader consensus.NodeID
	}
	notLeader := func(leader consensus.NodeID) refusal { return refusal{consensus.StatusNotLeader, leader} }
	for name, c := range map[string]struct {
		refusals map[consensus.NodeID]refusal // other nodes are silent
		script   []string
		retries  []string // the first ones
	}{
		"a node names itself":            {map[consensus.NodeID]refusal{1: notLeader(1)}, nil, []string{"120ms retry 1 N2 after 1"}},
		"a node names no known machine":  {map[consensus.NodeID]refusal{1: notLeader(4)}, nil, []string{"120ms retry 1 N2 after 1"}},
		"a busy node names a leader":     {map[consensus.NodeID]refusal{1: {consensus.StatusBusy, 3}}, nil, []string{"120ms retry 1 N1 after 1"}},
		"a refusal comes twice":          {map[consensus.NodeID]refusal{1: notLeader(0)}, []string{"at 15ms copy 2"}, []string{"120ms retry 1 N2 after 1"}},
		"a refusal of an earlier node":   {map[consensus.NodeID]refusal{1: notLeader(3)}, []string{"at 15ms copy 2"}, []string{"20ms retry 1 N3 after 1", "520ms retry 1 N2 after 2"}},
		"the next node is gone":          {nil, []string{"at 1ms remove n2"}, []string{"500ms retry 1 N3 after 1", "1s retry 1 N1 after 2"}},
		"the named leader stays silent":  {map[consensus.NodeID]refusal{1: notLeader(3), 2: notLeader(3)}, nil, []string{"20ms retry 1 N3 after 1", "520ms retry 1 N2 after 2", "540ms retry 1 N3 after 3"}},
		"a leader is named after a wait": {map[consensus.NodeID]refusal{1: notLeader(0), 2: notLeader(3)}, nil, []string{"120ms retry 1 N2 after 1", "140ms retry 1 N3 after 2"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := handPlayed(t, quietSetup(3, 1))
			h.play = func(k *sim.Work, out *consensus.Effects) {
				if r, ok := c.refusals[k.Node]; ok && k.Input.Kind == consensus.InputRequest {
					respond(out, k.Input.Request, r.status, r.leader, "")
				}
			}
			h.act(request("x", 1))
			h.schedule(c.script...)
			wantStory(t, story(h.w, only(h.until(2*consensus.Second), trace.Retry))[:len(c.retries)], c.retries...)
		})
	}
}

// A paused client gets nothing of the load, and keeps its own commands until it wakes up.
func TestAPausedClientSendsNothing(t *testing.T) {
	s := quietSetup(1, 2)
	s.Parameters[scenario.Pace] = 25_000 // one each 40 ms
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			respond(out, k.Input.Request, consensus.StatusDone, 0, "ok")
		}
	}
	h.schedule("at 0s pause c1 90ms", "at 1ms request c1: x")
	want(t, only(h.until(160*ms), trace.Invoke), "invoke C2 40ms", "invoke C2 80ms", "invoke C1 90ms", "invoke C1 120ms", "invoke C2 160ms")
}

// Without clients there is no load.
func TestNoLoadWithoutClients(t *testing.T) {
	s := quietSetup(1, 0)
	s.Parameters[scenario.Pace] = 25_000
	h := handPlayed(t, s)
	h.until(0)
	if !h.w.Idle() {
		t.Error("the World waits for a load that nobody can send")
	}
}

// A disk of the setup can name a client or a machine that the run does not have. Nothing is sent to them.
func TestNothingIsSentToUnknownReceivers(t *testing.T) {
	h := handPlayed(t, quietSetup(1, 1))
	h.atStart(1, func(out *consensus.Effects) {
		ping(2, "x")(out)
		for _, client := range []consensus.NodeID{consensus.None, consensus.Clock, consensus.Client(2)} {
			out.Respond(consensus.Reply{Client: client}, nil)
		}
	})
	want(t, h.until(20*ms), "boot N1 0s")
}
