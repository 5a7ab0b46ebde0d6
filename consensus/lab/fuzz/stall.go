package fuzz

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// The reasons why a cluster makes no progress. Finding.Failure has one of them instead of an invariant. The data is still
// correct, so they are warnings and not violations.
const (
	NoLeader   = "no leader"  // nodes start elections again and again, and none wins
	Duel       = "duel"       // nodes interrupt each other's proposals again and again
	Unanswered = "unanswered" // a node works on a request and never finishes
)

const (
	// stallWaitMin is how long a client must wait without a response before a run counts as stalled.
	stallWaitMin = 4 * consensus.Second
	// faultFreeTime is how long a run must be without faults at its end before it can count as stalled.
	faultFreeTime = stallWaitMin + consensus.Second
	// duelAttemptsMin is the number of attempts to lead from which a stall counts as a duel.
	duelAttemptsMin = 10
)

// progressTracker follows the events of a run, to find out whether the cluster has stalled.
type progressTracker struct {
	initialNodeCount  int
	downNodes         consensus.NodeSet // the nodes that have crashed or are paused
	removedNodeCount  int               // a removed minority does not count as a fault
	cutLinkCount      int
	partitioned       bool
	changedParameters map[parameterKey]bool // the parameters that differ from their defaults
	lastFaultAt       consensus.Time        // the last moment at which a fault was in effect
	clientWaiting     bool                  // a client has sent a request since the last response
	lastResponseAt    consensus.Time
	waitingSince      consensus.Time // when the first unanswered request was sent
	isLeader          map[consensus.NodeID]bool
	leadAttempts      int // since the last response
}

// parameterKey identifies a parameter of one link, or of all links.
type parameterKey struct {
	parameter scenario.Parameter
	from, to  consensus.NodeID
}

// observe processes the next event of the run.
func (p *progressTracker) observe(e *trace.Event, roles []consensus.RoleInfo) {
	p.trackFaults(e)
	p.trackProgress(e, roles)
	if p.hasFault() {
		p.lastFaultAt = e.T
	}
}

// trackFaults records which faults are in effect.
func (p *progressTracker) trackFaults(e *trace.Event) {
	switch e.Kind {
	case trace.Boot, trace.Wake:
		p.downNodes.Remove(e.Node)
	case trace.Pause, trace.Crash:
		p.downNodes.Add(e.Node)
	case trace.Removed:
		p.downNodes.Remove(e.Node)
		p.removedNodeCount++
	case trace.Cut:
		p.cutLinkCount++
	case trace.Heal:
		p.cutLinkCount--
	case trace.Partition:
		p.partitioned = e.Group() > 0 || e.NodeSet().Len() > 0
	case trace.Parameter:
		defaults := scenario.Defaults().Parameters
		if key := (parameterKey{scenario.Parameter(e.Setting()), e.Node, e.Peer}); e.Value() == defaults[e.Setting()] {
			delete(p.changedParameters, key)
		} else {
			p.changedParameters[key] = true
		}
	}
}

// trackProgress records requests, answers, leaders and attempts to lead.
func (p *progressTracker) trackProgress(e *trace.Event, roles []consensus.RoleInfo) {
	switch e.Kind {
	case trace.Crash:
		p.isLeader[e.Node] = false
	case trace.Invoke:
		if e.Node.IsClient() && !p.clientWaiting {
			p.clientWaiting, p.waitingSince = true, e.T
		}
	case trace.Response:
		p.clientWaiting = false
		p.leadAttempts = 0
		p.lastResponseAt = e.T
	case trace.Role:
		p.isLeader[e.Node] = roles[e.Role()].IsLeader
		if roles[e.Role()].CollectsVotes {
			p.leadAttempts++
		}
	}
}

func (p *progressTracker) hasFault() bool {
	networkFault := p.cutLinkCount > 0 || p.partitioned
	nodeFault := p.downNodes.Len() > 0 || 2*p.removedNodeCount >= p.initialNodeCount
	return networkFault || nodeFault || len(p.changedParameters) > 0
}

// hasRecovered reports whether a client got a response more than half a second after the last fault.
func (p *progressTracker) hasRecovered() bool {
	return p.lastResponseAt > p.lastFaultAt+consensus.Second/2
}

// stallReason returns why the cluster makes no progress at the end of a run. It returns "" if the cluster makes
// progress, or if a fault was in effect shortly before.
func (p *progressTracker) stallReason(now consensus.Time, protocol *consensus.Protocol) string {
	if !p.clientWaiting || p.waitingSince > now-stallWaitMin || p.lastFaultAt > now-faultFreeTime {
		return ""
	}
	hasLeader := false
	for _, leads := range p.isLeader { // in any order: one is enough
		hasLeader = hasLeader || leads
	}
	switch {
	case protocol.Leaderless && p.leadAttempts >= duelAttemptsMin:
		return Duel
	case !protocol.Leaderless && !hasLeader:
		return NoLeader
	}
	return Unanswered
}

// NewStallCampaign returns a campaign for runs that make no progress, although a majority of the nodes is up and connected.
// Rules that are off but not needed for liveness are switched back on. It returns an error if the setup is invalid, or if
// such a campaign cannot find anything.
func NewStallCampaign(setup scenario.Setup, seed uint64) (*Campaign, error) {
	a, err := catalog.Algorithm(setup.Engine)
	if err != nil {
		return nil, err
	}
	requestedOff := setup.RulesOff
	setup.RulesOff = slices.DeleteFunc(slices.Clone(requestedOff), func(id string) bool {
		r, ok := a.Protocol.Rule(id)
		return ok && !a.Protocol.Rules[r-1].NeededForLiveness
	})
	if len(requestedOff) > 0 && len(setup.RulesOff) == 0 {
		return nil, errors.New("none of the rules that are off is needed for progress, so there is no stall to find")
	}
	return newStallCampaign(setup, seed)
}

func newStallCampaign(setup scenario.Setup, seed uint64) (*Campaign, error) {
	s, err := newFuzzer(setup, seed)
	if err != nil {
		return nil, err
	}
	s.seeksStalls = true
	return &Campaign{Fuzzer: *s}, nil
}

// drawFaultsThenCalm replaces the faults and the load of a run. The new faults begin in the first second, and a long
// time without faults follows.
func (s *Fuzzer) drawFaultsThenCalm(run *scenario.Script) {
	faultsEnd := s.drawTime(consensus.Second)
	run.Actions = run.Actions[:0]
	run.Setup.Parameters = scenario.Defaults().Parameters // progressTracker counts any other value as a fault
	if !s.oneIn(4) {
		s.addFaultsBefore(run, faultsEnd)
	}
	if len(s.protocol.Operations) > 0 && s.oneIn(2) {
		s.removeMinority(run, faultsEnd)
	}
	faultsEnd = max(faultsEnd, endOfActions(run.Actions))
	run.Actions = append(run.Actions, scenario.Action{At: faultsEnd, Kind: scenario.Heal})
	if s.oneIn(2) { // lose messages from the start of the run until faultsEnd
		loss := scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.LossRate, Value: scenario.Million / 2 >> s.rand.Below(3)}
		run.Actions = append(run.Actions, loss, scenario.Action{At: faultsEnd, Kind: scenario.SetParameter, Parameter: scenario.LossRate})
	}
	run.Duration = faultsEnd + faultFreeTime
	s.drawStallSetup(&run.Setup)
}

// addFaultsBefore chooses some kinds of faults, and adds such faults at random times before end.
func (s *Fuzzer) addFaultsBefore(run *scenario.Script, end consensus.Time) {
	kindCount := int64(len(faultsWithoutClockSkew))
	faultMask := 1 + s.rand.Below(1<<kindCount-1) // bit i: this run has faults of kind i
	for at := consensus.Time(0); at < end; at += consensus.Time(1 + s.rand.Below(int64(200*ms))) {
		if i := s.rand.Below(kindCount); faultMask>>i&1 != 0 {
			faultsWithoutClockSkew[i](s, at, run)
		}
	}
}

// endOfActions returns when all actions have happened and all pauses are over.
func endOfActions(actions []scenario.Action) (end consensus.Time) {
	for _, a := range actions {
		end = max(end, a.At)
		if a.Kind == scenario.Pause {
			end = max(end, a.At+consensus.Time(a.Value))
		}
	}
	return end
}

// drawStallSetup draws a load and timeouts with which a cluster may stall.
func (s *Fuzzer) drawStallSetup(setup *scenario.Setup) {
	// The load is 20 to 160 commands a second.
	setup.Parameters[scenario.Pace] = 20_000 << s.rand.Below(4)
	if s.oneIn(2) { // without jitter, competing nodes keep acting at the same time
		setup.Parameters[scenario.Jitter] = 0
	}
	setup.Clients = 1 + int(s.rand.Below(6))
	for _, o := range s.protocol.Options { // the first timeouts of a round may be too short for the network
		if strings.HasPrefix(o.Name, "timeout-") && !hasOption(setup, o.Name) && s.oneIn(2) {
			setup.Options = append(setup.Options, scenario.Option{Name: o.Name, Value: o.Min})
		}
	}
}

// removeMinority removes up to a minority of the nodes permanently. It does so in the middle of an election, which leaves
// the remaining nodes in different states. Only algorithms whose members can change get this fault, because the quorums
// of other algorithms may need more than a majority.
func (s *Fuzzer) removeMinority(run *scenario.Script, at consensus.Time) {
	run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: s.drawNode(run)})
	for range (run.Setup.Nodes - 1) / 2 {
		run.Actions = append(run.Actions,
			scenario.Action{At: at + s.drawTime(80*ms), Kind: scenario.Remove, Node: s.drawNode(run)})
	}
}
