package search

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

const ms = consensus.Millisecond

// The probabilities and times in this file are heuristics. They change how soon a fault is found, not what counts as one.

// drawNode returns a random node of the setup.
func (s *Search) drawNode(x *scenario.Script) consensus.NodeID {
	return consensus.NodeID(1 + s.rand.Below(int64(x.Setup.Nodes)))
}

// seedMax is the largest seed of a run, so that people can read and type it.
const seedMax = 999_999

// drawSeed returns a random seed.
func (s *Search) drawSeed() uint64 { return uint64(1 + s.rand.Below(seedMax)) }

// drawLink returns two different nodes.
func (s *Search) drawLink(x *scenario.Script) (from, to consensus.NodeID) {
	from, to = s.drawNode(x), s.drawNode(x)
	if from == to {
		to = from%consensus.NodeID(x.Setup.Nodes) + 1
	}
	return from, to
}

// drawTime returns a time below a bound. All such times are equally frequent.
func (s *Search) drawTime(bound consensus.Time) consensus.Time {
	return consensus.Time(s.rand.Below(int64(bound)))
}

// drawSpan returns a length of time up to a bound. Each order of magnitude is about equally frequent.
func (s *Search) drawSpan(most consensus.Duration) consensus.Duration {
	return consensus.Duration(s.rand.Below(int64(most) >> s.rand.Below(8)))
}

// draw returns the next run to try.
func (s *Search) draw() (x scenario.Script) {
	if list := [...][]keptRun{nil, s.novel, s.nearMisses, s.nearMisses}[s.rand.Below(4)]; len(list) > 0 && !s.stalls {
		x = s.mutate(list[s.rand.Below(int64(len(list)))])
	} else {
		x = s.drawNew()
	}
	if s.needsRightClocks() {
		x.Actions = slices.DeleteFunc(x.Actions, func(a scenario.Action) bool { return a.Kind == scenario.SetClock || a.Kind == scenario.Timeout })
	}
	normalizeActions(&x)
	return x
}

// Storm returns a run with random faults and a load. It keeps the options and the members of the setup, and sets no clock.
func Storm(setup scenario.Setup, seed uint64) (scenario.Script, error) {
	s, err := newSearch(setup, seed)
	if err != nil {
		return scenario.Script{}, err
	}
	s.faults, s.operations = faultsWithRightClocks, nil
	x := s.draw()
	x.Setup.Options = setup.Options
	return x, nil
}

// drawNew returns a run that is not a mutation of an earlier one.
func (s *Search) drawNew() scenario.Script {
	x := scenario.Script{Setup: s.setup, For: consensus.Time(1+s.rand.Below(4)) * consensus.Second}
	x.Setup.Seed = s.drawSeed()
	x.Setup.Nodes = s.drawNodes()
	x.Setup.Clients = 1 + int(s.rand.Below(4))
	d := &x.Setup.Dials
	d[scenario.Pace], d[scenario.Patience] = 5_000+s.rand.Below(100_000), int64(5*ms+s.drawSpan(400*ms))
	for i := range swarmDials {
		if s.rand.Below(3) == 0 {
			s.drawDial(d, i)
		}
	}
	s.drawOptions(&x.Setup)
	if s.rand.Below(2) == 0 {
		s.addStages(&x)
	} else {
		kinds := 1 + s.rand.Below(1<<len(s.faults)-1) // the faults of this run, as bits
		for at := s.drawTime(400 * ms); at < x.For; at += s.drawTime(500 * ms) {
			if i := s.rand.Below(int64(len(s.faults))); kinds>>i&1 != 0 {
				s.faults[i](s, at, &x)
			}
		}
	}
	switch {
	case s.stalls:
		s.drawFaultsThenCalm(&x)
	case s.protocol.IsByzantine() && s.rand.Below(3) == 0:
		s.hideDecision(&x)
	case s.needsClients && s.rand.Below(4) > 0:
		s.addRequests(&x)
	}
	s.addLiars(&x)
	if len(s.operations) > 0 && !s.stalls && s.rand.Below(3) > 0 {
		x.Setup.Nodes = s.addOperator(&x)
	}
	return x
}

// addRequests replaces the built-in load. All clients use the same part of the state, and repeat a request soon if it
// has no answer. So their answers show a request that is carried out twice.
func (s *Search) addRequests(x *scenario.Script) {
	m, err := registry.Machine(x.Setup.Machine)
	if err != nil {
		return
	}
	x.Setup.Clients = 2 + int(s.rand.Below(3))
	x.Setup.Dials[scenario.Pace], x.Setup.Dials[scenario.Patience] = 0, int64(10*ms+s.drawSpan(80*ms))
	if s.rand.Below(2) == 0 { // copies of requests arrive late
		x.Setup.Dials[scenario.Copies], x.Setup.Dials[scenario.Jitter] = scenario.Million/4, int64(10*ms+s.drawSpan(100*ms))
		x.Setup.Dials[scenario.Reorder] = scenario.Million / 2
	}
	if s.rand.Below(2) == 0 {
		s.loseAnswers(x)
	}
	part, every := "", int64(5*ms)<<s.rand.Below(4)
	for at, n := consensus.Time(200*ms), uint32(0); at < x.For; n++ {
		c := consensus.Client(1 + int(s.rand.Below(int64(x.Setup.Clients))))
		command := string(m.Info.AppendLoadCommand(nil, n, c, s.rand.Uint64()))
		if part == "" {
			part = m.Info.Part(command)
		}
		if m.Info.Part(command) == part {
			x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Request, Node: c, Text: command})
			at += consensus.Time(s.rand.Below(every))
		}
	}
}

// hideDecision replaces the faults of a run by some that hide a decision from most nodes. Gossip is slow. The second or
// third proposer does not hear the proposer before it. One node reaches no other while the first requests are decided.
// Where nodes forward all messages, a decision stays hidden only if all of this happens together.
func (s *Search) hideDecision(x *scenario.Script) {
	x.Setup.Dials, x.Setup.Options = scenario.Defaults().Dials, slices.Clone(s.setup.Options)
	x.Setup.Clients, x.For = 2, consensus.Second
	for _, o := range s.protocol.Options {
		if strings.HasSuffix(o.Name, "-interval") && !hasOption(&x.Setup, o.Name) {
			x.Setup.Options = append(x.Setup.Options, scenario.Option{Name: o.Name, Value: int64(consensus.Second)})
		}
	}
	x.Setup.Dials[scenario.Pace] = 100_000
	unheard, mute, at := consensus.NodeID(1+s.rand.Below(2)), s.drawNode(x), s.drawTime(100*ms)
	x.Actions = []scenario.Action{{Kind: scenario.Cut, Node: unheard, Peer: unheard%consensus.NodeID(x.Setup.Nodes) + 1}}
	for to := consensus.NodeID(1); int(to) <= x.Setup.Nodes; to++ {
		if to != mute {
			x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Cut, Node: mute, Peer: to})
		}
	}
	x.Actions = append(x.Actions, scenario.Action{At: at + 20*ms, Kind: scenario.Heal, Node: unheard, Peer: x.Actions[0].Peer})
}

// hasOption reports whether a setup sets an option.
func hasOption(x *scenario.Setup, name string) bool {
	return slices.ContainsFunc(x.Options, func(o scenario.Option) bool { return o.Name == name })
}

// loseAnswers replaces the faults of a run. Again and again, no answer reaches the first client for a while, so it repeats
// its request. Meanwhile all nodes restart, and only their disks know that the request was carried out.
func (s *Search) loseAnswers(x *scenario.Script) {
	x.Actions = x.Actions[:0]
	x.Setup.Dials[scenario.Patience] = int64(100*ms) << s.rand.Below(2) // it must not give up before there is a new leader
	for from := consensus.Time(300 * ms); from < x.For; from += 700 * ms {
		restart := from + s.drawTime(300*ms)
		for id := consensus.NodeID(1); int(id) <= x.Setup.Nodes; id++ {
			x.Actions = append(x.Actions,
				scenario.Action{At: from, Kind: scenario.Cut, Node: id, Peer: consensus.Client(1)},
				scenario.Action{At: restart, Kind: scenario.Crash, Node: id},
				scenario.Action{At: restart, Kind: scenario.Restart, Node: id})
		}
		x.Actions = append(x.Actions, scenario.Action{At: restart, Kind: scenario.Heal})
	}
}

// addStages divides a run into short stages. In each stage, another group of nodes can reach each other, and one of
// them tries to lead. So leaders change before they have finished their work.
func (s *Search) addStages(x *scenario.Script) {
	longest := int64(20*ms) << s.rand.Below(5)
	kind := s.rand.Below(int64(len(s.faults))) // The run also has faults of this one kind.
	for at := s.drawTime(100 * ms); at < x.For; at += 5*ms + consensus.Time(s.rand.Below(longest)) {
		var group []consensus.NodeID
		for n := consensus.NodeID(1); int(n) <= x.Setup.Nodes; n++ {
			if s.rand.Below(3) > 0 {
				group = append(group, n)
			}
		}
		if len(group) == 0 {
			continue
		}
		x.Actions = append(x.Actions,
			scenario.Action{At: at, Kind: scenario.Heal},
			scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(group...)}},
			scenario.Action{At: at, Kind: scenario.Timeout, Node: group[s.rand.Below(int64(len(group)))]})
		if s.rand.Below(3) == 0 { // two nodes try at the same time
			x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: group[s.rand.Below(int64(len(group)))]})
		}
		if s.rand.Below(3) == 0 {
			s.faults[kind](s, at+s.drawSpan(80*ms), x)
		}
	}
}

// drawOptions gives some options another value. It prefers small values, which reveal more faults.
func (s *Search) drawOptions(x *scenario.Setup) {
	p := s.protocol
	varyOthers, varyQuorums := s.rand.Below(2) == 0, s.rand.Below(2) == 0
	noOverlap := slices.Contains(x.Off, p.Quorum.Meet)
	lead := 1 + s.rand.Below(1+s.rand.Below(int64(x.Nodes)))
	x.Options = slices.Clone(x.Options)
	for _, o := range p.Options {
		quorum := o.Name == p.Quorum.Lead || o.Name == p.Quorum.Decide
		// Gossip repairs most faults before they matter, unless it is much slower than the timeouts.
		fixedTime := o.Unit == "ms" && (!p.IsByzantine() || s.stalls)
		varies := varyOthers
		if quorum {
			varies = noOverlap || varyQuorums
		}
		if !varies || fixedTime || hasOption(x, o.Name) || o.Name == p.Quorum.Among || !s.mayDraw(&o) {
			continue
		}
		v := o.Min + s.rand.Below(min(o.Max-o.Min, 3)+1)
		switch {
		case o.Unit == "ms":
			v = max(o.Min, min(o.Default/5<<s.rand.Below(8), o.Max))
		case quorum && noOverlap:
			v = 1 + s.rand.Below(int64(x.Nodes))
		case o.Name == p.Quorum.Lead:
			v = lead
		case quorum: // these quorums overlap in one node
			v = int64(x.Nodes) + 1 - lead
		}
		x.Options = append(x.Options, scenario.Option{Name: o.Name, Value: v})
	}
}

// swarmDials are the dials that some runs change, each with its largest value.
var swarmDials = [...]struct {
	dial scenario.Dial
	most int64
}{
	{scenario.Jitter, int64(600 * ms)}, {scenario.LossRate, scenario.Million / 2}, {scenario.Copies, scenario.Million / 4},
	{scenario.Reorder, scenario.Million}, {scenario.DiskTime, int64(40 * ms)}, {scenario.TornTail, scenario.Million},
}

// drawDial gives one of swarmDials another value.
func (s *Search) drawDial(d *scenario.Dials, i int) {
	o := &swarmDials[i]
	d[o.dial] = s.rand.Below(o.most >> s.rand.Below(4))
	if o.dial == scenario.Reorder && s.rand.Below(2) == 0 {
		d[o.dial] = o.most // then every message can be late without holding up others
	}
}

// mutate returns a copy of a run with another seed, or with faults that were moved, added or left out.
func (s *Search) mutate(k keptRun) scenario.Script {
	x := k.Script
	x.Actions = slices.Clone(x.Actions)
	x.Setup.Grow(x.Actions) // faults can hit the machines that are added
	if s.rand.Below(2) == 0 {
		x.Setup.Seed = s.drawSeed()
	}
	if s.rand.Below(3) == 0 {
		s.drawDial(&x.Setup.Dials, int(s.rand.Below(int64(len(swarmDials)))))
	}
	for range 1 + s.rand.Below(3) {
		n := int64(len(x.Actions))
		switch i := s.rand.Below(n); {
		case n == 0 || s.rand.Below(3) == 0:
			at := s.drawTime(x.For)
			if s.rand.Below(4) > 0 {
				at = max(0, k.moments[s.rand.Below(int64(len(k.moments)))]+s.drawSpan(80*ms)-s.drawSpan(40*ms))
			}
			s.faults[s.rand.Below(int64(len(s.faults)))](s, at, &x)
		case s.rand.Below(2) == 0:
			x.Actions = slices.Delete(x.Actions, int(i), int(i)+1)
		default:
			x.Actions[i].At = max(0, x.Actions[i].At+s.drawTime(100*ms)-50*ms)
		}
	}
	x.Setup.Nodes = k.Setup.Nodes
	return x
}
