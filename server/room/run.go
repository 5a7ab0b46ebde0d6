package room

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// run is the current run of a room: one World, its trace, and where its nodes run. An owner can load
// another one (loadRun).
type run struct {
	number       uint32 // from 1
	script       scenario.Script
	lesson       string // the name of the lesson that explains it, "" if there is none
	protocol     *consensus.Protocol
	machine      *consensus.MachineInfo
	world        *sim.World
	host         *host
	tape         *tape     // nil unless each tab runs an own engine, see own.go
	log          trace.Log // the events; the World keeps their texts
	actions      []doneAction
	scriptSize   int  // bytes of its recording
	endedEarly   bool // the room or the relay has ended the run
	state        frame.RoomState
	seats        []seat // by NodeID-1
	earlierBoots uint32 // the last boot number of earlier runs; late answers of tabs may still carry it

	questions  questions
	game       game
	nodeTraces [NodesMax + 1]nodeTrace // by NodeID, while a game is secret

	// How the World advances, see world.go.
	currentWork   *sim.Work      // the work that the World waits for; nil if there is none
	pendingOps    []operation    // to be done as soon as no work is under way
	stepping      bool           // the World runs only up to the next interesting event
	targetTime    consensus.Time // the World may run up to this time
	stoppedMidway bool           // runWorld has stopped early, and has to be called again at once

	// Frames that are encoded once for all tabs.
	openedFrame []byte // frame.Opened; nil until a tab needs it
	head        head
	lastChunk   chunk // the piece of the trace that was encoded last

	horizon consensus.Time // after a restart, the stored run is replayed up to this time
}

// host has the relay's engine for each node, and reports their steps and crashes to the room.
type host struct {
	sim.Host
	onStep  func(*sim.Work) // may be nil
	onCrash func(consensus.NodeID)
	ioBytes int // read and written by the engines

	scriptSize    *int // points to run.scriptSize
	commandEffort int  // the effort for the commands that state machines have applied
}

func (h *host) Step(w *sim.Work, out *consensus.Effects) {
	if h.onStep != nil {
		h.onStep(w)
	}
	h.Host.Step(w, out)
	h.ioBytes += sim.BytesOfStep(&w.Input, out)
	for i := range out.Notes {
		if out.Notes[i].Kind == consensus.NoteApply {
			h.commandEffort += min(*h.scriptSize/stateBytesPerEffort, commandEffortMax)
		}
	}
}

func (h *host) Crash(id consensus.NodeID) {
	h.Host.Crash(id)
	h.onCrash(id)
}

// newRun makes the run of a script, at its beginning. The error describes what is wrong with the script.
func (r *Room) newRun(number uint32, script string) (*run, error) {
	parsed, err := scenario.ParseFor(script, registry.Known())
	if err != nil {
		return nil, err
	}
	parsed.Setup.EarlierEpochs = scenario.Epochs{} // Tabs run the present engines.
	if parsed.Setup.Nodes > NodesMax {
		return nil, phrase.Errorf("a room has at most {1} nodes, and this script has {2}", NodesMax, parsed.Setup.Nodes)
	}
	config, err := r.worldConfig(parsed.Setup)
	if err != nil {
		return nil, err
	}
	created := &run{
		number: number, script: parsed, protocol: config.Algorithm.Protocol, machine: config.Machine.Info,
		host:  &host{Host: sim.NewHost(&config), onCrash: r.onCrash},
		seats: make([]seat, parsed.Setup.Nodes, max(parsed.Setup.Nodes, scenario.GrownNodesMax)), scriptSize: len(parsed.String()),
	}
	for i := range created.seats {
		created.seats[i].node = consensus.NodeID(i + 1)
	}
	if parsed.Setup.File == scenario.FilesInTabs {
		created.tape = new(tape)
	}
	config.Host, created.host.scriptSize = created.host, &created.scriptSize
	created.world, err = sim.New(config)
	return created, err
}

// recording returns the recording of the run so far as a script: setup, and all actions that
// were done.
func (n *run) recording() string {
	s := n.script
	s.Actions = n.world.Actions()[:n.world.ActionsDone()]
	return s.String()
}

// title returns the title of the script, or else that of its algorithm.
func (n *run) title() string {
	if n.script.Title != "" {
		return n.script.Title
	}
	return n.protocol.Title
}

// seat returns the seat of a node, nil if there is no such node. It creates the seats of nodes that were added
// during the run.
func (n *run) seat(id consensus.NodeID) *seat {
	for len(n.seats) < int(id) && len(n.seats) < n.world.PresentSetup().Nodes {
		n.seats = append(n.seats, seat{node: consensus.NodeID(len(n.seats) + 1), boot: n.earlierBoots})
	}
	if id < 1 || int(id) > len(n.seats) {
		return nil
	}
	return &n.seats[id-1]
}

// inLesson reports whether the run belongs to a lesson or a game. Such a run must follow its plan, wherever its nodes
// run. If a tab is closed or sends wrong effects, the relay's engine continues without it. No node crashes when it moves
// to another tab.
func (n *run) inLesson() bool { return n.lesson != "" || n.game.Stage != frame.NoGame }

// hasOwnEngines reports whether each tab runs its own WebAssembly file as the engine. Then the relay has no engines.
func (n *run) hasOwnEngines() bool { return n.tape != nil }

// hasBegun reports whether the run has left the lobby.
func (n *run) hasBegun() bool { return n.state != frame.Lobby }
