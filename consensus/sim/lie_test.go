package sim_test

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// lyingEchoes are echoes with lies, each of which changes one field of a message.
func lyingEchoes(s scenario.Setup) sim.Config {
	p := echoProtocol
	for _, lie := range []spec.Lie{
		spec.TwoFaced, spec.VoteTwice, spec.VoteAll, spec.Silent, spec.ClaimTerm, spec.Forget, spec.Invent,
	} {
		p.Lies = append(p.Lies, spec.LieInfo{Lie: lie})
	}
	a := spec.Algorithm{Protocol: &p}
	a.ApplyLie = func(lie spec.Lie, m consensus.Message) []consensus.Message {
		truth := m
		switch lie {
		case spec.Forget:
			return nil
		case spec.VoteTwice:
			m.Kind = echoPong
			return []consensus.Message{truth, m}
		case spec.VoteAll:
			m.Flags = consensus.FlagYes
		case spec.ClaimTerm:
			m.Term++
		default:
			m.Data = []byte(m.From.String())
		}
		return []consensus.Message{m}
	}
	a.InvertReply = func(m consensus.Message) (consensus.Message, bool) {
		return consensus.Message{Kind: echoPong, Flags: consensus.FlagNo, Term: 7, Data: []byte("no")}, len(m.Data) > 0
	}
	return sim.Config{Setup: s, Algorithm: a}
}

// N1 sends x to N2, to N3 and to a machine that does not exist, and answers a client with ok.
func TestWhatAByzantineNodeSends(t *testing.T) {
	for name, c := range map[string]struct{ script, sent []string }{
		"two-faced":        {[]string{"lie n1 two-faced"}, []string{"N2 x honest", "N3 N1 two-faced", "C1 ok honest"}},
		"beside a liar":    {[]string{"lie n3 forget", "lie n1 two-faced"}, []string{"N2 N1 two-faced", "N3 x honest", "C1 ok honest"}},
		"to an audience":   {[]string{"lie n1 claim-term to n2"}, []string{"N2 x claim-term", "N3 x honest", "C1 ok honest"}},
		"to everybody":     {[]string{"lie n1 vote-all"}, []string{"N2 x vote-all", "N3 x vote-all", "C1 ok honest"}},
		"a second message": {[]string{"lie n1 vote-twice to n3"}, []string{"N2 x honest", "N3 x honest", "N3 x vote-twice", "C1 ok honest"}},
		"no change":        {[]string{"lie n1 forget"}, []string{"N2 x honest", "N3 x honest", "C1 ok honest"}},
		"to clients":       {[]string{"lie n1 invent"}, []string{"N2 x honest", "N3 x honest", "C1 red invent"}},
		"silent":           {[]string{"lie n1 silent"}, []string{"N2 x honest", "N3 x honest", "C1 ok honest", "N2 lost", "N3 lost", "C1 lost"}},
		"honest again":     {[]string{"lie n1 silent", "lie n1 honest"}, []string{"N2 x honest", "N3 x honest", "C1 ok honest"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := handPlayedWith(t, lyingEchoes(quietSetup(3, 1)))
			h.play = func(k *sim.Work, out *consensus.Effects) {
				if k.Input.Kind == consensus.InputStart && k.Node == 1 {
					out.SetTimer(0, ms)
				} else if k.Input.Kind == consensus.InputTimer {
					for _, to := range []consensus.NodeID{2, 3, 4} {
						ping(to, "x")(out)
					}
					respond(out, consensus.Request{Client: c1}, consensus.StatusDone, 0, "ok")
				}
			}
			for _, line := range c.script {
				h.act(h.parse("at 0s " + line))
			}
			var sent []string
			for _, e := range only(h.until(ms), trace.Send) {
				m, _ := h.w.Message(e.ID)
				text := string(m.Data)
				if m.To == c1 {
					text = sim.DescribeClient(echoes.Protocol, m)[3].Value
				}
				sent = append(sent, fmt.Sprint(e.Peer, " ", text, " ", spec.Lie(e.Rule)))
			}
			for _, e := range only(h.until(20*ms), trace.Loss) {
				sent = append(sent, e.Node.String()+" lost")
			}
			wantStory(t, sent, c.sent...)
		})
	}
}

func TestMessagesAfterALieAreHonest(t *testing.T) {
	h := handPlayedWith(t, lyingEchoes(quietSetup(3, 1)))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Node == 1 && (k.Input.Kind == consensus.InputStart || k.Input.Kind == consensus.InputTimer) {
			ping(2, "x")(out)
			out.SetTimer(0, 100*ms)
		}
	}
	h.act(h.parse("at 0s lie n1 vote-all"))
	sends := only(h.until(150*ms), trace.Send)
	h.act(h.parse("at 150ms lie n1 honest"))
	sends = append(sends, only(h.until(250*ms), trace.Send)...)
	var lies []string
	for _, e := range sends[len(sends)-2:] {
		lies = append(lies, spec.Lie(e.Rule).String())
	}
	wantStory(t, lies, "vote-all", "honest")
}

// The trace tells who hears a lie, also if the World has chosen the audience.
func TestTheAudienceOfALie(t *testing.T) {
	h := handPlayedWith(t, lyingEchoes(quietSetup(6, 0)))
	h.until(0)
	if e := h.act(h.parse("at 0s lie n5 two-faced"))[0]; e.NodeSet() != consensus.SetOf(4, 6) || spec.Lie(e.Sub) != spec.TwoFaced {
		t.Errorf("told as %+v", e)
	}
	h.refuse(h.parse("at 0s lie n1 bluff"), "the lie bluff does not apply to Echo")
}

// An action turns a response between two nodes into its opposite. The receiver gets what the trace tells.
func TestAResponseIsTurnedOnItsWay(t *testing.T) {
	h := handPlayedWith(t, lyingEchoes(quietSetup(2, 1)))
	var got consensus.Message
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputStart && k.Node == 1 {
			ping(2, "")(out)
			ping(2, "yes")(out)
			out.Respond(consensus.Reply{Client: c1}, nil)
		} else if k.Input.Kind == consensus.InputMessage {
			got = input(&k.Input).Message
		}
	}
	h.act(request("x", 1))
	for _, id := range []uint32{1, 3, 4} { // an empty message, a response to a client, and a request
		h.refuse(scenario.Action{Kind: scenario.Lie, Message: id}, fmt.Sprintf("message %d does not say yes or no", id))
	}
	told := trace.Event{Kind: trace.Lie, ID: 2, Node: 1, Peer: 2, Sub: uint8(echoPong), Flags: consensus.FlagNo, Term: 7, D: uint32(consensus.Hash([]byte("no")))}
	if e := h.act(scenario.Action{Kind: scenario.Lie, Message: 2})[0]; e != told || h.w.HeldBytes() != h.w.Recount() {
		t.Errorf("told as %+v; the World holds %d bytes and counts %d", e, h.w.Recount(), h.w.HeldBytes())
	}
	h.until(10 * ms)
	if got.Kind != echoPong || got.Flags != consensus.FlagNo || got.Term != 7 || string(got.Data) != "no" {
		t.Errorf("N2 got %+v", got)
	}
}

// Among four nodes one can lie. So a client needs the same response to the same command from two nodes.
func TestAClientCountsEqualResponses(t *testing.T) {
	c := lyingEchoes(quietSetup(4, 1))
	c.Algorithm.Protocol.FaultModel = spec.ByzantineFaults
	h := handPlayedWith(t, c)
	type reply struct {
		seq    uint32
		result string
	}
	replies := map[consensus.NodeID][]reply{
		1: {{1, "a"}, {1, "a"}},           // at 10 ms: one node twice
		2: {{1, "b"}},                     // at 20 ms: another answer
		3: {{1, "a"}, {1, "b"}, {2, "b"}}, // at 30 ms: the second a; the b of N2 was for the first command
		4: {{2, "b"}},                     // at 40 ms
	}
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputStart {
			out.SetTimer(0, consensus.Duration(k.Node)*10*ms)
		} else if k.Input.Kind == consensus.InputTimer {
			for _, r := range replies[k.Node] {
				respond(out, consensus.Request{Client: c1, Seq: r.seq}, consensus.StatusDone, 0, r.result)
			}
		}
	}
	h.schedule("at 0s request c1: x", "at 0s request c1: y")
	wantStory(t, story(h.w, h.until(100*ms)), "0s invoke 1 x", "40ms answer 1 N3 a", "40ms invoke 2 y", "50ms answer 2 N4 b")
}
