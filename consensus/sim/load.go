package sim

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// load is the built-in load. It gives commands to idle clients at an even pace.
type load struct {
	nextCommandAt consensus.Time
	keySeq        uint32 // identifies its key in World.queue; 0: there is no load, or it is overdue
	overdue       bool   // a command is due, but all clients are busy
	commandCount  uint32
}

// LoadCount returns the number of commands that the built-in load has sent.
func (w *World) LoadCount() int { return int(w.load.commandCount) }

// restartLoad starts, changes or ends the load after the parameter Pace was set.
func (w *World) restartLoad() {
	w.load.keySeq, w.load.overdue = 0, false
	if interval := w.loadInterval(); interval > 0 && !w.manual && len(w.clients) > 0 && w.config.Machine.Info != nil {
		w.load.nextCommandAt = w.now + interval
		w.load.keySeq = w.queue.push(w.load.nextCommandAt, refLoad)
	}
}

// loadInterval returns the time between two commands of the load, 0 if there is no load.
func (w *World) loadInterval() consensus.Duration {
	// Pace counts the commands in 1000 seconds.
	if pace := w.parameterSets[nodeParameterSet].parameters[scenario.Pace]; pace > 0 {
		return max(1000*consensus.Second/consensus.Duration(pace), 1)
	}
	return 0
}

// handleLoadKey gives the command of the load that is due now to an idle client.
func (w *World) handleLoadKey() {
	w.load.keySeq = 0
	for i := range w.clients {
		c := &w.clients[(i+int(w.load.commandCount))%len(w.clients)]
		if !c.busy && !c.paused {
			w.sendLoad(c)
			return
		}
	}
	w.load.overdue = true
}

// sendOverdueLoad gives an idle client the command that is overdue, if there is one.
func (w *World) sendOverdueLoad(c *client) {
	if w.load.overdue {
		w.load.overdue = false
		w.sendLoad(c)
	}
}

// sendLoad gives an idle client the next command of the load.
func (w *World) sendLoad(c *client) {
	w.load.commandCount++
	w.load.nextCommandAt = max(w.load.nextCommandAt+w.loadInterval(), w.now)
	w.load.keySeq = w.queue.push(w.load.nextCommandAt, refLoad)
	draw := consensus.Mix(w.seeds.load ^ uint64(w.load.commandCount))
	machine := w.config.Machine.Info
	if share := w.parameterSets[nodeParameterSet].parameters[scenario.Contention]; share > 0 && int64(consensus.Mix(draw)%scenario.Million) < share {
		machine = machine.Contended()
	}
	w.commandBuffer = machine.AppendLoadCommand(w.commandBuffer[:0], w.load.commandCount, c.id, draw)
	w.giveCommand(c, pendingCommand{textID: w.addText(w.commandBuffer)})
}
