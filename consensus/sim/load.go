package sim

import (
	"parley/consensus"
	"parley/consensus/scenario"
)

// load is the built-in load. It gives commands to idle clients at an even pace.
type load struct {
	next  consensus.Time // when the next command is due
	key   uint32         // the seq of its key in the queue; 0: there is no load, or it waits
	waits bool           // a command is due, but all clients are busy
	count uint32         // commands so far
}

// restartLoad starts, changes or ends the load after the dial Pace was set.
func (w *World) restartLoad() {
	w.load.key, w.load.waits = 0, false
	if every := w.loadInterval(); every > 0 && len(w.clients) > 0 && w.config.Machine.Info != nil {
		w.load.next = w.now + every
		w.load.key = w.queue.push(w.load.next, refLoad)
	}
}

// loadInterval returns the time between two commands of the load, 0 if there is no load.
func (w *World) loadInterval() consensus.Duration {
	// Pace counts the commands in 1000 seconds.
	if pace := w.dialSets[nodeLinks].dials[scenario.Pace]; pace > 0 {
		return max(1000*consensus.Second/consensus.Duration(pace), 1)
	}
	return 0
}

// handleLoadKey gives the command of the load that is due now to an idle client.
func (w *World) handleLoadKey() {
	w.load.key = 0
	for i := range w.clients {
		c := &w.clients[(i+int(w.load.count))%len(w.clients)]
		if !c.busy && !c.paused {
			w.sendLoad(c)
			return
		}
	}
	w.load.waits = true
}

// sendOverdueLoad gives an idle client the command that is overdue, if there is one.
func (w *World) sendOverdueLoad(c *client) {
	if w.load.waits {
		w.load.waits = false
		w.sendLoad(c)
	}
}

// sendLoad gives an idle client the next command of the load.
func (w *World) sendLoad(c *client) {
	w.load.count++
	w.load.next = max(w.load.next+w.loadInterval(), w.now)
	w.load.key = w.queue.push(w.load.next, refLoad)
	draw := consensus.Mix(w.seeds.load ^ uint64(w.load.count))
	w.scratch = w.config.Machine.Info.AppendLoadCommand(w.scratch[:0], w.load.count, c.id, draw)
	w.giveCommand(c, pendingCommand{command: w.addText(w.scratch)})
}
