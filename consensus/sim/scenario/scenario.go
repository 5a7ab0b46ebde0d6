// Package scenario describes a run: the [Setup] at its beginning, and the [Action]s during it. These two
// determine the run completely. Both have a text form, the script (see [Script]). Users and tests write
// scripts, and a recording can be printed as one.
//
// Where to look:
//
//	scenario.go  Setup, Action, and the bounds of both
//	parameter.go the parameters of the simulation, such as latency, that a user can change
//	option.go    the values of an algorithm's options as text
//	idle.go      options that other options keep from having any effect
//	realnames.go hints for the names of real systems' settings and presets
//	retries.go   when and where a client sends a command again
//	text.go      scripts and their parser; docs/scripts.md describes them
//	setup.go     the lines before the first action
//	print.go     scripts in their canonical form
//	edit.go      changes to a script, such as converting it for another algorithm
//	log.go       the lines that describe a node's log
//	action.go    the lines of actions
//	operation.go the operations in the line of an operator
//	lie.go       the line that makes a node Byzantine
//	partial.go   the cuts of partial connectivity
//	plugin.go    how scripts name the file of an engine that a user supplies
//	views.go     what the page can show
//	figure.go    the name and the look of a script's figure
//	marker.go    captions
//	epoch.go     the epochs of a run, as scripts name them
//	validate.go  what is allowed: in general (Validate), and for one algorithm (ValidateFor)
//	typing.go    line ends, spaces and slips, as all typed formats read them
//	typo.go      suggestions for misspelled words
//	hosts.go     the names of nodes and clients
//	hostname.go  hosts in sentences for people
//	shorthand.go lines with several nodes, and repetitions
//	time.go      how durations and times of day are read
//	timetext.go  how they are written for people
//	value.go     shares, rates and numbers as text
//	scanner.go   words, quoted texts, and names of nodes
package scenario

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// Setup is what a run starts from. Defaults gives a Setup that works.
type Setup struct {
	Engine        string             // name of a registered algorithm: "raft"
	File          uint64             // the digest of the file of a plugin; 0 for all others
	EarlierEpochs Epochs             // the epochs with which an old recording was made; zero: the current epochs
	Machine       string             // name of a replicated state machine: "kv"
	Nodes         int                // 1 to NodesMax; the page offers 1 to 10
	Clients       int                // 0 to ClientsMax
	ClientNames   []string           // what the first clients are called; they do not affect the run
	Hosts         []string           // what the first nodes are called; they do not affect the run
	Starts        consensus.Duration // the time of day at which the run starts, since midnight; it does not affect the run
	HasStart      bool               // Starts is given; midnight is a valid start
	Seed          uint64
	Parameters    Parameters                  // the initial values for all links and nodes
	Options       []Option                    // engine options that differ from their defaults
	RulesOff      []string                    // IDs of the rules that are off from the beginning
	Disks         map[consensus.NodeID][]byte // the initial contents of disks, in the engine's encoding; other disks are empty
}

// Option is an engine's option by name.
type Option struct {
	Name  string
	Value int64
	// Verbatim replaces Value in Edit and ActionsOf, which have no protocol to interpret the text with.
	Verbatim string
}

// NeedsAccurateClocks reports whether the setup has an option, such as a lease, that is safe only while clocks and
// timers are accurate.
func (s *Setup) NeedsAccurateClocks(p *spec.Protocol) bool {
	return slices.ContainsFunc(p.Options, func(o spec.OptionInfo) bool {
		return o.AssumesBoundedClockDrift && s.OptionValue(p, o.Name) != 0
	})
}

// ClockOption returns the first option that is on and has ReadsClock set, or nil.
func (s *Setup) ClockOption(p *spec.Protocol) *spec.OptionInfo {
	for i := range p.Options {
		if o := &p.Options[i]; o.ReadsClock && s.OptionValue(p, o.Name) != 0 {
			return o
		}
	}
	return nil
}

// ClientName returns the name that the setup gives a client, or "".
func (s *Setup) ClientName(id consensus.NodeID) string {
	if id.IsClient() && int(id-consensus.ClientFirst) < len(s.ClientNames) {
		return s.ClientNames[id-consensus.ClientFirst]
	}
	return ""
}

// HostName returns the name that the setup gives a node, or "".
func (s *Setup) HostName(id consensus.NodeID) string {
	if id.IsNode() && int(id) <= len(s.Hosts) {
		return s.Hosts[id-1]
	}
	return ""
}

// Day is the time after which the times of day repeat.
const Day = 24 * 3600 * consensus.Second

// TimeOfDay returns the time since midnight at a moment of the run. It returns false if the setup has no start.
func (s *Setup) TimeOfDay(t consensus.Time) (consensus.Duration, bool) {
	return (s.Starts + t) % Day, s.HasStart
}

// Settings returns the settings that the engines start with. It skips options and rules that p does not have.
func (s *Setup) Settings(p *spec.Protocol) consensus.Settings {
	settings := consensus.Settings{Options: p.Defaults()}
	for _, o := range s.Options {
		if i := p.OptionIndex(o.Name); i >= 0 {
			settings.Options[i] = o.Value
		}
	}
	for _, id := range s.RulesOff {
		if r, ok := p.Rule(id); ok {
			settings.Off = settings.Off.With(r)
		}
	}
	return settings
}

// OptionValue returns the value that the setup gives an option, or else its default. It returns 0 for an unknown option.
func (s *Setup) OptionValue(p *spec.Protocol, name string) int64 {
	i := p.OptionIndex(name)
	if i < 0 {
		return 0
	}
	for _, o := range slices.Backward(s.Options) { // as in Settings, the last value wins
		if o.Name == name {
			return o.Value
		}
	}
	return p.Options[i].Default
}

// Parameter names a parameter of the simulation that a user can change during a run.
type Parameter uint8

// The parameters. ParameterInfo.Scope says which of them can differ between links and nodes.
const (
	Latency    Parameter = iota + 1 // one-way, Duration, 0 to LatencyMax
	Jitter                          // added at random, uniformly from 0 to this, 0 to LatencyMax
	LossRate                        // share of messages lost, in parts per million
	Copies                          // share of messages duplicated, in parts per million
	Reorder                         // share of messages that later ones may overtake, in parts per million
	DiskTime                        // how long a write takes, Duration, 0 to LatencyMax
	TornTail                        // share of crashes during a write that leave a part of it, in parts per million
	Patience                        // how long a client waits before it asks again, Duration, 1 ms to a minute
	Pace                            // commands of the built-in load per second of virtual time, in thousandths; 0: no load
	Service                         // the service outside the cluster: ServiceNone, ServiceOpen or ServiceFenced
	Processor                       // how long a node needs for each message that it receives or sends, Duration, 0 to a second
	Bandwidth                       // how fast a node sends, to all receivers together, in kilobits per second; 0: no limit
	Contention                      // the share of the load that comes from consensus.MachineInfo.ContendedLoad, in parts per million
	parametersEnd
)

// Million is 100% in parts per million.
const Million = 1_000_000

// Bounds of the parameters.
const (
	// LatencyMax bounds every latency parameter.
	LatencyMax = 60 * consensus.Second
	// PatienceMin and PatienceMax bound a client's wait.
	PatienceMin = consensus.Millisecond
	PatienceMax = 60 * consensus.Second
	// PaceMax bounds the load: 100,000 commands a second, in thousandths.
	PaceMax = 100_000_000
	// BandwidthMax bounds the bandwidth: 100,000 Mbit/s, in kilobits per second.
	BandwidthMax = 100_000_000
)

// Values of the parameter Service.
const (
	ServiceNone   = iota // there is no service
	ServiceOpen          // it accepts every write
	ServiceFenced        // it refuses a write with an older fencing token than the largest that it has seen
)

// Parameters holds a value for each parameter, at its index.
type Parameters [parametersEnd]int64

// Defaults returns the setup that the page opens with: five nodes, one client, 10 to 20 ms for
// a message, 0.2 ms for a write.
func Defaults() Setup {
	s := Setup{Engine: defaultEngine, Machine: "kv", Nodes: 5, Clients: 1, Seed: 1}
	for d := range s.Parameters {
		s.Parameters[d] = ParameterTable[d].Default
	}
	return s
}

// DefaultMachine returns the name of the state machine that an algorithm starts with.
func DefaultMachine(p *spec.Protocol) string { return cmp.Or(p.Machine, Defaults().Machine) }

// ActionKind says what an Action does. The comment of each kind names the fields that it uses.
type ActionKind uint8

// The kinds of actions.
const (
	Crash        ActionKind = iota + 1 // Node stops at once and loses what is not durable
	Restart                            // Node starts from its disk; if it is shutting down, as soon as it has halted
	Timeout                            // Node's timer Timer expires now
	Request                            // client Node sends the command Text, first to node Peer (None: the client chooses)
	Cut                                // messages from Node to Peer are lost from now on
	Heal                               // messages from Node to Peer arrive again; both None: ends all cuts and partitions
	Partition                          // nodes of different Groups cannot reach one another; nodes in no group form one more
	Drop                               // Message, which is in flight, is lost
	Copy                               // Message, which is in flight, arrives a second time
	Hold                               // Message, which is in flight, arrives later by Value
	SetParameter                       // Parameter is set to Value for the link Node to Peer; Peer None: for Node; both None: everywhere
	SetClock                           // Node's clock: offset Value (a Duration), drift Drift ppm
	SetOption                          // engine option Text is set to Value
	SwitchOff                          // rule Text is switched off
	SwitchOn                           // rule Text is switched on again
	Pause                              // Node, which may be a client, does nothing for the Duration Value; then it continues
	Wake                               // Node ends its pause now
	Lie                                // the yes or no in Message, which is in flight, is inverted
	Wipe                               // Node's disk is erased; if the node runs, it crashes first and then starts again
	Add                                // Node, the next unused number, is created; it is not a member until an operator adds it
	Remove                             // Node is shut down permanently; it stays a member until an operator removes it
	Operate                            // an operator asks node Peer (None: the leader) for the operations in Text
	Byzantine                          // from now on Node lies to Groups[0]; Value is the spec.Lie
	Deliver                            // Message, which is held, goes on to its receiver
	DeliverAll                         // all held messages go on
	Manual                             // from now on, messages between nodes are held, and timers are suspended
	Automatic                          // all held messages go on, and timers resume
	Retry                              // the suspended timeout of client Node expires now
	Stop                               // Node shuts down cleanly; see consensus.InputStop
	Kill                               // Node's process ends, but its operating system keeps running; see consensus.InputKill
	actionKindsEnd
)

// TakesDown reports whether k is Crash, Stop or Kill.
func (k ActionKind) TakesDown() bool { return k == Crash || k == Stop || k == Kill }

// Action is one thing that a person does to a run at a moment of virtual time. It happens
// after all other events of that moment.
//
// A Byzantine without Groups lies to everybody. The exception is spec.TwoFaced, which deceives half of the honest
// nodes.
//
// An action on a message names it by its send number, Message. If that is 0, it means the next message
// with the name Text on the link from Node to Peer: the first of those in flight, or else the next that is sent.
type Action struct {
	At         consensus.Time
	Kind       ActionKind
	Node, Peer consensus.NodeID
	Timer      consensus.TimerID
	Parameter  Parameter
	Message    uint32 // send number, or 0
	Drift      int32  // parts per million, -DriftMax to DriftMax
	Value      int64
	Groups     []consensus.NodeSet // at most GroupsMax
	Text       string              // at most consensus.CommandMax bytes
	Verbatim   string              // see Option.Verbatim
}

// Bounds of a scenario.
const (
	// ActionsMax is the largest number of actions of a run.
	ActionsMax = 10_000
	// GrownNodesMax is the largest number of nodes that a cluster can reach through Add actions.
	GrownNodesMax = 9
	// GroupsMax is the largest number of groups of a partition.
	GroupsMax = 8
	// OptionsMax is the largest number of options of a Setup.
	OptionsMax = 64
	// RulesOffMax is the largest number of rules that a Setup switches off.
	RulesOffMax = 64
	// NameMax is the largest length of the name of an engine, machine, option or rule, in bytes.
	NameMax = 64
	// TitleMax is the largest length of a title, in bytes.
	TitleMax = 120
	// DiskMax is the largest size of a disk at the beginning, in bytes.
	DiskMax = 64 << 10
	// OptionValueMax bounds the absolute value of an option.
	OptionValueMax = 1 << 60
	// TextMax is the largest size of a scenario's text form, in bytes.
	TextMax = 1 << 20
	// OffsetMax bounds the absolute offset of a clock.
	OffsetMax = 60 * consensus.Second
	// DriftMax bounds the absolute drift of a clock, in parts per million.
	DriftMax = 100_000
	// RunMax bounds the virtual time of a run.
	RunMax = 3600 * consensus.Second
)
