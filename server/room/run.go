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
	earlierBoots uint32 // the number of the last boot before this run: late answers of tabs may still name it

	questions  questions
	game       game
	nodeTraces [NodesMax + 1]nodeTrace // by NodeID, while a game is secret

	// How the World advances, see world.go.
	work       *sim.Work      // the work that the World waits for; nil if there is none
	pending    []operation    // to be done as soon as no work is under way
	stepping   bool           // the World runs only up to the next interesting event
	target     consensus.Time // up to where the World may run
	unfinished bool           // runWorld has stopped early, and has to be called again at once

	// What was sent to the tabs.
	setup     []byte // frame.Opened; nil until a tab needs it
	head      head
	lastChunk chunk // the piece of the trace that was encoded last

	horizon consensus.Time // after a restart, the stored run is replayed up to this time
}

// host has the relay's engine for each node, and reports their steps and crashes to the room.
type host struct {
	sim.Host
	onStep  func(*sim.Work) // may be nil
	onCrash func(consensus.NodeID)
	bytes   int // how many bytes the engines have read and written

	scriptSize    *int // that of the run
	commandEffort int  // the effort for the commands that state machines have applied
}

func (h *host) Step(w *sim.Work, out *consensus.Effects) {
	if h.onStep != nil {
		h.onStep(w)
	}
	h.Host.Step(w, out)
	h.bytes += sim.BytesOfStep(&w.Input, out)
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

// newRun makes the run of a script, at its beginning. The error is a sentence that says what is wrong with
// the script.
func (r *Room) newRun(number uint32, script string) (*run, error) {
	s, err := scenario.ParseFor(script, registry.Known())
	if err != nil {
		return nil, err
	}
	s.Setup.Earlier = scenario.Epochs{} // Tabs run the present engines.
	if s.Setup.Nodes > NodesMax {
		return nil, phrase.Errorf("a room has at most {1} nodes, and this script has {2}", NodesMax, s.Setup.Nodes)
	}
	config, err := r.worldConfig(s.Setup)
	if err != nil {
		return nil, err
	}
	n := &run{
		number: number, script: s, protocol: config.Algorithm.Protocol, machine: config.Machine.Info,
		host:  &host{Host: sim.NewHost(&config), onCrash: r.onCrash},
		seats: make([]seat, s.Setup.Nodes, max(s.Setup.Nodes, scenario.MachinesMax)), scriptSize: len(s.String()),
	}
	for i := range n.seats {
		n.seats[i].node = consensus.NodeID(i + 1)
	}
	if s.Setup.File == scenario.FilesInTabs {
		n.tape = new(tape)
	}
	config.Host, n.host.scriptSize = n.host, &n.scriptSize
	n.world, err = sim.New(config)
	return n, err
}

// recording returns the recording of the run so far as a script: setup, and all actions that
// were done.
func (n *run) recording() string {
	s := n.script
	s.Actions = n.world.Actions()[:n.world.Done()]
	return s.String()
}

// title returns what the run is called.
func (n *run) title() string {
	if n.script.Title != "" {
		return n.script.Title
	}
	return n.protocol.Title
}

// seat returns the seat of a node, nil if there is no such node. A machine that was added gets its seat here.
func (n *run) seat(id consensus.NodeID) *seat {
	for len(n.seats) < int(id) && len(n.seats) < n.world.PresentSetup().Nodes {
		n.seats = append(n.seats, seat{node: consensus.NodeID(len(n.seats) + 1), boot: n.earlierBoots})
	}
	if id < 1 || int(id) > len(n.seats) {
		return nil
	}
	return &n.seats[id-1]
}

// inLesson reports whether a lesson explains the run, or it is a game. Such a run must follow its plan, wherever its
// nodes run. The relay's engines continue without a tab that is closed or lies, and no node crashes when it moves to
// another tab.
func (n *run) inLesson() bool { return n.lesson != "" || n.game.Stage != frame.NoGame }

// hasOwnEngines reports whether each tab runs a file of its own. Then the relay has no engines.
func (n *run) hasOwnEngines() bool { return n.tape != nil }

// begun reports whether anything may have happened in the run.
func (n *run) begun() bool { return n.state != frame.Lobby }
