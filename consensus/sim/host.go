package sim

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// Work is one input for the engine of one node.
type Work struct {
	Node  consensus.NodeID
	At    consensus.Time  // the World's own time; the node's clock is in Input.Now
	Input consensus.Input // only the fields that belong to Input.Kind are set
	// Config describes the new engine if Input.Kind is consensus.InputStart. The host adds the
	// Machine.
	Config consensus.Config

	flightSlot uint32 // of the message that is delivered
	cause      uint32 // number of the action that caused the input; 0: none
}

// Host runs the engines of a World. The World calls it for one node at a time.
type Host interface {
	// Step gives the input to the engine, which adds its effects to out. For
	// consensus.InputStart it first makes a new engine from Work.Config.
	Step(w *Work, out *consensus.Effects)
	// Crash drops the engine of a node.
	Crash(consensus.NodeID)
	// Engine returns the engine of a node, or nil. The World only reads from it.
	Engine(consensus.NodeID) consensus.Engine
	// Clone returns an independent copy with clones of all engines.
	Clone() Host
}

// memoryHost is the Host that keeps all engines in memory.
type memoryHost struct {
	newEngine  func(consensus.Config) consensus.Engine
	newMachine func() consensus.Machine
	engines    []consensus.Engine // by NodeID-1; nil while the node is down
}

// NewHost returns the Host that a World uses if its Config names none.
func NewHost(c *Config) Host {
	nodes := max(c.Setup.Nodes, scenario.GrownNodesMax) // Actions can add nodes.
	return &memoryHost{newEngine: c.Algorithm.New, newMachine: c.Machine.New, engines: make([]consensus.Engine, nodes)}
}

func (h *memoryHost) Step(w *Work, out *consensus.Effects) {
	if w.Input.Kind == consensus.InputStart {
		c := w.Config
		if h.newMachine != nil {
			c.Machine = h.newMachine()
		}
		h.engines[w.Node-1] = h.newEngine(c)
	}
	h.engines[w.Node-1].Step(&w.Input, out)
}

func (h *memoryHost) Crash(id consensus.NodeID) { h.engines[id-1] = nil }

func (h *memoryHost) Engine(id consensus.NodeID) consensus.Engine { return h.engines[id-1] }

func (h *memoryHost) Clone() Host {
	c := &memoryHost{newEngine: h.newEngine, newMachine: h.newMachine, engines: make([]consensus.Engine, len(h.engines))}
	for i, e := range h.engines {
		if e != nil {
			c.engines[i] = e.Clone()
		}
	}
	return c
}
