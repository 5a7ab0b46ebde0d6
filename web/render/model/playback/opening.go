package playback

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// FigureStart returns the default moment at which a figure begins and a picture is taken: the first marker, or else
// the first message. If the only marker comes after the first message, it may be the end of the run, so it is
// ignored.
func FigureStart(run *view.Run, markers []scenario.Marker) view.Cursor {
	start := firstMessageMidway(run)
	if len(markers) > 1 || len(markers) == 1 && markers[0].At < start.T {
		return run.CursorAt(markers[0].At)
	}
	return start
}

// firstMessageMidway returns the moment at which the first message between nodes is half-way. If there is no
// such message, it returns the result of Opening.
func firstMessageMidway(run *view.Run) view.Cursor {
	for i := range min(run.Len(), openingEventsMax) {
		if e := run.Event(i); e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode() {
			return run.CursorAt(e.T + (e.Arrival()-e.T)/2)
		}
	}
	return Opening(run)
}

// openingLeadTime is the time between the start of playback and the first timeout. A visitor sees that timer expire,
// and a leader within five seconds.
const openingLeadTime = 12 * consensus.Millisecond

// openingEventsMax bounds the events that are searched for the first timeout or message.
const openingEventsMax = 4096

// FirstRun returns the run that a new visitor sees, on the page and in the picture that is shown while the page loads.
func FirstRun() scenario.Script {
	const command = "set x 1" // the first example write of the default state machine
	setup := scenario.Defaults()
	setup.ClientNames = []string{"Alice", "Bob"}
	return Introduction{}.Script(setup, command)
}

// SingleDecision returns single-decree Paxos as it is taught: three nodes, and a client for each of them. Learners rarely
// poll for decisions and preempted proposers wait longer, so that the messages on the screen are those of the two phases.
func SingleDecision(seed uint64) scenario.Setup {
	setup := scenario.Defaults()
	setup.Engine, setup.Nodes, setup.Clients, setup.Seed = "synod", 3, 3, seed
	setup.ClientNames = []string{"Alice", "Bob", "Carol"}
	setup.Options = []scenario.Option{
		{Name: "back-off-min", Value: int64(100 * consensus.Millisecond)},
		{Name: "learn-interval", Value: int64(60 * consensus.Second)},
	}
	return setup
}

// FirstDecision returns the script with which Paxos opens. Its seed is fixed, so that Bob's ballot overtakes Alice's
// and the duel is short.
func FirstDecision() scenario.Script {
	return scenario.Script{Setup: SingleDecision(scenario.Defaults().Seed), Actions: []scenario.Action{
		{At: consensus.Millisecond, Kind: scenario.Request, Node: consensus.Client(1), Peer: 1, Text: "propose 1 red"},
		{At: 15 * consensus.Millisecond, Kind: scenario.Request, Node: consensus.Client(2), Peer: 3, Text: "propose 1 blue"},
	}}
}

// An Introduction is how the playground opens an algorithm.
type Introduction struct {
	Stage  scenario.Stage // its best picture
	Nodes  int            // the fewest that show its idea
	Lesson string         // the name of the lesson that explains it

	System string // the title of the run, if the system that it stands for is not named like the algorithm
	Preset string // the name of the preset with that system's settings; may be empty

	SkipsElection bool             // it serves requests from the start
	FirstLeader   consensus.NodeID // times out at once, where a race between timers would produce two leaders; may be None

	Machine  string // the state machine that replaces the default one; may be empty
	Requests string // script lines that demonstrate Machine
	HasTiers bool   // see spec.Protocol.HasFixedTiers; the page needs this before it has the protocol
	HasCut   bool   // the main button cuts some of the leader's links instead of making a partition; see view.Presenter

	ClientNames []string           // nil for those of FirstRun
	Latency     consensus.Duration // 0 for the default network
}

// Apply adapts a default setup.
func (in Introduction) Apply(setup *scenario.Setup) {
	setup.Nodes = in.Nodes
	if in.ClientNames != nil && setup.Machine == in.Machine {
		setup.ClientNames = in.ClientNames
	} else {
		setup.ClientNames = FirstRun().Setup.ClientNames
	}

	if in.Latency > 0 {
		const step = consensus.Millisecond / 10 // more digits would not fit into the setting's field
		setup.Parameters[scenario.Latency] = int64(in.Latency)
		setup.Parameters[scenario.Jitter] = int64(in.Latency / 3 / step * step)
	}
}

// Script returns a run in which the first client sends a command, after a typical first election if there is one. The
// command may be empty.
func (in Introduction) Script(setup scenario.Setup, command string) scenario.Script {
	script := scenario.Script{Setup: setup}
	write := scenario.Action{At: 230 * consensus.Millisecond, Kind: scenario.Request, Node: consensus.Client(1), Text: command}
	if in.FirstLeader != consensus.None {
		script.Actions = append(script.Actions, scenario.Action{At: openingLeadTime, Kind: scenario.Timeout, Node: in.FirstLeader})
		write.At = 50 * consensus.Millisecond
	} else if in.SkipsElection {
		write.At = openingLeadTime
	}
	if command != "" {
		script.Actions = append(script.Actions, write)
	}
	return script
}

// PosterLoopDuration is how long the animated poster of the first run plays before it starts again.
const PosterLoopDuration = 15 * consensus.Second

// Opening returns the moment at which a new run starts to play: shortly before the first election timeout, or
// another timer that is drawn as an arc, expires. Nothing happens before that, unless the nodes vote at once
// or start with an appointed leader. A single decision that starts with a request opens when that arrives, because
// the flow is empty until then.
func Opening(run *view.Run) view.Cursor {
	if run.Cluster().Protocol.HasFixedTiers() {
		return run.CursorAt(0)
	}
	firstExpiry := firstArcExpiry(run)
	startsWithRequest := run.HidesSlots() && len(run.Index.Requests) > 0 && run.Event(int(run.Index.Requests[0].InvokeEvent)).T == 0
	for i := range min(run.Len(), openingEventsMax) {
		e := run.Event(i)
		if startsWithRequest && e.Kind == trace.Deliver {
			return run.CursorAt(e.T)
		}
		if e.Kind == trace.TimerFire && hasArc(run, e.Timer()) || e.Kind == trace.Role && run.Role(e.Role()).ChangesVote {
			firstExpiry = e.T
			break
		}
	}
	return run.CursorAt(max(0, firstExpiry-openingLeadTime))
}

// hasArc reports whether a timer is drawn as an arc around its node.
func hasArc(run *view.Run, timer consensus.TimerID) bool {
	return int(timer) < len(run.Protocol.Timers) && run.Protocol.Timers[timer].DrawnAsArc
}

// firstArcExpiry returns when the first running timer with an arc will expire; 0 when there is none.
func firstArcExpiry(run *view.Run) consensus.Time {
	var first consensus.Time
	if run.Head() == nil {
		return 0
	}
	for i := range run.Head().Nodes {
		for k, t := range run.Head().Nodes[i].Timers {
			if t.IsSet() && hasArc(run, consensus.TimerID(k)) && (first == 0 || t.Due < first) {
				first = t.Due
			}
		}
	}
	return first
}
