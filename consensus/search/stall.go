package search

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// The reasons why a cluster makes no progress. Found.Broke has one of them instead of an invariant. The data is still
// correct, so they are warnings and not violations.
const (
	NoLeader   = "no leader"  // nodes stand for election again and again, and nobody wins
	Duel       = "duel"       // nodes interrupt each other's proposals again and again
	Unanswered = "unanswered" // a node works on a request and never finishes
)

const (
	// stalledFor is how long a client must wait without an answer before a run counts as stalled.
	stalledFor = 4 * consensus.Second
	// faultFreeTime is how long a run must be without faults at its end before it can count as stalled.
	faultFreeTime = stalledFor + consensus.Second
	// duelTries is the number of attempts to lead from which a stall counts as a duel.
	duelTries = 10
)

// progress tracks whether a cluster makes progress.
type progress struct {
	nodes        int                       // the number of nodes at the beginning
	down         consensus.NodeSet         // the nodes that have crashed or are paused
	gone         int                       // machines that are gone for good; a minority of them is no fault
	cuts         int                       // links that are cut
	partitioned  bool                      // there is a partition
	changedDials map[dialPlace]bool        // dials that are not as usual
	lastFault    consensus.Time            // the last moment at which a fault was in effect
	waits        bool                      // a client has asked since the last answer
	lastAnswer   consensus.Time            // the time of the last answer
	waitingSince consensus.Time            // when the first unanswered request was sent
	leads        map[consensus.NodeID]bool // by node: whether it is a leader
	tries        int                       // attempts to lead since the last answer
}

// dialPlace identifies a dial of one link, or of all links.
type dialPlace struct {
	dial     scenario.Dial
	from, to consensus.NodeID
}

// observe takes the next event of the run.
func (p *progress) observe(e *trace.Event, roles []consensus.RoleInfo) {
	switch e.Kind {
	case trace.Boot, trace.Wake:
		p.down.Remove(e.Node)
	case trace.Pause:
		p.down.Add(e.Node)
	case trace.Removed:
		p.down.Remove(e.Node)
		p.gone++
	case trace.Crash:
		p.down.Add(e.Node)
		p.leads[e.Node] = false
	case trace.Cut:
		p.cuts++
	case trace.Heal:
		p.cuts--
	case trace.Partition:
		p.partitioned = e.Sub > 0 || e.NodeSet().Len() > 0
	case trace.Dial:
		usual := scenario.Defaults().Dials
		if at := (dialPlace{scenario.Dial(e.Sub), e.Node, e.Peer}); trace.Wide(e.A, e.B) == usual[e.Sub] {
			delete(p.changedDials, at)
		} else {
			p.changedDials[at] = true
		}
	case trace.Invoke:
		if e.Node.IsClient() && !p.waits {
			p.waits, p.waitingSince = true, e.T
		}
	case trace.Answer:
		p.waits, p.tries, p.lastAnswer = false, 0, e.T
	case trace.Role:
		p.leads[e.Node] = roles[e.Sub].Leads
		if roles[e.Sub].Seeks {
			p.tries++
		}
	}
	if p.cuts > 0 || p.partitioned || p.down.Len() > 0 || 2*p.gone >= p.nodes || len(p.changedDials) > 0 {
		p.lastFault = e.T
	}
}

// recovered reports whether clients get answers although nothing has been broken for a while.
func (p *progress) recovered() bool { return p.lastAnswer > p.lastFault+consensus.Second/2 }

// stallReason returns why the cluster makes no progress at the end of a run. It returns "" if the cluster makes
// progress, or if a fault was in effect shortly before.
func (p *progress) stallReason(now consensus.Time, protocol *consensus.Protocol) string {
	if !p.waits || p.waitingSince > now-stalledFor || p.lastFault > now-faultFreeTime {
		return ""
	}
	leader := false
	for _, leads := range p.leads { // in any order: one is enough
		leader = leader || leads
	}
	switch {
	case protocol.Leaderless && p.tries >= duelTries:
		return Duel
	case !protocol.Leaderless && !leader:
		return NoLeader
	}
	return Unanswered
}

// NewStalls returns a hunt for runs without progress, although a majority of the nodes is up and all of these reach
// each other. It switches rules on again if progress does not depend on them. The error says why it cannot find
// anything.
func NewStalls(setup scenario.Setup, seed uint64) (*Hunt, error) {
	a, err := registry.Algorithm(setup.Engine)
	if err != nil {
		return nil, err
	}
	all := setup.Off
	setup.Off = slices.DeleteFunc(slices.Clone(all), func(id string) bool {
		r, ok := a.Protocol.Rule(id)
		return ok && !a.Protocol.Rules[r-1].Progress
	})
	if len(all) > 0 && len(setup.Off) == 0 {
		return nil, errors.New("nobody gets stuck without what is switched off")
	}
	return newStalls(setup, seed)
}

func newStalls(setup scenario.Setup, seed uint64) (*Hunt, error) {
	s, err := newSearch(setup, seed)
	if err != nil {
		return nil, err
	}
	s.stalls = true
	return &Hunt{Search: *s}, nil
}

// drawFaultsThenCalm replaces the faults and the load of a run. The new faults begin in the first second, and a long
// time without faults follows.
func (s *Search) drawFaultsThenCalm(x *scenario.Script) {
	end := s.drawTime(consensus.Second)
	x.Actions = x.Actions[:0]
	if s.rand.Below(4) > 0 {
		count := int64(len(faultsWithRightClocks))
		kinds := 1 + s.rand.Below(1<<count-1) // the faults of this run, as bits
		for at := consensus.Time(0); at < end; at += consensus.Time(1 + s.rand.Below(int64(200*ms))) {
			if i := s.rand.Below(count); kinds>>i&1 != 0 {
				faultsWithRightClocks[i](s, at, x)
			}
		}
	}
	if len(s.protocol.Operations) > 0 && s.rand.Below(2) == 0 {
		s.loseMinority(x, end)
	}
	for _, a := range x.Actions { // The calm begins after the last restart, and after the last pause.
		end = max(end, a.At)
		if a.Kind == scenario.Pause {
			end = max(end, a.At+consensus.Time(a.Value))
		}
	}
	x.Actions = append(x.Actions, scenario.Action{At: end, Kind: scenario.Heal})
	if s.rand.Below(2) == 0 { // until then, messages get lost
		loss := scenario.Action{Kind: scenario.Turn, Dial: scenario.LossRate, Value: scenario.Million / 2 >> s.rand.Below(3)}
		x.Actions = append(x.Actions, loss, scenario.Action{At: end, Kind: scenario.Turn, Dial: scenario.LossRate})
	}
	x.For = end + faultFreeTime
	x.Setup.Dials = scenario.Defaults().Dials
	x.Setup.Dials[scenario.Pace] = 20_000 << s.rand.Below(4)
	if s.rand.Below(2) == 0 { // without jitter, nodes that compete stay in step
		x.Setup.Dials[scenario.Jitter] = 0
	}
	x.Setup.Clients = 1 + int(s.rand.Below(6))
	for _, o := range s.protocol.Options { // the first timeouts of a round may be too short for the network
		if strings.HasPrefix(o.Name, "timeout-") && !hasOption(&x.Setup, o.Name) && s.rand.Below(2) == 0 {
			x.Setup.Options = append(x.Setup.Options, scenario.Option{Name: o.Name, Value: o.Min})
		}
	}
}

// loseMinority takes as many machines away for good as a majority allows. They go in the middle of an election, which
// leaves the others in different states. Only algorithms whose members can change get this fault: the quorums of the
// others may need more than a majority.
func (s *Search) loseMinority(x *scenario.Script, at consensus.Time) {
	x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: s.drawNode(x)})
	for range (x.Setup.Nodes - 1) / 2 {
		x.Actions = append(x.Actions, scenario.Action{At: at + s.drawTime(80*ms), Kind: scenario.Remove, Node: s.drawNode(x)})
	}
}
